// Converters for strings, bytes, numbers and booleans, with the bytes of Kafka's serializers.
import { ConfigError, DataError, isDecimal, isMap, LogicalNames, Schemas, fieldOf, formatJson } from "@moldau/connect";
import type { PrimitiveType, Schema, Struct, Value } from "@moldau/connect";
import { int64, shortestFloat } from "@moldau/rows";
import { bufferOf, textOf } from "./bytes";
import { asBoolean, asInteger, asNumber } from "./checks";
import { type ConverterPlugin, defineConverter } from "./converter";
import { decimalText, doubleText } from "./java-text";

const OPTIONAL_STRING = Schemas.string({ optional: true });
const OPTIONAL_BYTES = Schemas.bytes({ optional: true });

/**
 * Formats a value as Java's `toString` does, except where that is useless: bytes are Base64, times are ISO 8601, and
 * objects without a schema are JSON.
 */
export function stringOf(value: Value, schema: Schema | undefined): string {
  if (typeof value === "number") return numberText(value, schema);
  if (typeof value !== "object" || value === null) return String(value);
  if (isDecimal(value)) return decimalText(value);
  if (ArrayBuffer.isView(value)) return bufferOf(value).toString("base64");
  if (schema?.type === "array" && Array.isArray(value)) {
    return `[${(value as Value[]).map((item) => stringOf(item, schema.items)).join(", ")}]`;
  }
  if (schema?.type === "map" && isMap(value)) {
    return `{${[...value].map(([key, item]) => `${stringOf(key, schema.keys)}=${stringOf(item, schema.values)}`).join(", ")}}`;
  }
  if (schema?.type !== "struct") return formatJson(value);
  const fields = schema.fields.flatMap(({ name, schema }) => {
    const field = fieldOf(value as Struct, name);
    return field === null ? [] : `${name}=${stringOf(field, schema)}`;
  });
  return `Struct{${fields.join(",")}}`;
}

function numberText(value: number, schema: Schema | undefined): string {
  if (schema?.name === LogicalNames.timestamp) return new Date(value).toISOString();
  if (schema?.name === LogicalNames.date) return new Date(value * 86_400_000).toISOString().split("T")[0]!;
  if (schema?.name === LogicalNames.time) return new Date(value).toISOString().split("T")[1]!;
  if (schema?.type === "float32") return doubleText(shortestFloat(value));
  return schema?.type !== "float64" && Number.isSafeInteger(value) ? String(value) : doubleText(value);
}

const stringConverter = defineConverter({
  name: "org.apache.kafka.connect.storage.StringConverter",
  documentation: "Text. Other values are written as their text.",
  convertsHeaders: true,
  config: {
    "converter.encoding": { type: "string", default: "UTF-8", documentation: "UTF-8 or ISO-8859-1." },
  },
  ignoredKeys: ["schemas.enable", "converter.type"],
  create({ "converter.encoding": encoding }) {
    const isLatin1 = /^(?:iso-?8859[-_]1|latin1)$/i.test(encoding);
    if (!isLatin1 && !/^utf-?8$/i.test(encoding)) {
      throw new ConfigError(`The encoding ${encoding} is not supported. Use UTF-8 or ISO-8859-1.`, {
        key: "converter.encoding",
      });
    }
    return {
      serialize(_topic, value, schema) {
        if (value === null) return null;
        const text = stringOf(value, schema);
        if (isLatin1 && /[\u0100-\uffff]/.test(text)) throw new DataError("The text does not fit ISO-8859-1.");
        return Buffer.from(text, isLatin1 ? "latin1" : "utf8");
      },
      deserialize: (_topic, bytes) => ({
        schema: OPTIONAL_STRING,
        value: bytes && (isLatin1 ? bufferOf(bytes).toString("latin1") : textOf(bytes)),
      }),
    };
  },
});

const byteArrayConverter = defineConverter({
  name: "org.apache.kafka.connect.converters.ByteArrayConverter",
  documentation: "Bytes, unchanged.",
  convertsHeaders: true,
  ignoredKeys: ["schemas.enable", "converter.type"],
  create: (_config, { part }) => ({
    serialize(_topic, value) {
      if (value === null || ArrayBuffer.isView(value)) return value;
      throw new DataError(`ByteArrayConverter writes only bytes. Set ${part}.converter to another converter.`);
    },
    // The bytes are a view of a whole fetch response, which a sink that buffers would keep alive.
    deserialize: (_topic, bytes) => ({ schema: OPTIONAL_BYTES, value: bytes && Buffer.from(bytes) }),
  }),
});

interface FixedSize {
  readonly type: PrimitiveType;
  readonly size: number;
  write(bytes: Buffer, value: Value): unknown;
  read(bytes: Buffer): Value;
}

const fixedSizes: Record<string, FixedSize> = {
  Boolean: {
    type: "boolean",
    size: 1,
    write: (bytes, value) => bytes.writeInt8(Number(asBoolean(value))),
    read: (bytes) => (bytes[0]! <= 1 ? bytes[0] === 1 : asBoolean(bytes[0]!)),
  },
  Short: {
    type: "int16",
    size: 2,
    write: (bytes, value) => bytes.writeInt16BE(Number(asInteger(value, 16))),
    read: (bytes) => bytes.readInt16BE(),
  },
  Integer: {
    type: "int32",
    size: 4,
    write: (bytes, value) => bytes.writeInt32BE(Number(asInteger(value, 32))),
    read: (bytes) => bytes.readInt32BE(),
  },
  Long: {
    type: "int64",
    size: 8,
    write: (bytes, value) => bytes.writeBigInt64BE(BigInt(asInteger(value, 64))),
    read: (bytes) => int64(bytes.readBigInt64BE()),
  },
  Float: {
    type: "float32",
    size: 4,
    write: (bytes, value) => bytes.writeFloatBE(asNumber(value)),
    read: (bytes) => shortestFloat(bytes.readFloatBE()),
  },
  Double: {
    type: "float64",
    size: 8,
    write: (bytes, value) => bytes.writeDoubleBE(asNumber(value)),
    read: (bytes) => bytes.readDoubleBE(),
  },
};

function fixedSizeConverter(name: string, format: FixedSize): ConverterPlugin {
  const { type, size } = format;
  const schema: Schema = { type, optional: true };
  return defineConverter({
    name: `org.apache.kafka.connect.converters.${name}Converter`,
    documentation: `A value of the type ${type}, as Kafka's ${name}Serializer writes it.`,
    convertsHeaders: true,
    ignoredKeys: ["schemas.enable", "converter.type"],
    create: () => ({
      serialize(_topic, value) {
        if (value === null) return null;
        const bytes = Buffer.allocUnsafe(size);
        format.write(bytes, value);
        return bytes;
      },
      deserialize(_topic, bytes) {
        if (bytes === null || bytes.length === size) return { schema, value: bytes && format.read(bufferOf(bytes)) };
        throw new DataError(`${name}Converter needs ${size} bytes, but there are ${bytes.length}.`);
      },
    }),
  });
}

export const plainConverters: readonly ConverterPlugin[] = [
  stringConverter,
  byteArrayConverter,
  ...Object.entries(fixedSizes).map(([name, format]) => fixedSizeConverter(name, format)),
];
