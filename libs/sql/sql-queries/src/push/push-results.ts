// The last step of a push query: DISTINCT, and the cache that keeps only the latest of several updates of a row.
import type { Row, Value } from "@moldau/rows";
import { bytesOfValue, copyValue, identityOf, SeenValues } from "@moldau/sql";
import type { QueryRun } from "../running/query-run";

/** ksqlDB's default for `cache.max.bytes.buffering`. */
const INITIAL_CACHE_BYTES = 10_000_000;
/** ksqlDB's default for `commit.interval.ms`, at which it empties its caches. */
const CACHE_MS_MAX = 2000;

export interface PushResultOptions {
  readonly isDistinct: boolean;
  /** The limit of the cache for a result that is a table. */
  readonly cacheBytesMax: number | undefined;
  /** Whether the query starts with the rows that its tables have, rather than with the changes that led to them. */
  readonly startsWithRows: boolean;
}

interface Update {
  readonly row: Row;
  readonly isTombstone: boolean;
  readonly bytes: number;
}

export class PushResults {
  private readonly seen: SeenValues | undefined;
  /** The least recently updated comes first. */
  private readonly cache = new Map<Value, Update>();
  private cachedBytes = 0;
  private cachedSinceMs = 0;
  private isLoading: boolean;
  /** Whether the client has no row that a tombstone could delete. */
  private isClientEmpty: boolean;
  /**
   * Memory that `settle` has yet to charge. The limit is applied between records, because a task would mistake an exception for a
   * bad record.
   */
  private unchargedBytes = 0;

  constructor(
    private readonly run: QueryRun,
    private readonly options: PushResultOptions,
  ) {
    this.isLoading = this.isClientEmpty = options.startsWithRows;
    const memory = { charge: (bytes: number) => void (this.unchargedBytes += bytes) };
    this.seen = options.isDistinct ? new SeenValues(memory) : undefined;
  }

  /** Adds a row of a stream. */
  append(row: Row): void {
    if (this.seen?.add(row) ?? true) this.run.emit(row);
  }

  /** Adds or replaces a row of a table. `key` identifies it. */
  update(key: Value, row: Row, isTombstone: boolean): void {
    if (this.cacheBytesMax === 0) return this.run.emit(row, isTombstone);
    const identity = identityOf(key);
    const bytes = bytesOfValue([identity, row]);
    const change = bytes - (this.cache.get(identity)?.bytes ?? 0);
    if (this.cache.size === 0) this.cachedSinceMs = performance.now();
    this.cache.delete(identity);
    this.cache.set(identity, { row: copyValue(row), isTombstone, bytes });
    this.cachedBytes += change;
    this.unchargedBytes += change;
  }

  /** Charges the memory, and flushes the cache if it is full or overdue. Call it after each record. */
  settle(): Promise<void> | undefined {
    const { unchargedBytes } = this;
    this.unchargedBytes = 0;
    this.run.memory.charge(unchargedBytes);
    if (this.cache.size === 0) return undefined;
    const isOverdue = !this.isLoading && performance.now() - this.cachedSinceMs > CACHE_MS_MAX;
    return isOverdue || this.cachedBytes > this.cacheBytesMax ? this.flush() : undefined;
  }

  readonly onCaughtUp = (): Promise<void> | undefined => {
    this.isLoading = false;
    const flushed = this.cache.size > 0 ? this.flush() : undefined;
    this.isClientEmpty = false;
    return flushed;
  };

  /** The cache leaves most of the query's memory to its state. */
  private get cacheBytesMax(): number {
    const bytes = this.options.cacheBytesMax ?? (this.isLoading ? INITIAL_CACHE_BYTES : 0);
    return Math.min(bytes, this.run.memory.bytesMax / 4);
  }

  private async flush(): Promise<void> {
    const { run, cache, isClientEmpty } = this;
    this.isClientEmpty = false;
    await run.forEach(cache.values(), ({ row, isTombstone }) => {
      if (!(isTombstone && isClientEmpty)) run.emit(row, isTombstone);
    });
    cache.clear();
    run.memory.charge(-this.cachedBytes);
    this.cachedBytes = 0;
  }
}
