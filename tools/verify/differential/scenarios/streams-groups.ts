// StreamsGroupHeartbeat, StreamsGroupDescribe and StreamsGroupTopologyDescriptionUpdate; offsets of streams groups.
import { ApiKey } from "@moldau/protocol";
import { topologyOf } from "../../../../libs/cores/groups/src/testing/streams-words";
import type { Answer, Stage } from "../stage";
import { coordinatorIsThere } from "./groups";
import { scenario, strangeId } from "./scenario";
import { begin, coordinatorIsThere as transactionsAreThere } from "./transactions";

const GROUP_RESOURCE = 32;
const noTasks = { activeTasks: [], standbyTasks: [], warmupTasks: [] };
const tasks = (...partitions: number[]) => [{ subtopologyId: "0", partitions }];

/** The request with which a member joins. `topologyOf` describes the notation. */
export const joining = (topology: string, memberId = "a") => ({
  memberId,
  memberEpoch: 0,
  rebalanceTimeoutMs: 30_000,
  processId: `process-${memberId}`,
  topology: topologyOf(topology),
  ...noTasks,
});

/** Creates topics, and waits until the coordinator knows them. */
export async function streamsTopics(stage: Stage, topics: Record<string, number>): Promise<void> {
  for (const [name, partitions] of Object.entries(topics)) await stage.topic(name, partitions);
  const names = Object.keys(topics).join();
  const probe = { groupId: `probe-${names}`, ...joining(names) };
  await stage.until(ApiKey.StreamsGroupHeartbeat, 0, probe, ({ activeTasks }) => activeTasks?.length > 0);
}

async function configure(stage: Stage, groupId: string, configs: Record<string, string>, label = groupId) {
  const changes = Object.entries(configs).map(([name, value]) => ({ name, value, configOperation: 0 }));
  const resources = [{ resourceType: GROUP_RESOURCE, resourceName: groupId, configs: changes }];
  await stage.ask(ApiKey.IncrementalAlterConfigs, 1, `streams group: ${label}`, { resources });
}

function groupOf(stage: Stage, groupId: string, version = 1) {
  return {
    beat: (label: string, body: object): Promise<Answer> =>
      stage.ask(ApiKey.StreamsGroupHeartbeat, version, label, { groupId, memberId: "a", ...body }),
    describe: (label: string) =>
      stage.each(ApiKey.StreamsGroupDescribe, label, {
        groupIds: [groupId],
        includeAuthorizedOperations: true,
        includeTopologyDescription: true,
      }),
  };
}

export const streamsGroupScenarios = [
  scenario("streams groups: requests", async (stage) => {
    await coordinatorIsThere(stage);
    await streamsTopics(stage, { "s-two": 2, "s-three": 3 });
    for (const version of [0, 1]) {
      const { beat, describe } = groupOf(stage, `s-requests-${version}`, version);
      const full = joining("s-two");
      const [subtopology] = full.topology.subtopologies;
      const changed = (change: object) => ({
        ...full,
        topology: { epoch: 0, subtopologies: [{ ...subtopology, ...change }] },
      });
      await beat("empty group", { ...full, groupId: "" });
      await beat("empty member", { ...full, memberId: "" });
      await beat("empty instance", { ...full, instanceId: "" });
      await beat("empty rack", { ...full, rackId: "" });
      await beat("no rebalance timeout", { ...full, rebalanceTimeoutMs: -1 });
      await beat("no topology", { ...full, topology: null });
      await beat("null tasks", { ...full, standbyTasks: null });
      await beat("owns before it joined", { ...full, activeTasks: tasks(0) });
      await beat("epoch -3", { memberEpoch: -3 });
      await beat("epoch -2 without instance", { memberEpoch: -2 });
      await beat("no such group", { memberEpoch: 5 });
      await beat("leaves no such group", { memberEpoch: -1 });
      await beat("expression", changed({ sourceTopicRegex: [".*"] }));
      await beat("changelog with partitions", changed({ stateChangelogTopics: [{ name: "c", partitions: 2 }] }));
      await beat("internal topic", joining("__consumer_offsets"));
      await beat("invalid topic", joining("a b"));
      await beat("no source", joining("#c"));
      await beat("repartition topic without a writer", joining("s-two;<r"));
      await beat("loop", joining("<r,>r"));

      const { memberEpoch } = await beat("joins", { ...full, rackId: "r", clientTags: [{ key: "k", value: "v" }] });
      await beat("joins again", full);
      await beat("beats", { memberEpoch });
      await beat("reports its tasks", { memberEpoch, ...noTasks, activeTasks: tasks(0, 1) });
      await beat("reports some roles", { memberEpoch, activeTasks: tasks(0, 1) });
      await beat("reports an unknown task", { memberEpoch, ...noTasks, activeTasks: tasks(2) });
      const offsets = [{ subtopologyId: "0", partition: 1, offset: 7 }];
      await beat("reports offsets", { memberEpoch, taskOffsets: offsets, taskEndOffsets: offsets });
      const unknown = [{ subtopologyId: "0", partition: 1, offset: Number.MAX_SAFE_INTEGER }];
      await beat("reports an unknown end offset", { memberEpoch, taskOffsets: offsets, taskEndOffsets: unknown });
      await beat("topology in a later heartbeat", { memberEpoch, topology: full.topology });
      await beat("epoch too high", { memberEpoch: 99 });
      await beat("unknown member", { memberId: "stranger", memberEpoch });
      await beat("other topology", joining("s-three", "b"));
      await describe("one member");
      await beat("requests a shutdown", { memberEpoch, shutdownApplication: true });
      await beat("leaves", { memberEpoch: -1 });
      await describe("empty");
      await beat("joins an empty group with another topology", joining("s-three"));
    }
    const described = { groupId: "s-requests-1", memberId: "a", topologyDescription: {} };
    await stage.each(ApiKey.StreamsGroupTopologyDescriptionUpdate, "without a plugin", described);
    await stage.each(ApiKey.StreamsGroupDescribe, "unknown, classic, empty name", { groupIds: ["s-none", "warm", ""] });
    await stage.each(ApiKey.StreamsGroupDescribe, "none", { groupIds: [] });
  }),

  scenario("streams groups: topics", async (stage) => {
    await coordinatorIsThere(stage);
    await streamsTopics(stage, { "s-two": 2, "s-three": 3 });
    for (const [label, topology] of Object.entries({
      "missing sources": "s-two,s-m1,s-m2,s-m3,s-m4",
      "not co-partitioned": "s-two,s-three,join",
      "fixed repartition topic": "s-two,>s-fixed;<s-fixed:5,s-three,join",
      "changelog of another size": "s-two,#s-three",
    })) {
      const { beat, describe } = groupOf(stage, `s-${label}`);
      await beat(label, joining(topology));
      await describe(label);
    }
    await stage.ask(ApiKey.ListGroups, 5, "streams groups that are not ready", {
      typesFilter: ["streams"],
      statesFilter: ["not_ready", "notready"],
    });

    const groupId = "s-internal";
    const request = joining("s-two,>s-by-key;<s-by-key,s-three,join,#s-log");
    request.topology.subtopologies[1]!.stateChangelogTopics[0]!.topicConfigs.push({
      key: "cleanup.policy",
      value: "compact",
    });
    const { beat, describe } = groupOf(stage, groupId);
    await beat("missing internal topics", request);
    for (const name of ["s-by-key", "s-log"]) await stage.known(name);
    await stage.ask(ApiKey.Metadata, 12, "internal topics", { topics: [{ name: "s-by-key" }, { name: "s-log" }] });
    const resources = [{ resourceType: 2, resourceName: "s-log", configurationKeys: ["cleanup.policy"] }];
    await stage.ask(ApiKey.DescribeConfigs, 4, "changelog", { resources });
    await streamsTopics(stage, { "s-by-key": 3, "s-log": 3 });
    await beat("after the topics were created", request);
    await describe("with internal topics");

    const impossible = joining("s-two,#s-replicated");
    impossible.topology.subtopologies[0]!.stateChangelogTopics[0]!.replicationFactor = 9;
    const hasFailed = ({ status }: Answer) => /Creation failed: s-replicated \(/.test(status[0]?.statusDetail);
    const failed = await stage.until(
      ApiKey.StreamsGroupHeartbeat,
      1,
      { groupId: "s-failed", ...impossible },
      hasFailed,
    );
    stage.note("StreamsGroupHeartbeat", "creation fails", failed.status[0].statusCode);
  }),

  scenario("streams groups: rebalances", async (stage) => {
    await coordinatorIsThere(stage);
    await configure(stage, "s-limits", { "streams.num.standby.replicas": "3" }, "too many standbys");
    await configure(stage, "s-limits", { "streams.session.timeout.ms": "1000" }, "short session");
    await configure(stage, "s-delayed", { "streams.initial.rebalance.delay.ms": "60000" });
    await configure(stage, "s-standbys", {
      "streams.num.standby.replicas": "1",
      "streams.rack.aware.assignment.tags": "zone",
    });
    await streamsTopics(stage, { "s-input": 2, "s-state": 2 });
    await groupOf(stage, "s-delayed").beat("delayed", joining("s-input"));
    await groupOf(stage, "s-delayed").describe("delayed");

    const { beat, describe } = groupOf(stage, "s-standbys");
    const member = (id: string) => ({ ...joining("s-input,#s-state", id), userEndpoint: { host: id, port: 80 } });
    await beat("first joins", member("a"));
    await beat("second joins", { ...member("b"), clientTags: [{ key: "zone", value: "west" }] });
    await beat("first must revoke", { memberEpoch: 2 });
    await beat("second waits", { memberId: "b", memberEpoch: 3 });
    await describe("reconciling");
    await beat("first has revoked", { memberEpoch: 2, ...noTasks, activeTasks: tasks(0), standbyTasks: tasks(1) });
    await beat("second gets its task", { memberId: "b", memberEpoch: 3 });
    await describe("stable");
    await beat("previous epoch without tasks", { memberEpoch: 1 });
    await beat("first leaves", { memberEpoch: -1 });
    await beat("second promotes its standby", { memberId: "b", memberEpoch: 3 });

    const fixed = groupOf(stage, "s-static");
    const instance = (id: string) => ({ ...joining("s-input", id), instanceId: "i", processId: "p" });
    await fixed.beat("static joins", instance("a"));
    await fixed.beat("static twice", instance("b"));
    await fixed.beat("unknown instance", { instanceId: "j", memberEpoch: 2 });
    await fixed.beat("static leaves for a while", { instanceId: "i", memberEpoch: -2 });
    await fixed.describe("static member is away");
    await fixed.beat("static comes back", instance("b"));
    await fixed.beat("former static member", { instanceId: "i", memberEpoch: 2 });
    await fixed.beat("static leaves", { memberId: "b", instanceId: "i", memberEpoch: -1 });
  }),

  scenario("streams groups: offsets", async (stage) => {
    await coordinatorIsThere(stage);
    await transactionsAreThere(stage);
    await streamsTopics(stage, { "s-offsets": 2 });
    const groupId = "s-offsets";
    const { beat } = groupOf(stage, groupId);
    const topic = {
      name: "s-offsets",
      topicId: stage.topicIds.get("s-offsets"),
      partitions: [{ partitionIndex: 0, committedOffset: 5 }],
    };
    const commit = (label: string, memberId: string, generationIdOrMemberEpoch: number, version = 9) =>
      stage.ask(ApiKey.OffsetCommit, version, `streams group: ${label}`, {
        groupId,
        memberId,
        generationIdOrMemberEpoch,
        topics: [topic],
      });
    await commit("before it exists", "", -1);
    await beat("replaces a classic group", joining("s-offsets"));
    await beat("raises the epoch", { memberEpoch: 2, rackId: "r" });
    for (const epoch of [1, 2, 3, 4]) await commit(`epoch ${epoch}`, "a", epoch);
    await commit("old version", "a", 3, 8);
    await commit("unknown member", "stranger", 3);
    await commit("no member", "", -1);
    for (const [memberId, memberEpoch] of [
      ["a", 3],
      ["a", 2],
      ["stranger", 3],
      [null, -1],
    ]) {
      const groups = [{ groupId, memberId, memberEpoch, topics: null }];
      await stage.ask(ApiKey.OffsetFetch, 9, `streams group: ${memberId} at ${memberEpoch}`, { groups });
    }

    const producer = { transactionalId: "s-transaction", ...(await begin(stage, "s-transaction")) };
    const inTransaction = (label: string, change: object) =>
      stage.each(
        ApiKey.TxnOffsetCommit,
        label,
        { ...producer, groupId, memberId: "a", generationId: 3, topics: [topic], ...change },
        { from: 5 },
      );
    await inTransaction("streams group", {});
    await inTransaction("streams group: earlier epoch", { generationId: 2 });
    await inTransaction("streams group: stale epoch", { generationId: 1 });
    await inTransaction("streams group: no member", { memberId: "", generationId: -1 });
    await inTransaction("no such group", { groupId: "s-none" });
    await inTransaction("unknown topic", { topics: [{ ...topic, name: "nowhere", topicId: strangeId }] });
    await inTransaction("unknown partition", { topics: [{ ...topic, partitions: [{ partitionIndex: 9 }] }] });
    await stage.ask(ApiKey.EndTxn, 5, "streams group", { ...producer, committed: false });

    const classic = { groupId, sessionTimeoutMs: 10_000, protocolType: "connect", protocols: [{ name: "p" }] };
    await stage.ask(ApiKey.JoinGroup, 9, "joins a streams group", classic);
    const consumer = {
      groupId,
      memberId: "c",
      rebalanceTimeoutMs: 1000,
      subscribedTopicNames: [],
      topicPartitions: [],
    };
    await stage.ask(ApiKey.ConsumerGroupHeartbeat, 1, "joins a streams group", consumer);
    await stage.ask(ApiKey.DescribeGroups, 6, "streams group", { groups: [groupId] });
    await stage.ask(ApiKey.ConsumerGroupDescribe, 1, "streams group", { groupIds: [groupId] });
    await stage.ask(ApiKey.OffsetDelete, 0, "streams group: subscribed", { groupId, topics: [topic] });
    await stage.ask(ApiKey.DeleteGroups, 3, "streams group: not empty", { groupsNames: [groupId] });
    await beat("leaves", { memberEpoch: -1 });
    await stage.ask(ApiKey.OffsetDelete, 0, "streams group: empty", { groupId, topics: [topic] });
    await stage.ask(ApiKey.DeleteGroups, 3, "streams group: empty", { groupsNames: [groupId, "s-none"] });
  }),
];
