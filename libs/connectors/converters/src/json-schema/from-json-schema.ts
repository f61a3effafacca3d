// The Connect schema of a JSON Schema.
import { fieldOf, isStruct, LogicalNames, parseJson, Schemas } from "@moldau/connect";
import type { PrimitiveType, Schema, SchemaOptions, Struct, Value } from "@moldau/connect";
import type { SchemaSource } from "@moldau/schema-codecs";
import type { Read } from "../json/read-value";
import { ONE_OF } from "../json/write-value";

/** Connect's types cannot describe the schema without dropping data. */
class Untyped extends Error {}

const PRIMITIVES: Readonly<Record<string, readonly PrimitiveType[]>> = {
  boolean: ["boolean"],
  string: ["string", "bytes"],
  integer: ["int64", "int32", "int16", "int8"],
  number: ["float64", "float32", "bytes"],
};
/** References can make a short text describe a huge tree. */
const NODES_MAX = 10_000;

/**
 * Translates a JSON Schema, with the `connect.*` keywords of Confluent's converter. Returns undefined if Connect's types
 * cannot describe it: if it is recursive, uses `allOf`, or has a part that accepts any value.
 */
export function connectSchemaOf(
  { schema, references = [] }: SchemaSource,
  readerOf: (schema: Schema) => Read,
): Schema | undefined {
  const documents = new Map(references.map((each) => [each.name, parseJson(each.schema)]));
  const root = parseJson(schema.replace(/^\uFEFF/, ""));
  const ancestors = new Set<Struct>();
  let nodes = 0;

  function convert(node: Value | undefined, document: Value): Schema {
    if (!isStruct(node) || ancestors.has(node) || node.allOf !== undefined || ++nodes > NODES_MAX) throw new Untyped();
    ancestors.add(node);
    const base = { ...baseOf(node, document), ...optionsOf(node) };
    ancestors.delete(node);
    if (base.name === LogicalNames.decimal && base.parameters?.scale === undefined) throw new Untyped();
    return { ...base, ...defaultOf(base, node.default ?? null) };
  }

  function defaultOf(schema: Schema, json: Value): SchemaOptions {
    try {
      return json === null ? {} : { defaultValue: readerOf(schema)(json) };
    } catch {
      // JSON Schema does not require a default to be valid.
      return {};
    }
  }

  function baseOf(node: Struct, document: Value): Schema {
    if (typeof node.$ref === "string") return resolveReference(node.$ref, document);
    // A list of types, such as ["string", "null"], is a union like `oneOf` and `anyOf`.
    const listed = Array.isArray(node.type)
      ? (node.type as Value[]).map((type): Struct => ({ ...node, type, default: null }))
      : undefined;
    const members = listed ?? (node.type === undefined ? (node.oneOf ?? node.anyOf) : undefined);
    if (Array.isArray(members)) return unionOf(members as Value[], document);
    const isText = Array.isArray(node.enum) && node.enum.every((each) => typeof each === "string");
    const type = node.type ?? (isText ? "string" : node.properties && "object");
    const isMap = node["connect.type"] === "map";
    if (type === "array") {
      const items = convert(node.items, document);
      if (!isMap || items.type !== "struct" || items.fields.length !== 2) return Schemas.array(items);
      return Schemas.map(items.fields[0]!.schema, items.fields[1]!.schema);
    }
    if (type === "object") {
      if (isStruct(node.properties) && !isMap) return structOf(node, node.properties, document);
      return Schemas.map(Schemas.string(), convert(node.additionalProperties, document));
    }
    const types = typeof type === "string" && Object.hasOwn(PRIMITIVES, type) ? PRIMITIVES[type] : undefined;
    if (types === undefined) throw new Untyped();
    return { type: types.find((each) => each === node["connect.type"]) ?? types[0]! };
  }

  function structOf(node: Struct, properties: Struct, document: Value): Schema {
    if (isStruct(node.additionalProperties) || node.patternProperties || node.oneOf || node.anyOf) throw new Untyped();
    const required = Array.isArray(node.required) ? (node.required as Value[]) : [];
    const fields = Object.entries(properties).map(([name, property]) => {
      const schema = convert(property, document);
      const index = (property as Struct)["connect.index"];
      // A schema from Connect has no `required`, and marks its optional fields as nullable.
      const isRequired = typeof index === "number" || required.includes(name);
      // Fields without `connect.index` come last.
      return { name, schema: isRequired ? schema : { ...schema, optional: true }, index: Number(index ?? NODES_MAX) };
    });
    return Schemas.struct(fields.sort((a, b) => a.index - b.index).map(({ name, schema }) => ({ name, schema })));
  }

  function unionOf(nodes: readonly Value[], document: Value): Schema {
    const members = nodes
      .filter((each) => !isStruct(each) || each.type !== "null")
      .map((each) => convert(each, document));
    const optional = members.length < nodes.length ? { optional: true } : {};
    if (members.length === 1) return { ...members[0]!, ...optional };
    const fields = members.map((schema, index) => ({
      name: `${ONE_OF}.field.${index}`,
      schema: { ...schema, optional: true },
    }));
    return Schemas.struct(fields, { name: ONE_OF, ...optional });
  }

  function resolveReference(reference: string, document: Value): Schema {
    const [name = "", pointer = ""] = reference.split("#");
    const target = name === "" ? document : documents.get(name);
    if (target === undefined || !/^(?:\/|$)/.test(pointer)) throw new Untyped();
    const steps = pointer
      .split("/")
      .slice(1)
      .map((step) => decodeURIComponent(step).replaceAll("~1", "/").replaceAll("~0", "~"));
    return convert(
      steps.reduce<Value>((node, step) => (isStruct(node) ? fieldOf(node, step) : null), target),
      target,
    );
  }

  try {
    return convert(root, root);
  } catch (error) {
    if (error instanceof Untyped) return undefined;
    throw error;
  }
}

function optionsOf(node: Struct): SchemaOptions {
  const { title, description, "connect.version": version, "connect.parameters": parameters } = node;
  // The name of a union marks it as one.
  const isUnion = node.type === undefined ? Boolean(node.oneOf ?? node.anyOf ?? node.$ref) : Array.isArray(node.type);
  return {
    ...(typeof title === "string" && !isUnion && { name: title }),
    ...(typeof description === "string" && { doc: description }),
    ...(typeof version === "number" && { version }),
    ...(isStruct(parameters) && { parameters: parameters as Record<string, string> }),
  };
}
