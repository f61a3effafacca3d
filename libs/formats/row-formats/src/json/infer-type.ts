import { type DataType, DECIMAL_DIGITS_MAX, isoPartsOf, Types } from "@moldau/rows";
import { compareNumbers } from "@moldau/schema-codecs";
import { isArray, isObject, type Json, JsonNumber } from "@moldau/schema-language";

/** An object with more keys than this uses them as data. */
const FIELDS_MAX = 500;
/** Holds nearly every 128-bit integer. */
const LONG_INTEGER_DIGITS = 38;

/** The narrowest type that reads all samples. Where they disagree, or are all null, it is STRING, which reads any JSON. */
export function typeOfSamples(samples: readonly Json[]): DataType {
  const present = samples.filter((sample) => sample !== null);
  if (present.length === 0) return Types.STRING;
  if (present.every((sample) => typeof sample === "boolean")) return Types.BOOLEAN;
  if (present.every((sample) => sample instanceof JsonNumber)) {
    if (!present.every(({ isInteger }) => isInteger)) return fractionTypeOf(present.map(({ text }) => text));
    if (present.every(({ text }) => BigInt.asIntN(64, BigInt(text)) === BigInt(text))) return Types.BIGINT;
    const digits = present.reduce((most, { text }) => Math.max(most, text.length), LONG_INTEGER_DIGITS);
    return digits <= DECIMAL_DIGITS_MAX ? Types.decimal(digits, 0) : Types.DOUBLE;
  }
  if (present.every((sample) => typeof sample === "string" && isoPartsOf(sample)?.hasTime))
    return { kind: "STRING", holdsTimes: true };
  if (present.every(isArray)) return Types.array(typeOfSamples(present.flatMap((sample) => sample)));
  if (!present.every(isObject)) return Types.STRING;
  const members = new Map<string, Json[]>();
  for (const [name, value] of present.flatMap((sample) => [...sample])) {
    const values = members.get(name);
    if (values) values.push(value);
    else members.set(name, [value]);
  }
  if (members.size > FIELDS_MAX) return Types.map(Types.STRING, typeOfSamples([...members.values()].flat()));
  return Types.struct(Array.from(members, ([name, values]) => ({ name, type: typeOfSamples(values) })));
}

/** DOUBLE, unless that would round a number that a DECIMAL keeps. */
function fractionTypeOf(texts: readonly string[]): DataType {
  if (texts.some((text) => /e/i.test(text)) || texts.every(isDouble)) return Types.DOUBLE;
  const digitsOf = (part: 0 | 1) => texts.reduce((most, text) => Math.max(most, text.split(".")[part]?.length ?? 0), 0);
  const precision = Math.max(LONG_INTEGER_DIGITS, digitsOf(0) + digitsOf(1));
  return precision <= DECIMAL_DIGITS_MAX ? Types.decimal(precision, digitsOf(1)) : Types.DOUBLE;
}

/** Whether the text is a printed double. C prints a double with 17 digits, as in 0.10000000000000001. */
function isDouble(text: string): boolean {
  const double = Number(text);
  const forms = Number.isFinite(double) ? [String(double), double.toPrecision(17)] : [];
  return forms.some((form) => compareNumbers(form, text) === 0);
}
