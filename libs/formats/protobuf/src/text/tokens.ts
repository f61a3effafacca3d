import { NAME_LENGTH_MAX, positionIn, SchemaError, shortened } from "@moldau/schema-language";
import { DEPTH_MAX, INT32_MAX } from "../proto-file";
import { integerOf, unescaped } from "./literals";

const space = /\s+|\/\/[^\n]*|\/\*[^]*?\*\//y;
/** Names may have hyphens: protoc rejects them, but Confluent's registry has stored such schemas. */
const token =
  /[A-Za-z_][\w-]*|0[xX][\da-fA-F]+|(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?[fF]?|"[^"\\\n]*(?:\\.[^"\\\n]*)*"|'[^'\\\n]*(?:\\.[^'\\\n]*)*'|\/\*|[^]/y;

/** About 40,000 fields. */
const TOKENS_MAX = 200_000;

/** The tokens of a .proto file, read one ahead. */
export class Tokens {
  /** The next token, or "" at the end of the text. */
  next = "";
  /** Offset of `next`. */
  at = 0;
  private depth = 0;
  private count = 0;

  constructor(private readonly text: string) {
    this.advance();
  }

  advance(): string {
    if (++this.count > TOKENS_MAX) this.fail(`the file has more than ${TOKENS_MAX} words and signs; split it`);
    const taken = this.next;
    this.at += taken.length;
    space.lastIndex = this.at;
    while (space.test(this.text)) this.at = space.lastIndex;
    token.lastIndex = this.at;
    this.next = token.exec(this.text)?.[0] ?? "";
    if (this.next === "/*") this.fail("this comment has no end");
    if (this.next === '"' || this.next === "'") this.fail("this string does not end on its line");
    if (!this.isString()) this.checkLength(this.next);
    return taken;
  }

  /** The token that comes `distance` after the next one. */
  peek(distance = 1): string {
    const { next, at } = this;
    for (let i = 0; i < distance; i++) this.advance();
    const found = this.next;
    this.next = next;
    this.at = at;
    this.count -= distance;
    return found;
  }

  /** Takes the next token if it is one of these. In `message.Type`, "message" is no keyword. */
  take<Word extends string>(...words: Word[]): Word | undefined {
    if (!words.includes(this.next as Word)) return undefined;
    if (this.text[this.at + this.next.length] === "." && /^\w/.test(this.next)) return undefined;
    return this.advance() as Word;
  }

  expect(word: string): void {
    if (!this.take(word)) this.expected(`"${word}"`);
  }

  identifier(what = "a name"): string {
    return /^[A-Za-z_]/.test(this.next) ? this.advance() : this.expected(what);
  }

  dottedName(what = "a name"): string {
    let name = (this.take(".") ?? "") + this.identifier(what);
    while (this.take(".")) name += `.${this.identifier()}`;
    this.checkLength(name);
    return name;
  }

  isString(): boolean {
    return this.next[0] === '"' || this.next[0] === "'";
  }

  /** Reads a string. Adjacent string literals are concatenated. */
  string(): string {
    if (!this.isString()) this.expected("text in quotes");
    let text = "";
    while (this.isString()) text += unescaped(this.advance().slice(1, -1));
    return text;
  }

  int32(): number {
    const number = integerOf((this.take("-") ?? "") + this.next);
    if (number === undefined || number > INT32_MAX || number < -INT32_MAX - 1)
      this.expected("a whole number of 32 bits");
    this.advance();
    return Number(number);
  }

  commaSeparated<T>(item: () => T): T[] {
    const items = [item()];
    while (this.take(",")) items.push(item());
    return items;
  }

  /** Calls `item` until the closing bracket. */
  between(open: string, close: string, item: () => void): void {
    if (++this.depth > DEPTH_MAX) this.fail(`more than ${DEPTH_MAX} brackets are inside each other`);
    this.expect(open);
    while (!this.take(close)) {
      if (this.next === "") this.expected(`"${close}"`);
      if (!this.take(";")) item();
    }
    this.depth--;
  }

  expected(what: string): never {
    this.fail(`expected ${what}, found ${this.next === "" ? "the end" : JSON.stringify(shortened(this.next))}`);
  }

  fail(reason: string, at = this.at): never {
    throw new SchemaError(`${positionIn(this.text, at)}: ${reason}`);
  }

  private checkLength(word: string): void {
    if (word.length > NAME_LENGTH_MAX) this.fail(`${shortened(word)} has more than ${NAME_LENGTH_MAX} characters`);
  }
}
