// Protobuf's scalars, and the messages that stand for one: wrappers, dates, times and decimals.
import { type DescMessage, ScalarType } from "@bufbuild/protobuf";
import { reflect, type ReflectMessage } from "@bufbuild/protobuf/reflect";
import { checkedInt64, civilDateOf, daysOf, Decimal, Types, type Value } from "@moldau/rows";
import { type Binding, binding, DEFAULT_PRECISION, plain } from "../binding";
import { bytesOfInteger, integerOf } from "../bytes";
import { checkedInteger } from "../scalars";

export function scalarBinding(scalar: ScalarType): Binding {
  switch (scalar) {
    case ScalarType.BOOL:
      return plain(Types.BOOLEAN);
    case ScalarType.STRING:
      return plain(Types.STRING);
    case ScalarType.BYTES:
      return plain(Types.BYTES);
    case ScalarType.FLOAT:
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

/** Times are truncated to milliseconds. `parameters` returns the options of the field, which give a decimal its type. */
export function wellKnownBinding(
  message: DescMessage,
  parameters: () => ReadonlyMap<string, string>,
): Binding | undefined {
  const { typeName, fields } = message;
  const get = (datum: ReflectMessage) => fields.map((field) => datum.get(field) as unknown);
  const numbers = (datum: ReflectMessage) => get(datum).map(Number) as [number, number, number, number];
  const make = (...values: unknown[]) => {
    const result = reflect(message);
    values.forEach((value, index) => result.set(fields[index]!, value));
    return result;
  };
  if (/^google\.protobuf\.(?:Double|Float|U?Int\d\d|Bool|String|Bytes)Value$/.test(typeName)) {
    const inner = scalarBinding(fields[0]!.scalar!);
    return binding(
      inner.type,
      (datum: ReflectMessage) => inner.read(get(datum)[0]),
      (value) => make(inner.write(value)),
    );
  }
  switch (typeName) {
    case "google.protobuf.Timestamp":
      return binding(
        Types.TIMESTAMP,
        (datum: ReflectMessage) => {
          const [seconds, nanos] = numbers(datum);
          return seconds * 1000 + Math.floor(nanos / 1e6);
        },
        (ms) => make(BigInt(Math.floor(ms / 1000)), (((ms % 1000) + 1000) % 1000) * 1e6),
      );
    case "google.type.Date":
      return binding(
        Types.DATE,
        (datum: ReflectMessage) => {
          const [year, month, day] = numbers(datum);
          return daysOf({ year, month: month || 1, day: day || 1 });
        },
        (days) => {
          const { year, month, day } = civilDateOf(days);
          return make(year, month, day);
        },
      );
    case "google.type.TimeOfDay":
      return binding(
        Types.TIME,
        (datum: ReflectMessage) => {
          const [hours, minutes, seconds, nanos] = numbers(datum);
          return checkedInteger(
            Types.TIME,
            ((hours * 60 + minutes) * 60 + seconds) * 1000 + Math.floor(nanos / 1e6),
          ) as number;
        },
        (ms) =>
          make(Math.floor(ms / 3_600_000), Math.floor(ms / 60_000) % 60, Math.floor(ms / 1000) % 60, (ms % 1000) * 1e6),
      );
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
          return new Decimal(integerOf(digits as Uint8Array), scale as number).fit(type);
        },
        (value) => make(bytesOfInteger(value.unscaled), value.precision, value.scale),
      );
    }
    default:
      return undefined;
  }
}
