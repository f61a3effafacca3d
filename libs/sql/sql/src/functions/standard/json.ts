// The operators and functions of `json` and `jsonb`. They accept any text that holds JSON.
import { type Value, ValueError } from "@moldau/rows";
import { checkedJson, checkJsonDepth, jsonbText, jsonKindOf, jsonMembersOf, jsonPartsOf } from "../../values/json-text";
import { parseArrayText } from "../../values/meanings";
import { type Implementation, strict, type Variant, type VariantsByName } from "../definition";

type Steps = readonly (string | null)[];

function member(json: string, key: string | number): string | undefined {
  if (typeof key === "string") return jsonKindOf(json) === "object" ? jsonMembersOf(json).get(key) : undefined;
  return jsonKindOf(json) === "array" ? jsonPartsOf(json).at(key) : undefined;
}

function atPath(json: string, steps: Steps): string | undefined {
  let part: string | undefined = json;
  for (const step of steps) {
    if (part === undefined || step === null) return undefined;
    part = member(part, jsonKindOf(part) === "array" && /^[-+]?\d+$/.test(step) ? Number(step) : step);
  }
  return part;
}

export function unquoted(json: string | undefined): string | null {
  if (json === undefined || json === "null") return null;
  return jsonKindOf(json) === "string" ? (JSON.parse(json) as string) : json;
}

/** A function that returns JSON, and its twin that returns text. */
function extraction(
  name: string,
  variants: Readonly<Record<string, (json: string, ...args: never[]) => string | undefined>>,
): VariantsByName {
  const returning = (finish: (part: string | undefined) => Value) =>
    Object.entries(variants).map(([parameters, find]) =>
      strict(`json STRING, ${parameters}`, "STRING", (text: string, ...args: never[]) =>
        finish(find(checkedJson(text), ...args)),
      ),
    );
  const resultType = () => ({ kind: "STRING", meaning: "json" }) as const;
  return {
    [name]: returning((part) => part ?? null).map((each) => ({ ...each, resultType })),
    [`${name}_TEXT`]: returning(unquoted),
  };
}

function contains(outer: string, inner: string, depth = 0): boolean {
  checkJsonDepth(depth);
  const kind = jsonKindOf(inner);
  if (kind === "object") {
    const members = jsonKindOf(outer) === kind ? jsonMembersOf(outer) : undefined;
    const has = ([key, value]: [string, string]) => members!.has(key) && contains(members!.get(key)!, value, depth + 1);
    return members !== undefined && [...jsonMembersOf(inner)].every(has);
  }
  // At the top level, an array also contains a single value.
  if (jsonKindOf(outer) === "array" && (kind === "array" || depth === 0)) {
    const [parts, wanted] = [jsonPartsOf(outer), kind === "array" ? jsonPartsOf(inner) : [inner]];
    if (outer.length * wanted.length > COMPARED_MAX) throw new ValueError("the arrays are too large to compare");
    return wanted.every((each) => parts.some((part) => contains(part, each, depth + 1)));
  }
  return jsonKindOf(outer) === kind && jsonbText(outer, false) === jsonbText(inner, false);
}

/** Each element of one array is compared with the whole other array. */
const COMPARED_MAX = 20_000_000;

/** The keys of an object, the strings of an array, or a single string. */
function keysOf(text: string): ReadonlySet<string | null> {
  const json = checkedJson(text);
  if (jsonKindOf(json) === "object") return new Set(jsonMembersOf(json).keys());
  const parts = jsonKindOf(json) === "array" ? jsonPartsOf(json) : [json];
  return new Set(parts.filter((part) => jsonKindOf(part) === "string").map(unquoted));
}

function ofKeys(quantifier: "some" | "every"): Variant<Implementation>[] {
  const test = (text: string, keys: Steps) => {
    const present = keysOf(text);
    return keys.filter((key) => key !== null)[quantifier]((key) => present.has(key));
  };
  return [
    strict("json STRING, keys ARRAY<STRING>", "BOOLEAN", test),
    strict("json STRING, keys STRING", "BOOLEAN", (text: string, keys: string) => test(text, parseArrayText(keys))),
  ];
}

const byKeys = { "keys STRING...": (json: string, ...steps: string[]) => atPath(json, steps) };
const typeOf = [strict("json STRING", "STRING", (text: string) => jsonKindOf(checkedJson(text)))];

/** A scalar is its own first and last element in `jsonb`, and has no element in `json`. Events do not tell these types apart. */
function rejectingScalars(
  variant: Variant<Implementation>,
  { acceptsNull }: { acceptsNull: boolean },
): Variant<Implementation> {
  return {
    ...variant,
    bind(site) {
      const find = variant.bind(site) as (json: string, index: number) => Value;
      if (site.environment.hasLenientTypes || site.types[1]!.kind === "STRING") return find;
      return (text: string, index: number) => {
        const found = find(text, index);
        if (found !== null || (index !== 0 && index !== -1)) return found;
        const kind = jsonKindOf(checkedJson(text));
        if (kind === "array" || kind === "object") return null;
        if (kind === "null" && acceptsNull) return null;
        throw new ValueError(`the JSON value is a scalar; to get NULL for it, write #> '{${index}}'`);
      };
    },
  };
}

const { JSON_MEMBER, JSON_MEMBER_TEXT } = extraction("JSON_MEMBER", { "key STRING": member, "index INT": member });

export const jsonFunctions: VariantsByName = {
  JSON_MEMBER: JSON_MEMBER!.map((each) => rejectingScalars(each, { acceptsNull: false })),
  JSON_MEMBER_TEXT: JSON_MEMBER_TEXT!.map((each) => rejectingScalars(each, { acceptsNull: true })),
  JSON_CONTAINER_MEMBER: JSON_MEMBER!,
  ...extraction("JSON_AT_PATH", {
    "path ARRAY<STRING>": atPath,
    "path STRING": (json, path: string) => atPath(json, parseArrayText(path)),
  }),
  ...extraction("JSON_EXTRACT_PATH", byKeys),
  ...extraction("JSONB_EXTRACT_PATH", byKeys),
  JSON_TYPEOF: typeOf,
  JSONB_TYPEOF: typeOf,
  JSONB_ARRAY_LENGTH: [
    strict("json STRING", "INT", (text: string) => {
      const json = checkedJson(text);
      if (jsonKindOf(json) !== "array") throw new ValueError("the value is not an array");
      return jsonPartsOf(json).length;
    }),
  ],
  JSONB_CONTAINS: [
    strict("json STRING, part STRING", "BOOLEAN", (a: string, b: string) => contains(checkedJson(a), checkedJson(b))),
  ],
  JSONB_CONTAINED: [
    strict("part STRING, json STRING", "BOOLEAN", (a: string, b: string) => contains(checkedJson(b), checkedJson(a))),
  ],
  JSONB_EXISTS: [strict("json STRING, key STRING", "BOOLEAN", (text: string, key: string) => keysOf(text).has(key))],
  JSONB_EXISTS_ANY: ofKeys("some"),
  JSONB_EXISTS_ALL: ofKeys("every"),
};
