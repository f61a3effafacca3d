import { backoffMs, KafkaError, kafkaErrorName, Lent, type NodeId, timerMs } from "@moldau/base";
import type { ReadPartition, ReadReply, ReadResult } from "@moldau/contracts";
import type { NodeRegistration, RoleContext } from "@moldau/host";
import { truncationOffset } from "@moldau/partition";
import { StorageError } from "@moldau/segment-store";
import { hasSpaceFor } from "../directories/disk-space";
import type { HostedPartition } from "../partitions/hosted-partition";
import { appendReplicated } from "./append-replicated";
import { type FetchOptions, type FetchSettings, type Following, RETRY_MS } from "./following";
import type { ReplicationThrottles } from "./replication-throttles";

/** A new leader hears of its role within milliseconds of its followers, and producers wait for them: the first delays are shorter. */
const BACKOFF = { firstMs: 5, maxMs: RETRY_MS };
/** The timestamp with which ListOffsets returns the local log start offset. */
const EARLIEST_LOCAL = -4;

/** The outcome of one fetch request. */
export interface FetchRound {
  /** The partitions that got records. */
  received: readonly Following[];
  /** The partitions that have everything committed, if the leader accepts a replication stream. */
  streamable: readonly Following[];
}

/**
 * Fetches some partitions from one leader, in a loop. Each round is one Read with this node's id, which tells the
 * leader how far this broker's logs reach. Source: KIP-101, KIP-320, KIP-595, KIP-903.
 */
export class FetchLoop {
  readonly #context: RoleContext;
  readonly #registration: NodeRegistration;
  readonly #options: FetchOptions;
  readonly #throttles: ReplicationThrottles;
  readonly #settings: FetchSettings;
  readonly #leaderId: NodeId;
  readonly #onRound: (round: FetchRound) => void;
  readonly #following = new Map<HostedPartition, Following>();
  /** Busy partitions whose step will end the wait. */
  readonly #awaited = new Set<HostedPartition>();
  #running: Promise<void> | undefined;
  #stopped = false;
  #wake: (() => void) | undefined;
  /** Ends the read that waits at the leader when the partitions to fetch change. */
  #abort = new AbortController();
  #unreachable = false;
  /** When the partitions of this round were chosen (monotonic ms). */
  #dueAtMs = 0;
  maxLag = 0;

  /** `onRound` is called when a round's records are written. */
  constructor(options: FetchOptions, leaderId: NodeId, onRound: (round: FetchRound) => void) {
    this.#context = options.context;
    this.#registration = options.registration;
    this.#options = options;
    this.#throttles = options.throttles;
    this.#settings = options.settings;
    this.#leaderId = leaderId;
    this.#onRound = onRound;
  }

  get size(): number {
    return this.#following.size;
  }

  /** Fetches these too, from now on: the round under way is ended. */
  add(some: readonly Following[]): void {
    for (const following of some) this.#following.set(following.hosted, following);
    this.#interrupt();
    this.#running ??= this.#run();
  }

  remove(hosted: HostedPartition): void {
    this.#following.delete(hosted);
  }

  /** Removes it; false if it is not fetched here any more, or in a newer leader epoch. */
  take(following: Following): boolean {
    return this.#following.get(following.hosted) === following && this.#following.delete(following.hosted);
  }

  /** Partitions that got no records since `sinceMs`. */
  *idleSince(sinceMs: number): Generator<Following, void, undefined> {
    for (const following of this.#following.values()) if (following.lastRecordsMs < sinceMs) yield following;
  }

  stop(): Promise<void> {
    this.#stopped = true;
    this.#interrupt();
    return this.#running ?? Promise.resolve();
  }

  #interrupt(): void {
    this.#wake?.();
    this.#abort.abort();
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
        this.#unreachable = false;
      } catch (error) {
        if (signal.aborted) continue;
        const level = this.#unreachable ? "debug" : "warn";
        this.#unreachable = true;
        const reason = error instanceof Error ? error.message : String(error);
        this.#context.telemetry.log[level]({ leader: this.#leaderId }, `cannot fetch from the leader: ${reason}`);
        await this.#sleep(this.#settings.backoffMs);
      }
    }
  }

  #due(): Following[] {
    const nowMs = (this.#dueAtMs = this.#context.clock.monotonicMs());
    return [...this.#following.values()].filter(
      ({ hosted, notBeforeMs, inSync }) =>
        !hosted.isBusy &&
        notBeforeMs <= nowMs &&
        this.#registration.nodeEpoch >= 0 &&
        !this.#throttles.holdsBackFetch(hosted, inSync),
    );
  }

  /** Shortens a wait or has it interrupted, so that it ends when a partition that is left out for now may be fetched. */
  #untilNextDue(waitMs: number): number {
    const nowMs = this.#context.clock.monotonicMs();
    let shortestMs = waitMs;
    for (const { hosted, notBeforeMs } of this.#following.values()) {
      if (notBeforeMs > this.#dueAtMs) shortestMs = Math.min(shortestMs, Math.max(1, Math.ceil(notBeforeMs - nowMs)));
      else if (hosted.isBusy) this.#fetchWhenIdle(hosted);
    }
    return shortestMs;
  }

  /** After a move of its leader, producers wait for a follower that truncates its log. */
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
      const reply = await this.#ask(partitions, signal, lent);
      const received: Following[] = [];
      const streamable: Following[] = [];
      let lag = 0;
      let taken = 0;
      for (const [i, result] of reply.partitions.entries()) {
        const following = asked[i]!;
        const { hosted } = following;
        // The metadata changed, or the log was truncated, while the read was under way.
        if (this.#following.get(hosted) !== following || hosted.isBusy || hosted.isRemoved) continue;
        if (hosted.replica.assignedEndOffset !== partitions[i]!.fetchOffset) continue;
        taken++;
        const write = this.#take(following, result);
        if (write) {
          writes.push(write);
          received.push(following);
          following.lastRecordsMs = this.#context.clock.monotonicMs();
        }
        const isAccepted = result.errorCode === KafkaError.NONE && result.divergingEpoch < 0;
        if (isAccepted && following.inSync && reply.streamVersion !== undefined) streamable.push(following);
        lag = Math.max(lag, result.highWatermark - hosted.replica.assignedEndOffset);
      }
      this.maxLag = lag;
      await Promise.all(writes);
      this.#onRound({ received, streamable });
      // A leader in the same process responds within the microtask queue. If no response could be used because an
      // append is still being written, yield to the event loop so that the write can finish.
      if (taken === 0) await new Promise((resolve) => setImmediate(resolve));
    } finally {
      // The writes use the memory of the response until all of them are settled.
      await Promise.allSettled(writes);
      lent.giveBack();
    }
  }

  #ask(partitions: ReadPartition[], signal: AbortSignal, lent: Lent): Promise<ReadReply> {
    const { nodeId, peers } = this.#context;
    const { waitMaxMs, minBytes, responseMaxBytes } = this.#settings;
    return peers.broker(this.#leaderId).read(
      {
        replicaId: nodeId,
        replicaEpoch: this.#registration.nodeEpoch,
        maxWaitMs: this.#untilNextDue(waitMaxMs),
        minBytes,
        maxBytes: responseMaxBytes,
        isolationLevel: 0,
        partitions,
        rackId: "",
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
  #take(following: Following, result: ReadResult): Promise<void> | undefined {
    const { hosted } = following;
    switch (result.errorCode) {
      case KafkaError.NONE:
        if (result.divergingEpoch >= 0) {
          this.#truncate(hosted, { epoch: result.divergingEpoch, endOffset: result.divergingEndOffset });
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
        following.notBeforeMs =
          this.#context.clock.monotonicMs() + backoffMs(BACKOFF, following.refusals++, Math.random());
        return undefined;
    }
  }

  #truncate(hosted: HostedPartition, diverging: { epoch: number; endOffset: number }): void {
    hosted.step(async () => {
      const { log, replica } = hosted;
      const end = log.endOffsetForEpoch(diverging.epoch);
      const bounds = { logEndOffset: log.logEndOffset, highWatermark: replica.highWatermark };
      const offset = truncationOffset(diverging, end.endOffset < 0 ? undefined : end, bounds);
      const { telemetry } = this.#context;
      telemetry.log.info(
        { partition: hosted.name, diverging, from: bounds.logEndOffset, to: offset },
        "truncating a log where it diverges from the leader's",
      );
      await hosted.truncate(() => log.truncateTo(offset));
    });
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
      const leaderEnd = await ask(-1);
      if (leaderEnd === undefined) return;
      if (leaderEnd < log.logEndOffset) {
        telemetry.log.warn(
          { partition: hosted.name, from: log.logEndOffset, to: leaderEnd },
          "truncating a log to the end of the leader's, after an unclean election",
        );
        await hosted.truncate(() => log.truncateTo(leaderEnd));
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

  /** Ends early when a partition is added. */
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
