// With `use.unique.index`, a table without a primary key gets a unique index as its replica identity, and so as its record key.
import { qualifiedName } from "@moldau/connectors-change-capture";
import type { Connection } from "../connection/connection";
import { codeOf } from "../connection/remedies";
import { identifier, tableIdentifier } from "../connection/sql";
import type { TableScope } from "../events/task-scope";
import { isRestoring } from "./activity";
import type { ListedTable } from "./tables";

/** The table or its index has been dropped or altered since it was listed. */
const CHANGED_MEANWHILE = /^(42|0A|3F)/;

/**
 * For each table that qualifies, the index with the fewest columns among those that the server accepts (ATExecReplicaIdentity).
 * A partitioned table does not qualify, because a new partition would not inherit the identity, and would reject updates.
 */
export async function usableIndexes(
  { config, capture }: TableScope,
  connection: Connection,
  all: readonly ListedTable[],
): Promise<Map<ListedTable, string>> {
  if (!config["use.unique.index"]) return new Map();
  const tables = all.filter(
    (table) =>
      table.rejection?.cause === "no-key" &&
      table.isOwned &&
      !table.isPartitioned &&
      !table.isPartition &&
      capture.captures(table),
  );
  if (tables.length === 0) return new Map();
  const indexes = await connection.query<{ oid: number; name: string }>(
    `SELECT DISTINCT ON (indrelid) indrelid AS oid, relname AS name FROM pg_index JOIN pg_class c ON c.oid = indexrelid
     WHERE indrelid = ANY ($1) AND indisunique AND indisvalid AND indimmediate AND indpred IS NULL AND indexprs IS NULL
       AND NOT EXISTS (
         SELECT FROM pg_attribute WHERE attrelid = indrelid AND attnum = ANY ((indkey::int2[])[:indnkeyatts - 1])
           AND (NOT attnotnull OR attgenerated <> '')
       )
     ORDER BY indrelid, indnkeyatts, relname`,
    [tables.map(({ oid }) => oid)],
  );
  return new Map(indexes.map(({ oid, name }) => [tables.find((table) => table.oid === oid)!, name]));
}

/**
 * Sets the replica identities. A table that has since received a primary key returns to DEFAULT, because its deletes would
 * lack that key. `waitingOids` are the tables that must be tried again, because they are locked or being restored.
 */
export async function chooseIdentities(
  scope: TableScope,
  connection: Connection,
  all: readonly ListedTable[],
): Promise<{ hasChanged: boolean; waitingOids: number[] }> {
  const { config, capture, context } = scope;
  const wanted = new Map<ListedTable, string>();
  for (const [table, index] of await usableIndexes(scope, connection, all))
    wanted.set(table, `USING INDEX ${identifier(index)}`);
  for (const table of config["use.unique.index"] ? all : [])
    if (table.hasOtherIdentity && table.isOwned && capture.captures(table)) wanted.set(table, "DEFAULT");

  const waitingOids: number[] = [];
  // A dump creates the unique indexes of a table before or after its primary key.
  const isPostponed = wanted.size > 0 && (await isRestoring(connection));
  for (const [table, identity] of wanted) {
    const statement = `ALTER TABLE ${tableIdentifier(table)} REPLICA IDENTITY ${identity}`;
    try {
      if (isPostponed || !(await connection.unlessLocked(() => connection.query(statement))))
        waitingOids.push(table.oid);
      else context.log.info(`${qualifiedName(table)} now has REPLICA IDENTITY ${identity}.`);
    } catch (error) {
      if (!CHANGED_MEANWHILE.test(codeOf(error) ?? "")) throw error;
    }
  }
  return { hasChanged: waitingOids.length < wanted.size, waitingOids };
}
