// Saves values that other applications have written to a copy, and that a migration would destroy. A note is stored in the
// target before rows are saved, and stays until the worker has stored the incident, so that a crash cannot leave saved rows
// unreported.
import { ConfigError, type SavedRows } from "@moldau/connect";
import { REMOVED_ROWS_TABLE } from "@moldau/connectors-kit";
import { type Database, displayName, type Lock, quoteTable, type TableName } from "../../database/database";
import { createRemovedRows, saveRows } from "../../verify/removed-rows";
import { type Change, sourceTableOf } from "../changes";
import type { TargetTable } from "../target-table";
import { isSameFamily, keepsValues } from "./column-types";
import { definitionOf, hasKey, isOfKey } from "./definitions";
import { type SavedNote, type SchemaRecord, type SchemaRecords, takeLock } from "./schema-records";

export type Notes = Pick<SchemaRecords, "readNote" | "writeNote" | "inTurn">;

/** The table's stored record before a migration (`known`), and after it (`done`). */
interface Migration {
  readonly known: SchemaRecord | undefined;
  readonly done: SchemaRecord;
}

/** Keeps the notes in memory, for a sink without the list of copied tables, whose rebuilds only a user's command starts. */
export function notesInMemory(): Notes {
  const notes = new Map<string, SavedNote>();
  return {
    readNote: async (source) => notes.get(source) ?? {},
    writeNote: async (source, note) => void notes.set(source, note),
    inTurn: (_source, work) => work(),
  };
}

/** Undefined while the table is being rebuilt. */
export function takeRebuildLock(database: Database, quoted: string): Promise<Lock | undefined> {
  return takeLock(database, `rebuild ${quoted}`, { waits: false });
}

/**
 * Copies the rows whose values in the user's own columns a migration would destroy to the table of removed rows. Call it
 * within `inTurn`, the lock for a table's schema, before the first change with a new definition.
 * @throws ConfigError if the account cannot save the rows
 */
export async function saveOwnValues(
  table: TargetTable,
  change: Change,
  { records, ...migration }: Migration & { readonly records: SchemaRecords },
): Promise<void> {
  const { database } = table;
  const condition = endangeredColumns(table, change, migration)
    .map((quoted) => `${quoted} IS NOT NULL`)
    .join(" OR ");
  if (!condition || (await database.execute(`SELECT 1 FROM ${table.quoted} WHERE ${condition} LIMIT 1`)) === 0) return;
  const obstacle = await createRemovedRows(database);
  if (obstacle)
    throw new ConfigError(`It would lose values in your columns of ${displayName(table.name)}, and ${obstacle}.`);
  const source = sourceTableOf(change)!;
  await records.writeNote(source, { ...(await records.readNote(source)), hasRemovedRows: true });
  await saveRows(table, { connectorName: records.connectorName, condition });
}

/**
 * Returns the columns whose values would be lost: those that a new field takes over, and, if the capture will delete the rows
 * under their former keys, all columns that the source lacks.
 */
function endangeredColumns(table: TargetTable, change: Change, { known, done }: Migration): string[] {
  const { keys, others } = change;
  if (known === undefined || known.definition === done.definition) return [];
  // The deletes of a former key do not show the present one.
  if (known.savedFor && [done.definition, definitionOf({ ...change, keys: [] })].includes(known.savedFor)) return [];
  const typeOf = ({ columns }: SchemaRecord, field: string) => columns.find(({ name }) => name === field)?.type;
  const hasNewKeys =
    !hasKey(known.definition, keys) ||
    keys.some(({ name }) => {
      const [from, to] = [typeOf(known, name), typeOf(done, name)];
      return from === undefined || to === undefined || !isSameFamily(from, to) || !keepsValues({ from, to });
    });
  const fields = [...keys, ...others];
  // A renamed column of the key looks like a dropped one, but the source still has its values.
  const added = done.columns.filter(({ name }) => typeOf(known, name) === undefined);
  const renamed = known.columns
    .filter(({ signature, type }) => isOfKey(signature) && added.some((each) => isSameFamily(type, each.type)))
    .map(({ name }) => table.columnOf(name)?.name);
  return table.allColumns
    .filter(({ name, isGenerated }) => {
      if (isGenerated) return false;
      const field = fields.find((each) => table.columnOf(each.name)?.name === name);
      return field ? typeOf(known, field.name) === undefined : hasNewKeys && !renamed.includes(name);
    })
    .map(({ quoted }) => quoted);
}

/** Call it before the swap that may leave rows in the table `name`. */
export function noteSavedTable(notes: Notes, source: string, name: TableName): Promise<void> {
  return notes.inTurn(source, async () => {
    const note = await notes.readNote(source);
    await notes.writeNote(source, { ...note, tables: [...(note.tables ?? []), name] });
  });
}

/** Reports the saved rows that the notes list, and clears the notes. Returns false if a running rebuild prevents that. */
export async function reportSaved(
  table: TargetTable,
  { notes, source }: { notes: Notes; source: string },
  report: (saved: SavedRows) => Promise<void>,
): Promise<boolean> {
  const { database } = table;
  if (Object.keys(await notes.readNote(source)).length === 0) return true;
  // A rebuild in another session has yet to fill its table.
  const lock = await takeRebuildLock(database, table.quoted);
  if (!lock) return false;
  try {
    await notes.inTurn(source, async () => {
      const { hasRemovedRows, tables = [] } = await notes.readNote(source);
      if (hasRemovedRows) await report({ place: `the table ${REMOVED_ROWS_TABLE} of ${database.name}` });
      for (const name of tables) {
        if ((await database.describe(name)).length === 0) continue;
        const rows = Number((await database.rows(`SELECT count(*) FROM ${quoteTable(database, name)}`))[0]![0]);
        if (rows > 0) await report({ rows, table: displayName(name) });
      }
      await notes.writeNote(source, {});
    });
    return true;
  } finally {
    await lock.release();
  }
}
