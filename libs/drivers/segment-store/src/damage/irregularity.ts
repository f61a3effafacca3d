import { baseOffsetAt, batchSizeAt, crc32c, Layout, readInt32 } from "@moldau/record-batch";
import type { LeaderEpochs } from "../files/leader-epochs";
import type { ReadResult } from "../segment/read-result";

/** A reason to check a segment before a read returns. Compaction explains a `gap`, and an unusual history may explain `disorder`. */
export type Irregularity = "gap" | "disorder" | "corrupt";

/** Checks the headers of batches that were read from a file, and with `verify` their CRCs. Returns undefined if all are regular. */
export function irregularityOf(
  { chunks: [bytes], baseOffset }: ReadResult,
  { fetchOffset, verify }: { fetchOffset: number; verify?: boolean | undefined },
  epochs: Pick<LeaderEpochs, "epochForOffset">,
): Irregularity | undefined {
  let found: Irregularity | undefined = baseOffset > fetchOffset ? "gap" : undefined;
  if (bytes === undefined) return found;
  let nextOffset = baseOffset;
  let lastEpoch = -1;
  for (let at = 0, end; at < bytes.length; at = end) {
    end = at + batchSizeAt(bytes, at)!;
    if (bytes[at + Layout.magic] !== 2) return "corrupt";
    if (verify && crc32c(bytes, at + Layout.attributes, end) !== readInt32(bytes, at + Layout.crc) >>> 0)
      return "corrupt";
    const offset = baseOffsetAt(bytes, at);
    const epoch = readInt32(bytes, at + Layout.partitionLeaderEpoch);
    if (offset > nextOffset) found ??= "gap";
    if (offset < nextOffset || (epoch !== lastEpoch && epoch !== (epochs.epochForOffset(offset) ?? epoch)))
      found = "disorder";
    nextOffset = offset + readInt32(bytes, at + Layout.lastOffsetDelta) + 1;
    lastEpoch = epoch;
  }
  return found;
}
