import { AvroError } from "./avro-error";
import { isValidDefault } from "./default-values";
import {
  Budget,
  isObject,
  listed,
  NAME_LENGTH_MAX,
  shortened,
  type Json,
  JsonNumber,
  type JsonObject,
  parseJson,
  printDouble,
  printJson,
} from "@moldau/schema-language";
import { printSchema } from "./print-schema";
import {
  type AvroSchema,
  type EnumSchema,
  type Field,
  type FixedSchema,
  fullName,
  isNamed,
  type Name,
  type NamedSchema,
  type Primitive,
  primitives,
  type RecordSchema,
  type UnionSchema,
} from "./schema";

export interface ParseOptions {
  /** Texts of the schemas whose names this one uses, each after those that it needs itself. */
  references?: readonly string[];
  /** Whether names and defaults are checked. What is registered already was checked by the rules of its time. */
  isNew?: boolean;
}

/** The attributes that Avro itself defines. All others are kept in a schema's `extra`. */
const reserved = new Set([..."doc fields items name namespace size symbols values type aliases".split(" ")]);
const reservedInEnums = new Set([...reserved, "default"]);
const reservedInFields = new Set("default doc name order type aliases".split(" "));
const types = new Set<string>(primitives);
const validName = /^[A-Za-z_][A-Za-z0-9_]*$/;

/**
 * Reads a schema as Avro's Java library does. Source: Schema.java, ParseContext.java.
 * @throws SchemaError that says what is wrong, and where
 */
export function parseSchema(text: string, options: ParseOptions = {}): AvroSchema {
  return parseWithReferences(text, options).schema;
}

/** Works like `parseSchema`, and also returns the full names of the types that the references define. */
export function parseWithReferences(
  text: string,
  { references = [], isNew = false }: ParseOptions,
): { schema: AvroSchema; referenced: string[] } {
  const names = new Names();
  const checks: (() => void)[] = [];
  const read = (json: string) => parseJson(json, { comments: true });
  for (const reference of references) new SchemaParser(names, undefined).parse(read(reference), "");
  const referenced = names.all();
  const schema = new SchemaParser(names, isNew ? checks : undefined).parse(read(text), "");
  names.requireAll();
  for (const check of checks) check();
  return { schema, referenced };
}

/** The named types of a schema. A type may be used before its definition, which then fills in the placeholder object. */
class Names {
  private readonly known = new Map<string, Partial<NamedSchema>>();

  readonly budget = new Budget("resolving the names");

  all(): string[] {
    return [...this.known.keys()];
  }

  get(name: Name): AvroSchema {
    const full = fullName(name);
    this.budget.spend(full.length / 16);
    const found = this.known.get(full) ?? this.known.get(name.name);
    if (found !== undefined) return found as NamedSchema;
    const empty: Partial<NamedSchema> = { extra: new Map() };
    this.known.set(full, empty);
    return empty as NamedSchema;
  }

  has(name: Name): boolean {
    return this.known.has(fullName(name));
  }

  /** Registers a type, and returns the one object that stands for its name. A repeated definition must be identical. */
  define(schema: NamedSchema): NamedSchema {
    const full = fullName(schema);
    const known = this.known.get(full);
    if (known === undefined) this.known.set(full, schema);
    else if (known.type === undefined) return Object.assign(known, schema) as NamedSchema;
    else if (this.printed(known as NamedSchema) !== this.printed(schema)) {
      throw new AvroError(`${full} is defined twice, in different ways`);
    } else return known as NamedSchema;
    return schema;
  }

  private printed(schema: NamedSchema): string {
    const text = printSchema(schema);
    this.budget.spend(text.length / 4);
    return text;
  }

  requireAll(): void {
    const missing = [...this.known].filter(([, { type }]) => type === undefined).map(([full]) => full);
    if (missing.length === 0) return;
    throw new AvroError(`nothing defines ${listed(missing)}: define it here, or name a schema with it in references`);
  }
}

class SchemaParser {
  private readonly budget = new Budget("checking the defaults");

  /**
   * `checks` collects the checks that can run only when all names are defined. If it is undefined, neither names nor defaults are
   * checked.
   */
  constructor(
    private readonly names: Names,
    private readonly checks: (() => void)[] | undefined,
  ) {}

  parse(json: Json, namespace: string): AvroSchema {
    if (typeof json === "string") return this.byName(json, namespace);
    if (isObject(json)) return this.fromObject(json, namespace);
    if (Array.isArray(json)) return this.union(json as readonly Json[], namespace);
    throw new AvroError(`${printJson(json)} is no schema: a name, an object or an array is one`);
  }

  private byName(name: string, namespace: string): AvroSchema {
    return types.has(name) ? { type: name as Primitive, extra: new Map() } : this.names.get(nameIn(name, namespace));
  }

  private fromObject(json: JsonObject, namespace: string): AvroSchema {
    const type = json.get("type");
    if (typeof type !== "string") throw new AvroError(`there is no "type" in ${short(json)}`);
    switch (type) {
      case "record":
      case "error":
        return this.record(type, json, namespace);
      case "enum":
        return this.enumeration(json, namespace);
      case "fixed":
        return this.fixed(json, namespace);
      case "array":
        return { type, items: this.parse(required(json, "items"), namespace), extra: extraOf(json, reserved) };
      case "map":
        return { type, values: this.parse(required(json, "values"), namespace), extra: extraOf(json, reserved) };
    }
    if (types.has(type)) return { type: type as Primitive, extra: extraOf(json, reserved) };
    const name = nameIn(type, namespace);
    if (this.names.has(name)) return this.names.get(name);
    throw new AvroError(`there is no type ${JSON.stringify(type)}, in ${short(json)}`);
  }

  private record(type: "record" | "error", json: JsonObject, outer: string): AvroSchema {
    const named = this.named(json, outer);
    const list = json.get("fields");
    if (!Array.isArray(list)) throw new AvroError(`record ${named.name} has no "fields"`);
    const fields = (list as Json[]).map((field) => this.field(field, named));
    const names = new Set<string>();
    for (const { name } of fields) {
      if (names.has(name)) throw new AvroError(`record ${named.name} has two fields ${name}`);
      names.add(name);
    }
    return this.names.define({ type, ...named, fields, extra: extraOf(json, reserved) } satisfies RecordSchema);
  }

  private field(json: Json, record: Name): Field {
    const where = `a field of record ${record.name}`;
    if (!isObject(json)) throw new AvroError(`${where} is ${short(json)}, not an object`);
    const name = json.get("name");
    if (typeof name !== "string") throw new AvroError(`${where} has no "name": ${short(json)}`);
    this.checkName(name, where);
    const schema = this.parse(required(json, "type"), record.namespace);
    const order = json.get("order") ?? "ascending";
    const known = (["ascending", "descending", "ignore"] as const).find((each) => each === String(order).toLowerCase());
    if (known === undefined) throw new AvroError(`field ${name} has the order ${short(order)}`);
    const value = defaultOf(json, schema);
    this.checks?.push(() => {
      if (value === undefined || isValidDefault(schema, value, this.budget)) return;
      throw new AvroError(
        `the default of field ${name} in ${record.name} is ${short(value)}, which its type does not allow`,
      );
    });
    const aliases = aliasesOf(json);
    return {
      name,
      schema,
      doc: textOf(json, "doc"),
      default: value,
      order: known,
      aliases,
      extra: extraOf(json, reservedInFields),
    };
  }

  private enumeration(json: JsonObject, outer: string): AvroSchema {
    const named = this.named(json, outer);
    const symbols = json.get("symbols");
    if (!Array.isArray(symbols) || !(symbols as Json[]).every((symbol) => typeof symbol === "string")) {
      throw new AvroError(`enum ${named.name} has no "symbols" that are text`);
    }
    for (const symbol of symbols as string[]) this.checkName(symbol, `a symbol of enum ${named.name}`);
    if (new Set(symbols).size < symbols.length) throw new AvroError(`enum ${named.name} has a symbol twice`);
    const value = textOf(json, "default");
    if (value !== undefined && !symbols.includes(value)) {
      throw new AvroError(`the default of enum ${named.name} is ${value}, which is not among its symbols`);
    }
    const extra = extraOf(json, reservedInEnums);
    const schema: EnumSchema = { type: "enum", ...named, symbols: symbols as string[], default: value, extra };
    return this.names.define(schema);
  }

  private fixed(json: JsonObject, outer: string): AvroSchema {
    const named = this.named(json, outer);
    const size = json.get("size");
    if (!(size instanceof JsonNumber) || !isValidSize(size)) {
      throw new AvroError(`fixed ${named.name} has no valid "size"`);
    }
    return this.names.define({ type: "fixed", ...named, size, extra: extraOf(json, reserved) } satisfies FixedSchema);
  }

  private union(json: readonly Json[], namespace: string): UnionSchema {
    const branches = json.map((branch) => this.parse(branch, namespace));
    const check = (): void => {
      const seen = new Set<string>();
      for (const branch of branches) {
        if (branch.type === "union") throw new AvroError("a union has another one in it; put all types into one");
        const kind = isNamed(branch) ? fullName(branch) : branch.type;
        if (seen.has(kind)) throw new AvroError(`a union has ${kind} twice`);
        seen.add(kind);
      }
    };
    // A name may not be defined yet.
    if (branches.every(({ type }) => type !== undefined)) check();
    else this.checks?.push(check);
    return { type: "union", branches };
  }

  private named(json: JsonObject, outer: string): Name & { doc: string | undefined; aliases: readonly Name[] } {
    const given = textOf(json, "name");
    if (given === undefined) throw new AvroError(`there is no "name" in ${short(json)}`);
    const name = nameIn(given, textOf(json, "namespace") ?? outer);
    // Every type inside inherits the namespace, so a long one costs far more than its text.
    if (fullName(name).length > NAME_LENGTH_MAX) {
      throw new AvroError(`the name ${shortened(fullName(name))} has more than ${NAME_LENGTH_MAX} characters`);
    }
    if (types.has(fullName(name))) throw new AvroError(`a named type cannot be called ${name.name}`);
    const parts = name.namespace === "" ? [name.name] : [...name.namespace.split("."), name.name];
    for (const part of parts) this.checkName(part, `the name ${fullName(name)}`);
    const aliases = aliasesOf(json).map((alias) => nameIn(alias, name.namespace));
    this.names.budget.spend(((1 + aliases.length) * name.namespace.length) / 16);
    return { ...name, doc: textOf(json, "doc"), aliases };
  }

  private checkName(name: string, where: string): void {
    if (this.checks === undefined || validName.test(name)) return;
    throw new AvroError(
      `${where}: ${JSON.stringify(name)} is not valid; a name has letters, digits and _, and begins with no digit`,
    );
  }
}

function isValidSize({ isInteger, text }: JsonNumber): boolean {
  return isInteger && Number(text) >= 0 && Number(text) < 2 ** 31;
}

/** Splits a dotted name into its namespace and its short name. A name without a dot is in the given namespace. */
function nameIn(name: string, namespace: string): Name {
  const dot = name.lastIndexOf(".");
  return dot < 0 ? { name, namespace } : { name: name.slice(dot + 1), namespace: name.slice(0, dot) };
}

function required(json: JsonObject, key: string): Json {
  const value = json.get(key);
  if (value === undefined) throw new AvroError(`there is no ${JSON.stringify(key)} in ${short(json)}`);
  return value;
}

function textOf(json: JsonObject, key: string): string | undefined {
  const value = json.get(key);
  return typeof value === "string" ? value : undefined;
}

function aliasesOf(json: JsonObject): string[] {
  const aliases = json.get("aliases") ?? [];
  if (Array.isArray(aliases) && (aliases as Json[]).every((alias) => typeof alias === "string")) {
    return [...new Set(aliases as string[])];
  }
  throw new AvroError(`"aliases" is no list of names in ${short(json)}`);
}

function extraOf(json: JsonObject, known: ReadonlySet<string>): ReadonlyMap<string, Json> {
  return new Map([...json].filter(([key]) => !known.has(key)));
}

/** Returns a field's default. For a float or double, a number in quotes counts as a number, so that old schemas stay readable. */
function defaultOf(json: JsonObject, { type }: AvroSchema): Json | undefined {
  const value = json.get("default");
  if (typeof value !== "string" || (type !== "float" && type !== "double")) return value;
  return value.trim() === "" || !Number.isFinite(Number(value))
    ? value
    : new JsonNumber(printDouble(Number(value)), false);
}

function short(json: Json): string {
  return shortened(printJson(json));
}
