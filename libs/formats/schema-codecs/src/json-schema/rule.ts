import type { Draft } from "@moldau/json-schema";
import type { Json, JsonObject } from "@moldau/schema-language";
import type { Budget } from "../limits";

export interface Failure {
  /** A JSON pointer into the value. */
  readonly path: string;
  readonly message: string;
}

/** The names or indexes that a subschema has looked at. Collected only for `unevaluatedProperties` and `unevaluatedItems`. */
export type Evaluated = Set<string | number> | undefined;

export type Check<T = unknown> = (value: T, evaluated: Evaluated) => Failure | undefined;

/** The validation in progress. */
export interface Run {
  readonly budget: Budget;
  apply(schema: Json, value: unknown, evaluated?: Evaluated): Failure | undefined;
  matches(pattern: string, text: string): boolean;
}

export interface Subschema {
  readonly json: JsonObject;
  readonly draft: Draft;
  /** The value of a keyword, if the draft has that keyword. Throws if the value is malformed. */
  get<T extends Json = Json>(keyword: string): T | undefined;
}

/** Turns a group of keywords into checks. */
export type Rule<T = unknown> = (schema: Subschema, run: Run) => Iterable<Check<T>>;

export function failure(message: string): Failure {
  return { path: "", message };
}

export function inside(step: string | number, { path, message }: Failure): Failure {
  return { path: `/${String(step).slice(0, 200)}${path}`, message };
}
