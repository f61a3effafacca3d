// Matches the patterns that RE2 cannot, such as those with lookahead or backreferences. JavaScript's own engine cannot be
// interrupted, so this matcher pays for every step from the record's budget, which throws when it is used up.
//
// A pattern is compiled into closures (`Step`), each of which tests something and returns the step that follows it.
// Alternatives and the earlier values of registers go on a stack, which a failed step unwinds. That stack is an array, so long
// strings do not overflow the call stack.
import { Mismatch } from "../codec-error";
import type { Budget } from "../limits";
import { type ParsedPattern, parsePattern, type Term } from "./pattern-syntax";

/** Numbers on the stack of one match. */
const STACK_MAX = 16 * 1024 * 1024;

/** Runs one instruction, and returns the next. Undefined means failure. */
type Step = (match: Match) => Step | undefined;

/** The final step, which stands for a successful match. */
const accept: Step = () => accept;

/** Compiles a pattern into a function that returns whether it matches anywhere in a text. */
export function backtrackingPattern(source: string): (text: string, budget: Budget) => boolean {
  const compiler = new Compiler(parsePattern(source));
  return (text, budget) => {
    const match = new Match(text, budget);
    for (let start = 0; start <= text.length; start += (text.codePointAt(start) ?? 0) > 0xffff ? 2 : 1) {
      match.at = start;
      if (match.run(compiler.first)) return true;
    }
    return false;
  };
}

class Match {
  at = 0;
  /** Bounds of captures, and counters of repeats. */
  readonly registers: (number | undefined)[] = [];
  /** Pairs: a step to try with its position, or a register with its former value. */
  private readonly stack: (Step | number | undefined)[] = [];

  constructor(
    readonly text: string,
    readonly budget: Budget,
  ) {}

  /**
   * Returns whether `first` leads to a match. After a match, its untried alternatives are dropped, but its saved registers stay on
   * the stack, so that outer backtracking can restore them.
   */
  run(first: Step): boolean {
    const { stack } = this;
    const base = stack.length;
    for (let step: Step | undefined = first; step !== accept;) {
      this.budget.spend(0.5);
      step = step(this);
      while (step === undefined) {
        if (stack.length === base) return false;
        const value = stack.pop() as number | undefined;
        const target = stack.pop() as Step | number;
        if (typeof target === "number") this.registers[target] = value;
        else [step, this.at] = [target, value!];
      }
    }
    let kept = base;
    this.budget.spend((stack.length - base) / 16);
    for (let i = base; i < stack.length; i += 2) {
      if (typeof stack[i] !== "number") continue;
      stack[kept++] = stack[i];
      stack[kept++] = stack[i + 1];
    }
    stack.length = kept;
    return true;
  }

  /** Continues with `first`, and with `second` from the same position if that fails. */
  either(first: Step, second: Step): Step {
    this.push(second, this.at);
    return first;
  }

  set(register: number, value: number | undefined): void {
    this.push(register, this.registers[register]);
    this.registers[register] = value;
  }

  private push(target: Step | number, value: number | undefined): void {
    this.stack.push(target, value);
    if (this.stack.length > STACK_MAX) throw new Mismatch("a string is too long for its pattern");
  }
}

class Compiler {
  readonly first: Step;
  /** Capture `i` has the registers 3i and 3i + 1 for its bounds, and 3i + 2 for the position at which it was opened. */
  private registerCount: number;

  constructor(private readonly pattern: ParsedPattern) {
    this.registerCount = 3 * pattern.groups.size;
    this.first = this.compile(pattern.root, accept, false);
  }

  /** Compiles a term to a step of the matcher. A lookbehind is matched backward, as ECMAScript specifies. */
  private compile(term: Term, next: Step, isBackward: boolean): Step {
    switch (term.kind) {
      case "assertion":
        return (match) => (testAt(term.expression, match.text, match.at) ? next : undefined);
      case "character":
        return (match) => {
          const { text, at } = match;
          const start = isBackward ? at - ((text.codePointAt(at - 2) ?? 0) > 0xffff ? 2 : 1) : at;
          if (start < 0 || !testAt(term.expression, text, start)) return undefined;
          match.at = isBackward ? start : term.expression.lastIndex;
          return next;
        };
      case "sequence": {
        const lastFirst = isBackward ? term.terms : term.terms.toReversed();
        return lastFirst.reduce((after, each) => this.compile(each, after, isBackward), next);
      }
      case "choice":
        return term.terms
          .map((each) => this.compile(each, next, isBackward))
          .reduceRight((others, step) => (match) => match.either(step, others));
      case "capture": {
        if (!this.pattern.hasBackreferences) return this.compile(term.body, next, isBackward);
        const register = 3 * term.index;
        const close: Step = (match) => {
          const opened = match.registers[register + 2]!;
          match.set(register, Math.min(opened, match.at));
          match.set(register + 1, Math.max(opened, match.at));
          return next;
        };
        const body = this.compile(term.body, close, isBackward);
        return (match) => {
          match.set(register + 2, match.at);
          return body;
        };
      }
      case "atomic": {
        const body = this.compile(term.body, accept, isBackward);
        return (match) => (match.run(body) ? next : undefined);
      }
      case "look": {
        const body = this.compile(term.body, accept, term.isBehind);
        return (match) => {
          const { at } = match;
          const isFound = match.run(body);
          match.at = at;
          return isFound === term.isNegated ? undefined : next;
        };
      }
      case "backreference":
        return this.backreference(term, next, isBackward);
      case "repeat":
        return this.repeat(term, next, isBackward);
    }
  }

  private backreference(
    { group, ignoresCase }: Term & { kind: "backreference" },
    next: Step,
    isBackward: boolean,
  ): Step {
    const index = this.pattern.groups.get(group);
    if (index === undefined) throw new SyntaxError(`it has no group ${group}`);
    return (match) => {
      const { text, at, registers } = match;
      const captured = text.slice(registers[3 * index] ?? 0, registers[3 * index + 1] ?? 0);
      match.budget.spend(captured.length / 16);
      const start = isBackward ? at - captured.length : at;
      const found = text.slice(Math.max(start, 0), start + captured.length);
      if (ignoresCase ? found.toLowerCase() !== captured.toLowerCase() : found !== captured) return undefined;
      match.at = isBackward ? start : at + captured.length;
      return next;
    };
  }

  /** Counts iterations in a register, so `{1,100000}` is no larger than `+`. */
  private repeat({ min, max, isLazy, body }: Term & { kind: "repeat" }, next: Step, isBackward: boolean): Step {
    const count = this.registerCount++;
    const start = this.registerCount++;
    const decide: Step = (match) => {
      const done = match.registers[count]!;
      if (done < min) return enter;
      if (done >= max) return next;
      return isLazy ? match.either(next, enter) : match.either(enter, next);
    };
    const leave: Step = (match) => {
      const done = match.registers[count]!;
      // An optional iteration that consumes nothing would repeat forever.
      if (done >= min && match.at === match.registers[start]) return undefined;
      if (done < min || max < Infinity) match.set(count, done + 1);
      return decide;
    };
    const inner = this.compile(body, leave, isBackward);
    const captures = this.pattern.hasBackreferences ? capturesIn(body) : [];
    const enter: Step = (match) => {
      if (body.kind !== "character") match.set(start, match.at);
      match.budget.spend(captures.length);
      for (const index of captures) match.set(3 * index + 1, undefined);
      return inner;
    };
    return (match) => {
      match.set(count, 0);
      return decide;
    };
  }
}

function capturesIn(term: Term): number[] {
  let inner: number[] = [];
  if ("terms" in term) inner = term.terms.flatMap(capturesIn);
  else if ("body" in term) inner = capturesIn(term.body);
  return term.kind === "capture" ? [term.index, ...inner] : inner;
}

function testAt(expression: RegExp, text: string, at: number): boolean {
  expression.lastIndex = at;
  return expression.test(text);
}
