import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import type { Window } from "./window";

/** `gap`: the log has no record at the offset. `renew` restarts the lock (KIP-1222). */
export const AcknowledgeType = { gap: 0, accept: 1, release: 2, reject: 3, renew: 4 } as const;

export interface Acknowledgement {
  readonly firstOffset: number;
  readonly lastOffset: number;
  /** One type for the whole range, or one for each offset. */
  readonly types: ArrayLike<number>;
  /** Whether a release does not count the delivery as an attempt. The records are then available after `delayMs`. */
  readonly keepsAttempt?: boolean;
  readonly delayMs?: number;
  /** The error of a release or a rejection, for the dead letter. */
  readonly failure?: string;
  /**
   * A job worker sets this on a renewal when it starts this job and runs no other, so that a crash can be attributed to the
   * job.
   */
  readonly runsAlone?: boolean;
}

/** Why none of a partition's acknowledgements was applied. */
export interface Rejection {
  readonly error: KafkaErrorCode;
  readonly message: string;
}

/** Checks the form of a partition's acknowledgements. Source: KafkaApis.validateAcknowledgementBatches. */
export function checkAcknowledgements(acknowledgements: readonly Acknowledgement[]): Rejection | undefined {
  let previous = -1;
  for (const { firstOffset, lastOffset, types } of acknowledgements) {
    if (firstOffset > lastOffset || firstOffset <= previous) {
      return invalid("The acknowledged ranges must be in ascending order, and must not overlap.");
    }
    if (types.length !== 1 && types.length !== lastOffset - firstOffset + 1) {
      return invalid("An acknowledged range must have one type, or one type for each offset.");
    }
    for (let i = 0; i < types.length; i++) {
      if (!(types[i]! >= 0 && types[i]! <= AcknowledgeType.renew)) return invalid("The acknowledge type is unknown.");
    }
    previous = lastOffset;
  }
  return undefined;
}

/**
 * Checks that `holder`, a share session, has acquired every acknowledged record. `window` has the states of the unfinished
 * records. As in Kafka, offsets below the start offset are ignored. Source: SharePartition.acknowledge.
 */
export function checkHolder(window: Window, holder: string, acknowledgement: Acknowledgement): Rejection | undefined {
  const { unfinished, startOffset, endOffset } = window;
  const { firstOffset, lastOffset } = acknowledgement;
  if (lastOffset < startOffset) return undefined;
  if (lastOffset >= endOffset && unfinished > 0) {
    return invalid(`Offset ${Math.max(firstOffset, endOffset)} has not been acquired.`);
  }
  let offset = Math.max(firstOffset, startOffset);
  while (offset <= lastOffset) {
    const range = window.at(offset);
    if (range?.holder !== holder) {
      const message = `This member does not hold offset ${offset}. Its lock may have expired, or it was already acknowledged.`;
      return { error: KafkaError.INVALID_RECORD_STATE, message };
    }
    offset = range.lastOffset + 1;
  }
  return undefined;
}

/**
 * Whether an acknowledgement renews a lock. The announcement that a job runs alone does not count, so it works even if the
 * group forbids renewals.
 */
export function hasRenewal({ types, runsAlone }: Acknowledgement): boolean {
  return runsAlone !== true && Array.prototype.includes.call(types, AcknowledgeType.renew);
}

/** Calls `visit` for each run of offsets with the same type. */
export function forEachRun(
  { firstOffset, lastOffset, types }: Acknowledgement,
  visit: (firstOffset: number, lastOffset: number, type: number) => void,
): void {
  let from = 0;
  for (let i = 1; i < types.length; i++) {
    if (types[i] === types[from]) continue;
    visit(firstOffset + from, firstOffset + i - 1, types[from]!);
    from = i;
  }
  visit(firstOffset + from, lastOffset, types[from]!);
}

function invalid(message: string): Rejection {
  return { error: KafkaError.INVALID_REQUEST, message };
}
