import * as fc from "fast-check";
import { type RandomEvent, RandomRun } from "./testing/random-run";
import type { TransactionVersion } from "./index";

const weights: [RandomEvent["what"], number][] = [
  ["init", 1],
  ["recover", 1],
  ["add", 12],
  ["end", 8],
  ["repeat", 3],
  ["late request", 4],
  ["markers", 8],
  ["time", 2],
  ["append", 14],
  ["refuse", 1],
  ["unknown outcome", 1],
  ["restart", 1],
];
const randomEvent = fc.record({
  what: fc.oneof(...weights.map(([what, weight]) => ({ weight, arbitrary: fc.constant(what) }))),
  who: fc.nat(255),
  how: fc.nat(255),
});

/** All of this must occur over all seeds together, so that the test cannot pass without testing anything. */
const SEEN_IN_EACH = [
  "commits",
  "aborts",
  "calls of fenced producers",
  "late requests",
  "refused appends",
  "unknown outcomes",
  "transaction fenced",
];

describe("transactions under random events", () => {
  it.each([0, 1, 2] as TransactionVersion[])("keep all rules with transaction.version %s", async (version) => {
    const seen = new Map<string, number>();
    await fc.assert(
      fc.property(fc.array(randomEvent, { minLength: 100, maxLength: 400, size: "max" }), (events) => {
        const run = new RandomRun(version);
        for (const each of events) run.apply(each);
        run.settle();
        for (const [what, count] of run.seen) seen.set(what, (seen.get(what) ?? 0) + count);
      }),
      { numRuns: 60, plugins: [fc.interruptAfterTimeLimit(20_000)] },
    );
    const wanted = [...SEEN_IN_EACH, "needs a producer id", "retries of an end with the same answer"];
    expect(wanted.filter((what) => (seen.get(what) ?? 0) === 0)).toEqual([]);
  });
});
