// Distinguishes the unfinished writes at the end of a log, which are removed, from damage, which is kept for a repair.
// Source: "Protocol-Aware Recovery for Consensus-Based Storage" (Alagappan et al., 2018).
// Below the synced offset, a bad range is always damage. Above it, a range that a power failure can explain is an unfinished
// write, and the log ends there, unless committed records follow it. The inventory is the file that lists a log's closed
// segments with their sizes.
import { batchSizeAt } from "@moldau/record-batch";
import type { OpenFile } from "../caches/descriptor-cache";
import { type DamagedPart, type OffsetRange, overlap } from "../damage/damaged-part";
import { findDamage, findNextBatch } from "../damage/find-damage";
import type { ListedSegment } from "../damage/inventory-file";
import type { Environment } from "../environment";
import type { LeaderEpochs } from "../files/leader-epochs";
import { type RecoveredSegment, recoverSegment } from "../segment/scan";
import type { Segment } from "../segment/segment";

/** The recovery of a smaller segment mostly waits for system calls. */
const SMALL_SEGMENT_BYTES = 64 * 1024;
/** A block that a power failure left unwritten reads as zeros. No batch header has this many in a row. */
const ZEROS = Buffer.alloc(24);
const INSPECTED_BYTES = 4 * 1024 * 1024;

/** What the checkpoints and the inventory prove about a log. */
export interface Evidence {
  /** The listed segments, by base offset. */
  listed: ReadonlyMap<number, ListedSegment>;
  damaged: readonly OffsetRange[];
  /** All lower offsets were on the disk. The inventory or a clean stop can prove more than the recovery point does. */
  syncedOffset: number;
  /** The checkpointed recovery point. */
  recoveryPoint: number;
  /** The checkpointed high watermark. */
  highWatermark: number;
  /** The cleaner's checkpoint, below which the log was compacted. */
  cleanOffset: number;
  epochs: LeaderEpochs;
  indexIntervalBytes: number;
}

/** A segment, and the base offset of the next one; Infinity for the last. */
interface PlacedSegment {
  segment: Segment;
  endOffset: number;
}

/** Where the inventory shows that a segment has lost records, without reading it. */
export function knownDamage({ listed, damaged }: Evidence, { segment, endOffset }: PlacedSegment): OffsetRange[] {
  const known = damaged.filter((range) => overlap(range, { from: segment.baseOffset, to: endOffset }));
  const entry = listed.get(segment.baseOffset);
  return entry && segment.sizeBytes < entry.sizeBytes
    ? [...known, lastOffsetBelow(Math.min(entry.to, endOffset))]
    : known;
}

/** Stands for a loss of unknown extent at the end of a segment, which includes at least its last offset. */
function lastOffsetBelow(to: number): OffsetRange {
  return { from: to - 1, to };
}

export function readDamage(
  environment: Environment,
  { epochs, syncedOffset }: Evidence,
  { segment, endOffset }: PlacedSegment,
  damaged: readonly OffsetRange[],
): Promise<DamagedPart[]> {
  const { baseOffset, sizeBytes } = segment;
  const epochAt = (offset: number) => (offset < syncedOffset ? epochs.epochForOffset(offset) : undefined);
  const expected = { baseOffset, endOffset, sizeBytes, damaged, epochAt };
  return withFile(environment, segment, (file) => findDamage(environment, file, expected));
}

export interface SegmentRecovery {
  found: RecoveredSegment;
  /** Set if the log ends in this segment, because a write is unfinished or lost. */
  ending: "behindCorruption" | "behindGap" | undefined;
  /** See PartitionLog.firstLostWrite. */
  firstLostWrite?: number | undefined;
}

/**
 * Checks every batch of a segment, removes unfinished writes, notes its damage, and rebuilds its indexes in memory.
 * @param keepFrom saves the intact batches from that position on, before they are truncated with an unfinished write
 */
export async function recoverTail(
  environment: Environment,
  evidence: Evidence,
  placed: PlacedSegment,
  keepFrom: (position: number) => Promise<void>,
): Promise<SegmentRecovery> {
  const { segment } = placed;
  const judge = () => judgeSegment(environment, evidence, placed);
  const { keptBytes, resumesAt, ...recovery } = await (segment.sizeBytes > SMALL_SEGMENT_BYTES
    ? environment.recoveries.run(judge)
    : judge());
  const { found } = recovery;
  const truncatedBytes = segment.sizeBytes - keptBytes;
  if (resumesAt !== undefined) await keepFrom(resumesAt);
  if (truncatedBytes > 0) {
    await withFile(environment, segment, async ({ descriptor }) => {
      await environment.disk.truncate(descriptor, keptBytes);
      await environment.disk.sync(descriptor);
    });
  }
  segment.sizeBytes = keptBytes;
  segment.writtenBytes = keptBytes;
  segment.syncedBytes = 0;
  segment.largest = found.largest;
  segment.firstBatchTimestamp = found.firstBatchTimestamp;
  segment.indexes = found.indexes;
  segment.forgetWrittenIndexes();
  const { epochs } = evidence;
  for (const { epoch, startOffset } of found.epochs) {
    if (epoch > (epochs.latest()?.epoch ?? -1)) epochs.assign(epoch, startOffset);
  }
  const { nextOffset, defect } = found;
  environment.emit({ type: "segmentRecovered", path: segment.logPath, keptBytes, truncatedBytes, nextOffset, defect });
  return recovery;
}

interface Judgement extends SegmentRecovery {
  keptBytes: number;
  /** The position of the intact batches after an unfinished write. */
  resumesAt?: number | undefined;
}

/**
 * Decides how much of a segment is kept. Three common cases need no search for damage: the last batch has a wrong base offset, the
 * segment is intact, or it ends in a torn write.
 */
async function judgeSegment(environment: Environment, evidence: Evidence, placed: PlacedSegment): Promise<Judgement> {
  const { segment, endOffset } = placed;
  const { baseOffset, sizeBytes, logPath } = segment;
  const { indexIntervalBytes } = evidence;
  const scan = (bytes: number) =>
    recoverSegment(environment, logPath, { baseOffset, sizeBytes: bytes, indexIntervalBytes, damage: segment.damage });
  const first = await scan(sizeBytes);
  const isLastSegment = endOffset === Infinity;
  const known = knownDamage(evidence, placed);
  // A power failure may lose the end of a segment and keep the next one. Below the cleaner's checkpoint, gaps come from compaction.
  const explainedEnd = Math.max(first.nextOffset, evidence.listed.get(baseOffset)?.to ?? evidence.cleanOffset);
  const suspected = !isLastSegment && endOffset > explainedEnd ? [...known, lastOffsetBelow(endOffset)] : known;
  if (suspected.length === 0 && !first.isDisordered && first.nextOffset <= endOffset) {
    if (first.validBytes === sizeBytes) {
      const keptBytes = isLastSegment ? misplacedBatchIn(first, evidence) : undefined;
      if (keptBytes !== undefined) return { found: await scan(keptBytes), keptBytes, ending: "behindCorruption" };
      return { found: first, keptBytes: sizeBytes, ending: undefined };
    }
    // After a torn write, which is the usual result of a crash, no intact batch follows.
    const rest = { from: first.validBytes, to: sizeBytes };
    const next = (file: OpenFile) =>
      findNextBatch(environment, file, rest, (header) => header.baseOffset >= first.nextOffset);
    if (isLastSegment && (await withFile(environment, segment, next)) === sizeBytes)
      return { found: first, keptBytes: first.validBytes, ending: "behindCorruption" };
  }
  const parts = await readDamage(environment, evidence, placed, suspected);
  const kept: DamagedPart[] = [];
  let firstLostWrite: number | undefined;
  for (const part of parts) {
    const reachesLogEnd = part.to === Infinity;
    if (reachesLogEnd) break;
    const wasSynced = part.from < evidence.syncedOffset || known.some((range) => overlap(range, part));
    if (!wasSynced && (await looksUnwritten(environment, segment, part))) {
      if (part.to >= evidence.highWatermark) break;
      firstLostWrite ??= part.from;
    }
    kept.push(part);
  }
  segment.damage = kept;
  const unfinished = parts[kept.length];
  const keptBytes = unfinished?.position ?? sizeBytes;
  const found = await scan(keptBytes);
  found.defect = first.defect;
  return {
    found,
    keptBytes,
    resumesAt: unfinished?.endPosition,
    firstLostWrite,
    ending: unfinished && (keptBytes < sizeBytes ? "behindCorruption" : "behindGap"),
  };
}

/**
 * Returns the position of the log's last batch if its base offset, which no CRC covers, is wrong. No later batch can contradict it,
 * but the checkpoints can: if offset 9 is followed by a batch at 522 to 523, and the high watermark is 12, that batch began at 10.
 */
function misplacedBatchIn({ lastGap, nextOffset }: RecoveredSegment, evidence: Evidence): number | undefined {
  const isContradicted = lastGap?.nextOffset === evidence.highWatermark && nextOffset > evidence.recoveryPoint;
  return isContradicted ? lastGap.position : undefined;
}

/**
 * Whether a power failure can explain the part. It cuts files short and leaves zeros, but changes no single bits. A part that is too
 * large to be inspected counts as unwritten.
 */
async function looksUnwritten(environment: Environment, segment: Segment, part: DamagedPart): Promise<boolean> {
  const bytes = Buffer.alloc(Math.min(part.endPosition - part.position, INSPECTED_BYTES));
  await withFile(environment, segment, ({ descriptor }) => environment.disk.read(descriptor, bytes, part.position));
  const isCutShort = part.endPosition === segment.sizeBytes && (batchSizeAt(bytes, 0) ?? Infinity) > bytes.length;
  return isCutShort || bytes.length === INSPECTED_BYTES || bytes.includes(ZEROS);
}

async function withFile<T>({ files }: Environment, segment: Segment, work: (file: OpenFile) => Promise<T>): Promise<T> {
  const file = await files.acquire(segment.logPath);
  return work(file).finally(() => files.release(file));
}
