// How an entry is stored in LMDB, which has no checksums and rejects empty and long keys.
//   key:   0x01, the key                                        value: checksum, the value
//   key:   0x01, the first 1,024 bytes, SHA-256 of the key      value: checksum, length and bytes of the key's rest, the value
// Long keys with the same first bytes are adjacent, but not in order. Integers are 32 bits, little-endian.
import { createHash } from "node:crypto";
import type { StoreKey } from "@moldau/topology";
import type { Entry } from "../stores/overlay-store";

export const SHORT_KEY_BYTES_MAX = 1024;
const KEY_MARKER = 1;
const CHECKSUM_BYTES = 4;
const FNV_PRIME = 0x01000193;
/** FNV-1a after the marker. */
const CHECKSUM_SEED = Math.imul(0x811c9dc5 ^ KEY_MARKER, FNV_PRIME);

/** The key in LMDB, without the marker. */
export function storedKeyOf(key: StoreKey): string {
  if (key.length <= SHORT_KEY_BYTES_MAX) return key;
  return key.slice(0, SHORT_KEY_BYTES_MAX) + createHash("sha256").update(key, "latin1").digest("binary");
}

/** lmdb-js calls these with its own buffers. */
export const keyEncoder = {
  writeKey(key: string | Uint8Array, target: Buffer, start: number): number {
    target[start++] = KEY_MARKER;
    // lmdb-js passes bytes for the open end of a range.
    if (typeof key !== "string") return start;
    for (let i = 0; i < key.length; i++) target[start + i] = key.charCodeAt(i);
    return start + key.length;
  },
  readKey: (source: Buffer, start: number, end: number): string => source.toString("latin1", start + 1, end),
};

const scratch = Buffer.allocUnsafeSlow(1024);
/** Views of `scratch`, by their length. */
const scratchViews = new Array<Buffer | undefined>(scratch.length).fill(undefined);

/** Encodes a value for the file, in a buffer that is valid until the next call. */
export function encodeValue(key: StoreKey, storedKey: string, value: Uint8Array): Buffer {
  const restBytes = key.length - SHORT_KEY_BYTES_MAX;
  const start = CHECKSUM_BYTES + (restBytes > 0 ? 4 + restBytes : 0);
  const size = start + value.length;
  const stored = size < scratch.length ? (scratchViews[size] ??= scratch.subarray(0, size)) : Buffer.allocUnsafe(size);
  if (restBytes > 0) {
    stored.writeUInt32LE(restBytes, CHECKSUM_BYTES);
    stored.write(key.slice(SHORT_KEY_BYTES_MAX), CHECKSUM_BYTES + 4, "latin1");
  }
  stored.set(value, start);
  stored.writeInt32LE(hashBytes(hashKey(storedKey), stored, CHECKSUM_BYTES, stored.length), 0);
  return stored;
}

/** Returns undefined if the checksum does not match. The value is a view of `stored`. */
export function decodeEntry(storedKey: string, stored: Buffer): Entry | undefined {
  if (!isIntact(storedKey, stored, 0, stored.length)) return undefined;
  if (storedKey.length <= SHORT_KEY_BYTES_MAX) return [storedKey, stored.subarray(CHECKSUM_BYTES)];
  const start = CHECKSUM_BYTES + 4 + stored.readUInt32LE(CHECKSUM_BYTES);
  const rest = stored.toString("latin1", CHECKSUM_BYTES + 4, start);
  return [storedKey.slice(0, SHORT_KEY_BYTES_MAX) + rest, stored.subarray(start)];
}

/** Works like `isIntact`, for a key with its marker, as it is in the file. */
export function isIntactInFile(key: string, bytes: Buffer, start: number, end: number): boolean {
  return key.charCodeAt(0) === KEY_MARKER && isIntact(key.slice(1), bytes, start, end);
}

function isIntact(storedKey: string, bytes: Buffer, start: number, end: number): boolean {
  if (end - start < CHECKSUM_BYTES) return false;
  return bytes.readInt32LE(start) === hashBytes(hashKey(storedKey), bytes, start + CHECKSUM_BYTES, end);
}

function hashKey(key: string): number {
  let hash = CHECKSUM_SEED;
  for (let i = 0; i < key.length; i++) hash = Math.imul(hash ^ key.charCodeAt(i), FNV_PRIME);
  return Math.imul(hash ^ key.length, FNV_PRIME);
}

function hashBytes(hash: number, bytes: Uint8Array, start: number, end: number): number {
  for (let i = start; i < end; i++) hash = Math.imul(hash ^ bytes[i]!, FNV_PRIME);
  return hash;
}
