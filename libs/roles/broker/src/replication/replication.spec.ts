import { renameSync, writeFileSync } from "node:fs";
import { KafkaError } from "@moldau/base";
import { eventually, quietPeriod, simulateDelay, useStallFreeTime } from "@moldau/e2e-support";
import { record } from "@moldau/metadata";
import { appendOf, noContext, TestCluster } from "../testing/test-cluster";
import { batch, requestsTo } from "../testing/text-records";

useStallFreeTime();

let cluster: TestCluster;
beforeEach(() => {
  cluster = new TestCluster();
});
afterEach(() => cluster.stop());
const { append, read } = requestsTo(() => cluster);

describe("three brokers", () => {
  beforeEach(async () => {
    await Promise.all([1, 2, 3].map((nodeId) => cluster.startBroker(nodeId)));
  });

  it("acknowledges acks=all when every in-sync replica has the record, and loses nothing when the leader stops", async () => {
    const topic = cluster.createTopic("orders", 1, [1, 2, 3], { "min.insync.replicas": "2" });
    for (const value of ["a", "b", "c"]) expect(await append(1, topic, batch([value]))).toEqual(expect.any(Number));
    expect(await append(2, topic, batch(["x"]))).toMatch(/^NOT_LEADER_OR_FOLLOWER/);
    cluster.nodes.get(1)!.reachable = false;
    cluster.elect(topic, 0, 2, [2, 3]);
    expect(await append(2, topic, batch(["d"]))).toBe(3);
    expect(await read(2, topic)).toEqual(["a", "b", "c", "d"]);
    expect(await read(2, topic, { currentLeaderEpoch: 0 })).toBe("FENCED_LEADER_EPOCH");
    cluster.nodes.get(1)!.reachable = true;
    // The old leader follows, catches up and joins the ISR again.
    await eventually(() => expect([...cluster.image.partition(topic, 0)!.isr].sort()).toEqual([1, 2, 3]));
    cluster.elect(topic, 0, 1);
    await eventually(async () => expect(await read(1, topic)).toEqual(["a", "b", "c", "d"]));
  });

  it("keep a replica that is removed and assigned again before its log is opened or deleted", async () => {
    const topic = cluster.createTopic("orders", 1, [1, 2]);
    expect(await append(1, topic, batch(["a", "b"]))).toBe(0);
    const place = (...replicas: number[]) => {
      const isr = cluster.image.partition(topic, 0)!.isr.filter((each) => replicas.includes(each));
      cluster.apply([record("PartitionChangeRecord", { topicId: topic, partitionId: 0, leader: 1, replicas, isr })]);
    };
    const turns = [0, 1, 0, 2, 5, 0, 1, 3, 8, 0, 2, 20];
    for (const pauseMs of turns) {
      place(1);
      if (pauseMs > 1) await simulateDelay(pauseMs);
      place(1, 2, 3);
      if (pauseMs % 2 === 1) await simulateDelay(pauseMs);
      place(1, 3);
      place(1, 2, 3);
      await eventually(() => expect([...cluster.image.partition(topic, 0)!.isr].sort()).toEqual([1, 2, 3]));
    }
    cluster.elect(topic, 0, 2, [2]);
    await eventually(async () => expect(await read(2, topic)).toEqual(["a", "b"]));
  });

  it("do not count a follower as in sync if its directory failed", async () => {
    await cluster.stopBroker(3);
    const directories = [cluster.directory("3a"), cluster.directory("3b")];
    await cluster.startBroker(3, directories);
    const topic = cluster.createTopic("orders", 2, [1, 3]);
    const there = () => cluster.nodes.get(3)!.service;
    await eventually(async () => {
      const { dirs } = await there().describeLogDirs({ topicIds: [] }, noContext);
      expect(dirs.map(({ replicas }) => replicas.length)).toEqual([1, 1]);
    });
    const { dirs } = await there().describeLogDirs({ topicIds: [] }, noContext);
    const lost = dirs.find(({ path }) => path === directories[1])!.replicas[0]!.partition;
    cluster.elect(topic, lost, 1);
    expect(await append(1, topic, batch(["a"]), { partition: lost })).toBe(0);
    renameSync(directories[1]!, cluster.directory("gone"));
    writeFileSync(directories[1]!, "no directory");
    await append(1, topic, batch(["b"]), { partition: lost, acks: 1 });
    // Open files still work when their directory is gone: the next checkpoint notices it.
    await eventually(() => expect(cluster.offlineLogDirs.get(3)).toHaveLength(1));
    // As the controller does. The change must not restart the failed replica.
    cluster.elect(topic, lost, 1, [1]);
    expect(await append(1, topic, batch(["c"]), { partition: lost })).toBe(2);
    await quietPeriod(1_000);
    expect(cluster.image.partition(topic, lost)!.isr).toEqual([1]);
  });

  it("truncates records that only the old leader had", async () => {
    const topic = cluster.createTopic("orders", 1, [1, 2], {});
    expect(await append(1, topic, batch(["a"]))).toBe(0);
    // The follower is disconnected; the leader still writes for producers with acks=1.
    cluster.nodes.get(1)!.reachable = false;
    const service = cluster.nodes.get(1)!.service;
    const lost = await service.append(appendOf(topic, batch(["lost", "lost too"]), { acks: 1 }), noContext);
    expect(lost.partitions[0]).toMatchObject({ errorCode: 0, baseOffset: 1 });
    cluster.elect(topic, 0, 2, [2]);
    expect(await append(2, topic, batch(["kept"]))).toBe(1);
    cluster.nodes.get(1)!.reachable = true;
    await eventually(() => expect([...cluster.image.partition(topic, 0)!.isr].sort()).toEqual([1, 2]));
    cluster.elect(topic, 0, 1);
    await eventually(async () => expect(await read(1, topic)).toEqual(["a", "kept"]));
  });

  it("removes an epoch in which it led and wrote nothing", async () => {
    const topic = cluster.createTopic("orders", 1, [1, 2]);
    expect(await append(1, topic, batch(["a"]))).toBe(0);
    cluster.elect(topic, 0, 2);
    cluster.elect(topic, 0, 1);
    cluster.elect(topic, 0, 2);
    expect(await append(2, topic, batch(["b"]))).toBe(1);
    cluster.elect(topic, 0, 1);
    expect(await append(1, topic, batch(["c"]))).toBe(2);
  });

  it("answers DeleteRecords when every replica has deleted the records", async () => {
    const topic = cluster.createTopic("orders", 1, [1, 2, 3]);
    for (const value of ["a", "b", "c"]) await append(1, topic, batch([value]));
    const partitions = [{ topicId: topic, partition: 0, offset: 2 }];
    const reply = await cluster.broker(1).deleteRecords({ timeoutMs: 30_000, partitions }, noContext);
    expect(reply.partitions[0]).toMatchObject({ errorCode: 0, lowWatermark: 2 });
    cluster.elect(topic, 0, 3);
    await eventually(async () => expect(await read(3, topic, { fetchOffset: 1 })).toBe("OFFSET_OUT_OF_RANGE"));
    expect(await read(3, topic, { fetchOffset: 2 })).toEqual(["c"]);
  });

  it.each([
    ["an earlier", ["d"]],
    ["the last", []],
  ])("copy all records to a new follower if the log start offset is within %s batch", async (_, later) => {
    const topic = cluster.createTopic("orders", 1, [1]);
    await append(1, topic, batch(["a", "b", "c"]));
    for (const value of later) await append(1, topic, batch([value]));
    const partitions = [{ topicId: topic, partition: 0, offset: 1 }];
    await cluster.broker(1).deleteRecords({ timeoutMs: 30_000, partitions }, noContext);
    cluster.apply([record("PartitionChangeRecord", { topicId: topic, partitionId: 0, replicas: [1, 2] })]);
    await eventually(() => expect(cluster.image.partition(topic, 0)!.isr).toHaveLength(2));
    cluster.elect(topic, 0, 2);
    await eventually(async () => expect(await read(2, topic, { fetchOffset: 1 })).toEqual(["a", "b", "c", ...later]));
    expect(await read(2, topic)).toBe("OFFSET_OUT_OF_RANGE");
  });

  it("does not acknowledge below min.insync.replicas, and times out if a replica is missing", async () => {
    const topic = cluster.createTopic("orders", 1, [1, 2], { "min.insync.replicas": "2" });
    expect(await append(1, topic, batch(["a"]))).toBe(0);
    const { service } = cluster.nodes.get(1)!;
    cluster.nodes.get(1)!.reachable = false;
    const slow = await service.append(appendOf(topic, batch(["b"]), { timeoutMs: 50 }), noContext);
    expect(slow.partitions[0]!.errorCode).toBe(KafkaError.REQUEST_TIMED_OUT);
    const waiting = service.append(appendOf(topic, batch(["c"])), noContext);
    cluster.apply([record("PartitionChangeRecord", { topicId: topic, partitionId: 0, isr: [1] })]);
    expect((await waiting).partitions[0]!.errorCode).toBe(KafkaError.NOT_ENOUGH_REPLICAS_AFTER_APPEND);
    const refused = await service.append(appendOf(topic, batch(["d"])), noContext);
    expect(refused.partitions[0]!.errorCode).toBe(KafkaError.NOT_ENOUGH_REPLICAS);
    cluster.nodes.get(1)!.reachable = true;
    await eventually(() => expect(cluster.image.partition(topic, 0)!.isr).toHaveLength(2));
    expect(await append(1, topic, batch(["e"]))).toBe(3);
    expect(await read(1, topic)).toEqual(["a", "b", "c", "e"]);
  });

  it("recognizes duplicates after a change of leaders", async () => {
    const topic = cluster.createTopic("orders", 1, [1, 2, 3]);
    const first = () => batch(["a", "b"], { producerId: 7, producerEpoch: 0, baseSequence: 0 });
    expect(await append(1, topic, first())).toBe(0);
    cluster.elect(topic, 0, 3);
    expect(await append(3, topic, first())).toBe(0);
    expect(await append(3, topic, batch(["c"], { producerId: 7, producerEpoch: 0, baseSequence: 2 }))).toBe(2);
    expect(await read(3, topic)).toEqual(["a", "b", "c"]);
  });
});
