// Splits text into tokens. The lexer never throws, so that a prompt can use it on unfinished input.

export type TokenKind =
  | "word"
  | "quotedName"
  | "string"
  | "integer"
  | "decimal"
  | "double"
  | "variable"
  /** `$1` */
  | "parameter"
  | "symbol"
  /** A string, quoted name or comment without its end. */
  | "unterminated"
  | "invalid"
  | "end";

export interface Token {
  readonly kind: TokenKind;
  /** A word in upper case; a string or quoted name without its quotes; otherwise as written. */
  readonly value: string;
  readonly start: number;
  readonly end: number;
}

/** Old versions of ksqlDB's CLI needed a backslash to continue a statement on the next line. */
const SPACE = /\s+|--[^\r\n]*|\\[ \t]*\r?\n/y;
const PATTERNS: readonly (readonly [TokenKind, RegExp])[] = [
  ["word", /[A-Za-z_][\w@]*/y],
  ["double", /(?:\d+(?:\.\d*)?|\.\d+)[eE][+-]?\d+(?![\w@])/y],
  ["decimal", /\d+\.\d*|\.\d+/y],
  ["integer", /\d+(?![\w@])/y],
  // A name may start with a digit.
  ["word", /\d[\w@]*/y],
  ["symbol", /<>|!=|<=|>=|::|:=|=>|->>?|#>>?|@>|<@|&&|\?[|&]?|!?~~?\*?|\|\||[-+*/%^=<>()[\],.;:]/y],
  ["parameter", /\$\d+/y],
  ["variable", /\$\{[\w@]+\}/y],
];

/** The first token at or after `from`. White space (which includes a byte order mark) and comments are skipped. */
export function nextToken(text: string, from: number): Token {
  let start = from;
  for (;;) {
    SPACE.lastIndex = start;
    if (SPACE.test(text)) start = SPACE.lastIndex;
    else if (text.startsWith("/*", start)) {
      const close = text.indexOf("*/", start + 2);
      if (close < 0) return { kind: "unterminated", value: "comment", start, end: text.length };
      start = close + 2;
    } else break;
  }
  if (start >= text.length) return { kind: "end", value: "", start, end: start };
  const first = text[start]!;
  if (first === "'" || first === '"' || first === "`") return quoted(text, start, first);
  // In `t.1st`, the dot does not start a number.
  if (first === "." && /[\w@`"]/.test(text[start - 1] ?? ""))
    return { kind: "symbol", value: ".", start, end: start + 1 };
  for (const [kind, pattern] of PATTERNS) {
    pattern.lastIndex = start;
    if (!pattern.test(text)) continue;
    const value = text.slice(start, pattern.lastIndex);
    return { kind, value: kind === "word" ? value.toUpperCase() : value, start, end: pattern.lastIndex };
  }
  const value = String.fromCodePoint(text.codePointAt(start)!);
  return { kind: "invalid", value, start, end: start + value.length };
}

function quoted(text: string, start: number, quote: string): Token {
  let close = text.indexOf(quote, start + 1);
  while (close >= 0 && text[close + 1] === quote) close = text.indexOf(quote, close + 2);
  const isString = quote === "'";
  if (close < 0) return { kind: "unterminated", value: isString ? "string" : "quoted name", start, end: text.length };
  const value = text.slice(start + 1, close).replaceAll(quote + quote, quote);
  return { kind: isString ? "string" : "quotedName", value, start, end: close + 1 };
}

/** All tokens before the end of the text. */
export function* tokensOf(text: string): Generator<Token> {
  for (let token = nextToken(text, 0); token.kind !== "end"; token = nextToken(text, token.end)) yield token;
}
