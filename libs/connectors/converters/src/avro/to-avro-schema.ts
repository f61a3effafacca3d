// The Avro schema of a Connect schema. Source: fromConnectSchema in Confluent's AvroData.java.
import { DataError, Decimal, fieldOf, formatJson, LogicalNames } from "@moldau/connect";
import type { Field, Schema, Struct, StructSchema, Value } from "@moldau/connect";
import { AVRO_LOGICAL_TYPE, toTwosComplement } from "@moldau/rows";
import { bufferOf } from "../bytes";
import { asArray, asBytes, asDecimal, asEntries, asStruct, scaleOf } from "../checks";
import { type AvroOptions, DEFAULT_NAME, ENUM, FIXED_SIZE, isValidName, MAP_ENTRY } from "./names";
import { EXACT_NAME, NAMESPACE, PRECISION, scrubbed, UNION } from "./names";

const PRIMITIVES = {
  int8: "int",
  int16: "int",
  int32: "int",
  int64: "long",
  float32: "float",
  float64: "double",
  boolean: "boolean",
  string: "string",
  bytes: "bytes",
} as const;

const LOGICAL_TYPES = new Map<string | undefined, string>([
  [LogicalNames.date, "date"],
  [LogicalNames.time, "time-millis"],
  [LogicalNames.timestamp, "timestamp-millis"],
]);

const DEFAULT_PRECISION = 64;

/** The schema as JSON text. @throws DataError */
export function avroSchemaText(schema: Schema, options: AvroOptions): string {
  return formatJson(new AvroSchemaBuilder(options).typeOf(schema));
}

class AvroSchemaBuilder {
  /**
   * The named types that are already defined, because Avro allows one definition for each name. The values are their contents
   * as text.
   */
  private readonly defined = new Map<string, string>();
  private readonly generatedNames = new Map<string, string>();

  constructor(private readonly options: AvroOptions) {}

  typeOf(schema: Schema): Value {
    if (schema.type === "struct" && schema.name === UNION) {
      return [...(schema.optional ? ["null"] : []), ...schema.fields.map((field) => this.requiredTypeOf(field.schema))];
    }
    const type = this.requiredTypeOf(schema);
    if (!schema.optional) return type;
    // The default of a union belongs to its first branch.
    return hasDefault(schema) ? [type, "null"] : ["null", type];
  }

  private requiredTypeOf(schema: Schema): Value {
    const base = this.baseOf(schema);
    if (typeof base === "string") return base;
    const type = { ...base, ...this.metadataOf(schema), ...logicalTypeOf(schema) };
    // Without further properties, `{"type": "int"}` is written as `"int"`.
    return Object.keys(type).length === 1 ? (type as Struct).type! : type;
  }

  /** A string refers to a type that is already defined. */
  private baseOf(schema: Schema): Struct | string {
    const { parameters = {} } = schema;
    switch (schema.type) {
      case "array":
        return { type: "array", items: this.typeOf(schema.items) };
      case "map": {
        if (isAvroMap(schema.keys)) return { type: "map", values: this.typeOf(schema.values) };
        const fields = [
          { name: "key", schema: schema.keys },
          { name: "value", schema: schema.values },
        ];
        const entry = this.recordOf({ type: "struct", name: schema.name, fields }, MAP_ENTRY);
        const isMarked = typeof entry === "string" || entry.name === MAP_ENTRY;
        return { type: "array", items: isMarked ? entry : { ...entry, "connect.internal.type": MAP_ENTRY } };
      }
      case "struct":
        return this.recordOf(schema, DEFAULT_NAME);
      default:
        if (schema.type === "string" && this.options.isEnhanced && parameters[ENUM] !== undefined) {
          const symbols = Object.keys(parameters).flatMap((key) =>
            key.startsWith(`${ENUM}.`) ? parameters[key]! : [],
          );
          return this.named("enum", parameters[ENUM], symbols.join(), () => ({ symbols }));
        }
        if (schema.type === "bytes" && parameters[FIXED_SIZE] && schema.name && schema.name !== LogicalNames.decimal) {
          const size = Number(parameters[FIXED_SIZE]);
          return this.named("fixed", schema.name, String(size), () => ({ size }));
        }
        return { type: PRIMITIVES[schema.type] };
    }
  }

  private recordOf(schema: StructSchema, defaultName: string): Struct | string {
    const identity = formatJson(schema.fields as unknown as Value);
    const name = schema.name ?? this.generatedName(defaultName, identity);
    return this.named("record", name, identity, () => ({ fields: schema.fields.map((field) => this.fieldOf(field)) }));
  }

  /** Returns the name for a struct without one. Equal structs share a name, and different ones are numbered. */
  private generatedName(stem: string, identity: string): string {
    const known = this.generatedNames.get(stem + identity);
    if (known !== undefined) return known;
    const count = [...this.generatedNames.keys()].filter((key) => key.startsWith(stem)).length;
    const name = `${NAMESPACE}.${stem}${count === 0 ? "" : count + 1}`;
    this.generatedNames.set(stem + identity, name);
    return name;
  }

  /** Defines a named type, or returns its full name if it is already defined. `identity` is the type's content as text. */
  private named(type: string, given: string, identity: string, content: () => Struct): Struct | string {
    const path = given.split(".").map((part) => this.nameOf(part));
    const full = path.join(".");
    const known = this.defined.get(full);
    if (known === identity) return full;
    if (known !== undefined) throw new DataError(`Two different schemas have the name ${given}, which Avro rejects.`);
    this.defined.set(full, identity);
    return { type, name: path.pop()!, namespace: path.join("."), ...content() };
  }

  private fieldOf({ name, schema }: Field): Struct {
    const exact = this.options.keepsNames && !isValidName(name) && { [EXACT_NAME]: name };
    const field = {
      name: this.nameOf(name),
      type: this.typeOf(schema),
      ...(schema.doc && { doc: schema.doc }),
      ...exact,
    };
    if (hasDefault(schema)) return { ...field, default: this.defaultOf(schema, schema.defaultValue!) };
    return schema.optional ? { ...field, default: null } : field;
  }

  private nameOf(name: string): string {
    if (this.options.scrubsNames) return scrubbed(name);
    if (isValidName(name)) return name;
    throw new DataError(
      `${name} is not a valid name in Avro. Rename it, or set the converter's scrub.invalid.names to true.`,
    );
  }

  private metadataOf(schema: Schema): Struct {
    if (this.options.hasMetadata === false) return {};
    const { doc, version, parameters, name, type } = schema;
    return {
      ...(doc !== undefined && { "connect.doc": doc }),
      ...(version !== undefined && { "connect.version": version }),
      ...(parameters && Object.keys(parameters).length > 0 && { "connect.parameters": parameters }),
      ...(hasDefault(schema) && { "connect.default": this.defaultOf(schema, schema.defaultValue!) }),
      ...(name !== undefined && { "connect.name": name }),
      ...((type === "int8" || type === "int16") && { "connect.type": type }),
    };
  }

  /** A value as Avro's specification writes defaults. */
  private defaultOf(schema: Schema, given: Value): Value {
    const value = given ?? schema.defaultValue ?? null;
    if (value === null) return null;
    switch (schema.type) {
      case "bytes": {
        const isDecimal = schema.name === LogicalNames.decimal;
        const bytes = isDecimal
          ? Buffer.from(toTwosComplement(asDecimal(value, scaleOf(schema)).unscaled))
          : asBytes(value);
        return bufferOf(bytes).toString("latin1");
      }
      case "float32":
      case "float64":
        // Java prints 1.0, and the registry compares the text.
        return Number.isSafeInteger(value) ? Decimal.of(value as number).withScale(1) : value;
      case "array":
        return asArray(value).map((item) => this.defaultOf(schema.items, item));
      case "map": {
        const entries = asEntries(value).map(([key, item]): [Value, Value] => [
          this.defaultOf(schema.keys, key),
          this.defaultOf(schema.values, item),
        ]);
        return isAvroMap(schema.keys) ? new Map(entries) : entries.map(([key, value]) => ({ key, value }));
      }
      case "struct":
        return new Map(
          schema.fields.map(({ name, schema }) => [
            this.nameOf(name),
            this.defaultOf(schema, fieldOf(asStruct(value), name)),
          ]),
        );
      default:
        return value;
    }
  }
}

function hasDefault(schema: Schema): boolean {
  return (schema.defaultValue ?? null) !== null && schema.name !== UNION;
}

function isAvroMap(keys: Schema): boolean {
  return keys.type === "string" && !keys.optional;
}

function logicalTypeOf(schema: Schema): Struct {
  if (schema.name === LogicalNames.decimal) {
    const precision = Number(schema.parameters?.[PRECISION] ?? DEFAULT_PRECISION);
    return { scale: scaleOf(schema), precision, logicalType: "decimal" };
  }
  const logicalType = LOGICAL_TYPES.get(schema.name) ?? schema.parameters?.[AVRO_LOGICAL_TYPE];
  return logicalType ? { logicalType } : {};
}
