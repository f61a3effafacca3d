import type { Json, JsonNumber } from "@moldau/schema-language";

export const primitives = ["null", "boolean", "int", "long", "float", "double", "bytes", "string"] as const;
export type Primitive = (typeof primitives)[number];

interface Common {
  /** Attributes that Avro does not know, and logical types, in their order. */
  readonly extra: ReadonlyMap<string, Json>;
}

export interface PrimitiveSchema extends Common {
  readonly type: Primitive;
}

export interface Name {
  readonly name: string;
  /** "" for none. */
  readonly namespace: string;
}

interface Named extends Common, Name {
  readonly doc: string | undefined;
  readonly aliases: readonly Name[];
}

export interface Field {
  readonly name: string;
  readonly schema: AvroSchema;
  readonly doc: string | undefined;
  readonly default: Json | undefined;
  readonly order: "ascending" | "descending" | "ignore";
  readonly aliases: readonly string[];
  readonly extra: ReadonlyMap<string, Json>;
}

export interface RecordSchema extends Named {
  readonly type: "record" | "error";
  readonly fields: readonly Field[];
}

export interface EnumSchema extends Named {
  readonly type: "enum";
  readonly symbols: readonly string[];
  readonly default: string | undefined;
}

export interface FixedSchema extends Named {
  readonly type: "fixed";
  readonly size: JsonNumber;
}

export interface ArraySchema extends Common {
  readonly type: "array";
  readonly items: AvroSchema;
}

export interface MapSchema extends Common {
  readonly type: "map";
  readonly values: AvroSchema;
}

export interface UnionSchema {
  readonly type: "union";
  readonly branches: readonly AvroSchema[];
}

/** A recursive record refers to its own object, so a schema is a graph that can have cycles. */
export type NamedSchema = RecordSchema | EnumSchema | FixedSchema;
export type AvroSchema = PrimitiveSchema | NamedSchema | ArraySchema | MapSchema | UnionSchema;

export function fullName({ name, namespace }: Name): string {
  return namespace === "" ? name : `${namespace}.${name}`;
}

export function isNamed(schema: AvroSchema): schema is NamedSchema {
  return "name" in schema;
}
