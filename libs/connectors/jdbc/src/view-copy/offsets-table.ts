// The target's record of its views: for each table, the connector that owns it, its offset, and its state. The offsets change in the
// transaction that changes the rows, so each change is applied exactly once.
import { ConfigError } from "@moldau/connect";
import { isViewTableSql, VIEW_OFFSETS_TABLE } from "@moldau/connectors-kit";
import type { CommittedView, ViewColumn, ViewPosition } from "@moldau/extensions";
import { type Database, quoteTable } from "../database/database";
import { STATUS_VIEW, type ViewCopyContext } from "./config";

/** What the target has of one view. */
export interface StoredView {
  /** Undefined if the table must be loaded. */
  readonly position: ViewPosition | undefined;
  /** The columns that the connector has created. */
  readonly columns: readonly ViewColumn[];
  readonly exists: boolean;
  /** The table has the index for its key, and all of `columns`. */
  readonly isIntact: boolean;
}

/**
 * The table has one row for each copied SQL view. `writer` is a random id of the task that has claimed the row, which fences
 * earlier tasks. `log` identifies the view's topic, and `next_offset` is the position in it.
 */
export class OffsetsTable {
  private readonly quoted: string;
  private readonly schema: string;
  private readonly connector: string;
  private readonly names: string;

  constructor(
    private readonly database: Database,
    private readonly context: Pick<ViewCopyContext, "config" | "connectorName">,
  ) {
    const { schema, views } = context.config;
    this.quoted = quoteTable(database, { namespace: schema, name: VIEW_OFFSETS_TABLE });
    this.schema = this.text(schema);
    this.connector = this.text(context.connectorName);
    this.names = views.map((name) => this.text(name)).join(", ");
  }

  /**
   * Checks that the connector may use the tables, and changes nothing.
   * @throws ConfigError if a table belongs to an application or to another connector, or cannot be created
   */
  async checkOwnership(): Promise<void> {
    const { database, schema, names } = this;
    const remedy = "Drop it, or choose another schema.";
    const where = this.context.config.schema;
    const hasOffsets = await this.exists();
    const isListed = hasOffsets ? `relname IN (SELECT table_name FROM ${this.quoted} WHERE columns <> '[]')` : "false";
    const [foreign] = await database.rows(`
      SELECT relname FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
      WHERE nspname = ${schema} AND relname IN (${names}) AND NOT (${isViewTableSql("c.oid")} OR ${isListed})`);
    if (foreign)
      throw new ConfigError(`${where}.${String(foreign[0])} exists, and is not the copy of a view. ${remedy}`, {
        key: "schema",
      });
    const [[mayCreate]] = (await database.rows(`
      SELECT coalesce((SELECT has_schema_privilege(oid, 'CREATE') FROM pg_namespace WHERE nspname = ${schema}),
        has_database_privilege(current_database(), 'CREATE'))`)) as [[string]];
    if (mayCreate !== "t")
      throw new ConfigError(
        `The account may not create tables in the schema ${where}. Create that schema, and grant USAGE and CREATE on it.`,
        { key: "connection.user" },
      );
    if (!hasOffsets) return;
    const [taken] = await database.rows(`
      SELECT table_name, connector FROM ${this.quoted}
      WHERE table_name IN (${names}) AND connector <> ${this.connector} AND state <> 'removed'`);
    if (taken)
      throw new ConfigError(
        `${where}.${String(taken[0])} is written by the connector ${String(taken[1])}. Choose another schema or, if that connector is gone, delete its rows from ${where}.${VIEW_OFFSETS_TABLE}.`,
        { key: "schema" },
      );
  }

  /** Makes `writer` the only task that can write the tables, and releases the tables of the views that are no longer listed. */
  async claim(writer: string): Promise<void> {
    const { database, quoted, connector } = this;
    await database.execute(`BEGIN; SELECT pg_advisory_xact_lock(hashtext(${this.text(quoted)}))`);
    await this.checkOwnership();
    if (!(await this.exists())) await this.create();
    await database.execute(`
      INSERT INTO ${quoted} (table_name, connector, writer)
      SELECT name, ${connector}, ${this.text(writer)} FROM unnest(ARRAY[${this.names}]) name
      ON CONFLICT (table_name) DO UPDATE SET connector = EXCLUDED.connector, writer = EXCLUDED.writer`);
    await this.release(`table_name NOT IN (${this.names})`);
    await database.execute("COMMIT");
  }

  /** The tables stay, and are loaded again if a connector takes them. */
  async releaseAll(): Promise<void> {
    if (await this.exists()) await this.release("true");
  }

  /**
   * Locks the stored views, and returns them in the order of `views`. It waits for the transaction of a lost connection.
   * @throws Error if another task has claimed a table
   */
  async lock(writer: string): Promise<StoredView[]> {
    const rows = await this.database.rows(`
      SELECT table_name, log, next_offset, columns, t IS NOT NULL, ${isViewTableSql("t")} AND NOT EXISTS (
        SELECT c->>'name' FROM jsonb_array_elements(columns) c EXCEPT SELECT attname::text FROM pg_attribute WHERE attrelid = t
      )
      FROM ${this.quoted} o, to_regclass(format('%I.%I', ${this.schema}, table_name)) t
      WHERE writer = ${this.text(writer)} FOR UPDATE OF o`);
    return this.context.config.views.map((name) => {
      const [, log, offset, columns, exists, isIntact] = rows.find(([table]) => table === name) ?? [];
      if (typeof columns !== "string") throw new Error(`Another task has taken the table ${name} over.`);
      const isUsable = typeof log === "string" && isIntact === "t";
      return {
        position: isUsable ? { log, offset: Number(offset) } : undefined,
        columns: JSON.parse(columns) as ViewColumn[],
        exists: exists === "t",
        isIntact: isIntact === "t",
      };
    });
  }

  /** Stores the offsets of a commit. `ageMs` is the time since it was last known to be the latest commit of the views. */
  async record(views: readonly CommittedView[], ageMs: number): Promise<void> {
    const rows = views.map(({ name, end, columns, warning }) => ({ name, ...end, columns, warning }));
    await this.database.execute(`
      UPDATE ${this.quoted} SET log = v.log, next_offset = v.offset, columns = v.columns, problem = v.warning,
        state = CASE WHEN v.warning IS NULL THEN 'current' ELSE 'outdated' END,
        current_at = clock_timestamp() - interval '${Math.round(ageMs)} ms'
      FROM jsonb_to_recordset(${this.text(JSON.stringify(rows))})
        AS v (name text, log text, "offset" bigint, columns jsonb, warning text)
      WHERE table_name = v.name`);
  }

  async noteWaiting(writer: string, problem: string): Promise<void> {
    const text = this.text(problem.replaceAll("\0", ""));
    await this.database.execute(`
      UPDATE ${this.quoted} SET state = 'waiting', problem = ${text}
      WHERE writer = ${this.text(writer)} AND (state <> 'waiting' OR problem IS DISTINCT FROM ${text})`);
  }

  private async release(condition: string): Promise<void> {
    await this.database.execute(`
      UPDATE ${this.quoted} SET state = 'removed', problem = NULL, writer = NULL, log = NULL, next_offset = NULL
      WHERE connector = ${this.connector} AND ${condition}`);
  }

  private async exists(): Promise<boolean> {
    const sql = `SELECT FROM pg_tables WHERE schemaname = ${this.schema} AND tablename = '${VIEW_OFFSETS_TABLE}'`;
    return (await this.database.execute(sql)) > 0;
  }

  private async create(): Promise<void> {
    const { database, quoted } = this;
    const { schema } = this.context.config;
    // CREATE SCHEMA IF NOT EXISTS would need a permission even if the schema exists.
    if ((await database.execute(`SELECT FROM pg_namespace WHERE nspname = ${this.schema}`)) === 0)
      await database.execute(`CREATE SCHEMA ${database.quote(schema)}`);
    await database.execute(`
      CREATE TABLE ${quoted} (
        table_name text PRIMARY KEY, connector text NOT NULL, writer text, log text, next_offset bigint,
        columns jsonb NOT NULL DEFAULT '[]', state text NOT NULL DEFAULT 'waiting',
        problem text DEFAULT 'The table has not been loaded yet.', current_at timestamptz
      )`);
    await database.execute(`
      CREATE OR REPLACE VIEW ${quoteTable(database, { namespace: schema, name: STATUS_VIEW })} AS
      SELECT table_name, connector, state, clock_timestamp() - current_at AS lag, current_at, problem FROM ${quoted}`);
  }

  private text(value: string): string {
    return this.database.literal(value, { kind: "string" });
  }
}
