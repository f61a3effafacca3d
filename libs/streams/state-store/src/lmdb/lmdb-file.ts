import { statSync, writeFileSync } from "node:fs";
import type { KeyRange, StoreKey } from "@moldau/topology";
import { ioError, messageOf, StateStoreError } from "../state-store-error";
import type { Entry, ReadableStore } from "../stores/overlay-store";
import { decodeEntry, encodeValue, SHORT_KEY_BYTES_MAX, storedKeyOf } from "./entry-format";
import { OpenEnvironment } from "./environment";
import { decodeJournal, encodeJournal, type Write } from "./journal";
import type { LmdbModule, Table } from "./load-lmdb";
import { openFiles } from "./open-files";
import { PAGE_BYTES } from "./verify-file";

/** Holds the caller's metadata and the journal. The tables of stores are numbered from 1. */
const SYSTEM_TABLE = 0;
const METADATA_KEY = "metadata";
const JOURNAL_KEY = "journal";
/** A transaction holds a copy of each page that it changes, and LMDB keeps that memory until the file is closed. */
const TRANSACTION_WRITES_MAX = 256;
const SCAN_ENTRIES_FIRST = 16;
const SCAN_ENTRIES_MAX = 256;
/** Sorts after the hashes of all long keys. */
const AFTER_HASHES = "\xff".repeat(33);
/** The placeholder value in a scan that needs only keys. */
const UNREAD = new Uint8Array(0);
/**
 * The errors of lmdb.h that mean an inconsistent file or allocator: MDB_NOTFOUND, MDB_PAGE_NOTFOUND, MDB_CORRUPTED, MDB_VERSION_MISMATCH,
 * MDB_INVALID, MDB_CURSOR_FULL, MDB_PAGE_FULL, MDB_INCOMPATIBLE, MDB_BAD_TXN, MDB_BAD_VALSIZE and MDB_PROBLEM. A missing key throws
 * no error, and entry-format.ts keeps the sizes of keys valid.
 */
const DAMAGE_CODES: readonly unknown[] = [
  -30798, -30797, -30796, -30794, -30793, -30787, -30786, -30784, -30782, -30781, -30779,
];

/**
 * The LMDB file of one task: numbered tables, and a metadata text that is written atomically with them. Nothing is synced; see
 * task-status.ts. An existing file must have passed `verifyFile`. No cursor or transaction outlives a call, so the file can be
 * released between any two calls.
 */
export class LmdbFile {
  readonly #lmdb: LmdbModule;
  readonly #path: string;
  readonly #tablesMax: number;
  #environment: OpenEnvironment | undefined;
  /** The inode and size that the file had when it was last checked. Undefined until the first write creates the file. */
  #known: { ino: number; size: number } | undefined;
  #isClosed = false;
  /** After a failure, every call throws it. */
  failure: StateStoreError | undefined;
  /** The reason, if the failure is that the file is damaged. */
  damage: string | undefined;

  constructor(lmdb: LmdbModule, path: string, storeCount: number) {
    this.#lmdb = lmdb;
    this.#path = path;
    // A journal can also name the tables of an earlier topology.
    this.#tablesMax = storeCount + 64;
    this.#known = statSync(path, { throwIfNoEntry: false });
    // LMDB would create a sparse lock file and write to its mapping, which raises SIGBUS on a full disk.
    writeFileSync(`${path}-lock`, Buffer.alloc(PAGE_BYTES), { mode: 0o600 });
  }

  get exists(): boolean {
    return this.#known !== undefined;
  }

  /** Completes a batch that a crash has interrupted, and returns the metadata. */
  recover(): string | undefined {
    const journal = this.#get(SYSTEM_TABLE, JOURNAL_KEY);
    if (journal) this.#applyJournal(decodeJournal(journal));
    const metadata = this.#get(SYSTEM_TABLE, METADATA_KEY);
    return metadata && Buffer.from(metadata).toString();
  }

  table(table: number): ReadableStore {
    return {
      get: (key) => this.#get(table, key),
      range: (range) => this.#range(table, range),
      approximateCount: () =>
        this.#read(table, (entries) => (entries.getStats() as { entryCount: number }).entryCount) ?? 0,
    };
  }

  /** Atomic. A large batch is first stored as one value, the journal, and then applied in several transactions. */
  write(writes: readonly Write[], metadata: string): void {
    const metadataWrite: Write = [SYSTEM_TABLE, METADATA_KEY, Buffer.from(metadata)];
    if (writes.length <= TRANSACTION_WRITES_MAX) return this.#transact([...writes, metadataWrite]);
    this.#transact([[SYSTEM_TABLE, JOURNAL_KEY, encodeJournal(writes)], metadataWrite]);
    this.#applyJournal(writes);
  }

  /** These writes are not atomic. */
  writeInParts(writes: readonly Write[]): void {
    for (let start = 0; start < writes.length; start += TRANSACTION_WRITES_MAX) {
      this.#transact(writes.slice(start, start + TRANSACTION_WRITES_MAX));
    }
  }

  /** Atomic. */
  clear(table: number, metadata: string): void {
    this.#transact([[SYSTEM_TABLE, METADATA_KEY, Buffer.from(metadata)]], table);
  }

  /** Closes the LMDB environment. The next read or write opens it again. */
  release(): void {
    this.#environment?.close();
    this.#environment = undefined;
    openFiles.remove(this);
  }

  close(): void {
    this.#isClosed = true;
    this.release();
  }

  damaged(reason: string): StateStoreError {
    if (!this.failure) this.damage = reason;
    return (this.failure ??= new StateStoreError("DAMAGED", `The state file ${this.#path} is damaged: ${reason}.`));
  }

  #applyJournal(writes: readonly Write[]): void {
    this.writeInParts(writes);
    this.#transact([[SYSTEM_TABLE, JOURNAL_KEY, null]]);
  }

  #transact(writes: readonly Write[], tableToClear?: number): void {
    this.#assertUsable();
    try {
      const environment = this.#open();
      // Opening a table is a transaction of its own.
      const tables = writes.map((write) => environment.table(write[0]));
      const cleared = tableToClear === undefined ? undefined : environment.table(tableToClear);
      this.#assertSameFile();
      environment.transact(() => {
        cleared?.clearSync();
        // An array pattern would allocate an iterator for each write.
        writes.forEach(({ 1: key, 2: value }, index) => {
          const storedKey = storedKeyOf(key);
          if (value) tables[index]!.putSync(storedKey, encodeValue(key, storedKey, value));
          else tables[index]!.removeSync(storedKey);
        });
      });
    } catch (error) {
      throw this.#fail(error);
    }
  }

  #get(table: number, key: StoreKey): Uint8Array | undefined {
    const storedKey = storedKeyOf(key);
    const stored = this.#read(table, (entries) => entries.get(storedKey));
    return stored && this.#decode(storedKey, stored)[1];
  }

  /**
   * Scans in growing batches, each of which moves `low` or `high` past its last key. LMDB stores a long key as its start and
   * a hash, so the long keys with one start (a group) are adjacent but unordered. A batch therefore includes whole groups,
   * and is then sorted.
   */
  *#range(table: number, { from = "", to, reverse = false, needsValues = true }: KeyRange): Iterable<Entry> {
    // The bounds in LMDB include all long keys that start like a bound.
    let low = from.slice(0, SHORT_KEY_BYTES_MAX);
    let high = to !== undefined && to.length > SHORT_KEY_BYTES_MAX ? afterGroupOf(to) : to;
    for (
      let limit = SCAN_ENTRIES_FIRST;
      high === undefined || low < high;
      limit = Math.min(limit * 4, SCAN_ENTRIES_MAX)
    ) {
      let entries = this.#scan(table, low, high, reverse, limit, needsValues);
      if (entries.length === 0) return;
      const last = entries.length === limit ? entries[limit - 1]![0] : undefined;
      if (last !== undefined && last.length > SHORT_KEY_BYTES_MAX) {
        // Long keys with the same start can only be sorted when all of them are read.
        const start = last.slice(0, SHORT_KEY_BYTES_MAX);
        if (reverse) entries = this.#scan(table, `${start}\0`, high, reverse, undefined);
        else entries = this.#scan(table, low, afterGroupOf(start), reverse, undefined);
        if (reverse) high = `${start}\0`;
        else low = afterGroupOf(start);
      } else if (last !== undefined) {
        if (reverse) high = last;
        else low = `${last}\0`;
      }
      if (entries.some(([key]) => key.length > SHORT_KEY_BYTES_MAX)) {
        entries.sort(([a], [b]) => (a < b !== reverse ? -1 : 1));
      }
      for (const entry of entries) if (entry[0] >= from && (to === undefined || entry[0] < to)) yield entry;
      if (last === undefined) return;
    }
  }

  #scan(
    table: number,
    low: string,
    high: string | undefined,
    reverse: boolean,
    limit: number | undefined,
    needsValues = true,
  ): Entry[] {
    const options = reverse
      ? { start: high, end: low, exclusiveStart: high !== undefined, inclusiveEnd: true, reverse, limit }
      : { start: low, end: high, limit };
    const keys = needsValues ? undefined : (this.#read(table, (entries) => [...entries.getKeys(options)]) ?? []);
    // The rest of a long key is in its value.
    if (keys?.every(({ length }) => length <= SHORT_KEY_BYTES_MAX)) return keys.map((key) => [key, UNREAD]);
    const stored = this.#read(table, (entries) => [...entries.getRange(options)]) ?? [];
    return stored.map(({ key, value }) => this.#decode(key, value));
  }

  #read<T>(table: number, read: (entries: Table) => T): T | undefined {
    this.#assertUsable();
    if (!this.#known) return undefined;
    try {
      return read(this.#open().table(table));
    } catch (error) {
      throw this.#fail(error);
    }
  }

  #decode(storedKey: string, stored: Buffer): Entry {
    const entry = decodeEntry(storedKey, stored);
    if (!entry) throw this.damaged("an entry does not match its checksum");
    return entry;
  }

  #open(): OpenEnvironment {
    if (this.#environment) return this.#environment;
    this.#assertSameFile();
    openFiles.add(this);
    const file = { path: this.#path, sizeBytes: this.#known?.size ?? 0, tablesMax: this.#tablesMax };
    this.#environment = new OpenEnvironment(this.#lmdb, file);
    this.#known ??= statSync(this.#path);
    return this.#environment;
  }

  /** LMDB would silently replace a deleted file with an empty one, and raise SIGBUS for a truncated one. */
  #assertSameFile(): void {
    if (!this.#known) return;
    const found = statSync(this.#path, { throwIfNoEntry: false });
    if (found?.ino !== this.#known.ino || found.size < this.#known.size) {
      throw this.damaged("it was deleted, replaced or truncated while it was in use");
    }
    this.#known = found;
  }

  #assertUsable(): void {
    if (this.failure) throw this.failure;
    if (this.#isClosed) throw new TypeError(`The state in ${this.#path} is closed.`);
  }

  #fail(error: unknown): StateStoreError {
    if (DAMAGE_CODES.includes((error as { code?: unknown }).code))
      return this.damaged(`LMDB has found it inconsistent (${messageOf(error)})`);
    return (this.failure ??= ioError(this.#path, error));
  }
}

/** Returns a bound after all long keys that share their first `SHORT_KEY_BYTES_MAX` bytes with `key`. */
function afterGroupOf(key: StoreKey): string {
  return key.slice(0, SHORT_KEY_BYTES_MAX) + AFTER_HASHES;
}
