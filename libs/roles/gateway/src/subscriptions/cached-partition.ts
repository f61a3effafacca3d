/**
 * One partition in a gateway's cache of records. A *subscription* to its broker delivers *updates* with the partition's
 * offsets. While a consumer waits at the end, the partition is *followed*, and the updates also contain its new records. A
 * *sweep* runs every second, and drops what is unused.
 */
import { assert } from "@moldau/base";
import type { FollowedPartition, NewRecords, SubscribedPartition } from "@moldau/contracts";
import { type CacheMemory, type Retention, UNUSED_MS } from "./cache-memory";
import type { Received } from "./cached-range";
import { type Arrival, PartitionRanges } from "./partition-ranges";

/** An isolation level, by its field in `FollowedPartition`. */
export type Isolation = "uncommitted" | "committed";
const ISOLATIONS = ["uncommitted", "committed"] as const;
const MEMORY_BACKOFF_MS = 2_000;

export interface PartitionReader {
  readonly isolation: Isolation;
  readonly isWaiting: boolean;
  /** The partition has new records or offsets, is no longer followed, or has ended. */
  noteChange(partition: CachedPartition): void;
  /** Continues a waiting fetch, after all changes of one event. */
  resume(): void;
}

export interface ReadWaiter {
  /** `failed`: the partitions for which the broker has to give each consumer its own response. */
  onReadEnd(partitions: readonly CachedPartition[], failed: ReadonlySet<CachedPartition>): void;
}

/** A read at the broker, which further consumers can wait for. */
export interface ReadInFlight {
  readonly waiters: Set<ReadWaiter>;
  /** Whether the broker waits for a download from remote storage if it has no records. */
  readonly mayWait: boolean;
  /** Whether the results list their aborted transactions, and so can serve both isolation levels. */
  readonly isStable: boolean;
}

/**
 * Whether later consumers will read the batches, so that they are worth keeping.
 *
 * - unknown → likely: a second consumer has appeared, or the only consumer's batches pass through the gateway's memory anyway.
 * - likely → disproved: no batch has been served twice for a while, or the only consumer has filled the free memory.
 * - disproved → likely: a second consumer has appeared.
 */
type Sharing = { state: "unknown" | "disproved" } | { state: "likely"; untilMs: number };

/**
 * What a gateway knows of one partition, in one leader epoch and for one subscription: its offsets, and some of its committed batches.
 *
 * - requested → known: the first update has arrived. The broker reports every later change, so only a read that begins afterwards
 *   may add batches.
 * - any → ended: the partition has left the subscription. Its batches are discarded, and a new subscription begins without any.
 */
export class CachedPartition {
  readonly ranges: PartitionRanges;
  readonly readers = new Set<PartitionReader>();
  /** The reads at the broker that are in flight, by their fetch offset. */
  readonly reads = new Map<number, ReadInFlight>();
  /** What consumers have received since the last report to the broker. */
  readonly served = { fetches: 0, sizeBytes: 0 };
  readonly followed: FollowedPartition;
  state: "requested" | "known" | "ended" = "requested";
  /** Whether a consumer has wanted it since the last sweep. */
  isWanted = true;
  highWatermark = -1;
  lastStableOffset = -1;
  logStartOffset = -1;
  /** When batches last found no memory. Monotonic. */
  #rejectedMs = -Infinity;
  #sharing: Sharing = { state: "unknown" };
  /** The end at which a consumer has last waited. */
  #followedOffset = Infinity;
  /** The isolation levels at which a consumer has reached the end since the last sweep. */
  readonly #reachedEnd = { uncommitted: false, committed: false };

  constructor(
    readonly subscribed: SubscribedPartition,
    memory: CacheMemory,
  ) {
    this.ranges = new PartitionRanges(memory);
    this.followed = { handle: subscribed.handle, uncommitted: false, committed: false };
  }

  /** Consumers read below this offset. */
  endOffset(isolation: Isolation): number {
    return isolation === "committed" ? this.lastStableOffset : this.highWatermark;
  }

  /** Returns the retention for the batches of a read from this offset. */
  retentionOf(fetchOffset: number): Retention {
    const isFollowed = this.followed.committed || this.followed.uncommitted;
    return isFollowed && fetchOffset >= this.#followedOffset ? "tail" : "replay";
  }

  /** `isLasting`: the broker reports each change of these records, so they stay valid. */
  update(
    update: NewRecords,
    { isStable, isLasting, nowMs }: { isStable: boolean; isLasting: boolean; nowMs: number },
  ): void {
    assert(this.state !== "ended", "a partition is updated after it has left its subscription");
    this.state = "known";
    this.highWatermark = update.highWatermark;
    this.lastStableOffset = update.lastStableOffset;
    this.logStartOffset = update.logStartOffset;
    if (update.records.length > 0) {
      const retention = isLasting && this.#isSharingLikely(nowMs) ? "tail" : "brief";
      this.keep(update, { fetchOffset: undefined, isStable, retention, isDelivered: false, nowMs });
    }
    this.#noteChange();
  }

  /** Adds batches that consumers wait for. Returns false if the memory did not suffice. */
  keep(received: Received, arrival: Arrival): boolean {
    const isKept = this.ranges.add(received, arrival);
    if (!isKept) this.#rejectedMs = arrival.nowMs;
    return isKept;
  }

  /** Whether a shared read would probably be discarded, because slow consumers hold the memory, or the batches are too large for it. */
  lacksMemory(nowMs: number): boolean {
    return nowMs - this.#rejectedMs < MEMORY_BACKOFF_MS;
  }

  /** Keeps what its only consumer has read from the broker, for a consumer that may start later. */
  keepDelivered(received: Received, read: { fetchOffset: number; isStable: boolean; nowMs: number }): void {
    if (this.state !== "known" || !this.#isSharingLikely(read.nowMs)) return;
    const isKept = this.ranges.add(received, { retention: "replay", isDelivered: true, ...read });
    if (!isKept) this.#sharing = { state: "disproved" };
  }

  /** `seen`: a second consumer reads the batches. `possible`: keeping them costs little. */
  expectSharing(evidence: "seen" | "possible", nowMs: number): void {
    if (evidence === "seen" || this.#sharing.state === "unknown")
      this.#sharing = { state: "likely", untilMs: nowMs + UNUSED_MS };
  }

  /** Notes that a consumer has reached the end. Returns true if the broker has to be told. */
  follow(isolation: Isolation): boolean {
    this.#reachedEnd[isolation] = true;
    this.#followedOffset = this.endOffset(isolation);
    if (this.followed[isolation]) return false;
    this.followed[isolation] = true;
    return true;
  }

  /** Stops following at the isolation levels that are no longer needed. Returns true if the broker has to be told. */
  unfollow(): boolean {
    let isChanged = false;
    for (const isolation of ISOLATIONS) {
      if (this.followed[isolation] && !this.#isNeeded(isolation)) {
        this.followed[isolation] = false;
        isChanged = true;
      }
      this.#reachedEnd[isolation] = false;
    }
    if (isChanged) this.#noteChange();
    return isChanged;
  }

  end(): void {
    this.state = "ended";
    this.ranges.clear();
    this.#noteChange();
  }

  #isSharingLikely(nowMs: number): boolean {
    if (this.#sharing.state === "likely" && nowMs > this.#sharing.untilMs) this.#sharing = { state: "disproved" };
    return this.#sharing.state === "likely";
  }

  #isNeeded(isolation: Isolation): boolean {
    for (const reader of this.readers)
      if (reader.isolation === isolation && (reader.isWaiting || this.#reachedEnd[isolation])) return true;
    return false;
  }

  #noteChange(): void {
    for (const reader of this.readers) reader.noteChange(this);
  }
}
