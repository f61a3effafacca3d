import { buildJson, type JsonBuilder, JsonError, type JsonSyntax } from "./json-parser";

/**
 * JSON that is printed as it was read. JavaScript's own objects move keys that look like numbers to the front, and its numbers lose
 * digits; but a schema's id depends on its text.
 */
export type Json = null | boolean | string | JsonNumber | readonly Json[] | JsonObject;
export type JsonObject = ReadonlyMap<string, Json>;

export class JsonNumber {
  /** `text`: as Java prints it. */
  constructor(
    readonly text: string,
    readonly isInteger: boolean,
  ) {}
}

/** The maximum nesting depth of arrays and objects. It is far more than any schema has, and far less than the call stack allows. */
const DEPTH_MAX = 200;

/** Characters of a number; Jackson's limit. */
const DIGITS_MAX = 1000;

interface Dialect extends Pick<JsonSyntax, "comments" | "trailingText"> {
  /** Whether fractions keep all their digits, instead of those of a double. */
  readonly exactDecimals?: boolean;
  /** Whether `-0.0` keeps its sign among exact decimals, which have no negative zero. */
  readonly signedZeros?: boolean;
}

/** @throws JsonError that says where the text is wrong */
export function parseJson(text: string, dialect: Dialect = {}): Json {
  const builder: JsonBuilder<Map<string, unknown>> = {
    number: (digits) => numberOf(digits, dialect),
    object: () => new Map(),
    set: (object, key, value) => void object.set(key, value),
  };
  return buildJson(text.replace(/^\uFEFF/, ""), builder, { depthMax: DEPTH_MAX, ...dialect }) as Json;
}

function numberOf(text: string, { signedZeros, exactDecimals }: Dialect): JsonNumber {
  if (text.length > DIGITS_MAX) throw new JsonError(`a number has more than ${DIGITS_MAX} digits`);
  if (!/[.e]/i.test(text)) return new JsonNumber(text === "-0" ? "0" : text, true);
  if (signedZeros && text === "-0.0") return new JsonNumber(text, false);
  if (exactDecimals) return new JsonNumber(printDecimal(text), false);
  const value = Number(text);
  if (!Number.isFinite(value)) throw new JsonError(`the number ${text} is too large`);
  return new JsonNumber(printDouble(value), false);
}

export function printJson(value: Json): string {
  if (value === null || typeof value === "boolean") return String(value);
  if (typeof value === "string") return printText(value);
  if (value instanceof JsonNumber) return value.text;
  if (isObject(value)) return `{${[...value].map(([key, each]) => `${printText(key)}:${printJson(each)}`).join(",")}}`;
  return `[${value.map(printJson).join(",")}]`;
}

export function isObject(value: Json | undefined): value is JsonObject {
  return value instanceof Map;
}

export function isArray(value: Json | undefined): value is readonly Json[] {
  return Array.isArray(value);
}

export function withSortedKeys(value: JsonObject): JsonObject;
export function withSortedKeys(value: Json): Json;
export function withSortedKeys(value: Json): Json {
  if (isArray(value)) return value.map((each) => withSortedKeys(each));
  if (!isObject(value)) return value;
  return new Map([...value.keys()].sort().map((key) => [key, withSortedKeys(value.get(key)!)]));
}

/** Like JSON.stringify, but control characters have capital letters, as Java's printers write them. */
function printText(text: string): string {
  return JSON.stringify(text).replace(/\\(?:u[0-9a-f]{4}|.)/g, (escape) =>
    escape.length === 6 ? `\\u${escape.slice(2).toUpperCase()}` : escape,
  );
}

/** Source: Double.toString. */
export function printDouble(value: number): string {
  if (value === 0) return Object.is(value, -0) ? "-0.0" : "0.0";
  const withFraction = (digits: string) => (digits.includes(".") ? digits : `${digits}.0`);
  const size = Math.abs(value);
  if (size >= 1e-3 && size < 1e7) return withFraction(String(value));
  const [digits, exponent] = value.toExponential().split("e");
  return `${withFraction(digits!)}E${Number(exponent)}`;
}

/**
 * Reprints a JSON number with all its digits as Java does, which uses an exponent for very small numbers and for a negative
 * scale.
 * Source: BigDecimal.toString.
 */
function printDecimal(text: string): string {
  const [, minus, whole, fraction = "", power = "0"] = /^(-?)(\d+)(?:\.(\d+))?(?:e(.+))?$/i.exec(text)!;
  if (Math.abs(Number(power)) > DIGITS_MAX) throw new JsonError(`the exponent of ${text} is beyond ${DIGITS_MAX}`);
  const digits = (whole! + fraction).replace(/^0+(?=\d)/, "");
  const sign = digits === "0" ? "" : minus!;
  const scale = fraction.length - Number(power);
  const exponent = digits.length - 1 - scale;
  if (scale === 0) return sign + digits;
  if (scale < 0 || exponent < -6) {
    return `${sign}${digits.replace(/^\d(?=\d)/, "$&.")}E${exponent < 0 ? "" : "+"}${exponent}`;
  }
  const padded = digits.padStart(scale + 1, "0");
  return `${sign}${padded.slice(0, -scale)}.${padded.slice(-scale)}`;
}
