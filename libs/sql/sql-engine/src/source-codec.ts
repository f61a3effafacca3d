// Records as source rows, for queries that run without a topology.
import type { Field, Row } from "@moldau/rows";
import {
  columnsOf,
  fieldReader,
  type Key,
  keyRowOf,
  recordReader,
  rowFieldsOf,
  type Source,
  timestampReader,
  type UsedColumns,
  withWindow,
} from "@moldau/sql";
import { type InputRecord, isPromise } from "@moldau/topology";
import { retypedColumns } from "./change-serde";
import type { RegistryPort } from "./ports";
import { canSkipColumns, type Role, rowSerde } from "./row-serde";
import { tolerantSerde } from "./tolerant-serde";

export interface SourceRecord {
  /** The values, in the order of `rowFieldsOf`. */
  readonly row: Row;
  readonly key: Row | null;
  /** The record's value is null, and so are its value columns. */
  readonly isTombstone: boolean;
  /** A warning, if the record has a field or a type that the inferred columns lack. */
  readonly misfit?: string | undefined;
  /** The columns of a captured table that have another type in this record than in the declaration. */
  readonly retyped?: readonly string[] | undefined;
}

export interface SourceCodec {
  /** A promise only if the record names a new schema. @throws ValueError */
  read(record: InputRecord): SourceRecord | Promise<SourceRecord>;
}

/** Columns and fields that are not in `used` may be NULL, and a value that does not fit them is then no error. */
export function sourceCodec(source: Source, registry?: RegistryPort, used?: UsedColumns): SourceCodec {
  const { topic } = source;
  const columns = decodedColumns(source, used);
  let misfit: string | undefined;
  const warn = (message: string) => void (misfit ??= message);
  const serdeOf = (role: Role, fields: readonly Field[]) =>
    tolerantSerde({ source, role, columns: fields, used }, (read) => rowSerde(source, role, read, registry, warn));
  const keys = withWindow(serdeOf("key", columnsOf(source, "key")), source.window);
  const values = serdeOf("value", columns);
  const rowOf = recordReader(rowFieldsOf(source).map(({ name }) => fieldReader(source, columns, name)));
  const timestampOf = source.timestamp && timestampReader(source, columns, source.timestamp);
  const combine = (key: Key, value: Row | null, record: InputRecord): SourceRecord => ({
    row: rowOf(key, value, timestampOf ? { ...record, timestampMs: timestampOf(key, value, record) } : record),
    key: keyRowOf(key),
    isTombstone: value === null,
    misfit,
    retyped: value ? retypedColumns.get(value) : undefined,
  });
  const withKey = (key: Key, record: InputRecord) => {
    const value = record.value && values.deserialize(record.value, { topic, isKey: false, headers: record.headers });
    return isPromise(value) ? value.then((row) => combine(key, row, record)) : combine(key, value, record);
  };
  return {
    read(record) {
      misfit = undefined;
      const key = record.key && keys.deserialize(record.key, { topic, isKey: true, headers: record.headers });
      return isPromise(key) ? key.then((decoded) => withKey(decoded, record)) : withKey(key, record);
    },
  };
}

function decodedColumns(source: Source, used: UsedColumns | undefined): Field[] {
  const all = columnsOf(source, "value");
  if (!used || !canSkipColumns(source)) return all;
  const chosen = all.filter(({ name }) => used.has(name) || name === source.timestamp?.column);
  // A serde without columns would not notice an invalid record.
  return chosen.length > 0 ? chosen : all.slice(0, 1);
}
