import {
  cachedBySchema,
  type ConnectRecord,
  DataError,
  defineTransform,
  isStruct,
  type Schema,
  Schemas,
  type SinkRecord,
  type StructSchema,
} from "@moldau/connect";
import { envelopeOf } from "../debezium/envelope";
import { requireField, structOf, withFields } from "../key-or-value";

const ADDED = [
  { name: "__deleted", schema: Schemas.boolean() },
  { name: "__offset", schema: Schemas.int64() },
];

/** The row of a delete has only its key, so every column is optional. */
const rowSchemaOf = cachedBySchema((row: StructSchema): StructSchema => {
  const optional = (schema: Schema): Schema => ({ ...schema, optional: true, defaultValue: undefined });
  const fields = row.fields.map(({ name, schema }) => ({ name, schema: optional(schema) }));
  return withFields({ ...row, optional: false }, [...fields, ...ADDED]);
});

export const changeRows = defineTransform({
  name: "io.moldau.connect.transforms.ChangeRows",
  documentation:
    "For a sink of files. Replaces a change event or a tombstone with a version of its row, which also has the columns `__deleted` and `__offset`.",
  config: {},
  create() {
    /** The offset after the last delete event, by partition. */
    const tombstoneOffsets = new Map<string, number>();
    return (record): ConnectRecord | null => {
      const { topic, partition, offset, key, keySchema } = record as SinkRecord;
      const envelope = envelopeOf(record);
      const row = envelope ? envelope.schema && requireField(envelope.schema, "after").schema : keySchema;
      const isEventOrTombstone = envelope || record.value === null;
      if (offset === undefined || row?.type !== "struct" || !isEventOrTombstone)
        throw new DataError("ChangeRows needs the change events of a sink, with their schemas.");
      const after = envelope?.value.after ?? null;
      const isDelete = !isStruct(after);
      const values = isDelete ? key : after;
      if (!isStruct(values)) throw new DataError("The event has neither a row nor a key.");
      // Compaction removes a delete event before its tombstone, so only a tombstone that follows its event is redundant.
      if (!envelope && tombstoneOffsets.get(`${partition} ${topic}`) === offset) return null;
      if (envelope && isDelete) tombstoneOffsets.set(`${partition} ${topic}`, offset + 1);
      const value = structOf(row.fields.map(({ name }) => [name, Object.hasOwn(values, name) ? values[name] : null]));
      return {
        ...record,
        valueSchema: rowSchemaOf(row),
        value: Object.assign(value, { __deleted: isDelete, __offset: offset }),
      };
    };
  },
});
