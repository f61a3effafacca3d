// Numbers and strings as Java and Jackson print them. A key with other bytes would go to another partition.
import type { Decimal } from "@moldau/connect";
import { printDouble } from "@moldau/schema-language";

/** Source: Double.toString. */
export function doubleText(value: number): string {
  return Number.isFinite(value) ? printDouble(value) : String(value);
}

/** Source: BigDecimal.toString. */
export function decimalText(value: Decimal): string {
  const exponent = value.precision - 1 - value.scale;
  if (value.scale >= 0 && exponent >= -6) return value.toString();
  return `${String(value.unscaled).replace(/\d(?=\d)/, "$&.")}E${exponent < 0 ? "" : "+"}${exponent}`;
}

const NEEDS_ESCAPE = /["\\\u0000-\u001f\ud800-\udfff]/;
const ALL_ESCAPED = new RegExp(NEEDS_ESCAPE, "g");
const SHORT_ESCAPES = new Map([...'"\\\b\t\n\f\r'].map((each) => [each, JSON.stringify(each).slice(1, -1)]));

function escape(character: string): string {
  return SHORT_ESCAPES.get(character) ?? `\\u${character.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0")}`;
}

/** Jackson's UTF8JsonGenerator writes hexadecimal digits in upper case, and escapes surrogates. */
export function quoted(text: string): string {
  return NEEDS_ESCAPE.test(text) ? `"${text.replace(ALL_ESCAPED, escape)}"` : `"${text}"`;
}
