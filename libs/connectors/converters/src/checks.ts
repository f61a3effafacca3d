// Checks that a value has the type of its schema. All formats use them, so that none coerces or rounds a value.
import { ConfigError, DataError, Decimal, fieldOf, formatJson, isDecimal, isMap, isStruct } from "@moldau/connect";
import type { Schema, Struct, Value } from "@moldau/connect";

/** A value that does not fit. Its path grows while it is thrown outwards, so that valid values pay nothing for paths. */
export class Mismatch extends DataError {
  private path = "";

  constructor(private readonly problem: string) {
    super(`The value ${problem}.`);
  }

  static inField(name: string, error: unknown): unknown {
    if (!(error instanceof Mismatch)) return error;
    error.path = error.path === "" ? name : `${name}.${error.path}`;
    error.message = `The field ${error.path} ${error.problem}.`;
    return error;
  }
}

export function unexpected(expected: string, value: Value): Mismatch {
  const text = formatJson(value);
  return new Mismatch(`must be ${expected}, but is ${text.length > 40 ? `${text.slice(0, 40)}…` : text}`);
}

export function missing(): Mismatch {
  return new Mismatch("is null, but it is required and has no default");
}

export const INTEGER_BITS = { int8: 8, int16: 16, int32: 32, int64: 64 } as const;

export function asInteger(value: Value, bits: 8 | 16 | 32 | 64): number | bigint {
  if (typeof value === "number") {
    // The shifts keep only the low bits, with their sign, so they leave exactly the integers in range unchanged.
    const shift = 32 - bits;
    if (bits === 64 ? Number.isSafeInteger(value) : (value << shift) >> shift === value) return value;
  } else if (typeof value === "bigint" && BigInt.asIntN(bits, value) === value) {
    return Number.isSafeInteger(Number(value)) ? Number(value) : value;
  }
  throw unexpected(`an integer of ${bits} bits`, value);
}

export function asNumber(value: Value): number {
  if (typeof value === "number") return value;
  throw unexpected("a number", value);
}

export function asBoolean(value: Value): boolean {
  if (typeof value === "boolean") return value;
  throw unexpected("a boolean", value);
}

export function asString(value: Value): string {
  if (typeof value === "string") return value;
  throw unexpected("a string", value);
}

export function asBytes(value: Value): Uint8Array {
  if (ArrayBuffer.isView(value)) return value;
  throw unexpected("bytes", value);
}

export function asArray(value: Value): readonly Value[] {
  if (Array.isArray(value)) return value as Value[];
  throw unexpected("an array", value);
}

export function asStruct(value: Value): Struct {
  if (isStruct(value)) return value;
  throw unexpected("a struct", value);
}

/** Returns the entries of a map. A plain object is accepted too, because custom connectors often write one. */
export function asEntries(value: Value): (readonly [Value, Value])[] {
  if (isMap(value)) return [...value];
  if (isStruct(value)) return Object.keys(value).map((key) => [key, fieldOf(value, key)]);
  throw unexpected("a map", value);
}

export function asDecimal(value: Value, scale: number): Decimal {
  try {
    if (isDecimal(value)) return value.withScale(scale);
    if (typeof value === "number" || typeof value === "bigint") return Decimal.of(value).withScale(scale);
  } catch {
    // The value would have to be rounded, which the error below reports.
  }
  throw unexpected(`a decimal number of scale ${scale}`, value);
}

export function scaleOf({ parameters }: Schema): number {
  if (/^-?\d{1,4}$/.test(parameters?.scale ?? "")) return Number(parameters!.scale);
  throw new DataError("The schema of a decimal number needs the parameter scale.");
}

/** Whether `struct[name]` could return what the struct inherits, such as its constructor. */
export function isInherited(name: string): boolean {
  return name in Object.prototype;
}

/** What stands for null: the schema's default, or null. @throws Mismatch if there is neither */
export function substituteOf(schema: Schema, replacesNull: boolean): Value {
  const { defaultValue = null, optional } = schema;
  if (defaultValue !== null && replacesNull) return defaultValue;
  if (optional) return null;
  if (defaultValue !== null) return defaultValue;
  throw missing();
}

/**
 * Throws a ConfigError if there is no schema. A connector that omits schemas does so for all records, so no single record is at
 * fault.
 */
export function requireSchema(schema: Schema | undefined, converterName: string): Schema {
  if (schema !== undefined) return schema;
  throw new ConfigError(
    `${converterName} needs records with a schema. Use JsonConverter or JsonSchemaConverter instead.`,
  );
}

/** Connect's schemas are finite trees, so the records of a schema that contains itself are read without a schema. */
export class RecursiveSchema extends Error {}
