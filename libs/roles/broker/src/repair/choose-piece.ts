// Decides which records of other replicas may fill a damaged range. A piece covers the start of that range, up to its offset
// `to`. Its `records` are undefined if no copy was found, and empty if those offsets have no records.
import type { ReadForRepairReply } from "@moldau/contracts";
import { batchesOf, checkCrc, lastOffset } from "@moldau/record-batch";
import { type EpochEntry, LeaderEpochs, type OffsetRange, type RepairPiece } from "@moldau/segment-store";

/**
 * What is compared of two replicas. `purgedOffset` is the offset up to which compaction has removed tombstones or
 * transaction markers.
 */
export interface LogHistory {
  epochs: readonly EpochEntry[];
  logEndOffset: number;
  purgedOffset: number;
}

export interface OfferedPiece extends RepairPiece {
  /** Another replica may have a better copy, so this one is used only when all have responded. */
  isLastResort: boolean;
}

/** Two logs are equal up to where either ends their latest common leader epoch (KIP-101). */
function commonEnd(a: LogHistory, b: LogHistory): number {
  const endsOf = ({ epochs, logEndOffset }: LogHistory) =>
    new Map(epochs.map(({ epoch }, i) => [epoch, epochs[i + 1]?.startOffset ?? logEndOffset]));
  const endsOfA = endsOf(a);
  const endsOfB = endsOf(b);
  const commonEpoch = [...endsOfA.keys()].findLast((epoch) => endsOfB.has(epoch));
  return commonEpoch === undefined ? -1 : Math.min(endsOfA.get(commonEpoch)!, endsOfB.get(commonEpoch)!);
}

/**
 * Whether `log` has missed tombstones or markers that another replica has purged, up to `purgedOffset`. It may then still have
 * records that were deleted or aborted.
 */
export function missesPurged(log: Omit<LogHistory, "epochs">, purgedOffset: number): boolean {
  return log.logEndOffset < purgedOffset && log.purgedOffset < purgedOffset;
}

/** The part of a response that belongs to this log's history. Throws if a batch is corrupt. */
export function offeredPiece(
  own: LogHistory & { isCompacted: boolean },
  { from, to: wantedEnd }: OffsetRange,
  reply: Omit<ReadForRepairReply, "errorCode">,
): OfferedPiece {
  const { records } = reply;
  let to = Math.min(wantedEnd, reply.to, commonEnd(own, reply));
  if (to <= from) return { to: wantedEnd, records: undefined, isLastResort: true };
  if (records === undefined) return { to, records, isLastResort: true };
  const epochs = new LeaderEpochs(reply.epochs);
  let nextOffset = from;
  let end = 0;
  for (const { header, position } of batchesOf(records)) {
    const { baseOffset, partitionLeaderEpoch: epoch } = header;
    if (lastOffset(header) >= to) break;
    if (baseOffset > nextOffset && !own.isCompacted) {
      to = baseOffset;
      break;
    }
    const isInOrder = (position === 0 ? lastOffset(header) : baseOffset) >= nextOffset;
    if (!isInOrder || !checkCrc(records, position, header) || epoch !== (epochs.epochForOffset(baseOffset) ?? epoch))
      throw new Error(`the batch at offset ${baseOffset} is corrupt`);
    nextOffset = lastOffset(header) + 1;
    end = position + header.sizeBytes;
  }
  // A compacted replica is a poor source if it may still have deleted records. Without compaction, an empty piece is a gap in
  // that replica too: a loss that an operator has accepted, or one that it copied from its leader. Another replica may have
  // the records.
  const isLastResort = own.isCompacted ? missesPurged(reply, own.purgedOffset) : end === 0;
  return { to: end > 0 ? nextOffset : to, records: records.subarray(0, end), isLastResort };
}

/**
 * Decides about the start of a range for which no replica has offered a good copy. A poor copy is used, or the offsets
 * become a gap, only if all replicas have responded or the operator has `accepted` the loss. Otherwise the range stays
 * damaged.
 */
export function lastResort(
  range: OffsetRange,
  offers: readonly RepairPiece[],
  { hasAllResponses, accepted }: { hasAllResponses: boolean; accepted: readonly OffsetRange[] },
): RepairPiece {
  const loss = accepted.find(({ from, to }) => from <= range.from && range.from < to);
  const isFinal = hasAllResponses || loss !== undefined;
  const copy = offers.find(({ records }) => records !== undefined && records.length > 0);
  if (copy && isFinal) return copy;
  // Where any of these pieces ends, a replica may have records again.
  const to = Math.min(range.to, loss?.to ?? Infinity, ...offers.map((offer) => offer.to));
  const isGap = loss !== undefined || (hasAllResponses && offers.some(({ records }) => records !== undefined));
  return { to, records: isGap ? new Uint8Array(0) : undefined };
}
