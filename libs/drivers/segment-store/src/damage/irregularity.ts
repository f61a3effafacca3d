import { baseOffsetAt, batchSizeAt, crc32c, Layout, readInt32 } from "@moldau/record-batch";
import type { LeaderEpochs } from "../files/leader-epochs";
import type { ReadResult } from "../segment/read-result";

/**
 * What a read has noticed about a segment, which must then be checked for damage before the read returns.
 * - `gap`: offsets are missing, which compaction may explain.
 * - `disorder`: offsets go back, or a leader epoch differs from the log's epoch file.
 * - `corrupt`: a batch has a wrong magic byte or CRC.
 */
export type Irregularity = "gap" | "disorder" | "corrupt";

const MAGIC = 2;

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
    if (bytes[at + Layout.magic] !== MAGIC) return "corrupt";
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
