import { HEADER_BYTES } from "@moldau/record-batch";
import type { DamagedPart } from "../damage/damaged-part";
import { selectBatches, type BatchSelection } from "./batch-range";
import type { Environment } from "../environment";
import { findRange } from "./file-ranges";
import type { ReadResult } from "./read-result";
import type { Segment } from "./segment";

/** The most that one read returns, unless a single batch is larger. */
const MAX_READ_BYTES = 4 * 1024 * 1024;
/** At least this much is read from a file, so that a small fetch gets whole batches at the first attempt. */
const MIN_READ_BYTES = 16 * 1024;
/** Larger reads are not extended by an index interval, which would need a buffer of twice the size. */
const LARGE_READ_BYTES = 256 * 1024;
/** How many sequential readers of a log are remembered. */
const REMEMBERED_READERS = 16;

/** File positions of the next reads of sequential readers, by offset, so that they need no index lookup and read nothing twice. */
export class ReadPositions {
  readonly #positions = new Map<number, { segment: Segment; position: number }>();

  remember(nextOffset: number, segment: Segment, position: number): void {
    this.#positions.delete(nextOffset);
    this.#positions.set(nextOffset, { segment, position });
    if (this.#positions.size <= REMEMBERED_READERS) return;
    for (const oldest of this.#positions.keys()) {
      this.#positions.delete(oldest);
      break;
    }
  }

  find(fetchOffset: number, segment: Segment): number | undefined {
    const found = this.#positions.get(fetchOffset);
    return found?.segment === segment ? found.position : undefined;
  }

  clear(): void {
    this.#positions.clear();
  }
}

/**
 * "none": the next batch is beyond the limits of the request. "passed": the segment ends below the fetch offset. "removed": the segment was
 * removed from the log. "corrupt": there is no valid batch at `position`. "damaged": the fetch offset is known to be lost.
 */
export type SegmentRead =
  | { kind: "batches"; result: ReadResult }
  | { kind: "none" }
  | { kind: "passed" }
  | { kind: "removed" }
  | { kind: "damaged"; part: DamagedPart }
  | { kind: "corrupt"; position: number };

/** `acceptsFileRanges`: see `ReadRequest`. */
export interface SegmentSelection extends BatchSelection {
  acceptsFileRanges?: boolean;
}

/** Reads whole batches of one segment from its file. */
export async function readSegment(
  environment: Environment,
  segment: Segment,
  positions: ReadPositions,
  selection: SegmentSelection,
  indexIntervalBytes: number,
): Promise<SegmentRead> {
  let end = segment.writtenBytes;
  const known = positions.find(selection.fetchOffset, segment);
  let position = known ?? (await segment.indexesOf(environment)).offset.lookup(selection.fetchOffset).position;
  // The read is confined to the intact bytes between the damaged parts around the fetch offset.
  for (const part of segment.damage) {
    if (part.to <= selection.fetchOffset) position = Math.max(position, part.endPosition);
    else if (part.from <= selection.fetchOffset) return { kind: "damaged", part };
    else end = Math.min(end, part.position);
  }
  if (position < 0) return { kind: "corrupt", position };
  if (position === end) return { kind: "passed" };
  const maxBytes = Math.min(selection.maxBytes, MAX_READ_BYTES);
  // The index entry may be up to one interval before the wanted batch. That matters only for small reads.
  const before = known === undefined && maxBytes < LARGE_READ_BYTES ? indexIntervalBytes : 0;
  let wanted = Math.max(maxBytes + before, MIN_READ_BYTES);
  const file = await segment.openToRead(environment);
  if (!file) return { kind: "removed" };
  try {
    if (selection.acceptsFileRanges) {
      const { offset: index } = await segment.indexesOf(environment);
      const found = findRange(environment, { file, index, position, end, selection: { ...selection, maxBytes } });
      if (found !== undefined) {
        positions.remember(found.nextOffset, segment, found.inFile.position + found.sizeBytes);
        return { kind: "batches", result: found };
      }
    }
    while (end - position >= HEADER_BYTES) {
      const size = Math.min(wanted, end - position);
      const buffer = environment.buffers.take(size);
      const { disk } = environment;
      const into = buffer.subarray(0, size);
      const length =
        disk.readNow(file.descriptor, into, position) ?? (await disk.read(file.descriptor, into, position));
      const range = selectBatches(buffer, length, { ...selection, maxBytes });
      if (range.kind === "batches") {
        const { start, end: stop, baseOffset, nextOffset } = range;
        positions.remember(nextOffset, segment, position + stop);
        let released = false;
        const release = (): void => {
          if (!released) environment.buffers.give(buffer);
          released = true;
        };
        const chunks = [buffer.subarray(start, stop)];
        return {
          kind: "batches",
          result: { chunks, sizeBytes: stop - start, baseOffset, nextOffset, release },
        };
      }
      environment.buffers.give(buffer);
      if (range.kind === "none") return { kind: "none" };
      if (range.kind === "corrupt") return { kind: "corrupt", position: position + range.start };
      if (range.kind === "more") {
        position += range.start;
        if (range.sizeBytes > end - position || length < size) return { kind: "corrupt", position };
        wanted = Math.max(range.sizeBytes, maxBytes);
      } else {
        if (length < size) return { kind: "corrupt", position };
        position += range.end;
      }
    }
    return position === end ? { kind: "passed" } : { kind: "corrupt", position };
  } finally {
    environment.files.release(file);
  }
}
