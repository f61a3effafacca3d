import { KafkaError } from "@moldau/base";
import { type Admin, createAdmin, createProducer } from "@moldau/client";
import { until } from "@moldau/e2e-support";
import { startCluster, type TestCluster } from "@moldau/testkit";

// Dynamic configuration takes effect without a restart, and every node answers for its own configuration and loggers. The gateway is
// a node of its own here, without access to the brokers' configuration files and loggers.

let cluster: TestCluster;
let admin: Admin;

beforeAll(async () => {
  cluster = await startCluster({
    brokers: 2,
    advertise: "ports",
    config: { "log.retention.check.interval.ms": "100", "log.retention.hours": "24" },
  });
  admin = createAdmin({ bootstrap: cluster.bootstrap });
});
afterAll(async () => {
  await admin.close();
  await cluster.stop();
});

/** Kafka's numbers for the source of a value. */
const [ofAllBrokers, fromFile] = [3, 4];

const allBrokers = { type: "broker", name: "" } as const;
const broker = (nodeId: number) => ({ type: "broker", name: String(nodeId) }) as const;
const valueOf = async (resource: Parameters<Admin["describeConfigs"]>[0], key: string) => {
  const entry = (await admin.describeConfigs(resource)).find(({ name }) => name === key);
  return [entry?.value, entry?.source];
};

it("a changed cluster-wide default applies to existing topics until it is removed", async () => {
  await admin.createTopic({ name: "orders", replicationFactor: 2 });
  const producer = createProducer({ bootstrap: cluster.bootstrap });
  const write = () => producer.send({ topic: "orders", partition: 0, value: "x" });
  const start = async () => (await admin.listOffsets([{ topic: "orders", partition: 0 }], "earliest")).get("orders-0");
  await write();
  expect(await start()).toBe(0);
  expect(await valueOf({ type: "topic", name: "orders" }, "retention.ms")).toEqual(["86400000", fromFile]);

  await admin.alterConfigs(allBrokers, { "log.retention.ms": "1" });
  expect(await valueOf({ type: "topic", name: "orders" }, "retention.ms")).toEqual(["1", ofAllBrokers]);
  await until(async () => (await start()) === 1);

  await admin.alterConfigs(allBrokers, { "log.retention.ms": null });
  await admin.alterConfigs(allBrokers, { "message.max.bytes": "100" });
  await expect(producer.send({ topic: "orders", partition: 0, value: "x".repeat(500) })).rejects.toMatchObject({
    code: KafkaError.MESSAGE_TOO_LARGE,
  });
  // A broker's own value takes precedence over the cluster-wide default; the value of each partition's leader counts.
  for (const nodeId of [1, 2]) await admin.alterConfigs(broker(nodeId), { "message.max.bytes": "1000" });
  await producer.send({ topic: "orders", partition: 0, value: "x".repeat(500) });
  await producer.close();
});

it("each broker reports its own static configuration", async () => {
  for (const nodeId of [1, 2]) {
    const [dirs, source] = await valueOf(broker(nodeId), "log.dirs");
    expect([String(dirs).endsWith(`broker-${nodeId}`), source]).toEqual([true, fromFile]);
    expect(await valueOf(broker(nodeId), "node.id")).toEqual([String(nodeId), fromFile]);
  }
});

it("a key that needs a restart is rejected with the reason", async () => {
  await expect(admin.alterConfigs(broker(1), { "num.partitions": "7" })).rejects.toMatchObject({
    code: KafkaError.INVALID_REQUEST,
    detail: expect.stringContaining("num.partitions") as string,
  });
  await expect(
    admin.alterConfigs(allBrokers, { "log.retention.ms": "soon" }, { validateOnly: true }),
  ).rejects.toMatchObject({ code: KafkaError.INVALID_REQUEST });
  await admin.alterConfigs(allBrokers, { "log.retention.ms": "7" }, { validateOnly: true });
  await admin.createTopic({ name: "validated" });
  expect(await valueOf({ type: "topic", name: "validated" }, "retention.ms")).toEqual(["86400000", fromFile]);
});

it("the log level of a controller, which does not register, is changed through a gateway", async () => {
  const controller = { type: "broker-logger", name: String((await admin.describeQuorum())!.leaderId) } as const;
  expect((await admin.describeNodes()).nodes.find(({ nodeId }) => String(nodeId) === controller.name)?.roles).toEqual([
    "controller",
  ]);
  await admin.alterConfigs(controller, { "moldau.controller": "DEBUG" });
  expect(await admin.describeConfigs(controller)).toContainEqual(
    expect.objectContaining({ name: "moldau.controller", value: "DEBUG" }),
  );
  await admin.alterConfigs(controller, { "moldau.controller": null });
});

it("log levels of a broker are listed and changed on that broker alone", async () => {
  const levels = async (nodeId: number) =>
    new Map(
      (await admin.describeConfigs({ type: "broker-logger", name: String(nodeId) })).map((entry) => [
        entry.name,
        entry.value,
      ]),
    );
  const before = await levels(2);
  expect([...before.keys()]).toEqual(expect.arrayContaining(["root", "moldau.broker"]));
  await admin.alterConfigs({ type: "broker-logger", name: "2" }, { "moldau.broker": "TRACE" });
  expect((await levels(2)).get("moldau.broker")).toBe("TRACE");
  expect((await levels(1)).get("moldau.broker")).toBe(before.get("moldau.broker"));
  await admin.alterConfigs({ type: "broker-logger", name: "2" }, { "moldau.broker": null });
  expect(await levels(2)).toEqual(before);
});
