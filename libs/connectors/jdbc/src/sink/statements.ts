// Turns the changes of one table into statements, in order. Neighbouring changes with the same columns share a statement.
import { DataError, errorKindOf } from "@moldau/connect";
import type { Zone } from "@moldau/rows";
import type { Database } from "../database/database";
import { cellOf } from "./cells";
import type { Change } from "./changes";
import type { SinkSettings } from "./config";
import type { TargetColumn, TargetTable } from "./target-table";

const ROWS_MAX = 1000;
/** A character has up to three bytes, and the smallest default of max_allowed_packet is 4 MiB. */
const CHARACTERS_MAX = 1 << 20;

type Table = Pick<TargetTable, "quoted" | "columnOf">;

export interface StatementOptions {
  readonly database: Database;
  readonly table: Table;
  readonly mode: SinkSettings["insert.mode"];
  readonly zone: Zone;
}

export interface Statement {
  readonly sql: string;
  /** What follows if the statement matches no row. */
  readonly unmatched?: { readonly sql?: string; readonly warning?: string | undefined };
}

/** One row of a statement, between its head and its tail. A row with an id replaces an earlier one with that id. */
interface Part {
  readonly head: string;
  readonly row: string;
  readonly id?: string | undefined;
  readonly separator?: string;
  readonly tail?: string;
}

interface Group extends Part {
  readonly rows: Map<string | number, string>;
  characters: number;
}

interface Assignment {
  readonly column: TargetColumn;
  readonly literal: string;
}

/** @throws DataError */
export function statementsOf(changes: readonly Change[], options: StatementOptions): Statement[] {
  const statements: (Statement | Group)[] = [];
  let group: Group | undefined;
  for (const change of changes) {
    const part = partOf(change, options);
    if ("sql" in part) {
      statements.push(part);
      group = undefined;
      continue;
    }
    if (
      group?.head !== part.head ||
      group.rows.size === ROWS_MAX ||
      group.characters + part.row.length > CHARACTERS_MAX
    ) {
      statements.push((group = { ...part, rows: new Map(), characters: 0 }));
    }
    group.rows.set(part.id ?? group.rows.size, part.row);
    group.characters += part.row.length;
  }
  return statements.map((each) =>
    "sql" in each
      ? each
      : { sql: each.head + [...each.rows.values()].join(each.separator ?? ", ") + (each.tail ?? "") },
  );
}

const namesOf = (list: readonly Assignment[]): string[] => list.map(({ column }) => column.quoted);
const rowOf = (list: readonly Assignment[]): string => `(${list.map(({ literal }) => literal).join(", ")})`;
const pairsOf = (list: readonly Assignment[]): string[] =>
  list.map(({ column, literal }) => `${column.quoted} = ${literal}`);
const isIdentity = ({ column }: Assignment): boolean => column.isAlwaysIdentity === true;
const isWritable = ({ column }: Assignment): boolean => !column.isGenerated;

function partOf(change: Change, options: StatementOptions): Part | Statement {
  const { database, table, mode } = options;
  // TRUNCATE would commit the transaction in MySQL.
  if (change.kind === "truncate") return { sql: `DELETE FROM ${table.quoted}` };
  const keys = assignmentsOf(change, "keys", options);
  if (change.kind === "delete") return deletion(table, keys);
  const others = assignmentsOf(change, "others", options).filter(isWritable);
  if (mode === "update") {
    return {
      sql: update(table, keys, others),
      unmatched: { warning: "An update matched no row. Use insert.mode=upsert to add rows." },
    };
  }
  const { head, row } = insertion(table, [...keys.filter(isWritable), ...others]);
  if (mode === "insert") return { head, row };
  if (change.partial === "superseded") return { sql: update(table, keys, others) };
  // NOT NULL is checked before the conflict, so an upsert cannot leave a column out.
  if (change.partial || others.some(isIdentity) || keys.some(({ column }) => column.isDeferrableKey)) {
    const warning =
      change.partial &&
      `A new row of ${table.quoted} lacks a large value that the source did not send. Set the source table's REPLICA IDENTITY to FULL, and take a snapshot of it.`;
    return { sql: update(table, keys, others), unmatched: { sql: head + row, warning } };
  }
  // PostgreSQL rejects a statement that changes a row twice.
  const id = database.dialect === "postgresql" ? rowOf(keys) : undefined;
  return { head, row, id, tail: ` ${database.onConflict(namesOf(keys), namesOf(others))}` };
}

function deletion(table: Table, keys: readonly Assignment[]): Part {
  const head = `DELETE FROM ${table.quoted} WHERE `;
  // For `(a, b) IN ((1, 2))`, MariaDB reads the whole table.
  if (keys.length > 1) return { head, row: `(${pairsOf(keys).join(" AND ")})`, separator: " OR " };
  return { head: `${head}${keys[0]!.column.quoted} IN (`, row: keys[0]!.literal, tail: ")" };
}

function insertion(table: Table, all: readonly Assignment[]): Part {
  if (all.length === 0) throw new DataError("The record has no field to write.");
  const overriding = all.some(isIdentity) ? " OVERRIDING SYSTEM VALUE" : "";
  return { head: `INSERT INTO ${table.quoted} (${namesOf(all).join(", ")})${overriding} VALUES `, row: rowOf(all) };
}

/** An identity column cannot be updated. It is part of the condition, so that a different value does not go unnoticed. */
function update(table: Table, keys: readonly Assignment[], others: readonly Assignment[]): string {
  const where = `WHERE ${pairsOf([...keys, ...others.filter(isIdentity)]).join(" AND ")}`;
  const changed = (others.length > 0 ? others : keys).filter((each) => !isIdentity(each));
  return changed.length > 0
    ? `UPDATE ${table.quoted} SET ${pairsOf(changed).join(", ")} ${where}`
    : `SELECT FROM ${table.quoted} ${where}`;
}

/** @throws DataError */
function assignmentsOf(
  change: Change,
  part: "keys" | "others",
  { database, table, zone }: StatementOptions,
): Assignment[] {
  const assignments: Assignment[] = [];
  for (const { name, schema, value } of change[part]) {
    const column = table.columnOf(name);
    if (!column) continue;
    if (assignments.some((each) => each.column.quoted === column.quoted))
      throw new DataError(`Two fields belong to the column ${column.name}. Rename one.`);
    try {
      const isEncoded =
        column.kind === "bits"
          ? !schema?.name && value !== null && typeof value !== "boolean" && typeof value !== "number"
          : column.kind === "bytes" && !schema && typeof value === "string";
      if (change.isEvent && isEncoded)
        throw new DataError(
          "The column is binary, and no schema gives the encoding of the value. Use Avro, or JSON with schemas.",
        );
      const cell = cellOf(value, schema, { type: column, dialect: database.dialect, zone });
      assignments.push({ column, literal: database.literal(cell, column) });
    } catch (cause) {
      const problem = errorKindOf(cause) ? (cause as Error).message : "The value does not match its schema.";
      throw new DataError(`The field ${name} cannot be written. ${problem}`, { cause });
    }
  }
  return assignments;
}
