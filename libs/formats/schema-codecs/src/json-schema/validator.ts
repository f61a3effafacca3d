// Validates values against drafts 4 to 2020-12. References are resolved by the registry's own code, so both agree on what a schema means.
// Each subschema is compiled into a list of checks. A check returns a `Failure`, or undefined if the value is valid. The
// `evaluated` set collects the property names and item indexes that valid subschemas have covered, for `unevaluatedProperties`
// and `unevaluatedItems`. A `Budget` of steps limits the work for one value in proportion to its size.
import {
  type Documents,
  draftAt,
  formOf,
  isSchema,
  type Place,
  readDocuments,
  subschemasOf,
} from "@moldau/json-schema";
import { isObject, type Json, type JsonObject, parseJson } from "@moldau/schema-language";
import type { SchemaSource } from "../codec";
import { blaming } from "../codec-error";
import { printJson } from "../exact-json";
import { Budget } from "../limits";
import { isNumeric } from "../numbers";
import { arrayRule, objectRule, unevaluatedRule } from "./containers";
import { compilePattern, type Pattern } from "./patterns";
import { type Check, type Evaluated, type Failure, failure, type Run, type Subschema } from "./rule";
import { combinationRule, numberRule, stringRule, typeOf, valueRule } from "./values";

const STEPS_PER_BYTE = 64;

interface Compiled {
  readonly place: Place;
  readonly checks: readonly Check[];
  /** Whether a check needs to know what the checks before it have evaluated. */
  readonly collects: boolean;
}

export class Validator implements Run {
  budget = new Budget(0);
  private readonly root: Json;
  private readonly documents: Documents;
  /** Subschemas and patterns are compiled at their first use. */
  private readonly compiled = new Map<JsonObject, Compiled>();
  private readonly patterns = new Map<string, Pattern>();
  /** The schema resources that the validation has entered, outermost first. */
  private scope: Json[] = [];

  constructor({ schema, references }: SchemaSource) {
    ({ json: this.root, documents: this.documents } = readDocuments(schema, references));
  }

  /** Returns what is wrong with a value from `parseJson`. `sizeBytes` is the size of its text. */
  problemOf(value: unknown, sizeBytes: number): string | undefined {
    this.budget = new Budget(sizeBytes, STEPS_PER_BYTE);
    this.scope = [];
    const failed = this.apply(this.root, value);
    return failed && `${failed.path && `${failed.path}: `}${failed.message}`;
  }

  /** Validates a value against a subschema, and returns the first failure. Only a valid subschema adds to `evaluated`. */
  apply(schema: Json, value: unknown, evaluated?: Evaluated): Failure | undefined {
    if (!isObject(schema)) {
      this.budget.spend(1);
      return schema ? undefined : failure("is not allowed by the schema");
    }
    const { place, checks, collects } = this.compiled.get(schema) ?? blaming("schema", () => this.compile(schema));
    this.budget.spend(checks.length || 1);
    const entersResource = place.resource !== this.scope.at(-1);
    if (entersResource) this.scope.push(place.resource);
    const ownEvaluated = evaluated || collects ? new Set<string | number>() : undefined;
    let failed: Failure | undefined;
    for (let i = 0; i < checks.length && !failed; i++) failed = checks[i]!(value, ownEvaluated);
    if (entersResource) this.scope.pop();
    if (evaluated && !failed) {
      this.budget.spend(ownEvaluated!.size);
      for (const each of ownEvaluated!) evaluated.add(each);
    }
    return failed;
  }

  matches(source: string, text: string): boolean {
    let pattern = this.patterns.get(source);
    if (!pattern) {
      pattern = compilePattern(source);
      this.patterns.set(source, pattern);
    }
    return pattern(text, this.budget);
  }

  private compile(json: JsonObject): Compiled {
    const place = this.documents.placeOf(json);
    const schema: Subschema = {
      json,
      draft: place.draft,
      get<T>(keyword: string) {
        const value = json.get(keyword);
        const form = formOf(keyword, place.draft);
        if (value === undefined || form === undefined) return undefined;
        if (form.fits(value)) return value as T;
        throw new Error(`${place.path}/${keyword} has to be ${form.expected} in draft ${place.draft}`);
      },
    };
    const only = <T>(applies: (value: unknown) => boolean, checks: Iterable<Check<T>>) =>
      [...checks].map(
        (check): Check =>
          (value, evaluated) =>
            applies(value) ? check(value as T, evaluated) : undefined,
      );
    const checks = [...this.references(schema, place)];
    // Up to draft 7, keywords beside `$ref` are ignored.
    if (place.draft > 7 || checks.length === 0) {
      checks.push(
        ...valueRule(schema, this),
        ...only(isNumeric, numberRule(schema, this)),
        ...only((value) => typeof value === "string", stringRule(schema, this)),
        ...only(Array.isArray, arrayRule(schema, this)),
        ...only((value) => typeOf(value) === "object", objectRule(schema, this)),
        ...combinationRule(schema, this),
      );
    }
    const unevaluatedChecks = [...unevaluatedRule(schema, this)];
    const compiled = { place, checks: [...checks, ...unevaluatedChecks], collects: unevaluatedChecks.length > 0 };
    this.compiled.set(json, compiled);
    return compiled;
  }

  /** Yields a check for each kind of reference in the subschema. `resolve` returns `true` for the URI of a meta-schema. */
  private *references(schema: Subschema, place: Place): Iterable<Check> {
    for (const keyword of ["$ref", "$dynamicRef", "$recursiveRef"]) {
      const reference = schema.get<string>(keyword);
      if (reference === undefined) continue;
      const target = this.documents.resolve(reference, place);
      if (!isSchema(target)) throw new Error(`can't resolve reference ${reference} at ${place.path}`);
      const metaDraft = target === true ? draftAt(reference) : undefined;
      const anchor = reference.slice(reference.indexOf("#") + 1);
      if (metaDraft) yield (value) => this.asSchema(value, metaDraft);
      else if (keyword === "$recursiveRef" && hasRecursiveAnchor(target)) {
        yield this.dynamic((resource) => (hasRecursiveAnchor(resource) ? resource : undefined), target);
      } else if (keyword === "$dynamicRef" && isObject(target) && target.get("$dynamicAnchor") === anchor) {
        yield this.dynamic((resource) => this.documents.dynamicAnchorIn(resource, anchor), target);
      } else yield (value, evaluated) => this.apply(target, value, evaluated);
    }
  }

  /** The outermost resource in scope that has the anchor overrides the static target. */
  private dynamic(anchorIn: (resource: Json) => Json | undefined, target: Json): Check {
    return (value, evaluated) => {
      this.budget.spend(this.scope.length);
      return this.apply(this.scope.map(anchorIn).find((each) => each !== undefined) ?? target, value, evaluated);
    };
  }

  /** A reference to a meta-schema requires a value that is itself a schema. */
  private asSchema(value: unknown, draft: Place["draft"]): Failure | undefined {
    const text = printJson(value);
    this.budget.spend(4 * text.length);
    const root = parseJson(text, { exactDecimals: true });
    if (!isSchema(root)) return failure("must be a schema");
    const pending = isObject(root) ? [root] : [];
    for (const schema of pending) {
      for (const [keyword, content] of schema) {
        const form = formOf(keyword, draft);
        if (form?.fits(content) === false) return failure(`must be a schema, but ${keyword} is not ${form.expected}`);
        for (const [, each] of subschemasOf(keyword, content, draft)) pending.push(each);
      }
    }
    return undefined;
  }
}

function hasRecursiveAnchor(schema: Json): boolean {
  return isObject(schema) && schema.get("$recursiveAnchor") === true;
}
