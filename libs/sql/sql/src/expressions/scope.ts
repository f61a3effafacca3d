import type { DataType, Field, Row, Value, ValueError } from "@moldau/rows";
import type { Environment } from "../functions/definition";
import type { FunctionRegistry } from "../functions/registry";
import { abbreviate, type ColumnReference, type Expression, nearest, quoteName, SqlError } from "../syntax";

/** @throws ValueError if the expression has no value for this row */
export type Evaluate = (row: Row) => Value;

export interface CompiledExpression {
  readonly type: DataType;
  readonly evaluate: Evaluate;
}

/** What the names in an expression mean. */
export interface Scope {
  readonly functions: FunctionRegistry;
  readonly environment: Environment;
  /** The types of CREATE TYPE. */
  readonly customTypes?: ReadonlyMap<string, DataType>;
  /** @throws SqlError, usually `unknownColumn` */
  column(reference: ColumnReference): CompiledExpression;
  /** Asked first for every node, so that aggregates, table functions and GROUP BY expressions can be read from the row. */
  substitute?(node: Expression): CompiledExpression | undefined;
  /** An argument of a function or an element of a constructor failed, and counts as NULL. */
  onError?(error: ValueError, row: Row): void;
}

/** Reads the value at an index of the row. */
export function columnAt(index: number, type: DataType): CompiledExpression {
  return { type, evaluate: (row) => row[index]! };
}

/** Fields get their names in upper case, so a quoted name that does not exist may be a field as the JSON spells it. */
export function spellingOf(name: string, exists: (name: string) => boolean): string {
  return !exists(name) && exists(name.toUpperCase()) ? name.toUpperCase() : name;
}

/** `remedy` is shown if no likelier mistake explains the name. */
export function unknownColumn(
  { source, name, at }: ColumnReference,
  known: Iterable<string>,
  remedy?: string,
): SqlError {
  const names = [...known];
  const written = source === undefined ? quoteName(name) : `${quoteName(source)}.${quoteName(name)}`;
  const reason = `Column ${abbreviate(written)} cannot be resolved.`;
  if (source !== undefined && names.includes(source)) {
    return new SqlError(reason, at, `${quoteName(source)}->${abbreviate(quoteName(name))}`);
  }
  const suggestion = nearest(name, names);
  if (suggestion !== undefined) return new SqlError(reason, at, quoteName(suggestion));
  const advice =
    at.source.text[at.start] === '"' ? "Double quotes enclose a name; a string needs single quotes." : remedy;
  return new SqlError(advice ? `${reason} ${advice}` : reason, at);
}

/** Resolves unqualified names in a row that has these columns. */
export function resolverOf(columns: readonly Field[], remedy?: string): Scope["column"] {
  const byName = new Map(columns.map(({ name, type }, index) => [name, columnAt(index, type)]));
  return (reference) => {
    const column = reference.source === undefined ? byName.get(reference.name) : undefined;
    if (column === undefined) throw unknownColumn(reference, byName.keys(), remedy);
    return column;
  };
}
