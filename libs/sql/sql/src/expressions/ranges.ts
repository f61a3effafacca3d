// The functions and operators of ranges in the standard dialect. They share their names with those of text, JSON and arrays.
import { type DataType, type RangeKind, Types, type Value } from "@moldau/rows";
import { type Call, type Expression, SqlError } from "../syntax";
import { commonType, comparableType, isNumeric, typeName } from "../values/common-type";
import { converterOf } from "../values/convert";
import { meaningOf } from "../values/meanings";
import {
  type Bound,
  BOUND_TYPES,
  containsRange,
  overlaps,
  parseRange,
  type Range,
  rangeKindOf,
  rangeOf,
  rangeText,
} from "../values/ranges";
import { derived } from "./intervals";
import { atCompileTime, coerce, mismatch, type Operand } from "./operand";

const kindOf = (operand: Operand | undefined) => rangeKindOf(meaningOf(operand?.type ?? null));

/** Undefined unless the call is a constructor, or takes a range. `isDefined` is set if the registry has a function of its name. */
export function compileRangeCall(
  node: Call,
  operandOf: (child: Expression) => Operand,
  isDefined: boolean,
): Operand | undefined {
  const { name, at } = node;
  const constructed = isDefined ? undefined : rangeKindOf(name.text.toLowerCase());
  if (constructed) return construction(constructed, node.args.map(operandOf), node);
  const [, side, test] = /^(LOWER|UPPER)(?:_(INC|INF))?$/.exec(name.text) ?? [];
  const relation = RELATIONS.get(name.text);
  if (!side && !relation && name.text !== "ISEMPTY") return undefined;
  const args = node.args.map(operandOf);
  const kind = kindOf(args[0]) ?? kindOf(args[1]);
  if (!kind || args.length !== (relation ? 2 : 1)) return undefined;
  if (relation) return compileRelation(kind, relation, args, node);
  const ofRange = (type: DataType, compute: (range: Range) => Value) =>
    derived(type, args, (text: string) => compute(parseRange(kind, text)), at);
  if (!side) return ofRange(Types.BOOLEAN, (range) => range === "empty");
  const boundOf = (range: Range) => (range === "empty" ? undefined : range[side === "LOWER" ? "lower" : "upper"]);
  if (!test) return ofRange(BOUND_TYPES[kind], (range) => boundOf(range)?.value ?? null);
  return ofRange(Types.BOOLEAN, (range) =>
    test === "INC" ? boundOf(range)?.isInclusive === true : boundOf(range)?.value === null,
  );
}

interface Relation {
  /** The position of the operand that may be a single value. */
  readonly elementAt?: number;
  holds(this: void, a: Range, b: Range): boolean;
}

/** `@>`, `<@` and `&&`, by the names that the parser gives them. */
const RELATIONS = new Map<string, Relation>([
  ["JSONB_CONTAINS", { elementAt: 1, holds: containsRange }],
  ["JSONB_CONTAINED", { elementAt: 0, holds: (a, b) => containsRange(b, a) }],
  ["ARRAYOVERLAP", { holds: overlaps }],
]);

function compileRelation(kind: RangeKind, { elementAt, holds }: Relation, args: Operand[], { at }: Call): Operand {
  const isRange = (arg: Operand) => kindOf(arg) === kind || arg.type === null || typeof arg.constant === "string";
  const element = args.find((arg) => !isRange(arg));
  const boundType = BOUND_TYPES[kind];
  const type = element ? comparableType(boundType, element.type!) : boundType;
  const fits = (arg: Operand) => type && arg.type!.kind !== "STRING" && arg === args[elementAt ?? -1];
  if (element && !fits(element)) throw mismatch(element, kind.toUpperCase());
  const convert = converterOf(boundType, type!)!;
  const widened = (bound: Bound) => ({ ...bound, value: convert(bound.value) });
  const parse = (text: string): Range => {
    const range = parseRange(kind, text);
    return range === "empty" ? range : { lower: widened(range.lower), upper: widened(range.upper) };
  };
  const [first, second] = args.map((arg): ((value: never) => Range) => {
    if (arg === element)
      return (value) => ({ lower: { value, isInclusive: true }, upper: { value, isInclusive: true } });
    if (typeof arg.constant !== "string") return parse;
    const range = atCompileTime(arg.at, () => parse(arg.constant as string));
    return () => range;
  });
  const operands = args.map((arg) => (arg === element ? coerce(arg, type!) : arg));
  return derived(Types.BOOLEAN, operands, (a, b) => holds(first!(a), second!(b)), at);
}

/** Such as `daterange(first, last, '[]')`. A bound of NULL is unbounded. */
function construction(kind: RangeKind, args: readonly Operand[], { name, at }: Call): Operand {
  const type = BOUND_TYPES[kind];
  const brackets = args.length === 3 ? args[2]!.constant : "[)";
  if (args.length < 2 || args.length > 3 || typeof brackets !== "string" || !/^[[(][\])]$/.test(brackets))
    throw new SqlError(`${name.text} takes two bounds, and optionally '[)', '[]', '()' or '(]'.`, at);
  const [lower, upper] = args.slice(0, 2).map((bound) => {
    const from = bound.type ?? type;
    const widens = isNumeric(from) ? commonType : comparableType;
    if (typeof bound.constant !== "string" && (from.kind === "STRING" || widens(type, from)?.kind !== type.kind))
      throw mismatch(bound, typeName(type));
    return coerce(bound, type).evaluate;
  });
  const evaluate: Operand["evaluate"] = (row) => {
    const first = { value: lower!(row), isInclusive: brackets.startsWith("[") };
    return rangeText(kind, rangeOf(kind, first, { value: upper!(row), isInclusive: brackets.endsWith("]") }));
  };
  return { type: { kind: "STRING", meaning: kind }, evaluate, at };
}
