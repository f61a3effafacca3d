// A binding maps a part of a schema to a column type, and converts between the Avro codec's data and the values of that type.
// The codec is used in its form `avro-json`: logical types are their base values, bytes are Latin-1 strings, and a union's
// value is wrapped in the name of its branch.
import { type AvroSchema, fullName, isNamed, type RecordSchema, type UnionSchema } from "@moldau/avro";
import {
  type DataType,
  Decimal,
  DECIMAL_DIGITS_MAX,
  fromTwosComplement,
  type Row,
  toTwosComplement,
  Types,
  type Value,
} from "@moldau/rows";
import { parseJson, printJson } from "@moldau/schema-codecs";
import { JsonNumber } from "@moldau/schema-language";
import {
  arrayOf,
  type Binding,
  binding,
  entriesOf,
  Expansion,
  mapFields,
  plain,
  required,
  targetOfField,
} from "../binding";
import { bufferOf } from "../bytes";
import { withLogicalType, withMeaning } from "../meanings";
import { checkedInteger } from "../scalars";

type Fields = Record<string, unknown>;
type Bind = (schema: AvroSchema, target?: DataType) => Binding;

/**
 * Returns the binding of an Avro schema. `target` is the type that the caller will convert to, and the fields that it lacks
 * are read as NULL. A record inside itself becomes a STRING with its JSON text.
 */
export function avroBinding(schema: AvroSchema, target?: DataType, expansion = new Expansion()): Binding {
  const inner: Bind = (of, part) => avroBinding(of, part, expansion);
  const expand = (): Binding => {
    switch (schema.type) {
      case "union":
        return unionBinding(schema, target, inner);
      case "record":
      case "error":
        return recordBinding(schema, target, inner);
      case "array":
        return (isMapEntry(schema.items) ? entriesOf : arrayOf)(
          inner(schema.items, target?.kind === "ARRAY" ? target.element : undefined),
        );
      case "map": {
        const entry = inner(schema.values, target?.kind === "MAP" ? target.value : undefined);
        return binding(
          Types.map(Types.STRING, entry.type),
          (datum: Fields) =>
            new Map<Value, Value>(Object.entries(datum).map(([key, value]) => [key, entry.read(value)])),
          (map) => new Map(Array.from(map, ([key, value]) => [required(key, "the key of a map"), entry.write(value)])),
        );
      }
      default:
        return scalarBinding(schema);
    }
  };
  const bound = expansion.enter(schema, expand, () => binding(Types.STRING, (datum) => printJson(datum), parseJson));
  if (schema.type === "union") return bound;
  const name = schema.extra.get("connect.name");
  const parameters = schema.extra.get("connect.parameters");
  return { ...bound, type: withLogicalType(bound.type, { name, parameters }) };
}

function recordBinding(schema: RecordSchema, target: DataType | undefined, inner: Bind): Binding {
  const fields = schema.fields.map((field) => ({
    name: field.name,
    // Leaving out a null lets the codec write the field's default.
    usesDefault: field.default !== undefined && !acceptsNull(field.schema),
    isRead: targetOfField(target, field.name) !== null,
    ...inner(field.schema, targetOfField(target, field.name) ?? undefined),
  }));
  return binding(
    Types.struct(fields.map(({ name, type }) => ({ name, type }))),
    (datum: Fields): Row => mapFields(fields, (field) => (field.isRead ? field.read(datum[field.name]) : null)),
    (row) => {
      const members = mapFields(fields, (field, index) => [field.name, field.write(row[index]!)] as const);
      return Object.fromEntries(members.filter(([, datum], index) => datum !== null || !fields[index]!.usesDefault));
    },
  );
}

/** As in Kafka Connect, a union of several types is a struct with one field for each. */
function unionBinding({ branches }: UnionSchema, target: DataType | undefined, inner: Bind): Binding {
  const choices = branches
    .filter(({ type }) => type !== "null")
    .map((branch, _, all) => ({
      key: isNamed(branch) ? fullName(branch) : branch.type,
      name: isNamed(branch) ? branch.name : branch.type,
      ...inner(branch, all.length === 1 ? target : undefined),
    }));
  if (choices.length === 1) {
    const { key, type, read, write } = choices[0]!;
    return binding(
      type,
      (datum: Fields) => read(datum[key]),
      (value) => ({ [key]: write(value) }),
    );
  }
  return binding(
    Types.struct(choices.map(({ name, type }) => ({ name, type }))),
    (datum: Fields): Row => choices.map(({ key, read }) => (Object.hasOwn(datum, key) ? read(datum[key]) : null)),
    (row) => {
      const members = choices.flatMap(({ key, write }, index) =>
        row[index] === null ? [] : [[key, write(row[index]!)]],
      );
      return members.length === 0 ? null : Object.fromEntries(members);
    },
  );
}

function scalarBinding(schema: Exclude<AvroSchema, UnionSchema>): Binding {
  const logicalType = schema.extra.get("logicalType");
  const latin1 = (bytes: Uint8Array) => bufferOf(bytes).toString("latin1");
  switch (schema.type) {
    case "boolean":
      return plain(Types.BOOLEAN);
    case "int":
      if (logicalType === "date") return plain(Types.DATE);
      return plain(logicalType === "time-millis" ? Types.TIME : Types.INTEGER);
    case "long":
      // Finer units stay BIGINT, because a TIMESTAMP would lose digits.
      if (logicalType !== "timestamp-millis") return plain(withMeaning(Types.BIGINT, logicalType));
      return binding(Types.TIMESTAMP, (datum: number) => checkedInteger(Types.TIMESTAMP, datum), Number);
    case "float":
      return binding(withMeaning(Types.DOUBLE, "float"), (datum) => Math.fround(Number(datum)), finiteOrText);
    case "double":
      return binding(Types.DOUBLE, Number, finiteOrText);
    case "bytes":
    case "fixed": {
      const [precision = 0, scale = 0] = ["precision", "scale"].map((key) => {
        const json = schema.extra.get(key);
        return json instanceof JsonNumber && json.isInteger ? Number(json.text) : undefined;
      });
      const hasValidDigits = precision >= 1 && precision <= DECIMAL_DIGITS_MAX && scale >= 0 && scale <= precision;
      if (logicalType !== "decimal" || !hasValidDigits) {
        const isUuid = logicalType === "uuid" && schema.type === "fixed" && schema.size.text === "16";
        return binding(
          isUuid ? withMeaning(Types.BYTES, "uuid") : Types.BYTES,
          (datum: string): Uint8Array => Buffer.from(datum, "latin1"),
          latin1,
        );
      }
      const size = schema.type === "fixed" ? Number(schema.size.text) : undefined;
      return binding(
        Types.decimal(precision, scale),
        (datum: string) => new Decimal(fromTwosComplement(Buffer.from(datum, "latin1")), scale),
        (value) => latin1(Buffer.from(toTwosComplement(value.withScale(scale).unscaled, size))),
      );
    }
    default:
      return plain(Types.STRING);
  }
}

function finiteOrText(value: number): number | string {
  return Number.isFinite(value) ? value : String(value);
}

function acceptsNull(schema: AvroSchema): boolean {
  return schema.type === "null" || (schema.type === "union" && schema.branches.some(acceptsNull));
}

function isMapEntry(schema: AvroSchema): boolean {
  if (schema.type !== "record" || schema.fields.length !== 2) return false;
  return (
    schema.extra.get("connect.internal.type") === "MapEntry" ||
    fullName(schema) === "io.confluent.connect.avro.MapEntry"
  );
}
