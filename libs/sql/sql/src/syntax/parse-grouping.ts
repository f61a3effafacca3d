// GROUP BY. In the standard dialect, ROLLUP and CUBE are expanded to the grouping sets that they stand for.
import type { Expression, ViewSelect } from "./ast";
import { type Cursor, isToken } from "./cursor";
import { formatExpression } from "./format-expression";
import { parseExpressionAt, parseExpressionList } from "./parse-expression";
import { seesSubquery } from "./parse-expression-parts";

type Keys = readonly Expression[];

/** Each set is an aggregation of its own. */
const SETS_MAX = 32;

export function parseGrouping(cursor: Cursor): Pick<ViewSelect, "groupingSets"> & { groupBy: Expression[] } {
  if (!cursor.standard) return { groupBy: parseExpressionList(cursor) };
  let hasSets = false;
  const checked = (sets: Keys[]): Keys[] => {
    if (sets.length > SETS_MAX) throw cursor.error(`GROUP BY can have at most ${SETS_MAX} grouping sets.`);
    return sets;
  };
  const product = (factors: readonly Keys[][]): Keys[] =>
    factors.reduce((sets, factor) => checked(sets.flatMap((set) => factor.map((keys) => [...set, ...keys]))), [[]]);
  const listOf = <T>(item: () => T): T[] => cursor.nested(() => cursor.parenthesized(() => cursor.list(item)));
  const element = (): Keys[] => {
    const form = ["ROLLUP", "CUBE"].find((word) => cursor.sees(word, "("));
    if (!form && !cursor.sees("GROUPING", "SETS")) return [parseKeys(cursor)];
    hasSets = true;
    cursor.expect(...(form ? [form] : ["GROUPING", "SETS"]));
    if (!form) return checked(listOf(element).flat());
    const parts = checked(listOf(() => parseKeys(cursor)));
    if (form === "CUBE") return product(parts.map((keys) => [keys, []]));
    return [...parts.map((_, dropped) => parts.slice(0, parts.length - dropped).flat()), []];
  };
  const factors = cursor.list(element);
  const written = factors.flat(2);
  if (!hasSets && written.length > 0) return { groupBy: written };
  const sets = product(factors);
  const keys = new Map(sets.flat().map((key) => [formatExpression(key), key]));
  const indexes = new Map([...keys.keys()].map((text, index) => [text, index]));
  return {
    groupBy: [...keys.values()],
    groupingSets: sets.map((set) => [...new Set(set.map((key) => indexes.get(formatExpression(key))!))]),
  };
}

/** Reads `a`, `(a, b)` or `()`. */
function parseKeys(cursor: Cursor): Keys {
  if (cursor.acceptPhrase("(", ")")) return [];
  if (!seesList(cursor)) return [parseExpressionAt(cursor)];
  return cursor.parenthesized(() => cursor.list(() => parseExpressionAt(cursor)));
}

/** Tells `(a, b)` from `(a + b) * c`. */
function seesList(cursor: Cursor): boolean {
  if (!cursor.sees("(") || seesSubquery(cursor)) return false;
  for (let token = cursor.peek(), depth = 1; depth > 0 && token.kind !== "end"; token = cursor.peek(token)) {
    if (isToken(token, "(") || isToken(token, "[")) depth++;
    else if (isToken(token, ")") || isToken(token, "]")) depth--;
    else if (depth === 1 && isToken(token, ",")) return true;
  }
  return false;
}
