// TypeBox schemas for the JSON of requests and records. They are as lenient as Jackson, which clients rely on: null
// means absent, unknown fields are ignored, and scalars are converted. A decoded object has its fields in the order of
// its schema, which is their order in the topic.
import {
  decode,
  decoded,
  nullish,
  refine,
  type StaticDecode,
  stringMap,
  type TProperties,
  type TSchema,
  Type,
} from "@moldau/validation";
import { Code, RegistryError } from "../registry-error";

export const INT_MAX = 2 ** 31 - 1;

/** Validates and decodes a value. `name` is its name in error messages. @throws RegistryError */
export function read<T extends TSchema>(schema: T, value: unknown, name = ""): StaticDecode<T> {
  const result = decode(schema, value);
  if (result.violation === undefined) return result.value;
  const { code = Code.malformed, path, message, isSentence } = result.violation;
  const where = path.reduce<string>(pathOfMember, name);
  throw new RegistryError(code, isSentence ? message : `${where || "the body"} ${message}`);
}

export const scalar = Type.Unsafe<string | number | boolean>({
  type: ["string", "number", "boolean"],
  expected: "a string",
});

export const text = decoded(scalar, String);

const INTEGER = "an integer of 32 bits";
export const integer = decoded(
  refine(Type.Unsafe<number | string>({ type: ["number", "string"], expected: INTEGER }), (value) =>
    /^-?\d+$/.test(`${value}`) && Math.abs(Number(value)) <= INT_MAX ? undefined : { message: `must be ${INTEGER}` },
  ),
  Number,
);

export const flag = decoded(oneOf(["true", "false"]), (word) => word === "true");

/** Ignores case. `code` and `sentence` replace the error code and the message for any other word. */
export function oneOf<const Word extends string>(words: readonly Word[], code?: number, sentence?: string) {
  const byUpperCase = new Map(words.map((word) => [word.toUpperCase(), word]));
  const find = (value: string | number | boolean) => byUpperCase.get(`${value}`.toUpperCase());
  const problem = {
    code,
    message: sentence ?? `must be one of ${words.join(", ")}`,
    isSentence: sentence !== undefined,
  };
  return decoded(
    refine(scalar, (value) => (find(value) === undefined ? problem : undefined)),
    (value) => find(value)!,
  );
}

/** An empty list is decoded as absent, like all empty collections. */
export function list<T extends TSchema>(item: T) {
  return decoded(Type.Array(item, { expected: "a list" }), (items) =>
    items.length === 0 ? undefined : (items as StaticDecode<T>[]),
  );
}

export const sortedSet = decoded(list(text), (items) => items && [...new Set(items)].sort());

export function sortedMap<T extends TSchema>(item: T) {
  return decoded(stringMap(item, { expected: "a JSON object" }), (map) => {
    const entries = sortedEntries(map as Record<string, StaticDecode<T>>);
    return entries.length === 0 ? undefined : Object.fromEntries(entries);
  });
}

export function sortedEntries<T>(map: Readonly<Record<string, T>> = {}): [string, T][] {
  return Object.entries(map).sort(([a], [b]) => (a < b ? -1 : 1));
}

export const anyObject = Type.Unsafe<Record<string, unknown>>({ type: "object", expected: "a JSON object" });

type Fields<Properties extends TProperties, Needed extends keyof Properties> = {
  [Name in Exclude<keyof Properties, Needed>]?: StaticDecode<Properties[Name]>;
} & { [Name in Needed]: NonNullable<StaticDecode<Properties[Name]>> };

/**
 * The schema of an object whose fields are optional, except for those in `required`. `code` is the error code for a required
 * field that is absent. An empty string counts as absent.
 */
export function object<Properties extends TProperties, Needed extends keyof Properties & string = never>(
  properties: Properties,
  required: readonly Needed[] = [],
  code?: number,
) {
  const names = Object.keys(properties);
  const optional: TProperties = Object.fromEntries(names.map((name) => [name, nullish(properties[name]!)]));
  const isMissing = (name: string, value: unknown): boolean =>
    isAbsent(Array.isArray(value) && value.length === 0 ? read(properties[name]!, value) : value);
  const complete = refine(Type.Object(optional, { expected: "a JSON object" }), (value) => {
    const property = required.find((name) => isMissing(name, value[name]));
    return property === undefined ? undefined : { property, code, message: "must be given" };
  });
  return decoded(complete, (value) => {
    const result: Record<string, unknown> = {};
    for (const name of names) if (!isAbsent(value[name])) result[name] = value[name];
    return result as Fields<Properties, NoInfer<Needed>>;
  });
}

const isAbsent = (value: unknown): boolean => value === undefined || value === null || value === "";

function pathOfMember(parent: string, key: string | number): string {
  if (typeof key === "number") return `${parent}[${key}]`;
  return parent ? `${parent}.${key}` : key;
}
