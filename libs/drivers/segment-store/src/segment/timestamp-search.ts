// Finds offsets by timestamp, for ListOffsets.
import type { RecordSearch } from "@moldau/record-batch";
import type { Environment } from "../environment";
import type { LogConfig } from "../log/log-config";
import { scanSegment, type ScannedBatch } from "./scan";
import type { Segment } from "./segment";

export interface TimestampMatch {
  timestamp: number;
  offset: number;
  leaderEpoch: number;
}

/** What to search for in a batch, and its size limits. */
type Wanted = Omit<RecordSearch, "bytes">;

/** Decompresses and searches this batch. */
async function firstRecord(
  environment: Environment,
  { header, bytes, at }: ScannedBatch,
  wanted: Wanted,
): Promise<TimestampMatch | undefined> {
  const found = await environment.batches.findInBatch({ ...wanted, bytes: bytes.subarray(at, at + header.sizeBytes) });
  return found && { ...found, leaderEpoch: header.partitionLeaderEpoch };
}

function boundsOf({
  maxRecordBytes,
  maxBatchInsideBytes: maxBytes,
}: LogConfig): Pick<Wanted, "maxRecordBytes" | "maxBytes"> {
  return { maxRecordBytes, maxBytes };
}

/**
 * The first record at or above `startOffset` with a timestamp of at least `timestamp`.
 * Source: UnifiedLog.fetchOffsetByTimestamp, LogSegment.findOffsetByTimestamp.
 */
export async function findTimestamp(
  environment: Environment,
  segments: readonly Segment[],
  config: LogConfig,
  { timestamp, startOffset }: { timestamp: number; startOffset: number },
): Promise<TimestampMatch | undefined> {
  for (const segment of segments) {
    if ((await segment.largestTimestamp(environment)).timestamp < timestamp) continue;
    const indexes = await segment.indexesOf(environment);
    const from = indexes.offset.lookup(Math.max(indexes.time.lookup(timestamp).offset, startOffset)).position;
    let match: TimestampMatch | undefined;
    const wanted = { ...boundsOf(config), timestamp, startOffset, exact: false };
    await scanSegment(environment, segment, from, (batch) => {
      const { header } = batch;
      if (header.maxTimestamp < timestamp || header.baseOffset + header.lastOffsetDelta < startOffset) return true;
      return firstRecord(environment, batch, wanted).then((found) => (match = found) === undefined);
    });
    if (match) return match;
  }
  return undefined;
}

/** The first record with the log's largest timestamp (ListOffsets -3, KIP-734). */
export async function findMaxTimestamp(
  environment: Environment,
  segments: readonly Segment[],
  config: LogConfig,
): Promise<TimestampMatch | undefined> {
  let best: { segment: Segment; timestamp: number; offset: number } | undefined;
  for (const segment of segments) {
    const largest = await segment.largestTimestamp(environment);
    if (largest.timestamp >= 0 && largest.timestamp > (best?.timestamp ?? -1)) best = { segment, ...largest };
  }
  if (!best) return undefined;
  const { segment, timestamp } = best;
  const from = (await segment.indexesOf(environment)).offset.lookup(best.offset).position;
  let match: TimestampMatch | undefined;
  const wanted = { ...boundsOf(config), timestamp, startOffset: 0, exact: true };
  await scanSegment(environment, segment, from, (batch) => {
    if (batch.header.maxTimestamp !== timestamp) return true;
    return firstRecord(environment, batch, wanted).then((found) => (match = found) === undefined);
  });
  return match;
}
