import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import type { CallId } from "@moldau/shards";
import { prepare } from "../end-transaction";
import { errorForVersion } from "./fenced-error";
import { MAX_EPOCH } from "../producer-epoch";
import type { Step } from "../step";
import {
  currentProducer,
  isExhausted,
  isIdle,
  isPrepared,
  isSame,
  previousProducer,
  type Producer,
  nextEpoch,
  type Transaction,
} from "../transaction";
import type { NeedsProducerId, TransactionCalls } from "../transaction-calls";
import type { TransactionState } from "../transaction-state";

type Ask = TransactionCalls["endTxn"]["ask"];
/** The producer id and epoch with which the client continues, or an error. */
type Decision = Producer | { readonly errorCode: KafkaErrorCode } | NeedsProducerId;

/** Since this version, the client continues with the epoch in the response (transactions v2). */
const EPOCH_RISES_SINCE = 5;

/**
 * EndTxn v0–5: commit or abort. Answered when the outcome is committed; the markers are written afterwards.
 * PRODUCER_FENCED since v2, TRANSACTION_ABORTABLE since v4 (KIP-890). v5 is transactions v2: the epoch rises, and the response
 * has the id and epoch to continue with. A retry still has the old id and epoch, which distinguishes it from the next EndTxn. An
 * abort needs no open transaction. While `transaction.version` is below 2, v5 is served like v4 and the response repeats the
 * client's id and epoch.
 * Source: TransactionCoordinator.endTransaction, endTransactionWithTV1.
 */
export function endTxn(state: TransactionState, call: CallId, ask: Ask, step: Step): void {
  const { apiVersion } = ask.caller;
  const decision = decideOn(state, ask, step);
  if ("needsProducerId" in decision) return step.answer("endTxn", call, decision);
  if ("errorCode" in decision) {
    return step.answer("endTxn", call, { errorCode: errorForVersion("endTxn", apiVersion, decision.errorCode) });
  }
  const continuesAs = apiVersion >= EPOCH_RISES_SINCE ? decision : {};
  step.answer("endTxn", call, { errorCode: KafkaError.NONE, ...continuesAs });
}

function decideOn(state: TransactionState, ask: Ask, step: Step): Decision {
  const { body } = ask;
  if (body.transactionalId === "") return { errorCode: KafkaError.INVALID_REQUEST };
  const transaction = state.get(body.transactionalId);
  if (transaction === undefined) return { errorCode: KafkaError.INVALID_PRODUCER_ID_MAPPING };
  const isV2 = ask.caller.apiVersion >= EPOCH_RISES_SINCE && state.config.transactionVersion() >= 2;
  return isV2 ? endV2(state, transaction, ask, step) : endV1(state, transaction, ask, step);
}

/** Ends a transaction without raising the epoch, as all clients before transactions v2 (KIP-890) expect. */
function endV1(state: TransactionState, transaction: Transaction, { body }: Ask, step: Step): Decision {
  const { value } = transaction;
  const current = currentProducer(value);
  if (!isSame(body, current)) return notCurrent(transaction, body);
  if (value.status !== "Ongoing") return statusOfRetry(transaction, body.committed);
  const { producerEpoch, startMs } = value;
  const ending = { producerEpoch, lastProducerEpoch: -1, nextProducerId: -1, clientTransactionVersion: 0, startMs };
  prepare(state, transaction, body.committed, ending, step);
  return current;
}

/**
 * Ends a transaction and raises the epoch. If the epochs are used up, it first asks the caller for a new producer id
 * (`needsProducerId`).
 */
function endV2(state: TransactionState, transaction: Transaction, ask: Ask, step: Step): Decision {
  const { body } = ask;
  const { value } = transaction;
  if (!isSame(body, currentProducer(value))) {
    const isRetry = isSame(body, previousProducer(value)) && currentProducer(value).producerEpoch < MAX_EPOCH;
    return isRetry && value.status !== "Empty"
      ? statusOfRetry(transaction, body.committed)
      : notCurrent(transaction, body);
  }
  if (isPrepared(value)) return { errorCode: KafkaError.CONCURRENT_TRANSACTIONS };
  const isEmpty = isIdle(value);
  if (isEmpty && body.committed) return { errorCode: KafkaError.INVALID_TXN_STATE };
  if (isExhausted(value) && ask.newProducerId === undefined) return { needsProducerId: true };
  const markerEpoch = nextEpoch(value.producerEpoch);
  const ending = {
    producerEpoch: markerEpoch,
    lastProducerEpoch: value.producerEpoch,
    nextProducerId: isExhausted(value) ? (ask.newProducerId ?? -1) : -1,
    clientTransactionVersion: markerEpoch > value.producerEpoch ? 2 : 0,
    startMs: isEmpty ? step.nowMs : value.startMs,
  };
  return currentProducer(prepare(state, transaction, body.committed, ending, step));
}

/** Answers a retry, which succeeds if it requests the outcome that was decided. */
function statusOfRetry({ value }: Transaction, committed: boolean): Decision {
  if (value.status === (committed ? "CompleteCommit" : "CompleteAbort")) return currentProducer(value);
  const isStillEnding = value.status === (committed ? "PrepareCommit" : "PrepareAbort");
  return { errorCode: isStillEnding ? KafkaError.CONCURRENT_TRANSACTIONS : KafkaError.INVALID_TXN_STATE };
}

/** The error for a producer that is not the current one. */
function notCurrent({ value }: Transaction, { producerId }: Producer): Decision {
  const isKnown = producerId === value.producerId || producerId === currentProducer(value).producerId;
  return { errorCode: isKnown ? KafkaError.PRODUCER_FENCED : KafkaError.INVALID_PRODUCER_ID_MAPPING };
}
