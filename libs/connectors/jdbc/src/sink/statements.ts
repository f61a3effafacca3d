// Turns the changes of one table into statements, in order. Neighbouring changes with the same columns share a statement.
import { DataError, errorKindOf } from "@moldau/connect";
import type { Zone } from "@moldau/rows";
import type { Database } from "../database/database";
import { cellOf } from "./cells";
import type { Change, FieldValue } from "./changes";
import type { SinkSettings } from "./config";
import type { TargetTable } from "./target-table";

const ROWS_MAX = 1000;
/** A character has up to three bytes, and the smallest default of max_allowed_packet is 4 MiB. */
const CHARACTERS_MAX = 1 << 20;

export interface StatementOptions {
  readonly database: Database;
  readonly table: TargetTable;
  readonly mode: SinkSettings["insert.mode"];
  readonly zone: Zone;
}

/** A statement is its head, its rows and its tail. A row with an id replaces an earlier one with that id. */
interface Part {
  readonly head: string;
  readonly row?: string;
  readonly id?: string | undefined;
  readonly tail?: string;
}

/** @throws DataError */
export function statementsOf(changes: readonly Change[], options: StatementOptions): string[] {
  const groups: { head: string; tail: string; rows: Map<string | number, string>; characters: number }[] = [];
  for (const change of changes) {
    const { head, row, id, tail = "" } = partOf(change, options);
    let group = groups.at(-1);
    if (
      row === undefined ||
      group?.head !== head ||
      group.rows.size === ROWS_MAX ||
      group.characters + row.length > CHARACTERS_MAX
    ) {
      groups.push((group = { head, tail, rows: new Map(), characters: 0 }));
    }
    group.rows.set(id ?? group.rows.size, row ?? "");
    group.characters += row?.length ?? 0;
  }
  return groups.map(({ head, rows, tail }) => head + [...rows.values()].join(", ") + tail);
}

function partOf(change: Change, options: StatementOptions): Part {
  const { database, table, mode } = options;
  // TRUNCATE would commit the transaction in MySQL.
  if (change.kind === "truncate") return { head: `DELETE FROM ${table.quoted}` };
  const keys = renderAll(change.keys, options);
  if (change.kind === "delete") {
    return {
      head: `DELETE FROM ${table.quoted} WHERE (${keys.names.join(", ")}) IN (`,
      row: `(${keys.values.join(", ")})`,
      tail: ")",
    };
  }
  const others = renderAll(change.others, options);
  if (mode === "update") {
    const pairs = ({ names, values }: typeof keys): string[] => names.map((name, i) => `${name} = ${values[i]}`);
    const assignments = pairs(others.names.length > 0 ? others : keys);
    return { head: `UPDATE ${table.quoted} SET ${assignments.join(", ")} WHERE ${pairs(keys).join(" AND ")}` };
  }
  if (keys.names.length + others.names.length === 0) throw new DataError("The record has no field to write.");
  const head = `INSERT INTO ${table.quoted} (${[...keys.names, ...others.names].join(", ")}) VALUES `;
  const row = `(${[...keys.values, ...others.values].join(", ")})`;
  if (mode === "insert") return { head, row };
  // PostgreSQL rejects a statement that changes a row twice.
  const id = database.dialect === "postgresql" ? keys.values.join() : undefined;
  return { head, row, id, tail: ` ${database.onConflict(keys.names, others.names)}` };
}

function renderAll(fields: readonly FieldValue[], { database, table, zone }: StatementOptions) {
  const names: string[] = [];
  const values: string[] = [];
  for (const { name, schema, value } of fields) {
    const type = table.columnOf(name);
    if (!type) continue;
    if (names.includes(type.quoted)) throw new DataError(`Two fields belong to the column ${type.name}. Rename one.`);
    try {
      values.push(database.literal(cellOf(value, schema, { type, dialect: database.dialect, zone }), type));
    } catch (cause) {
      const problem = errorKindOf(cause) ? (cause as Error).message : "The value does not match its schema.";
      throw new DataError(`The field ${name} cannot be written. ${problem}`, { cause });
    }
    names.push(type.quoted);
  }
  return { names, values };
}
