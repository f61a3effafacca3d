import { formatType, type Row, ValueError } from "@moldau/rows";
import { compileExpression, resolverOf, type Scope } from "../expressions";
import { FunctionRegistry } from "../functions";
import { parseColumns, parseExpression, resolveType } from "../syntax";
import { textOf } from "../values/text";
import { environment } from "./environment";

const builtIn = new FunctionRegistry();

export function scopeOf(columns: string, functions = builtIn): Scope {
  const fields = parseColumns(columns).map(({ name, type }) => ({ name: name.text, type: resolveType(type) }));
  return { functions, environment, column: resolverOf(fields) };
}

/** `NI` and `NS` are an INTEGER and a STRING that are NULL. */
const nulls = scopeOf("ni INT, ns STRING");

/** The result as `value: TYPE`, or `error: message` if the row fails. */
export function evaluate(text: string, scope = nulls, row: Row = [null, null]): string {
  const { type, evaluate: run } = compileExpression(parseExpression(text), scope);
  try {
    return `${textOf(run(row), type)}: ${formatType(type)}`;
  } catch (error) {
    if (error instanceof ValueError) return `error: ${error.message}`;
    throw error;
  }
}

/** Splits lines of the form `input  ==>  expected`. */
export function examples(table: string): [string, string][] {
  return table
    .trim()
    .split("\n")
    .map((line) => line.split("==>").map((part) => part.trim()) as [string, string]);
}
