import { FileRange } from "@moldau/base";
import { baseOffsetAt, batchSizeAt, HEADER_BYTES, Layout, readInt32 } from "@moldau/record-batch";
import type { BatchSelection } from "./batch-range";
import type { OpenFile } from "../caches/descriptor-cache";
import type { Environment } from "../environment";
import type { ReadResult } from "./read-result";
import type { OffsetIndex } from "../files/offset-index";

/** Smaller ranges are read into memory, which takes no longer than finding the range. */
const LEAST_BYTES = 128 * 1024;

const head = new Uint8Array(HEADER_BYTES);

/** An index entry lies up to an interval and a batch before the wanted batch. Small batches are too many to step over. */
const STEPS_MAX = 2;

interface BatchHead {
  position: number;
  sizeBytes: number;
  baseOffset: number;
  lastOffset: number;
}

/**
 * Finds whole batches as a range of a segment's file, and reads only a few headers for it. The range begins with the wanted batch, at
 * `position` or just after it, and ends before or with an indexed batch, within `maxBytes` and below `upToOffset`. Undefined if
 * the batches have to be read into memory instead: the range is short, the index has no entry for its end or is wrong, or the bytes
 * may not be in the page cache.
 */
export function findRange(
  environment: Environment,
  at: { file: OpenFile; index: OffsetIndex; position: number; end: number; selection: BatchSelection },
): (ReadResult & { inFile: FileRange }) | undefined {
  const { file, index, end, selection } = at;
  if (Math.min(selection.maxBytes, end - at.position) < LEAST_BYTES) return undefined;
  let first = headAt(environment, file, at.position, end);
  for (let steps = 0; first !== undefined && first.lastOffset < selection.fetchOffset; steps++) {
    first = steps < STEPS_MAX ? headAt(environment, file, first.position + first.sizeBytes, end) : undefined;
  }
  if (first === undefined) return undefined;
  const { position, baseOffset } = first;
  const limit = Math.min(position + selection.maxBytes, end);
  const stop = index.lookupPosition(Math.min(limit, end - HEADER_BYTES));
  // The first batch of a segment has no entry.
  const last = stop && stop.position > position ? headAt(environment, file, stop.position, end) : first;
  if (last === undefined || last.baseOffset > selection.upToOffset) return undefined;
  const isOfIndex = stop !== undefined && last.baseOffset <= stop.offset && stop.offset <= last.lastOffset;
  if (last !== first && !(isOfIndex && first.lastOffset < last.baseOffset)) return undefined;
  const takesLast = last.position + last.sizeBytes <= limit && last.lastOffset < selection.upToOffset;
  const sizeBytes = last.position - position + (takesLast ? last.sizeBytes : 0);
  const { disk, files } = environment;
  if (sizeBytes < LEAST_BYTES || disk.isCached?.(file.descriptor, position, sizeBytes) !== true) return undefined;
  const giveBack = files.lend(file);
  if (giveBack === undefined) return undefined;
  let released = false;
  const release = (): void => {
    if (!released) giveBack();
    released = true;
  };
  const inFile = new FileRange(file.descriptor, position, sizeBytes);
  const nextOffset = takesLast ? last.lastOffset + 1 : last.baseOffset;
  return { chunks: [], inFile, sizeBytes, baseOffset, nextOffset, fromOlderSegment: false, release };
}

function headAt({ disk }: Environment, file: OpenFile, position: number, end: number): BatchHead | undefined {
  if (end - position < HEADER_BYTES || disk.readNow(file.descriptor, head, position) !== HEADER_BYTES) return undefined;
  const sizeBytes = batchSizeAt(head, 0);
  if (sizeBytes === undefined) return undefined;
  const baseOffset = baseOffsetAt(head, 0);
  return { position, sizeBytes, baseOffset, lastOffset: baseOffset + readInt32(head, Layout.lastOffsetDelta) };
}
