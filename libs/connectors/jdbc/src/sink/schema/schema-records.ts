// A schema record stores what a copy knows of the columns of one source table. The copy needs that to distinguish a migration
// from a type that a user has chosen. A record has these phases:
//
//   current → current              the columns are altered at once
//   current → outdated             they cannot be altered now, and the sink goes on with the former types
//   current, outdated → suspended  the former types cannot hold the new values, so the sink leaves the table's writes out
//   outdated, suspended → current  the worker has altered or rebuilt the table
//   suspended → outdated           the worker can do neither
//
// The records are rows of the list of copied tables, under a name that no connector has. A table of their own would need a
// permission that the accounts of existing copies may lack.
import { COPIES_TABLE } from "@moldau/connectors-kit";
import type { Database, Lock, TableName } from "../../database/database";
import { digestOf } from "./definitions";

interface KnownColumn {
  readonly name: string;
  /** The signature of the field's schema. */
  readonly signature: string;
  /** The type that the column would have had in a new copy. */
  readonly type: string;
}

export interface SchemaRecord {
  /** The latest definition that has arrived. */
  readonly definition: string;
  /** The source's columns that the table has followed. They include dropped columns. */
  readonly columns: readonly KnownColumn[];
  readonly phase: "current" | "outdated" | "suspended";
  /** Values were converted, or writes left out, since the last comparison with the source. */
  readonly needsComparison: boolean;
  /** A later definition, for which the values in the copy's own columns have been saved. */
  readonly savedFor?: string;
}

/** Where rows have been saved for which no incident is stored yet. */
export interface SavedNote {
  readonly hasRemovedRows?: boolean;
  /** The tables in which swaps may have saved rows. A swap may have ended without creating its table. */
  readonly tables?: readonly TableName[];
}

const OWNER_CHARACTERS_MAX = 240;

/** Call the methods outside a transaction. */
export class SchemaRecords {
  private readonly owner: string;
  private readonly noteOwner: string;

  constructor(
    private readonly database: Database,
    readonly connectorName: string,
  ) {
    this.owner = this.text(`${connectorName.slice(0, OWNER_CHARACTERS_MAX)}\tcolumns`);
    this.noteOwner = this.text(`${connectorName.slice(0, OWNER_CHARACTERS_MAX)}\tsaved`);
  }

  read(source: string): Promise<SchemaRecord | undefined> {
    return this.select(this.owner, source);
  }

  write(source: string, record: SchemaRecord): Promise<void> {
    return this.store(this.owner, source, record);
  }

  async readNote(source: string): Promise<SavedNote> {
    return (await this.select<SavedNote>(this.noteOwner, source)) ?? {};
  }

  writeNote(source: string, note: SavedNote): Promise<void> {
    return this.store(this.noteOwner, source, note);
  }

  /** A row that a user has overwritten counts as absent. */
  private async select<T>(owner: string, source: string): Promise<T | undefined> {
    const [row] = await this.database.rows(
      `SELECT writer FROM ${COPIES_TABLE} WHERE connector = ${owner} AND source_table = ${this.text(source)} AND writer LIKE '{%}'`,
    );
    return row && (JSON.parse(String(row[0])) as T);
  }

  private async store(owner: string, source: string, record: object): Promise<void> {
    await this.database.execute(
      `INSERT INTO ${COPIES_TABLE} (connector, source_table, target_table, is_own, writer, pending)
        VALUES (${owner}, ${this.text(source)}, '', 0, ${this.text(JSON.stringify(record))}, '')
        ${this.database.onConflict(["connector", "source_table"], ["writer"])}`,
    );
  }

  /**
   * Runs `work` under a lock for the source table, so that only one task or the worker changes a table and its record at a
   * time.
   */
  async inTurn<T>(source: string, work: () => Promise<T>): Promise<T> {
    const lock = await takeLock(this.database, `${this.owner} ${source}`, { waits: true });
    try {
      return await work();
    } finally {
      await lock?.release();
    }
  }

  private text(value: string): string {
    return this.database.literal(value, { kind: "string" });
  }
}

/** Returns undefined if another session holds the lock. */
export function takeLock(database: Database, name: string, options: { waits: boolean }): Promise<Lock | undefined> {
  return database.lock(digestOf(`${database.name} ${name}`), options);
}
