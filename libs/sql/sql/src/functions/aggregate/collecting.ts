// Aggregates whose state is a collection.
import { type DataType, Types, type Value, ValueError } from "@moldau/rows";
import { compareValues, type Dictionary, distinct, type List, valuesEqual } from "../../values/compare";
import { checkElements, ELEMENTS_MAX } from "../../values/limits";
import { aggregate, type Aggregator, bound, type CallSite, type Environment } from "../definition";

export function checkedCount(count: unknown, what: string): number {
  if (typeof count === "number" && Number.isInteger(count) && count >= 1 && count <= ELEMENTS_MAX) return count;
  throw new ValueError(`${what} must be between 1 and ${ELEMENTS_MAX}`);
}

/** The most elements of a collection, and how to report that it leaves out a value. */
export interface Limit {
  readonly count: number;
  onCut(): void;
}

/** The state of a push or persistent query is rewritten for each record, so it is bounded even if no property is set. */
export function limitOf({ properties, isStandard, report }: Environment, name: string): Limit {
  const property = `ksql.functions.${name.toLowerCase()}.limit`;
  const given = properties?.get(property);
  const defaultCount = isStandard ? Infinity : ELEMENTS_MAX;
  const count = given === undefined ? defaultCount : checkedCount(Number(given), property);
  const cause = given === undefined ? "the limit of push and persistent queries" : `the value of ${property}`;
  return {
    count,
    onCut: () =>
      report?.(`${name} has left out a value, because it has ${count} elements, ${cause}.`, {
        kind: "cut",
        isInexact: given === undefined,
      }),
  };
}

function cut(list: List, limit: Limit): List {
  if (list.length <= limit.count) return list;
  limit.onCut();
  return list.slice(0, limit.count);
}

function collectList(site: CallSite): Aggregator<List> {
  const limit = limitOf(site.environment, "COLLECT_LIST");
  return {
    stateType: site.resultType,
    initial: [],
    add: (list, value: Value) => cut([...list, value], limit),
    undo(list, value: Value) {
      const index = list.findLastIndex((element) => valuesEqual(element, value));
      return index < 0 ? list : list.toSpliced(index, 1);
    },
    merge: (a, b) => cut([...a, ...b], limit),
    result: (list) => list,
  };
}

function collectSet(site: CallSite): Aggregator<List> {
  const limit = limitOf(site.environment, "COLLECT_SET");
  return {
    stateType: site.resultType,
    initial: [],
    add: (list, value: Value) =>
      list.some((element) => valuesEqual(element, value)) ? list : cut([...list, value], limit),
    merge: (a, b) => cut(distinct([...a, ...b]), limit),
    result: (list) => list,
  };
}

function histogram({ environment }: CallSite): Aggregator<Dictionary> {
  const limit = limitOf(environment, "HISTOGRAM");
  const withCounts = (counts: Dictionary, changes: Iterable<readonly [Value, Value]>): Dictionary => {
    const result = new Map(counts);
    for (const [key, change] of changes) {
      const count = ((result.get(key) ?? 0) as number) + (change as number);
      if (count <= 0) result.delete(key);
      else if (result.has(key) || result.size < limit.count) result.set(key, count);
      else limit.onCut();
    }
    return result;
  };
  return {
    stateType: Types.map(Types.STRING, Types.BIGINT),
    initial: new Map(),
    add: (counts, key: Value) => (key === null ? counts : withCounts(counts, [[key, 1]])),
    undo: (counts, key: Value) => withCounts(counts, [[key, -1]]),
    merge: withCounts,
    result: (counts) => counts,
  };
}

/**
 * Keeps the k greatest values in descending order. If the call has further columns, an element is a struct that begins with
 * the value.
 */
function topK({ resultType, constants, types }: CallSite, isDistinct: boolean): Aggregator<List> {
  const k = checkedCount(constants.at(-1), "k");
  const hasColumns = types.length > 2;
  const keyOf = (element: Value) => (hasColumns ? (element as List)[0]! : element);
  const insert = (list: List, element: Value) => {
    const key = keyOf(element);
    if (key === null) return list;
    const index = list.findLastIndex((other) => compareValues(keyOf(other), key) >= 0) + 1;
    if (index >= k) return list;
    const isDuplicate = isDistinct && index > 0 && valuesEqual(list[index - 1]!, element);
    if (isDuplicate) return list;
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
  if (index < 0 && change > 0) checkElements(tally.length + 1);
  if (index < 0) return change > 0 ? [...tally, [value, change]] : tally;
  const count = tally[index]![1] + change;
  return count > 0 ? tally.with(index, [value, count]) : tally.toSpliced(index, 1);
}

/** Keeps each distinct value with the number of its rows. */
function tallying(type: DataType, result: (tally: Tally) => Value): Aggregator<Tally> {
  return {
    stateType: Types.array(
      Types.struct([
        { name: "VALUE", type },
        { name: "COUNT", type: Types.BIGINT },
      ]),
    ),
    initial: [],
    add: (tally, value: Value) => tallied(tally, [value, 1]),
    undo: (tally, value: Value) => tallied(tally, [value, -1]),
    merge: (a, b) => b.reduce(tallied, a),
    result,
  };
}

function attr({ resultType }: CallSite): Aggregator<Tally> {
  return tallying(resultType, (tally) => (tally.length === 1 ? tally[0]![0] : null));
}

/**
 * Implements `f(DISTINCT value, …)`: the state holds the distinct values, and `inner` aggregates them for each result.
 * `constants` are the other arguments.
 */
export function overDistinct(inner: Aggregator, type: DataType, constants: List): Aggregator {
  const add = (state: Value, [value]: Tally[number]) => inner.add(state, ...([value, ...constants] as never[]));
  return tallying(type, (tally) => inner.result(tally.reduce(add, inner.initial)));
}

export const collectingFunctions = [
  aggregate(
    "COLLECT_LIST",
    "The values, up to `ksql.functions.collect_list.limit` if that is set.",
    bound("value T", "ARRAY<T>", collectList),
  ),
  aggregate(
    "COLLECT_SET",
    "The distinct values, up to `ksql.functions.collect_set.limit` if that is set.",
    bound("value T", "ARRAY<T>", collectSet),
  ),
  aggregate(
    "HISTOGRAM",
    "The number of occurrences of each string.",
    bound("value STRING", "MAP<STRING, BIGINT>", histogram),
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
