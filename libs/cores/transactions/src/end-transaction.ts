// Ends a transaction in two phases. `prepare` records the outcome, the coordinator then writes a marker to each partition, and
// `complete` records that all markers are written.

import { assert } from "@moldau/base";
import type { Step } from "./step";
import { timeoutKey } from "./timer-key";
import { currentProducer, isPrepared, nextValue, nextEpoch, type Transaction } from "./transaction";
import type { TransactionEvent } from "./transaction-event";
import type { TransactionValue } from "./transaction-record";
import type { TransactionState } from "./transaction-state";

/** Fields that change when the outcome is decided. */
type Ending = Pick<
  TransactionValue,
  "producerEpoch" | "lastProducerEpoch" | "nextProducerId" | "clientTransactionVersion" | "startMs"
>;

/**
 * Decides the outcome. Markers are sent once the decision is committed. A transaction without partitions needs none and is completed
 * in the same step. Returns the prepared value.
 */
export function prepare(
  state: TransactionState,
  transaction: Transaction,
  commit: boolean,
  ending: Ending,
  step: Step,
): TransactionValue {
  const { transactionalId } = transaction;
  assert(!isPrepared(transaction.value), "the outcome of a transaction is decided twice");
  assert(!commit || transaction.value.status === "Ongoing", "a transaction is committed that is not open");
  const status = commit ? "PrepareCommit" : "PrepareAbort";
  // The time of the decision must differ between the transactions of an id: see `decidedMs` of the event.
  const decidedMs = Math.max(step.nowMs, transaction.value.lastUpdateMs + 1);
  const prepared = nextValue(transaction.value, state.config, decidedMs, { status, ...ending });
  step.record({ transactionalId, value: prepared });
  step.cancel(timeoutKey(transactionalId));
  if (prepared.partitions.length === 0) complete(state, transactionalId, prepared, step);
  else step.report(endEvent(transactionalId, prepared));
  return prepared;
}

/** Records that a prepared transaction is complete. It is called when every partition has its marker. */
export function complete(
  state: TransactionState,
  transactionalId: string,
  prepared: TransactionValue,
  step: Step,
): void {
  assert(isPrepared(prepared), "a transaction is completed before its outcome is decided");
  const commit = prepared.status === "PrepareCommit";
  const value = nextValue(prepared, state.config, step.nowMs, {
    status: commit ? "CompleteCommit" : "CompleteAbort",
    ...currentProducer(prepared),
    nextProducerId: -1,
    partitions: [],
  });
  step.record({ transactionalId, value });
  if (prepared.partitions.length === 0) return;
  step.report({
    event: "transaction completed",
    transactionalId,
    producerId: prepared.producerId,
    commit,
    tookMs: step.nowMs - prepared.startMs,
    markersTookMs: Math.max(step.nowMs - prepared.lastUpdateMs, 0),
  });
}

/**
 * Aborts an open transaction that its producer did not end, and raises the epoch, which fences the producer. With `mayContinue`, a
 * retry with the old epoch is answered with the new one, and the producer can continue.
 */
export function fence(
  state: TransactionState,
  transaction: Transaction,
  reason: Extract<TransactionEvent, { event: "transaction fenced" }>["reason"],
  mayContinue: boolean,
  step: Step,
): void {
  const { transactionalId, value } = transaction;
  const { producerId, producerEpoch, startMs } = value;
  const markerEpoch = nextEpoch(producerEpoch);
  const raisesEpoch = markerEpoch > producerEpoch;
  const ending: Ending = {
    producerEpoch: markerEpoch,
    lastProducerEpoch: mayContinue ? producerEpoch : -1,
    nextProducerId: -1,
    clientTransactionVersion: raisesEpoch && state.config.transactionVersion() >= 2 ? 2 : 0,
    startMs,
  };
  const openForMs = step.nowMs - startMs;
  step.report({ event: "transaction fenced", transactionalId, producerId, producerEpoch, reason, openForMs });
  prepare(state, transaction, false, ending, step);
}

export function endEvent(transactionalId: string, prepared: TransactionValue): TransactionEvent {
  const { producerId, producerEpoch, status, partitions } = prepared;
  return {
    event: "end transaction",
    transactionalId,
    producerId,
    producerEpoch,
    commit: status === "PrepareCommit",
    transactionVersion: prepared.clientTransactionVersion >= 2 ? 2 : 0,
    decidedMs: prepared.lastUpdateMs,
    partitions,
  };
}
