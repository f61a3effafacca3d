/**
 * Debezium's transform that unwraps a change event (the *envelope*, with `before`, `after`, `source` and `op`) into the plain
 * row. It can copy fields of the envelope into the row or into headers, and decides what becomes of deletes and tombstones.
 */
import {
  cachedBySchema,
  type ConfigOf,
  type ConnectRecord,
  defineTransform,
  fieldOf,
  type Header,
  isStruct,
  type Schema,
  Schemas,
  type Struct,
  type StructSchema,
  type Value,
} from "@moldau/connect";
import { entriesOf, fieldReader, nullKeys, requireField, structOf, withFields } from "../key-or-value";
import { DEBEZIUM_PACKAGE, envelopeOf } from "./envelope";

const config = {
  "delete.tombstone.handling.mode": {
    type: "string",
    values: ["tombstone", "drop", "rewrite", "rewrite-with-tombstone", "delete-to-tombstone"],
    documentation:
      "A delete becomes a null value (`tombstone`, the default), is dropped, or becomes the old row with `__deleted` (`rewrite`).",
  },
  "delete.handling.mode": {
    type: "string",
    values: ["drop", "rewrite", "none"],
    importance: "low",
    documentation: "Debezium 2's key for deletes. It applies if `delete.tombstone.handling.mode` is absent.",
  },
  "drop.tombstones": {
    type: "boolean",
    importance: "low",
    documentation: "Debezium 2's key for tombstones, likewise.",
  },
  "add.fields": {
    type: "list",
    default: [],
    documentation: "Fields of the event to add, such as `op,table,source.ts_ms:changed`.",
  },
  "add.fields.prefix": { type: "string", default: "__", documentation: "The prefix of their names." },
  "add.headers": { type: "list", default: [], documentation: "Fields of the event to add as headers." },
  "add.headers.prefix": { type: "string", default: "__", documentation: "The prefix of their names." },
  "route.by.field": { type: "string", default: "", documentation: "A column whose value is the topic." },
  ...nullKeys,
} as const;

export const extractNewRecordState = defineTransform({
  name: `${DEBEZIUM_PACKAGE}.ExtractNewRecordState`,
  aliases: [`${DEBEZIUM_PACKAGE}.UnwrapFromEnvelope`],
  documentation: "Replaces a change event with the row after the change. Truncate events are dropped.",
  config,
  unsupportedKeys: { "drop.fields.header.name": [] },
  ignoredKeys: ["drop.fields.*"],
  create(config) {
    const { deletes, keepsTombstones } = handlingOf(config);
    const fields = config["add.fields"].map((text) => referenceOf(text, config["add.fields.prefix"]));
    const headers = config["add.headers"].map((text) => referenceOf(text, config["add.headers.prefix"]));
    const marksDeletes = deletes === "rewrite";
    // Debezium fills in defaults only where it adds __deleted.
    const read = fieldReader({ "replace.null.with.default": marksDeletes && config["replace.null.with.default"] });

    const schemasOf = cachedBySchema((envelope: StructSchema) => {
      const row = requireField(envelope, "after").schema as StructSchema;
      const added = fields.flatMap((reference) => {
        const schema = schemaAt(envelope, reference);
        return schema ? [{ name: reference.name, schema }] : [];
      });
      if (marksDeletes) added.unshift({ name: "__deleted", schema: Schemas.string({ optional: true }) });
      return {
        row,
        result: withFields({ ...row, optional: false }, [...row.fields, ...added]),
        headerSchemas: headers.map((reference) => schemaAt(envelope, reference)),
      };
    });
    const withHeaders = (record: ConnectRecord, added: Header[]): ConnectRecord["headers"] =>
      added.length === 0 ? record.headers : [...(record.headers ?? []), ...added];

    return (record) => {
      if (record.value === null) {
        if (!keepsTombstones) return null;
        const added = headers.filter(({ field }) => field === "op");
        return {
          ...record,
          headers: withHeaders(
            record,
            added.map(({ name }) => ({ key: name, value: "d", schema: Schemas.string() })),
          ),
        };
      }
      const envelope = envelopeOf(record);
      if (!envelope) return record;
      const { before, after } = envelope.value;
      const row = after ?? before;
      const isDelete = !isStruct(after);
      if (!isStruct(row) || (isDelete && deletes === "drop")) return null;

      const schemas = envelope.schema && schemasOf(envelope.schema);
      const route = config["route.by.field"] && fieldOf(row, config["route.by.field"]);
      const added = headers.flatMap((reference, index) => {
        const schema = schemas?.headerSchemas[index];
        return schemas && !schema ? [] : [{ key: reference.name, value: valueAt(envelope.value, reference), schema }];
      });
      const result = {
        ...record,
        topic: typeof route === "string" && route.trim() ? route : record.topic,
        headers: withHeaders(record, added),
      };
      if (isDelete && !marksDeletes)
        return { ...result, valueSchema: deletes === "null" ? schemas?.row : undefined, value: null };
      if (!marksDeletes && fields.length === 0) return { ...result, valueSchema: schemas?.result, value: row };

      const entries = entriesOf({ schema: schemas?.row, value: row }, read, "ExtractNewRecordState");
      if (marksDeletes) entries.push(["__deleted", String(isDelete)]);
      for (const reference of fields) entries.push([reference.name, valueAt(envelope.value, reference)]);
      return { ...result, valueSchema: schemas?.result, value: structOf(entries) };
    };
  },
});

interface Handling {
  /** "null" keeps the row's schema, and "tombstone" does not. */
  readonly deletes: "drop" | "null" | "tombstone" | "rewrite";
  readonly keepsTombstones: boolean;
}

/** Debezium 2's two keys apply only if one of them is set and `delete.tombstone.handling.mode` is not. */
function handlingOf(given: ConfigOf<typeof config>): Handling {
  const { "delete.tombstone.handling.mode": mode, "delete.handling.mode": oldMode, "drop.tombstones": drops } = given;
  if (mode === undefined && (oldMode !== undefined || drops !== undefined)) {
    return { deletes: oldMode === "none" ? "null" : (oldMode ?? "drop"), keepsTombstones: drops === false };
  }
  const deletes = {
    tombstone: "null",
    drop: "drop",
    rewrite: "rewrite",
    "rewrite-with-tombstone": "rewrite",
    "delete-to-tombstone": "tombstone",
  } as const;
  return { deletes: deletes[mode ?? "tombstone"], keepsTombstones: mode === "rewrite-with-tombstone" };
}

/** A field of the envelope, or of one of its structs, and the name that it gets. */
interface Reference {
  readonly parent: string | undefined;
  readonly field: string;
  readonly name: string;
}

/**
 * Parses `[parent.]field[:newName]`. Without a parent, the name of the field decides whether it is in the envelope,
 * `transaction` or `source`.
 */
function referenceOf(text: string, prefix: string): Reference {
  const [path, newName] = text.split(":") as [string, string?];
  const [first, second] = path.split(".") as [string, string?];
  const name = prefix + (newName ?? path.replace(".", "_"));
  if (second !== undefined) return { parent: first, field: second, name };
  if (["op", "ts_ms", "ts_us", "ts_ns"].includes(first)) return { parent: undefined, field: first, name };
  return {
    parent: ["id", "data_collection_order", "total_order"].includes(first) ? "transaction" : "source",
    field: first,
    name,
  };
}

function schemaAt(envelope: StructSchema, { parent, field }: Reference): Schema | undefined {
  const find = (schema: Schema | undefined, name: string | undefined): Schema | undefined =>
    schema?.type === "struct" ? schema.fields.find((each) => each.name === name)?.schema : undefined;
  const schema = find(find(envelope, parent), field) ?? find(envelope, field);
  return schema && { ...schema, optional: true, defaultValue: undefined };
}

function valueAt(envelope: Struct, { parent, field }: Reference): Value {
  const struct = parent === undefined ? envelope : fieldOf(envelope, parent);
  if (!isStruct(struct)) return null;
  return fieldOf(Object.hasOwn(struct, field) ? struct : envelope, field);
}
