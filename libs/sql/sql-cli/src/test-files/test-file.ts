// Test files in the JSON format of ksqlDB's query validation tests.
import {
  isArray,
  isObject,
  type Json,
  JsonNumber,
  type JsonObject,
  parseJson,
  printJson,
} from "@moldau/schema-language";

export interface TestCase {
  readonly name: string;
  readonly body: JsonObject;
}

/** A test file does not have the expected structure. */
export class TestFileError extends Error {}

const STRING_OR_TRAILING_COMMA = /("(?:[^"\\]|\\.)*"|\/\/.*|\/\*[^]*?\*\/)|,(?=\s*[\]}])/g;

/** One case for each entry of a test's `format` and `config`. Comments and trailing commas are allowed. */
export function readTestFile(text: string): TestCase[] {
  const file = parseJson(text.replace(STRING_OR_TRAILING_COMMA, "$1"), { comments: true, exactDecimals: true });
  const tests = isObject(file) ? objectsOf(file, "tests") : [];
  if (tests.length === 0) throw new TestFileError('the file needs a list "tests" with at least one test');
  return tests
    .map((body, index) => ({ name: textOf(body, "name") ?? `test ${index + 1}`, body }))
    .flatMap((each) => variantsOf(each, "format"))
    .flatMap((each) => variantsOf(each, "config"));
}

function variantsOf(testCase: TestCase, list: "format" | "config"): TestCase[] {
  const values = listOf(testCase.body, list).map(plainText);
  if (values.length === 0) return [testCase];
  return values.map((value) => ({
    name: `${testCase.name} [${value}]`,
    body: substitute(testCase.body, `{${list.toUpperCase()}}`, value) as JsonObject,
  }));
}

function substitute(json: Json, placeholder: string, value: string): Json {
  if (typeof json === "string") return json.replaceAll(placeholder, () => value);
  if (isArray(json)) return json.map((each) => substitute(each, placeholder, value));
  return isObject(json) ? new Map([...json].map(([key, each]) => [key, substitute(each, placeholder, value)])) : json;
}

/** A string as it is, and any other value as JSON. */
export function plainText(json: Json): string {
  return typeof json === "string" ? json : printJson(json);
}

export function listOf(object: JsonObject, name: string): readonly Json[] {
  const list = object.get(name) ?? [];
  if (!isArray(list)) throw new TestFileError(`"${name}" must be a list`);
  return list;
}

export function objectsOf(object: JsonObject, name: string): readonly JsonObject[] {
  const list = listOf(object, name);
  if (!list.every(isObject)) throw new TestFileError(`"${name}" must be a list of objects`);
  return list;
}

export function objectOf(object: JsonObject, name: string): JsonObject {
  const value = object.get(name) ?? new Map<string, Json>();
  if (!isObject(value)) throw new TestFileError(`"${name}" must be an object`);
  return value;
}

export function textOf(object: JsonObject, name: string): string | undefined {
  const value = object.get(name) ?? null;
  return value === null ? undefined : plainText(value);
}

export function requiredTextOf(object: JsonObject, name: string): string {
  const text = textOf(object, name);
  if (text === undefined) throw new TestFileError(`"${name}" is missing in ${printJson(object)}`);
  return text;
}

export function integerOf(object: JsonObject, name: string): number | undefined {
  const value = object.get(name) ?? null;
  if (value === null) return undefined;
  const number = value instanceof JsonNumber || typeof value === "string" ? Number(plainText(value)) : NaN;
  if (!Number.isSafeInteger(number)) throw new TestFileError(`"${name}" must be an integer`);
  return number;
}
