// COUNT, MIN, MAX and the statistical aggregates. An aggregator has an immutable state: `add` applies a row, `undo` takes
// back a changed row of a table, and `merge` combines two states. `reversible` is an alternative whose `undo` leaves no
// rounding error.

import { type DataType, Types, type Value } from "@moldau/rows";
import { orderOf } from "../../values/order";
import { aggregate, type Aggregator, bound, type CallSite, type Variant } from "../definition";
import { DEPARTURES } from "../departures";
import { exactCorrelation, exactSpread, exactSum } from "./exact-doubles";

const count: Aggregator<number> = {
  stateType: Types.BIGINT,
  initial: 0,
  add: (total, value?: Value) => (value === null ? total : total + 1),
  undo: (total, value?: Value) => (value === null ? total : total - 1),
  merge: (a, b) => a + b,
  result: (total) => total,
};

function extreme(sign: number): Variant<Aggregator> {
  return bound("value ORDERED", "ORDERED", ({ resultType, environment }) => {
    const compare = orderOf(resultType, environment);
    const pick = (best: Value, value: Value) =>
      value !== null && (best === null || sign * compare(value, best) > 0) ? value : best;
    return { stateType: resultType, initial: null, add: pick, merge: pick, result: (best) => best };
  });
}

/** A count followed by sums. */
function totalsType(...sums: string[]): DataType {
  return Types.struct([{ name: "COUNT", type: Types.BIGINT }, ...sums.map((name) => ({ name, type: Types.DOUBLE }))]);
}

type Mean = readonly [count: number, sum: number];

const mean: Aggregator<Mean> = {
  stateType: totalsType("SUM"),
  initial: [0, 0],
  add: (state, x: number | null) => (x === null ? state : [state[0] + 1, state[1] + x]),
  undo: (state, x: number | null) => (x === null ? state : [state[0] - 1, state[0] > 1 ? state[1] - x : 0]),
  merge: (a, b) => [a[0] + b[0], a[1] + b[1]],
  result: ([n, sum]) => (n === 0 ? null : sum / n),
  reversible: exactSum((n, sum) => (n === 0 ? null : sum / n)),
};

/** Where standard SQL returns NULL for too few values, ksqlDB returns `fallback`. */
function orElse(aggregator: Aggregator, fallback: number, { environment }: CallSite, warning: string): Aggregator {
  if (environment.isStandard) return aggregator;
  if (!environment.isStandard) environment.warn?.(warning);
  const withFallback = (inner: Aggregator): Aggregator => ({
    ...inner,
    result: (state) => inner.result(state) ?? fallback,
  });
  return { ...withFallback(aggregator), reversible: withFallback(aggregator.reversible!) };
}

/** `squares` is the sum of squared deviations from the mean. */
type Spread = readonly [count: number, sum: number, squares: number];

/** The updating formulas of Youngs and Cramer, which do not subtract large sums of squares. */
export function spread(finish: (count: number, squares: number) => number | null): Aggregator<Spread> {
  const increase = (n: number, sum: number, x: number) =>
    n === 0 ? 0 : (x * (n + 1) - (sum + x)) ** 2 / (n * (n + 1));
  return {
    stateType: totalsType("SUM", "M2"),
    initial: [0, 0, 0],
    add: ([n, sum, squares], x: number | null) =>
      x === null ? [n, sum, squares] : [n + 1, sum + x, squares + increase(n, sum, x)],
    undo([n, sum, squares], x: number | null) {
      if (x === null) return [n, sum, squares];
      return n <= 1 ? [0, 0, 0] : [n - 1, sum - x, Math.max(0, squares - increase(n - 1, sum - x, x))];
    },
    merge(a, b) {
      if (a[0] === 0 || b[0] === 0) return a[0] === 0 ? b : a;
      const n = a[0] + b[0];
      return [n, a[1] + b[1], a[2] + b[2] + ((a[1] / a[0] - b[1] / b[0]) ** 2 * a[0] * b[0]) / n];
    },
    result: ([n, , squares]) => finish(n, squares),
    reversible: exactSpread(finish),
  };
}

const sampleVariance = spread((n, squares) => (n < 2 ? null : squares / (n - 1)));
const sampleDeviation = spread((n, squares) => (n < 2 ? null : Math.sqrt(squares / (n - 1))));

type Moments = readonly [count: number, x: number, y: number, xx: number, yy: number, xy: number];

function plus(a: Moments, b: Moments, sign: number): Moments {
  return a.map((total, index) => total + sign * b[index]!) as unknown as Moments;
}

const withPair = (sign: number) => (state: Moments, x: number | null, y: number | null) =>
  x === null || y === null ? state : plus(state, [1, x, y, x * x, y * y, x * y], sign);

const correlation: Aggregator<Moments> = {
  stateType: totalsType("X_SUM", "Y_SUM", "X_SQUARED_SUM", "Y_SQUARED_SUM", "XY_SUM"),
  initial: [0, 0, 0, 0, 0, 0],
  add: withPair(1),
  undo: withPair(-1),
  merge: (a, b) => plus(a, b, 1),
  reversible: exactCorrelation,
  result([n, x, y, xx, yy, xy]) {
    const divisor = Math.sqrt((n * xx - x * x) * (n * yy - y * y));
    return divisor > 0 ? (n * xy - x * y) / divisor : null;
  },
};

export const numericFunctions = [
  aggregate(
    "COUNT",
    "The number of rows, or of values that are not NULL.",
    bound("[value ANY]", "BIGINT", () => count),
  ),
  aggregate("MAX", "The greatest value.", extreme(1)),
  aggregate("MIN", "The least value.", extreme(-1)),
  aggregate(
    "AVG",
    "The mean.",
    bound("value DOUBLE", "DOUBLE", (site) => orElse(mean, 0, site, DEPARTURES.emptyAverage)),
  ),
  aggregate(
    "STDDEV_SAMPLE",
    "The sample standard deviation.",
    bound("value DOUBLE", "DOUBLE", (site) => orElse(sampleDeviation, 0, site, DEPARTURES.emptyDeviation)),
  ),
  aggregate(
    "STDDEV_SAMP",
    "The sample standard deviation in pull queries. In push and persistent queries, as in ksqlDB, the sample variance.",
    bound("value DOUBLE", "DOUBLE", (site) =>
      orElse(site.environment.isStandard ? sampleDeviation : sampleVariance, 0, site, DEPARTURES.variance),
    ),
  ),
  aggregate(
    "CORRELATION",
    "Pearson's correlation coefficient.",
    bound("x DOUBLE, y DOUBLE", "DOUBLE", (site) => orElse(correlation, NaN, site, DEPARTURES.emptyCorrelation)),
  ),
];
