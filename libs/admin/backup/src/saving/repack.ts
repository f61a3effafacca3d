import type { TopicPartitionName } from "@moldau/client";
import { withDecompressor } from "@moldau/compression";
import { baseOffsetAt, Codec, cursorOf, type RecordCursor } from "@moldau/record-batch";
import { isLikeConnectKey } from "@moldau/workloads";
import { BackupError } from "../backup-error";
import {
  BatchBuilder,
  batchOf,
  type Range,
  recordAt,
  type SavedBatch,
  type SavedRecord,
} from "../format/saved-batches";
import { nameOf } from "../partition-reader";

/**
 * Copies the records at these offsets from a log's batches into those of a backup, which are large whatever the producers sent.
 * `withoutSecrets` gets the records that may be Connect's, and must not keep them.
 */
export async function* repack(
  source: AsyncIterable<readonly Uint8Array[]>,
  { at, from, to }: Range & { at: TopicPartitionName },
  withoutSecrets: (record: SavedRecord) => SavedRecord,
): AsyncGenerator<SavedBatch> {
  const builder = new BatchBuilder();
  const full: SavedBatch[] = [];

  function cleaned(cursor: RecordCursor): RecordCursor {
    if (!isLikeConnectKey(cursor.bytes, cursor.keyStart, cursor.keyLength)) return cursor;
    const record = recordAt(cursor);
    const saved = withoutSecrets(record);
    if (saved === record) return cursor;
    const replacement = cursorOf(batchOf([saved], Codec.none), 0);
    replacement.next();
    return replacement;
  }

  function copy(cursor: RecordCursor): void {
    while (cursor.next()) {
      const { offset } = cursor;
      if (offset < from || offset >= to) continue;
      const record = cleaned(cursor);
      if (!builder.hasRoomFor(record)) full.push(builder.finish());
      builder.add(record, offset);
    }
  }

  for await (const batches of source) {
    for (const batch of batches) {
      try {
        withDecompressor((decompress) => copy(cursorOf(batch, 0, { decompress })));
      } catch (cause) {
        throw new BackupError(`${nameOf(at)} at offset ${baseOffsetAt(batch, 0)}: ${(cause as Error).message}`, {
          cause,
        });
      }
      if (full.length > 0) yield* full.splice(0);
    }
  }
  if (!builder.isEmpty) yield builder.finish();
}
