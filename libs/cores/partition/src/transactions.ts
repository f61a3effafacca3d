import { assert } from "@moldau/base";
import type { EndedTransaction } from "./producers";

/** An aborted transaction, as in `.txnindex`. Offsets are inclusive, the last stable offset exclusive. */
export interface AbortedTransaction {
  producerId: number;
  firstOffset: number;
  lastOffset: number;
  /** The last stable offset after the end of this transaction: it limits a reader's search for further ones. */
  lastStableOffset: number;
}

/**
 * The transactions that readers of committed data have to wait for: open ones, and ended ones whose marker is not yet below the
 * high watermark. Source: ProducerStateManager.firstUnstableOffset.
 *
 * - (none) → open: the first transactional batch of a producer.
 * - open → ended: its marker is in the log.
 * - ended → (none): the high watermark has passed the marker.
 *
 * A transaction holds readers back until its marker is committed, because a new leader might lack the marker.
 * Transactions open in the order of their offsets, so the first entry of the map is the oldest. `Producers` reports
 * each start and end once, whatever the log contains.
 */
export class Transactions {
  /** Producer id -> first offset, oldest first. */
  #open: Map<number, number> | undefined;
  /** Ended transactions whose marker is not replicated yet, in the order of their markers. */
  #ended: EndedTransaction[] | undefined;

  /** Records the start of a transaction. Its first offset must be above those of all open transactions. */
  start(producerId: number, firstOffset: number): void {
    this.#open ??= new Map();
    assert(!this.#open.has(producerId), "a producer has two open transactions in one partition");
    this.#open.set(producerId, firstOffset);
  }

  /** Records the end of a transaction. If it was aborted, returns the entry for the index of aborted transactions. */
  end(transaction: EndedTransaction): AbortedTransaction | undefined {
    const wasOpen = this.#open?.delete(transaction.producerId);
    assert(wasOpen, "a transaction ends that did not hold the last stable offset back");
    (this.#ended ??= []).push(transaction);
    if (!transaction.aborted) return undefined;
    const { producerId, firstOffset, lastOffset } = transaction;
    return { producerId, firstOffset, lastOffset, lastStableOffset: Math.min(this.#firstOpen(), lastOffset + 1) };
  }

  onHighWatermark(highWatermark: number): void {
    if (!this.#ended || this.#ended.length === 0) return;
    this.#ended = this.#ended.filter(({ lastOffset }) => lastOffset >= highWatermark);
  }

  /** The producer of the oldest open transaction. */
  get oldestProducerId(): number | undefined {
    return this.#open?.keys().next().value;
  }

  /** The first offset of an open transaction, or of one whose end is not replicated; Infinity if there is none. */
  firstUnstableOffset(): number {
    let first = this.#firstOpen();
    if (!this.#ended) return first;
    for (const { firstOffset } of this.#ended) if (firstOffset < first) first = firstOffset;
    return first;
  }

  clear(): void {
    this.#open = undefined;
    this.#ended = undefined;
  }

  #firstOpen(): number {
    return this.#open?.values().next().value ?? Infinity;
  }
}
