// The functions of arrays and maps, including those that take a lambda. A `strict` variant (overload) returns NULL for a
// NULL argument, a `nullable` one receives NULLs, and a `bound` one is created for each call in a statement.

import { addInt64, type DataType, type Int64, Types, type Value, ValueError } from "@moldau/rows";
import {
  compareValues,
  type Dictionary,
  distinct,
  identityOf,
  type List,
  mapOf,
  valuesEqual,
} from "../../values/compare";
import { converterOf } from "../../values/convert";
import { checkElements, joinBounded } from "../../values/limits";
import { type CallSite, nullable, scalarsOf, strict } from "../definition";

const ofArrays = scalarsOf("ARRAY");
const ofMaps = scalarsOf("MAP");
const withLambda = scalarsOf("LAMBDA");

type Lambda = (...args: Value[]) => Value;
type MapType = Extract<DataType, { kind: "MAP" }>;

function extreme(sign: number) {
  return strict("array ARRAY<ORDERED>", "ORDERED", (list: List) =>
    list.reduce<Value>(
      (best, value) => (value !== null && (best === null || sign * compareValues(value, best) > 0) ? value : best),
      null,
    ),
  );
}

function sort(list: List, direction = "ASC"): Value {
  const order = /^(?:(ASC)|DESC)(?:ENDING)?$/i.exec(direction);
  if (order === null) return null;
  const sign = order[1] ? 1 : -1;
  return list.toSorted((a, b) =>
    a === null || b === null ? Number(a === null) - Number(b === null) : sign * compareValues(a, b),
  );
}

/** The distinct elements of `a` that are, or are not, in `b`. */
function byMembership(isMember: boolean) {
  return strict("a ARRAY<T>, b ARRAY<T>", "ARRAY<T>", (a: List, b: List) => {
    const members = new Set(b.map(identityOf));
    return distinct(a).filter((value) => members.has(identityOf(value)) === isMember);
  });
}

function concat(a: List, b: List): List {
  checkElements(a.length + b.length);
  return [...a, ...b];
}

function bindJoin({ types: [type] }: CallSite) {
  const toText = type?.kind === "ARRAY" && converterOf(type.element, Types.STRING);
  if (!toText) throw new ValueError("BYTES cannot be joined; convert them with FROM_BYTES");
  return (list: List | null, delimiter: string | null = ",") =>
    list &&
    joinBounded(
      list.map((value) => String(toText(value))),
      delimiter ?? "",
    );
}

function series(start: Int64, end: Int64, step = end >= start ? 1 : -1): List {
  if (step === 0 || (step > 0 ? end < start : end > start)) {
    throw new ValueError(`a step of ${step} does not lead from ${start} to ${end}`);
  }
  const length = Number((BigInt(end) - BigInt(start)) / BigInt(step)) + 1;
  checkElements(length);
  return Array.from({ length }, (_, index) => addInt64(start, index * step));
}

function slice(list: List, from: number | null, to: number | null): Value {
  const [start, end] = [from ?? 1, to ?? list.length];
  return start < 1 || end > list.length || start > end + 1 ? null : list.slice(start - 1, end);
}

export const collectionFunctions = [
  ofArrays(
    "ARRAY_LENGTH",
    "The number of elements.",
    strict("array ARRAY<T>", "INT", (list: List) => list.length),
  ),
  ofArrays(
    "ARRAY_CONTAINS",
    "Whether the array has an element that equals the value.",
    nullable("array ARRAY<T>, value T", "BOOLEAN", (list: List | null, value: Value) =>
      Boolean(list?.some((element) => valuesEqual(element, value))),
    ),
  ),
  ofArrays("ARRAY_MAX", "The greatest element that is not NULL.", extreme(1)),
  ofArrays("ARRAY_MIN", "The least element that is not NULL.", extreme(-1)),
  ofArrays(
    "ARRAY_SORT",
    "Sorts in the direction ASC (the default) or DESC, with NULL last.",
    strict("array ARRAY<ORDERED>, [direction STRING]", "ARRAY<ORDERED>", sort),
  ),
  ofArrays("ARRAY_DISTINCT", "The distinct elements, in their order.", strict("array ARRAY<T>", "ARRAY<T>", distinct)),
  ofArrays("ARRAY_EXCEPT", "The distinct elements of the first array that are not in the second.", byMembership(false)),
  ofArrays("ARRAY_INTERSECT", "The distinct elements that are in both arrays.", byMembership(true)),
  ofArrays(
    "ARRAY_UNION",
    "The distinct elements that are in either array.",
    strict("a ARRAY<T>, b ARRAY<T>", "ARRAY<T>", (a: List, b: List) => distinct(concat(a, b))),
  ),
  ofArrays(
    "ARRAY_CONCAT",
    "The elements of both arrays. An array that is NULL is skipped.",
    nullable("a ARRAY<T>, b ARRAY<T>", "ARRAY<T>", (a: List | null, b: List | null) =>
      a && b ? concat(a, b) : (a ?? b),
    ),
  ),
  ofArrays(
    "ARRAY_REMOVE",
    "The array without the elements that equal the value.",
    nullable(
      "array ARRAY<T>, value T",
      "ARRAY<T>",
      (list: List | null, value: Value) => list && list.filter((element) => !valuesEqual(element, value)),
    ),
  ),
  ofArrays("ARRAY_JOIN", "Joins the elements with a delimiter, by default a comma.", {
    parameters: "array ARRAY<ORDERED>, [delimiter STRING]",
    returns: "STRING",
    acceptsNull: true,
    bind: bindJoin,
  }),
  ofArrays(
    "SLICE",
    "The elements between two positions, counted from 1 and inclusive. NULL if they are not in the array.",
    nullable(
      "array ARRAY<T>, from INT, to INT",
      "ARRAY<T>",
      (list: List | null, from: number | null, to: number | null) => list && slice(list, from, to),
    ),
  ),
  ofArrays(
    "GENERATE_SERIES",
    "The numbers from start to end, inclusive.",
    strict("start INT, end INT, [step INT]", "ARRAY<INT>", series),
    strict("start BIGINT, end BIGINT, [step INT]", "ARRAY<BIGINT>", series),
  ),
  ofMaps(
    "AS_MAP",
    "A map that pairs each key with the value at the same position.",
    strict("keys ARRAY<K>, values ARRAY<V>", "MAP<K, V>", (keys: List, values: List) =>
      mapOf(keys.slice(0, values.length).map((key, index) => [key, values[index]!])),
    ),
  ),
  ofMaps(
    "MAP_KEYS",
    "The keys.",
    strict("map MAP<K, V>", "ARRAY<K>", (map: Dictionary) => [...map.keys()]),
  ),
  ofMaps(
    "MAP_VALUES",
    "The values.",
    strict("map MAP<K, V>", "ARRAY<V>", (map: Dictionary) => [...map.values()]),
  ),
  ofMaps(
    "MAP_UNION",
    "The entries of both maps; the second wins for a key in both. A map that is NULL is skipped.",
    nullable("a MAP<K, V>, b MAP<K, V>", "MAP<K, V>", (a: Dictionary | null, b: Dictionary | null) =>
      a && b ? mapOf(concat([...a], [...b]) as [Value, Value][]) : (a ?? b),
    ),
  ),
  ofMaps("ENTRIES", "The entries as structs with the fields K and V, optionally sorted by key.", {
    ...strict(
      "map MAP<ORDERED, V>, sorted BOOLEAN",
      "ARRAY<STRUCT<K ORDERED, V V>>",
      (map: Dictionary, sorted: boolean) =>
        sorted ? (sort([...map.keys()]) as List).map((key) => [key, map.get(key)!]) : [...map],
    ),
    resultType([type]) {
      const { key, value } = type as MapType;
      return Types.array(
        Types.struct([
          { name: "K", type: key },
          { name: "V", type: value },
        ]),
      );
    },
  }),
  withLambda(
    "TRANSFORM",
    "Applies a lambda to each element of an array, or two lambdas to each entry of a map.",
    strict("array ARRAY<T>, element (T) => R", "ARRAY<R>", (list: List, map: Lambda) =>
      list.map((value) => map(value)),
    ),
    strict(
      "map MAP<K, V>, key (K, V) => R, value (K, V) => S",
      "MAP<R, S>",
      (map: Dictionary, key: Lambda, value: Lambda) => {
        const result = mapOf([...map].map(([k, v]) => [key(k, v), value(k, v)]));
        if (result.size < map.size) throw new ValueError("the lambda returned the same key for two entries");
        return result;
      },
    ),
  ),
  withLambda(
    "FILTER",
    "The elements or entries for which a lambda is true.",
    strict("array ARRAY<T>, condition (T) => BOOLEAN", "ARRAY<T>", (list: List, test: Lambda) =>
      list.filter((value) => test(value)),
    ),
    strict(
      "map MAP<K, V>, condition (K, V) => BOOLEAN",
      "MAP<K, V>",
      (map: Dictionary, test: Lambda) => new Map([...map].filter(([key, value]) => test(key, value))),
    ),
  ),
  withLambda(
    "REDUCE",
    "Combines the elements or entries with a lambda, starting from a state. NULL if that state is NULL.",
    nullable("array ARRAY<T>, state S, step (S, T) => S", "S", (list: List | null, start: Value, step: Lambda) =>
      start === null ? null : (list ?? []).reduce<Value>((state, value) => step(state, value), start),
    ),
    nullable("map MAP<K, V>, state S, step (S, K, V) => S", "S", (map: Dictionary | null, start: Value, step: Lambda) =>
      start === null ? null : [...(map ?? [])].reduce<Value>((state, [key, value]) => step(state, key, value), start),
    ),
  ),
];
