import { setImmediate as nextIteration } from "node:timers/promises";
import type { IncomingRecord } from "@moldau/client";
import type { Range } from "@moldau/console-api";

type Place = Pick<IncomingRecord, "offset" | "timestampMs">;

export interface ScanOptions<Row> {
  ranges: readonly Range[];
  newestFirst: boolean;
  /** How many rows will be taken at most. */
  limit: number;
  read(
    at: { partition: number; offset: number },
    bytesMax: number,
  ): Promise<{ records: Iterable<IncomingRecord>; nextOffset: number }>;
  /** The row of a record that matches. It must not refer to the record's bytes. */
  rowOf(record: IncomingRecord): Promise<Row | undefined> | undefined;
  signal: AbortSignal;
}

/** The scan's progress in one partition. */
interface Lane<Row> {
  readonly partition: number;
  /** Offsets that have not been read. */
  from: number;
  to: number;
  /** Matches that wait for other partitions, in the scan's order. */
  found: Row[];
  /** The time up to which it has been read; undefined before its first record. */
  reachedMs: number | undefined;
  /** How many offsets to read next. */
  window: number;
}

const WINDOW_BYTES = 1024 * 1024;
const FETCH_BYTES_MIN = 32 * 1024;
const RECORD_BYTES_GUESS = 256;
const RECORD_OVERHEAD_BYTES = 16;
/** The maximum number of buffered matches in all partitions together. */
const WAITING_MAX = 5_000;
/** A scan yields after this much work, because the console shares its event loop with a broker or gateway. */
export const STRETCH_MS = 4;
/** Reading the clock is a noticeable part of the work on a small record without headers or a schema, so it follows this much data. */
const UNTIMED_BYTES = 2 * 1024;

/**
 * Goes through the partitions of a topic together, by timestamp. Logs can only be read forwards, so "newest first"
 * reads windows of offsets from the end. Windows start small, so that a first page costs little, and grow to about a
 * megabyte.
 */
export class Scan<Row extends Place> {
  private lanes: Lane<Row>[];
  private readonly waitingMax: number;

  constructor(private readonly options: ScanOptions<Row>) {
    const { ranges, limit } = options;
    const window = Math.ceil(limit / ranges.length);
    this.lanes = ranges.map(([partition, from, to]) => ({
      partition,
      from,
      to,
      window,
      found: [],
      reachedMs: undefined,
    }));
    this.waitingMax = Math.min(limit, Math.ceil(WAITING_MAX / ranges.length));
  }

  /** The next match; undefined at the end, or once the signal is aborted. */
  async next(): Promise<Row | undefined> {
    for (;;) {
      this.lanes = this.lanes.filter(({ from, to, found }) => from < to || found.length > 0);
      if (this.lanes.length === 0 || this.options.signal.aborted) return undefined;
      const first = this.lanes.reduce((a, b) => (this.rankOf(b) < this.rankOf(a) ? b : a));
      if (first.found.length > 0) return first.found.shift();
      await this.readWindow(first);
    }
  }

  /** Returns the ranges in which another scan finds exactly the matches that `next` has not returned. */
  rest(): Range[] {
    return this.lanes
      .map(({ partition, from, to, found: [next] }): Range => {
        if (next === undefined) return [partition, from, to];
        return this.options.newestFirst ? [partition, from, next.offset + 1] : [partition, next.offset, to];
      })
      .filter(([, from, to]) => from < to);
  }

  /** The lane with the lowest rank is next. A lane that has not been read yet comes first, because its times are unknown. */
  private rankOf({ found, reachedMs }: Lane<Row>): number {
    const timeMs = found[0]?.timestampMs ?? reachedMs;
    if (timeMs === undefined) return -Infinity;
    return this.options.newestFirst ? -timeMs : timeMs;
  }

  /** Updates the lane only at the end, so that `rest` is always correct. */
  private async readWindow(lane: Lane<Row>): Promise<void> {
    const { newestFirst, signal } = this.options;
    const from = newestFirst ? Math.max(lane.from, lane.to - lane.window) : lane.from;
    const to = Math.min(lane.to, from + lane.window);
    const { found, bytes, reachedMs } = await this.matchesIn([lane.partition, from, to]);
    if (signal.aborted) return;
    // There may be more matches, so the next window starts after the last one that was kept.
    const last = found.length === this.waitingMax ? found.at(-1) : undefined;
    if (newestFirst) lane.to = last?.offset ?? from;
    else lane.from = last === undefined ? to : last.offset + 1;
    lane.found = found;
    lane.reachedMs = last?.timestampMs ?? reachedMs ?? lane.reachedMs;
    // The window grows toward `WINDOW_BYTES`, by at most four times. It is halved if it had more matches than can wait.
    lane.window = Math.ceil(lane.window * (last === undefined ? Math.min(4, WINDOW_BYTES / bytes) : 0.5));
  }

  /** Reads a range, and returns its first `waitingMax` matches in the scan's order. */
  private async matchesIn([partition, from, to]: Range): Promise<
    Pick<Lane<Row>, "found" | "reachedMs"> & { bytes: number }
  > {
    const { read, rowOf, newestFirst, signal } = this.options;
    const found: Row[] = [];
    let reachedMs: number | undefined;
    let bytes = 0;
    for (let offset = from; offset < to && !signal.aborted;) {
      const bytesMax = Math.min(WINDOW_BYTES, Math.max(FETCH_BYTES_MIN, (to - offset) * RECORD_BYTES_GUESS));
      const { records, nextOffset } = await read({ partition, offset }, bytesMax);
      let [sinceMs, timedBytes] = [performance.now(), bytes];
      for (const record of records) {
        if (record.offset >= to) break;
        bytes += RECORD_OVERHEAD_BYTES + (record.key?.length ?? 0) + (record.value?.length ?? 0);
        if (!newestFirst || reachedMs === undefined) reachedMs = record.timestampMs;
        const asked = rowOf(record);
        const row = asked && (await asked);
        if (row !== undefined) {
          found.push(row);
          if (found.length > this.waitingMax) found.shift();
        }
        if (!newestFirst && found.length === this.waitingMax) return { found, reachedMs, bytes };
        if (bytes - timedBytes < UNTIMED_BYTES && record.headers.length === 0 && asked === undefined) continue;
        timedBytes = bytes;
        if (performance.now() - sinceMs < STRETCH_MS) continue;
        await nextIteration();
        if (signal.aborted) break;
        sinceMs = performance.now();
      }
      offset = nextOffset > offset ? nextOffset : to;
    }
    return { found: newestFirst ? found.reverse() : found, reachedMs, bytes };
  }
}
