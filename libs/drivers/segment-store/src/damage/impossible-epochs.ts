import { lastOffset } from "@moldau/record-batch";
import { LeaderEpochs } from "../files/leader-epochs";
import type { OpenLog } from "../log/open-log";
import { scanSegment } from "../segment/scan";
import { floorSegment } from "../segment/segment-list";

/** See PartitionLog.rejectEpochsAbove. */
export async function rejectEpochsAbove(log: OpenLog, leaderEpoch: number): Promise<boolean> {
  const { environment, epochs, segments } = log;
  const from = epochs.entries.find(({ epoch }) => epoch > leaderEpoch)?.startOffset;
  if (from === undefined) return false;
  const affected = segments.all.slice(floorSegment(segments.all, from));
  const possible = new LeaderEpochs(epochs.entries.filter(({ epoch }) => epoch <= leaderEpoch));
  // A check can find the corrupt batch only if some epoch covers its offset.
  if (!possible.latest()) possible.assign(0, from);
  let previous = -1;
  let isGenuine = false;
  for (const segment of affected) {
    await scanSegment(environment, segment, { from: 0 }, ({ header }) => {
      const { partitionLeaderEpoch: epoch, baseOffset } = header;
      if (lastOffset(header) < from) return true;
      if (epoch > leaderEpoch) isGenuine = epoch === previous;
      else if (epoch > possible.latest()!.epoch) possible.assign(epoch, Math.max(from, baseOffset));
      previous = epoch;
      return !isGenuine;
    });
    if (isGenuine) return false;
  }
  epochs.clear();
  for (const { epoch, startOffset } of possible.entries) epochs.assign(epoch, startOffset);
  await log.epochFile.save();
  for (const segment of affected) await log.checks().check(segment);
  return true;
}
