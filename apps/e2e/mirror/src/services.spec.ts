// Both clusters run Connect and SQL all the time. The tests continue from each other.
import { appendFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { eventually, quietPeriod, until } from "@moldau/e2e-support";
import { type Site, startTwoClusters } from "./two-clusters";

jest.setTimeout(180_000);

const folder = mkdtempSync(join(tmpdir(), "moldau-standby-"));
const file = join(folder, "lines");
const name = "site";
let source: Site, target: Site;

beforeAll(async () => {
  const options = {
    sql: true,
    connect: { config: { "connector.allowed.paths": folder, "offset.flush.interval.ms": "100" } },
  };
  [source, target] = await startTwoClusters(options, options);
});
afterAll(async () => {
  await Promise.all([source?.stop(), target?.stop()]);
  rmSync(folder, { recursive: true, force: true });
});

async function post(url: string, body: object): Promise<void> {
  const response = await fetch(url, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify(body),
  });
  if (!response.ok) throw new Error(await response.text());
}

function expectResults(site: Site, values: string[]): Promise<void> {
  return eventually(async () => expect((await site.read("loud")).map((each) => each.split(":")[1])).toEqual(values), {
    timeoutMs: 90_000,
  });
}

async function expectWaiting({ cluster }: Site): Promise<void> {
  for (const url of [`${cluster.connectUrl}/connectors`, `${cluster.sqlUrl}/info`])
    await eventually(async () => expect(await (await fetch(url)).text()).toContain("is a standby"));
  await target.untilStatus(name, ({ topics }) => topics.every(({ state }) => state !== "saving"));
  await target.untilCopied(name, source);
}

test("a standby has the connectors and queries, which wait", async () => {
  appendFileSync(file, "a\n");
  await source.cluster.createTopics({ lines: {} });
  const config = {
    "connector.class": "FileStreamSource",
    file,
    topic: "lines",
    "value.converter": "org.apache.kafka.connect.storage.StringConverter",
  };
  await post(`${source.cluster.connectUrl}/connectors`, { name: "reader", config });
  const ksql = `CREATE STREAM lines (line STRING) WITH (KAFKA_TOPIC='lines', VALUE_FORMAT='DELIMITED');
    CREATE STREAM loud WITH (KAFKA_TOPIC='loud') AS SELECT UCASE(line) AS line FROM lines;`;
  await post(`${source.cluster.sqlUrl}/ksql`, { ksql, streamsProperties: { "auto.offset.reset": "earliest" } });
  await expectResults(source, ["A"]);
  await until(async () => (await target.admin.describeWorkloads())!.workloads.length === 2);

  const wanted = { name, source: { bootstrap: [...source.cluster.bootstrap] } };
  await eventually(async () => {
    const { preview } = await target.admin.mirror({ action: "preview", ...wanted });
    expect(JSON.stringify(preview!.notes)).toMatch(/connectors reader .* stay behind.*--standby/);
  });
  for (let i = 0; i < 2; i++) await target.admin.mirror({ action: "create", ...wanted, isStandby: true });
  await expectWaiting(target);
  expect((await target.promote(name)).promotion!.reasons.join()).toContain("still runs reader at the source");
});

test("a rehearsal continues the queries but starts no connector, and both wait again afterwards", async () => {
  await quietPeriod(3_000);
  await target.failOver(name);
  const { review } = await target.untilStatus(name, (status) => status.review);
  expect(review!.workloads).toMatchObject([
    { kind: "query", isStopped: false },
    { kind: "connector", isStopped: true },
  ]);
  expect(review!.text).toContain("the source still responds");
  const reader = `${target.cluster.connectUrl}/connectors/reader`;
  await eventually(async () => expect(await (await fetch(`${reader}/status`)).text()).toContain("STOPPED"));
  await fetch(`${reader}/resume`, { method: "PUT" });
  appendFileSync(file, "b\n");
  for (const site of [source, target]) await expectResults(site, ["A", "B"]);

  await target.admin.mirror({ action: "standby", name });
  await expectWaiting(target);
  expect(await target.read("loud")).toEqual(await source.read("loud"));
});

test("a failover stops those whose output is behind their offsets", async () => {
  await target.admin.mirror({ action: "pause", name });
  await target.untilStatus(name, ({ lagSeconds }) => lagSeconds);
  appendFileSync(file, "c\n");
  await expectResults(source, ["A", "B", "C"]);
  // Each line takes two offsets, with the marker of its transaction.
  await source.admin.deleteRecords([{ topic: "lines", partition: 0, beforeOffset: 6 }]);
  await target.admin.mirror({ action: "resume", name });
  await target.untilStatus(name, ({ topics }) =>
    topics.some(({ lagRecords, partitions }) => partitions[0]!.stop && lagRecords === 2),
  );
  await quietPeriod(3_000);
  await target.failOver(name);
  const { review, topics } = await target.untilStatus(name, (status) => status.review);
  expect(topics.find((topic) => topic.name === "lines")!.partitions[0]!.handover).toMatchObject({
    endOffset: 4,
    sourceEndOffset: 6,
    stop: { kind: "expired" },
  });
  expect(review!.workloads.map(({ isStopped }) => isStopped)).toEqual([true, true]);
  await eventually(async () =>
    expect(await (await fetch(`${target.cluster.connectUrl}/connectors/reader/status`)).text()).toContain("STOPPED"),
  );
});

test("the failback from a standby includes them", async () => {
  const wanted = { name, source: { bootstrap: [...target.cluster.bootstrap] }, isFailback: true };
  const { mirrors } = await source.admin.mirror({ action: "create", ...wanted });
  expect(mirrors[0]!.options).toMatchObject({ topics: ["*", "_moldau-*"], excludedTopics: [], deletedTopics: "keep" });
});
