import { indexFrom, type LogBatch, type LogPage } from "./log-page";
import type { Range } from "./range";
import type { Window } from "./window";

/** Consecutive records that a share-partition can treat as one unit. */
export interface AlikeRecords {
  readonly offset: number;
  readonly lastOffset: number;
  /** The delivery state that the window of unfinished records has for them. It is undefined for new records. */
  readonly known: Range | undefined;
  /** The time from the delay header; -Infinity if none applies. Unit: ms since the epoch. */
  readonly notBeforeMs: number;
}

/**
 * Finds the records from `offset` on that have their batch, their delivery state and their delay in common. A producer delays a
 * record with a header, and `delays` lists those of the page. The header applies only until the record is delivered or
 * scheduled, so that an operator can end a delay.
 */
export function alikeRecords(
  window: Window,
  offset: number,
  batch: LogBatch,
  { delays = [], endOffset }: LogPage,
): AlikeRecords {
  const known = window.at(offset);
  const readsHeader = known === undefined || (known.deliveryCount === 0 && !known.isScheduled);
  const delay = readsHeader ? delays[indexFrom(delays, offset)] : undefined;
  const hasDelay = delay !== undefined && delay.firstOffset <= offset;
  const lastWithSameDelay = hasDelay ? delay.lastOffset : (delay?.firstOffset ?? Infinity) - 1;
  const lastOffset = Math.min(batch.lastOffset, endOffset - 1, known?.lastOffset ?? Infinity, lastWithSameDelay);
  return { offset, lastOffset, known, notBeforeMs: hasDelay ? delay.notBeforeMs : -Infinity };
}
