import { isDeepStrictEqual } from "node:util";
import { BoundedMap } from "@moldau/base";
import {
  cachedBySchema,
  ConfigError,
  DataError,
  defineTransform,
  fieldOf,
  isStruct,
  type Schema,
  Schemas,
  type Value,
} from "@moldau/connect";
import { requireField, requireStruct, requireStructSchema, structOf, withFields } from "../key-or-value";
import { DEBEZIUM_PACKAGE, envelopeOf } from "./envelope";

export const extractChangedRecordState = defineTransform({
  name: `${DEBEZIUM_PACKAGE}.ExtractChangedRecordState`,
  documentation: "Lists in headers which columns an update has changed. The event must have the old row.",
  config: {
    "header.changed.name": { type: "string", documentation: "The header for the changed columns." },
    "header.unchanged.name": { type: "string", documentation: "The header for the other columns." },
  },
  create(config) {
    const lists = (["changed", "unchanged"] as const).flatMap((kind) => {
      const key = config[`header.${kind}.name`];
      const schema = Schemas.array(Schemas.string({ optional: true }), { optional: true, name: key });
      return key ? { key, schema, isSame: kind === "unchanged" } : [];
    });
    return (record) => {
      const envelope = envelopeOf(record);
      if (!envelope) return record;
      const { before, after } = envelope.value;
      const columns = (isSame: boolean) =>
        isStruct(before) && isStruct(after)
          ? Object.keys(after).filter(
              (name) => isDeepStrictEqual(fieldOf(before, name), fieldOf(after, name)) === isSame,
            )
          : [];
      const added = lists.map(({ key, schema, isSame }) => ({ key, schema, value: columns(isSame) }));
      return { ...record, headers: [...(record.headers ?? []), ...added] };
    };
  },
});

const HEADER_SCHEMAS_MAX = 16;

export const headerToValue = defineTransform({
  name: `${DEBEZIUM_PACKAGE}.HeaderToValue`,
  documentation: "Copies or moves headers into the value.",
  config: {
    headers: { type: "list", required: true, documentation: "The names of the headers." },
    fields: { type: "list", required: true, documentation: "A new field for each header, such as `source.origin`." },
    operation: {
      type: "string",
      required: true,
      values: ["move", "copy"],
      documentation: "`move` removes the headers.",
    },
  },
  create({ headers: names, fields, operation }) {
    if (names.length !== fields.length)
      throw new ConfigError("headers and fields must have the same length.", { key: "fields" });
    const targets = names.map((name, i) => {
      const path = fields[i]!.split(".");
      return { name, path, schemaOf: extendedSchemas(path) };
    });
    return (record) => {
      let { value, valueSchema } = record;
      if (value === null) return record;
      for (const { name, path, schemaOf } of targets) {
        const header = record.headers?.findLast(({ key }) => key === name);
        if (!header) continue;
        if (valueSchema && !header.schema)
          throw new DataError(`The header ${name} has no schema, and the value has one.`);
        valueSchema &&= schemaOf(valueSchema, header.schema!);
        value = withValue(value, path, header.value);
      }
      const headers = record.headers?.filter(({ key }) => operation === "copy" || !names.includes(key));
      return { ...record, value, valueSchema, headers };
    };
  },
});

/**
 * Returns a cached function that adds a field at `path` to a schema. Converters cache their work by the identity of a schema,
 * so equal inputs must give the same object.
 */
function extendedSchemas(path: readonly string[]): (schema: Schema, added: Schema) => Schema {
  const cacheOf = cachedBySchema(() => new BoundedMap<Schema, Schema>(HEADER_SCHEMAS_MAX));
  return (schema, added) => {
    const cache = cacheOf(schema);
    for (const [known, result] of cache) if (isDeepStrictEqual(known, added)) return result;
    return cache.set(added, withSchema(schema, path, added)).get(added)!;
  };
}

function withSchema(schema: Schema, [name = "", ...rest]: readonly string[], added: Schema): Schema {
  const struct = requireStructSchema(schema, "HeaderToValue");
  if (rest.length === 0) return withFields(struct, [...struct.fields, { name, schema: added }]);
  const parent = { name, schema: withSchema(requireField(struct, name).schema, rest, added) };
  return withFields(
    struct,
    struct.fields.map((field) => (field.name === name ? parent : field)),
  );
}

function withValue(value: Value, [name, ...rest]: readonly string[], added: Value): Value {
  if (name === undefined) return added;
  if (value === null) return null;
  const struct = requireStruct(value, "HeaderToValue");
  return structOf([...Object.entries(struct), [name, withValue(fieldOf(struct, name), rest, added)]]);
}
