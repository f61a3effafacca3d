import { InFlightSet } from "@moldau/base";
import type { TimerWheel, WheelTimer } from "../timer-wheel";

/** Which event may end a wait: records were written (followers, coordinators), committed (consumers), or stable (read_committed). */
export type ReadEvents = "written" | "committed" | "stable";

const NO_WAITS: readonly ReadWait[] = [];

/**
 * The reads that are waiting on a partition, grouped by the event that may complete them. The reads in `changes`
 * complete only on a new role or epoch. The sets are created on first use, because a broker may have thousands of idle
 * partitions.
 */
export class WaitLists {
  readonly #waits: Record<ReadEvents | "changes", InFlightSet<ReadWait> | undefined> = {
    written: undefined,
    committed: undefined,
    stable: undefined,
    changes: undefined,
  };
  /** The running totals of `onBytes`, from which a read learns what has arrived before its wait began. */
  readonly totalBytes: Record<ReadEvents, number> = { written: 0, committed: 0, stable: 0 };

  onBytes(events: ReadEvents, bytes: number): void {
    if (bytes === 0) return;
    this.totalBytes[events] += bytes;
    for (const wait of this.on(events)) wait.onBytes(bytes);
  }

  on(events: ReadEvents | "changes"): readonly ReadWait[] {
    return this.#waits[events]?.values() ?? NO_WAITS;
  }

  all(): ReadWait[] {
    return Object.values(this.#waits).flatMap((waits) => waits?.values() ?? []);
  }

  add(events: ReadEvents | "changes", wait: ReadWait): void {
    (this.#waits[events] ??= new InFlightSet()).add(wait);
  }

  delete(events: ReadEvents | "changes", wait: ReadWait): void {
    this.#waits[events]?.delete(wait);
  }
}

/** A partition that reads wait on. */
interface Readable {
  readonly readWaits: WaitLists;
}

/**
 * A read that waits for bytes on some partitions. Partitions report the bytes that become readable. The wait ends when they
 * are enough, when something else happened that the reader must see, or when its time is up.
 */
export class ReadWait {
  readonly #partitions: readonly Readable[];
  readonly #unreadable: readonly Readable[];
  readonly #events: ReadEvents;
  readonly #timer: WheelTimer;
  /**
   * A new high watermark ends the wait too: a follower that has all records still has to learn it, and would otherwise lag by
   * `replica.fetch.wait.max.ms` (KIP-1166).
   */
  readonly wantsHighWatermark: boolean;
  #missingBytes: number;
  #done: (() => void) | undefined;

  constructor(options: {
    partitions: readonly Readable[];
    /** Partitions that the reader gets no records of now: only a change of their state ends the wait. */
    unreadable: readonly Readable[];
    events: ReadEvents;
    missingBytes: number;
    maxWaitMs: number;
    wantsHighWatermark: boolean;
    timers: TimerWheel;
    done: () => void;
  }) {
    this.#partitions = options.partitions;
    this.#unreadable = options.unreadable;
    this.#events = options.events;
    this.#missingBytes = options.missingBytes;
    this.wantsHighWatermark = options.wantsHighWatermark;
    this.#done = options.done;
    this.#timer = options.timers.after(options.maxWaitMs, () => this.end());
    for (const partition of this.#partitions) partition.readWaits.add(this.#events, this);
    for (const partition of this.#unreadable) partition.readWaits.add("changes", this);
  }

  onBytes(bytes: number): void {
    this.#missingBytes -= bytes;
    if (this.#missingBytes <= 0) this.end();
  }

  end(): void {
    const done = this.#done;
    if (!done) return;
    this.#done = undefined;
    this.#timer.cancel();
    for (const partition of this.#partitions) partition.readWaits.delete(this.#events, this);
    for (const partition of this.#unreadable) partition.readWaits.delete("changes", this);
    done();
  }
}
