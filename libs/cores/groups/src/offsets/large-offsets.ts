// Kafka stores any 64-bit offset that a client commits, such as Long.MAX_VALUE. The codec of the offsets topic
// holds offsets as numbers, so the record has the nearest safe integer, and the exact value in a tagged field (KIP-482).
import { nearestSafeInteger } from "@moldau/base";
import { Reader, type TaggedField, Writer } from "@moldau/protocol";
import type { CommittedOffset } from "../group-record";

const LARGE_OFFSET_TAG = 77_008;

export function offsetFields(offset: number | bigint): Pick<CommittedOffset, "offset" | "largeOffset"> {
  return typeof offset === "number" ? { offset } : { offset: nearestSafeInteger(offset), largeOffset: offset };
}

/** The tag also holds the expiry time, because no version of the record has both that field and tags. */
export function largeOffsetTag(largeOffset: bigint, expireTimestampMs: number): TaggedField {
  const writer = new Writer();
  writer.exactInt64(largeOffset);
  writer.int64(expireTimestampMs);
  return { tag: LARGE_OFFSET_TAG, data: writer.toBytes() };
}

export function readLargeOffset(tags: readonly TaggedField[] = []): Partial<CommittedOffset> | undefined {
  const field = tags.find(({ tag }) => tag === LARGE_OFFSET_TAG);
  const reader = field && new Reader(field.data);
  return reader && { ...offsetFields(reader.exactInt64()), expireTimestampMs: reader.int64() };
}
