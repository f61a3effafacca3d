// Loads new rows with PostgreSQL's COPY, which the server neither parses nor plans. COPY cannot update a row, so whatever it
// rejects is left to the statements, which also give the errors their usual form.
import { errorKindOf } from "@moldau/connect";
import { copyCell } from "../database/copy-in";
import type { Change } from "./changes";
import { RowShape, spellFields } from "./row-shape";
import { literalsOf, type StatementOptions } from "./statements";
import type { TargetTable } from "./target-table";

/** For fewer rows, the additional round trips take longer than COPY saves. */
const ROWS_MIN = 100;
const CHUNK_CHARACTERS = 1 << 15;

/**
 * The tables that have rejected a COPY. It is not tried again, because each failure is an error in the server's log. An entry
 * ends when the sink reads the table's definition again, which replaces the object.
 */
const rejecting = new WeakSet<TargetTable>();

/** Call it in a transaction, with the changes of one table. It writes all of them, or returns false and writes none. */
export async function load(changes: readonly Change[], { table, mode }: StatementOptions): Promise<boolean> {
  const { database } = table;
  const first = changes[0]!;
  if (!database.copyIn || !table.ties.acceptsCopy || changes.length < ROWS_MIN || rejecting.has(table)) return false;
  const shape = new RowShape(first, table, copyCell);
  if (mode === "update" || !changes.every((change) => shape.fits(change))) return false;
  if (mode === "upsert" && !(await areLikelyNew(changes, table))) return false;
  const names = [...shape.keys, ...shape.others].map(({ column }) => column.quoted);
  if (names.length === 0 || new Set(names).size < names.length) return false;
  const chunks = chunksOf(changes, shape);
  try {
    const copy = `COPY ${table.quoted} (${names.join(", ")}) FROM STDIN`;
    await database.copyIn(`SAVEPOINT bulk; ${copy}; RELEASE SAVEPOINT bulk`, chunks);
    return true;
  } catch (error) {
    if (errorKindOf(error) === "retriable") throw error;
    await database.execute("ROLLBACK TO SAVEPOINT bulk; RELEASE SAVEPOINT bulk");
    rejecting.add(table);
    return false;
  }
}

/**
 * Whether the changes are snapshot rows of which the first is not in the table yet. They must be keyed by the primary key,
 * because only that makes COPY fail for every row that an upsert would update.
 */
async function areLikelyNew(changes: readonly Change[], table: TargetTable): Promise<boolean> {
  if (!changes.every(({ event }) => event?.op === "r")) return false;
  const primary = table.ties.uniqueIndexes.find(({ isPrimary }) => isPrimary)?.columns ?? [];
  const keys = literalsOf(changes[0]!.keys, table, changes[0]);
  const isPrimary = keys.every(({ column }) => primary.includes(column.name) && !column.isDeferrableKey);
  if (!isPrimary || keys.length !== primary.length || keys.length === 0) return false;
  const condition = keys.map(({ column, literal }) => `${column.quoted} = ${literal}`).join(" AND ");
  return (await table.database.execute(`SELECT FROM ${table.quoted} WHERE ${condition}`)) === 0;
}

/** @throws DataError */
function chunksOf(changes: readonly Change[], { keys, others }: RowShape): Buffer[] {
  const separator = keys.length > 0 && others.length > 0 ? "\t" : "";
  const chunks: Buffer[] = [];
  let text = "";
  for (const change of changes) {
    text += `${spellFields(keys, change.keys, "\t")}${separator}${spellFields(others, change.others, "\t")}\n`;
    if (text.length < CHUNK_CHARACTERS) continue;
    chunks.push(Buffer.from(text));
    text = "";
  }
  return [...chunks, Buffer.from(text)];
}
