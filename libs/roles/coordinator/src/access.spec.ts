// What each API of the coordinator asks for, and what it answers without the right.
import { KafkaError } from "@moldau/base";
import { story, until } from "@moldau/e2e-support";
import { record } from "@moldau/metadata";
import {
  ApiKey,
  apis,
  type ConsumerGroupDescribeResponse,
  type ConsumerGroupHeartbeatResponse,
  type ListGroupsResponse,
  type OffsetFetchResponse,
} from "@moldau/protocol";
import { apiPermissions, listedPermissions, RecordedAccess } from "@moldau/security";
import { FakeCluster, type FakeCoordinator, ORDERS_ID, partitionRecord } from "./testing/fake-cluster";

const PAYMENTS_ID = "cGF5bWVudHNBQUFBQUFBQQ";
const denials: readonly number[] = [29, 30, 31, 53];

let cluster: FakeCluster;
let at: FakeCoordinator;
const access = new RecordedAccess();

beforeAll(async () => {
  cluster = new FakeCluster(1);
  cluster.write([
    record("FeatureLevelRecord", { name: "group.version", featureLevel: 1 }),
    record("FeatureLevelRecord", { name: "streams.version", featureLevel: 1 }),
    record("TopicRecord", { name: "payments", topicId: PAYMENTS_ID }),
    partitionRecord(PAYMENTS_ID, 0),
  ]);
  // Another node owns these shards.
  cluster.addTransactions();
  at = await cluster.startCoordinator(1, {}, { access });
  cluster.assignAll(1, 1);
  cluster.addShareState(1);
  await at.ready();
});
afterAll(() => cluster.stop());

function ask<S>(key: number, version: number, request: object): Promise<S> {
  const { writeRequest: write, readResponse: read } = apis.get(key)!;
  return at.call({ key, version, write, read }, request) as Promise<S>;
}

/** All error codes in an answer. */
function codesIn(value: unknown): number[] {
  if (Array.isArray(value)) return value.flatMap(codesIn);
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, each]) => (/errorCode$/i.test(key) ? [each as number] : codesIn(each)));
}

const orders = [{ name: "orders", partitions: [{ partitionIndex: 0, committedOffset: 1 }] }];
const joining = {
  protocolType: "test",
  protocols: [{ name: "p" }],
  sessionTimeoutMs: 10_000,
  rebalanceTimeoutMs: 10_000,
};
const beat = { memberId: "a", memberEpoch: 0, rebalanceTimeoutMs: 10_000, topicPartitions: [] };

/** `rights`: all of them are needed; the code is the answer without one. */
type Case = [what: string, key: number, version: number, request: object, rights: Record<string, number>];

const cases: Case[] = [
  ["OffsetCommit", 8, 9, { groupId: "g", topics: orders }, { "READ GROUP g": 30, "READ TOPIC orders": 29 }],
  [
    "OffsetCommit by topic id",
    8,
    10,
    { groupId: "g", topics: [{ ...orders[0], topicId: ORDERS_ID }] },
    { "READ GROUP g": 30, "READ TOPIC orders": 29 },
  ],
  [
    "OffsetFetch",
    9,
    9,
    { groups: [{ groupId: "g", topics: [{ name: "orders", partitionIndexes: [0] }] }] },
    { "DESCRIBE GROUP g": 30, "DESCRIBE TOPIC orders": 29 },
  ],
  [
    "OffsetFetch of one group",
    9,
    1,
    { groupId: "g", topics: [{ name: "orders", partitionIndexes: [0] }] },
    { "DESCRIBE GROUP g": 30, "DESCRIBE TOPIC orders": 29 },
  ],
  ["JoinGroup", 11, 9, { groupId: "h", ...joining }, { "READ GROUP h": 30 }],
  ["Heartbeat", 12, 4, { groupId: "g", memberId: "m" }, { "READ GROUP g": 30 }],
  ["LeaveGroup", 13, 5, { groupId: "g", members: [{ memberId: "m" }] }, { "READ GROUP g": 30 }],
  ["SyncGroup", 14, 5, { groupId: "g", memberId: "m", protocolType: "t", protocolName: "p" }, { "READ GROUP g": 30 }],
  ["DescribeGroups", 15, 6, { groups: ["g"] }, { "DESCRIBE GROUP g": 30 }],
  ["InitProducerId", 22, 4, { transactionalId: "x", transactionTimeoutMs: 60_000 }, { "WRITE TRANSACTIONAL_ID x": 53 }],
  [
    "AddPartitionsToTxn",
    24,
    3,
    { v3AndBelowTransactionalId: "x", v3AndBelowTopics: [{ name: "orders", partitions: [0] }] },
    { "WRITE TRANSACTIONAL_ID x": 53, "WRITE TOPIC orders": 29 },
  ],
  [
    "AddOffsetsToTxn",
    25,
    3,
    { transactionalId: "x", groupId: "g" },
    { "WRITE TRANSACTIONAL_ID x": 53, "READ GROUP g": 30 },
  ],
  ["EndTxn", 26, 3, { transactionalId: "x" }, { "WRITE TRANSACTIONAL_ID x": 53 }],
  [
    "TxnOffsetCommit",
    28,
    3,
    { transactionalId: "x", groupId: "g", topics: orders },
    { "WRITE TRANSACTIONAL_ID x": 53, "READ GROUP g": 30, "READ TOPIC orders": 29 },
  ],
  ["DeleteGroups", 42, 2, { groupsNames: ["none"] }, { "DELETE GROUP none": 30 }],
  ["OffsetDelete", 47, 0, { groupId: "g", topics: orders }, { "DELETE GROUP g": 30, "READ TOPIC orders": 29 }],
  ["DescribeTransactions", 65, 0, { transactionalIds: ["x"] }, { "DESCRIBE TRANSACTIONAL_ID x": 53 }],
  [
    "StreamsGroupHeartbeat",
    88,
    1,
    {
      groupId: "app",
      memberId: "a",
      rebalanceTimeoutMs: 10_000,
      activeTasks: [],
      standbyTasks: [],
      warmupTasks: [],
      topology: { subtopologies: [{ sourceTopics: ["orders"] }] },
    },
    { "READ GROUP app": 30, "DESCRIBE TOPIC orders": 29 },
  ],
  ["StreamsGroupDescribe", 89, 1, { groupIds: ["app"] }, { "DESCRIBE GROUP app": 30, "DESCRIBE TOPIC orders": 29 }],
  [
    "ConsumerGroupHeartbeat",
    68,
    1,
    { groupId: "c", ...beat, subscribedTopicNames: ["orders", "missing"] },
    { "READ GROUP c": 30, "DESCRIBE TOPIC orders": 29, "DESCRIBE TOPIC missing": 29 },
  ],
  ["ConsumerGroupDescribe", 69, 1, { groupIds: ["c"] }, { "DESCRIBE GROUP c": 30, "DESCRIBE TOPIC orders": 29 }],
  [
    "ShareGroupHeartbeat",
    76,
    1,
    { groupId: "s", memberId: "a", subscribedTopicNames: ["orders"] },
    { "READ GROUP s": 30, "DESCRIBE TOPIC orders": 29 },
  ],
  ["ShareGroupDescribe", 77, 1, { groupIds: ["s"] }, { "DESCRIBE GROUP s": 30, "DESCRIBE TOPIC orders": 29 }],
  [
    "DescribeShareGroupOffsets",
    90,
    0,
    { groups: [{ groupId: "s", topics: [{ topicName: "orders", partitions: [0] }] }] },
    { "DESCRIBE GROUP s": 30, "DESCRIBE TOPIC orders": 29 },
  ],
  [
    "AlterShareGroupOffsets",
    91,
    0,
    { groupId: "t", topics: [{ topicName: "orders", partitions: [{ partitionIndex: 0 }] }] },
    { "READ GROUP t": 30, "READ TOPIC orders": 29 },
  ],
  [
    "DeleteShareGroupOffsets",
    92,
    0,
    { groupId: "t", topics: [{ topicName: "orders" }] },
    { "DELETE GROUP t": 30, "READ TOPIC orders": 29 },
  ],
];

const step = story("each API demands its permissions on groups that earlier requests have created");

step.each(cases)("an API demands its permissions", async (_what, key, version, request, rights) => {
  access.asked.clear();
  const names = Object.keys(rights);
  for (const missing of names) {
    access.granted.clear();
    for (const each of names) if (each !== missing) access.granted.add(each);
    expect(codesIn(await ask(key, version, request))).toContain(rights[missing]);
  }
  access.granted.clear();
  for (const each of names) access.granted.add(each);
  expect(codesIn(await ask(key, version, request)).filter((code) => denials.includes(code))).toEqual([]);
  const others: Record<number, string[]> = { [ApiKey.DescribeTransactions]: ["DESCRIBE TOPIC"] };
  expect([...access.asked, ...(others[key] ?? [])].sort()).toEqual([...listedPermissions(key, "coordinator")].sort());
});

step("the table of permissions names no other API", () => {
  const listed = [...apiPermissions].filter(([, { needs }]) => needs.some(({ role }) => role === "coordinator"));
  const tested = new Set([...cases.map(([, key]) => key), ApiKey.ListGroups, ApiKey.ListTransactions]);
  expect(listed.map(([key]) => key).filter((key) => !tested.has(key))).toEqual([]);
});

step("ListGroups shows the groups that may be described, or all to who may describe the cluster", async () => {
  access.asked.clear();
  const list = async (...rights: string[]) => {
    access.granted.clear();
    for (const each of rights) access.granted.add(each);
    const { errorCode, groups } = await ask<ListGroupsResponse>(ApiKey.ListGroups, 5, {});
    return [errorCode, ...groups.map(({ groupId }) => groupId).sort()];
  };
  expect(await list()).toEqual([0]);
  expect(await list("DESCRIBE GROUP c")).toEqual([0, "c"]);
  expect(await list("DESCRIBE CLUSTER")).toEqual([0, "app", "c", "g", "h", "s", "t"]);
  expect([...access.asked].sort()).toEqual([...listedPermissions(ApiKey.ListGroups, "coordinator")].sort());
});

step("OffsetFetch of all topics leaves out those that may not be described", async () => {
  access.granted.clear();
  const fetch = async () => {
    const request = { groups: [{ groupId: "g", topics: null }] };
    const { groups } = await ask<OffsetFetchResponse>(ApiKey.OffsetFetch, 9, request);
    return groups[0]!.topics.map(({ name }) => name);
  };
  access.granted.add("DESCRIBE GROUP").add("READ GROUP").add("READ TOPIC");
  await ask(ApiKey.OffsetCommit, 9, { groupId: "g", topics: orders });
  expect(await fetch()).toEqual([]);
  access.granted.add("DESCRIBE TOPIC orders");
  expect(await fetch()).toEqual(["orders"]);
});

step("nobody adds internal topics to a transaction", async () => {
  access.granted.clear();
  access.granted.add("WRITE TRANSACTIONAL_ID").add("WRITE TOPIC");
  const v3AndBelowTopics = ["__consumer_offsets", "orders"].map((name) => ({ name, partitions: [0] }));
  const answer = await ask(ApiKey.AddPartitionsToTxn, 3, { v3AndBelowTransactionalId: "x", v3AndBelowTopics });
  expect(codesIn(answer)).toEqual([0, KafkaError.TOPIC_AUTHORIZATION_FAILED, KafkaError.OPERATION_NOT_ATTEMPTED]);
});

step("a regular expression matches what the member may describe, also after an ACL has changed", async () => {
  const groupId = "expressions";
  access.granted.clear();
  access.granted.add("READ GROUP").add("DESCRIBE GROUP").add("DESCRIBE TOPIC orders");
  const assigned = new Set<string>();
  let memberEpoch = 0;
  const heartbeat = async () => {
    const joins = memberEpoch === 0 ? { ...beat, subscribedTopicRegex: ".*" } : { topicPartitions: null };
    const answer = await ask<ConsumerGroupHeartbeatResponse>(ApiKey.ConsumerGroupHeartbeat, 1, {
      rebalanceTimeoutMs: -1,
      ...joins,
      groupId,
      memberId: "a",
      memberEpoch,
    });
    expect(answer.errorCode).toBe(0);
    ({ memberEpoch } = answer);
    for (const { topicId } of answer.assignment?.topicPartitions ?? []) assigned.add(topicId);
  };
  await heartbeat();
  await until(async () => {
    await heartbeat();
    return assigned.has(ORDERS_ID);
  });
  expect(assigned).toEqual(new Set([ORDERS_ID]));
  access.granted.add("DESCRIBE TOPIC payments");
  const acl = {
    resourceType: 2,
    resourceName: "payments",
    patternType: 3,
    principal: "User:a",
    host: "*",
    operation: 8,
    permissionType: 3,
  };
  cluster.write([record("AccessControlEntryRecord", { id: PAYMENTS_ID, ...acl })]);
  await until(async () => {
    await heartbeat();
    return assigned.has(PAYMENTS_ID);
  });
  access.granted.delete("DESCRIBE TOPIC payments");
  const { groups } = await ask<ConsumerGroupDescribeResponse>(ApiKey.ConsumerGroupDescribe, 1, { groupIds: [groupId] });
  expect(groups[0]).toMatchObject({ errorCode: KafkaError.TOPIC_AUTHORIZATION_FAILED, members: [] });
});
