// Recognizes what a logged statement does, and to which tables.
import type { TableId } from "@moldau/connectors-change-capture";
import { parseAlteration, parseCreation, type TableEdit } from "./table-edits";
import { Tokens } from "./tokens";

export interface TableChange {
  readonly type: "CREATE" | "ALTER" | "DROP";
  readonly table: TableId;
  readonly renamedFrom?: TableId;
  readonly edits?: readonly TableEdit[];
  /** CREATE TABLE IF NOT EXISTS, which MySQL also logs if the table exists. */
  readonly isConditional?: boolean;
  /** MariaDB's CREATE OR REPLACE TABLE. */
  readonly isReplacing?: boolean;
}

export type Statement =
  | { readonly kind: "begin" | "commit" | "other" }
  /** Row changes that the binlog already has are undone. */
  | { readonly kind: "rollback"; readonly endsTransaction: boolean }
  /** A change that was logged as a statement instead of rows. */
  | { readonly kind: "data" }
  | { readonly kind: "truncate"; readonly table: TableId }
  | { readonly kind: "database"; readonly database: string; readonly dropsTables: boolean }
  | { readonly kind: "tables"; readonly changes: readonly TableChange[] };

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
      if (tokens.accept("START")) return { kind: "begin" };
      return { kind: tokens.accept("COMMIT") ? "commit" : "other" };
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
  // OR begins CREATE OR REPLACE, which drops what exists.
  const dropsTables = tokens.accept("OR") || type === "DROP";
  tokens.skipAll("REPLACE", "ONLINE");
  // MariaDB's ALTER IGNORE deletes the rows that a new unique index rejects, and cuts values that do not fit.
  const ignoresErrors = tokens.accept("IGNORE");
  tokens.skipAll("ONLINE", "UNIQUE", "FULLTEXT", "SPATIAL");
  if (tokens.accept("INDEX")) {
    const isKey = tokens.accept("`PRIMARY`");
    tokens.skipPast("ON");
    return {
      kind: "tables",
      changes: [{ type: "ALTER", table: tokens.table(), edits: isKey ? [{ kind: "key", columns: [] }] : [] }],
    };
  }
  if (tokens.accept("DATABASE", "SCHEMA")) {
    tokens.skipAll("IF", "NOT", "EXISTS");
    const isUnnamed = tokens.accept("DEFAULT", "CHARACTER", "CHARSET", "COLLATE");
    return { kind: "database", dropsTables, database: isUnnamed ? tokens.options.database : tokens.name() };
  }
  if (!tokens.accept("TABLE", "TABLES")) return { kind: "other" };

  const isConditional = tokens.accept("IF");
  tokens.skipAll("NOT", "EXISTS");
  const table = tokens.table();
  if (type === "CREATE")
    return {
      kind: "tables",
      changes: [{ type, table, isConditional, isReplacing: dropsTables, edits: parseCreation(tokens) }],
    };
  if (type === "ALTER") {
    const all = parseAlteration(tokens);
    const edits = all.filter(({ kind }) => kind !== "exchange");
    const others = all.flatMap((edit): TableChange[] =>
      edit.kind === "exchange" ? [{ type, table: edit.table, edits: [{ kind: "rows" }] }] : [],
    );
    if (ignoresErrors) edits.push({ kind: "rows" });
    const target = edits.flatMap((edit) => (edit.kind === "move" ? edit.table : [])).at(-1);
    return {
      kind: "tables",
      changes: [target ? { type, table: target, renamedFrom: table, edits } : { type, table, edits }, ...others],
    };
  }
  const changes: TableChange[] = [{ type, table }];
  while (tokens.accept(",")) changes.push({ type, table: tokens.table() });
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
