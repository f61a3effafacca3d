import { OffsetHistory } from "@moldau/base";
import * as fc from "fast-check";
import { LagTracker } from "./lag-tracker";

describe("OffsetHistory", () => {
  it("interpolates between samples when a record was written", () => {
    const history = new OffsetHistory();
    history.add(1_000, 100);
    history.add(2_000, 200);
    history.add(4_000, 220);
    expect(history.writtenAtMs(100)).toBe(1_000);
    expect(history.writtenAtMs(150)).toBe(1_500);
    expect(history.writtenAtMs(210)).toBe(3_000);
    expect(history.writtenAtMs(220)).toBeUndefined();
    // Older than the history: the time of the first sample.
    expect(history.writtenAtMs(7)).toBe(1_000);
  });

  it("needs two samples for a long time without writes, and knows when it ended", () => {
    const history = new OffsetHistory();
    for (let second = 0; second < 1_000; second++) history.add(second * 1_000, 5);
    expect(history.length).toBe(2);
    history.add(1_000_000, 15);
    expect(history.writtenAtMs(5)).toBe(999_000);
    expect(history.writtenAtMs(4)).toBe(0);
  });

  it("drops samples beyond the end after an unclean election", () => {
    const history = new OffsetHistory();
    history.add(0, 0);
    history.add(1_000, 100);
    history.add(2_000, 50);
    expect(history.endOffset).toBe(50);
    expect(history.writtenAtMs(60)).toBeUndefined();
    expect(history.writtenAtMs(25)).toBe(1_000);
  });

  it("is limited in size, and its error is at most the gap between its samples", async () => {
    await fc.assert(
      fc.property(fc.array(fc.nat(50), { minLength: 1, maxLength: 2_000 }), (steps) => {
        const history = new OffsetHistory();
        const writtenAt: number[] = [];
        let end = 0;
        steps.forEach((count, second) => {
          for (let i = 0; i < count; i++) writtenAt.push(second * 1_000);
          end += count;
          history.add(second * 1_000, end);
        });
        expect(history.length).toBeLessThanOrEqual(64);
        let before = -1;
        for (let offset = 0; offset < end; offset += 7) {
          const at = history.writtenAtMs(offset) as number;
          // Ordered, and too early by at most the gap that removed samples left.
          expect(at).toBeGreaterThanOrEqual(before);
          expect(Math.abs(at - (writtenAt[offset] as number))).toBeLessThanOrEqual((steps.length / 16 + 2) * 1_000);
          before = at;
        }
      }),
      { numRuns: 30 },
    );
  });
});

describe("LagTracker", () => {
  const partition = { topicId: "t", partition: 0 };

  it("counts records and the age of the oldest one", () => {
    const tracker = new LagTracker();
    expect(tracker.lagOf(partition, 0, 0)).toBeUndefined();
    tracker.ended(partition, 1_000, 100);
    tracker.ended(partition, 2_000, 200);
    expect(tracker.lagOf(partition, 150, 4_500)).toEqual({ records: 50, seconds: 3 });
    expect(tracker.lagOf(partition, 200, 4_500)).toEqual({ records: 0, seconds: 0 });
    // Committed after the partition was polled.
    expect(tracker.lagOf(partition, 230, 4_500)).toEqual({ records: 0, seconds: 0 });
  });

  it("forgets partitions without committed offsets", () => {
    const tracker = new LagTracker();
    tracker.ended(partition, 1_000, 100);
    tracker.ended({ topicId: "t", partition: 1 }, 1_000, 100);
    tracker.keepOnly([partition]);
    expect(tracker.size).toBe(1);
    expect(tracker.lagOf(partition, 100, 1_000)).toBeDefined();
  });
});

it("dates the records before its first sample by the leader's times, and keeps only those in use", () => {
  const [tracker, partition] = [new LagTracker(), { topicId: "t", partition: 0 }];
  expect(tracker.undated(partition, [10, 10, 100], false)).toEqual([10, 100]);
  tracker.written(partition, 10, 1_000);
  tracker.ended(partition, 60_000, 100);
  expect(tracker.undated(partition, [10, 100], false)).toEqual([]);
  expect(tracker.undated(partition, [50], false)).toEqual([50]);
  expect(tracker.lagOf(partition, 50, 61_000)?.seconds).toBe(60);
  tracker.written(partition, 50, 31_000);
  expect(tracker.lagOf(partition, 50, 61_000)?.seconds).toBe(30);
  tracker.undated(partition, [50], false);
  expect(tracker.undated(partition, [10], false)).toEqual([10]);
});
