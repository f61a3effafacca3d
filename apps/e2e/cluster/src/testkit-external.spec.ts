import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server } from "node:net";
import { createAdmin, createProducer } from "@moldau/client";
import { chooseFreePorts } from "@moldau/host";
import { startCluster } from "@moldau/testkit";

const forwarders: Server[] = [];
afterAll(() => forwarders.forEach((server) => server.close()));

/** Imitates a container's mapped port, and returns its address. */
async function mapped(port: number): Promise<string> {
  const server = createServer((outer) => {
    const inner = connect(port, "127.0.0.1");
    outer.on("error", () => inner.destroy()).pipe(inner);
    inner.on("error", () => outer.destroy()).pipe(outer);
  });
  forwarders.push(server);
  await once(server.listen(0, "127.0.0.1"), "listening");
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function threeAdjacentPorts(): Promise<number[]> {
  const nodes = { split: false, controllers: 1, brokers: 3, coordinators: 1, gateways: 0, advertise: "self" } as const;
  const { port } = await chooseFreePorts({ ...nodes, dataDir: "", port: 0, overrides: new Map() });
  return [port, port + 1, port + 2];
}

it.each(["embedded", "split"] as const)(
  "serves three brokers through mapped ports, in the mode %s",
  async (mode) => {
    const ports = await threeAdjacentPorts();
    const externalListener = `127.0.0.1:${ports[0]}`;
    await using cluster = await startCluster({
      mode,
      brokers: 3,
      tls: true,
      sasl: true,
      externalListener,
      readyMs: 60_000,
    });
    const bootstrap = await Promise.all(ports.map(mapped));
    await expect(cluster.advertiseExternally(bootstrap.slice(1))).rejects.toThrow("each of the 3 brokers needs");
    await cluster.advertiseExternally(bootstrap);
    await cluster.createTopics({ orders: { partitions: 3 } });

    await using admin = createAdmin({ ...cluster.client, bootstrap });
    expect((await admin.describeCluster()).nodes.map(({ host, port }) => `${host}:${port}`)).toEqual(bootstrap);
    await using producer = createProducer({ ...cluster.client, bootstrap });
    for (const partition of [0, 1, 2]) await producer.send({ topic: "orders", partition, value: "tea" });
    await admin.commitOffsets(
      "g",
      [0, 1, 2].map((partition) => ({ topic: "orders", partition, offset: 1 })),
    );
    await cluster.waitForGroup("g");
    expect(await cluster.waitForRecords("orders", 3)).toHaveLength(3);
  },
  180_000,
);

it.each([
  [{ externalListener: "9092" }, "must be host:port"],
  [{ externalAddresses: ["a:1"] }, "needs externalListener"],
  [{ externalListener: "127.0.0.1:1", externalAddresses: ["0.0.0.0:1"] }, "clients cannot connect to 0.0.0.0:1"],
  [{ externalListener: "127.0.0.1:1", config: { listeners: "" } }, "omit it, or listeners"],
])("rejects %j", async (options, message) => {
  await expect(startCluster(options)).rejects.toThrow(message);
});
