// The parser for JSON whose numbers and keys must survive exactly: the texts of schemas, and the records that `JSON.parse` would alter.
import { positionIn, SchemaError } from "./schema-error";

export class JsonError extends SchemaError {
  override name = "JsonError";

  constructor(reason: string) {
    super(`not JSON: ${reason}`);
  }
}

/** Decides how numbers and objects are represented. Arrays, strings, booleans and null are JavaScript's own. */
export interface JsonBuilder<Members extends object> {
  number(text: string): unknown;
  object(): Members;
  /** An array or an object is still empty when it is set. */
  set(object: Members, key: string, value: unknown): void;
}

export interface JsonSyntax {
  /** Whether comments count as space. */
  readonly comments?: boolean;
  /** Whether text after the first value is ignored, as Jackson does by default. */
  readonly trailingText?: boolean;
  /** The maximum nesting depth of arrays and objects. The parser itself does not recurse, and needs no limit. */
  readonly depthMax?: number;
}

/** @throws JsonError that says where the text is wrong */
export function buildJson<Members extends object>(
  text: string,
  builder: JsonBuilder<Members>,
  syntax: JsonSyntax = {},
): unknown {
  return new Parser(text, builder, syntax).parse();
}

/** The position of the quote that ends the string which begins at `opening`, or -1 if there is none. */
export function closingQuote(text: string, opening: number): number {
  for (let at = text.indexOf('"', opening + 1); ; at = text.indexOf('"', at + 1)) {
    let backslashes = 0;
    while (text[at - 1 - backslashes] === "\\") backslashes++;
    if (backslashes % 2 === 0) return at;
  }
}

const space = /[ \t\n\r]+/y;
const comment = /\/\/[^\n]*|\/\*[^]*?\*\//y;
const number = /-?(?:0|[1-9][0-9]*)(?:\.[0-9]+)?(?:[eE][+-]?[0-9]+)?/y;
const word = /null|true|false/y;

const closerOf = (container: object): string => (Array.isArray(container) ? "]" : "}");

class Parser<Members extends object> {
  private at = 0;
  /** The arrays and objects around the position, the outermost first. */
  private readonly open: (Members | unknown[])[] = [];

  constructor(
    private readonly text: string,
    private readonly builder: JsonBuilder<Members>,
    private readonly syntax: JsonSyntax,
  ) {}

  parse(): unknown {
    const root = this.value();
    while (this.open.length > 0) {
      const parent = this.open.at(-1)!;
      if (Array.isArray(parent)) parent.push(this.value());
      else this.builder.set(parent, this.key(), this.value());
    }
    if (this.at < this.text.length && !this.syntax.trailingText) throw this.error("the end");
    return root;
  }

  /** Reads a scalar, or opens an array or object, which `parse` then fills. It stops before the next member or element. */
  private value(): unknown {
    const { depthMax = Infinity } = this.syntax;
    if (this.open.length > depthMax) throw new JsonError(`more than ${depthMax} arrays and objects in each other`);
    const container = this.container();
    const value = container ?? this.scalar();
    if (container !== undefined && !this.take(closerOf(container))) this.open.push(container);
    else this.closeContainers();
    return value;
  }

  private container(): Members | unknown[] | undefined {
    if (this.take("{")) return this.builder.object();
    return this.take("[") ? [] : undefined;
  }

  private closeContainers(): void {
    while (this.open.length > 0 && !this.take(",")) {
      const closer = closerOf(this.open.pop()!);
      if (!this.take(closer)) throw this.error(`"," or "${closer}"`);
    }
    this.skipSpace();
  }

  private key(): string {
    this.skipSpace();
    const key = this.string();
    if (!this.take(":")) throw this.error('":"');
    return key;
  }

  private scalar(): unknown {
    if (this.text[this.at] === '"') return this.string();
    const digits = this.match(number);
    if (digits !== undefined) return this.builder.number(digits);
    const found = this.match(word);
    if (found === undefined) throw this.error("a value");
    return JSON.parse(found);
  }

  private string(): string {
    const end = this.text[this.at] === '"' ? closingQuote(this.text, this.at) : -1;
    if (end < 0) throw this.error("text in quotes");
    try {
      const value = JSON.parse(this.text.slice(this.at, end + 1)) as string;
      this.at = end + 1;
      return value;
    } catch {
      throw this.error("text with valid escapes");
    }
  }

  private skipSpace(): void {
    do if (this.text.charCodeAt(this.at) <= 0x20) this.match(space);
    while (this.syntax.comments && this.text[this.at] === "/" && this.match(comment));
  }

  /** Skips the space before the character, even if another character follows. */
  private take(character: string): boolean {
    this.skipSpace();
    if (this.text[this.at] !== character) return false;
    this.at++;
    return true;
  }

  private match(pattern: RegExp): string | undefined {
    const start = this.at;
    pattern.lastIndex = start;
    if (!pattern.test(this.text)) return undefined;
    this.at = pattern.lastIndex;
    return this.text.slice(start, this.at);
  }

  private error(expected: string): JsonError {
    const found = this.at < this.text.length ? JSON.stringify(this.text.slice(this.at, this.at + 20)) : "the end";
    return new JsonError(`${positionIn(this.text, this.at)}: expected ${expected}, found ${found}`);
  }
}
