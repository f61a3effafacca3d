// Debezium's semantic types (io.debezium.data), and the modes that choose between representations.
import { Decimal, type Schema, Schemas, type Value } from "@moldau/connect";
import { toTwosComplement } from "@moldau/rows";
import type { ChangeCaptureConfig } from "./config";

/** The schema of a column, and the conversion of its values other than null. */
export interface Representation<Input> {
  readonly schema: Schema;
  convert(this: void, input: Input): Value;
}

const DIGIT_ZERO = "0".charCodeAt(0);

const named = (name: string, parameters?: Record<string, string>) => ({
  name: `io.debezium.${name}`,
  version: 1,
  ...(parameters && { parameters }),
});

const geometryFields = { wkb: Schemas.bytes(), srid: Schemas.int32({ optional: true }) };

export const SemanticSchemas = {
  json: Schemas.string(named("data.Json")),
  xml: Schemas.string(named("data.Xml")),
  uuid: Schemas.string(named("data.Uuid")),
  ltree: Schemas.string(named("data.Ltree")),
  year: Schemas.int32(named("time.Year")),
  zonedTime: Schemas.string(named("time.ZonedTime")),
  zonedTimestamp: Schemas.string(named("time.ZonedTimestamp")),
  interval: Schemas.string(named("time.Interval")),
  microDuration: Schemas.int64(named("time.MicroDuration")),
  /** The bytes are in little-endian order. */
  bits: (length: number): Schema => Schemas.bytes(named("data.Bits", { length: String(length) })),
  enum: (allowed: readonly string[]): Schema => Schemas.string(named("data.Enum", { allowed: allowed.join(",") })),
  enumSet: (allowed: readonly string[]): Schema =>
    Schemas.string(named("data.EnumSet", { allowed: allowed.join(",") })),
  variableScaleDecimal: Schemas.struct(
    { scale: Schemas.int32(), value: Schemas.bytes() },
    { ...named("data.VariableScaleDecimal"), doc: "Variable scaled decimal" },
  ),
  point: Schemas.struct(
    { x: Schemas.float64(), y: Schemas.float64(), ...geometryFields, wkb: Schemas.bytes({ optional: true }) },
    { ...named("data.geometry.Point"), doc: "Geometry (POINT)" },
  ),
  geometry: Schemas.struct(
    { ...geometryFields, extensions: Schemas.map(Schemas.string(), Schemas.string(), { optional: true }) },
    { ...named("data.geometry.Geometry"), version: 2, doc: "Geometry" },
  ),
  geography: Schemas.struct(geometryFields, { ...named("data.geometry.Geography"), doc: "Geography" }),
} as const;

/** Converts plain decimal text, such as `-12.50`. Without `declared`, each value carries its own scale. */
export function decimalType(
  mode: ChangeCaptureConfig["decimal.handling.mode"],
  declared?: { readonly precision?: number; readonly scale: number },
): Representation<string> {
  if (mode === "string") return { schema: Schemas.string(), convert: (text) => text };
  if (mode === "double") return { schema: Schemas.float64(), convert: Number };
  if (declared === undefined) {
    return {
      schema: SemanticSchemas.variableScaleDecimal,
      convert(text) {
        const { unscaled, scale } = decimalOf(text);
        return { scale, value: Buffer.from(toTwosComplement(unscaled)) };
      },
    };
  }
  const { precision, scale } = declared;
  const parameters = precision === undefined ? undefined : { "connect.decimal.precision": String(precision) };
  return { schema: Schemas.decimal(scale, { parameters }), convert: (text) => decimalOf(text).withScale(scale) };
}

/** `Decimal.parse` limits the number of digits to fewer than databases allow. */
function decimalOf(text: string): Decimal {
  const point = text.indexOf(".");
  const unscaled = BigInt(shortDigits(text, point) ?? text.replace(".", ""));
  return new Decimal(unscaled, point < 0 ? 0 : text.length - point - 1);
}

/** The text without its point, if that is a safe integer. A bigint is slow to parse. */
function shortDigits(text: string, point: number): number | undefined {
  if (text.length > 15) return undefined;
  const isNegative = text[0] === "-";
  let value = 0;
  for (let at = isNegative ? 1 : 0; at < text.length; at++) {
    if (at === point) continue;
    const digit = text.charCodeAt(at) - DIGIT_ZERO;
    if (digit < 0 || digit > 9) return undefined;
    value = 10 * value + digit;
  }
  return isNegative ? -value : value;
}

/** In the mode `bytes`, the result is the given buffer, not a copy. */
export function binaryType(mode: ChangeCaptureConfig["binary.handling.mode"]): Representation<Buffer> {
  switch (mode) {
    case "bytes":
      return { schema: Schemas.bytes(), convert: (bytes) => bytes };
    case "base64":
    case "hex":
      return { schema: Schemas.string(), convert: (bytes) => bytes.toString(mode) };
    case "base64-url-safe":
      // Java's encoder keeps the padding, which Node's base64url omits.
      return {
        schema: Schemas.string(),
        convert: (bytes) => bytes.toString("base64").replaceAll("+", "-").replaceAll("/", "_"),
      };
  }
}
