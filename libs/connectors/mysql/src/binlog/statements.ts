// Recognizes what a logged statement does, and to which tables. Column definitions are not parsed: table maps have them.
import type { TableId } from "@moldau/connectors-change-capture";

export interface TableChange {
  readonly type: "CREATE" | "ALTER" | "DROP";
  readonly table: TableId;
  readonly renamedFrom?: TableId;
}

export type Statement =
  | { readonly kind: "begin" | "commit" | "other" }
  /** Row changes that the binlog already has are undone. */
  | { readonly kind: "rollback"; readonly endsTransaction: boolean }
  /** A change that was logged as a statement instead of rows. */
  | { readonly kind: "data" }
  | { readonly kind: "truncate"; readonly table: TableId }
  | { readonly kind: "database"; readonly database: string }
  | { readonly kind: "tables"; readonly changes: readonly TableChange[] };

/** Spaces and comments, the start and end of a versioned comment (its content counts), or one token. */
const TOKEN = new RegExp(
  [
    String.raw`\s+|/\*M?!\d*|\*/|/\*.*?\*/|(?:#|--\s)[^\n]*`,
    "(`[^`]*(?:``[^`]*)*`" + String.raw`|"[^"]*(?:""[^"]*)*"|'[^'\\]*(?:\\.[^'\\]*)*'|[\w$\u0080-\uffff]+|.)`,
  ].join("|"),
  "sy",
);

/** `database` is the session's default. With `lowersNames`, names are returned in lower case. */
export function parseStatement(sql: string, options: { database: string; lowersNames: boolean }): Statement {
  if (sql === "BEGIN") return { kind: "begin" };
  const tokens = new Tokens(sql, options);
  if (tokens.accept("SET") && tokens.accept("STATEMENT")) tokens.skipPast("FOR");
  switch (tokens.take()?.toUpperCase() ?? "") {
    case "BEGIN":
      return { kind: "begin" };
    case "COMMIT":
      return { kind: "commit" };
    case "ROLLBACK":
      return { kind: "rollback", endsTransaction: !tokens.accept("TO") };
    case "XA":
      if (tokens.accept("ROLLBACK")) return { kind: "rollback", endsTransaction: true };
      return { kind: tokens.accept("START") ? "begin" : tokens.accept("COMMIT") ? "commit" : "other" };
    case "INSERT":
    case "REPLACE":
    case "UPDATE":
    case "DELETE":
      return { kind: "data" };
    case "TRUNCATE":
      tokens.accept("TABLE");
      return { kind: "truncate", table: tokens.table() };
    case "RENAME":
      return tokens.accept("TABLE", "TABLES") ? parseRename(tokens) : { kind: "other" };
    case "CREATE":
      return parseDefinition("CREATE", tokens);
    case "ALTER":
      return parseDefinition("ALTER", tokens);
    case "DROP":
      return parseDefinition("DROP", tokens);
    default:
      return { kind: "other" };
  }
}

function parseDefinition(type: TableChange["type"], tokens: Tokens): Statement {
  tokens.skipAll("OR", "REPLACE", "ONLINE", "IGNORE", "UNIQUE", "FULLTEXT", "SPATIAL");
  if (tokens.accept("INDEX")) {
    tokens.skipPast("ON");
    return { kind: "tables", changes: [{ type: "ALTER", table: tokens.table() }] };
  }
  if (tokens.accept("DATABASE", "SCHEMA")) {
    tokens.skipAll("IF", "NOT", "EXISTS");
    const isUnnamed = tokens.accept("DEFAULT", "CHARACTER", "CHARSET", "COLLATE");
    return { kind: "database", database: isUnnamed ? tokens.options.database : tokens.name() };
  }
  if (!tokens.accept("TABLE", "TABLES")) return { kind: "other" };

  tokens.skipAll("IF", "NOT", "EXISTS");
  const table = tokens.table();
  const changes: TableChange[] = [{ type, table }];
  while (type === "DROP" && tokens.accept(",")) changes.push({ type, table: tokens.table() });
  while (type === "ALTER" && tokens.skipPast("RENAME")) {
    if (tokens.accept("COLUMN", "INDEX", "KEY")) continue;
    tokens.accept("TO", "AS");
    changes[0] = { type, table: tokens.table(), renamedFrom: table };
  }
  return { kind: "tables", changes };
}

function parseRename(tokens: Tokens): Statement {
  const changes: TableChange[] = [];
  do {
    tokens.skipAll("IF", "EXISTS");
    const renamedFrom = tokens.table();
    tokens.skipPast("TO");
    changes.push({ type: "ALTER", table: tokens.table(), renamedFrom });
  } while (tokens.accept(","));
  return { kind: "tables", changes };
}

class Tokens {
  private offset = 0;
  private next: string | undefined;

  constructor(
    private readonly sql: string,
    readonly options: { readonly database: string; readonly lowersNames: boolean },
  ) {
    this.take();
  }

  take(): string | undefined {
    const taken = this.next;
    for (this.next = undefined; this.next === undefined && this.offset < this.sql.length;) {
      TOKEN.lastIndex = this.offset;
      this.next = TOKEN.exec(this.sql)![1];
      this.offset = TOKEN.lastIndex;
    }
    return taken;
  }

  /** Takes the next token if it is one of the keywords. */
  accept(...keywords: string[]): boolean {
    return this.next !== undefined && keywords.includes(this.next.toUpperCase()) && this.take() !== undefined;
  }

  skipAll(...keywords: string[]): void {
    while (this.accept(...keywords));
  }

  /** Returns whether the keyword was found. */
  skipPast(keyword: string): boolean {
    while (!this.accept(keyword)) if (this.take() === undefined) return false;
    return true;
  }

  name(): string {
    const token = this.take() ?? "";
    const quote = token.charAt(0);
    const name = quote === "`" || quote === '"' ? token.slice(1, -1).replaceAll(quote + quote, quote) : token;
    return this.options.lowersNames ? name.toLowerCase() : name;
  }

  table(): TableId {
    const first = this.name();
    return this.accept(".")
      ? { namespace: first, name: this.name() }
      : { namespace: this.options.database, name: first };
  }
}
