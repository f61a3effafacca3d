// Checks whether data that was written with one Avro schema can be read with another. `Sides` holds the names that messages
// use for the two, such as "the new schema". A `Budget` of steps rejects schemas whose comparison takes too much work.
import {
  BACKWARD,
  Budget,
  firstOf,
  type Incompatibility as Finding,
  listed,
  type Sides,
} from "@moldau/schema-language";
import {
  type AvroSchema,
  type EnumSchema,
  type Field,
  fullName,
  isNamed,
  type NamedSchema,
  type RecordSchema,
} from "./schema";

/** The path is a JSON pointer into the reader's schema. */
export type Incompatibility = Finding<
  | "NAME_MISMATCH"
  | "FIXED_SIZE_MISMATCH"
  | "MISSING_ENUM_SYMBOLS"
  | "READER_FIELD_MISSING_DEFAULT_VALUE"
  | "TYPE_MISMATCH"
  | "MISSING_UNION_BRANCH"
>;

/** Types that a reader may have instead of the writer's. */
const promotions: ReadonlyMap<string, readonly string[]> = new Map([
  ["long", ["int"]],
  ["float", ["int", "long"]],
  ["double", ["int", "long", "float"]],
  ["bytes", ["string"]],
  ["string", ["bytes"]],
]);

/** Everything that keeps `reader` from reading what was written with `writer`. Source: SchemaCompatibility.java. */
export function incompatibilities(reader: AvroSchema, writer: AvroSchema, sides = BACKWARD): Incompatibility[] {
  return [...new Comparison(sides).compare(reader, writer, { path: "", name: "the value" })];
}

interface Place {
  readonly path: string;
  /** The name of the nearest field, for messages. */
  readonly name: string;
}

type Found = readonly Incompatibility[];

class Comparison {
  private readonly budget = new Budget("comparing the schemas");
  /** Records refer to themselves: a pair that is being compared counts as compatible. */
  private readonly compared = new Map<AvroSchema, Map<AvroSchema, Found>>();

  constructor(private readonly sides: Sides) {}

  compare(reader: AvroSchema, writer: AvroSchema, place: Place): Found {
    let known = this.compared.get(reader);
    if (known === undefined) {
      known = new Map();
      this.compared.set(reader, known);
    }
    let found = known.get(writer);
    if (found === undefined) {
      known.set(writer, []);
      found = firstOf(this.budget.inside(() => this.differences(reader, writer, place)));
      known.set(writer, found);
    }
    this.budget.spend(1 + found.length);
    return found;
  }

  private differences(reader: AvroSchema, writer: AvroSchema, place: Place): Found {
    const below = (step: string | number): Place => ({ path: `${place.path}/${step}`, name: place.name });
    if (writer.type === "union") return writer.branches.flatMap((branch, i) => this.compare(reader, branch, below(i)));
    if (reader.type === "union") return this.inUnion(reader.branches, writer, place);
    if (reader.type === "array" && writer.type === "array")
      return this.compare(reader.items, writer.items, below("items"));
    if (reader.type === "map" && writer.type === "map")
      return this.compare(reader.values, writer.values, below("values"));
    const isSameKind = reader.type === writer.type || (isRecord(reader) && isRecord(writer));
    if (isSameKind && isNamed(reader) && isNamed(writer)) return this.named(reader, writer, place.path);
    if (isSameKind || promotions.get(reader.type)?.includes(writer.type)) return [];
    const wider = [...promotions].filter(([, from]) => from.includes(writer.type)).map(([to]) => to);
    const message =
      `${place.name} is ${nameOf(reader)} in ${this.sides.reader} and ${nameOf(writer)} in ${this.sides.writer}; ` +
      `${nameOf(writer)} can be read only as ${[nameOf(writer), ...wider].join(", ")} or a union with it`;
    return [{ kind: "TYPE_MISMATCH", path: place.path || "/", message }];
  }

  /** Requires a branch of the reader's union that reads the written type. Otherwise, it explains why the closest branch does not. */
  private inUnion(branches: readonly AvroSchema[], writer: AvroSchema, place: Place): Found {
    const candidates = branches.filter(
      (branch) => !isNamed(branch) || (isNamed(writer) && this.hasName(branch, writer)),
    );
    this.budget.spend(branches.length / 4);
    if (candidates.some((branch) => this.compare(branch, writer, place).length === 0)) return [];
    const nearest = candidates.find((branch) => branch.type === writer.type);
    const reason =
      nearest === undefined
        ? "a union has to have every type that is written"
        : this.compare(nearest, writer, place)[0]!.message;
    const message = `no type of ${place.name} in ${this.sides.reader} reads ${nameOf(writer)} of ${this.sides.writer}; ${reason}`;
    return [{ kind: "MISSING_UNION_BRANCH", path: place.path || "/", message }];
  }

  private hasName(reader: NamedSchema, writer: NamedSchema): boolean {
    this.budget.spend(reader.aliases.length);
    return reader.name === writer.name || isAliasOf(reader, writer);
  }

  private named(reader: NamedSchema, writer: NamedSchema, path: string): Found {
    const { sides } = this;
    const found: Incompatibility[] = [];
    if (!this.hasName(reader, writer)) {
      const message = `${writer.name} of ${sides.writer} is called ${reader.name} in ${sides.reader}; a name can change only if ${sides.reader} has the alias ${fullName(writer)}`;
      found.push({ kind: "NAME_MISMATCH", path: `${path}/name`, message });
    }
    if (reader.type === "fixed" && writer.type === "fixed" && reader.size.text !== writer.size.text) {
      const message = `${reader.name} has ${reader.size.text} bytes in ${sides.reader} and ${writer.size.text} in ${sides.writer}; a size cannot change, so add another field`;
      found.push({ kind: "FIXED_SIZE_MISMATCH", path: `${path}/size`, message });
    }
    if (reader.type === "enum" && writer.type === "enum") return found.concat(this.symbols(reader, writer, path));
    return isRecord(reader) && isRecord(writer) ? found.concat(this.fields(reader, writer, path)) : found;
  }

  private symbols(reader: EnumSchema, writer: EnumSchema, path: string): Found {
    this.budget.spend(reader.symbols.length + writer.symbols.length);
    const known = new Set(reader.symbols);
    const missing = writer.symbols.filter((symbol) => !known.has(symbol));
    if (missing.length === 0 || reader.default !== undefined) return [];
    const message = `enum ${reader.name} of ${this.sides.reader} lacks ${listed(missing)}; only an enum with a default reads symbols that it does not have`;
    return [{ kind: "MISSING_ENUM_SYMBOLS", path: `${path}/symbols`, message }];
  }

  private fields(reader: RecordSchema, writer: RecordSchema, path: string): Found {
    const written = new Map(writer.fields.map((field) => [field.name, field]));
    this.budget.spend(written.size);
    return reader.fields.flatMap((field, i): Found => {
      this.budget.spend(1 + field.aliases.length);
      const at = `${path}/fields/${i}`;
      const name = `field ${field.name}`;
      const source = writtenFieldOf(field, written);
      if (source !== undefined) return this.compare(field.schema, source.schema, { path: `${at}/type`, name });
      if (field.default !== undefined) return [];
      const remedy = this.sides === BACKWARD ? "give it a default" : "only a field with a default can be removed";
      const message = `${name} is missing in data that has been written without it; ${remedy}`;
      return [{ kind: "READER_FIELD_MISSING_DEFAULT_VALUE", path: at, message }];
    });
  }
}

function writtenFieldOf({ name, aliases }: Field, written: ReadonlyMap<string, Field>): Field | undefined {
  return written.get(name) ?? aliases.map((alias) => written.get(alias)).find((field) => field !== undefined);
}

/** Aliases without a namespace do not count for a type that has one: Avro's library misses them, too. */
function isAliasOf({ namespace, aliases }: NamedSchema, writer: NamedSchema): boolean {
  return aliases.some((alias) => {
    const counts = alias.namespace !== "" || namespace === "";
    return counts && alias.name === writer.name && alias.namespace === writer.namespace;
  });
}

function isRecord(schema: AvroSchema): schema is RecordSchema {
  return schema.type === "record" || schema.type === "error";
}

function nameOf(schema: AvroSchema): string {
  return isNamed(schema) ? `${schema.type} ${schema.name}` : schema.type;
}
