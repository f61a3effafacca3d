// `moldau/streams` stores topic ids and offsets in the metadata of its commits, and a restore changes both. The layout is that of
// Kafka Streams' TopicPartitionMetadata: a version, a time, a count, and entries of a key and 8 bytes.
import { isStreamsMetadata } from "@moldau/extensions";

const HEAD_BYTES = 9;
const OUTDATED = /^moldau\.(store |input |read\d* |writer$)/;
/** It lists how far beyond the committed offset each writer's records are processed; see `positionOfReadings` of `topology`. */
const READ_AHEAD = /^moldau\.read\d* /;
const DISTANCE = /(?<=[ ,:])[0-9a-z]+(?=,|$)/g;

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

interface Position {
  offset: number;
}

/**
 * `positions` are the further offsets in a commit's metadata. When they and the commit have been translated in place,
 * `metadata` returns the new metadata, which keeps the stream time and the processors' entries.
 */
export function translationOf(commit: Position & { metadata: string }): { positions: Position[]; metadata(): string } {
  const entries = entriesOf(commit.metadata);
  // A read-ahead entry applies only if its value is the committed offset.
  const readAheadEntries = entries
    .filter(({ key, bytes }) => READ_AHEAD.test(key) && bytes.equals(entryOf(key, commit.offset)))
    .map(({ key }) => ({
      key,
      positions: (key.match(DISTANCE) ?? []).map((digits) => ({ offset: commit.offset + parseInt(digits, 36) })),
    }));

  function metadata(): string {
    const kept = entries.filter(({ key }) => !OUTDATED.test(key)).map(({ bytes }) => bytes);
    if (kept.length === entries.length) return commit.metadata;
    for (const { key, positions } of readAheadEntries) {
      const distances = positions.map(({ offset }) => (offset - commit.offset).toString(36));
      const translated = key.replace(DISTANCE, () => distances.shift()!);
      kept.push(entryOf(translated, commit.offset));
    }
    const head = Buffer.from(commit.metadata, "base64").subarray(0, HEAD_BYTES + (kept.length > 0 ? 4 : 0));
    if (kept.length > 0) head.writeInt32BE(kept.length, HEAD_BYTES);
    return Buffer.concat([head, ...kept]).toString("base64");
  }

  return { positions: readAheadEntries.flatMap(({ positions }) => positions), metadata };
}

function entryOf(key: string, value: number): Buffer {
  const bytes = Buffer.alloc(4 + Buffer.byteLength(key) + 8);
  bytes.writeUInt32BE(bytes.write(key, 4));
  bytes.writeBigInt64BE(BigInt(value), bytes.length - 8);
  return bytes;
}
