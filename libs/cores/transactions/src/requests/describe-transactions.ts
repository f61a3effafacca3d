import { KafkaError } from "@moldau/base";
import type { CallId } from "@moldau/shards";
import type { Step } from "../step";
import { isIdle, isPrepared, type Transaction } from "../transaction";
import type { TransactionCalls } from "../transaction-calls";
import type { TransactionState } from "../transaction-state";

/** States that a client may filter by. The last two exist only in the memory of Kafka's coordinator. */
export const transactionStateNames: ReadonlySet<string> = new Set([
  "Empty",
  "Ongoing",
  "PrepareCommit",
  "PrepareAbort",
  "CompleteCommit",
  "CompleteAbort",
  "Dead",
  "PrepareEpochFence",
]);

/**
 * DescribeTransactions for one id. For a prepared transaction it lists the partitions that still lack the marker.
 * Source: KIP-664, TransactionCoordinator.handleDescribeTransactions.
 */
export function describe(
  state: TransactionState,
  call: CallId,
  { transactionalId }: { transactionalId: string },
  step: Step,
): void {
  const transaction = state.get(transactionalId);
  if (transaction === undefined) {
    const errorCode = transactionalId === "" ? KafkaError.INVALID_REQUEST : KafkaError.TRANSACTIONAL_ID_NOT_FOUND;
    return step.answer("describe", call, { errorCode, transactionalId });
  }
  const { value, unmarked } = transaction;
  step.answer("describe", call, {
    errorCode: KafkaError.NONE,
    transactionalId,
    transactionState: value.status,
    transactionTimeoutMs: value.timeoutMs,
    transactionStartTimeMs: value.startMs,
    producerId: value.producerId,
    producerEpoch: value.producerEpoch,
    topics: isPrepared(value) ? unmarked : value.partitions,
  });
}

/**
 * ListTransactions v0–2 for this shard. An empty filter matches everything. The duration of v1 (KIP-994) selects transactions that
 * were opened longer ago and are not complete; Kafka also returns ids without a transaction, as if open since 1970. The driver
 * applies the id pattern of v2 (KIP-1152).
 * Source: TransactionStateManager.listTransactionStates.
 */
export function list(
  state: TransactionState,
  call: CallId,
  { body }: TransactionCalls["list"]["ask"],
  step: Step,
): void {
  const states = new Set(body.stateFilters);
  const producerIds = new Set(body.producerIdFilters);
  const passes = ({ value }: Transaction): boolean => {
    if (states.size > 0 && !states.has(value.status)) return false;
    if (producerIds.size > 0 && !producerIds.has(value.producerId)) return false;
    return body.durationFilter < 0 || (!isIdle(value) && step.nowMs - value.startMs > body.durationFilter);
  };
  step.answer("list", call, {
    errorCode: KafkaError.NONE,
    unknownStateFilters: [...states.difference(transactionStateNames)],
    transactionStates: [...state.values()].filter(passes).map(({ transactionalId, value }) => ({
      transactionalId,
      producerId: value.producerId,
      transactionState: value.status,
    })),
  });
}
