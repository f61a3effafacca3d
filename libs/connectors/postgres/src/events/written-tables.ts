// Copies follow a migration only with the table's next row, which an idle table never sends. The task therefore keeps the name
// and the columns of each table's latest row in its state, and each review compares them with the catalog.
import { newColumnWarning, qualifiedName, reportStaleRows, type TableId } from "@moldau/connectors-change-capture";
import type { StoredTable } from "../catalog/storage";
import { describeTable } from "../catalog/tables";
import type { Connection } from "../connection/connection";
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

/** Reports each difference once. With `isSettled`, the rows will be read anyway, or the table has just been reported. */
export async function reviewWritten(
  scope: TableScope,
  connection: Connection,
  { table, now, isSettled }: { table: TableId; now: StoredTable; isSettled: boolean },
): Promise<void> {
  const { state, log, connectorName } = scope.context;
  const stored = state?.get(entryOf(now.oid));
  const current: WrittenTable = {
    name: qualifiedName(table),
    columns: Object.entries(now.columns).map(([number, [name]]) => [name, Number(number)]),
  };
  state?.set(entryOf(now.oid), JSON.stringify(current));
  if (stored === undefined || isSettled) return;
  const written = JSON.parse(stored) as WrittenTable;
  const warn = (cause: string): void => reportStaleRows(scope.context, table, cause);
  if (written.name !== current.name) return warn(`${written.name} was renamed to ${current.name}`);

  const numbers = new Map(written.columns);
  const isUnwritten = (name: string, number: number): boolean =>
    numbers.get(name) !== number && scope.capture.capturesColumn(table, name);
  if (!current.columns.some(([name, number]) => isUnwritten(name, number!))) return;
  // Only the definition shows which columns are published.
  for (const { name, number } of (await describeTable(scope, connection, now.oid)).columns) {
    if (!isUnwritten(name, number)) continue;
    if (numbers.has(name)) warn(`The column ${name} of ${current.name} was replaced`);
    else log.warn(newColumnWarning(connectorName, table, name));
  }
}
