import {
  CorruptBatchError,
  isControl,
  isTransactional,
  isTransactionMarker,
  readControlMarker,
  type BatchHeader,
} from "@moldau/record-batch";
import type { ProducerSnapshotEntry } from "../files/producer-snapshot";
import type { AbortedTransaction } from "../files/transaction-index";

/** How a control batch ends its producer's transaction; undefined for other batches. */
export function endOfTransaction({
  header,
  bytes,
  at,
}: {
  header: BatchHeader;
  bytes: Uint8Array;
  at: number;
}): "commit" | "abort" | undefined {
  if (!isControl(header.attributes) || header.producerId < 0 || at + header.sizeBytes > bytes.length) return undefined;
  try {
    const marker = readControlMarker(bytes, at, header);
    return isTransactionMarker(marker) ? marker.kind : undefined;
  } catch (error) {
    if (error instanceof CorruptBatchError) return undefined;
    throw error;
  }
}

/**
 * Tracks the open transactions while a log is read, beginning with a producer snapshot, to rebuild a transaction index. Source:
 * LogSegment.recover, ProducerStateManager.
 */
export class OpenTransactions {
  /** producer id -> first offset, in order of the first offsets. */
  readonly #open: Map<number, number>;

  constructor(snapshot: readonly ProducerSnapshotEntry[]) {
    const open = snapshot.filter(({ currentTxnFirstOffset }) => currentTxnFirstOffset >= 0);
    open.sort((a, b) => a.currentTxnFirstOffset - b.currentTxnFirstOffset);
    this.#open = new Map(open.map(({ producerId, currentTxnFirstOffset }) => [producerId, currentTxnFirstOffset]));
  }

  /** Takes the next batch; `end` is set for markers. Returns the transaction that it aborts. */
  add(header: BatchHeader, end: "commit" | "abort" | undefined): AbortedTransaction | undefined {
    const { producerId, baseOffset, attributes } = header;
    if (producerId < 0) return undefined;
    if (end === undefined) {
      const opens = isTransactional(attributes) && !isControl(attributes) && !this.#open.has(producerId);
      if (opens) this.#open.set(producerId, baseOffset);
      return undefined;
    }
    const firstOffset = this.#open.get(producerId);
    if (firstOffset === undefined) return undefined;
    this.#open.delete(producerId);
    if (end === "commit") return undefined;
    const [oldest = Infinity] = this.#open.values();
    const lastStableOffset = Math.min(oldest, baseOffset + 1);
    return { producerId, firstOffset, lastOffset: baseOffset, lastStableOffset };
  }
}
