import { assert } from "@moldau/base";
import type { FollowerFetch, FollowerProgress } from "./follower-progress";
import type { EpochEnd } from "./truncation";

/** Why a follower has to fetch again. */
export type StreamEndReason =
  | "leader-epoch-changed"
  | "leader-offline"
  | "left-isr"
  | "follower-ineligible"
  | "follower-fetched"
  | "follower-left"
  | "gap"
  | "window-full"
  | "invalid-offset"
  | "read-failed"
  | "disconnected";

/**
 * Transitions:
 * - joining -> live: everything readable has been pushed. Until then the driver reads the missing batches from the log.
 * - live -> ended: a batch became readable without having been pushed.
 * - joining | live -> ended: the leader epoch changes, the follower leaves the ISR, fetches or joins again, the window is full, or
 *   the connection closes. This state is final; the follower fetches, and later joins with a new stream.
 */
export type StreamState = { at: "joining" } | { at: "live" } | { at: "ended"; reason: StreamEndReason };

/** A follower's request to stream a partition. */
export interface StreamJoin {
  /** The follower's position, as in a fetch. */
  fetch: FollowerFetch;
  leaderEpoch: number;
  lastFetchedEpoch: number;
  /** The end of `lastFetchedEpoch` in the leader's log. */
  epochEnd: EpochEnd | undefined;
}

/** Batches that follow each other in a log. */
export interface BatchRange {
  fromOffset: number;
  /** Exclusive. */
  endOffset: number;
  sizeBytes: number;
}

/**
 * The batches of one partition that a leader pushes to one follower, which then need not fetch. Only members of the ISR stream,
 * so that truncation, throttles and joining the ISR are decided by fetches alone.
 *
 * `StreamState` lists its transitions. A batch is pushed only if it begins at `pushedEnd`, so the follower gets no gap
 * and no repetition. A push is not an acknowledgement: the follower's log end moves only by its own reports, and a
 * report beyond `pushedEnd` ends the stream. Any inconsistency ends the stream, which is safe because the follower then fetches
 * from its real log end.
 */
export class FollowerStream {
  readonly follower: FollowerProgress;
  readonly #window: StreamWindow;
  #state: StreamState = { at: "joining" };
  #pushedEnd: number;

  /** `follower` has just reported its log end offset. */
  constructor(follower: FollowerProgress, window: StreamWindow, readableEnd: number) {
    this.follower = follower;
    this.#window = window;
    this.#pushedEnd = follower.logEndOffset;
    this.#noteBacklog(readableEnd);
  }

  get state(): StreamState {
    return this.#state;
  }

  /** The follower has, or will receive, all records below this offset. */
  get pushedEnd(): number {
    return this.#pushedEnd;
  }

  /**
   * How much may be pushed now. A member of the ISR can be far behind, since producers with acks=1 do not wait for it. Its
   * backlog must not fill the window, or the follower's other partitions would lose their streams. Unit: bytes.
   */
  get roomBytes(): number {
    const { limitBytes, usedBytes } = this.#window;
    const shareBytes = this.#state.at === "joining" ? Math.floor(limitBytes / 2) : limitBytes;
    return Math.max(0, shareBytes - usedBytes);
  }

  /** Decides whether to push batches that were written or read. If the result is `push`, the driver must send them. */
  offer(range: BatchRange, readableEnd: number, nowMs: number): "push" | "skip" | "window-full" {
    if (this.#state.at === "ended" || range.fromOffset !== this.#pushedEnd) return "skip";
    assert(this.follower.logEndOffset <= this.#pushedEnd, "a follower counts as having records that were not pushed");
    if (range.sizeBytes > this.roomBytes) return "window-full";
    this.#window.take(range.sizeBytes);
    this.#creditIdleTime(nowMs);
    this.#pushedEnd = range.endOffset;
    this.#noteBacklog(readableEnd);
    return "push";
  }

  /** Whether the log has readable batches that will never be pushed. */
  hasGap(readableEnd: number): boolean {
    return this.#state.at === "live" && this.#pushedEnd < readableEnd;
  }

  /** Whether the follower can have written its log up to this offset. */
  isPlausible(logEndOffset: number): boolean {
    return logEndOffset >= this.follower.logEndOffset && logEndOffset <= this.#pushedEnd;
  }

  end(reason: StreamEndReason, nowMs: number): void {
    assert(this.#state.at !== "ended", "a stream ends twice");
    this.#creditIdleTime(nowMs);
    this.#state = { at: "ended", reason };
  }

  #noteBacklog(readableEnd: number): void {
    if (this.#state.at === "joining" && this.#pushedEnd >= readableEnd) this.#state = { at: "live" };
  }

  /** An idle partition sends no acknowledgements. A follower that has confirmed everything was caught up until this moment. */
  #creditIdleTime(nowMs: number): void {
    const { follower } = this;
    if (this.#state.at !== "live" || follower.logEndOffset < this.#pushedEnd) return;
    follower.lastCaughtUpMs = Math.max(follower.lastCaughtUpMs, nowMs);
  }
}

/** A push counts as at least this large, since the follower keeps a buffer for each. Unit: bytes. */
const PUSH_BYTES_MIN = 4 * 1024;

/**
 * Flow control for one follower: the bytes that a leader has pushed to it, for all partitions, and that it has not finished
 * writing. Bytes are taken when a batch is accepted, sent when the accepted batches go out as one push, and released when the
 * follower reports them.
 */
export class StreamWindow {
  readonly limitBytes: number;
  /** These three counters are totals since the stream was opened. */
  #takenBytes = 0;
  #sentBytes = 0;
  #releasedBytes = 0;

  constructor(limitBytes: number) {
    this.limitBytes = limitBytes;
  }

  get usedBytes(): number {
    return this.#takenBytes - this.#releasedBytes;
  }

  /** The bytes that are reserved for the next push. */
  get unsentBytes(): number {
    return this.#takenBytes - this.#sentBytes;
  }

  take(sizeBytes: number): void {
    this.#takenBytes += sizeBytes;
  }

  /** Notes that the next push is sent. Returns the bytes that the follower will release for it. */
  send(): number {
    const bytes = this.unsentBytes === 0 ? 0 : Math.max(this.unsentBytes, PUSH_BYTES_MIN);
    this.#sentBytes += bytes;
    this.#takenBytes = this.#sentBytes;
    return bytes;
  }

  /** Frees room in the window. `releasedBytes` is the total that the follower has released so far. */
  release(releasedBytes: number): void {
    this.#releasedBytes = Math.max(this.#releasedBytes, Math.min(releasedBytes, this.#sentBytes));
  }
}
