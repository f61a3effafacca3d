// Decides when the value of an Avro union is wrapped in the name of its branch, as in `{ "shop.Refund": … }`. Values stay
// unwrapped wherever a writer can tell the branch from the value alone.
import { type AvroSchema, fullName, isNamed, type UnionSchema } from "@moldau/avro";
import type { Form } from "../codec";
import { nonFiniteIn } from "../numbers";
import { isFields } from "../objects";
import { logicalTypeOf } from "./logical-types";

const ambiguous = new WeakMap<UnionSchema, boolean>();

/** Returns the key that wraps a value of this type when its union names the branch. */
export function typeName(schema: AvroSchema): string {
  return isNamed(schema) ? fullName(schema) : schema.type;
}

/**
 * Whether two branches look alike in JSON. Values of such a union name their branch, `{ "shop.Refund": … }`; the values of other
 * unions are not wrapped.
 */
export function isAmbiguous(union: UnionSchema): boolean {
  let found = ambiguous.get(union);
  if (found === undefined) {
    found = new Set(union.branches.map(jsonKindOf)).size < union.branches.length;
    ambiguous.set(union, found);
  }
  return found;
}

/**
 * Whether this value must name its branch although its union is not ambiguous. That applies in three cases:
 * - A non-finite number, which JSON writes as a string such as "NaN", if the union also has a string.
 * - A time that is too large for a text and so stays a number, if the union also has a number.
 * - An object that looks like the wrapped form of one of these.
 */
export function needsName(union: UnionSchema, branch: AvroSchema, value: unknown, form: Form): boolean {
  const { branches } = union;
  const has = (kind: string) => branches.some((other) => jsonKindOf(other) === kind);
  if (branch.type === "float" || branch.type === "double") {
    return form === "json" && nonFiniteIn(value) !== undefined && has("string");
  }
  if (branch.type === "int" || branch.type === "long") {
    const time = typeof value === "bigint" || Number.isInteger(value) ? logicalTypeOf(branch) : undefined;
    return time !== undefined && has("number") && typeof time.fromBase(value, "json") !== "string";
  }
  if (branches.length < 3 || !isFields(value) || jsonKindOf(branch) !== "object") return false;
  const keys = Object.keys(value);
  const named = keys.length === 1 ? branches.find((each) => typeName(each) === keys[0]) : undefined;
  return named !== undefined && needsName(union, named, value[keys[0]!], form);
}

/** The type of JSON value that stands for the schema's values. */
export function jsonKindOf(schema: AvroSchema): string {
  const logical = logicalTypeOf(schema);
  if (logical) return logical.typeScript.startsWith("{") ? "object" : "string";
  switch (schema.type) {
    case "int":
    case "long":
    case "float":
    case "double":
      return "number";
    case "bytes":
    case "fixed":
    case "enum":
      return "string";
    case "record":
    case "error":
    case "map":
      return "object";
    default:
      return schema.type;
  }
}
