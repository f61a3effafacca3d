// Protobuf's scalars, and the messages that stand for one: wrappers, dates, times and decimals.
// A binding has the column type for such a value, and the functions that read and write it.
import { type DescMessage, ScalarType } from "@bufbuild/protobuf";
import { reflect, type ReflectMessage } from "@bufbuild/protobuf/reflect";
import {
  checkedInt64,
  type DataType,
  Decimal,
  fromTwosComplement,
  joinMicros,
  protobufDate,
  protobufTimeOfDay,
  protobufTimestamp,
  toTwosComplement,
  Types,
  type Value,
  ValueError,
  withMicros,
} from "@moldau/rows";
import { type Binding, binding, DEFAULT_PRECISION, plain } from "../binding";
import { type Meaning, withMeaning } from "../meanings";
import { checkedInteger } from "../scalars";

const SECOND_NS = 1_000_000_000n;

/** With `isExact`, an unsigned 64-bit integer is a DECIMAL. Otherwise it is a BIGINT, which holds only the lower half of its range. */
export function scalarBinding(scalar: ScalarType, isExact: boolean): Binding {
  if (isExact && (scalar === ScalarType.UINT64 || scalar === ScalarType.FIXED64)) {
    return binding(
      Types.decimal(20, 0),
      (datum: bigint) => Decimal.of(BigInt(datum)),
      (value) => value.toBigInt(),
    );
  }
  switch (scalar) {
    case ScalarType.BOOL:
      return plain(Types.BOOLEAN);
    case ScalarType.STRING:
      return plain(Types.STRING);
    case ScalarType.BYTES:
      return plain(Types.BYTES);
    case ScalarType.FLOAT:
      return plain(withMeaning(Types.DOUBLE, "float"));
    case ScalarType.DOUBLE:
      return plain(Types.DOUBLE);
    case ScalarType.INT32:
    case ScalarType.SINT32:
    case ScalarType.SFIXED32:
      return plain(Types.INTEGER);
    case ScalarType.UINT32:
    case ScalarType.FIXED32:
      return plain(Types.BIGINT);
    default:
      return binding(
        Types.BIGINT,
        (datum: bigint): Value => checkedInt64(BigInt(datum)),
        (value) => BigInt(value as number),
      );
  }
}

/**
 * Returns the binding of a message that stands for a scalar, or undefined if the message is to be read as a struct.
 * Times are truncated to milliseconds, or to microseconds if the `declared` column has them, and `onCut` reports lost
 * digits. With `isExact`, they are DECIMAL numbers of nanoseconds. `parameters` returns the field's options, which give a
 * decimal its type.
 */
export function wellKnownBinding(
  message: DescMessage,
  parameters: () => ReadonlyMap<string, string>,
  {
    isExact,
    declared,
    onCut,
  }: { isExact: boolean; declared: DataType | undefined; onCut: (lacksMicros: boolean) => void },
): Binding | undefined {
  const { typeName, fields } = message;
  const get = (datum: ReflectMessage) => fields.map((field) => datum.get(field) as unknown);
  const messageWith = (...values: unknown[]) => {
    const result = reflect(message);
    values.forEach((value, index) => result.set(fields[index]!, value));
    return result;
  };
  const nanosAt = fields.findIndex(({ name }) => name === "nanos");
  const timeBinding = (type: DataType, form: { join(...parts: number[]): number; split(value: number): unknown[] }) => {
    if (declared?.kind === "STRUCT") return undefined;
    const hasMicros = nanosAt >= 0 && declared?.kind === withMicros(type).kind;
    const read = (datum: ReflectMessage) => {
      const parts = get(datum).map(Number);
      const finerNanos = (parts[nanosAt] ?? 0) % 1e6;
      if ((hasMicros ? finerNanos % 1e3 : finerNanos) !== 0) onCut(!hasMicros && finerNanos >= 1e3);
      const ms = checkedInteger(type, form.join(...parts)) as number;
      return hasMicros ? joinMicros(ms, Math.floor(finerNanos / 1e3)) : ms;
    };
    return hasMicros
      ? binding(withMicros(type), read, rejectWrite)
      : binding(type, read, (value) => messageWith(...form.split(value as number)));
  };
  /** `units` are the nanoseconds of each field. */
  const nanoseconds = (meaning: Meaning, units: readonly bigint[]) =>
    binding(
      withMeaning(Types.decimal(30, 0), meaning),
      (datum: ReflectMessage) =>
        Decimal.of(get(datum).reduce<bigint>((sum, part, index) => sum + BigInt(part as number) * units[index]!, 0n)),
      rejectWrite,
    );
  if (/^google\.protobuf\.(?:Double|Float|U?Int\d\d|Bool|String|Bytes)Value$/.test(typeName)) {
    const inner = scalarBinding(fields[0]!.scalar!, isExact);
    return binding(
      inner.type,
      (datum: ReflectMessage) => inner.read(get(datum)[0]),
      (value) => messageWith(inner.write(value)),
    );
  }
  switch (typeName) {
    case "google.protobuf.Timestamp":
      return isExact
        ? nanoseconds("timestamp-nanos", [SECOND_NS, 1n])
        : timeBinding(Types.TIMESTAMP, protobufTimestamp);
    case "google.type.Date":
      return timeBinding(Types.DATE, protobufDate);
    case "google.type.TimeOfDay":
      return isExact
        ? nanoseconds("time-nanos", [3600n * SECOND_NS, 60n * SECOND_NS, SECOND_NS, 1n])
        : timeBinding(Types.TIME, protobufTimeOfDay);
    case "confluent.type.Decimal": {
      const options = parameters();
      const type = Types.decimal(
        Number(options.get("precision")) || DEFAULT_PRECISION,
        Number(options.get("scale")) || 0,
      );
      return binding(
        type,
        (datum: ReflectMessage) => {
          const [digits, , scale] = get(datum);
          return new Decimal(fromTwosComplement(digits as Uint8Array), scale as number).fit(type);
        },
        (value) => messageWith(Buffer.from(toTwosComplement(value.unscaled)), value.precision, value.scale),
      );
    }
    default:
      return undefined;
  }
}

function rejectWrite(): never {
  throw new ValueError("exact times can only be read");
}
