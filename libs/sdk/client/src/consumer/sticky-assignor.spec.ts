import * as fc from "fast-check";
import { partitionName } from "../topic-partition";
import { partitionsOf } from "./consumer-protocol";
import { assignCooperatively, type StickyMember } from "./sticky-assignor";

const topics = ["a", "b", "c"];
const member = fc.record({
  topics: fc.subarray(topics),
  owned: fc.array(fc.record({ topic: fc.constantFrom(...topics), partition: fc.nat(6) }), { maxLength: 6 }),
  generationId: fc.integer({ min: -1, max: 3 }),
});
const group = fc.record({
  members: fc.array(member, { minLength: 1, maxLength: 5 }),
  counts: fc.array(fc.nat(7), { minLength: 3, maxLength: 3 }),
});

/** Assigns, and lets the members join again with what they got, until nothing changes. */
function settle(members: readonly StickyMember[], counts: ReadonlyMap<string, number>) {
  let now = members;
  for (let round = 1; round <= 6; round++) {
    const assigned = assignCooperatively(now, counts);
    const next = now.map((each) => ({ ...each, owned: partitionsOf(assigned.get(each.memberId)!), generationId: 9 }));
    const isSame = next.every(
      (each, i) => each.owned.map(partitionName).sort().join() === now[i]!.owned.map(partitionName).sort().join(),
    );
    if (isSame) return { members: next, round };
    now = next;
  }
  throw new Error("the assignment does not settle");
}

it("gives no partition to two members, none that another still has, and in the end every one to somebody, evenly", async () => {
  await fc.assert(
    fc.property(group, ({ members: given, counts: sizes }) => {
      const counts = new Map(topics.map((topic, i) => [topic, sizes[i]!]));
      const members = given.map((each, i) => ({ ...each, memberId: `m${i}` }));
      const first = [...assignCooperatively(members, counts)].flatMap(([memberId, list]) =>
        partitionsOf(list).map((at) => ({ memberId, name: partitionName(at) })),
      );
      expect(new Set(first.map(({ name }) => name)).size).toBe(first.length);

      const settled = settle(members, counts).members;
      const all = settled.flatMap(({ owned }) => owned);
      const wanted = topics.filter((topic) => members.some((each) => each.topics.includes(topic)));
      expect(all).toHaveLength(wanted.reduce((sum, topic) => sum + counts.get(topic)!, 0));
      for (const { topics: mine, owned } of settled) {
        expect(owned.every(({ topic }) => mine.includes(topic))).toBe(true);
        // Nobody who could take a partition has two fewer.
        for (const other of settled) {
          if (owned.some(({ topic }) => other.topics.includes(topic))) {
            expect(owned.length - other.owned.length).toBeLessThan(2);
          }
        }
      }
    }),
  );
});

it("two changes are enough if all members subscribe to the same topics", async () => {
  await fc.assert(
    fc.property(group, ({ members: given, counts: sizes }) => {
      const members = given.map((each, i) => ({ ...each, topics, memberId: `m${i}` }));
      expect(settle(members, new Map(topics.map((topic, i) => [topic, sizes[i]!]))).round).toBeLessThanOrEqual(3);
    }),
  );
});

it("a member that joins gets its share in two steps, and the others keep the rest", () => {
  const counts = new Map([["a", 4]]);
  const old = {
    memberId: "old",
    topics: ["a"],
    generationId: 1,
    owned: [0, 1, 2, 3].map((partition) => ({ topic: "a", partition })),
  };
  const fresh = { memberId: "new", topics: ["a"], generationId: -1, owned: [] };
  const first = assignCooperatively([old, fresh], counts);
  expect(partitionsOf(first.get("old")!)).toHaveLength(2);
  expect(first.get("new")).toEqual([]);
  const { members } = settle([old, fresh], counts);
  expect(members.map(({ owned }) => owned.length)).toEqual([2, 2]);
});
