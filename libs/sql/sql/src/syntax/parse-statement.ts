import { SqlError } from "@moldau/sql-catalog";
import type { ColumnDefinition, CreateSource, Expression, Name, Property, Statement, TypeNode, ViewQuery } from "./ast";
import { Cursor, type ParameterOf, requireDistinct } from "./cursor";
import { createCapturedTables } from "./parse-capture";
import { createConnector, dropConnector, showConnectors } from "./parse-connector";
import { parseExpressionAt } from "./parse-expression";
import { parseColumnNames, parseRelationName } from "./parse-from";
import { acceptLiteral, parseDuration } from "./parse-literal";
import { parseQuery, parseStandardQueryAt } from "./parse-query";
import { parseTypeNode } from "./parse-type";

/** A statement before its position is known. */
type Body<S = Statement> = S extends unknown ? Omit<S, "at"> : never;

/**
 * Parses one statement; the semicolon is optional. `firstLine` is the line number of the text in its script.
 * @throws SqlError
 */
export function parseStatement(text: string, firstLine = 1): Statement {
  return whole(new Cursor({ text, firstLine }), (cursor) => {
    const result = statement(cursor);
    cursor.accept(";");
    return result;
  });
}

/** Parses one query of the standard dialect; the semicolon is optional. @throws SqlError */
export function parseStandardQuery(text: string, parameterOf?: ParameterOf): ViewQuery {
  return whole(new Cursor({ text, firstLine: 1 }), (cursor) => {
    const result = parseStandardQueryAt(cursor, parameterOf);
    cursor.accept(";");
    return result;
  });
}

export function parseExpression(text: string): Expression {
  return whole(new Cursor({ text, firstLine: 1 }), parseExpressionAt);
}

export function parseType(text: string): TypeNode {
  return whole(new Cursor({ text, firstLine: 1 }), parseTypeNode);
}

/** Parses column definitions without parentheses, such as `ID INT KEY, NAME STRING`. */
export function parseColumns(text: string): ColumnDefinition[] {
  return whole(new Cursor({ text, firstLine: 1 }), (cursor) => cursor.list(() => column(cursor)));
}

function whole<T>(cursor: Cursor, parse: (cursor: Cursor) => T): T {
  const result = parse(cursor);
  if (cursor.token.kind !== "end") cursor.fail();
  return result;
}

const PARSERS = new Map<string, (cursor: Cursor) => Body>([
  ["CREATE", create],
  ["INSERT", insert],
  ["DROP", drop],
  ["ALTER", alter],
  ["SHOW", show],
  ["LIST", show],
  ["DESCRIBE", describe],
  ["EXPLAIN", explain],
  ["PRINT", print],
  ["PAUSE", (cursor) => controlQuery(cursor, "PAUSE")],
  ["RESUME", (cursor) => controlQuery(cursor, "RESUME")],
  ["TERMINATE", (cursor) => controlQuery(cursor, "TERMINATE")],
  ["SET", (cursor) => ({ kind: "set", name: cursor.string(), value: assignedString(cursor) })],
  ["UNSET", (cursor) => ({ kind: "unset", name: cursor.string() })],
  ["DEFINE", (cursor) => ({ kind: "define", name: cursor.name(), value: assignedString(cursor) })],
  ["UNDEFINE", (cursor) => ({ kind: "undefine", name: cursor.name() })],
  ["ASSERT", assert],
  ["RUN", runScript],
]);

function statement(cursor: Cursor): Statement {
  if (cursor.sees("SELECT")) return parseQuery(cursor);
  const first = cursor.token;
  const body = PARSERS.get(cursor.expectOneOf("SELECT", ...PARSERS.keys()))!(cursor);
  return { ...body, at: cursor.since(first) };
}

function assignedString(cursor: Cursor): string {
  cursor.expect("=");
  return cursor.string().text;
}

/** MATERIALIZED VIEW is a synonym of TABLE. */
function sourceKind(cursor: Cursor) {
  return cursor.acceptPhrase("MATERIALIZED", "VIEW") ? "TABLE" : cursor.expectOneOf("STREAM", "TABLE");
}

function create(cursor: Cursor): Body {
  if (cursor.sees("SOURCE", "CONNECTOR") || cursor.sees("SINK") || cursor.sees("CONNECTOR"))
    return createConnector(cursor, withClause);
  if (cursor.accept("TYPE")) {
    const ifNotExists = cursor.acceptPhrase("IF", "NOT", "EXISTS");
    const name = cursor.name();
    cursor.expect("AS");
    return { kind: "createType", name, ifNotExists, type: parseTypeNode(cursor) };
  }
  const orReplace = cursor.accept("OR", "REPLACE");
  if (cursor.accept("TABLES")) return createCapturedTables(cursor, orReplace);
  if (cursor.accept("VIEW")) return view(cursor, orReplace);
  const readOnly = cursor.accept("SOURCE");
  const isMaterializedView = cursor.sees("MATERIALIZED") || undefined;
  const source = { ...definition(cursor), orReplace, readOnly };
  if (readOnly || source.columns.length > 0 || !cursor.accept("AS")) return source;
  const { sourceKind, name, ifNotExists, properties } = source;
  return {
    kind: "createAsSelect",
    sourceKind,
    name,
    orReplace,
    ifNotExists,
    properties,
    isMaterializedView,
    query: parseQuery(cursor),
  };
}

/** A view can be in a schema, which then is a part of its name in the catalog. */
function viewName(cursor: Cursor): Name {
  const { text, path = [], at } = parseRelationName(cursor);
  if (path.length > 2) throw new SqlError("A view belongs to no database. Write only its schema and its name.", at);
  return { text, at };
}

function view(cursor: Cursor, orReplace: boolean): Body {
  const ifNotExists = cursor.acceptPhrase("IF", "NOT", "EXISTS");
  const [name, columns, properties] = [viewName(cursor), parseColumnNames(cursor), withClause(cursor)];
  cursor.expect("AS");
  return {
    kind: "createView",
    sourceKind: "TABLE",
    name,
    columns,
    orReplace,
    ifNotExists,
    properties,
    query: parseStandardQueryAt(cursor),
  };
}

function definition(cursor: Cursor): CreateSource {
  const first = cursor.token;
  return {
    kind: "createSource",
    orReplace: false,
    readOnly: false,
    sourceKind: sourceKind(cursor),
    ifNotExists: cursor.acceptPhrase("IF", "NOT", "EXISTS"),
    name: cursor.name(),
    columns: cursor.sees("(") ? cursor.parenthesized(() => cursor.list(() => column(cursor))) : [],
    properties: withClause(cursor),
    at: cursor.since(first),
  };
}

function column(cursor: Cursor): ColumnDefinition {
  const name = cursor.name("a column name");
  const type = parseTypeNode(cursor);
  const constraint = cursor.accept("PRIMARY", "KEY") ? "PRIMARY KEY" : cursor.acceptOneOf("KEY", "HEADERS", "HEADER");
  const headerKey = constraint === "HEADER" ? cursor.parenthesized(() => cursor.string().text) : undefined;
  return { name, type, constraint, headerKey, at: cursor.since(name.at) };
}

function withClause(cursor: Cursor): Property[] {
  if (!cursor.accept("WITH", "(")) return [];
  const list = cursor.list(() => {
    const name = cursor.token.kind === "string" ? cursor.string() : cursor.name("a property name");
    cursor.expect("=");
    const value = acceptLiteral(cursor) ?? cursor.fail("a number, TRUE, FALSE or a string in single quotes");
    return { name, value, at: cursor.since(name.at) };
  });
  cursor.expect(")");
  requireDistinct(
    list.map(({ name }) => name),
    "property",
  );
  return list;
}

function insert(cursor: Cursor): Body {
  cursor.expect("INTO");
  const target = cursor.name();
  if (cursor.sees("WITH") || cursor.sees("SELECT")) {
    return { kind: "insertSelect", target, properties: withClause(cursor), query: parseQuery(cursor) };
  }
  const values = row(cursor, "VALUES");
  if (cursor.sees(",")) throw cursor.error("INSERT takes one row. Write a statement for each row.");
  return { kind: "insertValues", target, ...values };
}

function row(cursor: Cursor, keyword: string) {
  const columns = cursor.accept("(") ? cursor.listUntil(")", () => cursor.name("a column name")) : [];
  cursor.expect(keyword, "(");
  return { columns, values: cursor.listUntil(")", () => parseExpressionAt(cursor)) };
}

function drop(cursor: Cursor): Body {
  if (cursor.sees("CONNECTOR")) return dropConnector(cursor);
  const isView = cursor.accept("VIEW") || undefined;
  let kind: ReturnType<typeof sourceKind> | undefined;
  if (isView) kind = "TABLE";
  else if (!cursor.accept("TYPE")) kind = sourceKind(cursor);
  const ifExists = cursor.acceptPhrase("IF", "EXISTS");
  const name = isView ? viewName(cursor) : cursor.name();
  if (kind === undefined) return { kind: "dropType", name, ifExists };
  return {
    kind: "dropSource",
    sourceKind: kind,
    name,
    ifExists,
    isView,
    deleteTopic: cursor.accept("DELETE", "TOPIC"),
    cascade: cursor.acceptOneOf("CASCADE", "RESTRICT") === "CASCADE" || undefined,
  };
}

function alter(cursor: Cursor): Body {
  if (cursor.accept("SYSTEM")) return { kind: "alterSystem", name: cursor.string(), value: assignedString(cursor) };
  return {
    kind: "alterSource",
    sourceKind: sourceKind(cursor),
    name: cursor.name(),
    addColumns: cursor.list(() => {
      cursor.expect("ADD");
      cursor.accept("COLUMN");
      const name = cursor.name("a column name");
      return { name, type: parseTypeNode(cursor), at: cursor.since(name.at) };
    }),
  };
}

function show(cursor: Cursor): Body {
  if (["CONNECTORS", "CONNECTOR", "SOURCE", "SINK"].some((word) => cursor.sees(word))) return showConnectors(cursor);
  const all = cursor.accept("ALL", "TOPICS");
  const listing = all
    ? "TOPICS"
    : (cursor.acceptOneOf("STREAMS", "TABLES", "TOPICS", "QUERIES") ??
      cursor.expectOneOf("VIEWS", "FUNCTIONS", "TYPES", "PROPERTIES", "VARIABLES"));
  const extended = ["STREAMS", "TABLES", "TOPICS", "QUERIES"].includes(listing) && cursor.accept("EXTENDED");
  return { kind: "show", listing, all, extended };
}

function describe(cursor: Cursor): Body {
  const next = cursor.peek();
  const isBeforeName = next.kind === "quotedName" || (next.kind === "word" && next.value !== "EXTENDED");
  if (isBeforeName && cursor.accept("CONNECTOR")) return { kind: "describeConnector", name: cursor.name() };
  if (isBeforeName && cursor.accept("FUNCTION")) return { kind: "describeFunction", name: cursor.name() };
  // Older versions of ksqlDB have EXTENDED before the name.
  const extendedFirst = isBeforeName && cursor.accept("EXTENDED");
  const plural = cursor.acceptOneOf("STREAMS", "TABLES");
  const name = plural ? undefined : cursor.name();
  const extended = extendedFirst || cursor.accept("EXTENDED");
  if (name) return { kind: "describeSource", name, extended };
  return { kind: "describeSources", sourceKind: plural === "STREAMS" ? "STREAM" : "TABLE", extended };
}

function explain(cursor: Cursor): Body {
  if (["SELECT", "CREATE", "INSERT"].some((word) => cursor.sees(word))) {
    return { kind: "explain", statement: statement(cursor) };
  }
  return { kind: "explainQuery", queryId: cursor.name("a query or the ID of a query") };
}

function controlQuery(cursor: Cursor, action: "PAUSE" | "RESUME" | "TERMINATE"): Body {
  return { kind: "controlQuery", action, queryId: cursor.accept("ALL") ? undefined : cursor.name("the ID of a query") };
}

/** The name of a topic or subject keeps its case, and may contain dots and hyphens without quotes. */
function externalName(cursor: Cursor): Name {
  const first = cursor.token;
  if (first.kind === "string") return cursor.string();
  if (first.kind === "quotedName") return cursor.name();
  const text = /^[\w.-]*/.exec(cursor.source.text.slice(first.start))![0].split("--")[0]!;
  if (text === "") cursor.fail("a name");
  while (cursor.token.start < first.start + text.length) cursor.advance();
  return { text, at: cursor.since(first) };
}

function print(cursor: Cursor): Body {
  const topic = externalName(cursor);
  const fromBeginning = cursor.accept("FROM", "BEGINNING");
  const intervalAt = cursor.spanOf(cursor.token);
  const interval = cursor.acceptOneOf("INTERVAL", "SAMPLE") && cursor.integer();
  if (interval === 0) throw new SqlError("The interval must be at least 1.", intervalAt);
  return {
    kind: "print",
    topic,
    fromBeginning,
    interval,
    limit: cursor.accept("LIMIT") ? cursor.integer() : undefined,
  };
}

function runScript(cursor: Cursor): Body {
  cursor.expect("SCRIPT");
  return { kind: "runScript", path: cursor.string().text };
}

function assert(cursor: Cursor): Body {
  if (cursor.sees("STREAM") || cursor.sees("TABLE")) return { kind: "assertSource", source: definition(cursor) };
  const tombstone = cursor.accept("NULL", "VALUES");
  if (tombstone || cursor.accept("VALUES")) {
    return { kind: "assertValues", tombstone, target: cursor.name(), ...row(cursor, tombstone ? "KEY" : "VALUES") };
  }
  const exists = !cursor.accept("NOT", "EXISTS");
  const timeout = () => (cursor.accept("TIMEOUT") ? parseDuration(cursor) : undefined);
  if (cursor.expectOneOf("TOPIC", "SCHEMA") === "TOPIC") {
    const topic = externalName(cursor);
    return { kind: "assertTopic", exists, topic, properties: withClause(cursor), timeout: timeout() };
  }
  const subject = cursor.accept("SUBJECT") ? externalName(cursor) : undefined;
  const id = cursor.accept("ID") ? cursor.integer() : undefined;
  if (subject === undefined && id === undefined) cursor.fail();
  return { kind: "assertSchema", exists, subject, id, timeout: timeout() };
}
