/**
 * A sink learns of a new or renamed column only from a record that has it, and an idle table sends none. The task therefore
 * keeps the name and the columns of each table's latest written row in its state. Each periodic review compares them with the
 * catalog, and marks the table as suspect if its older rows may differ from their records.
 */
import { qualifiedName, type TableId } from "@moldau/connectors-change-capture";
import type { StoredTable } from "../catalog/storage";
import type { Connection } from "../connection/connection";
import { describeScan } from "../snapshot/table-scan";
import type { CapturedTable } from "./captured-table";
import type { TableScope } from "./task-scope";

interface WrittenTable {
  readonly name: string;
  /** `attnum` is null if the catalog no longer had the column. */
  readonly columns: readonly (readonly [name: string, number: number | null])[];
}

const entryOf = (oid: number): string => `written:${oid}`;

/** Call it for the first read, insert or update of each version. A delete adds no column to a copy. */
export function noteWritten({ context }: TableScope, { table }: CapturedTable): void {
  const numbers = new Map(table.current.columns.map(({ name, number }) => [name, number]));
  const written: WrittenTable = {
    name: qualifiedName(table),
    columns: table.columns.map(({ name }) => [name, numbers.get(name) ?? null]),
  };
  context.state?.set(entryOf(table.oid), JSON.stringify(written));
}

export function forgetWritten({ context }: TableScope, oid: number): void {
  context.state?.set(entryOf(oid), null);
}

/**
 * Compares the columns of the table's latest row with the catalog, and reports each difference once. With `isSettled`, the rows
 * will be read anyway.
 */
export async function reviewWritten(
  scope: TableScope,
  connection: Connection,
  { table, now, isSettled }: { table: TableId; now: StoredTable; isSettled: boolean },
): Promise<void> {
  const [{ state }, { states }] = [scope.context, scope.capture];
  const stored = state?.get(entryOf(now.oid));
  const current: WrittenTable = {
    name: qualifiedName(table),
    columns: Object.entries(now.columns).map(([number, [name]]) => [name, Number(number)]),
  };
  state?.set(entryOf(now.oid), JSON.stringify(current));
  if (stored === undefined || isSettled) return;
  const written = JSON.parse(stored) as WrittenTable;
  if (written.name !== current.name)
    return states.suspect(table, { cause: `${written.name} was renamed to ${current.name}`, reach: "removed" });
  const remaining = new Map(current.columns);
  states.forgetColumns(
    table,
    written.columns.flatMap(([name]) => (remaining.has(name) ? [] : name)),
  );
  const numbers = new Map(written.columns);
  const isUnwritten = (name: string, number: number): boolean =>
    numbers.get(name) !== number && scope.capture.capturesColumn(table, name);
  if (!current.columns.some(([name, number]) => isUnwritten(name, number!))) return;
  // Only the definition shows which columns are published.
  const { table: captured } = await describeScan(scope, connection, { ...table, oid: now.oid });
  for (const column of captured.columns) {
    const { name, schema } = column;
    if (!isUnwritten(name, remaining.get(name)!)) continue;
    const suspect = (what: string, kind: "unknown" | "new-columns" = "unknown") =>
      states.suspect(table, { cause: `The column ${name} of ${current.name} ${what}`, reach: "changed" }, { kind });
    if (numbers.has(name)) suspect("was replaced");
    else {
      states.noteNewColumn(table, name, { hasValues: schema.defaultValue !== undefined });
      const wasRenamed = written.columns.some(([each]) => !remaining.has(each));
      const kind = !wasRenamed && captured.hasInitialValue(name) ? "new-columns" : "unknown";
      if (wasRenamed || !captured.startedWithDefault(column))
        suspect("is new, and older rows may have other values than its default", kind);
    }
  }
}
