// Topic policies on a secured cluster, through the command line and the client. The tests continue from each other.
import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { KafkaError } from "@moldau/base";
import { type Admin, type ClientEvent, createAdmin, createProducer, type TopicPolicy } from "@moldau/client";
import { startCluster, type TestCluster } from "@moldau/testkit";

const launcher = join(__dirname, "../../../cli/bin/moldau.cjs");
const violation = (rule: RegExp) => ({
  code: KafkaError.POLICY_VIOLATION,
  message: expect.stringMatching(rule) as string,
});

let cluster: TestCluster;
let admin: Admin, bob: Admin;
const warnings: string[] = [];

jest.setTimeout(90_000);

beforeAll(async () => {
  const config = { "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer" };
  cluster = await startCluster({ brokers: 2, config, offsetsTopic: false, sasl: { users: { bob: "bob-secret" } } });
  const onEvent = (event: ClientEvent) =>
    event.type === "policy-warning" && warnings.push(`${event.topic}: ${event.message}`);
  admin = createAdmin({ ...cluster.client, onEvent });
  bob = createAdmin({
    ...cluster.client,
    sasl: { mechanism: "SCRAM-SHA-256", username: "bob", password: "bob-secret" },
  });
  const topics = { resourceType: "topic", resourceName: "*", patternType: "literal" } as const;
  await admin.createAcls([{ ...topics, principal: "User:bob", host: "*", operation: "all", permission: "allow" }]);
  await admin.createTopic({ name: "old", partitions: 3, replicationFactor: 2, configs: { "retention.ms": "-1" } });
});

afterAll(async () => {
  await Promise.all([admin?.close(), bob?.close()]);
  await cluster?.stop();
});

function moldau(line: string): Promise<{ status: unknown; out: string; err: string }> {
  const { username, password } = cluster.client.sasl as { username: string; password: string };
  const file = join(cluster.dataDir, "admin.properties");
  const login = `sasl.jaas.config=ScramLoginModule required username="${username}" password="${password}";`;
  writeFileSync(file, `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-512\n${login}\n`);
  const env = { MOLDAU_BOOTSTRAP: cluster.bootstrap.join() };
  return new Promise((resolve) =>
    execFile(process.execPath, [launcher, ...line.split(" "), "--command-config", file], { env }, (error, out, err) =>
      resolve({ status: error === null ? 0 : error.code, out, err }),
    ),
  );
}

const set = (policy: TopicPolicy) => admin.policies({ action: "set", policy });

it("sets a policy, and lists the topics that violate it", async () => {
  const rules = "--name-pattern [a-z]+ -p ..2 -r 2 -c retention.ms=..604800000";
  expect((await moldau(`policy set base ${rules}`)).out).toMatch(/^set policy base; existing topics have 2 violations/);
  expect((await moldau("policy list")).out).toMatch(
    /^base +\* +reject +name=\[a-z\]\+ partitions=\.\.2 replication-factor=2 retention\.ms=\.\.604800000$/m,
  );
  expect(await moldau("policy violations")).toMatchObject({
    status: 1,
    out: expect.stringMatching(/^old +reject .*partitions is at most 2, but it is 3\.\nold .*unlimited/m) as string,
  });
});

it("checks each way of creating or changing a topic", async () => {
  await expect(bob.createTopic({ name: "A", replicationFactor: 2 })).rejects.toMatchObject(violation(/name matches/));
  await expect(bob.createPartitions("old", 4)).rejects.toMatchObject(violation(/at most 2/));
  await bob.alterConfigs({ type: "topic", name: "old" }, { "retention.ms": "999999999999" });
  await expect(bob.alterConfigs({ type: "topic", name: "old" }, { "retention.ms": "-1" })).rejects.toMatchObject(
    violation(/unlimited/),
  );
  const replicas = (await admin.describeTopics(["old"]))[0]!.partitions[0]!.replicas.slice(1);
  expect(await admin.reassignPartitions([{ topic: "old", partition: 0, replicas }])).toMatchObject([
    { error: violation(/replication factor is 2/) },
  ]);
  await expect(admin.createQueue({ name: "jobs", partitions: 3 })).rejects.toMatchObject(violation(/at most 2/));
  await using producer = createProducer(cluster.client);
  await expect(producer.send({ topic: "Auto", value: "a" })).rejects.toMatchObject({
    code: KafkaError.POLICY_VIOLATION,
  });
  await producer.send({ topic: "old", value: "a" });
  // This creates the internal topic, which has other names and more partitions than the policy allows.
  await admin.commitOffsets("readers", [{ topic: "old", partition: 0, offset: 1 }]);
});

it("lets only administrators read, change or ignore policies", async () => {
  const denied = { code: KafkaError.CLUSTER_AUTHORIZATION_FAILED };
  await expect(bob.policies({ action: "delete", name: "base" })).rejects.toMatchObject(denied);
  await expect(bob.policies({ action: "violations" })).rejects.toMatchObject(denied);
  await expect(bob.createTopic({ name: "B", ignorePolicies: true })).rejects.toMatchObject(violation(/name matches/));
  await admin.createTopic({ name: "B", ignorePolicies: true });
});

it("rejects a policy that it could not enforce", async () => {
  await expect(set({ name: "p", namePattern: "(?=a)" })).rejects.toThrow(/not valid in RE2's syntax/);
  await expect(set({ name: "p", partition: { max: 1 } } as TopicPolicy)).rejects.toThrow(/field partition .* unknown/);
  await expect(set({ name: "p", namePattern: "a".repeat(9000) })).rejects.toThrow(/more than 8192 bytes/);
});

it("warns the client of each kind of change", async () => {
  await admin.policies({ action: "delete", name: "base" });
  const limits = { partitions: { max: 1 }, replicationFactor: { min: 2 }, configs: { "segment.ms": { min: 1000 } } };
  await set({ name: "advice", prefix: "w", warnOnly: true, ...limits });
  await admin.createTopic({ name: "w", partitions: 2, replicationFactor: 2 });
  await admin.createPartitions("w", 3);
  await admin.alterConfigs({ type: "topic", name: "w" }, { "segment.ms": "999" });
  const replicas = (await admin.describeTopics(["w"]))[0]!.partitions[0]!.replicas.slice(0, 1);
  await admin.reassignPartitions([{ topic: "w", partition: 0, replicas }]);
  expect(warnings.map((each) => /^w: Policy 'advice' .* but it is (\d+)/.exec(each)?.[1])).toEqual([
    "2",
    "3",
    "999",
    "1",
  ]);
  expect(await moldau("topic create w2 -p 1 -r 1")).toEqual({
    status: 0,
    out: "created topic w2\n",
    err: "warning: topic w2: Policy 'advice' requires that the replication factor is at least 2, but it is 1.\n",
  });
});
