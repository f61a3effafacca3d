// The JSON Schema keywords for arrays and objects. A rule is a generator that runs once for each subschema, and yields a check
// for each group of keywords that it has. A check returns a `Failure`, or undefined if the value is valid, and so does
// `run.apply`, which validates a value against a nested subschema. Checks add the indexes and names that they have covered to
// `evaluated`, which exists only if `unevaluatedItems` or `unevaluatedProperties` needs it. They pay for their work from
// `run.budget`.
import { isArray, type Json, type JsonObject } from "@moldau/schema-language";
import type { Fields } from "../objects";
import { type Check, failure, inside, type Rule, type Subschema } from "./rule";
import { countOf, keyOf, typeOf } from "./values";

/** The budget steps that it costs to look up this many property names. */
const stepsForLookups = (count: number) => Math.floor(count / 4);

function* sizeChecks<T>(
  schema: Subschema,
  noun: "Items" | "Properties",
  sizeOf: (value: T) => number,
): Iterable<Check<T>> {
  const [min = 0, max = Infinity] = [`min${noun}`, `max${noun}`].map((keyword) => countOf(schema.get(keyword)));
  if (min === 0 && max === Infinity) return;
  yield (value) => {
    const size = sizeOf(value);
    if (size < min) return failure(`must NOT have fewer than ${min} ${noun.toLowerCase()}`);
    return size > max ? failure(`must NOT have more than ${max} ${noun.toLowerCase()}`) : undefined;
  };
}

export const arrayRule: Rule<unknown[]> = function* (schema, run) {
  yield* sizeChecks<unknown[]>(schema, "Items", (array) => array.length);
  const items = schema.get("items");
  // `first` has the schemas of a tuple's positions, and `rest` applies to all further items. Draft 2020-12 renamed both
  // keywords.
  const [first = [], rest] = isArray(items)
    ? [items, schema.get("additionalItems")]
    : [schema.get<Json[]>("prefixItems"), items];
  if (first.length > 0 || rest !== undefined) {
    yield (array, evaluated) => {
      const length = rest === undefined ? Math.min(first.length, array.length) : array.length;
      for (let i = 0; i < length; i++) {
        const failed = run.apply(first[i] ?? rest!, array[i]);
        if (failed) return inside(i, failed);
        evaluated?.add(i);
      }
      return undefined;
    };
  }
  const contains = schema.get("contains");
  if (contains !== undefined) {
    const [min = 1, max = Infinity] = ["minContains", "maxContains"].map((keyword) => countOf(schema.get(keyword)));
    yield (array, evaluated) => {
      let count = 0;
      for (const [i, item] of array.entries()) {
        if (run.apply(contains, item) !== undefined) continue;
        count++;
        if (schema.draft === 2020) evaluated?.add(i);
      }
      if (count < min) return failure(`must contain at least ${min} valid item(s)`);
      return count > max ? failure(`must contain at most ${max} valid item(s)`) : undefined;
    };
  }
  if (schema.get("uniqueItems")) {
    yield (array) =>
      new Set(array.map((item) => keyOf(item, run.budget))).size < array.length
        ? failure("must NOT have duplicate items")
        : undefined;
  }
};

export const objectRule: Rule<Fields> = function* (schema, run) {
  const namesOf = (object: Fields) => {
    const names = Object.keys(object);
    run.budget.spend(names.length);
    return names;
  };
  const requiring =
    (names: readonly Json[], reason = ""): Check<Fields> =>
    (object) => {
      run.budget.spend(stepsForLookups(names.length));
      const missing = names.find((name) => !Object.hasOwn(object, name as string));
      return missing === undefined ? undefined : failure(`must have required property '${missing as string}'${reason}`);
    };
  yield* sizeChecks<Fields>(schema, "Properties", (object) => namesOf(object).length);
  const required = schema.get<Json[]>("required");
  if (required) yield requiring(required);

  const properties = schema.get<JsonObject>("properties");
  const patterns = [...(schema.get<JsonObject>("patternProperties") ?? [])];
  const additional = schema.get("additionalProperties");
  if (properties || patterns.length > 0 || additional !== undefined) {
    yield (object, evaluated) => {
      for (const name of namesOf(object)) {
        const own = properties?.get(name);
        let isDeclared = own !== undefined;
        let failed = own === undefined ? undefined : run.apply(own, object[name]);
        for (const [pattern, each] of patterns) {
          if (failed || !run.matches(pattern, name)) continue;
          isDeclared = true;
          failed = run.apply(each, object[name]);
        }
        if (!isDeclared) {
          if (additional === undefined) continue;
          if (additional === false) return failure(`must NOT have additional properties: ${JSON.stringify(name)}`);
          failed = run.apply(additional, object[name]);
        }
        if (failed) return inside(name, failed);
        evaluated?.add(name);
      }
      return undefined;
    };
  }

  const propertyNames = schema.get("propertyNames");
  if (propertyNames !== undefined) {
    yield (object) => {
      const wrong = namesOf(object).find((name) => run.apply(propertyNames, name) !== undefined);
      return wrong === undefined ? undefined : failure(`property name must be valid: ${JSON.stringify(wrong)}`);
    };
  }
  for (const keyword of ["dependencies", "dependentRequired", "dependentSchemas"]) {
    const dependencies = [...(schema.get<JsonObject>(keyword) ?? [])].map(([name, each]): [string, Check<Fields>] => [
      name,
      isArray(each)
        ? requiring(each, ` when '${name}' is present`)
        : (object, evaluated) => run.apply(each, object, evaluated),
    ]);
    if (dependencies.length === 0) continue;
    yield (object, evaluated) => {
      run.budget.spend(stepsForLookups(dependencies.length));
      for (const [name, check] of dependencies) {
        const failed = Object.hasOwn(object, name) ? check(object, evaluated) : undefined;
        if (failed) return failed;
      }
      return undefined;
    };
  }
};

/** These checks run after all others of their subschema. */
export const unevaluatedRule: Rule = function* (schema, run) {
  for (const [type, keyword, noun] of [
    ["array", "unevaluatedItems", "items"],
    ["object", "unevaluatedProperties", "properties"],
  ] as const) {
    const rest = schema.get(keyword);
    if (rest === undefined) continue;
    yield (value, evaluated) => {
      if (typeOf(value) !== type) return undefined;
      for (const [key, member] of Array.isArray(value) ? value.entries() : Object.entries(value as Fields)) {
        run.budget.spend(1);
        if (evaluated!.has(key)) continue;
        if (rest === false) return failure(`must NOT have unevaluated ${noun}: ${JSON.stringify(key)}`);
        const failed = run.apply(rest, member);
        if (failed) return inside(key, failed);
        evaluated!.add(key);
      }
      return undefined;
    };
  }
};
