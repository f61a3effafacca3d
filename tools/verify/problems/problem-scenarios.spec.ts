// Problems of health and doctor on a real cluster.
import { execFile } from "node:child_process";
import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { type Admin, createAdmin, createProtocolClient, createWorkloadReporter } from "@moldau/client";
import { remedied } from "@moldau/e2e-support";
import { STOPPED_BY_RESTORE } from "@moldau/extensions";
import { examineHealth } from "@moldau/inspect";
import { type Diagnosis, incident, type IncidentId } from "@moldau/problems";
import { ApiKey, readProduceResponse, writeProduceRequest } from "@moldau/protocol";
import { buildBatch } from "@moldau/record-batch";
import { startCluster, type TestCluster } from "@moldau/testkit";
import { startLocalCluster } from "../../support/cluster";

const launcher = join(__dirname, "../../../apps/cli/bin/moldau.cjs");
let cluster: TestCluster;
let admin: Admin;

beforeAll(async () => {
  cluster = await startCluster({
    brokers: 3,
    offsetsTopic: false,
    config: { "transaction.partition.verification.enable": "false" },
  });
  admin = createAdmin(cluster.client);
});
afterAll(async () => {
  await admin.close();
  await cluster.stop();
});

function moldau(command: string, bootstrap = cluster.bootstrap): Promise<{ stdout: string }> {
  const env = { MOLDAU_BOOTSTRAP: bootstrap.join() };
  return promisify(execFile)(process.execPath, [launcher, ...command.split(" ").slice(1)], { env });
}

async function startUp(...args: string[]) {
  const up = await startLocalCluster({ args: ["--brokers", "3", ...args] });
  return { bootstrap: up.bootstrap, stop: () => up.stop("SIGKILL") };
}

const findingsOf = async (client: Admin) => (await examineHealth(client)).checks.flatMap(({ findings }) => findings);
const health = () => findingsOf(admin);
async function doctor(bootstrap = cluster.bootstrap) {
  const { stdout } = await moldau("moldau doctor --output json", bootstrap).catch(
    (failure: { stdout: string }) => failure,
  );
  return (JSON.parse(stdout) as Diagnosis[]).map(({ id, message, fix }) => ({ id, message: `${message} -> ${fix}` }));
}

it("names the state topics that lack replicas in one line", async () => {
  const stateTopics = ["app-a-changelog", "app-b-changelog", "app-c-changelog"];
  await admin.createTopic({ name: "input", replicationFactor: 2 });
  await admin.createTopic({ name: stateTopics[0]! });
  for (const name of stateTopics.slice(1)) await admin.createTopic({ name, replicationFactor: 1 });
  const declaration = { groups: ["app"], inputs: ["input"], outputs: [], stateTopics };
  await admin.changeWorkload({ action: "declare", workload: { kind: "streams", name: "app" }, declaration });
  await remedied("state-topics-lack-replicas", health, (message) => {
    expect(message).toMatch(/^2 state topics of streams application app have 1 replica instead of 2/);
    return moldau(/`(.*)`/.exec(message)![1]!);
  });
});

it("finds nothing to warn of after moldau up --brokers 3 and the README's first topic", async () => {
  const { bootstrap, stop } = await startUp();
  try {
    await moldau("moldau topic create orders --partitions 3", bootstrap);
    const { stdout } = await moldau("moldau doctor", bootstrap);
    expect(stdout).toMatch(/^ok +replication/im);
    // The disk of the machine that runs the test may be nearly full.
    expect(stdout).not.toMatch(/^(warning|error)\b(?! +disks:)/im);
  } finally {
    await stop();
  }
});

it("ends the doctor's findings about a topic", async () => {
  const { bootstrap, stop } = await startUp("--racks", "a,b,c");
  const [run, observe] = [(command: string) => moldau(command, bootstrap), () => doctor(bootstrap)];
  try {
    await run("moldau topic create single --replication-factor 1 --config min.insync.replicas=3");
    await remedied("single-replica", observe, (message) => run(message.split("-> ")[1]!.replace("NAME…", "single")));
    await remedied("min-isr-too-high", observe, () => run("moldau config set topic single min.insync.replicas=2"));
  } finally {
    await stop();
  }
});

it("ends the hold of a restore with its topic", async () => {
  await admin.createTopic({ name: `app${STOPPED_BY_RESTORE}`, replicationFactor: 3 });
  await remedied("stopped-by-restore", health, (message) => admin.deleteTopic(/the topic (\S+)/.exec(message)![1]!));
});

it("reports the stray log with which a broker starts", async () => {
  const stray = join(cluster.dataDir, "broker-3", `old-0.${"0".repeat(32)}-stray`);
  mkdirSync(stray);
  await cluster.restart();
  await remedied("stray-logs", health, (message) => rmSync(/such as (.*);/.exec(message)![1]!, { recursive: true }));
});

it("reports a transaction that no coordinator knows, until the printed command aborts it", async () => {
  await cluster.createTopics({ blocked: {} });
  const produce = {
    key: ApiKey.Produce,
    name: "Produce",
    min: 9,
    max: 9,
    write: writeProduceRequest,
    read: readProduceResponse,
  };
  const producer = { producerId: 7_000, producerEpoch: 0, baseSequence: 0, transactional: true };
  const records = buildBatch({ records: [{ key: null, value: null, timestamp: Date.now() }], ...producer });
  const topicData = [{ name: "blocked", partitionData: [{ index: 0, records }] }];
  const client = createProtocolClient(cluster.client);
  const leader = { nodeId: await cluster.leaderOf("blocked"), connection: 0, timeoutMs: 30_000 };
  const { responses } = await client.request(leader, produce, {
    transactionalId: "lost",
    acks: -1,
    timeoutMs: 20_000,
    topicData,
  });
  await client.close();
  expect(responses[0]!.partitionResponses[0]!.errorCode).toBe(0);
  await remedied("transaction-hanging", health, (message) => moldau(/moldau txn abort .*\d/.exec(message)![0]));
}, 240_000);

it("reports the checks that a cluster does not support", async () => {
  let client: Admin = { ...admin, describePipeline: () => Promise.resolve(undefined) };
  await remedied(
    "check-unsupported",
    () => findingsOf(client),
    () => (client = admin),
  );
});

it("reports what a user may not see, until that user gets the permission", async () => {
  const config = { "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer" };
  await using secured = await startCluster({ config, offsetsTopic: false, sasl: { users: { eve: "eve-7Qm3" } } });
  await using owner = createAdmin(secured.client);
  await using eve = createAdmin({
    ...secured.client,
    sasl: { mechanism: "SCRAM-SHA-256", username: "eve", password: "eve-7Qm3" },
  });
  const grant = (resourceType: "cluster" | "group", resourceName: string) =>
    owner.createAcls([
      {
        principal: "User:eve",
        operation: "describe",
        resourceType,
        resourceName,
        patternType: "literal",
        host: "*",
        permission: "allow",
      },
    ]);
  const lost = { atMs: 1, ...incident("lost-jobs", { subject: "jobs" }) };
  await owner.changeWorkload({ action: "open-incident", workload: { kind: "queue", name: "mails" }, incident: lost });
  await remedied(
    "check-denied",
    () => findingsOf(eve),
    () => grant("cluster", "kafka-cluster"),
  );
  await remedied(
    "hidden-problem",
    () => findingsOf(eve),
    () => grant("group", "mails"),
  );
});

// This provokes no cause, so it is no scenario. It shows that each declared incident is stored, reported and acknowledged.
const [table, text] = [{ subject: "public.orders" }, { message: "Rows are missing." }];
const [query, application] = [
  { query: "Q", sink: "TOTALS", ...text },
  { applicationId: "app", ...text },
];
const INCIDENTS: Record<IncidentId, object> = {
  "stale-rows": { command: "moldau connect snapshot", ...table, ...text },
  "surplus-rows": { ...table, ...text },
  "missed-changes": text,
  "rejected-updates": { remedies: ["Add a key."], ...text },
  "withdrawn-tables": text,
  "repeated-rows": table,
  "versioned-table": table,
  "skipped-updates": table,
  "incomplete-rows": table,
  "unordered-cascade": table,
  "rewound-cascade": table,
  "attached-partition": { table: "public.all", ...table },
  "waiting-rows": { subject: "0", table: "orders", error: "It is not unique." },
  "pending-repair": { error: "It is too long.", ...table },
  "rebuilding-copy": table,
  "waiting-view-copy": { connectorName: "reports", reason: "The view daily does not exist." },
  "outdated-columns": { source: "shop", error: "A view depends on it.", ...table },
  "unconverted-rows": { rows: 1, table: "moldau_rebuild_saved", ...table },
  "differing-copy": { source: "shop", sink: "reports", different: 0, missing: 0, extra: 1, ...table },
  "removed-rows": { place: "the table moldau_removed_rows of reports", ...table },
  "blocked-partition": { subject: "orders-0", error: "It is too long." },
  "missed-records": { subject: "orders", connectorName: "sink", partition: "orders-0", offset: 1, nextOffset: 5 },
  "truncated-log": { subject: "orders", connectorName: "sink", offset: 3, reason: "the log was truncated" },
  rewound: { subject: "orders-0", skipped: "Offsets are skipped.", advice: "Reset them." },
  mapping: { subject: "orders:price", mapping: "The field is mapped as long" },
  "skipped-documents": { subject: "orders", position: "orders-0@1", error: "It conflicts." },
  "taken-ids": { subject: "orders", position: "orders-0@1" },
  "moved-keys": { subject: "orders", reason: "the sink is behind" },
  "split-line": { file: "app.log", position: 9 },
  "replaced-file": { file: "app.log", position: 9 },
  "full-page": { subject: "orders", offset: "7", ...text },
  "newest-first": { subject: "orders", mode: "LINK_HEADER" },
  lost_input: query,
  misplaced_key: query,
  invalid_row: query,
  inexact_value: query,
  null_group: query,
  late_row: query,
  missing_column: query,
  changed_key: query,
  "lost-input": application,
  "lost-state": application,
  "late-records": application,
  "unmerged-input": application,
  "lost-jobs": { subject: "jobs" },
  "restored-topic": { subject: "orders", connectorName: "sink", names: ["orders"] },
  "lost-input-before-restore": { names: ["orders"] },
  "further-incidents": {},
};

it("reports each incident under its id, until it is acknowledged", async () => {
  const workload = { kind: "streams", name: "damaged" } as const;
  const reporter = createWorkloadReporter({ client: cluster.client, workload });
  const raised = Object.entries(INCIDENTS).map(([id, facts]) => ({
    id,
    ...incident(id as IncidentId, facts as never),
  }));
  for (const each of raised) reporter.openIncident(each);
  await reporter.flush();
  // Concurrent scenarios share one examination of the cluster.
  let examined: ReturnType<typeof health> | undefined;
  const shared = () => (examined ??= health().finally(() => (examined = undefined)));
  const scenarios = raised.map(({ id, key, message, repair }) =>
    remedied(id, shared, (printed) => {
      expect([printed, printed.includes("undefined")]).toEqual([
        `streams application damaged: ${message} ${repair}`,
        false,
      ]);
      return admin.changeWorkload({ action: "acknowledge", workload, key });
    }),
  );
  await Promise.all(scenarios);
  await reporter.close({ isClean: true });
});
