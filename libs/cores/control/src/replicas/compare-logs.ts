// Which of several logs of one partition is the most complete. Source: KIP-101, and the unclean recovery of KIP-966.
import type { NodeId } from "@moldau/base";

/** An end offset (exclusive) with the leader epoch of the record before it; the epoch is -1 if that record was deleted. */
export interface LogPosition {
  readonly epoch: number;
  readonly offset: number;
}

/** A replica's log, as its broker describes it. */
export interface DescribedLog {
  readonly brokerId: NodeId;
  readonly logStartOffset: number;
  readonly highWatermark: number;
  readonly logEndOffset: number;
  /** The log's latest leader epochs, in ascending order. */
  readonly epochs: readonly { readonly epoch: number; readonly startOffset: number }[];
  readonly damagedOffsets: number;
  readonly sizeBytes: number;
  /** How far the logs of absent brokers reach at most, as this replica noted while it was the leader. */
  readonly absent: readonly (LogPosition & { readonly brokerId: NodeId; readonly absence: string })[];
  /** The batches at the `disputedOffsets`. */
  readonly batches?: readonly { readonly baseOffset: number; readonly nextOffset: number; readonly crc: number }[];
}

function positionAt({ epochs }: DescribedLog, offset: number): LogPosition {
  return { offset, epoch: epochs.findLast(({ startOffset }) => startOffset < offset)?.epoch ?? -1 };
}

export function endOf(log: DescribedLog): LogPosition {
  return positionAt(log, log.logEndOffset);
}

export function committedEndOf(log: DescribedLog): LogPosition {
  return positionAt(log, log.highWatermark);
}

/** Whether a log has everything up to a position of another log. An epoch has one leader, so equal epochs imply equal records. */
export function reaches(log: DescribedLog, { epoch, offset }: LogPosition): boolean {
  if (log.logEndOffset < offset) return false;
  const own = positionAt(log, offset).epoch;
  return own === epoch || own < 0 || epoch < 0;
}

/** The start of a log's last epoch, if the other log is equal up to there, and continues at least as far in an earlier epoch. */
function disputedOffset(log: DescribedLog, other: DescribedLog): number | undefined {
  const last = log.epochs.findLast(({ startOffset }) => startOffset < log.logEndOffset);
  if (!last || other.logEndOffset < log.logEndOffset) return undefined;
  const { epoch, startOffset } = last;
  const isEarlier = positionAt(other, startOffset + 1).epoch < epoch;
  return isEarlier && reaches(other, positionAt(log, startOffset)) ? startOffset : undefined;
}

/**
 * The offsets at which the logs' batches must be compared. No CRC covers the epoch of a batch, so a corrupt last batch can look
 * like the first batch of a new leader. Only its content shows the difference.
 */
export function disputedOffsets(logs: readonly DescribedLog[]): number[] {
  return [...new Set(logs.flatMap((log) => logs.flatMap((other) => disputedOffset(log, other) ?? [])))];
}

/** Whether the other log has all records of this one, although the last batch has an earlier epoch in the other log. */
export function isContainedDespiteEpoch(log: DescribedLog, other: DescribedLog): boolean {
  const offset = disputedOffset(log, other);
  const [own, theirs] = [log, other].map(({ batches }) => batches?.find(({ baseOffset }) => baseOffset === offset));
  return own?.nextOffset === log.logEndOffset && own.crc === theirs?.crc;
}

/**
 * The log whose election loses the fewest committed records; among equal logs, the first. The latest epoch alone does not
 * decide between diverging logs, because a leader commits the records of earlier epochs without writing one of its own.
 * `wasEligible` lists the replicas that had all committed records before their last stop, and show no sign of a loss.
 */
export function mostComplete(logs: readonly DescribedLog[], wasEligible: readonly NodeId[]): DescribedLog | undefined {
  const eligible = logs.filter(({ brokerId }) => wasEligible.includes(brokerId));
  const preferences: ((log: DescribedLog) => boolean)[] = [
    (log) => !logs.some((other) => other.logEndOffset > log.logEndOffset && reaches(other, endOf(log))),
    (log) => logs.every((other) => reaches(log, committedEndOf(other))),
    (log) => eligible.some((other) => reaches(log, endOf(other))),
  ];
  // The preferences narrow the candidates in turn. A preference that no candidate meets is skipped.
  const remaining = preferences.reduce((left, holds) => (left.some(holds) ? left.filter(holds) : left), logs);
  const best = [...remaining].sort(
    (a, b) => endOf(b).epoch - endOf(a).epoch || b.logEndOffset - a.logEndOffset || a.damagedOffsets - b.damagedOffsets,
  )[0];
  if (!best) return undefined;
  // A retry also gives one batch two epochs. Among logs with the same records, the one that has committed them stays.
  const isCommitted = best.highWatermark === best.logEndOffset || eligible.includes(best);
  const containing = logs.filter(
    (other) => isContainedDespiteEpoch(best, other) && (other.logEndOffset > best.logEndOffset || !isCommitted),
  );
  return containing.length > 0 ? mostComplete(containing, wasEligible) : best;
}
