/**
 * Writes the changes of one batch in one transaction, after their tables have been adapted to them. The batch is split at each
 * change that triggers a cascade of a foreign key, which the sink performs itself. With `isolatesConflicts`, a batch that
 * violates a unique index is halved until the row at fault is found. That row *waits* in memory until a later change frees its
 * value.
 */
import { addTo } from "@moldau/base";
import { ConstraintError } from "../database/database";
import { load } from "./bulk-load";
import type { Change } from "./changes";
import type { SinkSettings } from "./config";
import { cascade } from "./constraints/cascades";
import type { Cascade } from "./constraints/foreign-keys";
import { Outlook } from "./constraints/outlook";
import type { WaitingRows } from "./constraints/waiting-rows";
import { type Statement, statementsOf } from "./statements";
import type { Target } from "./target";
import type { TargetTable } from "./target-table";

export interface TransactionOptions {
  readonly target: Target;
  readonly mode: SinkSettings["insert.mode"];
  /** The rows come from a database that has checked their constraints. */
  readonly isCopy: boolean;
  /** The tables that are written without the checks and actions of foreign keys. */
  readonly unchecked: ReadonlySet<string>;
  readonly cascades: ReadonlyMap<Change, Cascade>;
  readonly waiting: WaitingRows;
  /** Whether a row that violates a unique index waits. That takes savepoints, so the first attempt does without. */
  readonly isolatesConflicts: boolean;
  readonly retriesWaiting: boolean;
  /** Changes that are known to follow. */
  readonly later: readonly Change[];
  /** Set for the rows of a repair, which belong to one table. It is called before the commit, while the rows are locked. */
  readonly mayCommit?: (() => Promise<boolean>) | undefined;
  onUnmatched(this: void, problem: NonNullable<Statement["unmatched"]>["problem"], table: string): void;
  /** These changes of one table include the cause of the error that ends the transaction. */
  onFailure(this: void, changes: readonly Change[]): void;
}

export class Transaction {
  private isChecking = true;

  constructor(private readonly options: TransactionOptions) {}

  /** The caller rolls back after an error. */
  async run(changes: readonly Change[], progressSql: string | undefined): Promise<void> {
    const { target, cascades, waiting, retriesWaiting, mayCommit } = this.options;
    await target.database.execute("BEGIN");
    if (mayCommit) await lockForRepair(target.table(changes[0]!.table));
    const outlook = new Outlook(cascades.size > 0 ? [...changes, ...this.options.later] : []);
    let start = 0;
    for (const [index, change] of changes.entries()) {
      const action = cascades.get(change);
      if (action === undefined) continue;
      await this.writeAll(changes.slice(start, index));
      start = index;
      await this.useChecksOf(change.table);
      await cascade(action.edit, {
        target,
        keys: action.keys,
        waiting,
        survivors: (reference, parent) => outlook.survivors(index, reference, parent),
      }).catch((error: unknown) => {
        this.options.onFailure([change]);
        throw error;
      });
    }
    await this.writeAll(changes.slice(start));
    if (retriesWaiting) for (const rows of byTable(waiting.changes)) await this.retry(rows);
    // Progress is not stored while rows wait, or a later task would treat them as written.
    if (progressSql && waiting.size === 0) await target.database.execute(progressSql);
    if (!this.isChecking) await target.database.checkForeignKeys(true);
    await commit(target, mayCommit);
  }

  /** The changes of a table share statements, unless foreign keys make the order among tables matter. */
  private async writeAll(changes: readonly Change[]): Promise<void> {
    const tables = byTable(changes);
    const needsOrder = tables.some(([first]) => this.isBound(first!.table));
    for (const run of needsOrder ? runsOf(changes) : tables) {
      await this.useChecksOf(run[0]!.table);
      await (this.options.isolatesConflicts ? this.writeIsolating(run) : this.write(run)).catch((error: unknown) => {
        this.options.onFailure(run);
        throw error;
      });
    }
  }

  /** Whether the database checks the table's foreign keys during this transaction. */
  private isBound(name: string): boolean {
    return this.options.target.table(name).ties.hasForeignKeys && !this.options.unchecked.has(name);
  }

  private async useChecksOf(table: string): Promise<void> {
    const { target, unchecked } = this.options;
    const needsChecks = !unchecked.has(table);
    if (this.isChecking === needsChecks) return;
    this.isChecking = needsChecks;
    await target.database.checkForeignKeys(needsChecks);
  }

  private async write(changes: readonly Change[]): Promise<void> {
    const { target, mode, isCopy, waiting, onUnmatched } = this.options;
    const name = changes[0]!.table;
    const [{ database }, table] = [target, target.table(name)];
    if (!table.exists) return;
    const completed = changes.map((change) => waiting.complete(change));
    const options = { table, mode, isCopy };
    // The search for the rows that violate a unique index expects failures.
    const isLoaded = !this.options.isolatesConflicts && (await load(completed, options));
    for (const { sql, unmatched, check } of isLoaded ? [] : statementsOf(completed, options)) {
      const count = await database.execute(sql);
      if (check && (await database.execute(check.sql)) < check.rows)
        throw new ConstraintError(`Another row of ${name} has the same value in a unique index.`, {
          constraint: "unique",
        });
      if (count > 0 || !unmatched) continue;
      if (unmatched.sql) await database.execute(unmatched.sql);
      onUnmatched(unmatched.problem, name);
    }
    for (const change of changes) waiting.supersede(change);
  }

  private async writeIsolating(changes: readonly Change[]): Promise<void> {
    const { waiting } = this.options;
    const conflict = await this.conflictOf(changes);
    if (conflict === undefined) return;
    if (changes.length === 1) return waiting.add(waiting.complete(changes[0]!), conflict.message);
    await this.writeIsolating(changes.slice(0, changes.length >> 1));
    await this.writeIsolating(changes.slice(changes.length >> 1));
  }

  /** Writes all changes. If one violates a unique index, it writes none and returns that error. */
  private async conflictOf(changes: readonly Change[]): Promise<Error | undefined> {
    const { database } = this.options.target;
    await database.execute("SAVEPOINT attempt");
    const conflict = await this.write(changes).catch(async (error: unknown) => {
      if (!ConstraintError.is(error, "unique")) throw error;
      await database.execute("ROLLBACK TO SAVEPOINT attempt");
      return error;
    });
    await database.execute("RELEASE SAVEPOINT attempt");
    return conflict ?? undefined;
  }

  private async retry(rows: readonly Change[]): Promise<void> {
    const { table } = rows[0]!;
    await this.useChecksOf(table);
    await this.writeIsolating(rows);
    // Rows that have exchanged values wait for each other, until their old versions are gone.
    const rest = this.options.waiting.changes.filter((change) => change.table === table && !change.partial);
    if (rest.length < 2 || this.isBound(table)) return;
    await this.conflictOf([...rest.map((change): Change => ({ ...change, kind: "delete" })), ...rest]);
  }
}

/** In PostgreSQL, the sink's DELETE would not wait for a row that the repair has inserted, and so would miss it. */
export async function lockForRepair({ database, quoted }: TargetTable): Promise<void> {
  if (database.dialect !== "postgresql") return;
  // The wait is limited, because all later writers queue behind this lock while it waits for a long transaction.
  await database.execute("SET LOCAL lock_timeout = '30s'");
  await database.execute(`LOCK TABLE ${quoted} IN SHARE ROW EXCLUSIVE MODE`);
}

export async function commit({ database, fence }: Target, mayCommit: TransactionOptions["mayCommit"]): Promise<void> {
  await fence?.check();
  await database.execute(mayCommit && !(await mayCommit()) ? "ROLLBACK" : "COMMIT");
}

export function byTable(changes: readonly Change[]): Change[][] {
  const tables = new Map<string, Change[]>();
  for (const change of changes) addTo(tables, change.table, change);
  return [...tables.values()];
}

/** Splits the changes into runs of consecutive changes of one table. */
function runsOf(changes: readonly Change[]): Change[][] {
  const runs: Change[][] = [];
  for (const change of changes) {
    if (runs.at(-1)?.[0]!.table === change.table) runs.at(-1)!.push(change);
    else runs.push([change]);
  }
  return runs;
}
