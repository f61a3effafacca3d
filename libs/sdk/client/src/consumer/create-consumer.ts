// The consumer. It combines a group membership, which decides the partitions, with a `Fetcher`, which buffers their records.
// The program reads them with `poll`, or with a "loop" (`each` or `for await`), which a `Delivery` serves and commits for.
import { fieldsOf, KafkaError } from "@moldau/base";
import { withinOrThrow } from "@moldau/timers";
import type {
  ClientMetric,
  Consumer,
  ConsumerGroupMetadata,
  ConsumerOptions,
  CreateConsumer,
  EachOptions,
  Handler,
  IncomingRecord,
  OffsetToCommit,
  PatientHandler,
  SeekTarget,
} from "../api";
import { trailingOptionsError } from "../check-options";
import { closedError, isClientError, KafkaClientError } from "../client-error";
import { Cluster } from "../cluster";
import { CONSUMER_OPTIONS, readOptions } from "../options";
import { partitionName, type TopicPartition } from "../topic-partition";
import { readOffsets, readPartition } from "../read-offsets";
import { timedOut } from "../retry";
import { tracePoll } from "../spans";
import { type AssignedPartition, assignedPartition, rewind, seek } from "./assigned-partition";
import { checkPartitions } from "./check-partitions";
import { commitOffsets } from "./commit-offsets";
import { onCommitRequest } from "../handling/commit-requests";
import { Delivery, type DeliveryOptions } from "../handling/delivery";
import { handleEach } from "../handling/handle-each";
import { looping } from "../handling/looping";
import type { Demand } from "./fair-share";
import { Fetcher, fetcherOptionsOf } from "./fetcher";
import type { GroupSubscription } from "./consumer-member";
import { KnownPartitions } from "./known-partitions";
import {
  COMMIT_EVERY_MS,
  readEachOptions,
  readFromBeginning,
  readPartitions,
  readPollRecords,
  readPollTime,
  readAssignedStart,
  readStart,
  readSubscription,
} from "./read-arguments";
import type { GroupMembership, MembershipEvents } from "./group-membership";
import { membershipOf } from "./membership-of";
import { describeOffsetReset } from "./offset-reset";
import { findPositions, type PositionRules } from "./positions";
import { TopicWatch } from "./topic-watch";
import { Waker } from "./waker";
import type { OffsetAt, Work } from "../handling/work-order";

const LAG_EVERY_MS = 10_000;
const QUEUED_ERRORS_MAX = 8;

/** Creates a consumer. Only one `poll` may run at a time. */
export const createConsumer: CreateConsumer = (options): Consumer =>
  new PollingConsumer(readOptions("createConsumer", options, { names: CONSUMER_OPTIONS }));

class PollingConsumer implements Consumer {
  private readonly cluster: Cluster;
  private readonly fetcher: Fetcher;
  private readonly rules: PositionRules;
  private membership: GroupMembership | undefined;
  private subscription: GroupSubscription | undefined;
  private watch: TopicWatch | undefined;
  private partitions: AssignedPartition[] = [];
  private readonly knownPartitions: KnownPartitions;
  private positionLookup: Promise<void> | undefined;
  private readonly errors: Error[] = [];
  private readonly waker = new Waker();
  private polling = false;
  private consumed = 0;
  /** The result of `close`, from its first call on. A loop may still finish its records and commit. */
  private closed: Promise<void> | undefined;
  /** Whether `close` has come past the last commit, so that no more records are returned. */
  private isClosed = false;
  private lagReportedMs = performance.now();
  /** Whether a loop is ending, so that `take` must not wait for records. */
  private isLoopEnding = false;
  private delivery: Delivery | undefined;
  private stopCommitRequests: (() => void) | undefined;
  /** The number of running `onRevoked` and `onLost` callbacks. `poll` returns no records while there are any. */
  private revoking = 0;

  constructor(private readonly options: ConsumerOptions) {
    const { groupProtocol, sessionTimeoutMs, heartbeatIntervalMs, serverAssignor } = options;
    if (groupProtocol === "consumer" && (sessionTimeoutMs !== undefined || heartbeatIntervalMs !== undefined)) {
      throw new KafkaClientError(
        'sessionTimeoutMs and heartbeatIntervalMs are set in the cluster with groupProtocol "consumer"',
        KafkaError.INVALID_REQUEST,
      );
    }
    if (groupProtocol !== "consumer" && serverAssignor !== undefined) {
      throw new KafkaClientError('serverAssignor needs groupProtocol "consumer"', KafkaError.INVALID_REQUEST);
    }
    if (groupProtocol === "consumer" && typeof options.assignor === "object") {
      throw new KafkaClientError('a custom assignor needs groupProtocol "classic"', KafkaError.INVALID_REQUEST);
    }
    const fetcherOptions = Object.assign(fetcherOptionsOf(options), { groupId: options.groupId ?? "" });
    this.cluster = new Cluster(options);
    this.knownPartitions = new KnownPartitions(this.cluster, (error) => this.report(error));
    this.rules = {
      groupId: options.groupId,
      offsetReset: options.offsetReset ?? "earliest",
      isolationLevel: fetcherOptions.readCommitted ? 1 : 0,
      onReset: (reset) => {
        this.cluster.events.emit({ type: "offset-reset", ...reset });
        if (options.onOutOfRange === undefined) process.emitWarning(describeOffsetReset(reset), "MoldauWarning");
      },
    };
    this.fetcher = new Fetcher(this.cluster, fetcherOptions, {
      onNews: () => this.wake(),
      onError: (error) => this.report(error),
      onOutOfRange: (partition) => {
        partition.start = "reset";
        this.wake();
        options.onOutOfRange?.({ topic: partition.topic, partition: partition.partition, offset: partition.position });
      },
      onOtherTopic: (partition) => {
        partition.start = "earliest";
        partition.committed = -1;
        this.wake();
      },
      rejectsOutOfRange: () => this.rules.offsetReset === "none",
      onRewound: ({ topic, partition, position: offset, epochs }) =>
        this.delivery?.truncated({ topic, partition, offset, leaderEpoch: epochs.epochBefore(offset) }),
    });
  }

  subscribe(topics: Parameters<Consumer["subscribe"]>[0], trailing?: unknown): Promise<void> {
    const { groupId } = this.options;
    const misplaced = trailingOptionsError("subscribe", trailing);
    if (misplaced) return Promise.reject(misplaced);
    if (this.closed !== undefined) return Promise.reject(closedError());
    if (groupId === undefined) return refusal("subscribe needs a groupId; without one, assign partitions");
    if (this.membership === undefined && this.partitions.length > 0) {
      return refusal("partitions were assigned with assign; a consumer cannot use both");
    }
    let subscription: GroupSubscription;
    try {
      subscription = readSubscription(topics);
      this.rules.offsetReset = readFromBeginning(topics) ?? this.rules.offsetReset;
    } catch (error) {
      return Promise.reject(error as Error);
    }
    this.membership ??= this.joinGroup(groupId);
    try {
      this.membership.subscribe(subscription);
    } catch (error) {
      return Promise.reject(error as Error);
    }
    if (subscription.pattern === undefined) this.knownPartitions.remember(subscription.topics);
    else this.knownPartitions.rememberAll();
    this.subscription = subscription;
    this.watch ??= new TopicWatch(
      this.cluster,
      () => [...new Set([...this.subscription!.topics, ...this.partitions.map(({ topic }) => topic)])],
      () => this.membership!.hurry(),
    );
    return Promise.resolve();
  }

  async assign(given: Parameters<Consumer["assign"]>[0]): Promise<void> {
    if (this.closed !== undefined) throw closedError();
    if (this.membership !== undefined) {
      await refusal("subscribe was called; a consumer cannot use both");
    }
    const partitions = given.map((each) => readPartition("assign", each));
    const starts = given.map(({ offset }) => readAssignedStart(offset));
    await checkPartitions(this.cluster, partitions);
    await this.positionLookup?.catch(() => undefined);
    for (const each of this.partitions) this.delivery?.moved(each);
    this.partitions = partitions.map(({ topic, partition }, i) => assignedPartition(topic, partition, starts[i]!));
    this.fetcher.assign(this.partitions);
    await this.lookUpPositions();
  }

  async poll(timeoutMs: number, maxRecords?: number): Promise<IncomingRecord[]> {
    if (this.delivery !== undefined) return refusal("this consumer's records are being consumed by each or for await");
    if (this.closed !== undefined) return Promise.reject(closedError());
    const demand = { total: readPollRecords(maxRecords) };
    const startedMs = Date.now();
    const records = await this.take(timeoutMs, () => demand);
    tracePoll(records, startedMs);
    return records;
  }

  /**
   * Waits for fetched records, for `poll` and for loops. Meanwhile it advances the group membership, and throws background
   * errors.
   */
  private async take(timeoutMs: number, demand: () => Demand): Promise<IncomingRecord[]> {
    if (this.polling) return refusal("another poll is running; call one at a time");
    this.polling = true;
    this.reportLag();
    try {
      const deadlineMs = performance.now() + readPollTime(timeoutMs);
      for (;;) {
        if (this.isClosed) throw closedError();
        this.membership?.advance();
        this.lookUpPositionsInBackground();
        const records = this.revoking > 0 ? [] : this.fetcher.take(demand());
        this.consumed += records.length;
        if (records.length > 0) return records;
        const error = this.errors.shift();
        if (error !== undefined) throw error;
        const leftMs = deadlineMs - performance.now();
        if (leftMs <= 0 || this.isLoopEnding) return [];
        await this.waker.sleep(leftMs);
      }
    } finally {
      this.polling = false;
    }
  }

  private reportLag(): void {
    const nowMs = performance.now();
    if (this.options.onEvent === undefined || nowMs - this.lagReportedMs < LAG_EVERY_MS) return;
    this.lagReportedMs = nowMs;
    const lags = this.partitions.map(({ highWatermark, position }) => Math.max(0, highWatermark - position));
    this.cluster.events.emit({ type: "lag", records: lags.reduce((sum, lag) => sum + lag, 0) });
  }

  async commit(offsets?: readonly OffsetToCommit[]): Promise<void> {
    if (this.closed !== undefined) throw closedError();
    if (offsets !== undefined) await this.commitOffsets(readOffsets("commit", offsets));
    // In a loop, the positions include prefetched records that are not handled yet, so the delivery chooses the offsets.
    else await (this.delivery?.commit() ?? this.commitPositions());
  }

  async each(handle: Handler, options: EachOptions = {}): Promise<void> {
    const { concurrency, orderBy, commitEveryMs } = readEachOptions(handle, options);
    const restMs = "restMs" in handle ? (handle as PatientHandler).restMs.bind(handle) : undefined;
    const delivery = this.deliver({ concurrency, order: orderBy, commitEveryMs, restMs });
    await handleEach(delivery, handle, { ...fieldsOf(options, ["signal", "onFailure"]), concurrency }).finally(() =>
      this.deliveryEnded(),
    );
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<IncomingRecord, void, undefined> {
    const delivery = this.deliver({ concurrency: 1, order: "partition", commitEveryMs: COMMIT_EVERY_MS });
    let work: Work | undefined;
    try {
      while ((work = await delivery.next()) !== undefined) {
        yield work.record;
        delivery.done(work);
        work = undefined;
      }
    } finally {
      // The loop was left by break, return or an error, and only the program knows whether the record was handled.
      if (work !== undefined) delivery.done(work, false);
      await delivery.end().finally(() => this.deliveryEnded());
    }
  }

  seek(to: SeekTarget): void {
    const start = readStart(to.offset, "seek");
    const [at] = this.assigned("seek", [readPartition("seek", to)]);
    this.delivery?.moved(at!);
    if (typeof start === "number") seek(at!, start);
    else at!.start = start;
    this.lookUpPositionsInBackground();
    this.fetcher.pump();
    this.wake();
  }

  pause(partitions?: readonly TopicPartition[]): void {
    const list = this.assigned("pause", partitions);
    for (const each of list) each.isPaused = true;
    this.delivery?.pause(list);
    this.fetcher.pump();
  }

  resume(partitions?: readonly TopicPartition[]): void {
    for (const each of this.assigned("resume", partitions)) each.isPaused = false;
    this.fetcher.pump();
    this.wake();
  }

  assignment(): ReturnType<Consumer["assignment"]> {
    return this.partitions.map(({ topic, partition, position, highWatermark, committed }) => ({
      topic,
      partition,
      position,
      highWatermark,
      committed,
    }));
  }

  metrics(): ClientMetric[] {
    const known = this.partitions.filter(({ highWatermark, position }) => highWatermark >= 0 && position >= 0);
    const lags = known.map(({ highWatermark, position }) => Math.max(0, highWatermark - position));
    const assigned = {
      group: "consumer-coordinator-metrics",
      name: "assigned-partitions",
      value: this.partitions.length,
    };
    const group = "consumer-fetch-manager-metrics";
    return [
      assigned,
      { group, name: "records-consumed-total", value: this.consumed },
      ...(lags.length > 0 ? [{ group, name: "records-lag-max", value: Math.max(...lags) }] : []),
      ...this.cluster.traffic.metrics("consumer-metrics"),
    ];
  }

  groupMetadata(): ConsumerGroupMetadata {
    const { groupId } = this.options;
    if (groupId === undefined) {
      throw new KafkaClientError("groupMetadata needs a groupId", KafkaError.INVALID_REQUEST);
    }
    return {
      groupId,
      generationId: this.membership?.generationId ?? -1,
      memberId: this.membership?.memberId ?? "",
      groupInstanceId: this.options.groupInstanceId ?? null,
    };
  }

  seekToCommitted(): void {
    for (const each of this.partitions) this.delivery?.moved(each);
    this.setPartitions(
      this.partitions.map(({ topic, partition, isNew, isPaused, from }) => {
        return { ...assignedPartition(topic, partition, "committed"), isNew, isPaused, from };
      }),
    );
    this.wake();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  close({ commit = false }: { commit?: boolean } = {}): Promise<void> {
    this.closed ??= (async () => {
      const { delivery } = this;
      try {
        if (delivery !== undefined) {
          // `each` or `for await` reports a failure of the delivery.
          const ended = delivery.end().catch(() => undefined);
          await withinOrThrow(this.cluster.timeoutMs, ended, () => timedOut("the last handler has not finished"));
        } else if (commit) await this.commitPositions();
      } finally {
        this.isClosed = true;
        this.wake();
        this.setPartitions([]);
        this.fetcher.stop();
        await this.membership?.leave();
        await this.cluster.close();
      }
    })();
    return this.closed;
  }

  /** Starts the `Delivery` of a loop. Until it ends, `poll` is rejected. */
  private deliver(options: DeliveryOptions): Delivery {
    if (this.closed !== undefined) throw closedError();
    if (this.delivery !== undefined || this.polling) {
      throw new KafkaClientError("another loop or poll is running; use one at a time", KafkaError.INVALID_REQUEST);
    }
    const { groupId } = this.options;
    looping.add(this);
    this.stopCommitRequests = onCommitRequest(
      () => ({ groupId, memberId: this.membership?.memberId }),
      () => this.delivery?.commitEarly(),
    );
    return (this.delivery = new Delivery(
      {
        poll: (timeoutMs, demand) => this.takeThroughOutages(timeoutMs, demand),
        demandChanged: () => this.wake(),
        endPoll: () => {
          this.isLoopEnding = true;
          this.wake();
        },
        rewind: (offsets, restMs) => this.rewind(offsets, restMs),
        onCommitFailed: (error) => this.cluster.events.emit({ type: "commit-failed", error }),
        commit: (offsets) => (groupId === undefined ? Promise.resolve() : this.commitOffsets(offsets)),
      },
      options,
    ));
  }

  /** Works like `take`, but reports retriable errors as events, so that a loop survives an outage of any length. */
  private async takeThroughOutages(timeoutMs: number, demand: () => Demand): Promise<IncomingRecord[]> {
    try {
      return await this.take(timeoutMs, demand);
    } catch (error) {
      if (!isClientError(error) || !error.retriable) throw error;
      this.cluster.events.emit({ type: "retry", error, attempt: 1, pauseMs: 0 });
      return [];
    }
  }

  private deliveryEnded(): void {
    this.delivery = undefined;
    this.isLoopEnding = false;
    looping.delete(this);
    this.stopCommitRequests?.();
  }

  private rewind(offsets: readonly OffsetAt[], restMs = 0): void {
    for (const { topic, partition, offset } of offsets) {
      const at = this.partitions.find((each) => each.topic === topic && each.partition === partition);
      if (at === undefined) continue;
      rewind(at, offset);
      if (restMs > 0) at.notBeforeMs = performance.now() + restMs;
    }
    if (this.closed === undefined) this.fetcher.pump();
  }

  /** These partitions, or all. @throws KafkaClientError if one is not assigned */
  private assigned(call: string, partitions?: readonly TopicPartition[]): AssignedPartition[] {
    if (partitions === undefined) return this.partitions;
    return readPartitions(call, partitions, this.partitions).map((wanted) => {
      const found = this.partitions.find(
        ({ topic, partition }) => topic === wanted.topic && partition === wanted.partition,
      );
      if (found !== undefined) return found;
      throw new KafkaClientError(
        `${partitionName(wanted)} is not assigned to this consumer`,
        KafkaError.INVALID_REQUEST,
      );
    });
  }

  private joinGroup(groupId: string): GroupMembership {
    const { onAssigned, onRevoked, onLost = onRevoked } = this.options;
    const events: MembershipEvents = {
      onRevoked: (partitions) => this.giveUp(partitions, onRevoked, { isLost: false }),
      onLost: (partitions) => this.giveUp(partitions, onLost, { isLost: true }),
      onAssigned: (added, generation) => {
        const more = added.map(({ topic, partition }) => ({
          ...assignedPartition(topic, partition, "committed"),
          isNew: this.knownPartitions.isNew(topic, partition),
        }));
        this.setPartitions([...this.partitions, ...more]);
        this.cluster.events.emit({ type: "assigned", partitions: added });
        this.callBack(() => onAssigned?.(added, generation));
      },
      onNews: () => this.wake(),
      onError: (error) => this.report(error),
    };
    return membershipOf(this.cluster, { ...this.options, groupId }, events);
  }

  /** Runs a callback of the program. If the callback fails, `poll` reports the error, and the member keeps its partitions. */
  private callBack(run: () => unknown): void {
    void (async () => run())().catch((error: unknown) => {
      this.report(error instanceof Error ? error : new Error(String(error)));
    });
  }

  /**
   * Calls `onRevoked` or `onLost`. No more records of these partitions are returned, but until the callback has finished they can
   * still be committed. `poll` returns nothing at all meanwhile: the callback's `commit` must not include unhandled records.
   */
  private async giveUp(
    partitions: readonly TopicPartition[] | "all",
    callback: ConsumerOptions["onRevoked"],
    { isLost }: { isLost: boolean },
  ): Promise<void> {
    const names = partitions === "all" ? undefined : new Set(partitions.map(partitionName));
    const isAffected = (partition: AssignedPartition): boolean => names?.has(partitionName(partition)) ?? true;
    this.fetcher.assign(this.partitions.filter((partition) => !isAffected(partition)));
    const affected = this.partitions.filter(isAffected).map(({ topic, partition }) => ({ topic, partition }));
    this.cluster.events.emit({ type: isLost ? "lost" : "revoked", partitions: affected });
    const isWaitedFor = this.delivery === undefined && callback !== undefined;
    if (isWaitedFor) this.revoking++;
    try {
      if (isLost) this.delivery?.lose(affected);
      else await this.delivery?.giveUp(affected);
      await callback?.(affected);
    } finally {
      if (isWaitedFor) this.revoking--;
      this.setPartitions(this.partitions.filter((partition) => !isAffected(partition)));
    }
  }

  private setPartitions(partitions: AssignedPartition[]): void {
    this.partitions = partitions;
    this.fetcher.assign(partitions);
    this.lookUpPositionsInBackground();
  }

  /** Commits every position that has changed, except for partitions that a rebalance has taken away. */
  private async commitPositions(): Promise<void> {
    const changed = this.partitions.filter(({ position, committed }) => position >= 0 && position !== committed);
    const mayCommit = this.membership === undefined || this.membership.active;
    if (this.options.groupId !== undefined && (!mayCommit || changed.length === 0)) return;
    await this.commitOffsets(changed.map(({ topic, partition, position }) => ({ topic, partition, offset: position })));
  }

  private async commitOffsets(offsets: readonly OffsetToCommit[]): Promise<void> {
    const { groupId, groupInstanceId } = this.options;
    if (groupId === undefined) return refusal("commit needs a groupId");
    const partitions = this.partitions;
    const epochs = new Map(partitions.map((each) => [partitionName(each), each.epochs]));
    await commitOffsets(
      this.cluster,
      { groupId, groupInstanceId, membership: this.membership },
      offsets.map((at) => ({
        ...at,
        leaderEpoch: at.leaderEpoch ?? epochs.get(partitionName(at))?.epochBefore(at.offset) ?? -1,
      })),
    );
    const committed = new Map(offsets.map((at) => [partitionName(at), at.offset]));
    for (const each of partitions) each.committed = committed.get(partitionName(each)) ?? each.committed;
  }

  /** Looks up unknown positions; partitions added meanwhile are part of the next lookup. */
  private lookUpPositions(): Promise<void> {
    const open = this.partitions.filter(({ start }) => start !== undefined);
    const search = findPositions(this.cluster, open, this.rules).finally(() => {
      this.positionLookup = undefined;
      this.fetcher.pump();
      this.wake();
    });
    this.positionLookup = search;
    return search;
  }

  private lookUpPositionsInBackground(): void {
    if (this.positionLookup !== undefined || this.closed !== undefined) return;
    if (this.partitions.every(({ start }) => start === undefined)) return;
    this.lookUpPositions().catch((error: Error) => this.report(error));
  }

  private report(error: Error): void {
    if (this.closed !== undefined) return;
    // The list is limited, because the application may never poll.
    if (this.errors.length < QUEUED_ERRORS_MAX) this.errors.push(error);
    this.wake();
  }

  private wake(): void {
    this.waker.wake();
  }
}

function refusal(what: string): Promise<never> {
  return Promise.reject(new KafkaClientError(what, KafkaError.INVALID_REQUEST));
}
