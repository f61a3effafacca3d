import { Decimal, type Schema, Schemas, type Value } from "@moldau/connect";
import { zoneOf } from "@moldau/rows";
import * as fc from "fast-check";
import { type ColumnType, integerRange } from "../database/database";
import { parseTimestamp } from "../database/times";
import { cellOf } from "./cells";
import { directCellOf } from "./direct-cells";

const named = (name: string) => ({ name: `io.debezium.${name}` });
const integers = fc.oneof(fc.integer({ min: -40_000, max: 40_000 }), fc.maxSafeInteger());
const decimals = (scale: number) =>
  fc.bigInt({ min: -2_000_000n, max: 2_000_000n }).map((unscaled) => new Decimal(unscaled, scale));
const dates = fc.date({ min: new Date("0900-01-01"), max: new Date("2100-01-01"), noInvalidDate: true });

const FIELDS: [Schema, fc.Arbitrary<Value>][] = [
  [Schemas.int64(), integers],
  [Schemas.float64(), fc.oneof(integers, fc.double())],
  [Schemas.boolean(), fc.boolean()],
  [Schemas.string(), fc.string({ unit: "binary", maxLength: 8 })],
  [Schemas.string(named("data.Json")), fc.json()],
  [Schemas.string(named("data.Uuid")), fc.oneof(fc.uuid(), fc.string())],
  [Schemas.string(named("time.ZonedTimestamp")), dates.map((date) => date.toISOString())],
  [Schemas.int64(named("time.MicroTimestamp")), integers],
  ...[-2, 0, 2, 3, 9].map((scale): [Schema, fc.Arbitrary<Value>] => [Schemas.decimal(scale), decimals(scale)]),
];

const COLUMNS: ColumnType[] = [
  { kind: "int16", scale: 0, range: integerRange(16) },
  { kind: "int64", scale: 0, range: integerRange(64, { isUnsigned: true }) },
  { kind: "decimal" },
  { kind: "decimal", precision: 6, scale: 2 },
  { kind: "decimal", precision: 12, scale: 10 },
  { kind: "string", length: 4 },
  { kind: "string", nativeName: "hstore" },
  { kind: "instant", digits: 2 },
  { kind: "timestamp", digits: 3 },
  ...(["string", "json", "uuid", "boolean", "instant", "timestamp", "float32"] as const).map((kind) => ({ kind })),
];

it.each(["postgresql", "mysql"] as const)("writes what the general conversion writes to %s", async (dialect) => {
  const common = { dialect, scaleMax: undefined, zone: zoneOf("Europe/Prague"), accepts: () => false };
  let count = 0;
  for (const [schema, values] of FIELDS) {
    for (const value of await fc.sample(values, { numRuns: 60, seed: 1 })) {
      for (const type of COLUMNS) {
        const direct = directCellOf(schema, type, dialect)(value);
        if (direct === undefined) continue;
        const meaningOf = type.kind === "instant" ? parseTimestamp : String;
        expect(meaningOf(direct)).toEqual(meaningOf(cellOf(value, schema, { type, ...common }) as string));
        count++;
      }
    }
  }
  expect(count).toBeGreaterThan(500);
});
