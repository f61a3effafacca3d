// Parses PostgreSQL's "advanced" regular expressions, and rejects what cannot be matched without backtracking.
// Source: "POSIX Regular Expressions" in PostgreSQL's manual.
import { excerpt, ValueError } from "@moldau/rows";
import { classMembers, CODE_POINT_MAX, rangeMembers } from "./character-sets";

/** Whether a part of a pattern prefers the longest or the shortest match. A part of fixed length has no preference. */
export type Preference = "longest" | "shortest" | undefined;

export type Atom =
  /** One character. `source` is in RE2's syntax. */
  | { readonly kind: "set"; readonly source: string }
  | { readonly kind: "start" | "end" }
  /** `number` is undefined if the group does not capture. */
  | { readonly kind: "group"; readonly number: number | undefined; readonly branches: readonly Branch[] };

/** An atom with its quantifier. `preference` is that of the quantifier alone. */
export interface Piece {
  readonly atom: Atom;
  readonly min: number;
  readonly max: number;
  readonly preference: Preference;
}

export type Branch = readonly Piece[];

const REPETITIONS_MAX = 255;
/** A class of letters takes about 2,000 characters. */
const SETS_LENGTH_MAX = 300_000;

const SHORTHANDS: Readonly<Record<string, string>> = { d: "digit", s: "space", w: "word" };
const CONTROLS: Readonly<Record<string, number>> = { a: 7, e: 27, f: 12, n: 10, r: 13, t: 9, v: 11 };

/** Returns the whole pattern as an atom. @throws ValueError */
export function parseRegexp(pattern: string, ignoresCase: boolean): Atom {
  return new Parser(pattern, ignoresCase).parse();
}

class Parser {
  private at = 0;
  private groups = 0;
  private setsLength = 0;

  constructor(
    private readonly pattern: string,
    private ignoresCase: boolean,
  ) {}

  parse(): Atom {
    if (this.accept(/\(\?i\)/y)) this.ignoresCase = true;
    const branches = this.branches();
    if (this.at < this.pattern.length) throw this.error("its parentheses are not balanced");
    return { kind: "group", number: undefined, branches };
  }

  private branches(): Branch[] {
    const branches: Piece[][] = [[]];
    while (this.at < this.pattern.length && this.pattern[this.at] !== ")") {
      if (this.accept(/\|/y)) branches.push([]);
      else branches.at(-1)!.push(this.piece());
    }
    return branches;
  }

  private piece(): Piece {
    const atom = this.atom();
    const isAnchor = atom.kind === "start" || atom.kind === "end";
    const quantifier = isAnchor ? null : this.accept(/(?:([*+?])|\{(\d+)(,(\d*))?\})(\??)/y);
    if (!quantifier) return { atom, min: 1, max: 1, preference: undefined };
    const [, sign, least, range, most, lazy] = quantifier;
    const preference = lazy ? "shortest" : "longest";
    if (sign) return { atom, min: sign === "+" ? 1 : 0, max: sign === "?" ? 1 : Infinity, preference };
    const [min, max] = [Number(least), range ? Number(most || Infinity) : Number(least)];
    if (min > max || (max === Infinity ? min : max) > REPETITIONS_MAX)
      throw this.error(`its counts must ascend, and be at most ${REPETITIONS_MAX}`);
    return { atom, min, max, preference: range ? preference : undefined };
  }

  private atom(): Atom {
    if (this.accept(/\^|\\A/y)) return { kind: "start" };
    if (this.accept(/\$|\\Z/y)) return { kind: "end" };
    if (this.accept(/\./y)) return { kind: "set", source: "(?s:.)" };
    if (this.accept(/[*+?]|\{\d/y)) throw this.error("a quantifier has no operand");
    if (this.accept(/\(\?(?!:)/y)) throw this.error("of the forms (?…), write only (?:…), or (?i) at the start");
    const opening = this.accept(/\((\?:)?/y);
    if (opening) {
      const number = opening[1] ? undefined : ++this.groups;
      const branches = this.branches();
      if (!this.accept(/\)/y)) throw this.error("its parentheses are not balanced");
      return { kind: "group", number, branches };
    }
    const members = this.accept(/\[/y) ? this.bracket() : (this.shorthand() ?? this.range(this.character()));
    return { kind: "set", source: `[${members}]` };
  }

  private bracket(): string {
    let members = this.accept(/\^/y) ? "^" : "";
    // A bracket that would be empty has "]" as its first member.
    do members += this.namedClass() ?? this.shorthand() ?? this.bracketRange();
    while (!this.accept(/\]/y));
    return members;
  }

  private bracketRange(): string {
    const first = this.character();
    const last = this.accept(/-(?!\])/y) ? this.character() : first;
    if (last < first) throw this.error("a range of characters descends");
    return this.range(first, last);
  }

  private namedClass(): string | undefined {
    const name = this.accept(/\[:(\w+):\]/y)?.[1];
    if (name !== undefined) return this.members(name, false);
    if (this.accept(/\[[:.=]/y)) throw this.error("write characters, or a class such as [:alpha:], in a bracket");
    return undefined;
  }

  private shorthand(): string | undefined {
    const letter = this.accept(/\\([dswDSW])/y)?.[1];
    return letter && this.members(SHORTHANDS[letter.toLowerCase()]!, letter < "a");
  }

  private members(name: string, isNegated: boolean): string {
    const members = classMembers(name, { isNegated, ignoresCase: this.ignoresCase });
    if (members === undefined) throw this.error(`there is no class [:${name}:]`);
    return this.counted(members);
  }

  private range(first: number, last = first): string {
    return this.counted(rangeMembers([first, last], this.ignoresCase));
  }

  private counted(members: string): string {
    if ((this.setsLength += members.length) > SETS_LENGTH_MAX) throw this.error("it has too many classes");
    return members;
  }

  private character(): number {
    const plain = this.accept(/([^\\])|\\([^a-zA-Z\d])/uy);
    if (plain) return (plain[1] ?? plain[2]!).codePointAt(0)!;
    const control = this.accept(/\\([aefnrtv])/y);
    if (control) return CONTROLS[control[1]!]!;
    const octal = this.accept(/\\(0[0-7]{0,2})/y);
    if (octal) return parseInt(octal[1]!, 8);
    const hex = this.accept(/\\(?:x[\da-fA-F]+|u[\da-fA-F]{4}|U[\da-fA-F]{8})/y);
    const code = hex ? parseInt(hex[0].slice(2), 16) : Infinity;
    if (code <= CODE_POINT_MAX) return code;
    const escape = hex?.[0] ?? this.pattern.slice(this.at, this.at + 2);
    if (escape.length < 2) throw this.error("it ends within a bracket or an escape");
    if (/[bBmMyY]/.test(escape[1]!))
      throw this.error(String.raw`${escape} is not supported; write (^|\W) or (\W|$) for the boundary of a word`);
    throw this.error(`${escape} is not supported; write characters, or a class such as [[:alpha:]]`);
  }

  private accept(token: RegExp): RegExpExecArray | null {
    token.lastIndex = this.at;
    const found = token.exec(this.pattern);
    if (found) this.at = token.lastIndex;
    return found;
  }

  private error(reason: string): ValueError {
    return new ValueError(`${excerpt(this.pattern)} is not a supported regular expression: ${reason}`);
  }
}
