// Writes and reads the record files of a backup. Records are stored as in a log segment: batches of format v2, with the offsets
// that they had in the cluster. A file's path is records/SNAPSHOT/TOPIC-PARTITION/FIRST_OFFSET.CHECKSUM.log.
import { createHash } from "node:crypto";
import type { IncomingRecord, TopicPartitionName } from "@moldau/client";
import { compress, decompress } from "@moldau/compression";
import { type CallOptions, type ObjectStore, portableName } from "@moldau/object-store";
import { batchesOf, buildBatch, Codec, cursorOf } from "@moldau/record-batch";
import type { RecordFile } from "./snapshot";
import { DamagedFileError, type StoredFiles } from "./stored-files";

export type SavedRecord = Pick<IncomingRecord, "offset" | "timestampMs" | "key" | "value" | "headers">;

/** The limit of a batch before compression. Only a single record makes a larger batch. */
export const BATCH_BYTES_MAX = 512 * 1024;
/** More than the lengths, offset and time of a record, or the lengths of a header, can take. */
const OVERHEAD_BYTES = 32;
const OFFSET_DELTA_MAX = 2 ** 31 - 1;

export function sha256(content: string | Uint8Array): string {
  return createHash("sha256").update(content).digest("hex");
}

export function recordSha256(record: SavedRecord): string {
  return sha256(batchOf([record], Codec.none));
}

/** The number of the snapshot that wrote a file, or began to; undefined for a path that no backup writes. */
export function snapshotOfPath(path: string): number | undefined {
  return Number(/^records\/(\d+)\/[\w.-]+-\d+\/\d{20}\.[\w.-]+$/.exec(path)?.[1]) || undefined;
}

/** An upper bound for the bytes that a record takes in an uncompressed batch. */
export function sizeOf({ key, value, headers }: SavedRecord): number {
  let bytes = OVERHEAD_BYTES + (key?.length ?? 0) + (value?.length ?? 0);
  for (const header of headers) bytes += OVERHEAD_BYTES + Buffer.byteLength(header.name) + (header.value?.length ?? 0);
  return bytes;
}

export function batchOf(records: readonly SavedRecord[], codec: number): Uint8Array {
  const baseOffset = records[0]!.offset;
  const drafts = records.map(({ offset, timestampMs, key, value, headers }) => ({
    key,
    value,
    headers: headers.map(({ name, value }) => ({ key: name, value })),
    timestamp: timestampMs,
    offsetDelta: offset - baseOffset,
  }));
  return buildBatch({ baseOffset, codec, compress, records: drafts });
}

async function* inBatches(source: AsyncIterable<readonly SavedRecord[]>): AsyncGenerator<SavedRecord[]> {
  let batch = [] as SavedRecord[];
  let batchBytes = 0;
  for await (const records of source) {
    for (const record of records) {
      const bytes = sizeOf(record);
      const first = batch[0];
      if (first && (batchBytes + bytes > BATCH_BYTES_MAX || record.offset - first.offset > OFFSET_DELTA_MAX)) {
        yield batch;
        [batch, batchBytes] = [[], 0];
      }
      batch.push(record);
      batchBytes += bytes;
    }
  }
  if (batch.length > 0) yield batch;
}

/** Writes records to files of about `fileBytes`, and yields each when it is durable. */
export async function* writeRecordFiles(
  store: ObjectStore,
  source: AsyncIterable<readonly SavedRecord[]>,
  { snapshot, at, fileBytes, signal }: CallOptions & { snapshot: number; at: TopicPartitionName; fileBytes: number },
): AsyncGenerator<RecordFile> {
  const batches: Uint8Array[] = [];
  let facts: Pick<RecordFile, "bytes" | "records" | "firstOffset" | "oldestTimestampMs"> | undefined;
  let last!: SavedRecord;
  const write = async (known: NonNullable<typeof facts>): Promise<RecordFile> => {
    const content = Buffer.concat(batches.splice(0));
    const checksum = sha256(content);
    // With the checksum in the name, two backups that run at once never overwrite a file with other content.
    const name = `${String(known.firstOffset).padStart(20, "0")}.${checksum.slice(0, 16)}.log`;
    const path = `records/${snapshot}/${portableName(at.topic)}-${at.partition}/${name}`;
    await store.put(path, content, { signal });
    return { path, sha256: checksum, lastOffset: last.offset, lastRecordSha256: recordSha256(last), ...known };
  };
  for await (const records of inBatches(source)) {
    facts ??= { bytes: 0, records: 0, firstOffset: records[0]!.offset, oldestTimestampMs: Number.MAX_SAFE_INTEGER };
    batches.push(batchOf(records, Codec.lz4));
    facts.bytes += batches.at(-1)!.length;
    facts.records += records.length;
    for (const { timestampMs } of records) {
      if (timestampMs >= 0 && timestampMs < facts.oldestTimestampMs) facts.oldestTimestampMs = timestampMs;
    }
    last = records.at(-1)!;
    if (facts.bytes < fileBytes) continue;
    yield await write(facts);
    facts = undefined;
  }
  if (facts) yield await write(facts);
}

/** The records of a file, batch by batch. @throws DamagedFileError before the first one */
export async function* readRecordFile(
  stored: StoredFiles,
  file: RecordFile,
  call: CallOptions,
): AsyncGenerator<SavedRecord[]> {
  const bytes = await stored.read(file, call);
  if (sha256(bytes) !== file.sha256) throw new DamagedFileError(file.path, "does not match its checksum");
  for (const { header, position } of batchesOf(bytes)) {
    const records: SavedRecord[] = [];
    for (const cursor = cursorOf(bytes, position, { decompress }, header); cursor.next();) {
      const headers = cursor.headers().map(({ key, value }) => ({ name: key, value }));
      records.push({
        offset: cursor.offset,
        timestampMs: cursor.timestamp,
        key: cursor.key(),
        value: cursor.value(),
        headers,
      });
    }
    yield records;
  }
}
