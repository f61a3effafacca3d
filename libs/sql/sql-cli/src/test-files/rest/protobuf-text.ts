// Test files hold the rows of a Protobuf response in Protobuf's text format.
import { rowSchema } from "@moldau/row-formats";
import type { DataType, Field, Row, Value } from "@moldau/rows";
import { compileSchema } from "@moldau/schema-codecs";
import { type Json, type JsonObject, printDouble } from "@moldau/schema-language";

const ESCAPES: Readonly<Record<string, string>> = {
  "\n": "\\n",
  "\r": "\\r",
  "\t": "\\t",
  '"': '\\"',
  "'": "\\'",
  "\\": "\\\\",
};

/** Replaces the bytes of each row with their text. */
export function withTextRows(items: readonly Json[]): Json[] {
  const header = (items[0] as JsonObject).get("header") as JsonObject;
  const source = { schemaType: "PROTOBUF", schema: header.get("protoSchema") as string } as const;
  const { type, read } = rowSchema(source, compileSchema(source).codec());
  return items.map((item) => {
    const bytes = ((item as JsonObject).get("row") as JsonObject | undefined)?.get("protobufBytes");
    if (typeof bytes !== "string" || type.kind !== "STRUCT") return item;
    return new Map([["row", messageText(type.fields, read(Buffer.from(bytes, "base64")) as Row, "")]]);
  });
}

function messageText(fields: readonly Field[], row: Row, indent: string): string {
  return fields
    .map(({ name, type }, index) => (isDefault(row[index]!) ? "" : fieldText(name, type, row[index]!, indent)))
    .join("");
}

function isDefault(value: Value): boolean {
  return !value || (value instanceof Uint8Array && value.length === 0);
}

function fieldText(name: string, type: DataType, value: Value, indent: string): string {
  const nested = (fields: readonly Field[], row: Row) =>
    `${indent}${name} {\n${messageText(fields, row, `${indent}  `)}${indent}}\n`;
  switch (type.kind) {
    case "ARRAY":
      return (value as Row).map((element) => fieldText(name, type.element, element, indent)).join("");
    case "MAP": {
      const entry = [
        { name: "key", type: type.key },
        { name: "value", type: type.value },
      ];
      return Array.from(value as ReadonlyMap<Value, Value>, (pair) => nested(entry, pair)).join("");
    }
    case "STRUCT":
      return nested(type.fields, value as Row);
    case "STRING":
    case "BYTES":
      return `${indent}${name}: "${escaped(Buffer.from(value as string))}"\n`;
    default:
      return `${indent}${name}: ${type.kind === "DOUBLE" ? printDouble(value as number) : String(value)}\n`;
  }
}

function escaped(bytes: Buffer): string {
  const octal = (character: string) => `\\${character.charCodeAt(0).toString(8).padStart(3, "0")}`;
  return bytes.toString("latin1").replace(/[^ -~]|["'\\]/g, (character) => ESCAPES[character] ?? octal(character));
}
