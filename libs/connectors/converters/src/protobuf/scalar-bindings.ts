// Protobuf's scalars and enums, and the messages that stand for one value: wrappers, dates, times and decimals.
import { type DescEnum, type DescField, type DescMessage, ScalarType } from "@bufbuild/protobuf";
import { reflect, type ReflectMessage } from "@bufbuild/protobuf/reflect";
import { Decimal, type Schema, Schemas, type Value } from "@moldau/connect";
import { inField } from "@moldau/connectors-kit";
import {
  AVRO_LOGICAL_TYPE,
  exactUnits,
  fromTwosComplement,
  int64,
  protobufDate,
  protobufTimeOfDay,
  protobufTimestamp,
  shortestFloat,
  toTwosComplement,
} from "@moldau/rows";
import { fieldParametersOf } from "@moldau/schema-codecs";
import { PRECISION } from "../avro/names";
import * as check from "../checks";
import type { ProtobufOptions } from "./to-protobuf-schema";

/** Converts between a value of @bufbuild/protobuf's reflection and a value of `schema`. */
export interface ScalarBinding {
  readonly schema: Schema;
  read(this: void, datum: never): Value;
  write(this: void, value: Value): unknown;
}

const TIME_KINDS = new Map<string | undefined, string>([
  ["google.protobuf.Timestamp", "timestamp"],
  ["google.type.TimeOfDay", "time"],
]);

const same = (datum: Value) => datum;

/** Returns undefined for a message with fields of its own. Times are truncated to milliseconds. */
export function scalarBindingOf(field: DescField): ScalarBinding | undefined {
  const parameters = fieldParametersOf(field);
  if (field.message) return wellKnownBinding(field.message, parameters);
  return field.enum ? enumBinding(field.enum) : primitiveBinding(field.scalar!, parameters.get("connect.type"));
}

/**
 * Returns the reader of a Timestamp or TimeOfDay field, or undefined for other fields. Protobuf's times have nanoseconds and
 * Connect's have milliseconds, so with more `timeDigits` the value becomes an int64 with an Avro logical type.
 */
export function timeReaderOf(field: DescField, options: ProtobufOptions): Omit<ScalarBinding, "write"> | undefined {
  const kind = TIME_KINDS.get(field.message?.typeName);
  // A field that names its Connect type was written from milliseconds.
  if (kind === undefined || fieldParametersOf(field).has("connect.name")) return undefined;
  const { timeDigits: digits = 3 } = options;
  const inMillis = scalarBindingOf(field)!;
  const nanosField = field.message!.fields.at(-1)!;
  const parameters = { [AVRO_LOGICAL_TYPE]: `${kind}-${digits === 6 ? "micros" : "nanos"}` };
  return {
    schema: digits === 3 ? inMillis.schema : Schemas.int64({ parameters }),
    read(datum: ReflectMessage) {
      const ms = inMillis.read(datum as never) as number;
      const restNanos = Number(datum.get(nanosField)) % 1e6;
      if (digits === 6 && restNanos % 1000 !== 0)
        throw new check.Mismatch("has nanoseconds. To keep them, set the converter's time.digits=9");
      if (digits > 3)
        return inField(field.name, () => int64(exactUnits(BigInt(ms) * 1_000_000n + BigInt(restNanos), digits)));
      if (restNanos !== 0 && !options.cutsTimes)
        throw new check.Mismatch(
          "is finer than milliseconds. Set the converter's time.digits=9 to keep it, or 3 to cut it",
        );
      return ms;
    },
  };
}

export function primitiveBinding(scalar: ScalarType, connectType?: string): ScalarBinding {
  switch (scalar) {
    case ScalarType.BOOL:
      return { schema: Schemas.boolean(), read: same, write: check.asBoolean };
    case ScalarType.STRING:
      return { schema: Schemas.string(), read: same, write: check.asString };
    case ScalarType.BYTES:
      return { schema: Schemas.bytes(), read: (datum: Uint8Array) => Buffer.from(datum), write: check.asBytes };
    case ScalarType.FLOAT:
      return { schema: Schemas.float32(), read: shortestFloat, write: check.asNumber };
    case ScalarType.DOUBLE:
      return { schema: Schemas.float64(), read: same, write: check.asNumber };
    case ScalarType.INT32:
    case ScalarType.SINT32:
    case ScalarType.SFIXED32: {
      const type = connectType === "int8" || connectType === "int16" ? connectType : "int32";
      const checked = (value: Value) => check.asInteger(value, check.INTEGER_BITS[type]);
      return { schema: { type }, read: checked, write: checked };
    }
    case ScalarType.UINT32:
    case ScalarType.FIXED32:
      return { schema: Schemas.int64(), read: same, write: (value) => check.asInteger(value, 64) };
    default:
      return {
        schema: Schemas.int64(),
        read: (datum: bigint) => check.asInteger(BigInt(datum), 64),
        write: (value) => BigInt(check.asInteger(value, 64)),
      };
  }
}

/** A number that the schema does not name is kept as its digits. */
function enumBinding({ name, value: byNumber, values }: DescEnum): ScalarBinding {
  return {
    schema: Schemas.string({ name }),
    read: (datum: number) => byNumber[datum]?.name ?? String(datum),
    write(value) {
      const text = check.asString(value);
      const number = /^-?\d+$/.test(text) ? Number(text) : values.find((each) => each.name === text)?.number;
      if (number === undefined) throw check.unexpected(`a value of the enum ${name}`, value);
      return number;
    },
  };
}

function wellKnownBinding(message: DescMessage, parameters: ReadonlyMap<string, string>): ScalarBinding | undefined {
  const { typeName, fields } = message;
  /** `join` builds the value from the fields of the message, and `split` does the reverse. */
  function binding<P extends unknown[]>(
    schema: Schema,
    join: (...parts: P) => Value,
    split: (value: Value) => unknown[],
  ) {
    return {
      schema,
      read: (datum: ReflectMessage) => join(...(fields.map((field) => datum.get(field) as unknown) as P)),
      write(value: Value) {
        const result = reflect(message);
        split(value).forEach((part, index) => result.set(fields[index]!, part));
        return result;
      },
    };
  }
  const integer = (value: Value) => Number(check.asInteger(value, 64));
  if (/^google\.protobuf\.(?:Double|Float|U?Int\d\d|Bool|String|Bytes)Value$/.test(typeName)) {
    const { schema, read, write } = primitiveBinding(fields[0]!.scalar!, parameters.get("connect.type"));
    return binding(schema, read, (value) => [write(value)]);
  }
  switch (typeName) {
    case "google.protobuf.Timestamp":
      return binding(Schemas.timestamp(), protobufTimestamp.join, (value) => protobufTimestamp.split(integer(value)));
    case "google.type.Date":
      return binding(Schemas.date(), protobufDate.join, (value) => protobufDate.split(integer(value)));
    case "google.type.TimeOfDay":
      return binding(Schemas.time(), protobufTimeOfDay.join, (value) => protobufTimeOfDay.split(integer(value)));
    case "confluent.type.Decimal": {
      const scale = Number(parameters.get("scale") ?? 0);
      const precision = parameters.get("precision");
      return binding(
        Schemas.decimal(scale, precision ? { parameters: { [PRECISION]: precision } } : {}),
        (digits: Uint8Array, _precision: number, storedScale: number) =>
          check.asDecimal(new Decimal(fromTwosComplement(digits), storedScale), scale),
        (value) => {
          const decimal = check.asDecimal(value, scale);
          return [Buffer.from(toTwosComplement(decimal.unscaled)), decimal.precision, scale];
        },
      );
    }
    default:
      return undefined;
  }
}
