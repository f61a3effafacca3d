// Reads the LMDB files in which releases 0.3 to 0.7 stored a task. A store without a changelog has no other copy.
// Source: the structures of mdb.c in lmdb-js 3, with 64 bits. Integers are little-endian.
//
// The main tree lists the tables by their numbers. An entry of a table has one of two forms, because LMDB rejects empty and long keys:
//   key:   0x01, the key                                        value: checksum, the value
//   key:   0x01, the first 1,024 bytes, SHA-256 of the key      value: checksum, length and bytes of the key's rest, the value
import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { CHECKSUM_MISMATCH, NOT_A_STATE_FILE, TRUNCATED } from "../sqlite/file-format";
import type { Change, Entry } from "../stores/overlay-store";

const PAGE_BYTES = 4096;
const MAGIC = 0xbeefc0de;
const DATA_VERSION = 2;
/** The limit of LMDB's cursors. It ends a cycle of damaged pages. */
const DEPTH_MAX = 32;
const SHORT_KEY_BYTES_MAX = 1024;
const CHECKSUM_BYTES = 4;

/** Byte offsets in MDB_page, MDB_meta (from the start of its page), MDB_db and MDB_node. */
const PAGE = { number: 0, flags: 18, lower: 20, body: 24 };
const META = { magic: 24, version: 28, pageBytes: 48, mainTree: 96, transaction: 152 };
const TREE = { depth: 6, entries: 32, root: 40, bytes: 48 };
const NODE = { size: 0, flags: 4, keyBytes: 6, key: 8 };
const PAGE_FLAG = { branch: 1, leaf: 2, overflow: 4 };
const NODE_FLAG_OVERFLOW = 1;

/** Its message is the reason for which the file is discarded. */
export class LmdbDamage extends Error {}

/** Every method throws `LmdbDamage` for a damaged file. */
export class LmdbReader {
  readonly #descriptor: number;
  readonly #fileBytes: number;

  constructor(path: string) {
    this.#descriptor = openSync(path, "r");
    this.#fileBytes = fstatSync(this.#descriptor).size;
  }

  /** The tables of the last transaction. Long keys with the same start are not in order. */
  *tables(): Iterable<[table: number, entries: Iterable<Entry>]> {
    const [first, second] = [this.#readMeta(0), this.#readMeta(1)];
    const meta = readLong(first, META.transaction) >= readLong(second, META.transaction) ? first : second;
    for (const [name, tree] of this.#readTree(meta.subarray(META.mainTree))) {
      check(/^\d+\0?$/.test(name) && tree.length === TREE.bytes, NOT_A_STATE_FILE);
      yield [parseInt(name), this.#readTree(tree).map(([key, value]) => decodeEntry(key, value))];
    }
  }

  close(): void {
    closeSync(this.#descriptor);
  }

  #readMeta(number: number): Buffer {
    const page = this.#read(number, PAGE_BYTES);
    const isLmdb =
      page.readUInt32LE(META.magic) === MAGIC &&
      page.readUInt32LE(META.version) === DATA_VERSION &&
      page.readUInt32LE(META.pageBytes) === PAGE_BYTES;
    check(isLmdb, NOT_A_STATE_FILE);
    return page;
  }

  /** Ascending keys in the right number prove that no entry is repeated or lost. */
  *#readTree(tree: Buffer): Generator<[key: string, value: Buffer]> {
    const depth = tree.readUInt16LE(TREE.depth);
    check(depth <= DEPTH_MAX, NOT_A_STATE_FILE);
    let [count, previous] = [0, ""];
    for (const node of depth === 0 ? [] : this.#readSubtree(readLong(tree, TREE.root), depth)) {
      check(node[0] > previous, "its entries are out of order");
      previous = node[0];
      count++;
      yield node;
    }
    check(count === readLong(tree, TREE.entries), "entries are missing");
  }

  *#readSubtree(number: number, height: number): Generator<[key: string, value: Buffer]> {
    const page = this.#readPage(number, height === 1 ? PAGE_FLAG.leaf : PAGE_FLAG.branch, PAGE_BYTES);
    const invalid = `page ${number} is invalid`;
    const slotsEnd = PAGE.body + page.readUInt16LE(PAGE.lower);
    check(slotsEnd < PAGE_BYTES, invalid);
    for (let slot = PAGE.body; slot < slotsEnd; slot += 2) {
      const node = PAGE.body + page.readUInt16LE(slot);
      check(node + NODE.key <= PAGE_BYTES, invalid);
      const [size, flags] = [page.readUInt32LE(node + NODE.size), page.readUInt16LE(node + NODE.flags)];
      if (height > 1) {
        // A branch node holds the number of its child page in the fields for the size and the flags.
        yield* this.#readSubtree(size + flags * 2 ** 32, height - 1);
        continue;
      }
      const keyEnd = node + NODE.key + page.readUInt16LE(node + NODE.keyBytes);
      const isLarge = flags === NODE_FLAG_OVERFLOW;
      check(keyEnd + (isLarge ? 8 : size) <= PAGE_BYTES, invalid);
      const value = isLarge
        ? this.#readPage(readLong(page, keyEnd), PAGE_FLAG.overflow, PAGE.body + size).subarray(PAGE.body)
        : page.subarray(keyEnd, keyEnd + size);
      yield [page.toString("latin1", node + NODE.key, keyEnd), value];
    }
  }

  #readPage(number: number, flags: number, bytes: number): Buffer {
    const page = this.#read(number, bytes);
    const isValid = readLong(page, PAGE.number) === number && page.readUInt16LE(PAGE.flags) === flags;
    check(isValid, `page ${number} is invalid`);
    return page;
  }

  #read(page: number, bytes: number): Buffer {
    check(page >= 0 && page * PAGE_BYTES + bytes <= this.#fileBytes, TRUNCATED);
    const buffer = Buffer.allocUnsafe(bytes);
    check(readSync(this.#descriptor, buffer, 0, bytes, page * PAGE_BYTES) === bytes, TRUNCATED);
    return buffer;
  }
}

/**
 * A large batch was first stored as one value, the journal, and then applied in several transactions. Each change is three 32-bit
 * integers (table, key length, value length or -1), the key and the value.
 */
export function decodeJournal(bytes: Uint8Array): Map<number, Change[]> {
  const journal = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const tables = new Map<number, Change[]>();
  for (let position = 0; position < journal.length;) {
    const [table, valueBytes] = [journal.readInt32LE(position), journal.readInt32LE(position + 8)];
    const keyEnd = position + 12 + journal.readInt32LE(position + 4);
    const key = journal.toString("latin1", position + 12, keyEnd);
    position = keyEnd + Math.max(0, valueBytes);
    if (!tables.has(table)) tables.set(table, []);
    tables.get(table)!.push([key, valueBytes < 0 ? null : journal.subarray(keyEnd, position)]);
  }
  return tables;
}

function decodeEntry(markedKey: string, stored: Buffer): Entry {
  const isIntact = stored.length >= CHECKSUM_BYTES && stored.readInt32LE(0) === checksumOf(markedKey, stored);
  check(isIntact, CHECKSUM_MISMATCH);
  const key = markedKey.slice(1);
  if (key.length <= SHORT_KEY_BYTES_MAX) return [key, stored.subarray(CHECKSUM_BYTES)];
  const start = CHECKSUM_BYTES + 4 + stored.readUInt32LE(CHECKSUM_BYTES);
  const rest = stored.toString("latin1", CHECKSUM_BYTES + 4, start);
  return [key.slice(0, SHORT_KEY_BYTES_MAX) + rest, stored.subarray(start)];
}

/** FNV-1a of the key with its marker, the key's length without it, and the bytes after the checksum. */
function checksumOf(markedKey: string, stored: Buffer): number {
  const add = (hash: number, value: number): number => Math.imul(hash ^ value, 0x01000193);
  let hash = 0x811c9dc5;
  for (let i = 0; i < markedKey.length; i++) hash = add(hash, markedKey.charCodeAt(i));
  hash = add(hash, markedKey.length - 1);
  for (let i = CHECKSUM_BYTES; i < stored.length; i++) hash = add(hash, stored[i]!);
  return hash;
}

function check(condition: boolean, damage: string): void {
  if (!condition) throw new LmdbDamage(damage);
}

/** A signed 64-bit integer, which is exact up to 2^53. */
function readLong(bytes: Buffer, position: number): number {
  return bytes.readInt32LE(position + 4) * 2 ** 32 + bytes.readUInt32LE(position);
}
