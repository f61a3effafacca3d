// Warnings about the rows that a new definition inherits, and cannot compute again.
import type { Field } from "@moldau/rows";
import {
  fieldsWithin,
  formatExpression,
  parseStatement,
  type PersistentPlan,
  type Query,
  type QueryDefinition,
  quoteName,
  type Source,
} from "@moldau/sql";
import type { Session } from "./session";

const REMEDY = "To compute all rows again, drop the result with DELETE TOPIC and create it.";

/**
 * A replaced query keeps its state. Warns if that state was built with another WHERE, or without columns that a table has
 * gained.
 */
export function warnOfKeptState(
  running: QueryDefinition,
  query: Query,
  sources: readonly Source[],
  { warn }: Session,
): void {
  const conditionOf = ({ where }: Query) => where && formatExpression(where);
  if (query.groupBy.length > 0 && conditionOf(query) !== conditionOf(parseStatement(running.select) as Query))
    warn?.(`The aggregates keep the records that the former WHERE has passed, and lack the others. ${REMEDY}`);
  for (const [index, { kind, name, columns }] of sources.entries()) {
    const added = addedPaths(running.sources[index]!.columns, columns);
    if (kind !== "TABLE" || added.length === 0) continue;
    warn?.(
      `The rows of ${quoteName(name)} that the query has read have NULL for ${added.join(", ")} until they change. ${REMEDY}`,
    );
  }
}

function addedPaths(old: readonly Field[], next: readonly Field[]): string[] {
  return next.flatMap(({ name, type }) => {
    const known = old.find((field) => field.name === name);
    return known
      ? addedPaths(fieldsWithin(known.type), fieldsWithin(type)).map((path) => `${quoteName(name)}->${path}`)
      : quoteName(name);
  });
}

/**
 * Warns of columns that the new plan uses and the `former` one did not. An invalid value in an unused column was stored as
 * NULL.
 */
export function warnOfUncheckedColumns(
  { former, plan }: Record<"former" | "plan", PersistentPlan>,
  { warn }: Session,
): void {
  const added = [...former.uncheckedColumns].filter((name) => !plan.uncheckedColumns.has(name));
  const names = added.filter((name) => !added.some((outer) => name.startsWith(`${outer}->`)));
  if (names.length === 0) return;
  warn?.(
    `The query has not used ${names.join(", ")} before. If a row that it has read had an invalid value there, that value is NULL. ` +
      "To find such rows, select these columns from their source.",
  );
}

/** Warns if a new table is written to a topic that already has records, or a stream that starts at the beginning by default. */
export async function warnOfUsedTopic(
  { kind, topic }: Source,
  { ports, properties = {}, warn }: Session,
): Promise<void> {
  if (kind !== "TABLE" && "auto.offset.reset" in properties) return;
  // The statement needs no permission to read its output.
  const records = await ports.topics.sample(topic).catch(() => undefined);
  if (records?.length === 0) return;
  const effect =
    kind === "TABLE"
      ? `Readers of the topic, including other queries, see those that this query does not overwrite as rows of the table. ${REMEDY}`
      : "This query reads its input from the beginning, so it repeats those that an earlier query has written. To add only new records, set auto.offset.reset to latest.";
  warn?.(`Topic ${topic} ${records ? "already has" : "may already have"} records. ${effect}`);
}
