import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join as path } from "node:path";
import { until, VirtualClock } from "@moldau/e2e-support";
import { ApiKey } from "@moldau/protocol";
import { noContext } from "@moldau/rpc";
import { advanceUntil, ask, beat, Follower, join, RoleCluster } from "./testing/role-cluster";

it("counts an election as unclean only if its leader may lack records", async () => {
  const directory = await mkdtemp(path(tmpdir(), "moldau-controller-"));
  const config = { "broker.session.timeout.ms": "300", "unclean.leader.election.enable": "true" };
  const clock = new VirtualClock();
  const cluster = new RoleCluster([201], directory, config, clock);
  await cluster.start(201);
  const node = await cluster.active();
  const follower = new Follower(node.service);
  const epochs = new Map<number, number>();
  for (const id of [1, 2]) epochs.set(id, (await join(node, id)).nodeEpoch);
  const beatOf = (id: number) => beat(node, id, epochs.get(id)!);
  const isFenced = (id: number) => follower.image.brokers.get(id)?.fenced;
  const partition = () => follower.image.topicsByName.get("a")?.partitions[0];
  const unclean = async () =>
    /^kafka_controller_controllerstats_uncleanleaderelections_total (\d+)$/m.exec(
      await node.telemetry.metrics.render(),
    )?.[1];
  try {
    await until("both nodes", async () => {
      await Promise.all([beatOf(1), beatOf(2)]);
      return isFenced(1) === false && isFenced(2) === false;
    });
    const topic = { name: "a", numPartitions: 1, replicationFactor: 2 };
    await ask(node, ApiKey.CreateTopics, 7, { topics: [topic], timeoutMs: 30_000 });
    const first = await until("the topic", () => partition()?.leader);
    const second = 3 - first;

    await advanceUntil(clock, "the end of the follower", async () => {
      await beatOf(first);
      return isFenced(second);
    });
    await advanceUntil(clock, "the end of the leader", () => partition()?.leader === -1);
    await beatOf(first);
    await until("the same leader", () => partition()?.leader === first);
    expect(await unclean()).toBe("0");

    await advanceUntil(clock, "the end of the leader", () => partition()?.leader === -1);
    await beatOf(second);
    await until("the other leader", () => partition()?.leader === second);
    expect(await unclean()).toBe("1");

    await beatOf(first);
    const topics = [{ name: "a", partitions: [{ partitionIndex: 0, replicas: [first] }] }];
    await ask(node, ApiKey.AlterPartitionReassignments, 0, { topics, timeoutMs: 30_000 });
    await until("the move", () => partition()?.removing.length === 1);
    const newIsr = [first, second].map((brokerId) => ({ brokerId, brokerEpoch: -1 }));
    const topicId = follower.image.topicsByName.get("a")!.id;
    const partitions = [{ ...partition()!, topicId, newIsr, leaderRecoveryState: 0 }];
    await node.service.alterPartition({ brokerId: second, brokerEpoch: epochs.get(second)!, partitions }, noContext);
    await until("the end of the move", () => partition()?.leader === first);
    expect(await unclean()).toBe("1");
    expect(await node.telemetry.metrics.render()).toMatch(/^kafka_topic_partitions\{topic="a"\} 1$/m);
  } finally {
    await follower.stop();
    await cluster.stopAll();
    await rm(directory, { recursive: true, maxRetries: 5 });
  }
});
