import { join } from "node:path";
import type { StoreEvent } from "../environment";
import type { Disk } from "@moldau/disk";
import { isMissing, storageFailure } from "../storage-error";

/** Deleting a large file in one call blocks the whole disk for most of a second per GB. */
const STEP_BYTES = 64 * 1024 * 1024;

interface PendingDeletion {
  path: string;
  dueMs: number;
}

/**
 * Files and directories that wait for their deletion. Large files are truncated step by step first. If the process ends before, the next
 * start recognizes them by their names.
 */
export class DeletionQueue {
  readonly #disk: Disk;
  readonly #emit: (event: StoreEvent) => void;
  #pending: PendingDeletion[] = [];

  constructor(disk: Disk, emit: (event: StoreEvent) => void) {
    this.#disk = disk;
    this.#emit = emit;
  }

  get size(): number {
    return this.#pending.length;
  }

  add(paths: readonly string[], dueMs: number): void {
    for (const path of paths) this.#pending.push({ path, dueMs });
  }

  /** Deletes what is due or urgent, one after another. A failure is reported, and tried again at the next start. */
  async step(nowMs: number, isUrgent: (path: string) => boolean): Promise<void> {
    const due = new Set(this.#pending.filter(({ path, dueMs }) => dueMs <= nowMs || isUrgent(path)));
    this.#pending = this.#pending.filter((one) => !due.has(one));
    for (const { path, dueMs } of due) {
      try {
        this.#emit({ type: "filesDeleted", path, sizeBytes: await this.#remove(path, dueMs <= nowMs) });
      } catch (error) {
        if (!isMissing(error))
          this.#emit({ type: "deletionFailed", path, error: storageFailure(path, "Deleting", error) });
      }
    }
  }

  /** Before its delay has passed a file may still be read, so it is not truncated. */
  async #remove(path: string, mayTruncate: boolean): Promise<number> {
    const entries = await this.#disk.list(path).catch(() => undefined);
    if (!entries) return this.#removeFile(path, mayTruncate);
    let bytes = 0;
    for (const entry of entries) {
      const inner = join(path, entry.name);
      bytes += await (entry.isDirectory ? this.#remove(inner, mayTruncate) : this.#removeFile(inner, mayTruncate));
    }
    await this.#disk.removeDirectory(path);
    return bytes;
  }

  async #removeFile(path: string, mayTruncate: boolean): Promise<number> {
    const { sizeBytes } = await this.#disk.facts(path);
    if (mayTruncate && sizeBytes > STEP_BYTES) {
      const descriptor = await this.#disk.open(path);
      try {
        for (let left = sizeBytes - STEP_BYTES; left > 0; left -= STEP_BYTES)
          await this.#disk.truncate(descriptor, left);
      } finally {
        await this.#disk.close(descriptor);
      }
    }
    await this.#disk.unlink(path);
    return sizeBytes;
  }
}
