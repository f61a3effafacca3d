import * as fc from "fast-check";
import { epochDays, isoTimestamp, timestampType } from "./temporal-types";

describe("temporal types", () => {
  it("agree with Date on the calendar", async () => {
    const dates = fc.date({ min: new Date("0000-01-01"), max: new Date("9999-12-31"), noInvalidDate: true });
    const agrees = (date: Date): void => {
      const seconds = Math.floor(date.getTime() / 1000);
      expect(epochDays(date.getUTCFullYear(), date.getUTCMonth() + 1, date.getUTCDate())).toBe(
        Math.floor(seconds / 86_400),
      );
      expect(isoTimestamp({ seconds, micros: date.getUTCMilliseconds() * 1000 }, 3)).toBe(date.toISOString());
    };
    await fc.assert(fc.property(dates, agrees), { seed: 1 });
  });

  it.each([
    ["adaptive", 3, 1_700_000_000_123],
    ["adaptive", 6, 1_700_000_000_123_456],
    ["connect", 6, 1_700_000_000_123],
    ["nanoseconds", 6, 1_700_000_000_123_456_000n],
    ["isostring", 6, "2023-11-14T22:13:20.123456Z"],
  ] as const)("represent a timestamp in the mode %s with %i digits", (mode, precision, expected) => {
    expect(timestampType(mode, precision).convert({ seconds: 1_700_000_000, micros: 123_456 })).toBe(expected);
  });
});
