// A verification compares a database table with a copy of it: either the topic that a change capture source writes, or the
// table that a JDBC sink writes from that topic. `Copy` gives both kinds one interface. The table's rows pass through the same
// transforms and converters as real records, so that both sides have the same form.
import type { IncomingRecord } from "@moldau/client";
import {
  type ComparableRow,
  ConfigError,
  type ConnectRecord,
  type CopyReader,
  formatJson,
  isStruct,
  type KeyRange,
  type SinkRecord,
  type Struct,
} from "@moldau/connect";
import { changeEventOf, columnSchemasOf, tombstoneOrigin, TopicRows } from "@moldau/connectors-kit";
import { type Connector, readsTopic } from "../connector/connector";
import { isPromise } from "../connector/record-codec";
import { type Range, readRanges } from "../connector/topics";
import { Readers } from "./readers";
import type { Entry, Place, Settle } from "./row-files";

export interface Copy {
  readonly name: string;
  /** The name of the sink's table. */
  readonly table?: string;
  readonly columns: readonly string[];
  readonly extraColumns?: CopyReader["extraColumns"];
  readonly otherTypes?: CopyReader["otherTypes"];
  readonly settle?: Settle;
  /** Present if the copy is to have the values of the table's columns as they are. */
  readonly checksums?: CopyReader["checksums"];
  create?(): Promise<void>;
  /** Returns the comparable form of rows of the table, after the source's transforms. */
  rowsOf(records: readonly ConnectRecord[]): Promise<readonly ComparableRow[]>;
  keysOf(records: readonly IncomingRecord[]): Promise<readonly string[]>;
  /** Returns the rows of the copy, once it has the records of these ranges. `keys` needs `checksums`. */
  entries(
    ranges: readonly Range[],
    onTruncation: (place: Place) => void,
    keys?: KeyRange,
  ): AsyncIterable<readonly Entry[]>;
}

/** A row of the table, before and after the source's transforms. */
export type Sample = Readonly<Record<"original" | "transformed", ConnectRecord>>;

/** The table was altered or truncated during a comparison. Another attempt may succeed. */
export class TableChangedError extends Error {}

/** Identifies the table that an event or tombstone comes from, by its schema or database and its name. */
function originOf(record: ConnectRecord): string | undefined {
  const source =
    record.value === null ? tombstoneOrigin(record) : (changeEventOf(record)?.source as Struct | undefined);
  return source && `${(source.schema ?? source.db) as string}\0${source.table as string}`;
}

/** Returns a function that reads the records of the sample's table, with which others may share the topic. */
export function readerOf({ codec }: Connector, { transformed }: Sample) {
  const own = originOf(transformed);
  const latest = new Map<number, string | undefined>();
  return async (incoming: readonly IncomingRecord[]): Promise<SinkRecord[]> => {
    const records: SinkRecord[] = [];
    for (const each of incoming) {
      const read = codec.deserialize(each);
      const record = isPromise(read) ? await read : read;
      const origin = originOf(record);
      // A tombstone belongs to the delete event before it.
      if (record.value !== null || origin) latest.set(record.partition, origin);
      if ((latest.get(record.partition) ?? own) === own) records.push(record);
    }
    return records;
  };
}

function withoutTruncation(records: SinkRecord[]): SinkRecord[] {
  if (records.some((record) => changeEventOf(record)?.op === "t"))
    throw new TableChangedError("The table was truncated during the comparison. Run it again.");
  return records;
}

/** The records as `reader` would get them from Kafka. */
export async function throughConverters(
  records: readonly ConnectRecord[],
  { source, reader }: Record<"source" | "reader", Connector>,
): Promise<SinkRecord[]> {
  const received: SinkRecord[] = [];
  for (const record of records) {
    const written = source.codec.serialize(record);
    const { key, value, headers = [] } = isPromise(written) ? await written : written;
    const read = reader.codec.deserialize({
      topic: record.topic,
      partition: 0,
      offset: 0,
      timestampMs: 0,
      key,
      value,
      headers,
    });
    received.push(isPromise(read) ? await read : read);
  }
  return received;
}

/** Returns the table's topic as a `Copy`. `entriesOf` may replace the entry of a record. */
export async function topicCopy(
  source: Connector,
  sample: Sample,
  entriesOf: (record: SinkRecord, entry: Entry) => Entry | Entry[] = (_record, entry) => entry,
): Promise<Copy> {
  const receive = (records: readonly ConnectRecord[]) => throughConverters(records, { source, reader: source });
  const received = (await receive([sample.transformed]))[0]!;
  const rows = new TopicRows({ original: sample.original, received });
  if (rows.columns.length === 0 || received.key === null)
    throw new ConfigError(
      "After the connector's transforms and converters, the records lack a key or the table's columns.",
    );
  const read = readerOf(source, sample);
  return {
    name: `the topic ${received.topic}`,
    columns: rows.columns,
    settle: (cell, index) => (source.isCapture ? rows.settleForAllReaders(cell, index) : rows.settle(cell, index)),
    rowsOf: async (records) =>
      (await receive(records)).map((record) => ({ key: formatJson(record.key), cells: rows.cellsOf(record) })),
    keysOf: async (records) => withoutTruncation(await read(records)).map(({ key }) => formatJson(key)),
    async *entries(ranges, onTruncation) {
      for await (const records of readRanges(source.clients.consumer, ranges, source.scope.signal)) {
        yield (await read(records)).flatMap((record) => {
          const place = [record.partition, record.offset, record.timestampMs ?? 0] as const;
          if (changeEventOf(record)?.op === "t") onTruncation(place);
          return entriesOf(record, { side: "copy", key: formatJson(record.key), cells: rows.follow(record), place });
        });
      }
    },
  };
}

export function canBeRead({ plugin }: Connector): boolean {
  return plugin.kind === "sink" && plugin.openCopy !== undefined;
}

export function checkSink(sink: Connector, topic: string): void {
  const { name, common } = sink;
  if (!canBeRead(sink)) throw new ConfigError(`The connector ${name} is not a JDBC sink.`);
  if (!readsTopic(common, topic)) throw new ConfigError(`The connector ${name} does not read the topic ${topic}.`);
}

/** Whether the connector's transforms change at most the topic of a record. */
export function keepsRows({ common, context }: Connector): boolean {
  const typeOf = (alias: string): string => context.properties[`transforms.${alias}.type`]?.trim() ?? "";
  return common.transforms.every((alias) =>
    /^(org\.apache\.kafka\.connect\.transforms\.)?RegexRouter$/.test(typeOf(alias)),
  );
}

type Connectors = Record<"source" | "sink", Connector>;

function throughTransforms(sink: Connector, records: readonly ConnectRecord[]): SinkRecord[] {
  return records.flatMap((record) => {
    const result = sink.transform(placed(record, record.topic));
    return result ? placed(result, record.topic) : [];
  });
}

/** Returns a function that gives the events of the sample's table as the sink's task gets them. */
export function eventReaderOf(sink: Connector, sample: Sample) {
  const read = readerOf(sink, sample);
  return async (incoming: readonly IncomingRecord[]) => throughTransforms(sink, await read(incoming));
}

/** The records as the sink's task would get them. */
export async function receivedBy(
  { source, sink }: Connectors,
  records: readonly ConnectRecord[],
): Promise<SinkRecord[]> {
  return throughTransforms(sink, await throughConverters(records, { source, reader: sink }));
}

/**
 * Returns the sink's table as a `Copy`. The source's rows bypass the converters, which may lose their types, unless the
 * converters change the names of fields.
 */
export async function tableCopy(
  { source, sink }: Connectors,
  sample: Sample,
  {
    withLocators = false,
    readers = new Readers(source),
  }: { withLocators?: boolean; readers?: Readers | undefined } = {},
): Promise<Copy> {
  const { name } = sink;
  const convert = (records: readonly ConnectRecord[]) => throughConverters(records, { source, reader: sink });
  const keepsNames =
    hasPlainNames({ source, sink }, sample) ||
    namesIn((await convert([sample.transformed]))[0]!) === namesIn(sample.transformed);
  const transform = (records: readonly ConnectRecord[]) => throughTransforms(sink, records);
  const receive = async (records: readonly ConnectRecord[]) => transform(keepsNames ? records : await convert(records));
  const [first] = await receive([sample.transformed]);
  if (first === undefined) throw new ConfigError(`The connector ${name} filters out the table's first row.`);
  const reader = await readers.openCopy(sink, first, [...columnSchemasOf(sample.original).keys()]);
  const read = readerOf(sink, sample);
  return {
    name: `the table ${reader.name} of ${name}`,
    table: reader.name,
    columns: reader.columns,
    extraColumns: reader.extraColumns,
    otherTypes: reader.otherTypes,
    checksums: keepsNames && keepsRows(source) && keepsRows(sink) ? reader.checksums : undefined,
    async create() {
      const [example] = await receivedBy({ source, sink }, [sample.transformed]);
      // Without a schema, the sink takes the types from real values.
      if (example?.valueSchema) await reader.create?.(example);
    },
    rowsOf: async (records) => reader.rowsOf(await receive(records)),
    keysOf: async (records) => reader.keysOf(withoutTruncation(transform(await read(records)))),
    async *entries(_ranges, _onTruncation, range) {
      for await (const rows of reader.rows({ withLocators, range }))
        yield rows.map((row) => ({ side: "copy", ...row }));
    },
  };
}

/**
 * Makes a sink record, and keeps its position if it has one. The fields are listed, because a spread would be the slowest step
 * of a comparison.
 */
function placed(
  record: ConnectRecord & Partial<Pick<SinkRecord, "originalTopic" | "offset">>,
  readFrom: string,
): SinkRecord {
  const { topic, key = null, keySchema, value, valueSchema, headers } = record;
  const { originalTopic = readFrom, partition = 0, offset = 0, timestampMs = Date.now() } = record;
  return { topic, originalTopic, partition, offset, timestampMs, key, keySchema, value, valueSchema, headers };
}

/**
 * Whether the converters are known to keep all field names. Trying them takes several requests to the registry, which cost more
 * than the comparison of a small table.
 */
function hasPlainNames({ source, sink }: Connectors, { transformed }: Sample): boolean {
  const steps = [source, sink].flatMap(({ codec }) => [codec.steps.key, codec.steps.value]);
  const names = JSON.parse(namesIn(transformed)) as (string[] | false)[];
  return (
    source.isCapture &&
    steps.every(({ className }) => className === "io.confluent.connect.avro.AvroConverter") &&
    names.every((list) => list && list.every((name) => /^[A-Za-z_]\w*$/.test(name)))
  );
}

function namesIn(record: ConnectRecord): string {
  const parts = [record.key, changeEventOf(record)?.after ?? record.value];
  return JSON.stringify(parts.map((part) => isStruct(part) && Object.keys(part).sort()));
}
