/**
 * Implements `schema.compatibility`: decides whether a record with another schema can go into an open file. If so, a
 * *projection* converts its value to the file's schema, by widening numbers, dropping extra fields and filling in defaults.
 * FORWARD projects newer versions to the file's, and the other modes older ones.
 */
import { cachedBySchema, fieldOf, formatJson, setField } from "@moldau/connect";
import type { Schema, Value } from "@moldau/connect";
import { checks } from "@moldau/connectors-converters";
import { AVRO_LOGICAL_TYPE } from "@moldau/rows";
import type { SinkConfig } from "../config";

export type Projection = (value: Value) => Value;
export type Compatibility = SinkConfig["schema.compatibility"];

export const unchanged: Projection = (value) => value;

/** The promotions that keep every value exactly. */
const WIDER: Readonly<Partial<Record<Schema["type"], readonly Schema["type"][]>>> = {
  int8: ["int16", "int32", "int64", "float32", "float64"],
  int16: ["int32", "int64", "float32", "float64"],
  int32: ["int64", "float64"],
  float32: ["float64"],
};

const textOf = cachedBySchema((schema: Schema) => formatJson(schema as unknown as Value));
const projectionsTo = cachedBySchema((to: Schema) =>
  cachedBySchema((from: Schema) => ({ projection: compile({ from, to }) })),
);

/** Returns undefined if the record needs a new file. */
export function projectionOf(
  { record, file }: Record<"record" | "file", Schema | undefined>,
  compatibility: Compatibility,
): Projection | undefined {
  if (record === file) return unchanged;
  if (!record || !file) return undefined;
  if (textOf(record) === textOf(file)) return unchanged;
  if (compatibility === "NONE" || record.version === undefined || file.version === undefined) return undefined;
  const isAllowed = compatibility === "FORWARD" ? record.version > file.version : record.version < file.version;
  return isAllowed ? projectionsTo(file)(record).projection : undefined;
}

function compile({ from, to }: Record<"from" | "to", Schema>): Projection | undefined {
  const differs = (name: string) => from.parameters?.[name] !== to.parameters?.[name];
  if (from.name !== to.name || differs("scale") || differs(AVRO_LOGICAL_TYPE)) return undefined;
  if (from.optional && !to.optional && (to.defaultValue ?? null) === null) return undefined;
  const present = compilePresent({ from, to });
  const absent = to.optional ? null : (to.defaultValue ?? null);
  return present && ((value) => (value === null ? absent : present(value)));
}

function compilePresent({ from, to }: Record<"from" | "to", Schema>): Projection | undefined {
  if (from.type === "array" && to.type === "array") {
    const item = compile({ from: from.items, to: to.items });
    return item && ((value) => checks.asArray(value).map(item));
  }
  if (from.type === "map" && to.type === "map") {
    const key = compile({ from: from.keys, to: to.keys });
    const item = compile({ from: from.values, to: to.values });
    return key && item && ((map) => new Map(checks.asEntries(map).map((pair) => [key(pair[0]), item(pair[1])])));
  }
  if (from.type !== "struct" || to.type !== "struct") {
    return from.type === to.type || WIDER[from.type]?.includes(to.type) ? unchanged : undefined;
  }
  const fields: { name: string; project: Projection }[] = [];
  for (const { name, schema } of to.fields) {
    const source = from.fields.find((field) => field.name === name)?.schema;
    const { defaultValue = null, optional } = schema;
    const absent = optional || defaultValue !== null ? () => defaultValue : undefined;
    const project = source ? compile({ from: source, to: schema }) : absent;
    if (!project) return undefined;
    fields.push({ name, project });
  }
  return (value) => {
    const struct = checks.asStruct(value);
    const projected = {};
    for (const { name, project } of fields) setField(projected, name, project(fieldOf(struct, name)));
    return projected;
  };
}
