// The JSON that Connect's converters write, with a schema in each record or in a registry.
import { type ConnectSchema, type DataType, Decimal, Types, type Value, ValueError } from "@moldau/rows";
import { isNumeric, parseJson, printJson } from "@moldau/schema-codecs";
import { mapFields, targetOfField } from "../binding";
import { textOf } from "../bytes";
import { jsonReader } from "../json/read-json";
import { logicalTypeIn, withLogicalType, withMeaning } from "../meanings";
import { checkedInteger } from "../scalars";

const SCALARS = {
  int8: Types.INTEGER,
  int16: Types.INTEGER,
  int32: Types.INTEGER,
  int64: Types.BIGINT,
  float32: withMeaning(Types.DOUBLE, "float"),
  float64: Types.DOUBLE,
  boolean: Types.BOOLEAN,
  string: Types.STRING,
  bytes: Types.BYTES,
};

export function typeOfConnectSchema(schema: ConnectSchema): DataType {
  if (schema.type === "array") return Types.array(typeOfConnectSchema(schema.items));
  if (schema.type === "map") return Types.map(typeOfConnectSchema(schema.keys), typeOfConnectSchema(schema.values));
  if (schema.type !== "struct") return withLogicalType(SCALARS[schema.type], schema);
  return withLogicalType(
    Types.struct(schema.fields.map(({ name, schema }) => ({ name, type: typeOfConnectSchema(schema) }))),
    schema,
  );
}

/** @throws ValueError */
export function parseBytes(bytes: Uint8Array): unknown {
  try {
    return parseJson(textOf(bytes));
  } catch (cause) {
    throw new ValueError(`it is not valid JSON (${(cause as Error).message})`, { cause });
  }
}

export function membersOf(json: unknown): Readonly<Record<string, unknown>> {
  if (typeof json === "object" && json !== null && !Array.isArray(json) && !isNumeric(json))
    return json as Record<string, unknown>;
  throw new ValueError("it is not a JSON object");
}

export function elementsOf(json: unknown): readonly unknown[] {
  if (Array.isArray(json)) return json;
  throw new ValueError("it is not a JSON array");
}

/** Returns a reader for a result of `parseBytes`. The fields that `target` lacks are NULL. The result throws `ValueError`. */
export function connectJsonReader(type: DataType, target?: DataType): (json: unknown) => Value {
  const read = presentReader(type, target);
  return (json) => (json === null || json === undefined ? null : read(json));
}

function presentReader(type: DataType, target: DataType | undefined): (json: unknown) => Value {
  if (type.kind === "STRUCT") {
    const fields = type.fields.map(({ name, type }) => {
      const wanted = targetOfField(target, name);
      return { name, read: wanted === null ? undefined : connectJsonReader(type, wanted) };
    });
    return (json) => {
      const members = membersOf(json);
      return mapFields(fields, ({ name, read }) => (read && Object.hasOwn(members, name) ? read(members[name]) : null));
    };
  }
  if (type.kind === "ARRAY") {
    const element = connectJsonReader(type.element);
    return (json) => elementsOf(json).map(element);
  }
  if (type.kind === "MAP") {
    const [key, value] = [connectJsonReader(type.key), connectJsonReader(type.value)];
    const entriesOf = (json: unknown) => (Array.isArray(json) ? json.map(elementsOf) : Object.entries(membersOf(json)));
    return (json) => new Map(entriesOf(json).map((entry) => [key(entry[0]), value(entry[1])]));
  }
  const logical = logicalTypeIn(type);
  if (logical?.kind === "decimal")
    return (json) => (typeof json === "string" ? logical.read(json) : Decimal.parse(printJson(json)));
  const read = jsonReader(type, { rejectsFractions: true });
  const isInteger = type.kind === "INTEGER" || type.kind === "BIGINT";
  return (json) => {
    if (type.kind === "STRING" && typeof json === "string") return json;
    if (type.kind === "BOOLEAN" && typeof json === "boolean") return json;
    return isInteger && Number.isSafeInteger(json) ? checkedInteger(type, json as number) : read(printJson(json));
  };
}
