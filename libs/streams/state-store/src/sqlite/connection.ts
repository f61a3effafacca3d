import type { DatabaseSync } from "node:sqlite";
import { APPLICATION_ID, definitionOf, PAGE_BYTES, tableNumberOf } from "./file-format";
import { loadSqlite } from "./load-sqlite";
import { SqliteTable } from "./sqlite-table";

/** A transaction that changes more pages writes them to the file early, so its memory is bounded. */
const CACHE_KIB = 2048;
/** SQLite lowers this to its own limit of 2 GiB, and uses ordinary reads for the rest of a file. */
const MAPPED_BYTES_MAX = 2 ** 31;
/** The journal is reused, which is cheaper than allocating its blocks again. After a larger transaction it is cut to this size. */
const JOURNAL_BYTES_MAX = 32 * 2 ** 20;

/** A state file while it is open. */
export class Connection {
  readonly #database: DatabaseSync;
  readonly #tables: (SqliteTable | undefined)[] = [];

  /** Without `isAtomic`, a failure or a crash during a transaction leaves a damaged file. */
  constructor(path: string, { isAtomic }: { isAtomic: boolean }) {
    // In its defensive mode, SQLite silently keeps the journal.
    this.#database = new (loadSqlite().DatabaseSync)(path, { defensive: isAtomic });
    try {
      // With an exclusive lock, a read makes no system call.
      this.#database.exec(`
        PRAGMA locking_mode = EXCLUSIVE;
        PRAGMA page_size = ${PAGE_BYTES};
        PRAGMA synchronous = OFF;
        PRAGMA journal_mode = ${isAtomic ? "DELETE" : "OFF"};
        PRAGMA journal_size_limit = ${JOURNAL_BYTES_MAX};
        PRAGMA cache_size = -${CACHE_KIB};
        PRAGMA mmap_size = ${MAPPED_BYTES_MAX};
        PRAGMA temp_store = MEMORY`);
      for (const { name } of this.#database.prepare("SELECT name FROM sqlite_schema WHERE type = 'table'").all()) {
        this.#add(tableNumberOf(name as string));
      }
    } catch (error) {
      this.close();
      throw error;
    }
  }

  /** Returns undefined if the table has never been written. */
  table(table: number): SqliteTable | undefined {
    return this.#tables[table];
  }

  /** `work` gets a function that returns a table, and creates a missing one. After an error, close the connection to roll back. */
  transact<T>(work: (tableOf: (table: number) => SqliteTable) => T): T {
    this.#database.exec("BEGIN");
    const result = work((table) => this.#tables[table] ?? this.#create(table));
    this.#database.exec("COMMIT");
    return result;
  }

  close(): void {
    this.#database.close();
  }

  #create(table: number): SqliteTable {
    this.#database.exec(`PRAGMA application_id = ${APPLICATION_ID}; ${definitionOf(table)}`);
    return this.#add(table);
  }

  #add(table: number): SqliteTable {
    return (this.#tables[table] = new SqliteTable(this.#database, table));
  }
}
