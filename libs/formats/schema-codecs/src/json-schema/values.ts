// Keywords for any value, for numbers and for strings, and those that combine subschemas. Numbers are compared as exact decimals.
import { type Json, type JsonNumber, printJson } from "@moldau/schema-language";
import { fullFormats } from "ajv-formats/dist/formats";
import { shortened } from "../codec-error";
import { parseJson } from "../exact-json";
import type { Budget } from "../limits";
import { compareNumbers, isMultiple, isNumeric, isWhole, numberKey, numberOf, type Numeric } from "../numbers";
import { type Failure, failure, type Rule } from "./rule";

const checkedFormats = ["date", "time", "date-time", "email", "hostname", "ipv4", "ipv6", "uri"] as const;
/** The formats' own patterns backtrack, so longer strings are not examined. */
const FORMATTED_LENGTH_MAX = 2048;

export function typeOf(value: unknown): string {
  if (typeof value !== "object") return typeof value === "bigint" ? "number" : typeof value;
  if (value === null) return "null";
  if (Array.isArray(value)) return "array";
  return isNumeric(value) ? "number" : "object";
}

/** Values have equal keys if JSON Schema considers them equal. */
export function keyOf(value: unknown, budget?: Budget): string {
  if (isNumeric(value)) {
    budget?.spend(stepsFor(value));
    return numberKey(value);
  }
  if (typeof value !== "object" || value === null) {
    budget?.spend(1 + (String(value).length >> 4));
    return JSON.stringify(value);
  }
  budget?.spend(1);
  if (Array.isArray(value)) return `[${value.map((item) => keyOf(item, budget)).join()}]`;
  const members = Object.entries(value).map(([name, member]) => `${keyOf(name, budget)}:${keyOf(member, budget)}`);
  return `{${members.sort().join()}}`;
}

function stepsFor(value: Numeric): number {
  return typeof value === "number" ? 1 : 1 + (String(value).length >> 2);
}

export const valueRule: Rule = function* (schema, run) {
  const type = schema.get<string | string[]>("type");
  if (type !== undefined) {
    // `nullable` comes from OpenAPI. It widens `type`, and means nothing without it.
    const types = new Set([type, schema.json.get("nullable") === true ? "null" : []].flat());
    const wrong = failure(`must be ${[...types].join(" or ")}`);
    yield (value) => {
      if (types.has(typeOf(value))) return undefined;
      if (!types.has("integer") || !isNumeric(value)) return wrong;
      run.budget.spend(stepsFor(value));
      return isWhole(value) ? undefined : wrong;
    };
  }
  const constant = schema.get("const");
  for (const allowed of [constant === undefined ? undefined : [constant], schema.get<Json[]>("enum")]) {
    if (allowed === undefined) continue;
    const texts = allowed.map(printJson);
    const keys = new Set(texts.map((text) => keyOf(parseJson(text))));
    const types = new Set(texts.map((text) => typeOf(parseJson(text))));
    const wrong = failure(`must be equal to one of the allowed values: [${shortened(texts.join(), 500)}]`);
    yield (value) => (types.has(typeOf(value)) && keys.has(keyOf(value, run.budget)) ? undefined : wrong);
  }
};

export const numberRule: Rule<Numeric> = function* (schema, run) {
  const check = (limit: JsonNumber, relation: string, holds: (value: Numeric, limit: Numeric) => boolean) => {
    const number = numberOf(limit.text);
    const wrong = failure(`must be ${relation} ${limit.text}`);
    return (value: Numeric) => {
      run.budget.spend(stepsFor(value) + (limit.text.length >> 4));
      return holds(value, number) ? undefined : wrong;
    };
  };
  for (const [inclusive, exclusive, sign, relation] of [
    ["minimum", "exclusiveMinimum", 1, ">"],
    ["maximum", "exclusiveMaximum", -1, "<"],
  ] as const) {
    const beyond = (value: Numeric, limit: Numeric) => sign * compareNumbers(value, limit) > 0;
    // Draft 4's boolean form also occurs under meta-schemas that only extend that draft.
    const flag = schema.json.get(exclusive);
    const bound = schema.get<JsonNumber>(inclusive);
    const strict = typeof flag === "boolean" ? undefined : schema.get<JsonNumber>(exclusive);
    if (bound && flag === true) yield check(bound, relation, beyond);
    else if (bound) yield check(bound, `${relation}=`, (value, limit) => !beyond(limit, value));
    if (strict) yield check(strict, relation, beyond);
  }
  const divisor = schema.get<JsonNumber>("multipleOf");
  if (divisor) yield check(divisor, "a multiple of", isMultiple);
};

export const stringRule: Rule<string> = function* (schema, run) {
  const [min = 0, max = Infinity] = ["minLength", "maxLength"].map((keyword) => countOf(schema.get(keyword)));
  if (min > 0 || max < Infinity) {
    yield (text) => {
      run.budget.spend(text.length >> 4);
      const length = text.length - (text.match(/[\ud800-\udbff][\udc00-\udfff]/g)?.length ?? 0);
      if (length < min) return failure(`must NOT have fewer than ${min} characters`);
      return length > max ? failure(`must NOT have more than ${max} characters`) : undefined;
    };
  }
  const pattern = schema.get<string>("pattern");
  if (pattern !== undefined)
    yield (text) => (run.matches(pattern, text) ? undefined : failure(`must match pattern "${pattern}"`));
  // From 2019-09 on, a format is only an annotation.
  const name = checkedFormats.find((each) => schema.draft <= 7 && each === schema.json.get("format"));
  if (name === undefined) return;
  const format = fullFormats[name];
  const test = (typeof format === "object" && "validate" in format ? format.validate : format) as
    | RegExp
    | ((text: string) => boolean);
  const wrong = failure(`must match format "${name}"`);
  yield (text) => {
    if (text.length > FORMATTED_LENGTH_MAX) return name === "uri" ? undefined : wrong;
    run.budget.spend(text.length);
    return (typeof test === "function" ? test(text) : test.test(text)) ? undefined : wrong;
  };
};

export function countOf(number: JsonNumber | undefined): number | undefined {
  return number && Number(number.text);
}

export const combinationRule: Rule = function* (schema, run) {
  for (const part of schema.get<Json[]>("allOf") ?? []) yield (value, evaluated) => run.apply(part, value, evaluated);
  for (const keyword of ["anyOf", "oneOf"]) {
    const branches = schema.get<Json[]>(keyword);
    if (branches === undefined) continue;
    const none = failure(`must match ${keyword === "anyOf" ? "a" : "exactly one"} schema in ${keyword}`);
    yield (value, evaluated) => {
      let matched = 0;
      // The branch that got furthest into the value explains the most.
      let deepest: Failure = none;
      for (const branch of branches) {
        const found = run.apply(branch, value, evaluated);
        if (found && found.path.length > deepest.path.length) deepest = found;
        if (found) continue;
        if (++matched > 1 && keyword === "oneOf") return none;
        if (keyword === "anyOf" && !evaluated) break;
      }
      return matched > 0 ? undefined : deepest;
    };
  }
  const not = schema.get("not");
  if (not !== undefined) yield (value) => (run.apply(not, value) ? undefined : failure("must NOT be valid"));
  const [condition, then = true, otherwise = true] = ["if", "then", "else"].map((keyword) => schema.get(keyword));
  if (condition !== undefined) {
    yield (value, evaluated) => run.apply(run.apply(condition, value, evaluated) ? otherwise : then, value, evaluated);
  }
};
