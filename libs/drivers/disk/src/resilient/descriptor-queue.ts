import type { Disk } from "../disk";
import { errnoOf } from "../errno";

/** If no file is closed for this long, the first waiting call tries anyway: the files in use may be waiting for it. */
const STALL_MS = 20;

const queues = new WeakMap<Disk, DescriptorQueue>();

/**
 * Shares the file descriptors of a process among its brokers and controllers. Together they may open at most twice
 * `Disk.idleFilesMax` files, which leaves the rest of the process's limit to connections. Beyond that, or if the system has no
 * descriptor left, idle files are closed and calls wait in order.
 */
export class DescriptorQueue {
  /** One function for each file cache, which closes some of its idle files. */
  readonly caches = new Set<() => Promise<unknown>>();
  readonly #openMax: number;
  #openCount = 0;
  readonly #waiting = new Set<() => void>();
  #timer: NodeJS.Timeout | undefined;

  private constructor(disk: Disk) {
    this.#openMax = 2 * (disk.idleFilesMax?.() ?? Infinity);
  }

  static of(disk: Disk): DescriptorQueue {
    let queue = queues.get(disk);
    if (queue === undefined) queues.set(disk, (queue = new DescriptorQueue(disk)));
    return queue;
  }

  /** Runs a call that opens a file. Call `release` when that file is closed. */
  async acquire<T>(open: () => Promise<T>): Promise<T> {
    for (let mustWait = this.#openCount >= this.#openMax; ; mustWait = true) {
      if (mustWait) await this.#wait();
      else this.#openCount++;
      try {
        return await open();
      } catch (error) {
        if (errnoOf(error) !== "EMFILE" && errnoOf(error) !== "ENFILE") {
          this.release();
          throw error;
        }
        // No descriptor became free, so the next call would fail too.
        this.#openCount--;
      }
    }
  }

  release(): void {
    this.#openCount--;
    if (this.#openCount < this.#openMax) this.#admitNext();
  }

  /** The caller counts as having an open file when this resolves. */
  #wait(): Promise<void> {
    return new Promise((resolve) => {
      this.#waiting.add(resolve);
      if (this.#waiting.size === 1) this.#closeIdleFiles();
      this.#watchForStall();
    });
  }

  #admitNext(): void {
    const [next] = this.#waiting;
    if (next === undefined) return;
    this.#waiting.delete(next);
    this.#openCount++;
    next();
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#watchForStall();
  }

  #watchForStall(): void {
    if (this.#waiting.size === 0) return;
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      this.#closeIdleFiles();
      this.#admitNext();
    }, STALL_MS);
  }

  #closeIdleFiles(): void {
    for (const closeSome of this.caches) void closeSome();
  }
}
