// Compares the responses of a server with those that a case expects.
import { isArray, isObject, type Json, JsonNumber, type JsonObject, printJson } from "@moldau/schema-language";
import { compareJson, Difference } from "../compare";

const PREFIX = "|starts_with";
const SHOWN_LENGTH_MAX = 600;

/** Whether `actual` has the expected fields; it may have more. A name with `|starts_with` expects a prefix. */
export function hasFields(expected: Json, actual: Json | undefined): boolean {
  if (!isObject(expected) || !isObject(actual)) return actual !== undefined && isEqual(expected, actual);
  return [...expected].every(([name, value]) => {
    if (!name.endsWith(PREFIX)) return hasFields(value, actual.get(name));
    const text = actual.get(name.slice(0, -PREFIX.length));
    return typeof text === "string" && text.startsWith(value as string);
  });
}

/** Numbers are compared by value. */
export function isEqual(expected: Json, actual: Json): boolean {
  if (expected instanceof JsonNumber && actual instanceof JsonNumber)
    return compareJson(expected, actual) === undefined;
  if (isArray(expected) && isArray(actual)) {
    return expected.length === actual.length && expected.every((each, index) => isEqual(each, actual[index]!));
  }
  if (!isObject(expected) || !isObject(actual)) return expected === actual;
  return (
    expected.size === actual.size &&
    [...expected].every(([name, each]) => actual.has(name) && isEqual(each, actual.get(name)!))
  );
}

/** The rows of a pull query without ORDER BY may arrive in any order. @throws Difference */
export function checkResult(expected: readonly Json[], actual: readonly Json[], isOrdered: boolean): void {
  const isRow = (item: Json) => (item as JsonObject).has("row");
  const unmatched = new Set(actual.filter(isRow));
  const isMatched = (item: Json, index: number): boolean => {
    if (!isRow(item)) return hasFields(item, actual[index]);
    if (isOrdered) return isEqual(item, actual[index]!);
    for (const row of unmatched) if (isEqual(item, row)) return unmatched.delete(row);
    return false;
  };
  if (expected.length !== actual.length || !expected.every(isMatched)) throw mismatch(expected, actual);
}

export function mismatch(expected: Json, actual: Json): Difference {
  const shown = (json: Json) => printJson(json).slice(0, SHOWN_LENGTH_MAX);
  return new Difference(`expected ${shown(expected)}\nbut got  ${shown(actual)}`);
}
