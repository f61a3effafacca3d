// Restores one partition, and reads it back. A restored partition has no gaps: the n-th saved record gets offset n. Its end
// offset therefore shows where an interrupted restore continues, and the groups' offsets must be translated.
import type { Admin, TopicPartitionName } from "@moldau/client";
import { BackupError } from "../backup-error";
import { readRecordFile, type SavedRecord } from "../format/record-files";
import type { Unseal } from "../format/secrets";
import type { RecordFile } from "../format/snapshot";
import type { StoredFiles } from "../format/stored-files";
import { nameOf, offsetOf, type PartitionReader } from "../partition-reader";
import type { RecordWriter } from "./record-writer";
import { openUploadWindow } from "./upload-window";

export interface Restoring {
  admin: Admin;
  writer: RecordWriter;
  reader: PartitionReader;
  stored: StoredFiles;
  unseal: Unseal;
  advance: (records: number) => void;
}

export interface PartitionToRestore {
  at: TopicPartitionName;
  files: readonly RecordFile[];
  isTiered: boolean;
  /** Offsets of groups, translated in place: each then points at the first record that its group had not read. */
  positions: readonly { offset: number }[];
}

/** Several batches are verified at once, because each read-back ends with one wasted fetch. */
const UNVERIFIED_BATCHES_MAX = 6;

/**
 * Writes the records that the partition lacks, and compares all records with the backup. Records of an earlier attempt
 * are compared before any are added.
 */
export async function restorePartition(
  { admin, writer, reader, stored, unseal, advance }: Restoring,
  { at, files, isTiered, positions }: PartitionToRestore,
  signal: AbortSignal,
): Promise<void> {
  const differs = (offset: number) =>
    new BackupError(
      `${nameOf(at)} differs from the backup at offset ${offset}: does another client write to it? Stop that client, delete the topic, and restore again`,
    );
  /** Batches that the partition should have from `verified` on. */
  const unverified: SavedRecord[][] = [];
  let verified = 0;
  const verify = async (): Promise<void> => {
    const records = unverified.splice(0).flat();
    const range = { from: verified, to: verified + records.length };
    for await (const found of reader.read(at, range, signal)) {
      for (const record of found) {
        if (record.offset !== verified || !isSame(record, records[verified - range.from]!)) throw differs(verified);
        verified++;
      }
    }
    if (verified !== range.to) throw differs(verified);
  };

  const existingEnd = await offsetOf(admin, at, "latest");
  const untranslated = [...positions].sort((a, b) => b.offset - a.offset);
  const awaitUploads = isTiered ? await openUploadWindow(admin, at, signal) : undefined;
  let nextOffset = 0;
  for (const file of files) {
    // One batch at a time: a later one that passed a failed one would leave a hole that no second attempt can fill.
    for await (const saved of readRecordFile(stored, file, { signal })) {
      signal.throwIfAborted();
      const records = saved.map(unseal);
      const presentCount = Math.max(0, existingEnd - nextOffset);
      if (presentCount > 0) unverified.push(records.slice(0, presentCount));
      if (presentCount < records.length) {
        if (verified < existingEnd) await verify();
        const absent = records.slice(presentCount);
        await writer.write(at, absent, signal);
        unverified.push(absent);
      }
      if (unverified.length >= UNVERIFIED_BATCHES_MAX) await verify();
      for (const { offset } of records) {
        while (untranslated.length > 0 && untranslated.at(-1)!.offset <= offset)
          untranslated.pop()!.offset = nextOffset;
        nextOffset++;
      }
      advance(records.length);
    }
    await awaitUploads?.(file, { isLast: file === files.at(-1) });
  }
  await verify();
  for (const position of untranslated) position.offset = nextOffset;
  if ((await offsetOf(admin, at, "latest")) !== nextOffset) throw differs(nextOffset);
}

function isSame(a: SavedRecord, b: SavedRecord): boolean {
  return (
    a.timestampMs === b.timestampMs &&
    sameBytes(a.key, b.key) &&
    sameBytes(a.value, b.value) &&
    a.headers.length === b.headers.length &&
    a.headers.every(({ name, value }, i) => name === b.headers[i]!.name && sameBytes(value, b.headers[i]!.value))
  );
}

function sameBytes(a: Uint8Array | null, b: Uint8Array | null): boolean {
  return a === null || b === null ? a === b : Buffer.compare(a, b) === 0;
}
