import { readEachOptions, readPollTime, readStart, readSubscription } from "./read-arguments";

it.each([
  ["a list", ["a", "b"], { topics: ["a", "b"] }],
  ["one name, not its letters", "orders", { topics: ["orders"] }],
  ["kafkajs's objects", { topics: ["a"] }, { topics: ["a"] }],
  ["kafkajs's older object", { topic: "a" }, { topics: ["a"] }],
  ["a pattern", { pattern: "a.*" }, { topics: [], pattern: "a.*" }],
  ["a regular expression", /a.*/, { topics: [], pattern: "a.*" }],
])("subscribe takes %s", (_name, given, expected) => {
  expect(readSubscription(given as never)).toEqual(expected);
});

it.each([undefined, {}, [""], [undefined], 7, /a/i])("subscribe refuses %p", (given) => {
  expect(() => readSubscription(given as never)).toThrow("subscribe: ");
});

it("assign takes an offset as digits, and refuses what is none", () => {
  expect([readStart("12"), readStart(0), readStart("latest")]).toEqual([12, 0, "latest"]);
  for (const wrong of [NaN, -1, 1.5, "first", undefined]) expect(() => readStart(wrong)).toThrow("assign: ");
});

it("poll without a time waits for a second, and never turns in circles", () => {
  expect(readPollTime(undefined)).toBe(1_000);
  expect(() => readPollTime("soon")).toThrow("poll: ");
});

it("each takes numbers as text, and refuses what would end it at once or change its order", () => {
  const handle = (): void => undefined;
  expect(readEachOptions(handle, {})).toEqual({ concurrency: 1, orderBy: "partition", commitEveryMs: 5_000 });
  expect(readEachOptions(handle, { concurrency: "3" as never }).concurrency).toBe(3);
  for (const wrong of [{ concurrency: NaN }, { concurrency: 0 }, { orderBy: "keys" }, { commitEveryMs: "soon" }]) {
    expect(() => readEachOptions(handle, wrong as never)).toThrow("each: ");
  }
  expect(() => readEachOptions({ eachMessage: handle }, {})).toThrow("each: expected a function");
});
