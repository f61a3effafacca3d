import { decompress } from "@moldau/compression";
import type { EncodedRecord } from "@moldau/protocol";
import { batchesOf, isControl, isTransactional, readControlMarker, recordsOf } from "@moldau/record-batch";

export interface LoggedRecord extends EncodedRecord {
  readonly offset: number;
  readonly timestampMs?: number;
}

/**
 * Yields copies of the records in a compacted log, without those of aborted and open transactions. The log is the concatenation
 * of `sources`, whose chunks must consist of whole batches. The records of a transaction come at its commit marker, so a caller
 * that needs the order of the log compares offsets.
 */
export async function* committedRecords(
  ...sources: (AsyncIterable<Uint8Array> | Iterable<Uint8Array>)[]
): AsyncGenerator<LoggedRecord[]> {
  const pending = new Map<number, LoggedRecord[][]>();
  for (const source of sources) for await (const chunk of source) yield* committedIn(chunk, pending);
}

/** `pending` holds the batches of each producer's open transaction, by producer id, across chunks. */
function* committedIn(chunk: Uint8Array, pending: Map<number, LoggedRecord[][]>): Generator<LoggedRecord[]> {
  for (const { header, position } of batchesOf(chunk)) {
    const { attributes, producerId } = header;
    // Compaction keeps the last batch of a producer even if it is empty.
    if (header.recordCount === 0) continue;
    if (isControl(attributes)) {
      if (readControlMarker(chunk, position, header)?.kind === "commit") yield* pending.get(producerId) ?? [];
      pending.delete(producerId);
      continue;
    }
    const records = [...recordsOf(chunk, position, { decompress })].flatMap(({ offset, timestamp, key, value }) =>
      key === null ? [] : { offset, timestampMs: timestamp, key: Buffer.from(key), value: value && Buffer.from(value) },
    );
    if (!isTransactional(attributes)) yield records;
    else if (pending.has(producerId)) pending.get(producerId)!.push(records);
    else pending.set(producerId, [records]);
  }
}
