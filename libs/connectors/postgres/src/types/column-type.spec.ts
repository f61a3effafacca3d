import { Decimal, type Properties, type Value } from "@moldau/connect";
import { Placeholder } from "@moldau/connectors-kit";
import * as fc from "fast-check";
import { testConfig, testTypes } from "../testing/test-scope";
import { columnType, disguisedTypeOf } from "./column-type";
import { defaultValue } from "./substitutes";

const DEBEZIUM_MODES = {
  "interval.handling.mode": "numeric",
  "varbit.handling.mode": "bytes",
  "timetz.handling.mode": "utc",
  "exact.types": "false",
};

/** A name that ends with [] is an array. */
function typeOf(name: string, properties?: Properties, modifier = -1) {
  const types = testTypes({
    1: { name: name.replace("[]", "") },
    2: { elementOid: 1 },
    3: { baseOid: name.endsWith("[]") ? 2 : 1 },
  });
  return columnType({ config: testConfig({ ...DEBEZIUM_MODES, ...properties }), types, moneyScale: 2 }, 3, modifier)!;
}

const NUMERIC_6_2 = (6 << 16) + 2 + 4;

describe("columnType", () => {
  it.each<[string, string, Value]>([
    ["int8", "-9007199254740993", -9_007_199_254_740_993n],
    ["numeric", "1.50", { scale: 1, value: Buffer.from([15]) }],
    ["numeric", "100", { scale: 0, value: Buffer.from([100]) }],
    ["money", "-$1,234.50", new Decimal(-123_450n, 2)],
    ["money", "(1.234,50 €)", new Decimal(-123_450n, 2)],
    ["varbit", "1000000001", Buffer.from([1, 2])],
    ["date", "0001-12-31 BC", -719_163],
    ["date", "infinity", 2_146_033_979],
    ["time", "24:00:00", 86_400e6],
    ["timetz", "01:02:03.5+05:30", "19:32:03.5Z"],
    ["timestamp", "1969-12-31 23:59:59.5", -500_000],
    ["timestamp", "9999-12-31 23:59:59.999999", 253_402_300_799_999_999n],
    ["timestamptz", "2024-06-01 10:00:00.12+00", "2024-06-01T10:00:00.120000Z"],
    ["timestamptz", "0044-03-15 12:00:00+00 BC", "-0043-03-15T12:00:00.000000Z"],
    ["timestamptz", "12024-06-01 10:00:00+00", "+12024-06-01T10:00:00.000000Z"],
    ["interval", "P1Y2M3DT4H5M6.78S", 37_091_106_780_000],
    ["interval", "P-1DT2H", -79_200e6],
    ["hstore", '"k"=>"a \\"b\\"", "n"=>NULL', '{"k":"a \\"b\\"","n":null}'],
    ["int4[]", "[0:2]={1,NULL,3}", [1, null, 3]],
    ["vector", "[1,-2.5e-05]", [1, -0.000025]],
    ["geography", "0101000020E6100000", { wkb: Buffer.from("0101000020E6100000", "hex"), srid: 4326 }],
  ])("converts the %s %s", (name, text, expected) => {
    expect(typeOf(name).convert(text)).toEqual(expected);
  });

  it("keeps the scale of a numeric, except in a key", () => {
    const { convert, asKey } = typeOf("numeric", { "exact.types": "true" });
    expect(convert("1.20")).toEqual({ scale: 2, value: Buffer.from([120]) });
    for (const [text, key] of Object.entries({ "1.20": "1.2", "10.0": "10", NaN: "NaN" }))
      expect(asKey!.map(convert(text))).toEqual(convert(key));
    expect(typeOf("numeric[]", { capture: "true" }).convert("{1.20}")).toEqual([convert("1.20")]);
  });

  it.each([
    ["numeric", "NaN", /decimal.handling.mode/],
    ["int4[]", "{{1},{2}}", /several dimensions/],
    ["interval", "P178000000Y", /interval.handling.mode/],
    ["timestamp", "294276-12-31 23:59:59", /time.precision.mode/],
  ])("rejects the %s %s, and names the remedy", (name, text, remedy) => {
    expect(() => typeOf(name).convert(text)).toThrow(remedy);
  });

  it("keeps the offsets of timetz if that is configured", () => {
    const { convert } = typeOf("timetz", { "timetz.handling.mode": "offset" });
    expect(["01:02:03.5+05:30", "23:00:00-02", "24:00:00+00"].map(convert)).toEqual([
      "01:02:03.5+05:30",
      "23:00:00-02:00",
      "24:00:00Z",
    ]);
  });

  it("rejects an array with other bounds, unless the types need not be exact", () => {
    const { convert } = typeOf("int4[]", { "exact.types": "true" });
    expect(convert("{7,8}")).toEqual([7, 8]);
    expect(() => convert("[0:1]={7,8}")).toThrow("first index is not 1");
  });

  it("names money with the places of the database's currency", () => {
    expect(["money", "money[]"].map((name) => disguisedTypeOf(typeOf(name), 0))).toEqual(["money(0)", "money(0)"]);
  });

  it("does not round money", () => {
    expect(() => typeOf("money", { "money.fraction.digits": "0" }).convert("$1.50")).toThrow(
      /money.fraction.digits to 2/,
    );
  });

  it("reads any array of strings", async () => {
    const { convert } = typeOf("text[]");
    const element = fc.option(fc.string({ unit: fc.constantFrom(...'a,"\\{} \n') }));
    const print = (text: string | null) =>
      text === null ? "NULL" : /^a+$/.test(text) ? text : `"${text.replace(/["\\]/g, "\\$&")}"`;
    const readsBack = (items: (string | null)[]) => expect(convert(`{${items.map(print).join()}}`)).toEqual(items);
    await fc.assert(fc.property(fc.array(element), readsBack), { seed: 1 });
  });
});

describe("substitutes", () => {
  it.each<[string, string, Value | undefined]>([
    ["int4", "'-5'::integer", -5],
    ["int4", "1.5", undefined],
    ["int4", "(1 + 2)", undefined],
    ["int8", "nextval('t_id_seq'::regclass)", 0],
    ["varchar", "'it''s'::character varying", "it's"],
    ["varchar", "NULL::character varying", undefined],
    ["timestamptz", "CURRENT_TIMESTAMP", "1970-01-01T00:00:00.000000Z"],
    ["int4[]", "'{}'::integer[]", undefined],
  ])("reads the default of an %s: %s", (name, expression, expected) => {
    expect(defaultValue(typeOf(name), expression)).toEqual(expected);
  });

  it("gives a decimal default the scale of its column", () => {
    expect(defaultValue(typeOf("numeric", { "decimal.handling.mode": "string" }, NUMERIC_6_2), "1.5")).toBe("1.50");
  });

  it("represents the TOAST placeholder in the column's schema", () => {
    const placeholder = (name: string) => new Placeholder("hex:6869").in(typeOf(name).schema);
    const expected = ["hi", Buffer.from("hi"), ["hi"], [104, 105], null];
    expect(["text", "bytea", "text[]", "int4[]", "float8[]"].map(placeholder)).toEqual(expected);
  });
});
