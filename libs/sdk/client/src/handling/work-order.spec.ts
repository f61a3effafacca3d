import * as fc from "fast-check";
import type { IncomingRecord } from "../api";
import { type Order, type Work, WorkOrder } from "./work-order";

const record = (partition: number, offset: number, key: string | null): IncomingRecord => ({
  topic: "t",
  partition,
  offset,
  timestampMs: 0,
  key: key === null ? null : Buffer.from(key),
  value: null,
  headers: [],
});

/** Adds records in pieces and ends them in any order; checks order and committed offsets after each step. */
function play(order: Order, keys: readonly (string | null)[][], choices: readonly number[]): void {
  const work = new WorkOrder(order);
  const running: Work[] = [];
  const handled = new Map<number, Set<number>>();
  const lastOf = new Map<string, number>();
  const offsets = keys.map(() => 0);
  const lane = ({ partition, key }: IncomingRecord) => `${partition} ${order === "key" ? String(key) : ""}`;
  for (const choice of [...choices, ...Array.from({ length: 200 }, (_, i) => i)]) {
    const partition = choice % keys.length;
    const offset = offsets[partition]!;
    if (choice % 3 === 0 && offset < keys[partition]!.length) {
      work.add([record(partition, offset, keys[partition]![offset]!)]);
      offsets[partition]!++;
    } else if (choice % 3 === 1 && running.length > 0) {
      const [done] = running.splice(choice % running.length, 1);
      work.done(done!);
      handled.set(done!.record.partition, (handled.get(done!.record.partition) ?? new Set()).add(done!.record.offset));
    } else {
      const next = work.take();
      if (next === undefined) continue;
      const { key, offset: at } = next.record;
      if (order === "partition" || key !== null) {
        expect(running.some((other) => lane(other.record) === lane(next.record))).toBe(false);
        expect(at).toBeGreaterThan(lastOf.get(lane(next.record)) ?? -1);
        lastOf.set(lane(next.record), at);
      }
      running.push(next);
    }
    for (const at of work.handled()) {
      const done = handled.get(at.partition)!;
      expect([...Array(at.offset).keys()].every((each) => done.has(each))).toBe(true);
      expect(done.has(at.offset)).toBe(false);
    }
  }
}

const keys = fc.array(fc.array(fc.constantFrom("a", "b", "c", null), { maxLength: 12 }), {
  minLength: 1,
  maxLength: 3,
});

it.each(["partition", "key"] as const)(
  "keeps the order of a %s, and commits nothing that is not handled",
  async (order) => {
    await fc.assert(
      fc.property(keys, fc.array(fc.nat(1000), { maxLength: 100 }), (all, steps) => play(order, all, steps)),
    );
  },
);

it("a slow record holds back the offsets of quick ones behind it, not their work", () => {
  const work = new WorkOrder("key");
  work.add([record(0, 0, "slow"), record(0, 1, "quick"), record(0, 2, null)]);
  const [slow, quick, other] = [work.take()!, work.take()!, work.take()!];
  work.done(quick);
  work.done(other);
  expect(work.handled()).toEqual([]);
  work.done(slow);
  expect(work.handled()).toEqual([{ topic: "t", partition: 0, offset: 3, leaderEpoch: -1 }]);
});

it("what lies before a record that was begun is not dropped with the rest", () => {
  const work = new WorkOrder("key");
  work.add([record(0, 0, "a"), record(0, 1, "a"), record(0, 2, "b"), record(0, 3, "b"), record(1, 0, "c")]);
  const [first, third] = [work.take()!, work.take()!];
  const partitions = [{ topic: "t", partition: 0 }];
  expect(work.trim(partitions).map(({ offset }) => offset)).toEqual([3]);
  work.done(third);
  work.done(first);
  expect(work.isBusy(partitions)).toBe(true);
  expect(work.take()?.record.partition).toBe(1);
  const second = work.take()!;
  expect(second.record.offset).toBe(1);
  work.done(second);
  expect(work.isBusy(partitions)).toBe(false);
  expect(work.handled()).toEqual([{ topic: "t", partition: 0, offset: 3, leaderEpoch: -1 }]);
});

it("records of a lost partition are dropped, except for those that were begun", () => {
  const work = new WorkOrder("partition");
  work.add([record(0, 0, null), record(0, 1, null), record(1, 0, null)]);
  const begun = work.take()!;
  expect(work.drop([{ topic: "t", partition: 0 }]).map(({ offset }) => offset)).toEqual([1]);
  expect(work.take()?.record.partition).toBe(1);
  work.done(begun);
  expect(work.take()).toBeUndefined();
  expect(work.size).toBe(1);
});

it("what is put back may come again, and what was not handled is known", () => {
  const work = new WorkOrder("partition");
  const all = [0, 1, 2, 3].map((offset) => record(0, offset, null));
  const at = { topic: "t", partition: 0 };
  work.add(all);
  work.done(work.take()!);
  expect(
    work
      .putBack([at])
      .map(({ offset }) => offset)
      .sort(),
  ).toEqual([1, 2, 3]);
  expect([work.size, work.unhandled()]).toEqual([0, []]);
  work.add(all.slice(1));
  work.done(work.take()!);
  expect(work.handled()).toEqual([{ ...at, offset: 2, leaderEpoch: -1 }]);
  expect(work.unhandled()).toEqual([{ ...at, offset: 2 }]);
});

it("after restart only what comes from then on counts", () => {
  const work = new WorkOrder("partition");
  work.add([record(0, 7, null), record(0, 8, null)]);
  const begun = work.take()!;
  expect(work.restart({ topic: "t", partition: 0 }).map(({ offset }) => offset)).toEqual([8]);
  work.add([record(0, 2, null)]);
  work.done(begun);
  expect(work.handled()).toEqual([]);
  work.done(work.take()!);
  expect(work.handled()).toEqual([{ topic: "t", partition: 0, offset: 3, leaderEpoch: -1 }]);
  expect(work.size).toBe(0);
});

it("a record from before its partition was lost does not count for the partition's next turn", () => {
  const at = [{ topic: "t", partition: 0 }];
  const work = new WorkOrder("key");
  work.add([record(0, 0, "a")]);
  const old = work.take()!;
  work.forget(at);
  work.add([record(0, 1, "b")]);
  work.take();
  work.done(old);
  expect(work.isBusy(at)).toBe(true);
});

it("keeps the waiting records below a truncation, and commits none of the lost ones", () => {
  const at = { topic: "t", partition: 0 };
  const recordAt = (offset: number, leaderEpoch: number) => {
    return { ...at, offset, leaderEpoch, timestampMs: 0, key: null, value: null, headers: [] };
  };
  const order = new WorkOrder("partition");
  order.add([0, 1, 2, 3].map((offset) => recordAt(offset, 0)));
  const first = order.take()!;
  expect(order.truncate({ ...at, offset: 2, leaderEpoch: 0 }).map(({ offset }) => offset)).toEqual([2, 3]);
  order.add([recordAt(2, 1)]);
  order.done(first);
  for (let work = order.take(); work !== undefined; work = order.take()) order.done(work);
  expect(order.handled()).toEqual([{ ...at, offset: 3, leaderEpoch: 1 }]);
  order.truncate({ ...at, offset: 1, leaderEpoch: 0 });
  expect(order.handled()).toEqual([{ ...at, offset: 1, leaderEpoch: 0 }]);
});
