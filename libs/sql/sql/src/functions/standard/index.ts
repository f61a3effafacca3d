// The scalar functions that only the standard dialect has. They give way to an operator's own.
import { DAY_MS, INFINITE_MS, type Value, ValueError } from "@moldau/rows";
import { type List, valuesEqual } from "../../values/compare";
import { joinBounded } from "../../values/limits";
import { parseArrayText } from "../../values/meanings";
import { standardConverterOf } from "../../values/standard-casts";
import { bound, nullable, strict, type VariantsByName, viewVariant } from "../definition";
import { regexpTest } from "../regexps/standard-regexps";
import { ageFunctions } from "./age";
import { arrayOperators } from "./arrays";
import { jsonFunctions } from "./json";
import { jsonBuilders } from "./json-builders";
import { likeAnyFunctions } from "./like-any";
import { numberToChar, textPatternFunctions } from "./text-patterns";
import { patternFunctions } from "./time-patterns";
import { timeZoneVariants } from "./zones";

function equalsAny(value: Value, list: List | null): boolean | null {
  if (list === null || (value === null && list.length > 0)) return null;
  return list.some((each) => valuesEqual(each, value)) || (list.includes(null) ? null : false);
}

const equalsAnyInText = bound("value T, array STRING", "BOOLEAN", ({ types: [type, text] }) => {
  const convert = standardConverterOf(text!, type!);
  if (!convert) throw new ValueError("the elements cannot be read from text");
  return (value: Value, array: string | null) =>
    equalsAny(value, array === null ? null : parseArrayText(array).map(convert));
});

function translate(text: string, from: string, to: string): string {
  const [old, replacements] = [Array.from(from), Array.from(to)];
  const table = new Map(old.map((character, index) => [character, replacements[index] ?? ""] as const).reverse());
  return Array.from(text, (character) => table.get(character) ?? character).join("");
}

/** The planner calls it for a subquery that is used as a value. */
function checkSingleRow(hasSeveral: boolean): false {
  if (hasSeveral) throw new ValueError("a subquery that is used as a value has more than one row");
  return false;
}

const FUNCTIONS: VariantsByName = {
  ...jsonFunctions,
  ...patternFunctions,
  CHECK_SINGLE_ROW: [strict("several BOOLEAN", "BOOLEAN", checkSingleRow)],
  ISFINITE: [
    strict("time TIMESTAMP", "BOOLEAN", (ms: number) => Math.abs(ms) < INFINITE_MS),
    strict("time DATE", "BOOLEAN", (days: number) => Math.abs(days) < INFINITE_MS / DAY_MS),
  ],
  TIMEZONE: timeZoneVariants,
  TEXTREGEXEQ: [regexpTest({ ignoresCase: false })],
  TEXTICREGEXEQ: [regexpTest({ ignoresCase: true })],
  EQUALS_ANY: [nullable("value T, array ARRAY<T>", "BOOLEAN", equalsAny), { ...equalsAnyInText, acceptsNull: true }],
  TRANSLATE: [strict("text STRING, from STRING, to STRING", "STRING", translate)],
  ARRAY_TO_STRING: [
    bound("array ARRAY<T>, separator STRING", "STRING", ({ types: [array, text], environment }) => {
      const print =
        array?.kind === "ARRAY" &&
        array.element.kind !== "BOOLEAN" &&
        standardConverterOf(array.element, text!, environment);
      if (!print) throw new ValueError("the elements must be converted to text first");
      return (list: List, separator: string) =>
        joinBounded(list.filter((each) => each !== null).map(print) as string[], separator);
    }),
  ],
};

/** They follow the other variants of their names, which therefore win a tie. */
const OF_VIEWS: VariantsByName = {
  ...ageFunctions,
  ...arrayOperators,
  ...jsonBuilders,
  ...likeAnyFunctions,
  ...textPatternFunctions,
  TO_CHAR: numberToChar,
};

export function standardFunction(name: string): VariantsByName[string] | undefined {
  const variantsIn = (table: VariantsByName) => (Object.hasOwn(table, name) ? table[name]! : []);
  const variants = [...variantsIn(FUNCTIONS), ...variantsIn(OF_VIEWS).map(viewVariant)];
  return variants.length > 0 ? variants : undefined;
}
