import { Decimal, type Schema, Schemas, type Value } from "@moldau/connect";
import { KEEPS_SCALE, zoneOf } from "@moldau/rows";
import type { ColumnKind } from "../database/database";
import { comparerOf } from "./comparers";

const micros = Schemas.int64({ name: "io.debezium.time.MicroTimestamp" });
const variable = Schemas.struct(
  { scale: Schemas.int32(), value: Schemas.bytes() },
  { name: "io.debezium.data.VariableScaleDecimal" },
);
const exact = { ...variable, parameters: { [KEEPS_SCALE]: "true" } };

it.each<[ColumnKind, equal: string, different: string, Schema, Value]>([
  ["int32", "01234", "1234", Schemas.string(), "01234"],
  ["decimal", "12.5000", "BOI=", Schemas.decimal(2), Decimal.parse("12.50")],
  ["decimal", "1.50", "1.51", variable, { scale: 1, value: Buffer.from([15]) }],
  ["decimal", "1.20", "1.2", exact, { scale: 2, value: Buffer.from([120]) }],
  ["decimal", "NaN", "0", exact, { scale: 2 ** 31 - 1, value: Buffer.alloc(0) }],
  ["decimal", "100.00", "1", Schemas.int32(), 100],
  ["date", "1970-01-01 00:00:01.000000", "1970-01-01", micros, 1_000_000],
  ["timestamp", "2026-03-04 00:00:00", "20516", Schemas.date(), 20_516],
  ["timestamp", "1970-01-01 01:00:00", "1970-01-01 00:00:00", Schemas.timestamp(), 0],
  ["float64", "9007199254740993", "9.007199254740992e+15", Schemas.int64(), 2n ** 53n + 1n],
  ["float64", "0.30000000000000004", "0.3", Schemas.float64(), 0.1 + 0.2],
  ["float64", "-0", "0", Schemas.float64(), -0],
  ["float32", "0", "-0", Schemas.float32(), 0],
  ["json", '[ "1970-01-02" ]', "[1]", Schemas.array(Schemas.date()), [1]],
])("in a column of the kind %s, %s is the source's value, and %s is not", (kind, equal, different, schema, value) => {
  const { ofValue, ofCell } = comparerOf(schema, { kind }, { zone: zoneOf("Europe/Prague"), dialect: "postgresql" });
  expect(ofCell(equal)).toBe(ofValue(value));
  expect(ofCell(different)).not.toBe(ofValue(value));
});
