import { KafkaError } from "@moldau/base";
import { quietPeriod, until, useStallFreeTime } from "@moldau/e2e-support";
import { record } from "@moldau/metadata";
import { type Reader, Writer } from "@moldau/protocol";
import { buildBatch } from "@moldau/record-batch";
import { FakeCluster, ORDERS_ID } from "./testing/fake-cluster";
import { apis, commit, fetched, joinAlone } from "./testing/group-client";

useStallFreeTime();

const { NONE, NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS } = KafkaError;

interface Api<Q, R> {
  key: number;
  version: number;
  write(writer: Writer, request: Q, version: number): void;
  read(reader: Reader, version: number): R;
}

/** Replaces each ~ of a request with a byte that is not valid UTF-8. It is decoded as a character of three bytes. */
function withoutUtf8<Q, R>(api: Api<Q, R>): Api<Q, R> {
  const write = (writer: Writer, request: Q, version: number): void => {
    const plain = new Writer();
    api.write(plain, request, version);
    writer.raw(plain.toBytes().map((byte) => (byte === "~".charCodeAt(0) ? 0xff : byte)));
  };
  return { ...api, write };
}

describe("the coordinator role", () => {
  let cluster: FakeCluster;
  beforeEach(() => {
    cluster = new FakeCluster(3);
  });
  afterEach(() => cluster.stop());

  it("serves only the shards that the metadata assign to it", async () => {
    const one = await cluster.startCoordinator(1);
    expect(await commit(one, "g", 5)).toBe(NOT_COORDINATOR);
    cluster.assignAll(1, 1);
    await one.ready();
    expect(await commit(one, "g", 5)).toBe(NONE);
    expect(await fetched(one, "g")).toBe(5);
    cluster.assignAll(2, 2);
    expect(await commit(one, "g", 6)).toBe(NOT_COORDINATOR);
  });

  it("does not serve requests with metadata from before its start", async () => {
    const one = await cluster.startCoordinator(1, {}, { caughtUp: false });
    cluster.assignAll(1, 1);
    await expect(commit(one, "g", 5)).rejects.toThrow("NOT_COORDINATOR");
  });

  it("lets requests wait for a short load, in their order", async () => {
    cluster.shardOf("g").claimFaults = [KafkaError.NOT_ENOUGH_REPLICAS];
    const one = await cluster.startCoordinator(1);
    cluster.assignAll(1, 1);
    expect(await Promise.all([commit(one, "g", 5), commit(one, "g", 6)])).toEqual([NONE, NONE]);
    expect(await fetched(one, "g")).toBe(6);
  });

  it("refuses requests that wait for a load when the shard moves on", async () => {
    cluster.shardOf("g").claimFaults = Array.from({ length: 100 }, () => KafkaError.NOT_ENOUGH_REPLICAS);
    const one = await cluster.startCoordinator(1);
    cluster.assignAll(1, 1);
    const waiting = commit(one, "g", 5);
    await new Promise((resolve) => setImmediate(resolve));
    cluster.assignAll(2, 2);
    expect(await waiting).toBe(NOT_COORDINATOR);
  });

  it("refuses requests during a long load, and reports that it is not ready", async () => {
    cluster.shardOf("g").claimFaults = Array.from({ length: 100 }, () => KafkaError.NOT_ENOUGH_REPLICAS);
    const one = await cluster.startCoordinator(1);
    cluster.assignAll(1, 1);
    expect(await commit(one, "g", 5)).toBe(COORDINATOR_LOAD_IN_PROGRESS);
    expect((await one.call(apis.list, {})).errorCode).toBe(COORDINATOR_LOAD_IN_PROGRESS);
    expect(one.role.notReady().join()).toContain("loading");
    cluster.shardOf("g").claimFaults = [];
    await one.ready();
    expect(await commit(one, "g", 5)).toBe(NONE);
  });

  it("keeps groups and offsets when a coordinator fails: the next one claims the shards and replays their logs", async () => {
    const one = await cluster.startCoordinator(1);
    cluster.assignAll(1, 1);
    await one.ready();
    const member = await joinAlone(one, "g");
    for (const groupId of ["a", "b", "c", "d", "e"]) expect(await commit(one, groupId, 7)).toBe(NONE);
    for (let offset = 8; offset < 40; offset++) expect(await commit(one, "a", offset)).toBe(NONE);
    await one.role.stop();

    for (const partition of cluster.partitions) partition.batchesPerRead = 4;
    cluster.assignAll(2, 2);
    const two = await cluster.startCoordinator(2);
    await two.ready();
    expect(await fetched(two, "a")).toBe(39);
    for (const groupId of ["b", "c", "d", "e"]) expect(await fetched(two, groupId)).toBe(7);
    const { memberId, generationId } = member;
    expect((await two.call(apis.heartbeat, { groupId: "g", memberId, generationId })).errorCode).toBe(NONE);
    const again = await two.call(apis.sync, {
      groupId: "g",
      memberId,
      generationId,
      protocolType: "test",
      protocolName: "p",
    });
    expect(Buffer.from(again.assignment).toString()).toBe("all of it");
    const { groups } = await two.call(apis.list, {});
    expect(groups.map(({ groupId }) => groupId).sort()).toEqual(["a", "b", "c", "d", "e", "g"]);
  });

  it("fences an old owner that does not know it lost its shards: its appends are refused and its clients look for the new owner", async () => {
    const zombie = await cluster.startCoordinator(1);
    cluster.assignAll(1, 1);
    await zombie.ready();
    expect(await commit(zombie, "g", 5)).toBe(NONE);
    zombie.ignoreMetadata();
    cluster.assignAll(2, 2);
    const two = await cluster.startCoordinator(2);
    await two.ready();
    expect(await commit(two, "g", 6)).toBe(NONE);
    expect(await commit(zombie, "g", 1)).toBe(NOT_COORDINATOR);
    expect(await fetched(zombie, "g")).toBe(-100 - NOT_COORDINATOR);
    expect(await fetched(two, "g")).toBe(6);
  });

  it("claims its shard again after a delayed older claim of its own", async () => {
    const one = await cluster.startCoordinator(1);
    cluster.assignAll(1, 1);
    await one.ready();
    expect(await commit(one, "g", 5)).toBe(NONE);
    cluster.shardOf("g").claim(1, 1);
    expect(await commit(one, "g", 6)).toBe(NOT_COORDINATOR);
    await until(async () => (await commit(one, "g", 7)) === NONE);
    expect(await fetched(one, "g")).toBe(7);
  });

  it("answers all waiting requests when a shard moves to another owner", async () => {
    const one = await cluster.startCoordinator(1, { "group.initial.rebalance.delay.ms": "60000" });
    cluster.assignAll(1, 1);
    await one.ready();
    const waiting = one.call(
      { ...apis.join, version: 3 },
      {
        groupId: "g",
        sessionTimeoutMs: 10_000,
        rebalanceTimeoutMs: 10_000,
        protocolType: "test",
        protocols: [{ name: "p" }],
      },
    );
    await until("the member waits in its group", async () => (await one.call(apis.list, {})).groups.length === 1);
    cluster.assignAll(2, 2);
    expect((await waiting).errorCode).toBe(NOT_COORDINATOR);
  });

  it("does not answer a caller that gave up", async () => {
    const one = await cluster.startCoordinator(1, { "group.initial.rebalance.delay.ms": "60000" });
    cluster.assignAll(1, 1);
    await one.ready();
    const giveUp = new AbortController();
    const waiting = one.call(
      { ...apis.join, version: 3 },
      {
        groupId: "g",
        sessionTimeoutMs: 10_000,
        rebalanceTimeoutMs: 10_000,
        protocolType: "test",
        protocols: [{ name: "p" }],
      },
      giveUp.signal,
    );
    await until("the member waits in its group", async () => (await one.call(apis.list, {})).groups.length === 1);
    giveUp.abort(new Error("the client is gone"));
    await expect(waiting).rejects.toThrow("the client is gone");
    // Its member is in the group anyway, as after a lost connection.
    const { groups } = await one.call(apis.list, {});
    expect(groups[0]?.groupState).toBe("PreparingRebalance");
  });

  describe("when an append fails", () => {
    it("retries if it certainly was not written", async () => {
      const one = await cluster.startCoordinator(1);
      cluster.assignAll(1, 1);
      await one.ready();
      cluster.shardOf("g").faults = ["unreachable", KafkaError.NOT_LEADER_OR_FOLLOWER, KafkaError.NOT_ENOUGH_REPLICAS];
      expect(await commit(one, "g", 5)).toBe(NONE);
      expect(cluster.shardOf("g").keys()).toHaveLength(1);
      expect(cluster.shardOf("g").appends).toBe(4);
    });

    it("writes it again, without loading the shard, if the leader moves after it was written", async () => {
      const one = await cluster.startCoordinator(1);
      cluster.assignAll(1, 1);
      await one.ready();
      const log = cluster.shardOf("g");
      log.faults = ["leader moves"];
      expect(await commit(one, "g", 5)).toBe(NONE);
      expect([log.keys().length, log.reads]).toEqual([2, 0]);
    });

    it("reads the log again if no leader accepts it in time after such a move", async () => {
      const one = await cluster.startCoordinator(1, { "offsets.commit.timeout.ms": "300" });
      cluster.assignAll(1, 1);
      await one.ready();
      cluster.shardOf("g").faults = ["leader moves", ...Array.from({ length: 20 }, () => "unreachable" as const)];
      expect(await commit(one, "g", 5)).toBe(COORDINATOR_NOT_AVAILABLE);
      await one.ready();
      expect(await fetched(one, "g")).toBe(5);
    });

    it("rolls it back if no leader accepts it in time", async () => {
      const one = await cluster.startCoordinator(1, { "offsets.commit.timeout.ms": "300" });
      cluster.assignAll(1, 1);
      await one.ready();
      expect(await commit(one, "g", 5)).toBe(NONE);
      cluster.shardOf("g").faults = Array.from({ length: 20 }, () => KafkaError.NOT_ENOUGH_REPLICAS);
      expect(await commit(one, "g", 6)).toBe(COORDINATOR_NOT_AVAILABLE);
      cluster.shardOf("g").faults = [];
      expect(await fetched(one, "g")).toBe(5);
      expect(cluster.shardOf("g").ownerEpoch).toBe(1);
    });

    it.each([
      ["was written and the answer is lost", "lost reply", 6],
      ["was lost on its way", "lost request", 5],
      ["may be written by too few replicas", KafkaError.NOT_ENOUGH_REPLICAS_AFTER_APPEND, 5],
    ] as const)("reads the log again if the outcome is unknown: it %s", async (_what, fault, expected) => {
      const one = await cluster.startCoordinator(1);
      cluster.assignAll(1, 1);
      await one.ready();
      expect(await commit(one, "g", 5)).toBe(NONE);
      const { memberId, generationId } = await joinAlone(one, "other");
      const claims = cluster.shardOf("g").batches.length;
      cluster.shardOf("g").faults = [fault];
      expect(await commit(one, "g", 6)).toBe(COORDINATOR_NOT_AVAILABLE);
      await one.ready();
      expect(await fetched(one, "g")).toBe(expected);
      expect(cluster.shardOf("g").batches.length).toBeGreaterThan(claims);
      // Members of a committed generation are not affected.
      expect((await one.call(apis.heartbeat, { groupId: "other", memberId, generationId })).errorCode).toBe(NONE);
    });

    it("never returns uncommitted offsets: a read waits for the append before it", async () => {
      const one = await cluster.startCoordinator(1);
      cluster.assignAll(1, 1);
      await one.ready();
      expect(await commit(one, "g", 5)).toBe(NONE);
      cluster.shardOf("g").faults = ["hang"];
      const hanging = commit(one, "g", 6);
      const reading = fetched(one, "g");
      const first = await Promise.race([reading, quietPeriod(50).then(() => "waits")]);
      expect(first).toBe("waits");
      cluster.assignAll(2, 2);
      expect(await hanging).toBe(NOT_COORDINATOR);
      expect(await reading).toBe(-100 - NOT_COORDINATOR);
    });

    it("tells a client that its commit is too large, and keeps serving", async () => {
      const one = await cluster.startCoordinator(1);
      cluster.assignAll(1, 1);
      await one.ready();
      cluster.shardOf("g").faults = [KafkaError.MESSAGE_TOO_LARGE];
      expect(await commit(one, "g", 5)).toBe(KafkaError.UNKNOWN_SERVER_ERROR);
      expect(await commit(one, "g", 6)).toBe(NONE);
    });

    it("tells a leader that its assignment is too large, and lets the members join again", async () => {
      const one = await cluster.startCoordinator(1);
      cluster.assignAll(1, 1);
      await one.ready();
      const { memberId, generationId } = await joinAlone(one, "g");
      const protocols = [{ name: "p", metadata: Buffer.from("other metadata") }];
      const member = { groupId: "g", memberId };
      const timeouts = { sessionTimeoutMs: 10_000, rebalanceTimeoutMs: 10_000 };
      const joined = await one.call(apis.join, { ...member, ...timeouts, protocolType: "test", protocols });
      expect([joined.errorCode, joined.generationId]).toEqual([NONE, generationId + 1]);
      cluster.shardOf("g").faults = [KafkaError.MESSAGE_TOO_LARGE];
      const sync = { ...member, generationId: joined.generationId, protocolType: "test", protocolName: "p" };
      expect((await one.call(apis.sync, sync)).errorCode).toBe(KafkaError.UNKNOWN_SERVER_ERROR);
      const beat = await one.call(apis.heartbeat, { ...member, generationId: joined.generationId });
      expect(beat.errorCode).toBe(KafkaError.REBALANCE_IN_PROGRESS);
    });

    it("refuses a name that becomes too long for a record, without effect on other requests", async () => {
      const one = await cluster.startCoordinator(1);
      cluster.assignAll(1, 1);
      await one.ready();
      const notUtf8 = withoutUtf8(apis.commit);
      const topics = [{ name: "orders", partitions: [{ partitionIndex: 0, committedOffset: 5 }] }];
      const codesOf = async (groupId: string) =>
        (await one.call(notUtf8, { groupId, topics })).topics[0]!.partitions.map(({ errorCode }) => errorCode);
      const groups = Array.from({ length: 20 }, (_, i) => `g${i}`);
      const all = await Promise.all([commit(one, "g", 5), codesOf("~".repeat(20_000)), ...groups.map(codesOf)]);
      expect(all).toEqual([NONE, [KafkaError.UNKNOWN_SERVER_ERROR], ...groups.map(() => [NONE])]);
      expect(await codesOf("~".repeat(10_000))).toEqual([NONE]);
      const long = "~".repeat(20_000);
      const member = {
        sessionTimeoutMs: 10_000,
        rebalanceTimeoutMs: 60_000,
        protocolType: "t",
        protocols: [{ name: "p" }],
      };
      const join = withoutUtf8(apis.join);
      for (const name of [{ groupId: long }, { protocolType: long }, { groupInstanceId: long }, { memberId: long }]) {
        const reply = await one.call(join, { groupId: "joined", ...member, ...name });
        expect(reply.errorCode).toBe(KafkaError.INVALID_REQUEST);
      }
    });
  });

  it("accepts the longest retention time that a client can request", async () => {
    const one = await cluster.startCoordinator(1);
    cluster.assignAll(1, 1);
    await one.ready();
    const topics = [{ name: "orders", partitions: [{ partitionIndex: 0, committedOffset: 5 }] }];
    const request = { groupId: "g", retentionTimeMs: Number.MAX_SAFE_INTEGER, topics };
    const reply = await one.call({ ...apis.commit, version: 4 }, request);
    expect(reply.topics[0]!.partitions[0]!.errorCode).toBe(NONE);
  });

  it("keeps the position of a redrive beyond the retention of offsets", async () => {
    const config = { "offsets.retention.minutes": "1", "offsets.retention.check.interval.ms": "20" };
    const one = await cluster.startCoordinator(1, config);
    cluster.assignAll(1, 1);
    await one.ready();
    const topics = [{ name: "orders", partitions: [{ partitionIndex: 0, committedOffset: 5, commitTimestamp: 1 }] }];
    for (const groupId of ["moldau-redrive:orders", "g"])
      await one.call({ ...apis.commit, version: 1 }, { groupId, topics });
    await until(async () => (await fetched(one, "g")) === -1);
    expect(await fetched(one, "moldau-redrive:orders")).toBe(5);
  });

  it("appends waiting records as one batch", async () => {
    const one = await cluster.startCoordinator(1);
    cluster.assignAll(1, 1);
    await one.ready();
    const before = cluster.shardOf("g").appends;
    const results = await Promise.all(Array.from({ length: 100 }, (_, i) => commit(one, "g", i)));
    expect(new Set(results)).toEqual(new Set([NONE]));
    expect(cluster.shardOf("g").appends - before).toBeLessThanOrEqual(3);
    expect(await fetched(one, "g")).toBe(99);
  });

  it("reads a compressed log", async () => {
    const one = await cluster.startCoordinator(1, { "offsets.topic.compression.codec": "1" });
    cluster.assignAll(1, 1);
    await one.ready();
    expect(await commit(one, "g", 5)).toBe(NONE);
    cluster.assignAll(2, 2);
    const two = await cluster.startCoordinator(2);
    await two.ready();
    expect(await fetched(two, "g")).toBe(5);
  });

  it("refuses commits for partitions that do not exist, and accepts the others", async () => {
    const one = await cluster.startCoordinator(1);
    cluster.assignAll(1, 1);
    await one.ready();
    const reply = await one.call(apis.commit, {
      groupId: "g",
      topics: [
        { name: "orders", partitions: [{ partitionIndex: 9 }, { partitionIndex: 1, committedOffset: 3 }] },
        { name: "unknown", partitions: [{ partitionIndex: 0 }] },
      ],
    });
    const codes = reply.topics.map(({ partitions }) => partitions.map(({ errorCode }) => errorCode));
    expect(codes).toEqual([[KafkaError.UNKNOWN_TOPIC_OR_PARTITION, NONE], [KafkaError.UNKNOWN_TOPIC_OR_PARTITION]]);
  });

  it("deletes the offsets of a deleted topic", async () => {
    const one = await cluster.startCoordinator(1);
    cluster.assignAll(1, 1);
    await one.ready();
    expect(await commit(one, "g", 5)).toBe(NONE);
    cluster.write([record("RemoveTopicRecord", { topicId: ORDERS_ID })]);
    await until(async () => (await fetched(one, "g")) === -1);
  });

  it("does not serve a shard whose log it cannot read, and keeps trying", async () => {
    const log = cluster.shardOf("g");
    const malformed = { key: Uint8Array.from([0, 1, 0, 9, 9]), value: Uint8Array.from([0, 3]) };
    log.append(buildBatch({ records: [malformed] }));
    const one = await cluster.startCoordinator(1);
    cluster.assignAll(1, 1);
    await until(() => log.reads > 0);
    expect(await commit(one, "g", 5)).not.toBe(NONE);
    // The log is repaired.
    log.batches.shift();
    log.logStartOffset = 1;
    await one.ready();
    expect(await commit(one, "g", 5)).toBe(NONE);
  });

  it("exports the number of groups as metrics", async () => {
    const one = await cluster.startCoordinator(1);
    cluster.assignAll(1, 1);
    await one.ready();
    await commit(one, "g", 5);
    await joinAlone(one, "h");
    const text = await cluster.telemetry.metrics.render();
    expect(text).toMatch(/^kafka_coordinator_group_groupmetadatamanager_numgroups 2$/m);
    expect(text).toMatch(/^kafka_coordinator_group_groupmetadatamanager_numgroupsstable 1$/m);
    expect(text).toMatch(/^kafka_coordinator_group_groupmetadatamanager_numoffsets 1$/m);
    expect(text).toMatch(/^kafka_server_group_coordinator_metrics_group_completed_rebalance_count 1$/m);
  });
});
