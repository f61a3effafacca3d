import { type ChildProcess, execFile, spawn } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { get } from "node:https";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { callerOf, eventually, until } from "@moldau/e2e-support";
import { Kafka, type KafkaConfig, logLevel } from "kafkajs";

// `moldau up --secure` as users run it, with real processes, and the client files that it writes.

const moldau = join(__dirname, "../../../../cli/bin/moldau.cjs");
let directory: string;
let up: ChildProcess | undefined;

beforeEach(() => (directory = mkdtempSync(join(tmpdir(), "moldau-secure-"))));
afterEach(async () => {
  await stop();
  rmSync(directory, { recursive: true, force: true });
});

/** Resolves with what it said, when it is ready or has ended. */
async function start(...args: string[]): Promise<string> {
  const data = join(directory, "data");
  const child = spawn(process.execPath, [moldau, "up", "--port", "0", "--admin-port", "0", "--data", data, ...args], {
    stdio: ["ignore", "pipe", "pipe"],
  });
  up = child;
  let said = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (text) => (said += String(text)));
  const ended = new Promise((resolve) => child.once("close", resolve));
  await until(
    () => `the cluster is ready or exits: ${said}`,
    // The two lines come through different pipes, and so in any order.
    () => (/^moldau ready:/m.test(said) && /^http: /m.test(said)) || child.exitCode !== null,
  );
  if (child.exitCode !== null) await ended;
  return said;
}

async function stop(): Promise<void> {
  if (up === undefined || up.exitCode !== null) return;
  const ended = new Promise((resolve) => up!.once("exit", resolve));
  up.kill("SIGTERM");
  await ended;
}

const adminFile = (name: string) => join(directory, "data/security/admin", name);
const portOf = (said: string) => /bootstrap=(\S+)/.exec(said)![1]!.split(",");

function request(url: string, auth?: string): Promise<IncomingMessage> {
  const ca = readFileSync(adminFile("../ca.crt"));
  return new Promise((resolve, reject) => {
    get(url, { ca, auth, agent: false }, resolve).on("error", reject);
  });
}

const statusOf = async (url: string, auth?: string) => (await request(url, auth)).resume().statusCode;

async function roundTrip(settings: KafkaConfig, topic: string): Promise<string> {
  const kafka = new Kafka({ ...settings, logLevel: logLevel.NOTHING, retry: { retries: 20, maxRetryTime: 500 } });
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic, messages: [{ value: "hello" }] });
  await producer.disconnect();
  const consumer = kafka.consumer({ groupId: "g", maxWaitTimeInMs: 100 });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  const value = await new Promise<string>((resolve) => {
    void consumer.run({ eachMessage: ({ message }) => Promise.resolve(resolve(String(message.value))) });
  });
  await consumer.disconnect();
  return value;
}

it.each([
  ["in one process", []],
  ["with a process for each role", ["--split", "--brokers", "2", "--controllers", "3"]],
])(
  "%s, lets in who has the files that it wrote, and nobody else; also after a start without the option",
  async (_, shape) => {
    const first = await start("--secure", ...shape);
    const [, password] = /^user admin, password (\S+); /m.exec(first)!;
    const [, registry, rest] = /^http: registry=(\S+) rest=(\S+)$/m.exec(first)!;
    for (const url of [`${registry}/subjects`, `${rest}/topics`]) {
      expect([await statusOf(url), await statusOf(url, `admin:${password}`)]).toEqual([401, 200]);
    }
    expect(password!.length).toBeGreaterThan(20);
    for (const name of readdirSync(adminFile(".")))
      expect([name, statSync(adminFile(name)).mode & 0o777]).toEqual([name, 0o600]);
    expect(statSync(adminFile("../..")).mode & 0o777).toBe(0o700);

    const require = createRequire(__filename);
    const settings = require(adminFile("kafkajs.cjs")) as KafkaConfig;
    expect(settings.brokers).toEqual(portOf(first));
    expect(await roundTrip(settings, "orders")).toBe("hello");
    const { ssl, brokers } = settings;
    // Not a copy of `settings.sasl`, where kafkajs has left a function that knows the password.
    const guess = { mechanism: "scram-sha-512", username: "admin", password: "guess" } as const;
    for (const other of [
      { brokers, ssl },
      { brokers, ssl, sasl: guess },
    ] as KafkaConfig[]) {
      const admin = new Kafka({
        ...other,
        connectionTimeout: 30_000,
        logLevel: logLevel.NOTHING,
        retry: { retries: 0 },
      }).admin();
      // Connecting alone does not log in.
      await expect(admin.connect().then(() => admin.listTopics())).rejects.toThrow();
      await admin.disconnect();
    }

    const { stdout } = await promisify(execFile)(process.execPath, [
      moldau,
      "topic",
      "list",
      "--command-config",
      adminFile("client.properties"),
    ]);
    expect(stdout).toContain("orders");
    const logs = readdirSync(join(directory, "data/log")).map((name) =>
      readFileSync(join(directory, "data/log", name), "utf8"),
    );
    expect(logs.join("")).not.toContain(password);

    await stop();
    const second = await start(...shape);
    expect(second).not.toContain(password);
    expect(await roundTrip({ ...settings, brokers: portOf(second) }, "orders")).toBe("hello");
  },
  120_000,
);

it("starts and runs its services whatever happens to the administrator's password and to super.users", async () => {
  await start("--secure");
  const changed = join(directory, "changed");
  writeFileSync(changed, "another password\r\n");
  const change = ["user", "passwd", "admin", "--password-file", changed];
  await promisify(execFile)(process.execPath, [moldau, ...change, "--command-config", adminFile("client.properties")]);
  const urlOf = (service: string) => readFileSync(join(directory, `data/run/${service}.url`), "utf8").trim();
  const statuses = () =>
    Promise.all(
      Object.entries({ registry: "subjects", sql: "graph", connect: "connectors" }).map(([service, path]) =>
        statusOf(`${urlOf(service)}/${path}`, "admin:another password"),
      ),
    );
  expect(await statuses()).toEqual([200, 200, 200]);
  expect(await statusOf(`${urlOf("registry")}/subjects`, "moldau-services:another password")).toBe(401);

  await stop();
  const topics = join(directory, "topics.yaml");
  writeFileSync(
    topics,
    "apiVersion: moldau/v1\nkind: KafkaTopic\nmetadata: { name: orders }\nspec: { partitions: 1 }\n",
  );
  expect(await start("-o", "super.users=User:admin;User:bob", "--apply", topics)).toMatch(/^applied .*: 1 change/m);
  expect(await statuses()).toEqual([200, 200, 200]);
}, 120_000);

it("audits the changes of schemas, queries and connectors with their user, and denied ones", async () => {
  const file = join(directory, "audit.log");
  const output = await start("--secure", "-o", `moldau.audit.log.file=${file}`, "moldau.log.level=error");
  const login = { ca: readFileSync(adminFile("../ca.crt")), auth: `admin:${/password (\S+);/.exec(output)![1]}` };
  const config = { "connector.class": "DatagenConnector", "kafka.topic": "t", quickstart: "users" };
  const requests = [
    ["registry", "POST /subjects/orders/versions", { schema: '"int"' }],
    ["registry", "POST /subjects/orders/versions", { schema: '"int"' }],
    ["sql", "POST /ksql", { ksql: "CREATE TYPE amount AS INT; SHOW TYPES;" }],
    ["connect", "PUT /connector-plugins/DatagenConnector/config/validate", { name: "samples", ...config }],
    ["connect", "POST /connectors", { name: "samples", initial_state: "STOPPED", config }],
  ] as const;
  const urlOf = (service: string) => readFileSync(join(directory, `data/run/${service}.url`), "utf8").trim();
  for (const [service, request, body] of requests) {
    expect((await callerOf(urlOf(service), login)(request, body)).status).toBeLessThan(300);
  }
  writeFileSync(join(directory, "password"), "of-bob-alone");
  const create = ["user", "create", "bob", "--password-file", join(directory, "password")];
  await promisify(execFile)(process.execPath, [moldau, ...create, "--command-config", adminFile("client.properties")]);
  await callerOf(urlOf("connect"), { ...login, auth: "bob:of-bob-alone" })("DELETE /connectors/samples");
  expect(readFileSync(file, "utf8")).toMatch(
    /"denied","principal":"User:bob".*"DELETE","resource":"\/connectors\/samples"/,
  );
  const change = (api: string, name: string) => ({ principal: "User:admin", host: "127.0.0.1", api, names: [name] });
  await eventually(() => {
    const lines = readFileSync(file, "utf8").match(/^.*"api":"[A-Z]+ \/.*$/gm) ?? [];
    expect(lines.map((line) => JSON.parse(line) as object)).toMatchObject([
      change("POST /subjects/:subject/versions", "orders"),
      change("POST /ksql", "type/AMOUNT/create"),
      change("POST /connectors", "samples"),
    ]);
  });
}, 120_000);

it("takes the configured id of the cluster, and the certificates of nodes name it", async () => {
  const id = "ciWo7IWazngRchmPES6q5A";
  expect(await start("--secure", "-o", `moldau.cluster.id=${id}`)).toMatch(/^moldau ready:/m);
  const { subjectAltName } = new X509Certificate(readFileSync(adminFile("../node-1/tls.crt")));
  expect(subjectAltName).toContain(`moldau://${id}/`);
}, 60_000);

it("tells when the first certificate expires, however many nodes a process has", async () => {
  const [, admin] = /^moldau ready:.* admin=(\S+)/m.exec(await start("--secure", "--brokers", "2"))!;
  const metrics = await (await fetch(`${admin}/metrics`)).text();
  const valueOf = (name: string) => Number(new RegExp(`^${name}\\S* (\\S+)$`, "m").exec(metrics)![1]);
  const endOf = (folder: string) =>
    Date.parse(new X509Certificate(readFileSync(adminFile(`../${folder}/tls.crt`))).validTo) / 1000;
  const nodes = readdirSync(adminFile("..")).filter((name) => name.startsWith("node-"));
  expect(valueOf("moldau_cluster_certificate_expires_seconds")).toBe(Math.min(...nodes.map(endOf)));
  expect(valueOf("moldau_certificate_expiry_days")).toBeCloseTo((endOf("server") - Date.now() / 1000) / 86_400, 1);
}, 60_000);

it("touches nothing if there is data, or a security setting", async () => {
  mkdirSync(join(directory, "data/broker-1"), { recursive: true });
  expect(await start("--secure")).toMatch(/--secure is for a new cluster, and \S+broker-1 already contains data/);
  rmSync(join(directory, "data"), { recursive: true });
  expect(await start("--secure", "-o", "sasl.enabled.mechanisms=PLAIN")).toMatch(/omit either sasl.enabled.mechanisms/);
  expect(readdirSync(directory)).toEqual([]);
}, 60_000);
