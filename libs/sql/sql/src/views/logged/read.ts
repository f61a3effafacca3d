// The records of a source as changes. A stream only adds rows. A table stores its rows, because a record does not say which it replaces.
import { type Field, type Row, TableTruncated } from "@moldau/rows";
import {
  addOrigins,
  checkOrigins,
  clearTableOn,
  customStep,
  isPromise,
  mergeByTime,
  type Serde,
  storeIn,
  updatesOf,
} from "@moldau/topology";
import { columnsOf, type Source } from "../../catalog";
import { type Stream, withWindow } from "../../planner/flow";
import { internalSerde } from "../../planner/internal-serde";
import { atLeastOne, isReadByName } from "../../planner/read-source";
import { fieldReader, type Key, recordReader, timestampReader } from "../../planner/record-rows";
import { olderRowEntry } from "../../planner/row-order";
import { absentColumns, followsTruncations, watchColumns } from "../absent-columns";
import type { Change } from "../state/state";
import { type Branch, type ChangeStream, textStore, type ViewSteps } from "./changes";

/** The value of a truncate event. */
const TRUNCATED: Row = [];
const FORWARDED_MAX = 1000;

const changesOf = (row: Row | null, weight: number): Change[] => (row ? [{ row, weight }] : []);

/** The rows have the values of `fields`. */
export function read(steps: ViewSteps, source: Source, fields: readonly Field[]): Branch {
  const name = steps.nameOf("source");
  const rows = rowsOf(steps, source, fields, name);
  if (source.kind === "STREAM")
    return { stream: rows.mapValues((row) => changesOf(row, 1)) as unknown as ChangeStream, isInternal: false };
  const stream = (steps.isSingleTask ? storedInPlace : storedByKey)(steps, { source, fields, name, rows });
  return { stream, isInternal: true };
}

/** A truncate event gets a key of NULLs, which no row of a captured table has, and no value. */
function rowsOf({ context, builder }: ViewSteps, source: Source, fields: readonly Field[], name: string): Stream {
  const isUsed = (column: Field) =>
    column.name === source.timestamp?.column || fields.some((field) => field.name === column.name);
  const used = new Map(source.columns.filter(isUsed).map((column) => [column.name, column.type]));
  const [keys, values] = [columnsOf(source, "key"), columnsOf(source, "value")];
  const decoded = isReadByName(source) ? atLeastOne(values.filter(isUsed), values) : values;
  const timestampOf = source.timestamp && timestampReader(source, decoded, source.timestamp);
  const valueSerde = context.serdeOf(source, "value", decoded, used);
  const records: Stream = builder.stream(source.topic, {
    name: `read-${name}`,
    key: withWindow(context.serdeOf(source, "key", keys, used), source.window),
    value: followsTruncations(source) ? withTruncations(valueSerde) : valueSerde,
    timestamp:
      timestampOf &&
      ((record) => (record.value === TRUNCATED ? record.timestampMs : timestampOf(record.key, record.value, record))),
  });
  const rowOf = recordReader(fields.map((field) => fieldReader(source, decoded, field.name)));
  const watched = values.filter(isUsed).map((column) => column.name);
  const nulls = keys.map(() => null);
  return customStep(records, { name: `${name}-rows` }, ({ task, forward }) => {
    const watch = watchColumns(context, source, watched);
    return (key, value, timestampMs, headers) => {
      if (value === TRUNCATED) return forward(nulls, null, timestampMs, headers);
      if (value) watch?.(absentColumns.get(value as Row), timestampMs);
      const { partition, offset } = task.record!;
      const row = value && rowOf(key as Key, value as Row, { timestampMs, partition, offset, headers });
      forward(key, row, timestampMs, headers);
    };
  });
}

function isTruncation(source: Source, key: unknown): boolean {
  return followsTruncations(source) && (key as Row).every((value) => value === null);
}

function withTruncations(serde: Serde<Row | null>): Serde<Row | null> {
  const recover = (error: unknown): Row => {
    if (error instanceof TableTruncated) return TRUNCATED;
    throw error;
  };
  return {
    ...serde,
    deserialize(bytes, context) {
      try {
        const row = serde.deserialize(bytes, context);
        return isPromise(row) ? row.catch(recover) : row;
      } catch (error) {
        return recover(error);
      }
    },
  };
}

interface TableRows {
  readonly source: Source;
  readonly fields: readonly Field[];
  readonly name: string;
  readonly rows: Stream;
}

/** Stores the rows of a topic with one partition without repartitioning them. An update of columns that the view does not use ends here. */
function storedInPlace(steps: ViewSteps, { source, fields, name, rows }: TableRows): ChangeStream {
  const definition = textStore(name);
  const [keyText, { print, parse }] = [steps.textOf(columnsOf(source, "key")), steps.textOf(fields)];
  return customStep(rows, { name, stores: [definition] }, ({ task, forward, label }) => {
    const store = storeIn(task, definition);
    const truncate = (send: (changes: Change[]) => void): void => {
      let changes: Change[] = [];
      for (const { key, value } of store.all()) {
        store.put(key, null);
        changes.push({ row: parse(value), weight: -1 });
        if (changes.length < FORWARDED_MAX) continue;
        send(changes);
        changes = [];
      }
      send(changes);
    };
    return (key, row, timestampMs, headers) => {
      if (key === null) return task.dropNull(label, "key");
      task.timestampMs = timestampMs;
      if (row === null && isTruncation(source, key))
        return truncate((changes) => forward(null, changes, timestampMs, headers));
      const id = keyText.print(key as Row);
      const [before, after] = [store.get(id), row === null ? null : print(row as Row)];
      if (before === after) return;
      store.put(id, after);
      const changes = changesOf(row as Row | null, 1);
      if (before !== null) changes.push({ row: parse(before), weight: -1 });
      forward(null, changes, timestampMs, headers);
    };
  });
}

/** A repartition topic brings the records of a key together. */
function storedByKey({ context, partitions }: ViewSteps, { source, fields, name, rows }: TableRows): ChangeStream {
  const serdeOf = (columns: readonly Field[], role: "key" | "value") =>
    internalSerde(
      columns.map(({ type }) => type),
      context.environment,
      role,
    );
  const key = withWindow(serdeOf(columnsOf(source, "key"), "key"), undefined);
  const serdes = { name, key, value: serdeOf(fields, "value") };
  const partitioner = (each: unknown, _row: unknown, { partitionCount }: { partitionCount: number }) =>
    isTruncation(source, each) ? [...Array(partitionCount).keys()] : undefined;
  const gathered = mergeByTime(
    addOrigins(rows).repartition({ ...serdes, partitions, ...(followsTruncations(source) && { partitioner }) }),
  );
  const checked = checkOrigins(gathered, name, () => context.log?.(olderRowEntry(source)));
  const cleared = followsTruncations(source)
    ? clearTableOn(checked, name, (each) => isTruncation(source, each))
    : checked;
  return updatesOf(cleared.toTable(serdes)).mapValues(({ newValue, oldValue }) => [
    ...changesOf(newValue, 1),
    ...changesOf(oldValue, -1),
  ]) as unknown as ChangeStream;
}
