import type { RegistryClient, Schema, SchemaReference } from "@moldau/serdes";
import { type Command, Option } from "commander";
import { collect, type Terminal, usageError } from "@moldau/admin-kit";

export interface FileOptions {
  type?: string;
  reference?: string[];
}

export function withFileOptions(command: Command): Command {
  return command
    .addOption(
      new Option("--type <language>", "schema type of the file; default: detected from its name and content").choices([
        "avro",
        "json",
        "protobuf",
      ]),
    )
    .option(
      "--reference <name=subject[@n]>",
      "a registered schema that the file imports by this name; may be repeated",
      collect,
    );
}

/** Parses an argument as a version. Returns undefined for any other argument, which names a file. */
export function versionIn(word: string): number | "latest" | undefined {
  if (word === "latest") return word;
  return /^(\d+|-1)$/.test(word) ? Number(word) : undefined;
}

export async function readSchemaFile(
  terminal: Terminal,
  registry: RegistryClient,
  path: string,
  options: FileOptions,
): Promise<Schema> {
  const schema = await terminal.readFile(path);
  const references = await Promise.all((options.reference ?? []).map((text) => referenceOf(text, registry)));
  return { schemaType: options.type?.toUpperCase() ?? languageOf(path, schema), schema, references };
}

/** Avro schemas are often in .json files too, and `{"type":"string"}` is both; in doubt it is Avro, as for the registry. */
function languageOf(path: string, text: string): string {
  if (/\.avsc$/i.test(path)) return "AVRO";
  if (/\.proto$/i.test(path) || /^[ \t]*(syntax|edition|message)\b/m.test(text)) return "PROTOBUF";
  const isAvro = /"type"\s*:\s*"(record|enum|fixed|map)"/.test(text);
  const isJson = /"(\$schema|\$ref|properties|oneOf|anyOf|allOf)"\s*:|"type"\s*:\s*"(object|integer|number)"/.test(
    text,
  );
  return isJson && !isAvro ? "JSON" : "AVRO";
}

async function referenceOf(text: string, registry: RegistryClient): Promise<SchemaReference> {
  const [, name, subject, version] = /^([^=]+)=(.+?)(?:@(\d+))?$/.exec(text) ?? [];
  if (!name || !subject)
    throw usageError(`--reference ${text}: write it like customer.proto=customer, or shop.Customer=customer@2`);
  return { name, subject, version: Number(version ?? (await registry.version(subject)).version) };
}

/**
 * Indents an Avro or JSON schema; Protobuf text already has line breaks. The text is not parsed, which would round numbers and
 * move keys.
 */
export function readable({ schemaType, schema }: Pick<Schema, "schemaType" | "schema">): string {
  if (schemaType === "PROTOBUF") return schema.trimEnd();
  let depth = 0;
  const newLine = () => `\n${"  ".repeat(Math.max(0, depth))}`;
  return schema.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|\{\}|\[\]|[{}[\],:\s]/g, (token) => {
    if (token.length > 1) return token;
    if (token === ":") return ": ";
    if ("{[".includes(token)) depth++;
    if ("{[,".includes(token)) return token + newLine();
    if (!"}]".includes(token)) return "";
    depth--;
    return newLine() + token;
  });
}
