import { batchesOf, lastOffset } from "@moldau/record-batch";

/** Whether fetched batches lack the record of an offset. Transaction markers and aborted records count as present. */
export function hasOffsetGaps(bytes: Uint8Array, fromOffset: number): boolean {
  let expected = fromOffset;
  for (const { header } of batchesOf(bytes)) {
    if (header.baseOffset > expected || header.recordCount <= header.lastOffsetDelta) return true;
    expected = lastOffset(header) + 1;
  }
  return false;
}
