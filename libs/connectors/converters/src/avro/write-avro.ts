// Compiles a function that writes the values of a Connect schema in an Avro schema. That is usually the Connect schema's own
// mapping, but with `use.latest.version` it is any schema that has fields of the same names.
import { type AvroSchema, fullName, isNamed, type RecordSchema, type UnionSchema } from "@moldau/avro";
import { DataError, fieldOf, LogicalNames, type Schema, Schemas, type StructSchema, type Value } from "@moldau/connect";
import { toTwosComplement } from "@moldau/rows";
import { ByteWriter } from "@moldau/schema-codecs";
import { JsonNumber } from "@moldau/schema-language";
import * as check from "../checks";
import { AvroBindings } from "./from-avro-schema";
import { type AvroOptions, memberName, scrubbed, UNION } from "./names";

type Write = (out: ByteWriter, value: Value) => void;

/** The Avro types that can hold each Connect type, the closest first. */
const TARGETS: Record<Schema["type"], readonly AvroSchema["type"][]> = {
  int8: ["int", "long", "double"],
  int16: ["int", "long", "double"],
  int32: ["int", "long", "double"],
  int64: ["long", "int"],
  float32: ["float", "double"],
  float64: ["double"],
  boolean: ["boolean"],
  string: ["string", "enum"],
  bytes: ["bytes", "fixed"],
  array: ["array"],
  map: ["map", "array"],
  struct: ["record", "error"],
};

/** Compiles an encoder whose output begins with `prefix`. The compilation and the encoder both throw `DataError`. */
export function avroEncoder(
  avro: AvroSchema,
  schema: Schema,
  options: AvroOptions,
  prefix: Uint8Array = new Uint8Array(),
): (value: Value) => Uint8Array {
  const write = new AvroCompiler(options).writer(avro, schema);
  const out = new ByteWriter();
  out.raw(prefix);
  return (value) => {
    out.length = prefix.length;
    write(out, value);
    return Buffer.from(out.written());
  };
}

class AvroCompiler {
  constructor(private readonly options: AvroOptions) {}

  writer(avro: AvroSchema, schema: Schema): Write {
    const { replacesNull = true } = this.options;
    const write = avro.type === "union" ? this.unionWriter(avro, schema) : this.nonNullWriter(avro, schema);
    const nullIndex = avro.type === "union" ? avro.branches.findIndex(({ type }) => type === "null") : -1;
    return (out, value) => {
      const present = value ?? check.substituteOf(schema, replacesNull);
      if (present !== null) write(out, present);
      else if (nullIndex >= 0) out.zigzag(nullIndex);
      else throw check.missing();
    };
  }

  private unionWriter(union: UnionSchema, schema: Schema): Write {
    if (schema.type !== "struct" || schema.name !== UNION) return this.branchWriter(union, schema, schema.name);
    const members = schema.fields.map(({ name, schema }) => ({ name, write: this.branchWriter(union, schema, name) }));
    return (out, value) => {
      const struct = check.asStruct(value);
      const [member, other] = members.filter(({ name }) => fieldOf(struct, name) !== null);
      if (member === undefined || other !== undefined) throw check.unexpected("a union with one member", value);
      member.write(out, fieldOf(struct, member.name));
    };
  }

  private branchWriter({ branches }: UnionSchema, schema: Schema, name: string | undefined): Write {
    const fitting = TARGETS[schema.type].flatMap((type) => branches.filter((branch) => branch.type === type));
    const branch = fitting.find((each) => memberName(each, true) === name || memberName(each) === name) ?? fitting[0];
    if (branch === undefined) throw new check.Mismatch(`has the type ${schema.type}, which its Avro union lacks`);
    const index = branches.indexOf(branch);
    const write = this.nonNullWriter(branch as Exclude<AvroSchema, UnionSchema>, schema);
    return (out, value) => {
      out.zigzag(index);
      write(out, value);
    };
  }

  private nonNullWriter(avro: Exclude<AvroSchema, UnionSchema>, schema: Schema): Write {
    if (!TARGETS[schema.type].includes(avro.type)) {
      const name = isNamed(avro) ? fullName(avro) : avro.type;
      throw new check.Mismatch(`has the type ${schema.type}, which the Avro type ${name} cannot hold`);
    }
    switch (avro.type) {
      case "null":
        return () => undefined;
      case "boolean":
        return (out, value) => out.byte(Number(check.asBoolean(value)));
      case "int":
      case "long": {
        const limit = check.INTEGER_BITS[schema.type as keyof typeof check.INTEGER_BITS];
        const bits = avro.type === "int" && limit === 64 ? 32 : limit;
        return (out, value) => out.zigzag(check.asInteger(value, bits));
      }
      case "float":
        return (out, value) => out.float(check.asNumber(value));
      case "double":
        return (out, value) => out.double(check.asNumber(value));
      case "string":
        return (out, value) => out.text(check.asString(value));
      case "enum":
        return (out, value) => {
          const index = avro.symbols.indexOf(check.asString(value));
          if (index < 0) throw check.unexpected(`a symbol of the enum ${avro.name}`, value);
          out.zigzag(index);
        };
      case "bytes":
      case "fixed": {
        const size = avro.type === "fixed" ? Number(avro.size.text) : undefined;
        const given = avro.extra.get("scale");
        const scale = given instanceof JsonNumber ? Number(given.text) : 0;
        const isDecimal = schema.name === LogicalNames.decimal;
        return (out, value) => {
          const bytes = isDecimal
            ? Buffer.from(toTwosComplement(check.asDecimal(value, scale).unscaled, size))
            : check.asBytes(value);
          if (size === undefined) out.zigzag(bytes.length);
          else if (bytes.length !== size) throw check.unexpected(`${size} bytes`, value);
          out.raw(bytes);
        };
      }
      case "array": {
        if (schema.type === "array") return blocks(check.asArray, this.writer(avro.items, schema.items));
        const { keys, values } = schema as Extract<Schema, { type: "map" }>;
        const write = this.writer(avro.items, Schemas.struct({ key: keys, value: values }));
        return blocks(check.asEntries, (out, [key, value]) => write(out, { key, value }));
      }
      case "map": {
        const write = this.writer(avro.values, (schema as Extract<Schema, { type: "map" }>).values);
        return blocks(check.asEntries, (out, [key, value]) => {
          out.text(check.asString(key));
          write(out, value);
        });
      }
      case "record":
      case "error":
        return this.recordWriter(avro, schema as StructSchema);
    }
  }

  private recordWriter(avro: RecordSchema, schema: StructSchema): Write {
    const unused = new Map(
      schema.fields.map((field) => [this.options.scrubsNames ? scrubbed(field.name) : field.name, field]),
    );
    const fields = avro.fields.map((target) => {
      const field = unused.get(target.name);
      unused.delete(target.name);
      try {
        if (field) return { name: field.name, write: this.writer(target.schema, field.schema) };
        if (target.default === undefined)
          throw new check.Mismatch("is absent, but the Avro schema has no default for it");
        const { schema } = new AvroBindings(this.options).ofField(target);
        const write = this.writer(target.schema, schema);
        return { name: target.name, write: (out: ByteWriter) => write(out, schema.defaultValue ?? null) };
      } catch (error) {
        throw check.Mismatch.inField(target.name, error);
      }
    });
    const [lost] = unused.values();
    if (lost)
      throw new DataError(
        `The Avro record ${avro.name} has no field ${lost.name}. Add it, or remove it with ReplaceField.`,
      );
    return fieldsWriter(fields);
  }
}

/**
 * Generates the writer of a record, because reading the fields by their names is several times faster than a loop. Names enter
 * the code only as JSON strings. The step for the field `id` is:
 * `at = 0; write0(out, isPlain ? struct["id"] ?? null : fieldOf(struct, "id"));`
 */
function fieldsWriter(fields: readonly { name: string; write: Write }[]): Write {
  const steps = fields.map(({ name }, index) => {
    const text = JSON.stringify(name);
    const own = `fieldOf(struct, ${text})`;
    return `at = ${index}; write${index}(out, ${name in Object.prototype ? own : `isPlain ? struct[${text}] ?? null : ${own}`});`;
  });
  const create = new Function(
    "{ asStruct, fieldOf, blame, plain }",
    ...fields.map((_, index) => `write${index}`),
    `return (out, value) => {
      const struct = asStruct(value), isPlain = Object.getPrototypeOf(struct) === plain;
      let at = 0;
      try { ${steps.join(" ")} } catch (error) { throw blame(at, error); }
    };`,
  );
  const blame = (at: number, error: unknown) => check.Mismatch.inField(fields[at]!.name, error);
  const tools = { asStruct: check.asStruct, fieldOf, blame, plain: Object.prototype };
  return create(tools, ...fields.map(({ write }) => write)) as Write;
}

/** Writes an array or a map in Avro's encoding: one block with a count and all items, and then a count of zero. */
function blocks<T>(itemsOf: (value: Value) => readonly T[], write: (out: ByteWriter, item: T) => void): Write {
  return (out, value) => {
    const items = itemsOf(value);
    if (items.length > 0) out.zigzag(items.length);
    for (const item of items) write(out, item);
    out.byte(0);
  };
}
