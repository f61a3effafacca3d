// Writes and reads the record files of a backup. Records are stored as in a log segment: batches of format v2, with the offsets
// that they had in the cluster. A file's path is records/SNAPSHOT/TOPIC-PARTITION/FIRST_OFFSET.CHECKSUM.log.
import { createHash } from "node:crypto";
import type { TopicPartitionName } from "@moldau/client";
import { type CallOptions, type ObjectStore, portableName } from "@moldau/object-store";
import { baseOffsetAt, batchesOf, Codec, lastOffset, readBatchHeader } from "@moldau/record-batch";
import { sum } from "../work";
import { batchOf, countOf, recordsOf, type SavedBatch, type SavedRecord } from "./saved-batches";
import type { RecordFile } from "./snapshot";
import { DamagedFileError, type StoredFiles } from "./stored-files";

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

/** Writes batches to files of about `fileBytes`, and yields each when it is durable. */
export async function* writeRecordFiles(
  store: ObjectStore,
  source: AsyncIterable<SavedBatch>,
  { snapshot, at, fileBytes, signal }: CallOptions & { snapshot: number; at: TopicPartitionName; fileBytes: number },
): AsyncGenerator<RecordFile> {
  async function write(batches: readonly SavedBatch[]): Promise<RecordFile> {
    const content = Buffer.concat(batches.map(({ bytes }) => bytes));
    const checksum = sha256(content);
    const firstOffset = baseOffsetAt(content, 0);
    // With the checksum in the name, two backups that run at once never overwrite a file with other content.
    const name = `${String(firstOffset).padStart(20, "0")}.${checksum.slice(0, 16)}.log`;
    const path = `records/${snapshot}/${portableName(at.topic)}-${at.partition}/${name}`;
    await store.put(path, content, { signal });
    const lastBatch = batches.at(-1)!.bytes;
    const last = recordsOf(lastBatch, { from: lastOffset(readBatchHeader(lastBatch, 0)), to: Infinity })[0]!;
    return {
      path,
      sha256: checksum,
      lastOffset: last.offset,
      lastRecordSha256: recordSha256(last),
      bytes: content.length,
      records: sum(batches, ({ bytes }) => countOf(bytes)),
      firstOffset,
      oldestTimestampMs: batches.reduce((oldest, each) => Math.min(oldest, each.oldestTimestampMs), Infinity),
    };
  }
  const batches: SavedBatch[] = [];
  let bytes = 0;
  for await (const batch of source) {
    batches.push(batch);
    bytes += batch.bytes.length;
    if (bytes < fileBytes) continue;
    yield await write(batches.splice(0));
    bytes = 0;
  }
  if (batches.length > 0) yield await write(batches);
}

/** @throws DamagedFileError */
export async function readBatches(stored: StoredFiles, file: RecordFile, call: CallOptions): Promise<Uint8Array[]> {
  const bytes = await stored.read(file, call);
  if (sha256(bytes) !== file.sha256) throw new DamagedFileError(file.path, "does not match its checksum");
  return Array.from(batchesOf(bytes), ({ header, position }) => bytes.subarray(position, position + header.sizeBytes));
}

/** The records of a file, batch by batch. @throws DamagedFileError before the first one */
export async function* readRecordFile(
  stored: StoredFiles,
  file: RecordFile,
  call: CallOptions,
): AsyncGenerator<SavedRecord[]> {
  for (const batch of await readBatches(stored, file, call)) yield recordsOf(batch);
}
