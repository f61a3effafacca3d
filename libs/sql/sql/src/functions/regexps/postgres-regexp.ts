// Matches as PostgreSQL does, by means of RE2. In Java, the first alternative that matches wins. In PostgreSQL, the whole match is
// the longest or the shortest one, as the pattern's first quantifier prefers, and only then is it divided among the groups.
// Source: "Regular Expression Matching Rules" in PostgreSQL's manual.
import { RE2JS } from "re2js";
import { type Atom, type Branch, parseRegexp, type Piece, type Preference } from "./parse-regexp";
import { checkPatternSize, compileProgram, searchStepsOf } from "./programs";

/** A part of the text, without `end`. */
interface Span {
  readonly start: number;
  readonly end: number;
}

interface Match extends Span {
  /** Null if the group has no part in the match. */
  group(number: number): string | null;
}

interface Rendering {
  /** Whether the text that RE2 gets begins and ends where the whole text does, so that the anchors can match. */
  readonly hasStart: boolean;
  readonly hasEnd: boolean;
  readonly isLazy?: boolean;
}

const NOTHING = String.raw`[^\x00-\x{10ffff}]`;

function sourceOf(branch: Branch, rendering: Rendering): string {
  const ofAtom = (atom: Atom): string => {
    if (atom.kind === "set") return atom.source;
    if (atom.kind === "group")
      return `(${atom.number ? "" : "?:"}${atom.branches.map((each) => sourceOf(each, rendering)).join("|")})`;
    if (atom.kind === "start") return rendering.hasStart ? "^" : NOTHING;
    return rendering.hasEnd ? "$" : NOTHING;
  };
  const ofPiece = ({ atom, min, max }: Piece) =>
    min === 1 && max === 1
      ? ofAtom(atom)
      : `${ofAtom(atom)}{${min},${max === Infinity ? "" : max}}${rendering.isLazy ? "?" : ""}`;
  return branch.map(ofPiece).join("");
}

const once = (atom: Atom): Piece => ({ atom, min: 1, max: 1, preference: undefined });

/** The pieces of a branch, and all within them. */
function piecesIn(branch: Branch): Piece[] {
  return branch.flatMap((piece) => [
    piece,
    ...(piece.atom.kind === "group" ? piece.atom.branches.flatMap(piecesIn) : []),
  ]);
}

const captures = (branch: Branch) => piecesIn(branch).some(({ atom }) => atom.kind === "group" && atom.number);
const hasAlternatives = ({ atom }: Piece) => atom.kind === "group" && atom.branches.length > 1;
const repeatsGroup = ({ atom, min, max }: Piece) => atom.kind === "group" && (min !== 1 || max !== 1);

/** The preferences in a branch, from left to right. The first is that of the branch. */
function preferencesIn(branch: Branch): Preference[] {
  return piecesIn(branch)
    .flatMap((piece): Preference[] => [piece.preference, hasAlternatives(piece) ? "longest" : undefined])
    .filter((preference) => preference !== undefined);
}

const isMixed = (branch: Branch) => new Set(preferencesIn(branch)).size > 1;

export class PostgresRegexp {
  private readonly root: Branch;
  private readonly prefersShortest: boolean;
  /** Only single characters repeat, and there are no alternatives. RE2's priorities then select the same match as the lengths do. */
  private readonly isChain: boolean;
  private readonly hasSameGroups: boolean;
  private readonly program: RE2JS;
  /** The programs for parts of the pattern, by their sources. */
  private readonly parts = new Map<string, RE2JS>();

  /** `charge` counts steps toward the limit for one row. @throws ValueError */
  constructor(
    private readonly pattern: string,
    ignoresCase: boolean,
    private readonly charge: (steps: number) => void,
  ) {
    checkPatternSize(pattern);
    this.root = [once(parseRegexp(pattern, ignoresCase))];
    this.prefersShortest = preferencesIn(this.root)[0] === "shortest";
    this.isChain = !piecesIn(this.root).some((piece) => hasAlternatives(piece) || repeatsGroup(piece));
    this.hasSameGroups = this.isChain && !isMixed(this.root);
    const source = sourceOf(this.root, { hasStart: true, hasEnd: true, isLazy: this.prefersShortest });
    this.program = compileProgram(pattern, source, this.isChain ? 0 : RE2JS.LONGEST_MATCH);
  }

  /** @throws ValueError */
  test(text: string): boolean {
    this.charge(searchStepsOf(this.program, text));
    return this.program.test(text);
  }

  /** A match is valid until the next one is requested. @throws ValueError */
  *matches(text: string): Generator<Match> {
    const [steps, matcher] = [searchStepsOf(this.program, text), this.program.matcher(text)];
    for (let from = 0; from <= text.length;) {
      this.charge(steps);
      if (!matcher.find(from)) return;
      const longest = { start: matcher.start(), end: matcher.end() };
      const end =
        this.prefersShortest && !this.isChain ? this.split(this.root, undefined, text, longest)! : longest.end;
      const span = { start: longest.start, end };
      let groups: Map<number, Span> | undefined;
      const group = (number: number) => {
        if (number > matcher.groupCount()) return null;
        if (this.hasSameGroups) return matcher.group(number) ?? null;
        const found = (groups ??= this.groupsOf(text, span)).get(number);
        return found ? text.slice(found.start, found.end) : null;
      };
      yield { ...span, group };
      from = end > span.start ? end : end + (text.codePointAt(end)! > 0xffff ? 2 : 1);
    }
  }

  /** Divides a match among the groups. Source: cdissect in PostgreSQL's regexec.c, and parseqatom in regcomp.c. */
  private groupsOf(text: string, whole: Span): Map<number, Span> {
    const groups = new Map<number, Span>();
    const ofBranch = (branch: Branch, { start, end }: Span): void => {
      for (let rest = branch; captures(rest);) {
        // Leading pieces without groups count as one, as long as their preferences agree.
        const isSeparate = (piece: Piece, index: number) => captures([piece]) || isMixed(rest.slice(0, index + 1));
        const count = Math.max(1, rest.findIndex(isSeparate));
        const [head, tail] = [rest.slice(0, count), rest.slice(count)];
        const middle = tail.length === 0 ? end : this.split(head, tail, text, { start, end })!;
        if (captures(head)) ofPiece(head[0]!, { start, end: middle });
        [rest, start] = [tail, middle];
      }
    };
    // Only the last repetition captures.
    const ofPiece = (piece: Piece, { start, end }: Span): void => {
      const { atom, min, max } = piece;
      const single = [once(atom)];
      if (atom.kind !== "group" || (min === 0 && start === end)) return;
      if (min > 0 && max > 1)
        start = this.split([{ ...piece, min: min - 1, max: max - 1 }], single, text, { start, end })!;
      for (let left = max - 1; min === 0 && left > 0; left--) {
        const next = this.split(single, [{ ...piece, max: left }], text, { start, end }, start + 1)!;
        if (next === end) break;
        start = next;
      }
      const span = { start, end };
      if (atom.number) groups.set(atom.number, span);
      ofBranch(
        atom.branches.find((each) => atom.branches.length === 1 || this.spans(each, text, span))!,
        span,
      );
    };
    ofBranch(this.root, whole);
    return groups;
  }

  /** The end of `head` that it prefers, among those from `endMin` on at which `tail` matches the rest of the span. */
  private split(head: Branch, tail: Branch | undefined, text: string, span: Span, endMin = span.start) {
    const step = preferencesIn(head)[0] === "shortest" ? 1 : -1;
    for (let at = step > 0 ? endMin : span.end; at >= endMin && at <= span.end; at += step) {
      const isInCharacter = at > 0 && text.codePointAt(at - 1)! > 0xffff;
      if (isInCharacter || !this.spans(head, text, { start: span.start, end: at })) continue;
      if (!tail || this.spans(tail, text, { start: at, end: span.end })) return at;
    }
    return undefined;
  }

  /** Whether the branch matches exactly this part of the text. */
  private spans(branch: Branch, text: string, { start, end }: Span): boolean {
    const source = sourceOf(branch, { hasStart: start === 0, hasEnd: end === text.length });
    const program = this.parts.getOrInsertComputed(source, () => compileProgram(this.pattern, source));
    const part = text.slice(start, end);
    this.charge(searchStepsOf(program, part) + source.length / 16);
    return program.testExact(part);
  }
}
