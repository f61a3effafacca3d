// Converts between a share-partition's state in memory and the batches that the share coordinator stores. In memory, the window
// has the unfinished records as ranges of offsets with the same state. Locks are normally not stored, so a new leader delivers
// acquired records again. With order by key they are stored (`member`), because the member may still be running the record.

import { JobInterruptions } from "@moldau/extensions";
import type { Now, ShareSettings } from "./settings";
import { ABSENT, type Range } from "./range";
import type { Window } from "./window";

/** Kafka's codes for the states in `__share_group_state`. */
export const DeliveryState = { available: 0, acquired: 1, acknowledged: 2, archiving: 3, archived: 4 } as const;

export interface StateBatch {
  firstOffset: number;
  lastOffset: number;
  deliveryState: number;
  deliveryCount: number;
  /** The end of the pause; 0 or less for none. Unit: ms since the epoch. */
  notBeforeMs: number;
  /** The following fields have the same meaning as in `Range`. */
  isScheduled?: boolean;
  interruptions?: number;
  failure?: string;
  member?: string;
  extraLockMs?: number;
}

/**
 * What the share coordinator has stored. Offsets between the batches are unfinished: they may have been acquired, but that is not
 * stored.
 */
export interface StoredState {
  readonly startOffset: number;
  /** The batches do not overlap. */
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

/** Appends stored batches to a window. No backoff lasts longer than the maximum, whatever the previous leader's clock was. */
export function restoreBatches(
  window: Window,
  batches: readonly StateBatch[],
  settings: ShareSettings,
  now: Now,
): void {
  for (const batch of [...batches].sort((a, b) => a.firstOffset - b.firstOffset)) {
    const { firstOffset, lastOffset, deliveryState, deliveryCount, notBeforeMs } = batch;
    if (lastOffset < window.endOffset) continue;
    if (firstOffset > window.endOffset) window.extend(firstOffset - 1);
    if (deliveryState === DeliveryState.acknowledged || deliveryState === DeliveryState.archived) {
      window.endOffset = lastOffset + 1;
      continue;
    }
    const range = window.extend(lastOffset);
    range.deliveryCount = deliveryCount;
    range.interruptions = batch.interruptions ?? 0;
    range.isScheduled = batch.isScheduled === true;
    if (range.isScheduled) range.dueMs = now.monotonicMs;
    if (deliveryState === DeliveryState.archiving) {
      range.isRejected = deliveryCount < settings.deliveryCountLimit;
      range.failure = batch.failure ?? "";
      window.set(range, "archiving");
    } else if (batch.member && settings.ordersByKey) {
      // The lock is restored without a session, and for its whole duration, because the previous leader may have renewed it
      // just now.
      window.set(range, "acquired", ABSENT);
      Object.assign(range, { member: batch.member, extraLockMs: batch.extraLockMs ?? 0, loss: "leader gone" });
      range.deliveryCount++;
      window.setDue(range, now.monotonicMs + settings.lockDurationMs + range.extraLockMs);
    } else if (notBeforeMs > now.wallMs) {
      const pauseMsMax = range.isScheduled ? Infinity : settings.retryBackoffMaxMs;
      window.set(range, "delayed");
      window.setDue(range, now.monotonicMs + Math.min(notBeforeMs - now.wallMs, pauseMsMax));
    } else if (range.interruptions >= JobInterruptions.suspect) window.set(range, "suspect");
  }
}

/** Collects the changes that the share coordinator does not have yet. At most one write is in progress. */
export class StateChanges {
  /** The number of the write that will have the changes that are made now. */
  nextNumber = 1;
  confirmedNumber = 0;
  #finished: StateBatch[] = [];
  #hasChanges = false;
  #changedRanges = 0;

  /** The write that makes the present state durable. */
  get latestNumber(): number {
    return this.#hasChanges ? this.nextNumber : this.nextNumber - 1;
  }

  /** The number of changes that wait for a write. */
  get backlog(): number {
    return this.#finished.length + this.#changedRanges;
  }

  requestWrite(): void {
    this.#hasChanges = true;
  }

  noteUnfinished(range: Range): void {
    range.writeNumber = this.nextNumber;
    this.#hasChanges = true;
    this.#changedRanges++;
  }

  noteFinished(range: Pick<Range, "firstOffset" | "lastOffset" | "deliveryCount">, deliveryState: number): void {
    const { firstOffset, lastOffset, deliveryCount } = range;
    append(this.#finished, { firstOffset, lastOffset, deliveryState, deliveryCount, notBeforeMs: 0 });
    this.#hasChanges = true;
  }

  /** Returns undefined if nothing has changed, or the previous write is not confirmed. */
  take(window: Window, now: Now): StateWrite | undefined {
    if (!this.#hasChanges || this.confirmedNumber < this.nextNumber - 1) return undefined;
    const { startOffset, endOffset, unfinished } = window;
    const changed = this.#finished.filter(({ lastOffset }) => lastOffset >= startOffset);
    this.#finished = [];
    if (this.#changedRanges > 0) {
      for (const range of window.changedIn(this.nextNumber)) changed.push(batchOf(range, now));
    }
    const batches: StateBatch[] = [];
    for (const batch of changed.sort((a, b) => a.firstOffset - b.firstOffset)) append(batches, batch);
    this.#hasChanges = false;
    this.#changedRanges = 0;
    const deliveryCompleteCount = Math.min(INT32_MAX, endOffset - startOffset - unfinished);
    return { number: this.nextNumber++, startOffset, deliveryCompleteCount, batches };
  }
}

function batchOf(range: Range, now: Now): StateBatch {
  const { firstOffset, lastOffset, state, deliveryCount, dueMs, interruptions, failure, member } = range;
  return {
    firstOffset,
    lastOffset,
    deliveryState: state === "archiving" ? DeliveryState.archiving : DeliveryState.available,
    // An attempt is stored when it has ended.
    deliveryCount: state === "acquired" ? deliveryCount - 1 : deliveryCount,
    notBeforeMs: state === "delayed" ? Math.ceil(now.wallMs + dueMs - now.monotonicMs) : 0,
    isScheduled: state !== "archiving" && range.isScheduled,
    interruptions,
    failure,
    member,
    extraLockMs: member === "" ? 0 : range.extraLockMs,
  };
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
  if (continues) last.lastOffset = batch.lastOffset;
  else batches.push(batch);
}
