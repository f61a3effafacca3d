// The notation of parameter lists: `name TYPE` with commas between, where
//   [name TYPE]      is optional, with all parameters after it,
//   name TYPE...     stands for any number of arguments,
//   name CONST TYPE  requires a constant,
//   name (T) => U    is a lambda.
// A type is one of SQL, or DECIMAL (of any precision), ANY, TIME_UNIT, a single letter (a type variable), or ORDERED
// (a type variable that excludes ARRAY, MAP and STRUCT).
import type { DataType } from "@moldau/rows";
import { Cursor } from "../syntax/cursor";
import { parseTypeNode, resolveType } from "../syntax/parse-type";

export type TypePattern =
  | { readonly kind: "exact"; readonly type: DataType }
  | { readonly kind: "variable"; readonly name: string }
  | { readonly kind: "any" | "decimal" | "timeUnit" }
  | { readonly kind: "array"; readonly element: TypePattern }
  | { readonly kind: "map"; readonly key: TypePattern; readonly value: TypePattern }
  | { readonly kind: "lambda"; readonly parameters: readonly TypePattern[]; readonly result: TypePattern };

export interface Parameter {
  readonly name: string;
  readonly pattern: TypePattern;
  /** The type as written. */
  readonly typeText: string;
  readonly isOptional: boolean;
  readonly isVariadic: boolean;
  readonly isConstant: boolean;
}

/** Signatures come from definitions, never from statements, so their number is bounded. */
const parsed = new Map<string, readonly Parameter[]>();

export function parseParameters(text: string): readonly Parameter[] {
  if (!parsed.has(text)) parsed.set(text, readParameters(text));
  return parsed.get(text)!;
}

function readParameters(text: string): Parameter[] {
  const cursor = new Cursor({ text, firstLine: 1 });
  if (text === "") return [];
  const parameters = cursor.list(() => {
    const isOptional = cursor.accept("[");
    const name = cursor.advance().value.toLowerCase();
    const isConstant = cursor.accept("CONST");
    const { start } = cursor.token;
    const pattern = parsePattern(cursor);
    const typeText = text.slice(start, cursor.since({ start }).end);
    const isVariadic = cursor.accept(".", ".", ".");
    if (isOptional) cursor.expect("]");
    return { name, pattern, typeText, isOptional, isVariadic, isConstant };
  });
  if (cursor.token.kind !== "end") cursor.fail();
  return parameters;
}

export function parseTypePattern(text: string): TypePattern {
  return parsePattern(new Cursor({ text, firstLine: 1 }));
}

function parsePattern(cursor: Cursor): TypePattern {
  const closed = <T>(pattern: T) => {
    cursor.expect(">");
    return pattern;
  };
  if (cursor.accept("(")) {
    const parameters = cursor.listUntil(")", () => parsePattern(cursor));
    cursor.expect("=>");
    return { kind: "lambda", parameters, result: parsePattern(cursor) };
  }
  if (cursor.accept("ARRAY", "<")) return closed({ kind: "array", element: parsePattern(cursor) });
  if (cursor.accept("MAP", "<")) {
    const key = parsePattern(cursor);
    cursor.expect(",");
    return closed({ kind: "map", key, value: parsePattern(cursor) });
  }
  if (cursor.accept("ANY")) return { kind: "any" };
  if (cursor.accept("TIME_UNIT")) return { kind: "timeUnit" };
  if (!cursor.sees("DECIMAL", "(") && cursor.accept("DECIMAL")) return { kind: "decimal" };
  if (/^([A-Z]|ORDERED)$/.test(cursor.token.value)) return { kind: "variable", name: cursor.advance().value };
  return { kind: "exact", type: resolveType(parseTypeNode(cursor)) };
}

/** The parameter of each of `count` arguments, or undefined if the count does not fit. */
export function parametersFor(parameters: readonly Parameter[], count: number): Parameter[] | undefined {
  const variadic = parameters.findIndex(({ isVariadic }) => isVariadic);
  if (variadic < 0) {
    const fits = count === parameters.length || parameters[count]?.isOptional;
    return fits ? parameters.slice(0, count) : undefined;
  }
  const repeats = count - parameters.length + 1;
  if (repeats < 0) return undefined;
  return parameters.flatMap((parameter, index) => Array<Parameter>(index === variadic ? repeats : 1).fill(parameter));
}
