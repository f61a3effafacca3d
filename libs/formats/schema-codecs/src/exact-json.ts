// JSON that loses nothing. `JSON.parse` rounds numbers and drops duplicate keys; `JSON.stringify` turns NaN into null and a Set into {}.
import { buildJson, closingQuote, type JsonBuilder } from "@moldau/schema-language";
import { Mismatch, shortened } from "./codec-error";
import { ExactNumber, numberOf } from "./numbers";
import { afterToJson, entriesOf, type Fields, put, under, unexpected } from "./objects";

const QUOTE = 0x22;
const COLON = 0x3a;
const POINT = 0x2e;
const ZERO = 0x30;
const NINE = 0x39;
const LOWER_E = 0x65;
const LOWER_CASE_BIT = 0x20;

const exactValues: JsonBuilder<Fields> = {
  number: numberOf,
  object: () => ({}),
  set(object, key, value) {
    if (Object.hasOwn(object, key))
      throw new SyntaxError(`the key ${shortened(JSON.stringify(key), 40)} occurs twice in an object`);
    put(object, key, value);
  },
};

/**
 * `JSON.parse`, but an integer beyond 2^53 becomes a `bigint`, and any other number that a double cannot hold an `ExactNumber`.
 * @throws SyntaxError, also for an object with a duplicate key
 */
export function parseJson(text: string): unknown {
  const parsed: unknown = JSON.parse(text);
  // The native result is exact unless a duplicate key was dropped, which makes the counts differ, or a number may have been
  // rounded.
  return keysInText(text) === keysInValue(parsed) ? parsed : buildJson(text, exactValues);
}

/**
 * Counts the object keys in the text. Returns -1 if a number may need more than a double: one with over 15 characters, or with an
 * exponent.
 */
function keysInText(text: string): number {
  let keys = 0;
  let digits = 0;
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if ((code >= ZERO && code <= NINE) || code === POINT) {
      if (++digits > 15) return -1;
      continue;
    }
    if (digits > 0 && (code | LOWER_CASE_BIT) === LOWER_E) return -1;
    digits = 0;
    if (code === COLON) keys++;
    else if (code === QUOTE) at = closingQuote(text, at);
  }
  return keys;
}

function keysInValue(root: unknown): number {
  let keys = 0;
  for (const pending = [root]; pending.length > 0;) {
    const value = pending.pop();
    if (typeof value !== "object" || value === null) continue;
    const children: unknown[] = Array.isArray(value) ? value : Object.values(value);
    if (children !== value) keys += children.length;
    for (const child of children) if (typeof child === "object") pending.push(child);
  }
  return keys;
}

/**
 * `JSON.stringify`, but a `bigint`, an `ExactNumber` and -0 are printed exactly, and a `Map` as an object.
 * @throws Error for a value that JSON cannot represent, such as NaN or a `Set`
 */
export function printJson(value: unknown, indent = 0): string {
  if (indent <= 0 && isPlain(value)) return JSON.stringify(value);
  return print(value ?? null, indent > 0 ? "\n" : "", " ".repeat(Math.max(indent, 0)));
}

/** Whether a value has only the types that `JSON.parse` returns, which `JSON.stringify` prints exactly, and much faster. */
function isPlain(value: unknown): boolean {
  if (typeof value === "number") return Number.isFinite(value) && !Object.is(value, -0);
  if (typeof value !== "object") return typeof value === "string" || typeof value === "boolean";
  if (value === null) return true;
  if ("toJSON" in value) return false;
  if (Array.isArray(value)) {
    for (const item of value) if (!isPlain(item)) return false;
    return true;
  }
  if (Object.getPrototypeOf(value) !== Object.prototype) return false;
  for (const key in value) if (!isPlain((value as Fields)[key])) return false;
  return true;
}

/**
 * `margin` is the line break and indentation of the current level, and `indent` is what each level adds. Both are empty for
 * compact output.
 */
function print(given: unknown, margin: string, indent: string): string {
  const value = afterToJson(given);
  if (typeof value === "string") return JSON.stringify(value);
  if (Object.is(value, -0)) return "-0";
  if (value === null || typeof value === "boolean" || Number.isFinite(value)) return String(value);
  if (typeof value === "bigint" || value instanceof ExactNumber) return value.toString();
  const inner = margin + indent;
  const joined = (parts: string[]) => (parts.length === 0 ? "" : inner + parts.join(`,${inner}`) + margin);
  if (Array.isArray(value))
    return `[${joined(Array.from(value, (item, i) => under(i, () => print(item, inner, indent))))}]`;
  const entries = entriesOf(value);
  if (entries === undefined) throw unexpected("a JSON value", value);
  const members = [];
  for (const [key, member] of entries) {
    if (typeof key !== "string") throw unexpected("a string as a key", key);
    if (member === undefined || typeof member === "function") continue;
    try {
      members.push(`${JSON.stringify(key)}:${indent && " "}${print(member, inner, indent)}`);
    } catch (error) {
      throw Mismatch.under(key, error);
    }
  }
  return `{${joined(members)}}`;
}
