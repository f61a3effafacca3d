/**
 * Converts the fields of changes to SQL literals or COPY text. Neighboring changes usually have the same fields, so a
 * `RowShape` looks up their columns and conversions once, as one *slot* for each field.
 */
import { DataError, errorKindOf, type Schema } from "@moldau/connect";
import { ValueError } from "@moldau/rows";
import type { Cell } from "../database/database";
import type { Change, FieldValue } from "./changes";
import { acceptanceOf, Misfit } from "./column-fit";
import { type DirectCell, directCellOf } from "./direct-cells";
import type { TargetColumn, TargetTable } from "./target-table";

/** A value does not fit its column. */
export class ColumnError extends DataError {
  constructor(
    readonly table: TargetTable,
    readonly column: TargetColumn,
    readonly misfit: Misfit,
  ) {
    const remedy =
      misfit.wider && !table.evolves ? "Widen the column, or set auto.evolve." : "Change the column's type.";
    super(
      `The field ${column.name} cannot be written to its ${column.nativeName ?? column.kind} column in ${table.name.name}. ${misfit.message} ${remedy}${acceptanceOf(misfit)}`,
    );
  }
}

/** Writes a cell in the syntax of a statement, or of COPY. */
export type Spelling = (cell: Cell, column: TargetColumn) => string;

interface Destination {
  readonly table: TargetTable;
  readonly column: TargetColumn;
  readonly isOfEvent: boolean;
  readonly spell: Spelling;
}

/**
 * Converts one field to the text for its column. Its errors name the field.
 * @throws DataError
 */
export function spellField({ name, schema, value }: FieldValue, destination: Destination): string {
  const { table, column, isOfEvent, spell } = destination;
  try {
    const hasUnknownEncoding =
      column.kind === "bits"
        ? !schema?.name && value !== null && typeof value !== "boolean" && typeof value !== "number"
        : column.kind === "bytes" && !schema && typeof value === "string";
    if (isOfEvent && hasUnknownEncoding)
      throw new DataError(
        "The column is binary, and no schema gives the encoding of the value. Use Avro, or JSON with schemas.",
      );
    return spell(table.cellOf(value, schema, column), column);
  } catch (cause) {
    if (cause instanceof Misfit) throw new ColumnError(table, column, cause);
    const detail = cause instanceof ValueError ? `: ${cause.message}` : "";
    const problem = errorKindOf(cause)
      ? (cause as Error).message
      : `The value does not match its schema or its column${detail}.`;
    throw new DataError(`The field ${name} cannot be written. ${problem}`, { cause });
  }
}

interface Slot extends Destination {
  /** The position among the change's keys, or among its other fields. */
  readonly index: number;
  readonly direct: DirectCell;
}

/** The fields of a complete row, and the columns that an INSERT gives them. */
export class RowShape {
  readonly keys: readonly Slot[];
  readonly others: readonly Slot[];

  constructor(
    private readonly example: Change,
    table: TargetTable,
    spell: Spelling,
  ) {
    const slotOf = ({ name, schema }: { name: string; schema: Schema | undefined }, index: number): Slot | [] => {
      const column = table.columnOf(name);
      if (!column || column.isGenerated) return [];
      const direct = directCellOf(schema, column, table.database.dialect);
      return { table, column, isOfEvent: example.event !== undefined, spell, index, direct };
    };
    this.keys = example.keys.flatMap(slotOf);
    this.others = example.others.flatMap(slotOf);
  }

  fits({ kind, partial, event, keys, others }: Change): boolean {
    const { example } = this;
    return (
      kind === "write" &&
      !partial &&
      !event === !example.event &&
      haveSameFields(keys, example.keys) &&
      haveSameFields(others, example.others)
    );
  }
}

/** The cells of the fields, separated by `separator`. @throws DataError */
export function spellFields(slots: readonly Slot[], fields: readonly FieldValue[], separator: string): string {
  // Concatenation would leave a tree of strings, which each garbage collection copies until the statement is sent.
  const cells = new Array<string>(slots.length);
  for (let at = 0; at < slots.length; at++) {
    const slot = slots[at]!;
    const field = fields[slot.index]!;
    const cell = field.value === null ? null : slot.direct(field.value);
    // The error for U+0000 must name the field.
    cells[at] = cell === undefined || cell?.includes("\0") ? spellField(field, slot) : slot.spell(cell, slot.column);
  }
  return cells.join(separator);
}

function haveSameFields(fields: readonly FieldValue[], wanted: readonly FieldValue[]): boolean {
  if (fields.length !== wanted.length) return false;
  for (let at = 0; at < fields.length; at++) {
    const { name, schema, exact } = fields[at]!;
    if (schema !== wanted[at]!.schema || name !== wanted[at]!.name || exact !== undefined) return false;
  }
  return true;
}
