// What Kafka's transforms share: most of them exist twice, as NAME$Key and NAME$Value.
import {
  type ConfigDefinition,
  type ConfigOf,
  type ConnectRecord,
  DataError,
  defineTransform,
  type Field,
  fieldOf,
  isMap,
  isStruct,
  type Schema,
  setField,
  type Struct,
  type StructSchema,
  type Transform,
  type Value,
} from "@moldau/connect";

export const KAFKA_PACKAGE = "org.apache.kafka.connect.transforms";
export const CONFLUENT_PACKAGE = "io.confluent.connect.transforms";

/** A key or a value. */
export interface Datum {
  readonly schema: Schema | undefined;
  readonly value: Value;
}

export interface Side {
  readonly name: "Key" | "Value";
  get(record: ConnectRecord): Datum;
  set(record: ConnectRecord, datum: Datum): ConnectRecord;
}

export const sides: readonly Side[] = [
  {
    name: "Key",
    get: (record) => ({ schema: record.keySchema, value: record.key ?? null }),
    set: (record, { schema, value }) => ({ ...record, keySchema: schema, key: value }),
  },
  {
    name: "Value",
    get: (record) => ({ schema: record.valueSchema, value: record.value }),
    set: (record, { schema, value }) => ({ ...record, valueSchema: schema, value }),
  },
];

/**
 * Defines both variants of a transform from one function. `create` returns the function that changes a `Datum`, which is the
 * record's key in one variant and its value in the other.
 */
export function onKeyOrValue<const D extends ConfigDefinition>(transform: {
  readonly javaPackage?: string;
  /** Another package with a class of this name that takes the same keys. */
  readonly alsoIn?: string;
  readonly name: string;
  readonly documentation: string;
  readonly config: D;
  readonly hidesData?: boolean;
  create(config: ConfigOf<D>): (datum: Datum, record: ConnectRecord) => Datum;
}): Transform<D>[] {
  return sides.map((side) =>
    defineTransform({
      name: `${transform.javaPackage ?? KAFKA_PACKAGE}.${transform.name}$${side.name}`,
      aliases: transform.alsoIn ? [`${transform.alsoIn}.${transform.name}$${side.name}`] : [],
      documentation: transform.documentation,
      config: transform.config,
      hidesData: transform.hidesData,
      create(config) {
        const change = transform.create(config);
        return (record) => side.set(record, change(side.get(record), record));
      },
    }),
  );
}

/** KIP-1040. */
export const nullKeys = {
  "replace.null.with.default": {
    type: "boolean",
    default: false,
    importance: "low",
    documentation: "Whether a null field takes the default value of its schema.",
  },
} as const;

/** Reads a field as Java's `Struct.get` does, or as `getWithoutDefault`. */
export function fieldReader(config: ConfigOf<typeof nullKeys>): (struct: Struct, field: Field) => Value {
  return config["replace.null.with.default"]
    ? (struct, { name, schema }) => fieldOf(struct, name) ?? schema.defaultValue ?? null
    : (struct, { name }) => fieldOf(struct, name);
}

/** @throws DataError */
export function requireStruct(value: Value, purpose: string): Struct {
  if (isStruct(value)) return value;
  if (isMap(value)) return structOf([...value].map(([key, field]) => [key as string, field]));
  const found = describeType(value);
  throw new DataError(`${purpose} needs a struct or an object, and the record has ${found}. Check the converter.`);
}

/** @throws DataError */
export function requireStructSchema(schema: Schema, purpose: string): StructSchema {
  if (schema.type === "struct") return schema;
  throw new DataError(
    `${purpose} needs a struct, and the record's schema has the type ${schema.type}. Check the converter.`,
  );
}

/** @throws DataError */
export function requireField(schema: StructSchema, name: string): Field {
  const field = schema.fields.find((each) => each.name === name);
  if (field) return field;
  throw new DataError(
    `The record has no field ${name}. Its fields are ${schema.fields.map((each) => each.name).join(", ")}.`,
  );
}

/** A struct schema with other fields. @throws DataError if two have the same name */
export function withFields(schema: Schema | undefined, fields: readonly Field[]): StructSchema {
  const names = new Set<string>();
  for (const { name } of fields) {
    if (names.has(name)) throw new DataError(`The result would have two fields with the name ${name}.`);
    names.add(name);
  }
  const { name, version, doc, parameters, optional } = schema ?? {};
  return { type: "struct", name, version, doc, parameters, optional, fields };
}

export function structOf(entries: Iterable<readonly [string, Value | undefined]>): Record<string, Value> {
  const struct: Record<string, Value> = {};
  for (const [name, value] of entries) setField(struct, name, value ?? null);
  return struct;
}

/** The fields of a datum: those of its schema, or else those of its value. */
export function entriesOf(
  { schema, value }: Datum,
  read: (struct: Struct, field: Field) => Value,
  purpose: string,
): [string, Value][] {
  const struct = requireStruct(value, purpose);
  return schema
    ? requireStructSchema(schema, purpose).fields.map((field) => [field.name, read(struct, field)])
    : Object.entries(struct).map(([name, field]) => [name, field ?? null]);
}

/** A `check` for a list of `a:b`. */
export function checkPairs(list: readonly string[]): string | undefined {
  return list.every((pair) => /^[^:]+:[^:]+$/.test(pair)) ? undefined : "Each element must have the form a:b.";
}

export function pairsOf(list: readonly string[]): Map<string, string> {
  return new Map(list.map((pair) => pair.split(":").map((part) => part.trim()) as [string, string]));
}

function describeType(value: Value): string {
  if (value === null) return "null";
  if (ArrayBuffer.isView(value)) return "bytes";
  return Array.isArray(value) ? "an array" : `a ${typeof value}`;
}
