/** A range of offsets with one delivery state. Source: PersisterStateBatch. */
export interface StateBatch {
  readonly firstOffset: number;
  /** Inclusive. */
  readonly lastOffset: number;
  /** 0 available, 2 acknowledged, 3 archiving, 4 archived. An acquired record is stored as available. */
  readonly deliveryState: number;
  readonly deliveryCount: number;
  /** When the records may be delivered again, in milliseconds since the epoch; 0 for no pause. */
  readonly notBeforeMs: number;
  /** The pause was requested for these records, and is not a backoff. */
  readonly isScheduled?: boolean;
  /** How often a worker has crashed or frozen while it held the records. */
  readonly interruptions?: number;
  /** The error for the dead letter. */
  readonly failure?: string;
  /** The member that has acquired the records, and what it has added to the lock duration, if the group has order by key. */
  readonly member?: string;
  readonly extraLockMs?: number;
}

const ACKNOWLEDGED = 2;
const ARCHIVING = 3;
const ARCHIVED = 4;

/**
 * Above this number of ranges, adjacent finished ones are merged whatever their state and count. One slow record holds
 * back the start offset, and the finished records after it would otherwise make the state grow without bound.
 */
export const EXACT_BATCHES_MAX = 1000;

/**
 * Applies changed ranges to stored ones, and drops what lies below `startOffset`. `stored` and the result are ascending
 * and do not overlap; `changes` may come in any order. Where ranges overlap, the one that is further along wins, so a
 * repeated or late write cannot bring back a finished record. Source: PersisterStateBatchCombiner.
 */
export function combineBatches(
  stored: readonly StateBatch[],
  changes: readonly StateBatch[],
  startOffset: number,
  exactMax = EXACT_BATCHES_MAX,
): readonly StateBatch[] {
  const combined = overlay(stored, flatten(changes), startOffset);
  if (combined.length <= exactMax) return combined;
  const merged: StateBatch[] = [];
  for (const batch of combined) {
    const last = merged.at(-1);
    if (last !== undefined && last.lastOffset + 1 === batch.firstOffset && isFinished(last) && isFinished(batch)) {
      merged[merged.length - 1] = cut(last, last.firstOffset, batch.lastOffset);
    } else merged.push(batch);
  }
  return merged;
}

/** Makes ranges ascending and disjoint. A leader's writes already are. */
export function flatten(batches: readonly StateBatch[]): readonly StateBatch[] {
  if (batches.every((batch, i) => i === 0 || batches[i - 1]!.lastOffset < batch.firstOffset)) return batches;
  const half = batches.length >> 1;
  return overlay(flatten(batches.slice(0, half)), flatten(batches.slice(half)), 0);
}

/**
 * Merges two ascending, disjoint lists in one pass, from offset `from` on. Where they overlap, the range that is further along
 * wins.
 */
function overlay(older: readonly StateBatch[], newer: readonly StateBatch[], from: number): StateBatch[] {
  const result: StateBatch[] = [];
  let i = 0;
  let j = 0;
  let next = from;
  for (;;) {
    while (i < older.length && older[i]!.lastOffset < next) i++;
    while (j < newer.length && newer[j]!.lastOffset < next) j++;
    const [a, b] = [older[i], newer[j]];
    const aStart = a === undefined ? Infinity : Math.max(a.firstOffset, next);
    const bStart = b === undefined ? Infinity : Math.max(b.firstOffset, next);
    const first = Math.min(aStart, bStart);
    if (first === Infinity) return result;
    const winner = aStart < bStart || (aStart === bStart && isFurther(a!, b!)) ? a! : b!;
    // The piece ends where a range that covers `first` ends, or just before the other range begins.
    const last = Math.min(aStart === first ? a!.lastOffset : aStart - 1, bStart === first ? b!.lastOffset : bStart - 1);
    append(result, cut(winner, first, last));
    next = last + 1;
  }
}

function append(batches: StateBatch[], batch: StateBatch): void {
  const last = batches.at(-1);
  const continues =
    last !== undefined &&
    last.lastOffset + 1 === batch.firstOffset &&
    last.deliveryState === batch.deliveryState &&
    last.deliveryCount === batch.deliveryCount &&
    last.notBeforeMs === batch.notBeforeMs &&
    last.isScheduled === batch.isScheduled &&
    last.interruptions === batch.interruptions &&
    last.failure === batch.failure &&
    last.member === batch.member &&
    last.extraLockMs === batch.extraLockMs;
  if (continues) batches[batches.length - 1] = cut(last, last.firstOffset, batch.lastOffset);
  else batches.push(batch);
}

/** Returns the batch with another range of offsets. */
export function cut(batch: StateBatch, firstOffset: number, lastOffset: number): StateBatch {
  if (firstOffset === batch.firstOffset && lastOffset === batch.lastOffset) return batch;
  return { ...batch, firstOffset, lastOffset };
}

/** Keeps the known fields that are set. The unknown tagged fields of a decoded batch are views of its message. */
export function copyBatch(batch: StateBatch): StateBatch {
  const { firstOffset, lastOffset, deliveryState, deliveryCount, notBeforeMs } = batch;
  const { isScheduled = false, interruptions = 0, failure = "", member = "", extraLockMs = 0 } = batch;
  const plain = { firstOffset, lastOffset, deliveryState, deliveryCount, notBeforeMs };
  if (member !== "") return { ...plain, interruptions, member, extraLockMs, ...(isScheduled && { isScheduled }) };
  return isScheduled || interruptions !== 0 || failure !== ""
    ? { ...plain, isScheduled, interruptions, failure }
    : plain;
}

/** Returns at least the bytes of the batch in a record or a message. */
export function sizeOfBatch({ failure = "", member = "" }: StateBatch): number {
  return 44 + 3 * (failure.length + member.length);
}

export function isFinished({ deliveryState }: StateBatch): boolean {
  return deliveryState === ACKNOWLEDGED || deliveryState === ARCHIVED;
}

/** Compares by stage (available, archiving, finished), then by delivery count, and then by state. */
function isFurther(a: StateBatch, b: StateBatch): boolean {
  return (stageOf(a) - stageOf(b) || a.deliveryCount - b.deliveryCount || a.deliveryState - b.deliveryState) > 0;
}

function stageOf(batch: StateBatch): number {
  if (isFinished(batch)) return 2;
  return batch.deliveryState === ARCHIVING ? 1 : 0;
}
