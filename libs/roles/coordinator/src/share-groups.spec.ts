// Share groups on one coordinator, with their state on another.
import { KafkaError } from "@moldau/base";
import { eventually, until, useStallFreeTime } from "@moldau/e2e-support";
import { record, storedDocuments } from "@moldau/metadata";
import {
  type AlterShareGroupOffsetsResponse,
  ApiKey,
  apis,
  type DeleteGroupsResponse,
  type DeleteShareGroupOffsetsResponse,
  type DescribeShareGroupOffsetsResponse,
  type ReadShareGroupStateResponse,
  type ShareGroupDescribeResponse,
  type ShareGroupHeartbeatResponse,
  type WriteShareGroupStateResponse,
} from "@moldau/protocol";
import { recordsOf } from "@moldau/record-batch";
import { FakeCluster, type FakeCoordinator, ORDERS_ID, partitionRecord } from "./testing/fake-cluster";

useStallFreeTime();

const groupId = "jobs";
let cluster: FakeCluster;
let groups: FakeCoordinator;
let states: FakeCoordinator;

async function start(options: Record<string, string> = {}): Promise<void> {
  cluster = new FakeCluster(1);
  const settings = { "share.coordinator.write.timeout.ms": "200", ...options };
  groups = await cluster.startCoordinator(1, settings);
  states = await cluster.startCoordinator(2, settings);
  cluster.assignAll(1, 1);
  cluster.addShareState(2);
  await Promise.all([groups.ready(), states.ready()]);
}
afterEach(() => cluster.stop());

function ask<S>(at: FakeCoordinator, key: number, request: object): Promise<S> {
  const { writeRequest: write, readResponse: read, versions } = apis.get(key)!;
  return at.call({ key, version: versions.max, write, read }, request) as Promise<S>;
}

const beat = (memberId: string, memberEpoch: number) =>
  ask<ShareGroupHeartbeatResponse>(groups, ApiKey.ShareGroupHeartbeat, {
    groupId,
    memberId,
    memberEpoch,
    subscribedTopicNames: memberEpoch === 0 ? ["orders"] : null,
  });
const partitionsOf = ({ assignment }: ShareGroupHeartbeatResponse) =>
  assignment?.topicPartitions.flatMap(({ partitions }) => partitions);
const ofOrders = (partition: object) => ({ groupId, topics: [{ topicId: ORDERS_ID, partitions: [partition] }] });

async function read(leaderEpoch = 0, at = states) {
  const { results } = await ask<ReadShareGroupStateResponse>(at, ApiKey.ReadShareGroupState, ofOrders({ leaderEpoch }));
  return results[0]!.partitions[0]!;
}

async function write(change: object): Promise<number> {
  const { results } = await ask<WriteShareGroupStateResponse>(states, ApiKey.WriteShareGroupState, ofOrders(change));
  return results[0]!.partitions[0]!.errorCode;
}

async function startOffsets(): Promise<number[]> {
  const request = { groups: [{ groupId, topics: null }] };
  const response = await ask<DescribeShareGroupOffsetsResponse>(groups, ApiKey.DescribeShareGroupOffsets, request);
  return response.groups[0]!.topics.flatMap(({ partitions }) => partitions.map(({ startOffset }) => startOffset));
}

const reset = (startOffset: number) =>
  ask<AlterShareGroupOffsetsResponse>(groups, ApiKey.AlterShareGroupOffsets, {
    groupId,
    topics: [{ topicName: "orders", partitions: [{ partitionIndex: 0, startOffset }] }],
  });

async function deleteGroup(): Promise<number> {
  const { results } = await ask<DeleteGroupsResponse>(groups, ApiKey.DeleteGroups, { groupsNames: [groupId] });
  return results[0]!.errorCode;
}

it("the first heartbeat returns partitions whose state exists, and added partitions start at 0", async () => {
  await start();
  const joined = await beat("a", 0);
  expect(partitionsOf(joined)).toEqual([0, 1]);
  expect(await read()).toMatchObject({ errorCode: 0, startOffset: -1, stateBatches: [] });
  expect((await beat("a", joined.memberEpoch)).assignment).toBeNull();
  cluster.write([partitionRecord(ORDERS_ID, 2)]);
  expect(partitionsOf(await beat("a", joined.memberEpoch))).toEqual([0, 1, 2]);
  expect(await startOffsets()).toEqual([-1, -1, 0]);
  // The response with the new epoch was lost.
  expect(partitionsOf(await beat("a", joined.memberEpoch))).toEqual([0, 1, 2]);
  expect((await beat("a", 99)).errorCode).toBe(KafkaError.FENCED_MEMBER_EPOCH);
});

it("a partition is not assigned while its state cannot be written", async () => {
  await start();
  cluster.addShareState(-1, 2);
  const joined = await beat("a", 0);
  expect([joined.errorCode, partitionsOf(joined)]).toEqual([0, []]);
  cluster.addShareState(2, 3);
  await states.ready();
  expect(partitionsOf(await beat("a", joined.memberEpoch))).toEqual([0, 1]);
});

it("a new owner has the members, and removes those whose session expires", async () => {
  await start();
  cluster.write([
    record("ConfigRecord", { resourceType: 32, resourceName: groupId, name: "share.session.timeout.ms", value: "500" }),
  ]);
  await beat("a", 0);
  const describe = async (at: FakeCoordinator) =>
    (await ask<ShareGroupDescribeResponse>(at, ApiKey.ShareGroupDescribe, { groupIds: [groupId] })).groups[0]!;
  const before = await describe(groups);
  cluster.assignAll(2, 2);
  expect(await describe(states)).toEqual(before);
  expect(before.members).toHaveLength(1);
  await until(async () => (await describe(states)).groupState === "Empty");
});

it("a reset needs an empty group, fences the leader's copy, and survives the next join", async () => {
  await start();
  await beat("a", 0);
  const { stateEpoch } = await read();
  expect((await reset(7)).errorCode).toBe(KafkaError.NON_EMPTY_GROUP);
  await beat("a", -1);
  expect((await reset(7)).responses[0]!.partitions[0]!.errorCode).toBe(0);
  expect(await write({ stateEpoch, startOffset: 50 })).toBe(KafkaError.FENCED_STATE_EPOCH);
  await beat("a", 0);
  expect(await startOffsets()).toEqual([7, -1]);
});

it("a deleted group loses its state, and its leaders cannot write to a new group of that id", async () => {
  await start();
  await beat("a", 0);
  const { stateEpoch } = await read();
  expect(await write({ stateEpoch, startOffset: 50 })).toBe(0);
  expect(await deleteGroup()).toBe(KafkaError.NON_EMPTY_GROUP);
  await beat("a", -1);
  cluster.addShareState(-1, 2);
  expect(await deleteGroup()).toBe(KafkaError.COORDINATOR_NOT_AVAILABLE);
  cluster.addShareState(2, 3);
  await states.ready();
  expect(await deleteGroup()).toBe(0);
  expect((await read()).errorCode).toBe(KafkaError.INVALID_REQUEST);
  await beat("a", 0);
  expect(await write({ stateEpoch, startOffset: 60 })).toBe(KafkaError.FENCED_STATE_EPOCH);
  expect(await startOffsets()).toEqual([-1, -1]);
});

it("deletes the offsets of a topic once", async () => {
  await start();
  await reset(7);
  const remove = async () => {
    const request = { groupId, topics: [{ topicName: "orders" }] };
    return (await ask<DeleteShareGroupOffsetsResponse>(groups, ApiKey.DeleteShareGroupOffsets, request)).responses[0]!;
  };
  expect((await remove()).errorCode).toBe(0);
  expect(await startOffsets()).toEqual([]);
  expect((await remove()).errorCode).toBe(KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
});

it("reports the leader's figures as lag, on request, and as metrics", async () => {
  await start({ "moldau.group.lag.interval.ms": "10" });
  await reset(7);
  Object.assign(cluster.queue, { waiting: 5, running: 2, delayed: 1 });
  const describe = async (includeQueueFigures: boolean) => {
    const request = { groups: [{ groupId, topics: null }], includeQueueFigures };
    const response = await ask<DescribeShareGroupOffsetsResponse>(groups, ApiKey.DescribeShareGroupOffsets, request);
    return response.groups[0]!.topics[0]!.partitions[0];
  };
  expect(await describe(false)).toMatchObject({ lag: 8, waiting: -1 });
  expect(await describe(true)).toMatchObject({ lag: 8, waiting: 5, running: 2, delayed: 1 });
  const lag = 'moldau_share_group_lag{group="jobs",topic="orders",partition="0"} 8';
  await until(async () => (await cluster.telemetry.metrics.render()).includes(lag));
});

it("bounds the series of idle share groups, and keeps those of a small tenant and of a group with members", async () => {
  await start({ "moldau.group.lag.interval.ms": "10", "moldau.group.lag.idle.series.max": "4" });
  cluster.write(
    ["shop", "bank"].map((name) =>
      storedDocuments.tenants.tenant.record({ name, prefix: `${name}.`, limits: {} }, name),
    ),
  );
  const topics = [{ topicName: "orders", partitions: [{ partitionIndex: 0, startOffset: 7 }] }];
  for (const idle of [...Array.from({ length: 10 }, (_, i) => `shop.${i}`), "bank.a"])
    await ask(groups, ApiKey.AlterShareGroupOffsets, { groupId: idle, topics });
  await beat("a", 0);
  const owners = () =>
    [...cluster.telemetry.metrics.read("moldau_share_group_lag")].map(([[id]]) => id!.split(".")[0]).sort();
  await eventually(() => expect(owners()).toEqual(["bank", "jobs", "jobs", "shop", "shop", "shop"]));
});

it("the pruned log has the whole state, and the state of a deleted topic is dropped", async () => {
  await start({ "share.coordinator.state.topic.prune.interval.ms": "20" });
  await reset(0);
  const { stateEpoch } = await read(3);
  for (let offset = 1; offset < 20; offset += 2) {
    const stateBatches = [{ firstOffset: offset, lastOffset: offset, deliveryCount: 1, notBeforeMs: 1000 + offset }];
    expect(await write({ stateEpoch, leaderEpoch: 3, startOffset: 1, stateBatches })).toBe(0);
  }
  const before = await read(3);
  const { shareState: log } = cluster;
  await until(() => log.logStartOffset >= log.endOffset - 2);
  cluster.addShareState(1, 2);
  expect(await read(3, groups)).toEqual(before);
  expect(before.stateBatches.at(-1)).toMatchObject({ firstOffset: 19, notBeforeMs: 1019 });
  expect((await read(2, groups)).errorCode).toBe(KafkaError.FENCED_LEADER_EPOCH);

  cluster.write([record("RemoveTopicRecord", { topicId: ORDERS_ID })]);
  await until(() => lastValue(log.batches.at(-1)!) === null);
  expect(await startOffsets()).toEqual([]);
});

function lastValue(batch: Uint8Array): Uint8Array | null | undefined {
  return [...recordsOf(batch, 0)].at(-1)?.value;
}
