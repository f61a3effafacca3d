/**
 * Reads from the table what a change lacks. One case is a large (TOAST) value that an update did not change, which the server
 * does not send. The other is a deferrable key that the change gave up, and that another row, the *successor*, may now have. A
 * row may have changed again by the time it is read, but then another event follows, so the last event of each key is always
 * right.
 */
import { qualifiedName, type TableId } from "@moldau/connectors-change-capture";
import { describeTable, publishedRows } from "../catalog/tables";
import type { Connection } from "../connection/connection";
import { codeOf } from "../connection/remedies";
import { identifier, literal } from "../connection/sql";
import type { CapturedTable, Tuple } from "../events/captured-table";
import type { TableScope } from "../events/task-scope";
import type { RowChange } from "./pgoutput";
import { currentColumns } from "./relation-table";

/** The most rows that are read at once. The limit is low because a row can have megabytes. */
export const LOOKUPS_MAX = 32;

export function needsLookup(table: CapturedTable, change: RowChange): boolean {
  return vacatesDeferrableKey(table, change) || lacksValues(table, change);
}

function lacksValues(table: CapturedTable, { after }: RowChange): boolean {
  return after !== undefined && after.includes(undefined) && table.unavailableFields(after).length > 0;
}

/**
 * Whether the change gives up a deferrable key. In `SET id = id + 1`, a row takes a key before another gives it up. The delete
 * event would then erase the wrong row.
 */
export function vacatesDeferrableKey({ table, keyIndexes }: CapturedTable, { before, after }: RowChange): boolean {
  return (
    table.current.isKeyDeferrable &&
    before !== undefined &&
    keyIndexes.some((index) => before[index] !== after?.[index])
  );
}

/** Completes changes of one version of a table. Their transactions must be visible. */
export async function reselect(
  scope: TableScope,
  connection: Connection,
  table: CapturedTable,
  changes: readonly RowChange[],
): Promise<readonly RowChange[]> {
  const { relation } = changes[0]!;
  const current = await describeTable(scope, connection, relation.oid);
  const columns = currentColumns(relation, current);
  const keyIndexes = relation.columns.flatMap(({ name, isIdentity }, index) =>
    (relation.replicaIdentity === "full" ? table.table.key.includes(name) : isIdentity) ? index : [],
  );
  const giveUp = (cause: string): readonly RowChange[] => {
    scope.warnOnce(
      `Changed rows of ${qualifiedName(relation)} cannot be read again, so its copies may be incomplete: ${cause}.`,
    );
    noteUnread(scope, relation);
    return changes;
  };
  if (keyIndexes.length === 0 || keyIndexes.some((index) => !columns[index]))
    return giveUp("the table or its key no longer exists");
  const isReadable = relation.columns.map(
    ({ typeOid }, index) => table.usedIndexes.has(index) && columns[index]?.typeOid === typeOid,
  );
  const selectOf = (tuple: Tuple, readsAll: boolean): string => {
    const list = columns.map((column, index) =>
      isReadable[index] && (readsAll || tuple[index] === undefined) ? identifier(column!.name) : "NULL",
    );
    const key = keyIndexes.map((index) =>
      typeof tuple[index] === "string" ? `${identifier(columns[index]!.name)} = ${literal(tuple[index])}` : "false",
    );
    return `SELECT ${list.join(", ")} ${publishedRows(current, ...key)} LIMIT 1`;
  };
  const selects = changes.flatMap((change) => [
    ...(vacatesDeferrableKey(table, change) ? [selectOf(change.before!, true)] : []),
    ...(lacksValues(table, change) ? [selectOf(change.after!, false)] : []),
  ]);
  let results: Tuple[][];
  try {
    results = await connection.texts(selects);
  } catch (error) {
    // A missing permission, or a key whose type has changed.
    if (/^(42501|22)/.test(codeOf(error) ?? "")) return giveUp((error as Error).message);
    throw error;
  }
  // The results are in the order of `selects`.
  let at = 0;
  const nextRow = () => results[at++]![0]?.map((text, index) => (isReadable[index] ? text : undefined));
  return changes.map((change) => {
    const successor = vacatesDeferrableKey(table, change)
      ? nextRow()?.map((text, index) => (keyIndexes.includes(index) ? change.before![index] : text))
      : undefined;
    if (!lacksValues(table, change)) return { ...change, successor };
    const found = nextRow();
    if (found === undefined) return { ...change, successor, isSuperseded: true };
    const after = change.after!.map((text, index) => (text === undefined ? found[index] : text));
    return { ...change, successor, after };
  });
}

/** Repairs the rows whose last events have remained incomplete. */
export function noteUnread({ capture: { states } }: TableScope, table: TableId): void {
  const cause = `Changed rows of ${qualifiedName(table)} could not be read again`;
  states.suspect(table, { cause, reach: "changed" });
}
