// Finds the records of a topic that no longer stand for a row, and makes the delete events and tombstones that remove them.
import type { Header as RawHeader, IncomingRecord } from "@moldau/client";
import { type ConnectRecord, formatJson, type SinkRecord, type SourceRecord, type Struct } from "@moldau/connect";
import { cascadesHeader, originHeader } from "@moldau/connectors-kit";
import type { Connector } from "../connector/connector";
import { isPromise, type SerializedRecord } from "../connector/record-codec";
import { partitionsOf, rangesOf, readRanges } from "../connector/topics";
import { ConvertedRecord } from "../source/converted-record";
import { KeyedFiles, temporaryDirectory } from "../verify/keyed-files";
import type { KeyForm } from "./key-forms";

export interface RemovalOptions {
  /** Any row of the table, after the transforms. */
  readonly example: ConnectRecord;
  formOf(this: void, record: SinkRecord): KeyForm;
  /** Whether the record must be removed, unless a later one has the same bytes as its key. */
  isSurplus(this: void, record: SinkRecord, key: string): boolean;
  /** Whether the key may have such a record. */
  concerns(this: void, record: SinkRecord, key: string): boolean;
  /** Further headers for the delete events and tombstones. */
  readonly headers?: readonly RawHeader[];
}

/** Bytes are in Base64. */
type Contents = readonly [value: string, headers: readonly (readonly [name: string, value: string | null])[]];
/** Only a record that may have to be written again has `contents`. */
type Item = readonly [
  key: string,
  partition: number,
  keyBytes: string,
  state: "tombstone" | "surplus" | "kept",
  contents: Contents | null,
];

const BATCH_RECORDS = 500;

const textOf = (bytes: Uint8Array): string =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("base64");
const bytesOf = (text: string): Buffer => Buffer.from(text, "base64");

function contentsOf({ value, headers }: IncomingRecord): Contents {
  return [textOf(value!), headers.map(({ name, value }) => [name, value && textOf(value)])];
}

/** What compaction leaves of one key, in the order of the topic. */
function compacted(items: Item[] = [], item: Item): Item[] {
  return [...items.filter((each) => each[1] !== item[1] || each[2] !== item[2]), item];
}

/** All records that the task has written must be readable. */
export async function* removals(source: Connector, options: RemovalOptions): AsyncGenerator<SourceRecord[]> {
  const directory = await temporaryDirectory(source.scope);
  try {
    const files = new KeyedFiles<Item>(directory.path);
    for await (const items of readItems(source, options)) await files.add(items);
    let batch: SourceRecord[] = [];
    for await (const part of files.fold(compacted)) {
      for (const items of part.values()) {
        if (items.some((item) => item[3] === "surplus")) batch.push(...(await removalOf(source, options, items)));
        if (batch.length < BATCH_RECORDS) continue;
        yield batch;
        batch = [];
      }
    }
    if (batch.length > 0) yield batch;
  } finally {
    await directory.close();
  }
}

async function* readItems(source: Connector, options: RemovalOptions): AsyncGenerator<Item[]> {
  const { admin, clients, codec, scope } = source;
  const ranges = await rangesOf(admin, await partitionsOf(admin, options.example.topic), "read_uncommitted");
  let hasOtherBytes = ranges.length > 1;
  for await (const records of readRanges(clients.consumer, ranges, scope.signal)) {
    const items: Item[] = [];
    for (const incoming of records) {
      const read = codec.deserialize({ ...incoming, value: null, headers: [] });
      const record = isPromise(read) ? await read : read;
      const [form, key] = [options.formOf(record), formatJson(record.key)];
      if (form === "foreign" || !options.concerns(record, key)) continue;
      hasOtherBytes ||= form === "equivalent";
      const state = incoming.value === null ? "tombstone" : options.isSurplus(record, key) ? "surplus" : "kept";
      const contents = state === "kept" && hasOtherBytes ? contentsOf(incoming) : null;
      items.push([key, incoming.partition, textOf(incoming.key!), state, contents]);
    }
    yield items;
  }
}

/** A reader takes any tombstone of the key as the end of the row, so a row that remains is written again after it. */
async function removalOf(
  source: Connector,
  { example, headers = [] }: RemovalOptions,
  items: readonly Item[],
): Promise<SourceRecord[]> {
  const { topic } = example;
  const kept = items.findLast((item) => item[3] === "kept");
  const out: SourceRecord[] = [];
  for (const [, partition, keyBytes] of items.filter((item) => item[3] === "surplus")) {
    const key = bytesOf(keyBytes);
    const add = (serialized: SerializedRecord) =>
      out.push(
        new ConvertedRecord(
          { topic, partition },
          { ...serialized, key, headers: [...(serialized.headers ?? []), ...headers] },
        ),
      );
    if (kept) add({ key, value: null, headers: undefined });
    else for (const each of await deletionOf(source, example, key)) add(each);
  }
  return kept?.[4] ? [...out, await repetitionOf(source, topic, { item: kept, contents: kept[4] })] : out;
}

/** It is a row of a snapshot, because a sink may skip a change that it has seen, or repeat its cascades. */
async function repetitionOf(
  { codec }: Connector,
  topic: string,
  { item: [, partition, keyBytes], contents: [value, headers] }: { item: Item; contents: Contents },
): Promise<SourceRecord> {
  const raw = headers.map(([name, text]): RawHeader => ({ name, value: text === null ? null : bytesOf(text) }));
  const read = await codec.deserialize({
    topic,
    partition,
    offset: 0,
    timestampMs: 0,
    key: null,
    value: bytesOf(value),
    headers: [],
  });
  const event = read.value as Struct;
  const source = { ...(event.source as Struct), snapshot: "incremental" };
  const row = { ...event, source, ...(event.after && { op: "r", before: null }) };
  const written = await codec.serialize({ topic, value: row, valueSchema: read.valueSchema });
  const about = raw.filter(({ name }) => name !== cascadesHeader([]).key && !name.startsWith("__debezium."));
  return new ConvertedRecord({ topic, partition }, { ...written, key: bytesOf(keyBytes), headers: about });
}

/** As in an event of PostgreSQL, the other columns of `before` are null, or empty if they are required. */
async function deletionOf(
  { codec, context }: Connector,
  example: ConnectRecord,
  bytes: Uint8Array,
): Promise<SerializedRecord[]> {
  const { topic, valueSchema } = example;
  const read = await codec.deserialize({
    topic,
    partition: 0,
    offset: 0,
    timestampMs: 0,
    key: bytes,
    value: null,
    headers: [],
  });
  const event = example.value as Struct;
  const withBefore = (before: Struct) => {
    // The rows that a foreign key's action has removed get their own events.
    const headers = context.config["provide.cascade.metadata"] ? [cascadesHeader([])] : undefined;
    return codec.serialize({ topic, valueSchema, headers, value: { ...event, before, after: null, op: "d" } });
  };
  const blank = event.after as Struct;
  const known = Object.entries(read.key as Struct).filter(([name]) => Object.hasOwn(blank, name));
  let deletion: SerializedRecord;
  try {
    deletion = await withBefore({ ...blank, ...Object.fromEntries(known) });
  } catch {
    // The values of an earlier key need not fit the present columns.
    deletion = await withBefore(blank);
  }
  return [deletion, await codec.serialize({ topic, value: null, headers: [originHeader(event.source as Struct)] })];
}
