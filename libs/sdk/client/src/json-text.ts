// JSON for the serde `json`. `JSON.stringify` writes NaN as null and a Set as {}, and `JSON.parse` rounds long numbers. Both are much
// faster than any replacement, so they run first, and a value is examined only if its text has a trace of such a loss.
import { types } from "node:util";

const TRACE_OF_LOSS = /null|\{(\}|"0":)/;
/** A double holds each number that is shorter, and whose exponent has at most two digits. */
const LONG_NUMBER = /\d[\d.]{15,}(?:e[+-]?\d+)?|\d[\d.]*e[+-]?\d{3,}/gi;
/** The built-in objects whose content JSON does not restore. */
const OPAQUE = /^\[object (\w*Map|\w*Set|\w*ArrayBuffer|\w+Array|DataView|RegExp|Error|Promise)\]$/;

/** Prints a `bigint` with all its digits. @throws TypeError for a value that JSON would change */
export function printJsonText(value: unknown): string {
  let text: string;
  try {
    text = JSON.stringify(value);
  } catch {
    // Any cause other than a bigint throws again.
    text = JSON.stringify(value, (_, each: unknown) => (typeof each === "bigint" ? JSON.rawJSON(String(each)) : each));
  }
  const problem = TRACE_OF_LOSS.test(text) ? lossIn(value) : undefined;
  if (problem !== undefined) throw new TypeError(`value${problem}, which JSON cannot hold`);
  return text;
}

/** Returns the path and the kind of the first value that is lost. */
function lossIn(value: unknown): string | undefined {
  if (typeof value === "number") return Number.isFinite(value) ? undefined : ` is ${value}`;
  if (typeof value !== "object" || value === null) return undefined;
  if (types.isDate(value) && Number.isNaN(value.getTime())) return " is an invalid Date";
  if ("toJSON" in value) return undefined;
  if (Array.isArray(value)) {
    for (const [index, item] of value.entries()) {
      const isOmitted = item === undefined || typeof item === "function" || typeof item === "symbol";
      const problem = isOmitted ? ` is of type ${typeof item}` : lossIn(item);
      if (problem !== undefined) return `[${index}]${problem}`;
    }
    return undefined;
  }
  const kind = value.constructor === Object ? undefined : OPAQUE.exec(Object.prototype.toString.call(value))?.[1];
  if (kind !== undefined) return ` is an instance of ${kind}`;
  for (const key of Object.keys(value)) {
    const problem = lossIn((value as Record<string, unknown>)[key]);
    if (problem !== undefined) return `.${key}${problem}`;
  }
  return undefined;
}

/** Reads an integer that a `number` would change as a `bigint`. @throws SyntaxError, or RangeError for such a fraction */
export function parseJsonText(text: string): unknown {
  if (text.match(LONG_NUMBER)?.every(isDouble) ?? true) return JSON.parse(text);
  return JSON.parse(text, (key, value: unknown, context?: { source?: string }) => {
    const source = context?.source;
    if (typeof value !== "number" || source === undefined || isDouble(source)) return value;
    if (/^-?\d+$/.test(source)) return BigInt(source);
    const what = `a number cannot hold the value of ${JSON.stringify(key)}, which would become ${value}`;
    throw new RangeError(`${what}; read it with parseJson of moldau/serdes`);
  });
}

/** Whether the text is a printed double. Other languages print more digits of a fraction than JavaScript does. */
function isDouble(text: string): boolean {
  const double = Number(text);
  if (String(double) === text) return true;
  if (/^-?\d+$/.test(text)) return Number.isSafeInteger(double);
  const digits = digitsOf(text);
  if (digits === "") return true;
  if (!Number.isFinite(double) || digits.length > 100) return false;
  return [double.toExponential(), double.toPrecision(digits.length)].some((each) => digitsOf(each) === digits);
}

function digitsOf(text: string): string {
  return /[1-9](?:\d*[1-9])?/.exec(text.replace(/e.*|\./gi, ""))?.[0] ?? "";
}
