// JSON Schemas that carry their TypeScript type. One definition checks a request, types its handler, and describes it in OpenAPI.
import Ajv, { type ErrorObject, type SchemaObject } from "ajv";
import { HttpError } from "@moldau/services-kit";

export interface Shape<T = unknown> {
  readonly schema: SchemaObject;
  readonly isOptional?: true;
  /** Only for the compiler. */
  readonly value?: [T];
}

export type ValueOf<S> = S extends Shape<infer T> ? T : never;
export type Fields = Readonly<Record<string, Shape>>;
type OptionalIn<F> = { [K in keyof F]: F[K] extends { isOptional: true } ? K : never }[keyof F];
export type ObjectOf<F> = { [K in Exclude<keyof F, OptionalIn<F>>]: ValueOf<F[K]> } & {
  [K in OptionalIn<F>]?: ValueOf<F[K]>;
};

export const anything: Shape = { schema: {} };
export const flag: Shape<boolean> = { schema: { type: "boolean" } };
export const text: Shape<string> = { schema: { type: "string" } };
/** Fits a string of Kafka's protocol. */
export const name: Shape<string> = { schema: { type: "string", minLength: 1, maxLength: 8_000 } };
export const integer: Shape<number> = { schema: { type: "integer" } };
/** A partition, a broker, a count. */
export const index = between(0, 2 ** 31 - 1);
export const offset = between(0, Number.MAX_SAFE_INTEGER - 1);
/** The value of a configuration key: clients write it with quotes or without. */
export const setting: Shape<string | number | boolean> = { schema: { type: ["string", "number", "boolean"] } };

export function between(minimum: number, maximum: number): Shape<number> {
  return { schema: { type: "integer", minimum, maximum } };
}

export function oneOf<const T extends string>(words: readonly T[]): Shape<T> {
  return { schema: { type: "string", enum: words } };
}

/** May be absent or null. */
export function optional<T>({ schema }: Shape<T>): Shape<T | null | undefined> & { isOptional: true } {
  const { type, enum: words } = schema as { type?: string | string[]; enum?: string[] };
  const withNull = { ...(type && { type: [type, "null"].flat() }), ...(words && { enum: [...words, null] }) };
  return { schema: { ...schema, ...withNull }, isOptional: true };
}

export function list<T>({ schema }: Shape<T>, limits?: { minItems?: number; maxItems?: number }): Shape<T[]> {
  return { schema: { type: "array", items: schema, ...limits } };
}

export function map<T>({ schema }: Shape<T>): Shape<Record<string, T>> {
  return { schema: { type: "object", additionalProperties: schema } };
}

/** Other fields are refused unless it is open: a misspelt `value` would otherwise write a tombstone. */
export function object<F extends Fields>(fields: F, { isOpen = false } = {}): Shape<ObjectOf<F>> {
  const entries = Object.entries(fields);
  return {
    schema: {
      type: "object",
      properties: Object.fromEntries(entries.map(([key, { schema }]) => [key, schema])),
      required: entries.filter(([, { isOptional }]) => !isOptional).map(([key]) => key),
      additionalProperties: isOpen,
    },
  };
}

/** Compiles each schema at its first use. */
const ajv = new Ajv({ allowUnionTypes: true, validateSchema: false, meta: false, verbose: true });

/** Throws 400 for a wrong type and 422 for a broken constraint, as Confluent's proxy does. */
export function checked<T>(shape: Shape<T>, value: unknown): T {
  if (value === undefined && !shape.isOptional) throw new HttpError(422, "the request needs a body of JSON");
  if (value === undefined || ajv.validate(shape.schema, value)) return value as T;
  const error = ajv.errors![0]!;
  const where = error.instancePath.slice(1) || "the request";
  throw new HttpError(error.keyword === "type" ? 400 : 422, `${where} ${explained(error)}`);
}

function explained({ keyword, params, message, parentSchema }: ErrorObject): string {
  if (keyword === "enum") return `must be one of ${(params.allowedValues as unknown[]).filter(Boolean).join(", ")}`;
  if (keyword !== "additionalProperties") return message ?? "is not valid";
  const known = Object.keys(parentSchema?.properties as object).join(", ");
  return `has the unknown field ${String(params.additionalProperty).slice(0, 100)}; it takes ${known}`;
}
