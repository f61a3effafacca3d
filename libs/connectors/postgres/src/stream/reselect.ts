// Reads from the table what a change lacks. A row may have changed again by then, but then another event follows, so the last
// event of each key is always right.
import { qualifiedName } from "@moldau/connectors-change-capture";
import { describeTable, publishedRows } from "../catalog/tables";
import type { Connection } from "../connection/connection";
import { codeOf } from "../connection/remedies";
import { identifier, literal } from "../connection/sql";
import type { CapturedTable, Tuple } from "../events/captured-table";
import type { TableScope } from "../events/task-scope";
import type { RowChange } from "./pgoutput";
import { currentColumns } from "./relation-table";

/** Each row can have megabytes. */
export const LOOKUPS_MAX = 32;

export function needsLookup({ config }: TableScope, table: CapturedTable, change: RowChange): boolean {
  if (vacatesDeferrableKey(table, change)) return true;
  const { after } = change;
  return (
    after !== undefined &&
    after.includes(undefined) &&
    config["unavailable.value.handling.mode"] === "reselect" &&
    table.unavailableFields(after).length > 0
  );
}

/** In `SET id = id + 1`, a row takes a key before another gives it up. The delete event would then erase the wrong row. */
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
    return changes;
  };
  if (keyIndexes.length === 0 || keyIndexes.some((index) => !columns[index]))
    return giveUp("the table or its key no longer exists");
  const isReadable = relation.columns.map(
    ({ typeOid }, index) => table.usedIndexes.has(index) && columns[index]?.typeOid === typeOid,
  );
  const selects = changes.map((change) => {
    const isVacated = vacatesDeferrableKey(table, change);
    const tuple = (isVacated ? change.before : change.after)!;
    const list = columns.map((column, index) =>
      isReadable[index] && (isVacated || tuple[index] === undefined) ? identifier(column!.name) : "NULL",
    );
    const key = keyIndexes.map((index) =>
      typeof tuple[index] === "string" ? `${identifier(columns[index]!.name)} = ${literal(tuple[index])}` : "false",
    );
    return `SELECT ${list.join(", ")} ${publishedRows(current, ...key)} LIMIT 1`;
  });
  let results: Tuple[][];
  try {
    results = await connection.texts(selects);
  } catch (error) {
    // A missing permission, or a key whose type has changed.
    if (/^(42501|22)/.test(codeOf(error) ?? "")) return giveUp((error as Error).message);
    throw error;
  }
  return changes.map((change, at) => {
    const found = results[at]![0]?.map((text, index) => (isReadable[index] ? text : undefined));
    if (vacatesDeferrableKey(table, change)) {
      return {
        ...change,
        successor: found?.map((text, index) => (keyIndexes.includes(index) ? change.before![index] : text)),
      };
    }
    if (found === undefined) return { ...change, isSuperseded: true };
    return { ...change, after: change.after!.map((text, index) => (text === undefined ? found[index] : text)) };
  });
}
