import type { Environment } from "../environment";
import { loadIndexes } from "../caches/index-cache";
import { rangesOf } from "../damage/damaged-part";
import { findDamage } from "../damage/find-damage";
import type { OffsetIndex, OffsetPosition } from "../files/offset-index";
import { scanBatches } from "./scan";
import type { Segment } from "./segment";

/**
 * Makes a segment the active one again and truncates it before the batch that contains `offset`. Returns the log's new end: `offset`, or
 * the base offset of that batch. The truncated file is synced. Source: LogSegment.truncateTo.
 */
export async function truncateSegment(environment: Environment, segment: Segment, offset: number): Promise<number> {
  const { disk, files } = environment;
  if (!segment.indexes) {
    segment.indexes = await loadIndexes(disk, segment.directory, segment.baseOffset);
    environment.indexes.drop(segment);
  }
  const { offset: offsetIndex, time: timeIndex } = segment.indexes;
  const { position: endPosition, offset: endOffset } = await findBatchStart(environment, segment, offsetIndex, offset);
  await segment.transactions.hold(environment);
  segment.transactions.truncateTo(endOffset);
  await segment.transactions.writeOut(environment, { sync: false });
  offsetIndex.truncateTo(endOffset);
  timeIndex.truncateTo(endOffset);
  const file = await files.acquire(segment.logPath);
  try {
    await disk.truncate(file.descriptor, endPosition);
    await disk.sync(file.descriptor);
  } finally {
    files.release(file);
  }
  // Damaged records below the new end stay in the log, since they may be committed.
  segment.damage = segment.damage
    .filter(({ from }) => from < endOffset)
    .map((part) => ({ ...part, to: Math.min(part.to, endOffset) }));
  segment.sizeBytes = endPosition;
  segment.writtenBytes = endPosition;
  segment.syncedBytes = endPosition;
  segment.bytesSinceIndexEntry = 0;
  segment.examinedBlocks = undefined;
  await refreshTimestamps(environment, segment);
  segment.forgetWrittenIndexes();
  await segment.writeIndexes(environment, { sync: false });
  return endOffset;
}

/** Where the batch begins that contains `offset` or follows it; the segment's end if there is none. The offset is at most `offset`. */
export async function findBatchStart(
  environment: Environment,
  segment: Segment,
  index: OffsetIndex,
  offset: number,
): Promise<OffsetPosition> {
  const { baseOffset, logPath, writtenBytes: sizeBytes } = segment;
  let found = { offset, position: sizeBytes };
  const scan = (from: number) =>
    scanBatches(
      environment,
      logPath,
      { from, to: sizeBytes, verify: true, damage: segment.damage },
      ({ header, filePosition }) => {
        if (header.baseOffset + header.lastOffsetDelta < offset) return true;
        found = { offset: Math.min(offset, header.baseOffset), position: filePosition };
        return false;
      },
    );
  if ((await scan(index.lookup(offset).position)).defect !== undefined) {
    const expected = { baseOffset, endOffset: Infinity, sizeBytes, damaged: segment.damage, epochAt: () => undefined };
    const file = await environment.files.acquire(logPath);
    const damage = await findDamage(environment, file, expected).finally(() => environment.files.release(file));
    segment.damage = damage.map((part) => (part.to === Infinity ? { ...part, to: Math.max(part.from, offset) } : part));
    environment.emit({
      type: "logDamaged",
      path: segment.directory,
      file: logPath,
      ranges: rangesOf(segment.damage, 0),
    });
    await scan(0);
  }
  const next = segment.damage.find(({ from }) => from >= found.offset);
  return { offset: found.offset, position: Math.min(found.position, next?.position ?? Infinity) };
}

/** Updates the first and the largest timestamp. The largest is in the last index entry, or in a batch after it. */
async function refreshTimestamps(environment: Environment, segment: Segment): Promise<void> {
  const { offset: offsetIndex, time: timeIndex } = segment.indexes!;
  let largest = timeIndex.last();
  segment.firstBatchTimestamp = undefined;
  const head = { from: 0, to: segment.sizeBytes, verify: false, damage: segment.damage };
  await scanBatches(environment, segment.logPath, head, ({ header }) => {
    segment.firstBatchTimestamp = header.maxTimestamp;
    return false;
  });
  const rest = { ...head, from: offsetIndex.lookup(largest.offset).position };
  await scanBatches(environment, segment.logPath, rest, ({ header }) => {
    if (header.maxTimestamp > largest.timestamp) {
      largest = { timestamp: header.maxTimestamp, offset: header.baseOffset + header.lastOffsetDelta };
    }
    return true;
  });
  segment.largest = largest;
}
