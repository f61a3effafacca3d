import * as fc from "fast-check";
import { parseQuantity, printQuantity, type Unit } from "./quantities";

const measure = (unit: Unit | null) => ({ unit, unlimited: "-1" });

it.each([
  ["3d", "ms", "259200000"],
  [" 1h 30min ", "seconds", "5400"],
  ["1.5 days", "hours", "36"],
  ["1 GiB", "bytes", "1073741824"],
  ["0.1gb", "bytes", "100000000"],
  ["8191 PiB", "bytes", "9222246136947933184"],
  ["9223372036854775807", "ms", "9223372036854775807"],
  ["No limit", "ms", "-1"],
  ["3d", null, "3d"],
] as const)("parses %j as %s", (text, unit, value) => {
  expect(parseQuantity(text, measure(unit))).toEqual({ value });
});

it.each([
  ["", "ms"],
  ["-3d", "ms"],
  ["3d!", "ms"],
  ["1,5 h", "ms"],
  ["1 GiB", "ms"],
  ["1m", "bytes"],
  ["1M", "ms"],
  ["0.1 KiB", "bytes"],
  ["90 min", "hours"],
] as const)("rejects %j as %s instead of guessing or rounding", (text, unit) => {
  expect(parseQuantity(text, measure(unit))).toHaveProperty("problem");
});

it("accepts whatever it displays, without changing the value", async () => {
  expect(["604800000", "90000", "1001"].map((ms) => printQuantity(ms, measure("ms")))).toEqual([
    "7 d",
    "90 s",
    undefined,
  ]);
  const factors = fc.constantFrom(1n, 24n, 1_000n, 1_024n, 60_000n, 86_400_000n, 2n ** 30n, 10n ** 12n);
  const units = fc.constantFrom<Unit>("ms", "seconds", "minutes", "hours", "bytes");
  const property = fc.property(fc.bigInt(-1n, 5_000n), factors, units, (count, factor, unit) => {
    const value = String(count * factor);
    expect(parseQuantity(printQuantity(value, measure(unit)) ?? value, measure(unit))).toEqual({ value });
  });
  await fc.assert(property, { seed: 1, numRuns: 500 });
});
