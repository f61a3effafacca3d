// Parses ECMAScript's patterns, and the additions of Java that the registry accepts: possessive repeats, atomic groups, inline flags, \A, \z and \Q…\E.
// The result is a tree of `Term`s for the backtracking matcher. Single characters and classes are rewritten to JavaScript's
// syntax and left to `RegExp`.
import { POSIX_CLASSES } from "@moldau/base";

export type Term =
  /** Matches one character, or none if it is an assertion. The expression is sticky and has no repeats, so it takes constant time. */
  | { readonly kind: "character" | "assertion"; readonly expression: RegExp }
  | { readonly kind: "sequence" | "choice"; readonly terms: readonly Term[] }
  | { readonly kind: "capture"; readonly index: number; readonly body: Term }
  | { readonly kind: "look"; readonly isBehind: boolean; readonly isNegated: boolean; readonly body: Term }
  | { readonly kind: "atomic"; readonly body: Term }
  | {
      readonly kind: "repeat";
      readonly min: number;
      readonly max: number;
      readonly isLazy: boolean;
      readonly body: Term;
    }
  | { readonly kind: "backreference"; readonly group: string; readonly ignoresCase: boolean };

export interface ParsedPattern {
  readonly root: Term;
  /** The index of each capturing group, by its number and by its name. */
  readonly groups: ReadonlyMap<string, number>;
  readonly hasBackreferences: boolean;
}

/** One escape: `\p{L}` or `\u{…}`, a surrogate pair, `\uXXXX`, `\xXX`, a control letter, an octal code, or any other character. */
const escape =
  /\\(?:[pPux]\{[^}]*\}|u[dD][89abAB][\da-fA-F]{2}\\u[dD][c-fC-F][\da-fA-F]{2}|u[\da-fA-F]{4}|x[\da-fA-F]{2}|c[A-Za-z]|0[0-7]{0,2}|[^])/uy;
/** Java's anchors for the start of the text, its end, and its end before a final newline. */
const javaAnchors: Record<string, string> = { A: "(?<![^])", z: "(?![^])", Z: "(?=\\n?(?![^]))" };
/** ECMAScript has properties of these names, and its meaning applies. */
const ownProperties = ["ASCII", "Lower", "Upper"];

/** @throws SyntaxError */
export function parsePattern(source: string): ParsedPattern {
  return new Parser(source).parse();
}

class Parser {
  private at = 0;
  private flags = "";
  /** The flag x, with which whitespace and comments are not part of the pattern. */
  private allowsComments = false;
  private groupCount = 0;
  private readonly groups = new Map<string, number>();

  constructor(private readonly source: string) {}

  parse(): ParsedPattern {
    const root = this.choice();
    if (this.at < this.source.length) throw new SyntaxError("it has an unmatched )");
    return { root, groups: this.groups, hasBackreferences: /\\[1-9k]/.test(this.source) };
  }

  private choice(): Term {
    const choices: Term[] = [];
    do {
      const terms: Term[] = [];
      while (this.skipComments() < this.source.length && !"|)".includes(this.source[this.at]!))
        terms.push(this.repeated(this.atom()));
      choices.push({ kind: "sequence", terms });
    } while (this.take(/\|/y));
    return choices.length === 1 ? choices[0]! : { kind: "choice", terms: choices };
  }

  /** Returns the new position. */
  private skipComments(): number {
    if (this.allowsComments) this.take(/(?:[ \t-\r]|#.*)*/y);
    return this.at;
  }

  /**
   * Applies the quantifier that follows `body`, if there is one: `*`, `+`, `?` or `{from,to}`. Its mode is `?` (lazy) or `+`
   * (possessive).
   */
  private repeated(body: Term): Term {
    this.skipComments();
    const [, sign, from, comma, to, mode] = this.take(/(?:([*+?])|\{(\d+)(,?)(\d*)\})([?+]?)/y) ?? [];
    if (mode === undefined) return body;
    const min = sign ? Number(sign === "+") : Number(from);
    const isUnbounded = sign ? sign !== "?" : comma && !to;
    const bound = sign === "?" ? 1 : Number(to || from);
    const max = isUnbounded ? Infinity : bound;
    const repeat: Term = { kind: "repeat", min, max, isLazy: mode === "?", body };
    return mode === "+" ? { kind: "atomic", body: repeat } : repeat;
  }

  /** Parses a group, an anchor, a backreference, a quotation, a character or a character class. */
  private atom(): Term {
    if (this.source[this.at] === "(") return this.group();
    const [assertion, anchor] = this.take(/[$^]|\\[bB]|\\([AzZ])/y) ?? [];
    if (assertion)
      return { kind: "assertion", expression: new RegExp(anchor ? javaAnchors[anchor]! : assertion, `y${this.flags}`) };
    const [reference, number, name] = this.take(/\\([1-9]\d*)|\\k<([^>]+)>/y) ?? [];
    if (reference) return { kind: "backreference", group: number ?? name!, ignoresCase: this.flags.includes("i") };
    const [, quoted] = this.take(/\\Q([^]*?)(?:\\E|$)/y) ?? [];
    if (quoted !== undefined)
      return { kind: "sequence", terms: [...quoted].map((each) => this.character(literal(each))) };
    if (this.take(/\./y)) return this.character(".");
    const [open] = this.take(/\[\^?/y) ?? [];
    if (!open) return this.character(`[${this.member()}]`);
    const members: string[] = [];
    for (this.skipComments(); !this.take(/\]/y); this.skipComments()) {
      const from = this.member();
      if (!this.take(/-(?!\])/y)) members.push(from);
      else {
        const to = this.member();
        // Beside a class such as \w, a dash stands for itself.
        members.push(from, [from, to].some((each) => /^\\[dDsSwWpP]|.-./.test(each)) ? "\\-" : "-", to);
      }
    }
    return this.character(`${open}${members.join("")}]`);
  }

  /** One character or escape, rewritten for a character class in Unicode mode, which rejects needless escapes such as \_. */
  private member(): string {
    const [text] = this.take(escape) ?? this.take(/[^]/uy) ?? [];
    if (text === undefined) throw new SyntaxError("it has an unmatched [");
    if (!text.startsWith("\\")) return literal(text);
    const [, sign, property] = /^\\([pP])\{(?:Is)?(.*)\}$/.exec(text) ?? [];
    if (property !== undefined) return propertyOf(sign!, property);
    if (text.startsWith("\\x{")) return `\\u${text.slice(2)}`;
    if (text.startsWith("\\0")) return literal(String.fromCharCode(parseInt(text.slice(1), 8)));
    return /^\\(?:[bdDfnrsStvwW]|[cux].+)$/.test(text) ? text : literal(text.slice(1));
  }

  /**
   * Parses a group in one of these forms: lookaround `(?=…)`, atomic `(?>…)`, named `(?<name>…)`, with flags `(?on-off:…)`,
   * or plain. Flags without a body, `(?on-off)`, apply to the rest of the enclosing group.
   */
  private group(): Term {
    const [, look, atomic, name, on, off = "", end] = this.take(
      /\((?:\?(?:(<?[=!])|(>)|P?<([^>]+)>|([a-zA-Z]*)(?:-([a-zA-Z]*))?([:)])))?/y,
    )!;
    const outer = this.flags;
    const outerAllowsComments = this.allowsComments;
    const unknown = /[^imsuUdx]/.exec(on ?? "");
    if (unknown) throw new SyntaxError(`the flag ${unknown[0]} is not supported`);
    this.flags = [..."ims"].filter((flag) => (outer + (on ?? "")).includes(flag) && !off.includes(flag)).join("");
    this.allowsComments = (outerAllowsComments || (on ?? "").includes("x")) && !off.includes("x");
    if (end === ")") return { kind: "sequence", terms: [] };
    const isNonCapturing = (look ?? atomic ?? end) !== undefined;
    const index = isNonCapturing ? undefined : this.groupCount++;
    if (index !== undefined) for (const key of [`${index + 1}`, name ?? ""]) this.groups.set(key, index);
    const body = this.choice();
    if (!this.take(/\)/y)) throw new SyntaxError("it has an unmatched (");
    [this.flags, this.allowsComments] = [outer, outerAllowsComments];
    if (look) return { kind: "look", isBehind: look.startsWith("<"), isNegated: look.endsWith("!"), body };
    if (atomic) return { kind: "atomic", body };
    return index === undefined ? body : { kind: "capture", index, body };
  }

  private character(source: string): Term {
    return { kind: "character", expression: new RegExp(source, `uy${this.flags}`) };
  }

  private take(expression: RegExp): (string | undefined)[] | undefined {
    expression.lastIndex = this.at;
    const found = expression.exec(this.source) ?? undefined;
    if (found) this.at = expression.lastIndex;
    return found;
  }
}

function literal(character: string): string {
  return `\\u{${character.codePointAt(0)!.toString(16)}}`;
}

function propertyOf(sign: string, name: string): string {
  if (sign === "p" && POSIX_CLASSES.has(name) && !ownProperties.includes(name)) return POSIX_CLASSES.get(name)!;
  try {
    return new RegExp(`\\${sign}{${name}}`, "u").source;
  } catch {
    // Java names a script without a prefix.
    return `\\${sign}{Script=${name}}`;
  }
}
