import * as fc from "fast-check";
import { Decimal, type Rounding } from "./decimal";
import { shortestFloat } from "./float";
import { addInt64, divideInt64, int64, multiplyInt64, parseInt64, remainderInt64, subtractInt64 } from "./int64";
import { protobufTimeOfDay } from "./protobuf-times";
import { DAY_MS, formatDate, formatMicros, formatTimestamp, parseDate, parseTimestamp } from "./times";
import { ValueError } from "./value-error";

const seeded = { seed: 1, numRuns: 500 };

describe("Decimal", () => {
  it.each<[Rounding, string]>([
    ["down", "5 2 1 1 -1 -2 -5"],
    ["floor", "5 2 1 1 -2 -3 -6"],
    ["ceiling", "6 3 2 2 -1 -2 -5"],
    ["half-up", "6 3 2 1 -2 -3 -6"],
    ["half-down", "5 2 2 1 -2 -2 -5"],
    ["half-even", "6 2 2 1 -2 -2 -6"],
  ])("rounds %s as Java does", (rounding, expected) => {
    const rounded = "5.5 2.5 1.6 1.1 -1.6 -2.5 -5.5"
      .split(" ")
      .map((text) => Decimal.parse(text).withScale(0, rounding));
    expect(rounded.join(" ")).toBe(expected);
  });

  it("keeps every digit and trailing zeros", () => {
    expect(["-0.050", "1e3", ".5", "12.5E-3"].map((text) => String(Decimal.parse(text)))).toEqual([
      "-0.050",
      "1000",
      "0.5",
      "0.0125",
    ]);
    expect(String(Decimal.parse("0.1").add(Decimal.of(0.2)))).toBe("0.3");
    expect(String(Decimal.parse("10.10").divide(Decimal.parse("-3"), 4, "half-up"))).toBe("-3.3667");
  });

  it("rejects what does not fit instead of rounding it", () => {
    const type = { precision: 4, scale: 2 };
    expect(String(Decimal.parse("99.990").fit(type))).toBe("99.99");
    for (const text of ["100", "1.001"])
      expect(() => Decimal.parse(text).fit(type)).toThrow("does not fit DECIMAL(4, 2)");
    for (const text of ["", ".", "1e999999999", "0x10"]) expect(() => Decimal.parse(text)).toThrow(ValueError);
  });
});

describe("BIGINT", () => {
  it("computes as 64-bit integers do, with one representation for each value", async () => {
    const near = (center: bigint) => fc.bigInt({ min: center - 3n, max: center + 3n });
    const long = fc.oneof(
      near(0n),
      near(2n ** 53n),
      near(-(2n ** 53n)),
      fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }),
    );
    await fc.assert(
      fc.property(long, long, (x, y) => {
        const [a, b] = [int64(x), int64(y)];
        expect([addInt64(a, b), subtractInt64(a, b), multiplyInt64(a, b)]).toEqual([x + y, x - y, x * y].map(int64));
        if (y !== 0n) expect([divideInt64(a, b), remainderInt64(a, b)]).toEqual([x / y, x % y].map(int64));
        expect(parseInt64(String(x))).toBe(a);
      }),
      seeded,
    );
    expect(() => parseInt64("9223372036854775808")).toThrow("does not fit BIGINT");
  });
});

describe("times", () => {
  it("agrees with Date", async () => {
    await fc.assert(
      fc.property(fc.integer({ min: -719_528, max: 2_932_896 }), fc.nat(DAY_MS - 1), (days, time) => {
        const ms = days * DAY_MS + time;
        expect(`${formatTimestamp(ms)}Z`).toBe(new Date(ms).toISOString());
        expect(parseTimestamp(formatTimestamp(ms))).toBe(ms);
      }),
      seeded,
    );
    expect(formatDate(parseDate("2000-02-29"))).toBe("2000-02-29");
  });

  it("reads partial times and offsets, and rejects days that do not exist", () => {
    expect(parseTimestamp("1970-01-01T02+01:30")).toBe(30 * 60_000);
    expect(parseTimestamp("1970-01-01T24:00")).toBe(DAY_MS);
    expect(parseTimestamp("1970-02")).toBe(31 * DAY_MS);
    for (const text of ["1900-02-29", "2024-13-01", "2024-01-01T24:01"])
      expect(() => parseTimestamp(text)).toThrow(ValueError);
  });
});

test.each([0.1, -0, 3.4028235e38, 1.4e-45, NaN])("the float %d keeps its digits", (value) => {
  expect(shortestFloat(Math.fround(value))).toBe(value);
});

test("a duration may be longer than a day, but a time of day may not", () => {
  expect(formatMicros(-(100 * 3600e6 + 5))).toBe("-100:00:00.000005");
  expect(() => protobufTimeOfDay.join(25, 0, 0, 0)).toThrow("does not fit TIME");
});
