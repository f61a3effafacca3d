// Whether an actual value is the expected one.
import { indexOfField, parsedJsonReader } from "@moldau/row-formats";
import { type DataType, Decimal, ValueError } from "@moldau/rows";
import { isArray, isObject, type Json, JsonNumber, type JsonObject, printJson } from "@moldau/schema-language";
import { plainText } from "./test-file";

/** A result differs from what a test expects. */
export class Difference extends Error {}

/** Java and V8 may round the last digits of functions such as LN and SIN differently. */
const DOUBLE_TOLERANCE = 1e-14;

/**
 * Describes the first difference; undefined if there is none. `type` is that of the actual value. Numbers are compared exactly, except
 * those of type DOUBLE. As in SQL, an expected field name also matches in upper case.
 */
export function compareJson(expected: Json, actual: Json, type?: DataType, path = "value"): string | undefined {
  if (isObject(expected) && isObject(actual)) return compareObjects(expected, actual, type, path);
  if (isArray(expected) && isArray(actual) && expected.length === actual.length) {
    const element = type?.kind === "ARRAY" ? type.element : undefined;
    return firstOf(expected, (each, index) => compareJson(each, actual[index]!, element, `${path}[${index}]`));
  }
  if (scalarsEqual(expected, actual, type)) return undefined;
  return `${path} is ${printJson(actual)}, but ${printJson(expected)} was expected`;
}

function firstOf<T>(items: readonly T[], compare: (item: T, index: number) => string | undefined): string | undefined {
  for (const [index, item] of items.entries()) {
    const difference = compare(item, index);
    if (difference !== undefined) return difference;
  }
  return undefined;
}

function compareObjects(expected: JsonObject, actual: JsonObject, type: DataType | undefined, path: string) {
  const unmatched = new Set(actual.keys());
  const difference = firstOf([...expected], ([name, value]) => {
    const key = unmatched.has(name) || type?.kind === "MAP" ? name : name.toUpperCase();
    if (!unmatched.delete(key)) return `${path} has no field ${name}: ${printJson(actual)}`;
    return compareJson(value, actual.get(key)!, memberType(type, key), `${path}.${key}`);
  });
  const [extra] = unmatched;
  return difference ?? (extra === undefined ? undefined : `${path} has the unexpected field ${extra}`);
}

function memberType(type: DataType | undefined, name: string): DataType | undefined {
  if (type?.kind === "MAP") return type.value;
  return type?.kind === "STRUCT" ? type.fields[indexOfField(type.fields, name)]?.type : undefined;
}

function scalarsEqual(expected: Json, actual: Json, type: DataType | undefined): boolean {
  if (!(actual instanceof JsonNumber)) return expected === actual;
  // A test may write a number as a string, to keep its digits from other JSON tools.
  if (!(expected instanceof JsonNumber) && (typeof expected !== "string" || !type)) return false;
  try {
    if (type?.kind !== "DOUBLE") return Decimal.parse(plainText(expected)).compare(Decimal.parse(actual.text)) === 0;
    const [a, b] = [expected, actual].map(parsedJsonReader(type)) as [number, number];
    return Math.abs(a - b) <= DOUBLE_TOLERANCE * Math.abs(b);
  } catch (error) {
    if (error instanceof ValueError) return false;
    throw error;
  }
}
