// The tables as information_schema describes them at present.
import { qualifiedName, type TableId } from "@moldau/connectors-change-capture";
import { type ForeignKey, parseForeignKeys } from "@moldau/connectors-kit";
import { type CatalogColumn, parseColumn } from "../columns/parse-column";
import type { TableDefinition } from "../columns/definition";
import type { Flavor } from "../config";
import type { Connection } from "./connection";
import { Errno, hasErrno, isRejection } from "./packets";
import { briefly, quoteTable } from "./sql";

export interface ListedTable extends TableId {
  readonly engine: string;
}

export interface Charset {
  readonly name: string;
  readonly bytesPerCharacterMax: number;
}

/** A table that a foreign key changes when `parent` changes. The rules are actions such as CASCADE or RESTRICT. */
export interface Dependent extends TableId {
  readonly parentNamespace: string;
  readonly parent: string;
  readonly onUpdate: string;
  readonly onDelete: string;
}

/** What the reader of the binlog needs from the server. */
export interface TableCatalog {
  /** Undefined if the table does not exist, or if the account has no privilege on it. */
  table(id: TableId): Promise<TableDefinition | undefined>;
  /** Returns the character sets, by the id of a collation. */
  charsets(): Promise<ReadonlyMap<number, Charset>>;
  foreignKeys(database: string): Promise<ForeignKey[]>;
  /** Unlike `foreignKeys`, this method returns no columns, but it takes only one query. */
  dependents(database: string): Promise<Dependent[]>;
}

export const SYSTEM_DATABASES: readonly string[] = ["mysql", "sys", "information_schema", "performance_schema"];
const OF_TABLE = "TABLE_SCHEMA = ? AND TABLE_NAME = ?";

export function isSystemDatabase(name: string): boolean {
  return SYSTEM_DATABASES.includes(name.toLowerCase());
}

/** The order in which a snapshot reads tables. Stored offsets depend on it. */
export function compareTables(a: TableId, b: TableId): number {
  const [left, right] = a.namespace === b.namespace ? [a.name, b.name] : [a.namespace, b.namespace];
  return left < right ? -1 : Number(left > right);
}

export class Catalog implements TableCatalog {
  private charsetsById: Map<number, Charset> | undefined;

  constructor(
    private readonly connection: Connection,
    private readonly flavor: Flavor,
  ) {}

  async tables(): Promise<ListedTable[]> {
    const tables = await this.connection.query<ListedTable>(
      `SELECT TABLE_SCHEMA AS namespace, TABLE_NAME AS name, ENGINE AS engine FROM information_schema.TABLES
       WHERE TABLE_TYPE IN ('BASE TABLE', 'SYSTEM VERSIONED') AND TABLE_SCHEMA NOT IN (?)`,
      [SYSTEM_DATABASES],
    );
    return tables.sort(compareTables);
  }

  async table({ namespace, name }: TableId): Promise<TableDefinition | undefined> {
    const select = <Row>(sql: string): Promise<Row[]> => this.connection.query<Row>(sql, [namespace, name]);
    const columns = await select<CatalogColumn & { key: string }>(
      `SELECT COLUMN_NAME AS name, COLUMN_TYPE AS type, IS_NULLABLE AS nullable, COLUMN_DEFAULT AS \`default\`,
         CHARACTER_SET_NAME AS charset, COLLATION_NAME AS collation, EXTRA AS extra, COLUMN_KEY AS \`key\`
       FROM information_schema.COLUMNS WHERE ${OF_TABLE} ORDER BY ORDINAL_POSITION`,
    );
    const [table] = await select<{ collation: string | null; engine: string; type: string }>(
      `SELECT TABLE_COLLATION AS collation, ENGINE AS engine, TABLE_TYPE AS type FROM information_schema.TABLES WHERE ${OF_TABLE}`,
    );
    if (table === undefined || columns.length === 0) return undefined;

    const indexes = new Map<string, string[]>([["PRIMARY", []]]);
    const parts = await select<{ id: string; name: string | null; isUnique: number; type: string }>(
      `SELECT INDEX_NAME AS id, COLUMN_NAME AS name, NON_UNIQUE = 0 AS isUnique, INDEX_TYPE AS type
       FROM information_schema.STATISTICS WHERE ${OF_TABLE} ORDER BY SEQ_IN_INDEX`,
    );
    const unique = parts.filter(({ isUnique }) => Number(isUnique) === 1);
    for (const part of unique) indexes.set(part.id, [...(indexes.get(part.id) ?? []), part.name ?? ""]);
    // MariaDB adds a hidden column for each unique hash index, which appears in the binlog.
    const hashes = new Set(
      unique.filter(({ type }) => type === "HASH" && table.engine !== "MEMORY").map(({ id }) => id),
    );
    // Without a primary key, the server marks the columns of the first unique index that allows no nulls.
    const marked = columns.filter(({ key }) => key === "PRI").map((column) => column.name);
    const isKey = (index: string[]) => index.length === marked.length && index.every((each) => marked.includes(each));
    return {
      namespace,
      name,
      columns: columns.map((column) => parseColumn(column, this.flavor)),
      primaryKey: [...indexes.values()].find(isKey) ?? marked,
      hiddenColumns: hashes.size,
      ...(table.type === "SYSTEM VERSIONED" && { isVersioned: true }),
      charset: table.collation?.split("_")[0],
    };
  }

  /**
   * A DDL statement is in the binlog before the catalog shows its effect, so this waits for a statement that is committing.
   * Unlike SELECT, SHOW CREATE TABLE waits for no other lock (MDL_SHARED_HIGH_PRIO), but it needs a privilege on the whole table.
   */
  async settledTable(id: TableId): Promise<TableDefinition | undefined> {
    for (const statement of [`SHOW CREATE TABLE ${quoteTable(id)}`, `SELECT 1 FROM ${quoteTable(id)} LIMIT 0`]) {
      try {
        await this.connection.query(statement);
        break;
      } catch (error) {
        if (!isRejection(error)) throw error;
      }
    }
    return this.table(id);
  }

  /**
   * Takes the table's metadata lock, so that its definition cannot change during the transaction. Returns false if a migration
   * or LOCK TABLES holds or awaits the table.
   */
  async holdTable(id: TableId): Promise<boolean> {
    const select = `SELECT 1 FROM ${quoteTable(id)} LIMIT 0`;
    try {
      await this.connection.query(
        this.flavor === "mysql" ? briefly(select) : `SET STATEMENT lock_wait_timeout = 0 FOR ${select}`,
      );
      return true;
    } catch (error) {
      if (hasErrno(error, Errno.lockWaitTimeout, Errno.queryTimeout, Errno.deadlock)) return false;
      throw error;
    }
  }

  /**
   * Whether a reader would have to wait. It is false for a table that is gone or may not be read, which the reader then
   * reports.
   */
  isLocked(id: TableId): Promise<boolean> {
    return this.holdTable(id).then(
      (isHeld) => !isHeld,
      (error: unknown) => (isRejection(error) ? false : Promise.reject(error as Error)),
    );
  }

  async createStatement(table: TableId): Promise<string> {
    const [row] = await this.connection.query(`SHOW CREATE TABLE ${quoteTable(table)}`);
    const statement = row?.["Create Table"];
    if (statement === undefined) throw new Error(`${qualifiedName(table)} is no longer a table.`);
    return statement;
  }

  /** MariaDB shows the actions in information_schema only to an account that may write the table. */
  async foreignKeys(namespace: string): Promise<ForeignKey[]> {
    const children = await this.connection.query<{ name: string }>(
      `SELECT DISTINCT TABLE_NAME AS name FROM information_schema.KEY_COLUMN_USAGE
       WHERE TABLE_SCHEMA = ? AND REFERENCED_TABLE_NAME IS NOT NULL`,
      [namespace],
    );
    const keys: ForeignKey[] = [];
    for (const { name } of children)
      keys.push(...parseForeignKeys(name, { statement: await this.createStatement({ namespace, name }) }));
    return keys;
  }

  dependents(namespace: string): Promise<Dependent[]> {
    return this.connection.query<Dependent>(
      `SELECT CONSTRAINT_SCHEMA AS namespace, TABLE_NAME AS name, UNIQUE_CONSTRAINT_SCHEMA AS parentNamespace,
         REFERENCED_TABLE_NAME AS parent, UPDATE_RULE AS onUpdate, DELETE_RULE AS onDelete
       FROM information_schema.REFERENTIAL_CONSTRAINTS
       WHERE CONSTRAINT_SCHEMA = ? AND CONCAT(UPDATE_RULE, DELETE_RULE) RLIKE 'CASCADE|SET'`,
      [namespace],
    );
  }

  async charsets(): Promise<ReadonlyMap<number, Charset>> {
    if (this.charsetsById) return this.charsetsById;
    // From MariaDB 10.10, only the second table has the ids of the UCA 14 collations.
    const tables = ["COLLATIONS", ...(this.flavor === "mariadb" ? ["COLLATION_CHARACTER_SET_APPLICABILITY"] : [])];
    const charsets = new Map<number, Charset>();
    for (const table of tables) {
      const rows = await this.connection.query<{ ID?: number | null; CHARACTER_SET_NAME: string; MAXLEN: number }>(
        `SELECT c.*, s.MAXLEN FROM information_schema.${table} c
         JOIN information_schema.CHARACTER_SETS s USING (CHARACTER_SET_NAME)`,
      );
      for (const { ID, CHARACTER_SET_NAME, MAXLEN } of rows) {
        if (ID) charsets.set(Number(ID), { name: CHARACTER_SET_NAME, bytesPerCharacterMax: Number(MAXLEN) });
      }
    }
    return (this.charsetsById = charsets);
  }
}
