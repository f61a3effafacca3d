// Paths and filters in the dialect of Jayway's JsonPath. Libraries for JavaScript either evaluate a filter as code, or implement
// RFC 9535, which lacks `=~` and `in`. Neither kind compares 64-bit integers and decimals exactly.
import { JavaPattern } from "@moldau/base";
import { ConfigError, Decimal, isDecimal, isMap, isStruct, type Value } from "@moldau/connect";

/** Undefined if a field is missing. */
type Select = (value: Value) => Value | undefined;
type Test = (value: Value) => boolean | undefined;

/** Compiles a path such as `$.address.zip`. @throws ConfigError */
export function compilePath(text: string, key: string): Select {
  const parser = new Parser(text, key);
  parser.expect(/^\$/, "$");
  const select = parser.steps();
  parser.expect(/^$/, "the end");
  return select;
}

/** Compiles a filter such as `$.items[?(@.price > 10)]` to a test of whether it selects anything. @throws ConfigError */
export function compileFilter(text: string, key: string): Test {
  const parser = new Parser(text, key);
  parser.expect(/^\$?/, "$");
  const select = parser.steps();
  parser.expect(/^\.?\[\s*\?/, "[?(");
  const test = parser.or();
  parser.expect(/^\]\s*$/, "a final ]");
  return (root) => {
    const value = select(root) ?? null;
    if (value === null) return undefined;
    return Array.isArray(value) ? decidedBy(true, (value as Value[]).map(test)) : test(value);
  };
}

export function childOf(parent: Value | undefined, step: string | number): Value | undefined {
  if (typeof step === "number") return Array.isArray(parent) ? (parent as Value[]).at(step) : undefined;
  if (isMap(parent)) return parent.get(step);
  return isStruct(parent) && Object.hasOwn(parent, step) ? parent[step] : undefined;
}

/**
 * Combines operands as OR (`decisive` is true) or AND (false). A missing field, which is undefined, matters only if no other
 * operand decides the result.
 */
function decidedBy(decisive: boolean, results: readonly (boolean | undefined)[]): boolean | undefined {
  if (results.includes(decisive)) return decisive;
  return results.includes(undefined) ? undefined : !decisive;
}

/** Returns NaN for values that have no order. */
function compare(a: Value, b: Value): number {
  if (a === b) return 0;
  if (typeof a === "string" && typeof b === "string") return a < b ? -1 : 1;
  const [x, y] = [a, b].map((value) => {
    if (isDecimal(value)) return value;
    return typeof value === "bigint" || Number.isFinite(value) ? Decimal.of(value as number) : undefined;
  });
  return x && y ? x.compare(y) : NaN;
}

const isIn = (a: Value, list: Value) => Array.isArray(list) && (list as Value[]).some((b) => compare(a, b) === 0);

const OPERATORS: Readonly<Record<string, (a: Value, b: Value) => boolean>> = {
  "==": (a, b) => compare(a, b) === 0,
  "!=": (a, b) => compare(a, b) !== 0,
  "<": (a, b) => compare(a, b) < 0,
  "<=": (a, b) => compare(a, b) <= 0,
  ">": (a, b) => compare(a, b) > 0,
  ">=": (a, b) => compare(a, b) >= 0,
  in: isIn,
  nin: (a, b) => !isIn(a, b),
  contains: (a, b) => (typeof a === "string" && typeof b === "string" ? a.includes(b) : isIn(b, a)),
};

/**
 * A recursive-descent parser that consumes `rest`, and compiles each rule to a function. The precedence rises from `or`
 * through `and` and `term` to `comparison`.
 */
class Parser {
  constructor(
    private rest: string,
    private readonly key: string,
  ) {}

  expect(pattern: RegExp, what: string): RegExpExecArray {
    const { key } = this;
    const match = this.take(pattern);
    if (match) return match;
    throw new ConfigError(`${key} is not a supported JSON path: expected ${what} at "${this.rest}".`, { key });
  }

  steps(): Select {
    const steps: (string | number)[] = [];
    for (let step; (step = this.take(/^(?:\.([\p{L}\w$-]+)|\.?\[(?:(['"])((?:(?!\2).)*)\2|(-?\d+))\])/u));) {
      // A step is .name, ['name'] or [index].
      const [, plainName, , quotedName, index] = step;
      steps.push(plainName ?? quotedName ?? Number(index));
    }
    return (value) => steps.reduce<Value | undefined>(childOf, value);
  }

  or(): Test {
    const tests = [this.and()];
    while (this.take(/^\|\|/)) tests.push(this.and());
    return (value) =>
      decidedBy(
        true,
        tests.map((test) => test(value)),
      );
  }

  private and(): Test {
    const tests = [this.term()];
    while (this.take(/^&&/)) tests.push(this.term());
    return (value) =>
      decidedBy(
        false,
        tests.map((test) => test(value)),
      );
  }

  private term(): Test {
    if (this.take(/^!/)) {
      const test = this.term();
      return (value) => {
        const result = test(value);
        return result === undefined ? undefined : !result;
      };
    }
    if (!this.take(/^\(/)) return this.comparison();
    const test = this.or();
    this.expect(/^\)/, "an operator or )");
    return test;
  }

  private comparison(): Test {
    const left = this.operand();
    if (this.take(/^=~/)) {
      const [, source, flags] = this.expect(/^\/((?:\\.|[^\\/])*)\/([imsxu]*)/, "/pattern/");
      const pattern = new JavaPattern(`(?${flags})${source}`);
      return (value) => {
        const a = left(value);
        return a === undefined ? undefined : (typeof a !== "object" || isDecimal(a)) && pattern.matches(String(a));
      };
    }
    const name = this.take(/^(?:[=!]=|[<>]=?|(?:n?in|contains)\b)/i)?.[0];
    if (name === undefined) return (value) => left(value) !== undefined;
    const operator = OPERATORS[name.toLowerCase()]!;
    const right = this.operand();
    return (value) => {
      const a = left(value);
      const b = right(value);
      return a === undefined || b === undefined ? undefined : operator(a, b);
    };
  }

  private operand(): Select {
    if (this.take(/^@/)) return this.steps();
    const literal = this.literal();
    return () => literal;
  }

  private literal(): Value {
    if (this.take(/^\[/)) {
      const list = [this.literal()];
      while (this.take(/^,/)) list.push(this.literal());
      this.expect(/^\]/, "]");
      return list;
    }
    const text = this.take(/^(['"])((?:\\['"\\/]|(?!\1)[^\\])*)\1/)?.[2];
    if (text !== undefined) return text.replace(/\\(.)/g, "$1");
    const [word, number] = this.expect(/^(?:true|false|null|(-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?))/, "@ or a value");
    return number === undefined ? (JSON.parse(word) as Value) : Decimal.parse(number);
  }

  private take(pattern: RegExp): RegExpExecArray | null {
    this.rest = this.rest.trimStart();
    const match = pattern.exec(this.rest);
    this.rest = this.rest.slice(match?.[0].length ?? 0);
    return match;
  }
}
