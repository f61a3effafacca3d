// A "k minimum values" sketch (Bar-Yossef et al., 2002): the state is the k smallest hashes, in ascending order.
// Unlike ksqlDB's HyperLogLog, it is exact for small groups, and their state is small.
import { Types, type Value } from "@moldau/rows";
import { canonicalText } from "../../values/compare";
import { aggregate, type Aggregator, bound } from "../definition";
import { DEPARTURES } from "../departures";

/** The standard error is 1 / √(k − 2). */
const K = 2048;
const HASH_RANGE = 2 ** 53;

/** Two 32-bit lanes with the finalizer of MurmurHash3. Stored states depend on it, so it must never change. */
function hashOf(text: string): number {
  let [high, low] = [0x9e3779b9, 0x7f4a7c15];
  for (let i = 0; i < text.length; i++) {
    high = mix(high ^ text.charCodeAt(i));
    low = mix(low + high);
  }
  return (mix(high ^ low) >>> 11) * 2 ** 32 + (low >>> 0);
}

function mix(value: number): number {
  const first = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2ae35);
  return second ^ (second >>> 16);
}

export const sketch: Aggregator<readonly number[]> = {
  stateType: Types.array(Types.BIGINT),
  initial: [],
  add(hashes, value: Value) {
    if (value === null) return hashes;
    const hash = hashOf(canonicalText(value));
    let [low, high] = [0, hashes.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (hashes[middle]! < hash) low = middle + 1;
      else high = middle;
    }
    return low >= K || hashes[low] === hash ? hashes : hashes.toSpliced(low, 0, hash).slice(0, K);
  },
  merge: (a, b) => [...new Set([...a, ...b])].sort((x, y) => x - y).slice(0, K),
  result: (hashes) => (hashes.length < K ? hashes.length : Math.round(((K - 1) * HASH_RANGE) / hashes[K - 1]!)),
};

export const countDistinct = aggregate(
  "COUNT_DISTINCT",
  "The number of distinct values. From 2,048 values on, push and persistent queries estimate it with a standard error of about 2%. `COUNT(DISTINCT value)` is always exact.",
  bound("value ANY", "BIGINT", ({ environment }) => {
    if (!environment.isStandard) environment.warn?.(DEPARTURES.estimatedCount);
    return sketch;
  }),
);
