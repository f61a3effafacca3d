import { backoffMs, KafkaError, kafkaErrorName, Lent, type NodeId, timerMs } from "@moldau/base";
import type { ReadPartition, ReadReply, ReadResult } from "@moldau/contracts";
import type { NodeRegistration, RoleContext } from "@moldau/host";
import { truncationOffset } from "@moldau/partition";
import { StorageError } from "@moldau/segment-store";
import { hasSpaceFor } from "../directories/disk-space";
import type { HostedPartition } from "../partitions/hosted-partition";
import { missesPurged } from "../repair/choose-piece";
import { leaderHasLastBatch } from "../repair/compare-last-batch";
import { rebuildReplica } from "../repair/rebuild-replica";
import { appendReplicated } from "./append-replicated";
import { type FetchOptions, type FetchSettings, type Following, RETRY_MS } from "./following";
import type { ReplicationThrottles } from "./replication-throttles";

/**
 * The first retries are quick, because a new leader learns of its role within milliseconds of its followers, and producers wait
 * meanwhile.
 */
const FIRST_RETRY_MS = 5;
/**
 * A leader needs seconds to open thousands of logs, so the retry delays grow with the loop's size, in units of this many
 * partitions.
 */
const PARTITIONS_PER_DELAY = 200;
const DELAY_FACTOR_MAX = 10;
/** The most partitions in a read that does not wait. */
const ROUND_PARTITIONS_MAX = 1_000;
/** The delay of a truncation that has no space to set its records aside. */
const FULL_DISK_RETRY_MS = 5_000;
/** The timestamp with which ListOffsets returns the local log start offset. */
const EARLIEST_LOCAL = -4;
/** The timestamp with which ListOffsets returns the end of the log. */
const LATEST = -1;

/** The outcome of one fetch request. */
export interface FetchRound {
  /** The partitions that got records. */
  received: readonly Following[];
  /** The partitions whose logs match the leader's, with or without records. */
  accepted: readonly Following[];
  /** The partitions with an error or a diverging log. */
  rejected: readonly Following[];
  /** Whether the leader accepts a replication stream. */
  offersStream: boolean;
}

const INTERRUPTED: FetchRound = { received: [], accepted: [], rejected: [], offersStream: false };

export interface FetchLoopOwner {
  /** Shared by the loops of a leader, so that its failure is logged once. */
  leader: { readonly id: NodeId; isUnreachable: boolean };
  /** Whether reads wait at the leader for records. If not, `onRound` has to take the accepted partitions. */
  waits: boolean;
  responseBytesMax(): number;
  /** Called between rounds, when the records are written. Partitions may change loops only then. */
  onRound(round: FetchRound): void;
}

/**
 * Fetches some partitions from one leader, in a loop. Each round is one Read with this node's id, which tells the leader how
 * far this broker's logs reach. A `Following` is the fetch state of one partition in one leader epoch. A partition is busy
 * while a step (`hosted.step`) changes its role or truncates its log, and is not fetched meanwhile.
 * Source: KIP-101, KIP-320, KIP-595, KIP-903.
 */
export class FetchLoop {
  readonly #context: RoleContext<"broker">;
  readonly #registration: NodeRegistration;
  readonly #options: FetchOptions;
  readonly #throttles: ReplicationThrottles;
  readonly #settings: FetchSettings;
  readonly #leaderId: NodeId;
  readonly #owner: FetchLoopOwner;
  readonly #following = new Map<HostedPartition, Following>();
  /** Busy partitions whose step will end the wait. */
  readonly #awaited = new Set<HostedPartition>();
  #running: Promise<void> | undefined;
  #stopped = false;
  #wake: (() => void) | undefined;
  /** Ends the read that waits at the leader when the partitions to fetch change. */
  #abort = new AbortController();
  /** The last read failed, so the next one only probes the leader with one partition. */
  #isProbing = false;
  /** When the partitions of this round were chosen (monotonic ms). */
  #dueAtMs = 0;
  maxLag = 0;

  constructor(options: FetchOptions, owner: FetchLoopOwner) {
    this.#context = options.context;
    this.#registration = options.registration;
    this.#options = options;
    this.#throttles = options.throttles;
    this.#settings = options.settings;
    this.#leaderId = owner.leader.id;
    this.#owner = owner;
  }

  get size(): number {
    return this.#following.size;
  }

  /** Adds partitions to the loop, and interrupts a read that waits at the leader. */
  add(some: readonly Following[]): void {
    if (some.length === 0) return;
    for (const following of some) this.#following.set(following.hosted, following);
    this.#interrupt();
    this.#running ??= this.#run();
  }

  remove(hosted: HostedPartition): void {
    this.#following.delete(hosted);
  }

  /** Removes the partition. Returns false if this loop no longer has it, or has it in a newer leader epoch. */
  take(following: Following): boolean {
    return this.#following.get(following.hosted) === following && this.#following.delete(following.hosted);
  }

  moveToEnd(some: readonly Following[]): void {
    for (const following of some) if (this.take(following)) this.#following.set(following.hosted, following);
  }

  partitions(): Following[] {
    return [...this.#following.values()];
  }

  stop(): Promise<void> {
    this.#stopped = true;
    this.#interrupt();
    return this.#running ?? Promise.resolve();
  }

  #interrupt(): void {
    this.#wake?.();
    if (this.#owner.waits || this.#stopped) this.#abort.abort();
  }

  async #run(): Promise<void> {
    // Partitions that are added in the same event-loop iteration share the first round.
    await Promise.resolve();
    while (!this.#stopped) {
      const asked = this.#due();
      if (asked.length === 0) {
        if (this.#following.size === 0) this.maxLag = 0;
        await this.#sleep(this.#following.size === 0 ? undefined : this.#untilNextDue(this.#settings.backoffMs));
        continue;
      }
      if (this.#abort.signal.aborted) this.#abort = new AbortController();
      const { signal } = this.#abort;
      try {
        await this.#round(asked, signal);
        this.#isProbing = this.#owner.leader.isUnreachable = false;
      } catch (error) {
        if (signal.aborted) {
          this.#owner.onRound(INTERRUPTED);
          continue;
        }
        const level = this.#owner.leader.isUnreachable ? "debug" : "warn";
        this.#isProbing = this.#owner.leader.isUnreachable = true;
        const reason = error instanceof Error ? error.message : String(error);
        this.#context.telemetry.log[level]({ leader: this.#leaderId }, `cannot fetch from the leader: ${reason}`);
        await this.#sleep(this.#settings.backoffMs);
      }
    }
  }

  #due(): Following[] {
    const nowMs = (this.#dueAtMs = this.#context.clock.monotonicMs());
    const roundMax = this.#owner.waits ? Infinity : ROUND_PARTITIONS_MAX;
    const countMax = this.#isProbing ? 1 : roundMax;
    const due: Following[] = [];
    if (this.#registration.nodeEpoch < 0) return due;
    for (const following of this.#following.values()) {
      const { hosted, notBeforeMs, inSync } = following;
      if (notBeforeMs > nowMs || hosted.isBusy || this.#throttles.holdsBackFetch(hosted, inSync)) continue;
      due.push(following);
      if (due.length === countMax) break;
    }
    return due;
  }

  /**
   * Shortens `waitMs` so that the wait ends when a delayed partition is due. A busy partition interrupts the wait when it becomes
   * idle.
   */
  #untilNextDue(waitMs: number): number {
    const nowMs = this.#context.clock.monotonicMs();
    let shortestMs = waitMs;
    for (const { hosted, notBeforeMs } of this.#following.values()) {
      if (notBeforeMs > this.#dueAtMs) shortestMs = Math.min(shortestMs, Math.max(1, Math.ceil(notBeforeMs - nowMs)));
      else if (hosted.isBusy) this.#fetchWhenIdle(hosted);
    }
    return shortestMs;
  }

  /**
   * Fetches as soon as the partition's step is over, because after a leader change, producers wait for a follower that truncates
   * its log.
   */
  #fetchWhenIdle(hosted: HostedPartition): void {
    if (this.#awaited.has(hosted)) return;
    this.#awaited.add(hosted);
    void hosted.whenIdle().then(() => {
      this.#awaited.delete(hosted);
      this.#interrupt();
    });
  }

  async #round(asked: readonly Following[], signal: AbortSignal): Promise<void> {
    const lent = new Lent();
    const writes: Promise<void>[] = [];
    try {
      const partitions = asked.map((following) => this.#requestOf(following));
      for (const following of asked) following.emptyRounds++;
      const reply = await this.#ask(partitions, signal, lent);
      const received: Following[] = [];
      const accepted: Following[] = [];
      const rejected: Following[] = [];
      const retryAtMs = this.#retryTimes();
      let lag = 0;
      for (const [i, result] of reply.partitions.entries()) {
        const following = asked[i]!;
        const { hosted } = following;
        // The metadata changed, or the log was truncated, while the read was in progress.
        if (this.#following.get(hosted) !== following || hosted.isBusy || hosted.isRemoved) continue;
        if (hosted.replica.assignedEndOffset !== partitions[i]!.fetchOffset) continue;
        const write = this.#take(following, result, retryAtMs);
        if (write) {
          writes.push(write);
          received.push(following);
          following.emptyRounds = 0;
          following.lastRecordsMs = this.#context.clock.monotonicMs();
        }
        const isAccepted = result.errorCode === KafkaError.NONE && result.divergingEpoch < 0;
        (isAccepted ? accepted : rejected).push(following);
        lag = Math.max(lag, result.highWatermark - hosted.replica.assignedEndOffset);
      }
      this.maxLag = lag;
      await Promise.all(writes);
      this.#owner.onRound({ received, accepted, rejected, offersStream: reply.streamVersion !== undefined });
      // A leader in the same process responds within the microtask queue. If no response could be used because an
      // append is still being written, yield to the event loop so that the write can finish.
      if (accepted.length + rejected.length === 0) await new Promise((resolve) => setImmediate(resolve));
    } finally {
      // The writes use the memory of the response until all of them are settled.
      await Promise.allSettled(writes);
      lent.giveBack();
    }
  }

  /**
   * Returns a function that computes when a rejected partition is due again. The partitions of one round share the jitter, so
   * that they share the next round too.
   */
  #retryTimes(): (refusals: number) => number {
    const factor = Math.min(DELAY_FACTOR_MAX, Math.max(1, this.size / PARTITIONS_PER_DELAY));
    const backoff = { firstMs: FIRST_RETRY_MS * factor ** 2, maxMs: RETRY_MS * factor };
    const nowMs = this.#context.clock.monotonicMs();
    const jitter = Math.random();
    return (refusals) => nowMs + backoffMs(backoff, refusals, jitter);
  }

  #ask(partitions: ReadPartition[], signal: AbortSignal, lent: Lent): Promise<ReadReply> {
    const { nodeId, peers } = this.#context;
    const { waitMaxMs, minBytes } = this.#settings;
    return peers.broker(this.#leaderId).read(
      {
        replicaId: nodeId,
        replicaEpoch: this.#registration.nodeEpoch,
        maxWaitMs: this.#owner.waits && !this.#isProbing ? this.#untilNextDue(waitMaxMs) : 0,
        minBytes,
        maxBytes: this.#owner.responseBytesMax(),
        isolationLevel: 0,
        partitions,
        rackId: "",
        kernel: this.#options.kernel,
      },
      {
        traceparent: "",
        deadlineMs: waitMaxMs + 10_000,
        callerNodeId: nodeId,
        signal,
        lend: (giveBack) => lent.lend(giveBack),
      },
    );
  }

  #requestOf({ hosted, leaderEpoch }: Following): ReadPartition {
    const { replica, log } = hosted;
    return {
      topicId: hosted.topicId,
      partition: hosted.partition,
      currentLeaderEpoch: leaderEpoch,
      fetchOffset: replica.logEndOffset,
      lastFetchedEpoch: log.leaderEpochs.latest()?.epoch ?? -1,
      logStartOffset: replica.logStartOffset,
      maxBytes: this.#settings.partitionMaxBytes,
      highWatermark: replica.highWatermark,
    };
  }

  /** Handles one partition's response; resolves when its records are written. */
  #take(following: Following, result: ReadResult, retryAtMs: (refusals: number) => number): Promise<void> | undefined {
    const { hosted } = following;
    switch (result.errorCode) {
      case KafkaError.NONE:
        if (result.divergingEpoch >= 0) {
          this.#truncate(following, { epoch: result.divergingEpoch, endOffset: result.divergingEndOffset });
          return undefined;
        }
        // The leader has compacted away tombstones or markers that this replica never got, so its log must be copied again.
        if (result.purgedOffset !== undefined && missesPurged(hosted.log, result.purgedOffset)) {
          const { logStartOffset, purgedOffset } = result;
          hosted.step(() =>
            rebuildReplica(this.#context, following, { id: this.#leaderId, logStartOffset, purgedOffset }),
          );
          return undefined;
        }
        if (result.records.length === 0 || hasSpaceFor(hosted.log, "replica", this.#options.schemaTopic))
          return appendReplicated(this.#options, following, result, result.records);
        // Fetching continues slowly on a full disk, because the leader's log start offset may free space here.
        following.notBeforeMs = this.#context.clock.monotonicMs() + this.#settings.backoffMs;
        return appendReplicated(this.#options, following, result, []);
      case KafkaError.OFFSET_OUT_OF_RANGE:
        hosted.step(() => this.#moveIntoRange(following));
        return undefined;
      default:
        this.#context.telemetry.log.debug(
          { partition: hosted.name, leader: this.#leaderId, error: kafkaErrorName(result.errorCode) },
          "the leader rejected a fetch",
        );
        following.notBeforeMs = retryAtMs(following.refusals++);
        return undefined;
    }
  }

  #truncate(following: Following, diverging: { epoch: number; endOffset: number }): void {
    const { hosted, leaderEpoch } = following;
    hosted.step(async () => {
      const { log, replica } = hosted;
      const end = log.endOffsetForEpoch(diverging.epoch);
      const bounds = { logEndOffset: log.logEndOffset, highWatermark: replica.highWatermark };
      const offset = truncationOffset(diverging, end.endOffset < 0 ? undefined : end, bounds);
      const { clock, observer, telemetry } = this.#context;
      // Committed records are normally set aside before they are truncated. That is unnecessary if the leader has them too.
      let losesNothing = false;
      if (offset < bounds.highWatermark) {
        losesNothing = await leaderHasLastBatch(this.#context, hosted, { leaderId: this.#leaderId, offset });
        // A later leader may need the records.
        if (observer.image.partition(hosted.topicId, hosted.partition)?.leaderEpoch !== leaderEpoch) return;
      }
      // A leader whose epochs contradict its own batches would otherwise cause a loop without any delay.
      const isRepeated = following.divergedAt === offset;
      if (isRepeated) following.notBeforeMs = clock.monotonicMs() + this.#settings.backoffMs;
      if (offset < bounds.logEndOffset) following.divergedAt = offset;
      telemetry.log[isRepeated ? "warn" : "info"](
        { partition: hosted.name, diverging, from: bounds.logEndOffset, to: offset },
        "truncating a log where it diverges from the leader's",
      );
      await (losesNothing ? hosted.truncate((own) => own.truncateTo(offset)) : this.#truncateTo(following, offset));
    });
  }

  async #truncateTo(following: Following, offset: number): Promise<void> {
    if (await this.#options.setAside.truncate(following.hosted, offset)) return;
    following.notBeforeMs = this.#context.clock.monotonicMs() + FULL_DISK_RETRY_MS;
  }

  /** The leader's log begins after the end of this one, or ends before it (unclean election). Source: AbstractFetcherThread. */
  async #moveIntoRange(following: Following): Promise<void> {
    const { hosted, leaderEpoch } = following;
    const { log } = hosted;
    const { peers, nodeId, telemetry } = this.#context;
    const ask = async (timestamp: number): Promise<number | undefined> => {
      const { topicId, partition } = hosted;
      const reply = await peers.broker(this.#leaderId).listOffsets(
        {
          replicaId: nodeId,
          isolationLevel: 0,
          partitions: [{ topicId, partition, currentLeaderEpoch: leaderEpoch, timestamp }],
          timeoutMs: 10_000,
        },
        { traceparent: "", deadlineMs: 10_000, callerNodeId: nodeId },
      );
      const found = reply.partitions[0];
      return found?.errorCode === KafkaError.NONE ? found.offset : undefined;
    };
    try {
      const leaderEnd = await ask(LATEST);
      if (leaderEnd === undefined) return;
      if (leaderEnd < log.logEndOffset) {
        telemetry.log.warn(
          { partition: hosted.name, from: log.logEndOffset, to: leaderEnd },
          "truncating a log to the end of the leader's, after an unclean election",
        );
        await this.#truncateTo(following, leaderEnd);
        return;
      }
      const leaderStart = await ask(EARLIEST_LOCAL);
      if (leaderStart === undefined || leaderStart < log.logEndOffset) return;
      // The leader of a tiered partition also rejects a log that ends at its local log start offset.
      if (leaderStart === log.logEndOffset && !hosted.settings.tier.isTiered) return;
      await this.#options.tiering.restartFollower(hosted, leaderStart);
      telemetry.log[hosted.settings.tier.isTiered ? "info" : "warn"](
        { partition: hosted.name, at: hosted.log.logStartOffset },
        "the leader has deleted the next records; the log restarts at the leader's log start offset",
      );
    } catch (error) {
      if (error instanceof StorageError) throw error;
      following.notBeforeMs = this.#context.clock.monotonicMs() + RETRY_MS;
    }
  }

  /** Sleeps for `ms`, or without a limit if it is undefined. The sleep ends early when a partition is added. */
  #sleep(ms: number | undefined): Promise<void> {
    if (this.#stopped) return Promise.resolve();
    return new Promise((resolve) => {
      const end = () => {
        clearTimeout(timer);
        this.#wake = undefined;
        resolve();
      };
      const timer = ms === undefined ? undefined : setTimeout(end, timerMs(ms));
      this.#wake = end;
    });
  }
}
