// The first steps of a query: from the records of a topic to rows.
import { type DataType, type Field, formatTraits, type Row } from "@moldau/rows";
import { checkOrigins } from "@moldau/topology";
import { idOf } from "../analysis/inputs";
import { fieldsWithin, usedColumnsIn } from "../analysis/used-fields";
import { columnsOf, isSystemColumn, isWindowColumn, type Source } from "../catalog";
import { quoteName } from "../syntax";
import {
  keyingOf,
  keySerdeOf,
  type Planning,
  storedTable,
  type Stream,
  type StreamFlow,
  type Table,
  type TableFlow,
  withWindow,
} from "./flow";
import { checkKeys } from "./key-check";
import { firstSourceOf, type ReadNode, type TableNode } from "./logical/nodes";
import { fieldReader, type Key, type RecordMetadata, recordReader, timestampReader } from "./record-rows";
import { olderRowEntry, RowOrder, watchRows } from "./row-order";

const STEP_NAME_LENGTH_MAX = 249;

/** The records of a source as a stream, whose rows hold at least the columns of the node. */
export function readSource(planning: Planning, { input, columns, needsKey, check, checksOrder }: ReadNode): StreamFlow {
  const { source } = input;
  const { context, analysis } = planning;
  const isNeeded = ({ name }: Field) => columns?.has(idOf(input.reference(name))) ?? true;
  const isUsed = (field: Field) => isNeeded(field) || field.name === source.timestamp?.column;
  const isInKey = ({ name }: Field) => isWindowColumn(name) || input.keys.some((key) => key.name === name);
  const values: readonly Field[] = columnsOf(source, "value");
  const isTable = source.kind === "TABLE";
  const parts = usedColumnsIn(analysis, input);
  const used = new Map(values.filter(isUsed).map(({ name, type }) => [name, parts.get(name) ?? type]));
  // Tables and joins store rows. An invalid value in a stored field that the query does not use becomes NULL without a
  // report, so those fields are noted as unchecked.
  const joined = analysis.joins.steps.length > 0 ? values.filter(isUsed) : [];
  const stored = isTable ? values : joined;
  for (const path of stored.flatMap((field) => uncheckedPaths(field, used.get(field.name), source)))
    planning.uncheckedColumns.add(`${quoteName(source.name)}.${path}`);
  const decoded = isTable || !isReadByName(source) ? values : atLeastOne(values.filter(isUsed), values);
  const belongsInRow = (field: Field) => isNeeded(field) || (isTable && !isSystemColumn(field.name));
  // These fields come from the key, the headers or the metadata of a record.
  const nonValueFields = input.fields.filter((field) => !values.includes(field) && belongsInRow(field));
  // Values come last in a table's rows, because ALTER appends to them.
  const fields = [...nonValueFields, ...decoded];
  const timestampOf = source.timestamp && timestampReader(source, decoded, source.timestamp);
  const readsKey = needsKey || input.fields.some((field) => isInKey(field) && isUsed(field));
  const records: Stream = planning.builder.stream(source.topic, {
    name: `read-${source.topic}`.slice(0, STEP_NAME_LENGTH_MAX),
    key: withWindow(
      context.serdeOf(source, "key", readsKey ? columnsOf(source, "key") : []),
      readsKey ? source.window : undefined,
    ),
    value: context.serdeOf(source, "value", decoded, used),
    timestamp: timestampOf && ((record) => timestampOf(record.key, record.value, record)),
  });

  const layout = fields.map(({ name, type }) => ({ id: idOf(input.reference(name)), type }));
  const flow = { stream: records, layout, keying: keyingOf(source, context) };
  let stream = check ? checkKeys(flow, source, check, context) : records;
  if (checksOrder) stream = watchRows(stream, new RowOrder(source, context.log).check);
  if (nonValueFields.length === 0) return { ...flow, stream };
  const rowOf = recordReader(fields.map(({ name }) => fieldReader(source, decoded, name)));
  if (!nonValueFields.every(isInKey)) return { ...flow, stream: withMetadata(stream, rowOf) };
  return { ...flow, stream: stream.mapValues((value, key) => value && rowOf(key, value, NO_METADATA)) };
}

const NO_METADATA: RecordMetadata = { timestampMs: -1, partition: -1, offset: -1, headers: [] };

function withMetadata(records: Stream, rowOf: (key: Key, value: Row, record: RecordMetadata) => Row): Stream {
  return records.processValues<Row | null>((context) => ({
    process({ key, value, timestampMs }) {
      const { partition, offset, headers } = context.recordMetadata!;
      context.forward({ value: value && rowOf(key, value, { timestampMs, partition, offset, headers }) });
    },
  }));
}

/** The parts of a field that can be invalid, and that its `used` type lacks. */
function uncheckedPaths(field: Field, used: DataType | undefined, source: Source): string[] {
  const name = quoteName(field.name);
  const usedFields = new Map(fieldsWithin(used).map((each) => [each.name, each.type]));
  const inner = fieldsWithin(field.type).flatMap((each) => uncheckedPaths(each, usedFields.get(each.name), source));
  return [...(!used && canBeInvalid(field, source) ? [name] : []), ...inner.map((path) => `${name}->${path}`)];
}

function canBeInvalid({ type }: Field, { valueFormat: { name } }: Source): boolean {
  return type.kind !== "STRING" || (name !== "JSON" && name !== "DELIMITED");
}

/** Whether a serde can skip columns. */
export function isReadByName({ valueFormat: { name } }: Source): boolean {
  return name === "JSON" || formatTraits[name].schemaType !== undefined;
}

/** Returns the first of `all` if nothing is chosen, because a serde without columns would not notice an invalid record. */
export function atLeastOne<T>(chosen: readonly T[], all: readonly T[]): readonly T[] {
  return chosen.length > 0 ? chosen : all.slice(0, 1);
}

/** Turns the records into a table, which keeps the latest row of each key in the node's store, if it has one. */
export function toTable(
  planning: Planning,
  { stream, layout, keying }: StreamFlow,
  { store, from }: TableNode,
): TableFlow {
  if (store === undefined) return { table: () => stream.toTable() as Table, layout, keying, stored: undefined };
  planning.addState(store, { layout, keying }, {}, { isExtensible: true });
  const report = () => planning.context.log?.(olderRowEntry(firstSourceOf(from)));
  const rows = from.kind === "repartition" && from.hasOrigins ? checkOrigins(stream, store, report) : stream;
  const table = rows.toTable({
    name: store,
    key: keySerdeOf(keying),
    value: planning.serde(layout),
    caching: planning.cachesTables,
  }) as Table;
  return { layout, keying, ...storedTable(table, store) };
}
