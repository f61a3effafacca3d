// The mapping for a new field, and the form of a value for the mapping that its field has.
// Source: Elasticsearch's reference, "Field data types".
import { Decimal, isConnectType, isDecimal, type Schema, type Value } from "@moldau/connect";
import { DAY_MS, logicalText, type LogicalType, NANOS_PER_UNIT, shortestFloat, splitNanos } from "@moldau/rows";

export interface Mapping {
  readonly type?: string;
  readonly properties?: Readonly<Record<string, Mapping>>;
  readonly fields?: Readonly<Record<string, { readonly type?: string; readonly [option: string]: unknown }>>;
  readonly dynamic?: string | boolean;
  readonly dynamic_templates?: readonly Record<string, { readonly match_mapping_type?: unknown }>[];
  readonly enabled?: boolean;
  readonly coerce?: boolean;
  readonly format?: string;
}

export interface Scalar {
  readonly value: Value;
  readonly schema: Schema | undefined;
  readonly logical: LogicalType | undefined;
}

/**
 * How queries see a value that does not match its field. The document's source has the value in each case.
 * - meaning: as a bare number, as text or as an object.
 * - digits: as the nearest floating-point number, or in whole milliseconds.
 * - fraction: as an integer.
 */
export type Loss = "meaning" | "digits" | "fraction";

/** Text is mapped as dynamic mapping does it. */
const TEXT: Mapping = { type: "text", fields: { keyword: { type: "keyword", ignore_above: 256 } } };
/** A `date` has milliseconds, and a `date_nanos` has only the years 1970 to 2262. */
const FINE_DATE: Mapping = { type: "date", fields: { nanos: { type: "date_nanos", ignore_malformed: true } } };
const INTEGERS = new Set<string | undefined>(["byte", "short", "integer", "long", "unsigned_long"]);
const DOUBLE_DIGITS = 15;

/** With coercion, the cluster would index 0.99 as 0, and "007" as 7. */
const numeric = (type: string): Mapping => ({ type, coerce: false });

const PLAIN: Partial<Record<Schema["type"], Mapping>> = {
  int8: numeric("byte"),
  int16: numeric("short"),
  int32: numeric("integer"),
  int64: numeric("long"),
  float32: numeric("float"),
  float64: numeric("double"),
  boolean: { type: "boolean" },
  bytes: { type: "binary" },
  string: TEXT,
};

export function mappingOfSchema(schema: Schema, logical: LogicalType | undefined): Mapping | undefined {
  switch (logical?.kind) {
    case "decimal":
      return { ...numeric("double"), ...((logical.precision ?? Infinity) > DOUBLE_DIGITS && { fields: TEXT.fields }) };
    case "date":
      return { type: "date" };
    case "timestamp":
    case "instant":
      return logical.digits === 3 ? { type: "date" } : FINE_DATE;
    case "time":
    case "bits":
      return { type: isConnectType(schema) ? "date" : "keyword" };
    default:
      return PLAIN[schema.type];
  }
}

/**
 * Returns the mapping for a number without a usable schema. The cluster infers the other types, but it would map a price of 10
 * as an integer, and 10.5 as a 32-bit float.
 */
export function mappingOfNumber({ value, schema }: Scalar): Mapping | undefined {
  if (schema?.type.startsWith("int")) return undefined;
  if (typeof value === "bigint") return numeric("long");
  return typeof value === "number" || isDecimal(value) ? numeric("double") : undefined;
}

/** Returns the value of a field that the cluster is about to infer from JSON alone. @throws ValueError */
export function inferableValueOf({ value, schema, logical }: Scalar): Value {
  const number = logical?.kind === "decimal" ? logical.read(value) : value;
  if (isDecimal(number)) return number.withScale(Math.max(1, number.scale));
  if (schema?.type.startsWith("float") && Number.isSafeInteger(value)) return Decimal.of(value as number).withScale(1);
  if (!logical || logical.kind === "duration" || schema!.type === "string") return value;
  return isConnectType(schema!) ? encodedValueOf({ value, schema, logical }) : logicalText(logical, value);
}

/** Returns the value as the topic has it, except that Connect's dates are in milliseconds, like its other times. */
export function encodedValueOf({ value, schema, logical }: Scalar): Value {
  return logical?.kind === "date" && isConnectType(schema!) ? Number(value) * DAY_MS : value;
}

/**
 * Returns the form of a value for its field's existing mapping, and what queries lose if the mapping does not suit it.
 * @throws ValueError
 */
export function valueFor(field: Mapping, scalar: Scalar): { value: Value; loss?: Loss | undefined } {
  const { value, schema, logical } = scalar;
  switch (logical?.kind) {
    case "decimal": {
      if ((field.type ?? "object") === "object") return { value, loss: "meaning" };
      const decimal = logical.read(value);
      return { value: decimal, loss: lossOfNumber(field, decimal) };
    }
    case "date":
    case "timestamp":
    case "instant":
      if (field.type?.startsWith("date")) {
        const date = dateFor(field, scalar, logical);
        return { value: date, loss: lossOfDate(field, scalar, { asMillis: typeof date !== "string" }) };
      }
      return { value: field.type === "text" ? inferableValueOf(scalar) : encodedValueOf(scalar), loss: "meaning" };
    case "time":
    case "bits":
      if (isConnectType(schema!)) return { value };
      return field.type === "keyword" || field.type === "text"
        ? { value: logicalText(logical, value) }
        : { value, loss: "meaning" };
    default:
      return { value, loss: lossOfNumber(field, value) };
  }
}

function dateFor(
  { format = "date_optional_time||epoch_millis" }: Mapping,
  { value, schema }: Scalar,
  logical: LogicalType & { kind: "date" | "timestamp" | "instant" },
): Value {
  const takesText = format.includes("date_optional_time");
  const takesMillis = format.includes("epoch_millis");
  const isInMillis = isConnectType(schema!) || (logical.kind !== "date" && logical.digits === 3);
  if (takesMillis && (isInMillis || !takesText)) {
    const time = logical.read(value);
    return typeof time === "number" ? time * DAY_MS : splitNanos(time, NANOS_PER_UNIT[3]).units;
  }
  if (logical.kind === "date") return logicalText(logical, value);
  return takesText && typeof value !== "string" ? logicalText(logical, value) : value;
}

function lossOfDate(
  { type, fields = {} }: Mapping,
  { value, logical }: Scalar,
  { asMillis }: { asMillis: boolean },
): Loss | undefined {
  if ((logical?.kind !== "timestamp" && logical?.kind !== "instant") || logical.digits === 3) return undefined;
  const hasNanos = type === "date_nanos" || Object.values(fields).some((subfield) => subfield.type === "date_nanos");
  if (hasNanos && !asMillis) return undefined;
  if (!/\.\d{3}\d*[1-9]/.test(typeof value === "string" ? value : logicalText(logical, value))) return undefined;
  return asMillis ? "fraction" : "digits";
}

function lossOfNumber({ type }: Mapping, value: Value): Loss | undefined {
  if (typeof value === "string") return INTEGERS.has(type) && /^-?\d+\.0*[1-9]/.test(value) ? "fraction" : undefined;
  if (typeof value !== "number" && typeof value !== "bigint" && !isDecimal(value)) return undefined;
  if (type === "text") return "meaning";
  if (typeof value === "number") {
    if (INTEGERS.has(type)) return Number.isInteger(value) ? undefined : "fraction";
    return type === "float" && Math.fround(value) !== value && shortestFloat(value) !== value ? "digits" : undefined;
  }
  const exact = isDecimal(value) ? value : Decimal.of(value);
  if (INTEGERS.has(type)) return exact.withScale(0, "down").compare(exact) === 0 ? undefined : "fraction";
  if (type !== "float" && type !== "double") return undefined;
  const nearest = type === "float" ? shortestFloat(exact.toNumber()) : exact.toNumber();
  return Number.isFinite(nearest) && Decimal.of(nearest).compare(exact) === 0 ? undefined : "digits";
}
