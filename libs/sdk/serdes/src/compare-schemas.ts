import type { SchemaSource } from "@moldau/schema-codecs";
import { parse, problems } from "@moldau/schemas";

export interface SchemaComparison {
  /** The schemas in the form that a registry stores, so that formatting makes no difference. */
  readonly before: string;
  readonly after: string;
  /** Why the new schema cannot read old records; empty if it can. */
  readonly backward: readonly string[];
  /** Why the old schema cannot read new records. */
  readonly forward: readonly string[];
}

/** Compares two schemas by the registry's compatibility rules, without contacting a registry. */
export function compareSchemas(schemas: { before: SchemaSource; after: SchemaSource }): SchemaComparison {
  const parsed = ({ schemaType = "AVRO", schema, references = [] }: SchemaSource) =>
    parse({ schemaType, schema }, references, {});
  const [before, after] = [parsed(schemas.before), parsed(schemas.after)];
  return {
    before: before.text,
    after: after.text,
    backward: problems(after, before, { readerIs: "new" }),
    forward: problems(before, after, { readerIs: "old" }),
  };
}
