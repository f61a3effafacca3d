import { inputStart, whyStale } from "./start-offsets";

const log = { start: 10, end: 20 };

test.each([
  [10, true, false],
  [20, true, false],
  [9, true, true],
  [21, true, true],
  [15, false, true],
])("local state at offset %d, same topic %s: stale %s", (offset, isSameTopic, isStale) => {
  expect(whyStale({ offset, isSameTopic }, log) !== undefined).toBe(isStale);
});

test("an input starts at its committed offset, and a reset that skips or repeats records names the reason", () => {
  expect(inputStart(20, log, "none")).toEqual({ at: 20 });
  expect(inputStart(undefined, log, "latest")).toEqual({ at: "latest" });
  expect(inputStart(4, log, "earliest")).toEqual({ at: 10, problem: expect.stringContaining("4 to 9 were deleted") });
  expect(inputStart(21, log, "none")).toEqual({ at: "none", problem: expect.stringContaining("after its end") });
});
