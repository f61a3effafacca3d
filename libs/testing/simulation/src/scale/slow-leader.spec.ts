import { createAdmin, createProducer } from "@moldau/client";
import { ClientCluster } from "../client-cluster";
import { sleep } from "../queue/client-modules";

it("a follower catches up although the leader's disk needs longer for all partitions than a fetch may take", async () => {
  const cluster = new ClientCluster(1, {}, { controllers: 1, brokers: 2, gateways: 1 });
  const { bootstrap, nodes } = cluster;
  const [leader, follower] = [nodes.get(1)!, nodes.get(2)!];
  const assignments = Array.from({ length: 30 }, () => [1, 2]);
  const isrs = await cluster.run(async () => {
    await createAdmin({ bootstrap }).createTopic({ name: "orders", assignments });
    follower.crash("process");
    const producer = createProducer({ bootstrap });
    await Promise.all(assignments.map((_, partition) => producer.send({ topic: "orders", partition, value: "x" })));
    // The restart empties the leader's cache.
    cluster.restart("broker", 0);
    while (!leader.isReady) await sleep(100);
    Object.assign(leader.trouble, { latencyMinMs: 500, latencyMaxMs: 500 });
    follower.start();
    await sleep(30_000);
    return leader.image!.topicsByName.get("orders")!.partitions.map(({ isr }) => isr);
  }, 120_000);
  expect(isrs).toEqual(assignments);
}, 60_000);
