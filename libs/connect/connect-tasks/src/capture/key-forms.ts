// Classifies the keys in a table's topic. Compaction compares the bytes of keys, which include the key's schema. After a
// migration of the key, a row's earlier record would therefore outlive its later records, and even its tombstone.
import { isDeepStrictEqual } from "node:util";
import { cachedBySchema, type Schema } from "@moldau/connect";

/**
 * - `current`: the table's present key.
 * - `equivalent`: other bytes for the same values, as after a change from int to bigint. Readers see the same key.
 * - `replaced`: other columns, or other values for them.
 * - `foreign`: a key of another table that shares the topic, or no key.
 */
export type KeyForm = "current" | "equivalent" | "replaced" | "foreign";

function valuesOf(schema: Schema): string {
  const fields = schema.type === "struct" ? schema.fields : [];
  return JSON.stringify(
    fields.map(({ name, schema }) => [
      name,
      schema.type.replace(/^int\d+/, "int"),
      schema.name,
      schema.parameters?.scale,
    ]),
  );
}

/**
 * Returns a function that classifies a record's key against the `current` key schema. All schemas must be as a reader of the
 * topic gets them.
 */
export function keyFormsOf(
  current: Schema | undefined,
): (record: { key: unknown; keySchema?: Schema | undefined }) => KeyForm {
  const formOf = cachedBySchema((schema: Schema): KeyForm => {
    if (current === undefined || schema.name !== current.name) return "foreign";
    if (isDeepStrictEqual(schema, current)) return "current";
    return valuesOf(schema) === valuesOf(current) ? "equivalent" : "replaced";
  });
  return ({ key, keySchema }) => {
    if (key === null) return "foreign";
    return keySchema ? formOf(keySchema) : "current";
  };
}
