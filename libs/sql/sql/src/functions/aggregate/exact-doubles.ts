// Aggregates of doubles from which rows are subtracted again. In floating point, 1e20 + 1 - 1e20 is 0, and a NaN stays for good. These
// totals have no rounding error, so a result depends only on the rows that are present.
import { type Int64, Types, type Value } from "@moldau/rows";
import type { Aggregator } from "../definition";

/** `digits` × 2^`exponent`, as every finite double is. */
type Binary = readonly [digits: bigint, exponent: number];

const bits = new DataView(new ArrayBuffer(8));

/**
 * Decodes an IEEE 754 double: 11 bits of biased exponent, and 52 bits of fraction with an implicit leading 1 unless it is
 * subnormal.
 */
function binaryOf(value: number): Binary {
  if (Number.isSafeInteger(value)) return [BigInt(value), 0];
  bits.setFloat64(0, Math.abs(value));
  const biased = bits.getUint16(0) >> 4;
  const digits = BigInt.asUintN(52, bits.getBigUint64(0)) | (biased === 0 ? 0n : 1n << 52n);
  return [value < 0 ? -digits : digits, Math.max(biased, 1) - 1075];
}

function plus([a, x]: Binary, [b, y]: Binary): Binary {
  const exponent = Math.min(x, y);
  const digits = (a << BigInt(x - exponent)) + (b << BigInt(y - exponent));
  return [digits, digits === 0n ? 0 : exponent];
}

const times = ([a, x]: Binary, [b, y]: Binary): Binary => [a * b, x + y];

/** The nearest double. */
function numberOf([digits, exponent]: Binary): number {
  if (digits < 0n) return -numberOf([-digits, exponent]);
  const excess = Math.max(0, 4 * digits.toString(16).length - 64);
  // The lowest bit stands for all that are cut, so that a value just above a tie rounds up.
  const kept = (digits >> BigInt(excess)) | (BigInt.asUintN(excess, digits) === 0n ? 0n : 1n);
  // The power of two is applied in two halves, because it may be outside the range of a double although the result is not.
  const half = (exponent + excess) >> 1;
  return Number(kept) * 2 ** half * 2 ** (exponent + excess - half);
}

/**
 * The number of rows, how many of them are +Infinity and −Infinity, and the exact sums of the finite ones. A NaN counts as
 * both infinities.
 */
type Totals = readonly [count: number, aboveAll: number, belowAll: number, sums: readonly (readonly Int64[])[]];

const TOTALS_TYPE = Types.struct([
  ...["COUNT", "ABOVE_ALL", "BELOW_ALL"].map((name) => ({ name, type: Types.BIGINT })),
  { name: "SUMS", type: Types.array(Types.array(Types.BIGINT)) },
]);

const ZERO: Binary = [0n, 0];

/** `finish` receives the sum of each term over the finite values, and the sum of the other values. */
function totalling(
  termsOf: (x: Binary, y: Binary) => Binary[],
  finish: (count: number, sums: readonly Binary[], infinite: number) => Value,
): Aggregator<Totals> {
  const zeros = termsOf(ZERO, ZERO);
  const merge = ([count, above, below, sums]: Totals, other: Totals): Totals => {
    const [otherCount, otherAbove, otherBelow, otherSums] = other;
    const mergedSums = sums.map((sum, index) => plus(sum as Binary, otherSums[index] as Binary));
    return [count + otherCount, above + otherAbove, below + otherBelow, mergedSums];
  };
  const step =
    (sign: number) =>
    (state: Totals, x: number | null, y: number | null = 0): Totals => {
      if (x === null || y === null) return state;
      if (!Number.isFinite(x) || !Number.isFinite(y))
        return merge(state, [sign, x === -Infinity ? 0 : sign, x === Infinity ? 0 : sign, zeros]);
      return merge(state, [sign, 0, 0, termsOf(binaryOf(x), binaryOf(y)).map((term) => times(term, binaryOf(sign)))]);
    };
  return {
    stateType: TOTALS_TYPE,
    initial: [0, 0, 0, zeros],
    add: step(1),
    undo: step(-1),
    merge,
    result: ([count, above, below, sums]) =>
      finish(count, sums as readonly Binary[], (above > 0 ? Infinity : 0) - (below > 0 ? Infinity : 0)),
  };
}

/** n·Σxy − Σx·Σy */
function comoment(count: number, [x, y, xy]: readonly (Binary | undefined)[]): number {
  return numberOf(plus(times(binaryOf(count), xy!), times(times(x!, y!), binaryOf(-1))));
}

export function exactSum(finish: (count: number, sum: number) => Value): Aggregator {
  return totalling(
    (x) => [x],
    (count, [sum], infinite) => finish(count, numberOf(sum!) + infinite),
  );
}

/** `squares` is the sum of squared deviations from the mean. */
export function exactSpread(finish: (count: number, squares: number) => Value): Aggregator {
  return totalling(
    (x) => [x, times(x, x)],
    (count, [x, xx], infinite) => finish(count, infinite === 0 ? comoment(count, [x, x, xx]) / count : NaN),
  );
}

export const exactCorrelation: Aggregator = totalling(
  (x, y) => [x, y, times(x, x), times(y, y), times(x, y)],
  (count, [x, y, xx, yy, xy], infinite) => {
    if (infinite !== 0) return NaN;
    const divisor = Math.sqrt(comoment(count, [x, x, xx]) * comoment(count, [y, y, yy]));
    return divisor > 0 ? comoment(count, [x, y, xy]) / divisor : null;
  },
);
