// The language of field filters:
//
//   filter     = all { "or" all }
//   all        = term { "and" term }
//   term       = "not" term | "(" filter ")" | path "exists" | path operator literal
//   path       = name { "." name | "[" index "]" }
//   operator   = "=" | "!=" | "<" | "<=" | ">" | ">=" | "~"
//
// A name or a literal is a word, or a text in quotes.
import { HttpError } from "@moldau/services-kit";

export type Operator = "=" | "<" | "<=" | ">" | ">=" | "~";

export type Subject =
  | { of: "key" | "value"; steps: (string | number)[] }
  | { of: "header"; name: string }
  | { of: "partition" | "offset" | "timestamp" };

export interface Literal {
  text: string;
  /** A literal in quotes is never a number, bytes or null. */
  isQuoted: boolean;
}

export type Filter =
  | { kind: "and" | "or"; parts: Filter[] }
  | { kind: "not"; part: Filter }
  | { kind: "exists"; subject: Subject }
  | { kind: "comparison"; subject: Subject; operator: Operator; literal: Literal };

const tokens = {
  and: /and(?=[\s(]|$)|&&/iy,
  or: /or(?=[\s(]|$)|\|\|/iy,
  not: /not(?=\s*\(|\s+[^\s=!<>~])/iy,
  exists: /exists(?=[\s)]|$)/iy,
  open: /\(/y,
  close: /\)/y,
  operator: /[<>!=]=|[=<>~]/y,
  quoted: /"(?:[^"\\]|\\.)*"|'[^']*'/y,
  name: /[^\s.[\]()=!<>~"']+/y,
  word: /[^\s()"'=<>~][^\s()]*/y,
  dot: /\./y,
  index: /\[\d{1,9}\]/y,
  end: /$/y,
};

/** @throws HttpError that says where the text is wrong */
export function parseFilter(text: string): Filter {
  return new Parser(text).parse();
}

class Parser {
  private at = 0;

  constructor(private readonly text: string) {}

  parse(): Filter {
    const filter = this.anyOf();
    this.expect("end", '"and", "or" or the end (put quotes around a text with spaces)');
    return filter;
  }

  private anyOf(): Filter {
    return this.joined("or", () => this.joined("and", () => this.term()));
  }

  private joined(kind: "and" | "or", part: () => Filter): Filter {
    const parts = [part()];
    while (this.take(kind)) parts.push(part());
    return parts.length === 1 ? parts[0]! : { kind, parts };
  }

  private term(): Filter {
    if (this.take("not")) return { kind: "not", part: this.term() };
    if (this.take("open")) {
      const inner = this.anyOf();
      this.expect("close", '")"');
      return inner;
    }
    const subject = this.subject();
    if (this.take("exists")) return { kind: "exists", subject };
    const sign = this.expect("operator", "one of =, !=, <, <=, >, >=, ~ and exists");
    const operator = (sign === "!=" || sign === "==" ? "=" : sign) as Operator;
    const literal = this.wordOr("word", "a value");
    const comparison: Filter = {
      kind: "comparison",
      subject,
      operator,
      literal: subject.of === "timestamp" ? instantOf(literal) : literal,
    };
    return sign === "!=" ? { kind: "not", part: comparison } : comparison;
  }

  /** Parses a path. Unless its first name is an unquoted "key", "header", "offset" or the like, it is a field of the value. */
  private subject(): Subject {
    const first = this.wordOr("name", "a field");
    const steps: (string | number)[] = [];
    for (;;) {
      const index = this.take("index");
      if (index !== undefined) steps.push(Number(index.slice(1, -1)));
      else if (this.take("dot")) steps.push(this.wordOr("name", "a field").text);
      else break;
    }
    const of = first.isQuoted ? undefined : first.text;
    // JSONPath's name for the root.
    if (of === "$") return { of: "value", steps };
    if (of === "key" || of === "value") return { of, steps };
    if ((of === "header" || of === "headers") && steps.length > 0) return { of: "header", name: steps.join(".") };
    const isMetadata = of === "partition" || of === "offset" || of === "timestamp";
    if (isMetadata && steps.length === 0) return { of };
    return { of: "value", steps: [first.text, ...steps] };
  }

  private wordOr(token: "name" | "word", expected: string): Literal {
    const quoted = this.take("quoted");
    if (quoted === undefined) return { text: this.expect(token, expected), isQuoted: false };
    try {
      return { text: quoted.startsWith("'") ? quoted.slice(1, -1) : (JSON.parse(quoted) as string), isQuoted: true };
    } catch {
      throw new HttpError(400, `the filter's text ${quoted} has an invalid escape; write a backslash as \\\\`);
    }
  }

  private expect(token: keyof typeof tokens, expected: string): string {
    const found = this.take(token);
    if (found !== undefined) return found;
    const rest = this.text.slice(this.at, this.at + 20);
    throw new HttpError(400, `the filter needs ${expected} ${rest === "" ? "at its end" : `before “${rest}”`}`);
  }

  private take(token: keyof typeof tokens): string | undefined {
    while (/\s/.test(this.text[this.at] ?? "")) this.at++;
    tokens[token].lastIndex = this.at;
    const found = tokens[token].exec(this.text)?.[0];
    this.at += found?.length ?? 0;
    return found;
  }
}

/** A time needs its zone, because the zones of the browser and the server can differ. */
function instantOf({ text }: Literal): Literal {
  const parsedMs = /T.*(Z|[+-]\d\d:\d\d)$/.test(text) ? Date.parse(text) : NaN;
  const ms = /^\d+$/.test(text) ? text : parsedMs;
  if (Number.isNaN(ms))
    throw new HttpError(
      400,
      "compare timestamp with milliseconds or a time like 2030-01-31T12:00Z; value.timestamp is a field of the value",
    );
  return { text: String(ms), isQuoted: false };
}
