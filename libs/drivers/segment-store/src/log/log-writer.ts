import { assert } from "@moldau/base";
import type { Environment } from "../environment";
import type { Segment } from "../segment/segment";

/** The limits of a single writev. */
const MAX_WRITE_BYTES = 4 * 1024 * 1024;
const MAX_WRITE_PARTS = 512;

interface Queued {
  segment: Segment;
  position: number;
  bytes: Uint8Array;
  /** Log end offset when this part is written. */
  endOffset: number;
}

interface Waiter {
  endOffset: number;
  resolve: () => void;
  reject: (error: unknown) => void;
}

export interface WriterOwner {
  /** Creates the files of a segment before the first write to it. */
  prepare(segment: Segment): Promise<void>;
  /** A write failed: returns the error for all waiting appends. Nothing is written any more. */
  onFailure(path: string, error: unknown): unknown;
}

/**
 * Writes a log's batches in order, one write at a time. While the disk accepts synchronous writes (`Disk.writeNow`), a batch is written
 * before `write` returns. Otherwise a loop in the background takes over, so that a slow disk does not stall the process, and batches that
 * arrive during one of its writes share the next writev. Different logs are written in parallel.
 *
 * - idle → running: the disk or the file is not ready for a synchronous write.
 * - running → idle: the queue is empty. After a failed write it is emptied, all waiters are rejected, and the log
 *   accepts no further batch.
 *
 * `writtenOffset` moves only when a write has returned, and only one write is in progress. So everything below it is in
 * the file, without holes, and a waiter is never resolved before an earlier one's batch is written.
 */
export class LogWriter {
  readonly #environment: Environment;
  readonly #owner: WriterOwner;
  #queue: Queued[] = [];
  #waiters: Waiter[] = [];
  #writtenOffset: number;
  #queuedBytes = 0;
  #running: Promise<void> | undefined;
  #failure: unknown;
  #drained: (() => void)[] = [];

  constructor(environment: Environment, owner: WriterOwner, writtenOffset: number) {
    this.#environment = environment;
    this.#owner = owner;
    this.#writtenOffset = writtenOffset;
  }

  /** The operating system has all batches below this offset. */
  get writtenOffset(): number {
    return this.#writtenOffset;
  }

  get queuedBytes(): number {
    return this.#queuedBytes;
  }

  /** Call `write` after the last batch of an append. */
  enqueue(segment: Segment, position: number, bytes: Uint8Array, endOffset: number): void {
    this.#queue.push({ segment, position, bytes, endOffset });
    this.#queuedBytes += bytes.length;
  }

  /** Begins to write what is queued. The owner never hears of a failure from within this call. */
  write(): void {
    if (this.#running !== undefined) return;
    try {
      while (this.#queue.length > 0 && this.#writeNow());
    } catch (error) {
      this.#running = this.#run({ error });
      return;
    }
    if (this.#queue.length > 0) this.#running = this.#run();
  }

  whenWritten(endOffset: number): Promise<void> {
    if (endOffset <= this.#writtenOffset) return Promise.resolve();
    // The failure is a StorageError already.
    if (this.#failure !== undefined) return Promise.reject(this.#failure as Error);
    return new Promise((resolve, reject) => this.#waiters.push({ endOffset, resolve, reject }));
  }

  /** Resolves when nothing is queued, whether it was written or failed. */
  async idle(): Promise<void> {
    while (this.#running) await this.#running;
  }

  /** Resolves when fewer than `bytes` are queued. */
  whenBelow(bytes: number): Promise<void> {
    if (this.#queuedBytes < bytes) return Promise.resolve();
    return new Promise<void>((resolve) => this.#drained.push(resolve)).then(() => this.whenBelow(bytes));
  }

  /** Call this after a truncation, while nothing is queued. */
  reset(writtenOffset: number): void {
    assert(this.#queue.length === 0, "a log is truncated while batches wait for their write");
    this.#writtenOffset = writtenOffset;
  }

  /** Returns false if the next write has to wait for its file, or for the disk. */
  #writeNow(): boolean {
    const { files, disk } = this.#environment;
    const { segment, position } = this.#queue[0]!;
    const file = segment.isNew ? undefined : files.acquireIfOpen(segment.logPath);
    if (file === undefined) return false;
    const parts = this.#nextParts();
    try {
      if (!disk.writeNow(file.descriptor, parts, position)) return false;
    } finally {
      files.release(file);
    }
    this.#written(parts.length);
    return true;
  }

  /** Writes the queue in the background. `failed` holds the error of a synchronous write, which this loop reports. */
  async #run(failed?: { error: unknown }): Promise<void> {
    // Appends of the same turn of the event loop share the first write.
    await Promise.resolve();
    while (this.#queue.length > 0) {
      const { segment, position } = this.#queue[0]!;
      try {
        if (failed !== undefined) throw failed.error;
        if (segment.isNew) await this.#owner.prepare(segment);
        const { files, disk } = this.#environment;
        const acquired = files.acquire(segment.logPath);
        const file = acquired instanceof Promise ? await acquired : acquired;
        const parts = this.#nextParts();
        try {
          if (!disk.writeNow(file.descriptor, parts, position)) await disk.write(file.descriptor, parts, position);
        } finally {
          files.release(file);
        }
        this.#written(parts.length);
      } catch (error) {
        this.#fail(this.#owner.onFailure(segment.logPath, error));
      }
    }
    this.#running = undefined;
  }

  /** The bytes of the next batches that can share a write: of one segment, within the limits. */
  #nextParts(): Uint8Array[] {
    const queue = this.#queue;
    const { segment, bytes } = queue[0]!;
    const parts = [bytes];
    let sizeBytes = bytes.length;
    while (parts.length < Math.min(queue.length, MAX_WRITE_PARTS)) {
      const next = queue[parts.length]!;
      sizeBytes += next.bytes.length;
      if (next.segment !== segment || sizeBytes > MAX_WRITE_BYTES) break;
      parts.push(next.bytes);
    }
    return parts;
  }

  /** Notes that the first `count` batches of the queue are written. */
  #written(count: number): void {
    const queue = this.#queue;
    const { segment, position, bytes, endOffset } = queue[count - 1]!;
    assert(endOffset > this.#writtenOffset, "batches are written out of order");
    segment.writtenBytes = position + bytes.length;
    this.#queuedBytes -= segment.writtenBytes - queue[0]!.position;
    this.#writtenOffset = endOffset;
    if (count < queue.length) queue.splice(0, count);
    else while (queue.length > 0) queue.pop();
    if (this.#waiters.length + this.#drained.length > 0) this.#wake();
  }

  #wake(): void {
    const waiters = this.#waiters;
    let done = 0;
    while (done < waiters.length && waiters[done]!.endOffset <= this.#writtenOffset) waiters[done++]!.resolve();
    this.#waiters = waiters.slice(done);
    for (const resolve of this.#drained.splice(0)) resolve();
  }

  #fail(failure: unknown): void {
    this.#failure = failure;
    this.#queue = [];
    this.#queuedBytes = 0;
    for (const waiter of this.#waiters.splice(0)) waiter.reject(failure);
    for (const resolve of this.#drained.splice(0)) resolve();
  }
}
