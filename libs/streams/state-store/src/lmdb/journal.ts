// A batch of changes as one value. An entry is three 32-bit integers (table, key length, value length or -1), the key and the value.
import type { StoreKey } from "@moldau/topology";

export type Write = readonly [table: number, key: StoreKey, value: Uint8Array | null];

const HEADER_BYTES = 12;

export function encodeJournal(writes: readonly Write[]): Buffer {
  let size = 0;
  for (const { 1: key, 2: value } of writes) size += HEADER_BYTES + key.length + (value?.length ?? 0);
  const journal = Buffer.allocUnsafe(size);
  const view = new DataView(journal.buffer, journal.byteOffset, size);
  let position = 0;
  for (const { 0: table, 1: key, 2: value } of writes) {
    view.setInt32(position, table, true);
    view.setInt32(position + 4, key.length, true);
    view.setInt32(position + 8, value?.length ?? -1, true);
    position += HEADER_BYTES;
    for (let i = 0; i < key.length; i++) journal[position++] = key.charCodeAt(i);
    if (value) journal.set(value, position);
    position += value?.length ?? 0;
  }
  return journal;
}

export function decodeJournal(bytes: Uint8Array): Write[] {
  const journal = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const writes: Write[] = [];
  for (let position = 0; position < journal.length;) {
    const keyEnd = position + HEADER_BYTES + journal.readInt32LE(position + 4);
    const valueBytes = journal.readInt32LE(position + 8);
    const key = journal.toString("latin1", position + HEADER_BYTES, keyEnd);
    const end = keyEnd + Math.max(0, valueBytes);
    writes.push([journal.readInt32LE(position), key, valueBytes < 0 ? null : journal.subarray(keyEnd, end)]);
    position = end;
  }
  return writes;
}
