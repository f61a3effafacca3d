// CREATE OR REPLACE restarts a query with the offsets, stores and repartition topics of its predecessor.
import { typesEqual } from "@moldau/rows";
import type { Source } from "../catalog";
import { extendsType } from "../values/common-type";
import { describeSlot, type StateDescription } from "./flow";

interface Version {
  readonly sources: readonly Source[];
  readonly state: readonly StateDescription[];
}

/** Why the new query cannot continue with the state of the old one; undefined if it can. */
export function replacementProblem(old: Version, next: Version): string | undefined {
  const topicsOf = ({ sources }: Version) =>
    sources.map(({ kind, topic }) => `${kind.toLowerCase()} ${topic}`).join(", ");
  if (topicsOf(old) !== topicsOf(next)) return `it would read ${topicsOf(next)} instead of ${topicsOf(old)}`;
  // The last store usually has the most telling reason.
  for (const before of old.state.toReversed()) {
    const after = next.state.find(({ name }) => name === before.name);
    const problem = after ? stateProblem(before, after) : `it would abandon the data in ${before.name}`;
    if (problem !== undefined) return problem;
  }
  const added = next.state.find(({ name }) => !old.state.some((before) => before.name === name));
  return added && `${added.name} would lack the records that the query has already read`;
}

/**
 * Compares one store or repartition topic. Its `aspects` are the clauses that its data depends on, and its `slots` are the
 * stored columns.
 */
function stateProblem(before: StateDescription, after: StateDescription): string | undefined {
  const { name } = before;
  const changed = Object.keys(before.aspects).find((aspect) => before.aspects[aspect] !== after.aspects[aspect]);
  if (changed !== undefined) return `the data in ${name} depends on ${changed}, which would change`;
  const longer = (["GRACE PERIOD", "RETENTION"] as const).find(
    (clause) => (after.durationsMs?.[clause] ?? 0) > (before.durationsMs?.[clause] ?? 0),
  );
  if (longer) return `${name} has already discarded windows that a longer ${longer} would need`;
  const matches = after.isExtensible ? extendsType : typesEqual;
  const isPrefix = before.slots.every(
    ({ id, type }, index) => after.slots[index]?.id === id && matches(after.slots[index].type, type),
  );
  if (isPrefix && (after.isExtensible || after.slots.length === before.slots.length)) return undefined;
  const held = before.slots.map(describeSlot);
  const missing = after.slots.map(describeSlot).find((slot) => !held.includes(slot));
  if (missing !== undefined) return `the rows in ${name} have no value for ${missing}`;
  return `the rows in ${name} hold ${held.join(", ")}, and the query must keep using all of them`;
}
