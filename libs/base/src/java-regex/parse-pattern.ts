// A recursive-descent parser for the syntax of java.util.regex.Pattern. It builds the tree that matcher.ts runs. It also
// accepts RE2's `(?P<name>…)` and `[[:alpha:]]`, which existing connector configurations may use.
import {
  type CharacterSet,
  type Flags,
  lineTerminators,
  not,
  predefined,
  property,
  range,
  single,
} from "./character-sets";

export type Anchor = "^" | "$" | "A" | "Z" | "z" | "G" | "b" | "B";

export type Node =
  | { kind: "set"; set: CharacterSet }
  | { kind: "sequence" | "choice"; nodes: readonly Node[] }
  | { kind: "group"; index: number; node: Node }
  | { kind: "repeat"; node: Node; min: number; max: number; mode: "greedy" | "lazy" | "possessive" }
  | { kind: "atomic"; node: Node }
  | { kind: "look"; node: Node; isBehind: boolean; isNegative: boolean }
  | { kind: "reference"; index: number; flags: Flags }
  | { kind: "anchor"; anchor: Anchor; flags: Flags };

export interface Pattern {
  readonly source: string;
  readonly root: Node;
  readonly hasReferences: boolean;
  readonly groupCount: number;
  readonly groupNames: ReadonlyMap<string, number>;
}

/** A pattern is invalid or not supported, or matching it takes too long. */
export class PatternError extends Error {
  override name = "PatternError";
}

/** @throws PatternError */
export function parsePattern(source: string): Pattern {
  // Each character between \Q and \E becomes an escape such as \x{2e}, so the parser need not know about quoting.
  const unquoted = source.replace(/\\Q(.*?)(?:\\E|$)|\\./gs, (escape, quoted: string | undefined) =>
    quoted === undefined ? escape : Array.from(quoted, (each) => `\\x{${each.codePointAt(0)!.toString(16)}}`).join(""),
  );
  try {
    return new Parser(unquoted, true).parse(source);
  } catch (error) {
    // For Java, `[^[]` is an unclosed nested class. Stored configurations may contain it, so it is parsed again with `[` as an
    // ordinary character.
    if (error instanceof PatternError && error.message === UNCLOSED_CLASS)
      return new Parser(unquoted, false).parse(source);
    throw error;
  }
}

const UNCLOSED_CLASS = "a [ has no ]";
const EMPTY: Node = { kind: "sequence", nodes: [] };
const controls: Readonly<Record<string, string>> = { t: "\t", n: "\n", r: "\r", f: "\f", a: "\x07", e: "\x1b" };

class Parser {
  private flags: Flags = "";
  private groupCount = 0;
  private readonly groupNames = new Map<string, number>();

  constructor(
    private rest: string,
    private readonly nestsClasses: boolean,
  ) {}

  parse(source: string): Pattern {
    const root = this.choice();
    if (this.rest !== "") throw new PatternError("a ) has no (");
    const hasReferences = /\\[1-9k]/.test(source);
    return { source, root, hasReferences, groupCount: this.groupCount, groupNames: this.groupNames };
  }

  /** Consumes what `pattern` matches at the current position. */
  private take(pattern: RegExp): RegExpExecArray | undefined {
    const match = pattern.exec(this.rest) ?? undefined;
    this.rest = this.rest.slice(match?.[0].length ?? 0);
    return match;
  }

  /** Works like `take`, after the whitespace and comments that the flag `x` allows. */
  private token(pattern: RegExp): RegExpExecArray | undefined {
    if (this.flags.includes("x")) this.take(/^(?:[ \t-\r]|#.*)*/);
    return this.take(pattern);
  }

  private choice(): Node {
    const nodes = [this.sequence()];
    while (this.token(/^\|/)) nodes.push(this.sequence());
    return { kind: "choice", nodes };
  }

  private sequence(): Node {
    const nodes: Node[] = [];
    while (!this.token(/^(?=[|)]|$)/)) {
      const flags = this.take(/^\(\?([idmsuxU]*)(?:-([idmsuxU]*))?\)/);
      if (flags) this.setFlags(flags);
      else nodes.push(this.repeated(this.atom()));
    }
    return { kind: "sequence", nodes };
  }

  private setFlags([, on = "", off = ""]: RegExpExecArray): void {
    const implied = (flags: Flags) => (flags.includes("U") ? `${flags}u` : flags);
    this.flags = [...(this.flags + implied(on))].filter((flag) => !implied(off).includes(flag)).join("");
  }

  private repeated(node: Node): Node {
    const [, sign, least, comma, most] = this.token(/^(?:([*+?])|\{(\d+)(,)?(\d+)?\})/) ?? [];
    if (sign === undefined && least === undefined) {
      if (this.rest.startsWith("{")) throw new PatternError("a { does not begin a repetition such as {1,3}; write \\{");
      return node;
    }
    const min = Number(least ?? (sign === "+" ? 1 : 0));
    const isExact = sign === undefined && comma === undefined;
    const maxOfSign = sign === "?" ? 1 : Infinity;
    const max = isExact ? min : Number(most ?? maxOfSign);
    if (max < min) throw new PatternError(`the repetition {${min},${max}} is not in ascending order`);
    return { kind: "repeat", node, min, max, mode: this.repetitionMode() };
  }

  private repetitionMode(): "lazy" | "possessive" | "greedy" {
    if (this.token(/^\?/)) return "lazy";
    return this.token(/^\+/) ? "possessive" : "greedy";
  }

  private atom(): Node {
    const { flags } = this;
    // Java applies a further repetition such as the second in a{2}{3} to nothing.
    if (this.rest.startsWith("{")) return EMPTY;
    const [character] = this.take(/^./su)!;
    switch (character) {
      case "(":
        return this.group();
      case "[":
        return { kind: "set", set: this.characterClass() };
      case ".":
        return { kind: "set", set: flags.includes("s") ? () => true : not(lineTerminators(flags)) };
      case "^":
      case "$":
        return { kind: "anchor", anchor: character, flags };
      case "*":
      case "+":
      case "?":
        throw new PatternError(`a ${character} has nothing to repeat`);
      case "\\":
        return this.escapedAtom();
      default:
        return { kind: "set", set: single(character, flags) };
    }
  }

  private group(): Node {
    const outerFlags = this.flags;
    const wrap = this.groupStart();
    const node = this.choice();
    if (!this.token(/^\)/)) throw new PatternError("a ( has no )");
    this.flags = outerFlags;
    return wrap(node);
  }

  private groupStart(): (node: Node) => Node {
    const flags = this.token(/^\?([idmsuxU]*)(?:-([idmsuxU]*))?:/);
    if (flags) {
      this.setFlags(flags);
      return (node) => node;
    }
    if (this.take(/^\?>/)) return (node) => ({ kind: "atomic", node });
    const look = this.take(/^\?(<?)([=!])/);
    if (look) return (node) => ({ kind: "look", node, isBehind: look[1] === "<", isNegative: look[2] === "!" });
    const name = this.take(/^\?P?<([\p{L}_][\p{L}\w]*)>/u)?.[1];
    if (name === undefined && this.rest.startsWith("?")) {
      throw new PatternError(`the group (${this.rest.slice(0, 3)}… is not supported`);
    }
    const index = ++this.groupCount;
    if (name !== undefined) {
      if (this.groupNames.has(name)) throw new PatternError(`two groups have the name ${name}`);
      this.groupNames.set(name, index);
    }
    return (node) => ({ kind: "group", index, node });
  }

  private escapedAtom(): Node {
    const { flags } = this;
    if (this.take(/^(?:X|b\{g\})/)) throw new PatternError("matching grapheme clusters (\\X, \\b{g}) is not supported");
    const anchor = this.take(/^[AZzGbB]/)?.[0];
    if (anchor !== undefined) return { kind: "anchor", anchor: anchor as Anchor, flags };
    if (this.take(/^R/)) return parsePattern("\\r\\n|\\v").root;
    const name = this.take(/^k<([^>]*)>/)?.[1];
    if (name !== undefined) {
      const index = this.groupNames.get(name);
      if (index === undefined) throw new PatternError(`no group before \\k<${name}> has that name`);
      return { kind: "reference", index, flags };
    }
    let digits = this.take(/^[1-9]/)?.[0];
    if (digits !== undefined) {
      // Further digits count as long as they name a group that has begun.
      while (/^\d/.test(this.rest) && Number(digits + this.rest[0]!) <= this.groupCount) digits += this.take(/^\d/)![0];
      return { kind: "reference", index: Number(digits), flags };
    }
    const escaped = this.escape();
    return { kind: "set", set: typeof escaped === "string" ? single(escaped, flags) : escaped };
  }

  /** What follows a backslash, inside or outside of a class: a character or a set. */
  private escape(): string | CharacterSet {
    const pair = this.take(/^u(d[89ab][\da-f]{2})\\u(d[c-f][\da-f]{2})/i);
    if (pair) return String.fromCharCode(parseInt(pair[1]!, 16), parseInt(pair[2]!, 16));
    const hex = this.take(/^(?:x[\da-fA-F]{2}|u[\da-fA-F]{4}|[xu]\{0*(?:10|[\da-fA-F])?[\da-fA-F]{1,4}\})/)?.[0];
    if (hex !== undefined) return String.fromCodePoint(parseInt(hex.replace(/[xu{}]/g, ""), 16));
    const octal = this.take(/^0([0-3][0-7]{2}|[0-7]{0,2})/)?.[0];
    if (octal !== undefined) return String.fromCharCode(parseInt(octal, 8));
    const control = this.take(/^c(.)/s)?.[1];
    if (control !== undefined) return String.fromCharCode(control.charCodeAt(0) ^ 64);
    const [whole, letter, long, short] = this.take(/^([pP])(?:\{([^}]*)\}|([A-Z]))/) ?? [];
    if (whole !== undefined) {
      const set = property(long ?? short!, this.flags);
      if (set === undefined)
        throw new PatternError(`the property \\${whole} is not supported; list its characters in [ ]`);
      return letter === "p" ? set : not(set);
    }
    const character = this.take(/^./su)?.[0];
    if (character === undefined) throw new PatternError("it ends with a backslash");
    if (!/[A-Za-z\d]/.test(character)) return character;
    const known = controls[character] ?? predefined(character, this.flags);
    if (known === undefined) throw new PatternError(`the escape \\${character} is not supported here`);
    return known;
  }

  /** Parses what follows `[`: unions and nested classes, intersected by `&&`. A leading `^` negates all of it. */
  private characterClass(): CharacterSet {
    const isNegated = this.take(/^\^/) !== undefined;
    const operands: CharacterSet[][] = [[]];
    // A ] that comes first is an ordinary character.
    for (let isFirst = true; isFirst || !this.token(/^\]/); isFirst = false) {
      if (this.token(/^&&/)) operands.push([]);
      else operands.at(-1)!.push(this.classItem());
    }
    const unions = operands.filter((sets) => sets.length > 0);
    return (character) => unions.every((sets) => sets.some((set) => set(character))) !== isNegated;
  }

  private classItem(): CharacterSet {
    const [whole = "", negation, name] = /^\[:(\^?)([a-z]+):\]/.exec(this.rest) ?? [];
    const posix = name && property(name === "ascii" ? "ASCII" : name, this.flags);
    if (posix) {
      this.rest = this.rest.slice(whole.length);
      return negation ? not(posix) : posix;
    }
    if (this.nestsClasses && this.take(/^\[/)) return this.characterClass();
    const first = this.classCharacter();
    if (typeof first !== "string") return first;
    if (!this.token(/^-(?![[\]])/)) return single(first, this.flags);
    const last = this.classCharacter();
    if (typeof last !== "string" || last.codePointAt(0)! < first.codePointAt(0)!) {
      throw new PatternError(`the range that begins with ${first} is invalid`);
    }
    return range(first, last, this.flags);
  }

  private classCharacter(): string | CharacterSet {
    const character = this.token(/^./su)?.[0];
    if (character === undefined) throw new PatternError(UNCLOSED_CLASS);
    return character === "\\" ? this.escape() : character;
  }
}
