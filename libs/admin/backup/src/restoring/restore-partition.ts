// Restores one partition, and reads it back. A restored partition has no gaps: the n-th saved record gets offset n. Its end
// offset therefore shows where an interrupted restore continues, and the groups' offsets must be translated.
import type { Admin, TopicPartitionName } from "@moldau/client";
import { Codec, lastOffset, readBatchHeader } from "@moldau/record-batch";
import { BackupError } from "../backup-error";
import { readBatches } from "../format/record-files";
import { batchOf, countOf, partOf, recordsOf } from "../format/saved-batches";
import type { Unseal } from "../format/secrets";
import type { RecordFile } from "../format/snapshot";
import type { StoredFiles } from "../format/stored-files";
import { nameOf, offsetOf, type PartitionReader } from "../partition-reader";
import { sum } from "../work";
import { firstDifference } from "./first-difference";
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
  /** Only such a partition can have sealed records. */
  hasConnectors: boolean | undefined;
  isTiered: boolean;
  /** Offsets of groups, translated in place: each then points at the first record that its group had not read. */
  positions: readonly { offset: number }[];
}

/**
 * Writes the records that the partition lacks, and compares all records with the backup. Records of an earlier attempt
 * are compared before any are added.
 */
export async function restorePartition(
  { admin, writer, reader, stored, unseal, advance }: Restoring,
  { at, files, hasConnectors, isTiered, positions }: PartitionToRestore,
  signal: AbortSignal,
): Promise<void> {
  const differs = (offset: number) =>
    new BackupError(
      `${nameOf(at)} differs from the backup at offset ${offset}: does another client write to it? Stop that client, delete the topic, and restore again`,
    );
  /** Batches that the partition should have from `verified` on. */
  const unverified: Uint8Array[] = [];
  let verified = 0;
  const verify = async (): Promise<void> => {
    const batches = unverified.splice(0);
    const range = { from: verified, to: verified + sum(batches, countOf) };
    const offset = await firstDifference(reader.readBatches(at, range, signal), batches, range);
    if (offset !== undefined) throw differs(offset);
    verified = range.to;
  };

  const existingEnd = await offsetOf(admin, at, "latest");
  const untranslated = [...positions].sort((a, b) => b.offset - a.offset);
  const isUntranslatedUpTo = (offset: number) => (untranslated.at(-1)?.offset ?? Infinity) <= offset;
  const awaitUploads = isTiered ? await openUploadWindow(admin, at, signal) : undefined;
  let nextOffset = 0;
  for (const file of files) {
    // One batch at a time: a later one that passed a failed one would leave a hole that no second attempt can fill.
    for (const saved of await readBatches(stored, file, { signal })) {
      signal.throwIfAborted();
      const header = readBatchHeader(saved, 0);
      const count = header.recordCount;
      const batch = hasConnectors ? batchOf(recordsOf(saved).map(unseal), Codec.lz4) : saved;
      const presentCount = Math.max(0, existingEnd - nextOffset);
      if (presentCount > 0) unverified.push(partOf(batch, { from: 0, to: presentCount }));
      if (presentCount < count) {
        if (verified < existingEnd) await verify();
        const absent = partOf(batch, { from: presentCount, to: count });
        await writer.write(at, absent, signal);
        unverified.push(absent);
      }
      if (isUntranslatedUpTo(lastOffset(header))) {
        for (const [index, { offset }] of recordsOf(saved).entries())
          while (isUntranslatedUpTo(offset)) untranslated.pop()!.offset = nextOffset + index;
      }
      nextOffset += count;
      advance(count);
    }
    await verify();
    await awaitUploads?.(file, { isLast: file === files.at(-1) });
  }
  for (const position of untranslated) position.offset = nextOffset;
  if ((await offsetOf(admin, at, "latest")) !== nextOffset) throw differs(nextOffset);
}
