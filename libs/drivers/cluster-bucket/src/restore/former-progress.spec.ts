import { compareWithProgress } from "@moldau/restore";
import type { PartitionProgress, ProgressReport } from "@moldau/tiering";
import { NEVER } from "@moldau/workloads";
import { formerImage, OFFSETS, ORDERS } from "../testing/former-cluster";
import type { ClosedPartition } from "./close-partitions";

/** Every partition is restored up to offset 5. `change` applies to orders-0. */
function report(atMs: number, change: Partial<PartitionProgress> = {}, isFinal = false): ProgressReport {
  const idle = {
    topicId: ORDERS,
    partition: 0,
    leaderEpoch: 1,
    endOffset: 5,
    dataEndOffset: 5,
    changedMs: 10,
    earlier: [],
  };
  const busyShard = {
    ...idle,
    topicId: OFFSETS,
    endOffset: 9,
    earlier: [
      { endOffset: 4, atMs: 40 },
      { endOffset: 6, atMs: 50 },
    ],
  };
  return { atMs, isFinal, partitions: [{ ...idle, ...change }, { ...idle, partition: 1 }, busyShard] };
}

function compare(reports: ProgressReport[], offset = 3) {
  const closed = { report: { endOffset: 5, source: "tiered" }, found: { isTiered: true } } as ClosedPartition;
  const commits = [{ group: "g", topic: "orders", partition: 0, offset, metadata: "", commitTimestamp: 20 }];
  const byTopic = new Map([
    [ORDERS, [closed, closed]],
    [OFFSETS, [{ commits, ...closed }]],
  ]);
  const { topics, groups } = compareWithProgress(formerImage(), { byTopic, reports });
  return { orders: topics.get("orders")!, group: groups.get("g")! };
}

it("knows when an idle topic and an idle group in a busy shard had the restored contents", () => {
  expect(compare([report(90)])).toMatchObject({
    orders: { exact: { fromMs: 10, toMs: 90 }, completeMs: 90, keepsOffsets: false },
    group: { exact: { fromMs: 20, toMs: 40 } },
  });
  expect(compare([report(90, {}, true)]).orders.keepsOffsets).toBe(true);
});

it("knows nothing without reports, and ignores a deposed leader", () => {
  for (const reports of [[], [report(80, { leaderEpoch: 2, endOffset: 6 }, true), report(90, {}, true)]]) {
    expect(compare(reports).orders).toMatchObject({ exact: NEVER, completeMs: -Infinity, keepsOffsets: false });
  }
});

it("distrusts an offset that an interrupted restore may have cut", () => {
  const reports = [report(90, { endOffset: 8 })];
  expect(compare(reports, 8).group.offsets).toMatchObject([{ isAhead: true }]);
  expect(compare(reports, 5).group.exact).toEqual(NEVER);
});
