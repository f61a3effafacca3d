import { CopyCost } from "./copy-cost";
import { StallBackoff } from "./stall-backoff";

/** Above this size the thread pool costs little compared with the copy, and the copy would block the event loop for too long. */
const LARGEST_BYTES = 2 * 1024 * 1024;
/**
 * The longest time for which a synchronous read pays off: the cost of the thread pool, plus a copy at a quarter of memory's
 * speed.
 */
const worthMs = (sizeBytes: number): number => 0.15 + sizeBytes / (2 * 1024 * 1024);
/** Bytes that were written or read within this time are probably in the page cache. */
const FRESH_MS = 60_000;
const GRANULE_BYTES = 4 * 1024 * 1024;

/**
 * Tracks which parts of an open file were used recently. The file is divided into pieces of `GRANULE_BYTES`, and each piece
 * remembers only a used prefix. That can miss cached bytes, but needs little memory.
 */
class FreshParts {
  /** How much of a piece was used, without a gap from its beginning. Unit: bytes. */
  readonly #lengths: number[] = [];
  /** When the oldest of these bytes were last used, at the earliest. */
  readonly #touchedAtMs: number[] = [];
  newestMs = -Infinity;

  touch(position: number, end: number, nowMs: number): void {
    this.newestMs = nowMs;
    for (let i = Math.floor(position / GRANULE_BYTES); i * GRANULE_BYTES < end; i++) {
      const from = Math.max(0, position - i * GRANULE_BYTES);
      const to = Math.min(GRANULE_BYTES, end - i * GRANULE_BYTES);
      const known = this.#lengthOf(i, nowMs);
      // A use of the whole known prefix renews its time. A use that only extends the prefix keeps the time of its oldest bytes.
      if (from === 0 && to >= known) {
        this.#lengths[i] = to;
        this.#touchedAtMs[i] = nowMs;
      } else if (from <= known) {
        this.#lengths[i] = Math.max(known, to);
      }
    }
  }

  has(position: number, end: number, nowMs: number): boolean {
    for (let i = Math.floor(position / GRANULE_BYTES); i * GRANULE_BYTES < end; i++) {
      if (this.#lengthOf(i, nowMs) < Math.min(GRANULE_BYTES, end - i * GRANULE_BYTES)) return false;
    }
    return true;
  }

  #lengthOf(i: number, nowMs: number): number {
    const touchedAtMs = this.#touchedAtMs[i];
    return touchedAtMs === undefined || nowMs - touchedAtMs > FRESH_MS ? 0 : this.#lengths[i]!;
  }
}

/**
 * Decides whether a read may be synchronous, in the calling thread, instead of in the thread pool. That saves a quarter of its
 * CPU, and is harmless as long as the bytes are in the page cache. Linux only tells that through `preadv2(RWF_NOWAIT)`, which
 * Node does not call. So the read must be of bytes that were written or read through the same descriptor within the last minute,
 * such reads must be as fast as copies, and the last wait for the disk must be some time ago.
 */
export class InlineReadPolicy {
  readonly #files = new Map<number, FreshParts>();
  readonly #cost = new CopyCost(worthMs);
  readonly #backoff = new StallBackoff();
  #sweptAtMs = 0;

  /** The number of files that are tracked. */
  get files(): number {
    return this.#files.size;
  }

  mayReadNow(descriptor: number, position: number, sizeBytes: number, nowMs: number): boolean {
    if (sizeBytes > LARGEST_BYTES || !this.#cost.isWorth(sizeBytes, nowMs)) return false;
    return this.isCached(descriptor, position, sizeBytes, nowMs);
  }

  /** Whether these bytes were used recently, and no read has waited for the disk lately. */
  isCached(descriptor: number, position: number, sizeBytes: number, nowMs: number): boolean {
    if (!this.#backoff.isOver(nowMs)) return false;
    return this.#files.get(descriptor)?.has(position, position + sizeBytes, nowMs) ?? false;
  }

  /** Records a synchronous read that ended at `nowMs`. */
  took(durationMs: number, sizeBytes: number, nowMs: number): void {
    this.#cost.took(durationMs, sizeBytes, nowMs);
    this.#backoff.took(durationMs, nowMs);
  }

  /** Records that these bytes were written or read. */
  touched(descriptor: number, position: number, sizeBytes: number, nowMs: number): void {
    let parts = this.#files.get(descriptor);
    if (parts === undefined) this.#files.set(descriptor, (parts = new FreshParts()));
    parts.touch(position, position + sizeBytes, nowMs);
    if (nowMs - this.#sweptAtMs > FRESH_MS) this.#sweep(nowMs);
  }

  /** Forgets a closed descriptor, whose number may be reused for another file. */
  forget(descriptor: number): void {
    this.#files.delete(descriptor);
  }

  /** Forgets files that are no longer used. */
  #sweep(nowMs: number): void {
    this.#sweptAtMs = nowMs;
    for (const [descriptor, { newestMs }] of this.#files) {
      if (nowMs - newestMs > FRESH_MS) this.#files.delete(descriptor);
    }
  }
}
