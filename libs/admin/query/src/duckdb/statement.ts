// Finds the topics that a statement of `moldau query` reads, in the syntax tree of DuckDB's parser. Users write topic names
// such as a.b-c without quotes, which SQL rejects or reads as a qualified name. `analyze` therefore quotes one such name at a
// time, and parses again, until none is left.
import { CliError, usageError } from "@moldau/admin-kit";
import { type Database, quoteName, quoteText } from "./database";

export interface Statement {
  /** The text, with quotes around the names of topics that need them. */
  readonly sql: string;
  /** The topics, as the cluster spells them. */
  readonly topics: readonly string[];
  /** Tables that are neither topics nor common table expressions. DuckDB may know them, for example as files. */
  readonly otherTables: readonly { readonly name: string; readonly sql: string }[];
  /** Whether the statement may use a column with this name. */
  mayUse(column: string): boolean;
}

interface Parsed {
  readonly error_type?: string;
  readonly error_message?: string;
  /** The position, in code points. */
  readonly position?: string;
  readonly statements?: readonly Node[];
}

interface Node {
  readonly type?: unknown;
  readonly catalog_name?: string;
  readonly schema_name?: string;
  readonly table_name?: string;
  /** The position, in bytes. */
  readonly query_location?: number;
  readonly cte_name?: string;
  readonly cte_map?: { readonly map?: readonly { readonly key: string; readonly value: Node }[] };
  readonly column_names?: readonly string[];
}

const ONLY_SELECT =
  "moldau query runs one SELECT, DESCRIBE or SUMMARIZE statement; use --into for a file, and list the values of a PIVOT with IN";

/** `topics` are all topics of the cluster. @throws CliError */
export async function analyze(database: Database, given: string, topics: readonly string[]): Promise<Statement> {
  const topicOf = (name: string) => findTopic(name, topics);
  for (let sql = given; ;) {
    const [[json]] = (await database.rows(`SELECT json_serialize_sql(${quoteText(sql)}, skip_null := true)`)) as [
      [string],
    ];
    const { error_type: errorType, error_message: message, position, statements } = JSON.parse(json) as Parsed;
    if (errorType === "parser") {
      const index = [...sql].slice(0, Number(position ?? 0)).join("").length;
      const indexes = position === undefined ? longNamesIn(sql) : [index];
      const quoted = indexes.map((each) => quoteTopicAt(sql, each, topicOf)).find(Boolean);
      if (quoted === undefined) throw syntaxError(message!, sql, position === undefined ? undefined : index);
      sql = quoted;
      continue;
    }
    if (statements?.length !== 1) throw usageError(ONLY_SELECT);
    const { tables, mayUse } = referencesOf(statements[0]!);
    const qualified = tables.filter((table) => table.schema_name && topicOf(nameOf(table)));
    const indexOf = (table: Node) => Buffer.from(sql).subarray(0, table.query_location).toString().length;
    const quoted = qualified.map((table) => quoteTopicAt(sql, indexOf(table), topicOf)).find(Boolean);
    if (quoted !== undefined) {
      sql = quoted;
      continue;
    }
    const found = [...new Set(tables.flatMap((table) => topicOf(nameOf(table)) ?? []))];
    const otherTables = tables
      .filter((table) => !topicOf(nameOf(table)))
      .map((table) => ({ name: nameOf(table), sql: partsOf(table).map(quoteName).join(".") }));
    requireDistinctNames(found);
    return { sql, topics: found, otherTables, mayUse };
  }
}

function partsOf({ catalog_name: catalog = "", schema_name: schema = "", table_name: table = "" }: Node): string[] {
  return [catalog, schema, table].filter((part) => part !== "");
}

function nameOf(table: Node): string {
  return partsOf(table).join(".");
}

function referencesOf(root: Node): Pick<Statement, "mayUse"> & { tables: Node[] } {
  const tables: Node[] = [];
  const columns = new Set<string>();
  let hasStar = false;
  const visit = (node: Node, outer: readonly string[]): void => {
    // A common table expression sees the earlier ones, and a recursive one sees itself. Otherwise its own name is a topic.
    const scope = node.type === "RECURSIVE_CTE_NODE" ? [...outer, node.cte_name!.toLowerCase()] : [...outer];
    for (const { key, value } of node.cte_map?.map ?? []) {
      visit(value, scope);
      scope.push(key.toLowerCase());
    }
    if (node.type === "BASE_TABLE" && !scope.includes(nameOf(node).toLowerCase())) tables.push(node);
    if (node.type === "SHOW_REF" && node.table_name) throw usageError("list the tables with moldau topic list");
    hasStar ||= node.type === "STAR";
    for (const name of node.column_names ?? []) columns.add(name.toLowerCase());
    for (const [key, child] of Object.entries(node)) {
      if (key !== "cte_map" && typeof child === "object" && child !== null) visit(child as Node, scope);
    }
  };
  visit(root, []);
  return { tables, mayUse: (column) => hasStar || columns.has(column.toLowerCase()) };
}

function findTopic(name: string, topics: readonly string[]): string | undefined {
  if (topics.includes(name)) return name;
  const matches = topics.filter((topic) => topic.toLowerCase() === name.toLowerCase());
  if (matches.length > 1)
    throw new CliError(`${name} can mean the topics ${matches.join(" and ")}; use the exact case`);
  return matches[0];
}

function requireDistinctNames(topics: readonly string[]): void {
  const twins = topics.filter((topic) =>
    topics.some((each) => each !== topic && each.toLowerCase() === topic.toLowerCase()),
  );
  if (twins.length > 0)
    throw new CliError(`DuckDB ignores case, so one statement cannot read both ${twins.join(" and ")}`);
}

/**
 * Quotes a topic name, whose dots and dashes SQL would parse as operators. Returns undefined unless the word at `index` is an
 * unquoted topic.
 */
function quoteTopicAt(sql: string, index: number, topicOf: (name: string) => string | undefined): string | undefined {
  const isInName = (at: number) => /[\w.-]/.test(sql[at] ?? "");
  let start = index;
  let end = index;
  while (isInName(start - 1)) start--;
  while (isInName(end)) end++;
  const word = sql.slice(start, end);
  const follows = /(?:\b(?:from|join|describe|summarize|pivot|unpivot|table)\s|,)\s*$/i.test(sql.slice(0, start));
  return follows && topicOf(word) ? sql.slice(0, start) + quoteName(word) + sql.slice(end) : undefined;
}

/** DuckDB rejects a name with four parts without saying where it is. Returns the indexes of such names outside quotes and comments. */
function longNamesIn(sql: string): number[] {
  const tokens = sql.matchAll(
    /\be'(?:[^'\\]|\\[^]|'')*'|'[^']*'|"[^"]*"|(\$\w*\$)[^]*?\1|--.*|\/\*[^]*?\*\/|(\b\w+(?:\.\w+){3,})/gi,
  );
  return [...tokens].flatMap((token) => (token[2] === undefined ? [] : [token.index]));
}

function syntaxError(message: string, sql: string, index: number | undefined): CliError {
  const lines = sql.slice(0, index).split("\n");
  const place = index === undefined ? "" : ` in line ${lines.length}, column ${lines.at(-1)!.length + 1}`;
  const mayBeName = index === undefined || /^[-.`]/.test(sql.slice(index));
  const hint = mayBeName ? '; if this is a topic, check its name, and put it in double quotes, as in "a.b-c"' : "";
  // DuckDB's parser has no message of its own for a name with four parts.
  return usageError(`${message.startsWith("NameListToString") ? "a name has too many dots" : message}${place}${hint}`);
}
