import { ValueError } from "../value-error";
import { isEnvelope, parseEnvelopeSchema } from "./connect-schema";
import { exactUnits } from "./exact-times";
import { AVRO_LOGICAL_TYPE, logicalText, logicalTypeOf } from "./logical-types";

const time = (type: string, name: string) => ({ type, name: `io.debezium.time.${name}` });
const decimal = { type: "bytes", name: "org.apache.kafka.connect.data.Decimal", parameters: { scale: "2" } };
const variable = {
  type: "struct",
  name: "io.debezium.data.VariableScaleDecimal",
  fields: [
    { field: "scale", type: "int32" },
    { field: "value", type: "bytes" },
  ],
};
const textOf = (schema: object, value: unknown) => logicalText(logicalTypeOf(parseEnvelopeSchema(schema))!, value);

test.each<[string, object, unknown]>([
  ["12.50", decimal, "BOI="],
  ["12.50", decimal, 12.5],
  ["1.250", variable, { scale: 3, value: "BOI=" }],
  ["NaN", variable, { scale: 2 ** 31 - 1, value: "" }],
  ["-Infinity", variable, { scale: 2 ** 31 - 3, value: "" }],
  ["1969-12-31", time("int32", "Date"), -1],
  ["-infinity", time("int32", "Date"), -2_147_472_691],
  ["-0043-03-15", time("string", "IsoDate"), "-0043-03-15Z"],
  ["-838:59:59.00001", time("int64", "MicroTime"), -3_020_399_000_010],
  ["24:00:00", time("string", "IsoTime"), "24:00:00Z"],
  ["1969-12-31T23:59:59.999999", time("int64", "MicroTimestamp"), -1],
  ["2262-04-11T23:47:16.854775806", time("int64", "NanoTimestamp"), 2n ** 63n - 2n],
  ["infinity", time("int64", "MicroTimestamp"), 2n ** 63n - 1n],
  ["infinity", time("string", "IsoTimestamp"), "+292278994-08-16T23:00:00Z"],
  ["2024-02-29T22:30:00.000001Z", time("string", "ZonedTimestamp"), "2024-03-01T00:00:00.000001+01:30"],
  ["1970-01-01T00:00:10Z", { type: "int64", parameters: { [AVRO_LOGICAL_TYPE]: "timestamp-micros" } }, 1e7],
  ["0100000010", { type: "bytes", name: "io.debezium.data.Bits", parameters: { length: "10" } }, "AgE="],
])("reads %s", (text, schema, value) => {
  expect(textOf(schema, value)).toBe(text);
});

test.each<[object, unknown]>([
  [decimal, 1.234],
  [decimal, "12.50"],
  [variable, { scale: 2e9, value: "AQ==" }],
  [time("string", "IsoDate"), "2023-02-29Z"],
  [time("string", "ZonedTimestamp"), "next week"],
  [time("int64", "MicroTime"), 0.5],
])("rejects what is not a value of %j", (schema, value) => {
  expect(() => textOf(schema, value)).toThrow(ValueError);
});

test("has no decimal for NaN", () => {
  const type = logicalTypeOf(parseEnvelopeSchema(variable))!;
  expect(() => type.read({ scale: 2 ** 31 - 1, value: "" })).toThrow("cannot be NaN");
});

test("ignores a name on another type", () => {
  expect(logicalTypeOf(parseEnvelopeSchema(time("string", "Date")))).toBeUndefined();
});

test("changes the unit of a time only without loss", () => {
  expect(exactUnits(-2000n, 6)).toBe(-2n);
  expect(() => exactUnits(-2001n, 6)).toThrow("more than 6 digits");
  expect(() => exactUnits(2n ** 63n, 9)).toThrow("64 bits");
});

test("distinguishes an envelope from data with the same field names", () => {
  expect(isEnvelope({ schema: decimal, payload: null })).toBe(true);
  expect(isEnvelope({ schema: "public", payload: 1 })).toBe(false);
});
