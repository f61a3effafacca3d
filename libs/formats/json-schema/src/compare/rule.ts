import type { Budget, Incompatibility, Sides } from "@moldau/schema-language";
import type { Patterns } from "../patterns";
import type { Shape } from "../shape";

/** Paths are relative to the pair that is compared: "" or "/properties/id". */
export type Found = readonly Incompatibility[];

export interface Context {
  readonly sides: Sides;
  readonly budget: Budget;
  readonly patterns: Patterns;
  compare(reader: Shape, writer: Shape): Found;
}

/** Finds what `writer` allows and `reader` does not. */
export type Rule = (reader: Shape, writer: Shape, context: Context) => Found;

export const allRules =
  (...rules: Rule[]): Rule =>
  (reader, writer, context) =>
    rules.flatMap((rule) => rule(reader, writer, context));

export function finding(kind: string, path: string, message: string): Found {
  return [{ kind, path, message }];
}

export function below(outer: string, found: Found): Found {
  return found.map(({ kind, path, message }) => ({ kind, path: outer + path, message }));
}

export function differs(sides: Sides, reader = "absent", writer = "absent"): string {
  return `is ${reader} in ${sides.reader} and ${writer} in ${sides.writer}`;
}

/** maxLength is MAX_LENGTH in the names of differences. */
export function upperCase(keyword: string): string {
  return keyword.replace(/[A-Z]/g, "_$&").toUpperCase();
}
