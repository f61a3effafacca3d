import type { BatchHeader } from "@moldau/record-batch";
import { isTransactional } from "@moldau/record-batch";
import type { AbortedTransaction } from "../files/transaction-index";

/** The kind of a control batch. It is "empty" if an earlier compaction round has removed its record. */
export type ControlKind = "commit" | "abort" | "empty" | "other";

interface Aborted {
  transaction: AbortedTransaction;
  /** Whether the log still has a batch of this transaction. */
  seen: boolean;
}

/**
 * Tracks transactions while compaction reads a log: which records were aborted, and which markers can be deleted because their transaction
 * has no records left. Compaction stays below the last stable offset, so the end of every transaction is known.
 * Source: CleanedTransactionMetadata.
 */
export class CleanedTransactions {
  readonly #committed = new Set<number>();
  readonly #aborted = new Map<number, Aborted>();
  /** Aborted transactions in the order of their first offsets. Those from `#next` on have not begun yet. */
  #ahead: AbortedTransaction[] = [];
  #next = 0;

  /** Adds the aborted transactions of the next part of the log. */
  add(transactions: readonly AbortedTransaction[]): void {
    if (transactions.length === 0) return;
    this.#ahead = [...this.#ahead.slice(this.#next), ...transactions].sort((a, b) => a.firstOffset - b.firstOffset);
    this.#next = 0;
  }

  /** Whether the batch's records were aborted, and can be deleted. */
  onData(header: BatchHeader): boolean {
    this.#openUpTo(header.baseOffset + header.lastOffsetDelta);
    if (!isTransactional(header.attributes)) return false;
    const aborted = this.#aborted.get(header.producerId);
    if (aborted) {
      aborted.seen = true;
      return true;
    }
    this.#committed.add(header.producerId);
    return false;
  }

  /**
   * Whether the marker can be deleted, because no records of its transaction were found. `keep`: the aborted transaction if it still has
   * records, so it is kept in the index.
   */
  onControl(header: BatchHeader, kind: ControlKind): { mayGo: boolean; keep?: AbortedTransaction } {
    this.#openUpTo(header.baseOffset + header.lastOffsetDelta);
    switch (kind) {
      case "abort": {
        const aborted = this.#aborted.get(header.producerId);
        this.#aborted.delete(header.producerId);
        return aborted?.seen ? { mayGo: false, keep: aborted.transaction } : { mayGo: true };
      }
      case "commit":
        return { mayGo: !this.#committed.delete(header.producerId) };
      case "empty":
        return { mayGo: true };
      case "other":
        return { mayGo: false };
    }
  }

  #openUpTo(offset: number): void {
    while (this.#next < this.#ahead.length && this.#ahead[this.#next]!.firstOffset <= offset) {
      const transaction = this.#ahead[this.#next++]!;
      if (!this.#aborted.has(transaction.producerId)) {
        this.#aborted.set(transaction.producerId, { transaction, seen: false });
      }
    }
  }
}
