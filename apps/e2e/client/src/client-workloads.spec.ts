import {
  type Admin,
  createAdmin,
  createProducer,
  createTransactionalProducer,
  createWorker,
  createWorkloadReporter,
} from "@moldau/client";
import { eventually, isApacheKafka } from "@moldau/e2e-support";
import { examineHealth, readGroupLag } from "@moldau/inspect";
import { startCluster, type TestCluster } from "@moldau/testkit";

// Workload records, incidents and lag, as health checks see them.

let cluster: TestCluster;
let admin: Admin;
beforeAll(async () => {
  cluster = await startCluster({
    config: { "moldau.group.lag.interval.ms": "100", "transaction.state.log.num.partitions": "1" },
  });
  admin = createAdmin(cluster.client);
});
afterAll(async () => {
  await admin.close();
  await cluster.stop();
});

const itInMoldau = isApacheKafka ? it.skip : it;
const recordOf = async (name: string) =>
  (await admin.describeWorkloads())!.workloads.find((each) => each.name === name);
const expectProblems = (...texts: string[]) =>
  eventually(async () =>
    expect((await examineHealth(admin)).problems).toEqual(texts.map((text) => expect.stringContaining(text))),
  );

itInMoldau("records whether a queue should have a worker, and that its jobs were deleted", async () => {
  const queue = await admin.createQueue({ name: "mails", partitions: 1 });
  for (let run = 0; run < 2; run++) {
    const worker = createWorker({ ...cluster.client, ...queue });
    const running = worker.run(() => undefined);
    await eventually(async () => expect(await recordOf("mails")).toMatchObject({ target: "running" }));
    await Promise.all([worker.close(), running]);
    expect(await recordOf("mails")).toMatchObject({ target: "stopped", inputs: ["mails"], outputs: ["dlq.mails"] });
  }
  await using producer = createProducer(cluster.client);
  await producer.send({ topic: "mails", value: "job" });
  await admin.deleteRecords([{ topic: "mails", partition: 0, beforeOffset: 1 }]);
  await expectProblems("queue mails: Jobs in mails were deleted");
  await admin.changeWorkload({ action: "acknowledge", workload: { kind: "queue", name: "mails" } });
  await expectProblems();
  await admin.deleteTopic("mails");
  await eventually(async () => expect(await recordOf("mails")).toBeUndefined());
});

itInMoldau("shows an incident to health and to all readers downstream until it is resolved", async () => {
  const reporter = createWorkloadReporter({ client: cluster.client, workload: { kind: "streams", name: "sums" } });
  reporter.declare({ groups: ["sums"], inputs: [], outputs: ["totals"], stateTopics: [] });
  reporter.openIncident({ key: "overflow", message: "A sum is wrong.", repair: "Reset it." });
  expect(reporter.isBehind).toBe(true);
  await reporter.flush();
  expect(reporter.isBehind).toBe(false);
  await expectProblems("sums: A sum is wrong. Reset it.");
  const declaration = { groups: ["ranks"], inputs: ["totals", "top"], outputs: ["top"], stateTopics: [] };
  await admin.changeWorkload({ action: "declare", workload: { kind: "streams", name: "ranks" }, declaration });
  await eventually(async () =>
    expect(await admin.describeWorkloads({ withIncidents: true })).toMatchObject({ affectedTopics: ["totals", "top"] }),
  );
  expect(await examineHealth(admin, { scope: "cluster" })).toMatchObject({ status: "healthy" });
  reporter.resolveIncident("overflow");
  await reporter.close({ isClean: false });
  expect(await recordOf("sums")).toMatchObject({ target: "running", incidents: [] });
});

itInMoldau("keeps the incident of a terminated query until its topic is deleted or it is acknowledged", async () => {
  const service = { kind: "sql", groupId: "servers", instance: "a", clientId: "", isLeader: true } as const;
  const report = (...names: string[]) =>
    admin.reportService({
      ...service,
      internalTopics: [],
      workloads: names.map((name) => ({
        name,
        detail: "",
        state: "running",
        reads: [],
        writes: [name],
        rate: 0,
        errors: 0,
      })),
    });
  const query = (name: string) => ({ kind: "query", name, service: "servers" }) as const;
  const names = ["accepted", "deleted", "recreated"];
  await report(...names);
  for (const name of names) {
    await admin.createTopic({ name });
    const incident = { key: "k", message: "Rows are missing.", repair: "Resume it.", atMs: 0 };
    await admin.changeWorkload({ action: "open-incident", workload: query(name), incident });
  }
  await admin.deleteTopic("recreated");
  await admin.createTopic({ name: "recreated" });
  await report();
  await expectProblems("Only its results remain. Delete accepted", "Only its results remain. Delete deleted");
  expect(await admin.describeWorkloads()).toMatchObject({ affectedTopics: ["accepted", "deleted"] });
  await admin.changeWorkload({ action: "acknowledge", workload: query("accepted") });
  await admin.deleteTopic("deleted");
  for (const name of names) await eventually(async () => expect(await recordOf(name)).toBeUndefined());
});

itInMoldau("counts one unread record as lag, but not the markers after the last one", async () => {
  await admin.createTopic({ name: "results", partitions: 1 });
  await using first = createTransactionalProducer({ ...cluster.client, transactionalId: "first" });
  await using second = createTransactionalProducer({ ...cluster.client, transactionalId: "second" });
  const record = { topic: "results", value: "x" };
  await first.transaction(() => first.send(record).then(() => second.transaction(() => second.send(record))));
  await admin.commitOffsets("finished", [{ topic: "results", partition: 0, offset: 2 }]);
  await admin.commitOffsets("behind", [{ topic: "results", partition: 0, offset: 1 }]);
  await eventually(async () => {
    const { stages } = (await admin.describePipeline({ stages: true }))!;
    const secondsOf = (group: string) => stages.find(({ name }) => name === group)?.lagSeconds;
    expect(secondsOf("behind")).toBeGreaterThan(0.5);
    expect(secondsOf("finished")).toBe(0);
  });
  expect(await readGroupLag(admin, "finished", Date.now())).toMatchObject({ lag: 0, lagSeconds: 0 });
  expect(await readGroupLag(admin, "behind", Date.now())).toMatchObject({ lag: 3 });
});

itInMoldau("knows the age of a backlog that predates the coordinator's samples", async () => {
  await admin.createTopic({ name: "old", partitions: 1 });
  await using producer = createProducer(cluster.client);
  await producer.send({ topic: "old", value: "x", timestampMs: Date.now() - 3_600_000 });
  await admin.commitOffsets("late", [{ topic: "old", partition: 0, offset: 0 }]);
  await eventually(async () => {
    const { stages } = (await admin.describePipeline({ stages: true }))!;
    expect(stages.find(({ name }) => name === "late")?.lagSeconds).toBeGreaterThanOrEqual(3_600);
  });
});
