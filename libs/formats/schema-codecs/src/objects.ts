// How the codecs look at JavaScript values. Type tests also work across realms, such as Jest's sandbox.
// A `Mismatch` is the error for a value that does not fit its schema.
import { types } from "node:util";
import { Mismatch, shortened } from "./codec-error";
import { isNumeric, numberIn } from "./numbers";

export type Fields = Record<string, unknown>;

/** A plain object or a class instance, but no array, `Date`, `Map` or other built-in object. */
export function isFields(value: unknown): value is Fields {
  return Object.prototype.toString.call(value) === "[object Object]";
}

/** Includes getters and inherited fields, but no inherited methods such as `toString`. */
export function fieldOf(object: Fields, name: string): unknown {
  if (Object.hasOwn(object, name)) return object[name];
  const inherited = name === "__proto__" ? undefined : object[name];
  return typeof inherited === "function" ? undefined : inherited;
}

/** The enumerable properties that have a value, including inherited ones. */
export function keysOf(object: Fields): string[] {
  const keys = [];
  for (const key in object) if (fieldOf(object, key) !== undefined) keys.push(key);
  return keys;
}

/** The names under which an object has a value that `keysOf` does not find, such as a getter of its class. */
export function hiddenKeysOf(object: Fields, names: Iterable<string>): string[] {
  if (Object.getPrototypeOf(object) === Object.prototype) return [];
  const listed = new Set(keysOf(object));
  return [...names].filter((name) => !listed.has(name) && fieldOf(object, name) !== undefined);
}

/** The entries of a `Map` or an object, for types whose schema does not list the keys. Undefined for other values. */
export function entriesOf(value: unknown): [unknown, unknown][] | undefined {
  if (types.isMap(value)) return [...value];
  if (!isFields(value)) return undefined;
  const keys = keysOf(value);
  if (keys.length === 0 && hasGetters(value)) {
    throw new Mismatch(`${describe(value)} has no enumerable properties; convert it to a plain object`);
  }
  return keys.map((key) => [key, value[key]]);
}

function hasGetters(object: Fields): boolean {
  const prototype: unknown = Object.getPrototypeOf(object);
  if (!isFields(prototype) || Object.getPrototypeOf(prototype) === null) return false;
  return Object.values(Object.getOwnPropertyDescriptors(prototype)).some((each) => each.get) || hasGetters(prototype);
}

/** Sets a field with any name, including `__proto__`, for which an assignment would change the object's prototype. */
export function put(object: Fields, key: string, value: unknown): void {
  if (key !== "__proto__") object[key] = value;
  else Object.defineProperty(object, key, { value, enumerable: true, writable: true, configurable: true });
}

/** Applies `toJSON` as `JSON.stringify` does, except that an invalid `Date` is rejected. */
export function afterToJson(value: unknown): unknown {
  // Programs define `BigInt.prototype.toJSON`, because `JSON.stringify` rejects a bigint without it.
  if (typeof value === "bigint") return withoutRawJson((value as { toJSON?(): unknown }).toJSON?.() ?? value);
  if (typeof value !== "object" || value === null || isNumeric(value)) return value;
  if (types.isDate(value)) return new Date(millisecondsOf(value)).toISOString();
  if (types.isBoxedPrimitive(value)) return value.valueOf();
  return withoutRawJson("toJSON" in value && typeof value.toJSON === "function" ? value.toJSON() : value);
}

/** `JSON.rawJSON` wraps the text of a primitive value in an object. */
function withoutRawJson(value: unknown): unknown {
  if (!JSON.isRawJSON(value)) return value;
  const { rawJSON } = value;
  return numberIn(rawJSON) ?? JSON.parse(rawJSON);
}

export function millisecondsOf(date: Date): number {
  if (Number.isNaN(date.getTime())) throw new Mismatch("the Date is invalid");
  return date.getTime();
}

/** UTF-8 cannot encode half of a surrogate pair, and encoders replace it with U+FFFD. */
export function wellFormed(text: string): string {
  if (/\p{Surrogate}/u.test(text)) throw new Mismatch("the string has a lone surrogate, which UTF-8 cannot encode");
  return text;
}

export function unexpected(expected: string, value: unknown): Mismatch {
  return new Mismatch(`expected ${shortened(expected, 200)}, found ${describe(value)}`);
}

function describe(value: unknown): string {
  if (typeof value === "string") return JSON.stringify(shortened(value, 40));
  if (typeof value === "function") return "a function";
  if (typeof value !== "object" || value === null || isNumeric(value)) return shortened(String(value), 40);
  if (Array.isArray(value)) return "an array";
  const name: unknown = Object.getPrototypeOf(value)?.constructor?.name;
  return typeof name === "string" && name !== "Object" && name !== "" ? `an instance of ${name}` : "an object";
}

/** Adds `step` to the path of a mismatch. */
export function under<T>(step: string | number, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw Mismatch.under(step, error);
  }
}
