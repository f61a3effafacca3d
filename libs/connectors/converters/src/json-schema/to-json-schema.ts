// The JSON Schema of a Connect schema, with the `connect.*` keywords of Confluent's JsonSchemaConverter.
import { formatJson, LogicalNames, parseJson, type Schema, type Struct, type Value } from "@moldau/connect";
import { jsonText } from "../json/json-output";
import { isObjectMap, type JsonDialect, jsonWriters, ONE_OF } from "../json/write-value";

export interface JsonSchemaOptions extends JsonDialect {
  /** Whether an object may have properties that its struct lacks. */
  readonly isOpen: boolean;
}

export function jsonSchemaText(root: Schema, options: JsonSchemaOptions): string {
  const writerOf = jsonWriters(options);

  function describe(schema: Schema): Struct {
    const { name, doc, version, parameters, defaultValue = null } = schema;
    const nullable = schema.optional ? [{ type: "null" }] : [];
    if (schema.type === "struct" && name === ONE_OF) {
      return { oneOf: [...nullable, ...schema.fields.map((field) => describe({ ...field.schema, optional: false }))] };
    }
    const described = {
      ...typeOf(schema),
      ...(name !== undefined && { title: name }),
      ...(doc !== undefined && { description: doc }),
      ...(defaultValue !== null && { default: parseJson(jsonText(writerOf(schema), defaultValue)) }),
      ...(version !== undefined && { "connect.version": version }),
      ...(parameters && { "connect.parameters": parameters }),
    };
    return schema.optional ? { oneOf: [...nullable, described] } : described;
  }

  function typeOf(schema: Schema): Struct {
    switch (schema.type) {
      case "boolean":
      case "string":
        return { type: schema.type };
      case "int8":
      case "int16":
      case "int32":
      case "int64":
        return { type: "integer", "connect.type": schema.type };
      case "float32":
      case "float64":
        return { type: "number", "connect.type": schema.type };
      case "bytes": {
        const isNumber = schema.name === LogicalNames.decimal && options.decimalFormat === "NUMERIC";
        return { type: isNumber ? "number" : "string", "connect.type": "bytes" };
      }
      case "array":
        return { type: "array", items: describe(schema.items) };
      case "map": {
        const [key, value] = [describe(schema.keys), describe(schema.values)];
        if (isObjectMap(schema.keys, options))
          return { type: "object", "connect.type": "map", additionalProperties: value };
        const properties = { key: { ...key, "connect.index": 0 }, value: { ...value, "connect.index": 1 } };
        return { type: "array", "connect.type": "map", items: { type: "object", properties } };
      }
      case "struct": {
        const properties = schema.fields.map(({ name, schema }, index): [Value, Value] => [
          name,
          { ...describe(schema), "connect.index": index },
        ]);
        return {
          type: "object",
          properties: new Map(properties),
          ...(!options.isOpen && { additionalProperties: false }),
        };
      }
    }
  }

  return formatJson(describe(root));
}
