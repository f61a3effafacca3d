/**
 * Maps the topic names in the subscriptions and assignments of classic groups, which coordinators read. Most versions of SyncGroup
 * do not name the group's protocol, so all bytes that have the consumer protocol's layout are mapped. Only prefixes and aliases are
 * exchanged, so the members of any protocol receive exactly what was sent, including fields of later versions.
 */
import { EMBEDDED_BUDGET } from "@moldau/protocol";
import { STRING_BYTES_MAX, type TenantNames, tooLong } from "./tenant-names";

/** Returns the new bytes of a name; undefined to omit its entry. */
type MapName = (name: Buffer) => Buffer | undefined;

const VERSION_BYTES = 2;
const INT32_BYTES = 4;
/** Coordinators do not read longer lists either. */
const TOPICS_MAX = EMBEDDED_BUDGET.elements;

export function toFullName(names: TenantNames): MapName {
  const bytes = Buffer.from(names.prefix);
  return (name) => {
    const aliased = names.aliasedTopic(name.toString("latin1"));
    if (aliased !== undefined) return Buffer.from(aliased);
    if (bytes.length + name.length > STRING_BYTES_MAX) throw tooLong();
    return Buffer.concat([bytes, name]);
  };
}

export function toLocalName(names: TenantNames): MapName {
  const bytes = Buffer.from(names.prefix);
  return (name) => {
    if (bytes.equals(name.subarray(0, bytes.length))) return name.subarray(bytes.length);
    const alias = names.aliasOf(name.toString("latin1"));
    return alias && Buffer.from(alias.name);
  };
}

/**
 * Maps the topic names in a consumer's subscription. The layout is the version, the topics, the assignor's data and, from
 * version 1 on, the owned partitions.
 */
export function mapSubscription(data: Uint8Array, map: MapName): Uint8Array {
  const bytes = bufferOf(data);
  const topics = mapList(bytes, VERSION_BYTES, map, { hasPartitions: false });
  if (topics === undefined) return data;
  const head = [bytes.subarray(0, VERSION_BYTES), topics.bytes];
  const hasOwned = bytes.readInt16BE(0) >= 1 && topics.end + INT32_BYTES <= bytes.length;
  const ownedAt = hasOwned ? topics.end + INT32_BYTES + Math.max(0, bytes.readInt32BE(topics.end)) : bytes.length;
  const owned = mapList(bytes, ownedAt, map, { hasPartitions: true });
  if (owned === undefined) return Buffer.concat([...head, bytes.subarray(topics.end)]);
  return Buffer.concat([...head, bytes.subarray(topics.end, ownedAt), owned.bytes, bytes.subarray(owned.end)]);
}

/** Maps the topic names in a consumer's assignment. The layout is the version, the partitions, and the assignor's data. */
export function mapAssignment(data: Uint8Array, map: MapName): Uint8Array {
  const bytes = bufferOf(data);
  const topics = mapList(bytes, VERSION_BYTES, map, { hasPartitions: true });
  if (topics === undefined) return data;
  return Buffer.concat([bytes.subarray(0, VERSION_BYTES), topics.bytes, bytes.subarray(topics.end)]);
}

/** Returns undefined if no list of topics begins at `start`. */
function mapList(
  bytes: Buffer,
  start: number,
  map: MapName,
  { hasPartitions }: { hasPartitions: boolean },
): { bytes: Buffer; end: number } | undefined {
  if (start + INT32_BYTES > bytes.length) return undefined;
  const count = bytes.readInt32BE(start);
  if (count < 0 || count > TOPICS_MAX) return undefined;
  const entries: { nameAt: number; nameEnd: number; end: number }[] = [];
  let end = start + INT32_BYTES;
  while (entries.length < count) {
    const nameAt = end + 2;
    if (nameAt > bytes.length || bytes.readInt16BE(end) < 0) return undefined;
    const nameEnd = nameAt + bytes.readInt16BE(end);
    end = nameEnd;
    if (hasPartitions) {
      if (end + INT32_BYTES > bytes.length || bytes.readInt32BE(end) < 0) return undefined;
      end += INT32_BYTES * (1 + bytes.readInt32BE(end));
    }
    if (end > bytes.length) return undefined;
    entries.push({ nameAt, nameEnd, end });
  }
  const head = Buffer.alloc(INT32_BYTES);
  const parts: Uint8Array[] = [head];
  let kept = 0;
  for (const entry of entries) {
    const name = map(bytes.subarray(entry.nameAt, entry.nameEnd));
    if (name === undefined) continue;
    parts.push(Uint8Array.of(name.length >> 8, name.length), name, bytes.subarray(entry.nameEnd, entry.end));
    kept++;
  }
  head.writeInt32BE(kept);
  return { bytes: Buffer.concat(parts), end };
}

function bufferOf(data: Uint8Array): Buffer {
  return Buffer.from(data.buffer, data.byteOffset, data.length);
}
