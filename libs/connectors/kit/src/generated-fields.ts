// Change capture computes the generated columns that PostgreSQL's stream lacks, and names their fields in the schema of the row.
// The schemas of the fields cannot hold that mark, because in Avro, fields of one named type share its parameters.
import type { Schema } from "@moldau/connect";

const PARAMETER = "moldau.generated.fields";

/** The options for the schema of a row with these generated fields. */
export function namingGeneratedFields(names: readonly string[]): Pick<Schema, "parameters"> {
  return names.length === 0 ? {} : { parameters: { [PARAMETER]: JSON.stringify(names) } };
}

export function generatedFieldsOf(row: Schema | undefined): string[] {
  return [...(row?.parameters?.[PARAMETER] ?? "").matchAll(/"(?:[^"\\]|\\.)*"/g)].map(
    ([name]) => JSON.parse(name) as string,
  );
}
