/**
 * One partition in a gateway's cache of records. A *subscription* to its broker delivers *updates* with the partition's
 * offsets. While a consumer waits at the end, the partition is *followed*, and the updates also contain its new records. A
 * *sweep* runs every second, and drops what is unused.
 */
import { assert } from "@moldau/base";
import type { FollowedPartition, NewRecords, SubscribedPartition } from "@moldau/contracts";
import type { CacheContext, Isolation } from "./cache-context";
import type { Retention } from "./cache-memory";
import type { Received } from "./cached-range";
import { UNUSED_MS } from "./limits";
import { PartitionRanges } from "./partition-ranges";

export interface PartitionReader {
  readonly isolation: Isolation;
  readonly isWaiting: boolean;
  /** The partition has new records or offsets, is no longer followed, or has ended. */
  noteChange(partition: CachedPartition): void;
  /** Continues a waiting fetch, after all changes of one event. */
  resume(): void;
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
  /** What consumers have received since the last report to the broker. */
  readonly served = { fetches: 0, sizeBytes: 0 };
  readonly followed: FollowedPartition;
  state: "requested" | "known" | "ended" = "requested";
  /** Whether a consumer has wanted it since the last sweep. */
  isWanted = true;
  highWatermark = -1;
  lastStableOffset = -1;
  logStartOffset = -1;
  /** Whether its batches have been too large for the cache since the last sweep. Its consumers then read from the broker. */
  lacksMemory = false;
  #sharing: Sharing = { state: "unknown" };
  /** The end at which a consumer has last waited. */
  #followedOffset = Infinity;
  /** The isolation levels at which a consumer has reached the end since the last sweep. */
  readonly #reachedEnd = { uncommitted: false, committed: false };

  constructor(
    readonly subscribed: SubscribedPartition,
    private readonly context: Pick<CacheContext, "memory" | "time">,
  ) {
    this.ranges = new PartitionRanges(context.memory);
    this.followed = { handle: subscribed.handle, uncommitted: false, committed: false };
  }

  /** Consumers read below this offset. */
  endOffset(isolation: Isolation): number {
    return isolation === "committed" ? this.lastStableOffset : this.highWatermark;
  }

  /** `isLocal`: see `Route`. */
  update(update: NewRecords, isLocal: boolean): void {
    assert(this.state !== "ended", "a partition is updated after it has left its subscription");
    this.state = "known";
    this.highWatermark = update.highWatermark;
    this.lastStableOffset = update.lastStableOffset;
    this.logStartOffset = update.logStartOffset;
    if (update.records.length > 0)
      this.#keep(update, undefined, update.isStable === true, !isLocal && this.#isSharingLikely() ? "tail" : "brief");
    this.#noteChange();
  }

  /** Adds the batches of a shared read. Returns false if the memory did not suffice. */
  keepRead(received: Received, fetchOffset: number, isStable: boolean): boolean {
    const isNew = (this.followed.committed || this.followed.uncommitted) && fetchOffset >= this.#followedOffset;
    return this.#keep(received, fetchOffset, isStable, isNew ? "tail" : "replay");
  }

  /** Keeps what its only consumer has read from the broker, for a consumer that may start later. */
  keepDelivered(received: Received, fetchOffset: number, isStable: boolean): void {
    if (this.state !== "known" || !this.#isSharingLikely()) return;
    const { nowMs } = this.context.time;
    const isKept = this.ranges.add(received, { fetchOffset, isStable, retention: "replay", isDelivered: true, nowMs });
    if (!isKept) this.#sharing = { state: "disproved" };
  }

  /** `seen`: a second consumer reads the batches. `possible`: keeping them costs little. */
  expectSharing(evidence: "seen" | "possible"): void {
    if (evidence === "seen" || this.#sharing.state === "unknown")
      this.#sharing = { state: "likely", untilMs: this.context.time.nowMs + UNUSED_MS };
  }

  /** Notes that a consumer has reached the end. Returns true if the broker has to be told. */
  follow(isolation: Isolation): boolean {
    this.#reachedEnd[isolation] = true;
    this.#followedOffset = this.state === "known" ? this.endOffset(isolation) : this.subscribed.fetchOffset;
    if (this.followed[isolation]) return false;
    this.followed[isolation] = true;
    return true;
  }

  /** Stops following at the isolation levels that are no longer needed. Returns true if the broker has to be told. */
  unfollow(): boolean {
    let isChanged = false;
    for (const isolation of ["uncommitted", "committed"] as const) {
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

  #keep(received: Received, fetchOffset: number | undefined, isStable: boolean, retention: Retention): boolean {
    const { nowMs } = this.context.time;
    const isKept = this.ranges.add(received, { fetchOffset, isStable, retention, isDelivered: false, nowMs });
    this.lacksMemory ||= !isKept;
    return isKept;
  }

  #isSharingLikely(): boolean {
    if (this.#sharing.state === "likely" && this.context.time.nowMs > this.#sharing.untilMs)
      this.#sharing = { state: "disproved" };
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
