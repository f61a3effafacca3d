// Keeps one fetch request open at every leader while there is room for the responses. No fetch sessions (KIP-227): they save request
// bytes for consumers of thousands of partitions, and this client is meant for few. Each new leader first confirms that it has the
// records that were fetched (KIP-320).
import { KafkaError, timerMs, ZERO_UUID } from "@moldau/base";
import { CompressionError } from "@moldau/compression";
import { callTag, type FetchResponse, type FetchResponsePartitionData, type TaggedField } from "@moldau/protocol";
import type { ConsumerOptions, FetchHooks, IncomingRecord, LogTruncation } from "../api";
import { calls } from "../calls";
import { check, isClientError, KafkaClientError, refused } from "../client-error";
import { ANSWER_SLACK_MS, type Cluster } from "../cluster";
import { LeaderRefresh } from "../leader-refresh";
import { backoffAfter, retryPauseMs } from "../retry";
import { partitionName } from "../topic-partition";
import { type AssignedPartition, dropFetched, rewind, UNREAD } from "./assigned-partition";
import { findEpochEnds, type FoundEpochEnd } from "./epoch-ends";
import { bytesShare, type Demand, PARTITION_BYTES_MAX, RoundRobin } from "./fair-share";
import { FetchedRecords } from "./fetched-records";
import { describeTruncation } from "./truncation";

/** The part of `Cluster` that the fetcher needs. */
export type FetchCluster = Pick<Cluster, "signal" | "events" | "topic" | "followHint" | "metadata" | "call">;

export interface FetcherOptions extends FetchHooks, Pick<ConsumerOptions, "onTruncated" | "isInspection"> {
  maxWaitMs: number;
  /** Limit of one response, and of all buffered records: above it no more is fetched. */
  fetchBytesMax: number;
  readCommitted: boolean;
  /** Maximum decompressed size of a batch. */
  decompressedBytesMax?: number;
  /** The consumer's rack. Without one, the consumer fetches from the leaders. */
  rack?: string;
  /** The group's id, for traces. It is empty if the consumer has no group, and undefined if the group is unknown. */
  groupId?: string;
}

const MAX_WAIT_MS = 500;
const FETCH_BYTES_MAX = 16 * 1024 * 1024;

export function fetcherOptionsOf(options: ConsumerOptions): FetcherOptions {
  const { maxWaitMs = MAX_WAIT_MS, fetchBytesMax = FETCH_BYTES_MAX, decompressedBytesMax, rack } = options;
  return {
    maxWaitMs,
    fetchBytesMax,
    readCommitted: options.isolation !== "read_uncommitted",
    decompressedBytesMax,
    rack,
    groupId: options.groupId,
    isInspection: options.isInspection,
    onTruncated: options.onTruncated?.bind(options),
  };
}

/** Returns the tags that identify the reader for the traces of records. Kafka's Fetch request has no such field. */
function tagsOf({ groupId, isInspection }: FetcherOptions): TaggedField[] {
  if (isInspection) return [callTag("inspection", true)];
  return groupId === undefined ? [] : [callTag("consumerGroup", groupId)];
}

/** Shorter wait at the broker while partitions are left out because their buffer is full. */
const SHORT_WAIT_MS = 20;
/** For how long a replica in the same rack is read before the leader is asked again, as Java's client does. */
const PREFERRED_REPLICA_MS = 5 * 60_000;
/** No session: every request lists all partitions (KIP-227). */
const NO_SESSION_EPOCH = -1;

/** A partition as it was when a request was sent. */
interface RequestedPartition {
  partition: AssignedPartition;
  offset: number;
  leaderEpoch: number;
}

export class Fetcher {
  private partitions: AssignedPartition[] = [];
  /** Nodes with a request in flight. */
  private readonly busy = new Set<number>();
  private readonly refresh: LeaderRefresh;
  private timer: NodeJS.Timeout | undefined;
  private readonly roundRobin = new RoundRobin((partition, cause) => unreadable(partition, partition.position, cause));
  /** Counts the responses of partitions that had records. */
  private served = 0;
  private tags: TaggedField[] | undefined;

  constructor(
    private readonly cluster: FetchCluster,
    private readonly options: FetcherOptions,
    private readonly events: {
      /** There are new records, or an error. */
      onNews(): void;
      /** An error to throw from `poll`, and the partitions that it concerns. */
      onError(error: Error, partitions: readonly AssignedPartition[]): void;
      /** The offset is out of range. */
      onOutOfRange(partition: AssignedPartition): void;
      /** The topic was deleted and recreated, and the offset belongs to the deleted topic. */
      onOtherTopic(partition: AssignedPartition): void;
      /** Whether the program expects an error for a position beyond the log's end. */
      rejectsOutOfRange(): boolean;
      /** The position has gone back, because the log has lost records that were returned. */
      onRewound?(partition: AssignedPartition): void;
    },
  ) {
    this.refresh = new LeaderRefresh(
      cluster,
      () => this.pump(),
      (topic, error) => this.failLeaderless(topic, error),
    );
  }

  /** Replaces the set of partitions; responses for other partitions are dropped. */
  assign(partitions: readonly AssignedPartition[]): void {
    this.partitions = [...partitions];
    this.pump();
  }

  stop(): void {
    this.partitions = [];
    clearTimeout(this.timer);
  }

  /** Returns fetched records, from all partitions alike. Throws for unreadable data unless there are records before it. */
  take(demand: Demand): IncomingRecord[] {
    const records = this.roundRobin.take(this.partitions, demand);
    this.pump();
    return records;
  }

  /**
   * Sends a fetch to every node that has none in flight. It omits partitions that are paused, backing off or have a full
   * buffer, and those whose position is still being looked up (`start` is set).
   */
  pump(): void {
    clearTimeout(this.timer);
    if (this.cluster.signal.aborted) return;
    const nowMs = performance.now();
    let nextDueMs = Infinity;
    if (!this.makeRoom()) return;
    const share = bytesShare(this.partitions, this.options.fetchBytesMax, this.options.partitionBytesMax);
    const leaderless = new Set<string>();
    const wanted = this.partitions.filter((partition) => {
      if (partition.start !== undefined || partition.fetching || partition.isPaused) return false;
      if (partition.notBeforeMs > nowMs) {
        nextDueMs = Math.min(nextDueMs, partition.notBeforeMs);
        return false;
      }
      if (this.isAnotherTopic(partition)) {
        this.events.onOtherTopic(partition);
        return false;
      }
      // Only the leader can validate a position.
      if (this.epochToValidate(partition) !== undefined) partition.nearReplica = -1;
      if (this.sourceOf(partition) >= 0) return true;
      leaderless.add(partition.topic);
      return false;
    });
    for (const [nodeId, list] of Map.groupBy(wanted, (partition) => this.sourceOf(partition))) {
      if (this.busy.has(nodeId)) continue;
      const unvalidated = list.filter((partition) => this.epochToValidate(partition) !== undefined);
      if (unvalidated.length > 0) {
        void this.occupy(nodeId, unvalidated, () => this.validate(nodeId, unvalidated));
        continue;
      }
      const room = list.filter(({ bufferedBytes }) => bufferedBytes < share);
      const omitsFull = room.length < list.length;
      if (room.length > 0) void this.occupy(nodeId, room, () => this.fetch(nodeId, room, { share, omitsFull }));
    }
    if (leaderless.size > 0) this.refresh.ofLeaderless(leaderless, retryPauseMs(1));
    if (nextDueMs < Infinity) this.timer = setTimeout(() => this.pump(), timerMs(nextDueMs - nowMs + 1));
  }

  /** A partition without a leader sends no fetch request, whose response would report the error. */
  private failLeaderless(topic: string, error: KafkaClientError): void {
    const failed = this.partitions.filter(
      (each) => each.topic === topic && each.start === undefined && !each.isPaused && this.sourceOf(each) < 0,
    );
    for (const partition of failed) this.backOff(partition, error.code);
    if (failed.length > 0) this.events.onError(error, failed);
  }

  /** Whether more may be fetched. Paused partitions give up their records rather than block the others. */
  private makeRoom(): boolean {
    let bytes = 0;
    for (const { bufferedBytes } of this.partitions) bytes += bufferedBytes;
    for (const partition of this.partitions) {
      if (bytes < this.options.fetchBytesMax) break;
      if (!partition.isPaused || partition.start !== undefined) continue;
      bytes -= partition.bufferedBytes;
      dropFetched(partition);
    }
    return bytes < this.options.fetchBytesMax;
  }

  /** Whether the topic was deleted and another one has its name now. */
  private isAnotherTopic(partition: AssignedPartition): boolean {
    const topicId = this.cluster.topic(partition.topic)?.topicId ?? ZERO_UUID;
    if (topicId === ZERO_UUID || topicId === partition.topicId) return false;
    const isAnother = partition.topicId !== UNREAD;
    partition.topicId = topicId;
    return isAnother;
  }

  /** The node to read from: a replica in this consumer's rack if the leader has named one, else the leader. */
  private sourceOf({ topic, partition, nearReplica, nearUntilMs }: AssignedPartition): number {
    if (nearReplica >= 0 && performance.now() < nearUntilMs) return nearReplica;
    return this.cluster.topic(topic)?.partitions[partition]?.leader ?? -1;
  }

  /** Runs a request, and marks the node and the partitions as busy meanwhile. Never rejects. */
  private async occupy(
    nodeId: number,
    partitions: readonly AssignedPartition[],
    request: () => Promise<void>,
  ): Promise<void> {
    this.busy.add(nodeId);
    for (const partition of partitions) partition.fetching = true;
    try {
      await request();
    } catch (error) {
      if (!this.cluster.signal.aborted) {
        const failure = error instanceof Error ? error : new Error(String(error));
        const code = isClientError(failure) ? failure.code : undefined;
        for (const partition of partitions) this.backOff(partition, code);
        if (isClientError(failure) && failure.retriable) this.retry(partitions, failure);
        else this.events.onError(failure, partitions);
      }
    } finally {
      this.busy.delete(nodeId);
      for (const partition of partitions) partition.fetching = false;
      this.events.onNews();
      this.pump();
    }
  }

  private async fetch(
    nodeId: number,
    partitions: readonly AssignedPartition[],
    { share, omitsFull }: { share: number; omitsFull: boolean },
  ): Promise<void> {
    const { maxWaitMs, fetchBytesMax, readCommitted } = this.options;
    const { fetchBytesMin = 1, partitionBytesMax = PARTITION_BYTES_MAX } = this.options;
    const waitMs = omitsFull ? Math.min(SHORT_WAIT_MS, maxWaitMs) : maxWaitMs;
    // A broker fills its response in this order, and only the first partition may exceed the limits (KIP-74).
    const inTurn = partitions.toSorted((a, b) => a.servedAt - b.servedAt);
    const asked = partitions.map((partition) => this.requested(partition));
    const onFetched = this.options.onFetch?.(nodeId);
    const response = await this.cluster.call(
      nodeId,
      calls.fetch,
      {
        maxWaitMs: waitMs,
        minBytes: fetchBytesMin,
        maxBytes: fetchBytesMax,
        isolationLevel: readCommitted ? 1 : 0,
        rackId: this.options.rack,
        sessionEpoch: NO_SESSION_EPOCH,
        unknownTags: (this.tags ??= tagsOf(this.options)),
        topics: [...Map.groupBy(inTurn, ({ topic }) => topic)].map(([topic, list]) => ({
          topic,
          topicId: this.cluster.topic(topic)?.topicId,
          partitions: list.map((one) => ({
            partition: one.partition,
            fetchOffset: one.fetchOffset,
            currentLeaderEpoch: this.leaderEpochOf(one),
            partitionMaxBytes: Math.min(Math.max(share, one.batchBytes), partitionBytesMax, fetchBytesMax),
          })),
        })),
      },
      { lane: "fetch", timeoutMs: waitMs + 2 * ANSWER_SLACK_MS, asLeader: { partitions, waitMs } },
    );
    check(`fetch from node ${nodeId}`, response.errorCode);
    for (const one of asked) this.handleResponse(one, response);
    onFetched?.();
  }

  private leaderEpochOf({ topic, partition }: AssignedPartition): number {
    return this.cluster.topic(topic)?.partitions[partition]?.leaderEpoch ?? -1;
  }

  private epochToValidate(partition: AssignedPartition): number | undefined {
    return partition.epochs.epochToValidate(this.leaderEpochOf(partition));
  }

  /** Asks the leader whether it has the records that were fetched. */
  private async validate(nodeId: number, partitions: readonly AssignedPartition[]): Promise<void> {
    const asked = partitions.map((partition) => this.requested(partition));
    const wanted = partitions.map((each) => {
      const { topic, partition } = each;
      return {
        topic,
        partition,
        currentLeaderEpoch: this.leaderEpochOf(each),
        leaderEpoch: this.epochToValidate(each)!,
      };
    });
    const ends = await findEpochEnds(this.cluster, nodeId, wanted, "fetch");
    // The leader's own epoch ends where its log does.
    const isTruncated = partitions.some(({ epochs }, i) => epochs.divergingOffset(ends[i]!) !== undefined);
    const latest = wanted.map((each) => ({ ...each, leaderEpoch: each.currentLeaderEpoch }));
    const logEnds = isTruncated ? await findEpochEnds(this.cluster, nodeId, latest, "fetch") : ends;
    asked.forEach((one, i) => {
      const { partition } = one;
      if (this.isOutdated(one) || this.epochToValidate(partition) !== wanted[i]!.leaderEpoch) return;
      const errorCode = ends[i]!.errorCode || logEnds[i]!.errorCode;
      if (errorCode !== 0) this.handleError(partition, errorCode, false);
      else this.handleEpochEnd(one, ends[i]!, logEnds[i]!.endOffset);
    });
  }

  /**
   * Applies the leader's response to OffsetForLeaderEpoch. If the log has lost records that the program has already
   * received, the truncation is reported, and the position goes back to the first offset that differs.
   */
  private handleEpochEnd(asked: RequestedPartition, end: FoundEpochEnd, logEndOffset: number): void {
    const { partition, leaderEpoch } = asked;
    const { topic, partition: index, position: offset, from, epochs } = partition;
    const divergingOffset = epochs.divergingOffset(end);
    if (divergingOffset === undefined || divergingOffset >= offset) {
      // The program has not seen any lost record, so a truncation only requires fetching again.
      if (epochs.validate(leaderEpoch, end) !== undefined) dropFetched(partition);
      return;
    }
    dropFetched(partition);
    if (!this.reportTruncation(partition, { topic, partition: index, offset, divergingOffset })) return;
    if (this.options.onTruncated === undefined && offset > logEndOffset && this.events.rejectsOutOfRange()) {
      epochs.startAt(offset, -1);
      return this.events.onOutOfRange(partition);
    }
    epochs.validate(leaderEpoch, end);
    rewind(partition, divergingOffset);
    partition.from = Math.min(from, divergingOffset);
    // The same offset would now be committed with another epoch.
    if (partition.committed > divergingOffset) partition.committed = -1;
    this.events.onRewound?.(partition);
  }

  /** Returns false if the program has rejected the truncation, or has chosen a position itself. */
  private reportTruncation(partition: AssignedPartition, truncation: LogTruncation): boolean {
    const { onTruncated } = this.options;
    const { buffered } = partition;
    this.cluster.events.emit({ type: "truncated", ...truncation });
    try {
      if (onTruncated === undefined) process.emitWarning(describeTruncation(truncation), "MoldauWarning");
      else onTruncated(truncation);
    } catch (error) {
      this.backOff(partition);
      this.events.onError(error instanceof Error ? error : new Error(String(error)), [partition]);
      return false;
    }
    // A seek replaces the buffer, even if it leaves the position as it is.
    return partition.buffered === buffered && partition.start === undefined && this.partitions.includes(partition);
  }

  private requested(partition: AssignedPartition): RequestedPartition {
    return { partition, offset: partition.fetchOffset, leaderEpoch: this.leaderEpochOf(partition) };
  }

  /** Whether the partition was revoked or repositioned since the request was sent, so that the response must be dropped. */
  private isOutdated({ partition, offset }: RequestedPartition): boolean {
    return !this.partitions.includes(partition) || partition.start !== undefined || partition.fetchOffset !== offset;
  }

  private handleResponse(asked: RequestedPartition, { responses, nodeEndpoints }: FetchResponse): void {
    if (this.isOutdated(asked)) return;
    const { partition, leaderEpoch } = asked;
    const topicId = this.cluster.topic(partition.topic)?.topicId;
    const topic = responses.find(({ topic: name, topicId: id }) =>
      name === "" ? id === topicId : name === partition.topic,
    );
    const data = topic?.partitions.find(({ partitionIndex }) => partitionIndex === partition.partition);
    if (data === undefined) return this.backOff(partition);
    if (data.errorCode !== 0) {
      this.cluster.followHint(partition, data.currentLeader, nodeEndpoints);
      return this.handleError(partition, data.errorCode, this.leaderEpochOf(partition) > leaderEpoch);
    }
    try {
      this.bufferRecords(partition, data);
    } catch (error) {
      this.backOff(partition);
      this.events.onError(unreadable(partition, partition.fetchOffset, error), [partition]);
    }
  }

  private bufferRecords(partition: AssignedPartition, data: FetchResponsePartitionData): void {
    partition.failures = 0;
    if (data.preferredReadReplica >= 0) {
      partition.nearReplica = data.preferredReadReplica;
      partition.nearUntilMs = performance.now() + PREFERRED_REPLICA_MS;
    }
    const { readCommitted, decompressedBytesMax } = this.options;
    partition.highWatermark = readCommitted && data.lastStableOffset >= 0 ? data.lastStableOffset : data.highWatermark;
    const { records } = data;
    if (records === null || records.length === 0) {
      // The next batch may be larger than the partition's share.
      if (partition.fetchOffset < partition.highWatermark) partition.batchBytes = PARTITION_BYTES_MAX;
      return;
    }
    const { topic, partition: index, fetchOffset } = partition;
    const aborted = readCommitted ? data.abortedTransactions : null;
    const fetched = new FetchedRecords({
      topic,
      partition: index,
      bytes: records,
      fromOffset: fetchOffset,
      aborted,
      decompressedBytesMax,
    });
    if (fetched.empty) {
      throw new Error(`${records.length} bytes without a complete batch`);
    }
    partition.servedAt = ++this.served;
    partition.batchBytes = fetched.largestBatchBytes;
    partition.buffered.push(fetched);
    partition.bufferedBytes += fetched.bytes;
    partition.fetchOffset = fetched.endOffset;
    fetched.addEpochsTo(partition.epochs);
  }

  private handleError(partition: AssignedPartition, errorCode: number, hasNewLeader: boolean): void {
    const wasFromFollower = partition.nearReplica >= 0;
    this.backOff(partition, errorCode);
    // A new leader is tried without a backoff (KIP-951).
    if (hasNewLeader) partition.notBeforeMs = 0;
    const isDamage = errorCode === KafkaError.CORRUPT_MESSAGE;
    const detail = isDamage ? "the stored records are missing or corrupt; the broker's log names the file" : undefined;
    const error = refused(`fetch ${partitionName(partition)} at ${partition.fetchOffset}`, errorCode, detail);
    if (errorCode === KafkaError.OFFSET_OUT_OF_RANGE && !wasFromFollower) {
      // Buffered records are returned first; then the next fetch fails again.
      if (partition.buffered.length === 0) this.events.onOutOfRange(partition);
    } else if (isDamage && !wasFromFollower) {
      // The code is retriable for producers only. Java's consumer throws it too.
      if (partition.buffered.length === 0) this.events.onError(error, [partition]);
    } else if (error.retriable || wasFromFollower) {
      this.retry([partition], error);
    } else {
      this.events.onError(error, [partition]);
    }
  }

  private backOff(partition: AssignedPartition, errorCode: number = KafkaError.UNKNOWN_SERVER_ERROR): void {
    // The follower may be lagging or offline, so the next fetch goes to the leader.
    partition.nearReplica = -1;
    partition.notBeforeMs = performance.now() + backoffAfter(errorCode, partition.failures++);
  }

  /** Emits one retry event for these partitions, and looks up their leaders during their backoff. */
  private retry(partitions: readonly AssignedPartition[], error: KafkaClientError): void {
    const { failures, notBeforeMs } = partitions[0]!;
    const pauseMs = Math.max(0, notBeforeMs - performance.now());
    this.cluster.events.emit({ type: "retry", error, attempt: failures, pauseMs });
    for (const partition of partitions)
      this.refresh.afterFailure(partition, error.code === KafkaError.NETWORK_EXCEPTION);
  }
}

export function unreadable(partition: AssignedPartition, offset: number, error: unknown): KafkaClientError {
  const why = error instanceof Error ? error.message : String(error);
  const what = `${partitionName(partition)} at offset ${offset}: ${why}`;
  if (error instanceof CompressionError && error.code === KafkaError.MESSAGE_TOO_LARGE) {
    const remedy = "raise the consumer option decompressedBytesMax to allow more";
    return new KafkaClientError(`${what}; ${remedy}`, error.code, { cause: error });
  }
  const code = error instanceof CompressionError ? error.code : KafkaError.CORRUPT_MESSAGE;
  return new KafkaClientError(what, code, { cause: error });
}
