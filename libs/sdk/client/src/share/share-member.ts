// A member of a share group: its membership, a session for each leader, and the acquired records in order of arrival.
// The share consumer and the worker differ in how many records they want, and in what they do with them.
// A *lease* is the records that one fetch has acquired from one partition. It has `extensions` if its broker is Moldau, which takes unread
// records back without using up a delivery attempt. Apache Kafka counts every release as an attempt.
import { KafkaError } from "@moldau/base";
import { within } from "@moldau/timers";
import { queueDefaults, READING_DEFAULTS } from "../admin/queue-settings";
import type { ShareConsumerOptions, ShareRecord } from "../api";
import { isClientError, KafkaClientError } from "../client-error";
import { Cluster } from "../cluster";
import { newMemberId } from "../consumer/consumer-membership";
import { LeaderRefresh } from "../leader-refresh";
import { isAuthenticationError } from "../security/authentication-error";
import { partitionName, type TopicPartition } from "../topic-partition";
import { warnOnce } from "../warn-once";
import { type AcknowledgedRange, partitionKey, type SharePartition, UNUSED } from "./acknowledgements";
import { configureGroup } from "./configure-group";
import { type Demand, demandOf, NO_DEMAND } from "./demand";
import type { Lease } from "./lease";
import { Reclaims } from "./reclaims";
import { shareCalls } from "./share-calls";
import { type ShareAssignment, ShareMembership, withoutShareGroups } from "./share-membership";
import { type SessionHost, type SessionSettings, ShareSession, type WorkerHooks } from "./share-session";

export interface RecordTaker {
  /** How many records the application can take now, including the records that are already fetched. */
  recordsWanted(): number;
  /** How many further records may be acquired ahead. */
  prefetchWanted?(): number;
  /** A fetch or a renewal has ended, so `take` may return further records. */
  onFetched(): void;
  /** The member cannot work until an operator acts, for example by granting a permission. */
  onFatal(error: KafkaClientError): void;
  onAcknowledgementFailed?(error: KafkaClientError): void;
}

export interface TakenRecord {
  record: ShareRecord;
  lease: Lease;
  interruptions: number;
}

const DEFAULT_WAIT_MS = 500;
const DEFAULT_FETCH_BYTES = 8 * 1024 * 1024;
const INT32_MAX = 0x7fff_ffff;
const REFRESH_PAUSE_MS = 100;
/** An outage is reported as a warning after so many failures in a row, which take about five seconds. */
const FAILURES_BEFORE_WARNING = 10;
const MIRRORED_GROUP_HINT = "A mirrored group starts when its members in the source cluster have stopped.";

const fatalErrors: readonly number[] = [
  KafkaError.TOPIC_AUTHORIZATION_FAILED,
  KafkaError.GROUP_AUTHORIZATION_FAILED,
  KafkaError.GROUP_ID_NOT_FOUND,
  KafkaError.INVALID_GROUP_ID,
  KafkaError.INVALID_REQUEST,
];

function isFatal(error: KafkaClientError): boolean {
  return fatalErrors.includes(error.code) || isAuthenticationError(error);
}

export class ShareMember implements SessionHost {
  /** Requests new locks for a worker's running jobs that have lost theirs. A share consumer has none. */
  readonly reclaims: Reclaims | undefined;
  private readonly cluster: Cluster;
  private readonly settings: SessionSettings;
  private readonly membership: ShareMembership;
  private readonly sessions = new Map<number, ShareSession>();
  private readonly refresh: LeaderRefresh;
  private topics: readonly string[] = [];
  /** The topics for which the group has its settings. The first fetch fixes where the group starts, so no other topic is fetched. */
  private configuredTopics: readonly string[] = [];
  /** The group has held this member back, so it is configured when the first assignment arrives. */
  private awaitsAdmission = false;
  private assigned: ShareAssignment = [];
  private partitions: SharePartition[] = [];
  /** The leases that have unread records. */
  private unread: Lease[] = [];
  private closing: Promise<void> | undefined;

  constructor(
    private readonly options: ShareConsumerOptions,
    private readonly taker: RecordTaker,
    readonly worker: WorkerHooks | undefined = undefined,
  ) {
    this.cluster = new Cluster(options);
    const identity = { groupId: options.groupId, memberId: newMemberId() };
    this.settings = {
      identity,
      maxWaitMs: Math.min(options.maxWaitMs ?? DEFAULT_WAIT_MS, INT32_MAX),
      fetchBytesMax: Math.min(Math.ceil(options.fetchBytesMax ?? DEFAULT_FETCH_BYTES), INT32_MAX),
      decompressedBytesMax: options.decompressedBytesMax,
      isRecordLimit: options.acquireMode !== "batch_optimized",
      renewLocks: options.renewLocks ?? false,
    };
    this.reclaims =
      worker &&
      new Reclaims(
        () => this.sessions.values(),
        (at) => worker.reclaimable(at),
      );
    this.refresh = new LeaderRefresh(
      this.cluster,
      () => this.route(),
      (_topic, error) => this.report(error, 1, REFRESH_PAUSE_MS),
    );
    this.membership = new ShareMembership(
      this.cluster,
      { ...identity, rackId: options.rack ?? null, takesAllPartitions: worker !== undefined },
      {
        onAssignment: (assignment) => {
          this.assigned = assignment;
          if (this.awaitsAdmission) this.configure().catch((error: KafkaClientError) => taker.onFatal(error));
          this.route();
        },
        onError: (error, attempt, pauseMs) => this.report(error, attempt, pauseMs),
        onWaiting: (error) => this.warn(`${error.message}; still retrying. ${MIRRORED_GROUP_HINT}`),
      },
    );
  }

  /** Whether a fetch is in flight whose records could not be released without using up an attempt. */
  get isFetchingForGood(): boolean {
    return [...this.sessions.values()].some(({ fetching, hasExtensions }) => fetching !== undefined && !hasExtensions);
  }

  /** How long a fetch from a backlog takes at the slowest broker. */
  get roundTripMs(): number {
    let longestMs = 0;
    for (const { roundTripMs } of this.sessions.values()) longestMs = Math.max(longestMs, roundTripMs);
    return longestMs;
  }

  /** Whether there are unread records that can be released without using up an attempt. */
  get hasReturnable(): boolean {
    return this.unread.some((lease) => lease.unreadCount > 0 && lease.extensions !== undefined);
  }

  assignment(): TopicPartition[] {
    return this.partitions.map(({ topic, partition }) => ({ topic, partition }));
  }

  async subscribe(topics: readonly string[]): Promise<void> {
    const { cluster } = this;
    const connection = await cluster.retry(() => cluster.anyConnection());
    if (connection.versionOf(shareCalls.heartbeat) === undefined) {
      const what = `${connection.address} does not support ShareGroupHeartbeat`;
      throw withoutShareGroups(new KafkaClientError(what, KafkaError.UNSUPPORTED_VERSION));
    }
    for (const topic of topics) await this.lookUp(topic);
    this.topics = topics;
    // Joining comes first, so that neither a group of another type nor one that a mirror still copies is changed.
    if (await this.membership.subscribe(topics)) await this.configure();
    else this.awaitsAdmission = true;
  }

  /** The next acquired record whose lock has not expired. An expired lease stays, since a renewal may be in flight. */
  take(nowMs: number): TakenRecord | undefined {
    while (this.unread[0]?.unreadCount === 0) this.unread.shift();
    for (const lease of this.unread) {
      const record = lease.isExpired(nowMs) ? undefined : lease.take();
      if (record !== undefined) return { record, lease, interruptions: lease.interruptions };
    }
    return undefined;
  }

  /** Releases the unread records that were acquired before `beforeMs`, where that uses up no attempt. */
  returnUnread(beforeMs = Infinity): void {
    for (const lease of this.unread) if (lease.extensions && lease.acquiredAtMs < beforeMs) lease.releaseUnread();
  }

  /** Releases records that have been unread since before `beforeMs`, if there are more than `keptPerBroker`. */
  releaseSurplus({ beforeMs, keptPerBroker }: { beforeMs: number; keptPerBroker: number }): void {
    let count = 0;
    for (const lease of this.unread) {
      count += lease.unreadCount;
      if (count > keptPerBroker * this.sessions.size && lease.acquiredAtMs < beforeMs) lease.releaseUnread();
    }
  }

  /** Call this when the application wants more records than before. */
  wake(): void {
    for (const session of this.sessions.values()) session.wake();
  }

  async flush(): Promise<void> {
    await Promise.all([...this.sessions.values()].map((session) => session.flush()));
  }

  /** Works like `flush`, but does not wait for the brokers of which this member holds no records. */
  async settle(): Promise<void> {
    await Promise.all([...this.sessions.values()].filter(({ hasLeases }) => hasLeases).map((each) => each.flush()));
  }

  renewAtOnce(nowMs: number): void {
    for (const session of this.sessions.values()) session.renewAtOnce(nowMs);
  }

  close(): Promise<void> {
    return (this.closing ??= this.leave());
  }

  /** Returns how many records this session may acquire now, given what the application wants and what is still unread. */
  demand(asking: ShareSession, nowMs: number): Demand {
    let free = this.taker.recordsWanted();
    let unreadBytes = 0;
    for (const lease of this.unread) {
      free -= lease.unreadCount;
      unreadBytes += lease.unreadBytes;
    }
    const total = free + (this.taker.prefetchWanted?.() ?? 0);
    if (total <= 0 || unreadBytes >= this.settings.fetchBytesMax) return NO_DEMAND;
    if (this.worker && asking.hasExtensions) return demandOf(asking, this.sessions.values(), { free, total, nowMs });
    // The brokers that have records share the demand. An idle broker counts only for its own fetch.
    const sharers = [...this.sessions.values()].filter((session) => session.isProductive || session === asking);
    return { records: Math.ceil(total / sharers.length), waits: true };
  }

  onFetched(leases: readonly Lease[]): void {
    this.unread = [...this.unread.filter((lease) => lease.unreadCount > 0), ...leases];
    if (this.closing !== undefined) this.returnUnread();
    this.taker.onFetched();
  }

  onRenewed(): void {
    this.taker.onFetched();
  }

  onAcknowledged(at: SharePartition, all: readonly AcknowledgedRange[], error: KafkaClientError | null): void {
    const { topic, partition } = at;
    // The application has not acknowledged the records that were only returned.
    const ranges = all.filter(({ details }) => details !== UNUSED);
    if (error !== null && ranges.length > 0) this.taker.onAcknowledgementFailed?.(error);
    const { onAcknowledged } = this.options;
    if (onAcknowledged === undefined) return;
    for (const { firstOffset, lastOffset, type } of ranges) {
      if (type === "gap" || type === "renew") continue;
      this.guarded("onAcknowledged", () => onAcknowledged({ topic, partition, firstOffset, lastOffset, type, error }));
    }
  }

  onError(error: KafkaClientError, attempt: number, pauseMs: number): void {
    this.report(error, attempt, pauseMs);
    // The response may have named the new leader.
    this.route();
    this.refresh.ofLeaderless(this.topics, REFRESH_PAUSE_MS);
  }

  warn(message: string): void {
    const { onWarning } = this.options;
    if (onWarning === undefined) process.emitWarning(message, "MoldauWarning");
    else this.guarded("onWarning", () => onWarning(message));
  }

  /** Calls one of the application's callbacks, which must not disturb the member. */
  guarded(option: string, callback: () => unknown): void {
    const warn = (error: unknown): void => warnOnce(`the option ${option} threw ${String(error)}`);
    try {
      const result = callback();
      if (result instanceof Promise) result.catch(warn);
    } catch (error) {
      warn(error);
    }
  }

  private async configure(): Promise<void> {
    const { topics, options } = this;
    const { groupId, offsetReset } = options;
    this.awaitsAdmission = false;
    const consumerDefaults = options.configureGroup === false ? {} : READING_DEFAULTS;
    const defaults = this.worker ? queueDefaults(groupId) : consumerDefaults;
    await configureGroup(this.cluster, { groupId, topics, offsetReset, defaults });
    this.configuredTopics = topics;
    this.route();
  }

  private async lookUp(topic: string): Promise<void> {
    const isMissing = (error: unknown) => isClientError(error, KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
    try {
      // A node may not have heard of a new topic yet.
      const again = (error: KafkaClientError, attempt: number) =>
        error.retriable && !(isMissing(error) && attempt >= 2);
      await this.cluster.retry(() => this.cluster.topicMetadata(topic), { again });
    } catch (error) {
      if (!isMissing(error)) throw error;
      this.warn(`topic ${topic} does not exist; share group ${this.options.groupId} waits until it is created`);
    }
  }

  private report(error: KafkaClientError, attempt: number, pauseMs: number): void {
    if (isFatal(error)) return this.taker.onFatal(error);
    this.cluster.events.emit({ type: "retry", error, attempt, pauseMs });
    if (attempt === FAILURES_BEFORE_WARNING && pauseMs > 0) this.warn(`${error.message}; still retrying`);
  }

  /** Gives each assigned partition to the session of its leader. */
  private route(): void {
    if (this.closing !== undefined) return;
    const byLeader = new Map<number, SharePartition[]>([...this.sessions.keys()].map((nodeId) => [nodeId, []]));
    const known: SharePartition[] = [];
    let isComplete = true;
    for (const { topicId, partitions } of this.assigned) {
      const topic = this.cluster.topicName(topicId);
      if (topic !== undefined && !this.configuredTopics.includes(topic)) continue;
      for (const partition of partitions) {
        const leader = topic === undefined ? -1 : (this.cluster.topic(topic)?.partitions[partition]?.leader ?? -1);
        isComplete &&= leader >= 0;
        if (topic === undefined) continue;
        const at = { topic, partition, topicId, key: partitionKey(topicId, partition) };
        known.push(at);
        if (leader < 0) continue;
        if (!byLeader.has(leader)) byLeader.set(leader, []);
        byLeader.get(leader)!.push(at);
      }
    }
    for (const [nodeId, partitions] of byLeader) this.sessionOf(nodeId).assign(partitions);
    this.setAssignment(known);
    if (!isComplete) this.refresh.ofLeaderless(this.topics, REFRESH_PAUSE_MS);
  }

  private sessionOf(nodeId: number): ShareSession {
    let session = this.sessions.get(nodeId);
    if (session === undefined) {
      session = new ShareSession(this.cluster, nodeId, this.settings, this);
      this.sessions.set(nodeId, session);
    }
    return session;
  }

  /** Stores the new assignment, and emits events for the partitions that were revoked and assigned. */
  private setAssignment(after: SharePartition[]): void {
    const before = this.partitions;
    this.partitions = after;
    for (const [type, from, except] of [
      ["revoked", before, after],
      ["assigned", after, before],
    ] as const) {
      const names = new Set(except.map(partitionName));
      const partitions = from.filter((at) => !names.has(partitionName(at)));
      if (partitions.length === 0) continue;
      this.cluster.events.emit({ type, partitions: partitions.map(({ topic, partition }) => ({ topic, partition })) });
    }
  }

  private async leave(): Promise<void> {
    this.returnUnread();
    const closed = Promise.all([...this.sessions.values()].map((session) => session.close()));
    await within(this.cluster.timeoutMs, closed, undefined).catch(() => undefined);
    await this.membership.leave();
    await this.cluster.close();
    await closed;
    this.unread = [];
  }
}
