/**
 * DDL can change or rename all rows of a table without an event. PostgreSQL does not send DDL, so the task compares each
 * version of a table (`now`) with the previous one (`known`), which it keeps in its state. If older rows may differ from their
 * events, the table becomes *suspect*, and is compared with its topic. A column's `number` is its attnum, which survives a
 * rename, and `fileNumber` changes when the table is rewritten.
 */
import { qualifiedName, type Suspicion, type TableId } from "@moldau/connectors-change-capture";
import type { AlteredColumn } from "../catalog/storage";
import type { Lsn } from "../lsn";
import type { CapturedTable } from "./captured-table";
import { noteSkipped, replacement, retyping } from "./storage-review";
import type { TableScope } from "./task-scope";

type KnownColumn = readonly [name: string, typeOid: number, typeModifier: number, number: number | null];

interface KnownTable {
  readonly name: string;
  readonly key: string;
  readonly fileNumber: number | undefined;
  readonly columns: readonly KnownColumn[];
  /** Copies keep a dropped column, and its values. */
  readonly dropped: readonly string[];
  /** The transaction in which the stream showed this version. */
  readonly commitLsn: Lsn | undefined;
}

const DROPPED_MAX = 100;

/**
 * Compares a version of a table with the previous one. Call it before the version's first record. With `isReadAgain`, all rows
 * follow, so there is nothing to report.
 */
export function noteVersion(
  { context, capture, config }: TableScope,
  captured: CapturedTable,
  {
    isReadAgain = false,
    commitLsn,
    altered = [],
  }: { isReadAgain?: boolean; commitLsn?: Lsn; altered?: readonly AlteredColumn[] } = {},
): void {
  const { table } = captured;
  const name = qualifiedName(table);
  const known = knownTable(context, table.oid);
  if (isRepeated(known, commitLsn)) return;
  const columns = captured.columns.map(({ name, index }): KnownColumn => {
    const { typeOid, typeModifier } = table.columns[index]!;
    const number = table.current.columns.find((each) => each.name === name)?.number;
    const [, , , knownNumber] = known?.columns.find(([each]) => each === name) ?? [];
    return [name, typeOid, typeModifier, number ?? knownNumber ?? null];
  });
  const earlier = known ? [...known.dropped, ...known.columns.map(([each]) => each)] : [];
  const now: KnownTable = {
    name,
    columns,
    commitLsn,
    key: captured.keyIndexes.map((index) => table.columns[index]!.name).join(", "),
    fileNumber: table.current.location?.fileNumber,
    dropped: earlier.filter((each) => !columns.some(([name]) => name === each)).slice(-DROPPED_MAX),
  };
  const isReplaced = Number(context.state?.get(`name:${name}`) ?? table.oid) !== table.oid;
  const cause = (known && causeOfStaleRows(captured, { known, now })) ?? laterReplacement(captured, altered);
  const isExtended =
    known && !altered.some(({ isDropped }) => isDropped) && hasOnlyNewColumns(captured, { known, now });
  const kind = isExtended ? "new-columns" : "unknown";
  if (cause && !isReadAgain) capture.states.suspect(table, { cause, reach: "changed" }, { kind });
  if (known && !isReadAgain)
    for (const each of changesOfType({ known, now }, config)) capture.states.suspect(table, each);
  if (known && JSON.stringify([known.columns, known.key]) !== JSON.stringify([columns, now.key]))
    capture.states.noteRedefined(table);
  for (const column of known && !isReadAgain ? captured.columns : [])
    if (column.schema.defaultValue !== undefined && !known!.columns.some(([each]) => each === column.name))
      capture.states.repairs.noteNewDefault(table, column.name);
  const suspicion = isReplaced ? replacement(name) : known && changeOfIdentity({ known, now });
  // Reading the rows again does not remove those with the old key.
  if (suspicion && (!isReadAgain || known?.name === name)) capture.states.suspect(table, suspicion);
  context.state?.set(`table:${table.oid}`, JSON.stringify(now));
  context.state?.set(`name:${name}`, String(table.oid));
}

/** Call it for the changes of a table that the filters leave out. */
export function noteUncaptured(scope: TableScope, table: TableId & { readonly oid: number }, commitLsn: Lsn): void {
  const { context } = scope;
  const known = knownTable(context, table.oid);
  const name = qualifiedName(table);
  if (known === undefined) return noteSkipped(scope, table);
  if (known.name === name || isRepeated(known, commitLsn)) return;
  context.log.warn(
    `${known.name} was renamed to ${name}, which the filters leave out, so its changes are no longer captured.`,
  );
  context.state?.set(`table:${table.oid}`, JSON.stringify({ ...known, name, commitLsn }));
}

/** After a crash, the server repeats older versions, which would look like migrations in reverse. */
function isRepeated(known: KnownTable | undefined, commitLsn: Lsn | undefined): boolean {
  return commitLsn !== undefined && commitLsn < (known?.commitLsn ?? 0);
}

function knownTable({ state }: TableScope["context"], oid: number): KnownTable | undefined {
  const stored = state?.get(`table:${oid}`);
  return stored === undefined ? undefined : (JSON.parse(stored) as KnownTable);
}

/** Returns the suspicions for the columns that both versions have with different types. */
function changesOfType(
  { known, now }: Record<"known" | "now", KnownTable>,
  { capture }: { capture: boolean },
): Suspicion[] {
  const typeOf = ([, typeOid, typeModifier]: KnownColumn): string => [typeOid, typeModifier].join(":");
  return now.columns.flatMap((column) => {
    const [name] = column;
    const before = known.columns.find(([each]) => each === name) ?? column;
    return retyping(`The column ${name} of ${now.name}`, { from: typeOf(before), to: typeOf(column), capture });
  });
}

function changeOfIdentity({ known, now }: Record<"known" | "now", KnownTable>): Suspicion | undefined {
  if (known.name !== now.name) return { cause: `${known.name} was renamed to ${now.name}`, reach: "removed" };
  if (known.key === now.key) return undefined;
  return { cause: `The key of ${now.name} has changed from (${known.key}) to (${now.key})`, reach: "removed" };
}

/**
 * Whether the only change is new columns with an initial value. Django drops the default of a new column at once, so only the
 * catalog shows that all rows have received a value.
 */
function hasOnlyNewColumns(captured: CapturedTable, { known, now }: Record<"known" | "now", KnownTable>): boolean {
  const count = known.columns.length;
  return (
    known.fileNumber === now.fileNumber &&
    JSON.stringify(now.columns.slice(0, count)) === JSON.stringify(known.columns) &&
    now.columns.slice(count).some(([name]) => captured.hasInitialValue(name))
  );
}

function causeOfStaleRows(
  captured: CapturedTable,
  { known, now }: Record<"known" | "now", KnownTable>,
): string | undefined {
  const hasLostColumn = known.columns.some(([name]) => now.dropped.includes(name));
  for (const [index, [name, , , number]] of now.columns.entries()) {
    const subject = `The column ${name} of ${now.name}`;
    const old = known.columns.find(([each]) => each === name);
    if (old) {
      const [, , , oldNumber] = old;
      if (oldNumber !== number) return `${subject} was replaced`;
    } else if (hasLostColumn || known.dropped.includes(name)) {
      return `${subject} was renamed, or has replaced another column`;
    } else if (
      known.fileNumber !== now.fileNumber ||
      known.columns.some(([, , , each]) => each! > number!) ||
      !captured.startedWithDefault(captured.columns[index]!)
    ) {
      return `${subject} was added, and older rows may have other values than its default`;
    }
  }
  return undefined;
}

/**
 * In a backlog, a column may since have been dropped and added again, and both versions then match the same column of the
 * catalog. More columns have been dropped in that case than this version has lost.
 */
function laterReplacement({ table, columns }: CapturedTable, altered: readonly AlteredColumn[]): string | undefined {
  const lost = table.columns.filter(({ name }) => !table.current.columns.some((each) => each.name === name));
  if (altered.filter(({ isDropped }) => isDropped).length <= lost.length) return undefined;
  const candidates = altered.slice(altered.findIndex(({ isDropped }) => isDropped));
  const column = candidates.find(({ name }) => columns.some((each) => each.name === name));
  return column && `The column ${column.name} of ${qualifiedName(table)} may have been replaced`;
}
