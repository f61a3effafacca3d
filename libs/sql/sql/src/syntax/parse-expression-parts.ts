// Parts of expressions that have keywords of their own: subqueries, orders, windows and TRIM. `parse` reads the expressions within them.
import type { Call, Expression, Name, SortKey, WindowDefinition } from "./ast";
import { type Cursor, isToken } from "./cursor";
import type { Token } from "./lexer";
import { notInViews } from "./other-dialects";
import { acceptFrame } from "./parse-window";
import { acceptEscapedString, acceptTypedText, callOf } from "./standard-operators";

type Parse = (cursor: Cursor) => Expression;

/** Each level can hold an expression of the greatest depth, and the planner recurses through all of them. */
const SUBQUERY_DEPTH_MAX = 8;

const TRIM_FUNCTIONS: Readonly<Record<string, string>> = { BOTH: "BTRIM", LEADING: "LTRIM", TRAILING: "RTRIM" };

export function negatedIf(isNegated: boolean, operand: Expression): Expression {
  return isNegated ? { kind: "not", operand, at: operand.at } : operand;
}

export function startsQuery(token: Token): boolean {
  return ["SELECT", "WITH", "VALUES"].some((word) => isToken(token, word));
}

export function parseSortKey(cursor: Cursor, parse: Parse): SortKey {
  const expression = parse(cursor);
  const descending = cursor.acceptOneOf("ASC", "DESC") === "DESC";
  const nulls = cursor.accept("NULLS") ? cursor.expectOneOf("FIRST", "LAST") : undefined;
  return { expression, descending, nulls, at: cursor.since(expression.at) };
}

export function acceptOrder(cursor: Cursor, parse: Parse): SortKey[] | undefined {
  return cursor.accept("ORDER", "BY") ? cursor.list(() => parseSortKey(cursor, parse)) : undefined;
}

export function parseWindowDefinition(cursor: Cursor, parse: Parse): WindowDefinition {
  return cursor.parenthesized(() => {
    const isNamed =
      cursor.seesName() && !["PARTITION", "ORDER", "ROWS", "RANGE", "GROUPS"].some((word) => cursor.sees(word));
    const base = isNamed ? cursor.name() : undefined;
    const partitionBy = !base && cursor.accept("PARTITION", "BY") ? cursor.list(() => parse(cursor)) : [];
    return { base, partitionBy, orderBy: acceptOrder(cursor, parse) ?? [], frame: acceptFrame(cursor) };
  });
}

export function seesSubquery(cursor: Cursor): boolean {
  return cursor.standard !== undefined && cursor.sees("(") && startsQuery(cursor.peek());
}

export function parseSubquery(
  cursor: Cursor,
  use: "VALUE" | "EXISTS" | "IN" | "ARRAY",
  operand?: Expression,
): Expression {
  const first = cursor.token;
  const standard = cursor.standard!;
  if (++standard.depth > SUBQUERY_DEPTH_MAX)
    throw cursor.error(`Subqueries in expressions can be nested at most ${SUBQUERY_DEPTH_MAX} levels deep.`);
  const query = cursor.parenthesized(() => standard.subquery());
  standard.depth--;
  return { kind: "subquery", use, operand, query, at: cursor.since(first) };
}

export function acceptStandardOperand(cursor: Cursor): Expression | undefined {
  const { token, standard } = cursor;
  if (token.kind === "parameter") {
    if (!standard!.parameterOf) throw notInViews("parameters", cursor.spanOf(token), "Write the value.");
    return standard!.parameterOf(Number(token.value.slice(1)), cursor.spanOf(cursor.advance()));
  }
  if (seesSubquery(cursor)) return parseSubquery(cursor, "VALUE");
  if (cursor.sees("EXISTS", "(", "SELECT", "FROM"))
    standard!.bareFromStart = cursor.peek(cursor.peek(cursor.peek())).start;
  if (cursor.acceptPhrase("EXISTS")) return parseSubquery(cursor, "EXISTS");
  if (cursor.sees("ARRAY", "(") && cursor.accept("ARRAY")) return parseSubquery(cursor, "ARRAY");
  return acceptEscapedString(cursor) ?? acceptTypedText(cursor);
}

/**
 * Whether the arguments of TRIM use the keyword form, such as `LEADING 'x' FROM text`. Before an operator, BOTH and the like
 * are columns.
 */
export function seesTrimmedSide(cursor: Cursor): boolean {
  const next = cursor.peek();
  const isSide = cursor.token.kind === "word" && Object.hasOwn(TRIM_FUNCTIONS, cursor.token.value);
  const isBeforeOperand = next.kind !== "symbol" || isToken(next, "(");
  return isToken(next, "FROM") || (isSide && isBeforeOperand);
}

/** `TRIM([BOTH | LEADING | TRAILING] [characters] FROM text)` */
export function parseTrim(cursor: Cursor, parse: Parse, { at }: Name): Call {
  const side = cursor.acceptOneOf(...Object.keys(TRIM_FUNCTIONS)) ?? "BOTH";
  const args = cursor.sees("FROM") ? [] : [parse(cursor)];
  if (cursor.accept("FROM")) args.unshift(parse(cursor));
  cursor.expect(")");
  return callOf(TRIM_FUNCTIONS[side]!, args, cursor.since(at));
}
