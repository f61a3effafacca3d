import type { Now } from "./settings";
import { type Range, Window } from "./window";

/** Kafka's codes for the states in `__share_group_state`. */
export const DeliveryState = { available: 0, acquired: 1, acknowledged: 2, archiving: 3, archived: 4 } as const;

export interface StateBatch {
  firstOffset: number;
  lastOffset: number;
  deliveryState: number;
  deliveryCount: number;
  /** The end of the retry backoff; 0 or less for none. Unit: ms since the epoch. */
  notBeforeMs: number;
}

/** What the share coordinator has. Offsets between the batches were acquired at most, which is not stored. */
export interface StoredState {
  readonly startOffset: number;
  /** Without overlaps. */
  readonly batches: readonly StateBatch[];
}

/** The changes since the previous write. */
export interface StateWrite extends StoredState {
  /** Counts up from 1. */
  readonly number: number;
  /** The number of finished offsets above the start offset (KIP-1226). */
  readonly deliveryCompleteCount: number;
}

const INT32_MAX = 0x7fff_ffff;

/** The window of a stored state. No pause lasts longer than `backoffMaxMs`, whatever the previous leader's clock was. */
export function restoreWindow(
  state: StoredState,
  limits: { deliveryCountLimit: number; backoffMaxMs: number },
  now: Now,
): Window {
  const window = new Window(state.startOffset);
  for (const batch of [...state.batches].sort((a, b) => a.firstOffset - b.firstOffset)) {
    const { firstOffset, lastOffset, deliveryState, deliveryCount, notBeforeMs } = batch;
    if (lastOffset < window.endOffset) continue;
    if (firstOffset > window.endOffset) window.extend(firstOffset - 1);
    if (deliveryState === DeliveryState.acknowledged || deliveryState === DeliveryState.archived) {
      window.endOffset = lastOffset + 1;
      continue;
    }
    const range = window.extend(lastOffset);
    range.deliveryCount = deliveryCount;
    if (deliveryState === DeliveryState.archiving) {
      range.isRejected = deliveryCount < limits.deliveryCountLimit;
      window.set(range, "archiving");
    } else if (notBeforeMs > now.wallMs) {
      range.dueMs = now.monotonicMs + Math.min(notBeforeMs - now.wallMs, limits.backoffMaxMs);
      window.set(range, "delayed");
    }
  }
  return window;
}

/** Collects the changes that the share coordinator does not have yet. At most one write is in progress. */
export class StateChanges {
  /** The number of the write that will have the changes that are made now. */
  nextNumber = 1;
  confirmedNumber = 0;
  #finished: StateBatch[] = [];
  #hasChanges = false;
  #hasChangedRanges = false;

  /** The write that makes the present state durable. */
  get latestNumber(): number {
    return this.#hasChanges ? this.nextNumber : this.nextNumber - 1;
  }

  /** The number of finished ranges that wait for a write. */
  get backlog(): number {
    return this.#finished.length;
  }

  requestWrite(): void {
    this.#hasChanges = true;
  }

  noteUnfinished(range: Range): void {
    range.writeNumber = this.nextNumber;
    this.#hasChanges = this.#hasChangedRanges = true;
  }

  noteFinished(range: Pick<Range, "firstOffset" | "lastOffset" | "deliveryCount">, deliveryState: number): void {
    const { firstOffset, lastOffset, deliveryCount } = range;
    append(this.#finished, { firstOffset, lastOffset, deliveryState, deliveryCount, notBeforeMs: 0 });
    this.#hasChanges = true;
  }

  /** Undefined if nothing has changed, or the previous write is not confirmed. */
  take(window: Window, now: Now): StateWrite | undefined {
    if (!this.#hasChanges || this.confirmedNumber < this.nextNumber - 1) return undefined;
    const { startOffset, endOffset, unfinished, ranges } = window;
    const changed = this.#finished.filter(({ lastOffset }) => lastOffset >= startOffset);
    this.#finished = [];
    if (this.#hasChangedRanges) {
      for (const range of ranges) if (range.writeNumber === this.nextNumber) changed.push(batchOf(range, now));
    }
    const batches: StateBatch[] = [];
    for (const batch of changed.sort((a, b) => a.firstOffset - b.firstOffset)) append(batches, batch);
    this.#hasChanges = this.#hasChangedRanges = false;
    const deliveryCompleteCount = Math.min(INT32_MAX, endOffset - startOffset - unfinished);
    return { number: this.nextNumber++, startOffset, deliveryCompleteCount, batches };
  }
}

function batchOf({ firstOffset, lastOffset, state, deliveryCount, dueMs }: Range, now: Now): StateBatch {
  return {
    firstOffset,
    lastOffset,
    deliveryState: state === "archiving" ? DeliveryState.archiving : DeliveryState.available,
    // An attempt is stored when it has ended.
    deliveryCount: state === "acquired" ? deliveryCount - 1 : deliveryCount,
    notBeforeMs: state === "delayed" ? Math.ceil(now.wallMs + dueMs - now.monotonicMs) : 0,
  };
}

function append(batches: StateBatch[], batch: StateBatch): void {
  const last = batches.at(-1);
  const continues =
    last !== undefined &&
    last.lastOffset + 1 === batch.firstOffset &&
    last.deliveryState === batch.deliveryState &&
    last.deliveryCount === batch.deliveryCount &&
    last.notBeforeMs === batch.notBeforeMs;
  if (continues) last.lastOffset = batch.lastOffset;
  else batches.push(batch);
}
