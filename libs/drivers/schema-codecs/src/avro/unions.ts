import { type AvroSchema, fullName, isNamed, type UnionSchema } from "@moldau/avro";
import { logicalTypeOf } from "./logical-types";

const ambiguous = new WeakMap<UnionSchema, boolean>();

/** The key under which a value of this type stands when its union names the branch. */
export function typeName(schema: AvroSchema): string {
  return isNamed(schema) ? fullName(schema) : schema.type;
}

/** Whether two branches look alike in JSON. Values of such a union name their branch, `{ "shop.Refund": … }`; others stand bare. */
export function isAmbiguous(union: UnionSchema): boolean {
  let found = ambiguous.get(union);
  if (found === undefined) {
    found = new Set(union.branches.map(jsonKindOf)).size < union.branches.length;
    ambiguous.set(union, found);
  }
  return found;
}

/** Whether a bare value would be taken for another branch: "NaN" beside a string, or a time without a text beside a number. */
export function looksLikeAnother({ branches }: UnionSchema, branch: AvroSchema, value: unknown): boolean {
  const kind = typeof value === "bigint" ? "number" : typeof value;
  if ((kind !== "number" && kind !== "string") || kind === jsonKindOf(branch)) return false;
  return branches.some((other) => jsonKindOf(other) === kind);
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
