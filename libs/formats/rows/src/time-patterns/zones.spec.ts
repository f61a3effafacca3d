import { zoneOf } from "./zones";

const HOUR_MS = 3_600_000;

it.each([
  ["europe/paris", 2],
  ["PST", -7],
  ["CTT", 8],
  ["SystemV/EST5EDT", -4],
])("%s has the offset %d in July", (id, hours) => {
  expect(zoneOf(id).offsetMs(Date.UTC(2024, 6, 1))).toBe(hours * HOUR_MS);
});

it("changes the offset at the exact instant, and has one for each number", () => {
  const changeMs = Date.UTC(2024, 2, 31, 1);
  const offsets = [changeMs - 0.5, changeMs, -1e17].map((instant) => zoneOf("Europe/Paris").offsetMs(instant));
  expect(offsets).toEqual([HOUR_MS, 2 * HOUR_MS, 561_000]);
});

it.each(["Europe/Nowhere", "2024-07-01T00:00Z"])("rejects %s", (id) => {
  expect(() => zoneOf(id)).toThrow("is not a time zone");
});
