import { type Json, printJson } from "@moldau/schema-language";
import { type AvroSchema, type Field, fullName, isNamed, type Name, primitives } from "./schema";

const typeNames = new Set<string>([...primitives, "record", "enum", "array", "map", "union", "fixed"]);

/**
 * The text that stands for a schema, byte for byte as Avro's Java library prints it: registries compare and store it.
 * `known`: full names that are defined elsewhere. Source: Schema.toString.
 */
export function printSchema(schema: AvroSchema, known: Iterable<string> = []): string {
  return printed(schema, "", new Set(known));
}

/** Full names of all types that a schema defines or uses. */
export function namesIn(schema: AvroSchema): Set<string> {
  const names = new Set<string>();
  printed(schema, "", names);
  return names;
}

type Entry = readonly [key: string, text: string];

/** Prints a schema inside `namespace`. A named type is defined at its first use, which adds it to `known`, and later only named. */
function printed(schema: AvroSchema, namespace: string, known: Set<string>): string {
  if (schema.type === "union") {
    return `[${schema.branches.map((branch) => printed(branch, namespace, known)).join(",")}]`;
  }
  if (isNamed(schema)) {
    const full = fullName(schema);
    if (known.has(full)) return JSON.stringify(referenceTo(schema, namespace));
    known.add(full);
  }
  const extra = [...schema.extra].map(([key, value]): Entry => [key, printJson(value)]);
  switch (schema.type) {
    case "array":
      return object([["type", '"array"'], ["items", printed(schema.items, namespace, known)], ...extra]);
    case "map":
      return object([["type", '"map"'], ["values", printed(schema.values, namespace, known)], ...extra]);
    case "record":
    case "error": {
      const fields = schema.fields.map((field) => printedField(field, schema.namespace, known));
      return object([...head(schema, namespace), ["fields", `[${fields.join(",")}]`], ...extra, ...aliasesOf(schema)]);
    }
    case "enum": {
      const symbols: Entry = ["symbols", printJson(schema.symbols)];
      return object([
        ...head(schema, namespace),
        symbols,
        ...optional("default", schema.default),
        ...extra,
        ...aliasesOf(schema),
      ]);
    }
    case "fixed":
      return object([...head(schema, namespace), ["size", schema.size.text], ...extra, ...aliasesOf(schema)]);
    default:
      return extra.length === 0
        ? JSON.stringify(schema.type)
        : object([["type", JSON.stringify(schema.type)], ...extra]);
  }
}

function printedField(field: Field, namespace: string, known: Set<string>): string {
  const { name, schema, doc, order, aliases, extra } = field;
  return object([
    ["name", printJson(name)],
    ["type", printed(schema, namespace, known)],
    ...optional("doc", doc),
    ...optional("default", field.default),
    ...optional("order", order === "ascending" ? undefined : order),
    ...optional("aliases", aliases.length === 0 ? undefined : aliases),
    ...[...extra].map(([key, value]): Entry => [key, printJson(value)]),
  ]);
}

function head(schema: AvroSchema & Name & { doc: string | undefined }, outer: string): Entry[] {
  const { type, name, namespace, doc } = schema;
  return [
    ["type", JSON.stringify(type)],
    ["name", printJson(name)],
    ...optional("namespace", namespace === outer ? undefined : namespace),
    ...optional("doc", doc),
  ];
}

function aliasesOf({ aliases, namespace }: Name & { aliases: readonly Name[] }): Entry[] {
  return optional("aliases", aliases.length === 0 ? undefined : aliases.map((alias) => referenceTo(alias, namespace)));
}

/** The short name where the namespace is clear, unless it could be taken for one of Avro's types. */
function referenceTo(to: Name, namespace: string): string {
  return to.namespace !== "" && to.namespace === namespace && !typeNames.has(to.name) ? to.name : fullName(to);
}

function optional(key: string, value: Json | undefined): Entry[] {
  return value === undefined ? [] : [[key, printJson(value)]];
}

function object(entries: readonly Entry[]): string {
  return `{${entries.map(([key, text]) => `${printJson(key)}:${text}`).join(",")}}`;
}
