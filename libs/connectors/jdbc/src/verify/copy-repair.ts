/**
 * The sink's side of a repair. The worker compares a source table with its copy in the target, and uses these operations to
 * write the rows that differ and to delete the extra ones, while the sink keeps running. A *locator* is an SQL condition that
 * selects one row. `mayCommit` is called while the rows are locked, and the transaction is rolled back if it returns false.
 */
import { ConfigError, type CopyRepair, DataError, errorKindOf, type SinkContext } from "@moldau/connect";
import { COPIES_TABLE, REMOVED_ROWS_TABLE } from "@moldau/connectors-kit";
import type { ConnectionContext } from "../database/connect";
import { type Change, changeOf } from "../sink/changes";
import type { SinkSettings } from "../sink/config";
import { type CopiedTable, otherWriterOf } from "../sink/copied-tables";
import { copySchemas } from "../sink/schema/copy-schemas";
import { JdbcSinkTask } from "../sink/sink-task";
import { openTarget } from "../sink/target";
import type { TargetTable } from "../sink/target-table";
import { commit, lockForRepair } from "../sink/transaction";
import { createRemovedRows, saveRows } from "./removed-rows";

export async function openRepair(
  context: SinkContext<ConnectionContext["config"]>,
  settings: SinkSettings,
): Promise<CopyRepair> {
  // Opening the target also fences the former cluster, which could otherwise change rows after their comparison.
  const target = await openTarget(context, settings, context.log);
  const { database, copied } = target;
  const task = new JdbcSinkTask(context, settings);

  function reasonToKeepRows(entry: CopiedTable | undefined, isRequested: boolean): string | undefined {
    if (!settings["delete.enabled"]) return "delete.enabled is false";
    if (isRequested) return undefined;
    if (context.properties.transforms?.trim()) return "the sink's transforms may keep rows on purpose";
    return entry?.isOwn ? undefined : "the table already had rows when the copy began";
  }

  async function remove(
    name: string,
    { locators, mayCommit, saves }: { locators: readonly string[]; mayCommit: () => Promise<boolean>; saves: boolean },
  ): Promise<void> {
    const [table, condition] = [target.table(name), locators.join(" OR ")];
    // The rows that refer to these are repaired with their own tables.
    const ignoresKeys = settings["constraint.handling.mode"] === "source" && (await target.mayIgnoreForeignKeys());
    await database.execute("BEGIN");
    if (ignoresKeys) await database.checkForeignKeys(false);
    await lockForRepair(table);
    if (saves) await saveRows(table, { connectorName: context.connectorName, condition });
    await database.execute(`DELETE FROM ${table.quoted} WHERE ${condition}`).catch((cause: Error) => {
      if (errorKindOf(cause) !== "data") throw cause;
      throw new DataError(`The table ${name} rejects the deletion of a row. ${cause.message}`, { cause });
    });
    if (ignoresKeys) await database.checkForeignKeys(true);
    await commit(target, mayCommit);
  }

  return {
    schemas: copySchemas(context, settings, target),
    pendingTables: async () => ((await copied?.pending()) ?? []).map(({ source }) => source),
    async request(table) {
      if (settings["insert.mode"] !== "upsert")
        throw new ConfigError("A repair needs a sink with insert.mode=upsert.", { key: "insert.mode" });
      const entry = await copied?.find(table);
      if (entry) await copied!.markPending(entry);
    },
    async begin(table, { isRequested }) {
      const entry = await copied?.find(table);
      return {
        isPending: entry?.isPending ?? false,
        isTakenOver: entry?.isTakenOver ?? false,
        keepsExtraRowsBecause: reasonToKeepRows(entry, isRequested),
        end: async (result) => entry === undefined || copied!.markRepaired(entry, result),
      };
    },
    async isSharedBecause(name, source) {
      const table = target.table(name);
      const inheriting = await inheritingTableOf(table);
      if (inheriting) return `the table ${inheriting} inherits from it`;
      try {
        const other = await otherWriterOf(table, { connector: context.connectorName, source });
        return (
          other &&
          `${other.connector} writes ${other.source} to the same table; if it no longer does, delete its row from ${COPIES_TABLE}`
        );
      } catch (error) {
        if (errorKindOf(error) !== "config") throw error;
        return `the account cannot read ${COPIES_TABLE}, which may list another copy for the table`;
      }
    },
    async adapt(example) {
      const change = changeOf(example, settings, { matches: () => false }) as Change;
      await target.table(change.table).adapt(change);
    },
    write: (records, mayCommit) => task.repair(records, mayCommit),
    delete: (name, locators, mayCommit) => remove(name, { locators, mayCommit, saves: false }),
    openArchive: async () =>
      (await createRemovedRows(database)) ?? {
        place: `the table ${REMOVED_ROWS_TABLE} of ${database.name}`,
        remove: (name, locators, mayCommit) => remove(name, { locators, mayCommit, saves: true }),
      },
    close() {
      task.close();
      database.close();
    },
  };
}

/** A capture reads a table without those that inherit from it, so their rows look like extra ones. */
async function inheritingTableOf({ database, quoted }: TargetTable): Promise<string | undefined> {
  if (database.dialect !== "postgresql") return undefined;
  const [row] = await database.rows(
    `SELECT relname FROM pg_inherits JOIN pg_class c ON c.oid = inhrelid
      WHERE inhparent = to_regclass(${database.literal(quoted, { kind: "string" })}) AND NOT relispartition LIMIT 1`,
  );
  return row && String(row[0]);
}
