import { lastOffset } from "@moldau/record-batch";
import type { Environment } from "../environment";
import { scanSegment } from "../segment/scan";
import type { Segment } from "../segment/segment";

const confirmed = new WeakSet<Segment>();

/**
 * Compares a segment's largest timestamp with its batches, and returns false after raising it. The followers delete what their leader
 * deletes, so a corrupt time index must not let records expire early. An intact index needs two small reads.
 */
export async function confirmLargestTimestamp(environment: Environment, segment: Segment): Promise<boolean> {
  if (confirmed.has(segment)) return true;
  const claimed = await segment.largestTimestamp(environment);
  const { offset: index } = await segment.indexesOf(environment);
  let isSeen = false;
  const scan = (position: number, toOffset = Infinity) =>
    scanSegment(environment, segment, { from: Math.max(0, position) }, ({ header }) => {
      const { maxTimestamp: timestamp } = header;
      isSeen ||= timestamp === claimed.timestamp;
      if (timestamp > segment.largest!.timestamp) segment.largest = { timestamp, offset: lastOffset(header) };
      return lastOffset(header) < toOffset;
    });
  await scan(index.last()?.position ?? 0);
  if (!isSeen) await scan(index.lookup(claimed.offset).position, claimed.offset);
  if (!isSeen || segment.largest !== claimed) await scan(0);
  confirmed.add(segment);
  return segment.largest === claimed;
}
