import { type AvroSchema, isNamed } from "@moldau/avro";
import { logicalTypeOf } from "../avro/logical-types";
import { isAmbiguous, typeName } from "../avro/unions";
import { comment, type Declarations, grouped, member, objectOf, unionOf } from "./declarations";

export function declareAvro(root: AvroSchema, declarations: Declarations): void {
  const typeOf = (schema: AvroSchema): string => {
    const logical = logicalTypeOf(schema);
    if (logical) return logical.typeScript;
    switch (schema.type) {
      case "null":
      case "boolean":
      case "string":
        return schema.type;
      case "int":
      case "float":
      case "double":
        return "number";
      case "long":
        return "number | bigint";
      case "bytes":
      case "fixed":
        return "Uint8Array";
      case "array":
        return `${grouped(typeOf(schema.items))}[]`;
      case "map":
        return `{ [key: string]: ${typeOf(schema.values)} }`;
      case "union":
        return unionOf(
          schema.branches.map((branch) =>
            branch.type !== "null" && isAmbiguous(schema)
              ? `{ ${JSON.stringify(typeName(branch))}: ${typeOf(branch)} }`
              : typeOf(branch),
          ),
        );
      case "enum":
        return declarations.nameOf(schema, schema.name, (name) => {
          const symbols = schema.symbols.map((symbol) => JSON.stringify(symbol));
          return `${comment(schema.doc)}export type ${name} = ${unionOf(symbols)};`;
        });
      case "record":
      case "error":
        return declarations.nameOf(schema, schema.name, (name) => {
          const members = schema.fields.map((field) => comment(field.doc) + member(field.name, typeOf(field.schema)));
          return `${comment(schema.doc)}export interface ${name} ${objectOf(members)}`;
        });
    }
  };
  if (isNamed(root) && root.type !== "fixed") typeOf(root);
  else declarations.nameOf(root, "Value", (name) => `export type ${name} = ${typeOf(root)};`);
}
