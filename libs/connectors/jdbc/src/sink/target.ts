// The sink's connection, and what it knows of the database's tables.
import { errorKindOf, type FeedContext, type Log } from "@moldau/connect";
import type { ForeignKey } from "@moldau/connectors-kit";
import { connect, type ConnectionContext } from "../database/connect";
import { type Database, displayName } from "../database/database";
import type { SinkSettings } from "./config";
import { CopiedTables } from "./copied-tables";
import { Fence } from "./fence";
import { SchemaFollower } from "./schema/schema-follower";
import { SchemaRecords } from "./schema/schema-records";
import { evolves, TargetTable } from "./target-table";

const CACHED_TABLES_MAX = 10_000;
/** A column that someone narrows, or a new foreign key, causes no error by which the sink would notice it. */
const DEFINITIONS_MS = 30_000;

/** Connects for writing. `log` gets the messages about tables. */
export async function openTarget(
  context: FeedContext<ConnectionContext["config"]>,
  settings: SinkSettings,
  log: Log,
): Promise<Target> {
  const target = new Target(await connect(context, { writes: true }), settings, log);
  const { database } = target;
  const fences = settings["fencing.enabled"] ?? settings["constraint.handling.mode"] === "source";
  const listsTables = Boolean(settings["source.connector"]);
  try {
    // It is undefined for a cluster that cannot have a standby.
    const cluster = fences || listsTables ? await context.writingCluster?.() : undefined;
    if (fences && cluster) target.fence = await Fence.open(database, context, cluster);
    if (listsTables) target.copied = await CopiedTables.open(database, { ...context, log }, cluster);
    if (target.copied && evolves(settings) && !settings["coercion.enabled"])
      target.schemas = new SchemaFollower(new SchemaRecords(database, context.connectorName), log, () =>
        target.fence?.check(),
      );
    return target;
  } catch (error) {
    database.close();
    throw error;
  }
}

/** A connection to the sink's database, with a cache of its tables and foreign keys. */
export class Target {
  /** Stops the writes after another cluster has taken the connector over. Undefined without fencing. */
  fence: Fence | undefined;
  /** The list of tables that repairs work from. It and `schemas` exist only for a sink with `source.connector`. */
  copied: CopiedTables | undefined;
  /** Applies the source's migrations to the tables. */
  schemas: SchemaFollower | undefined;
  private readonly tables = new Map<string, TargetTable>();
  private readonly keys = new Map<string | undefined, readonly ForeignKey[]>();
  private readMs = performance.now();
  private mayIgnoreKeys: boolean | undefined;

  constructor(
    readonly database: Database,
    private readonly settings: SinkSettings,
    private readonly log: Log,
  ) {}

  table(name: string): TargetTable {
    if (!this.tables.has(name)) this.tables.set(name, new TargetTable(this.database, name, this.settings, this.log));
    return this.tables.get(name)!;
  }

  async describedTable(name: string): Promise<TargetTable> {
    const table = this.table(name);
    if (!table.exists) await table.describe();
    return table;
  }

  /** Returns the foreign keys with actions in the table's namespace. They refer to that table as `formattedName`. */
  async foreignKeys(formattedName: string): Promise<ForeignKey[]> {
    const { namespace, name: own } = this.table(formattedName).name;
    if (!this.keys.has(namespace))
      this.keys.set(
        namespace,
        (await this.database.foreignKeys(namespace)).filter((key) => key.onDelete ?? key.onUpdate),
      );
    const nameOf = (name: string): string => (name === own ? formattedName : displayName({ namespace, name }));
    return this.keys.get(namespace)!.map((key) => ({ ...key, table: nameOf(key.table), parent: nameOf(key.parent) }));
  }

  /** Whether the account may turn the checks of foreign keys off. Call it outside a transaction. */
  async mayIgnoreForeignKeys(): Promise<boolean> {
    if (this.mayIgnoreKeys !== undefined) return this.mayIgnoreKeys;
    try {
      for (const isOn of [false, true]) await this.database.checkForeignKeys(isOn);
      return (this.mayIgnoreKeys = true);
    } catch (error) {
      if (errorKindOf(error) !== "config") throw error;
      return (this.mayIgnoreKeys = false);
    }
  }

  /** For MySQL, the connection remembers the choice, and a rollback does not undo it. */
  async restoreChecks(): Promise<void> {
    if (this.mayIgnoreKeys) await this.database.checkForeignKeys(true);
  }

  forgetIfOld(): void {
    if (this.tables.size > CACHED_TABLES_MAX || performance.now() - this.readMs > DEFINITIONS_MS) this.forget();
  }

  forget(): void {
    this.tables.clear();
    this.keys.clear();
    this.schemas?.forget();
    this.readMs = performance.now();
  }
}
