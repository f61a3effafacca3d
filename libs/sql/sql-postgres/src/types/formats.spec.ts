import { type DataType, Decimal, Types, type Value } from "@moldau/rows";
import { readArgument } from "../dialect/parameters";
import { writerOf } from "./binary-format";
import { postgresTypeOf, typeOfName } from "./postgres-types";
import { printerOf } from "./text-format";

const LOCAL: DataType = { kind: "TIMESTAMP(6)", isLocal: true };
const NUMERIC = Types.decimal(20, 6);

// The texts and the bytes are those of PostgreSQL 15, from functions such as `numeric_send`.
const VALUES: readonly [DataType, Value, text: string, hex: string][] = [
  [NUMERIC, Decimal.parse("-12345.000600"), "-12345.000600", "0003000140000006000109290006"],
  [NUMERIC, Decimal.parse("0.000001"), "0.000001", "0001fffe000000060064"],
  [NUMERIC, Decimal.parse("0.00"), "0.00", "0000000000000002"],
  [NUMERIC, Decimal.parse("100000000"), "100000000", "00010002000000000001"],
  [Types.BIGINT, -(2n ** 63n), "-9223372036854775808", "8000000000000000"],
  [Types.REAL, Math.fround(0.1), "0.1", "3dcccccd"],
  [Types.DOUBLE, -Infinity, "-Infinity", "fff0000000000000"],
  [Types.DATE, -719_528, "0001-01-01 BC", "fff4da8b"],
  [Types.MICRO_TIME, 36_000_100_000, "10:00:00.1", "0000000861c5eea0"],
  [LOCAL, -1, "1969-12-31 23:59:59.999999", "fffca2fec4c81fff"],
  [Types.TIMESTAMP, 946_684_810_000, "2000-01-01 00:00:10+00", "0000000000989680"],
  [Types.TIMESTAMP, 8.64e15, "infinity", "7fffffffffffffff"],
  [Types.BYTES, Uint8Array.of(0, 255), "\\x00ff", "00ff"],
];

it.each(VALUES)("prints, writes and reads value %#", (type, value, text, hex) => {
  expect(printerOf(type)(value)).toBe(text);
  expect(Buffer.from(writerOf(type)(value)).toString("hex")).toBe(hex);
  expect(readArgument(Buffer.from(hex, "hex"), postgresTypeOf(type), true)).toBe(text);
});

it.each([[[]], [["a", null, "NULL", "", 'b "c", {d}\\']]])("reads the array %j in both formats", (value) => {
  const type = Types.array(Types.STRING);
  expect(readArgument(Buffer.from(printerOf(type)(value)), postgresTypeOf(type), false)).toEqual(value);
  expect(readArgument(Buffer.from(writerOf(type)(value)), postgresTypeOf(type), true)).toEqual(value);
});

it.each([
  ["int4", "0001", true],
  ["numeric", "0009000000000000", true],
  ["_int4", "0000000100000000000000177fffffff00000001", true],
  ["text", "ff", false],
  ["_int4", Buffer.from("{{1},{2}}").toString("hex"), false],
])("rejects an invalid %s", (name, hex, isBinary) => {
  expect(() => readArgument(Buffer.from(hex, "hex"), typeOfName(name)!, isBinary)).toThrow(
    /has \d+ bytes|ends before|UTF-8|not an array/,
  );
});
