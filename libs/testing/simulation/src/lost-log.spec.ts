import { createAdmin, createProducer } from "@moldau/client";
import { ClientCluster } from "./client-cluster";
import { sleep } from "./queue/client-modules";

it("does not elect the last leader if its log was removed while all brokers were stopped", async () => {
  const cluster = new ClientCluster(1, { "min.insync.replicas": "2" }, { controllers: 1, brokers: 3, gateways: 1 });
  const { bootstrap, nodes } = cluster;
  const brokers = [1, 2, 3].map((id) => nodes.get(id)!);
  const { offset } = await cluster.run(async () => {
    await createAdmin({ bootstrap }).createTopic({ name: "orders", assignments: [[1, 2, 3]] });
    const send = () => createProducer({ bootstrap }).send({ topic: "orders", partition: 0, value: "x" });
    await send();
    for (const broker of brokers.toReversed()) {
      broker.stop(() => undefined);
      while (broker.alive) await sleep(100);
    }
    await brokers[0]!.disk.rename("/data/orders-0", "/elsewhere");
    for (const broker of brokers) {
      broker.start();
      await sleep(2_000);
    }
    return send();
  }, 120_000);
  expect(offset).toBe(1);
}, 60_000);
