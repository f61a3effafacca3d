/**
 * DDL can change or rename all rows of a table without a row event in the binlog. This module reads each table change, and
 * marks the table as *suspect* if its topic may no longer match it, so that the two are compared. A suspicion's `reach` is
 * `changed` if only values may differ, and `removed` if the topic may also have keys that the table no longer has.
 */
import { qualifiedName } from "@moldau/connectors-change-capture";
import type { TableChange } from "../binlog/statements";
import type { TableEdit } from "../binlog/table-edits";
import type { ReadContext } from "../config";
import type { Selection } from "./selection";

const REMEMBERED_COLUMNS_MAX = 100;
const VARIABLE_TYPES = /^(VARCHAR|VARBINARY|ENUM|\w*TEXT|\w*BLOB)$/;

/**
 * Notes the migration of a table that is captured before or after the change, whose statement is at `position` in the
 * binlog. `key` is its present key.
 */
export function noteMigration(
  { log, state }: Pick<ReadContext, "log" | "state">,
  selection: Pick<Selection, "hasTable" | "capture">,
  {
    type,
    table,
    renamedFrom,
    isReplacing,
    isConditional,
    edits = [],
    key = [],
  }: TableChange & { readonly key?: readonly string[] | undefined },
  position: string,
): void {
  const { states } = selection.capture;
  const name = qualifiedName(table);
  // The state remembers the names of dropped and renamed tables, because their topics still have the old rows.
  const isAbsent = state?.get(`absent:${name}`) !== undefined;
  const vacatedName = type === "DROP" ? table : renamedFrom;
  if (isAbsent) state.set(`absent:${name}`, null);
  if (vacatedName && states.hasEvents(vacatedName) !== false)
    state?.set(`absent:${qualifiedName(vacatedName)}`, "true");
  if (vacatedName) states.noteAbsent(vacatedName);
  if (type === "DROP") return states.noteDropped(table);
  if (selection.hasTable(table)) {
    states.noteCreated(table);
    states.noteRedefined(table);
  }
  if (type === "CREATE") {
    const existedBefore = isReplacing || isAbsent;
    if (existedBefore || (!isConditional && states.hasEvents(table)))
      states.suspect(table, { cause: `${name} was replaced by another table`, reach: "removed" });
    return;
  }
  if (renamedFrom) {
    const cause = `${qualifiedName(renamedFrom)} was renamed to ${name}`;
    if (selection.hasTable(table)) return states.suspect(table, { cause, reach: "removed" });
    return log.warn(`${cause}, which the filters leave out, so its changes are no longer captured.`);
  }
  // Copies keep the values of a dropped column, and fill an added one with the default that its next event has. The state
  // remembers such columns, because a later edit of them can make the copies differ.
  const entry = `columns:${name}`;
  const stored = JSON.parse(state?.get(entry) ?? "[]") as [column: string, position: string][];
  // The state can be ahead of the offset, and a statement that is read again must not find its own columns.
  const ownIndex = stored.findIndex(([, each]) => each === position);
  const earlier = ownIndex < 0 ? stored : stored.slice(0, ownIndex);
  const remembered = earlier.map(([column]) => column);
  const dropped = edits.flatMap((edit) => (edit.kind === "drop" ? edit.from : []));
  const added = edits.flatMap((edit) => (edit.kind === "column" && edit.from === undefined ? edit.name : []));
  const own = [...dropped, ...added].map((column) => [column, position]);
  if (own.length > 0) state?.set(entry, JSON.stringify([...earlier, ...own].slice(-REMEMBERED_COLUMNS_MAX)));
  states.forgetColumns(
    table,
    edits.flatMap((edit) => (edit.kind === "drop" || edit.kind === "rename" ? edit.from : [])),
  );
  for (const edit of edits) {
    const cause = causeOf(edit, [...remembered, ...dropped]);
    const renamesKey = "name" in edit && "from" in edit && edit.from !== edit.name && key.includes(edit.name);
    const changesKey = edit.kind === "key" || (edit.kind === "column" && edit.isKey);
    const movesRows = renamesKey || changesKey || edit.kind === "rows";
    const isUnlikely = rarelyChangesValues(edit, [...remembered, ...dropped]) || undefined;
    if (cause)
      states.suspect(table, { cause: `In ${name}, ${cause}`, reach: movesRows ? "removed" : "changed", isUnlikely });
    if ((edit.kind !== "column" && edit.kind !== "rename") || edit.from === edit.name) continue;
    if (selection.capture.capturesColumn(table, edit.name))
      states.noteNewColumn(table, edit.name, { hasValues: edit.kind === "column" && edit.fill !== "null" });
  }
}

/** Notes a change that was logged as a statement. It concerns each captured table whose name occurs in it. */
export function noteStatement(
  { capture }: Pick<Selection, "capture">,
  { sql, position }: { sql: string; position: string },
): void {
  const words = new Set(sql.toLowerCase().match(/(?<=`)[^`\s,.(][^`]*(?=`)|[\w$\u0080-\uffff]+/g));
  const named = capture.states.listed.filter(({ name }) => words.has(name.toLowerCase()));
  for (const table of named) {
    const cause = `At ${position}, the binlog has a change of ${qualifiedName(table)} as a statement, because a session lacks binlog_format=ROW`;
    capture.states.suspect(table, { cause, reach: "removed", isGap: true });
  }
}

/**
 * Whether the edit rarely changes values. The table is still compared, but if that is impossible, it gets a warning instead of
 * an incident.
 */
function rarelyChangesValues(edit: TableEdit, remembered: readonly string[]): boolean {
  if (edit.kind !== "column") return edit.kind === "unicode";
  const { name, from, type, isKey, isGenerated } = edit;
  return from === name && VARIABLE_TYPES.test(type) && !isKey && !isGenerated && !remembered.includes(name);
}

function causeOf(edit: TableEdit, remembered: readonly string[]): string | undefined {
  switch (edit.kind) {
    case "rename":
      return `the column ${edit.from} was renamed to ${edit.name}`;
    case "column": {
      const { name, from, fill } = edit;
      if (edit.isKey) return causeOf({ kind: "key", columns: [name] }, remembered);
      if (from !== undefined && from !== name) return causeOf({ kind: "rename", from, name }, remembered);
      if (remembered.includes(name) || from !== undefined)
        return `the column ${name} was redefined, which may have changed its values`;
      return from === undefined && fill === "computed"
        ? `the column ${name} was added with values that its events do not have as their default`
        : undefined;
    }
    case "default":
      return remembered.includes(edit.name)
        ? `the column ${edit.name} no longer has the default that it was added with`
        : undefined;
    case "key":
      return "the primary key has changed";
    case "rows":
      return "ALTER IGNORE, or a change of the character set, a partition or a tablespace, may have changed or removed rows";
    case "unicode":
      return "the character set was converted, which may have changed values";
    case "unknown":
      return "the columns have changed";
    case "drop":
    case "exchange":
    case "like":
    case "move":
      return undefined;
  }
}
