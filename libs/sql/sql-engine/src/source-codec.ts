// Records as source rows, for queries that run without a topology.
import type { Row } from "@moldau/rows";
import {
  columnsOf,
  fieldReader,
  type Key,
  keyRowOf,
  recordReader,
  rowFieldsOf,
  type Source,
  timestampReader,
  withWindow,
} from "@moldau/sql";
import { type InputRecord, isPromise } from "@moldau/topology";
import type { RegistryPort } from "./ports";
import { rowSerde } from "./row-serde";

export interface SourceRecord {
  /** In the order of `rowFieldsOf`. */
  readonly row: Row;
  readonly key: Row | null;
  /** The record's value is null, and so are its value columns. */
  readonly isTombstone: boolean;
}

export interface SourceCodec {
  /** A promise only if the record names a new schema. @throws ValueError */
  read(record: InputRecord): SourceRecord | Promise<SourceRecord>;
}

export function sourceCodec(source: Source, registry?: RegistryPort): SourceCodec {
  const { topic } = source;
  const columns = columnsOf(source, "value");
  const keys = withWindow(rowSerde(source, "key", columnsOf(source, "key"), registry), source.window);
  const values = rowSerde(source, "value", columns, registry);
  const rowOf = recordReader(rowFieldsOf(source).map(({ name }) => fieldReader(source, columns, name)));
  const timestampOf = source.timestamp && timestampReader(source, columns, source.timestamp);
  const combine = (key: Key, value: Row | null, record: InputRecord): SourceRecord => ({
    row: rowOf(key, value, timestampOf ? { ...record, timestampMs: timestampOf(key, value, record) } : record),
    key: keyRowOf(key),
    isTombstone: value === null,
  });
  const withKey = (key: Key, record: InputRecord) => {
    const value = record.value && values.deserialize(record.value, { topic, isKey: false, headers: record.headers });
    return isPromise(value) ? value.then((row) => combine(key, row, record)) : combine(key, value, record);
  };
  return {
    read(record) {
      const key = record.key && keys.deserialize(record.key, { topic, isKey: true, headers: record.headers });
      return isPromise(key) ? key.then((decoded) => withKey(decoded, record)) : withKey(key, record);
    },
  };
}
