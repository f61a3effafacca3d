import { OptionalKind, type StaticDecode, type TSchema } from "@sinclair/typebox";
import { HasTransform, TransformDecode } from "@sinclair/typebox/value";
import Ajv, { type ErrorObject, type SchemaValidateFunction, type ValidateFunction } from "ajv";
import type { Problem, Refinement } from "./types";

/** The first rule that a value breaks. */
export interface Violation extends Omit<Problem, "property"> {
  /** The property names and array indexes that lead to the invalid value. */
  readonly path: readonly (string | number)[];
  /** The JSON Schema keyword, or `refinement`. */
  readonly keyword: string;
}

export type Decoded<T extends TSchema> =
  | { readonly value: StaticDecode<T>; readonly violation?: never }
  | { readonly violation: Violation };

const compiled = new WeakMap<TSchema, { isValid: ValidateFunction; hasConversions: boolean }>();
let ajv: Ajv | undefined;

/**
 * Validates a value and applies the conversions of its schema. The value itself is not modified. A schema is compiled
 * at its first use and never released, so define schemas as constants.
 */
export function decode<T extends TSchema>(schema: T, value: unknown): Decoded<T> {
  let known = compiled.get(schema);
  if (known === undefined) {
    known = { isValid: (ajv ??= createAjv()).compile(schema), hasConversions: HasTransform(schema, []) };
    compiled.set(schema, known);
  }
  const { isValid, hasConversions } = known;
  if (isValid(value))
    return { value: (hasConversions ? TransformDecode(schema, [], value) : value) as StaticDecode<T> };
  const violation = violationOf(isValid.errors![0]!, value);
  // The errors refer to the value, which may be large.
  isValid.errors = null;
  return { violation };
}

export function isOptional(schema: TSchema): boolean {
  return schema[OptionalKind] !== undefined;
}

function createAjv(): Ajv {
  const validate: SchemaValidateFunction = (check: Refinement<unknown>, value: unknown) => {
    const problem = value === null ? undefined : check(value);
    if (problem !== undefined) validate.errors = [{ keyword: "refinement", params: problem }];
    return problem === undefined;
  };
  return new Ajv({
    allowUnionTypes: true,
    validateSchema: false,
    meta: false,
    verbose: true,
    // `expected` describes a type in error messages: "must be ${expected}".
    keywords: ["expected", { keyword: "refinement", post: true, validate }],
  });
}

function violationOf(error: ErrorObject, root: unknown): Violation {
  const { keyword, params } = error;
  const path = pathOf(error.instancePath, root);
  if (keyword !== "refinement") return { path, keyword, message: messageOf(error) };
  const { property, ...problem } = params as Problem;
  return { path: property === undefined ? path : [...path, property], keyword, ...problem };
}

/** Parses a JSON Pointer (RFC 6901). */
function pathOf(pointer: string, root: unknown): (string | number)[] {
  let parent = root;
  return pointer
    .split("/")
    .slice(1)
    .map((token) => {
      const key = Array.isArray(parent) ? Number(token) : token.replaceAll("~1", "/").replaceAll("~0", "~");
      parent = (parent as Record<string | number, unknown>)[key];
      return key;
    });
}

function messageOf({ keyword, params, message, parentSchema }: ErrorObject): string {
  if (keyword === "type" && parentSchema?.["expected"]) return `must be ${parentSchema["expected"]}`;
  if (keyword === "enum") return `must be one of ${(params["allowedValues"] as unknown[]).filter(Boolean).join(", ")}`;
  if (keyword !== "additionalProperties") return message ?? "is not valid";
  const known = Object.keys(parentSchema?.["properties"] as object).join(", ") || "no fields";
  return `has the unknown field ${String(params["additionalProperty"]).slice(0, 100)}; it takes ${known}`;
}
