// ksqlDB's functions for strings that hold JSON. A `strict` variant (overload) returns NULL for a NULL argument, a
// `nullable` one receives NULLs, and a `bound` one is created for each call in a statement.

import { type DataType, Decimal, excerpt, type Value, ValueError } from "@moldau/rows";
import { isArray, isObject, type Json, JsonError, JsonNumber, parseJson, printJson } from "@moldau/schema-language";
import type { Dictionary, List } from "../../values/compare";
import { checkLength, joinBounded } from "../../values/limits";
import { textOf } from "../../values/text";
import { bound, type CallSite, type Environment, nullable, rememberLast, scalarsOf, strict } from "../definition";

const scalar = scalarsOf("JSON");

/** Undefined if the text is not JSON. */
function tryParse(text: string | null, trailingText = false): Json | undefined {
  try {
    return text === null ? undefined : parseJson(text, { exactDecimals: true, trailingText });
  } catch (error) {
    if (error instanceof JsonError) return undefined;
    throw error;
  }
}

/** As in ksqlDB, text after the first value is ignored. */
function parse(text: string): Json {
  const json = tryParse(text, true);
  if (json === undefined) throw new ValueError(`${excerpt(text)} is not valid JSON`);
  return json;
}

/** A string without its quotes; anything else as JSON. */
function bareText(json: Json): string {
  return typeof json === "string" ? json : printJson(json);
}

/** The steps of a path such as `$.a[0]["b.c"]`. */
function parsePath(path: string): string[] {
  const step = /\.?\[(?:(\d+)|"([^"]*)"|'([^']*)')\]|\.([^.[]+)/y;
  const steps: string[] = [];
  step.lastIndex = 1;
  while (path.startsWith("$")) {
    if (step.lastIndex === path.length) return steps;
    const found = step.exec(path);
    if (found === null) break;
    steps.push(found[1] ?? found[2] ?? found[3] ?? found[4]!);
  }
  throw new ValueError(`${excerpt(path)} is not a JSON path such as $.a[0].b`);
}

function bindExtract() {
  const stepsOf = rememberLast(parsePath);
  return (text: string, path: string) => {
    let json: Json | undefined = parse(text);
    for (const step of stepsOf(path)) {
      if (isObject(json)) json = json.get(step);
      else json = isArray(json) ? json[Number(step)] : undefined;
    }
    return json === undefined || json === null ? null : bareText(json);
  };
}

function bindArrayContains({ types: [, type] }: CallSite) {
  const matches = (element: Json, value: Value) => {
    if (!(element instanceof JsonNumber) || value === null) return element === value;
    if (value instanceof Decimal) return Decimal.parse(element.text).compare(value) === 0;
    if (type!.kind === "DOUBLE") return !element.isInteger && Number(element.text) === value;
    return (type!.kind === "INTEGER" || type!.kind === "BIGINT") && element.text === String(value);
  };
  return (text: string | null, value: Value) => {
    const json = tryParse(text);
    return isArray(json) && json.some((element) => matches(element, value));
  };
}

function concat(...texts: string[]): string {
  checkLength(texts.reduce((sum, text) => sum + text.length, 0));
  const values = texts.map(parse);
  if (values.every(isObject)) return printJson(new Map(values.flatMap((object) => [...object])));
  return printJson(values.flatMap((value) => (isArray(value) ? value : [value])));
}

function toJson(value: Value, type: DataType, environment: Environment): string {
  if (value === null) return "null";
  const member = (name: string, content: Value, of: DataType) =>
    `${printJson(name)}:${toJson(content, of, environment)}`;
  switch (type.kind) {
    case "ARRAY":
      return `[${joinBounded(
        (value as List).map((element) => toJson(element, type.element, environment)),
        ",",
      )}]`;
    case "MAP":
      return `{${joinBounded(
        [...(value as Dictionary)].map(([k, v]) => member(textOf(k, type.key), v, type.value)),
        ",",
      )}}`;
    case "STRUCT":
      return `{${joinBounded(
        type.fields.map((field, i) => member(field.name, (value as List)[i]!, field.type)),
        ",",
      )}}`;
    case "BYTES":
      return `"${environment.toText(value as Uint8Array, "base64")}"`;
    case "STRING":
    case "DATE":
    case "TIME":
    case "TIMESTAMP":
    case "TIME(6)":
    case "TIMESTAMP(6)":
      return printJson(textOf(value, type));
    default:
      return typeof value === "number" && !Number.isFinite(value) ? `"${value}"` : textOf(value, type);
  }
}

function ofJson(name: string, description: string, returns: string, compute: (json: Json) => Value) {
  return scalar(
    name,
    description,
    strict("json STRING", returns, (text: string) => compute(parse(text))),
  );
}

export const jsonFunctions = [
  scalar(
    "EXTRACTJSONFIELD",
    "The value at a path such as `$.a[0].b`, or NULL.",
    bound("json STRING, path STRING", "STRING", bindExtract),
  ),
  scalar(
    "IS_JSON_STRING",
    "Whether the string is valid JSON.",
    nullable("text STRING", "BOOLEAN", (text: string | null) => tryParse(text) !== undefined),
  ),
  scalar("JSON_ARRAY_CONTAINS", "Whether the string is a JSON array that contains the value.", {
    ...bound("json STRING, value ORDERED", "BOOLEAN", bindArrayContains),
    acceptsNull: true,
  }),
  ofJson("JSON_ARRAY_LENGTH", "The number of elements of a JSON array.", "INT", (json) =>
    isArray(json) ? json.length : null,
  ),
  ofJson("JSON_ITEMS", "The elements of a JSON array, each as JSON.", "ARRAY<STRING>", (json) =>
    isArray(json) ? json.map(printJson) : null,
  ),
  ofJson("JSON_KEYS", "The keys of a JSON object.", "ARRAY<STRING>", (json) =>
    isObject(json) ? [...json.keys()] : null,
  ),
  ofJson(
    "JSON_RECORDS",
    "The members of a JSON object. Values other than strings are JSON.",
    "MAP<STRING, STRING>",
    (json) => (isObject(json) ? new Map([...json].map(([key, value]) => [key, bareText(value)])) : null),
  ),
  scalar(
    "JSON_CONCAT",
    "Merges JSON objects, or concatenates JSON arrays. Other values count as arrays of one element.",
    strict("first STRING, others STRING...", "STRING", concat),
  ),
  scalar("TO_JSON_STRING", "The value as JSON.", {
    ...bound(
      "value ANY",
      "STRING",
      ({ types, environment }) =>
        (value: Value) =>
          toJson(value, types[0]!, environment),
    ),
    acceptsNull: true,
  }),
];
