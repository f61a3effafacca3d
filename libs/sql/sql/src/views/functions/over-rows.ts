// The aggregate functions that need all values of a group at once, in order.
import { type DataType, type Int64, int64, type Row, Types, type Value } from "@moldau/rows";
import { compileAggregate } from "../../expressions";
import { atCompileTime } from "../../expressions/operand";
import type { FunctionRegistry } from "../../functions";
import { JSON_TYPE, keyOf } from "../../functions/standard/json-builders";
import type { Compiler } from "../../planner/layout";
import { type Call, type Expression, SqlError } from "../../syntax";
import { isNumeric, typeName } from "../../values/common-type";
import { canonicalText, isContainer } from "../../values/compare";
import { converterOf, roundToEven } from "../../values/convert";
import { withoutPadding, paddingOf } from "../../values/database-types";
import { jsonbText } from "../../values/json-text";
import { checkElements, joinBounded } from "../../values/limits";
import { comparableText, isInterval, meaningOf, rejectStoredInterval, withMeaning } from "../../values/meanings";
import { jsonPrinterOf, requireExactJson } from "../../values/to-json";
import { comparatorOf } from "./sorting";

/** Computes an aggregate from the sorted entries of a group. For WITHIN GROUP, the entries exclude NULL. */
interface Collector {
  readonly type: DataType;
  result(entries: readonly Row[], isSame: (a: Row, b: Row) => boolean): Value;
}

/** Creates the collector for a call, or returns undefined if the function does not accept these types and constants. */
type Define = (types: readonly DataType[], constants: readonly Value[]) => Collector | undefined;

const OF_ARGUMENTS: Readonly<Record<string, Define>> = {
  ARRAY_AGG: ([type, other]) => (type && !other ? { type: Types.array(type), result: arrayOf } : undefined),
  STRING_AGG(types) {
    if (types.length !== 2 || types.some(({ kind }) => kind !== "STRING")) return undefined;
    const textOf = (text: string) => (paddingOf(types[0]!) ? withoutPadding(text) : text);
    return {
      type: Types.STRING,
      result(entries) {
        const present = entries.filter(([text]) => text !== null) as [string, string | null][];
        const parts = present.map(([text, separator], index) => (index > 0 ? (separator ?? "") : "") + textOf(text));
        return parts.length > 0 ? joinBounded(parts, "") : null;
      },
    };
  },
  JSON_AGG: ([type, other]) => (type && !other ? jsonArrayOf(type, (text) => text) : undefined),
  JSONB_AGG: ([type, other]) => (type && !other ? jsonArrayOf(type, jsonbText) : undefined),
  JSON_OBJECT_AGG: (types) => jsonObjectOf(types, (text) => text),
  JSONB_OBJECT_AGG: (types) => jsonObjectOf(types, jsonbText),
  /** This function serves a subquery whose value has no order. */
  ANY_VALUE: ([type]) => type && { type, result: (entries) => entries[0]?.[0] ?? null },
};

function arrayOf(entries: readonly Row[]): Value {
  checkElements(entries.length);
  return entries.length > 0 ? entries.map(([value]) => value!) : null;
}

function jsonArrayOf(element: DataType, finish: (text: string) => string): Collector {
  const print = jsonPrinterOf(element);
  // PostgreSQL starts a line for each row or array.
  const textOf = ([value]: Row, index: number) =>
    `${index > 0 && value !== null && isContainer(element) ? "\n " : ""}${print(value!)}`;
  return {
    type: JSON_TYPE,
    result: (entries) => (entries.length > 0 ? finish(`[${joinBounded(entries.map(textOf), ", ")}]`) : null),
  };
}

function jsonObjectOf(types: readonly DataType[], finish: (text: string) => string): Collector | undefined {
  if (types.length !== 2) return undefined;
  const [printKey, printValue] = types.map(jsonPrinterOf);
  const textOf = ([key, value]: Row) => `${keyOf(printKey!(key!))} : ${printValue!(value!)}`;
  return {
    type: JSON_TYPE,
    result: (entries) => (entries.length > 0 ? finish(`{ ${joinBounded(entries.map(textOf), ", ")} }`) : null),
  };
}

/** Applies a percentile to each of an array of fractions. */
function overFractions(define: Define, types: readonly DataType[], fractions: readonly Value[]): Collector | undefined {
  const each = fractions.map((fraction) => define(types, [fraction]));
  if (each.length === 0 || !each.every((collector) => collector !== undefined)) return undefined;
  return {
    type: Types.array(each[0]!.type),
    result: (entries, isSame) =>
      entries.length > 0 ? each.map((collector) => collector.result(entries, isSame)) : null,
  };
}

const WITHIN_GROUP: Readonly<Record<string, Define>> = {
  PERCENTILE_DISC: ([type], [fraction, other]) =>
    typeof fraction === "number" && other === undefined
      ? {
          type: type!,
          result: (entries) => entries[Math.max(0, Math.ceil(fraction * entries.length) - 1)]?.[0] ?? null,
        }
      : undefined,
  PERCENTILE_CONT([type], [fraction, other]) {
    if (typeof fraction !== "number" || other !== undefined || !isNumeric(type!)) return undefined;
    const toDouble = converterOf(type!, Types.DOUBLE)!;
    const between = (low: Value, high: Value, part: number): Value => {
      const [a, b] = [toDouble(low), toDouble(high)] as [number, number];
      if (isInterval(type!)) return int64(BigInt(low as Int64) + BigInt(roundToEven(part * (b - a))));
      return part === 0 ? a : a + part * (b - a);
    };
    return {
      type: isInterval(type!) ? withMeaning(Types.BIGINT, "interval") : Types.DOUBLE,
      result(entries) {
        if (entries.length === 0) return null;
        const place = fraction * (entries.length - 1);
        return between(entries[Math.floor(place)]![0]!, entries[Math.ceil(place)]![0]!, place - Math.floor(place));
      },
    };
  },
  MODE: ([type], constants) => (constants.length === 0 ? { type: type!, result: mostFrequent } : undefined),
};

function mostFrequent(entries: readonly Row[], isSame: (a: Row, b: Row) => boolean): Value {
  let [best, bestCount, start] = [null as Value, 0, 0];
  for (const [index, entry] of entries.entries()) {
    if (!isSame(entry, entries[start]!)) start = index;
    if (index - start + 1 > bestCount) [best, bestCount] = [entries[start]![0]!, index - start + 1];
  }
  return best;
}

/** Whether the call is one of the functions in this file, which cannot be computed from a running state. */
export function needsAllRows({ name, isWithinGroup }: Call, functions: FunctionRegistry): boolean {
  // A user-defined aggregate of JSON takes precedence, because it may be older than the built-in one.
  if (name.text.startsWith("JSON") && functions.find(name.text)) return false;
  return Object.hasOwn(isWithinGroup ? WITHIN_GROUP : OF_ARGUMENTS, name.text);
}

export interface CollectingCall {
  readonly type: DataType;
  readonly entryTypes: readonly DataType[];
  /** What the function needs of a row. Undefined if the row does not count. */
  entryOf(this: void, row: Row): Row | undefined;
  /** Entries of equal rank keep their order. @throws ValueError */
  result(this: void, entries: readonly Row[]): Value;
}

/** Compiles a call that `needsAllRows`. @throws SqlError */
export function compileCollecting(call: Call, compiler: Compiler): CollectingCall {
  const { name, args, orderBy = [], isWithinGroup, distinct, at } = call;
  const inputs = (isWithinGroup ? orderBy.map(({ expression }) => expression) : args).map((each) =>
    compiler.value(each),
  );
  const types = inputs.map(({ type }) => type);
  if (name.text === "PERCENTILE_CONT") rejectStoredInterval(types[0] ?? null, at);
  const constants = isWithinGroup ? args.map(fractionOf) : [];
  const isValid = !isWithinGroup || (orderBy.length === 1 && !distinct);
  const define = (isWithinGroup ? WITHIN_GROUP : OF_ARGUMENTS)[name.text]!;
  const fractions = constants.length === 1 && Array.isArray(constants[0]) ? (constants[0] as Value[]) : undefined;
  const collector = atCompileTime(at, () => {
    if (!isValid) return undefined;
    if (name.text.startsWith("JSON")) requireExactJson(types, compiler.context.environment);
    return fractions ? overFractions(define, types, fractions) : define(types, constants);
  });
  if (!collector)
    throw new SqlError(`Function ${name.text} does not accept (${types.map(typeName).join(", ")}) in this form.`, at);

  // PostgreSQL finds distinct values by sorting them.
  const keys = orderBy.length === 0 && distinct ? [{ expression: args[0]!, descending: false, at }] : orderBy;
  // An entry has the inputs, and then the sort keys. With WITHIN GROUP, the only input is also the sort key.
  const sortKeys = isWithinGroup ? [] : keys.map(({ expression }) => compiler.value(expression));
  const sortKeyOffset = isWithinGroup ? 0 : inputs.length;
  const entryTypes = [...types, ...sortKeys.map(({ type }) => type)];
  const compare = comparatorOf(keys, entryTypes.slice(sortKeyOffset), compiler.context.environment);
  const evaluate = compiler.row([...inputs, ...sortKeys]);
  const matches = call.filter ? compiler.predicate(call.filter) : () => true;
  const identityOf = (entry: Row) =>
    canonicalText(
      types.map((type, index) =>
        typeof entry[index] === "string" ? comparableText(entry[index], meaningOf(type)) : entry[index]!,
      ),
    );
  return {
    type: collector.type,
    entryTypes,
    entryOf(row) {
      const entry = matches(row) ? evaluate(row) : undefined;
      return isWithinGroup && entry?.[0] === null ? undefined : entry;
    },
    result(entries) {
      const seen = new Set<string>();
      const ordered = entries
        .map((entry) => ({ entry, key: sortKeyOffset === 0 ? entry : entry.slice(sortKeyOffset) }))
        .sort((a, b) => compare(a.key, b.key))
        .flatMap(({ entry }) => {
          if (!distinct) return [entry];
          const identity = identityOf(entry);
          if (seen.has(identity)) return [];
          seen.add(identity);
          return [entry];
        });
      return collector.result(ordered, (a, b) => compare(a, b) === 0);
    },
  };
}

function fractionOf(node: Expression): Value {
  // PostgreSQL prints a fraction with a cast.
  if (node.kind === "cast" && node.type.kind === "DOUBLE") return fractionOf(node.operand);
  if (node.kind === "array") return node.elements.map(fractionOf);
  const value =
    node.kind === "literal" && node.type && isNumeric(node.type)
      ? converterOf(node.type, Types.DOUBLE)!(node.value)
      : null;
  if (typeof value === "number" && value >= 0 && value <= 1) return value;
  throw new SqlError("A percentile needs a number from 0 to 1.", node.at);
}

/** Any aggregate function over rows in memory. `result` can throw a ValueError. @throws SqlError */
export function compileOverRows(
  call: Call,
  compiler: Compiler,
): { type: DataType; result(this: void, rows: readonly Row[]): Value } {
  if (needsAllRows(call, compiler.context.functions)) {
    const { type, entryOf, result } = compileCollecting(call, compiler);
    return { type, result: (rows) => result(rows.map(entryOf).filter((entry) => entry !== undefined)) };
  }
  const { type, initial, add, result } = compileAggregate(call, compiler.scope(call));
  return { type, result: (rows) => result(rows.reduce((state: Value, row) => add(state, row), initial)) };
}
