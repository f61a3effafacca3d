// Removes from a change capture topic the records that no longer stand for a row of its table (surplus records), by making delete
// events and tombstones for them. The caller's options say which records those are.
//
// The topic may not fit in memory, so its records are grouped by key in temporary files. One key can survive compaction several
// times: in several partitions, or with different bytes after a change of its type. `KeyForm` says whether a record's key has
// the table's current form, an equivalent one, a replaced one, or is that of another table (foreign).
import type { Header as RawHeader, IncomingRecord } from "@moldau/client";
import {
  type ConnectRecord,
  formatJson,
  isStruct,
  type SinkRecord,
  type SourceRecord,
  type Struct,
} from "@moldau/connect";
import { cascadesHeader, changeEventOf, originHeader } from "@moldau/connectors-kit";
import type { Connector } from "../connector/connector";
import { isPromise, type SerializedRecord } from "../connector/record-codec";
import { partitionsOf, rangesOf, readRanges } from "../connector/topics";
import { ConvertedRecord } from "../source/converted-record";
import { KeyedFiles, temporaryDirectory } from "../verify/keyed-files";
import type { KeyForm } from "./key-forms";

export interface RemovalOptions {
  /** Any row of the table, before and after the transforms. */
  readonly original: ConnectRecord;
  readonly example: ConnectRecord;
  formOf(this: void, record: SinkRecord): KeyForm;
  /** Whether the record must be removed, unless a later one has the same bytes as its key. */
  isSurplus(this: void, record: SinkRecord, key: string): boolean;
  /** Whether the key may have such a record. */
  concerns(this: void, record: SinkRecord, key: string): boolean;
  /** Further headers for the delete events and tombstones. */
  readonly headers?: readonly RawHeader[];
}

/** The value and headers of a record, in Base64. */
interface Contents {
  readonly value: string;
  readonly headers: readonly { readonly name: string; readonly value: string | null }[];
}

/** One record of the topic. Records with the same key may have different bytes for it, or be in different partitions. */
interface TopicRecord {
  readonly partition: number;
  /** The key's bytes, in Base64. */
  readonly keyBytes: string;
  readonly state: "tombstone" | "surplus" | "kept";
  /** Only a record that may have to be written again has contents. */
  readonly contents: Contents | undefined;
}

/** `KeyedFiles` groups the records by their key as JSON. */
type Item = readonly [key: string, record: TopicRecord];

const BATCH_RECORDS = 500;

const base64Of = (bytes: Uint8Array): string =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("base64");
const bytesOf = (text: string): Buffer => Buffer.from(text, "base64");

function contentsOf({ value, headers }: IncomingRecord): Contents {
  return {
    value: base64Of(value!),
    headers: headers.map(({ name, value }) => ({ name, value: value && base64Of(value) })),
  };
}

/** Adds a record to those of its key, and drops the earlier one that compaction would remove. */
function compacted(earlier: TopicRecord[] = [], [, record]: Item): TopicRecord[] {
  const isReplaced = (each: TopicRecord) => each.partition === record.partition && each.keyBytes === record.keyBytes;
  return [...earlier.filter((each) => !isReplaced(each)), record];
}

const isSurplus = ({ state }: TopicRecord): boolean => state === "surplus";

/** Yields the records that remove the surplus ones, in batches. The caller must first wait until all that the task has written is readable. */
export async function* removals(source: Connector, options: RemovalOptions): AsyncGenerator<SourceRecord[]> {
  const directory = await temporaryDirectory(source.scope);
  try {
    const files = new KeyedFiles<Item>(directory.path);
    for await (const items of readItems(source, options)) await files.add(items);
    let batch: SourceRecord[] = [];
    for await (const part of files.fold(compacted)) {
      for (const records of part.values()) {
        if (records.some(isSurplus)) batch.push(...(await removalOf(source, options, records)));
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
  // A kept record is written again only if its key can have a second record that survives compaction.
  let hasOtherBytes = ranges.length > 1;
  for await (const records of readRanges(clients.consumer, ranges, scope.signal)) {
    const items: Item[] = [];
    for (const incoming of records) {
      const read = codec.deserialize({ ...incoming, value: null, headers: [] });
      const record = isPromise(read) ? await read : read;
      const form = options.formOf(record);
      const key = formatJson(record.key);
      if (form === "foreign" || !options.concerns(record, key)) continue;
      hasOtherBytes ||= form === "equivalent";
      let state: TopicRecord["state"] = "tombstone";
      if (incoming.value !== null) state = options.isSurplus(record, key) ? "surplus" : "kept";
      const contents = state === "kept" && hasOtherBytes ? contentsOf(incoming) : undefined;
      items.push([key, { partition: incoming.partition, keyBytes: base64Of(incoming.key!), state, contents }]);
    }
    yield items;
  }
}

/** A reader takes any tombstone of the key as the end of the row, so a row that remains is written again after it. */
async function removalOf(
  source: Connector,
  { original, example, headers = [] }: RemovalOptions,
  records: readonly TopicRecord[],
): Promise<SourceRecord[]> {
  const { topic } = example;
  const kept = records.findLast(({ state }) => state === "kept");
  const out: SourceRecord[] = [];
  for (const { partition, keyBytes } of records.filter(isSurplus)) {
    const key = bytesOf(keyBytes);
    const add = (serialized: SerializedRecord) =>
      out.push(
        new ConvertedRecord(
          { topic, partition },
          { ...serialized, key, headers: [...(serialized.headers ?? []), ...headers] },
        ),
      );
    if (kept) add({ key, value: null, headers: undefined });
    else for (const each of await deletionOf(source, { original, topic }, key)) add(each);
  }
  if (kept?.contents) out.push(await repetitionOf(source, topic, { ...kept, contents: kept.contents }));
  return out;
}

/** Returns the record that writes a kept row again. It has the form of a snapshot's row, because a sink may skip a change that it has seen, or repeat its cascades. */
async function repetitionOf(
  { codec }: Connector,
  topic: string,
  { partition, keyBytes, contents: { value, headers } }: TopicRecord & { contents: Contents },
): Promise<SourceRecord> {
  const raw = headers.map(({ name, value: text }): RawHeader => ({
    name,
    value: text === null ? null : bytesOf(text),
  }));
  const read = await codec.deserialize({
    topic,
    partition,
    offset: 0,
    timestampMs: 0,
    key: null,
    value: bytesOf(value),
    headers: [],
  });
  const event = changeEventOf(read);
  if (event === undefined)
    return new ConvertedRecord({ topic, partition }, { key: bytesOf(keyBytes), value: bytesOf(value), headers: raw });
  const source = { ...(event.source as Struct), snapshot: "incremental" };
  const row = { ...event, source, ...(event.after && { op: "r", before: null }) };
  const written = await codec.serialize({ topic, value: row, valueSchema: read.valueSchema });
  const keptHeaders = raw.filter(({ name }) => name !== cascadesHeader([]).key && !name.startsWith("__debezium."));
  return new ConvertedRecord({ topic, partition }, { ...written, key: bytesOf(keyBytes), headers: keptHeaders });
}

/**
 * Returns a delete event and a tombstone, as the connector's transforms leave them. As in an event of PostgreSQL, the other
 * columns of `before` are null, or empty if they are required.
 */
async function deletionOf(
  { codec, context, transform, isCapture }: Connector,
  { original, topic }: { original: ConnectRecord; topic: string },
  bytes: Uint8Array,
): Promise<SerializedRecord[]> {
  const read = await codec.deserialize({
    topic,
    partition: 0,
    offset: 0,
    timestampMs: 0,
    key: bytes,
    value: null,
    headers: [],
  });
  const event = original.value as Struct;
  const serialize = async (contents: Pick<ConnectRecord, "value" | "valueSchema" | "headers">) => {
    const record = transform({ topic: original.topic, key: original.key, keySchema: original.keySchema, ...contents });
    // The caller adds the key's stored bytes.
    return record ? [await codec.serialize({ ...record, key: null, keySchema: undefined })] : [];
  };
  const withBefore = (before: Struct) => {
    // The rows that a foreign key's action has removed get their own events.
    const headers = context.config["provide.cascade.metadata"] ? [cascadesHeader([])] : undefined;
    return serialize({ valueSchema: original.valueSchema, headers, value: { ...event, before, after: null, op: "d" } });
  };
  const blank = event.after as Struct;
  // A transform may have replaced the key with its only field.
  const key = isStruct(read.key) ? read.key : { [Object.keys(original.key as Struct)[0]!]: read.key };
  const known = Object.entries(key).filter(([name]) => Object.hasOwn(blank, name));
  let deletion: SerializedRecord[];
  try {
    deletion = await withBefore({ ...blank, ...Object.fromEntries(known) });
  } catch {
    // The values of an earlier key need not fit the present columns.
    deletion = await withBefore(blank);
  }
  if (!context.config["tombstones.on.delete"]) return deletion;
  const headers = isCapture ? [originHeader(event.source as Struct)] : undefined;
  return [...deletion, ...(await serialize({ value: null, headers }))];
}
