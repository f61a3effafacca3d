import { indexFrom, type LogBatch, type LogPage } from "./log-page";
import type { Range } from "./range";
import type { Window } from "./window";

export interface AlikeRecords {
  readonly offset: number;
  readonly lastOffset: number;
  /** Undefined for new records. */
  readonly known: Range | undefined;
  /** The time from the delay header; -Infinity if none applies. Unit: ms since the epoch. */
  readonly notBeforeMs: number;
}

/**
 * The records from `offset` on that have their batch, their range and their delay header in common. The header applies only until the
 * record is delivered or scheduled, so that an operator can end a delay.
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
  const lastAlike = hasDelay ? delay.lastOffset : (delay?.firstOffset ?? Infinity) - 1;
  const lastOffset = Math.min(batch.lastOffset, endOffset - 1, known?.lastOffset ?? Infinity, lastAlike);
  return { offset, lastOffset, known, notBeforeMs: hasDelay ? delay.notBeforeMs : -Infinity };
}
