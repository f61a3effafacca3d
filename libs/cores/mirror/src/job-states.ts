// A mirror copies the delivery states of a share group's records (KIP-932), which are called jobs here. This file decides which
// states of the source's share-partition must be written to the local copy.

import { assert } from "@moldau/base";

/** A range of records after the start offset, as ReadShareGroupState returns it. */
export interface JobRange {
  readonly firstOffset: number;
  /** Inclusive. */
  readonly lastOffset: number;
  readonly deliveryState: number;
  readonly deliveryCount: number;
  readonly notBeforeMs?: number;
  readonly isScheduled?: boolean;
  readonly interruptions?: number;
  readonly failure?: string;
}

/** These are Kafka's codes for `deliveryState`. */
const ACKNOWLEDGED = 2;
const ARCHIVING = 3;
const ARCHIVED = 4;

/**
 * Writes can only advance a job, so the copy is reset first if one of its jobs is further than the source's. Ranges are
 * cut at `endOffset`, the local high watermark, because other jobs get the later offsets after a failover.
 */
export function planJobStates(
  { source, local }: Record<"source" | "local", readonly JobRange[]>,
  { startOffset, endOffset }: { startOffset: number; endOffset: number },
): { needsReset: boolean; written: JobRange[] } {
  const wanted = normalized(source, { startOffset, endOffset });
  assert(
    wanted.every(({ firstOffset, lastOffset }) => firstOffset >= startOffset && lastOffset < endOffset),
    "a delivery state is written for an offset that the copy does not have",
  );
  const present = normalized(local, { startOffset, endOffset: Infinity });
  if (isAhead({ present, wanted })) return { needsReset: true, written: wanted };
  const known = new Set(present.map((range) => JSON.stringify(range)));
  return { needsReset: false, written: wanted.filter((range) => !known.has(JSON.stringify(range))) };
}

/** Returns the state without the source's members, and with adjacent ranges merged, as a coordinator may store them. */
function normalized(
  ranges: readonly JobRange[],
  { startOffset, endOffset }: { startOffset: number; endOffset: number },
): JobRange[] {
  const result: JobRange[] = [];
  let lastState = "";
  for (const range of ranges) {
    const firstOffset = Math.max(range.firstOffset, startOffset);
    const lastOffset = Math.min(range.lastOffset, endOffset - 1);
    if (firstOffset > lastOffset) continue;
    const { deliveryState, deliveryCount, notBeforeMs, isScheduled, interruptions, failure } = range;
    const state = isFinishedJob(range)
      ? { deliveryState: ACKNOWLEDGED, deliveryCount: 1 }
      : { deliveryState, deliveryCount, notBeforeMs, isScheduled, interruptions, failure };
    const continues = result.at(-1)?.lastOffset === firstOffset - 1 && JSON.stringify(state) === lastState;
    result.push({ firstOffset: continues ? result.pop()!.firstOffset : firstOffset, lastOffset, ...state });
    lastState = JSON.stringify(state);
  }
  return result;
}

export function isFinishedJob({ deliveryState }: JobRange): boolean {
  return deliveryState === ACKNOWLEDGED || deliveryState === ARCHIVED;
}

/**
 * Returns a number that grows as a job advances. A delivery count has 15 bits, so a job that is being archived ranks above
 * every count.
 */
function progressOf(range: JobRange): number {
  return isFinishedJob(range) ? Infinity : range.deliveryCount + (range.deliveryState === ARCHIVING ? 2 ** 15 : 0);
}

/** Whether any present job is further than the wanted state of its offset, or has none. Both lists are ordered by offset. */
function isAhead({ present, wanted }: Record<"present" | "wanted", readonly JobRange[]>): boolean {
  let i = 0;
  for (const range of present) {
    for (let offset = range.firstOffset; offset <= range.lastOffset; offset = wanted[i]!.lastOffset + 1) {
      while (i < wanted.length && wanted[i]!.lastOffset < offset) i++;
      const other = wanted[i];
      if (other === undefined || other.firstOffset > offset || progressOf(other) < progressOf(range)) return true;
    }
  }
  return false;
}
