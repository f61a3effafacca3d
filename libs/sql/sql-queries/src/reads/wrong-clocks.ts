import type { IncomingRecord } from "@moldau/client";
import { CLOCK_SKEW_MS, isContradicted, SUCCESSORS, writerOf } from "@moldau/topology";
import type { Cursor } from "./cursor";

/**
 * Finds records whose producer had a wrong clock. In a merge by time, such a record would hold back the rest of its partition.
 * A timestamp that jumps ahead is wrong if the next records of the same writer contradict it. Persistent queries apply the same
 * rule.
 */
export class WrongClocks {
  private readonly wrong = new WeakSet<IncomingRecord>();
  private readonly times = new WeakMap<IncomingRecord, number>();

  constructor(
    private readonly timeOf: (record: IncomingRecord) => number | Promise<number>,
    private readonly jumpMsMax: number,
  ) {}

  has(record: IncomingRecord): boolean {
    return this.wrong.has(record);
  }

  /**
   * Returns the time by which the cursor's next record is merged. That is normally its own `timestampMs`, but a wrong or future
   * one is replaced by the time of the first record that it would delay. `timeMs` is the time that the earlier records have
   * reached.
   */
  placeOf(cursor: Cursor, { timestampMs, timeMs }: Record<"timestampMs" | "timeMs", number>): number {
    const { jumpMsMax } = this;
    const clockMs = Date.now() + CLOCK_SKEW_MS;
    const jumpsAhead = timestampMs - jumpMsMax > timeMs;
    const entersFuture = timestampMs > clockMs && timeMs <= clockMs;
    if (!jumpsAhead && !entersFuture) return timestampMs;
    const [head, ...rest] = cursor.upcoming(1 + SUCCESSORS.max);
    if (head === undefined) return timestampMs;
    const writer = writerOf(head.headers, false);
    const later = rest
      .filter(({ headers }) => writerOf(headers, false) === writer)
      .map((each) => this.cachedTimeOf(each));
    const isWrong = isContradicted({ timestampMs, timeMs, jumpMsMax }, later.length, (index) => later[index]!);
    if (isWrong) this.wrong.add(head);
    else if (timestampMs <= clockMs) return timestampMs;
    return later.find((each) => each < (isWrong ? timestampMs - jumpMsMax : clockMs)) ?? timestampMs;
  }

  /** Infinity for a record that cannot be decoded now. */
  private cachedTimeOf(record: IncomingRecord): number {
    const time = this.times.get(record) ?? this.timeOf(record);
    if (typeof time !== "number") return Infinity;
    this.times.set(record, time);
    return time < 0 ? Infinity : time;
  }
}
