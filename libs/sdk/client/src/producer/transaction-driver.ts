// Sends the requests of `TransactionCore` to the coordinators, one at a time.
import { assert, isRetriable, KafkaError } from "@moldau/base";
import { calls } from "../calls";
import { check, isClientError, KafkaClientError, refused } from "../client-error";
import type { Cluster } from "../cluster";
import { partitionName, type TopicPartition } from "../topic-partition";
import type { ProducerIdentity } from "./accumulator";
import { CONCURRENT_MS, type SenderTransaction } from "./sender";
import { type Operation, type TransactionRequest, TransactionCore } from "./transaction-core";
import { verdictOfAnswer } from "./transaction-verdict";

/** The InitProducerId version that takes the current epoch (KIP-360). */
const BUMPS_SINCE_VERSION = 3;
/** From this version on EndTxn raises the epoch, and offsets need not be announced (KIP-890). */
const END_V2_SINCE = 5;
const OFFSETS_V2_SINCE = 5;
/** From this version on, the broker checks that the committing member still belongs to the group (KIP-447). */
const MEMBER_SINCE_VERSION = 3;
const TRANSACTION_VERSION = "transaction.version";

export interface TransactionDriverOptions {
  transactionalId: string;
  transactionTimeoutMs: number;
}

export class TransactionDriver implements SenderTransaction {
  readonly core: TransactionCore;
  private pumping: Promise<void> | undefined;
  private supportsEpochBump = false;

  constructor(
    private readonly cluster: Cluster,
    private readonly options: TransactionDriverOptions,
    /** Called when records may be sent that had to wait, or when they must fail. */
    private readonly onNews: () => void,
  ) {
    this.core = new TransactionCore(options.transactionalId);
  }

  get transactionalId(): string {
    return this.options.transactionalId;
  }

  get isV2(): boolean {
    return this.core.isV2;
  }

  get identity(): ProducerIdentity | undefined {
    return this.core.identity;
  }

  get terminalError(): Error | undefined {
    return this.core.terminalError;
  }

  mayProduce(at: TopicPartition): boolean {
    const may = this.core.mayProduce(at);
    // The sender names all its partitions in this event-loop iteration; they are added in one request.
    if (!may) queueMicrotask(() => void this.pump());
    return may;
  }

  recordFailed(error: Error, inDoubt?: boolean): void {
    const before = this.core.terminalError;
    this.core.recordFailed(error, inDoubt);
    if (this.core.terminalError !== before) this.onNews();
  }

  /** Sends requests until the operation has ended; rejects with its error. */
  async drive(operation: Operation): Promise<void> {
    while (operation.outcome === undefined && (this.pumping !== undefined || this.core.next() !== undefined)) {
      await this.pump();
    }
    const { outcome } = operation;
    assert(outcome !== undefined, "a transaction's operation has ended when no request is left");
    if (outcome.error !== undefined) throw outcome.error;
  }

  /** Sends all pending requests. Never rejects. */
  private pump(): Promise<void> {
    this.pumping ??= this.sendPendingRequests().finally(() => {
      this.pumping = undefined;
      // A new request may have been added since the last check.
      if (this.core.next() !== undefined) void this.pump();
    });
    return this.pumping;
  }

  private async sendPendingRequests(): Promise<void> {
    for (let request = this.core.next(); request !== undefined; request = this.core.next()) {
      try {
        const producer = await this.send(request);
        this.core.setCapabilities({
          v2: this.cluster.featureLevel(TRANSACTION_VERSION) >= 2,
          bumps: this.supportsEpochBump,
        });
        this.core.answered(request, producer);
      } catch (error) {
        this.core.refused(request, asClientError(error));
      }
      this.onNews();
    }
  }

  private send(request: TransactionRequest): Promise<ProducerIdentity | undefined> {
    switch (request.kind) {
      case "initProducerId":
        return this.initProducerId(request);
      case "addPartitions":
        return this.addPartitions(request);
      case "addOffsets":
        return this.addOffsets(request);
      case "commitOffsets":
        return this.commitOffsets(request);
      case "endTxn":
        return this.endTxn(request);
    }
  }

  private initProducerId(request: TransactionRequest & { kind: "initProducerId" }): Promise<ProducerIdentity> {
    const { transactionalId, transactionTimeoutMs } = this.options;
    return this.withCoordinator(request, transactionalId, async (send) => {
      const answer = await send(calls.initProducerId, (version) => {
        this.supportsEpochBump = version >= BUMPS_SINCE_VERSION;
        return {
          transactionalId,
          transactionTimeoutMs,
          ...(request.producer ?? { producerId: -1, producerEpoch: -1 }),
        };
      });
      check(`InitProducerId of ${transactionalId}`, answer.errorCode);
      return { producerId: answer.producerId, producerEpoch: answer.producerEpoch };
    });
  }

  private addPartitions(request: TransactionRequest & { kind: "addPartitions" }): Promise<undefined> {
    const { transactionalId } = this.options;
    return this.withCoordinator(request, transactionalId, async (send) => {
      const answer = await send(calls.addPartitionsToTxn, {
        v3AndBelowTransactionalId: transactionalId,
        v3AndBelowProducerId: request.producer.producerId,
        v3AndBelowProducerEpoch: request.producer.producerEpoch,
        v3AndBelowTopics: [...Map.groupBy(request.partitions, ({ topic }) => topic)].map(([name, list]) => ({
          name,
          partitions: list.map(({ partition }) => partition),
        })),
      });
      throwWorst(
        answer.resultsByTopicV3AndBelow.flatMap(({ name: topic, resultsByPartition }) =>
          resultsByPartition.map(({ partitionIndex: partition, partitionErrorCode: code }) => ({
            what: `adding ${partitionName({ topic, partition })} to the transaction of ${transactionalId}`,
            code,
          })),
        ),
      );
      return undefined;
    });
  }

  private addOffsets(request: TransactionRequest & { kind: "addOffsets" }): Promise<undefined> {
    const { transactionalId } = this.options;
    return this.withCoordinator(request, transactionalId, async (send) => {
      const answer = await send(calls.addOffsetsToTxn, {
        transactionalId,
        ...request.producer,
        groupId: request.groupId,
      });
      check(`adding offsets of group ${request.groupId} to the transaction of ${transactionalId}`, answer.errorCode);
      return undefined;
    });
  }

  private commitOffsets(request: TransactionRequest & { kind: "commitOffsets" }): Promise<undefined> {
    const { transactionalId } = this.options;
    const { groupId, generationId = -1, memberId = "", groupInstanceId = null } = request.group;
    const isMember = generationId >= 0 || memberId !== "" || groupInstanceId !== null;
    const { txnOffsetCommit } = calls;
    const call = request.v2
      ? { ...txnOffsetCommit, min: OFFSETS_V2_SINCE }
      : {
          ...txnOffsetCommit,
          min: isMember ? MEMBER_SINCE_VERSION : 0,
          max: Math.min(txnOffsetCommit.max, OFFSETS_V2_SINCE - 1),
        };
    const topics = [...Map.groupBy(request.offsets, ({ topic }) => topic)].map(([name, list]) => ({
      name,
      partitions: list.map(({ partition, offset, leaderEpoch = -1, metadata = "" }) => ({
        partitionIndex: partition,
        committedOffset: offset,
        committedLeaderEpoch: leaderEpoch,
        committedMetadata: metadata,
      })),
    }));
    return this.withCoordinator(
      request,
      groupId,
      async (send) => {
        const answer = await send(call, (version) => ({
          transactionalId,
          groupId,
          ...request.producer,
          ...(version >= MEMBER_SINCE_VERSION ? { generationId, memberId, groupInstanceId } : {}),
          topics,
        }));
        throwWorst(
          answer.topics.flatMap(({ name: topic, partitions }) =>
            partitions.map(({ partitionIndex: partition, errorCode: code }) => ({
              what: `commit of group ${groupId} for ${partitionName({ topic, partition })} by ${transactionalId}`,
              code,
            })),
          ),
        );
        return undefined;
      },
      "group",
    );
  }

  private endTxn(request: TransactionRequest & { kind: "endTxn" }): Promise<ProducerIdentity | undefined> {
    const { transactionalId } = this.options;
    const { endTxn } = calls;
    const call = request.v2
      ? { ...endTxn, min: END_V2_SINCE }
      : { ...endTxn, max: Math.min(endTxn.max, END_V2_SINCE - 1) };
    return this.withCoordinator(request, transactionalId, async (send) => {
      const answer = await send(call, { transactionalId, ...request.producer, committed: request.commit });
      check(`${request.commit ? "commit" : "abort"} of the transaction of ${transactionalId}`, answer.errorCode);
      if (answer.producerId === -1) return undefined;
      return { producerId: answer.producerId, producerEpoch: answer.producerEpoch };
    });
  }

  private withCoordinator<T>(
    request: TransactionRequest,
    id: string,
    work: Parameters<typeof this.cluster.withCoordinator<T>>[1],
    of: "transaction" | "group" = "transaction",
  ): Promise<T> {
    return this.cluster.withCoordinator(id, work, {
      of,
      again: (error) => verdictOfAnswer(request.kind, error.code) === "retry" && this.core.wants(request),
      pauseMs: (error) => (error.code === KafkaError.CONCURRENT_TRANSACTIONS ? CONCURRENT_MS : undefined),
    });
  }
}

/** Throws if any partition has an error. A non-retriable error takes precedence, and OPERATION_NOT_ATTEMPTED comes last. */
function throwWorst(results: readonly { what: string; code: number }[]): void {
  const failures = results.filter(({ code }) => code !== KafkaError.NONE);
  const attempted = failures.filter(({ code }) => code !== KafkaError.OPERATION_NOT_ATTEMPTED);
  const worst = attempted.find(({ code }) => !isRetriable(code)) ?? attempted[0] ?? failures[0];
  if (worst !== undefined) throw refused(worst.what, worst.code);
}

function asClientError(error: unknown): KafkaClientError {
  if (isClientError(error)) return error;
  const what = error instanceof Error ? error.message : String(error);
  return new KafkaClientError(what, KafkaError.UNKNOWN_SERVER_ERROR, { cause: error });
}
