/** Emits the table of the fields that `entityType` marks, from which gateways map the names of tenants. */
import type { Field, Message, SchemaFile } from "../../../libs/wire/protocol/src/testing/schema";
import { clip } from "./field-facts";

export function emitEntityFields(files: readonly SchemaFile[]): string {
  const rows = files.flatMap(({ messages }) => {
    const request = messages.find(({ kind }) => kind === "request");
    const response = messages.find(({ kind }) => kind === "response");
    if (request === undefined || response === undefined) return [];
    const [asked, answered] = [request, response].map((each) => listOf(each, each.fields, 2) ?? "[]");
    const name = request.name.slice(0, -"Request".length);
    return `  // ${name}\n  [${request.key!}, {\n    request: ${asked!},\n    response: ${answered!},\n  }],\n`;
  });
  return (
    'import type { EntityField, EntityFields } from "../entity-field";\n\n' +
    'const field = (name: string, from: number, to: number, isArray: boolean, type: EntityField["type"]): EntityField => ({ name, from, to, isArray, type });\n\n' +
    "/** By API key: the fields that refer to topics, groups or transactions. */\n" +
    "export const entityFields = (): Map<number, EntityFields> => new Map<number, EntityFields>([\n" +
    rows.join("") +
    "]);\n"
  );
}

/** Undefined if no field is marked. */
function listOf(message: Message, fields: readonly Field[], depth: number): string | undefined {
  const indent = "  ".repeat(depth);
  const lines = fields.flatMap((field) => {
    const type =
      typeof field.type === "object"
        ? listOf(message, message.structs.get(field.type.struct)!.fields, depth + 1)
        : field.entityType && `"${field.entityType}"`;
    if (type === undefined || clip(message, field.versions) === null) return [];
    const { from, to } = field.versions;
    return `${indent}  field("${field.name}", ${from}, ${Math.min(to, message.versions.to)}, ${field.isArray}, ${type}),\n`;
  });
  return lines.length === 0 ? undefined : `[\n${lines.join("")}${indent}]`;
}
