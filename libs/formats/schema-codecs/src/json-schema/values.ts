// The JSON Schema keywords for any value, for numbers and for strings, and the keywords that combine subschemas.
//
// A rule is a generator that runs once for each subschema, and yields a check for each of its keywords that the subschema has.
// The validator then calls the checks for each value. A check returns a `Failure`, or undefined if the value is valid, and so
// does `run.apply`, which validates a value against a nested subschema.
//
// A check's second argument, `evaluated`, collects the property names and item indexes that valid subschemas have covered. It
// is undefined unless `unevaluatedProperties` or `unevaluatedItems` needs it. Checks pay for their work in steps from
// `run.budget`, which throws if a record takes too much work for its size. Numbers are compared as exact decimals.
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
const CHARACTERS_PER_STEP = 16;
const DIGITS_PER_STEP = 4;
const SURROGATE_PAIRS = /[\ud800-\udbff][\udc00-\udfff]/g;

/** Returns the JSON Schema type of a parsed value. An integer is reported as "number". */
export function typeOf(value: unknown): string {
  if (typeof value !== "object") return typeof value === "bigint" ? "number" : typeof value;
  if (value === null) return "null";
  if (Array.isArray(value)) return "array";
  return isNumeric(value) ? "number" : "object";
}

/** Returns a canonical text for a value. Two values have the same text if JSON Schema considers them equal, as 1 and 1.0. */
export function keyOf(value: unknown, budget?: Budget): string {
  if (isNumeric(value)) {
    budget?.spend(stepsForNumber(value));
    return numberKey(value);
  }
  if (typeof value !== "object" || value === null) {
    budget?.spend(1 + stepsForText(String(value)));
    return JSON.stringify(value);
  }
  budget?.spend(1);
  if (Array.isArray(value)) return `[${value.map((item) => keyOf(item, budget)).join()}]`;
  const members = Object.entries(value).map(([name, member]) => `${keyOf(name, budget)}:${keyOf(member, budget)}`);
  return `{${members.sort().join()}}`;
}

/** The budget steps that it costs to scan a text. */
function stepsForText(text: string): number {
  return Math.floor(text.length / CHARACTERS_PER_STEP);
}

/** The budget steps that it costs to compare a number. A number beyond a double is compared digit by digit. */
function stepsForNumber(value: Numeric): number {
  return typeof value === "number" ? 1 : 1 + Math.floor(String(value).length / DIGITS_PER_STEP);
}

/** Yields the checks for `type`, `const` and `enum`. */
export const valueRule: Rule = function* (schema, run) {
  const type = schema.get<string | string[]>("type");
  if (type !== undefined) {
    // `nullable` comes from OpenAPI. It widens `type`, and means nothing without it.
    const types = new Set([type, schema.json.get("nullable") === true ? "null" : []].flat());
    const wrong = failure(`must be ${[...types].join(" or ")}`);
    yield (value) => {
      if (types.has(typeOf(value))) return undefined;
      if (!types.has("integer") || !isNumeric(value)) return wrong;
      run.budget.spend(stepsForNumber(value));
      return isWhole(value) ? undefined : wrong;
    };
  }
  const constant = schema.get("const");
  // `const` is checked like an `enum` with one value.
  for (const allowed of [constant === undefined ? undefined : [constant], schema.get<Json[]>("enum")]) {
    if (allowed === undefined) continue;
    const texts = allowed.map(printJson);
    const keys = new Set(texts.map((text) => keyOf(parseJson(text))));
    const types = new Set(texts.map((text) => typeOf(parseJson(text))));
    const wrong = failure(`must be equal to one of the allowed values: [${shortened(texts.join(), 500)}]`);
    yield (value) => (types.has(typeOf(value)) && keys.has(keyOf(value, run.budget)) ? undefined : wrong);
  }
};

/** Yields the checks for the lower and upper bounds, and for `multipleOf`. */
export const numberRule: Rule<Numeric> = function* (schema, run) {
  const check = (limit: JsonNumber, relation: string, holds: (value: Numeric, limit: Numeric) => boolean) => {
    const number = numberOf(limit.text);
    const wrong = failure(`must be ${relation} ${limit.text}`);
    return (value: Numeric) => {
      run.budget.spend(stepsForNumber(value) + stepsForText(limit.text));
      return holds(value, number) ? undefined : wrong;
    };
  };
  for (const [inclusive, exclusive, sign, relation] of [
    ["minimum", "exclusiveMinimum", 1, ">"],
    ["maximum", "exclusiveMaximum", -1, "<"],
  ] as const) {
    const isStrictlyWithin = (value: Numeric, limit: Numeric) => sign * compareNumbers(value, limit) > 0;
    const isOutside = (value: Numeric, limit: Numeric) => sign * compareNumbers(limit, value) > 0;
    // In draft 4, `exclusiveMinimum: true` makes `minimum` exclusive. In later drafts, it is a bound of its own. The boolean
    // form is accepted in every draft, because it also occurs under meta-schemas that only extend draft 4.
    const flag = schema.json.get(exclusive);
    const bound = schema.get<JsonNumber>(inclusive);
    const exclusiveBound = typeof flag === "boolean" ? undefined : schema.get<JsonNumber>(exclusive);
    if (bound && flag === true) yield check(bound, relation, isStrictlyWithin);
    else if (bound) yield check(bound, `${relation}=`, (value, limit) => !isOutside(value, limit));
    if (exclusiveBound) yield check(exclusiveBound, relation, isStrictlyWithin);
  }
  const divisor = schema.get<JsonNumber>("multipleOf");
  if (divisor) yield check(divisor, "a multiple of", isMultiple);
};

/** Yields the checks for `minLength`, `maxLength`, `pattern` and `format`. */
export const stringRule: Rule<string> = function* (schema, run) {
  const [min = 0, max = Infinity] = ["minLength", "maxLength"].map((keyword) => countOf(schema.get(keyword)));
  if (min > 0 || max < Infinity) {
    yield (text) => {
      run.budget.spend(stepsForText(text));
      // JSON Schema counts code points, so a surrogate pair is one character.
      const length = text.length - (text.match(SURROGATE_PAIRS)?.length ?? 0);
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
    // Only a URI is likely to be this long, so it is accepted unchecked, and the other formats are rejected.
    if (text.length > FORMATTED_LENGTH_MAX) return name === "uri" ? undefined : wrong;
    run.budget.spend(text.length);
    return (typeof test === "function" ? test(text) : test.test(text)) ? undefined : wrong;
  };
};

/** Converts the value of a keyword such as `minLength` to a number. */
export function countOf(number: JsonNumber | undefined): number | undefined {
  return number && Number(number.text);
}

/** Yields the checks for `allOf`, `anyOf`, `oneOf`, `not` and `if`. */
export const combinationRule: Rule = function* (schema, run) {
  for (const part of schema.get<Json[]>("allOf") ?? []) yield (value, evaluated) => run.apply(part, value, evaluated);
  for (const keyword of ["anyOf", "oneOf"]) {
    const branches = schema.get<Json[]>(keyword);
    if (branches === undefined) continue;
    const mismatch = failure(`must match ${keyword === "anyOf" ? "a" : "exactly one"} schema in ${keyword}`);
    yield (value, evaluated) => {
      let matched = 0;
      // The branch that got furthest into the value explains the most.
      let deepest: Failure = mismatch;
      for (const branch of branches) {
        const branchFailure = run.apply(branch, value, evaluated);
        if (branchFailure) {
          if (branchFailure.path.length > deepest.path.length) deepest = branchFailure;
          continue;
        }
        if (++matched > 1 && keyword === "oneOf") return mismatch;
        // One match is enough, unless the other branches must still add to `evaluated`.
        if (keyword === "anyOf" && !evaluated) break;
      }
      return matched > 0 ? undefined : deepest;
    };
  }
  const not = schema.get("not");
  if (not !== undefined) {
    yield (value) => {
      const matchesExcluded = run.apply(not, value) === undefined;
      return matchesExcluded ? failure("must NOT be valid") : undefined;
    };
  }
  const [condition, then = true, otherwise = true] = ["if", "then", "else"].map((keyword) => schema.get(keyword));
  if (condition !== undefined) {
    yield (value, evaluated) => {
      const meetsCondition = run.apply(condition, value, evaluated) === undefined;
      return run.apply(meetsCondition ? then : otherwise, value, evaluated);
    };
  }
};
