// The table in which a repair saves the rows that it removes without a delete event.
import { errorKindOf } from "@moldau/connect";
import { REMOVED_ROWS_TABLE } from "@moldau/connectors-kit";
import { type Column, type Database, displayName } from "../database/database";
import type { TargetTable } from "../sink/target-table";

const NAMES = "connector, target_table, removed_at, row_data";
const COLUMNS = {
  postgresql:
    "id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, connector text, target_table text, removed_at timestamptz, row_data json",
  mysql:
    "id bigint AUTO_INCREMENT PRIMARY KEY, connector text CHARSET utf8mb4, target_table text CHARSET utf8mb4, removed_at datetime, row_data longtext CHARSET utf8mb4",
};
/** The types of MySQL whose values are not text. */
const BINARY = /blob$|binary$|^bit$|^geom|point$|linestring$|polygon$|^vector$/;

/**
 * Creates the table. If the account cannot create or write it, the result is a clause for a message. Call it outside a
 * transaction.
 */
export async function createRemovedRows(database: Database): Promise<string | undefined> {
  const create = `CREATE TABLE IF NOT EXISTS ${REMOVED_ROWS_TABLE} (${COLUMNS[database.dialect]})`;
  const exists = async () => (await database.describe({ name: REMOVED_ROWS_TABLE })).length > 0;
  try {
    if (!(await exists()))
      // Another repair may create it at the same time.
      await database.execute(create).catch(async (error: unknown) => {
        if (!(await exists())) throw error;
      });
    await database.execute(
      `INSERT INTO ${REMOVED_ROWS_TABLE} (${NAMES}) SELECT NULL, NULL, NULL, NULL FROM (SELECT 1) one WHERE 1 = 0`,
    );
    return undefined;
  } catch (error) {
    if (errorKindOf(error) !== "config") throw error;
    return `the account cannot save them; let it insert into the table of ${create}`;
  }
}

/** Saves all columns of the rows, also those that the source does not have. Call it in the transaction that deletes them. */
export async function saveRows(
  { database, name, quoted }: TargetTable,
  { connectorName, condition }: Record<"connectorName" | "condition", string>,
): Promise<void> {
  const text = (value: string): string => database.literal(value, { kind: "string" });
  const memberOf = (column: Column): string => `${text(column.name)}, ${mysqlValueOf(database, column)}`;
  const [row, locking] =
    database.dialect === "mysql"
      ? [`JSON_OBJECT(${(await database.describe(name)).map(memberOf).join(", ")})`, " FOR UPDATE"]
      : ["to_json(t.*)", ""];
  await database.execute(
    `INSERT INTO ${REMOVED_ROWS_TABLE} (${NAMES})
      SELECT ${text(connectorName)}, ${text(displayName(name))}, now(), ${row} FROM ${quoted} t WHERE ${condition}${locking}`,
  );
}

/** JSON's own forms would round a float to six digits, and a decimal to a double. */
function mysqlValueOf(database: Database, { name, kind, nativeName = "" }: Column): string {
  const column = database.quote(name);
  if (BINARY.test(nativeName)) return `HEX(${column})`;
  return `CONCAT(CAST(${column}${kind === "float32" ? " * 1e0" : ""} AS CHAR))`;
}
