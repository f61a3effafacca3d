// Example values for JSON Schemas. `Expansion` keeps them finite: it returns undefined for a reference inside itself, or after
// too many references. Undefined means "no example" in this file, objects are built as `Map`s, and the main document has the
// name "".
import type { SchemaSource } from "../codec";
import { parseJson } from "../exact-json";
import { type Expansion, listOf } from "./expansion";

type Schema = boolean | Keywords;

interface Keywords {
  $id?: string;
  $ref?: string;
  type?: string | string[];
  format?: string;
  const?: unknown;
  default?: unknown;
  examples?: unknown[];
  enum?: unknown[];
  allOf?: Schema[];
  anyOf?: Schema[];
  oneOf?: Schema[];
  properties?: Record<string, Schema>;
  items?: Schema | Schema[];
  prefixItems?: Schema[];
  minimum?: unknown;
  exclusiveMinimum?: unknown;
  minLength?: number;
}

const TEXT_LENGTH_MAX = 100;
const formats = new Map([
  ["email", "name@example.com"],
  ["hostname", "example.com"],
  ["ipv4", "192.0.2.1"],
  ["ipv6", "2001:db8::1"],
  ["uri", "https://example.com/"],
  ["uuid", "00000000-0000-0000-0000-000000000000"],
]);

/** Prefers the values that the schema names: its constant, its first example, its default, or its first choice. */
export function jsonExample({ schema: text, references = [] }: SchemaSource, expansion: Expansion): unknown {
  const documents = new Map<string, Schema>();
  for (const { name, schema } of [...references, { name: "", schema: text }]) {
    const root = parseJson(schema) as Schema;
    for (const key of [name, (root as Keywords).$id]) if (key !== undefined) documents.set(key, root);
  }

  /** `root` is the document that contains `schema`. */
  const valueOf = (schema: Schema | undefined, root: Schema): unknown => {
    if (typeof schema !== "object") return schema === true ? null : undefined;
    if ("const" in schema) return schema.const;
    const named = schema.examples?.[0] ?? schema.default ?? schema.enum?.[0];
    if (named !== undefined) return named;
    const branches = (schema.oneOf ?? schema.anyOf ?? []).map((each) => valueOf(each, root));
    // All parts apply to the same value, so their objects are merged. Of the alternatives, the first that is not null is used.
    const parts = [
      exampleOfType(schema, root),
      schema.$ref === undefined ? undefined : referred(schema.$ref, root),
      ...(schema.allOf ?? []).map((each) => valueOf(each, root)),
      branches.find((each) => each !== undefined && each !== null) ?? branches.find((each) => each === null),
    ].filter((part) => part !== undefined);
    const objects = parts.filter((part) => part instanceof Map) as Map<string, unknown>[];
    return objects.length > 0 ? new Map(objects.flatMap((object) => [...object])) : parts[0];
  };

  const referred = (reference: string, from: Schema): unknown => {
    const [uri = "", pointer = ""] = reference.split("#");
    const root = uri === "" ? from : documents.get(uri.replace(/^\.\//, ""));
    const target = decodeURIComponent(pointer)
      .split("/")
      .slice(1)
      .map((step) => step.replaceAll("~1", "/").replaceAll("~0", "~"))
      .reduce((at, step) => (at as Record<string, Schema> | undefined)?.[step], root);
    return expansion.of(target, () => valueOf(target, root!));
  };

  const exampleOfType = (schema: Keywords, root: Schema): unknown => {
    const { properties, items, prefixItems, exclusiveMinimum } = schema;
    let implied: string[] = [];
    if (properties) implied = ["object"];
    else if (items) implied = ["array"];
    const types = [schema.type ?? implied].flat();
    switch (types.find((type) => type !== "null") ?? types[0]) {
      case "object":
        return new Map(Object.entries(properties ?? {}).map(([name, each]) => [name, valueOf(each, root)]));
      case "array": {
        const tuple = Array.isArray(items) ? items : prefixItems;
        return tuple?.map((each) => valueOf(each, root) ?? null) ?? listOf(valueOf(items as Schema, root));
      }
      case "string":
        return stringOf(schema, expansion.nowText);
      case "integer":
      case "number":
        return typeof exclusiveMinimum === "number" ? Math.floor(exclusiveMinimum) + 1 : (schema.minimum ?? 0);
      case "boolean":
        return false;
      case "null":
        return null;
      default:
        return undefined;
    }
  };

  return referred("", documents.get("")!) ?? {};
}

function stringOf({ format = "", minLength = 0 }: Keywords, now: string): string {
  if (format === "date-time") return now;
  if (format === "date" || format === "time") return now.split("T")[format === "date" ? 0 : 1]!;
  return formats.get(format) ?? "x".repeat(Math.min(TEXT_LENGTH_MAX, minLength));
}
