/**
 * Performs the ON DELETE and ON UPDATE actions of foreign keys in a copy. The sink turns off the database's foreign key
 * checks, which also turns off these actions, and a MySQL source logs no events for the rows that they change. The actions
 * apply to the rows in the target, and to the *waiting* rows, which the sink holds in memory because they conflict with a
 * unique index.
 */
import type { ForeignKey } from "@moldau/connectors-kit";
import type { Change, FieldValue } from "../changes";
import { literalsOf } from "../statements";
import type { Target } from "../target";
import type { TargetTable } from "../target-table";
import type { Reference } from "./outlook";
import type { WaitingRows } from "./waiting-rows";

type Row = readonly FieldValue[];

/** A row that is deleted, or of which `after` has the new values. */
export interface RowEdit {
  readonly table: string;
  readonly before: Row;
  readonly after: Row | undefined;
}

export interface CascadeOptions {
  readonly target: Target;
  /** The foreign keys. They name their tables in the same way as `Change.table`. */
  readonly keys: readonly ForeignKey[];
  readonly waiting: WaitingRows;
  /** Returns the keys of the referring rows that a cascading delete must leave in place. */
  survivors(reference: Reference, parent: string): readonly Row[];
}

const ROWS_MAX = 500;

const fieldsNamed = (row: Row, names: readonly string[]): (FieldValue | undefined)[] =>
  names.map((name) => row.find((field) => field.name.toLowerCase() === name.toLowerCase()));

/** The values that rows of the key's table have if they refer to `parent`. Undefined if one is unknown. */
function referenceTo(parent: Row, { columns, parentColumns }: ForeignKey): Row | undefined {
  const fields = fieldsNamed(parent, parentColumns);
  return fields.includes(undefined) ? undefined : fields.map((field, index) => ({ ...field!, name: columns[index]! }));
}

function withValues(row: Row, values: Row): Row {
  return row.map((field) => ({ ...(fieldsNamed(values, [field.name])[0] ?? field), name: field.name }));
}

/** Applies the action of each foreign key that refers to the edited row. */
export async function cascade({ table: parent, before, after }: RowEdit, options: CascadeOptions): Promise<void> {
  for (const key of options.keys.filter((each) => each.parent === parent)) {
    const action = after ? key.onUpdate : key.onDelete;
    const oldReference = referenceTo(before, key);
    const newReference = after && referenceTo(after, key);
    // No row refers to a null.
    if (!action || !oldReference || oldReference.some(({ value }) => value === null)) continue;
    if (after && !newReference) continue;
    const table = await options.target.describedTable(key.table);
    if (!oldReference.every(({ name }) => table.columnOf(name))) continue;
    if (newReference && pairsOf(newReference, table).join() === pairsOf(oldReference, table).join()) continue;
    const values = action === "SET NULL" ? oldReference.map((field) => ({ ...field, value: null })) : newReference;
    await editChildren(table, { table: key.table, before: oldReference, after: values }, key, options);
  }
}

/** Returns `column = literal` for each field, for use in SET or WHERE. */
function pairsOf(row: Row, table: TargetTable): string[] {
  return literalsOf(row, table).map(({ column, literal }) => `${column.quoted} = ${literal}`);
}

/**
 * Returns the conditions for the referring rows. They follow the source's collation, which may differ from that of the copy's
 * columns.
 */
function referringTo({ before, after }: RowEdit, table: TargetTable, { caseless }: ForeignKey): string[] {
  const exact = (text: string): string =>
    table.database.dialect === "mysql" ? `CONVERT(${text} USING utf8mb4) COLLATE utf8mb4_bin` : text;
  const conditions = literalsOf(before, table).map(
    ({ column: { quoted, nativeName = "", looseCollation }, literal }, index) => {
      const ignoresCase = caseless?.includes(before[index]!.name);
      if (ignoresCase === false && looseCollation) return `${quoted} = ${literal} AND ${exact(quoted)} = ${literal}`;
      return ignoresCase && /char|text/.test(nativeName) && !looseCollation
        ? `lower(${quoted}) = lower(${literal})`
        : `${quoted} = ${literal}`;
    },
  );
  if (!caseless?.length || !after || after.some(({ value }) => value === null)) return conditions;
  // If only the case changes, an edited row would match again.
  const edited = literalsOf(after, table).map(
    ({ column, literal }) => `${column.looseCollation ? exact(column.quoted) : column.quoted} = ${literal}`,
  );
  return [...conditions, `NOT (${edited.join(" AND ")})`];
}

/**
 * Applies a foreign key's action to the referring rows, and to their descendants. `edit` has only the columns of the foreign
 * key.
 */
async function editChildren(
  table: TargetTable,
  edit: RowEdit,
  key: ForeignKey,
  options: CascadeOptions,
): Promise<void> {
  const {
    target: { database },
    keys,
    waiting,
  } = options;
  const { before, after } = edit;
  const matching = (row: Row): string => `(${pairsOf(row, table).join(" AND ")})`;
  const columns = before.map(({ name }) => name);
  const reference = {
    table: edit.table,
    columns,
    of: (row: Row) => matching(fieldsNamed(row, columns).filter((field) => field !== undefined)),
  };
  const descend = (row: Row) =>
    cascade({ table: edit.table, before: row, after: after && withValues(row, after) }, options);

  for (const change of waiting.changes.filter((each) => each.table === edit.table)) {
    const row = [...change.keys, ...change.others];
    if (reference.of(row) !== matching(before)) continue;
    waiting.delete(change);
    if (after) waiting.add(edited(change, after), "Another row has one of its unique values.");
    else await database.execute(`DELETE FROM ${table.quoted} WHERE ${matching(change.keys)}`);
    await descend(row);
  }

  const statement = after
    ? `UPDATE ${table.quoted} SET ${pairsOf(after, table).join(", ")}`
    : `DELETE FROM ${table.quoted}`;
  const names = [...new Set(keys.flatMap((key) => (key.parent === edit.table ? key.parentColumns : [])))];
  const referenced = names.flatMap((name) => table.columnOf(name) ?? []);
  const mayCascadeFurther = after ? fieldsNamed(after, names).some(Boolean) : referenced.length > 0;
  const survivors = mayCascadeFurther && !after ? options.survivors(reference, matching(before)) : [];
  const where = `WHERE ${[...referringTo(edit, table, key), ...survivors.map((key) => `NOT ${matching(key)}`)].join(" AND ")}`;
  // Each row is edited before those that refer to it, so a cycle of references ends.
  for (let hasMore = mayCascadeFurther; hasMore;) {
    const list = referenced.map(({ quoted }) => quoted).join(", ");
    const rows = await database.rows(`SELECT ${list} FROM ${table.quoted} ${where} LIMIT ${ROWS_MAX}`);
    if (rows.length === 0) return;
    const tests = rows.map((row) =>
      row
        .map(
          (cell, at) =>
            `${referenced[at]!.quoted} ${cell === null ? "IS" : "="} ${database.literal(cell, referenced[at]!)}`,
        )
        .join(" AND "),
    );
    const count = await database.execute(`${statement} ${where} AND (${tests.join(" OR ")})`);
    for (const row of rows)
      await descend(row.map((value, at) => ({ name: referenced[at]!.name, schema: undefined, value })));
    hasMore = count >= ROWS_MAX;
  }
  if (!mayCascadeFurther) await database.execute(`${statement} ${where}`);
}

function edited(change: Change, values: Row): Change {
  return { ...change, keys: withValues(change.keys, values), others: withValues(change.others, values) };
}
