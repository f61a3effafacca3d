import { InFlightMap } from "@moldau/base";
import { indexFrom } from "./log-page";

/**
 * The states of an unfinished record, and their transitions:
 *
 *     available -> acquired               a fetch
 *     acquired  -> available | delayed    released, the lock has expired, or the session has ended
 *     acquired  -> archiving              rejected, or the last attempt has failed
 *     delayed   -> available              the retry backoff has passed
 *     blocked   -> available              the earlier records with the same key are finished
 *
 * A record is finished when it is accepted, when its dead letter is written, or when the log no longer has it.
 */
export type RecordState = "available" | "blocked" | "delayed" | "acquired" | "archiving";

/** Consecutive unfinished records that have everything in common. Change `state` and `holder` only through `Window.set`. */
export interface Range {
  firstOffset: number;
  lastOffset: number;
  state: RecordState;
  /** Empty unless the records are acquired. */
  holder: string;
  deliveryCount: number;
  /** When the lock or the backoff ends. Unit: monotonic ms. */
  dueMs: number;
  /** The number of records that were acquired together in the first attempt. */
  span: number;
  /** The number of the state write that has the last durable change of the range; 0 if there is none. */
  writeNumber: number;
  isRejected: boolean;
}

export function sizeOf({ firstOffset, lastOffset }: { firstOffset: number; lastOffset: number }): number {
  return lastOffset - firstOffset + 1;
}

/**
 * The unfinished records below `endOffset`, as ascending ranges. An offset between two ranges is finished and takes no memory, so a
 * slow record costs one range, however far the other records have advanced.
 */
export class Window {
  readonly ranges: Range[] = [];
  /** The number of records in each state. */
  readonly counts: Record<RecordState, number> = { available: 0, blocked: 0, delayed: 0, acquired: 0, archiving: 0 };
  readonly #held = new InFlightMap<string, number>();

  /** `endOffset`: the first offset that the group has not seen. */
  constructor(public endOffset: number) {}

  /** The first unfinished offset (Kafka's share-partition start offset). */
  get startOffset(): number {
    return this.ranges[0]?.firstOffset ?? this.endOffset;
  }

  get unfinished(): number {
    const { available, blocked, delayed, acquired, archiving } = this.counts;
    return available + blocked + delayed + acquired + archiving;
  }

  heldBy(holder: string): number {
    return this.#held.get(holder) ?? 0;
  }

  /** Adds the offsets from `endOffset` to `lastOffset` as available records. */
  extend(lastOffset: number): Range {
    const range: Range = {
      firstOffset: this.endOffset,
      lastOffset,
      state: "available",
      holder: "",
      deliveryCount: 0,
      dueMs: 0,
      span: lastOffset - this.endOffset + 1,
      writeNumber: 0,
      isRejected: false,
    };
    this.ranges.push(range);
    this.endOffset = lastOffset + 1;
    this.#count(range, 1);
    return range;
  }

  /** The first unfinished offset from `offset` on, optionally in one state only. */
  find(offset: number, state?: RecordState): number | undefined {
    if (state !== undefined && this.counts[state] === 0) return undefined;
    const { ranges } = this;
    for (let i = indexFrom(ranges, offset); i < ranges.length; i++) {
      const range = ranges[i]!;
      if (state === undefined || range.state === state) return Math.max(offset, range.firstOffset);
    }
    return undefined;
  }

  /** The range that contains `offset`; undefined if the offset is finished or new. */
  at(offset: number): Range | undefined {
    const range = this.ranges[indexFrom(this.ranges, offset)];
    return range !== undefined && range.firstOffset <= offset ? range : undefined;
  }

  /** Splits the ranges at both ends of the interval, and returns the ranges inside it. */
  isolate(firstOffset: number, lastOffset: number): Range[] {
    const from = this.#splitBefore(firstOffset);
    return this.ranges.slice(from, this.#splitBefore(lastOffset + 1));
  }

  set(range: Range, state: RecordState, holder = ""): void {
    this.#count(range, -1);
    range.state = state;
    range.holder = holder;
    this.#count(range, 1);
  }

  remove(range: Range): void {
    this.#count(range, -1);
    this.ranges.splice(indexFrom(this.ranges, range.firstOffset), 1);
  }

  /** Moves the records of `range` into `previous`, which must be adjacent and in the same state. */
  join(previous: Range, range: Range): void {
    if (this.ranges.at(-1) === range) this.ranges.pop();
    else this.ranges.splice(indexFrom(this.ranges, range.firstOffset), 1);
    previous.lastOffset = range.lastOffset;
    previous.span = sizeOf(previous);
  }

  /** Returns the index of the first range that begins at or after `offset`. */
  #splitBefore(offset: number): number {
    const index = indexFrom(this.ranges, offset);
    const range = this.ranges[index];
    if (range === undefined || range.firstOffset >= offset) return index;
    const rest = { ...range };
    rest.firstOffset = offset;
    range.lastOffset = offset - 1;
    this.ranges.splice(index + 1, 0, rest);
    return index + 1;
  }

  #count(range: Range, sign: 1 | -1): void {
    const records = sign * sizeOf(range);
    this.counts[range.state] += records;
    if (range.state !== "acquired") return;
    const held = this.heldBy(range.holder) + records;
    if (held === 0) this.#held.delete(range.holder);
    else this.#held.set(range.holder, held);
  }
}
