// The first steps of a query: from the records of a topic to rows.
import { type Field, formatTraits, type Row } from "@moldau/rows";
import { idOf, type Input } from "../analysis/inputs";
import { columnsOf, isSystemColumn, isWindowColumn, keyEncodingOf, type Source } from "../catalog";
import {
  type Keying,
  keySerdeOf,
  type Planning,
  storedIn,
  type Stream,
  type StreamFlow,
  type Table,
  type TableFlow,
  withWindow,
} from "./flow";
import { internalSerde } from "./internal-serde";
import { fieldReader, type Key, type RecordMetadata, recordReader, timestampReader } from "./record-rows";

/** The records of a source as a stream, whose rows hold at least the columns with the `needed` ids. */
export function readSource(planning: Planning, input: Input, needed: ReadonlySet<string>): StreamFlow {
  const { source } = input;
  const { context } = planning;
  const isNeeded = ({ name }: Field) => needed.has(idOf(input.reference(name)));
  const values = columnsOf(source, "value");
  // The store of a table keeps every column, so that a replaced query can use other ones.
  const isTable = source.kind === "TABLE";
  const decoded =
    isTable || !isReadByName(source)
      ? values
      : atLeastOne(
          values.filter((each) => isNeeded(each) || each.name === source.timestamp?.column),
          values,
        );
  const others = input.fields.filter(
    (field) => !values.includes(field as never) && (isNeeded(field) || (isTable && !isSystemColumn(field.name))),
  );
  // Values come last in a table's rows, because ALTER appends to them.
  const fields = [...others, ...decoded];
  const timestampOf = source.timestamp && timestampReader(source, decoded, source.timestamp);
  const keySerde = context.serdeOf(source, "key", columnsOf(source, "key"));
  const records: Stream = planning.builder.stream(source.topic, {
    name: `read-${source.topic}`.slice(0, 249),
    key: withWindow(keySerde, source.window),
    value: context.serdeOf(source, "value", decoded),
    timestamp: timestampOf && ((record) => timestampOf(record.key, record.value, record)),
  });
  planning.steps.push(`Read ${source.name} from topic ${source.topic}: ${fields.map(({ name }) => name).join(", ")}`);

  const isInKey = ({ name }: Field) => isWindowColumn(name) || input.keys.some((key) => key.name === name);
  const rowOf = recordReader(fields.map(({ name }) => fieldReader(source, decoded, name)));
  const keyTypes = columnsOf(source, "key").map(({ type }) => type);
  const encoding = keyEncodingOf(source);
  const keying: Keying = {
    types: keyTypes,
    ids: input.keys.map((key) => [idOf(key)]),
    window: source.window,
    serde: encoding === undefined ? internalSerde(keyTypes, context.environment) : keySerde,
    encoding,
    partitions: source.partitions,
  };
  const layout = fields.map(({ name, type }) => ({ id: idOf(input.reference(name)), type }));
  if (others.length === 0) return { stream: records, layout, keying };
  if (!others.every(isInKey)) return { stream: withMetadata(records, rowOf), layout, keying };
  return { stream: records.mapValues((value, key) => value && rowOf(key, value, NO_METADATA)), layout, keying };
}

const NO_METADATA: RecordMetadata = { timestampMs: -1, partition: -1, offset: -1, headers: [] };

function withMetadata(records: Stream, rowOf: (key: Key, value: Row, record: RecordMetadata) => Row): Stream {
  return records.processValues<Row | null>((context) => ({
    process({ key, value, timestampMs, headers }) {
      const { partition, offset } = context.recordMetadata!;
      context.forward({ value: value && rowOf(key, value, { timestampMs, partition, offset, headers }) });
    },
  }));
}

/** Whether a serde can skip columns. */
function isReadByName({ valueFormat: { name } }: Source): boolean {
  return name === "JSON" || formatTraits[name].schemaType !== undefined;
}

/** A serde without columns would not notice an invalid record. */
function atLeastOne<T>(chosen: readonly T[], all: readonly T[]): readonly T[] {
  return chosen.length > 0 ? chosen : all.slice(0, 1);
}

/** The latest row of each key. Without a store, the table can be neither looked up nor aggregated. */
export function toTable(
  planning: Planning,
  { stream, layout, keying }: StreamFlow,
  store: string | undefined,
): TableFlow {
  if (store === undefined) return { table: stream.toTable() as Table, layout, keying, stored: undefined };
  planning.steps.push(`Keep the latest row of each key in store ${store}`);
  planning.addState(store, { layout, keying }, {}, { isExtensible: true });
  const table = stream.toTable({ name: store, key: keySerdeOf(keying), value: planning.serde(layout) }) as Table;
  return { table, layout, keying, stored: storedIn(store) };
}
