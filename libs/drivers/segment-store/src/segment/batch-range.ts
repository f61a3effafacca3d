import { batchSizeAt, baseOffsetAt, HEADER_BYTES, Layout, readInt32 } from "@moldau/record-batch";

/** Which batches to return. */
export interface BatchSelection {
  /** The result begins with the first batch that ends at or above this offset. */
  fetchOffset: number;
  /** Exclusive: batches that reach it are not returned. */
  upToOffset: number;
  maxBytes: number;
  /** Return the first batch even if it exceeds maxBytes (KIP-74). */
  atLeastOne: boolean;
}

export type BatchRange =
  /** Whole batches in bytes [start, end); `nextOffset` follows the last. `limited`: maxBytes or upToOffset ended it. */
  | { kind: "batches"; start: number; end: number; baseOffset: number; nextOffset: number; limited: boolean }
  /** The first batch begins at `start` and has `sizeBytes`, which is more than `bytes` has. */
  | { kind: "more"; start: number; sizeBytes: number }
  /** All batches here end below fetchOffset; continue at `end`. */
  | { kind: "passed"; end: number }
  /** The first batch reaches upToOffset or exceeds maxBytes. */
  | { kind: "none" }
  /** No batch begins at `start`: the bytes are damaged. */
  | { kind: "corrupt"; start: number };

/**
 * Finds the batches to return in `bytes[0, length)`, which begins with a batch. Reads only the headers.
 */
export function selectBatches(bytes: Uint8Array, length: number, selection: BatchSelection): BatchRange {
  let at = 0;
  // `start` is the position of the first selected batch, and stays negative until there is one.
  let start = -1;
  let baseOffset = -1;
  let nextOffset = -1;
  let limited = false;
  while (length - at >= HEADER_BYTES) {
    const sizeBytes = batchSizeAt(bytes, at);
    if (sizeBytes === undefined) {
      if (start < 0) return { kind: "corrupt", start: at };
      break;
    }
    const base = baseOffsetAt(bytes, at);
    const last = base + readInt32(bytes, at + Layout.lastOffsetDelta);
    if (start < 0 && last < selection.fetchOffset) {
      at += sizeBytes;
      continue;
    }
    if (last >= selection.upToOffset) {
      if (start < 0) return { kind: "none" };
      limited = true;
      break;
    }
    if (start < 0) {
      if (sizeBytes > selection.maxBytes && !selection.atLeastOne) return { kind: "none" };
      if (at + sizeBytes > length) return { kind: "more", start: at, sizeBytes };
      start = at;
      baseOffset = base;
    } else if (at + sizeBytes - start > selection.maxBytes) {
      limited = true;
      break;
    } else if (at + sizeBytes > length) {
      break;
    }
    nextOffset = last + 1;
    at += sizeBytes;
  }
  if (start < 0) return { kind: "passed", end: at };
  return { kind: "batches", start, end: at, baseOffset, nextOffset, limited };
}
