import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import type { CallId } from "@moldau/shards";
import { errorForVersion } from "./fenced-error";
import { has, union } from "../partition-set";
import type { Step } from "../step";
import { timeoutKey } from "../timer-key";
import { currentProducer, nextValue, isPrepared, type Producer, type Transaction } from "../transaction";
import type { TransactionCalls } from "../transaction-calls";
import type { TopicPartitions } from "../transaction-record";
import type { TransactionState } from "../transaction-state";

const OFFSETS_TOPIC = "__consumer_offsets";

type Verdict = { readonly transaction: Transaction } | { readonly errorCode: KafkaErrorCode };

/**
 * AddPartitionsToTxn v0–3: the client adds partitions before it writes to them. All get the same response. PRODUCER_FENCED since v2.
 * Source: TransactionCoordinator.handleAddPartitionsToTransaction.
 */
export function addPartitions(
  state: TransactionState,
  call: CallId,
  ask: TransactionCalls["addPartitions"]["ask"],
  step: Step,
): void {
  const partitions = ask.topics.map(({ name, partitions }) => ({ topic: name, partitions }));
  const verdict = check(state, ask.transactionalId, ask);
  const errorCode = "transaction" in verdict ? add(state, verdict.transaction, partitions, 0, step) : verdict.errorCode;
  const partitionErrorCode = errorForVersion("addPartitions", ask.caller.apiVersion, errorCode);
  step.answer("addPartitions", call, {
    resultsByTopicV3AndBelow: ask.topics.map(({ name, partitions }) => ({
      name,
      resultsByPartition: partitions.map((partitionIndex) => ({ partitionIndex, partitionErrorCode })),
    })),
  });
}

/**
 * AddOffsetsToTxn v0–4: adds the partition of `__consumer_offsets` that holds the group's offsets. PRODUCER_FENCED since v2.
 * Source: KafkaApis.handleAddOffsetsToTxnRequest.
 */
export function addOffsets(
  state: TransactionState,
  call: CallId,
  { caller, body, offsetsPartition }: TransactionCalls["addOffsets"]["ask"],
  step: Step,
): void {
  const verdict = check(state, body.transactionalId, body);
  const partitions = [{ topic: OFFSETS_TOPIC, partitions: [offsetsPartition] }];
  const errorCode = "transaction" in verdict ? add(state, verdict.transaction, partitions, 0, step) : verdict.errorCode;
  step.answer("addOffsets", call, { errorCode: errorForVersion("addOffsets", caller.apiVersion, errorCode) });
}

/**
 * Called by the leader of a partition before the first records of a transaction: checks that the partition was added, or adds it.
 * Source: KIP-890, TransactionCoordinator.handleVerifyPartitionsInTransaction.
 */
export function verify(
  state: TransactionState,
  call: CallId,
  ask: TransactionCalls["verify"]["ask"],
  step: Step,
): void {
  const verdict = check(state, ask.transactionalId, ask);
  let errorOf: (topic: string, partition: number) => KafkaErrorCode;
  if ("errorCode" in verdict) errorOf = () => verdict.errorCode;
  else if (ask.add) {
    const clientTransactionVersion = state.config.transactionVersion() >= 2 ? 2 : 0;
    const errorCode = add(state, verdict.transaction, ask.partitions, clientTransactionVersion, step);
    errorOf = () => errorCode;
  } else {
    const { partitions } = verdict.transaction.value;
    errorOf = (topic, partition) =>
      has(partitions, topic, partition) ? KafkaError.NONE : KafkaError.TRANSACTION_ABORTABLE;
  }
  step.answer(
    "verify",
    call,
    ask.partitions.map(({ topic, partitions }) => ({
      topic,
      partitions: partitions.map((partition) => ({ partition, errorCode: errorOf(topic, partition) })),
    })),
  );
}

/** Checks that this is the current producer of its transactional id, and that no transaction is ending. */
function check(state: TransactionState, transactionalId: string, producer: Producer): Verdict {
  if (transactionalId === "") return { errorCode: KafkaError.INVALID_REQUEST };
  const transaction = state.get(transactionalId);
  if (transaction === undefined) return { errorCode: KafkaError.INVALID_PRODUCER_ID_MAPPING };
  const current = currentProducer(transaction.value);
  if (producer.producerId !== current.producerId) {
    const isReplaced = producer.producerId === transaction.value.producerId;
    return { errorCode: isReplaced ? KafkaError.PRODUCER_FENCED : KafkaError.INVALID_PRODUCER_ID_MAPPING };
  }
  if (producer.producerEpoch !== current.producerEpoch) return { errorCode: KafkaError.PRODUCER_FENCED };
  // The next transaction has to wait until all markers of this one are written.
  if (isPrepared(transaction.value)) return { errorCode: KafkaError.CONCURRENT_TRANSACTIONS };
  return { transaction };
}

/**
 * Adds the partitions, and opens a transaction if there is none. `clientTransactionVersion` is 2 if the client uses
 * transactions v2, otherwise 0.
 */
function add(
  state: TransactionState,
  { transactionalId, value }: Transaction,
  added: readonly TopicPartitions[],
  clientTransactionVersion: 0 | 2,
  step: Step,
): KafkaErrorCode {
  const partitions = union(value.partitions, added);
  const isOpen = value.status === "Ongoing";
  if (partitions !== value.partitions) {
    const startMs = isOpen ? value.startMs : step.nowMs;
    // The producer knows its epoch, so the call that returned that epoch will not be retried.
    const change = { partitions, startMs, clientTransactionVersion, lastProducerEpoch: -1 };
    step.record({
      transactionalId,
      value: nextValue(value, state.config, step.nowMs, { status: "Ongoing", ...change }),
    });
    if (!isOpen) step.scheduleIn(timeoutKey(transactionalId), value.timeoutMs);
  }
  return KafkaError.NONE;
}
