// JSON Schemas to and from column types, with the annotations of Confluent's JSON Schema converter for Kafka Connect.
import { type DataType, type Field, Types } from "@moldau/rows";
import type { SchemaSource } from "@moldau/schema-codecs";
import { isArray, isObject, type Json, JsonNumber, type JsonObject, parseJson } from "@moldau/schema-language";
import { DEFAULT_PRECISION, Expansion } from "../binding";
import { withLogicalType } from "../meanings";

const CONNECT = "org.apache.kafka.connect.data";

export function jsonSchemaOf(type: DataType, { isOptional }: { isOptional: boolean }): object {
  const schema = requiredSchemaOf(type);
  return isOptional ? { oneOf: [{ type: "null" }, schema] } : schema;
}

function requiredSchemaOf(type: DataType): object {
  const optional = (inner: DataType) => jsonSchemaOf(inner, { isOptional: true });
  const logical = (name: string, base: string) => ({
    title: `${CONNECT}.${name}`,
    "connect.version": 1,
    "connect.type": base,
  });
  switch (type.kind) {
    case "BOOLEAN":
      return { type: "boolean" };
    case "INTEGER":
      return { type: "integer", "connect.type": "int32" };
    case "BIGINT":
      return { type: "integer", "connect.type": "int64" };
    case "DOUBLE":
      return { type: "number", "connect.type": "float64" };
    case "STRING":
      return { type: "string" };
    case "BYTES":
      return { type: "string", "connect.type": "bytes" };
    case "DATE":
      return { type: "integer", ...logical("Date", "int32") };
    case "TIME":
      return { type: "integer", ...logical("Time", "int32") };
    case "TIMESTAMP":
      return { type: "integer", ...logical("Timestamp", "int64") };
    case "TIME(6)":
      return { type: "integer", title: "io.debezium.time.MicroTime", "connect.type": "int64" };
    case "TIMESTAMP(6)":
      return { type: "integer", title: "io.debezium.time.MicroTimestamp", "connect.type": "int64" };
    case "DECIMAL": {
      const parameters = { scale: String(type.scale), "connect.decimal.precision": String(type.precision) };
      return { type: "number", ...logical("Decimal", "bytes"), "connect.parameters": parameters };
    }
    case "ARRAY":
      return { type: "array", items: optional(type.element) };
    case "MAP":
      return { type: "object", "connect.type": "map", additionalProperties: optional(type.value) };
    case "STRUCT": {
      const properties = type.fields.map((field, index) => [
        field.name,
        { "connect.index": index, ...optional(field.type) },
      ]);
      return { type: "object", properties: Object.fromEntries(properties) as object };
    }
  }
}

/** A part that has no single type, or that contains itself, is a STRING that holds its JSON text. */
export function typeOfJsonSchema({ schema, references = [] }: SchemaSource): DataType {
  const documents = new Map(references.map((each) => [each.name, parseJson(each.schema)]));
  const expansion = new Expansion();

  function typeOf(node: Json | undefined, document: Json): DataType {
    if (!isObject(node)) return Types.STRING;
    return expansion.enter(
      node,
      () =>
        withLogicalType(expand(node, document), {
          name: node.get("title"),
          parameters: node.get("connect.parameters"),
        }),
      () => Types.STRING,
    );
  }

  function expand(node: JsonObject, document: Json): DataType {
    const reference = node.get("$ref");
    if (typeof reference === "string") {
      const [name = "", pointer = ""] = reference.split("#");
      const target = name === "" ? document : (documents.get(name) ?? null);
      return typeOf(follow(target, pointer), target);
    }
    const choices = listOf(node.get("oneOf") ?? node.get("anyOf")).filter(
      (each) => !isObject(each) || each.get("type") !== "null",
    );
    if (choices.length > 0 && !node.has("properties"))
      return choices.length === 1 ? typeOf(choices[0], document) : Types.STRING;
    const parts = listOf(node.get("allOf")).map((part) => typeOf(part, document));
    const inherited = parts.flatMap((part) => (part.kind === "STRUCT" ? part.fields : []));
    const names = listOf(node.get("type")).filter((name) => name !== "null");
    const properties = node.get("properties");
    if (isObject(properties) || inherited.length > 0) {
      const fields = [...inherited, ...(isObject(properties) ? fieldsOf(properties, document) : [])];
      return Types.struct([...new Map(fields.map((field) => [field.name, field])).values()]);
    }
    if (names.length !== 1) return parts[0] ?? Types.STRING;
    if (names[0] === "array") return Types.array(typeOf(node.get("items"), document));
    if (names[0] === "object") return Types.map(Types.STRING, typeOf(node.get("additionalProperties"), document));
    return scalarTypeOf(names[0]!, node);
  }

  function fieldsOf(properties: JsonObject, document: Json): Field[] {
    const indexOf = (node: Json) =>
      (isObject(node) ? numberOf(node.get("connect.index")) : undefined) ?? properties.size;
    return [...properties]
      .sort(([, a], [, b]) => indexOf(a) - indexOf(b))
      .map(([name, node]) => ({ name, type: typeOf(node, document) }));
  }

  const root = parseJson(schema);
  return typeOf(root, root);
}

function scalarTypeOf(name: Json, node: JsonObject): DataType {
  const title = node.get("title");
  const connectType = node.get("connect.type");
  if (title === `${CONNECT}.Date`) return Types.DATE;
  if (title === `${CONNECT}.Time`) return Types.TIME;
  if (title === `${CONNECT}.Timestamp`) return Types.TIMESTAMP;
  if (title === `${CONNECT}.Decimal`) {
    const parameter = (key: string) => numberOf(follow(node, `/connect.parameters/${key}`));
    return Types.decimal(parameter("connect.decimal.precision") ?? DEFAULT_PRECISION, parameter("scale") ?? 0);
  }
  if (name === "boolean") return Types.BOOLEAN;
  if (name === "number") return Types.DOUBLE;
  if (name === "integer") return connectType === undefined || connectType === "int64" ? Types.BIGINT : Types.INTEGER;
  return connectType === "bytes" ? Types.BYTES : Types.STRING;
}

function listOf(json: Json | undefined): readonly Json[] {
  if (json === undefined) return [];
  return isArray(json) ? json : [json];
}

function numberOf(json: Json | undefined): number | undefined {
  const number = Number(json instanceof JsonNumber ? json.text : (json ?? NaN));
  return Number.isInteger(number) ? number : undefined;
}

/** Follows a JSON pointer (RFC 6901). */
function follow(document: Json, pointer: string): Json | undefined {
  let node: Json | undefined = document;
  for (const step of pointer.split("/").slice(1)) {
    const key = step.replaceAll("~1", "/").replaceAll("~0", "~");
    if (isObject(node)) node = node.get(key);
    else node = isArray(node) ? node[Number(key)] : undefined;
  }
  return node;
}
