// The kinds of statements. Queries and definitions of views go to the SQL parser; the others concern only the session, and are parsed here.
import { abbreviate } from "@moldau/sql";
import { type StatementText, valueOf } from "../dialect/statement-text";
import { type Definition, definitionOf } from "../definitions/parse";
import { PostgresError } from "../errors";
import { type CopyOptions, copyOf } from "./copy-options";

/** A `name` that is undefined stands for ALL. */
export type Command =
  | { readonly kind: "empty" | "discard" | "unlisten" }
  | { readonly kind: "query"; readonly text: StatementText }
  | { readonly kind: "copy"; readonly text: StatementText; readonly options: CopyOptions }
  | { readonly kind: "definition"; readonly definition: Definition }
  | {
      readonly kind: "begin" | "characteristics";
      readonly isolation: string | undefined;
      /** The parameter that READ ONLY or READ WRITE sets, and its value. */
      readonly access: readonly [name: string, value: string] | undefined;
      readonly tag: string;
    }
  | { readonly kind: "commit" | "rollback" }
  | { readonly kind: "savepoint"; readonly tag: "SAVEPOINT" | "RELEASE" | "ROLLBACK"; readonly name: string }
  | { readonly kind: "set"; readonly name: string; readonly value: string | undefined; readonly isLocal: boolean }
  | { readonly kind: "reset" | "show" | "deallocate" | "close"; readonly name: string | undefined }
  | { readonly kind: "declare"; readonly name: string; readonly isHeld: boolean; readonly text: StatementText }
  | { readonly kind: "fetch" | "move"; readonly name: string; readonly count: number };

const NAME = String.raw`([\w.]+|"\d+")`;
const QUERY = /^[\s(]*(?:SELECT|WITH|VALUES)\b/i;
const DECLARE = new RegExp(
  String.raw`^\s*DECLARE\s+${NAME}\s+(?:(?:ASENSITIVE|INSENSITIVE|NO\s+SCROLL)\s+)*CURSOR\s+(?:(WITH|WITHOUT)\s+HOLD\s+)?FOR\b`,
  "i",
);
const MODES =
  "((?:,? ?(?:ISOLATION LEVEL (?:SERIALIZABLE|REPEATABLE READ|READ \\w+)|READ ONLY|READ WRITE|(?:NOT )?DEFERRABLE))*)";
const PHRASES: Readonly<Record<string, string>> = {
  "TIME ZONE": "timezone",
  NAMES: "client_encoding",
  SCHEMA: "search_path",
  "TRANSACTION ISOLATION LEVEL": "transaction_isolation",
};
const PHRASE = `(${Object.keys(PHRASES).join("|")})`;
/** The statements for the session are short. */
const LENGTH_MAX = 1000;

/**
 * Classifies a statement by its masked text, in which strings are `'N'` and quoted names `"N"`.
 * @throws PostgresError
 */
export function commandOf(text: StatementText): Command {
  const { masked } = text;
  if (QUERY.test(masked)) return { kind: "query", text };
  const copy = copyOf(text);
  if (copy) return { kind: "copy", ...copy };
  const [head, cursor, hold] = DECLARE.exec(masked) ?? [];
  if (head !== undefined) {
    const query = { ...text, masked: " ".repeat(head.length) + masked.slice(head.length) };
    return { kind: "declare", name: valueOf(cursor!, text), isHeld: hold?.toUpperCase() === "WITH", text: query };
  }
  const definition = definitionOf(text);
  if (definition) return { kind: "definition", definition };
  const words = masked.trim().replace(/\s+/g, " ");
  const command = words.length > LENGTH_MAX ? undefined : sessionCommandOf(words, text);
  if (command) return command;
  const verb = abbreviate(words.split(" ", 1)[0]!.toUpperCase());
  if (/^(?:CREATE|DROP|ALTER|INSERT|UPDATE|DELETE|TRUNCATE|MERGE|GRANT|REVOKE)$/.test(verb))
    throw new PostgresError(
      "read_only_sql_transaction",
      `This port changes only views. Run this ${verb} with moldau sql, or in the database that has the table.`,
    );
  throw new PostgresError(
    /^(?:BEGIN|START|SET|SHOW|DECLARE|FETCH|MOVE|EXPLAIN|PREPARE|EXECUTE|LISTEN|CALL|DO|TABLE)$/.test(verb)
      ? "feature_not_supported"
      : "syntax_error",
    `This ${verb} statement is not supported. This port runs SELECT, COPY TO, definitions of views, transactions, SET, SHOW and cursors that move forward.`,
  );
}

function sessionCommandOf(words: string, text: StatementText): Command | undefined {
  const nameOf = (token: string) =>
    /^ALL$/i.test(token) ? undefined : (PHRASES[token.toUpperCase()] ?? valueOf(token, text));
  const modesOf = (modes: string, prefix = "") => {
    const access = /READ (ONLY|WRITE)/i.exec(modes)?.[1]!.toUpperCase();
    return {
      isolation: /LEVEL (SERIALIZABLE|\w+ \w+)/i.exec(modes)?.[1],
      access: access ? ([`${prefix}transaction_read_only`, access === "ONLY" ? "on" : "off"] as const) : undefined,
    };
  };
  const set = (scope: string | undefined, name: string, values: string): Command => ({
    kind: "set",
    name: nameOf(name) ?? name,
    value: /^(?:DEFAULT|LOCAL)$/i.test(values)
      ? undefined
      : values
          .split(/ ?, ?/)
          .map((token) => (/^(?:'\d+'|"\d+"|\w+)$/.test(token) ? valueOf(token, text) : token))
          .join(", "),
    isLocal: scope?.toUpperCase() === "LOCAL",
  });
  // Each key is a pattern for a whole statement, and its function receives the groups. The first match applies.
  const forms: Readonly<Record<string, (...groups: string[]) => Command>> = {
    [`BEGIN(?: WORK| TRANSACTION)?${MODES}`]: (modes) => ({
      kind: "begin",
      ...modesOf(modes),
      tag: "BEGIN",
    }),
    [`START TRANSACTION${MODES}`]: (modes) => ({
      kind: "begin",
      ...modesOf(modes),
      tag: "START TRANSACTION",
    }),
    [`SET (SESSION CHARACTERISTICS AS )?TRANSACTION${MODES}`]: (ofSession, modes) => ({
      kind: "characteristics",
      ...modesOf(modes, ofSession && "default_"),
      tag: "SET",
    }),
    "(?:COMMIT|END)(?: WORK| TRANSACTION)?": () => ({ kind: "commit" }),
    "(?:ROLLBACK|ABORT)(?: WORK| TRANSACTION)?": () => ({ kind: "rollback" }),
    [`SAVEPOINT ${NAME}`]: (name) => ({ kind: "savepoint", tag: "SAVEPOINT", name: valueOf(name, text) }),
    [`RELEASE(?: SAVEPOINT)? ${NAME}`]: (name) => ({ kind: "savepoint", tag: "RELEASE", name: valueOf(name, text) }),
    [`ROLLBACK(?: WORK| TRANSACTION)? TO(?: SAVEPOINT)? ${NAME}`]: (name) => ({
      kind: "savepoint",
      tag: "ROLLBACK",
      name: valueOf(name, text),
    }),
    [`SET (?:(SESSION|LOCAL) )?${NAME}(?: TO | ?= ?)(.+)`]: set,
    [`SET (?:(SESSION|LOCAL) )?(TIME ZONE) INTERVAL ?('\\d+')(?: HOUR TO MINUTE)?`]: set,
    [`SET (?:(SESSION|LOCAL) )?${PHRASE} (.+)`]: set,
    [`RESET (${PHRASE}|${NAME})`]: (name) => ({ kind: "reset", name: nameOf(name) }),
    [`SHOW (${PHRASE}|${NAME})`]: (name) => ({ kind: "show", name: nameOf(name) }),
    // No session can listen here.
    [`UNLISTEN(?: ?\\*| ${NAME})`]: () => ({ kind: "unlisten" }),
    "DISCARD ALL": () => ({ kind: "discard" }),
    [`DEALLOCATE(?: PREPARE)? ${NAME}`]: (name) => ({ kind: "deallocate", name: nameOf(name) }),
    [`CLOSE ${NAME}`]: (name) => ({ kind: "close", name: nameOf(name) }),
    [`(FETCH|MOVE)(?: NEXT| FORWARD)?(?: (\\d+|ALL))?(?: FROM| IN)? ${NAME}`]: (verb, count = "1", name = "") => ({
      kind: /^MOVE$/i.test(verb) ? "move" : "fetch",
      name: valueOf(name, text),
      count: /^ALL$/i.test(count) ? Infinity : Number(count),
    }),
  };
  for (const [source, build] of Object.entries(forms)) {
    const match = new RegExp(`^${source}$`, "i").exec(words);
    if (match) return build(...match.slice(1));
  }
  return undefined;
}
