// A secured cluster with a user, ACLs and a schema is lost, and restored with its roles in separate processes.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Acl, type ClientOptions, createAdmin, createProducer } from "@moldau/client";
import { eventually, type LocalCluster } from "../../../support/cluster";
import { isBrief } from "../../../support/suites";
import { Bucket, TIERED } from "../../../support/minio/bucket";
import { describeWithMinio } from "../with-minio";

const config = { "moldau.log.remote.upload.interval.ms": 500, "offsets.topic.num.partitions": 1 };
const SCHEMA = { type: "record", name: "Order", fields: [{ name: "restoredField", type: "string" }] };
const mayWrite: Acl = {
  resourceType: "topic",
  resourceName: "orders",
  patternType: "literal",
  principal: "User:alice",
  host: "*",
  operation: "write",
  permission: "allow",
};

function clientOf({ bootstrap, data }: LocalCluster, username: string, password: string): ClientOptions {
  return {
    bootstrap,
    tls: { ca: join(data, "security", "ca.crt") },
    sasl: { mechanism: "SCRAM-SHA-512", username, password },
  };
}

async function run(bucket: Bucket, args: string[]): Promise<string> {
  const program = bucket.moldau(args);
  assert.equal(await program.ended, 0, program.output);
  return program.output;
}

async function schemaCommand(bucket: Bucket, cluster: LocalCluster, ...args: string[]): Promise<string> {
  const properties = join(cluster.data, "security", "admin", "client.properties");
  return run(bucket, [
    "schema",
    ...args,
    "--registry",
    await cluster.serviceUrl("registry"),
    "--command-config",
    properties,
  ]);
}

async function fill(bucket: Bucket, cluster: LocalCluster): Promise<void> {
  const password = readFileSync(join(cluster.data, "security", "admin", "password"), "utf8").trim();
  await using admin = createAdmin(clientOf(cluster, "admin", password));
  await admin.createTopic({ name: "orders", configs: TIERED });
  await admin.alterUserScramCredentials([{ user: "alice", mechanism: "SCRAM-SHA-512", password: "alice's password" }]);
  await admin.createAcls([mayWrite]);
  await using producer = createProducer(clientOf(cluster, "alice", "alice's password"));
  await producer.send({ topic: "orders", value: "tea" });
  const file = join(cluster.data, "order.avsc");
  writeFileSync(file, JSON.stringify(SCHEMA));
  await schemaCommand(bucket, cluster, "register", "orders-value", file);
  const [schemas] = await admin.offsetsFor([{ topic: "_schemas", partition: 0, timestamp: "latest" }]);
  const uploaded = new RegExp(`^_schemas +0 +copy +0 +${schemas!.offset} .*\\norders +0 +tiered +0 +1 `, "m");
  await eventually(async () => assert.match(await run(bucket, ["bucket", "preview", ...bucket.options]), uploaded), {
    timeoutMs: 60_000,
  });
}

async function check(bucket: Bucket, cluster: LocalCluster): Promise<void> {
  assert.match(cluster.program.output, /The user admin has the password of the new cluster/);
  await using alice = createProducer(clientOf(cluster, "alice", "alice's password"));
  assert.equal((await alice.send({ topic: "orders", value: "coffee" })).offset, 1);
  await assert.rejects(alice.send({ topic: "_schemas", key: "k", value: "v" }), /authoriz/i);
  await using stranger = createAdmin(clientOf(cluster, "alice", "another password"));
  await assert.rejects(stranger.listTopics(), /password|authentic/i);
  assert.match(await schemaCommand(bucket, cluster, "show", "orders-value"), /restoredField/);
}

async function loseAndRestore(bucket: Bucket): Promise<void> {
  const data = mkdtempSync(join(tmpdir(), "moldau-tiering-secured-"));
  let cluster = await bucket.startCluster({ args: ["--secure"], config, data });
  try {
    await fill(bucket, cluster);
    await cluster.stop("SIGKILL");
    rmSync(data, { recursive: true });
    const shape = isBrief ? ["--controllers", "3"] : ["--controllers", "3", "--split", "--brokers", "2"];
    cluster = await bucket.startCluster({ args: ["--secure", "--restore", ...shape], config, data });
    await check(bucket, cluster);
  } finally {
    await cluster.stop();
    rmSync(data, { recursive: true, force: true });
  }
}

describeWithMinio("a secured cluster", (minio) => {
  test("a user's password and ACLs, a record's offset and a schema are restored", () =>
    loseAndRestore(new Bucket(minio(), "secured")));
});
