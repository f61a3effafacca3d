import type { CopyReader, KeyRange } from "@moldau/connect";
import { checksumOf, rangeCondition, type SummedColumn, type SummedTable } from "@moldau/connectors-kit";
import type { FieldValue } from "../sink/changes";
import type { TargetTable } from "../sink/target-table";

interface SummedCopy {
  readonly checksums: CopyReader["checksums"];
  /** The FROM and WHERE clauses, in which the table is called `t`. */
  from(range: KeyRange): string;
}

/**
 * Returns the checksums of a copy's table. The result is undefined if the table lacks a column, if a row can lack its key and
 * so be in no range, or if no index finds a range.
 */
export function summedCopy(
  table: TargetTable,
  fields: Record<"keys" | "others", readonly FieldValue[]>,
): SummedCopy | undefined {
  const { database } = table;
  const columnsOf = (list: readonly FieldValue[]) => list.flatMap(({ name }) => table.columnOf(name) ?? []);
  const [keys, others] = [columnsOf(fields.keys), columnsOf(fields.others)];
  if (keys.length + others.length < fields.keys.length + fields.others.length) return undefined;
  const index = table.ties.uniqueIndexes.find(
    ({ columns }) => columns.length === keys.length && keys.every(({ name }) => columns.includes(name)),
  );
  if (index === undefined || keys.some(({ isNullable }) => isNullable)) return undefined;

  const positions = index.columns.map((column) => keys.findIndex(({ name }) => name === column));
  const summedOf = ({ quoted, nativeName = "" }: (typeof keys)[number]): SummedColumn => ({
    quoted,
    typeName: nativeName,
  });
  const summed: SummedTable = {
    dialect: database.dialect,
    keys: positions.map((at) => summedOf(keys[at]!)),
    from: (condition) => `FROM ${table.quoted} t${condition ? ` WHERE ${condition}` : ""}`,
    firstRow: async (sql) => (await database.rows(sql))[0] as (string | null)[] | undefined,
  };
  return {
    from: (range) => summed.from(rangeCondition(summed, range)),
    checksums: {
      keys: positions.map((at) => fields.keys[at]!.name),
      of: (range) => checksumOf(summed, { range, others: others.map(summedOf) }),
    },
  };
}
