// A restored schema registry may lack its latest schemas, while records and running producers still use their ids. It must
// never assign those ids again. So a restore appends a record to the registry's topic that raises the highest id by a safe
// margin.

import type { Findings } from "./findings";
import { type Reading, scan } from "./reading";
import { fieldsOf, type TextRecord } from "./restored-cluster";

/** More schemas than are registered between two backups. Ids have 31 bits, which allows 20,000 restores. */
const ID_MARGIN = 100_000;
/** The key of the record with `highestIds`. Registries that do not know that field ignore a NOOP record. */
const NOTE_KEY = '{"keytype":"NOOP","magic":0}';
/**
 * The entry of `highestIds` that applies to every schema context. It must equal the constant in `registered-schemas.ts` of the
 * package `schemas`.
 */
const ALL_CONTEXTS = "*";

/**
 * The schema that a record of the registry's topic defines, if any. A subject `:.name:subject` is in the context `.name`, and
 * others are in ".".
 */
export function schemaOf({ key, value }: TextRecord): { context: string; id: number; text: string } | undefined {
  const { keytype, subject } = fieldsOf(key);
  const { id, schema } = fieldsOf(value);
  if (keytype !== "SCHEMA" || typeof subject !== "string" || typeof schema !== "string" || !Number.isInteger(id))
    return undefined;
  return { context: /^:(\.[^:]*):/.exec(subject)?.[1] ?? ".", id: id as number, text: schema };
}

/** Finds the highest id of each context in the topic, and adds the record that raises them to `findings.appends`. */
export function* skipSchemaIds(topic: string, findings: Findings): Reading {
  const highest = new Map([
    [".", 0],
    [ALL_CONTEXTS, 0],
  ]);
  const note = (context: string, id: number) => highest.set(context, Math.max(id, highest.get(context) ?? 0));
  yield* scan(topic, (record) => {
    const schema = schemaOf(record);
    if (schema) note(schema.context, schema.id);
    if (record.key !== NOTE_KEY) return;
    for (const [context, id] of Object.entries(fieldsOf(record.value).highestIds ?? {})) {
      if (Number.isInteger(id)) note(context, id as number);
    }
  });
  const floor = highest.get(ALL_CONTEXTS)!;
  const highestIds = Object.fromEntries(
    [...highest].map(([context, id]) => [context, Math.min(2 ** 31 - 1, Math.max(id, floor) + ID_MARGIN)]),
  );
  findings.appends.set(topic, [{ key: NOTE_KEY, value: JSON.stringify({ highestIds }) }]);
  findings.notes.push(
    `New schemas in ${topic} get ids above ${highestIds["."]}, so that no lost id is assigned again.`,
  );
}
