import type { GroupState } from "@moldau/groups";
import { systemEnvironment } from "@moldau/host";
import type { MetadataImage } from "@moldau/metadata";
import { GroupFactsReader } from "./group-facts";
import { LagTracker } from "./lag-tracker";

it("reports the real age of a backlog after a start, but does not count the downtime as a stall", async () => {
  const [lastCommitMs, startMs] = [1_000, 3_601_000];
  let nowMs = startMs;
  const group = {
    groupId: "billing",
    protocolType: "consumer",
    protocolName: "stream",
    state: "Empty",
    members: new Map(),
  };
  const state = {
    groups: new Map([["billing", group]]),
    consumerGroups: new Map(),
    streamsGroups: new Map(),
    shareGroups: new Map(),
    groupsWithOffsets: () => ["billing"],
    offsetsOf: () => new Map([["orders", new Map([[0, { offset: 60 }]])]]),
    offset: () => ({ commitTimestampMs: lastCommitMs, metadata: "" }),
  } as unknown as GroupState;
  const image = { topicsByName: new Map([["orders", { id: "t" }]]) } as unknown as MetadataImage;
  const tracker = new LagTracker();
  tracker.written({ topicId: "t", partition: 0 }, 60, lastCommitMs);
  tracker.ended({ topicId: "t", partition: 0 }, nowMs, 100);
  const reader = new GroupFactsReader(
    { image: () => image, nowMs: () => nowMs, states: () => [state] },
    { tracker, metrics: { read: () => [] }, clock: { ...systemEnvironment.clock, monotonicMs: () => nowMs } },
  );
  nowMs += 10_000;
  expect(await reader.read()).toMatchObject([{ lagSeconds: 3_610, stillSeconds: 10 }]);
  nowMs += 120_000;
  expect(await reader.read()).toMatchObject([{ lagSeconds: 3_730, stillSeconds: 130 }]);
});
