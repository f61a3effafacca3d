// Finds a partition's most frequent keys in a sample. The client does this, because keys may be personal data and
// brokers do not decompress batches.
import { hasCode, KafkaError } from "@moldau/base";
import type { Admin, IncomingRecord } from "@moldau/client";
import { type PartitionRange, percentOf } from "./skew";

/** The sample comes from this many evenly spaced windows, so that the latest burst does not decide the result. */
const WINDOWS = 40;
const WINDOW_RECORDS_MAX = 500;
const WINDOW_BYTES_MAX = 512 * 1024;
const FETCH_BYTES = 128 * 1024;
const DECOMPRESSED_BYTES_MAX = 64 * 1024 * 1024;
const KEYS_MAX = 10;
const DOMINANT_SHARE = 0.3;

export interface HotKey {
  /** The first sampled record with this key, without its value. Its headers may name the key's schema. */
  record: IncomingRecord;
  /** The number of records in the sample. */
  records: number;
  /** The estimated shares of the partition's records, and of their uncompressed bytes. */
  share: number;
  byteShare: number;
}

export interface HotKeys {
  partition: number;
  sampled: number;
  /** The most frequent first. */
  keys: HotKey[];
  summary: string;
}

type Reader = Pick<Admin, "readRecords">;
type Span = Omit<PartitionRange, "leader"> & { topic: string };

interface Tally {
  readonly record: IncomingRecord;
  records: number;
  estimatedRecords: number;
  estimatedBytes: number;
}

/** Needs Read on the topic. Records of aborted transactions count, because they load the partition too. */
export async function readHotKeys(admin: Reader, span: Span, onProgress?: (share: number) => void): Promise<HotKeys> {
  const tallies = new Map<string | null, Tally>();
  const offsets = span.endOffset - span.fromOffset;
  const boundary = (index: number) => span.fromOffset + Math.floor((offsets * index) / WINDOWS);
  let covered = 0;
  for (let index = 0; index < WINDOWS; index++) {
    const window = { ...span, fromOffset: boundary(index), endOffset: boundary(index + 1) };
    const { records, nextOffset } = await readWindow(admin, window);
    covered += nextOffset - window.fromOffset;
    // A window of large records yields fewer of them, and each stands for more.
    const weight = (window.endOffset - window.fromOffset) / (nextOffset - window.fromOffset);
    for (const { record, bytes } of records) {
      const id = record.key && Buffer.from(record.key).toString("latin1");
      const tally = tallies.get(id) ?? { record, records: 0, estimatedRecords: 0, estimatedBytes: 0 };
      tallies.set(id, tally);
      tally.records++;
      tally.estimatedRecords += weight;
      tally.estimatedBytes += weight * bytes;
    }
    onProgress?.((index + 1) / WINDOWS);
  }
  const all = [...tallies.values()].sort((a, b) => b.estimatedRecords - a.estimatedRecords);
  const total = (field: Exclude<keyof Tally, "record">) => all.reduce((sum, tally) => sum + tally[field], 0);
  const keys = all.slice(0, KEYS_MAX).map(({ record, records, estimatedRecords, estimatedBytes }) => ({
    record,
    records,
    share: estimatedRecords / total("estimatedRecords"),
    byteShare: estimatedBytes / (total("estimatedBytes") || 1),
  }));
  const sampled = total("records");
  // Transaction markers take at most half of the offsets.
  const isThinned = 2 * sampled + WINDOWS < covered;
  return { partition: span.partition, sampled, keys, summary: adviceOn(keys[0], isThinned) };
}

/** Reads from the start of the window, up to its limits. The records share no memory with the responses. */
async function readWindow(admin: Reader, { topic, partition, fromOffset, endOffset }: Span) {
  const records: { record: IncomingRecord; bytes: number }[] = [];
  const limits = { bytesMax: FETCH_BYTES, decompressedBytesMax: DECOMPRESSED_BYTES_MAX };
  let bytesRead = 0;
  for (let offset = fromOffset; offset < endOffset;) {
    const fetched = await admin.readRecords({ topic, partition, offset }, limits).catch((error: unknown) => {
      // Retention has deleted these records meanwhile.
      if (hasCode(error, KafkaError.OFFSET_OUT_OF_RANGE)) return { records: [], nextOffset: endOffset };
      throw error;
    });
    if (fetched.nextOffset <= offset) return { records, nextOffset: offset };
    for (const record of fetched.records) {
      if (record.offset >= endOffset) break;
      const bytes = sizeOf(record);
      records.push({ record: copyWithoutValue(record), bytes });
      bytesRead += bytes;
      if (records.length >= WINDOW_RECORDS_MAX || bytesRead >= WINDOW_BYTES_MAX)
        return { records, nextOffset: record.offset + 1 };
    }
    offset = fetched.nextOffset;
  }
  return { records, nextOffset: endOffset };
}

function sizeOf({ key, value, headers }: IncomingRecord): number {
  const headerBytes = headers.reduce((sum, header) => sum + header.name.length + (header.value?.length ?? 0), 0);
  return (key?.length ?? 0) + (value?.length ?? 0) + headerBytes;
}

function copyWithoutValue({ topic, partition, offset, timestampMs, key, headers }: IncomingRecord): IncomingRecord {
  const copy = (bytes: Uint8Array | null) => bytes && new Uint8Array(bytes);
  const schemaHeaders = headers
    .filter(({ name }) => name.startsWith("__key"))
    .map(({ name, value }) => ({ name, value: copy(value) }));
  return { topic, partition, offset, timestampMs, key: copy(key), value: null, headers: schemaHeaders };
}

function adviceOn(top: HotKey | undefined, isThinned: boolean): string {
  if (isThinned)
    return "Compaction or retention has removed most of these records, so frequent keys are undercounted. Choose a shorter period.";
  if (top === undefined) return "The partition has no records in this period.";
  if (top.share >= DOMINANT_SHARE && top.records === 1) return "There are too few records to judge.";
  if (top.share < DOMINANT_SHARE)
    return "No single key dominates, so more partitions or another partitioner can spread these records.";
  if (top.record.key === null)
    return `${percentOf(top.share)} of the records have no key, so the producer chose their partition. Check its partitioner.`;
  return `One key has ${percentOf(top.share)} of the records. More partitions cannot spread it: use a more specific key.`;
}
