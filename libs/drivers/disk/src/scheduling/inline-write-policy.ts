import { CopyCost } from "./copy-cost";
import { StallBackoff } from "./stall-backoff";

/** Above this size the thread pool costs nothing compared with the copy. */
export const LARGEST_INLINE_WRITE_BYTES = 384 * 1024;
/**
 * A write that would probably take longer goes to the thread pool. A copy of 64 KB takes 0.03 ms. On a busy host it takes several times
 * that, but so does the way through the pool. It takes more than ten times that if the kernel has no free pages: in a virtual machine
 * that returned its free memory to its host, or if the page cache must be cleared first.
 */
const EXPENSIVE_MS = 0.35;
/** Synchronous writes stop at this share of the dirty pages at which the kernel begins to make writers wait for the disk. */
const SAFE_SHARE = 0.6;

/** The pages in the page cache that are not on the disk, in any unit. */
export interface DirtyPages {
  /** Changed pages, and those that are being written. */
  dirty: number;
  /** Above `backgroundLimit` the kernel writes in the background, above `limit` it blocks writers. */
  backgroundLimit: number;
  limit: number;
}

/**
 * Decides whether a write may be synchronous, in the calling thread, instead of in the thread pool. That saves two thirds of its
 * CPU, and is harmless as long as it is a copy into free memory. A copy that takes longer than the thread pool costs is not worth
 * it. Half way between its two limits of dirty pages the kernel begins to make writers wait for the disk (balance_dirty_pages),
 * so the level must be well below that, and the last slow write must be some time ago.
 */
export class InlineWritePolicy {
  #hasRoom = false;
  readonly #backoff = new StallBackoff();
  readonly #cost = new CopyCost(() => EXPENSIVE_MS);

  /** Updates the kernel's counters; undefined if there are none, and then only slow writes count. */
  observe(pages: DirtyPages | undefined): void {
    this.#hasRoom = pages === undefined || pages.dirty < (SAFE_SHARE * (pages.backgroundLimit + pages.limit)) / 2;
  }

  mayWriteNow(sizeBytes: number, nowMs: number): boolean {
    if (!this.#hasRoom || sizeBytes > LARGEST_INLINE_WRITE_BYTES || !this.#backoff.isOver(nowMs)) return false;
    return this.#cost.isWorth(sizeBytes, nowMs);
  }

  /** Records a synchronous write that ended at `nowMs`. */
  took(durationMs: number, sizeBytes: number, nowMs: number): void {
    this.#cost.took(durationMs, sizeBytes, nowMs);
    this.#backoff.took(durationMs, nowMs);
  }
}

/** Reads the kernel's counters in /proc/vmstat; undefined if they are missing. */
export function readDirtyPages(vmstat: string): DirtyPages | undefined {
  const valueOf = (name: string): number => Number(new RegExp(`^${name} (\\d+)$`, "m").exec(vmstat)?.[1]);
  const pages = {
    dirty: valueOf("nr_dirty") + valueOf("nr_writeback"),
    backgroundLimit: valueOf("nr_dirty_background_threshold"),
    limit: valueOf("nr_dirty_threshold"),
  };
  return Object.values(pages).some(Number.isNaN) ? undefined : pages;
}
