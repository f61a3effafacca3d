import * as fc from "fast-check";
import { combineBatches, type StateBatch } from "./state-batches";

const batch = fc
  .tuple(fc.nat(40), fc.nat(8), fc.constantFrom(0, 2, 3, 4), fc.nat(3))
  .map(([firstOffset, more, deliveryState, deliveryCount]): StateBatch => {
    return { firstOffset, lastOffset: firstOffset + more, deliveryState, deliveryCount, notBeforeMs: 0 };
  });
const stage = [0, 0, 2, 1, 2];
const rankOf = ({ deliveryState, deliveryCount }: StateBatch) =>
  stage[deliveryState]! * 100 + deliveryCount * 10 + deliveryState;
const at = (batches: readonly StateBatch[], offset: number) =>
  batches.filter(({ firstOffset, lastOffset }) => firstOffset <= offset && offset <= lastOffset);

it("each offset has the furthest state that was written, in whatever order the writes arrive", async () => {
  await fc.assert(
    fc.property(fc.array(fc.array(batch, { maxLength: 5 }), { maxLength: 6 }), fc.nat(20), (writes, startOffset) => {
      const apply = (all: StateBatch[][]) =>
        all.reduce<readonly StateBatch[]>((stored, write) => combineBatches(stored, write, startOffset), []);
      const combined = apply(writes);
      for (let offset = 0; offset < 50; offset++) {
        const written = offset < startOffset ? [] : at(writes.flat(), offset).map(rankOf);
        expect(at(combined, offset).map(rankOf)).toEqual(written.length === 0 ? [] : [Math.max(...written)]);
      }
      expect(apply([...writes].reverse().concat(writes))).toEqual(combined);
    }),
    { seed: 932, numRuns: 100 },
  );
});

it("a later write changes the retry time of a range", () => {
  const range = { firstOffset: 0, lastOffset: 0, deliveryState: 0, deliveryCount: 1 };
  const later = [{ ...range, notBeforeMs: 9 }];
  expect(combineBatches([{ ...range, notBeforeMs: 5 }], later, 0)).toEqual(later);
});

it("finished records after a slow one do not make the state grow", () => {
  const slow = { firstOffset: 0, lastOffset: 0, deliveryState: 0, deliveryCount: 1, notBeforeMs: 0 };
  let stored: readonly StateBatch[] = [slow];
  for (let from = 1; from < 10_000; from += 100) {
    const finished = Array.from({ length: 100 }, (_, i) => {
      return { ...slow, firstOffset: from + i, lastOffset: from + i, deliveryState: 2, deliveryCount: 1 + (i % 2) };
    });
    stored = combineBatches(stored, finished, 0);
    expect(stored.length).toBeLessThanOrEqual(1000);
  }
  expect([stored[0], stored.at(-1)!.lastOffset]).toEqual([slow, 10_000]);
});
