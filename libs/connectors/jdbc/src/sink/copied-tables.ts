// A copy is a sink that keeps tables equal to those of a source database. This is the list of its tables, which it keeps in the
// target. The column `writer` has the cluster's id and the start of its term, the period since it last took the connector over.
// A table is pending from the moment at which it may differ from
// its topic until a repair has compared it with the source:
//
//   in sync → pending    the connector has moved to another cluster, whose topics may lack changes that the target has
//   in sync → pending    the sink has left changes out, or a user has requested a repair
//   pending → in sync    a repair has ended, and the sink has left nothing out since its last comparison began
import { randomUUID } from "node:crypto";
import { type Context, errorKindOf, type WritingCluster } from "@moldau/connect";
import { COPIES_TABLE } from "@moldau/connectors-kit";
import { type ColumnType, type Database, displayName, quoteTable } from "../database/database";
import type { TargetTable } from "./target-table";

const TEXT: ColumnType = { kind: "string" };

export interface CopiedTable {
  /** The table's name as the capture names it. */
  readonly source: string;
  /** Qualified and quoted. */
  readonly target: string;
  /**
   * The table had no rows of other writers when this copy examined it. A copy with the same name on an unrelated cluster counts
   * as another writer.
   */
  readonly isOwn: boolean;
  readonly isPending: boolean;
  /** Another cluster, or this one in an earlier term, made the table's last repair or wrote its first row. */
  readonly isTakenOver: boolean;
  /** A random token that is replaced whenever the sink leaves changes out. It is empty after a repair. */
  readonly token: string;
}

interface Owner extends Readonly<Record<"connectorName" | "namespace" | "writer", string>> {
  /** The ids of this cluster, and of those from which it has taken the copy over. */
  readonly clusters: readonly string[];
}

/**
 * Marks the connector's tables as not its own. A sink without offsets may be a new copy with the same name, and the tables may
 * have had other writers in between.
 */
export async function disownTables(database: Database, connectorName: string): Promise<void> {
  if ((await database.describe({ name: COPIES_TABLE })).length === 0) return;
  await database.execute(
    `UPDATE ${COPIES_TABLE} SET is_own = 0 WHERE connector = ${database.literal(connectorName, TEXT)}`,
  );
}

/**
 * Returns another copy or source table whose rows are in the table. In PostgreSQL, that includes its partitions. The asking
 * sink need not be listed itself, as when its source's table has never had a row.
 */
export async function otherWriterOf(
  { database, name: { namespace, name } }: TargetTable,
  own: Readonly<Record<"connector" | "source", string>>,
): Promise<typeof own | undefined> {
  if ((await database.describe({ name: COPIES_TABLE })).length === 0) return undefined;
  const text = (value: string): string => database.literal(value, TEXT);
  const target = text(quoteTable(database, { namespace: namespace ?? (await defaultNamespaceOf(database)), name }));
  const isSame =
    database.dialect === "mysql"
      ? `target_table = ${target}`
      : `target_table IN (
          WITH RECURSIVE down (id) AS (
            SELECT to_regclass(${target})::oid UNION SELECT inhrelid FROM down JOIN pg_inherits ON inhparent = id
          ) SELECT '"' || replace(nspname, '"', '""') || '"."' || replace(relname, '"', '""') || '"'
          FROM down JOIN pg_class c ON c.oid = id JOIN pg_namespace n ON n.oid = relnamespace)`;
  const [row] = await database.rows(
    `SELECT connector, source_table FROM ${COPIES_TABLE} WHERE ${isSame}
      AND NOT (connector = ${text(own.connector)} AND source_table = ${text(own.source)}) LIMIT 1`,
  );
  return row && { connector: String(row[0]), source: String(row[1]) };
}

async function defaultNamespaceOf(database: Database): Promise<string> {
  return String(database.dialect === "mysql" ? database.name : (await database.rows("SELECT current_schema()"))[0]![0]);
}

export class CopiedTables {
  /** Returns undefined if the account cannot create or update the list. Call it outside a transaction. */
  static async open(
    database: Database,
    { connectorName, log }: Pick<Context<unknown>, "connectorName" | "log">,
    cluster: WritingCluster | undefined,
  ): Promise<CopiedTables | undefined> {
    const [key, text] = [database.typeName(TEXT, [TEXT, TEXT]), database.typeName(TEXT)];
    const create = `CREATE TABLE IF NOT EXISTS ${COPIES_TABLE} (connector ${key}, source_table ${key}, target_table ${key}, is_own smallint, writer ${text}, pending ${text}, PRIMARY KEY (connector, source_table))`;
    const exists = async () => (await database.describe({ name: COPIES_TABLE })).length > 0;
    try {
      if (!(await exists()))
        // Another task may create it at the same time.
        await database.execute(create).catch(async (error: unknown) => {
          if (!(await exists())) throw error;
        });
      await database.execute(`UPDATE ${COPIES_TABLE} SET pending = pending WHERE 1 = 0`);
    } catch (error) {
      if (errorKindOf(error) !== "config") throw error;
      log.warn(
        `The copy cannot repair itself after a failover or a rejected row, until you run ${create}, let the connector's account write to that table, and restart the connector. ${(error as Error).message}`,
      );
      return undefined;
    }
    return new CopiedTables(database, {
      connectorName,
      namespace: await defaultNamespaceOf(database),
      writer: cluster ? `${cluster.clusterId} ${cluster.sinceMs}` : "",
      clusters: cluster ? [cluster.clusterId, ...cluster.replaces] : [""],
    });
  }

  private readonly listed = new Set<string>();

  private constructor(
    private readonly database: Database,
    private readonly own: Owner,
  ) {}

  /** Call it outside a transaction, before the table is written. */
  async add(source: string, table: TargetTable): Promise<void> {
    if (this.listed.has(source)) return;
    const { database, own } = this;
    const [known, target] = [await this.find(source), this.nameOf(table)];
    if (known?.target !== target || !known.isOwn) {
      if (!table.exists) await table.describe();
      const isEmpty = !table.exists || (await database.execute(`SELECT 1 FROM ${table.quoted} LIMIT 1`)) === 0;
      const names = [own.connectorName, source, target].map((each) => this.text(each));
      await database.execute(
        `INSERT INTO ${COPIES_TABLE} VALUES (${names.join(", ")}, ${Number(isEmpty)}, ${this.text(own.writer)}, '') ${database.onConflict(["connector", "source_table"], ["target_table", "is_own"])}`,
      );
    }
    this.listed.add(source);
  }

  async find(source: string): Promise<CopiedTable | undefined> {
    return (await this.select(`source_table = ${this.text(source)}`))[0];
  }

  pending(): Promise<CopiedTable[]> {
    return this.select(`(pending <> '' OR writer <> ${this.text(this.own.writer)})`);
  }

  /** The entries of the source tables that are written to this one. */
  of(table: TargetTable): Promise<CopiedTable[]> {
    return this.select(`target_table = ${this.text(this.nameOf(table))}`);
  }

  async markPending({ source }: CopiedTable): Promise<void> {
    await this.database.execute(`UPDATE ${COPIES_TABLE} SET pending = '${randomUUID()}' ${this.where(source)}`);
  }

  /** Marks the table as in sync. Returns false instead if changes have been left out since the entry was read. */
  async markRepaired({ source, token, isOwn }: CopiedTable, { hasExtraRows }: { hasExtraRows: boolean }) {
    const values = `pending = '', writer = ${this.text(this.own.writer)}, is_own = ${Number(isOwn || !hasExtraRows)}`;
    const sql = `UPDATE ${COPIES_TABLE} SET ${values} ${this.where(source)} AND pending = ${this.text(token)}`;
    return (await this.database.execute(sql)) > 0;
  }

  private async select(condition: string): Promise<CopiedTable[]> {
    const rows = await this.database.rows(
      `SELECT source_table, target_table, is_own, writer, pending FROM ${COPIES_TABLE} WHERE connector = ${this.text(this.own.connectorName)} AND ${condition}`,
    );
    return rows.map((row) => {
      const [source, target, flag, writer, token] = row.map(String) as [string, string, string, string, string];
      const isOwn = flag === "1" && this.own.clusters.includes(writer.split(" ")[0]!);
      const isTakenOver = writer !== this.own.writer;
      return { source, target, isOwn, isPending: token !== "" || isTakenOver, isTakenOver, token };
    });
  }

  private where(source: string): string {
    return `WHERE connector = ${this.text(this.own.connectorName)} AND source_table = ${this.text(source)}`;
  }

  private nameOf({ name: { namespace = this.own.namespace, name }, hasValidName }: TargetTable): string {
    return hasValidName ? quoteTable(this.database, { namespace, name }) : displayName({ namespace, name });
  }

  private text(value: string): string {
    return this.database.literal(value, TEXT);
  }
}
