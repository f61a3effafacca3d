/**
 * PostgreSQL does not log a large (TOAST) value that an update left unchanged, so the change event has a placeholder instead.
 * A sink that writes whole records has no earlier value to use. It rejects such a record, omits the field or keeps the
 * placeholder.
 */
import { BoundedMap } from "@moldau/base";
import {
  cachedBySchema,
  type ConfigOf,
  type Context,
  DataError,
  formatJson,
  isLiteral,
  isStruct,
  parseJson,
} from "@moldau/connect";
import type { Schema, SinkRecord, Struct, Value } from "@moldau/connect";
import { isSuperseded, lacksAnyField, lacksField, Placeholder, placeholderKey } from "./unavailable-values";

export const unavailableValueKeys = {
  "behavior.on.unavailable.values": {
    type: "string",
    values: ["fail", "omit", "keep"],
    default: "fail",
    importance: "low",
    documentation:
      "A change event that lacks a TOAST value is a bad record (`fail`), is written without the field (`omit`), or with the placeholder (`keep`).",
  },
  "unavailable.value.placeholder": {
    ...placeholderKey["unavailable.value.placeholder"],
    documentation: "The source's text for a TOAST value that an update did not change.",
  },
} as const;

/** The fields around a row: those of a change event, and that of JsonConverter's envelope. */
const WRAPPERS = ["before", "after", "payload"];
const SCHEMAS_MAX = 100;

/**
 * Returns a function that applies `behavior.on.unavailable.values` to a record. It leaves complete records unchanged, and
 * throws a `DataError` for `fail`.
 */
export function withoutPlaceholders({
  config,
  log,
}: Pick<Context<ConfigOf<typeof unavailableValueKeys>>, "config" | "log">): (record: SinkRecord) => SinkRecord {
  const behavior = config["behavior.on.unavailable.values"];
  if (behavior === "keep") return (record) => record;
  const placeholder = new Placeholder(config["unavailable.value.placeholder"]);
  const schemasOf = cachedBySchema((_: Schema) => new BoundedMap<string, Schema>(SCHEMAS_MAX));
  let hasWarned = false;

  return (record) => {
    const { value, valueSchema } = record;
    // StringConverter leaves an event as text.
    const isText = typeof value === "string";
    const whole = isText && (placeholder.occursIn(value) || lacksAnyField(record)) ? parsed(value) : value;
    if (!isStruct(whole)) return record;
    const row = rowOf(whole);
    const names = Object.keys(row).filter(
      (name) => lacksField(record, name) || (placeholder.matches(row[name]!) && !isLiteral(record, name)),
    );
    if (names.length === 0) return record;
    // A later event deletes a superseded row, so the last state of its key is right without the value.
    if (behavior === "fail" && !isSuperseded(record)) {
      throw new DataError(
        `The record lacks the value of ${names.join(", ")}, which its update did not change. ` +
          "Set the source table's REPLICA IDENTITY to FULL, and behavior.on.unavailable.values to omit or keep for the records that exist.",
      );
    }
    if (!hasWarned)
      log.warn(
        `Some records of ${record.topic} are written without ${names.join(", ")}, whose value the source did not send.`,
      );
    hasWarned = true;
    const rest = valueWithout(whole, names);
    if (isText || valueSchema === undefined) return { ...record, value: isText ? formatJson(rest) : rest };
    const schemas = schemasOf(valueSchema);
    const id = JSON.stringify(names);
    const schema = schemas.get(id) ?? schemaWithout(valueSchema, names);
    schemas.set(id, schema);
    return { ...record, value: rest, valueSchema: schema };
  };
}

function parsed(text: string): Value {
  try {
    return text.startsWith("{") ? parseJson(text) : text;
  } catch {
    // Other text has no fields.
    return text;
  }
}

function isWrapper(has: (name: string) => boolean): boolean {
  const isChangeEvent = has("op") && has("after");
  return isChangeEvent || (has("schema") && has("payload"));
}

function rowOf(value: Struct): Struct {
  const inner = value.after ?? value.payload;
  return isStruct(inner) && isWrapper((name) => name in value) ? rowOf(inner) : value;
}

/** `before` loses the fields too, because it shares its schema with `after`. */
function valueWithout(value: Struct, names: readonly string[]): Struct {
  const entries = Object.entries(value);
  return Object.fromEntries(
    isWrapper((name) => name in value)
      ? entries.map(([name, field]) => [
          name,
          WRAPPERS.includes(name) && isStruct(field) ? valueWithout(field, names) : field,
        ])
      : entries.filter(([name]) => !names.includes(name)),
  );
}

function schemaWithout(schema: Schema, names: readonly string[]): Schema {
  if (schema.type !== "struct") return schema;
  const fields = isWrapper((name) => schema.fields.some((field) => field.name === name))
    ? schema.fields.map((field) =>
        WRAPPERS.includes(field.name) ? { ...field, schema: schemaWithout(field.schema, names) } : field,
      )
    : schema.fields.filter(({ name }) => !names.includes(name));
  return { ...schema, fields };
}
