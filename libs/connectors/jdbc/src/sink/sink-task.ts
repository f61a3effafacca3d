import { errorKindOf, type SinkRecord, type SinkTask } from "@moldau/connect";
import { Placeholder } from "@moldau/connectors-kit";
import { type Zone, zoneOf } from "@moldau/rows";
import { connect, type ConnectionContext } from "../database/connect";
import type { Database } from "../database/database";
import { type Change, changeOf } from "./changes";
import type { SinkSettings } from "./config";
import { type Statement, statementsOf } from "./statements";
import { TargetTable } from "./target-table";

const CACHED_TABLES_MAX = 10_000;

/** Writes each batch in one transaction, so a batch that fails leaves no rows behind. */
export class JdbcSinkTask implements SinkTask {
  readonly batchSizeMax: number;
  private readonly zone: Zone;
  private readonly placeholder: Placeholder;
  private database: Database | undefined;
  private readonly tables = new Map<string, TargetTable>();
  private readonly warnings = new Set<string>();

  constructor(
    private readonly context: ConnectionContext,
    private readonly settings: SinkSettings,
  ) {
    this.batchSizeMax = settings["batch.size"];
    this.placeholder = new Placeholder(settings["unavailable.value.placeholder"]);
    this.zone = zoneOf(settings["db.timezone"]);
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    const changes = this.changesByTable(records);
    if (changes.size === 0) return;
    if (this.tables.size > CACHED_TABLES_MAX) this.tables.clear();
    const database = (this.database ??= await connect(this.context, { writes: true }));
    try {
      const statements: Statement[][] = [];
      for (const [name, ofTable] of changes) statements.push(await this.prepare(database, name, ofTable));
      await database.execute("BEGIN");
      for (const { sql, unmatched } of statements.flat()) {
        if ((await database.execute(sql)) > 0) continue;
        if (unmatched?.warning) this.warnOnce(unmatched.warning);
        if (unmatched?.sql) await database.execute(unmatched.sql);
      }
      await database.execute("COMMIT");
    } catch (error) {
      // The cause may be a column that someone has changed.
      this.tables.clear();
      if (errorKindOf(error) === "data") await database.execute("ROLLBACK").catch(() => this.close());
      else this.close();
      throw error;
    }
  }

  close(): void {
    this.database?.close();
    this.database = undefined;
  }

  private changesByTable(records: readonly SinkRecord[]): Map<string, Change[]> {
    const changes = new Map<string, Change[]>();
    for (const record of records) {
      const change = changeOf(record, this.settings, this.placeholder);
      if (typeof change === "string") this.warnOnce(`Some records are skipped, because ${change}.`);
      else if (changes.has(change.table)) changes.get(change.table)!.push(change);
      else changes.set(change.table, [change]);
    }
    return changes;
  }

  private async prepare(database: Database, name: string, changes: readonly Change[]): Promise<Statement[]> {
    const table = this.tables.get(name) ?? new TargetTable(database, name, this.settings, this.context.log);
    this.tables.set(name, table);
    for (const change of changes) if (!table.fits(change)) await table.adapt(change);
    const field = changes.find((change) => change.presumedUnavailable)?.presumedUnavailable;
    if (field)
      this.warnOnce(
        `Some values of ${field} are not written to ${name}, because they equal unavailable.value.placeholder. If they are real values, choose another placeholder.`,
      );
    const write = changes.find(({ kind }) => kind === "write");
    if (write) this.warnOfLooseKeys(table, write);
    if (write && this.settings["insert.mode"] === "upsert") this.warnOfOtherIndexes(table, write);
    return table.exists
      ? statementsOf(changes, { database, table, mode: this.settings["insert.mode"], zone: this.zone })
      : [];
  }

  /** The keys of a MySQL table usually have the same collation as those of its copy. */
  private warnOfLooseKeys(table: TargetTable, change: Change): void {
    if (change.origin === "mysql" || change.origin === "mariadb") return;
    for (const { name, value, schema } of change.keys) {
      const collation = table.columnOf(name)?.looseCollation;
      if (!collation || typeof value !== "string" || schema?.name !== undefined) continue;
      this.warnOnce(
        `The key column ${name} of ${change.table} has the collation ${collation}, so keys that differ only in case or accents become one row. Give it a binary collation.`,
      );
    }
  }

  private warnOfOtherIndexes(table: TargetTable, { table: name, keys, others }: Change): void {
    const indexesOf = (field: { name: string }) => table.columnOf(field.name)?.upsertIndexes ?? [];
    const index = others.flatMap(indexesOf).find((each) => !keys.every((key) => indexesOf(key).includes(each)));
    if (index === undefined) return;
    this.warnOnce(
      `An upsert into ${name} also matches rows through the unique index ${index}, so a record can overwrite the row of another key. Make that index not unique.`,
    );
  }

  private warnOnce(message: string): void {
    if (!this.warnings.has(message)) this.context.log.warn(message);
    this.warnings.add(message);
  }
}
