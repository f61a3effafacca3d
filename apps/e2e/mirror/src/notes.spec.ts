// The notes about groups, services and takeovers, each with its remedy. Each test has a mirror, a topic and a group with one name.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  type Acl,
  createConsumer,
  createProducer,
  createShareConsumer,
  createTransactionalProducer,
} from "@moldau/client";
import { eventually, remedied, until, useStallFreeTime } from "@moldau/e2e-support";
import type { MirrorOptions, MirrorSource, NewMirror } from "@moldau/extensions";
import { Site, startTwoClusters } from "./two-clusters";

const time = useStallFreeTime();

jest.setTimeout(120_000);

const DAY_MS = 86_400_000;
const PASSWORD = "mirror-7Qm3";
let source: Site, target: Site;

beforeAll(async () => {
  const config = {
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "group.consumer.max.session.timeout.ms": "120000",
    "offset.metadata.max.bytes": "8192",
    "transaction.state.log.num.partitions": "1",
    "transactional.id.expiration.ms": "2000",
    "transaction.remove.expired.transaction.cleanup.interval.ms": "200",
  };
  [source, target] = await startTwoClusters({}, { brokers: 2, config, sasl: { users: { mirror: PASSWORD } } });
  await Promise.all([permit("all", "cluster", "kafka-cluster"), permit("all", "topic"), permit("all", "group")]);
  await permit("describe", "transactional-id");
});
afterAll(() => Promise.all([source?.stop(), target?.stop()]));
afterEach(async () => {
  for (const { name, phase } of (await target.admin.mirror({ action: "describe" })).mirrors) {
    if (phase === "forwarding") await target.admin.mirror({ action: "cancel-cutover", name });
    await target.admin.mirror({ action: "delete", name, deletesTopics: true });
  }
});

const MIRROR_USER = { principal: "User:mirror", patternType: "literal", host: "*" } as const;
type Operation = Exclude<Acl["operation"], "unknown">;
type ResourceType = Exclude<Acl["resourceType"], "unknown">;

function permit(operation: Operation, resourceType: ResourceType, resourceName = "*") {
  return source.admin.createAcls([{ ...MIRROR_USER, permission: "allow", operation, resourceType, resourceName }]);
}

/** Takes a permission from the mirror's user, and returns the function that gives it back. */
async function revoke(operation: Operation, resourceType: ResourceType, resourceName: string) {
  const denial = { ...MIRROR_USER, permission: "deny", operation, resourceType, resourceName } as const;
  await source.admin.createAcls([denial]);
  return () => source.admin.deleteAcls([denial]);
}

function connection(): MirrorSource {
  const properties = {
    "security.protocol": "SASL_PLAINTEXT",
    "sasl.mechanism": "SCRAM-SHA-256",
    "sasl.username": "mirror",
    "sasl.password": PASSWORD,
  };
  return { bootstrap: [...source.cluster.bootstrap], properties };
}

function mirrorOf(name: string): NewMirror {
  const options = { topics: [`${name}*`], groups: [name], copiesAcls: false, schemaTopic: null };
  return { name, source: connection(), options };
}

const previewOf = (mirror: NewMirror) => async () =>
  (await target.admin.mirror({ action: "preview", ...mirror })).preview!.notes;
const status = async () => (await target.admin.mirror({ action: "describe" })).mirrors.flatMap(({ notes }) => notes);
const commit = (site: Site, name: string, offset: number) =>
  site.admin.commitOffsets(name, [{ topic: name, partition: 0, offset }]);

async function startMirror(name: string): Promise<void> {
  await source.cluster.createTopics({ [name]: { records: ["a", "b"] } });
  await target.admin.mirror({ action: "create", ...mirrorOf(name) });
  await target.untilCopied(name, source);
}

async function startMirrorWithGroup(name: string): Promise<void> {
  await startMirror(name);
  await commit(source, name, 1);
  await target.untilStatus(name, ({ groups }) => groups[0]?.state === "following");
}

test("a preview names the services that stay behind, and those that are replaced", async () => {
  const topic = "_connect-configs";
  const nothing = { groups: [], inputs: [], outputs: [], stateTopics: [] };
  for (const { admin } of [source, target]) {
    await admin.createTopic({ name: topic });
    const declaration = { ...nothing, stateTopics: [topic] };
    await admin.changeWorkload({ action: "declare", workload: { kind: "connect", name: "workers" }, declaration });
  }
  const workload = { kind: "connector", name: "reader", service: "workers" } as const;
  await source.admin.changeWorkload({ action: "declare", workload, declaration: nothing });
  const options: Partial<MirrorOptions> = { copiesAcls: false };
  const mirror: NewMirror = { name: "services", source: connection(), options };
  await remedied("services-left-behind", previewOf(mirror), () => (mirror.isStandby = true));
  await remedied("service-topics-replaced", previewOf(mirror), () => (options.excludedTopics = [topic]));
});

test("a preview names a setting that this cluster cannot apply", async () => {
  await source.cluster.createTopics({ safe: { replicationFactor: 2, configs: { "min.insync.replicas": "2" } } });
  await remedied("topic-setting-omitted", previewOf(mirrorOf("safe")), () =>
    source.admin.alterConfigs({ type: "topic", name: "safe" }, { "min.insync.replicas": null }),
  );
});

test("a source that cannot list its groups", async () => {
  await startMirror("unlisted");
  const fault = await source.cluster.failRequests({
    api: "ListGroups",
    error: "CLUSTER_AUTHORIZATION_FAILED",
    count: Infinity,
  });
  await remedied("preview-incomplete", previewOf(mirrorOf("unlisted")), () =>
    remedied("mirror-task-failing", status, () => fault.clear()),
  );
});

test("a topic whose name collides with one of this cluster", async () => {
  await startMirror("names");
  await target.admin.createTopic({ name: "names_new" });
  await source.admin.createTopic({ name: "names.new" });
  await remedied("topic-not-following", status, () => target.admin.deleteTopic("names_new"));
});

test("an offset whose metadata is too large for this cluster", async () => {
  const name = "large";
  await startMirrorWithGroup(name);
  await source.admin.commitOffsets(name, [{ topic: name, partition: 0, offset: 2, metadata: "x".repeat(5000) }]);
  await remedied("group-offsets-failing", status, () => commit(source, name, 2));
});

test("the settings of a group", async () => {
  const name = "settings";
  const setTimeoutAt = ({ admin }: Site, ms: string) =>
    admin.alterConfigs({ type: "group", name }, { "consumer.session.timeout.ms": ms });
  await setTimeoutAt(source, "90000");
  await startMirror(name);
  await remedied("group-settings-rejected", status, () => setTimeoutAt(source, "50000"));
  await setTimeoutAt(target, "55000");
  await remedied("group-settings-differ", status, () => setTimeoutAt(target, "50000"));
  await source.admin.alterShareGroupOffsets(name, [{ topic: name, partition: 0, offset: 1 }]);
  await remedied("group-settings-denied", status, await revoke("describe-configs", "group", name));
});

test("a cut-over without the permissions to write offsets and to create topics", async () => {
  const name = "denied";
  await startMirrorWithGroup(name);
  const grantRead = await revoke("read", "group", name);
  await target.admin.mirror({ action: "cutover", name });
  await commit(target, name, 2);
  await remedied("group-denied", status, grantRead);

  const topic = "denied-new";
  const grants = [await revoke("create", "topic", topic), await revoke("create", "cluster", "kafka-cluster")];
  await target.admin.createTopic({ name: topic });
  await remedied("topics-only-here", status, async () => {
    for (const grant of grants) await grant();
    await target.admin.deleteTopic(topic);
    await target.admin.createTopic({ name: topic });
  });
  await target.untilStatus(name, ({ topics }) => topics.some((each) => each.name === topic));
});

test("a share group of which the source shows only the start offset", async () => {
  const name = "queued";
  await startMirror(name);
  const fault = await source.cluster.failRequests({
    api: "ReadShareGroupState",
    error: "CLUSTER_AUTHORIZATION_FAILED",
    count: Infinity,
  });
  await source.admin.alterShareGroupOffsets(name, [{ topic: name, partition: 0, offset: 0 }]);
  async function work({ cluster }: Site): Promise<number[]> {
    await using worker = createShareConsumer({ ...cluster.client, groupId: name });
    await worker.subscribe([name]);
    const records = await until(async () => {
      const polled = await worker.poll(100);
      return polled.length > 0 && polled;
    });
    for (const record of records) worker.acknowledge(record, "accept");
    await worker.commit();
    return records.map(({ offset }) => offset);
  }
  await remedied("job-states-uncopied", status, async () => {
    expect(await work(source)).toEqual([0, 1]);
    await using producer = createProducer(source.cluster.client);
    await producer.send({ topic: name, value: "c" });
    await target.admin.mirror({ action: "cutover", name });
    expect(await work(target)).toEqual([2]);
  });
  await fault.clear();
});

test("a group that runs in both clusters", async () => {
  const name = "both";
  await startMirrorWithGroup(name);
  await target.admin.mirror({ action: "cutover", name });
  // A member learns only from a heartbeat that it is fenced.
  const options = { groupProtocol: "classic", heartbeatIntervalMs: 200_000, sessionTimeoutMs: 600_000 } as const;
  async function member({ cluster }: Site) {
    const consumer = createConsumer({ ...cluster.client, groupId: name, ...options });
    await consumer.subscribe([name]);
    await until(async () => (await consumer.poll(50)).length > 0);
    return consumer;
  }
  await using here = await member(target);
  await using there = await member(source);
  await there.commit();
  await remedied("group-taken-back", status, () => here.close());

  await remedied("groups-overlapped", status, () => time.shiftWallTime(DAY_MS));
  time.shiftWallTime(-DAY_MS);
});

test("a failover with an open transaction and a stopped partition", async () => {
  const name = "damaged";
  await startMirror(name);
  await source.cluster.createTopics({ "damaged-open": {} });
  // The source expires an idle transactional id soon, perhaps before its first record.
  await using open = await eventually(async () => {
    const producer = createTransactionalProducer({ ...source.cluster.client, transactionalId: name });
    try {
      await producer.initTransactions();
      await producer.beginTransaction();
      await producer.send({ topic: "damaged-open", value: "undecided" });
      return producer;
    } catch (error) {
      await producer.close();
      throw error;
    }
  });
  await target.untilCopied(name, source, 2);

  await target.admin.mirror({ action: "pause", name });
  await target.untilStatus(name, ({ lagSeconds }) => lagSeconds);
  await using producer = createProducer(source.cluster.client);
  for (const value of ["lost", "next"]) await producer.send({ topic: name, value });
  await source.admin.deleteRecords([{ topic: name, partition: 0, beforeOffset: 3 }]);
  await target.admin.mirror({ action: "resume", name });
  await target.untilStatus(name, ({ topics }) => topics.some(({ partitions }) => partitions[0]!.stop));
  await target.failOver(name);
  await remedied("stopped-before-failover", status, () =>
    remedied("transactions-aborted", status, () => target.admin.mirror({ action: "delete", name })),
  );
  await remedied("transactional-producers", previewOf(mirrorOf(name)), () => open.abortTransaction());
});

test("credentials without a key, and with another key", async () => {
  const name = "sealed";
  await source.cluster.createTopics({ [name]: {} });
  const dataDir = mkdtempSync(join(tmpdir(), "moldau-mirror-notes-"));
  let site = await Site.start({ dataDir });
  const restartWith = async (key: string) => {
    await site.stop();
    site = await Site.start({ dataDir, config: { "moldau.mirror.encryption.key": key } });
  };
  const notes = async () => (await site.status(name)).notes;
  const update = () => site.admin.mirror({ action: "update", name, source: connection() });
  try {
    await site.admin.mirror({ action: "create", ...mirrorOf(name) });
    await remedied("credentials-unencrypted", notes, () => restartWith("0123456789abcdef").then(update));
    await restartWith("fedcba9876543210");
    await remedied("source-settings-unusable", notes, update);
  } finally {
    await site.stop();
    rmSync(dataDir, { recursive: true, force: true });
  }
});

test("a preview names the partitions whose leaders do not report their offsets", async () => {
  await source.cluster.createTopics({ offline: {} });
  const fault = await source.cluster.failRequests({
    api: "ListOffsets",
    error: "LEADER_NOT_AVAILABLE",
    count: Infinity,
  });
  await remedied("source-leaders-unreachable", previewOf(mirrorOf("offline")), () => fault.clear());
});
