// The types that TypeBox lacks, or expresses with `anyOf`. Plain `type` and `enum` keywords give better error messages
// and better OpenAPI descriptions.
import {
  type ObjectOptions,
  type Static,
  type StaticDecode,
  type TNull,
  type TOptional,
  type TSchema,
  type TUndefined,
  type TUnion,
  type TUnsafe,
  Type,
} from "@sinclair/typebox";

/** Why a refinement rejects a value. */
export interface Problem {
  /** Completes a sentence that begins with the path of the value: "must be …". */
  readonly message: string;
  /** The service's error code, if the problem has its own. */
  readonly code?: number | undefined;
  /** The message is a complete sentence, which needs no path. */
  readonly isSentence?: boolean;
  /** The property of the value that has the problem. */
  readonly property?: string;
}

export type Refinement<Value = never> = (value: Value) => Problem | undefined;

/** Adds a check that JSON Schema cannot express. It runs after the schema's other keywords, and not for null. */
export function refine<T extends TSchema>(schema: T, check: Refinement<Static<T>>): T {
  const earlier = schema["refinement"] as Refinement<unknown> | undefined;
  return { ...schema, refinement: (value: Static<T>) => earlier?.(value) ?? check(value) };
}

export function stringEnum<const Word extends string>(words: readonly Word[]): TUnsafe<Word> {
  return Type.Unsafe<Word>({ type: "string", enum: words });
}

export function nullable<T extends TSchema>(schema: T): TUnion<[T, TNull]> {
  const { type, enum: words } = schema as { type?: string | string[]; enum?: string[] };
  const withNull = { ...(type && { type: [type, "null"].flat() }), ...(words && { enum: [...words, null] }) };
  return { ...schema, ...withNull } as never;
}

/** A property that may be absent or null. */
export function nullish<T extends TSchema>(schema: T): TOptional<TUnion<[T, TNull, TUndefined]>> {
  return Type.Optional(nullable(schema)) as never;
}

/** An object with arbitrary keys. `Type.Record(Type.String(), …)` does not check keys that contain a line break. */
export function stringMap<T extends TSchema>(value: T, options?: ObjectOptions) {
  return Type.Record(Type.String({ pattern: "^[\\s\\S]*$" }), value, options);
}

/** An object without additional properties. */
export const strictObject: typeof Type.Object = (properties, options) =>
  Type.Object(properties, { additionalProperties: false, ...options });

/** A finite number, given as a number or as a string, such as a query parameter. */
export const numeric = numericWhere(Number.isFinite, "a number");

/** An integer in a range, given as a number or as a string. */
export function integerLike({ minimum = 0, maximum = Number.MAX_SAFE_INTEGER } = {}): typeof numeric {
  const isInRange = (number: number) => Number.isInteger(number) && number >= minimum && number <= maximum;
  return numericWhere(isInRange, `an integer from ${minimum} to ${maximum}`);
}

function numericWhere(isValid: (number: number) => boolean, expected: string) {
  const given = refine(Type.Unsafe<number | string>({ type: ["number", "string"], expected }), (value) =>
    `${value}`.trim() !== "" && isValid(Number(value)) ? undefined : { message: `must be ${expected}` },
  );
  return decoded(given, Number);
}

/** Converts a valid value in `decode`. Null is passed through, so that the result can be made `nullable`. */
export function decoded<T extends TSchema, Result>(schema: T, convert: (value: StaticDecode<T>) => Result) {
  return Type.Transform(schema)
    .Decode((value) => (value === null ? (null as Result) : convert(value)))
    .Encode(() => {
      throw new Error("request schemas are only decoded");
    });
}
