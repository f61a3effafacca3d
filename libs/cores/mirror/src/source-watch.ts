import { BoundedMap } from "@moldau/base";

/** A report of an idle partition is at most this old while its fetcher works. */
const FRESH_MS = 3_000;
/** When there are this many samples, every second one is dropped, which only makes the lag less exact. */
const SAMPLES_MAX = 256;
const WRITERS_MAX = 8;
/** A gateway that has forwarded a batch to the source reports it as its own (claims it) within this time. */
const CLAIM_MS = 2_000;
const UNCLAIMED_MAX = 50_000;
const RATE_WINDOW_MS = 2_000;
/** Under a rate limit, a partition that is behind may get no batch for this long. */
const LIMITED_GAP_MS = 30_000;
/** After this long, a reader's offset beyond the source's end is checked again. */
const DOUBT_MS = 10_000;

/** A producer that writes to the source directly, and not through this cluster's gateways. */
export interface ForeignWriter {
  readonly producerId: number;
  readonly isTransactional: boolean;
  readonly atMs: number;
}

/**
 * What the leader of a mirrored partition has learned about its source: how far it is behind, and who writes there.
 * All times are monotonic.
 */
export class SourceWatch {
  /** The source's last reported high watermark; -1 before the first report. */
  sourceEndOffset = -1;
  /** Why the last fetch failed; empty if it did not. */
  problem = "";
  /** When the current `sourceEndOffset` was first reported. */
  changedMs = 0;
  readonly #beganMs: number;
  #reportedMs = -Infinity;
  #completeMs: number | undefined;
  /** The source's ends that are not committed here yet, oldest first. */
  #samples: { endOffset: number; atMs: number }[] = [];
  readonly #writers = new BoundedMap<number, ForeignWriter>(WRITERS_MAX);
  /** When batches without a producer id have arrived, by offset. */
  readonly #unclaimed = new Map<number, number>();
  /** When a reader first asked for each offset beyond the source's end. */
  #doubted: BoundedMap<number, number> | undefined;
  /** The bytes copied in the current window, and the rate of the previous window in bytes per second. */
  #window: { beganMs: number; bytes: number; rateBefore: number };

  constructor(nowMs: number) {
    this.#beganMs = nowMs;
    this.#window = { beganMs: nowMs, bytes: 0, rateBefore: 0 };
  }

  /** The source had this high watermark at `atMs`. */
  report(endOffset: number, atMs: number): void {
    if (atMs < this.#reportedMs) return;
    this.#reportedMs = atMs;
    if (endOffset !== this.sourceEndOffset) this.changedMs = atMs;
    this.sourceEndOffset = endOffset;
    if (this.#samples.length >= SAMPLES_MAX) this.#samples = this.#samples.filter((_, i) => i % 2 === 0);
    this.#samples.push({ endOffset, atMs });
  }

  /** The latest time at which all records of the source are known to be committed here. */
  completeMs(highWatermark: number): number | undefined {
    const reached = this.#samples.findLastIndex(({ endOffset }) => endOffset <= highWatermark);
    if (reached >= 0) this.#completeMs = this.#samples.splice(0, reached + 1).at(-1)!.atMs;
    return this.#completeMs;
  }

  /** Returns how long the source may have had records that are not committed here. A lower bound until it has caught up once. */
  lagMs(highWatermark: number, nowMs: number): number {
    const ageMs = nowMs - (this.completeMs(highWatermark) ?? this.#beganMs);
    return this.#samples.length === 0 && nowMs - this.#reportedMs < FRESH_MS ? 0 : ageMs;
  }

  /** The length of the period in which every write at the source has been noted here. */
  watchedMs(highWatermark: number): number {
    return Math.max(0, (this.completeMs(highWatermark) ?? 0) - this.#beganMs);
  }

  /** A batch that no gateway of this cluster has forwarded. */
  noteForeign(writer: ForeignWriter): void {
    this.#writers.set(writer.producerId, writer);
  }

  /** A batch without a producer id, which counts as foreign unless a gateway claims it. */
  noteAnonymous(baseOffset: number, nowMs: number): void {
    this.#unclaimed.set(baseOffset, nowMs);
    this.#expireUnclaimed(nowMs);
  }

  /** Notes that a gateway of this cluster has forwarded the batch, so it is not from a foreign writer. */
  claim(baseOffset: number): void {
    this.#unclaimed.delete(baseOffset);
  }

  /** The latest foreign writers, with their last writes. */
  writers(nowMs: number): ForeignWriter[] {
    this.#expireUnclaimed(nowMs);
    return [...this.#writers.values()];
  }

  /** The age of the oldest batch that may yet turn out to be foreign; -1 if there is none. */
  unclaimedAgeMs(nowMs: number): number {
    this.#expireUnclaimed(nowMs);
    const [oldestMs] = this.#unclaimed.values();
    return oldestMs === undefined ? -1 : nowMs - oldestMs;
  }

  #expireUnclaimed(nowMs: number): void {
    for (const [baseOffset, atMs] of this.#unclaimed) {
      if (nowMs - atMs < CLAIM_MS && this.#unclaimed.size <= UNCLAIMED_MAX) return;
      this.#unclaimed.delete(baseOffset);
      this.noteForeign({ producerId: -1, isTransactional: false, atMs });
    }
  }

  /**
   * Whether the source may have `offset`. False only if a report from after a reader first asked for that offset still ends
   * before it.
   */
  mayReach(offset: number, nowMs: number): boolean {
    if (offset <= this.sourceEndOffset) return true;
    this.#doubted ??= new BoundedMap(64);
    const askedMs = this.#doubted.get(offset);
    if (askedMs !== undefined && nowMs - askedMs < DOUBT_MS) return this.#reportedMs < askedMs + FRESH_MS;
    this.#doubted.set(offset, nowMs);
    return true;
  }

  noteBytes(bytes: number, nowMs: number): void {
    const window = this.#window;
    window.bytes += bytes;
    const lengthMs = nowMs - window.beganMs;
    if (lengthMs >= RATE_WINDOW_MS)
      this.#window = { beganMs: nowMs, bytes: 0, rateBefore: (1000 * window.bytes) / lengthMs };
  }

  /** The rate of the last complete window, or that of the current window if the last one is outdated. */
  bytesPerSecond(nowMs: number): number {
    const { beganMs, bytes, rateBefore } = this.#window;
    const lengthMs = nowMs - beganMs;
    const isCurrent = lengthMs < (this.#samples.length > 0 ? LIMITED_GAP_MS : RATE_WINDOW_MS);
    return isCurrent && rateBefore > 0 ? rateBefore : (1000 * bytes) / Math.max(RATE_WINDOW_MS, lengthMs);
  }
}
