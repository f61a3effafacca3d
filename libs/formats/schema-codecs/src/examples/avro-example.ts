// Example values for Avro schemas, in plain JSON. `Expansion` keeps them finite: it returns undefined for a record inside
// itself, or after too many records. Undefined therefore means "no example" in this file.
import type { AvroSchema, Field, UnionSchema } from "@moldau/avro";
import { JsonNumber } from "@moldau/schema-language";
import { logicalTypeOf } from "../avro/logical-types";
import { AvroReader } from "../avro/read-avro";
import { isAmbiguous, typeName } from "../avro/unions";
import { writeDefault } from "../avro/write-avro";
import { type Expansion, listOf } from "./expansion";

const DAY_MS = 86_400_000;
const FIXED_BYTES_MAX = 1024;
const unitsPerMs: Readonly<Record<string, bigint>> = { millis: 1n, micros: 1_000n, nanos: 1_000_000n };

/**
 * Builds an example value for a schema. A field has its default if that is a scalar, and a union has its first branch that
 * is not null.
 */
export function avroExample(root: AvroSchema, expansion: Expansion): unknown {
  const valueOf = (schema: AvroSchema): unknown => {
    const logical = logicalTypeOf(schema);
    switch (schema.type) {
      case "null":
        return null;
      case "boolean":
        return false;
      case "int":
      case "long":
      case "float":
      case "double":
        return logical?.fromBase(timeOf(logical.name, expansion.nowMs), "json") ?? 0;
      case "string":
        return "";
      case "bytes":
      case "fixed": {
        const bytes = Buffer.alloc(schema.type === "fixed" ? Math.min(FIXED_BYTES_MAX, Number(schema.size.text)) : 0);
        return logical?.fromBase(bytes, "json") ?? bytes.toString("base64");
      }
      case "enum":
        return schema.symbols[0];
      case "array":
        return listOf(valueOf(schema.items));
      case "map":
        return { key: valueOf(schema.values) };
      case "union":
        return branchOf(schema);
      case "record":
      case "error":
        return expansion.of(schema, () => new Map(schema.fields.map((field) => [field.name, fieldOf(field)])));
    }
  };

  const branchOf = (union: UnionSchema): unknown => {
    for (const branch of union.branches) {
      const value = branch.type === "null" ? undefined : valueOf(branch);
      if (value !== undefined) return isAmbiguous(union) ? { [typeName(branch)]: value } : value;
    }
    return union.branches.some(({ type }) => type === "null") ? null : undefined;
  };

  const fieldOf = (field: Field): unknown => {
    const isScalar = field.default instanceof JsonNumber || ["string", "boolean"].includes(typeof field.default);
    return isScalar
      ? new AvroReader(writeDefault(field), "json").read(field.schema, field.schema, 0)
      : valueOf(field.schema);
  };

  return valueOf(root);
}

/** The present time in the unit of a logical type; 0 for a time of day. */
function timeOf(logicalType: string, nowMs: number): number | bigint {
  if (logicalType === "date") return Math.floor(nowMs / DAY_MS);
  const unit = /timestamp-(\w+)$/.exec(logicalType)?.[1];
  return unit === undefined ? 0 : BigInt(nowMs) * unitsPerMs[unit]!;
}
