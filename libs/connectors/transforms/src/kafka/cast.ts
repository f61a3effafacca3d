import {
  cachedBySchema,
  ConfigError,
  DataError,
  type Decimal,
  isDecimal,
  LogicalNames,
  type PrimitiveType,
  type Schema,
  type Value,
} from "@moldau/connect";
import { formatDate, formatTime, formatTimestamp, int64, shortestFloat } from "@moldau/rows";
import { printDouble } from "@moldau/schema-language";
import {
  entriesOf,
  fieldReader,
  nullKeys,
  onKeyOrValue,
  requireStructSchema,
  structOf,
  withFields,
} from "../key-or-value";

const targets = ["int8", "int16", "int32", "int64", "float32", "float64", "boolean", "string"] as const;
type Target = (typeof targets)[number];

export const cast = onKeyOrValue({
  name: "Cast",
  documentation: "Casts fields, or the whole key or value, to a number, a boolean or a string.",
  config: {
    spec: { type: "list", required: true, documentation: `\`field:type,…\`, or one type: ${targets.join(", ")}.` },
    ...nullKeys,
  },
  create(config) {
    const { whole, byField } = parseSpec(config.spec);
    const read = fieldReader(config);
    if (whole) {
      const schemaOf = cachedBySchema((schema) => castSchema(schema, whole));
      return (datum) =>
        datum.value === null
          ? datum
          : { schema: datum.schema && schemaOf(datum.schema), value: castValue(datum.value, datum.schema, whole) };
    }
    const schemaOf = cachedBySchema((schema) =>
      withFields(
        schema,
        requireStructSchema(schema, "Cast").fields.map((field) => {
          const target = byField.get(field.name);
          return target ? { name: field.name, schema: castSchema(field.schema, target) } : field;
        }),
      ),
    );
    return (datum) => {
      if (datum.value === null) return datum;
      const fields = datum.schema?.type === "struct" ? datum.schema.fields : [];
      const entries = entriesOf(datum, read, "Cast").map(([name, value], index) => {
        const target = byField.get(name);
        return [name, target ? castValue(value, fields[index]?.schema, target) : value] as const;
      });
      return { schema: datum.schema && schemaOf(datum.schema), value: structOf(entries) };
    };
  },
});

function parseSpec(spec: readonly string[]): { whole: Target | undefined; byField: Map<string, Target> } {
  const byField = new Map<string, Target>();
  let whole: Target | undefined;
  for (const element of spec) {
    const parts = element.split(":").map((part) => part.trim());
    const target = targets.find((each) => each === parts.at(-1)!.toLowerCase());
    const isBareTypeInList = parts.length === 1 && spec.length > 1;
    if (!target || parts.length > 2 || isBareTypeInList) {
      const forms = `Write one type, or a list of field:type. The types are ${targets.join(", ")}.`;
      throw new ConfigError(`Cast does not accept ${element}. ${forms}`, { key: "spec" });
    }
    if (parts.length === 1) whole = target;
    else byField.set(parts[0]!, target);
  }
  return { whole, byField };
}

function castSchema(schema: Schema, type: Target): Schema {
  const defaultValue = castValue(schema.defaultValue ?? null, schema, type) ?? undefined;
  return { type, optional: schema.optional, defaultValue };
}

/**
 * Casts a value to a primitive type. A fraction is cut off, as in Java. A number that does not fit is rejected, where Java
 * would wrap it.
 */
export function castValue(value: Value, schema: Schema | undefined, target: Exclude<PrimitiveType, "bytes">): Value {
  if (value === null) return null;
  if (target === "string") return textOf(value, schema);
  if (typeof value === "object" && !isDecimal(value)) throw new DataError(`Only a scalar can be cast to ${target}.`);
  if (target === "boolean") {
    return typeof value === "string" ? value.toLowerCase() === "true" : Math.trunc(numberOf(value)) !== 0;
  }
  if (target === "float32" || target === "float64") {
    const isText = typeof value === "string";
    if (isText && !/^\s*[+-]?(NaN|Infinity|(\d+\.?\d*|\.\d+)([eE][+-]?\d+)?)\s*$/.test(value))
      throw misfit(value, target);
    return target === "float32" ? Math.fround(numberOf(value)) : numberOf(value);
  }
  if (typeof value === "string" ? !/^[+-]?\d{1,30}$/.test(value) : !Number.isFinite(numberOf(value))) {
    throw misfit(value, target);
  }
  const integer = isDecimal(value) ? value.toBigInt() : BigInt(typeof value === "number" ? Math.trunc(value) : value);
  const bits = Number(target.slice("int".length));
  if (BigInt.asIntN(bits, integer) !== integer) throw misfit(value, target);
  return int64(integer);
}

type Scalar = string | number | bigint | boolean | Decimal;

function numberOf(value: Scalar): number {
  return isDecimal(value) ? value.toNumber() : Number(value);
}

function misfit(value: Scalar, target: string): DataError {
  return new DataError(`The value ${value.toString().slice(0, 40)} cannot be cast to ${target}.`);
}

function textOf(value: NonNullable<Value>, schema: Schema | undefined): string {
  if (ArrayBuffer.isView(value)) return Buffer.from(value).toString("base64");
  if (typeof value === "object" && !isDecimal(value)) throw new DataError("Only a scalar can be cast to string.");
  if (typeof value !== "number") return value.toString();
  if (schema?.name === LogicalNames.date) return formatDate(value);
  if (schema?.name === LogicalNames.time) return `${formatTime(value)}Z`;
  if (schema?.name === LogicalNames.timestamp) return `${formatTimestamp(value)}Z`;
  const isFloat = schema ? schema.type.startsWith("float") : !Number.isSafeInteger(value);
  if (!isFloat || !Number.isFinite(value)) return String(value);
  return printDouble(schema?.type === "float32" ? shortestFloat(value) : value);
}
