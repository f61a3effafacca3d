// Replaces the rows of a copy's table with those of the table that was built beside it, in one step for its readers.
//
// In PostgreSQL, the rows move into the existing table within one transaction, which keeps its indexes, grants, constraints,
// triggers, policies and partitions. MySQL has no transactions for DDL, so a table with the same definition is filled and renamed.
// Both keep what other applications have added, and the source does not have: *own* columns and *extra* rows. These are first
// copied to the table `former`. The table is then filled from the staging table, joined with the own columns, and the extra rows
// are carried over. Extra rows that the new types cannot hold remain in the table `saved`.
import { errorKindOf } from "@moldau/connect";
import type { Target } from "../target";
import type { TargetColumn, TargetTable } from "../target-table";
import { alterColumns, converted, withShortLockWaits } from "./alteration";
import { canonical, keepsValues, type Retype } from "./column-types";
import { withoutViews } from "./dependent-views";
import { type BlockingLimit, givingWay, withoutReadLocks } from "./other-sessions";
import { checkSwap } from "./swap-obstacles";

export interface SwapOptions {
  readonly target: Target;
  readonly table: TargetTable;
  /** The staging table, which has the source's columns and rows. */
  readonly staged: TargetTable;
  /** The names of the key's columns. */
  readonly key: readonly string[];
  /** Quoted names that are free: for the former rows, for the new table in MySQL, and for rows that the new types cannot hold. */
  readonly names: Readonly<Record<"former" | "next" | "saved", string>>;
  readonly limit: BlockingLimit;
  /** Brings both tables up to date. In PostgreSQL, the table is locked by then. */
  catchUp(this: void): Promise<void>;
}

/** Swaps the rows. The table `names.saved` remains only if the new types reject or change rows that the source does not have. */
export async function swap(options: SwapOptions): Promise<void> {
  const { database } = options.table;
  if (database.dialect === "mysql") return withoutReadLocks(database, () => swapByName(options));
  await withShortLockWaits(database, () => givingWay(database, options.limit, () => swapRows(options)));
}

/** Call it in a transaction. */
async function swapRows(options: SwapOptions): Promise<void> {
  const { target, table, names } = options;
  const { database } = table;
  // Readers see the former rows until the commit, unless a type changes.
  await database.execute(`LOCK TABLE ${table.quoted} IN EXCLUSIVE MODE`);
  const { hasActions } = await checkSwap(target, table);
  if (hasActions) await database.execute("SET LOCAL session_replication_role = replica");
  await options.catchUp();
  const layout = await layoutOf(options);
  await database.execute(`CREATE UNLOGGED TABLE ${names.former} AS SELECT * ${keptRows(table, layout)}`);
  await database.execute(`DELETE FROM ${table.quoted}`);
  await withoutViews(
    table,
    layout.retypes.map(({ column }) => column),
    async () => {
      await alterColumns(table, layout.retypes);
      const places = { into: table.quoted, former: names.former };
      await fill(options, layout, places);
      await database.execute("SAVEPOINT extra_rows");
      if (!(await carryOver(table, layout, places))) await database.execute("ROLLBACK TO SAVEPOINT extra_rows");
      const lost = `FROM ${names.former} f WHERE ${layout.isExtra}
          AND NOT EXISTS (SELECT 1 FROM ${table.quoted} s WHERE ${layout.isSameRow} AND ${layout.isExact})`;
      if ((await database.execute(`SELECT 1 ${lost} LIMIT 1`)) > 0)
        await database.execute(`CREATE TABLE ${names.saved} AS SELECT * ${lost}`);
    },
  );
  await database.execute(`DROP TABLE ${names.former}`);
  await target.fence?.check();
}

/**
 * MySQL's swap. It fills the table `next`, renames the old table to `saved` and `next` to the table's name, and then repeats
 * what applications have written meanwhile.
 */
async function swapByName(options: SwapOptions): Promise<void> {
  const { target, table, names } = options;
  const { database } = table;
  await options.catchUp();
  const layout = await layoutOf(options);
  await database.execute(`CREATE TABLE ${names.next} LIKE ${table.quoted}`);
  await alterColumns(table, layout.retypes, names.next);
  const all = [...layout.copied, ...layout.own];
  await database.execute(`CREATE TABLE ${names.former} LIKE ${table.quoted}`);
  await database.execute(
    `${insertion(table, names.former, all)} SELECT ${listOf(all).join()} ${keptRows(table, layout)}`,
  );
  await fill(options, layout, { into: names.next, former: names.former });
  await carryOver(table, layout, { into: names.next, former: names.former });
  await checkSwap(target, table);
  await target.fence?.check();
  await withShortLockWaits(database, async () => {
    await database.execute(`RENAME TABLE ${table.quoted} TO ${names.saved}, ${names.next} TO ${table.quoted}`);
  });
  const hasRepeatedChanges = await repeatChanges(options, layout);
  await carryOver(table, layout, { into: table.quoted, former: names.saved });
  const isExact = hasRepeatedChanges ? layout.isExact : "FALSE";
  const isKept = `EXISTS (SELECT 1 FROM ${table.quoted} s WHERE ${layout.isSameRow} AND ${isExact})`;
  const isLost = `${layout.isExtra} AND NOT ${isKept}`;
  const hasLost = (await database.execute(`SELECT 1 FROM ${names.saved} f WHERE ${isLost} LIMIT 1`)) > 0;
  await database.execute(
    hasLost ? `DELETE f FROM ${names.saved} f WHERE NOT (${isLost})` : `DROP TABLE ${names.saved}`,
  );
}

/**
 * MySQL cannot rename a table and keep its writers waiting meanwhile. This repeats in the new table (`s`) what applications did
 * to their rows and columns between the copy of the former rows (`b`) and the rename (`f`). False if the table rejects that.
 */
async function repeatChanges({ table, names, key }: SwapOptions, layout: Layout): Promise<boolean> {
  const { database } = table;
  const { copied, own, retypes, isSameRow, isExtra, firstKey } = layout;
  // The first comparison follows the collation, and the second rounds floats.
  const isSame = (a: string, b: string) => `(${a} <=> ${b} AND CAST(${a} AS BINARY) <=> CAST(${b} AS BINARY))`;
  const hasSameKey = key.map((name) => `b.${database.quote(name)} = f.${database.quote(name)}`).join(" AND ");
  async function update(columns: readonly TargetColumn[], condition: string): Promise<void> {
    if (columns.length === 0) return;
    const isChanged = ({ quoted }: TargetColumn) => `NOT ${isSame(`f.${quoted}`, `b.${quoted}`)}`;
    const assignments = columns.map((column) => {
      const { name, quoted } = column;
      // A value that has been written since the rename is the newer one.
      const isUntouched = retypes.some((each) => each.column === name) ? "TRUE" : isSame(`s.${quoted}`, `b.${quoted}`);
      return `s.${quoted} = IF(${isChanged(column)} AND ${isUntouched}, f.${quoted}, s.${quoted})`;
    });
    await database.execute(`UPDATE ${names.former} b JOIN ${names.saved} f ON ${hasSameKey} JOIN ${table.quoted} s ON ${isSameRow}
      SET ${assignments.join()} WHERE (${columns.map(isChanged).join(" OR ")}) AND ${condition}`);
  }
  await database.execute(`DELETE s FROM ${names.former} f JOIN ${table.quoted} s ON ${isSameRow}
    LEFT JOIN ${names.saved} b ON ${hasSameKey} WHERE b.${firstKey} IS NULL AND ${isExtra}`);
  await update(own, "TRUE");
  return isAccepted(
    update(
      copied.filter(({ name }) => !key.includes(name)),
      isExtra,
    ),
  );
}

/** The columns and SQL conditions of a swap. In the conditions, `f` is a former row, and `s` a staged one. */
interface Layout {
  readonly retypes: readonly Retype[];
  /** The columns that get their values from the source, and those that only the copy has. */
  readonly copied: readonly TargetColumn[];
  readonly own: readonly TargetColumn[];
  readonly isSameRow: string;
  /** The former row has no staged row, so the source does not have it. */
  readonly isExtra: string;
  /** The conversion has changed none of the row's values. */
  readonly isExact: string;
  /** The quoted name of the key's first column. */
  readonly firstKey: string;
}

/** The staged table decides the types, because the sink may have widened its columns. */
async function layoutOf({ table, staged, key }: SwapOptions): Promise<Layout> {
  await table.describe();
  await staged.describe();
  const written = table.allColumns.filter(({ isGenerated }) => !isGenerated);
  const stagedOf = ({ name }: TargetColumn) => staged.allColumns.find((each) => each.name === name);
  const copied = written.filter(stagedOf);
  const retypes = copied
    .map((column) => ({ column: column.name, from: column.definition!, to: stagedOf(column)!.definition! }))
    .filter(({ from, to }) => canonical(from) !== canonical(to));
  const asText = table.database.dialect === "mysql" ? "BINARY" : "text";
  const isSameRow = key
    .map((name) => {
      const quoted = table.database.quote(name);
      const isRetyped = retypes.some(({ column }) => column === name);
      return isRetyped
        ? `CAST(s.${quoted} AS ${asText}) = CAST(f.${quoted} AS ${asText})`
        : `s.${quoted} = f.${quoted}`;
    })
    .join(" AND ");
  const isExtra = `NOT EXISTS (SELECT 1 FROM ${staged.quoted} s WHERE ${isSameRow})`;
  const isEqual = table.database.dialect === "mysql" ? "<=>" : "IS NOT DISTINCT FROM";
  const comparisons = retypes
    .filter((retype) => !keepsValues(retype))
    .map(({ column }) => table.database.quote(column))
    .map((quoted) => `(CAST(s.${quoted} AS ${asText}) ${isEqual} CAST(f.${quoted} AS ${asText}))`);
  return {
    isExact: comparisons.join(" AND ") || "TRUE",
    retypes,
    copied,
    own: written.filter((column) => !copied.includes(column)),
    isSameRow,
    isExtra,
    firstKey: table.database.quote(key[0]!),
  };
}

type Places = Readonly<Record<"into" | "former", string>>;

const listOf = (columns: readonly TargetColumn[], alias = ""): string[] => columns.map(({ quoted }) => alias + quoted);

/** The FROM and WHERE clauses for the rows with values that the source does not have. */
function keptRows({ quoted }: TargetTable, { own, isExtra }: Layout): string {
  return `FROM ${quoted} f${own.length > 0 ? "" : ` WHERE ${isExtra}`}`;
}

/** Inserts the staged rows, with their values in the copy's own columns. */
async function fill({ table, staged }: SwapOptions, { copied, own, isSameRow }: Layout, { into, former }: Places) {
  const { database } = table;
  const [values, rows] = [listOf(copied, "s."), `${staged.quoted} s`];
  if (own.length > 0)
    await database.execute(
      `${insertion(table, into, [...copied, ...own])} SELECT ${[...values, ...listOf(own, "f.")].join()} FROM ${rows} JOIN ${former} f ON ${isSameRow}`,
    );
  const isNew = own.length > 0 ? ` WHERE NOT EXISTS (SELECT 1 FROM ${former} f WHERE ${isSameRow})` : "";
  await database.execute(`${insertion(table, into, copied)} SELECT ${values.join()} FROM ${rows}${isNew}`);
}

/** Inserts the former rows that the new table lacks. False if it rejects one. */
async function carryOver(table: TargetTable, layout: Layout, { into, former }: Places): Promise<boolean> {
  const { database } = table;
  const all = [...layout.copied, ...layout.own];
  const values = all.map(({ name, quoted }) => {
    const retype = layout.retypes.find(({ column }) => column === name);
    return retype ? converted(database, `f.${quoted}`, retype) : `f.${quoted}`;
  });
  return isAccepted(
    database.execute(`${insertion(table, into, all)} SELECT ${values.join()}
      FROM ${former} f LEFT JOIN ${into} s ON ${layout.isSameRow} WHERE s.${layout.firstKey} IS NULL`),
  );
}

async function isAccepted(statement: Promise<unknown>): Promise<boolean> {
  try {
    await statement;
    return true;
  } catch (error) {
    if (errorKindOf(error) !== "data") throw error;
    return false;
  }
}

function insertion({ database }: TargetTable, into: string, columns: readonly TargetColumn[]): string {
  return `INSERT INTO ${into} (${listOf(columns).join()})${database.dialect === "postgresql" ? " OVERRIDING SYSTEM VALUE" : ""}`;
}
