import { resetOf, type ResetTarget } from "./reset-plan";

const at = { topic: "orders", partition: 0 };
const bounds = { earliest: 10, latest: 100, committed: 40 };
const after = (target: ResetTarget, more: object = {}) => {
  const reset = resetOf(at, target, { ...bounds, ...more });
  return reset && [reset.after, reset.clamped];
};

it("computes new offsets within the partition's range", () => {
  expect(after({ kind: "earliest" })).toEqual([10, false]);
  expect(after({ kind: "latest" })).toEqual([100, false]);
  expect(after({ kind: "current" })).toEqual([40, false]);
  expect(after({ kind: "current" }, { committed: null })).toEqual([100, false]);
  expect(after({ kind: "offset", offset: 55 })).toEqual([55, false]);
  expect(after({ kind: "offset", offset: 5 })).toEqual([10, true]);
  expect(after({ kind: "shift", by: -10 })).toEqual([30, false]);
  expect(after({ kind: "shift", by: 100 })).toEqual([100, true]);
  expect(after({ kind: "time", timestampMs: 1 }, { atTime: 60 })).toEqual([60, false]);
  expect(after({ kind: "time", timestampMs: 1 }, { atTime: -1 })).toEqual([100, false]);
  expect(() => after({ kind: "shift", by: 1 }, { committed: null })).toThrow("nothing was committed for orders-0");
});

it("takes listed offsets, and leaves other partitions alone", () => {
  const own = [{ ...at, offset: 7 }];
  expect(after({ kind: "file", offsets: own })).toEqual([10, true]);
  expect(after({ kind: "file", offsets: [{ ...own[0]!, partition: 1 }] })).toBeUndefined();
});
