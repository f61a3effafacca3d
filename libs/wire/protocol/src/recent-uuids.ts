// Requests name the same few topic ids again and again. Comparing 16 bytes costs less than Node's base64 codec, and an id that is the
// same string each time need not be hashed again by the maps that it is looked up in.
import type { Uuid } from "@moldau/base";

const UUID_BYTES = 16;
const SLOTS = 256;

class RecentUuids {
  readonly texts = Array<Uuid>(SLOTS).fill("");
  readonly bytes = new Uint8Array(SLOTS * UUID_BYTES);

  keep(slot: number, text: Uuid, source: Uint8Array, at: number): void {
    this.texts[slot] = text;
    for (let i = 0; i < UUID_BYTES; i++) this.bytes[slot * UUID_BYTES + i] = source[at + i]!;
  }
}

const decoded = new RecentUuids();
const encoded = new RecentUuids();

export function decodeUuid(source: Buffer, at: number): Uuid {
  const slot = source[at]! ^ source[at + 15]!;
  const { bytes, texts } = decoded;
  let same = 0;
  while (same < UUID_BYTES && bytes[slot * UUID_BYTES + same] === source[at + same]) same++;
  if (same < UUID_BYTES || texts[slot] === "")
    decoded.keep(slot, source.toString("base64url", at, at + UUID_BYTES), source, at);
  return texts[slot]!;
}

/** Writes 16 bytes. Returns false if `value` is not a UUID. */
export function encodeUuid(value: Uuid, target: Buffer, at: number): boolean {
  if (value.length !== 22) return false;
  const slot = (value.charCodeAt(0) * 31 + value.charCodeAt(20)) % SLOTS;
  const { bytes, texts } = encoded;
  if (texts[slot] === value) {
    for (let i = 0; i < UUID_BYTES; i++) target[at + i] = bytes[slot * UUID_BYTES + i]!;
    return true;
  }
  if (target.write(value, at, UUID_BYTES, "base64url") !== UUID_BYTES) return false;
  encoded.keep(slot, value, target, at);
  return true;
}
