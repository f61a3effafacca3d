// Records in the cluster which stores a task has and what its offsets refer to, so that an instance can tell whether its topology and its
// local state fit. The entries travel in the metadata of the committed offsets, as processor metadata of Kafka Streams'
// TopicPartitionMetadata (version 2), which Java reads and preserves. Resetting the offsets removes them.
//
//   moldau.input CLUSTER TOPIC-ID INITIAL-PARTITIONS -> the offset with which the entries were committed
//   moldau.writer                                    -> see CommitFacts
//   moldau.store NAME TOPIC-ID LAYOUT                -> the end of the changelog plus 1, or 0 if it is unknown
//   moldau.source NAME-HASH ID-HASH                  -> see SourceEntry
import { idsOf, type TopicIds } from "./topic-ids";

export interface StoreEntry {
  readonly store: string;
  /** The id of the changelog topic. An entry says nothing about a later topic of the same name. */
  readonly topicId: string;
  readonly layout: string;
  /** The task's partition of the changelog has no committed record from this offset on. */
  readonly end?: number | undefined;
}

export interface InputIdentity {
  readonly clusterId: string;
  readonly topicId: string;
  /** The number of partitions when the application began to read the topic; 0 if the topic was recreated since. */
  readonly initialPartitions: number;
}

/** An input of the application that has had offsets. The entry remains when they are deleted, because other offsets carry it. */
export interface SourceEntry {
  readonly nameHash: string;
  readonly idHash: string;
  /** All partitions below this number have been committed. */
  readonly partitions: number;
}

export interface CommitFacts {
  readonly sources: readonly SourceEntry[];
  readonly input: InputIdentity;
  /** A hash of the id of the process that has last processed a record, for stores without a changelog. */
  readonly writer: number | undefined;
  readonly stores: readonly StoreEntry[];
}

interface Position {
  readonly offset: number;
  readonly metadata: string;
}

const STORE = "moldau.store ";
const INPUT = "moldau.input ";
const SOURCE = "moldau.source ";
const WRITER = "moldau.writer";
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
  return decode(metadata).entries.flatMap(({ key, value }) => {
    if (!key.startsWith(STORE)) return [];
    const [store = "", topicId = "", ...layout] = key.slice(STORE.length).split(" ");
    const end = numberOf(value) - 1;
    return [{ store, topicId, layout: layout.join(" "), end: end < 0 ? undefined : end }];
  });
}

/** Returns undefined if another program has committed the offset. Java would carry outdated entries along, and merge those of all inputs. */
export function readFacts({ offset, metadata }: Position): CommitFacts | undefined {
  const { entries } = decode(metadata);
  const [input, other] = entries.filter(({ key }) => key.startsWith(INPUT));
  if (input === undefined || other !== undefined || numberOf(input.value) !== offset) return undefined;
  const [clusterId = "", topicId = "", partitions] = input.key.slice(INPUT.length).split(" ");
  const writer = entries.find(({ key }) => key === WRITER);
  return {
    input: { clusterId, topicId, initialPartitions: Number(partitions) },
    writer: writer && numberOf(writer.value),
    stores: readManifest(metadata),
    sources: entries.flatMap(({ key, value }) => {
      const [, nameHash = "", idHash = ""] = key.split(" ");
      return key.startsWith(SOURCE) ? [{ nameHash, idHash, partitions: numberOf(value) }] : [];
    }),
  };
}

/** Whether the offset was committed for a deleted topic with the same name. */
export function isOfEarlierTopic(position: Position, topic: TopicIds, clusterId: string): boolean {
  const input = readFacts(position)?.input;
  return input?.clusterId === clusterId && !idsOf(topic).includes(input.topicId);
}

/** Whether the position was committed in another cluster. The topics are then copies with the same offsets, but with other ids. */
export function isCopied(position: Position, clusterId: string): boolean {
  return (readFacts(position)?.input.clusterId ?? clusterId) !== clusterId;
}

/** Replaces or removes the facts in a task's metadata. Entries that exceed the size limit are left out, and are then not checked. */
export function withFacts({ offset, metadata }: Position, facts: CommitFacts | undefined): string {
  const { head, entries } = decode(metadata);
  const foreign = entries.filter(
    ({ key }) => ![STORE, INPUT, SOURCE].some((own) => key.startsWith(own)) && key !== WRITER,
  );
  if (facts === undefined && foreign.length === entries.length) return metadata;
  const parts = foreign.map(({ key, value }) => encodeEntry(key, value));
  let bytes = parts.reduce((sum, part) => sum + part.length, HEAD_BYTES + 4);
  const add = (key: string, value: number): void => {
    const part = encodeEntry(key, int64(value));
    bytes += part.length;
    if (bytes <= BYTES_MAX) parts.push(part);
  };
  if (facts !== undefined) {
    const { input, writer, stores, sources } = facts;
    add(`${INPUT}${input.clusterId} ${input.topicId} ${input.initialPartitions}`, offset);
    if (writer !== undefined) add(WRITER, writer);
    for (const { store, topicId, layout, end = -1 } of stores) add(`${STORE}${store} ${topicId} ${layout}`, end + 1);
    for (const { nameHash, idHash, partitions } of sources) add(`${SOURCE}${nameHash} ${idHash}`, partitions);
  }
  const count = parts.length === 0 ? [] : [int32(parts.length)];
  return Buffer.concat([Buffer.of(2), head.subarray(1), ...count, ...parts]).toString("base64");
}

function encodeEntry(key: string, value: Buffer): Buffer {
  return Buffer.concat([int32(Buffer.byteLength(key)), Buffer.from(key), value]);
}

function numberOf(value: Buffer): number {
  return Number(value.readBigInt64BE());
}

function int64(value: number): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64BE(BigInt(value));
  return bytes;
}

function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}

/**
 * Decodes Base64 of a version byte, an 8-byte time, a 4-byte count, and entries that each have a 4-byte key length, the key
 * and an 8-byte value. Metadata in another format have no entries.
 */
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
