// A backtracking matcher that behaves as java.util.regex does. A translation into JavaScript's syntax would differ: there, a
// repeated group forgets the captures of earlier iterations, a reference to an unset group matches, and a match cannot be
// interrupted.
//
// Each method matches one node of the parsed pattern at the position `at`, and calls `next` with each position at which that
// node can end, until `next` returns true. Returning false backtracks.
import { type Flags, folded, lineTerminators, predefined } from "./character-sets";
import { type Anchor, type Node, type Pattern, PatternError } from "./parse-pattern";

/** Bounds the time that one name can take. Usual patterns need a few hundred steps. */
const STEPS_MAX = 1_000_000;

/** Matches the rest of the pattern from a position on. */
type Next = (at: number) => boolean;
type Repeat = Extract<Node, { kind: "repeat" }>;

/** Applies a pattern to one text. Its methods throw a PatternError if that takes too many steps. */
export class Matcher {
  private readonly text: readonly string[];
  private groups: (readonly [start: number, end: number] | undefined)[] = [];
  private previousEnd = 0;
  private steps = 0;

  constructor(
    private readonly pattern: Pattern,
    text: string,
  ) {
    this.text = Array.from(text);
  }

  /** Whether the pattern matches the whole text. */
  matches(): boolean {
    return this.matchAt(0, (end) => end === this.text.length);
  }

  /** Replaces the first match or all of them, also an empty one at the end. `replace` gets the text of a group by its number. */
  replace(all: boolean, replace: (group: (index: number) => string) => string): string {
    let result = "";
    for (let start = 0; start <= this.text.length;) {
      let end = start;
      const acceptAnyEnd: Next = (at) => {
        end = at;
        return true;
      };
      if (this.matchAt(start, acceptAnyEnd)) {
        this.groups[0] = [start, end];
        result +=
          this.text.slice(this.previousEnd, start).join("") + replace((index) => this.captured(index)?.join("") ?? "");
        this.previousEnd = end;
        if (!all) break;
      }
      start = Math.max(end, start + 1);
    }
    return result + this.text.slice(this.previousEnd).join("");
  }

  private captured(index: number): string[] | undefined {
    const bounds = this.groups[index];
    return bounds && this.text.slice(...bounds);
  }

  private matchAt(start: number, accept: Next): boolean {
    this.groups = [];
    try {
      return this.match(this.pattern.root, start, accept);
    } catch (error) {
      throw error instanceof RangeError ? new PatternError("matching it needs too many nested repetitions") : error;
    }
  }

  private match(node: Node, at: number, next: Next): boolean {
    if (++this.steps > STEPS_MAX) throw new PatternError(`matching ${this.pattern.source} takes too long`);
    switch (node.kind) {
      case "set":
        return at < this.text.length && node.set(this.text[at]!) && next(at + 1);
      case "sequence": {
        const from = (i: number, position: number): boolean =>
          i === node.nodes.length ? next(position) : this.match(node.nodes[i]!, position, (end) => from(i + 1, end));
        return from(0, at);
      }
      case "choice":
        return node.nodes.some((each) => this.match(each, at, next));
      case "group":
        return this.match(node.node, at, (end) => {
          const before = this.groups[node.index];
          this.groups[node.index] = [at, end];
          if (next(end)) return true;
          this.groups[node.index] = before;
          return false;
        });
      case "repeat":
        if (node.mode === "possessive") return this.repeatPossessively(node, at, next);
        return node.node.kind === "set" ? this.repeatCharacter(node, at, next) : this.repeat(node, 0, at, next);
      case "atomic": {
        const end = this.firstEnd(node.node, at);
        return end !== undefined && next(end);
      }
      case "look": {
        const isFound = node.isBehind ? this.endsAt(node.node, at) : this.firstEnd(node.node, at) !== undefined;
        return isFound !== node.isNegative && next(at);
      }
      case "reference": {
        const expected = this.captured(node.index);
        const isAt = (character: string, i: number) =>
          folded(character, node.flags) === folded(this.text[at + i] ?? "", node.flags);
        return expected !== undefined && expected.every(isAt) && next(at + expected.length);
      }
      case "anchor":
        return this.isAt(node.anchor, node.flags, at) && next(at);
    }
  }

  /** Where the preferred match of a node ends. */
  private firstEnd(node: Node, at: number): number | undefined {
    let found: number | undefined;
    this.match(node, at, (end) => {
      found = end;
      return true;
    });
    return found;
  }

  private endsAt(node: Node, at: number): boolean {
    for (let start = at; start >= 0; start--) if (this.match(node, start, (end) => end === at)) return true;
    return false;
  }

  /**
   * An iteration that consumes nothing is the last one. As Java does, an unbounded loop tries each position only once, unless a
   * back reference makes the result depend on the way there. `(a+)+b` would otherwise take exponential time.
   */
  private repeat(node: Repeat, count: number, at: number, next: Next, tried = new Set<number>()): boolean {
    if (count >= node.min && node.max === Infinity && !this.pattern.hasReferences) {
      if (tried.has(at)) return false;
      tried.add(at);
    }
    const again = () =>
      count < node.max &&
      this.match(node.node, at, (end) => (end === at ? next(end) : this.repeat(node, count + 1, end, next, tried)));
    if (count < node.min) return again();
    return node.mode === "lazy" ? next(at) || again() : again() || next(at);
  }

  /** Repeats a single character without recursion, so that long names fit on the stack. */
  private repeatCharacter({ node, min, max, mode }: Repeat, at: number, next: Next): boolean {
    let count = 0;
    for (; ; count++) {
      if (mode === "lazy" && count >= min && next(at + count)) return true;
      if (count === max || this.firstEnd(node, at + count) === undefined) break;
    }
    for (; mode === "greedy" && count >= min; count--) if (next(at + count)) return true;
    return false;
  }

  private repeatPossessively({ node, min, max }: Repeat, start: number, next: Next): boolean {
    let at = start;
    for (let count = 0; count < max; count++) {
      const end = this.firstEnd(node, at);
      if (end === undefined && count < min) return false;
      if (end === undefined || (end === at && count >= min)) break;
      at = end;
    }
    return next(at);
  }

  private isAt(anchor: Anchor, flags: Flags, at: number): boolean {
    const { length } = this.text;
    const [before = "", after = ""] = [this.text[at - 1], this.text[at]];
    const isTerminator = lineTerminators(flags);
    const isCrLf = (position: number) =>
      !flags.includes("d") && this.text[position] === "\r" && this.text[position + 1] === "\n";
    switch (anchor) {
      case "A":
        return at === 0;
      case "z":
        return at === length;
      case "G":
        return at === this.previousEnd;
      case "^":
        if (!flags.includes("m")) return at === 0;
        if (at >= length) return false;
        return at === 0 || (isTerminator(before) && !isCrLf(at - 1));
      case "$":
      case "Z": {
        if (at === length) return true;
        const isBeforeTerminator = isTerminator(after) && !isCrLf(at - 1);
        if (!isBeforeTerminator) return false;
        const isFinalTerminator = at + (isCrLf(at) ? 2 : 1) === length;
        return isFinalTerminator || (anchor === "$" && flags.includes("m"));
      }
      case "b":
      case "B": {
        // As since Java 19, words consist of the characters of \w.
        const isWord = predefined("w", flags)!;
        return (isWord(before) !== isWord(after)) === (anchor === "b");
      }
    }
  }
}
