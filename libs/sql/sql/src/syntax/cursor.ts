import { abbreviate, RESERVED_WORDS, type SourceText, type Span, SqlError } from "@moldau/sql-catalog";
import type { Expression, Name, ViewQuery } from "./ast";
import { nextToken, type Token } from "./lexer";
import { nearest } from "./nearest";
import { remedyFor } from "./other-dialects";

/** The length limit of a statement, in UTF-16 code units. */
export const STATEMENT_LENGTH_MAX = 1024 * 1024;
/** Bounds the recursion of the parser and of everything that walks a tree. */
export const NESTING_MAX = 200;

/** The reserved words that are names in PostgreSQL, which therefore prints them without quotes. */
const STANDARD_NAMES: ReadonlySet<string> = new Set(["AT", "BY", "DESCRIBE", "DROP", "EMIT", "INSERT", "STREAM"]);

/** Supplies the value of `$1` and the other parameters of a prepared statement. */
export type ParameterOf = (number: number, at: Span) => Expression;

/** What only the standard dialect can read within an expression. */
export interface StandardDialect {
  subquery(): ViewQuery;
  readonly parameterOf: ParameterOf | undefined;
  /** The position of a FROM that directly follows `EXISTS (SELECT`, which needs no columns. */
  bareFromStart?: number;
  /** How many subqueries in expressions enclose the position. */
  depth: number;
  /** The characters that comparisons of rows have added to the statement, by repeating their fields. */
  repeatedLength: number;
}

/**
 * The parser's position in the tokens of a statement. `sees` looks ahead, `accept` consumes a token if it is next, and
 * `expect` requires it. The cursor remembers which tokens were tried at its position, so that a syntax error can list them.
 */
export class Cursor {
  token: Token;
  /** Undefined in ksqlDB's dialect. */
  standard: StandardDialect | undefined;
  private previous: Token | undefined;
  private expected: string[] = [];
  private depth = 0;

  constructor(readonly source: SourceText) {
    if (source.text.length > STATEMENT_LENGTH_MAX) {
      throw new SqlError(`The statement has ${source.text.length} characters; the limit is ${STATEMENT_LENGTH_MAX}.`);
    }
    this.token = nextToken(source.text, 0);
  }

  advance(): Token {
    this.previous = this.token;
    this.token = nextToken(this.source.text, this.token.end);
    this.expected = [];
    return this.previous;
  }

  peek(after: Token = this.token): Token {
    return nextToken(this.source.text, after.end);
  }

  /** Whether the next tokens are these keywords or symbols. */
  sees(...texts: string[]): boolean {
    let token = this.token;
    for (const [index, text] of texts.entries()) {
      if (index > 0) token = this.peek(token);
      if (!isToken(token, text)) return false;
    }
    return true;
  }

  /** Consumes `first` if it is next, and then requires the rest. */
  accept(first: string, ...rest: string[]): boolean {
    if (!isToken(this.token, first)) {
      this.expected.push(first);
      return false;
    }
    this.advance();
    this.expect(...rest);
    return true;
  }

  /** Consumes all of the tokens or none; for phrases whose first word can also be a name. */
  acceptPhrase(...texts: string[]): boolean {
    if (!this.sees(...texts)) return false;
    this.expect(...texts);
    return true;
  }

  acceptOneOf<const T extends string>(...texts: T[]): T | undefined {
    return texts.find((text) => this.accept(text));
  }

  expect(...texts: string[]): void {
    for (const text of texts) if (!this.accept(text)) this.fail();
  }

  expectOneOf<const T extends string>(...texts: T[]): T {
    return this.acceptOneOf(...texts) ?? this.fail();
  }

  seesName(): boolean {
    const { kind, value } = this.token;
    if (kind !== "word") return kind === "quotedName";
    if (!RESERVED_WORDS.has(value)) return true;
    const beginsClause = () => this.sees("EMIT", "CHANGES") || this.sees("EMIT", "FINAL");
    return this.standard !== undefined && STANDARD_NAMES.has(value) && !beginsClause();
  }

  name(what = "a name"): Name {
    const { kind, value } = this.token;
    if (!this.seesName()) {
      if (kind !== "word") this.fail(what);
      throw this.error(`Expected ${what}, but ${value} is a reserved word. To use it as a name, write \`${value}\`.`);
    }
    if (value === "") throw this.error("A name cannot be empty.");
    return { text: value, at: this.spanOf(this.advance()) };
  }

  /** In the standard dialect, a reserved word is a name after AS and after a dot. */
  label(what: string): Name {
    if (!this.standard || this.token.kind !== "word") return this.name(what);
    return { text: this.token.value, at: this.spanOf(this.advance()) };
  }

  string(what = "a string in single quotes"): Name {
    if (this.token.kind !== "string") this.fail(what);
    return { text: this.token.value, at: this.spanOf(this.advance()) };
  }

  integer(): number {
    if (this.token.kind !== "integer") this.fail("a whole number");
    if (!Number.isSafeInteger(Number(this.token.value))) throw this.error("The number is too large.");
    return Number(this.advance().value);
  }

  /** One or more items with commas between them. */
  list<T>(item: () => T): T[] {
    const items = [item()];
    while (this.accept(",")) items.push(item());
    return items;
  }

  /** Zero or more items, and the closing symbol. */
  listUntil<T>(close: string, item: () => T): T[] {
    if (this.accept(close)) return [];
    const items = this.list(item);
    this.expect(close);
    return items;
  }

  parenthesized<T>(content: () => T): T {
    this.expect("(");
    const result = content();
    this.expect(")");
    return result;
  }

  nested<T>(parse: () => T): T {
    if (++this.depth > NESTING_MAX) throw this.tooDeep();
    const result = parse();
    this.depth--;
    return result;
  }

  tooDeep(): SqlError {
    return this.error(`The statement nests or chains more than ${NESTING_MAX} levels. Split it into simpler parts.`);
  }

  spanOf({ start, end }: Token): Span {
    return { source: this.source, start, end };
  }

  /** Returns the span from `start` to the end of the last consumed token. */
  since({ start }: { readonly start: number }): Span {
    return { source: this.source, start, end: this.previous?.end ?? start };
  }

  error(reason: string): SqlError {
    return new SqlError(reason, this.spanOf(this.token));
  }

  /** Throws the syntax error for the current token. `what` replaces the list of tokens that were tried. */
  fail(what?: string): never {
    const { token, previous } = this;
    if (token.kind === "unterminated") throw this.error(`Syntax error: this ${token.value} is never closed.`);
    if (token.kind === "variable") throw this.error(`The variable ${abbreviate(token.value)} is not defined.`);
    const remedy = remedyFor(token, previous, this.standard !== undefined);
    if (remedy) throw this.error(`Syntax error at "${token.value}". ${remedy}`);
    const tried = [...new Set(this.expected)];
    const keywords = tried.filter((text) => /^\w/.test(text));
    const suggestionFor = (word?: Token) =>
      word?.kind === "word" && !RESERVED_WORDS.has(word.value) ? nearest(word.value, keywords) : undefined;
    // In "SELECT a FORM t", the misspelled keyword was taken for an alias.
    const culprit = suggestionFor(token) === undefined && suggestionFor(previous) !== undefined ? previous! : token;
    const written = abbreviate(this.source.text.slice(culprit.start, culprit.end));
    const place = culprit.kind === "end" ? "the end of the statement" : `"${written}"`;
    const wanted = what ?? alternatives(tried.map((text) => (/^\w/.test(text) ? text : `"${text}"`)));
    throw new SqlError(`Syntax error at ${place}: expected ${wanted}.`, this.spanOf(culprit), suggestionFor(culprit));
  }
}

export function isToken({ kind, value }: Token, text: string): boolean {
  return value === text && (kind === "word" || kind === "symbol");
}

function alternatives(texts: readonly string[]): string {
  return texts.length > 1 ? `${texts.slice(0, -1).join(", ")} or ${texts.at(-1)}` : texts.join("");
}

/** Rejects the second use of a name. */
export function requireDistinct(names: readonly Name[], what: string): void {
  const seen = new Set<string>();
  for (const { text, at } of names) {
    if (seen.has(text)) throw new SqlError(`Duplicate ${what} ${abbreviate(text)}.`, at);
    seen.add(text);
  }
}
