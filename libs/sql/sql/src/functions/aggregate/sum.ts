// SUM, SUM_LIST and the exact AVG. The running total of integers or decimals has unlimited size. Only the result can
// overflow its type, and it is correct again once the total fits. `undo` subtracts a changed row of a table, and
// `reversible` is an alternative aggregator whose `undo` restores the state exactly.

import {
  type DataType,
  Decimal,
  DECIMAL_DIGITS_MAX,
  type Int64,
  int64,
  isReal,
  Overflow,
  Types,
  type Value,
} from "@moldau/rows";
import { asDecimal, QUOTIENT_PLACES } from "../../values/common-type";
import { converterOf } from "../../values/convert";
import type { List } from "../../values/compare";
import { overflowHandler } from "../../values/integers";
import { postgresQuotient } from "../../values/quotients";
import { aggregate, type AggregateFunction, type Aggregator, bound, type CallSite, type Variant } from "../definition";
import { DEPARTURES } from "../departures";
import { exactSum } from "./exact-doubles";

function summing<T extends Value>(
  stateType: DataType,
  initial: T,
  { plus, negate, result }: { plus(a: T, b: T): T; negate(a: T): T; result(total: T): Value },
): Aggregator<T> {
  return {
    stateType,
    initial,
    add: (sum, value: T | null) => (value === null ? sum : plus(sum, value)),
    undo: (sum, value: T | null) => (value === null ? sum : plus(sum, negate(value))),
    merge: plus,
    result,
  };
}

function addIntegers(a: Int64, b: Int64): Int64 {
  if (typeof a === "number" && typeof b === "number" && Number.isSafeInteger(a + b)) return a + b;
  const total = BigInt(a) + BigInt(b);
  return Number.isSafeInteger(Number(total)) ? Number(total) : total;
}

/** The sum as in ksqlDB, where the sum of no values is 0. */
function sumFromZero({ resultType: type, environment }: CallSite): Aggregator {
  if (type.kind === "DECIMAL") {
    return summing(type, new Decimal(0n, type.scale), {
      plus: (a, b) => a.add(b),
      negate: (a) => a.negate(),
      result: (total) => total.fit(type),
    });
  }
  const { kind } = type;
  if (kind !== "INTEGER" && kind !== "BIGINT") {
    const rounding = summing<number>(type, 0, { plus: (a, b) => a + b, negate: (a) => -a, result: (total) => total });
    return { ...rounding, reversible: exactSum((_count, sum) => sum) };
  }
  const onOverflow = overflowHandler(environment, "A sum");
  const result = (total: Int64): Int64 => {
    if (typeof total === "number" && (kind === "BIGINT" || (total | 0) === total)) return total;
    const wrapped = BigInt.asIntN(kind === "INTEGER" ? 32 : 64, BigInt(total));
    if (wrapped === BigInt(total)) return total;
    if (environment.isStandard) throw new Overflow(`the sum ${total} overflows ${kind}; CAST the values to DECIMAL`);
    onOverflow(total, kind);
    return int64(wrapped);
  };
  return summing<Int64>(Types.BIGINT, 0, { plus: addIntegers, negate: (a) => -a, result });
}

type Counted = readonly [count: number, total: Value];

/** Adds a count of the values to a sum, so that the result becomes NULL again when the last value is subtracted. */
function counted(sum: Aggregator): Aggregator<Counted> {
  const step = (change: number, apply: Aggregator["add"]) => (state: Counted, value: Value) =>
    value === null ? state : ([state[0] + change, apply(state[1], value as never)] as const);
  return {
    stateType: Types.struct([
      { name: "COUNT", type: Types.BIGINT },
      { name: "SUM", type: sum.stateType },
    ]),
    initial: [0, sum.initial],
    add: step(1, sum.add),
    undo: step(-1, sum.undo!),
    merge: (a, b) => [a[0] + b[0], sum.merge(a[1], b[1])],
    result: ([count, total]) => (count === 0 ? null : sum.result(total)),
  };
}

/** In standard SQL, the sum of no values is NULL. */
function sumOf(site: CallSite): Aggregator {
  const sum = sumFromZero(site);
  if (!site.environment.isStandard) return sum;
  const plus = (total: Value, value: Value) => (value === null ? total : sum.merge(total ?? sum.initial, value));
  return {
    stateType: sum.stateType,
    initial: null,
    add: plus,
    merge: plus,
    result: (total) => (total === null ? null : sum.result(total)),
    reversible: counted(sum.reversible ?? sum),
  };
}

function sumOfValues(site: CallSite): Aggregator {
  const { environment, resultType } = site;
  if (environment.isStandard) return isReal(resultType) ? asReal(sumOf(site)) : sumOf(site);
  if (resultType.kind === "INTEGER") environment.warn?.(DEPARTURES.integerSum);
  if (resultType.kind === "DECIMAL") environment.warn?.(DEPARTURES.decimalSum);
  environment.warn?.(DEPARTURES.emptySum);
  return sumOf(site);
}

/** PostgreSQL rounds after each addition, so its last digits depend on the order of the rows. This rounds once. */
function asReal(sum: Aggregator): Aggregator {
  const round = converterOf(Types.DOUBLE, Types.REAL)!;
  return { ...sum, result: (state) => round(sum.result(state)), reversible: sum.reversible && asReal(sum.reversible) };
}

function overLists(sum: Aggregator): Aggregator {
  const overList = (step: Aggregator["add"]) => (state: Value, list: List | null) =>
    (list ?? []).reduce<Value>((total, value) => step(total, value as never), state);
  const { add, undo, reversible } = sum;
  return { ...sum, add: overList(add), undo: undo && overList(undo), reversible: reversible && overLists(reversible) };
}

/** AVG of integers and decimals in the standard dialect. */
export const exactAverage: Variant<Aggregator> = {
  ...bound("value DECIMAL", "DECIMAL", (site): Aggregator => {
    const { scale } = asDecimal(site.resultType);
    const totals = counted(sumFromZero({ ...site, resultType: site.types[0]! }));
    return {
      ...totals,
      result([count, total]: Counted) {
        if (count === 0) return null;
        if (site.environment.hasLenientTypes) return (total as Decimal).divide(Decimal.of(count), scale, "half-up");
        return postgresQuotient(total as Decimal, Decimal.of(count), scale);
      },
    };
  }),
  resultType([type]) {
    const { precision, scale } = asDecimal(type!);
    const added = Math.min(Math.max(0, QUOTIENT_PLACES - scale), DECIMAL_DIGITS_MAX - precision);
    return Types.decimal(precision + added, scale + added);
  },
};

const SUMMED = ["INT", "BIGINT", "DOUBLE"];

export const sumFunctions: readonly AggregateFunction[] = [
  aggregate(
    "SUM",
    "The sum. In ksqlDB's dialect, it has the type of the values.",
    ...SUMMED.map((type) => bound(`value ${type}`, type, sumOfValues)),
    { ...bound("value DECIMAL", "DECIMAL", sumOfValues), resultType: ([type]) => type! },
  ),
  aggregate(
    "SUM_LIST",
    "The sum of the elements of all arrays.",
    ...SUMMED.map((type) => bound(`array ARRAY<${type}>`, type, (site) => overLists(sumOf(site)))),
  ),
];
