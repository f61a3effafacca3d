// Decodes the records of a topic to the events of a table that several views share: put, delete, truncate or skip. An
// invalid value must not remove the row from views that do not use its column. So if a record fails, each column is decoded
// separately, and the event has the valid columns and the names of the others.

import { containsType, type Field, type Row, TableTruncated, ValueError } from "@moldau/rows";
import { type InputRecord, isPromise } from "@moldau/topology";
import { columnsOf, type Source } from "../../catalog";
import type { LogEntry, PlanContext } from "../../planner/context";
import { atLeastOne, isReadByName } from "../../planner/read-source";
import { type FieldReader, fieldReader, recordReader, timestampReader } from "../../planner/record-rows";
import { copyValue } from "../../transient/memory";
import { absentColumns, followsTruncations } from "../absent-columns";
import type { TableEvent } from "./contract";

type Decode = (record: InputRecord) => TableEvent | Promise<TableEvent>;

export interface DecoderOptions {
  readonly source: Source;
  readonly fields: readonly Field[];
  readonly context: PlanContext;
  /** Receives the warnings of the serdes. */
  readonly log: (entry: LogEntry) => void;
}

/** The value columns among the fields, and that of the timestamp. */
export function usedValuesOf(source: Source, fields: readonly Field[]): Field[] {
  return columnsOf(source, "value").filter(
    (column) => column.name === source.timestamp?.column || fields.some(({ name }) => name === column.name),
  );
}

export function tableDecoder(options: DecoderOptions): Decode {
  const { source, fields } = options;
  const values = usedValuesOf(source, fields);
  const decodeAll = decoderOf(options, values);
  const decoders = new Map<string, Decode>();
  const decodeOnly = (columns: readonly Field[], record: InputRecord) => {
    const id = JSON.stringify(columns.map(({ name }) => name));
    // The cache is bounded, because the records determine which sets of columns are invalid.
    if (decoders.size > 2 * values.length + 8) decoders.clear();
    if (!decoders.has(id)) decoders.set(id, decoderOf(options, columns));
    return decoders.get(id)!(record);
  };
  const required = usedValuesOf(source, []);

  const validColumnsOf = (record: InputRecord) =>
    Promise.all(values.map((column) => decodeOnly([...new Set([...required, column])], record))).then((events) =>
      values.filter((_, i) => events[i]!.kind !== "skip"),
    );
  const salvage = (failed: TableEvent, record: InputRecord): Promise<TableEvent> =>
    validColumnsOf(record).then((valid) => {
      if (valid.length === values.length || required.some((column) => !valid.includes(column))) return failed;
      const invalidColumns = values.filter((column) => !valid.includes(column)).map(({ name }) => name);
      return Promise.resolve(decodeOnly(valid, record)).then((event) =>
        event.kind === "put" ? { ...event, invalidColumns, error: failed.error } : failed,
      );
    });
  const checked = (event: TableEvent, record: InputRecord) =>
    event.error && values.length > required.length ? salvage(event, record) : event;
  return (record) => {
    const event = decodeAll(record);
    return isPromise(event) ? event.then((decoded) => checked(decoded, record)) : checked(event, record);
  };
}

/** Returns a decoder that reads the key and, of the value columns, only `values`. */
function decoderOf({ source, fields, context, log }: DecoderOptions, values: readonly Field[]): Decode {
  const { topic } = source;
  const [keys, all] = [columnsOf(source, "key"), columnsOf(source, "value")];
  const used = new Map([...keys, ...values].map(({ name, type }) => [name, type]));
  const decoded = isReadByName(source) ? atLeastOne(values, all) : all;
  const keySerde = context.serdeOf(source, "key", keys, used, log);
  const valueSerde = context.serdeOf(source, "value", decoded, used, log);
  const timestampOf = source.timestamp && timestampReader(source, decoded, source.timestamp);
  const readers = fields.map(({ name, type }): FieldReader => {
    const read = fieldReader(source, decoded, name);
    // Bytes can be a view of a whole fetch.
    return containsType(type, ({ kind }) => kind === "BYTES") ? (...parts) => copyValue(read(...parts)) : read;
  });
  const rowOf = recordReader(readers);

  const recover = (error: unknown, record: InputRecord, key?: Row | null): TableEvent => {
    if (error instanceof TableTruncated && followsTruncations(source)) return { kind: "truncate" };
    if (error instanceof ValueError) return { kind: "skip", record, error, key: key ?? undefined };
    throw error;
  };
  const combine = (key: Row | null, value: Row | null, record: InputRecord): TableEvent => {
    const metadata = timestampOf ? { ...record, timestampMs: timestampOf(key, value, record) } : record;
    if (key === null) return { kind: "skip", record };
    if (value === null) return { kind: "delete", key };
    return { kind: "put", row: rowOf(key, value, metadata), record, absentColumns: absentColumns.get(value) };
  };
  const withKey = (key: Row | null, record: InputRecord) => {
    const value =
      record.value && valueSerde.deserialize(record.value, { topic, isKey: false, headers: record.headers });
    return isPromise(value) ? value.then((row) => combine(key, row, record)) : combine(key, value, record);
  };
  return (record) => {
    let known: Row | null | undefined;
    try {
      const key = record.key && keySerde.deserialize(record.key, { topic, isKey: true, headers: record.headers });
      const event = isPromise(key) ? key.then((row) => withKey((known = row), record)) : withKey((known = key), record);
      return isPromise(event) ? event.catch((error: unknown) => recover(error, record, known)) : event;
    } catch (error) {
      return recover(error, record, known);
    }
  };
}
