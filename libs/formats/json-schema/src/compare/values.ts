// The compatibility rules for strings, numbers and listed values. A rule returns the findings where the writer's schema allows
// a value that the reader's rejects, or an empty list. `sides` holds the names that messages use for the two schemas.
import {
  type Budget,
  isArray,
  isObject,
  type Json,
  JsonNumber,
  listed,
  printJson,
  shortened,
} from "@moldau/schema-language";
import type { Shape } from "../shape";
import { allRules, differs, finding, type Rule, upperCase } from "./rule";

/** Returns the rule for keywords such as `minimum`. A reader's bounds may be wider than the writer's, or absent. */
export function bounds(...keywords: string[]): Rule {
  return (reader, writer, { sides }) =>
    keywords.flatMap((keyword) => {
      const [read, written] = [reader.number(keyword), writer.number(keyword)];
      if (read === undefined) return [];
      const isUpper = /max/i.test(keyword);
      // If the writer has no bound, the comparison with NaN is false, and the reader's bound is reported as added.
      if (isUpper ? Number(read) >= Number(written) : Number(read) <= Number(written)) return [];
      const tightening = isUpper ? "DECREASED" : "INCREASED";
      const change = written === undefined ? "ADDED" : tightening;
      const rule = `the bound of ${sides.reader} has to be the same, ${isUpper ? "higher" : "lower"} or absent`;
      return finding(
        `${upperCase(keyword)}_${change}`,
        `/${keyword}`,
        `${keyword} ${differs(sides, read, written)}; ${rule}`,
      );
    });
}

const pattern: Rule = (reader, writer, { sides }) => {
  const [read, written] = [reader.value("pattern"), writer.value("pattern")];
  if (typeof read !== "string" || read === written) return [];
  const before = typeof written === "string" ? shortened(written) : undefined;
  const message = `pattern ${differs(sides, shortened(read), before)}; that of ${sides.reader} has to be the same text, or absent`;
  return finding(before === undefined ? "PATTERN_ADDED" : "PATTERN_CHANGED", "/pattern", message);
};

const multipleOf: Rule = (reader, writer, { sides, budget }) => {
  const [read, written] = [reader.number("multipleOf"), writer.number("multipleOf")];
  if (read === undefined || (written !== undefined && divides(read, written, budget))) return [];
  let change: "ADDED" | "EXPANDED" | "CHANGED" = "ADDED";
  if (written !== undefined) change = divides(written, read, budget) ? "EXPANDED" : "CHANGED";
  const message = `multipleOf ${differs(sides, read, written)}; that of ${sides.reader} has to divide the other, or be absent`;
  return finding(`MULTIPLE_OF_${change}`, "/multipleOf", message);
};

const wholeness: Rule = (reader, writer, { sides }) =>
  reader.kind === "integer" && writer.kind === "number"
    ? finding("TYPE_NARROWED", "", `the type ${differs(sides, "integer", "number")}; only number reads both`)
    : [];

export const strings = allRules(bounds("maxLength", "minLength"), pattern);
export const numbers = allRules(
  bounds("maximum", "minimum", "exclusiveMaximum", "exclusiveMinimum"),
  multipleOf,
  wholeness,
);

/** The rule for `enum` and `const`. */
export const listedValues: Rule = (reader, writer, { sides, budget }) => {
  const valuesOf = (shape: Shape) => {
    const values = shape.kind === "enum" ? shape.list("enum") : [shape.json.get("const")!];
    return new Map(values.map((value) => [fingerprint(value, budget), value]));
  };
  const [read, written] = [valuesOf(reader), valuesOf(writer)];
  const missing = [...written].filter(([key]) => !read.has(key)).map(([, value]) => printJson(value));
  if (missing.length === 0) return [];
  const kind = read.size + missing.length === written.size ? "ENUM_ARRAY_NARROWED" : "ENUM_ARRAY_CHANGED";
  return finding(
    kind,
    `/${reader.kind}`,
    `${sides.reader} lacks ${listed(missing)}; it needs every value of ${sides.writer}`,
  );
};

/** Returns a text that is equal for values that JSON Schema counts as equal. */
export function fingerprint(value: Json, budget: Budget): string {
  const text = (each: Json) => fingerprint(each, budget);
  let result: string;
  if (isArray(value)) result = `[${value.map(text).join()}]`;
  else if (isObject(value))
    result = `{${[...value]
      .map(([key, each]) => text(key) + text(each))
      .sort()
      .join()}}`;
  else if (value instanceof JsonNumber) result = value.isInteger ? value.text : String(Number(value.text));
  else result = JSON.stringify(value);
  budget.spend(0.25 + result.length / 200);
  return result;
}

/** Uses exact decimal arithmetic, so 0.1 divides 0.3. */
function divides(divisor: string, number: string, budget: Budget): boolean {
  const [a, b] = [decimalOf(divisor), decimalOf(number)];
  budget.spend((divisor.length + number.length + Math.abs(a.exponent - b.exponent)) / 10);
  const whole = ({ digits, exponent }: typeof a) => digits * 10n ** BigInt(exponent - Math.min(a.exponent, b.exponent));
  return a.digits === 0n ? b.digits === 0n : whole(b) % whole(a) === 0n;
}

function decimalOf(text: string): { digits: bigint; exponent: number } {
  const [mantissa = "", power = "0"] = text.split("E");
  const [whole = "", fraction = ""] = mantissa.split(".");
  return { digits: BigInt(whole + fraction), exponent: Number(power) - fraction.length };
}
