// An ordered map of strings that outlives no process. It stays on the heap up to a limit, and beyond it continues in a file.
// Nothing is restored from that file, so its writes need not be atomic.
import { dirname } from "node:path";
import { makePrivateDirectory } from "@moldau/disk";
import { removeSqliteFile, SqliteFile } from "../sqlite/sqlite-file";
import { OrderedMap } from "../stores/ordered-map";
import type { Change, ReadableStore } from "../stores/overlay-store";

export interface ScratchEntry {
  readonly key: string;
  readonly value: string;
}

/** The headers of two strings, and their slots in the map and in its index. */
const ENTRY_OVERHEAD_BYTES = 100;
/** Writing more at once would block the process for too long. It applies once the store has a file. */
const UNWRITTEN_BYTES_MAX = 32 << 20;
const WRITES_IN_PART = 4096;
const TABLE = 1;

const isAscii = (text: string): boolean => Buffer.byteLength(text) === text.length;
/** One character for each byte of UTF-8, which is the order of the store. */
const encodeKey = (key: string): string => (isAscii(key) ? key : Buffer.from(key).toString("latin1"));
const decodeKey = (key: string): string => (isAscii(key) ? key : Buffer.from(key, "latin1").toString());
const textOf = (bytes: Uint8Array): string => (bytes as Buffer).toString();

export class ScratchStore {
  /** Null hides a key of the file. */
  readonly #unwritten = new OrderedMap<string | null>();
  readonly #path: string;
  readonly #bytesMax: number;
  #bytes = 0;
  #disk: { readonly file: SqliteFile; readonly table: ReadableStore } | undefined;
  #isClosed = false;

  /** A file at `path` is replaced. */
  constructor({ path, bytesMax }: { readonly path: string; readonly bytesMax: number }) {
    this.#path = path;
    this.#bytesMax = bytesMax;
  }

  /** After a failure of the file, the store has lost entries, and must be closed. */
  get failure(): Error | undefined {
    return this.#disk?.file.failure;
  }

  /** @throws StateStoreError */
  get(key: string): string | null {
    const stored = encodeKey(key);
    const value = this.#unwritten.get(stored);
    if (value !== undefined) return value;
    const bytes = this.#disk?.table.get(stored);
    return bytes === undefined ? null : textOf(bytes);
  }

  /** Null deletes. @throws StateStoreError */
  put(key: string, value: string | null): void {
    if (this.#isClosed) throw new TypeError(`The store in ${this.#path} is closed.`);
    const stored = encodeKey(key);
    this.#bytes -= sizeOf(stored, this.#unwritten.get(stored));
    if (value === null && !this.#disk) return this.#unwritten.delete(stored);
    this.#unwritten.set(stored, value);
    this.#bytes += sizeOf(stored, value);
    if (this.#bytes > this.#bytesMax || (this.#disk && this.#bytes > UNWRITTEN_BYTES_MAX)) this.#write();
  }

  /** The first entries from `from` to before `to`, in the order of their keys' UTF-8. @throws StateStoreError */
  range(from: string, to: string, limit: number): ScratchEntry[] {
    const bounds = { from: encodeKey(from), to: encodeKey(to) };
    const entries: ScratchEntry[] = [];
    const nextUnwritten = this.#unwritten.cursor(bounds);
    let unwritten = nextUnwritten();
    const takeUnwritten = (): void => {
      const value = this.#unwritten.get(unwritten!)!;
      if (value !== null) entries.push({ key: decodeKey(unwritten!), value });
      unwritten = nextUnwritten();
    };
    for (const { 0: key, 1: bytes } of this.#disk?.table.range(bounds) ?? []) {
      while (unwritten !== undefined && unwritten < key && entries.length < limit) takeUnwritten();
      if (entries.length >= limit) break;
      if (unwritten === key) takeUnwritten();
      else entries.push({ key: decodeKey(key), value: textOf(bytes) });
    }
    while (unwritten !== undefined && entries.length < limit) takeUnwritten();
    return entries;
  }

  /** Deletes the file. */
  close(): void {
    this.#isClosed = true;
    this.#unwritten.clear();
    if (!this.#disk) return;
    this.#disk.file.close();
    removeSqliteFile(this.#path);
  }

  #write(): void {
    const { file } = (this.#disk ??= this.#createFile());
    const keys = this.#unwritten.sortedKeys();
    for (let start = 0; start < keys.length; start += WRITES_IN_PART) {
      const changes = keys.slice(start, start + WRITES_IN_PART).map((key): Change => {
        const value = this.#unwritten.get(key)!;
        return [key, value === null ? null : Buffer.from(value)];
      });
      file.write([[TABLE, changes]]);
    }
    this.#unwritten.clear();
    this.#bytes = 0;
  }

  #createFile() {
    makePrivateDirectory(dirname(this.#path));
    removeSqliteFile(this.#path);
    const file = new SqliteFile(this.#path, { isAtomic: false });
    return { file, table: file.table(TABLE) };
  }
}

function sizeOf(key: string, value: string | null | undefined): number {
  return value === undefined ? 0 : ENTRY_OVERHEAD_BYTES + key.length + (value?.length ?? 0);
}
