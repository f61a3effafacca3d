import { assert, KafkaError, type KafkaErrorCode } from "@moldau/base";
import type { CallId } from "@moldau/shards";
import { fence } from "../end-transaction";
import { errorForVersion } from "./fenced-error";
import { MAX_EPOCH } from "../producer-epoch";
import type { Step } from "../step";
import {
  currentProducer,
  nextValue,
  isExhausted,
  isIdle,
  isPrepared,
  isSame,
  previousProducer,
  type Producer,
  type Transaction,
  valueVersionOf,
} from "../transaction";
import type { NeedsProducerId, TransactionCalls } from "../transaction-calls";
import type { TransactionValue } from "../transaction-record";
import type { TransactionState } from "../transaction-state";

type Ask = TransactionCalls["initProducerId"]["ask"];
type Decision = Producer | { readonly errorCode: KafkaErrorCode } | NeedsProducerId;

/**
 * InitProducerId v0–5 with a transactional id: makes the caller its only producer.
 * - Without a producer id (a new instance): the epoch rises. An open transaction is aborted first; meanwhile the client retries after
 *   CONCURRENT_TRANSACTIONS.
 * - Since v3 with producer id and epoch (KIP-360: an instance recovers from an error): succeeds only if no other instance has taken
 *   over. A retry gets the same response. With any other epoch it is fenced and changes nothing; Kafka would abort an open transaction.
 * PRODUCER_FENCED since v4, INVALID_PRODUCER_EPOCH before. v6 (KIP-939, two-phase commit) is not served.
 * Source: TransactionCoordinator.handleInitProducerId.
 */
export function initProducerId(state: TransactionState, call: CallId, ask: Ask, step: Step): void {
  const decision = decideOn(state, ask, step);
  if ("needsProducerId" in decision) return step.answer("initProducerId", call, decision);
  if ("errorCode" in decision) {
    const errorCode = errorForVersion("initProducerId", ask.caller.apiVersion, decision.errorCode);
    return step.answer("initProducerId", call, { errorCode, producerId: -1, producerEpoch: -1 });
  }
  step.answer("initProducerId", call, { errorCode: KafkaError.NONE, ...decision });
}

function decideOn(state: TransactionState, ask: Ask, step: Step): Decision {
  const { transactionalId, transactionTimeoutMs: timeoutMs, producerId, producerEpoch } = ask.body;
  if (transactionalId === null || transactionalId === "") return { errorCode: KafkaError.INVALID_REQUEST };
  if ((producerId === -1) !== (producerEpoch === -1)) return { errorCode: KafkaError.INVALID_REQUEST };
  if (timeoutMs <= 0 || timeoutMs > state.config.maxTimeoutMs) {
    return { errorCode: KafkaError.INVALID_TRANSACTION_TIMEOUT };
  }
  const transaction = state.get(transactionalId);
  if (transaction === undefined) return create(state, transactionalId, timeoutMs, ask.newProducerId, step);
  const { value } = transaction;
  const requester = producerId === -1 ? undefined : { producerId, producerEpoch };
  const isCurrent = requester !== undefined && isSame(requester, currentProducer(value));
  const isRetry = requester !== undefined && isSame(requester, previousProducer(value));
  if (requester !== undefined && !isCurrent && !isRetry) return { errorCode: KafkaError.PRODUCER_FENCED };
  if (isPrepared(value)) return { errorCode: KafkaError.CONCURRENT_TRANSACTIONS };
  if (!isIdle(value)) {
    fence(state, transaction, "a producer was initialized", isCurrent, step);
    return { errorCode: KafkaError.CONCURRENT_TRANSACTIONS };
  }
  if (isRetry && value.producerEpoch < MAX_EPOCH) return answerAgain(state, transaction, timeoutMs, step);
  return renew(state, transaction, { requester, timeoutMs, newProducerId: ask.newProducerId }, step);
}

function create(
  state: TransactionState,
  transactionalId: string,
  timeoutMs: number,
  producerId: number | undefined,
  step: Step,
): Decision {
  if (producerId === undefined) return { needsProducerId: true };
  const value: TransactionValue = {
    valueVersion: valueVersionOf(state.config),
    producerId,
    previousProducerId: -1,
    nextProducerId: -1,
    producerEpoch: 0,
    lastProducerEpoch: -1,
    timeoutMs,
    status: "Empty",
    partitions: [],
    lastUpdateMs: step.nowMs,
    startMs: -1,
    clientTransactionVersion: 0,
  };
  return initialized(transactionalId, value, step);
}

/**
 * Raises the epoch of an idle transactional id. If the epochs are used up, it needs a new producer id, which the caller must
 * supply.
 */
function renew(
  state: TransactionState,
  { transactionalId, value }: Transaction,
  ask: { requester: Producer | undefined; timeoutMs: number; newProducerId: number | undefined },
  step: Step,
): Decision {
  const { producerId, producerEpoch } = value;
  let next: Producer = { producerId, producerEpoch: producerEpoch + 1 };
  if (isExhausted(value)) {
    if (ask.newProducerId === undefined) return { needsProducerId: true };
    next = { producerId: ask.newProducerId, producerEpoch: 0 };
  }
  assert(isIdle(value), "a new producer takes over a transaction that has not ended");
  assert(!isSame(next, value), "a new producer does not fence its predecessor");
  const lastProducerEpoch = ask.requester?.producerEpoch ?? -1;
  const change = { ...empty(ask.timeoutMs), ...next, lastProducerEpoch };
  return initialized(transactionalId, nextValue(value, state.config, step.nowMs, change), step);
}

/** Answers a retry whose first response was lost. */
function answerAgain(
  state: TransactionState,
  { transactionalId, value }: Transaction,
  timeoutMs: number,
  step: Step,
): Decision {
  if (value.status !== "Empty" || value.timeoutMs !== timeoutMs) {
    const change = { ...empty(timeoutMs), previousProducerId: value.previousProducerId };
    step.record({ transactionalId, value: nextValue(value, state.config, step.nowMs, change) });
  }
  return currentProducer(value);
}

function empty(timeoutMs: number): Pick<TransactionValue, "timeoutMs" | "startMs" | "clientTransactionVersion"> & {
  status: "Empty";
} {
  return { status: "Empty", timeoutMs, startMs: -1, clientTransactionVersion: 0 };
}

function initialized(transactionalId: string, value: TransactionValue, step: Step): Producer {
  const { producerId, producerEpoch } = value;
  step.record({ transactionalId, value });
  step.report({ event: "producer initialized", transactionalId, producerId, producerEpoch });
  return { producerId, producerEpoch };
}
