// The statement that reads the remaining rows of one table.
import { ConfigError } from "@moldau/connect";
import { qualifiedName } from "@moldau/connectors-change-capture";
import { describeTable, type ListedTable } from "../catalog/tables";
import { describeTypes } from "../catalog/types";
import type { Connection } from "../connection/connection";
import { identifier, literal, tableIdentifier } from "../connection/sql";
import { CapturedTable } from "../events/captured-table";
import type { TaskScope } from "../events/task-scope";
import type { SnapshotProgress } from "../offsets";

export interface OrderColumn {
  readonly name: string;
  /** The position in a row of the scan. */
  readonly index: number;
  /** SQL that gives a text value the column's type and collation. */
  readonly cast: string;
}

export interface TableScan {
  readonly oid: number;
  readonly table: CapturedTable;
  readonly select: string;
  /** The columns by which rows are sorted. Without any, the scan cannot be resumed within the table. */
  readonly order: readonly OrderColumn[];
  /** SQL for the key of the last row that an earlier task read. */
  readonly lastKey: string | undefined;
  /** Whether the user's statement selects the rows. */
  readonly isOverridden: boolean;
}

/** @throws ConfigError if the table's key has changed since `lastKey` was stored */
export async function planScan(
  scope: TaskScope,
  connection: Connection,
  listed: ListedTable,
  lastKey: SnapshotProgress["lastKey"],
): Promise<TableScan> {
  const { oid, namespace, name } = listed;
  const { columns, key, identity } = await describeTable(connection, oid);
  const types = await describeTypes(
    connection,
    columns.map(({ typeOid }) => typeOid),
  );
  const table = new CapturedTable(scope, { namespace, name, columns, key }, types);
  const selectList = (isSelected: (name: string, index: number) => boolean): string =>
    columns.map(({ name }, index) => (isSelected(name, index) ? identifier(name) : "NULL")).join(", ");

  const override = scope.capture.snapshotOverride(listed);
  if (override !== undefined) {
    const from = `FROM (${override}\n) AS selected`;
    const { fields } = await connection.client.query(`SELECT * ${from} LIMIT 0`);
    const select = `SELECT ${selectList((name) => fields.some((field) => field.name === name))} ${from}`;
    return { oid, table, select, order: [], lastKey: undefined, isOverridden: true };
  }

  const candidates = identity.map((name) => {
    const index = columns.findIndex((column) => column.name === name);
    return { name, index, cast: columns[index]!.cast };
  });
  const order = candidates.every((column): column is OrderColumn => column.cast !== null) ? candidates : [];
  if (lastKey && (lastKey.length !== order.length || lastKey.some(([name], index) => name !== order[index]!.name))) {
    throw new ConfigError(
      `The key of ${qualifiedName(listed)} changed while its snapshot was interrupted. Reset the connector's offsets.`,
    );
  }
  const keySql = order.map(({ name }) => identifier(name)).join(", ");
  const lastKeySql = lastKey?.map(([, text], index) => literal(text) + order[index]!.cast).join(", ");
  const select = [
    `SELECT ${selectList((name, index) => table.usedIndexes.has(index) || identity.includes(name))}`,
    // The tables that inherit from this one have their own scans.
    `FROM ${listed.isPartitioned ? "" : "ONLY "}${tableIdentifier(listed)}`,
    ...(lastKeySql ? [`WHERE (${keySql}) > (${lastKeySql})`] : []),
    ...(keySql ? [`ORDER BY ${keySql}`] : []),
  ].join(" ");
  return { oid, table, select, order, lastKey: lastKeySql, isOverridden: false };
}
