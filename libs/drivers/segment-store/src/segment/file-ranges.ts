// A response can send batches straight from a segment's file, without reading them into memory. That needs a byte range that
// begins and ends at the boundaries of batches, which this file finds with the offset index and a few batch headers.
import { FileRange } from "@moldau/base";
import { baseOffsetAt, batchSizeAt, HEADER_BYTES, Layout, readInt32 } from "@moldau/record-batch";
import type { BatchSelection } from "./batch-range";
import type { OpenFile } from "../caches/descriptor-cache";
import type { Environment } from "../environment";
import type { ReadResult } from "./read-result";
import type { OffsetIndex } from "../files/offset-index";

/** Smaller ranges are read into memory, which takes no longer than finding the range. */
const LEAST_BYTES = 128 * 1024;

/** The buffer for one header. Reads into it are synchronous, so all calls can share it. */
const head = new Uint8Array(HEADER_BYTES);

/** The most batches that are skipped to get from an index entry to the wanted batch. Each costs a read of its header. */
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
  const indexEntry = index.lookupPosition(Math.min(limit, end - HEADER_BYTES));
  // The first batch of a segment has no entry.
  const last =
    indexEntry && indexEntry.position > position ? headAt(environment, file, indexEntry.position, end) : first;
  if (last === undefined || last.baseOffset > selection.upToOffset) return undefined;
  const matchesIndex =
    indexEntry !== undefined && last.baseOffset <= indexEntry.offset && indexEntry.offset <= last.lastOffset;
  if (last !== first && !(matchesIndex && first.lastOffset < last.baseOffset)) return undefined;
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
  return { chunks: [], inFile, sizeBytes, baseOffset, nextOffset, release };
}

function headAt({ disk }: Environment, file: OpenFile, position: number, end: number): BatchHead | undefined {
  if (end - position < HEADER_BYTES || disk.readNow(file.descriptor, head, position) !== HEADER_BYTES) return undefined;
  const sizeBytes = batchSizeAt(head, 0);
  if (sizeBytes === undefined) return undefined;
  const baseOffset = baseOffsetAt(head, 0);
  return { position, sizeBytes, baseOffset, lastOffset: baseOffset + readInt32(head, Layout.lastOffsetDelta) };
}
