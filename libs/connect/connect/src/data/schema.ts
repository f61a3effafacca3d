// Kafka Connect's schemas (org.apache.kafka.connect.data), as plain immutable objects.
import type { Value } from "./value";

export type PrimitiveType =
  | "int8"
  | "int16"
  | "int32"
  | "int64"
  | "float32"
  | "float64"
  | "boolean"
  | "string"
  | "bytes";

export interface SchemaOptions {
  /** The value may be null. */
  readonly optional?: boolean;
  /** The name of a struct, or of a logical type such as `org.apache.kafka.connect.data.Date`. */
  readonly name?: string;
  readonly version?: number;
  readonly doc?: string;
  readonly parameters?: Readonly<Record<string, string>>;
  readonly defaultValue?: Value;
}

export interface Field {
  readonly name: string;
  readonly schema: Schema;
}

export interface StructSchema extends SchemaOptions {
  readonly type: "struct";
  readonly fields: readonly Field[];
}

/** Converters and transforms cache their work by the identity of a schema. Create a schema once, not for each record. */
export type Schema =
  | (SchemaOptions & { readonly type: PrimitiveType })
  | (SchemaOptions & { readonly type: "array"; readonly items: Schema })
  | (SchemaOptions & { readonly type: "map"; readonly keys: Schema; readonly values: Schema })
  | StructSchema;

/** The names of Kafka Connect's logical types. */
export const LogicalNames = {
  decimal: "org.apache.kafka.connect.data.Decimal",
  date: "org.apache.kafka.connect.data.Date",
  time: "org.apache.kafka.connect.data.Time",
  timestamp: "org.apache.kafka.connect.data.Timestamp",
} as const;

/** Whether the schema has one of the `LogicalNames`. */
export function isConnectType({ name }: Schema): boolean {
  return Object.values<string | undefined>(LogicalNames).includes(name);
}

/** The casts to it below let the build write declarations without a type checker. */
type SchemaFactory = (options?: SchemaOptions) => Schema;

function primitive(type: PrimitiveType, fixed?: SchemaOptions): SchemaFactory {
  return (options) => ({ type, ...fixed, ...options });
}

/** Creates schemas: `Schemas.struct({ id: Schemas.int64(), name: Schemas.string({ optional: true }) })`. */
export const Schemas = {
  int8: primitive("int8") as SchemaFactory,
  int16: primitive("int16") as SchemaFactory,
  int32: primitive("int32") as SchemaFactory,
  int64: primitive("int64") as SchemaFactory,
  float32: primitive("float32") as SchemaFactory,
  float64: primitive("float64") as SchemaFactory,
  boolean: primitive("boolean") as SchemaFactory,
  string: primitive("string") as SchemaFactory,
  bytes: primitive("bytes") as SchemaFactory,
  date: primitive("int32", { name: LogicalNames.date, version: 1 }) as SchemaFactory,
  time: primitive("int32", { name: LogicalNames.time, version: 1 }) as SchemaFactory,
  timestamp: primitive("int64", { name: LogicalNames.timestamp, version: 1 }) as SchemaFactory,
  decimal: (scale: number, options?: SchemaOptions): Schema => ({
    type: "bytes",
    name: LogicalNames.decimal,
    version: 1,
    ...options,
    parameters: { scale: String(scale), ...options?.parameters },
  }),
  array: (items: Schema, options?: SchemaOptions): Schema => ({ type: "array", items, ...options }),
  map: (keys: Schema, values: Schema, options?: SchemaOptions): Schema => ({ type: "map", keys, values, ...options }),
  /** Pass a list if the names come from outside: an object moves names that look like numbers to the front. */
  struct: (fields: readonly Field[] | Readonly<Record<string, Schema>>, options?: SchemaOptions): StructSchema => ({
    type: "struct",
    fields: Array.isArray(fields)
      ? (fields as readonly Field[])
      : Object.entries(fields as Record<string, Schema>).map(([name, schema]) => ({ name, schema })),
    ...options,
  }),
} as const;

/** Remembers the result for each schema, for as long as the schema is in use. */
export function cachedBySchema<S extends Schema, T>(compute: (schema: S) => T): (schema: S) => T {
  const results = new WeakMap<S, T>();
  return (schema) => {
    let result = results.get(schema);
    if (result === undefined) {
      result = compute(schema);
      results.set(schema, result);
    }
    return result;
  };
}
