import {
  isControl,
  isTransactional,
  isTransactionMarker,
  type BatchHeader,
  type ControlMarker,
} from "@moldau/record-batch";
import { CLAIM_ENTRY_ID, OwnerFence } from "./owner-fence";
import { Producers, type MarkerVerdict, type ProducerSnapshotEntry, type SequenceVerdict } from "./producers";
import { entryOfSeal, type Seal, sealAfter, sealOfEntries } from "./seal";
import type { AppendCandidate } from "./steps";
import { Transactions, type AbortedTransaction } from "./transactions";
import { Verifications } from "./verifications";

/** The time beyond its timeout that a coordinator may need to end a transaction. */
const LATE_TRANSACTION_BUFFER_MS = 5 * 60_000;

/**
 * The state of the writers that is derived from a partition's log: producers, their transactions, and the coordinator that has
 * claimed the shard. Leader and follower derive it from the same batches, and a snapshot contains it. It does not depend on
 * replication. Source: ProducerStateManager.
 */
export class ProducerState {
  readonly producers = new Producers();
  /** Decides which coordinator may write, if this is a partition of a coordinator's internal topic (a shard). */
  readonly owners = new OwnerFence();
  /** The latest seal: the control record that ends the copying of this partition from another cluster. */
  seal: Seal | undefined;
  readonly #transactions = new Transactions();
  readonly #verifications = new Verifications();

  /** The entries for a snapshot: the producers, the claim of a coordinator shard, and the seal of a former mirror. */
  export(): ProducerSnapshotEntry[] {
    const others = [this.owners.export(), this.seal && entryOfSeal(this.seal)].filter((entry) => entry !== undefined);
    return [...others, ...this.producers.export()];
  }

  /** Replaces the state by a snapshot's. */
  import(entries: readonly ProducerSnapshotEntry[], nowMs: number): void {
    const isClaim = ({ producerId }: ProducerSnapshotEntry) => producerId === CLAIM_ENTRY_ID;
    this.owners.import(entries.find(isClaim));
    this.seal = sealOfEntries(entries);
    const ofProducers = entries.filter(({ producerId }) => producerId >= 0);
    this.producers.import(ofProducers, nowMs);
    this.#transactions.clear();
    this.#verifications.clear();
    for (const { producerId, firstOffset } of this.producers.openTransactions()) {
      this.#transactions.start(producerId, firstOffset);
    }
  }

  /** Forgets inactive producers and abandoned verifications. Returns the number of producers. */
  expire(nowMs: number, expirationMs: number): number {
    this.#verifications.expire(nowMs, expirationMs);
    return this.producers.expire(nowMs, expirationMs);
  }

  /** Decides about a producer's batch or marker, without changing the state. */
  check(ask: AppendCandidate): SequenceVerdict | MarkerVerdict {
    const { header, marker } = ask;
    if (isTransactionMarker(marker)) return this.producers.checkMarker(marker, ask.transactionVersion ?? 0);
    const ofCoordinator = ask.ownerEpoch >= 0;
    const verdict = ofCoordinator ? this.producers.checkOfCoordinator(header) : this.producers.check(header);
    if (verdict.kind !== "new") return verdict;
    const { producerId, producerEpoch } = header;
    // The first batch of a client's transaction is accepted only with the guard that `beginVerification` has returned.
    const guard = ask.verification;
    if (guard === undefined || ofCoordinator || !isTransactional(header.attributes)) return verdict;
    if (this.producers.isInTransaction(producerId, producerEpoch)) return verdict;
    const isKnown = this.producers.has(producerId);
    const unverified = this.#verifications.refusal(header, { guard, isKnown });
    return unverified ? { kind: "refused", error: unverified.error, message: unverified.message } : verdict;
  }

  /** Applies a batch at its final offset. Returns the transaction that it aborted, if any. */
  apply(header: BatchHeader, marker: ControlMarker | undefined, nowMs: number): AbortedTransaction | undefined {
    if (marker?.kind === "claim") {
      this.owners.note(marker, { offset: header.baseOffset, timestamp: header.maxTimestamp });
      return undefined;
    }
    if (marker?.kind === "seal") {
      // The source cluster's producers are forgotten, because local producers may get the same ids.
      this.producers.keepOnly((producerId) => producerId >= marker.firstKeptId && producerId < marker.endKeptId);
      const firstOpenOffset = this.producers.openTransactions()[0]?.firstOffset;
      this.seal = sealAfter(this.seal, { sealId: marker.sealId, offset: header.baseOffset, firstOpenOffset });
      return undefined;
    }
    if (marker || isTransactional(header.attributes)) this.#verifications.forget(header.producerId);
    if (marker) {
      const place = { offset: header.baseOffset, timestamp: header.maxTimestamp, nowMs };
      const ended = this.producers.applyMarker(marker, place);
      return ended && this.#transactions.end(ended);
    }
    if (header.producerId < 0 || isControl(header.attributes)) return undefined;
    const opened = this.producers.apply(header, nowMs);
    if (opened !== undefined) this.#transactions.start(header.producerId, opened);
    return undefined;
  }

  /**
   * Begins the verification of a client's transactional batch, and returns a guard. The caller asks the transaction's coordinator
   * whether this partition is part of the transaction, and if so, appends with the guard. `beginsAtZero` is set if the client
   * uses transactions v2.
   *
   * Returns undefined if the caller may call `append` at once: the transaction is open here, or the batch is a duplicate or will
   * be rejected. Kafka asks the coordinator even then, and rejects a duplicate from a transaction that has ended. Source:
   * KIP-890; UnifiedLog.maybeStartTransactionVerification.
   */
  beginVerification(header: BatchHeader, how: { beginsAtZero: boolean; nowMs: number }): number | undefined {
    if (this.producers.isInTransaction(header.producerId, header.producerEpoch)) return undefined;
    return this.producers.check(header).kind === "new" ? this.#verifications.begin(header, how) : undefined;
  }

  clearVerifications(): void {
    this.#verifications.clear();
  }

  onHighWatermark(highWatermark: number): void {
    this.#transactions.onHighWatermark(highWatermark);
  }

  /** The first offset of an open transaction, or of one whose end is not replicated; Infinity if there is none. */
  firstUnstableOffset(): number {
    return this.#transactions.firstUnstableOffset();
  }

  /**
   * Whether the producer of the oldest open transaction has been inactive for so long that its coordinator should have ended the
   * transaction. Source: ProducerStateManager.hasLateTransaction.
   */
  hasLateTransaction(nowMs: number, transactionTimeoutMaxMs: number): boolean {
    const producerId = this.#transactions.oldestProducerId;
    const lastTimestamp = producerId === undefined ? -1 : this.producers.lastTimestampOf(producerId);
    return lastTimestamp > 0 && nowMs - lastTimestamp > transactionTimeoutMaxMs + LATE_TRANSACTION_BUFFER_MS;
  }
}
