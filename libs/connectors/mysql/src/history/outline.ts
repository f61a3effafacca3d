// An outline is what a table map lacks with binlog_row_metadata=MINIMAL: the names of the columns, the members of ENUM and SET,
// and the primary key.
import type { TableEdit } from "../binlog/table-edits";
import { FieldType, type TableMap } from "../binlog/table-map";
import type { TableDefinition } from "../columns/definition";

export interface Outline {
  readonly columns: readonly { readonly name: string; readonly members?: readonly string[] | undefined }[];
  readonly primaryKey: readonly string[];
  /** The server has added columns for some indexes. They follow the others. */
  readonly hiddenColumns?: number | undefined;
}

export const NO_COLUMNS: Outline = { columns: [], primaryKey: [] };

const isSame = (a: string | undefined, b: string): boolean => a?.toLowerCase() === b.toLowerCase();

export function outlineOf({ columns, primaryKey, hiddenColumns }: TableDefinition): Outline {
  return { columns: columns.map(({ name, members }) => ({ name, members })), primaryKey, hiddenColumns };
}

/**
 * Returns the outline after a statement, or undefined if it cannot be derived. As in the server's mysql_prepare_alter_table,
 * all edits refer to the old names of columns, and positions to the new ones.
 */
export function applyEdits(outline: Outline, edits: readonly TableEdit[]): Outline | undefined {
  if (edits.some(({ kind }) => kind === "unknown")) return undefined;
  const editOf = (name: string) => edits.filter((edit) => "from" in edit).find(({ from }) => isSame(from, name));
  const edited = (column: Outline["columns"][number]) => {
    const edit = editOf(column.name);
    if (edit === undefined) return [column];
    return edit.kind === "drop"
      ? []
      : [{ name: edit.name, members: edit.kind === "column" ? edit.members : column.members }];
  };
  const columns = outline.columns.flatMap(edited);
  const indexOf = (name: string): number => columns.findIndex((column) => isSame(column.name, name));
  // Drops, renames and redefinitions are applied above. This loop adds the new columns, moves columns, and sets the key.
  let key: readonly string[] = edits.some(({ kind }) => kind === "key")
    ? []
    : outline.primaryKey.flatMap((name) => edited({ name }).map((each) => each.name));
  for (const edit of edits) {
    if (edit.kind === "key" && edit.columns.length > 0) key = edit.columns;
    if (edit.kind !== "column") continue;
    const { name, from, members, after } = edit;
    if (from !== undefined && !outline.columns.some((column) => isSame(from, column.name))) return undefined;
    // MariaDB logs ADD COLUMN IF NOT EXISTS even if it had no effect.
    if (from === undefined && indexOf(name) >= 0) continue;
    if (from === undefined) columns.push({ name, members });
    if (edit.isKey) key = [name];
    if (after === undefined) continue;
    const moved = columns.splice(indexOf(name), 1);
    if (after !== null && indexOf(after) < 0) return undefined;
    columns.splice(after === null ? 0 : indexOf(after) + 1, 0, ...moved);
  }
  if (key.some((name) => indexOf(name) < 0)) return undefined;
  return { ...outline, columns, primaryKey: key.map((name) => columns[indexOf(name)]!.name) };
}

/** The map as binlog_row_metadata=FULL would have it, without hidden columns. Undefined if the outline does not fit. */
export function completeMap(map: TableMap, { columns, primaryKey, hiddenColumns = 0 }: Outline): TableMap | undefined {
  const hasMembers = (index: number): boolean =>
    [FieldType.enum, FieldType.set].some((type) => type === map.columns[index]!.type);
  if (
    map.columns.length !== columns.length + hiddenColumns ||
    columns.some(({ members }, index) => hasMembers(index) !== Boolean(members))
  )
    return undefined;
  return {
    columns: columns.map(({ name, members }, index) => ({
      ...map.columns[index]!,
      name,
      members: members?.map((each) => Buffer.from(each)),
    })),
    primaryKey: primaryKey.map((name) => columns.findIndex((column) => column.name === name)),
  };
}
