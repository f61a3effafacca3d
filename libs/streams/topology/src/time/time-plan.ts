// Finds the parts of a topology whose results depend on the order of time. The other parts never wait, and write no extra header.
import type { Node } from "../graph/graph";
import { usersOfStores } from "../graph/subtopologies";
import type { TopicRef } from "../serdes/codec";
import type { StoreDefinition } from "../stores/definition";
import { descendantsOf } from "./lanes";

type Part = readonly Node[];

export interface TimePlan {
  /** The repartition topics whose readers merge the records of the upstream tasks by timestamp. */
  readonly ordered: ReadonlySet<TopicRef>;
  /** The topics in `ordered` that lead back to the subtopology that writes them. */
  readonly cyclic: ReadonlySet<TopicRef>;
  readonly eagerStores: ReadonlySet<StoreDefinition>;
  /** The subtopologies that use time, or that write to an ordered topic. */
  readonly timed: ReadonlySet<Part>;
  /** The longest grace period that the application has set; undefined without windows. */
  readonly graceMsMax: number | undefined;
}

function usesTime({ time, isProcessor, stores }: Node): boolean {
  return time !== undefined || stores.some(({ kind }) => isProcessor === true || kind === "versioned");
}

/**
 * The stores whose caches would make results depend on the moments of commits: those before a window, and those before the table of a
 * lookup, which sees only that table's own cache.
 */
function eagerStoresOf(nodes: readonly Node[]): Set<StoreDefinition> {
  const earlier = new Set(nodes.flatMap(({ time, parents }) => (time?.graceMs === undefined ? [] : parents)));
  for (const [writer, ...others] of usersOfStores(nodes).values()) {
    if (!others.some(({ time }) => time?.looksUp)) continue;
    // The steps of a cogroup share their label.
    const writers = [writer!, ...others.filter(({ label }) => label === writer!.label)];
    for (const parent of writers.flatMap(({ parents }) => parents)) earlier.add(parent);
  }
  for (const { parents, source, time } of earlier) {
    if (!time?.holdsResults) for (const parent of source?.writer ? [source.writer] : parents) earlier.add(parent);
  }
  return new Set([...earlier].flatMap(({ stores, time }) => (time?.holdsResults || time?.looksUp ? [] : stores)));
}

export function timePlanOf(parts: readonly Part[]): TimePlan {
  const inputsOf = (part: Part) =>
    part.flatMap(({ source }) =>
      source?.writer ? { topic: source.topics[0]!, from: parts.find((each) => each.includes(source.writer!))! } : [],
    );
  const withUpstream = (part: Part) => {
    const found = new Set([part]);
    for (const each of found) for (const { from } of inputsOf(each)) found.add(from);
    return found;
  };
  const ordered = new Set<TopicRef>();
  const cyclic = new Set<TopicRef>();
  const timed = new Set(parts.filter((part) => part.some(usesTime)));
  for (const part of timed) {
    for (const { topic, from } of inputsOf(part)) {
      timed.add(from);
      ordered.add(topic);
      if (withUpstream(from).has(part)) cyclic.add(topic);
    }
  }
  for (const { mergesWriters, parents } of parts.flat()) if (mergesWriters) ordered.add(parents[0]!.source!.topics[0]!);
  // A default grace period says nothing about the disorder of the input, so it must not hide a wrong clock from other windows.
  const graces = parts.flat().flatMap(({ time }) => (time?.hasDefaultGrace ? 0 : (time?.graceMs ?? [])));
  return {
    ordered,
    cyclic,
    timed,
    eagerStores: eagerStoresOf(parts.flat()),
    graceMsMax: graces.length > 0 ? Math.max(...graces) : undefined,
  };
}

/** Whether these steps lead to one that holds results, without a processor between them, which may have a time of its own. */
export function reachesHeldResults(first: readonly Node[]): boolean {
  const reached = new Set(first);
  for (const { children, isProcessor } of reached) if (!isProcessor) for (const child of children) reached.add(child);
  return [...reached].some(({ time }) => time?.holdsResults);
}

/** Whether the records that these steps receive only fill stores that other steps read, as on the table side of a join with a stream. */
export function onlyFillsTables(first: readonly Node[]): boolean {
  return [...descendantsOf(first)].every(({ time }) => time === undefined);
}
