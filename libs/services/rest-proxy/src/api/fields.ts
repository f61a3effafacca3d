// The schemas of common fields. Request bodies are strict objects unless they say otherwise: a misspelled `value` would
// write a tombstone.
import { type Static, type TSchema, Type } from "@moldau/validation";

export const anything = Type.Unknown();
export const flag = Type.Boolean();
export const text = Type.String();
/** Fits into a string of Kafka's protocol. */
export const name = Type.String({ minLength: 1, maxLength: 8_000 });
export const integer = Type.Integer();
/** A partition, a broker id or a count. */
export const index = Type.Integer({ minimum: 0, maximum: 2 ** 31 - 1 });
export const offset = Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER - 1 });
/** The value of a configuration key, which clients send with or without quotes. */
export const configValue = Type.Unsafe<string | number | boolean>({ type: ["string", "number", "boolean"] });

/** OpenAPI generators understand `additionalProperties` better than the `patternProperties` of `Type.Record`. */
export function mapOf<T extends TSchema>(value: T) {
  return Type.Unsafe<Record<string, Static<T>>>({ type: "object", additionalProperties: value });
}
