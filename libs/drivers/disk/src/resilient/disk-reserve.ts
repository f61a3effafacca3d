import { randomBytes } from "node:crypto";
import { join } from "node:path";
import type { Disk } from "../disk";
import { writeFile } from "../small-files";

const MB = 1024 * 1024;
/** The default reserve is a tenth of the file system, and at most this. */
const DEFAULT_BYTES_MAX = 128 * MB;
const FILE_BYTES_MAX = 4 * MB;
/** The free space is measured again after at least this much was written. */
const MEASURE_BYTES_MIN = 64 * 1024;

/** The name of a reserve file begins with this. It may be deleted at any time. */
export const RESERVE_FILE_PREFIX = ".moldau_reserve";

/**
 * Writes in the order in which a filling disk stops them.
 * - "client": records of producers. They stop at the reserve.
 * - "replica": records that a leader has accepted. They may use half of the reserve, so that replicas on equally full disks catch up.
 * - "system": offsets, transaction state and compaction. They leave only what the metadata log and checkpoints need.
 */
export type WriteKind = "client" | "replica" | "system";

export interface DiskReserveOptions {
  /** The role that uses the directory: a broker and a controller may share one. */
  user: "logs" | "metadata";
  /** -1 for the default, 0 for no reserve. */
  reserveBytes: number;
  /** Called when `isFull` has changed. */
  onChange(reserve: DiskReserve): void;
}

/**
 * Tracks the free space of a directory's file system, so that writes can be rejected before it runs out. Other programs can still use
 * up the space. For that case a small part of the reserve is held in a file, which is deleted when a write fails.
 */
export class DiskReserve {
  readonly directory: string;
  readonly #disk: Disk;
  readonly #options: DiskReserveOptions;
  readonly #file: string;
  #reserveBytes = 0;
  /** The usable bytes as last measured, less what was written since. */
  #usableBytes = Infinity;
  #bytesUntilMeasurement = Infinity;
  #measuring: Promise<void> | undefined;
  #isFull = false;
  /** Whether the reserve file exists; undefined at the start, and after a failed write of it. */
  #hasFile: boolean | undefined;
  #blockedWrites = 0;

  constructor(disk: Disk, directory: string, options: DiskReserveOptions) {
    this.#disk = disk;
    this.directory = directory;
    this.#options = options;
    this.#file = join(directory, `${RESERVE_FILE_PREFIX}_${options.user}`);
  }

  /** The free space is below the reserve, or a write waits for space. */
  get isFull(): boolean {
    return this.#isFull;
  }
  get reserveBytes(): number {
    return this.#reserveBytes;
  }
  get usableBytes(): number {
    return this.#usableBytes;
  }

  hasSpaceFor(kind: WriteKind): boolean {
    if (!this.#isFull) return true;
    if (kind === "client" || this.#blockedWrites > 0) return false;
    return this.#usableBytes > (kind === "replica" ? this.#reserveBytes / 2 : this.#fileBytes / 4);
  }

  /**
   * Counts a write against the free space. A fast writer can use up the reserve between two periodic checks, so writes also
   * cause measurements.
   */
  noteWrite(sizeBytes: number): void {
    this.#usableBytes -= sizeBytes;
    this.#bytesUntilMeasurement -= sizeBytes;
    if (this.#bytesUntilMeasurement <= 0) void this.measure();
  }

  /** Never rejects. If the file system does not report its size, only a failed write marks it as full. */
  measure(): Promise<void> {
    return (this.#measuring ??= this.#measure().finally(() => (this.#measuring = undefined)));
  }

  /** Measures, and writes the reserve file if it is missing and there is ample space. Call this periodically, one call at a time. */
  async check(): Promise<void> {
    await this.measure();
    const sizeBytes = this.#fileBytes;
    if (this.#hasFile || this.#isFull || sizeBytes === 0) return;
    if (this.#usableBytes < this.#reserveBytes + 2 * sizeBytes) return;
    const found = await this.#disk.facts(this.#file).catch(() => undefined);
    try {
      // The content is random because some file systems compress.
      if (found?.sizeBytes !== sizeBytes) await writeFile(this.#disk, this.#file, randomBytes(sizeBytes), false);
      this.#hasFile = true;
    } catch {
      // The next check tries again. If the disk has failed, the writes that matter report it.
      this.#hasFile = undefined;
    }
  }

  /** Runs the retries of a write that failed for lack of space. The directory counts as full meanwhile. */
  async whileBlocked<T>(retry: () => Promise<T>): Promise<T> {
    this.#blockedWrites++;
    this.#update();
    try {
      return await retry();
    } finally {
      this.#blockedWrites--;
      void this.measure();
    }
  }

  /** Frees the space of the reserve file. */
  async deleteFile(): Promise<void> {
    this.#hasFile = false;
    await this.#disk.unlink(this.#file).catch(() => undefined);
  }

  get #fileBytes(): number {
    return Math.min(FILE_BYTES_MAX, Math.floor(this.#reserveBytes / 4));
  }

  async #measure(): Promise<void> {
    const space = await this.#disk.space(this.directory).catch(() => undefined);
    if (space === undefined || space.totalBytes === 0) {
      this.#usableBytes = Infinity;
    } else {
      const { reserveBytes } = this.#options;
      const defaultBytes = Math.min(DEFAULT_BYTES_MAX, Math.floor(space.totalBytes / 10));
      this.#reserveBytes = reserveBytes >= 0 ? reserveBytes : defaultBytes;
      this.#usableBytes = space.usableBytes;
    }
    // The next measurement follows after an eighth of the spare space, because several brokers may write to the same file system.
    this.#bytesUntilMeasurement = Math.max(MEASURE_BYTES_MIN, (this.#usableBytes - this.#reserveBytes) / 8);
    this.#update();
  }

  #update(): void {
    // Writes resume a little above the reserve, so that the state does not change with every write.
    const neededBytes = this.#isFull ? this.#reserveBytes * 1.125 : this.#reserveBytes;
    const isFull = this.#blockedWrites > 0 || this.#usableBytes < neededBytes;
    if (isFull === this.#isFull) return;
    this.#isFull = isFull;
    this.#options.onChange(this);
  }
}
