import type { SubscribeRequest } from "@moldau/contracts";
import { buildBatch } from "@moldau/record-batch";
import { appendOf, noContext, TestCluster } from "../testing/test-cluster";

let cluster: TestCluster;
let subscriptions = 0;
const gateway = { ...noContext, callerNodeId: 301 };
beforeAll(async () => {
  cluster = new TestCluster();
  await Promise.all([1, 2].map((nodeId) => cluster.startBroker(nodeId)));
});
afterAll(() => cluster.stop());

async function subscribe(leaderEpoch = 0, uncommitted = true) {
  const subscriptionId = ++subscriptions;
  const topicId = cluster.createTopic(`t${subscriptionId}`, 1, [1, 2]);
  const produce = (sizeBytes = 10, fetchMark?: number, call = gateway) => {
    const batch = buildBatch({ records: [{ key: null, value: Buffer.alloc(sizeBytes), timestamp: Date.now() }] });
    return cluster.broker(1).append({ ...appendOf(topicId, batch), fetchMark }, call);
  };
  let sequence = 0;
  const next = (changes: Partial<SubscribeRequest> = {}) => {
    const unchanged = {
      subscriptionId,
      rackId: "",
      added: [],
      removed: [],
      served: [],
      followed: [],
      ends: false,
    };
    return cluster.broker(1).subscribe({ sequence: sequence++, ...unchanged, ...changes }, gateway);
  };
  await produce();
  const first = await next({
    added: [{ handle: 1, topicId, partition: 0, leaderEpoch, fetchOffset: 1 }],
    followed: [{ handle: 1, uncommitted, committed: false }],
  });
  return { topicId, produce, next, first };
}

const hasLeft = { updates: [{ handle: 1 }], hasEnded: false, sharesReads: true };

it("combines the records that were committed while no call was waiting", async () => {
  const { produce, next } = await subscribe();
  await produce();
  await produce();
  expect((await next()).updates).toMatchObject([{ handle: 1, result: { highWatermark: 3 } }]);
});

it("marks an update with the gateway's latest fetch that it has heard of, and confirms one on request", async () => {
  const { produce, next } = await subscribe();
  await produce(10, 7);
  await produce(10, 9, { ...gateway, callerNodeId: 302 });
  expect(await next({ fetchMark: 5 })).toMatchObject({ fetchMark: 7, updates: [{ result: { highWatermark: 3 } }] });
  expect(await next({ fetchMark: 8, confirms: true })).toMatchObject({ fetchMark: 8, updates: [], hasEnded: false });
});

it("drops a partition with another leader epoch or a new leader", async () => {
  expect((await subscribe(5)).first).toEqual(hasLeft);
  const moved = await subscribe();
  cluster.elect(moved.topicId, 0, 2);
  expect(await moved.next()).toEqual(hasLeft);
});

it("sends a gateway only the records that it follows, and keeps a partition with a large batch", async () => {
  const { produce, next, first } = await subscribe(0, false);
  expect(first.sharesReads).toBe(true);
  const recordsAfter = async (sizeBytes: number, changes: Partial<SubscribeRequest>) => {
    await produce(sizeBytes);
    return (await next(changes)).updates.map(({ result }) => [result?.highWatermark, result?.records.length]);
  };
  expect(await recordsAfter(10, { confirms: true })).toEqual([[2, 0]]);
  await next({ followed: [{ handle: 1, uncommitted: true, committed: false }] });
  expect(await recordsAfter(100_000, {})).toEqual([[3, 1]]);
  expect(await recordsAfter(300_000, {})).toEqual([[4, 0]]);
});

it("limits the waiting calls, and ends after a lost one", async () => {
  const { next } = await subscribe();
  const [oldest, ...waiting] = Array.from({ length: 65 }, () => next());
  expect(await oldest).toEqual({ updates: [], hasEnded: false });
  for (const reply of [next({ sequence: 99 }), ...waiting]) expect((await reply).hasEnded).toBe(true);
});
