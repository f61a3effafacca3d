// PostgreSQL's operators and literals that ksqlDB lacks. Each becomes a node that both dialects have, so its text can be stored.
import { quoteString, type Span, SqlError } from "@moldau/sql-catalog";
import type { Call, Expression, Literal, Name } from "./ast";
import type { Cursor } from "./cursor";
import { Precedence } from "./precedence";

const FUNCTIONS = {
  "->": "JSON_MEMBER",
  "->>": "JSON_MEMBER_TEXT",
  "#>": "JSON_AT_PATH",
  "#>>": "JSON_AT_PATH_TEXT",
  "@>": "JSONB_CONTAINS",
  "<@": "JSONB_CONTAINED",
  "&&": "ARRAYOVERLAP",
  "?": "JSONB_EXISTS",
  "?|": "JSONB_EXISTS_ANY",
  "?&": "JSONB_EXISTS_ALL",
  "~": "TEXTREGEXEQ",
  "~*": "TEXTICREGEXEQ",
  "!~": "TEXTREGEXEQ",
  "!~*": "TEXTICREGEXEQ",
  "~~": "LIKE",
  "~~*": "ILIKE",
  "!~~": "LIKE",
  "!~~*": "ILIKE",
  "^": "POWER",
};

export const STANDARD_OPERATORS: ReadonlyMap<string, { name: string; precedence: number }> = new Map(
  Object.entries(FUNCTIONS).map(([operator, name]) => [
    operator,
    { name, precedence: operator === "^" ? Precedence.power : Precedence.concatenation },
  ]),
);

export function callOf(text: string, args: readonly Expression[], at: Span): Call {
  return { kind: "call", name: { text, at }, args, at };
}

export function stringOf({ text, at }: Name): Literal {
  return { kind: "literal", type: { kind: "STRING" }, value: text, text: quoteString(text), at };
}

export function operatorCall({ text, at }: Name, left: Expression, right: Expression): Expression {
  const [{ name }, negated] = [STANDARD_OPERATORS.get(text)!, text.startsWith("!")];
  if (name.endsWith("LIKE"))
    return {
      kind: "like",
      negated,
      ignoresCase: name === "ILIKE" || undefined,
      operand: left,
      ...patternOf(right),
      at,
    };
  const call = callOf(name, [left, right], at);
  return negated ? { kind: "not", operand: call, at } : call;
}

/** PostgreSQL prints `LIKE p ESCAPE '!'` as `~~ like_escape(p, '!'::text)`. */
function patternOf(written: Expression): { pattern: Expression; escape?: string } {
  const [pattern, second] = written.kind === "call" && written.name.text === "LIKE_ESCAPE" ? written.args : [];
  const escape = second?.kind === "cast" ? second.operand : second;
  const isCharacter = escape?.kind === "literal" && typeof escape.value === "string" && escape.value.length === 1;
  return isCharacter ? { pattern: pattern!, escape: escape.value } : { pattern: written };
}

const ESCAPES: Readonly<Record<string, string>> = { b: "\b", f: "\f", n: "\n", r: "\r", t: "\t" };

/** `E'a\tb'`. Scripts are split by the rules of ordinary strings, so a quote must be doubled in it too. */
export function acceptEscapedString(cursor: Cursor): Literal | undefined {
  const first = cursor.token;
  if (!cursor.sees("E") || cursor.peek().kind !== "string" || cursor.peek().start !== first.end) return undefined;
  cursor.advance();
  const { text } = cursor.string();
  const at = cursor.since(first);
  // An escape is an octal number, `x` or `u` with hexadecimal digits, or one character. Only `uXXXX` has five characters.
  const decoded = text.replace(/\\([0-7]{1,3}|x[\da-fA-F]{1,2}|u[\da-fA-F]{4}|[^]|$)/g, (_all, escape: string) => {
    if (escape.length === 5) return String.fromCharCode(parseInt(escape.slice(1), 16));
    let code: number | undefined;
    if (/^[0-7]/.test(escape)) code = parseInt(escape, 8);
    else if (/^x./.test(escape)) code = parseInt(escape.slice(1), 16);
    if (["", "'", "u", "U"].includes(escape) || (code ?? 0) > 127)
      throw new SqlError("This escape is not supported. Write a quote as '', and other characters as they are.", at);
    return code === undefined ? (ESCAPES[escape] ?? escape) : String.fromCharCode(code);
  });
  return stringOf({ text: decoded, at });
}

/** `TIMESTAMPTZ '…'`, and its long form. */
export function acceptTypedText(cursor: Cursor): Expression | undefined {
  const first = cursor.token;
  const isShort = cursor.sees("TIMESTAMPTZ") && cursor.peek().kind === "string";
  if (!(isShort ? cursor.accept("TIMESTAMPTZ") : cursor.acceptPhrase("TIMESTAMP", "WITH", "TIME", "ZONE")))
    return undefined;
  const type = { kind: "CUSTOM", name: "TIMESTAMPTZ", at: cursor.since(first) } as const;
  return { kind: "cast", type, operand: stringOf(cursor.string()), at: cursor.since(first) };
}
