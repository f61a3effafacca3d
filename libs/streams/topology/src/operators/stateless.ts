import { synchronous } from "../errors";
import type { Operator } from "../graph/step";

export type KeyValueFunction<R = unknown> = (key: unknown, value: unknown) => R;
export type ValueFunction<R = unknown> = (value: unknown, key: unknown) => R;
export type Pair = readonly [key: unknown, value: unknown];
/** Takes the left value, the right value and the key. */
export type Joiner = (value: unknown, other: unknown, key: unknown) => unknown;

export const passThrough: Operator = (step) => step.forward;

export function filter(predicate: KeyValueFunction, keeps: boolean): Operator {
  return ({ forward }) =>
    (key, value, timestampMs, headers) => {
      if (Boolean(synchronous(predicate(key, value))) === keeps) forward(key, value, timestampMs, headers);
    };
}

export function map(mapper: KeyValueFunction<Pair>): Operator {
  return ({ forward }) =>
    (key, value, timestampMs, headers) => {
      const pair = checkedPair(mapper(key, value));
      forward(pair[0], pair[1], timestampMs, headers);
    };
}

export function selectKey(selector: KeyValueFunction): Operator {
  return ({ forward }) =>
    (key, value, timestampMs, headers) =>
      forward(synchronous(selector(key, value)), value, timestampMs, headers);
}

export function mapValues(mapper: ValueFunction): Operator {
  return ({ forward }) =>
    (key, value, timestampMs, headers) =>
      forward(key, synchronous(mapper(value, key)), timestampMs, headers);
}

export function flatMap(mapper: KeyValueFunction<Iterable<Pair>>): Operator {
  return ({ forward }) =>
    (key, value, timestampMs, headers) => {
      for (const pair of synchronous(mapper(key, value))) forward(checkedPair(pair)[0], pair[1], timestampMs, headers);
    };
}

export function flatMapValues(mapper: ValueFunction<Iterable<unknown>>): Operator {
  return ({ forward }) =>
    (key, value, timestampMs, headers) => {
      for (const each of synchronous(mapper(value, key))) forward(key, synchronous(each), timestampMs, headers);
    };
}

export function peek(action: KeyValueFunction): Operator {
  return ({ forward }) =>
    (key, value, timestampMs, headers) => {
      synchronous(action(key, value));
      forward(key, value, timestampMs, headers);
    };
}

export interface Branch {
  readonly child: string;
  readonly predicate: KeyValueFunction;
}

/** Sends each record to the first branch that accepts it. */
export function split(branches: readonly Branch[]): Operator {
  return ({ children }) => {
    const routes = branches.map(({ child, predicate }) => ({ predicate, forward: children.get(child)! }));
    return (key, value, timestampMs, headers) => {
      for (const { predicate, forward } of routes) {
        if (synchronous(predicate(key, value))) return forward(key, value, timestampMs, headers);
      }
    };
  };
}

/** Drops records without a key before a repartition topic, unless a later join accepts them. */
export function dropNullKeys(keepsNullKeys: () => boolean): Operator {
  return ({ forward, task, label }) =>
    keepsNullKeys()
      ? forward
      : (key, value, timestampMs, headers) => {
          if (key === null) task.dropNull(label, "key");
          else forward(key, value, timestampMs, headers);
        };
}

export function checkedPair(pair: Pair): Pair {
  if (Array.isArray(pair)) return pair;
  synchronous(pair);
  throw new TypeError("its function must return an array of a key and a value");
}
