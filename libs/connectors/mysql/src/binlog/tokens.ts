import type { TableId } from "@moldau/connectors-change-capture";

/** Spaces and comments, the start and end of a versioned comment (its content counts), or one token. */
const TOKEN = new RegExp(
  [
    String.raw`\s+|/\*M?!\d*|\*/|/\*.*?\*/|(?:#|--\s)[^\n]*`,
    "(`[^`]*(?:``[^`]*)*`" + String.raw`|"[^"]*(?:""[^"]*)*"|'[^'\\]*(?:(?:\\.|'')[^'\\]*)*'|[\w$\u0080-\uffff]+|.)`,
  ].join("|"),
  "sy",
);

/** Reads an SQL statement from left to right. */
export class Tokens {
  private offset = 0;
  next: string | undefined;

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

  /** The text after the next token. */
  get rest(): string {
    return this.sql.slice(this.offset);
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

  /** Takes the items of a list up to the end of the statement, or past the parenthesis that closes the list. */
  list(): Tokens[] {
    const items = [""];
    for (let depth = 0, token = this.take(); token !== undefined; token = this.take()) {
      if (token === "(") depth++;
      if (token === ")" && depth-- === 0) break;
      if (token === "," && depth === 0) items.push("");
      else items[items.length - 1] += `${token} `;
    }
    return items.map((item) => new Tokens(item, this.options));
  }

  /** Takes the tokens before one of `ends`, in upper case. `()` stands for a list, and `?` for anything quoted. */
  keywords(...ends: string[]): string {
    let text = " ";
    while (this.next !== undefined && !ends.includes(this.next.toUpperCase())) {
      const token = this.take()!;
      if (token === "(") this.list();
      if (token === "(") text += "() ";
      else text += /^[`"']/.test(token) ? "? " : `${token.toUpperCase()} `;
    }
    return text;
  }

  /** A name or a string, without its quotes. */
  text(): string {
    const token = this.take() ?? "";
    const quote = token.charAt(0);
    return /[`"']/.test(quote) ? token.slice(1, -1).replaceAll(quote + quote, quote) : token;
  }

  /** Reads the name of a database or a table. */
  name(): string {
    return this.options.lowersNames ? this.text().toLowerCase() : this.text();
  }

  table(): TableId {
    const first = this.name();
    return this.accept(".")
      ? { namespace: first, name: this.name() }
      : { namespace: this.options.database, name: first };
  }
}
