import { EmbeddedSizes } from "./codec";
import { leaderPush } from "./generated/two-pass-codecs";
import type { LeaderPush } from "./generated/moldau/v1/replication";
import { delimitedSize, writeVarint } from "./wire";

/** The protobuf tag of a push's field 3, which is length-delimited. */
const RECORDS_TAG = 0x1a;
const NO_BYTES = new Uint8Array(0);

/** Encodes a push without copying its batches: the concatenation of the result is the message. */
export function pushAround(
  { partitions, windowBytes }: Omit<LeaderPush, "records">,
  batches: readonly Uint8Array[],
): Uint8Array[] {
  let recordBytes = 0;
  for (const batch of batches) recordBytes += batch.length;
  const message = { partitions, windowBytes, records: NO_BYTES };
  const sizes = new EmbeddedSizes();
  const head = Buffer.allocUnsafe(leaderPush.size(message, sizes) + delimitedSize(recordBytes) - recordBytes);
  const position = leaderPush.write(message, head, 0, sizes);
  head[position] = RECORDS_TAG;
  writeVarint(head, position + 1, recordBytes);
  return [head, ...batches];
}
