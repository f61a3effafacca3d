import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { connect } from "node:net";
import { splitAddress } from "@moldau/base";
import { createAdmin, createProducer, KafkaError } from "@moldau/client";
import { connectCluster, globalSetup, startCluster } from "@moldau/testkit";

jest.setTimeout(120_000);

it("stops, kills and starts the nodes of a shared cluster with TLS and SASL", async () => {
  const password = 'a "quoted" \\ password;';
  const config = { "min.insync.replicas": "1" };
  const options = { brokers: 2, advertise: "ports", tls: true, sasl: { users: { ada: password } }, config } as const;
  const teardown = await globalSetup({ mode: "split", ...options }, (shared) => shared.createTopics({ a: {} }))();
  await using cluster = connectCluster();
  try {
    await using producer = createProducer({
      ...cluster.client,
      sasl: { mechanism: "SCRAM-SHA-512", username: "ada", password },
    });
    await using plain = createAdmin({ ...cluster.client, sasl: { mechanism: "PLAIN", username: "ada", password } });
    expect(await plain.listTopics()).toHaveLength(1);
    const leader = await cluster.leaderOf("a");
    await cluster.killNode(leader);
    await producer.send({ topic: "a", value: "1" });
    expect(await cluster.leaderOf("a")).toBe(3 - leader);
    await expect(cluster.stopNode(leader)).rejects.toThrow("already stopped");

    // A fault outlives the process that was to apply it.
    const failed = await cluster.failRequests({ api: "Produce", error: "INVALID_RECORD" });
    await Promise.all([cluster.restartNode("gateway"), cluster.stopNode("coordinator")]);
    await expect(producer.send({ topic: "a", value: "2" })).rejects.toMatchObject({ code: KafkaError.INVALID_RECORD });
    expect(await cluster.waitForRecords("a", 1)).toHaveLength(1);

    const endless = await cluster.delayRequests({ api: "DescribeConfigs", delayMs: 0.5, count: Infinity });
    await plain.describeConfigs({ type: "topic", name: "a" });
    await endless.clear();
    await plain.describeConfigs({ type: "topic", name: "a" });
    expect([failed.hits(), endless.hits()]).toEqual([1, 1]);
    await expect(cluster.failRequests({ api: "Produce", error: "NOT_ENOUGH_REPLICA" as never })).rejects.toMatchObject({
      code: "ERR_INVALID_ARG_VALUE",
      message: expect.stringMatching(/^error must be .*did you mean NOT_ENOUGH_REPLICAS\?$/) as string,
    });
    const { url } = JSON.parse(process.env["TESTKIT_SHARED_CLUSTER"]!) as { url: string };
    expect((await fetch(`${url}/describe`, { method: "POST" })).status).toBe(401);

    expect(await cluster.metrics()).not.toContain('role="coordinator"');
    await cluster.reset();
    expect(await cluster.metrics()).toContain('role="coordinator",node="101"');
  } finally {
    await teardown();
  }
  expect(existsSync(cluster.dataDir)).toBe(false);
  expect(() => connectCluster()).toThrow("no shared cluster is running");
});

it("serves from a child process while the test blocks, and resets its services", async () => {
  await using cluster = await startCluster({ mode: "child", sasl: true, registry: true, sql: true, connect: true });
  const authorization = `Basic ${btoa(`admin:${cluster.client.sasl!.password}`)}`;
  const headers = { authorization, "content-type": "application/json" };
  const call = async (url: string, body?: object): Promise<unknown> => {
    const response = await fetch(url, { headers, ...(body && { method: "POST", body: JSON.stringify(body) }) });
    if (!response.ok) throw new Error(await response.text());
    return response.json();
  };
  const probe = `fetch("${cluster.registryUrl}/livez").then(({ status }) => process.stdout.write(String(status)))`;
  expect(execFileSync(process.execPath, ["-e", probe], { encoding: "utf8" })).toBe("200");

  const ksql =
    "CREATE STREAM a (n INT) WITH (kafka_topic='a', partitions=1, value_format='AVRO');" +
    "CREATE TYPE point AS STRUCT<x INT>; CREATE STREAM b AS SELECT * FROM a; INSERT INTO a VALUES (1);";
  await call(`${cluster.sqlUrl}/ksql`, { ksql, streamsProperties: { "auto.offset.reset": "earliest" } });
  const config = { "connector.class": "DatagenConnector", "kafka.topic": "c", quickstart: "users", iterations: "2" };
  await call(`${cluster.connectUrl}/connectors`, { name: "users", config });
  await Promise.all([cluster.waitForRecords("B", 1), cluster.waitForRecords("c", 2)]);

  await cluster.reset();
  expect(await call(`${cluster.registryUrl}/subjects?deleted=true`)).toEqual([]);
  expect(await call(`${cluster.connectUrl}/connectors`)).toEqual([]);
  expect(await call(`${cluster.sqlUrl}/ksql`, { ksql: "SHOW STREAMS;" })).toMatchObject([{ streams: [] }]);
  await call(`${cluster.sqlUrl}/ksql`, { ksql: "CREATE TYPE point AS STRUCT<x INT>;" });
});

it("reports why a child process cannot start", async () => {
  await expect(startCluster({ mode: "child", config: { "num.partitions": "many" } })).rejects.toThrow("num.partitions");
});

it("ends a child process and deletes its data when the process of the tests is killed", async () => {
  const program = `
    const { startCluster } = require("@moldau/testkit");
    startCluster({ mode: "child" }).then(({ bootstrap, dataDir }) => process.send({ bootstrap, dataDir }));
    setInterval(() => undefined, 1_000);`;
  const args = ["--import", "tsx", "--conditions=@moldau/source", "-e", program];
  const parent = spawn(process.execPath, args, { cwd: __dirname, stdio: ["ignore", "ignore", "inherit", "ipc"] });
  const [{ bootstrap, dataDir }] = (await once(parent, "message")) as [{ bootstrap: string[]; dataDir: string }];
  const client = connect(splitAddress(bootstrap[0]!)).on("error", () => undefined);
  await once(client, "connect");
  expect(existsSync(dataDir)).toBe(true);
  parent.kill("SIGKILL");
  await new Promise((resolve) => client.resume().on("close", resolve));
  expect(existsSync(dataDir)).toBe(false);
});
