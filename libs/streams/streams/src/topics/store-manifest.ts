// Records in the cluster which stores an application has, so that an instance without local state can tell that the topology no longer
// fits. The entries travel in the metadata of the committed offsets of partition 0, as processor metadata of Kafka Streams'
// TopicPartitionMetadata (version 2), which Java reads and preserves. Resetting the offsets removes them.

export interface StoreEntry {
  readonly store: string;
  /** The id of the changelog topic. An entry says nothing about a later topic of the same name. */
  readonly topicId: string;
  readonly layout: string;
}

const PREFIX = "moldau.store ";
/** A version byte and the partition time. */
const HEAD_BYTES = 9;
/** The default of `offset.metadata.max.bytes` is 4096, and the metadata are Base64. */
const BYTES_MAX = 3072;
const UNKNOWN_TIME = Buffer.from("02ffffffffffffffff", "hex");

interface Metadata {
  readonly head: Buffer;
  readonly entries: readonly { readonly key: string; readonly value: Buffer }[];
}

export function readManifest(metadata: string): StoreEntry[] {
  return decode(metadata).entries.flatMap(({ key }) => {
    if (!key.startsWith(PREFIX)) return [];
    const [store = "", topicId = "", ...layout] = key.slice(PREFIX.length).split(" ");
    return [{ store, topicId, layout: layout.join(" ") }];
  });
}

/** Replaces the manifest in a task's metadata. Stores that exceed the size limit are left out, and are then not checked. */
export function withManifest(metadata: string, stores: readonly StoreEntry[]): string {
  const { head, entries } = decode(metadata);
  const foreign = entries.filter(({ key }) => !key.startsWith(PREFIX));
  if (stores.length === 0 && foreign.length === entries.length) return metadata;
  const parts = foreign.map(({ key, value }) => encodeEntry(key, value));
  let bytes = parts.reduce((sum, part) => sum + part.length, HEAD_BYTES + 4);
  for (const { store, topicId, layout } of stores) {
    const part = encodeEntry(`${PREFIX}${store} ${topicId} ${layout}`, Buffer.alloc(8));
    if ((bytes += part.length) <= BYTES_MAX) parts.push(part);
  }
  const count = parts.length === 0 ? [] : [int32(parts.length)];
  return Buffer.concat([Buffer.of(2), head.subarray(1), ...count, ...parts]).toString("base64");
}

function encodeEntry(key: string, value: Buffer): Buffer {
  return Buffer.concat([int32(Buffer.byteLength(key)), Buffer.from(key), value]);
}

function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}

/** Metadata that another program has committed have no entries. */
function decode(metadata: string): Metadata {
  const bytes = Buffer.from(metadata, "base64");
  if (bytes.length < HEAD_BYTES || (bytes[0] !== 1 && bytes[0] !== 2)) return { head: UNKNOWN_TIME, entries: [] };
  const entries: { key: string; value: Buffer }[] = [];
  for (let at = HEAD_BYTES + 4; at + 4 <= bytes.length;) {
    const keyEnd = at + 4 + bytes.readUInt32BE(at);
    if (keyEnd + 8 > bytes.length) break;
    entries.push({ key: bytes.toString("utf8", at + 4, keyEnd), value: bytes.subarray(keyEnd, keyEnd + 8) });
    at = keyEnd + 8;
  }
  return { head: bytes.subarray(0, HEAD_BYTES), entries };
}
