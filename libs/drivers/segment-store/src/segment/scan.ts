import {
  checkCrc,
  crc32c,
  CorruptBatchError,
  HEADER_BYTES,
  Layout,
  lastOffset,
  readBatchHeader,
  type BatchHeader,
} from "@moldau/record-batch";
import { type DamagedPart, UNDAMAGED } from "../damage/damaged-part";
import type { OpenFile } from "../caches/descriptor-cache";
import type { Environment } from "../environment";
import { endOfTransaction } from "./open-transactions";
import { OffsetIndex, fitsRelativeOffset } from "../files/offset-index";
import type { SegmentIndexes } from "../caches/index-cache";
import type { Segment } from "./segment";
import { TimeIndex, type TimestampOffset } from "../files/time-index";

/** Small enough that checking a piece takes a fraction of a millisecond. */
const SCAN_BYTES = 256 * 1024;
/** How often the progress of a recovery is reported. */
const PROGRESS_BYTES = 16 * 1024 * 1024;

/** A batch found by a scan. `bytes` is valid only during the visit. */
export interface ScannedBatch {
  header: BatchHeader;
  /** The batch's position in the file. */
  filePosition: number;
  /** Has the whole batch from `at` on, except for batches longer than the buffer in a scan with `verify`. */
  bytes: Uint8Array;
  at: number;
}

/** Bytes [from, to) of a log file, without those of `damage`. */
interface ScanRange {
  from: number;
  to: number;
  verify: boolean;
  damage?: readonly DamagedPart[] | undefined;
}

export interface ScanEnd {
  /** The end of the last complete batch (with `verify`: the last valid one). */
  position: number;
  /** Why the scan ended before `to`; undefined if it did not, or if the visitor ended it. */
  defect: string | undefined;
  /** Whether the visitor ended the scan. */
  isStopped?: boolean;
}

/**
 * Visits the batches in bytes [from, to) of a log file, in pieces. Ends before the first batch that is incomplete or invalid; with `verify`
 * also before the first with a wrong CRC. A visitor that returns false ends the scan after its batch.
 */
export async function scanBatches(
  environment: Environment,
  path: string,
  range: ScanRange,
  visit: (batch: ScannedBatch) => boolean | Promise<boolean>,
): Promise<ScanEnd> {
  if (range.from >= range.to) return { position: range.from, defect: undefined };
  return scanIntact(environment, await environment.files.acquire(path), range, visit);
}

/**
 * Works like `scanBatches`, for a segment of an open log. Returns "removed" if the segment was removed from the log, and
 * nothing was visited.
 */
export async function scanSegment(
  environment: Environment,
  segment: Segment,
  { from, to = Infinity }: { from: number; to?: number | undefined },
  visit: (batch: ScannedBatch) => boolean | Promise<boolean>,
): Promise<ScanEnd | "removed"> {
  const range = { from, to: Math.min(to, segment.writtenBytes), verify: false, damage: segment.damage };
  if (range.from >= range.to) return segment.removed ? "removed" : { position: from, defect: undefined };
  const file = await segment.openToRead(environment);
  return file ? scanIntact(environment, file, range, visit) : "removed";
}

/** Scans the parts of the range that lie outside the known damage, and then releases the file. */
async function scanIntact(
  environment: Environment,
  file: OpenFile,
  { from, to, verify, damage = UNDAMAGED }: ScanRange,
  visit: (batch: ScannedBatch) => boolean | Promise<boolean>,
): Promise<ScanEnd> {
  try {
    for (const { position, endPosition } of damage) {
      if (endPosition <= from) continue;
      const end = await scanFile(environment, file, { from, to: Math.min(to, position), verify }, visit);
      if (end.defect !== undefined || end.isStopped) return end;
      from = endPosition;
    }
    return await scanFile(environment, file, { from, to, verify }, visit);
  } finally {
    environment.files.release(file);
  }
}

/** Works like `scanBatches`, for an open file. */
export async function scanFile(
  environment: Environment,
  file: OpenFile,
  range: { from: number; to: number; verify: boolean },
  visit: (batch: ScannedBatch) => boolean | Promise<boolean>,
): Promise<ScanEnd> {
  const { buffers, disk } = environment;
  let buffer = buffers.take(Math.min(SCAN_BYTES, Math.max(HEADER_BYTES, range.to - range.from)));
  let position = range.from;
  try {
    while (position < range.to) {
      const wanted = Math.min(buffer.length, range.to - position);
      const length = await disk.read(file.descriptor, buffer.subarray(0, wanted), position);
      if (length < HEADER_BYTES) return { position, defect: `${length} bytes are not a complete batch header` };
      let at = 0;
      while (length - at >= HEADER_BYTES) {
        let header: BatchHeader;
        try {
          header = readBatchHeader(buffer, at);
        } catch (error) {
          if (error instanceof CorruptBatchError) return { position, defect: error.message };
          throw error;
        }
        const left = range.to - position;
        if (header.sizeBytes > left) {
          return { position, defect: `a batch of ${header.sizeBytes} bytes is cut off after ${left}` };
        }
        if (at + header.sizeBytes > length) {
          // The buffer has only a part of this batch. It is read again from its start, if necessary into a larger buffer. With
          // `verify`, the length is not trusted, so the CRC is checked in pieces instead.
          if (at > 0) break;
          if (header.sizeBytes > buffer.length && !range.verify) {
            buffers.give(buffer);
            buffer = buffers.take(header.sizeBytes);
            break;
          }
          if (length < wanted) return { position, defect: `the file ends after ${position + length} bytes` };
          if (!(await crcMatchesInFile(environment, file.descriptor, position, header))) {
            return { position, defect: `the batch at offset ${header.baseOffset} fails its CRC` };
          }
        } else if (range.verify && !checkCrc(buffer, at, header)) {
          return { position, defect: `the batch at offset ${header.baseOffset} fails its CRC` };
        }
        const visited = visit({ header, filePosition: position, bytes: buffer, at });
        const goOn = typeof visited === "boolean" ? visited : await visited;
        position += header.sizeBytes;
        at += header.sizeBytes;
        if (!goOn) return { position, defect: undefined, isStopped: true };
      }
    }
    return { position, defect: undefined };
  } finally {
    buffers.give(buffer);
  }
}

/** Checks the CRC of a long batch in pieces: a damaged length field must not cause an allocation of that size. */
export async function crcMatchesInFile(
  environment: Environment,
  descriptor: number,
  position: number,
  header: Pick<BatchHeader, "crc" | "sizeBytes">,
): Promise<boolean> {
  const piece = environment.buffers.take(SCAN_BYTES);
  try {
    let crc = 0;
    const end = position + header.sizeBytes;
    for (let at = position + Layout.attributes; at < end;) {
      const length = Math.min(piece.length, end - at);
      if ((await environment.disk.read(descriptor, piece.subarray(0, length), at)) < length) return false;
      crc = crc32c(piece, 0, length, crc);
      at += length;
    }
    return crc === header.crc;
  } finally {
    environment.buffers.give(piece);
  }
}

/** The content of a segment as found by a recovery. */
export interface RecoveredSegment {
  /** The bytes after these are incomplete or damaged. */
  validBytes: number;
  nextOffset: number;
  indexes: SegmentIndexes;
  largest: TimestampOffset;
  firstBatchTimestamp: number | undefined;
  /** Leader epochs with the offsets where they first appear. */
  epochs: { epoch: number; startOffset: number }[];
  /** Whether the segment has markers that abort transactions. */
  hasAborts: boolean;
  /** An offset or a leader epoch is lower than that of the batch before. */
  isDisordered: boolean;
  /** Set if the last batch follows a gap: where it begins, and where the segment would end without the gap. */
  lastGap?: { position: number; nextOffset: number } | undefined;
  defect: string | undefined;
}

/**
 * Collects the result of a recovery, batch by batch: indexes as appends would have made them, the largest timestamp, epochs. Has no I/O, so
 * that it can be tested without files. Source: LogSegment.recover.
 */
export class RecoveryCollector {
  readonly #indexIntervalBytes: number;
  readonly #segment: RecoveredSegment;
  #lastIndexEntry = 0;

  constructor(baseOffset: number, indexIntervalBytes: number) {
    this.#indexIntervalBytes = indexIntervalBytes;
    this.#segment = {
      validBytes: 0,
      nextOffset: baseOffset,
      indexes: { offset: new OffsetIndex(baseOffset), time: new TimeIndex(baseOffset) },
      largest: { timestamp: -1, offset: baseOffset },
      firstBatchTimestamp: undefined,
      epochs: [],
      hasAborts: false,
      isDisordered: false,
      defect: undefined,
    };
  }

  /** Returns false if the batch's offsets cannot follow those of the previous batch. The segment then ends before this batch. */
  add(header: BatchHeader, position = this.#segment.validBytes): boolean {
    const segment = this.#segment;
    const last = lastOffset(header);
    const { offset: offsetIndex, time: timeIndex } = segment.indexes;
    if (header.baseOffset < segment.nextOffset || header.lastOffsetDelta < 0) {
      segment.defect = `the batch at offset ${header.baseOffset} follows offset ${segment.nextOffset - 1}`;
      segment.isDisordered = true;
      return false;
    }
    if (!fitsRelativeOffset(offsetIndex.baseOffset, last)) {
      segment.defect = `offset ${last} does not belong in the segment at ${offsetIndex.baseOffset}`;
      return false;
    }
    segment.validBytes = position;
    const gap = header.baseOffset - segment.nextOffset;
    segment.lastGap = gap > 0 ? { position, nextOffset: last + 1 - gap } : undefined;
    segment.firstBatchTimestamp ??= header.maxTimestamp;
    if (header.maxTimestamp > segment.largest.timestamp) {
      segment.largest = { timestamp: header.maxTimestamp, offset: last };
    }
    if (segment.validBytes - this.#lastIndexEntry > this.#indexIntervalBytes) {
      offsetIndex.append(last, segment.validBytes);
      timeIndex.maybeAppend(segment.largest.timestamp, segment.largest.offset);
      this.#lastIndexEntry = segment.validBytes;
    }
    const latest = segment.epochs.at(-1);
    if (header.partitionLeaderEpoch < (latest?.epoch ?? -1)) segment.isDisordered = true;
    if (header.partitionLeaderEpoch >= 0 && (!latest || header.partitionLeaderEpoch > latest.epoch)) {
      segment.epochs.push({ epoch: header.partitionLeaderEpoch, startOffset: header.baseOffset });
    }
    segment.validBytes += header.sizeBytes;
    segment.nextOffset = last + 1;
    return true;
  }

  /** The last added batch aborts a transaction. */
  noteAbort(): void {
    this.#segment.hasAborts = true;
  }

  finish(defect: string | undefined): RecoveredSegment {
    const segment = this.#segment;
    segment.defect ??= defect;
    segment.indexes.time.maybeAppend(segment.largest.timestamp, segment.largest.offset);
    return segment;
  }
}

/** Reads a whole segment and checks every batch. */
export async function recoverSegment(
  environment: Environment,
  path: string,
  segment: { baseOffset: number; sizeBytes: number; indexIntervalBytes: number; damage?: readonly DamagedPart[] },
): Promise<RecoveredSegment> {
  const collector = new RecoveryCollector(segment.baseOffset, segment.indexIntervalBytes);
  const range = { from: 0, to: segment.sizeBytes, verify: true, damage: segment.damage };
  let reportedBytes = 0;
  const end = await scanBatches(environment, path, range, (batch) => {
    if (batch.filePosition - reportedBytes >= PROGRESS_BYTES) {
      reportedBytes = batch.filePosition;
      environment.emit({ type: "recovering", path, checkedBytes: reportedBytes, sizeBytes: segment.sizeBytes });
    }
    if (!collector.add(batch.header, batch.filePosition)) return false;
    if (endOfTransaction(batch) === "abort") collector.noteAbort();
    return true;
  });
  return collector.finish(end.defect);
}
