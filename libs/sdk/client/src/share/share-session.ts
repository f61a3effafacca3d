// Fetches, acknowledges and renews at one broker, one request at a time. In order of priority, the next request
//   1. renews the locks that are due,
//   2. repeats acknowledgements that have failed with a retriable error,
//   3. reclaims running jobs whose locks were lost,
//   4. fetches if records are wanted, and carries the acknowledgements,
//   5. or carries the acknowledgements alone.
// A request that fails as a whole ends the session and loses its leases. The next fetch opens a new session.
//
// A *lease* is the records that one fetch has acquired from one partition, which are locked together. To *reclaim* is to request a new lock
// for a job that still runs, which only Moldau's brokers support. `reclaims.doubt` notes that a partition's locks may have been lost.
import { setImmediate as nextIteration } from "node:timers/promises";
import { isRetriable, KafkaError, type Uuid } from "@moldau/base";
import type { ShareAcknowledgeResponse, ShareFetchResponse, ShareFetchResponsePartitionData } from "@moldau/protocol";
import { KafkaClientError, refused } from "../client-error";
import type { Cluster } from "../cluster";
import { Waker } from "../consumer/waker";
import { backoffAfter, retryPauseMs, pause } from "../retry";
import { partitionName } from "../topic-partition";
import {
  type AcknowledgedRange,
  combined,
  type PartitionAcknowledgements,
  partitionKey,
  type Reclaim,
  type SharePartition,
} from "./acknowledgements";
import { type Demand, NO_DEMAND, type Supplier } from "./demand";
import { Lease, type LeaseOwner } from "./lease";
import type { LockHolder, Reclaims } from "./reclaims";
import { type FetchTerms, ShareChannel, type ShareIdentity, type WorkerTerms } from "./share-channel";

export interface SessionSettings {
  identity: ShareIdentity;
  maxWaitMs: number;
  fetchBytesMax: number;
  decompressedBytesMax: number | undefined;
  isRecordLimit: boolean;
  renewLocks: boolean;
}

/** What the sessions need of a job worker. */
export interface WorkerHooks {
  terms(): WorkerTerms;
  onLocksLost(): void;
  /** The offsets of the running jobs that have lost their locks. */
  reclaimable(at: SharePartition): number[];
  onReclaimed(lease: Lease): void;
}

export interface SessionHost {
  /** How many records this session may acquire now. */
  demand(session: ShareSession, nowMs: number): Demand;
  readonly worker: WorkerHooks | undefined;
  readonly reclaims: Reclaims | undefined;
  /** A fetch has ended, with or without records. */
  onFetched(leases: readonly Lease[]): void;
  /** A renewal has ended. It may have extended locks that seemed to have expired. */
  onRenewed(): void;
  onAcknowledged(at: SharePartition, ranges: readonly AcknowledgedRange[], error: KafkaClientError | null): void;
  /** A request or one of its partitions has failed, and will be tried again after `pauseMs`. */
  onError(error: KafkaClientError, attempt: number, pauseMs: number): void;
  warn(message: string): void;
}

const DEFAULT_LOCK_MS = 30_000;
/** Locks are renewed after a third of their duration. Locks of half that age join the request. */
const RENEW_AFTER = 1 / 3;
const RECLAIM_INTERVAL_MS = 200;
/** A response counts as late after this share of the lock duration. */
const LATE_SHARE = 1 / 10;
/** How often a session that holds records looks at its locks and its connection. */
const CHECK_MS = 100;
const INT32_MAX = 0x7fff_ffff;
const IDLE_MS = 60_000;
/** A group that forbids renewals and a lock that is lost have the same error code. Only the former names this key. */
const RENEWAL_KEY = "share.renew.acknowledge.enable";
const WAIT_MS_MIN = 5;
const EMPTY_FETCH_MS_MIN = 20;
const ACKNOWLEDGE_ATTEMPTS = 6;

/** After these errors, the broker no longer knows the locks of a partition. */
const leaderErrors: readonly number[] = [
  KafkaError.NOT_LEADER_OR_FOLLOWER,
  KafkaError.FENCED_LEADER_EPOCH,
  KafkaError.UNKNOWN_TOPIC_OR_PARTITION,
  KafkaError.UNKNOWN_TOPIC_ID,
];

interface PartitionResult {
  errorCode: number;
  errorMessage: string | null;
}

export class ShareSession implements LeaseOwner, Supplier, LockHolder {
  fetching: Demand | undefined;
  fetchingFrom: ReadonlyMap<string, SharePartition> | undefined;
  fetchedAtMs = -Infinity;
  /** Whether the last fetch has returned records. */
  isProductive = false;
  /** The duration of the last fetch that found records without waiting for them. */
  roundTripMs = 0;
  /** Whether the broker has Moldau's extensions. Undefined before its first response. */
  hasExtensions: boolean | undefined;
  private isRequesting = false;
  private reclaimNotBeforeMs = 0;
  private partitions: ReadonlyMap<string, SharePartition> = new Map();
  private readonly leases = new Set<Lease>();
  private channel: ShareChannel | undefined;
  /**
   * The acknowledgements to repeat. They get a request of their own, because a permanent failure would also fail the others
   * in the request.
   */
  private repeats: PartitionAcknowledgements[] = [];
  private repeatCount = 0;
  /** Callers of `flush`. */
  private flushes: (() => void)[] = [];
  private failures = 0;
  private fetchNotBeforeMs = 0;
  private activeAtMs = 0;
  private isClosing = false;
  private readonly waker = new Waker();
  private readonly running: Promise<void>;

  constructor(
    private readonly cluster: Cluster,
    private readonly nodeId: number,
    private readonly settings: SessionSettings,
    private readonly host: SessionHost,
  ) {
    this.running = this.run();
  }

  get hasLeases(): boolean {
    return this.leases.size > 0;
  }

  isReady(nowMs: number): boolean {
    return !this.isRequesting && !this.isClosing && this.partitions.size > 0 && nowMs >= this.fetchNotBeforeMs;
  }

  /**
   * Writes a renewal of the locks that are due to the socket, even if a request is in flight. Handlers that compute one after the
   * other may not let the event loop read a response in time, so the locks count as renewed unless the response denies it.
   */
  renewAtOnce(nowMs: number): void {
    const isDue = (lease: Lease) => nowMs - lease.lockedAtMs >= (lease.lockMs * RENEW_AFTER) / 2;
    const due = [...this.leases]
      .filter((lease) => isDue(lease) && lease.renewal !== "refused" && !lease.isExpired(nowMs))
      .map((lease) => ({ lease, lockedAtMs: lease.lockedAtMs, at: lease.at, ranges: lease.lockedRanges() }))
      .filter(({ ranges }) => ranges.length > 0);
    if (due.length === 0 || this.channel?.canRenew !== true) return;
    for (const { lease } of due) lease.lockedAtMs = nowMs;
    this.channel.acknowledge(combined(due), true).then(
      ({ responses }) => {
        const results = byPartition(responses);
        for (const { lease, lockedAtMs, at } of due) {
          if (results.get(at.key)?.errorCode !== 0) lease.lockedAtMs = Math.min(lease.lockedAtMs, lockedAtMs);
        }
      },
      // The channel is closed, which ends the session.
      () => this.wake(),
    );
  }

  /** Sets the partitions to fetch from. Records of other partitions can still be acknowledged. */
  assign(partitions: readonly SharePartition[]): void {
    this.partitions = new Map(partitions.map((at) => [at.key, at]));
    this.wake();
  }

  wake(): void {
    this.waker.wake();
  }

  /** Resolves when all acknowledgements so far, and the renewals that are due, have a result. */
  flush(): Promise<void> {
    if (this.isClosing) return this.running;
    this.wake();
    return new Promise((resolve) => this.flushes.push(resolve));
  }

  /** Sends the remaining acknowledgements, and releases all other records. */
  close(): Promise<void> {
    this.isClosing = true;
    this.wake();
    return this.running;
  }

  onPending(): void {
    this.wake();
  }

  onUnsent(at: SharePartition, ranges: readonly AcknowledgedRange[], error: KafkaClientError): void {
    this.host.onAcknowledged(at, ranges, error);
  }

  warn(message: string): void {
    this.host.warn(message);
  }

  private async run(): Promise<void> {
    for (;;) {
      // Handlers that finish in this iteration of the event loop share the next request.
      await nextIteration();
      const nowMs = performance.now();
      this.sweep(nowMs);
      const request = this.nextRequest(nowMs);
      this.isRequesting = request !== undefined;
      if (request !== undefined) await request.catch((error: unknown) => this.failed(error));
      else if (this.isClosing) break;
      else await this.waker.sleep(this.sleepMs(nowMs));
      this.isRequesting = false;
    }
    const closed = new KafkaClientError("the member has left its share group", KafkaError.INVALID_RECORD_STATE);
    for (const lease of this.leases) lease.lose(closed);
    this.host.worker?.onLocksLost();
    await this.channel?.close();
  }

  private nextRequest(nowMs: number): Promise<void> | undefined {
    const leases = [...this.leases];
    if (leases.some((lease) => this.isRenewalDue(lease, nowMs, RENEW_AFTER))) {
      return this.renew(leases.filter((lease) => this.isRenewalDue(lease, nowMs, RENEW_AFTER / 2)));
    }
    if (this.repeats.length > 0) return this.repeat();
    const pending = leases.filter((lease) => lease.hasUnsent);
    const take = () => combined(pending.map((lease) => ({ at: lease.at, ranges: lease.takeUnsent() })));
    const flushes = this.flushes.splice(0);
    if (flushes.length > 0 && pending.length > 0) return this.acknowledgeAndResolve(flushes, take());
    for (const resolve of flushes) resolve();
    const mayReclaim = this.isReady(nowMs) && nowMs >= this.reclaimNotBeforeMs && this.hasExtensions !== false;
    const reclaims = mayReclaim ? this.host.reclaims?.take(this.partitions) : undefined;
    if (reclaims?.length) {
      const records = reclaims.reduce((sum, { reclaimedOffsets }) => sum + reclaimedOffsets.length, 0);
      return this.fetch({ records: Math.max(1, records), waits: false }, [], nowMs, reclaims);
    }
    const demand = this.isReady(nowMs) ? this.host.demand(this, nowMs) : NO_DEMAND;
    const canCarry = pending.every(({ at }) => this.partitions.has(at.key));
    if (demand.records > 0 && canCarry) return this.fetch(demand, take(), nowMs);
    if (pending.length > 0) return this.acknowledge(take());
    const { channel } = this;
    if (channel === undefined || this.partitions.size > 0 || leases.length > 0) return undefined;
    this.channel = undefined;
    return channel.close();
  }

  private sleepMs(nowMs: number): number {
    const pauseMs = this.fetchNotBeforeMs > nowMs ? this.fetchNotBeforeMs - nowMs : IDLE_MS;
    return this.leases.size > 0 ? Math.min(pauseMs, CHECK_MS) : pauseMs;
  }

  /** Drops the leases that are finished or lost. */
  private sweep(nowMs: number): void {
    if (this.channel?.isClosed) {
      this.endSession(
        new KafkaClientError(`the connection to node ${this.nodeId} was closed`, KafkaError.NETWORK_EXCEPTION),
      );
    }
    for (const lease of this.leases) {
      if (lease.openCount === 0 && !lease.hasUnsent) this.leases.delete(lease);
      else if (lease.isExpired(nowMs)) {
        const remedy = lease.extensions && this.host.worker ? "; if handlers compute for longer, set jobTimeoutMs" : "";
        const what = `the lock has expired after ${lease.lockMs} ms (share.record.lock.duration.ms)${remedy}`;
        this.lose([lease], new KafkaClientError(what, KafkaError.INVALID_RECORD_STATE));
      }
    }
  }

  /** Sends one ShareFetch with these acknowledgements or reclaims, and turns the acquired records into leases. */
  private async fetch(
    demand: Demand,
    acknowledgements: PartitionAcknowledgements[],
    nowMs: number,
    reclaims: readonly Reclaim[] = [],
  ): Promise<void> {
    const { partitions, settings } = this;
    if (acknowledgements.length > 0) this.activeAtMs = nowMs;
    const acquired: Lease[] = [];
    this.fetching = demand;
    this.fetchingFrom = partitions;
    this.fetchedAtMs = nowMs;
    try {
      this.channel ??= await ShareChannel.open(this.cluster, this.nodeId, settings.identity);
      const { fetchBytesMax: maxBytes, isRecordLimit } = settings;
      const maxWaitMs = demand.waits ? this.waitMs(nowMs) : 0;
      const limits = { maxRecords: Math.min(demand.records, INT32_MAX), maxBytes, maxWaitMs, isRecordLimit };
      const terms = { partitions, acknowledgements, reclaims, worker: this.host.worker?.terms(), ...limits };
      const response = await this.reportingFailure(acknowledgements, this.channel.fetch(terms));
      if (response.hasExtensions && this.host.reclaims) this.host.reclaims.isOrdered = response.ordersByKey;
      const results = byPartition(response.responses);
      this.handleAcknowledgeResults(acknowledgements, (key) => {
        const data = results.get(key);
        return data && { errorCode: data.acknowledgeErrorCode, errorMessage: data.acknowledgeErrorMessage };
      });
      let error: KafkaClientError | undefined;
      for (const [key, data] of results) {
        const at = partitions.get(key);
        if (at === undefined) continue;
        if (data.deletedRecords > 0) {
          const gap = `${data.deletedRecords} unfinished records of ${partitionName(at)} were deleted`;
          this.warn(
            `${gap}; the group continues at the oldest record. Check the topic's retention and the group's lag`,
          );
        }
        if (data.errorCode !== 0) error = this.partitionFailed(at, data, response);
        else if (data.acquiredRecords.length > 0) acquired.push(this.addLease(at, data, response, terms));
      }
      // A gateway of release 0.7 reports no extensions until it has reached the broker.
      if (error === undefined || response.hasExtensions) this.hasExtensions = response.hasExtensions;
      // After a late response, as when the event loop was blocked, the age of the locks is unknown.
      const lateMs = performance.now() - nowMs - maxWaitMs;
      for (const lease of acquired) {
        if (!settings.renewLocks || lateMs < lease.lockMs * LATE_SHARE) continue;
        lease.renewal = "requested";
        if (lease.extensions !== undefined) lease.lockedAtMs = nowMs;
      }
      if (error !== undefined) return this.backOff(error, acquired.length > 0);
      this.failures = 0;
      // A broker that responds at once without records, as while it stops, must not cause a busy loop.
      if (acquired.length === 0) this.fetchNotBeforeMs = nowMs + Math.min(maxWaitMs, EMPTY_FETCH_MS_MIN);
    } catch (error) {
      for (const at of partitions.values()) this.host.reclaims?.doubt(at);
      throw error;
    } finally {
      this.fetching = this.fetchingFrom = undefined;
      this.fetchedAtMs = performance.now();
      if (acquired.length > 0 && !(demand.waits && this.hasExtensions)) this.roundTripMs = this.fetchedAtMs - nowMs;
      if (reclaims.length > 0) {
        this.reclaimNotBeforeMs = this.fetchedAtMs + RECLAIM_INTERVAL_MS;
        for (const lease of acquired) this.host.worker!.onReclaimed(lease);
      }
      this.isProductive = acquired.length > 0;
      this.host.onFetched(acquired);
    }
  }

  /**
   * Acknowledgements cannot overtake a fetch that waits. While records are open, the wait therefore grows with the
   * time since the last activity, which keeps the delay of an acknowledgement in proportion to its job.
   */
  private waitMs(nowMs: number): number {
    let waitMs = this.settings.maxWaitMs;
    for (const lease of this.leases) {
      if (lease.openCount === 0) continue;
      waitMs = Math.min(waitMs, Math.max(WAIT_MS_MIN, (nowMs - this.activeAtMs) / 4), lease.lockMs / 10);
    }
    return Math.ceil(waitMs);
  }

  private addLease(
    at: SharePartition,
    data: ShareFetchResponsePartitionData,
    response: ShareFetchResponse,
    { worker }: FetchTerms,
  ): Lease {
    const ranges = data.acquiredRecords;
    const stale = this.leasesOf(at).filter((lease) => lease.overlaps(ranges));
    if (stale.length > 0) {
      this.lose(stale, new KafkaClientError("the broker has delivered them again", KafkaError.INVALID_RECORD_STATE));
    }
    this.activeAtMs = performance.now();
    const lease = new Lease(this, {
      at,
      ranges,
      bytes: data.records ?? new Uint8Array(),
      decompressedBytesMax: this.settings.decompressedBytesMax,
      nowMs: this.activeAtMs,
      lockMs: response.acquisitionLockTimeoutMs > 0 ? response.acquisitionLockTimeoutMs : DEFAULT_LOCK_MS,
      extensions: response.hasExtensions
        ? { ordersByKey: response.ordersByKey, extraLockMs: worker?.extraLockMs ?? 0 }
        : undefined,
    });
    this.leases.add(lease);
    return lease;
  }

  private partitionFailed(
    at: SharePartition,
    data: ShareFetchResponsePartitionData,
    { nodeEndpoints }: ShareFetchResponse,
  ): KafkaClientError {
    const error = refused(`share fetch from ${partitionName(at)}`, data.errorCode, data.errorMessage);
    this.host.reclaims?.doubt(at);
    if (leaderErrors.includes(error.code)) {
      this.cluster.followHint(at, data.currentLeader, nodeEndpoints);
      this.lose(this.leasesOf(at), error);
    }
    return error;
  }

  private async acknowledge(all: PartitionAcknowledgements[]): Promise<void> {
    const response = await this.reportingFailure(all, this.channel!.acknowledge(all, false));
    const results = byPartition(response.responses);
    this.handleAcknowledgeResults(all, (key) => results.get(key));
  }

  private async acknowledgeAndResolve(
    flushes: readonly (() => void)[],
    all: PartitionAcknowledgements[],
  ): Promise<void> {
    try {
      await this.acknowledge(all);
    } finally {
      if (this.repeats.length > 0) this.flushes.push(...flushes);
      else for (const resolve of flushes) resolve();
    }
  }

  private async repeat(): Promise<void> {
    await pause(retryPauseMs(this.repeatCount++), this.cluster.signal);
    await this.acknowledge(this.repeats.splice(0));
  }

  /** Reports the acknowledgements as failed if their request fails. */
  private async reportingFailure<T>(all: readonly PartitionAcknowledgements[], request: Promise<T>): Promise<T> {
    try {
      return await request;
    } catch (error) {
      for (const { at, ranges } of all) this.reportAcknowledged(at, ranges, asClientError(error));
      throw error;
    }
  }

  private handleAcknowledgeResults(
    all: PartitionAcknowledgements[],
    resultOf: (key: string) => PartitionResult | undefined,
  ): void {
    for (const each of all) {
      const { at, ranges } = each;
      const error = errorOf(`acknowledge records of ${partitionName(at)}`, resultOf(at.key));
      const hasMoved = error !== null && leaderErrors.includes(error.code);
      if (hasMoved) this.lose(this.leasesOf(at), error);
      const mayRepeat = error !== null && !hasMoved && this.repeatCount + 1 < ACKNOWLEDGE_ATTEMPTS;
      if (mayRepeat && isRetriable(error.code)) this.repeats.push(each);
      else this.reportAcknowledged(at, ranges, error);
    }
    if (this.repeats.length === 0) this.repeatCount = 0;
  }

  private reportAcknowledged(at: SharePartition, ranges: AcknowledgedRange[], error: KafkaClientError | null): void {
    if (error !== null) this.host.reclaims?.doubt(at);
    this.host.onAcknowledged(at, ranges, error);
  }

  private isRenewalDue(lease: Lease, nowMs: number, afterShare: number): boolean {
    if (lease.renewal === "refused" || lease.openCount === 0) return false;
    if (lease.renewal === "requested") return true;
    return this.settings.renewLocks && nowMs - lease.lockedAtMs >= lease.lockMs * afterShare;
  }

  /** Renewals have a request of their own, because a group that forbids them would fail the acknowledgements too. */
  private async renew(leases: readonly Lease[]): Promise<void> {
    const channel = this.channel!;
    const sentAtMs = performance.now();
    const all = combined(leases.map((lease) => ({ at: lease.at, ranges: lease.takeRenewal() })));
    const response: ShareAcknowledgeResponse | undefined = channel.canRenew
      ? await channel.acknowledge(all, true)
      : undefined;
    const results = byPartition(response?.responses ?? []);
    const unsupported = { errorCode: KafkaError.UNSUPPORTED_VERSION, errorMessage: "renewal requires Kafka 4.2" };
    let isRetried = false;
    for (const { at } of all) {
      const error = errorOf(`renew locks of ${partitionName(at)}`, response ? results.get(at.key) : unsupported);
      const own = leases.filter((lease) => lease.at.key === at.key);
      if (error === null) {
        const lockMs = response!.acquisitionLockTimeoutMs;
        for (const lease of own) lease.renewed(sentAtMs, lockMs > 0 ? lockMs : lease.lockMs);
      } else if (leaderErrors.includes(error.code)) this.lose(this.leasesOf(at), error);
      else if (this.hasExtensions && !error.retriable && !error.message.includes(RENEWAL_KEY)) this.lose(own, error);
      else {
        // A retriable error is retried until two thirds of the lock have passed. After that, these locks are left to expire.
        const isFinal = !error.retriable || own.some((lease) => lease.isExpired(performance.now() + lease.lockMs / 3));
        isRetried ||= !isFinal;
        if (!isFinal) continue;
        for (const lease of own) lease.renewal = "refused";
        this.warn(error.message);
      }
    }
    this.host.onRenewed();
    if (isRetried) await pause(CHECK_MS, this.cluster.signal);
  }

  private failed(cause: unknown): void {
    const error = asClientError(cause);
    // The connection is open if the response could not be processed.
    this.channel?.disconnect(error.message);
    this.endSession(error);
    this.backOff(error, false);
  }

  private endSession(error: KafkaClientError): void {
    this.channel = undefined;
    for (const { at, ranges } of this.repeats.splice(0)) this.reportAcknowledged(at, ranges, error);
    this.repeatCount = 0;
    this.lose([...this.leases], error);
  }

  /** A partition that fails must not slow down the other partitions of the broker while they have records. */
  private backOff(error: KafkaClientError, hasRecords: boolean): void {
    const pauseMs = hasRecords ? 0 : backoffAfter(error.code, this.failures++);
    this.fetchNotBeforeMs = performance.now() + pauseMs;
    if (!this.isClosing) this.host.onError(error, this.failures, pauseMs);
  }

  leasesOf({ key }: SharePartition): Lease[] {
    return [...this.leases].filter(({ at }) => at.key === key);
  }

  private lose(leases: readonly Lease[], error: KafkaClientError): void {
    const open = leases.filter((lease) => lease.openCount > 0);
    const count = open.reduce((sum, lease) => sum + lease.openCount, 0);
    for (const lease of leases) {
      this.leases.delete(lease);
      lease.lose(error);
      this.host.reclaims?.doubt(lease.at);
    }
    if (count === 0) return;
    this.host.worker?.onLocksLost();
    const names = [...new Set(open.map(({ at }) => partitionName(at)))].join(", ");
    this.warn(`lost the locks of ${count} record${count === 1 ? "" : "s"} of ${names}: ${error.message}`);
  }
}

/** Indexes the partitions of a response by `partitionKey`. */
function byPartition<P extends { partitionIndex: number }>(
  topics: readonly { topicId: Uuid; partitions: readonly P[] }[],
): Map<string, P> {
  const results = new Map<string, P>();
  for (const { topicId, partitions } of topics) {
    for (const data of partitions) results.set(partitionKey(topicId, data.partitionIndex), data);
  }
  return results;
}

function errorOf(what: string, result: PartitionResult | undefined): KafkaClientError | null {
  if (result === undefined) return refused(what, KafkaError.UNKNOWN_SERVER_ERROR, "the response omits the partition");
  return result.errorCode === 0 ? null : refused(what, result.errorCode, result.errorMessage);
}

function asClientError(cause: unknown): KafkaClientError {
  if (cause instanceof KafkaClientError) return cause;
  return new KafkaClientError(`share fetch: ${String(cause)}`, KafkaError.UNKNOWN_SERVER_ERROR, { cause });
}
