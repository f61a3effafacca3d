// A rule that hides a field must find it. Otherwise a misspelled, renamed or nested field would be published.
import { nearestName } from "@moldau/base";
import { ConfigError, type ConfigOf, isStruct, type Schema, type Value } from "@moldau/connect";

type Entries = readonly (readonly [name: string, value: Value])[];

export const optionalFieldsKey = {
  "optional.fields": {
    type: "list",
    default: [],
    documentation: "Those of the fields to hide that a record may lack. Any other that is missing fails the task.",
  },
} as const;

/** The schemas of change capture's heartbeats, transaction markers and schema changes, which have no columns of a table. */
const METADATA_SCHEMAS = "io.debezium.connector.";

/**
 * Returns a check that a record has the fields that `key` hides. It throws a ConfigError, because a DataError could send the
 * record to the dead-letter topic with its values.
 */
export function fieldRequirement(
  key: string,
  names: readonly string[],
  { "optional.fields": optional }: ConfigOf<typeof optionalFieldsKey>,
): (entries: Entries, schema: Schema | undefined) => void {
  const stray = optional.find((name) => !names.includes(name));
  if (stray !== undefined)
    throw new ConfigError(`optional.fields has ${stray}, which ${key} does not list.`, { key: "optional.fields" });
  const required = names.filter((name) => !optional.includes(name));
  return (entries, schema) => {
    const missing = required.find((name) => !entries.some(([each]) => each === name));
    if (missing === undefined || schema?.name?.startsWith(METADATA_SCHEMAS)) return;
    throw new ConfigError(`The record has no field ${missing} to hide. ${remedyFor(missing, entries)}`, { key });
  };
}

function remedyFor(missing: string, entries: Entries): string {
  const names = entries.map(([name]) => name);
  if (["op", "source", "after"].every((name) => names.includes(name))) {
    return "It is a change event, whose columns are in before and after. Put the transform ExtractNewRecordState first, or use column.mask.with.N.chars or column.exclude.list in the source.";
  }
  const head = missing.split(".")[0];
  if (entries.some(([name, value]) => isStruct(value) && (name === head || Object.hasOwn(value, missing))))
    return "Only fields at the top level can be hidden. Put the transform Flatten first, and name the field as PARENT.FIELD.";
  const nearest = nearestName(missing, names);
  const hint = nearest ? `Did you mean ${nearest}? ` : "";
  return `${hint}If only some topics have it, add a predicate. If records may lack it, list it in the transform's optional.fields too.`;
}
