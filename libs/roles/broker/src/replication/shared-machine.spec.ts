import { eventually } from "@moldau/e2e-support";
import { systemEnvironment } from "@moldau/host";
import { PartitionLog } from "@moldau/segment-store";
import { TestCluster } from "../testing/test-cluster";
import { batch, requestsTo } from "../testing/text-records";

let cluster: TestCluster;
afterEach(async () => {
  await cluster.stop();
  jest.restoreAllMocks();
});
const { append } = requestsTo(() => cluster);

describe.each([
  { transport: "fetches", streams: false },
  { transport: "a stream", streams: true },
])("a leader whose follower has another host name and uses $transport", ({ streams }) => {
  it.each([
    { when: "syncs if their boot ids are equal", bootIds: ["a", "a"], syncs: true },
    { when: "does not sync if their boot ids differ", bootIds: ["a", "b"], syncs: false },
    { when: "does not sync if the follower sends no boot id", bootIds: ["a", ""], syncs: false },
    { when: "does not sync if neither has a boot id", bootIds: ["", ""], syncs: false },
  ])("$when", async ({ bootIds, syncs }) => {
    cluster = new TestCluster(
      { "moldau.durability": "auto", "moldau.replication.stream.enable": String(streams) },
      (nodeId) => ({ listeners: `PLAINTEXT://container-${nodeId}:9092,RPC://container-${nodeId}:9093` }),
    );
    for (const [index, bootId] of bootIds.entries()) {
      jest.spyOn(systemEnvironment.disk, "bootId").mockResolvedValue(bootId);
      await cluster.startBroker(index + 1);
    }
    const topic = cluster.createTopic("orders", 1, [1, 2]);
    const flush = jest.spyOn(PartitionLog.prototype, "flushUpTo");
    const syncedEnd = () => Math.max(0, ...flush.mock.contexts.map((log: PartitionLog) => log.recoveryPoint));

    expect(await append(1, topic, batch(["first"]))).toBe(0);
    expect(syncedEnd()).toBe(syncs ? 1 : 0);
    await eventually(async () =>
      expect(await cluster.nodes.get(2)!.telemetry.metrics.render()).toMatch(
        new RegExp(`^moldau_replication_streamed_partitions\\S* ${Number(streams)}$`, "m"),
      ),
    );
    expect(await append(1, topic, batch(["second"]))).toBe(1);
    expect(syncedEnd()).toBe(syncs ? 2 : 0);
  });
});
