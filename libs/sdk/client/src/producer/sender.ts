// Sends batches from the accumulator to the leaders of their partitions and handles the responses.
// A batch: waiting → in flight → acknowledged | waiting again (same bytes, same sequence number) | split | failed.
import { KafkaError, timerMs } from "@moldau/base";
import { compress, CompressionError } from "@moldau/compression";
import type { ProduceResponse, ProduceResponsePartitionProduceResponse } from "@moldau/protocol";
import { buildBatch, Codec } from "@moldau/record-batch";
import type { ConnectionHooks, ProducerHooks } from "../api";
import { calls } from "../calls";
import { check, isClientError, KafkaClientError, refused } from "../client-error";
import { ANSWER_SLACK_MS, type Cluster } from "../cluster";
import { LeaderRefresh } from "../leader-refresh";
import { backoffAfter, retryPauseMs } from "../retry";
import { partitionName, type TopicPartition } from "../topic-partition";
import {
  type Accumulator,
  type Batch,
  type PartitionQueue,
  countOf,
  givenOf,
  packedOf,
  recordsOf,
  type ProducerIdentity,
  sequenceAfter,
} from "./accumulator";
import { BatchMemory } from "./batch-memory";
import type { SendCall } from "./pending-record";
import { blameRecords } from "./rejected-batch";

/** The part of `Cluster` that the sender needs. */
export type ProduceCluster = Pick<
  Cluster,
  | "timeoutMs"
  | "signal"
  | "events"
  | "topic"
  | "followHint"
  | "metadata"
  | "call"
  | "callAny"
  | "callWithoutAnswer"
  | "retry"
>;

export interface SenderOptions {
  acks: -1 | 0 | 1;
  codec: number;
  idempotent: boolean;
  transaction?: SenderTransaction;
  hooks?: ProducerHooks;
  mayRetry?: ConnectionHooks["mayRetry"];
}

/** The transaction that all records belong to. */
export interface SenderTransaction {
  readonly transactionalId: string;
  /** Leaders add partitions to the transaction themselves (KIP-890). */
  readonly isV2: boolean;
  /** Producer id and epoch of new batches; undefined while nothing may be sent. */
  readonly identity: ProducerIdentity | undefined;
  /** The error with which all unsent records fail, once the transaction has failed or is being aborted. */
  readonly terminalError: Error | undefined;
  /** Whether records may be sent to this partition; if not yet, the sender is woken later. */
  mayProduce(at: TopicPartition): boolean;
  /** A record has failed. `inDoubt`: it may be in the log nevertheless. */
  recordFailed(error: Error, inDoubt?: boolean): void;
}

/** Limit for the batches in one request; a single larger batch is sent alone. */
const REQUEST_BYTES_MAX = 1024 * 1024;
/** How long a leader may wait for its followers before the batch is sent again. */
const REPEAT_MS = 8_000;
/** In-flight requests per node, each for different partitions. */
const REQUESTS_MAX = 5;

/**
 * The broker and this producer disagree about its state: continue with a new producer id. Raising the epoch (KIP-360) would need
 * all partitions to be idle first.
 */
const identityLost: readonly number[] = [
  KafkaError.OUT_OF_ORDER_SEQUENCE_NUMBER,
  KafkaError.UNKNOWN_PRODUCER_ID,
  KafkaError.INVALID_PRODUCER_EPOCH,
];
/** From this version of Produce on, leaders add partitions to a transaction (KIP-890). */
const TRANSACTIONS_V2_SINCE = 12;
const produceV1 = { ...calls.produce, max: Math.min(calls.produce.max, TRANSACTIONS_V2_SINCE - 1) };
const produceV2 = { ...calls.produce, min: TRANSACTIONS_V2_SINCE };
/** The markers of the previous transaction are still being written, which takes a moment. */
export const CONCURRENT_MS = 20;

/** After these errors, the batch may be in the log. */
const inDoubtErrors: readonly number[] = [
  KafkaError.NETWORK_EXCEPTION,
  KafkaError.REQUEST_TIMED_OUT,
  KafkaError.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
];

export class Sender {
  /** The program's check before each round of sending. If it returns an error, the waiting records fail with it. */
  objection: (() => Error | undefined) | undefined;
  private readonly requestsByNode = new Map<number, number>();
  private readonly memory = new BatchMemory();
  private identity: ProducerIdentity | undefined;
  private identifying = false;
  private nextIdentity = (): Promise<ProducerIdentity> => this.requestIdentity();
  private readonly refresh: LeaderRefresh;
  private leaderlessRounds = 0;
  private scheduled = false;
  private timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly cluster: ProduceCluster,
    private readonly accumulator: Accumulator,
    private readonly options: SenderOptions,
    /** Called when records have left the accumulator. */
    private readonly onRoom: () => void,
  ) {
    this.refresh = new LeaderRefresh(
      cluster,
      () => this.wake(),
      (topic, error) => {
        // The batches of a topic without metadata would otherwise wait until they expire.
        if (cluster.topic(topic) === undefined) this.failWaiting(error, topic);
      },
    );
  }

  /** Checks for batches to send, after the current event-loop iteration has added its records. */
  wake(): void {
    if (this.scheduled) return;
    this.scheduled = true;
    setImmediate(() => {
      this.scheduled = false;
      this.run();
    });
  }

  /** See `ProducerQueue.identifyWith`. */
  identifyWith(next: () => Promise<ProducerIdentity>, first?: ProducerIdentity): void {
    this.nextIdentity = next;
    this.identity = first;
  }

  /** Stops all timers; waiting records are rejected with `error`. What is in flight ends with its response, or with its connection. */
  stop(error: Error): void {
    clearTimeout(this.timer);
    this.failWaiting(error);
  }

  private run(): void {
    clearTimeout(this.timer);
    const nowMs = performance.now();
    const { transaction } = this.options;
    const reasonNotToSend = transaction?.terminalError ?? this.objection?.();
    if (reasonNotToSend !== undefined) this.failWaiting(reasonNotToSend);
    this.expire(nowMs);
    const { queues: ready, nextMs } = this.accumulator.ready(nowMs);
    if (nextMs < Infinity) this.timer = setTimeout(() => this.wake(), timerMs(Math.max(1, nextMs - nowMs)));
    const queues = transaction === undefined ? ready : ready.filter((queue) => transaction.mayProduce(queue));
    if (queues.length === 0) return;
    if (transaction !== undefined) this.identity = transaction.identity;
    else if (this.options.idempotent && this.identity === undefined) return this.identify();
    const leaderless = new Set<string>();
    const byLeader = Map.groupBy(queues, ({ topic, partition }) => {
      const leader = this.cluster.topic(topic)?.partitions[partition]?.leader ?? -1;
      if (leader < 0) leaderless.add(topic);
      return leader;
    });
    byLeader.delete(-1);
    if (leaderless.size === 0) this.leaderlessRounds = 0;
    else if (this.refresh.ofLeaderless(leaderless, retryPauseMs(this.leaderlessRounds))) this.leaderlessRounds++;
    for (const [nodeId, list] of byLeader) this.dispatch(nodeId, list);
  }

  private dispatch(nodeId: number, queues: PartitionQueue[]): void {
    const requestsMax = this.options.hooks?.requestsMax ?? REQUESTS_MAX;
    let next = 0;
    while (next < queues.length && (this.requestsByNode.get(nodeId) ?? 0) < requestsMax) {
      const chosen: PartitionQueue[] = [];
      let bytes = 0;
      while (next < queues.length) {
        const size = queues[next]!.batches[0]!.bytes;
        if (chosen.length > 0 && bytes + size > REQUEST_BYTES_MAX) break;
        bytes += size;
        chosen.push(queues[next++]!);
      }
      void this.produce(nodeId, chosen);
    }
  }

  /** Sends the first batch of each queue in one request. Never rejects. */
  private async produce(nodeId: number, queues: readonly PartitionQueue[]): Promise<void> {
    this.requestsByNode.set(nodeId, (this.requestsByNode.get(nodeId) ?? 0) + 1);
    for (const queue of queues) queue.inFlight = true;
    try {
      await this.exchange(
        nodeId,
        queues.filter((queue) => this.encode(queue)),
      );
    } finally {
      this.requestsByNode.set(nodeId, this.requestsByNode.get(nodeId)! - 1);
      for (const queue of queues) queue.inFlight = false;
      this.onRoom();
      this.wake();
    }
  }

  private async exchange(nodeId: number, queues: readonly PartitionQueue[]): Promise<void> {
    if (queues.length === 0) return;
    const { acks, transaction, hooks } = this.options;
    // A repeated batch is not written twice, so an idempotent producer need not wait long for a response that may have been lost.
    const longestMs = this.options.idempotent ? REPEAT_MS : Infinity;
    let timeoutMs = Math.min(longestMs, Math.max(1000, this.cluster.timeoutMs / 2));
    for (const queue of queues) timeoutMs = Math.min(timeoutMs, this.settingsOf(queue)?.replicationMsMax ?? Infinity);
    const topicData = [...Map.groupBy(queues, ({ topic }) => topic)].map(([name, list]) => ({
      name,
      topicId: this.cluster.topic(name)?.topicId,
      partitionData: list.map(({ partition, batches }) => ({ index: partition, records: batches[0]!.encoded!.bytes })),
    }));
    const request = { transactionalId: transaction?.transactionalId ?? null, acks, timeoutMs, topicData };
    const transactionalCall = transaction?.isV2 ? produceV2 : produceV1;
    const call = transaction === undefined ? calls.produce : transactionalCall;
    const unanswered = new Set(queues);
    const epochs = queues.map((queue) => this.leaderEpochOf(queue));
    // The sender serves many callers: the trace is that of the records, not of the call that woke it.
    const traceparent = queues
      .map(({ batches }) => batches[0]!.records.find((record) => record.traceparent !== undefined)?.traceparent)
      .find((context) => context !== undefined);
    try {
      if (acks === 0) {
        await this.cluster.callWithoutAnswer(nodeId, calls.produce, request, traceparent);
        for (const queue of queues) {
          unanswered.delete(queue);
          this.acknowledge(queue, -1);
        }
        return;
      }
      const options = {
        timeoutMs: timeoutMs + ANSWER_SLACK_MS,
        traceparent,
        asLeader: { partitions: queues, waitMs: 0 },
      };
      const response = await this.cluster.call(nodeId, call, request, options);
      const answers = answersOf(response);
      for (const [i, queue] of queues.entries()) {
        const answer = this.answerFor(queue, answers);
        unanswered.delete(queue);
        if (answer.errorCode !== 0) this.cluster.followHint(queue, answer.currentLeader, response.nodeEndpoints);
        hooks?.onResponse?.(answer);
        this.handleResponse(queue, answer, epochs[i]!);
      }
    } catch (error) {
      const failure = error instanceof Error ? error : new Error(String(error));
      for (const queue of unanswered) this.handleFailedAttempt(queue, failure);
    }
  }

  private settingsOf({ topic, batches }: PartitionQueue): SendCall | undefined {
    return batches[0]!.records[0]!.call ?? this.options.hooks?.settingsOf?.(topic);
  }

  private leaderEpochOf({ topic, partition }: TopicPartition): number {
    return this.cluster.topic(topic)?.partitions[partition]?.leaderEpoch ?? -1;
  }

  private answerFor(queue: PartitionQueue, answers: Answers): ProduceResponsePartitionProduceResponse {
    const topic = answers.get(queue.topic) ?? answers.get(`#${this.cluster.topic(queue.topic)?.topicId}`);
    const answer = topic?.get(queue.partition);
    if (answer !== undefined) return answer;
    throw new KafkaClientError(`no response for ${partitionName(queue)}`, KafkaError.NETWORK_EXCEPTION);
  }

  /** `sentInEpoch`: the leader epoch that was known when the batch was sent. */
  private handleResponse(
    queue: PartitionQueue,
    answer: ProduceResponsePartitionProduceResponse,
    sentInEpoch: number,
  ): void {
    const { errorCode, baseOffset, errorMessage } = answer;
    if (errorCode === 0) return this.acknowledge(queue, baseOffset);
    // The broker recognized a repeated batch but no longer knows its offset: the batch is in the log.
    if (errorCode === KafkaError.DUPLICATE_SEQUENCE_NUMBER) return this.acknowledge(queue, -1);
    const errorOf = (why: string | null) => refused(`produce to ${partitionName(queue)}`, errorCode, why);
    const blame = blameRecords(queue.batches[0]!, answer);
    if (blame === undefined)
      return this.handleFailedAttempt(queue, errorOf(errorMessage), this.leaderEpochOf(queue) > sentInEpoch);
    for (const [record, why] of blame.failed) {
      const error = errorOf(why);
      this.options.transaction?.recordFailed(error);
      record.reject(error);
    }
    for (const [record, offset] of blame.duplicates ?? [])
      record.resolve({ partition: queue.partition, offset, isDuplicate: true });
    this.accumulator.replaceFirst(queue, blame.parts);
  }

  /** Handles a failed attempt: retry, or fail the batch. A new leader is tried at once (KIP-951). */
  private handleFailedAttempt(queue: PartitionQueue, error: Error, hasNewLeader = false): void {
    const batch = queue.batches[0]!;
    const code = isClientError(error) ? error.code : KafkaError.UNKNOWN_SERVER_ERROR;
    if (inDoubtErrors.includes(code)) batch.inDoubt = true;
    const { idempotent, transaction } = this.options;
    // Within a transaction the producer id cannot be replaced: the transaction is aborted, and its coordinator issues a new one.
    const isIdentityLost = idempotent && transaction === undefined && identityLost.includes(code);
    if (isIdentityLost) this.forgetIdentity(batch);
    const nowMs = performance.now();
    const mayRetry = this.options.mayRetry?.({ retries: batch.attempts, elapsedMs: nowMs - batch.createdMs }) ?? true;
    const isTemporary = isClientError(error) && error.retriable && mayRetry;
    const isRetriable = isIdentityLost || isTemporary;
    const again = isRetriable && nowMs < batch.deadlineMs;
    if (!again || transaction?.terminalError !== undefined) return this.fail(queue, error);
    if (code === KafkaError.CONCURRENT_TRANSACTIONS) {
      queue.notBeforeMs = nowMs + Math.min(CONCURRENT_MS, retryPauseMs(batch.attempts++));
      return;
    }
    const pauseMs = hasNewLeader ? 0 : backoffAfter(code, batch.attempts);
    batch.attempts++;
    queue.notBeforeMs = nowMs + pauseMs;
    this.cluster.events.emit({ type: "retry", error, attempt: batch.attempts, pauseMs });
    if (!isIdentityLost) this.refresh.afterFailure(queue, !hasNewLeader && code === KafkaError.NETWORK_EXCEPTION);
  }

  private acknowledge(queue: PartitionQueue, baseOffset: number): void {
    const batch = this.accumulator.remove(queue);
    // The memory can be recycled, because each attempt has got a response or lost its connection. The memory of a failed batch
    // is not recycled, because a socket may still be sending it (CVE-2026-35554).
    if (givenOf(batch) || (batch.encoded!.codec === Codec.none && !packedOf(batch)))
      this.memory.giveBack(batch.encoded!.bytes);
    queue.nextSequence = sequenceAfter(queue.nextSequence, countOf(batch));
    batch.records.forEach((record, index) =>
      record.resolve({ partition: queue.partition, offset: baseOffset < 0 ? -1 : baseOffset + index }),
    );
  }

  private fail(queue: PartitionQueue, error: Error): void {
    const batch = this.accumulator.remove(queue);
    this.rejectAll(batch, error);
  }

  private rejectAll(batch: Batch, error: Error): void {
    const { transaction } = this.options;
    // The next batch must not reuse the sequence number of one that may be in the log: the broker would take it for a
    // duplicate. A new epoch or producer id avoids that.
    if (transaction !== undefined) transaction.recordFailed(error, batch.inDoubt);
    else if (batch.inDoubt) this.forgetIdentity(batch);
    for (const record of batch.records) record.reject(error);
  }

  /** Rejects the batches that wait to be sent, by default of all topics. Batches in flight get the outcome of their responses. */
  private failWaiting(error: Error, topic?: string): void {
    let hasRemoved = false;
    for (const queue of [...this.accumulator.waiting()]) {
      if (topic !== undefined && queue.topic !== topic) continue;
      for (const batch of this.accumulator.removeWaiting(queue)) {
        hasRemoved = true;
        this.rejectAll(batch, error);
      }
    }
    if (hasRemoved) this.onRoom();
  }

  /**
   * Rejects the records whose deadline has passed. A batch in flight stays until its response, since the next one needs its
   * sequence number.
   */
  private expire(nowMs: number): void {
    const error = (queue: PartitionQueue): KafkaClientError => {
      const what = `produce to ${partitionName(queue)}: not acknowledged within ${this.cluster.timeoutMs} ms`;
      return new KafkaClientError(what, KafkaError.REQUEST_TIMED_OUT);
    };
    let hasRemoved = false;
    for (const queue of [...this.accumulator.waiting()]) {
      const first = queue.batches[0]!;
      if (queue.inFlight && !first.isExpired && nowMs >= first.deadlineMs) {
        first.isExpired = true;
        this.options.transaction?.recordFailed(error(queue), true);
        for (const record of first.records) record.reject(error(queue));
      }
      for (const batch of this.accumulator.removeWaiting(queue, nowMs)) {
        hasRemoved = true;
        this.rejectAll(batch, error(queue));
      }
    }
    if (hasRemoved) this.onRoom();
  }

  /** Encodes the first batch unless that is done; false if it cannot be encoded and has failed. */
  private encode(queue: PartitionQueue): boolean {
    const batch = queue.batches[0]!;
    batch.sealed = true;
    if (batch.encoded !== undefined) return true;
    const identity = this.identity;
    if (queue.identity !== identity) {
      queue.identity = identity;
      queue.nextSequence = 0;
    }
    try {
      const baseSequence = identity === undefined ? -1 : queue.nextSequence;
      const { codec } = this.settingsOf(queue) ?? this.options;
      const transactional = this.options.transaction !== undefined;
      const allocate = codec === Codec.none ? this.memory.take : undefined;
      const fields = { codec, compress, allocate, transactional, baseSequence, ...identity };
      const bytes =
        packedOf(batch)?.encode(fields) ??
        givenOf(batch)?.copyFor(fields, this.memory) ??
        buildBatch({ records: recordsOf(batch).map(({ draft }) => draft), ...fields });
      batch.encoded = { bytes, identity, baseSequence, codec };
      return true;
    } catch (error) {
      const failure =
        error instanceof CompressionError ? new KafkaClientError(error.message, error.code, { cause: error }) : error;
      this.fail(queue, failure instanceof Error ? failure : new Error(String(failure)));
      return false;
    }
  }

  /**
   * Discards the producer id with which this batch was encoded, so that a new one is requested and the batch is encoded
   * again.
   */
  private forgetIdentity(batch: Batch): void {
    if (batch.encoded !== undefined && batch.encoded.identity === this.identity) this.identity = undefined;
    batch.encoded = undefined;
  }

  private requestIdentity(): Promise<ProducerIdentity> {
    const request = { transactionalId: null, transactionTimeoutMs: 60_000 };
    return this.cluster.retry(async () => {
      const { errorCode, producerId, producerEpoch } = await this.cluster.callAny(calls.initProducerId, request);
      // The error names the cluster, although Write on any topic is enough (KIP-679).
      const isDenied = errorCode === KafkaError.CLUSTER_AUTHORIZATION_FAILED;
      check(`a producer id${isDenied ? ", which needs Write on a topic" : ""}`, errorCode);
      return { producerId, producerEpoch };
    });
  }

  /** Requests a producer id; waiting batches fail if the request fails. */
  private identify(): void {
    if (this.identifying) return;
    this.identifying = true;
    const { nextIdentity } = this;
    nextIdentity()
      .then((identity) => {
        if (nextIdentity === this.nextIdentity) this.identity = identity;
      })
      .catch((error: Error) => {
        for (const queue of [...this.accumulator.waiting()]) {
          while (!queue.inFlight && queue.batches.length > 0) this.fail(queue, error);
        }
        this.onRoom();
      })
      .finally(() => {
        this.identifying = false;
        this.wake();
      });
  }
}

/** The responses, by topic name, or by `#` and the topic id in versions without names, and then by partition. */
type Answers = ReadonlyMap<string, ReadonlyMap<number, ProduceResponsePartitionProduceResponse>>;

function answersOf({ responses }: ProduceResponse): Answers {
  return new Map(
    responses.map(({ name, topicId, partitionResponses }) => [
      name || `#${topicId}`,
      new Map(partitionResponses.map((answer) => [answer.index, answer])),
    ]),
  );
}
