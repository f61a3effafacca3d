import { KafkaError, shardOf, type KafkaErrorCode, type NodeId } from "@moldau/base";
import type { TopicPartitionRef, VerifyTransactionReply } from "@moldau/contracts";
import type { RoleContext } from "@moldau/host";
import { TRANSACTION_STATE_TOPIC } from "@moldau/metadata";
import type { TimedVerification } from "../partitions/hosted-partition";
import type { TimerWheel } from "../timer-wheel";

const ENABLE = "transaction.partition.verification.enable";
const RETRY_BACKOFF = "add.partitions.to.txn.retry.backoff.ms";
const RETRY_MAX = "add.partitions.to.txn.retry.backoff.max.ms";
/** How long the transaction's coordinator may take. The client tries again. */
const CALL_TIMEOUT_MS = 10_000;
/** The first Produce versions whose clients know TRANSACTION_ABORTABLE, and add partitions to transactions by writing to them. */
const ABORTABLE_SINCE = 11;
const ADDS_SINCE = 12;

/** A producer's transaction. `add`: the coordinator adds the partition if it is not part of it yet (transactions v2). */
export interface VerifiedTransaction {
  transactionalId: string;
  producerId: number;
  producerEpoch: number;
  add: boolean;
}

interface VerificationRequest {
  transaction: VerifiedTransaction;
  asked: { partition: TopicPartitionRef; timed: TimedVerification; answer: (error: KafkaErrorCode) => void }[];
}

/** Whether writes of a client with that Produce version add partitions to its transaction. */
export function addsPartitions(produceVersion: number | undefined): boolean {
  return (produceVersion ?? 0) >= ADDS_SINCE;
}

/**
 * Asks the coordinator of a transaction whether partitions are part of it (KIP-890). Partitions of one transaction that are asked about
 * in the same event-loop iteration share a request. Source: AddPartitionsToTxnManager.
 */
export class TransactionVerification {
  readonly #context: RoleContext<"broker">;
  readonly #timers: TimerWheel;
  /** The requests that still collect partitions, by transaction. */
  readonly #forming = new Map<string, VerificationRequest>();

  constructor(context: RoleContext<"broker">, timers: TimerWheel) {
    this.#context = context;
    this.#timers = timers;
  }

  /**
   * Whether the coordinator is asked about transactional batches of this version. `transaction.partition.verification.enable=false` turns
   * off checks only: a batch that adds its partition to the transaction must do so, or its transaction would never end there.
   */
  concerns(produceVersion: number | undefined): boolean {
    return addsPartitions(produceVersion) || this.#context.config.boolean(ENABLE);
  }

  /** Returns the time until which a transaction that cannot begin yet is verified again. */
  retryDeadlineMs(): number {
    const { config, clock } = this.#context;
    return clock.monotonicMs() + Math.min(config.number(RETRY_MAX), config.number("request.timeout.ms"));
  }

  /** Resolves when it is time to ask again, with false if it is too late for that. */
  async pause(untilMs: number): Promise<boolean> {
    const { config, clock } = this.#context;
    if (clock.monotonicMs() >= untilMs) return false;
    await new Promise<void>((resolve) => this.#timers.after(config.number(RETRY_BACKOFF), resolve));
    return true;
  }

  /** Resolves with NONE if the transaction is open and includes the partition, and notes the coordinator's part in `timed`. Never rejects. */
  ask(
    transaction: VerifiedTransaction,
    partition: TopicPartitionRef,
    timed: TimedVerification,
  ): Promise<KafkaErrorCode> {
    const { transactionalId, producerId, producerEpoch, add } = transaction;
    const key = `${producerId} ${producerEpoch} ${add} ${transactionalId}`;
    let request = this.#forming.get(key);
    if (!request) {
      request = { transaction, asked: [] };
      this.#forming.set(key, request);
      queueMicrotask(() => {
        const { asked } = this.#forming.get(key)!;
        this.#forming.delete(key);
        void this.#send({ transaction, asked });
      });
    }
    const { asked } = request;
    return new Promise((answer) => asked.push({ partition, timed, answer }));
  }

  async #send({ transaction, asked }: VerificationRequest): Promise<void> {
    const partitions = asked.map(({ partition }) => partition);
    const ownerId = this.#ownerOf(transaction.transactionalId);
    for (const { timed } of asked) timed.coordinatorId = ownerId;
    const reply = await this.#verify(ownerId, transaction, partitions).catch(() => undefined);
    for (const { partition, timed, answer } of asked) {
      timed.phases = reply?.phases;
      const { topicId, partition: index } = partition;
      const found = reply?.partitions.find((one) => one.topicId === topicId && one.partition === index);
      answer((found?.errorCode ?? KafkaError.NETWORK_EXCEPTION) as KafkaErrorCode);
    }
  }

  async #verify(
    ownerId: NodeId,
    transaction: VerifiedTransaction,
    partitions: TopicPartitionRef[],
  ): Promise<VerifyTransactionReply> {
    const { nodeId, peers } = this.#context;
    if (ownerId < 0) {
      return { partitions: partitions.map((one) => ({ ...one, errorCode: KafkaError.COORDINATOR_NOT_AVAILABLE })) };
    }
    const call = { traceparent: "", deadlineMs: CALL_TIMEOUT_MS, callerNodeId: nodeId };
    return peers.coordinator(ownerId).verifyTransaction({ ...transaction, partitions }, call);
  }

  #ownerOf(transactionalId: string): number {
    const { image } = this.#context.observer;
    const topic = image.topicsByName.get(TRANSACTION_STATE_TOPIC);
    if (!topic || topic.partitions.length === 0) return -1;
    return image.shardOwner(topic.id, shardOf(transactionalId, topic.partitions.length))?.ownerId ?? -1;
  }
}

/**
 * The error that a producer gets for a failed verification. Older clients do not retry after a coordinator's errors;
 * NOT_ENOUGH_REPLICAS makes all clients retry, without a metadata update.
 * Source: ReplicaManager.handleProduceAppend, AddPartitionsToTxnManager.
 */
export function errorForProducer(error: KafkaErrorCode, produceVersion: number | undefined): KafkaErrorCode {
  switch (error) {
    case KafkaError.PRODUCER_FENCED:
      return KafkaError.INVALID_PRODUCER_EPOCH;
    case KafkaError.INVALID_TXN_STATE:
    case KafkaError.TRANSACTION_ABORTABLE:
      return (produceVersion ?? 0) >= ABORTABLE_SINCE ? KafkaError.TRANSACTION_ABORTABLE : KafkaError.INVALID_TXN_STATE;
    case KafkaError.CONCURRENT_TRANSACTIONS:
      return addsPartitions(produceVersion) ? error : KafkaError.NOT_ENOUGH_REPLICAS;
    case KafkaError.NETWORK_EXCEPTION:
    case KafkaError.REQUEST_TIMED_OUT:
    case KafkaError.COORDINATOR_LOAD_IN_PROGRESS:
    case KafkaError.COORDINATOR_NOT_AVAILABLE:
    case KafkaError.NOT_COORDINATOR:
      return KafkaError.NOT_ENOUGH_REPLICAS;
    default:
      return error;
  }
}
