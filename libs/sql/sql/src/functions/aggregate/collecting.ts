// Aggregates whose state is a collection.
import { type DataType, Types, type Value, ValueError } from "@moldau/rows";
import { compareValues, type Dictionary, distinct, type List, valuesEqual } from "../../values/compare";
import { checkElements, ELEMENTS_MAX } from "../../values/limits";
import { aggregate, type Aggregator, bound, type CallSite } from "../definition";

/** ksqlDB's default for COLLECT_LIST and COLLECT_SET, and its limit for HISTOGRAM. */
const DEFAULT_LIMIT = 1000;

export function checkedCount(count: unknown, what: string): number {
  if (typeof count === "number" && Number.isInteger(count) && count >= 1 && count <= ELEMENTS_MAX) return count;
  throw new ValueError(`${what} must be between 1 and ${ELEMENTS_MAX}`);
}

function limitOf({ environment }: CallSite, name: string): number {
  const property = `ksql.functions.${name}.limit`;
  return checkedCount(Number(environment.properties?.get(property) ?? DEFAULT_LIMIT), property);
}

function collectList(site: CallSite): Aggregator<List> {
  const limit = limitOf(site, "collect_list");
  return {
    stateType: site.resultType,
    initial: [],
    add: (list, value: Value) => (list.length < limit ? [...list, value] : list),
    undo(list, value: Value) {
      const index = list.findLastIndex((element) => valuesEqual(element, value));
      return index < 0 ? list : list.toSpliced(index, 1);
    },
    merge: (a, b) => [...a, ...b].slice(0, limit),
    result: (list) => list,
  };
}

function collectSet(site: CallSite): Aggregator<List> {
  const limit = limitOf(site, "collect_set");
  return {
    stateType: site.resultType,
    initial: [],
    add: (list, value: Value) =>
      list.length >= limit || list.some((element) => valuesEqual(element, value)) ? list : [...list, value],
    merge: (a, b) => distinct([...a, ...b]).slice(0, limit),
    result: (list) => list,
  };
}

function withCounts(counts: Dictionary, changes: Iterable<readonly [Value, Value]>): Dictionary {
  const result = new Map(counts);
  for (const [key, change] of changes) {
    const count = ((result.get(key) ?? 0) as number) + (change as number);
    if (count <= 0) result.delete(key);
    else if (result.has(key) || result.size < DEFAULT_LIMIT) result.set(key, count);
  }
  return result;
}

const histogram: Aggregator<Dictionary> = {
  stateType: Types.map(Types.STRING, Types.BIGINT),
  initial: new Map(),
  add: (counts, key: Value) => (key === null ? counts : withCounts(counts, [[key, 1]])),
  undo: (counts, key: Value) => withCounts(counts, [[key, -1]]),
  merge: withCounts,
  result: (counts) => counts,
};

/** With other columns, an element is a struct whose first field is the value. */
function topK({ resultType, constants, types }: CallSite, isDistinct: boolean): Aggregator<List> {
  const k = checkedCount(constants.at(-1), "k");
  const hasColumns = types.length > 2;
  const keyOf = (element: Value) => (hasColumns ? (element as List)[0]! : element);
  const insert = (list: List, element: Value) => {
    const key = keyOf(element);
    if (key === null) return list;
    const index = list.findLastIndex((other) => compareValues(keyOf(other), key) >= 0) + 1;
    if (index >= k || (isDistinct && index > 0 && valuesEqual(list[index - 1]!, element))) return list;
    return list.toSpliced(index, 0, element).slice(0, k);
  };
  return {
    stateType: resultType,
    initial: [],
    add: (list, ...args: Value[]) => insert(list, hasColumns ? args.slice(0, -1) : args[0]!),
    merge: (a, b) => b.reduce<List>(insert, a),
    result: (list) => list,
  };
}

function topKType(types: readonly DataType[]): DataType {
  const fields = types
    .slice(0, -1)
    .map((type, index) => ({ name: index === 0 ? "sort_col" : `col${index - 1}`, type }));
  return Types.array(fields.length === 1 ? types[0]! : Types.struct(fields));
}

type Tally = readonly (readonly [value: Value, count: number])[];

function tallied(tally: Tally, [value, change]: Tally[number]): Tally {
  const index = tally.findIndex(([other]) => valuesEqual(other, value));
  checkElements(tally.length);
  if (index < 0) return change > 0 ? [...tally, [value, change]] : tally;
  const count = tally[index]![1] + change;
  return count > 0 ? tally.with(index, [value, count]) : tally.toSpliced(index, 1);
}

function attr({ resultType }: CallSite): Aggregator<Tally> {
  return {
    stateType: Types.array(
      Types.struct([
        { name: "VALUE", type: resultType },
        { name: "COUNT", type: Types.BIGINT },
      ]),
    ),
    initial: [],
    add: (tally, value: Value) => tallied(tally, [value, 1]),
    undo: (tally, value: Value) => tallied(tally, [value, -1]),
    merge: (a, b) => b.reduce(tallied, a),
    result: (tally) => (tally.length === 1 ? tally[0]![0] : null),
  };
}

export const collectingFunctions = [
  aggregate(
    "COLLECT_LIST",
    "The values, up to `ksql.functions.collect_list.limit` (by default 1,000).",
    bound("value T", "ARRAY<T>", collectList),
  ),
  aggregate(
    "COLLECT_SET",
    "The distinct values, up to `ksql.functions.collect_set.limit` (by default 1,000).",
    bound("value T", "ARRAY<T>", collectSet),
  ),
  aggregate(
    "HISTOGRAM",
    "The number of occurrences of each string, for up to 1,000 strings.",
    bound("value STRING", "MAP<STRING, BIGINT>", () => histogram),
  ),
  aggregate("TOPK", "The k greatest values. With other columns, structs of `sort_col`, `col0`, `col1` and so on.", {
    ...bound("value ORDERED, others ANY..., k CONST INT", "ARRAY<ORDERED>", (site) => topK(site, false)),
    resultType: topKType,
  }),
  aggregate(
    "TOPKDISTINCT",
    "The k greatest distinct values.",
    bound("value ORDERED, k CONST INT", "ARRAY<ORDERED>", (site) => topK(site, true)),
  ),
  aggregate("ATTR", "The value if all rows have the same one, otherwise NULL.", bound("value T", "T", attr)),
];
