// LMDB trusts its file: a wrong offset in a page crashes the process, and a page beyond the end raises SIGBUS. This check reads every
// page that is in use with ordinary reads, before the file is mapped. Source: the structures of mdb.c in lmdb-js 3, with 64 bits.
import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { setImmediate } from "node:timers/promises";
import { isIntactInFile } from "./entry-format";

export const PAGE_BYTES = 4096;
const PAGES_PER_YIELD = 512;
const MAGIC = 0xbeefc0de;
const DATA_VERSION = 2;
const META_PAGES = 2;
/** Pages that are allocated and freed within one transaction are never written, so the file can end before the last page. */
const UNWRITTEN_PAGES_MAX = 2 ** 18;

/** Byte offsets in MDB_page, MDB_meta (from the start of its page), MDB_db, MDB_node and MDB_ovpage. */
const PAGE = { number: 0, transaction: 8, flags: 18, lower: 20, upper: 22, overflowPages: 20, body: 24 };
const META = { magic: 24, version: 28, freeTree: 48, mainTree: 96, lastPage: 144, transaction: 152 };
const TREE = { pageBytes: 0, flags: 4, depth: 6, entries: 32, root: 40, bytes: 48 };
const NODE = { size: 0, flags: 4, keyBytes: 6, key: 8 };
const OVERFLOW = { page: 0, transaction: 8, pages: 16, bytes: 24 };
const PAGE_FLAG = { branch: 1, leaf: 2, overflow: 4, meta: 8 };
const NODE_FLAG = { overflow: 1, tree: 2 };

/** The free list, the main tree, which lists the tables, or a table. */
type TreeKind = "free" | "main" | "table";

interface Subtree {
  readonly page: number;
  readonly height: number;
  readonly low: string;
  readonly high: string | undefined;
}

class Damage extends Error {}

/** Returns what is wrong with the file, or undefined if it is intact. Errors of the operating system are thrown. */
export async function verifyFile(path: string): Promise<string | undefined> {
  const descriptor = openSync(path, "r");
  try {
    await new FileCheck(descriptor).run();
    return undefined;
  } catch (error) {
    if (error instanceof Damage) return error.message;
    throw error;
  } finally {
    closeSync(descriptor);
  }
}

class FileCheck {
  readonly #descriptor: number;
  readonly #filePages: number;
  readonly #page = Buffer.alloc(PAGE_BYTES);
  readonly #tables: Buffer[] = [];
  #transaction = 0;
  /** The entry of each page is 1 if a tree or the free list has it. */
  #claimed = new Uint8Array();

  constructor(descriptor: number) {
    this.#descriptor = descriptor;
    this.#filePages = Math.floor(fstatSync(descriptor).size / PAGE_BYTES);
  }

  async run(): Promise<void> {
    const [first, second] = [this.#readMeta(0), this.#readMeta(1)];
    const meta = readLong(first, META.transaction) >= readLong(second, META.transaction) ? first : second;
    const lastPage = readLong(meta, META.lastPage);
    this.#transaction = readLong(meta, META.transaction);
    check(lastPage >= 1 && lastPage < this.#filePages + UNWRITTEN_PAGES_MAX, "it is truncated");
    check(this.#transaction >= 0 && Number.isSafeInteger(this.#transaction), "its header is invalid");
    this.#claimed = new Uint8Array(lastPage + 1);
    await this.#checkTree("main", meta.subarray(META.mainTree));
    for (const table of this.#tables) await this.#checkTree("table", table);
    await this.#checkTree("free", meta.subarray(META.freeTree));
  }

  #readMeta(number: number): Buffer {
    const page = this.#read(Buffer.alloc(PAGE_BYTES), number);
    const isLmdb =
      page.readUInt16LE(PAGE.flags) === PAGE_FLAG.meta &&
      page.readUInt32LE(META.magic) === MAGIC &&
      page.readUInt32LE(META.version) === DATA_VERSION &&
      page.readUInt32LE(META.freeTree + TREE.pageBytes) === PAGE_BYTES &&
      // The free list's flags are MDB_INTEGERKEY and flags of the environment, without MDB_FIXEDMAP and MDB_ENCRYPT.
      (page.readUInt16LE(META.freeTree + TREE.flags) & 0x207f) === 0x08;
    check(isLmdb, "it is not a state file");
    return page;
  }

  async #checkTree(kind: TreeKind, tree: Buffer): Promise<void> {
    check(kind === "free" || tree.readUInt16LE(TREE.flags) === 0, "it is not a state file");
    const root = readLong(tree, TREE.root);
    const height = tree.readUInt16LE(TREE.depth);
    check((root === -1) === (height === 0), "a tree has no root");
    const stack: Subtree[] = root === -1 ? [] : [{ page: root, height, low: "", high: undefined }];
    let entries = 0;
    for (let pages = 1; stack.length > 0; pages++) {
      entries += this.#checkPage(kind, stack.pop()!, stack);
      if (pages % PAGES_PER_YIELD === 0) await setImmediate();
    }
    check(entries === readLong(tree, TREE.entries), "entries are missing");
  }

  /** Adds the children of a branch page to the stack, and returns the number of entries of a leaf page. */
  #checkPage(kind: TreeKind, { page: number, height, low, high }: Subtree, stack: Subtree[]): number {
    const isLeaf = height === 1;
    const page = this.#readInUse(this.#page, number, isLeaf ? PAGE_FLAG.leaf : PAGE_FLAG.branch);
    const invalid = `page ${number} is invalid`;
    const [lower, upper] = [page.readUInt16LE(PAGE.lower), page.readUInt16LE(PAGE.upper)];
    check(lower >= 2 && lower % 2 === 0 && lower <= upper && PAGE.body + upper <= PAGE_BYTES, invalid);
    let nodeBytes = 0;
    // From the last node to the first, so that each key is the upper bound of the next.
    for (let index = lower / 2 - 1; index >= 0; index--) {
      const node = PAGE.body + page.readUInt16LE(PAGE.body + 2 * index);
      check(node >= PAGE.body + upper && node + NODE.key <= PAGE_BYTES, invalid);
      const keyEnd = node + NODE.key + page.readUInt16LE(node + NODE.keyBytes);
      const size = page.readUInt32LE(node + NODE.size);
      const flags = page.readUInt16LE(node + NODE.flags);
      const valueBytes = flags === NODE_FLAG.overflow ? OVERFLOW.bytes : size;
      const end = isLeaf ? keyEnd + valueBytes : keyEnd;
      check(end <= PAGE_BYTES, invalid);
      nodeBytes += end - node + ((end - node) % 2);
      let key = low;
      if (isLeaf || index > 0) {
        // The keys of the free list are little-endian integers.
        if (kind === "free")
          key = Buffer.from(page.subarray(node + NODE.key, keyEnd))
            .reverse()
            .toString("latin1");
        else key = page.toString("latin1", node + NODE.key, keyEnd);
        const isInBounds = key >= low && (high === undefined || key < high);
        const hasValidLength = kind !== "free" || key.length === 8;
        check(isInBounds && hasValidLength, invalid);
      }
      if (!isLeaf) {
        // A branch node holds the number of its child page in the fields for the size and the flags.
        stack.push({ page: size + flags * 2 ** 32, height: height - 1, low: key, high });
      } else if (kind === "main") {
        check(flags === NODE_FLAG.tree && size === TREE.bytes && /^\d+\0?$/.test(key), "it is not a state file");
        this.#tables.push(Buffer.from(page.subarray(keyEnd, end)));
      } else {
        check(flags === 0 || flags === NODE_FLAG.overflow, invalid);
        const [bytes, start] = flags === 0 ? [page, keyEnd] : [this.#readOverflow(page, keyEnd, size), PAGE.body];
        if (kind === "free") this.#checkFreePages(bytes.subarray(start, start + size));
        else check(isIntactInFile(key, bytes, start, start + size), "an entry does not match its checksum");
      }
      high = key;
    }
    check(PAGE.body + upper + nodeBytes === PAGE_BYTES, invalid);
    return isLeaf ? lower / 2 : 0;
  }

  #readOverflow(page: Buffer, reference: number, size: number): Buffer {
    const first = readLong(page, reference + OVERFLOW.page);
    const count = readLong(page, reference + OVERFLOW.pages);
    const invalid = `page ${first} is invalid`;
    check(first >= META_PAGES && first + count <= this.#filePages, "it is truncated");
    check(PAGE.body + size <= count * PAGE_BYTES, invalid);
    check(this.#isCommitted(readLong(page, reference + OVERFLOW.transaction)), invalid);
    const pages = this.#readInUse(Buffer.allocUnsafe(PAGE.body + size), first, PAGE_FLAG.overflow);
    check(pages.readUInt32LE(PAGE.overflowPages) === count, invalid);
    for (let i = 1; i < count; i++) this.#claim(first + i);
    return pages;
  }

  /** A count, and that many integers: 0 is unused, a positive one is a page, and -n precedes the first of n pages. */
  #checkFreePages(list: Buffer): void {
    const count = list.length >= 8 ? readLong(list, 0) : -1;
    check(count >= 0 && 8 * (count + 1) <= list.length, "its list of free pages is invalid");
    for (let i = 1; i <= count; i++) {
      const item = readLong(list, 8 * i);
      if (item > 0) this.#claim(item);
      if (item >= 0) continue;
      check(8 * (++i + 1) <= list.length, "its list of free pages is invalid");
      const first = readLong(list, 8 * i);
      for (let page = first; page < first - item; page++) this.#claim(page);
    }
  }

  #readInUse(into: Buffer, number: number, flags: number): Buffer {
    this.#claim(number);
    const page = this.#read(into, number);
    const isValid =
      readLong(page, PAGE.number) === number &&
      page.readUInt16LE(PAGE.flags) === flags &&
      this.#isCommitted(readLong(page, PAGE.transaction));
    check(isValid, `page ${number} is invalid`);
    return page;
  }

  /** LMDB would write in place to a page of a later transaction, although the mapping is read-only. */
  #isCommitted(transaction: number): boolean {
    return transaction >= 0 && transaction <= this.#transaction;
  }

  #claim(page: number): void {
    check(page >= META_PAGES && this.#claimed[page] === 0, "a page is used twice or does not exist");
    this.#claimed[page] = 1;
  }

  #read(into: Buffer, page: number): Buffer {
    const isComplete =
      page < this.#filePages && readSync(this.#descriptor, into, 0, into.length, page * PAGE_BYTES) === into.length;
    check(isComplete, "it is truncated");
    return into;
  }
}

function check(condition: boolean, damage: string): void {
  if (!condition) throw new Damage(damage);
}

/** A signed 64-bit integer, which is exact up to 2^53. */
function readLong(bytes: Buffer, position: number): number {
  return bytes.readInt32LE(position + 4) * 2 ** 32 + bytes.readUInt32LE(position);
}
