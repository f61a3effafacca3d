import type { DatabaseSync, SQLInputValue, StatementSync } from "node:sqlite";
import type { StoreKey } from "@moldau/topology";
import type { Bounds, Change } from "../stores/overlay-store";
import { checksumOf, tableNameOf } from "./file-format";

/** A row as it was read, before its checksum is compared. */
export type Row = [key: StoreKey, checksum?: unknown, value?: unknown];

export interface Scan {
  readonly from: StoreKey;
  readonly to: StoreKey | undefined;
  readonly reverse: boolean;
  readonly needsValues: boolean;
}

/** A statement for many rows positions its cursors and crosses into native code less often. */
const ROWS_IN_STATEMENT = 32;
/** SQLite sorts a blob after every text. */
const AFTER_KEYS = new Uint8Array(1);

/** The statements for one table of an open database. Each is prepared on first use, because a file may be open for only one call. */
export class SqliteTable {
  readonly #database: DatabaseSync;
  readonly #name: string;
  readonly #statements: Partial<Record<string | number, StatementSync>> = {};

  constructor(database: DatabaseSync, table: number) {
    this.#database = database;
    this.#name = tableNameOf(table);
  }

  get(key: StoreKey): [checksum: unknown, value: unknown] | undefined {
    const get = (this.#statements.get ??= this.#prepare(`SELECT checksum, value FROM ${this.#name} WHERE key = ?`));
    return get.get(key) as [unknown, unknown] | undefined;
  }

  scan({ from, to, reverse, needsValues }: Scan, limit: number): Row[] {
    // SQLite would prepare the statement again for each call if the limit were a bare parameter.
    const scan = (this.#statements[(reverse ? 2 : 0) + (needsValues ? 1 : 0)] ??= this.#prepare(
      `SELECT key${needsValues ? ", checksum, value" : ""} FROM ${this.#name} WHERE key >= ? AND key < ? ` +
        `ORDER BY key ${reverse ? "DESC" : "ASC"} LIMIT ? + 0`,
    ));
    return scan.all(from, to ?? AFTER_KEYS, limit) as unknown as Row[];
  }

  /** Reads the whole index of keys. */
  count(): number {
    return this.#number(`SELECT count(*) FROM ${this.#name}`);
  }

  /** Each key may occur once. Returns by how many entries the table has grown. */
  write(changes: readonly Change[]): number {
    let deleted = 0;
    for (const { 0: key, 1: value } of changes) {
      if (value) continue;
      const remove = (this.#statements.remove ??= this.#prepare(`DELETE FROM ${this.#name} WHERE key = ?`));
      deleted += remove.run(key).changes as number;
    }
    // A new row gets the next rowid, and an updated row keeps its own.
    const lastRowid = (): number => this.#number(`SELECT coalesce(max(rowid), 0) FROM ${this.#name}`);
    const before = lastRowid();
    this.#put(changes);
    return lastRowid() - before - deleted;
  }

  /** Deletes the first `countMax` entries of a range. Returns their number, and the key before which the range is now empty. */
  deleteFirst({ from, to }: Bounds, countMax: number): { count: number; to: StoreKey } {
    const range = `FROM ${this.#name} WHERE key >= ? AND key < ?`;
    const findEnd = (this.#statements.findEnd ??= this.#prepare(`SELECT key ${range} ORDER BY key LIMIT 1 OFFSET ?`));
    const end = (findEnd.get(from, to, countMax) as Row | undefined)?.[0] ?? to;
    const remove = (this.#statements.removeRange ??= this.#prepare(`DELETE ${range}`));
    return { count: remove.run(from, end).changes as number, to: end };
  }

  clear(): void {
    this.#database.exec(`DELETE FROM ${this.#name}`);
  }

  #put(changes: readonly Change[]): void {
    const parameters = new Array<SQLInputValue>(3 * ROWS_IN_STATEMENT);
    let length = 0;
    for (const { 0: key, 1: value } of changes) {
      if (!value) continue;
      parameters[length++] = key;
      parameters[length++] = checksumOf(key, value);
      parameters[length++] = value;
      if (length < parameters.length) continue;
      (this.#statements.putMany ??= this.#preparePut(ROWS_IN_STATEMENT)).run(...parameters);
      length = 0;
    }
    for (let start = 0; start < length; start += 3) {
      (this.#statements.putOne ??= this.#preparePut(1)).run(...parameters.slice(start, start + 3));
    }
  }

  /** With `OR FAIL`, SQLite keeps no copies of pages to undo a single statement. A failure ends the whole transaction anyway. */
  #preparePut(rows: number): StatementSync {
    return this.#prepare(
      `INSERT OR FAIL INTO ${this.#name} VALUES ${new Array<string>(rows).fill("(?, ?, ?)").join()} ` +
        "ON CONFLICT DO UPDATE SET checksum = excluded.checksum, value = excluded.value",
    );
  }

  #number(query: string): number {
    return ((this.#statements[query] ??= this.#prepare(query)).get() as unknown as [number])[0];
  }

  #prepare(statement: string): StatementSync {
    return this.#database.prepare(statement, { returnArrays: true });
  }
}
