import { rmSync, statSync, writeFileSync } from "node:fs";
import type { KeyRange, StoreKey } from "@moldau/topology";
import { ioError, StateStoreError } from "../state-store-error";
import type { Bounds, Change, Entry, ReadableStore } from "../stores/overlay-store";
import { Connection } from "./connection";
import { CHECKSUM_MISMATCH, damageOf, isIntact, journalPathOf } from "./file-format";
import { openFiles } from "./open-files";
import type { SqliteTable } from "./sqlite-table";

/** Holds the caller's metadata. The tables of stores are numbered from 1. */
const SYSTEM_TABLE = 0;
const METADATA_KEY = "metadata";
const SCAN_ENTRIES_FIRST = 4;
const SCAN_ENTRIES_MAX = 256;
/** The placeholder value in a scan that needs only keys. */
const UNREAD = new Uint8Array(0);

/**
 * The file of one task: numbered tables, and a metadata text that is written atomically with them. Nothing is synced; see
 * task-status.ts. An existing file must have passed `verifyFile`. No cursor or transaction outlives a call, so the file can be
 * released between any two calls.
 */
export class SqliteFile {
  readonly #path: string;
  readonly #options: { isAtomic: boolean };
  /** The number of entries in each table that has been counted. Writes keep it exact. */
  readonly #counts = new Map<number, number>();
  #connection: Connection | undefined;
  /** The inode and size that the file had when it was last checked. Undefined until the first write creates the file. */
  #known: { ino: number; size: number } | undefined;
  #isClosed = false;
  /** After a failure, every call throws it. */
  failure: StateStoreError | undefined;
  /** The reason, if the failure is that the file is damaged. */
  damage: string | undefined;

  /** A file that is deleted after a failure or a crash needs no atomic writes, and is faster without them. */
  constructor(path: string, options = { isAtomic: true }) {
    this.#path = path;
    this.#options = options;
    this.#known = statSync(path, { throwIfNoEntry: false });
  }

  get exists(): boolean {
    return this.#known !== undefined;
  }

  metadata(): string | undefined {
    return this.#get(SYSTEM_TABLE, METADATA_KEY)?.toString();
  }

  table(table: number): ReadableStore {
    return {
      get: (key) => this.#get(table, key),
      range: (range) => this.#range(table, range),
      approximateCount: () => {
        if (!this.#counts.has(table)) this.#counts.set(table, this.#read(table, (entries) => entries.count()) ?? 0);
        return this.#counts.get(table)!;
      },
    };
  }

  /** Writes all changes in one transaction. They are fastest in key order. */
  write(changes: Iterable<readonly [table: number, changes: readonly Change[]]>, metadata?: string): void {
    this.#transact(metadata, (tableOf) => {
      for (const [table, ofTable] of changes) this.#addToCount(table, tableOf(table).write(ofTable));
    });
  }

  /** Deletes the first `countMax` entries of a range. Returns the part of the range that is now empty. */
  deleteFirst(table: number, range: Bounds, countMax: number): Bounds {
    return this.#transact(undefined, (tableOf) => {
      const { count, to } = tableOf(table).deleteFirst(range, countMax);
      this.#addToCount(table, -count);
      return { from: range.from, to };
    });
  }

  clear(table: number, metadata: string): void {
    this.#transact(metadata, (tableOf) => tableOf(table).clear());
    this.#counts.set(table, 0);
  }

  /** Closes the database. The next read or write opens it again. */
  release(): void {
    this.#connection?.close();
    this.#connection = undefined;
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

  #transact<T>(metadata: string | undefined, work: (tableOf: (table: number) => SqliteTable) => T): T {
    this.#assertUsable();
    try {
      const connection = this.#open();
      this.#assertSameFile();
      return connection.transact((tableOf) => {
        if (metadata !== undefined) tableOf(SYSTEM_TABLE).write([[METADATA_KEY, Buffer.from(metadata)]]);
        return work(tableOf);
      });
    } catch (error) {
      throw this.#fail(error);
    }
  }

  #addToCount(table: number, growth: number): void {
    const count = this.#counts.get(table);
    if (count !== undefined) this.#counts.set(table, count + growth);
  }

  #get(table: number, key: StoreKey): Buffer | undefined {
    const row = this.#read(table, (entries) => entries.get(key));
    return row && this.#valueOf(key, row[0], row[1]);
  }

  /** Scans in growing batches, because many callers need only the first entry. */
  *#range(table: number, { from = "", to, reverse = false, needsValues = true }: KeyRange): Iterable<Entry> {
    const scan = { from, to, reverse, needsValues };
    for (let limit = SCAN_ENTRIES_FIRST; ; limit = Math.min(limit * 4, SCAN_ENTRIES_MAX)) {
      const rows = this.#read(table, (entries) => entries.scan(scan, limit)) ?? [];
      for (const { 0: key, 1: checksum, 2: value } of rows) {
        yield [key, needsValues ? this.#valueOf(key, checksum, value) : UNREAD];
      }
      if (rows.length < limit) return;
      const last = rows[limit - 1]![0];
      if (reverse) scan.to = last;
      else scan.from = `${last}\0`;
    }
  }

  #read<T>(table: number, read: (entries: SqliteTable) => T): T | undefined {
    this.#assertUsable();
    if (!this.#known) return undefined;
    try {
      const entries = this.#open().table(table);
      return entries && read(entries);
    } catch (error) {
      throw this.#fail(error);
    }
  }

  #valueOf(key: StoreKey, checksum: unknown, value: unknown): Buffer {
    if (!isIntact(key, checksum, value)) throw this.damaged(CHECKSUM_MISMATCH);
    return Buffer.from(value.buffer, value.byteOffset, value.length);
  }

  #open(): Connection {
    if (this.#connection) return this.#connection;
    this.#assertSameFile();
    openFiles.add(this);
    if (!this.#known) {
      // SQLite would let other users read the file. Its journal gets the same permissions.
      writeFileSync(this.#path, "", { mode: 0o600 });
      this.#known = statSync(this.#path);
    }
    return (this.#connection = new Connection(this.#path, this.#options));
  }

  /** SQLite would silently replace a deleted file with an empty one, and a read of a truncated mapping raises SIGBUS. */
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
    this.release();
    const damage = damageOf(error);
    return damage === undefined ? (this.failure ??= ioError(this.#path, error)) : this.damaged(damage);
  }
}

/** The file must be closed. */
export function removeSqliteFile(path: string): void {
  // On Windows, a virus scanner can keep a file open for a moment.
  for (const each of [path, journalPathOf(path)]) rmSync(each, { force: true, maxRetries: 5, recursive: true });
}
