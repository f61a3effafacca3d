// Membership and offsets of share groups, and the APIs of their state (KIP-932).
import { ApiKey } from "@moldau/protocol";
import type { Answer, Stage } from "../stage";
import { coordinatorIsThere } from "./groups";
import { extremeLongs, scenario, strangeId } from "./scenario";

const GROUP_RESOURCE = 32;

/**
 * Joins and waits for an assignment, outside of the comparison: Kafka needs several heartbeats for it. Returns the
 * member's epoch.
 */
export async function joinShareGroup(stage: Stage, groupId: string, topic: string, memberId = "a"): Promise<number> {
  const { memberEpoch } = await stage.until(
    ApiKey.ShareGroupHeartbeat,
    1,
    { groupId, memberId, memberEpoch: 0, subscribedTopicNames: [topic] },
    ({ assignment }) => assignment?.topicPartitions.length > 0,
  );
  return memberEpoch;
}

export async function configureGroup(stage: Stage, groupId: string, values: Record<string, string>): Promise<void> {
  const resource = { resourceType: GROUP_RESOURCE, resourceName: groupId };
  const configs = Object.entries(values).map(([name, value]) => ({ name, value, configOperation: 0 }));
  const request = { resources: [{ ...resource, configs }] };
  await stage.until(ApiKey.IncrementalAlterConfigs, 1, request, ({ responses }) => responses[0].errorCode === 0);
  await stage.until(
    ApiKey.DescribeConfigs,
    4,
    { resources: [{ ...resource, configurationKeys: Object.keys(values) }] },
    ({ results }) => results[0].configs.every(({ name, value }: Answer) => value === values[name]),
  );
  await stage.awaitBroker();
}

/** Both shards of share state are loaded once a group has been given partitions in each. */
export async function shareStateIsThere(stage: Stage): Promise<void> {
  await coordinatorIsThere(stage);
  await joinShareGroup(stage, "s-warm", "g-topic");
}

export const shareGroupScenarios = [
  scenario("share groups: membership", async (stage) => {
    await shareStateIsThere(stage);
    await stage.topic("s-members", 2);
    const groupId = "s-members";
    const beat = (label: string, extra: object) =>
      stage.ask(ApiKey.ShareGroupHeartbeat, 1, label, { groupId, memberId: "a", memberEpoch: 0, ...extra });
    const describe = (label: string, ...groupIds: string[]) =>
      stage.each(ApiKey.ShareGroupDescribe, label, { groupIds, includeAuthorizedOperations: true });
    const full = { subscribedTopicNames: ["s-members"] };
    await beat("empty group", { ...full, groupId: "" });
    await beat("empty member", { ...full, memberId: "" });
    await beat("long member", { ...full, memberId: "m".repeat(37) });
    await beat("empty rack", { ...full, rackId: "" });
    await beat("no subscription", {});
    await beat("empty subscription", { subscribedTopicNames: [] });
    await beat("epoch -2", { ...full, memberEpoch: -2 });
    await beat("unknown group", { ...full, memberEpoch: 5 });
    await beat("leaves an unknown group", { memberEpoch: -1 });
    await beat("joins a classic group", { ...full, groupId: "warm" });
    await beat("unknown topic", { groupId: "s-absent", rackId: "r1", subscribedTopicNames: ["absent"] });
    await describe("unknown topic", "s-absent");
    await describe("unknown, classic and empty id", "nobody", "warm", "");

    const memberEpoch = await joinShareGroup(stage, groupId, "s-members");
    await beat("beats", { memberEpoch });
    await beat("repeats its topics", { ...full, memberEpoch });
    await beat("joins again", full);
    await beat("epoch too high", { memberEpoch: 99 });
    await beat("unknown member", { memberId: "b", memberEpoch });
    await beat("unknown member leaves", { memberId: "b", memberEpoch: -1 });
    await describe("one member", groupId);
    await stage.each(ApiKey.ListGroups, "share groups", { typesFilter: ["share"] }, { from: 5 });

    const topics = [{ name: "s-members", partitions: [{ partitionIndex: 0, committedOffset: 1 }] }];
    const label = "of a share group";
    await stage.ask(ApiKey.DescribeGroups, 6, label, { groups: [groupId] });
    await stage.ask(ApiKey.ConsumerGroupDescribe, 1, label, { groupIds: [groupId] });
    await stage.ask(ApiKey.OffsetCommit, 9, label, { groupId, topics });
    await stage.ask(ApiKey.OffsetFetch, 9, label, { groups: [{ groupId, topics: null }] });
    await stage.ask(ApiKey.OffsetDelete, 0, label, { groupId, topics });
    await stage.ask(ApiKey.Heartbeat, 4, label, { groupId, memberId: "a", generationId: 1 });
    const joins = { groupId, sessionTimeoutMs: 10_000, rebalanceTimeoutMs: 10_000 };
    await stage.ask(ApiKey.JoinGroup, 9, label, { ...joins, protocolType: "t", protocols: [{ name: "p" }] });
    await stage.ask(ApiKey.ConsumerGroupHeartbeat, 1, label, { ...joins, ...full, memberId: "c", topicPartitions: [] });
    await stage.each(ApiKey.DeleteGroups, "share group with a member", { groupsNames: [groupId] });

    await beat("leaves", { memberEpoch: -1 });
    await describe("no member", groupId);
    await stage.ask(ApiKey.DeleteGroups, 2, "empty share group", { groupsNames: [groupId] });
    await describe("deleted", groupId);
  }),

  scenario("share groups: offsets", async (stage) => {
    await shareStateIsThere(stage);
    await stage.topic("s-offsets", 2);
    await stage.topic("s-unread");
    const groupId = "s-offsets";
    const describe = (label: string, topics: object[] | null, id = groupId) =>
      stage.each(ApiKey.DescribeShareGroupOffsets, label, { groups: [{ groupId: id, topics }] });
    const alter = (label: string, topicName: string, partitionIndex: number, id = groupId) =>
      stage.each(ApiKey.AlterShareGroupOffsets, label, {
        groupId: id,
        topics: [{ topicName, partitions: [{ partitionIndex, startOffset: 0 }] }],
      });
    const remove = (label: string, names: string[], id = groupId) =>
      stage.each(ApiKey.DeleteShareGroupOffsets, label, {
        groupId: id,
        topics: names.map((topicName) => ({ topicName })),
      });
    for (const [label, id] of [
      ["unknown group", "nobody"],
      ["classic group", "warm"],
      ["empty id", ""],
    ] as const) {
      await describe(label, null, id);
      await describe(`${label}, a topic`, [{ topicName: "s-offsets", partitions: [0] }], id);
      await remove(label, ["s-offsets"], id);
      if (id !== "nobody") await alter(label, "s-offsets", 0, id);
    }
    await alter("creates the group", "s-offsets", 1);
    await alter("unknown topic", "absent", 0);
    await alter("unknown partition", "s-offsets", 9);
    await describe("one partition is set", null);
    await joinShareGroup(stage, groupId, "s-offsets");
    await stage.until(ApiKey.DescribeShareGroupOffsets, 1, { groups: [{ groupId, topics: null }] }, ({ groups }) => {
      return groups[0].topics[0].partitions.length === 2;
    });
    await describe("all topics", null);
    await describe("no topics", []);
    await describe("unknown topic", [{ topicName: "absent", partitions: [0] }]);
    await describe("unknown partition", [{ topicName: "s-offsets", partitions: [1, 9] }]);
    await describe("topic without state", [{ topicName: "s-unread", partitions: [0] }]);
    await alter("group with a member", "s-offsets", 0);
    await remove("group with a member", ["s-offsets"]);
    await stage.ask(ApiKey.ShareGroupHeartbeat, 1, "leaves", { groupId, memberId: "a", memberEpoch: -1 });
    await remove("no topics", []);
    await remove("with, without state and unknown", ["s-offsets", "s-unread", "absent"]);
    await describe("after the deletion", null);
  }),

  scenario("share groups: state", async (stage) => {
    await shareStateIsThere(stage);
    const topicId = await stage.topic("s-state", 2);
    for (const key of [`s-state:${topicId}:0`, "s-state", `s-state:${topicId}:x`]) {
      const label = `share state, ${key.split(":").length} parts, ${key.at(-1)}`;
      const { coordinators } = await stage.until(
        ApiKey.FindCoordinator,
        6,
        { keyType: 2, coordinatorKeys: [key] },
        () => true,
      );
      stage.note("FindCoordinator", label, { errorCode: coordinators[0].errorCode, nodeId: coordinators[0].nodeId });
    }
    const ask = (key: number, label: string, partition: object, id = topicId) =>
      stage.each(key, label, { groupId: "s-state", topics: [{ topicId: id, partitions: [partition] }] });
    const [INITIALIZE, READ, WRITE, DELETE, SUMMARY] = [83, 84, 85, 86, 87] as const;
    const show = async (label: string, leaderEpoch = 2) => {
      await ask(READ, label, { leaderEpoch });
      await ask(SUMMARY, label, { leaderEpoch });
    };
    const batch = (firstOffset: number, lastOffset: number, deliveryState: number, deliveryCount: number) => {
      return { firstOffset, lastOffset, deliveryState, deliveryCount };
    };
    const write = (label: string, change: object) =>
      ask(WRITE, label, { stateEpoch: 5, leaderEpoch: 2, startOffset: 10, deliveryCompleteCount: 3, ...change });
    for (const key of [READ, WRITE, SUMMARY, DELETE, INITIALIZE]) {
      await ask(key, "unknown topic", {}, strangeId);
      await ask(key, "unknown partition", { partition: 9 });
      await ask(key, "negative partition", { partition: -1 });
      if (key !== INITIALIZE) await ask(key, "not initialized", {});
    }
    await ask(INITIALIZE, "creates", { stateEpoch: 5, startOffset: 10 });
    await ask(SUMMARY, "new", {});
    await show("new");
    await write("ranges", { stateBatches: [batch(10, 19, 0, 1), batch(25, 29, 2, 1)] });
    await write("overlaps", { stateBatches: [batch(12, 13, 0, 2), batch(18, 24, 2, 1), batch(40, 40, 4, 3)] });
    await write("a lower count", { stateBatches: [batch(13, 13, 0, 1)] });
    await show("combined");
    await write("the start offset moves", { startOffset: 13 });
    await write("no start offset", { startOffset: -1 });
    await show("cut");
    await write("older leader", { leaderEpoch: 1 });
    await write("older state", { stateEpoch: 4 });
    await show("older leader", 1);
    await ask(INITIALIZE, "older state", { stateEpoch: 4, startOffset: 0 });
    await ask(INITIALIZE, "resets", { stateEpoch: 6, startOffset: 1 });
    await ask(READ, "after the reset", { leaderEpoch: 2 });
    await ask(DELETE, "deletes", {});
    await show("deleted");
  }),

  scenario("share groups: 64-bit fields", async (stage) => {
    await shareStateIsThere(stage);
    const groupId = "s-longs";
    const topicId = await stage.topic(groupId);
    // Kafka's share coordinator learns of a new topic after its broker does.
    const probe = { groupId, topics: [{ topicId, partitions: [{ stateEpoch: 1, startOffset: 0 }] }] };
    for (const [i, long] of extremeLongs.entries()) {
      await stage.until(ApiKey.InitializeShareGroupState, 0, { ...probe, groupId: `${groupId}-${i}` }, (answer) =>
        /"errorCode":0/.test(JSON.stringify(answer.results)),
      );
      const ask = (key: number, field: string, partition: object) =>
        stage.ask(key, 0, `${field} ${long}`, {
          groupId: `${groupId}-${i}`,
          topics: [{ topicId, partitions: [partition] }],
        });
      const write = (field: string, change: object) =>
        ask(ApiKey.WriteShareGroupState, field, { stateEpoch: 1, ...change });
      await ask(ApiKey.InitializeShareGroupState, "before", { stateEpoch: 1, startOffset: 0 });
      await write("range", {
        stateBatches: [{ firstOffset: long, lastOffset: long, deliveryState: 2, deliveryCount: 1 }],
      });
      await write("startOffset", { startOffset: long });
      await ask(ApiKey.InitializeShareGroupState, "startOffset", { stateEpoch: 2, startOffset: long });
      await stage.ask(ApiKey.AlterShareGroupOffsets, 0, `startOffset ${long}`, {
        groupId,
        topics: [{ topicName: groupId, partitions: [{ partitionIndex: 0, startOffset: long }] }],
      });
    }
  }),

  scenario("share groups: settings", async (stage) => {
    for (const [name, ...values] of [
      ["share.record.lock.duration.ms", "14999", "15000", "60001"],
      ["share.delivery.count.limit", "1", "10", "11"],
      ["share.partition.max.record.locks", "99", "4000", "4001"],
      ["share.session.timeout.ms", "44999", "60000"],
      ["share.heartbeat.interval.ms", "4999", "15001"],
      ["share.auto.offset.reset", "none", "by_duration:PT1H", "by_duration:P1Y", "by_duration:-PT1H", "by_duration:"],
      ["share.isolation.level", "read_committed", "committed"],
      ["errors.deadletterqueue.topic.name", "dlq.jobs", "__jobs"],
    ] as const) {
      for (const value of values) {
        await stage.ask(ApiKey.IncrementalAlterConfigs, 1, `${name}=${value}`, {
          resources: [{ resourceType: GROUP_RESOURCE, resourceName: "s-settings", configs: [{ name, value }] }],
          validateOnly: true,
        });
      }
    }
  }),
];
