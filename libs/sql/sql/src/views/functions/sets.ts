// The functions that return a set of rows: GENERATE_SERIES, UNNEST, and those of `json-sets.ts`.
import {
  type DataType,
  Decimal,
  type Int64,
  int64,
  type Row,
  shiftMicros,
  Types,
  type Value,
  ValueError,
} from "@moldau/rows";
import type { FunctionRegistry } from "../../functions";
import type { Compiler } from "../../planner/layout";
import { type Call, type Expression, parseType, SqlError, standardIntervalOf } from "../../syntax";
import { addInterval } from "../../values/calendar";
import { asDecimal, commonType, isLocalTime, isNumeric, typeName } from "../../values/common-type";
import type { List } from "../../values/compare";
import { converterOf } from "../../values/convert";
import { isInterval, meaningOf } from "../../values/meanings";
import type { NodeOf } from "../logical/nodes";
import { jsonSetOf } from "./json-sets";

interface CompiledSet {
  readonly type: DataType;
  /** A series is computed while it is read. */
  valuesOf(this: void, row: Row): Iterable<Value>;
}

/** An operator's own function takes precedence, unless it is named GENERATE_SERIES. */
export function isSetCall(node: Expression, functions: FunctionRegistry): node is Call {
  if (node.kind !== "call" || node.distinct || node.filter || node.orderBy) return false;
  const { text } = node.name;
  if (text === "GENERATE_SERIES") return true;
  return (text === "UNNEST" || jsonSetOf(text) !== undefined) && !functions.find(text);
}

/** Any other call is a set of one value, as in `FROM now()`. @throws SqlError */
export function compileSet(call: Expression, compiler: Compiler): CompiledSet {
  if (!isSetCall(call, compiler.context.functions)) {
    const { type, evaluate } = compiler.value(call);
    return { type, valuesOf: (row) => [evaluate(row)] };
  }
  const { name, args, at } = call;
  const ofJson = jsonSetOf(name.text);
  if (ofJson) {
    const json = args.length === 1 ? compiler.value(args[0]!) : undefined;
    if (json?.type.kind !== "STRING") throw new SqlError("This function takes one JSON value.", at);
    const valuesOf = (row: Row) => {
      const text = json.evaluate(row) as string | null;
      return text === null ? [] : ofJson.valuesOf(text);
    };
    return { type: ofJson.type, valuesOf: compiler.guarded(call, valuesOf, []) };
  }
  if (name.text === "UNNEST") {
    const array = args.length === 1 ? compiler.value(args[0]!) : undefined;
    if (array?.type.kind !== "ARRAY" || array.type.element.kind === "ARRAY")
      throw new SqlError("UNNEST takes one array of one dimension.", at);
    return { type: array.type.element, valuesOf: (row) => (array.evaluate(row) as List | null) ?? [] };
  }
  if (args.length < 2 || args.length > 3) throw new SqlError("GENERATE_SERIES takes a start, an end and a step.", at);
  const types = args.slice(0, 2).map((each) => compiler.value(each).type);
  const isOfTimes = types.some(({ kind }) => kind === "DATE" || kind.startsWith("TIMESTAMP"));
  const series = isOfTimes ? timeSeries(call, types, compiler) : numberSeries(call, compiler);
  return { type: series.type, valuesOf: compiler.guarded(call, series.valuesOf, []) };
}

function* stepping(start: bigint, end: bigint, next: (value: bigint) => bigint, valueOf: (value: bigint) => Value) {
  const isRising = next(start) > start;
  for (let value = start; isRising ? value <= end : value >= end; value = next(value)) yield valueOf(value);
}

const ZERO_STEP = "the step cannot be zero";

function numberSeries({ args, at }: Call, compiler: Compiler): CompiledSet {
  const operands = args.map((each) => compiler.value(each));
  const types = operands.map((each) => each.type);
  if (types.some((type) => !isNumeric(type) || type.kind === "DOUBLE" || meaningOf(type)))
    throw new SqlError(
      `GENERATE_SERIES does not accept (${types.map(typeName).join(", ")}). Use exact numbers or times.`,
      at,
    );
  const common = types.reduce((a, b) => commonType(a, b)!);
  const exact = asDecimal(common);
  const converters = types.map((type) => converterOf(type, exact)!);
  const valueOf = common.kind === "DECIMAL" ? (value: bigint) => new Decimal(value, exact.scale) : int64;
  return {
    // In PostgreSQL, the places of a value depend on its position in the series.
    type: common.kind === "DECIMAL" && exact.scale > 0 ? { ...exact, hasVariableScale: true } : common,
    valuesOf(row) {
      const values = operands.map(({ evaluate }, index) => converters[index]!(evaluate(row)) as Decimal | null);
      if (values.includes(null)) return [];
      const [start, end, step = 10n ** BigInt(exact.scale)] = values.map(
        (each) => each!.withScale(exact.scale).unscaled,
      );
      if (step === 0n) throw new ValueError(ZERO_STEP);
      return stepping(start!, end!, (value) => value + step, valueOf);
    },
  };
}

function timeSeries(
  { args: [first, last, step], at }: Call,
  types: readonly DataType[],
  compiler: Compiler,
): CompiledSet {
  if (step === undefined) throw new SqlError("A series of times needs a step, such as INTERVAL '1 day'.", at);
  const times = types.filter(({ kind }) => kind.startsWith("TIMESTAMP"));
  const [start, end] = [first!, last!].map((operand) =>
    compiler.value({ kind: "cast", operand, type: parseType("TIMESTAMP(6)"), at }),
  );
  const stepOf = compileStep(step, compiler);
  return {
    type: { ...Types.MICRO_TIMESTAMP, isLocal: times.length > 0 && times.every(isLocalTime) } as DataType,
    valuesOf(row) {
      const [from, to, next] = [start!.evaluate(row) as Int64 | null, end!.evaluate(row) as Int64 | null, stepOf(row)];
      if (from === null || to === null || next === null) return [];
      if (next(BigInt(from)) === BigInt(from)) throw new ValueError(ZERO_STEP);
      return stepping(BigInt(from), BigInt(to), next, int64);
    },
  };
}

function compileStep(written: Expression, compiler: Compiler): (row: Row) => ((micros: bigint) => bigint) | null {
  const isText = written.kind === "literal" && typeof written.value === "string";
  const step = isText ? standardIntervalOf(written.value, written.at) : written;
  if (step.kind === "interval") {
    if (step.months * step.ms < 0) throw new SqlError("The parts of a step must have the same sign.", step.at);
    return () => (micros) => BigInt(shiftMicros(int64(micros), (ms) => addInterval(ms, step)));
  }
  const { type, evaluate } = compiler.value(step);
  if (!isInterval(type)) throw new SqlError("The step of a series of times must be an interval.", step.at);
  return (row) => {
    const length = evaluate(row) as Int64 | null;
    return length === null ? null : (micros) => micros + BigInt(length);
  };
}

/** Several sets advance together, and the shorter ones continue with NULL. @throws SqlError */
export function compileExpansion(
  { calls, isOuter }: NodeOf<"expand">,
  compiler: Compiler,
): (row: Row) => Iterable<Row> {
  const sets = calls.map(({ expression }) => compileSet(expression, compiler));
  return function* (row) {
    const iterators = sets.map(({ valuesOf }) => valuesOf(row)[Symbol.iterator]());
    for (let ordinal = 1; ; ordinal++) {
      const items = iterators.map((iterator) => iterator.next());
      const values = items.map((item) => (item.done ? null : item.value));
      if (items.some(({ done }) => !done)) yield [...row, ...values, ordinal];
      else {
        if (isOuter && ordinal === 1) yield [...row, ...values, null];
        return;
      }
    }
  };
}
