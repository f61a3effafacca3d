import type { Row } from "@moldau/rows";
import type { MemoryAccount } from "./memory-account";
import { RecordErrors } from "./record-errors";
import type { TimeSlices } from "./time-slices";

/** Where a query's rows go. */
export interface RowSink {
  add(row: Row, isTombstone: boolean): void;
  /** Whether the query must `flush` before it adds more rows. */
  readonly isFull: boolean;
  /** Sends the rows so far. Returns a promise if the client has yet to read them. */
  flush(): Promise<void> | undefined;
  warn(text: string): void;
}

const ITEMS_BETWEEN_CHECKS = 8;

/** One execution of a query. Its loops call `pause` whenever it `isDue`. */
export class QueryRun {
  /** The warnings about outdated sources that the caller has received. */
  readonly staleness: string[] = [];

  constructor(
    private readonly sink: RowSink,
    /** The number of rows that LIMIT still allows. */
    private remaining: number,
    readonly memory: MemoryAccount,
    readonly signal: AbortSignal,
    private readonly slices: TimeSlices,
    readonly errors = new RecordErrors(),
  ) {}

  /** Whether LIMIT has been reached. */
  get isSatisfied(): boolean {
    return this.remaining <= 0;
  }

  /** Whether the query must pause, because its output buffer is full or its time slice has ended. */
  get isDue(): boolean {
    return this.sink.isFull || this.slices.isOver;
  }

  /** Sends the new warnings at once, because some formats cannot carry a warning after the first rows. */
  warnOfStaleness(warnings: readonly string[]): void {
    for (const warning of warnings) {
      if (this.staleness.join(" ").includes(warning)) continue;
      this.staleness.push(warning);
      this.sink.warn(warning);
    }
  }

  /** Ignores rows after LIMIT. */
  emit(row: Row, isTombstone = false): void {
    if (this.remaining-- > 0) this.sink.add(row, isTombstone);
  }

  /** Sends the rows so far. `onBlocked` lets the query release memory before it waits for a slow client. */
  async flush(onBlocked?: () => void): Promise<void> {
    const drained = this.sink.flush();
    if (drained === undefined) return;
    onBlocked?.();
    await drained;
  }

  /** Waits for the client and for the query's turn. Rejects if the query has been ended. */
  async pause(onBlocked?: () => void): Promise<void> {
    if (this.sink.isFull) await this.flush(onBlocked);
    if (this.slices.isOver) await this.slices.next();
    this.signal.throwIfAborted();
  }

  /** Visits items until LIMIT is reached. The first item never waits, so that a lookup does not queue behind scans. */
  async forEach<T>(items: Iterable<T>, visit: (item: T) => Promise<unknown> | undefined | void): Promise<void> {
    let isFirst = true;
    for (const item of items) {
      if (!isFirst && this.isDue) await this.pause();
      isFirst = false;
      const pending = visit(item);
      if (pending) await pending;
      if (this.isSatisfied) return;
    }
  }

  /** As `forEach`, for many cheap items. It reads the clock only for every few of them. */
  async forEachInArray<T>(items: readonly T[], visit: (item: T) => Promise<unknown> | undefined | void): Promise<void> {
    for (let index = 0; index < items.length && !this.isSatisfied; index++) {
      const pending = visit(items[index]!);
      if (pending) await pending;
      if (index % ITEMS_BETWEEN_CHECKS === ITEMS_BETWEEN_CHECKS - 1 ? this.isDue : this.sink.isFull) await this.pause();
    }
  }

  /** Runs a computation that yields between its steps. */
  async complete<T>(steps: Generator<void, T>): Promise<T> {
    for (let step = steps.next(); ; step = steps.next()) {
      if (step.done) return step.value;
      if (this.isDue) await this.pause();
    }
  }
}
