import { type Budget, isObject, type Json, JsonNumber } from "@moldau/schema-language";
import type { AvroSchema } from "./schema";

/** Whether a field may have this default. Source: Schema.isValidDefault. */
export function isValidDefault(schema: AvroSchema, value: Json, budget: Budget): boolean {
  return budget.inside(() => fits(schema, value, budget));
}

function fits(schema: AvroSchema, value: Json, budget: Budget): boolean {
  switch (schema.type) {
    case "null":
      return value === null;
    case "boolean":
      return typeof value === "boolean";
    case "int":
      return isInteger(value, 32);
    case "long":
      return isInteger(value, 64);
    case "float":
    case "double":
      return value instanceof JsonNumber;
    case "bytes":
    case "string":
    case "enum":
    case "fixed":
      return typeof value === "string";
    case "array":
      return Array.isArray(value) && (value as Json[]).every((each) => isValidDefault(schema.items, each, budget));
    case "map":
      return isObject(value) && [...value.values()].every((each) => isValidDefault(schema.values, each, budget));
    case "union":
      return schema.branches.some((branch) => isValidDefault(branch, value, budget));
    case "record":
    case "error":
      return (
        isObject(value) &&
        schema.fields.every((field) => {
          const own = value.has(field.name) ? value.get(field.name) : field.default;
          return own !== undefined && isValidDefault(field.schema, own, budget);
        })
      );
  }
}

function isInteger(value: Json, bits: number): boolean {
  return (
    value instanceof JsonNumber && value.isInteger && BigInt.asIntN(bits, BigInt(value.text)) === BigInt(value.text)
  );
}
