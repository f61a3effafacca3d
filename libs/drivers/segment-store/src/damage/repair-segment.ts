// Rewrites a damaged segment, and fills its lost offsets with batches from another copy of the log.
import { batchesOf, checkCrc, CorruptBatchError, lastOffset } from "@moldau/record-batch";
import { CleanedSegment } from "../cleaner/cleaned-segment";
import { CleaningAborted } from "../cleaner/cleaning-aborted";
import { corruptAt, readChunks } from "../cleaner/read-chunks";
import type { OpenLog } from "../log/open-log";
import type { Segment } from "../segment/segment";
import { type DamagedPart, type OffsetRange, spanOf } from "./damaged-part";

const CHUNK_BYTES = 256 * 1024;

/** The beginning of a requested range, up to `to`. */
export interface RepairPiece {
  to: number;
  /** All batches of the piece, which may be none after compaction. Undefined if no copy is available: the piece stays damaged. */
  records: Uint8Array | undefined;
}

/** Supplies the records of a log with the same history. Each piece must end above the start of the range. */
export type RepairSource = (range: OffsetRange) => Promise<RepairPiece>;

/** Whether the source reduces the damage, so that it is worth rewriting the segment. */
export async function canImprove(log: OpenLog, segment: Segment, source: RepairSource): Promise<boolean> {
  for (const part of segment.damage) {
    let isWhole = true;
    for await (const { records } of piecesOf(log, part, source)) {
      if (records === undefined) isWhole = false;
      else if (records.length > 0) return true;
    }
    if (isWhole) return true;
  }
  return false;
}

async function* piecesOf({ bounds }: OpenLog, part: OffsetRange, source: RepairSource): AsyncGenerator<RepairPiece> {
  for (let { from } = part; (from = Math.max(from, bounds.logStartOffset)) < part.to;) {
    const piece = await source({ from, to: part.to });
    yield piece;
    from = piece.to;
  }
}

/**
 * Replaces a closed segment by one with its own intact batches and those of the source. The files are exchanged as after a
 * compaction, so that a crash leaves either segment whole. Throws CleaningAborted, or CORRUPT_MESSAGE if the damage has grown.
 */
export async function repairSegment(log: OpenLog, segment: Segment, source: RepairSource): Promise<void> {
  const { environment, path } = log;
  const { baseOffset, damage } = segment;
  const { indexIntervalBytes } = log.config();
  const output = await CleanedSegment.create(environment, path, { baseOffset, indexIntervalBytes });
  try {
    const writer = new RepairWriter(log, segment, output);
    let position = 0;
    for (const part of damage) {
      await writer.keep({ from: position, to: part.position });
      for await (const { records } of piecesOf(log, part, source)) await writer.insert(records);
      position = part.endPosition;
    }
    await writer.keep({ from: position, to: segment.writtenBytes });
    const remaining = writer.finish(damage.at(-1)!.to);
    await copyAborted(log, segment, output);
    const { segment: repaired, kinds } = await output.finish(environment.clock.nowMs());
    repaired.damage = remaining;
    repaired.modifiedMs = segment.modifiedMs;
    await log.epochFile.save();
    if (log.config().compact || log.compaction?.cleanOffset !== undefined) {
      // The source may still have superseded and aborted records that this log had already removed.
      log.inventory.unindexed = spanOf(log.inventory.unindexed, ...damage);
      await log.compaction!.reopenFrom(baseOffset);
    }
    const steps = { mayGoOn: () => !log.compaction!.isAborted, onReplaced: () => undefined };
    if (!(await log.segments.replace(repaired, kinds, [segment], steps))) throw new CleaningAborted(path);
  } catch (error) {
    await output.abandon(error);
    throw error instanceof CorruptBatchError ? corruptAt(segment, 0, error) : error;
  }
}

async function copyAborted(
  { environment, inventory }: OpenLog,
  segment: Segment,
  output: CleanedSegment,
): Promise<void> {
  const index = await segment.transactions.index(environment).catch(() => undefined);
  if (!index) inventory.unindexed = spanOf(inventory.unindexed, ...segment.damage);
  else for (let slot = 0; slot < index.count; slot++) output.addAborted(index.entry(slot));
}

/** Writes the batches of the new segment, and notes where some are still missing. */
class RepairWriter {
  readonly #remaining: DamagedPart[] = [];
  #nextOffset: number;
  #position = 0;
  /** Whether the source lacked a piece after the last written batch. */
  #isMissing = false;

  constructor(
    private readonly log: OpenLog,
    private readonly segment: Segment,
    private readonly output: CleanedSegment,
  ) {
    this.#nextOffset = segment.baseOffset;
  }

  /** Copies these bytes of the old segment. */
  keep(bytes: { from: number; to: number }): Promise<void> {
    const range = { chunkBytes: CHUNK_BYTES, ...bytes };
    return readChunks(this.log.environment, this.segment, range, (chunk) => this.#write(chunk).then(() => true));
  }

  async insert(records: Uint8Array | undefined): Promise<void> {
    if (records === undefined) {
      this.#isMissing = true;
      return;
    }
    await this.#write(records);
    const { bounds, epochs } = this.log;
    for (const { header } of batchesOf(records)) {
      epochs.include(
        header.partitionLeaderEpoch,
        Math.max(header.baseOffset, bounds.logStartOffset),
        lastOffset(header) + 1,
      );
    }
  }

  finish(endOffset: number): DamagedPart[] {
    this.#endMissing(endOffset);
    return this.#remaining;
  }

  async #write(bytes: Uint8Array): Promise<void> {
    const { compaction, home, path } = this.log;
    if (compaction!.isAborted || !home.reserve.hasSpaceFor("system")) throw new CleaningAborted(path);
    for (const { header, position } of batchesOf(bytes)) {
      if (!checkCrc(bytes, position, header))
        throw new CorruptBatchError(`the batch at offset ${header.baseOffset} fails its CRC`);
      this.output.add(header, bytes.subarray(position, position + header.sizeBytes));
      this.#endMissing(header.baseOffset);
      this.#nextOffset = lastOffset(header) + 1;
      this.#position += header.sizeBytes;
    }
    await this.output.write();
  }

  #endMissing(to: number): void {
    const position = this.#position;
    if (this.#isMissing) this.#remaining.push({ from: this.#nextOffset, to, position, endPosition: position });
    this.#isMissing = false;
  }
}
