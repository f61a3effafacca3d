// Generates TypeScript types from a JSON Schema, such as `export type Value = { id: number; note?: string; };`. Each target of
// a `$ref` becomes a named type. What TypeScript cannot express (patterns, bounds, `not`, `if`) is left out, so a type may
// allow more than its schema.
import type { SchemaSource } from "../codec";
import { comment, type Declarations, grouped, member, objectOf, unionOf } from "./declarations";

type Schema = boolean | Keywords;

interface Keywords {
  $id?: string;
  $ref?: string;
  title?: string;
  description?: string;
  type?: string | string[];
  const?: unknown;
  enum?: unknown[];
  allOf?: Schema[];
  anyOf?: Schema[];
  oneOf?: Schema[];
  properties?: Record<string, Schema>;
  required?: string[];
  patternProperties?: object;
  additionalProperties?: Schema;
  items?: Schema | Schema[];
  prefixItems?: Schema[];
  additionalItems?: Schema;
  minItems?: number;
}

/** Declares the type of the main document, which has the name "" here, and of everything that it refers to. */
export function declareJson({ schema, references = [] }: SchemaSource, declarations: Declarations): void {
  const documents = new Map<string, Document>();
  for (const { name, schema: text } of [...references, { name: "", schema }]) {
    const root = JSON.parse(text) as Schema;
    const document = new Document(root, documents, declarations);
    for (const key of [keywordsOf(root).$id, name]) if (key !== undefined) documents.set(key, document);
  }
  documents.get("")!.declared("", "Value");
}

/** One schema text; a `$ref` that begins with # stays inside it. */
class Document {
  constructor(
    private readonly root: Schema,
    private readonly documents: ReadonlyMap<string, Document>,
    private readonly declarations: Declarations,
  ) {}

  /**
   * Declares the subschema at a JSON pointer, and returns the name of its type. A named anchor is not followed, and gives
   * `unknown`.
   */
  declared(pointer: string, documentName: string): string {
    const [anchor, ...steps] = decodeURIComponent(pointer).split("/");
    const schema = steps
      .map((step) => step.replaceAll("~1", "/").replaceAll("~0", "~"))
      .reduce<Schema | undefined>((at, step) => (at as Record<string, Schema> | undefined)?.[step], this.root);
    if (schema === undefined || anchor !== "") return "unknown";
    const { title, description } = keywordsOf(schema);
    return this.declarations.nameOf(
      schema,
      title ?? steps.at(-1) ?? documentName,
      (name) => `${comment(description)}export type ${name} = ${this.typeOf(schema)};`,
    );
  }

  private typeOf(schema: Schema): string {
    if (typeof schema === "boolean") return schema ? "unknown" : "never";
    const values = "const" in schema ? [schema.const] : schema.enum;
    if (values) return unionOf(values.map((value) => JSON.stringify(value)));
    const { $ref, allOf = [], anyOf, oneOf, properties, items } = schema;
    let implied: string | undefined;
    if (properties) implied = "object";
    else if (items) implied = "array";
    const type = schema.type ?? implied;
    const parts = [
      ...($ref === undefined ? [] : [this.referred($ref)]),
      ...(type === undefined ? [] : [unionOf([type].flat().map((each) => this.shapeOf(each, schema)))]),
      ...allOf.map((each) => this.typeOf(each)),
      ...[anyOf, oneOf].flatMap((branches) => (branches ? unionOf(branches.map((each) => this.typeOf(each))) : [])),
    ].filter((part) => part !== "unknown");
    return parts.length > 1 ? parts.map(grouped).join(" & ") : (parts[0] ?? "unknown");
  }

  private referred(reference: string): string {
    const [uri = "", pointer = ""] = reference.split("#");
    const document = uri === "" ? this : (this.documents.get(uri) ?? this.documents.get(uri.replace(/^\.\//, "")));
    return document?.declared(pointer, uri.split(/[/:]/).at(-1)!.split(".")[0]!) ?? "unknown";
  }

  private shapeOf(type: string, schema: Keywords): string {
    if (type === "object") return this.objectOf(schema);
    if (type === "array") return this.arrayOf(schema);
    if (type === "integer") return "number";
    return ["null", "boolean", "number", "string"].includes(type) ? type : "unknown";
  }

  /** Further properties are allowed only where the schema says so itself, so that the compiler finds misspelled ones. */
  private objectOf({ properties = {}, required = [], patternProperties, additionalProperties }: Keywords): string {
    const members = Object.entries(properties).map(
      ([name, schema]) =>
        comment(keywordsOf(schema).description) +
        member(name, this.typeOf(schema), { isOptional: !required.includes(name) }),
    );
    if (members.length === 0 && !patternProperties)
      return `{ [key: string]: ${this.typeOf(additionalProperties ?? true)} }`;
    return objectOf(additionalProperties || patternProperties ? [...members, "[key: string]: unknown;"] : members);
  }

  /** Returns a list such as `string[]`, or a tuple such as `[string, number?, ...unknown[]]`. */
  private arrayOf({ items, prefixItems, additionalItems, minItems = 0 }: Keywords): string {
    const [first, rest = true] = Array.isArray(items) ? [items, additionalItems] : [prefixItems, items];
    const list = `${grouped(this.typeOf(rest))}[]`;
    if (first === undefined) return list;
    const places = first.map((each, i) => grouped(this.typeOf(each)) + (i < minItems ? "" : "?"));
    return `[${[...places, ...(rest === false ? [] : [`...${list}`])].join(", ")}]`;
  }
}

function keywordsOf(schema: Schema): Keywords {
  return typeof schema === "boolean" ? {} : schema;
}
