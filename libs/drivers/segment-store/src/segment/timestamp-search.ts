// Finds offsets by timestamp, for ListOffsets.
import { lastOffset, type RecordSearch, understatesTimestamp } from "@moldau/record-batch";
import type { Environment } from "../environment";
import type { LogConfig } from "../log/log-config";
import { scanSegment } from "./scan";
import type { Segment } from "./segment";
import { type SizeLimits, understatedBlocks } from "./understated-timestamps";

export interface TimestampMatch {
  timestamp: number;
  offset: number;
  leaderEpoch: number;
}

/** What to search for in a batch, and its size limits. */
type Wanted = Omit<RecordSearch, "bytes">;

/** A match, and where its batch begins. */
interface Located {
  match: TimestampMatch;
  segment: Segment;
  position: number;
}

/**
 * The first record at or above `startOffset` with a timestamp of at least `timestamp`.
 * Source: UnifiedLog.fetchOffsetByTimestamp, LogSegment.findOffsetByTimestamp.
 */
export async function findTimestamp(
  environment: Environment,
  segments: readonly Segment[],
  config: LogConfig,
  search: { timestamp: number; startOffset: number },
): Promise<TimestampMatch | undefined> {
  const wanted = { ...limitsOf(config), ...search };
  const indexed = await findByIndexes(environment, segments, wanted);
  const earlier = indexed ? segments.slice(0, segments.indexOf(indexed.segment) + 1) : segments;
  const blocks = understatedBlocks(environment, earlier, { ...limitsOf(config), endPosition: indexed?.position });
  for await (const block of blocks) {
    const found = block.timestamp >= wanted.timestamp && (await findIn(environment, block, wanted));
    if (found) return found.match;
  }
  return indexed?.match;
}

/** The first record with the log's largest timestamp (ListOffsets -3, KIP-734). */
export async function findMaxTimestamp(
  environment: Environment,
  segments: readonly Segment[],
  config: LogConfig,
): Promise<TimestampMatch | undefined> {
  let timestamp = -1;
  for (const segment of segments)
    timestamp = Math.max(timestamp, (await segment.largestTimestamp(environment)).timestamp);
  for await (const block of understatedBlocks(environment, segments, limitsOf(config)))
    timestamp = Math.max(timestamp, block.timestamp);
  return timestamp < 0 ? undefined : findTimestamp(environment, segments, config, { timestamp, startOffset: 0 });
}

async function findByIndexes(
  environment: Environment,
  segments: readonly Segment[],
  wanted: Wanted,
): Promise<Located | undefined> {
  for (const segment of segments) {
    if ((await segment.largestTimestamp(environment)).timestamp < wanted.timestamp) continue;
    const { offset, time } = await segment.indexesOf(environment);
    const from = offset.lookup(Math.max(time.lookup(wanted.timestamp).offset, wanted.startOffset)).position;
    const found = await findIn(environment, { segment, from }, wanted);
    if (found) return found;
  }
  return undefined;
}

/** Searches the batches in a range of bytes, and decompresses those that may have the record. */
async function findIn(
  environment: Environment,
  { segment, ...range }: { segment: Segment; from: number; to?: number },
  wanted: Wanted,
): Promise<Located | undefined> {
  let located: Located | undefined;
  await scanSegment(environment, segment, range, ({ header, bytes, at, filePosition: position }) => {
    const mayMatch = header.maxTimestamp >= wanted.timestamp || understatesTimestamp(header);
    if (!mayMatch || lastOffset(header) < wanted.startOffset) return true;
    const search = { ...wanted, bytes: bytes.subarray(at, at + header.sizeBytes) };
    return Promise.resolve(environment.batches.findInBatch(search)).then((found) => {
      located = found && { match: { ...found, leaderEpoch: header.partitionLeaderEpoch }, segment, position };
      return found === undefined;
    });
  });
  return located;
}

function limitsOf({ maxRecordBytes, maxBatchInsideBytes: maxBytes }: LogConfig): SizeLimits {
  return { maxRecordBytes, maxBytes };
}
