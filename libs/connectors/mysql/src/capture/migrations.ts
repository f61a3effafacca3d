// DDL can change or rename all rows of a table without an event.
import { newColumnWarning, qualifiedName } from "@moldau/connectors-change-capture";
import type { TableChange } from "../binlog/statements";
import type { TableEdit } from "../binlog/table-edits";
import type { ReadContext } from "../config";
import type { Selection } from "./selection";

const REMEMBERED_COLUMNS_MAX = 100;
/** In strict mode, the server rejects a conversion to these types that would change a value. */
const KEEPS_VALUES = /^(VARCHAR|VARBINARY|ENUM|\w*TEXT|\w*BLOB)$/;

/**
 * For a table that is captured before or after the change, whose statement is at `position` in the binlog. Undefined if its
 * events still describe its rows.
 */
export function migrationWarning(
  { connectorName, state }: Pick<ReadContext, "connectorName" | "state">,
  selection: Pick<Selection, "hasTable" | "capture">,
  { type, table, renamedFrom, isReplacing, edits = [] }: TableChange,
  position: string,
): string | { staleBecause: string } | undefined {
  const name = qualifiedName(table);
  if (type === "CREATE")
    return isReplacing ? `${name} was replaced, but its topic and its copies keep its earlier rows.` : undefined;
  if (type === "DROP") return `${name} was dropped, but its topic and its copies keep their rows.`;
  if (renamedFrom) {
    const cause = `${qualifiedName(renamedFrom)} was renamed to ${name}`;
    return selection.hasTable(table)
      ? { staleBecause: cause }
      : `${cause}, which the filters leave out, so its changes are no longer captured.`;
  }
  // Copies keep the values of a dropped column, and fill an added one with the default that its next event has.
  const entry = `columns:${name}`;
  const stored = JSON.parse(state?.get(entry) ?? "[]") as [column: string, position: string][];
  // The state can be ahead of the offset, and a statement that is read again must not find its own columns.
  const repeated = stored.findIndex(([, each]) => each === position);
  const earlier = repeated < 0 ? stored : stored.slice(0, repeated);
  const remembered = earlier.map(([column]) => column);
  const dropped = edits.flatMap((edit) => (edit.kind === "drop" ? edit.from : []));
  const added = edits.flatMap((edit) => (edit.kind === "column" && edit.from === undefined ? edit.name : []));
  const own = [...dropped, ...added].map((column) => [column, position]);
  if (own.length > 0) state?.set(entry, JSON.stringify([...earlier, ...own].slice(-REMEMBERED_COLUMNS_MAX)));
  const cause = edits.map((edit) => causeOf(edit, [...remembered, ...dropped])).find(Boolean);
  if (cause) return { staleBecause: `In ${name}, ${cause}` };
  const column = added.find((each) => selection.capture.capturesColumn(table, each));
  return column && newColumnWarning(connectorName, table, column);
}

export function cascadeWarning({ table, cascades }: TableChange): string | undefined {
  if (!cascades) return undefined;
  return `${qualifiedName(table)} has a new foreign key with a cascading action. MariaDB and MySQL before 9.6 do not log such actions, so its copies need the same foreign key.`;
}

function causeOf(edit: TableEdit, remembered: readonly string[]): string | undefined {
  switch (edit.kind) {
    case "rename":
      return `the column ${edit.from} was renamed to ${edit.name}`;
    case "column": {
      const { name, from, type, fill } = edit;
      if (edit.isKey) return causeOf({ kind: "key", columns: [name] }, remembered);
      if (from !== undefined && from !== name) return causeOf({ kind: "rename", from, name }, remembered);
      if (remembered.includes(name) || (from !== undefined && !KEEPS_VALUES.test(type)))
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
    case "unknown":
      return "the columns have changed";
    case "drop":
    case "like":
    case "move":
      return undefined;
  }
}
