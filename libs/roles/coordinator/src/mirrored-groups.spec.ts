// A group that belongs to a mirror's source cannot run here, and only current copies change its offsets.
import { KafkaError } from "@moldau/base";
import type { MirroredGroupState, MirrorPhase } from "@moldau/extensions";
import { until } from "@moldau/e2e-support";
import { groupCopyClientId, type Mirror, mirroredGroupRecord, mirrorRecord, record } from "@moldau/metadata";
import { ApiKey, apis } from "@moldau/protocol";
import { NODE_PRINCIPAL } from "@moldau/security";
import { FakeCluster, type FakeCoordinator } from "./testing/fake-cluster";
import { commit, fetched, joinAlone } from "./testing/group-client";

const { NONE, COORDINATOR_LOAD_IN_PROGRESS, FENCED_STATE_EPOCH, UNKNOWN_MEMBER_ID } = KafkaError;
const groupId = "billing";
let cluster: FakeCluster;
let at: FakeCoordinator;
let version: number;

async function start(options: Record<string, string> = {}): Promise<void> {
  cluster = new FakeCluster(1);
  version = 0;
  cluster.write(
    ["group.version", "streams.version"].map((name) => record("FeatureLevelRecord", { name, featureLevel: 1 })),
  );
  at = await cluster.startCoordinator(1, options);
  cluster.assignAll(1, 1);
  cluster.addShareState(1);
  await at.ready();
  setPhase("mirroring");
}
afterEach(() => cluster.stop());

function setPhase(phase: MirrorPhase, endedMs?: number): void {
  cluster.write([mirrorRecord("old", { name: "old", phase, endedMs } as Mirror)]);
}

/** Returns the sender of copies that are made for this state. */
function setState(state: MirroredGroupState) {
  const entry = { mirror: "old", state, isShareGroup: false, version: ++version };
  cluster.write([mirroredGroupRecord({ name: "old", groupId }, entry)]);
  return { clientId: groupCopyClientId(entry), principal: NODE_PRINCIPAL };
}

/** The error of the response, or else that of its first partition. */
async function errorOf(key: number, request: object, sender = {}): Promise<number> {
  const { writeRequest: write, readResponse: read, versions } = apis.get(key)!;
  const api = { key, version: key === ApiKey.OffsetCommit ? 9 : versions.max, write, read };
  const response = (await at.call(api, { groupId, ...request }, undefined, sender)) as {
    errorCode?: number;
    topics?: { partitions: { errorCode: number }[] }[];
  };
  return response.errorCode || (response.topics?.[0]?.partitions[0]?.errorCode ?? NONE);
}

const offsetOf = (committedOffset: number) => ({
  topics: [{ name: "orders", partitions: [{ partitionIndex: 0, committedOffset }] }],
});
const copy = (offset: number, sender: object) => errorOf(ApiKey.OffsetCommit, offsetOf(offset), sender);
const heartbeats = [ApiKey.ConsumerGroupHeartbeat, ApiKey.ShareGroupHeartbeat, ApiKey.StreamsGroupHeartbeat];

it.each(["following", "moving"] as const)("makes clients of a group that is %s retry", async (state) => {
  await start();
  setState(state);
  const join = { protocolType: "consumer", protocols: [{ name: "range" }], sessionTimeoutMs: 10_000 };
  expect(await errorOf(ApiKey.JoinGroup, join)).toBe(UNKNOWN_MEMBER_ID);
  for (const key of heartbeats) {
    expect(await errorOf(key, { memberId: "a", memberEpoch: 0 })).toBe(COORDINATOR_LOAD_IN_PROGRESS);
    expect(await errorOf(key, { memberId: "a", memberEpoch: 1 })).toBe(UNKNOWN_MEMBER_ID);
  }
  expect(await commit(at, groupId, 5)).toBe(COORDINATOR_LOAD_IN_PROGRESS);
  expect(await errorOf(ApiKey.AlterShareGroupOffsets, {})).toBe(COORDINATOR_LOAD_IN_PROGRESS);
  expect(await fetched(at, groupId)).toBe(-1);
  expect(await commit(at, "another", 5)).toBe(NONE);
});

it.each([
  ["it has moved", () => setState("moved")],
  ["it is a local group", () => setState("local")],
  ["the mirror is promoted", () => setPhase("promoted")],
  ["the mirror has failed over", () => setPhase("failed-over")],
])("lets a group run, and rejects a delayed copy, when %s", async (_, release) => {
  await start();
  const sender = setState("following");
  release();
  expect(await commit(at, groupId, 9)).toBe(NONE);
  expect(await copy(5, sender)).toBe(FENCED_STATE_EPOCH);
  expect(await errorOf(ApiKey.OffsetDelete, offsetOf(0), sender)).toBe(FENCED_STATE_EPOCH);
  expect(await fetched(at, groupId)).toBe(9);
  expect((await joinAlone(at, groupId)).assignment).toBe("all of it");
});

it("applies the hold that a gateway reports only if the gateway has newer metadata", async () => {
  await start();
  const { offset } = cluster.image;
  const newer = { groupHeldAtOffset: offset + 1 };
  const join = { protocolType: "consumer", protocols: [{ name: "range" }], sessionTimeoutMs: 10_000 };
  expect(await errorOf(ApiKey.JoinGroup, join, newer)).toBe(UNKNOWN_MEMBER_ID);
  for (const key of heartbeats) {
    expect(await errorOf(key, { memberId: "a", memberEpoch: 0 }, newer)).toBe(COORDINATOR_LOAD_IN_PROGRESS);
  }
  expect(await errorOf(ApiKey.OffsetCommit, offsetOf(5), newer)).toBe(COORDINATOR_LOAD_IN_PROGRESS);
  expect(await errorOf(ApiKey.OffsetCommit, offsetOf(5), { groupHeldAtOffset: offset - 1 })).toBe(NONE);
});

it("accepts a copy only from a node, and only for the group's current state", async () => {
  await start();
  const periodic = setState("following");
  expect(await copy(5, periodic)).toBe(NONE);
  expect(await copy(6, { clientId: periodic.clientId })).toBe(COORDINATOR_LOAD_IN_PROGRESS);
  const final = setState("moving");
  expect(await copy(8, final)).toBe(NONE);
  expect(await copy(7, periodic)).toBe(FENCED_STATE_EPOCH);
  setState("following");
  expect(await copy(7, periodic)).toBe(FENCED_STATE_EPOCH);
  expect(await copy(7, final)).toBe(FENCED_STATE_EPOCH);
  expect(await fetched(at, groupId)).toBe(8);
});

it("fences the members of a group that the source has taken back, and lets them leave", async () => {
  await start();
  setState("moved");
  const { memberId, generationId } = await joinAlone(at, groupId);
  const sender = setState("following");
  expect(await errorOf(ApiKey.Heartbeat, { memberId, generationId })).toBe(UNKNOWN_MEMBER_ID);
  expect(await errorOf(ApiKey.SyncGroup, { memberId, generationId, protocolType: "test", protocolName: "p" })).toBe(
    UNKNOWN_MEMBER_ID,
  );
  const ownCommit = { memberId, generationIdOrMemberEpoch: generationId, ...offsetOf(3) };
  expect(await errorOf(ApiKey.OffsetCommit, ownCommit)).toBe(UNKNOWN_MEMBER_ID);
  expect(await errorOf(ApiKey.LeaveGroup, { members: [{ memberId }] })).toBe(NONE);
  expect(await copy(5, sender)).toBe(NONE);
});

it("keeps copied offsets until the retention has passed after the mirror's end", async () => {
  await start({ "offsets.retention.minutes": "10080", "offsets.retention.check.interval.ms": "20" });
  // Version 1 of OffsetCommit has the time of the commit.
  const { writeRequest: write, readResponse: read } = apis.get(ApiKey.OffsetCommit)!;
  const commitLongAgo = async (id: string) => {
    const topics = [{ name: "orders", partitions: [{ partitionIndex: 0, committedOffset: 5, commitTimestamp: 1 }] }];
    await at.call({ key: ApiKey.OffsetCommit, version: 1, write, read }, { groupId: id, topics }, undefined, sender);
  };
  const awaitExpiry = async () => {
    sender = {};
    await commitLongAgo("another");
    await until(async () => (await fetched(at, "another")) === -1);
  };
  let sender: object = setState("following");
  await commitLongAgo(groupId);
  await awaitExpiry();
  expect(await fetched(at, groupId)).toBe(5);
  setPhase("failed-over", Date.now());
  await awaitExpiry();
  expect(await fetched(at, groupId)).toBe(5);
  setPhase("failed-over", 1);
  await until(async () => (await fetched(at, groupId)) === -1);
});
