import { packRows, unpackRows } from "@moldau/base";
import type { JobRange } from "@moldau/extensions";
import { sizeOf } from "./range";

/** A run is packed as a row of three numbers: its first offset, its last offset and its due time. */
const COLUMNS = 3;
const BLOCK_RUNS_MAX = 1_024;

/** Consecutive jobs that are due at the same time. */
type Run = { -readonly [Field in "firstOffset" | "lastOffset" | "dueMs"]: JobRange[Field] };

type Span = Pick<JobRange, "firstOffset" | "lastOffset">;

export interface Tally {
  waiting: number;
  delayed: number;
  /** Infinity if no job waits. */
  firstWaitingOffset: number;
}

interface Block {
  readonly bytes: Uint8Array;
  readonly runCount: number;
  readonly firstOffset: number;
  readonly lastOffset: number;
  /** The tally of the whole block, which holds until another of its jobs is due. */
  counted?: Tally & { untilMs: number };
}

/**
 * Remembers which offsets of a queue are jobs, and when they are due, for the part of the log that no fetch has reached. This
 * lets the broker count waiting and delayed jobs without reading the log again. Jobs without a delay share a run. Runs are
 * packed into blocks, where each takes about five bytes.
 */
export class UnseenJobs {
  #blocks: Block[] = [];
  runCount = 0;

  /** Appends ranges, which must be ascending and follow the earlier ones. */
  add(ranges: readonly JobRange[]): void {
    const last = (this.#blocks.at(-1)?.runCount ?? Infinity) < BLOCK_RUNS_MAX ? this.#blocks.pop() : undefined;
    const runs = last === undefined ? [] : runsOf(last);
    this.runCount -= runs.length;
    for (const { firstOffset, lastOffset, dueMs } of ranges) {
      const previous = runs.at(-1);
      if (previous?.lastOffset === firstOffset - 1 && previous.dueMs === dueMs) previous.lastOffset = lastOffset;
      else runs.push({ firstOffset, lastOffset, dueMs });
    }
    this.runCount += runs.length;
    for (let from = 0; from < runs.length; from += BLOCK_RUNS_MAX)
      this.#blocks.push(blockOf(runs.slice(from, from + BLOCK_RUNS_MAX)));
  }

  forgetBelow(offset: number): void {
    while ((this.#blocks[0]?.lastOffset ?? Infinity) < offset) this.runCount -= this.#blocks.shift()!.runCount;
  }

  tally(span: Span, wallMs: number): Tally {
    const total = { waiting: 0, delayed: 0, firstWaitingOffset: Infinity };
    for (const block of this.#blocks) {
      if (block.lastOffset < span.firstOffset || block.firstOffset > span.lastOffset) continue;
      const isWhole = block.firstOffset >= span.firstOffset && block.lastOffset <= span.lastOffset;
      const known = isWhole && wallMs < (block.counted?.untilMs ?? -Infinity) ? block.counted : undefined;
      const counted = known ?? count(block, span, wallMs);
      if (isWhole) block.counted = counted;
      total.waiting += counted.waiting;
      total.delayed += counted.delayed;
      total.firstWaitingOffset = Math.min(total.firstWaitingOffset, counted.firstWaitingOffset);
    }
    return total;
  }
}

function count(block: Block, span: Span, wallMs: number): NonNullable<Block["counted"]> {
  const counted = { waiting: 0, delayed: 0, firstWaitingOffset: Infinity, untilMs: Infinity };
  for (const run of runsOf(block)) {
    run.firstOffset = Math.max(run.firstOffset, span.firstOffset);
    run.lastOffset = Math.min(run.lastOffset, span.lastOffset);
    if (sizeOf(run) <= 0) continue;
    if (run.dueMs > wallMs) {
      counted.delayed += sizeOf(run);
      counted.untilMs = Math.min(counted.untilMs, run.dueMs);
    } else {
      counted.waiting += sizeOf(run);
      counted.firstWaitingOffset = Math.min(counted.firstWaitingOffset, run.firstOffset);
    }
  }
  return counted;
}

function blockOf(runs: readonly Run[]): Block {
  const values = runs.flatMap(({ firstOffset, lastOffset, dueMs }) => [firstOffset, lastOffset, Math.ceil(dueMs)]);
  return {
    bytes: packRows(values, COLUMNS),
    runCount: runs.length,
    firstOffset: runs[0]!.firstOffset,
    lastOffset: runs.at(-1)!.lastOffset,
  };
}

function runsOf({ bytes }: Block): Run[] {
  const values = unpackRows(bytes, COLUMNS);
  const runs: Run[] = [];
  for (let i = 0; i < values.length;)
    runs.push({ firstOffset: values[i++]!, lastOffset: values[i++]!, dueMs: values[i++]! });
  return runs;
}
