/**
 * Parses CREATE TABLE and ALTER TABLE into *edits*: what they do to the names and the order of columns, to the members of ENUM
 * and SET, and to the primary key. The binlog's table map events have everything else. Whatever cannot be parsed with
 * certainty becomes the edit `unknown`. The patterns match the result of `Tokens.keywords`, which is in upper case, with `?`
 * for anything quoted.
 */
import type { TableId } from "@moldau/connectors-change-capture";
import type { Tokens } from "./tokens";

export interface ColumnEdit {
  readonly kind: "column";
  readonly name: string;
  /** The column that it replaces. Undefined for a new column. */
  readonly from: string | undefined;
  /** The type, in upper case. */
  readonly type: string;
  readonly members: readonly string[] | undefined;
  /** The column before it. Null for FIRST, and undefined if it stays in its place or is appended. */
  readonly after: string | null | undefined;
  readonly isKey: boolean;
  readonly isGenerated: boolean;
  /** What existing rows receive if the column is new. */
  readonly fill: "null" | "default" | "computed";
}

export type TableEdit =
  | ColumnEdit
  | { readonly kind: "rename"; readonly from: string; readonly name: string }
  | { readonly kind: "drop"; readonly from: string }
  | { readonly kind: "default"; readonly name: string }
  /** Without columns, it drops the primary key. */
  | { readonly kind: "key"; readonly columns: readonly string[] }
  /** With `exchange`, the other table receives the rows of a partition. */
  | { readonly kind: "like" | "move" | "exchange"; readonly table: TableId }
  /**
   * `rows` adds, changes or removes rows without events, and `unicode` converts all text to utf8mb4. After `unknown`, the columns
   * cannot be derived.
   */
  | { readonly kind: "rows" | "unicode" | "unknown" };

/** These words are reserved, so none is the name of a column. */
const NOT_COLUMNS = ["INDEX", "KEY", "UNIQUE", "FULLTEXT", "SPATIAL", "FOREIGN", "CHECK", "PARTITION"];
/** The first two words of MariaDB's clauses that start like a column. */
const NOT_DEFINITIONS = /^(PERIOD (FOR|IF)|VECTOR (INDEX|KEY|\()|SYSTEM VERSIONING)$/i;
const UNKNOWN: TableEdit[] = [{ kind: "unknown" }];

/** The tokens follow the table's name. */
export function parseCreation(tokens: Tokens): TableEdit[] {
  const hasList = tokens.accept("(");
  if (tokens.accept("LIKE")) return [{ kind: "like", table: tokens.table() }];
  if (!hasList || tokens.accept("SELECT", "WITH")) return UNKNOWN;
  const edits = tokens.list().flatMap(parseElement);
  return / (SELECT|AS|VERSIONING) /.test(tokens.keywords()) ? UNKNOWN : edits;
}

export function parseAlteration(tokens: Tokens): TableEdit[] {
  if (tokens.accept("WAIT")) tokens.take();
  tokens.accept("NOWAIT");
  return tokens.list().flatMap(parseClause);
}

function parseClause(tokens: Tokens): TableEdit[] {
  const verb = tokens.take()?.toUpperCase();
  const isColumn = tokens.accept("COLUMN");
  tokens.skipAll("IF", "NOT", "EXISTS");
  switch (verb ?? "") {
    case "ADD":
      return tokens.accept("(") ? tokens.list().flatMap(parseElement) : parseElement(tokens);
    case "MODIFY":
    case "CHANGE": {
      const from = tokens.text();
      return parseColumn(tokens, { from, name: verb === "CHANGE" ? tokens.text() : from });
    }
    case "DROP":
      return parseDrop(tokens);
    case "RENAME": {
      if (tokens.accept("INDEX", "KEY")) return [];
      const from = isColumn ? tokens.text() : undefined;
      tokens.accept("TO", "AS", "=");
      return [
        from === undefined ? { kind: "move", table: tokens.table() } : { kind: "rename", from, name: tokens.text() },
      ];
    }
    case "ALTER": {
      const name = tokens.text();
      return tokens.keywords().includes(" DEFAULT ") ? [{ kind: "default", name }] : [];
    }
    case "EXCHANGE":
      return parseExchange(tokens);
    case "CONVERT":
      if (tokens.accept("PARTITION")) return parseExchange(tokens);
      // Only utf8mb4 has every character.
      return tokens.accept("TO") && /^\s*(SET\s+)?['"`]?utf8mb4\b/i.test(tokens.rest)
        ? [{ kind: "unicode" }]
        : [{ kind: "rows" }];
    case "TRUNCATE":
    case "IMPORT":
      return [{ kind: "rows" }];
    default:
      return [];
  }
}

function parseExchange(tokens: Tokens): TableEdit[] {
  return tokens.skipPast("TABLE")
    ? [{ kind: "rows" }, { kind: "exchange", table: tokens.table() }]
    : [{ kind: "rows" }];
}

function parseDrop(tokens: Tokens): TableEdit[] {
  if (tokens.accept("PARTITION")) return [{ kind: "rows" }];
  const isIndex = tokens.accept(...NOT_COLUMNS, "CONSTRAINT");
  if (tokens.accept(isIndex ? "`PRIMARY`" : "PRIMARY")) return [{ kind: "key", columns: [] }];
  if (isIndex) return [];
  const from = tokens.text();
  return NOT_DEFINITIONS.test(`${from} ${tokens.next}`) ? UNKNOWN : [{ kind: "drop", from }];
}

function parseElement(tokens: Tokens): TableEdit[] {
  if (tokens.accept(...NOT_COLUMNS)) return [];
  const isConstraint = tokens.accept("CONSTRAINT");
  if (isConstraint ? tokens.skipPast("PRIMARY") : tokens.accept("PRIMARY")) {
    tokens.skipPast("(");
    return [{ kind: "key", columns: tokens.list().map((part) => part.text()) }];
  }
  if (isConstraint) return [];
  const name = tokens.text();
  return NOT_DEFINITIONS.test(`${name} ${tokens.next}`) ? UNKNOWN : parseColumn(tokens, { name, from: undefined });
}

function parseColumn(tokens: Tokens, names: Pick<ColumnEdit, "name" | "from">): TableEdit[] {
  const type = tokens.take()?.toUpperCase() ?? "";
  const items = (type === "ENUM" || type === "SET") && tokens.accept("(") ? tokens.list() : undefined;
  // What a backslash means depends on the session's SQL mode, and a replacement character shows another character set.
  const hasUnclearMember = items?.some(({ next = "" }) => !/^['"][^\\\ufffd]*$/.test(next));
  if (hasUnclearMember || names.name.includes("\ufffd") || !/^\w+$/.test(type)) return UNKNOWN;
  const members = items?.map((item) => item.text().replace(/ +$/, ""));
  // The catalog shows a default in utf8mb3, with a question mark for each character of four bytes.
  const isShownExactly = !/[\u{10000}-\u{10ffff}]/u.test(tokens.rest);
  const words = tokens.keywords("FIRST", "AFTER");
  let after: string | null | undefined;
  if (tokens.accept("FIRST")) after = null;
  else if (tokens.accept("AFTER")) after = tokens.text();
  // Neither word is reserved, so it may have been the name of something else.
  if (!/^ (; |PARTITION .*|REMOVE .*)?$/.test(tokens.keywords()) || words.endsWith(" REFERENCES ")) return UNKNOWN;
  const isConstant = / DEFAULT (\?|[-+.\d]|TRUE |FALSE |(B|X|N|_\w+) \?)/.test(words);
  const isComputed = type === "SERIAL" || / (AS|AUTO_INCREMENT|NOT NULL|DEFAULT(?! NULL)) /.test(words);
  const otherFill = isComputed ? "computed" : "null";
  const fill = isConstant && isShownExactly ? "default" : otherFill;
  return [
    {
      kind: "column",
      ...names,
      type,
      members,
      after,
      isKey: /(?<! UNIQUE) KEY /.test(words),
      isGenerated: words.includes(" AS "),
      fill,
    },
  ];
}
