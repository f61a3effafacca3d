import { batchesOf, lastOffset } from "@moldau/record-batch";
import type { AppendPart } from "../segment/segment";

/** Splits the records of a fetch response into parts for `append`. The parts are views of `bytes`. */
export function partsOf(bytes: Uint8Array): AppendPart[] {
  const parts: AppendPart[] = [];
  for (const { header, position } of batchesOf(bytes)) {
    parts.push({
      bytes: bytes.subarray(position, position + header.sizeBytes),
      baseOffset: header.baseOffset,
      lastOffset: lastOffset(header),
      maxTimestamp: header.maxTimestamp,
      leaderEpoch: header.partitionLeaderEpoch,
    });
  }
  return parts;
}
