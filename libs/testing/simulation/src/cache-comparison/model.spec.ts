import { compareExperiences, type Experience } from "./model";

const plain: Experience = { sizeBytes: 1_000, disconnects: 0, catchUpMs: 100, delayMs: 2 };

it.each<[string, Partial<Experience>, string | undefined]>([
  ["the same experience", {}, undefined],
  ["a round trip more", { catchUpMs: 102, delayMs: 4 }, undefined],
  ["missing bytes", { sizeBytes: 900 }, "fewer-bytes"],
  ["repeated bytes", { sizeBytes: 1_100 }, "other-bytes"],
  ["a closed connection", { disconnects: 1 }, "disconnected"],
  ["a replay at half the speed", { catchUpMs: 200 }, "much-later"],
  ["new records that wait", { delayMs: 20 }, "much-later"],
])("judges %s", (_, change, invariant) => {
  expect(compareExperiences({ cached: { ...plain, ...change }, plain }, 0)?.invariant).toBe(invariant);
});
