// `moldau/streams` stores topic ids and offsets in the metadata of its commits, and a restore changes both. The layout is that of
// Kafka Streams' TopicPartitionMetadata: a version, a time, a count, and entries of a key and 8 bytes.
import { isStreamsMetadata } from "@moldau/base";

const HEAD_BYTES = 9;
const OUTDATED = /^moldau\.(store |input |read |writer$)/;

function entriesOf(metadata: string): { key: string; bytes: Buffer }[] {
  const bytes = Buffer.from(isStreamsMetadata(metadata) ? metadata : "", "base64");
  const entries = [];
  for (let at = HEAD_BYTES + 4; at + 4 <= bytes.length;) {
    const keyEnd = at + 4 + bytes.readUInt32BE(at);
    entries.push({ key: bytes.toString("utf8", at + 4, keyEnd), bytes: bytes.subarray(at, keyEnd + 8) });
    at = keyEnd + 8;
  }
  return entries;
}

/** Whether the task has processed records after its committed offset. It cannot identify them once the offsets have changed. */
export function hasReadAhead(metadata: string): boolean {
  return entriesOf(metadata).some(({ key }) => key.startsWith("moldau.read "));
}

/** Keeps the stream time and the processors' entries. */
export function withoutPositions(metadata: string): string {
  const entries = entriesOf(metadata);
  const kept = entries.filter(({ key }) => !OUTDATED.test(key)).map(({ bytes }) => bytes);
  if (kept.length === entries.length) return metadata;
  const head = Buffer.from(metadata, "base64").subarray(0, HEAD_BYTES + (kept.length > 0 ? 4 : 0));
  if (kept.length > 0) head.writeInt32BE(kept.length, HEAD_BYTES);
  return Buffer.concat([head, ...kept]).toString("base64");
}
