import * as fc from "fast-check";
import { NewestRecords } from "./newest-records";

it("counts the same records as a Map, and ignores offsets outside its range", async () => {
  const from = 2 ** 40;
  const state = fc.constantFrom("absent", "value", "tombstone", "removed value", "removed tombstone");
  await fc.assert(
    fc.property(fc.array(state, { minLength: 12, maxLength: 40 }), fc.nat(9), fc.nat(9), (states, a, b) => {
      const newest = new NewestRecords({ from, to: from + 10 });
      // The first state is that of the offset before the range.
      for (const [i, given] of states.entries())
        if (given !== "absent") newest.add(from - 1 + i, given.endsWith("tombstone"));
      for (const [i, given] of states.entries()) if (given.startsWith("removed")) newest.remove(from - 1 + i);
      const [first, last] = [Math.min(a, b), Math.max(a, b)];
      const kept = states.slice(first + 1, last + 2).filter((given) => given === "value" || given === "tombstone");
      expect(newest.within({ first: from + first, last: from + last })).toEqual({
        count: kept.length,
        hasTombstones: kept.includes("tombstone"),
      });
      expect(newest.has(from + a)).toBe(["value", "tombstone"].includes(states[a + 1]!));
    }),
  );
});

it("bounds its memory for a log with huge gaps", () => {
  const newest = new NewestRecords({ from: 0, to: 2 ** 50 });
  expect([-1, 0, 2 ** 26 - 1, 2 ** 26].map((offset) => newest.covers(offset))).toEqual([false, true, true, false]);
});
