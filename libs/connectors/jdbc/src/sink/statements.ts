// Turns the changes of one table into statements, in order. Neighboring changes with the same columns share a statement.
import { DataError } from "@moldau/connect";
import { LiteralError } from "../database/database";
import type { Change, FieldValue } from "./changes";
import type { SinkSettings } from "./config";
import { enumErrorsOf, withSubstitutes } from "./enum-errors";
import { RowShape, spellField, spellFields, type Spelling } from "./row-shape";
import type { TargetColumn, TargetTable } from "./target-table";

const ROWS_MAX = 1000;
/** A character has up to three bytes, and the smallest default of max_allowed_packet is 4 MiB. */
const CHARACTERS_MAX = 1 << 20;

export interface StatementOptions {
  readonly table: TargetTable;
  readonly mode: SinkSettings["insert.mode"];
  /** An upsert must not overwrite the row of another key. */
  readonly isCopy: boolean;
}

export interface Statement {
  readonly sql: string;
  /** What follows if the statement matches no row. */
  readonly unmatched?: { readonly sql?: string; readonly problem: "no row" | "incomplete row" | undefined };
  /** A query that returns fewer rows afterwards if MySQL has matched a row through another unique index. */
  readonly check?: { readonly sql: string; readonly rows: number } | undefined;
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

/**
 * Returns the statements for the changes. Each change becomes a statement of its own, or a `Part`. Consecutive parts with the
 * same head form a `Group`, which becomes one statement with many rows.
 * @throws DataError
 */
export function statementsOf(changes: readonly Change[], options: StatementOptions): Statement[] {
  const statements: (Statement | Group)[] = [];
  const { table, mode, isCopy } = options;
  const write = changes.find(({ kind }) => kind === "write");
  // MySQL's upsert matches rows through any unique index. If the table has another one, a query checks afterwards that each
  // key exists.
  const isChecked = isCopy && mode === "upsert" && write !== undefined && table.otherUpsertIndex(write) !== undefined;
  const checkOf = ({ id, rows }: Group): Statement["check"] =>
    isChecked && id
      ? { sql: `SELECT 1 FROM ${table.quoted} WHERE ${[...rows.keys()].join(" OR ")}`, rows: rows.size }
      : undefined;
  let group: Group | undefined;
  let partLikePrevious: ReturnType<typeof repetitionOf>;
  const mayHaveEnumErrors = isCopy && table.database.dialect === "mysql";
  for (const change of changes) {
    // A MySQL source can have the empty string in an ENUM, its marker for an invalid value. Strict mode rejects it, so the row
    // is written with a substitute, which UPDATE IGNORE then replaces.
    const enumErrors = mayHaveEnumErrors ? enumErrorsOf(change, table) : [];
    if (enumErrors.length > 0) {
      statements.push(
        ...statementsOf([withSubstitutes(change, enumErrors, table)], options),
        enumErrorUpdate(table, literalsOf(change.keys, table, change), literalsOf(enumErrors, table, change)),
      );
      group = undefined;
      continue;
    }
    const repeated = partLikePrevious?.(change);
    const part = repeated ?? partOf(change, options, isChecked);
    if (!repeated) partLikePrevious = "sql" in part || isChecked ? undefined : repetitionOf(part, change, table);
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
      group = { ...part, rows: new Map(), characters: 0 };
      statements.push(group);
    }
    group.rows.set(part.id ?? group.rows.size, part.row);
    group.characters += part.row.length;
  }
  return statements.map((each) =>
    "sql" in each
      ? each
      : {
          sql: each.head + [...each.rows.values()].join(each.separator ?? ", ") + (each.tail ?? ""),
          check: checkOf(each),
        },
  );
}

/** Returns a function that gives the part of a change with the same fields as this insert or upsert, at a fraction of the cost. */
function repetitionOf(
  { head, id, tail }: Part,
  example: Change,
  table: TargetTable,
): ((change: Change) => Part | undefined) | undefined {
  if (example.kind !== "write" || example.keys.length === 0 || example.others.length === 0) return undefined;
  let shape: RowShape | undefined;
  return (change) => {
    shape ??= new RowShape(example, table, spellingOf(table));
    if (!shape.fits(change) || shape.keys.length < change.keys.length || shape.others.length === 0) return undefined;
    const keys = spellFields(shape.keys, change.keys, ", ");
    return { head, row: `(${keys}, ${spellFields(shape.others, change.others, ", ")})`, id: id && `(${keys})`, tail };
  };
}

const spellingOf =
  ({ database }: TargetTable): Spelling =>
  (cell, column) =>
    database.literal(cell, column);
const namesOf = (list: readonly Assignment[]): string[] => list.map(({ column }) => column.quoted);
const rowOf = (list: readonly Assignment[]): string => `(${list.map(({ literal }) => literal).join(", ")})`;
const pairsOf = (list: readonly Assignment[]): string[] =>
  list.map(({ column, literal }) => `${column.quoted} = ${literal}`);
const isIdentity = ({ column }: Assignment): boolean => column.isAlwaysIdentity === true;
const isWritable = ({ column }: Assignment): boolean => !column.isGenerated;

function partOf(change: Change, { table, mode }: StatementOptions, isChecked: boolean): Part | Statement {
  const { database } = table;
  // TRUNCATE would commit the transaction in MySQL.
  if (change.kind === "truncate") return { sql: `DELETE FROM ${table.quoted}` };
  const keys = literalsOf(change.keys, table, change);
  if (change.kind === "delete") return deletion(table, keys);
  const others = literalsOf(change.others, table, change).filter(isWritable);
  if (mode === "update") {
    return {
      sql: update(table, keys, others),
      unmatched: { problem: "no row" },
    };
  }
  const exact =
    change.keys.some((key) => key.exact) && change.keys.map((key) => ({ ...key, value: key.exact ?? key.value }));
  const inserted = exact ? literalsOf(exact, table, change) : keys;
  const { head, row } = insertion(table, [...inserted.filter(isWritable), ...others]);
  if (mode === "insert") return { head, row };
  if (change.partial === "superseded") return { sql: update(table, keys, others) };
  // NOT NULL is checked before the conflict, so an upsert cannot leave a column out.
  if (change.partial || others.some(isIdentity) || keys.some(({ column }) => column.isDeferrableKey)) {
    return {
      sql: update(table, keys, others),
      unmatched: { sql: head + row, problem: change.partial && "incomplete row" },
    };
  }
  // PostgreSQL rejects a statement that changes a row twice.
  let id: string | undefined;
  if (isChecked) id = pairsOf(keys).join(" AND ");
  else if (database.dialect === "postgresql") id = rowOf(keys);
  return { head, row, id, tail: ` ${database.onConflict(namesOf(keys), namesOf(others))}` };
}

function deletion(table: TargetTable, keys: readonly Assignment[]): Part {
  const head = `DELETE FROM ${table.quoted} WHERE `;
  // For `(a, b) IN ((1, 2))`, MariaDB reads the whole table.
  if (keys.length > 1 || keys[0]!.literal === "NULL") {
    const matches = keys.map(({ column, literal }) => `${column.quoted} ${literal === "NULL" ? "IS" : "="} ${literal}`);
    return { head, row: `(${matches.join(" AND ")})`, separator: " OR " };
  }
  return { head: `${head}${keys[0]!.column.quoted} IN (`, row: keys[0]!.literal, tail: ")" };
}

function insertion(table: TargetTable, all: readonly Assignment[]): Part {
  if (all.length === 0) throw new DataError("The record has no field to write.");
  const overriding = all.some(isIdentity) ? " OVERRIDING SYSTEM VALUE" : "";
  return { head: `INSERT INTO ${table.quoted} (${namesOf(all).join(", ")})${overriding} VALUES `, row: rowOf(all) };
}

/** An identity column cannot be updated. It is part of the condition, so that a different value does not go unnoticed. */
function update(table: TargetTable, keys: readonly Assignment[], others: readonly Assignment[]): string {
  const where = `WHERE ${pairsOf([...keys, ...others.filter(isIdentity)]).join(" AND ")}`;
  const changed = (others.length > 0 ? others : keys).filter((each) => !isIdentity(each));
  return changed.length > 0
    ? `UPDATE ${table.quoted} SET ${pairsOf(changed).join(", ")} ${where}`
    : `SELECT FROM ${table.quoted} ${where}`;
}

/** IGNORE also skips a row that violates a unique index, which the check reveals. */
function enumErrorUpdate(table: TargetTable, keys: readonly Assignment[], errors: readonly Assignment[]): Statement {
  const whereOf = (list: readonly Assignment[]) => `WHERE ${pairsOf(list).join(" AND ")}`;
  return {
    sql: `UPDATE IGNORE ${table.quoted} SET ${pairsOf(errors).join(", ")} ${whereOf(keys)}`,
    check: { sql: `SELECT 1 FROM ${table.quoted} ${whereOf([...keys, ...errors])}`, rows: 1 },
  };
}

/** @throws DataError */
export function literalsOf(fields: readonly FieldValue[], table: TargetTable, change?: Change): Assignment[] {
  const spell = spellingOf(table);
  const assignments: Assignment[] = [];
  for (const field of fields) {
    const column = table.columnOf(field.name);
    if (!column) continue;
    if (assignments.some((each) => each.column.quoted === column.quoted))
      throw new DataError(`Two fields belong to the column ${column.name}. Rename one.`);
    const destination = { table, column, isOfEvent: change?.event !== undefined, spell };
    assignments.push({ column, literal: spellField(field, destination) });
  }
  return assignments;
}

/** PostgreSQL quotes a value that it cannot parse, but does not name its column. Several may have that value. */
export function columnsAtFault(
  cause: unknown,
  changes: readonly Change[],
  tableOf: (name: string) => TargetTable,
): { table: string; names: string[] } | undefined {
  const rest = cause instanceof LiteralError ? cause.statementFromLiteral : undefined;
  if (rest === undefined) return undefined;
  for (const { table, keys, others } of changes) {
    const names = literalsOf([...keys, ...others], tableOf(table)).flatMap(({ column, literal }) =>
      rest.startsWith(literal.trim()) ? column.name : [],
    );
    if (names.length > 0) return { table, names };
  }
  return undefined;
}

export function namingColumn(cause: Error, changes: readonly Change[], tableOf: (name: string) => TargetTable): Error {
  const names = columnsAtFault(cause, changes, tableOf)?.names;
  return names
    ? new DataError(`The field ${names.join(" or ")} cannot be written. ${cause.message}`, { cause })
    : cause;
}
