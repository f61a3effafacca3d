/**
 * Gives a PostgreSQL table the columns and the key of the SQL view that it copies. `stored` is what the connector has recorded
 * about the table, and `columns` is the view's present definition. The table itself is never replaced, so its indexes and
 * grants stay.
 */
import { randomUUID } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { ConfigError } from "@moldau/connect";
import { VIEW_KEY_PREFIX } from "@moldau/connectors-kit";
import type { ViewColumn } from "@moldau/extensions";
import { withoutViews } from "../sink/schema/dependent-views";
import type { TargetTable } from "../sink/target-table";
import { NAME_BYTES_MAX } from "./config";
import type { StoredView } from "./offsets-table";

/** The types that are accepted. A type is checked because it becomes part of SQL statements. */
const TYPE = /^[a-z]+(?: precision| with(?:out)? time zone)?(?:\(\d+(?:,\d+)?\))?(?:\[\])?$/;
/**
 * Later readers queue behind a waiting ALTER TABLE. This limit is below `deadlock_timeout`, so that no reader is chosen as a
 * victim.
 */
const LOCK_TIMEOUT_MS = 500;

const keyOf = (columns: readonly ViewColumn[]) => columns.filter(({ isKey }) => isKey);

/** Whether the table's rows can stay. Columns that a replaced view has added are filled by its changes. */
export function keepsRows(stored: StoredView, columns: readonly ViewColumn[]): boolean {
  const isKept = (old: ViewColumn) => columns.some((column) => isDeepStrictEqual(column, old));
  return stored.columns.every(isKept) && keyOf(stored.columns).length === keyOf(columns).length;
}

/** Creates or alters the table. Call it in a transaction, which must also load the table unless `keepsRows` is true. */
export async function define(table: TargetTable, stored: StoredView, columns: readonly ViewColumn[]): Promise<void> {
  if (stored.isIntact && isDeepStrictEqual(stored.columns, columns)) return;
  const { database, quoted } = table;
  const invalid = columns.find(({ type }) => !TYPE.test(type));
  if (invalid) throw new ConfigError(`The column ${invalid.name} has an unknown type. Upgrade the Connect workers.`);
  const long = columns.find(({ name }) => Buffer.byteLength(name) > NAME_BYTES_MAX);
  if (long)
    throw new ConfigError(
      `The column ${long.name} of ${quoted} has a name of more than ${NAME_BYTES_MAX} bytes. Create the view again with a shorter one.`,
    );
  const definitionOf = ({ name, type }: ViewColumn) => `${database.quote(name)} ${type}`;
  if (stored.exists) await alter(table, stored, columns);
  else await database.execute(`CREATE TABLE ${quoted} (${columns.map(definitionOf).join(", ")})`);
  if (!stored.isIntact || !keepsRows(stored, columns)) {
    // A key can contain NULL, so it is neither a primary key nor a replica identity. Without one, a publication prevents updates.
    const index = database.quote(VIEW_KEY_PREFIX + randomUUID().slice(0, 8));
    const key = keyOf(columns).map(({ name }) => database.quote(name));
    await database.execute(`CREATE UNIQUE INDEX ${index} ON ${quoted} (${key.join(", ")})`);
    await database.execute(`ALTER TABLE ${quoted} REPLICA IDENTITY FULL`);
  }
  await table.describe();
}

async function alter(table: TargetTable, stored: StoredView, columns: readonly ViewColumn[]): Promise<void> {
  const { database, quoted } = table;
  const run = async (clause: string): Promise<void> => void (await database.execute(`ALTER TABLE ${quoted} ${clause}`));
  await database.execute(
    `SET LOCAL lock_timeout = ${LOCK_TIMEOUT_MS}; LOCK TABLE ${quoted}; SET LOCAL lock_timeout TO DEFAULT`,
  );
  await table.describe();
  const present = new Map(table.allColumns.map(({ name, definition }) => [name, definition]));
  if (!stored.isIntact || !keepsRows(stored, columns)) {
    await database.execute(`DELETE FROM ${quoted}`);
    for (const { name } of table.ties.uniqueIndexes.filter(({ name }) => name.startsWith(VIEW_KEY_PREFIX)))
      await database.execute(`DROP INDEX ${database.quote(table.name.namespace!)}.${database.quote(name)}`);
  }
  for (const { name } of stored.columns)
    if (present.has(name) && !columns.some((column) => column.name === name)) await run(`DROP ${database.quote(name)}`);
  for (const { name, type } of columns) {
    const column = database.quote(name);
    const former = stored.columns.find((each) => each.name === name)?.type ?? present.get(name);
    if (!present.has(name)) await run(`ADD ${column} ${type}`);
    else if (former !== type) await withoutViews(table, [name], () => run(`ALTER ${column} TYPE ${type} USING NULL`));
  }
}
