// Records with every type of Connect, and what the readers must return for them.
import { Decimal, Schemas, type Value } from "@moldau/connect";
import type { Row } from "./read-back";

const optional = { optional: true };

export const schema = Schemas.struct(
  {
    id: Schemas.int32(),
    tiny: Schemas.int8(optional),
    small: Schemas.int16(optional),
    big: Schemas.int64(optional),
    single: Schemas.float32(optional),
    double: Schemas.float64(optional),
    flag: Schemas.boolean(optional),
    text: Schemas.string({ optional: true, defaultValue: "default" }),
    data: Schemas.bytes(optional),
    price: Schemas.decimal(2, { optional: true, parameters: { "connect.decimal.precision": "9" } }),
    amount: Schemas.decimal(10, optional),
    day: Schemas.date(optional),
    time: Schemas.time(optional),
    moment: Schemas.timestamp(optional),
    list: Schemas.array(Schemas.string(optional), optional),
    map: Schemas.map(Schemas.string(), Schemas.array(Schemas.int32()), optional),
    nested: Schemas.struct(
      { items: Schemas.array(Schemas.struct({ n: Schemas.int32(optional) }, { name: "Item", optional: true })) },
      { name: "Nested", optional: true },
    ),
  },
  { name: "AllTypes" },
);

const nulls = Object.fromEntries(schema.fields.map(({ name }) => [name, null]));
const extremes = {
  ...{ tiny: -128, small: 32_767, single: 1.5, double: 0.1, flag: true, text: "žluťoučký 🐎\n\0" },
  ...{ list: ["a", null], nested: { items: [{ n: 1 }, null, { n: null }] } },
};
const empty = {
  tiny: 0,
  small: 0,
  big: 0,
  single: 0,
  double: 0,
  flag: false,
  text: "",
  list: [],
  nested: { items: [] },
};
const AMOUNT = "-9999999999999999999999999999.9999999999";

const cases: readonly (readonly [written: Record<string, Value>, read: Row])[] = [
  [nulls, nulls],
  [
    {
      ...{ ...extremes, big: -(2n ** 63n), data: Uint8Array.of(0, 255), map: new Map([["k", [1, 2]]]) },
      ...{ price: Decimal.parse("9999999.99"), amount: Decimal.parse(AMOUNT) },
      ...{ day: -1, time: 86_399_999, moment: 1_709_343_000_123 },
    },
    {
      ...{ ...extremes, big: "-9223372036854775808", data: "00ff", map: { k: [1, 2] } },
      ...{ price: "9999999.99", amount: AMOUNT },
      ...{ day: "1969-12-31", time: "23:59:59.999", moment: "2024-03-02T01:30:00.123" },
    },
  ],
  [
    { ...empty, data: new Uint8Array(), map: new Map(), price: 0, amount: 0, day: 0, time: 0, moment: 0 },
    {
      ...{ ...empty, data: "", map: {}, price: "0.00", amount: "0.0000000000" },
      ...{ day: "1970-01-01", time: "00:00:00.000", moment: "1970-01-01T00:00:00.000" },
    },
  ],
];

export const written = (id: number): Value => ({ ...cases[id % cases.length]![0], id });
export const read = (id: number): Row => ({ ...cases[id % cases.length]![1], id });
