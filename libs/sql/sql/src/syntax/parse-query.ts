// Queries. In ksqlDB's dialect, a query is one SELECT. The standard dialect combines several with WITH and set operators.
import type { Join, NamedQuery, Query, Relation, SetOperator, TableExpression, ViewQuery, ViewSelect } from "./ast";
import { type Cursor, type ParameterOf, requireDistinct } from "./cursor";
import { notInViews } from "./other-dialects";
import { parseExpressionAt } from "./parse-expression";
import { parseColumnNames } from "./parse-from";
import { bounded, parseEnding, parseSelect } from "./parse-select";

/** Each change of the operator nests the query one level deeper. */
const OPERATOR_CHANGES_MAX = 24;

const USE_TABLE = "Use CREATE TABLE … AS SELECT.";

/** What can follow a query in other dialects, by the words that begin it. */
const UNSUPPORTED: readonly (readonly [words: string, subject: string, remedy?: string])[] = [
  ["PARTITION BY", "PARTITION BY", USE_TABLE],
  ["EMIT", "EMIT", "It is always kept up to date."],
  ["FOR", "FOR UPDATE and FOR SHARE", "It takes no locks."],
  ["TABLESAMPLE", "TABLESAMPLE"],
];

export function parseQuery(cursor: Cursor): Query {
  const first = cursor.token;
  const { distinct, items, from, window, where, groupBy, partitionBy, having } = parseSelect(cursor);
  const joins: Join[] = [];
  let table = from[0];
  for (; table && "left" in table; table = table.left) {
    const { kind, right, within, on, at } = table;
    joins.push({ kind: kind as Join["kind"], right: relationOf(right), within, on: on!, at });
  }
  const clauses = {
    from: table && relationOf(table),
    joins: joins.reverse(),
    window,
    where,
    groupBy,
    partitionBy,
    having,
  };
  return {
    kind: "query",
    distinct: distinct || undefined,
    select: items,
    ...clauses,
    ...parseEnding(cursor),
    at: cursor.since(first),
  };
}

function relationOf(table: TableExpression): Relation {
  const { name, alias, at } = table as Relation;
  return { name, alias, at };
}

/** Reads the rest of the statement in the standard dialect. */
export function parseStandardQueryAt(cursor: Cursor, parameterOf?: ParameterOf): ViewQuery {
  const subquery = (): ViewQuery => cursor.nested(() => parseCompound(cursor));
  cursor.standard = { subquery, parameterOf, depth: 0, repeatedLength: 0 };
  return subquery();
}

type Term = ViewSelect | ViewQuery;

/**
 * Parses a whole query of the standard dialect: WITH, set operations (INTERSECT binds most tightly), and ORDER BY, LIMIT and
 * OFFSET.
 */
function parseCompound(cursor: Cursor): ViewQuery {
  const first = cursor.token;
  if (cursor.sees("WITH", "RECURSIVE")) throw notInViews("WITH RECURSIVE", cursor.spanOf(first));
  const common = cursor.accept("WITH")
    ? bounded(
        cursor,
        cursor.list(() => parseCommon(cursor)),
      )
    : [];
  requireDistinct(
    common.map(({ name }) => name),
    "name in WITH",
  );
  const intersection = (): Term => {
    const query = parseChain(cursor, ["INTERSECT"], () => parseTerm(cursor));
    return query.terms.length > 1 ? query : query.terms[0]!;
  };
  const body = parseChain(cursor, ["UNION", "EXCEPT"], intersection);
  const { orderBy, limit, offset } = parseEnding(cursor);
  const [, subject, remedy] = UNSUPPORTED.find(([words]) => cursor.sees(...words.split(" "))) ?? [];
  if (subject) throw notInViews(subject, cursor.spanOf(cursor.token), remedy);
  // A lone INTERSECT or VALUES needs no query around it, so formatting and parsing it again gives the same tree.
  const [only] = body.terms;
  const isBare = body.terms.length === 1 && only!.kind === "viewQuery" && only!.at.start === body.at.start;
  return { ...(isBare ? only! : body), common, orderBy, limit, offset, at: cursor.since(first) } as ViewQuery;
}

function combined(operator: SetOperator, terms: readonly Term[], at: Term["at"]): ViewQuery {
  return { kind: "viewQuery", common: [], operator, terms, orderBy: [], limit: undefined, offset: undefined, at };
}

/** Parses terms that `words` connect, from left to right. A run of the same operator becomes one node. */
function parseChain(cursor: Cursor, words: readonly ("UNION" | "EXCEPT" | "INTERSECT")[], term: () => Term): ViewQuery {
  const first = cursor.token;
  let [operator, terms, depth] = ["UNION ALL" as SetOperator, [term()], 0];
  for (let word = cursor.acceptOneOf(...words); word; word = cursor.acceptOneOf(...words)) {
    const next: SetOperator = cursor.acceptOneOf("ALL", "DISTINCT") === "ALL" ? `${word} ALL` : word;
    if (next !== operator && terms.length > 1) {
      if (++depth > OPERATOR_CHANGES_MAX) throw cursor.tooDeep();
      terms = [combined(operator, terms, cursor.since(first))];
    }
    operator = next;
    terms.push(term());
  }
  return combined(operator, bounded(cursor, terms), cursor.since(first));
}

/** Parses a SELECT, a query in parentheses, or VALUES, which becomes a UNION ALL with one SELECT for each row. */
function parseTerm(cursor: Cursor): Term {
  if (cursor.sees("(")) return cursor.parenthesized(() => cursor.standard!.subquery());
  const first = cursor.token;
  if (!cursor.acceptPhrase("VALUES")) return parseSelect(cursor);
  const rows = cursor.list((): ViewSelect => {
    const items = cursor
      .parenthesized(() =>
        bounded(
          cursor,
          cursor.list(() => parseExpressionAt(cursor)),
        ),
      )
      .map((expression, index) => {
        const { at } = expression;
        return { kind: "expression", expression, alias: { text: `COLUMN${index + 1}`, at }, at } as const;
      });
    const clauses = { distinctOn: [], from: [], where: undefined, groupBy: [], having: undefined };
    return { kind: "select", distinct: false, items, ...clauses, at: cursor.since(first) };
  });
  return rows.length > 1 ? combined("UNION ALL", bounded(cursor, rows), cursor.since(first)) : rows[0]!;
}

/** Parses one common table expression of WITH. */
function parseCommon(cursor: Cursor): NamedQuery {
  const [name, columns] = [cursor.name(), parseColumnNames(cursor)];
  cursor.expect("AS");
  // This hint to PostgreSQL's planner changes no result.
  if (!cursor.acceptPhrase("MATERIALIZED")) cursor.acceptPhrase("NOT", "MATERIALIZED");
  return { name, columns, query: cursor.parenthesized(() => cursor.standard!.subquery()) };
}
