// The offsets of an input are missing between a failback's replacement of the topic and its next copy of the groups.
import type { Admin, CommittedOffset } from "@moldau/client";
import type { TopologyPlan } from "@moldau/topology";
import { OffsetLookup } from "../reading/offset-lookup";
import { InputHistory } from "../topics/input-history";
import type { TopicFacts } from "../topics/state-fit";
import { InputStarts } from "./input-starts";

const input = { topic: "visits", partition: 0 };
const replaced: TopicFacts = { topicId: "new", formerTopicIds: ["old"], partitions: 1 };

/** An application that has committed before. The cluster has its offset again after `readsWithout` requests for it. */
function applicationOf(topic: TopicFacts, { readsWithout, hasState }: { readsWithout: number; hasState: boolean }) {
  const stores = hasState ? [{ name: "counts", changelog: { name: "app-counts-changelog" } }] : [];
  const plan = {
    applicationId: "app",
    subtopologies: [{ sourceTopics: ["visits"], sinkTopics: [], stores }],
    repartitionTopics: [],
    offsetResets: new Map(),
  } as unknown as TopologyPlan;
  const topics = new Map([
    ["visits", topic],
    ["app-counts-changelog", { topicId: "changelog", partitions: 1 }],
  ]);
  let reads = 0;
  const copied: CommittedOffset = { ...input, offset: 5, leaderEpoch: -1, metadata: "" };
  const admin = {
    committedOffsets: () => Promise.resolve(++reads > readsWithout ? [copied] : []),
    describeTopics: () => Promise.resolve([{ name: "visits", topicId: topic.topicId }]),
    listOffsets: (_: unknown, at: string) => Promise.resolve(new Map([["visits-0", at === "earliest" ? 0 : 9]])),
    findTruncations: () => Promise.resolve([]),
  } as unknown as Admin;
  const history = new InputHistory(plan, topics, "cluster", {
    clusterId: "cluster",
    inputs: [["visits", { topicId: "old", initialPartitions: 1, committed: [0] }]],
    changelogIds: [],
  });
  const warn = jest.fn();
  const starts = new InputStarts(history, {
    plan,
    options: {},
    topics,
    directory: undefined,
    offsets: new OffsetLookup(admin, "app"),
    warn,
    admin,
    signal: new AbortController().signal,
    withRecords: (partitions) => Promise.resolve([...partitions]),
  });
  return { starts, warn, reads: () => reads };
}

afterEach(() => jest.restoreAllMocks());

test.each([true, false])("a task starts at the offset that the failback copies (state: %s)", async (hasState) => {
  const { starts, warn } = applicationOf(replaced, { readsWithout: 4, hasState });
  expect(await starts.startOf(input, undefined)).toMatchObject({ offset: 5 });
  expect(warn).not.toHaveBeenCalled();
});

test("offsets that do not return are reported as lost", async () => {
  let nowMs = 0;
  jest.spyOn(performance, "now").mockImplementation(() => (nowMs += 20_000));
  const withState = applicationOf(replaced, { readsWithout: Infinity, hasState: true });
  await expect(withState.starts.check()).rejects.toThrow("have expired or were deleted");
  const { starts, warn } = applicationOf(replaced, { readsWithout: Infinity, hasState: false });
  await starts.check();
  expect(warn).toHaveBeenCalledWith("OFFSET_RESET", expect.stringContaining("have expired"), { isLossless: true });
});

test("the offsets of a topic that was never replaced are not awaited", async () => {
  const { starts, reads } = applicationOf({ topicId: "old", partitions: 1 }, { readsWithout: 4, hasState: true });
  await expect(starts.check()).rejects.toThrow("have expired or were deleted");
  expect(reads()).toBeLessThanOrEqual(4);
});
