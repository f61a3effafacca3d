// The Connect schema of an Avro schema, with the conversion of its values. Source: toConnectSchema in Confluent's AvroData.java.
import { type AvroSchema, type Field, fullName, isNamed, type RecordSchema, type UnionSchema } from "@moldau/avro";
import { Decimal, fieldOf, isStruct, LogicalNames, parseJson, Schemas, setField } from "@moldau/connect";
import type { Schema, SchemaOptions, Struct, Value } from "@moldau/connect";
import { AVRO_LOGICAL_TYPE, avroLogicalType, fromTwosComplement } from "@moldau/rows";
import { type Json, printJson } from "@moldau/schema-language";
import { asEntries, asInteger, RecursiveSchema, scaleOf } from "../checks";
import {
  type AvroOptions,
  DEFAULT_NAME,
  ENUM,
  EXACT_NAME,
  FIXED_SIZE,
  MAP_ENTRY,
  memberName,
  NAMESPACE,
  PRECISION,
  UNION,
} from "./names";

export interface AvroBinding {
  readonly schema: Schema;
  /** Converts a value in Avro's JSON encoding. In the default of a field, a union does not name its branch. */
  read(json: Value, isDefault?: boolean): Value;
}

type NonUnion = Exclude<AvroSchema, UnionSchema>;

const same = (json: Value) => json;

/**
 * Translates Avro schemas into *bindings*: the equivalent Connect schema, and a function that converts values to it. The input
 * is Avro's JSON encoding, in which a union's value is wrapped in its branch's name, as in `{"string": "a"}`.
 */
export class AvroBindings {
  /** The bindings by schema. An entry is undefined while its schema is being bound, which reveals recursion. */
  private readonly known = new Map<AvroSchema, AvroBinding | undefined>();

  constructor(private readonly options: AvroOptions) {}

  /** @throws RecursiveSchema */
  of(avro: AvroSchema): AvroBinding {
    if (!this.known.has(avro)) {
      this.known.set(avro, undefined);
      this.known.set(avro, avro.type === "union" ? this.ofUnion(avro) : this.withMetadata(avro));
    }
    const binding = this.known.get(avro);
    if (binding === undefined) throw new RecursiveSchema("The Avro schema contains itself.");
    return binding;
  }

  /** Returns the binding of a field, with the field's default. */
  ofField(field: Field): AvroBinding {
    const { schema, read } = this.of(field.schema);
    const defaultValue = field.default === undefined ? null : read(valueOf(field.default), true);
    return { read, schema: defaultValue === null ? schema : { ...schema, defaultValue } };
  }

  /**
   * A union of null and one type becomes an optional schema. Any other union becomes a struct with an optional field for each
   * branch.
   */
  private ofUnion({ branches }: UnionSchema): AvroBinding {
    const members = branches
      .filter(({ type }) => type !== "null")
      .map((branch) => ({
        tag: isNamed(branch) ? fullName(branch) : branch.type,
        name: memberName(branch, this.options.isEnhanced || hasNamesake(branch, branches)),
        ...this.of(branch),
      }));
    const optional = members.length < branches.length;
    if (members.length === 1 && optional) {
      const [{ tag, schema, read }] = members as [(typeof members)[0]];
      return {
        schema: { ...schema, optional },
        read: (json, isDefault) => (json === null ? null : read(isDefault ? json : (json as Struct)[tag]!, isDefault)),
      };
    }
    const fields = members.map(({ name, schema }) => ({ name, schema: { ...schema, optional: true } }));
    return {
      schema: Schemas.struct(fields, { name: UNION, ...(optional && { optional }) }),
      read(json, isDefault) {
        if (json === null) return null;
        const member = isDefault ? members[0]! : members.find(({ tag }) => Object.hasOwn(json as Struct, tag))!;
        return { [member.name]: member.read(isDefault ? json : (json as Struct)[member.tag]!, isDefault) };
      },
    };
  }

  /** Applies the `connect.*` properties, in which a converter has stored what Avro's types lack. */
  private withMetadata(avro: NonUnion): AvroBinding {
    const extra = (key: string) => valueOf(avro.extra.get(key) ?? null);
    const [name, version, doc, parameters] = ["name", "version", "doc", "parameters"].map((key) =>
      extra(`connect.${key}`),
    );
    const base = this.baseOf(avro, extra);
    const options: SchemaOptions = {
      ...(typeof name === "string" && { name }),
      ...(typeof version === "number" && { version }),
      ...(typeof doc === "string" && { doc }),
      ...(isStruct(parameters) && {
        parameters: { ...base.schema.parameters, ...(parameters as Record<string, string>) },
      }),
    };
    const schema = { ...base.schema, ...options };
    if (schema.name !== LogicalNames.decimal || schema.type !== "bytes") return { schema, read: base.read };
    const scale = scaleOf(schema);
    return { schema, read: (json) => new Decimal(fromTwosComplement(readBytes(json)), scale) };
  }

  private baseOf(avro: NonUnion, extra: (key: string) => Value): AvroBinding {
    const logicalType = extra("logicalType");
    const logical = avroLogicalType(logicalType) && { parameters: { [AVRO_LOGICAL_TYPE]: logicalType as string } };
    switch (avro.type) {
      case "null":
        return { schema: Schemas.string({ optional: true }), read: same };
      case "boolean":
      case "string":
        return { schema: { type: avro.type, ...logical }, read: same };
      case "int": {
        const type = extra("connect.type");
        if (type === "int8" || type === "int16")
          return { schema: { type }, read: (json) => asInteger(json, type === "int8" ? 8 : 16) };
        if (logicalType === "date") return { schema: Schemas.date(), read: same };
        if (logicalType === "time-millis") return { schema: Schemas.time(), read: same };
        return { schema: Schemas.int32(), read: same };
      }
      case "long":
        return {
          schema: logicalType === "timestamp-millis" ? Schemas.timestamp() : Schemas.int64(logical),
          read: same,
        };
      case "float":
      case "double":
        return { schema: avro.type === "float" ? Schemas.float32() : Schemas.float64(), read: (json) => Number(json) };
      case "bytes":
      case "fixed": {
        if (logicalType === "decimal") {
          const parameters = { [PRECISION]: String(Number(extra("precision"))) };
          return { schema: Schemas.decimal(Number(extra("scale")), { parameters }), read: readBytes };
        }
        const fixed = avro.type === "fixed" && { name: fullName(avro), parameters: { [FIXED_SIZE]: avro.size.text } };
        return { schema: Schemas.bytes(fixed || {}), read: readBytes };
      }
      case "enum": {
        const symbols = Object.fromEntries(avro.symbols.map((symbol) => [`${ENUM}.${symbol}`, symbol]));
        const name = fullName(avro);
        return { schema: Schemas.string({ name, parameters: { [ENUM]: name, ...symbols } }), read: same };
      }
      case "array": {
        const { schema, read } = this.of(avro.items);
        const items = (json: Value, isDefault?: boolean) => (json as Value[]).map((item) => read(item, isDefault));
        if (!isMapEntry(avro.items) || schema.type !== "struct") return { schema: Schemas.array(schema), read: items };
        return {
          schema: Schemas.map(schema.fields[0]!.schema, schema.fields[1]!.schema),
          read: (json, isDefault) =>
            new Map((items(json, isDefault) as Struct[]).map(({ key, value }) => [key!, value!])),
        };
      }
      case "map": {
        const { schema, read } = this.of(avro.values);
        return {
          schema: Schemas.map(Schemas.string(), schema),
          read: (json, isDefault) => new Map(asEntries(json).map(([key, item]) => [key, read(item, isDefault)])),
        };
      }
      case "record":
      case "error":
        return this.ofRecord(avro);
    }
  }

  private ofRecord(avro: RecordSchema): AvroBinding {
    const fields = avro.fields.map((field) => {
      const exact = field.extra.get(EXACT_NAME);
      return { name: typeof exact === "string" ? exact : field.name, avroName: field.name, ...this.ofField(field) };
    });
    const isUnnamed = avro.namespace === NAMESPACE && avro.name.startsWith(DEFAULT_NAME);
    return {
      schema: Schemas.struct(
        fields.map(({ name, schema }) => ({ name, schema })),
        isUnnamed ? {} : { name: fullName(avro) },
      ),
      read(json, isDefault) {
        const struct: Record<string, Value> = {};
        for (const { name, avroName, schema, read } of fields) {
          const field = fieldOf(json as Struct, avroName);
          setField(struct, name, isDefault && field === null ? (schema.defaultValue ?? null) : read(field, isDefault));
        }
        return struct;
      },
    };
  }
}

function hasNamesake(branch: AvroSchema, branches: readonly AvroSchema[]): boolean {
  return branches.some((other) => other !== branch && memberName(other) === memberName(branch));
}

function isMapEntry(avro: AvroSchema): boolean {
  if (avro.type !== "record" || avro.fields.map(({ name }) => name).join() !== "key,value") return false;
  return fullName(avro) === `${NAMESPACE}.${MAP_ENTRY}` || avro.extra.get("connect.internal.type") === MAP_ENTRY;
}

function readBytes(json: Value): Uint8Array {
  return Buffer.from(json as string, "latin1");
}

function valueOf(json: Json): Value {
  return json === null ? null : parseJson(printJson(json));
}
