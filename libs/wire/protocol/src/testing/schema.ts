/** Parses the message table in libs/wire/protocol/schema/*.schema. libs/wire/protocol/README.md describes the notation. */
import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { ENTITY_TYPES, type EntityType } from "../entity-field";

/** Inclusive; `to` is Infinity for "and later". */
export interface VersionRange {
  from: number;
  to: number;
}

export type MessageKind = "request" | "response" | "key" | "value" | "record" | "data";
export type Primitive =
  | "bool"
  | "int8"
  | "int16"
  | "uint16"
  | "int32"
  | "uint32"
  | "int64"
  | "hash64"
  | "float64"
  | "string"
  | "uuid"
  | "bytes"
  | "records";

export interface Field {
  name: string;
  /** Element type for arrays. */
  type: Primitive | { struct: string };
  isArray: boolean;
  versions: VersionRange;
  nullable?: VersionRange;
  /** As written in the table; undefined means the type's zero value. */
  default?: string;
  tag?: { number: number; versions: VersionRange };
  /** If true, the value is dropped silently in versions without the field; otherwise a value other than the default is rejected. */
  ignorable: boolean;
  /** Clients send the largest 64-bit integer for "unknown". */
  orMax: boolean;
  /** Every 64-bit value is kept, as a `bigint` beyond 2^53. */
  exact: boolean;
  entityType?: EntityType;
}

export interface Struct {
  /** Name in the table. */
  name: string;
  fields: Field[];
}

export interface Message {
  kind: MessageKind;
  name: string;
  key?: number;
  versions: VersionRange;
  /** First flexible version; Infinity if there is none. */
  flexibleFrom: number;
  /** For requests: the default limit for the total number of array elements. */
  elements: number;
  fields: Field[];
  /** Structures by name, in order of appearance. */
  structs: Map<string, Struct>;
}

export interface SchemaFile {
  /** Without extension, e.g. `00-produce`. */
  name: string;
  messages: Message[];
}

const DEFAULT_ELEMENTS = 100_000;

const PRIMITIVES: ReadonlySet<string> = new Set<Primitive>([
  "bool",
  "int8",
  "int16",
  "uint16",
  "int32",
  "uint32",
  "int64",
  "hash64",
  "float64",
  "string",
  "uuid",
  "bytes",
  "records",
]);

/** `3`, `3-5`, `3+` or `none`. */
export function parseVersions(text: string): VersionRange {
  const match = /^(\d+)(?:-(\d+)|(\+))?$/.exec(text);
  if (match === null) throw new Error(`not a version range: ${text}`);
  const from = Number(match[1]);
  return { from, to: match[3] !== undefined ? Infinity : match[2] !== undefined ? Number(match[2]) : from };
}

function isPrimitive(type: string): type is Primitive {
  return PRIMITIVES.has(type);
}

function options(words: string[]): Map<string, string> {
  return new Map(
    words.map((word) => {
      const at = word.indexOf("=");
      return at < 0 ? [word, ""] : [word.slice(0, at), word.slice(at + 1)];
    }),
  );
}

function parseField(text: string): Field {
  const match = /^(\w+): (\[\])?(\w+) (\S+)(?: (.*))?$/.exec(text);
  if (match === null) throw new Error("not a field");
  const [, name, array, type, versions, rest] = match as unknown as [
    string,
    string,
    string?,
    string?,
    string?,
    string?,
  ];
  const field: Field = {
    name,
    type: isPrimitive(type!) ? type : { struct: type! },
    isArray: array !== undefined,
    versions: parseVersions(versions!),
    ignorable: false,
    orMax: false,
    exact: false,
  };
  for (const [key, value] of options(rest === undefined ? [] : rest.split(" "))) {
    if (key === "nullable") field.nullable = parseVersions(value);
    else if (key === "default") field.default = value;
    else if (key === "ignorable") field.ignorable = true;
    else if (key === "orMax") field.orMax = true;
    else if (key === "exact") field.exact = true;
    else if (key === "entityType") {
      field.entityType = ENTITY_TYPES.find((each) => each === value);
      if (field.entityType === undefined) throw new Error(`unknown entity type ${value}`);
    } else if (key === "tag") {
      const [number, tagVersions] = value.split("@");
      field.tag = { number: Number(number), versions: parseVersions(tagVersions ?? "") };
    } else throw new Error(`unknown option ${key}`);
  }
  return field;
}

function parseMessage(text: string): Message {
  const [kind, name, ...rest] = text.split(" ");
  const settings = options(rest);
  const flexible = settings.get("flexible") ?? "none";
  const key = settings.get("key");
  return {
    kind: kind as MessageKind,
    name: name!,
    key: key === undefined ? undefined : Number(key),
    versions: parseVersions(settings.get("versions") ?? ""),
    flexibleFrom: flexible === "none" ? Infinity : parseVersions(flexible).from,
    elements: Number(settings.get("elements") ?? DEFAULT_ELEMENTS),
    fields: [],
    structs: new Map(),
  };
}

/** Parses one schema file. The indentation determines to which structure a field belongs. */
export function parseSchema(text: string, fileName: string): Message[] {
  const messages: Message[] = [];
  /** The current field list for each level of indentation. */
  let open: Field[][] = [];
  let message: Message | undefined;
  text.split("\n").forEach((line, index) => {
    const content = line.replace(/\s*#.*$/, "");
    if (content.trim() === "") return;
    try {
      const depth = (content.length - content.trimStart().length) / 2;
      const body = content.trim();
      if (depth === 0) {
        message = parseMessage(body);
        messages.push(message);
        open = [message.fields];
        return;
      }
      if (message === undefined) throw new Error("a field before any message");
      const fields = open[depth - 1];
      if (fields === undefined) throw new Error("indented too far");
      let struct: string | undefined;
      if (body.startsWith("struct ")) {
        struct = body.slice("struct ".length);
      } else {
        const field = parseField(body);
        fields.push(field);
        if (typeof field.type === "object") struct = field.type.struct;
      }
      open.length = depth;
      if (struct !== undefined) {
        const known = message.structs.get(struct) ?? { name: struct, fields: [] };
        message.structs.set(struct, known);
        open[depth] = known.fields;
      }
    } catch (error) {
      throw new Error(`${fileName}:${index + 1}: ${(error as Error).message}`);
    }
  });
  for (const each of messages) checkMessage(each, fileName);
  return messages;
}

function checkMessage(message: Message, fileName: string): void {
  for (const struct of message.structs.values()) {
    if (struct.fields.length === 0) throw new Error(`${fileName}: ${message.name}.${struct.name} has no fields`);
  }
  for (const fields of [message.fields, ...[...message.structs.values()].map((struct) => struct.fields)]) {
    const names = new Set(fields.map((field) => field.name));
    if (names.size !== fields.length) throw new Error(`${fileName}: a field twice in ${message.name}`);
    const tags = fields.flatMap((field) => (field.tag === undefined ? [] : [field.tag.number]));
    if (new Set(tags).size !== tags.length) throw new Error(`${fileName}: a tag twice in ${message.name}`);
  }
}

/** All schema files of a folder, sorted by name. */
export function readSchemas(folder: string): SchemaFile[] {
  return readdirSync(folder)
    .filter((name) => name.endsWith(".schema"))
    .sort()
    .map((name) => ({
      name: name.slice(0, -".schema".length),
      messages: parseSchema(readFileSync(join(folder, name), "utf8"), name),
    }));
}

/** Whether the field exists in a version. */
export function inVersion(field: Field, version: number): boolean {
  return version >= field.versions.from && version <= field.versions.to;
}

/** Whether the field is tagged in a version. */
export function isTagged(field: Field, message: Message, version: number): boolean {
  const tag = field.tag;
  return (
    tag !== undefined && version >= message.flexibleFrom && version >= tag.versions.from && version <= tag.versions.to
  );
}

/** Whether the field may be null in a version. */
export function isNullable(field: Field, version: number): boolean {
  return field.nullable !== undefined && version >= field.nullable.from && version <= field.nullable.to;
}
