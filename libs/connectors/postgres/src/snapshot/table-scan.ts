// Builds the statement that reads the remaining rows of one table for a snapshot. Rows are read in the order of their key, so
// that an interrupted snapshot can continue after the last one. Before it continues, a *catch-up* streams the changes that were
// made in the meantime, normally only for the rows that have already been read (`catch-up.ts`).
import { qualifiedName, type SummedSource, type TableId } from "@moldau/connectors-change-capture";
import { ancestorsOf, describeTable, publishedRows } from "../catalog/tables";
import { describeTypes } from "../catalog/types";
import type { Connection } from "../connection/connection";
import { identifier, literal } from "../connection/sql";
import { CapturedTable } from "../events/captured-table";
import type { TableScope } from "../events/task-scope";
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
  /** Whether a catch-up needs all changes of the table, because the rows that have been read cannot be told apart. */
  readonly keepsChanges: boolean;
}

export interface ScanDescription {
  readonly table: CapturedTable;
  /** The columns by which rows are sorted. It is empty if the table has no key that a scan can continue from. */
  readonly order: OrderColumn[];
  /** Returns a select list with NULL for each column that is not selected, so that all columns keep their positions. */
  readonly selectList: (isSelected: (name: string, index: number) => boolean) => string;
  /**
   * Describes the table for statements that compute checksums of its rows, so that a comparison with its topic can skip equal
   * ranges of keys without reading them. These statements run outside a transaction.
   */
  readonly summed: () => SummedSource;
  /** Returns SQL for the values of a key, such as `'10'::integer`. */
  readonly literalOf: (values: readonly string[]) => string;
  /** Returns the statement for the rows after a key. `after` is a result of `literalOf`, and `filter` is an SQL condition. */
  readonly select: (rows: { after: string | undefined; filter?: string | undefined }) => string;
}

/**
 * Returns a text that identifies a table and its sort order. It is stored with the last key of a chunk of rows (`ChunkKey`).
 * If it differs at the next chunk, that key no longer applies, and reading starts at the first row again.
 */
export function chunkOrder(oid: number, order: readonly OrderColumn[]): string {
  return [oid, ...order.map(({ name, cast }) => name + cast)].join();
}

/** Reads a table's current columns from the catalog, and chooses the order in which its rows are read. */
export async function describeScan(
  scope: TableScope,
  connection: Connection,
  { oid, namespace, name }: TableId & { readonly oid: number },
): Promise<ScanDescription> {
  const current = await describeTable(scope, connection, oid);
  const { columns, key, identity } = current;
  const types = await describeTypes(
    connection,
    columns.map(({ typeOid }) => typeOid),
  );
  const ancestors = await ancestorsOf(scope, connection, { oid, columns });
  const table = new CapturedTable(scope, { oid, namespace, name, ancestors, columns, key, current }, types);
  const candidates = identity.map((name) => {
    const index = columns.findIndex((column) => column.name === name);
    return { name, index, cast: columns[index]!.cast };
  });
  const order = candidates.every((column): column is OrderColumn => column.cast !== null) ? candidates : [];
  const keySql = order.map(({ name }) => identifier(name)).join(", ");
  const selectList = (isSelected: (name: string, index: number) => boolean): string =>
    columns.map(({ name }, index) => (isSelected(name, index) ? identifier(name) : "NULL")).join(", ");
  return {
    table,
    order,
    selectList,
    summed(this: void): SummedSource {
      const kinds = new Map(table.columns.map(({ name, type }) => [name, type.kind]));
      return {
        dialect: "postgresql",
        order: order.map(({ name }) => name),
        columns: new Map(
          columns.map(({ name }) => [name, { quoted: identifier(name), typeName: kinds.get(name) ?? "unknown" }]),
        ),
        from: (condition) => publishedRows(current, condition),
        firstRow: async (sql) => (await connection.query<Record<string, string>>(sql)).map(Object.values<string>)[0],
      };
    },
    literalOf: (values: readonly string[]): string =>
      values.map((text, index) => literal(text) + order[index]!.cast).join(", "),
    select: ({ after, filter }: { after: string | undefined; filter?: string | undefined }): string =>
      [
        `SELECT ${selectList((name, index) => table.usedIndexes.has(index) || identity.includes(name))}`,
        publishedRows(current, after && `(${keySql}) > (${after})`, filter),
        keySql && `ORDER BY ${keySql}`,
      ].join(" "),
  };
}

/**
 * Plans the statement for the initial snapshot of a table. It continues after `lastKey`, unless the user's own statement
 * overrides it, or the key has changed.
 */
export async function planScan(
  scope: TableScope,
  connection: Connection,
  listed: TableId & { readonly oid: number },
  lastKey: SnapshotProgress["lastKey"],
): Promise<TableScan> {
  const { oid } = listed;
  const { table, order, selectList, literalOf, select } = await describeScan(scope, connection, listed);
  const override = scope.capture.snapshotOverride(listed);
  if (override !== undefined) {
    const from = `FROM (${override}\n) AS selected`;
    const { fields } = await connection.client.query(`SELECT * ${from} LIMIT 0`);
    const select = `SELECT ${selectList((name) => fields.some((field) => field.name === name))} ${from}`;
    return { oid, table, select, order: [], lastKey: undefined, keepsChanges: true };
  }
  if (lastKey && (lastKey.length !== order.length || lastKey.some(([name], index) => name !== order[index]!.name))) {
    scope.warnOnce(`The key of ${qualifiedName(listed)} has changed, so its snapshot starts again.`);
    return { oid, table, select: select({ after: undefined }), order, lastKey: undefined, keepsChanges: true };
  }
  const after = lastKey && literalOf(lastKey.map(([, text]) => text));
  return { oid, table, select: select({ after }), order, lastKey: after, keepsChanges: false };
}
