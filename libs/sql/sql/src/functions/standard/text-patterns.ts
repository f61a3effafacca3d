// FORMAT, TO_CHAR of numbers, and SIMILAR TO. A pattern of PostgreSQL that is not listed here is rejected.
import { type DataType, type Decimal, excerpt, Types, type Value, ValueError } from "@moldau/rows";
import { checkLength } from "../../values/limits";
import { standardConverterOf } from "../../values/standard-casts";
import { bound, type Implementation, strict, type Variant, type VariantsByName } from "../definition";

function textPrinterOf(type: DataType): (value: Value) => Value {
  if (type.kind === "STRING") return (text) => text;
  if (type.kind === "BOOLEAN") return (value) => (value !== null ? "ft"[Number(value)]! : null);
  const print = standardConverterOf(type, Types.STRING);
  if (!print) throw new ValueError("an argument must be converted to text first");
  return print;
}

/** PostgreSQL's `quote_literal`. */
export function quoteLiteral(text: string): string {
  return `${text.includes("\\") ? "E" : ""}'${text.replace(/['\\]/g, "$&$&")}'`;
}

/** Implements FORMAT: `%s` inserts the next value, `%L` inserts it as a quoted literal, and `%2$s` selects a value by position. */
function formatted(pattern: string, values: readonly (string | null)[]): string {
  let [next, length] = [0, pattern.length];
  return pattern.replace(/%%|%(?:([1-9]\d*)\$)?([sL])?/g, (all, position?: string, conversion?: string) => {
    if (all === "%%") return "%";
    if (conversion === undefined) throw new ValueError("a pattern can have %s, %L and %%, and positions as in %1$s");
    if (position !== undefined) next = Number(position) - 1;
    const value = values[next++];
    if (value === undefined) throw new ValueError("the pattern needs more arguments");
    checkLength((length += value?.length ?? 0));
    if (conversion === "s") return value ?? "";
    return value === null ? "NULL" : quoteLiteral(value);
  });
}

const format: Variant<Implementation> = {
  ...bound("pattern STRING, values ANY...", "STRING", ({ types: [, ...types] }) => {
    const printers = types.map(textPrinterOf);
    return (pattern: string | null, ...values: Value[]) =>
      pattern && formatted(pattern, values.map((value, index) => printers[index]!(value)) as (string | null)[]);
  }),
  acceptsNull: true,
};

/** The digits of the whole part in the places of its pattern. Places before the first digit are spaces. */
function wholeText(places: string, digits: string): string {
  const firstZero = places.indexOf("0");
  let [text, left] = ["", digits.length];
  for (let index = places.length - 1; index >= 0; index--) {
    const isForced = firstZero >= 0 && index >= firstZero;
    if (left === 0 && !isForced) text = ` ${text}`;
    else if (places[index] === ",") text = `,${text}`;
    else text = (left > 0 ? digits[--left]! : "0") + text;
  }
  return text;
}

/**
 * Compiles a pattern of TO_CHAR, such as `FM9,990.09`. A 9 is an optional digit, a 0 is always printed, G and D stand for
 * the comma and the point, and FM removes the padding. A number that does not fit is printed as `#` signs.
 */
function numberPrinterOf(pattern: string): (value: Decimal) => string {
  const plain = pattern.toUpperCase().replaceAll("G", ",").replace("D", ".");
  const [, fill, whole, fraction = ""] = /^(FM)?([09](?:,?[09])*)(?:\.([09]+))?$/.exec(plain) ?? [];
  if (whole === undefined || /9.*0/.test(fraction))
    throw new ValueError(`the pattern ${excerpt(pattern)} is not supported; use 9, 0, commas, a point and FM`);
  const digitsMax = whole.replaceAll(",", "").length;
  const point = fraction === "" ? "" : ".";
  const optionalZeros = new RegExp(`0{0,${fraction.replaceAll("0", "").length}}$`);
  return (value) => {
    const { unscaled } = value.withScale(fraction.length, "half-up");
    const sign = unscaled < 0n ? "-" : " ";
    const all = String(unscaled < 0n ? -unscaled : unscaled).padStart(fraction.length, "0");
    const digits = all.slice(0, all.length - fraction.length);
    let text: string;
    if (digits.length > digitsMax) text = `${whole}${point}${fraction}`.replace(/\d/g, "#");
    else {
      const places = all.slice(digits.length);
      const shown = fill ? places.replace(optionalZeros, "") : places;
      text = wholeText(whole, digits === "" && shown === "" ? "0" : digits) + point + shown;
    }
    const signed = text.replace(/^ */, (spaces) => spaces + sign);
    return fill ? signed.trimStart() : signed;
  };
}

export const numberToChar = ["DECIMAL", "DOUBLE"].map((type) =>
  bound(`value ${type}, pattern CONST STRING`, "STRING", ({ constants: [, pattern] }) => {
    if (type === "DOUBLE") throw new ValueError("a double must be cast to NUMERIC first");
    return numberPrinterOf((pattern as string | null) ?? "9");
  }),
);

/** The regular expression for a pattern of SIMILAR TO. Source: similar_escape_internal in PostgreSQL's regexp.c. */
function similarToRegexp(pattern: string, escape = "\\"): string {
  if (escape.length > 1) throw new ValueError("ESCAPE takes one character");
  let [source, isEscaped, isInClass] = ["", false, false];
  for (const character of pattern) {
    if (isEscaped) source += `\\${character}`;
    else if (character === "\\" && escape !== "\\") source += "\\\\";
    else if (character !== escape) {
      source += isInClass ? character : (SIMILAR_PARTS[character] ?? character);
      isInClass = isInClass ? character !== "]" || /\[:\w+:\]$/.test(source.slice(-12)) : character === "[";
    }
    isEscaped = !isEscaped && character === escape;
  }
  return `^(?:${source})$`;
}

const SIMILAR_PARTS: Readonly<Record<string, string>> = { "%": ".*", _: ".", ".": "\\.", "^": "\\^", $: "\\$" };

export const textPatternFunctions: VariantsByName = {
  FORMAT: [format],
  SIMILAR_TO_ESCAPE: [strict("pattern STRING, [escape STRING]", "STRING", similarToRegexp)],
};
