import { execFileSync, type ChildProcess, spawn } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect } from "node:tls";
import { freePorts, until } from "@moldau/e2e-support";
import { Kafka, type KafkaConfig, logLevel } from "kafkajs";
import { issueInto, nodeRequest, serverRequest } from "./cert/issue";

// `moldau server` with the files of Apache Kafka's nodes: real processes, and a client that others wrote.

const moldau = join(__dirname, "../../cli/bin/moldau.cjs");
const started: ChildProcess[] = [];
let directory: string;

beforeEach(() => (directory = mkdtempSync(join(tmpdir(), "moldau-server-"))));
afterEach(async () => {
  const ends = started.splice(0).map((child) => {
    const ended = new Promise((resolve) => child.once("exit", resolve));
    child.kill("SIGTERM");
    return child.exitCode === null ? ended : undefined;
  });
  await Promise.all(ends);
  rmSync(directory, { recursive: true, force: true });
});

/** Starts a node with this file; resolves when it can serve. */
async function start(name: string, text: string): Promise<void> {
  const file = join(directory, `${name}.properties`);
  writeFileSync(file, text);
  if (/^process.roles=.*controller/m.test(text) && !text.includes("RPC://"))
    execFileSync(process.execPath, [moldau, "kafka-storage", "format", "--config", file, "--cluster-id", "of-kafka"]);
  const [admin] = await freePorts(1);
  const args = [
    moldau,
    "server",
    file,
    "-o",
    `moldau.admin.listener=127.0.0.1:${admin}`,
    "--override",
    "group.initial.rebalance.delay.ms=0",
  ];
  const child = spawn(process.execPath, args, { stdio: ["ignore", "ignore", "pipe"] });
  started.push(child);
  let said = "";
  child.stderr.on("data", (chunk) => (said += String(chunk)));
  await until(
    () => `${name} is ready: ${said}`,
    async () => {
      if (child.exitCode !== null) throw new Error(`${name} exited: ${said}`);
      return (await fetch(`http://127.0.0.1:${admin}/readyz`).catch(() => undefined))?.ok;
    },
  );
}

/** Writes with one client, and reads as a group with another. */
async function roundTrip(writeTo: number, readFrom: number, ssl?: KafkaConfig["ssl"]): Promise<void> {
  const kafka = (port: number) =>
    new Kafka({
      brokers: [`127.0.0.1:${port}`],
      ...(ssl && { ssl }),
      logLevel: logLevel.NOTHING,
      retry: { retries: 20, maxRetryTime: 500 },
    });
  const producer = kafka(writeTo).producer();
  await producer.connect();
  await producer.send({ topic: "orders", acks: -1, messages: [{ value: "one" }] });
  await producer.disconnect();
  const consumer = kafka(readFrom).consumer({ groupId: "g", maxWaitTimeInMs: 100 });
  await consumer.connect();
  await consumer.subscribe({ topic: "orders", fromBeginning: true });
  const value = await new Promise((resolve) => {
    void consumer.run({ eachMessage: ({ message }) => Promise.resolve(resolve(String(message.value))) });
  });
  await consumer.disconnect();
  expect(value).toBe("one");
}

it("serves clients with the file of Kafka's first steps: a broker is also coordinator and gateway", async () => {
  const [port, controller] = await freePorts(2);
  const quickstart = join(__dirname, "../../../libs/drivers/config/testdata/kafka/quickstart.properties");
  const text = readFileSync(quickstart, "utf8")
    .replaceAll("9092", String(port))
    .replaceAll("9093", String(controller))
    .replace(/:\/\/(localhost)?:/g, "://127.0.0.1:")
    .replace(/log\.dirs=.*/, `log.dirs=${directory}`);
  await start("server", text);
  await roundTrip(port!, port!);
}, 60_000);

it("connects brokers and a controller apart at the ports that Kafka's nodes use", async () => {
  const [controller, ...ports] = await freePorts(5);
  const shared = `controller.quorum.voters=1@127.0.0.1:${controller}\ncontroller.listener.names=CONTROLLER\n`;
  const [first, second] = [2, 3].map((id, i) => {
    const [internal, external] = ports.slice(2 * i);
    const text = `process.roles=broker
node.id=${id}
listeners=IN-HOUSE://127.0.0.1:${internal},EXTERNAL://127.0.0.1:${external}
listener.security.protocol.map=IN-HOUSE:PLAINTEXT,EXTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT
inter.broker.listener.name=IN-HOUSE
log.dirs=${directory}/${id}
default.replication.factor=2
min.insync.replicas=2
offsets.topic.replication.factor=2
`;
    return { internal: internal!, external: external!, text: `${text}${shared}` };
  });
  await Promise.all([
    start(
      "controller",
      `process.roles=controller\nnode.id=1\nlisteners=CONTROLLER://127.0.0.1:${controller}\nlog.dirs=${directory}/1\n${shared}`,
    ),
    start("broker-2", first!.text),
    start("broker-3", second!.text),
  ]);
  await roundTrip(first!.internal, second!.external);
}, 90_000);

it("keeps roles and clients apart at a port that both use with TLS, as a secured cluster of Kafka's files does", async () => {
  const [controller, first, second] = await freePorts(3);
  const certs = join(directory, "certs");
  const server = await issueInto(certs, "server", serverRequest(["127.0.0.1", "localhost"]));
  const nodes = await issueInto(
    certs,
    "nodes",
    nodeRequest(
      { clusterId: undefined, roles: ["controller", "broker", "coordinator", "gateway"], nodeId: undefined },
      [],
    ),
  );
  const shared = `controller.quorum.voters=1@127.0.0.1:${controller}
controller.listener.names=CONTROLLER
listener.security.protocol.map=CONTROLLER:SSL,INTERNAL:SSL
inter.broker.listener.name=INTERNAL
ssl.keystore.type=PEM
ssl.keystore.location=${join(server, "keystore.pem")}
moldau.cluster.certificates=${nodes}
offsets.topic.replication.factor=2
default.replication.factor=2
min.insync.replicas=2
`;
  const node = (id: number, roles: string, listeners: string) =>
    start(
      `node-${id}`,
      `process.roles=${roles}\nnode.id=${id}\nlisteners=${listeners}\nlog.dirs=${directory}/${id}\n${shared}`,
    );
  await Promise.all([
    node(1, "controller", `CONTROLLER://127.0.0.1:${controller}`),
    node(2, "broker", `INTERNAL://127.0.0.1:${first}`),
    node(3, "broker", `INTERNAL://127.0.0.1:${second}`),
  ]);
  await roundTrip(first!, second!, { ca: [readFileSync(join(certs, "ca.crt"), "utf8")] });
}, 90_000);

it("begins with an administrator, and serves each node by its name at one TLS port", async () => {
  const [port, rpc] = await freePorts(2);
  const server = await issueInto(directory, "server", serverRequest(["kafka.example", "*.kafka.example"]));
  mkdirSync(join(directory, "users"));
  writeFileSync(join(directory, "users", "admin"), "secret\n");
  await start(
    "sni",
    `node.id=7
process.roles=controller,broker,coordinator,gateway
controller.quorum.voters=7@127.0.0.1:${rpc}
listeners=SASL_SSL://127.0.0.1:${port},RPC://127.0.0.1:${rpc}
advertised.listeners=SASL_SSL://kafka.example:443
moldau.advertise=sni
ssl.keystore.location=${server}
sasl.enabled.mechanisms=SCRAM-SHA-512
moldau.controller.initial.users.dir=${directory}/users
moldau.ready.isr.timeout.ms=-1
log.dirs=${directory}/data
`,
  );
  const dialled = new Set<string>();
  const ca = readFileSync(join(directory, "ca.crt"));
  const producer = new Kafka({
    brokers: ["kafka.example:443"],
    sasl: { mechanism: "scram-sha-512", username: "admin", password: "secret" },
    logLevel: logLevel.NOTHING,
    // In place of DNS and a router: every name leads to the one port.
    socketFactory(to) {
      dialled.add(`${to.host}:${to.port}`);
      return connect({ host: "127.0.0.1", port: port!, servername: to.host, ca }, to.onConnect);
    },
  }).producer();
  await producer.connect();
  await producer.send({ topic: "orders", messages: [{ value: "one" }] });
  await producer.disconnect();
  expect([...dialled]).toEqual(["kafka.example:443", "node-7.kafka.example:443"]);
}, 60_000);
