// Parses FROM and its joins. `cursor.standard` is set in the standard dialect, which adds subqueries, functions, LATERAL and
// more kinds of join. `needsDuckDb` and `notInViews` word the errors for unsupported SQL.

import { RESERVED_WORDS, SqlError } from "@moldau/sql-catalog";
import type { FunctionTable, Name, RelationName, TableExpression, ViewQuery, ViewSelect } from "./ast";
import { type Cursor, isToken } from "./cursor";
import type { Token } from "./lexer";
import { needsDuckDb, notInViews } from "./other-dialects";
import { parseExpressionAt } from "./parse-expression";
import { startsQuery } from "./parse-expression-parts";
import { parseWithin } from "./parse-window";
import { qualifiedName } from "./relations";

/** The tables and subqueries of a view. Each can add stores and internal topics. */
export const VIEW_RELATIONS_MAX = 256;

/** These words are not reserved, but in the standard dialect they cannot be an alias without AS. */
const CLAUSE_WORDS = "UNION INTERSECT EXCEPT ORDER OFFSET FETCH CROSS NATURAL USING PARTITION".split(" ");

/** A name with hyphens or dots, which many topics have. */
const UNQUOTED_TOPIC = /^\w+(?:[.-]\w+)+/;
const TOPIC_LENGTH_MAX = 249;

export function acceptFrom(cursor: Cursor): TableExpression[] {
  if (cursor.standard) return cursor.accept("FROM") ? cursor.list(() => parseJoined(cursor)) : [];
  if (cursor.token.kind === "end" || [";", "WHERE", "LIMIT"].some((text) => cursor.sees(text))) return [];
  cursor.expect("FROM");
  return [parseJoined(cursor)];
}

/** Whether the next word begins a clause. Such words are not reserved, so one is an alias in `SELECT a offset FROM t`. */
function seesStandardClause(cursor: Cursor): boolean {
  const next = cursor.peek();
  const isNext = (...texts: string[]) => texts.some((text) => isToken(next, text));
  if (cursor.sees("FOR")) return isNext("UPDATE", "SHARE", "NO", "KEY");
  if (cursor.sees("TABLESAMPLE")) return isNext("SYSTEM", "BERNOULLI");
  return CLAUSE_WORDS.some((word) => cursor.sees(word)) && !isNext(",", "FROM");
}

export function acceptAlias(cursor: Cursor): Name | undefined {
  if (cursor.accept("AS")) return cursor.label("an alias");
  const next = cursor.peek();
  const startsClause = cursor.standard
    ? seesStandardClause(cursor)
    : isToken(next, "BY") || (cursor.sees("OFFSET") && next.kind === "integer");
  return cursor.seesName() && !startsClause ? cursor.name() : undefined;
}

export function parseColumnNames(cursor: Cursor): Name[] {
  return cursor.sees("(") ? cursor.parenthesized(() => cursor.list(() => cursor.name("a column name"))) : [];
}

function parseJoined(cursor: Cursor): TableExpression {
  const { standard } = cursor;
  let left = parseRelation(cursor);
  if (!standard && (cursor.sees(",") || cursor.sees("CROSS", "JOIN"))) throw cursor.error(needsDuckDb("Cross joins"));
  for (let count = 0; !standard || count < VIEW_RELATIONS_MAX; count++) {
    const first = cursor.token;
    const isNatural = standard !== undefined && cursor.acceptPhrase("NATURAL");
    const kind = cursor.acceptOneOf("INNER", "LEFT", "RIGHT", "FULL") ?? (standard && cursor.acceptOneOf("CROSS"));
    if (kind && kind !== "INNER" && kind !== "CROSS") cursor.accept("OUTER");
    if (!cursor.accept("JOIN")) return kind || isNatural ? cursor.fail() : left;
    const right = parseRelation(cursor);
    const condition = kind === "CROSS" || isNatural ? {} : parseJoinCondition(cursor);
    left = { kind: kind ?? "INNER", left, right, ...condition, at: cursor.since(first) };
    if (isNatural && kind === "CROSS") throw new SqlError("A CROSS JOIN cannot be NATURAL.", left.at);
    if (isNatural) left = { ...left, isNatural };
  }
  throw cursor.error(`A view can read at most ${VIEW_RELATIONS_MAX} tables. Split it into several views.`);
}

function parseJoinCondition(cursor: Cursor) {
  const { standard } = cursor;
  if (standard && cursor.accept("USING"))
    return { using: cursor.sees("(") ? parseColumnNames(cursor) : cursor.fail('"("') };
  if (standard && cursor.sees("WITHIN"))
    throw notInViews("WITHIN", cursor.spanOf(cursor.token), "Use CREATE TABLE … AS SELECT.");
  const within = !standard && cursor.accept("WITHIN") ? parseWithin(cursor) : undefined;
  const lacksCondition = cursor.token.kind === "end" || cursor.sees(";") || cursor.sees("WHERE");
  if (!standard && lacksCondition) throw cursor.error(needsDuckDb("Joins without ON"));
  cursor.expect("ON");
  return { within, on: parseExpressionAt(cursor) };
}

function parseRelation(cursor: Cursor): TableExpression {
  const { standard } = cursor;
  const at = cursor.spanOf(cursor.token);
  const isLateral = standard && cursor.acceptPhrase("LATERAL") ? true : undefined;
  if (standard && !isLateral && seesOnly(cursor)) {
    cursor.advance();
    const name = cursor.sees("(") ? cursor.parenthesized(() => parseRelationName(cursor)) : parseRelationName(cursor);
    return { kind: "name", name, isOnly: true, alias: acceptAlias(cursor), at: cursor.since(at) };
  }
  if (standard && seesFunction(cursor)) return parseFunctionTable(cursor);
  if (isLateral && !(cursor.sees("(") && enclosesQuery(cursor))) cursor.fail("a subquery or a function");
  if (!standard || !cursor.sees("(")) return parseTableName(cursor);
  if (!enclosesQuery(cursor)) return parseEnclosedJoin(cursor);
  const query = cursor.parenthesized(() => standard.subquery());
  return {
    kind: "subquery",
    isLateral,
    query,
    name: acceptAlias(cursor) ?? { text: "SUBQUERY", at },
    columns: parseColumnNames(cursor),
  };
}

/** ONLY is not reserved, so it is the name of a table unless another name follows. */
function seesOnly(cursor: Cursor): boolean {
  if (!cursor.sees("ONLY")) return false;
  const next = cursor.peek();
  if (next.kind !== "word") return next.kind === "quotedName" || isToken(next, "(");
  return !RESERVED_WORDS.has(next.value) && !CLAUSE_WORDS.includes(next.value);
}

/** An alias hides the tables of a join, as the subquery `SELECT * FROM join` does. */
function parseEnclosedJoin(cursor: Cursor): TableExpression {
  const first = cursor.token;
  const joined = cursor.nested(() => cursor.parenthesized(() => parseJoined(cursor)));
  const at = cursor.since(first);
  const name = acceptAlias(cursor);
  if (!name) return joined;
  const clauses = { distinct: false, distinctOn: [], where: undefined, groupBy: [], having: undefined };
  const select: ViewSelect = { kind: "select", items: [{ kind: "all", at }], from: [joined], ...clauses, at };
  const ending = { orderBy: [], limit: undefined, offset: undefined };
  const query: ViewQuery = { kind: "viewQuery", common: [], operator: "UNION ALL", terms: [select], ...ending, at };
  return { kind: "subquery", query, name, columns: parseColumnNames(cursor) };
}

function seesFunction(cursor: Cursor): boolean {
  const name = cursor.sees("PG_CATALOG", ".") || cursor.sees("PUBLIC", ".") ? cursor.peek(cursor.peek()) : cursor.token;
  return name.kind === "word" && isToken(cursor.peek(name), "(");
}

function parseFunctionTable(cursor: Cursor): FunctionTable {
  const first = cursor.token;
  const call = parseExpressionAt(cursor);
  if (call.kind !== "call") throw new SqlError("An expression in FROM must be the call of a function.", call.at);
  const hasOrdinality = cursor.acceptPhrase("WITH", "ORDINALITY");
  const name = acceptAlias(cursor) ?? call.name;
  if (cursor.sees("(") && cursor.peek(cursor.peek()).kind === "word")
    throw notInViews(`${call.name.text}, a function that returns records of declared types`, call.at);
  return { kind: "function", call, hasOrdinality, name, columns: parseColumnNames(cursor), at: cursor.since(first) };
}

/** Reads `name`, `schema.name` or `database.schema.name`. */
export function parseRelationName(cursor: Cursor, what?: string): RelationName {
  const first = cursor.token;
  const name = cursor.name(what);
  const path = [name.text];
  while (cursor.acceptPhrase(".")) path.push(cursor.label("the name of a table").text);
  return path.length > 1 ? qualifiedName(path, cursor.since(first)) : name;
}

function parseTableName(cursor: Cursor): TableExpression {
  const { source, token, standard } = cursor;
  const topic = UNQUOTED_TOPIC.exec(source.text.slice(token.start, token.start + TOPIC_LENGTH_MAX))?.[0];
  if (topic !== undefined && (!standard || topic.includes("-"))) {
    const at = { source, start: token.start, end: token.start + topic.length };
    throw new SqlError(`A name with "-" or "." needs backticks. Write \`${topic}\`.`, at);
  }
  const what = "the name of a stream, table or topic";
  const name = standard ? parseRelationName(cursor, what) : cursor.name(what);
  return { kind: "name", name, alias: acceptAlias(cursor), at: cursor.since(token) };
}

/** Tells `((SELECT …) UNION …)` from `((SELECT …) a JOIN …)`, by what follows each inner parenthesis. */
function enclosesQuery(cursor: Cursor): boolean {
  let token: Token = cursor.peek();
  let open = 0;
  for (; isToken(token, "("); token = cursor.peek(token)) open++;
  if (!startsQuery(token)) return false;
  for (let depth = open; open > 0 && token.kind !== "end"; token = cursor.peek(token)) {
    if (isToken(token, "(")) depth++;
    if (!isToken(token, ")") || --depth >= open) continue;
    open--;
    const next = cursor.peek(token);
    if (![")", "UNION", "EXCEPT", "INTERSECT", "ORDER", "LIMIT", "OFFSET"].some((word) => isToken(next, word)))
      return false;
  }
  return true;
}
