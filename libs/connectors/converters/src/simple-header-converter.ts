// Headers as text. Source: convertToString and parseString in Kafka's Values.java. A type is inferred only if the value gives the same
// text again, so that a header such as 007 stays a string.
import { isUtf8 } from "node:buffer";
import { Decimal, formatJson, isDecimal, parseJson, Schemas, type Schema, type Value } from "@moldau/connect";
import { int64 } from "@moldau/rows";
import { bufferOf } from "./bytes";
import { INTEGER_BITS } from "./checks";
import { type ConverterPlugin, NULL, type SchemaAndValue } from "./converter";
import { stringOf } from "./plain-converters";

const STRING = Schemas.string();
const BYTES = Schemas.bytes();
const BOOLEAN = Schemas.boolean();
const DOUBLE = Schemas.float64();
const DATE = Schemas.date();
const TIME = Schemas.time();
const TIMESTAMP = Schemas.timestamp();
const INTEGERS = Object.entries(INTEGER_BITS).map(([type, bits]) => ({ bits, schema: { type } as Schema }));

export const simpleHeaderConverter: ConverterPlugin = {
  kind: "header_converter",
  name: "org.apache.kafka.connect.storage.SimpleHeaderConverter",
  documentation: "Headers as text. When it reads, it recognizes numbers, booleans, times and JSON.",
  ignoredKeys: ["converter.type"],
  create: () => ({
    serialize: (_topic, value, schema) => (value === null ? null : Buffer.from(headerText(value, schema))),
    deserialize(_topic, bytes) {
      if (bytes === null) return NULL;
      if (!isUtf8(bytes)) return { schema: BYTES, value: Buffer.from(bytes) };
      const text = bufferOf(bytes).toString();
      try {
        const inferred = infer(text);
        if (inferred && headerText(inferred.value, inferred.schema) === text) return inferred;
      } catch {
        // The text only resembles a value of another type.
      }
      return { schema: STRING, value: text };
    },
  }),
};

function headerText(value: Value, schema: Schema | undefined): string {
  const isContainer = typeof value === "object" && !ArrayBuffer.isView(value) && !isDecimal(value);
  return isContainer ? formatJson(value, schema) : stringOf(value, schema);
}

function infer(text: string): SchemaAndValue | undefined {
  if (text === "true" || text === "false") return { schema: BOOLEAN, value: text === "true" };
  if (/^-?\d{1,19}$/.test(text)) {
    const value = BigInt(text);
    const fitting = INTEGERS.find(({ bits }) => BigInt.asIntN(bits, value) === value);
    if (fitting) return { schema: fitting.schema, value: int64(value) };
  }
  if (/^-?\d+(?:\.\d+)?(?:E[+-]?\d+)?$/.test(text)) {
    if (stringOf(Number(text), DOUBLE) === text) return { schema: DOUBLE, value: Number(text) };
    const value = Decimal.parse(text);
    return { schema: Schemas.decimal(value.scale), value };
  }
  if (/^\d{4}-\d\d-\d\d$/.test(text)) return { schema: DATE, value: Date.parse(text) / 86_400_000 };
  if (/^\d\d:\d\d:\d\d\.\d{3}Z$/.test(text)) return { schema: TIME, value: Date.parse(`1970-01-01T${text}`) };
  if (/^\d{4}-\d\d-\d\dT.{12}Z$/.test(text)) return { schema: TIMESTAMP, value: Date.parse(text) };
  return /^[[{]/.test(text) ? { schema: undefined, value: parseJson(text) } : undefined;
}
