// Gives the columns of a table other types, and converts their values.
import type { Database } from "../../database/database";
import type { TargetTable } from "../target-table";
import { isSameFamily, type Retype } from "./column-types";
import { withoutViews } from "./dependent-views";

/** The target's readers wait behind a statement that waits for the table. */
const LOCK_WAIT_SECONDS = 2;

/**
 * Changes all columns or none. Call it outside a transaction.
 * @throws DataError if a value cannot be converted, and ConfigError if the account or a dependent object prevents it
 */
export async function alterInPlace(table: TargetTable, retypes: readonly Retype[]): Promise<void> {
  const { database } = table;
  await withShortLockWaits(database, async () => {
    if (database.dialect === "mysql") return alterColumns(table, retypes);
    await withoutViews(
      table,
      retypes.map(({ column }) => column),
      () => alterColumns(table, retypes),
    );
  });
}

/** In PostgreSQL, `work` runs in one transaction. */
export async function withShortLockWaits(database: Database, work: () => Promise<void>): Promise<void> {
  if (database.withOptions) return database.withOptions({ lockWaitSeconds: LOCK_WAIT_SECONDS }, work);
  await database.execute("BEGIN");
  try {
    await database.execute(`SET LOCAL lock_timeout = '${LOCK_WAIT_SECONDS}s'`);
    await work();
    await database.execute("COMMIT");
  } catch (error) {
    await database.execute("ROLLBACK");
    throw error;
  }
}

/**
 * Alters the columns. A column loses its default if its type moves to another family. `quoted` may name an empty table with the
 * same definition.
 */
export async function alterColumns(
  table: TargetTable,
  retypes: readonly Retype[],
  quoted = table.quoted,
): Promise<void> {
  if (retypes.length === 0) return;
  const { database } = table;
  const clauses =
    database.dialect === "mysql"
      ? await mysqlClauses(table, retypes)
      : retypes.map((retype) => postgresqlClause(database, retype));
  await database.execute(`ALTER TABLE ${quoted} ${clauses.join(", ")}`);
}

/**
 * SQL for a value that is to be stored in the new type. Every type of PostgreSQL can be read from text, and MySQL converts what
 * it stores. A cast would cut a value to the type's length, so the length is left to the column, which rejects the value.
 */
export function converted({ dialect }: Pick<Database, "dialect">, value: string, { to }: Retype): string {
  if (dialect === "mysql") return value;
  const unbounded = to
    .replace(/^(character( varying)?|(var|bp)?char)\(\d+\)/i, "text")
    .replace(/^(bit( varying)?|varbit)\(\d+\)/i, "varbit");
  return `${value}::text::${unbounded}`;
}

function postgresqlClause(database: Database, retype: Retype): string {
  const { from, to } = retype;
  const column = database.quote(retype.column);
  // Without USING, a greater length needs no rewrite. The cast from a float would round it to 15 digits.
  if (isSameFamily(from, to) && !/^(real|double)/.test(from)) return `ALTER ${column} TYPE ${to}`;
  const change = `ALTER ${column} TYPE ${to} USING ${converted(database, column, retype)}`;
  return isSameFamily(from, to) ? change : `ALTER ${column} DROP DEFAULT, ${change}`;
}

/** MODIFY replaces the whole definition, so each clause repeats the attributes that the column keeps. */
async function mysqlClauses(table: TargetTable, retypes: readonly Retype[]): Promise<string[]> {
  const { database } = table;
  const [[, creation]] = (await database.rows(`SHOW CREATE TABLE ${table.quoted}`)) as [[string, string]];
  return retypes.map(({ column, from, to }) => {
    const start = `  ${database.quote(column)} `;
    const line = creation.split("\n").find((each) => each.startsWith(start)) ?? "";
    const { isNullable, isAutoIncremented } = table.columnOf(column)!;
    const attributes = [
      isNullable ? " NULL" : " NOT NULL",
      isSameFamily(from, to) && !/^(\w*(text|blob)|enum|set)\b/i.test(to)
        ? / DEFAULT (-?[\d.]+|'([^']|'')*')(?=[ ,]|$)/.exec(line)?.[0]
        : "",
      isAutoIncremented && /^\w*int\b/i.test(to) ? " AUTO_INCREMENT" : "",
      / COMMENT '([^']|'')*'/.exec(line)?.[0],
    ];
    return `MODIFY ${database.quote(column)} ${to}${attributes.join("")}`;
  });
}
