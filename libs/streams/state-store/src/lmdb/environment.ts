import { keyEncoder } from "./entry-format";
import { findFreeListOrder, FREE_LIST_OPTIONS, type OrderFreeList } from "./free-list-order";
import type { Environment, LmdbModule, Table } from "./load-lmdb";
import { PAGE_BYTES } from "./verify-file";

/** lmdb-js passes a buffer that it reuses, with an overridden `length`. */
const valueEncoder = {
  encode: (value: Buffer): Buffer => value,
  decode(bytes: Uint8Array): Buffer {
    const copy = Buffer.allocUnsafe(bytes.length);
    copy.set(new Uint8Array(bytes.buffer, bytes.byteOffset, copy.length));
    return copy;
  },
};

let hasWarned = false;

/** An LMDB file while it is open. Every write transaction goes through `transact`. */
export class OpenEnvironment {
  readonly #environment: Environment;
  readonly #orderFreeList: OrderFreeList | undefined;
  readonly #tables: (Table | undefined)[] = [];

  constructor(lmdb: LmdbModule, file: { path: string; sizeBytes: number; tablesMax: number }) {
    this.#environment = lmdb.open({
      path: file.path,
      noSubdir: true,
      noSync: true,
      pageSize: PAGE_BYTES,
      // lmdb-js doubles the mapping when the file outgrows it.
      mapSize: 2 * file.sizeBytes + 2 ** 20,
      maxDbs: file.tablesMax,
      maxReaders: 8,
      encoding: "binary",
      // The type declarations lack these options.
      ...{ noReadAhead: true, permissionsMode: 0o600, ...FREE_LIST_OPTIONS },
    });
    this.#orderFreeList = findFreeListOrder(lmdb, this.#environment);
    if (this.#orderFreeList || hasWarned) return;
    hasWarned = true;
    process.emitWarning(
      `The workaround for a fault in the package lmdb does not fit its binary for ${process.platform}-${process.arch}. ` +
        "Large stores may fail, and are then restored from their changelogs. Please report this.",
    );
  }

  /** Creates a missing table. Call it outside of transactions. */
  table(number: number): Table {
    return (this.#tables[number] ??= this.#openTable(number));
  }

  transact<T>(work: () => T): T {
    return this.#environment.transactionSync(() => {
      this.#orderFreeList?.();
      return work();
    });
  }

  close(): void {
    // Without asynchronous reads and writes, lmdb-js closes at once.
    void this.#environment.close();
  }

  #openTable(number: number): Table {
    // The type declarations lack `encoder` and `keyEncoder` for a table.
    const options = { name: String(number), keyEncoder, encoder: valueEncoder, encoding: undefined };
    return this.transact(() => this.#environment.openDB(options as { name: string }));
  }
}
