import { createAdmin, createProducer } from "@moldau/client";
import { ClientCluster } from "./client-cluster";
import { sleep } from "./queue/client-modules";

it.each([
  { minIsr: 2, startOrder: [1, 2, 3] },
  { minIsr: 2, startOrder: [3, 2, 1] },
  { minIsr: 1, startOrder: [1, 2, 3] },
  { minIsr: 1, startOrder: [3, 2, 1] },
])(
  "keeps all records if each stopped broker has lost another log: %j",
  async ({ minIsr, startOrder }) => {
    const cluster = new ClientCluster(
      1,
      { "min.insync.replicas": `${minIsr}` },
      { controllers: 1, brokers: 3, gateways: 1 },
    );
    const { bootstrap, nodes } = cluster;
    const ids = [1, 2, 3];
    const places = await cluster.run(async () => {
      await createAdmin({ bootstrap }).createTopic({ name: "orders", assignments: [ids, ids, ids] });
      const send = () =>
        Promise.all(
          ids.map((id) => createProducer({ bootstrap }).send({ topic: "orders", partition: id - 1, value: "x" })),
        );
      await send();
      for (const id of ids.toReversed()) {
        const broker = nodes.get(id)!;
        broker.stop(() => undefined);
        while (broker.alive) await sleep(100);
        await broker.disk.rename(`/data/orders-${id - 1}`, "/elsewhere");
      }
      for (const id of startOrder) {
        nodes.get(id)!.start();
        await sleep(2_000);
      }
      return send();
    }, 120_000);
    expect(places.map(({ offset }) => offset)).toEqual([1, 1, 1]);
  },
  60_000,
);
