// Estimates when a record was written, from which the age of a group's backlog follows. A coordinator asks about the records that
// predate its own samples.
import { OffsetHistory } from "@moldau/base";
import { hasDeleteHorizon, isLogAppendTime, readBatchHeader } from "@moldau/record-batch";
import type { HostedPartition } from "../partitions/hosted-partition";

/** The end offsets that coordinators have polled. The broker keeps them, so they survive a change of coordinator. */
const histories = new WeakMap<HostedPartition, OffsetHistory>();

export function noteEnd(hosted: HostedPartition, nowMs: number, endOffset: number): void {
  if (!histories.has(hosted)) histories.set(hosted, new OffsetHistory());
  histories.get(hosted)!.add(nowMs, endOffset);
}

/**
 * Estimates when the record at `offset` was written: from the sampled end offsets if they reach back that far, and otherwise
 * from its batch's timestamp. Returns -1 if the record does not exist yet. For a record that is no longer on the disk, this
 * is the time of the first one that is.
 * @throws StorageError
 */
export async function writtenAtMs(hosted: HostedPartition, offset: number, endOffset: number): Promise<number> {
  const { log } = hosted;
  const fetchOffset = Math.max(offset, log.logStartOffset);
  if (offset >= endOffset) return -1;
  const history = histories.get(hosted);
  const sampledMs = offset >= (history?.startOffset ?? Infinity) ? history!.writtenAtMs(offset) : undefined;
  if (sampledMs !== undefined) return Math.round(sampledMs);
  if (fetchOffset >= endOffset) return -1;
  const read = await log.read({ fetchOffset, upToOffset: endOffset, maxBytes: 1, atLeastOne: true });
  const header = read.sizeBytes > 0 ? readBatchHeader(read.chunks[0]!, 0) : undefined;
  read.release();
  if (header === undefined) return -1;
  const { attributes, baseTimestamp, maxTimestamp } = header;
  const claimedMs = isLogAppendTime(attributes) || hasDeleteHorizon(attributes) ? maxTimestamp : baseTimestamp;
  // A producer may choose any timestamp, but the record was written after the previous segment, and before its own was last modified.
  const files = log.files();
  const index = files.findLastIndex(({ baseOffset }) => baseOffset <= fetchOffset);
  const latestMs = files[index]?.modifiedMs ?? -1;
  return Math.min(latestMs, claimedMs < 0 ? latestMs : Math.max(claimedMs, files[index - 1]?.modifiedMs ?? 0));
}
