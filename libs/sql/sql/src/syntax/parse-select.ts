// The clauses of SELECT in both dialects. `cursor.standard` decides which of them are allowed.
import { SqlError } from "@moldau/sql-catalog";
import type { Expression, Name, Query, SelectItem, SortKey, ViewSelect, WindowDefinition } from "./ast";
import { type Cursor, isToken } from "./cursor";
import { notInViews } from "./other-dialects";
import { parseExpressionAt, parseExpressionList } from "./parse-expression";
import { parseSortKey, parseWindowDefinition } from "./parse-expression-parts";
import { acceptAlias, acceptFrom } from "./parse-from";
import { parseGrouping } from "./parse-grouping";
import { parseWindow } from "./parse-window";
import { stringOf } from "./standard-operators";
import { mapChildren } from "./traverse";

/** The length limit of the lists whose analysis is quadratic. */
const KEYS_MAX = 1000;
const AFTER_OPERAND = "AS FROM AND OR IS IN BETWEEN LIKE ILIKE AT".split(" ");

export function bounded<T>(cursor: Cursor, items: T[]): T[] {
  if (items.length > KEYS_MAX) throw cursor.error(`A clause can have at most ${KEYS_MAX} keys.`);
  return items;
}

/** Parses the clauses from SELECT to HAVING. */
export function parseSelect(cursor: Cursor): ViewSelect & Pick<Query, "window" | "partitionBy"> {
  const { token: first, standard } = cursor;
  cursor.expect("SELECT");
  const isOn = standard && cursor.acceptPhrase("DISTINCT", "ON");
  const distinctOn = isOn ? cursor.parenthesized(() => parseKeys(cursor)) : [];
  const distinct = !isOn && cursor.acceptPhrase("DISTINCT");
  if (standard && !distinct && !isOn && seesQuantifier(cursor)) cursor.advance();
  const written: SelectItem[] =
    standard?.bareFromStart === cursor.token.start
      ? [{ kind: "expression", expression: stringOf({ text: "", at: cursor.since(first) }), at: cursor.since(first) }]
      : cursor.list(() => parseSelectItem(cursor));
  const from = acceptFrom(cursor);
  const window = !standard && cursor.accept("WINDOW") ? parseWindow(cursor) : undefined;
  const where = cursor.accept("WHERE") ? parseExpressionAt(cursor) : undefined;
  const { groupBy, groupingSets } = cursor.accept("GROUP", "BY") ? parseGrouping(cursor) : { groupBy: [] };
  bounded(cursor, groupBy);
  const partitionBy = !standard && cursor.accept("PARTITION", "BY") ? parseKeys(cursor) : [];
  const having = cursor.accept("HAVING") ? parseExpressionAt(cursor) : undefined;
  const items = standard ? withNamedWindows(cursor, bounded(cursor, written)) : written;
  const clauses = { distinct, distinctOn, items, from, window, where, groupBy, partitionBy, having };
  return { kind: "select", ...clauses, ...(groupingSets && { groupingSets }), at: cursor.since(first) };
}

/**
 * Whether ALL is the keyword of `SELECT ALL`. It is not reserved, so it is a column if what follows can only continue an
 * expression.
 */
function seesQuantifier(cursor: Cursor): boolean {
  if (!cursor.sees("ALL")) return false;
  const next = cursor.peek();
  const after = cursor.peek(next);
  if (isToken(next, "*")) return isToken(after, ",") || isToken(after, "FROM");
  if (isToken(next, "NOT")) return !AFTER_OPERAND.some((word) => isToken(after, word));
  // In the text of a stored query, a space follows an operator, but not a sign.
  if (isToken(next, "-") || isToken(next, "+")) return next.end === after.start;
  if (next.kind === "symbol") return isToken(next, "(");
  return !AFTER_OPERAND.some((word) => isToken(next, word));
}

/** Parses the clauses from ORDER BY to the end. */
export function parseEnding(
  cursor: Cursor,
): Pick<Query, "orderBy" | "emit"> & Record<"limit" | "offset", number | undefined> {
  const { standard } = cursor;
  const orderBy: SortKey[] = cursor.accept("ORDER", "BY")
    ? bounded(
        cursor,
        cursor.list(() => parseSortKey(cursor, parseExpressionAt)),
      )
    : [];
  const emit = !standard && cursor.accept("EMIT") ? cursor.expectOneOf("CHANGES", "FINAL") : undefined;
  const count = (keyword: string) => (cursor.accept(keyword) ? parseCount(cursor) : undefined);
  // PostgreSQL accepts LIMIT and OFFSET in either order.
  const leadingOffset = count("OFFSET");
  const limit = count("LIMIT") ?? (standard && acceptFetch(cursor));
  const offset = leadingOffset ?? count("OFFSET");
  if (!standard && !emit && cursor.sees("EMIT")) throw cursor.error("EMIT must come before LIMIT.");
  return { orderBy, emit, limit, offset };
}

/** Undefined for ALL and NULL. */
function parseCount(cursor: Cursor): number | undefined {
  if (!cursor.standard) return cursor.integer();
  if (cursor.accept("ALL")) return undefined;
  let node = parseExpressionAt(cursor);
  while (node.kind === "cast") node = node.operand;
  cursor.acceptOneOf("ROW", "ROWS");
  if (node.kind === "literal" && node.value === null) return undefined;
  const digits = node.kind === "literal" ? /^'?(\d+)'?$/.exec(node.text)?.[1] : undefined;
  if (digits === undefined) throw new SqlError("The number of rows must be a whole number.", node.at);
  return Math.min(Number(digits), Number.MAX_SAFE_INTEGER);
}

function acceptFetch(cursor: Cursor): number | undefined {
  if (!cursor.accept("FETCH")) return undefined;
  cursor.expectOneOf("FIRST", "NEXT");
  const count = cursor.acceptOneOf("ROW", "ROWS") ? 1 : parseCount(cursor);
  cursor.expect("ONLY");
  return count;
}

function parseSelectItem(cursor: Cursor): SelectItem {
  const first = cursor.token;
  if (cursor.accept("*")) return { kind: "all", at: cursor.since(first) };
  const second = cursor.peek();
  if (isToken(second, ".") && isToken(cursor.peek(second), "*")) {
    const source = cursor.name();
    cursor.expect(".", "*");
    return { kind: "all", source, at: cursor.since(first) };
  }
  const expression = parseExpressionAt(cursor);
  if (cursor.acceptPhrase("->", "*")) return { kind: "allFields", base: expression, at: cursor.since(first) };
  return { kind: "expression", expression, alias: acceptAlias(cursor), at: cursor.since(first) };
}

/** Reads the WINDOW clause, and puts its definitions where the items name them. */
function withNamedWindows(cursor: Cursor, items: readonly SelectItem[]): readonly SelectItem[] {
  if (!cursor.accept("WINDOW")) return items;
  if (!isToken(cursor.peek(), "AS"))
    throw notInViews("WINDOW", cursor.spanOf(cursor.token), "Group by DATE_TRUNC, or use CREATE TABLE … AS SELECT.");
  const named = new Map<Name["text"], WindowDefinition>();
  const completed = <W extends WindowDefinition>(own: W): W => {
    const base = own.base && named.get(own.base.text);
    if (!base) return own;
    const orderBy = own.orderBy.length > 0 ? own.orderBy : base.orderBy;
    return { ...own, base: base.base, partitionBy: base.partitionBy, orderBy, frame: own.frame ?? base.frame };
  };
  cursor.list(() => {
    const { text } = cursor.name("the name of a window");
    cursor.expect("AS");
    named.set(text, completed(parseWindowDefinition(cursor, parseExpressionAt)));
  });
  const visit = (node: Expression): Expression => (node.kind === "window" ? completed(node) : mapChildren(node, visit));
  return items.map((item) => (item.kind === "expression" ? { ...item, expression: visit(item.expression) } : item));
}

/** The expressions of DISTINCT ON or PARTITION BY, which may stand in one pair of parentheses. */
function parseKeys(cursor: Cursor): Expression[] {
  return bounded(cursor, parseExpressionList(cursor));
}
