// The two kinds of copies: a topic, and the table of a sink. Both take records as they are in Kafka.
import type { IncomingRecord } from "@moldau/client";
import {
  type ComparableRow,
  ConfigError,
  type ConnectRecord,
  type Field,
  formatJson,
  isStruct,
  type Schema,
  type SinkRecord,
  type Struct,
  type Value,
} from "@moldau/connect";
import { compactJson } from "@moldau/connectors-kit";
import { type Connector, readsTopic } from "../connector/connector";
import { type Range, readRanges } from "../connector/topics";
import { convert } from "../sink/sink-writer";
import type { Entry, Place } from "./row-files";

export interface Copy {
  readonly name: string;
  readonly columns: readonly string[];
  rowsOf(records: readonly IncomingRecord[]): Promise<readonly ComparableRow[]>;
  keysOf(records: readonly IncomingRecord[]): Promise<readonly string[]>;
  /** Its rows, once it has the records of these ranges. */
  entries(ranges: readonly Range[], onTruncation: (place: Place) => void): AsyncIterable<readonly Entry[]>;
}

/** A row of the table, before the source's transforms and as Kafka would have it. */
export interface Sample {
  readonly original: ConnectRecord;
  readonly written: IncomingRecord;
}

const eventOf = ({ value }: ConnectRecord): Struct | undefined =>
  isStruct(value) && typeof value.op === "string" && isStruct(value.source) ? value : undefined;
const fieldsIn = (schema: Schema | undefined): readonly Field[] => (schema?.type === "struct" ? schema.fields : []);

/** Undefined for a deletion, also as ExtractNewRecordState rewrites it. */
function rowOf(record: ConnectRecord): Struct | undefined {
  const event = eventOf(record);
  const row = event ? event.after : record.value;
  return isStruct(row) && row.__deleted !== "true" ? row : undefined;
}

function fieldsOf(record: ConnectRecord): readonly Field[] {
  const fields = fieldsIn(record.valueSchema);
  return eventOf(record) ? fieldsIn(fields.find(({ name }) => name === "after")?.schema) : fields;
}

function originOf(record: ConnectRecord): string | undefined {
  const source = eventOf(record)?.source as Struct | undefined;
  return source && formatJson([source.schema ?? source.db ?? null, source.table ?? null]);
}

/** In MySQL, these two types have another text in a snapshot than in the binlog. */
function textOf(value: Value, { name }: Schema): string {
  if (typeof value !== "string") return formatJson(value);
  if (name === "io.debezium.data.Json") return formatJson(compactJson(value));
  return formatJson(
    name === "io.debezium.time.ZonedTimestamp" ? value.replace(/(?:\.|(\.\d*[1-9]))0*Z$/, "$1Z") : value,
  );
}

function withoutTruncation(records: SinkRecord[]): SinkRecord[] {
  if (records.some((record) => eventOf(record)?.op === "t"))
    throw new Error("The table was truncated during the comparison. Run it again.");
  return records;
}

async function convertAll(
  records: readonly IncomingRecord[],
  one: (record: IncomingRecord) => ReturnType<typeof convert>,
): Promise<SinkRecord[]> {
  const converted = [];
  for (const record of records) converted.push(await one(record));
  return converted.filter((record) => record !== null);
}

export async function topicCopy({ codec, clients, scope }: Connector, { original, written }: Sample): Promise<Copy> {
  const sample = await codec.deserialize(written);
  const fields = fieldsOf(original).filter(({ name }) => Object.hasOwn(rowOf(sample) ?? {}, name));
  if (fields.length === 0 || sample.key === null)
    throw new ConfigError(
      "After the connector's transforms and converters, the records lack a key or the table's columns.",
    );
  // An event from before a column was added stands for the column's default.
  const defaults = new Map(fieldsOf(sample).map(({ name, schema }) => [name, schema.defaultValue]));
  const cellsOf = (row: Struct) =>
    fields.map(({ name, schema }) =>
      textOf((Object.hasOwn(row, name) ? row[name] : defaults.get(name)) ?? null, schema),
    );
  const origin = originOf(sample);
  const read = async (records: readonly IncomingRecord[]) =>
    (await convertAll(records, (each) => codec.deserialize(each))).filter(
      (record) => (originOf(record) ?? origin) === origin,
    );
  return {
    name: `the topic ${sample.topic}`,
    columns: fields.map(({ name }) => name),
    rowsOf: async (records) =>
      (await read(records)).map((record) => ({ key: formatJson(record.key), cells: cellsOf(rowOf(record)!) })),
    keysOf: async (records) => withoutTruncation(await read(records)).map(({ key }) => formatJson(key)),
    async *entries(ranges, onTruncation) {
      for await (const records of readRanges(clients.consumer, ranges, scope.signal)) {
        yield (await read(records)).map((record) => {
          const [row, place] = [rowOf(record), [record.partition, record.offset, record.timestampMs ?? 0] as const];
          if (eventOf(record)?.op === "t") onTruncation(place);
          return { side: "copy", key: formatJson(record.key), cells: row && cellsOf(row), place };
        });
      }
    },
  };
}

export async function tableCopy(sink: Connector, { original, written }: Sample): Promise<Copy> {
  const { plugin, name, scope } = sink;
  if (plugin.kind !== "sink" || !plugin.openCopy) throw new ConfigError(`The connector ${name} is not a JDBC sink.`);
  const sample = readsTopic(sink.common, written.topic) && (await convert(sink, written));
  if (!sample)
    throw new ConfigError(
      `The connector ${name} does not read the topic ${written.topic}, or filters out the table's first row.`,
    );
  const reader = scope.own(
    await plugin.openCopy(
      sink.context,
      sample,
      fieldsOf(original).map((field) => field.name),
    ),
  );
  const read = (records: readonly IncomingRecord[]) => convertAll(records, (each) => convert(sink, each));
  return {
    name: `the table ${reader.name} of ${name}`,
    columns: reader.columns,
    rowsOf: async (records) => reader.rowsOf(await read(records)),
    keysOf: async (records) => reader.keysOf(withoutTruncation(await read(records))),
    async *entries() {
      for await (const rows of reader.rows()) yield rows.map((row) => ({ side: "copy", ...row }));
    },
  };
}
