import { requireConfig } from "@moldau/connect";
import { type Flavor, mysqlConfig } from "../config";
import { parseColumn } from "./parse-column";
import { type Modes, representationOf } from "./representations";
import { textReader } from "./text-values";

const modes: Modes = {
  "decimal.handling.mode": "string",
  "time.precision.mode": "adaptive_time_microseconds",
  "binary.handling.mode": "hex",
  "bigint.unsigned.handling.mode": "long",
  "enable.time.adjuster": true,
  "zero.date.handling.mode": "substitute",
};

function columnOf(
  type: string,
  { flavor = "mysql" as Flavor, constant = null as string | null, nullable = "YES", own = modes } = {},
) {
  const row = { name: "c", type, nullable, default: constant, charset: null, collation: null, extra: "" };
  const column = parseColumn(row, flavor);
  const { schema, convert } = representationOf(column, own, "snapshot");
  return {
    schema,
    valueOf: (text: string) => convert(textReader(column)(Buffer.from(text), 0, Buffer.byteLength(text))),
  };
}

test.each([
  ["bigint", "-9223372036854775808", -(2n ** 63n)],
  ["int(10) unsigned zerofill", "0000000042", 42],
  ["decimal(6,2) unsigned zerofill", "0000.50", "0.50"],
  ["time(1)", "-838:59:58.5", -3_020_398_500_000],
  ["date", "0069-03-01", 36_219],
  ["date", "2020-00-10", null],
  ["datetime(3)", "1969-12-31 23:59:59.999", -1],
  ["timestamp(3)", "2024-02-29 12:00:00.100", "2024-02-29T12:00:00.1Z"],
  ["timestamp", "0000-00-00 00:00:00", null],
])("%s %s", (type, text, value) => expect(columnOf(type).valueOf(text)).toBe(value));

test.each([
  ["mysql", "varchar(5)", "NULL", "NULL"],
  ["mariadb", "varchar(5)", "NULL", undefined],
  ["mariadb", "varchar(5)", "'a''b\\n'", "a'b\n"],
  ["mariadb", "varchar(5)", "concat('a','b')", undefined],
  ["mysql", "binary(3)", "0x61", "610000"],
  ["mysql", "bit(1)", "b'1'", true],
  ["mariadb", "datetime", "current_timestamp()", 0],
  ["mysql", "bigint unsigned", "18446744073709551615", undefined],
] as const)("in %s, the default of %s that is shown as %s", (flavor, type, constant, value) => {
  expect(columnOf(type, { flavor, constant }).schema.defaultValue).toBe(value);
});

test("a zero date in a column without nulls becomes the default, or the epoch", () => {
  expect(columnOf("date", { nullable: "NO", constant: "1970-01-03" }).valueOf("0000-00-00")).toBe(2);
  expect(columnOf("date", { nullable: "NO" }).valueOf("0000-00-00")).toBe(0);
});

describe("by default", () => {
  const own = requireConfig(
    { config: mysqlConfig },
    { "database.hostname": "h", "database.user": "u", "topic.prefix": "p" },
  );

  test.each([
    ["date", "0001-01-01", -719_162],
    ["date", "0000-00-00", null],
    ["timestamp", "0000-00-00 00:00:00", null],
  ])("%s %s is %s", (type, text, value) => expect(columnOf(type, { own }).valueOf(text)).toBe(value));

  test.each([
    ["date", "NO", "0000-00-00"],
    ["timestamp", "NO", "0000-00-00 00:00:00"],
    ["date", "YES", "1985-00-00"],
    ["datetime", "YES", "0000-00-00 12:30:00"],
  ])("%s, nullable %s: %s is rejected", (type, nullable, text) => {
    const { valueOf } = columnOf(type, { own, nullable, constant: "0000-00-00" });
    expect(() => valueOf(text)).toThrow("zero.date.handling.mode");
  });
});

test("a value that its schema cannot hold is an error", () => {
  expect(() => columnOf("bigint unsigned").valueOf("9223372036854775808")).toThrow("bigint.unsigned.handling.mode");
  expect(() => columnOf("date").valueOf("2023-02-29")).toThrow("does not exist");
});
