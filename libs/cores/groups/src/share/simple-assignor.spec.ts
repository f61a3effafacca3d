import * as fc from "fast-check";
import { type Assignment, countPartitions, isSubset, NO_PARTITIONS } from "../consumer/assignment";
import { assignSimply } from "./simple-assignor";

const topicsOf = (counts: readonly number[]): Assignment =>
  new Map(counts.map((count, i) => [`t${i}`, [...Array<number>(count).keys()]]));

function assign(subscriptions: readonly string[][], topics: Assignment, former = new Map<string, Assignment>()) {
  const members = subscriptions.map((topicIds, i) => ({
    memberId: `m${i}`,
    topicIds,
    current: former.get(`m${i}`) ?? NO_PARTITIONS,
  }));
  return assignSimply(members, topics);
}

const counts = fc.array(fc.integer({ min: 1, max: 7 }), { minLength: 1, maxLength: 3 });
const subscriptions = fc.array(fc.subarray(["t0", "t1", "t2"], { minLength: 1 }), { minLength: 1, maxLength: 20 });
const options = { seed: 932, numRuns: 150 };

it("every subscribed partition has a subscriber, every subscriber a partition, and the result is stable", async () => {
  await fc.assert(
    fc.property(counts, subscriptions, subscriptions, (sizes, before, after) => {
      const topics = topicsOf(sizes);
      const target = assign(after, topics, assign(before, topics));
      const held = [...target.values()];
      after.forEach((topicIds, i) => {
        expect([...held[i]!.keys()].filter((topicId) => !topicIds.includes(topicId))).toEqual([]);
        expect(held[i]!.size > 0).toBe(topicIds.some((topicId) => topics.has(topicId)));
      });
      for (const [topicId, partitions] of topics) {
        const covered = new Set(held.flatMap((each) => each.get(topicId) ?? []));
        expect(covered.size).toBe(after.flat().includes(topicId) ? partitions.length : 0);
      }
      expect(assign(after, topics, target)).toEqual(target);
    }),
    options,
  );
});

it("members with the same topics differ by at most one partition", async () => {
  const size = fc.integer({ min: 1, max: 30 });
  await fc.assert(
    fc.property(counts, size, size, (sizes, before, after) => {
      const topics = topicsOf(sizes);
      const members = (count: number) => Array<string[]>(count).fill([...topics.keys()]);
      const loads = [...assign(members(after), topics, assign(members(before), topics)).values()].map(countPartitions);
      expect(Math.max(...loads) - Math.min(...loads)).toBeLessThanOrEqual(1);
    }),
    options,
  );
});

it("a member that joins takes partitions from the others, which get no new ones", () => {
  const topics = topicsOf([12]);
  const before = assign([["t0"], ["t0"], ["t0"]], topics);
  const after = assign([["t0"], ["t0"], ["t0"], ["t0"]], topics, before);
  for (const [memberId, former] of before) expect(isSubset(after.get(memberId)!, former)).toBe(true);
  expect(countPartitions(after.get("m3")!)).toBe(3);
});
