import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { eventually, quietPeriod, simulateDelay, until } from "@moldau/e2e-support";
import { Kafka, logLevel, Partitioners } from "kafkajs";
import { createAdmin, createConsumer, createProducer } from "@moldau/client";
import { loadConfig } from "@moldau/config";
import {
  chooseFreePorts,
  type ClusterShape,
  type NodePlan,
  planTopology,
  type RunningHost,
  startHost,
} from "@moldau/host";
import { ApiKey } from "@moldau/protocol";
import { brokerRole } from "@moldau/roles-broker";
import { controllerRole } from "@moldau/roles-controller";
import { coordinatorRole } from "@moldau/roles-coordinator";
import { createGatewayRole } from "@moldau/roles-gateway";
import { createTestTelemetry } from "@moldau/telemetry";
import { RawConnection } from "./testing/raw-connection";

const roles = [controllerRole, brokerRole, coordinatorRole, createGatewayRole()];
const dataDir = mkdtempSync(join(tmpdir(), "moldau-gateways-"));
const hosts = new Set<RunningHost>();

/** Clients work while this is true. */
let running = true;
afterAll(async () => {
  running = false;
  for (const host of [...hosts].reverse()) await host.stop();
  rmSync(dataDir, { recursive: true, force: true });
});

/** Starts a process's worth of nodes, with metrics of its own. */
async function start(plans: readonly NodePlan[], notReady = /^$/) {
  const telemetry = createTestTelemetry();
  const nodes = plans.map((plan) => ({
    nodeId: plan.nodeId,
    config: loadConfig({ overrides: plan.config }),
    roles: plan.roles.map((name) => roles.find((role) => role.name === name)!),
  }));
  const host = await startHost({ nodes, telemetry, onFatal: (error) => console.error(error) });
  hosts.add(host);
  await until(
    () => host.notReady().join("; "),
    () => notReady.test(host.notReady().join("; ")),
  );
  const connections = async () =>
    Number(/^kafka_server_socket_server_metrics_connection_count\S* (\d+)/m.exec(await telemetry.metrics.render())![1]);
  return { host, connections };
}

async function plan(counts: Pick<ClusterShape, "brokers" | "gateways">): Promise<readonly NodePlan[]> {
  const shape = await chooseFreePorts<ClusterShape>({
    split: true,
    controllers: 1,
    coordinators: 1,
    advertise: "ports",
    dataDir: mkdtempSync(join(dataDir, "cluster-")),
    port: 0,
    overrides: new Map([["offsets.topic.num.partitions", "4"]]),
    ...counts,
  });
  return planTopology(shape);
}

it("a standalone gateway that advertises the brokers' own listeners names the setting that it lacks", async () => {
  const plans = await plan({ brokers: 1, gateways: 1 });
  const { host } = await start(
    plans.map((each) => ({ ...each, config: new Map([...each.config, ["moldau.advertise", "self"]]) })),
    /no live broker has the listener/,
  );
  expect(host.notReady().join()).toContain("set moldau.advertise=ports");
});

it("kafkajs loses no record if a bootstrap port stands in for several brokers", async () => {
  // Among four brokers, the second one stands in for the coordinator.
  const plans = await plan({ brokers: 4, gateways: 1 });
  const beyondAllPorts = (each: NodePlan): NodePlan => ({
    ...each,
    config: new Map([...each.config, ["moldau.node.port.offset", String(65_000 + each.nodeId)]]),
  });
  const { host } = await start(
    plans.map((each) => (each.roles.includes("broker") ? beyondAllPorts(each) : each)),
    /(port \d+ of node \d is not open.*){4}/,
  );
  const brokers = [...host.kafkaAddresses()];
  const admin = createAdmin({ bootstrap: brokers });
  await eventually(async () => {
    const addresses = (await admin.describeCluster()).nodes.map(({ host, port }) => `${host}:${port}`);
    expect(addresses).toEqual(Array(4).fill(brokers[0]));
  });
  await admin.createTopic({ name: "orders", assignments: [[1], [2], [3]] });
  await admin.close();

  const kafka = new Kafka({ brokers, connectionTimeout: 30_000, logLevel: logLevel.NOTHING });
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  const partitions = [0, 1, 2];
  const sent = await producer.send({
    topic: "orders",
    messages: partitions.map((partition) => ({ partition, value: "tea" })),
  });
  await producer.disconnect();
  expect(sent.map(({ partition }) => partition).sort()).toEqual(partitions);

  const consumer = kafka.consumer({ groupId: "readers", maxWaitTimeInMs: 100 });
  const seen = new Set<number>();
  await consumer.subscribe({ topic: "orders", fromBeginning: true });
  await consumer.run({ eachMessage: async ({ partition }) => void seen.add(partition) });
  await until("all partitions are read", () => seen.size === partitions.length);
  await consumer.disconnect();
});

it("a broker that stops costs the clients of a gateway no connection", async () => {
  const plans = await plan({ brokers: 2, gateways: 1 });
  const rest = await start(plans.filter(({ nodeId }) => nodeId !== 2));
  const broker = await start(plans.filter(({ nodeId }) => nodeId === 2));
  const bootstrap = rest.host.kafkaAddresses();
  const admin = createAdmin({ bootstrap });
  await admin.createTopic({ name: "orders", assignments: [[2, 1]] });
  await admin.close();
  const events: string[] = [];
  const producer = createProducer({ bootstrap, onEvent: ({ type }) => events.push(type) });
  await producer.send({ topic: "orders", value: "before" });

  hosts.delete(broker.host);
  await broker.host.stop();
  // Longer than a gateway takes to move a connection.
  await quietPeriod(500);
  expect((await producer.send({ topic: "orders", value: "after" })).offset).toBe(1);
  expect(events).not.toContain("disconnected");
  await producer.close();
}, 60_000);

it("clients see only brokers, administrators all nodes, and an idle producer outlives the only gateway it knew", async () => {
  const plans = await plan({ brokers: 1, gateways: 2 });
  const of = (...nodeIds: number[]) => plans.filter(({ nodeId }) => nodeIds.includes(nodeId));
  await start(of(1, 101, 201));
  const first = await start(of(301));
  const bootstrap = first.host.kafkaAddresses();
  const admin = createAdmin({ bootstrap });
  await admin.createTopic({ name: "orders" });
  const producer = createProducer({ bootstrap });
  await producer.send({ topic: "orders", value: "before" });
  await start(of(302));
  hosts.delete(first.host);
  await first.host.stop();
  expect((await producer.send({ topic: "orders", value: "after" })).offset).toBe(1);

  expect((await admin.describeCluster()).nodes.map(({ nodeId }) => nodeId)).toEqual([1]);
  const { controllerId, nodes } = await admin.describeNodes();
  expect([controllerId, ...nodes.map(({ nodeId, roles, state }) => `${nodeId} ${roles.join()} ${state}`)]).toEqual([
    201,
    "1 broker up",
    "101 coordinator up",
    "201 controller up",
    "301 gateway down",
    "302 gateway up",
  ]);
  const ofCoordinator = await admin.describeConfigs({ type: "broker", name: "101" });
  expect(ofCoordinator.find(({ name }) => name === "process.roles")?.value).toBe("coordinator");
  await Promise.all([admin.close(), producer.close()]);
}, 60_000);

it("a gateway that stops delays the handshake of librdkafka at a listener with SASL too", async () => {
  const sasl = Object.entries({
    "listener.security.protocol.map": "PLAINTEXT:SASL_PLAINTEXT",
    "sasl.enabled.mechanisms": "PLAIN",
    "listener.name.plaintext.plain.sasl.jaas.config":
      'org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="secret";',
  });
  const plans = (await plan({ brokers: 1, gateways: 2 })).map((each) =>
    each.roles.includes("gateway") ? { ...each, config: new Map([...each.config, ...sasl]) } : each,
  );
  await start(plans.filter(({ nodeId }) => nodeId !== 301));
  const { host } = await start(plans.filter(({ nodeId }) => nodeId === 301));
  const { hostname, port } = new URL(`kafka://${host.kafkaAddresses()[0]}`);
  const software = { clientSoftwareName: "librdkafka", clientSoftwareVersion: "2.12.0" };
  const first = new RawConnection(hostname, Number(port));
  await first.send(ApiKey.ApiVersions, 3, software);
  await first.send(ApiKey.SaslHandshake, 1, { mechanism: "PLAIN" });
  const authenticated = await first.send(ApiKey.SaslAuthenticate, 1, { authBytes: Buffer.from("\0alice\0secret") });
  expect(authenticated).toMatchObject({ errorCode: 0 });

  hosts.delete(host);
  const stopping = host.stop();
  await once(first.socket, "close");
  const second = new RawConnection(hostname, Number(port));
  const sentMs = performance.now();
  await second.send(ApiKey.ApiVersions, 3, software);
  // The client opens a further connection after a second without one.
  expect(performance.now() - sentMs).toBeGreaterThan(1_000);
  second.socket.destroy();
  await stopping;
}, 60_000);

it("a gateway that joins takes clients over, and gives them back when it stops, without an error for them", async () => {
  const plans = await plan({ brokers: 4, gateways: 2 });
  const second = plans.filter(({ roles }) => roles.includes("gateway")).at(-1)!;
  const first = await start(plans.filter((plan) => plan !== second));

  const bootstrap = first.host.kafkaAddresses();
  const producer = createProducer({ bootstrap });
  const consumer = createConsumer({ bootstrap, groupId: "readers", offsetReset: "earliest" });
  await consumer.subscribe(["orders"]);
  const errors: unknown[] = [];
  const kafka = new Kafka({ brokers: [...bootstrap], connectionTimeout: 30_000, logLevel: logLevel.NOTHING });
  const other = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  await other.connect();
  const admin = kafka.admin();
  await admin.connect();
  await admin.createTopics({ topics: [{ topic: "orders", numPartitions: 8 }] });

  let sent = 0;
  const seen = new Set<string>();
  const work = [
    async () => {
      while (running) {
        const value = `m${sent++}`;
        await producer.send({ topic: "orders", partition: sent % 8, value });
        await simulateDelay(2);
      }
    },
    async () => {
      while (running) {
        await other.send({ topic: "orders", messages: [{ value: `k${sent++}` }] });
        await simulateDelay(2);
      }
    },
    async () => {
      await until("all records are read", async () => {
        for (const { value } of await consumer.poll(100)) seen.add(String(value));
        return !running && seen.size >= sent;
      });
    },
  ].map((each) => each().catch((error: unknown) => errors.push(error)));

  await until(
    () => "the first records",
    () => seen.size > 100,
  );
  const joined = await start([second]);
  await until(
    () => "clients at the second gateway",
    async () => (await joined.connections()) > 1,
  );
  const atJoin = seen.size;
  await until(
    () => "records through both",
    () => seen.size > atJoin + 200,
  );

  hosts.delete(joined.host);
  await joined.host.stop();
  const atStop = seen.size;
  await until(
    () => "records through the first alone",
    () => seen.size > atStop + 200,
  );
  running = false;
  await Promise.all(work);
  expect(errors).toEqual([]);
  expect(seen.size).toBe(sent);
  await Promise.all([producer.close(), consumer.close(), other.disconnect(), admin.disconnect()]);
}, 90_000);
