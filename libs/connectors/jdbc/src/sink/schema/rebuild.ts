// Rebuilds a table of a copy: it writes the source's rows to a staging table, and then swaps the two (see swap.ts).
import { ConfigError, type SinkContext, type SinkRecord, type TableRebuild } from "@moldau/connect";
import { REBUILD_PREFIX } from "@moldau/connectors-kit";
import { connect, type ConnectionContext } from "../../database/connect";
import { displayName, quoteTable, type TableName } from "../../database/database";
import { type Change, changeOf } from "../changes";
import type { SinkSettings } from "../config";
import { JdbcSinkTask } from "../sink-task";
import { statementsOf } from "../statements";
import type { Target } from "../target";
import type { Retype } from "./column-types";
import { definitionOf, digestOf } from "./definitions";
import { takeRebuildLock } from "./saved-rows";
import { swap } from "./swap";
import { checkSwap } from "./swap-obstacles";

export interface RebuildOptions {
  readonly context: SinkContext<ConnectionContext["config"]>;
  readonly settings: SinkSettings;
  readonly target: Target;
  /** A change with the wanted definition. The table already has a column for each of its fields. */
  readonly example: Change;
  readonly retypes: readonly Retype[];
  /** Runs the swap, and stores its result. The swap may leave rows in the table `saved`. */
  aroundSwap(this: void, swap: () => Promise<void>, saved: TableName): Promise<void>;
}

/**
 * Locks the table against other rebuilds, and creates its staging table. The caller then passes the source's rows to `write`,
 * calls `swap` with the changes that have happened meanwhile, and always calls `close`.
 * @throws ConfigError if the table cannot be rebuilt
 */
export async function beginRebuild(options: RebuildOptions): Promise<TableRebuild> {
  const { context, settings, target, example } = options;
  const { database } = target;
  const table = await target.describedTable(example.table);
  await checkSwap(target, table);
  const lock = await takeRebuildLock(database, table.quoted);
  if (!lock) throw new Error(`${displayName(table.name)} is already being rebuilt.`);

  // Each rebuild of a table uses the same names, so that a rebuild removes what an interrupted one has left.
  const nameOf = (role: string) => ({ ...table.name, name: `${REBUILD_PREFIX}${role}_${digestOf(table.name.name)}` });
  const savedName = nameOf(`saved_${Date.now().toString(36)}`);
  const staged = target.table(displayName(nameOf("rows")));
  const names = {
    former: quoteTable(database, nameOf("former")),
    next: quoteTable(database, nameOf("next")),
    saved: quoteTable(database, savedName),
  };
  const clear = () => database.execute(`DROP TABLE IF EXISTS ${staged.quoted}, ${names.former}, ${names.next}`);
  const writer = new JdbcSinkTask(context, {
    ...settings,
    "table.name.format": displayName(staged.name),
    "source.connector": undefined,
    "fencing.enabled": false,
  });
  const close = async (): Promise<void> => {
    writer.close();
    await clear().finally(() => lock.release());
  };
  const changesOf = (records: readonly SinkRecord[]): Change[] =>
    records.flatMap((record) => changeOf(record, settings, { matches: () => false }) ?? []);
  const write = async (records: readonly SinkRecord[]): Promise<void> => {
    const definition = definitionOf(example);
    if (changesOf(records).some((change) => (definitionOf(change) ?? definition) !== definition))
      throw new Error(`The source of ${displayName(table.name)} was altered while it was being rebuilt.`);
    await writer.put(records);
  };
  try {
    await clear();
    await database.execute(creationOf(staged.quoted, options));
  } catch (error) {
    await close().catch(() => undefined);
    throw error;
  }

  return {
    write,
    async swap(latest) {
      const catchUp = async (): Promise<void> => {
        for await (const records of latest()) {
          await write(records);
          // A row whose delete the sink has yet to write would look like one of another writer.
          const deletes = changesOf(records).filter((change) => change.kind !== "write" && table.mayHave(change));
          for (const { sql } of statementsOf(deletes, { table, mode: "upsert", isCopy: true }))
            await database.execute(sql);
        }
      };
      const key = example.keys.map(({ name }) => table.columnOf(name)!.name);
      const limit = {
        timeoutMs: settings["swap.blocking.timeout.ms"],
        connect: () => connect(context, { writes: true }),
      };
      await options.aroundSwap(() => swap({ target, table, staged, key, names, limit, catchUp }), savedName);
      await table.describe();
      // MySQL's swap has no lock, and the sink leaves out the deletes of keys that the former type cannot hold.
      const mayMissDeletes = database.dialect === "mysql" || options.retypes.some(({ column }) => key.includes(column));
      return { mayMissDeletes };
    },
    close,
  };
}

/**
 * Returns the statement that creates the staging table. Its only constraint is the key, because its rows are from different
 * times until it has caught up.
 */
function creationOf(quoted: string, { target, example, retypes }: RebuildOptions): string {
  const table = target.table(example.table);
  const columnsOf = (fields: Change["keys"]) => fields.flatMap(({ name }) => table.columnOf(name) ?? []);
  const key = columnsOf(example.keys);
  if (key.length < example.keys.length) throw new ConfigError("It lacks a column of the source's key.");
  const columns = [...key, ...columnsOf(example.others)].map(
    ({ name, quoted, definition }) => `${quoted} ${retypes.find(({ column }) => column === name)?.to ?? definition}`,
  );
  const kind = target.database.dialect === "postgresql" ? "UNLOGGED TABLE" : "TABLE";
  return `CREATE ${kind} ${quoted} (${columns.join(", ")}, PRIMARY KEY (${key.map((column) => column.quoted).join(", ")}))`;
}
