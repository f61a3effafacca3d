import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import type { BatchHeader } from "@moldau/record-batch";

interface Verification {
  guard: number;
  producerEpoch: number;
  lowestSequence: number;
  /** The client uses transactions v2: its first batch at an epoch has sequence 0. */
  beginsAtZero: boolean;
  /** Milliseconds. */
  sinceMs: number;
}

/**
 * Tracks the first batches of transactions while the coordinator confirms that the partition is part of the transaction. The
 * caller gets a guard, a number that it passes to the append. Any marker or transactional batch of that producer in the meantime
 * invalidates the guard, so that the confirmation of an earlier transaction cannot open a later one.
 *
 * The lowest sequence of the pending batches is remembered: if that batch's verification fails, a later batch must not overtake
 * it.
 * Source: KIP-890; VerificationStateEntry, VerificationGuard, ProducerAppendInfo.checkSequence.
 */
export class Verifications {
  #pending: Map<number, Verification> | undefined;
  #lastGuard = 0;

  /** Returns the guard for the append; never 0. */
  begin(header: BatchHeader, { beginsAtZero, nowMs }: { beginsAtZero: boolean; nowMs: number }): number {
    const { producerId, producerEpoch, baseSequence } = header;
    const all = (this.#pending ??= new Map<number, Verification>());
    let pending = all.get(producerId);
    if (!pending) {
      const guard = ++this.#lastGuard;
      pending = { guard, producerEpoch, lowestSequence: baseSequence, beginsAtZero, sinceMs: nowMs };
      all.set(producerId, pending);
    } else if (producerEpoch > pending.producerEpoch) {
      pending.producerEpoch = producerEpoch;
      pending.lowestSequence = baseSequence;
      pending.beginsAtZero = beginsAtZero;
    } else if (producerEpoch === pending.producerEpoch && baseSequence < pending.lowestSequence) {
      pending.lowestSequence = baseSequence;
    }
    return pending.guard;
  }

  /** Why the first batch of a transaction may not be appended with this guard. `isKnown`: the producer has written here before. */
  refusal(
    header: BatchHeader,
    { guard, isKnown }: { guard: number; isKnown: boolean },
  ): { error: KafkaErrorCode; message: string } | undefined {
    const { producerId, baseSequence } = header;
    const pending = this.#pending?.get(producerId);
    if (!pending || pending.guard !== guard) {
      const message = `the batch of producer ${producerId} is not part of a transaction that is known to be in progress`;
      return { error: KafkaError.INVALID_TXN_STATE, message };
    }
    const first = pending.beginsAtZero && !isKnown ? 0 : pending.lowestSequence;
    if (baseSequence <= first) return undefined;
    return {
      error: KafkaError.OUT_OF_ORDER_SEQUENCE_NUMBER,
      message: `producer ${producerId} begins a transaction with sequence ${baseSequence}, not ${first}`,
    };
  }

  /** Forgets a producer's verification, once it has written a transactional batch or its transaction has ended. */
  forget(producerId: number): void {
    this.#pending?.delete(producerId);
  }

  clear(): void {
    this.#pending = undefined;
  }

  /** Forgets abandoned verifications. */
  expire(nowMs: number, expirationMs: number): void {
    if (!this.#pending) return;
    for (const [producerId, { sinceMs }] of this.#pending) {
      if (nowMs - sinceMs >= expirationMs) this.#pending.delete(producerId);
    }
  }
}
