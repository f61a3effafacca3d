// Follows docs/operations/after-a-restore.md with real services. All intervals have their defaults.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { RestoreReport } from "@moldau/cluster-bucket";
import { eventually } from "../../../support/cluster";
import { Bucket } from "../../../support/minio/bucket";
import { describeWithMinio } from "../with-minio";
import { PATIENCE, Platform, range, type Site } from "./platform";

type Report = Pick<RestoreReport, "workloads" | "rebuilds">;

const CLICKS = "CTAS_ALL_CLICKS_0";
const SLOWLY = { ...PATIENCE, intervalMs: 5000 };
const root = mkdtempSync(join(tmpdir(), "moldau-platform-"));
afterAll(() => rmSync(root, { recursive: true, force: true, maxRetries: 5 }));

function siteOf({ url, minio }: Bucket, directory = mkdtempSync(join(root, "site-"))): Site {
  return {
    directory,
    env: minio.env,
    options: ["-o", "remote.log.storage.system.enable=true", "-o", `moldau.remote.storage.url=${url}`],
  };
}

async function reportOf(platform: Platform, command: string, site?: Site): Promise<Report> {
  return JSON.parse(await platform.shell(`moldau ${command} --output json ${site?.options.join(" ") ?? ""}`)) as Report;
}

function expectProblems({ workloads }: Report, names: readonly string[]): void {
  const found = workloads!.filter(({ problem }) => problem !== undefined).map(({ name }) => name);
  assert.deepEqual([workloads!.length, found.sort()], [5, [...names].sort()], JSON.stringify(workloads, undefined, 2));
}

/** Runs the report's own commands. */
async function repair(platform: Platform, { workloads, rebuilds }: Report, sinkFolder: string): Promise<void> {
  await platform.expectConnectorsStopped();
  await platform.configureSink(sinkFolder);
  for (const { script } of rebuilds!) {
    writeFileSync(join(root, "rebuild.sql"), script);
    await platform.shell("moldau sql -f ../rebuild.sql");
  }
  for (const { kind, repair, resume } of workloads!) {
    if (kind !== "query" && repair !== undefined) await platform.shell(repair.split("`")[1]!);
    if (kind === "connector") await platform.shell(resume!);
  }
}

/** Each input has `count` records, and gets ten more. */
async function expectCounting(platform: Platform, count: number): Promise<void> {
  for (const topic of ["clicks", "visits"]) {
    await platform.send(topic, 10);
    await platform.expectTotal(topic, count + 10);
  }
  await platform.runCounter(count + 10);
}

async function fillAndUpload(production: Platform, site: Site): Promise<void> {
  await production.fill();
  await eventually(async () => {
    await production.shell("moldau cluster upload");
    // The sink's target may get ahead as long as the cluster runs.
    expectProblems(await reportOf(production, "bucket preview", site), ["export"]);
  }, SLOWLY);
}

async function contentOf(bucket: Bucket): Promise<Map<string, Buffer | undefined>> {
  const store = await bucket.open();
  const content = new Map<string, Buffer | undefined>();
  for (const key of await bucket.keys("")) content.set(key, await store.get(key));
  store.close();
  return content;
}

describeWithMinio("a platform", (minio) => {
  test("a rehearsal changes nothing", async () => {
    const bucket = new Bucket(minio(), "rehearsal");
    const site = siteOf(bucket);
    await using production = await Platform.start(site);
    await fillAndUpload(production, site);
    await assert.rejects(Platform.start(site, ["--restore"]), /is still writing/);

    await using rehearsal = await Platform.start(site, ["--restore", "--read-only"]);
    await production.send("clicks", 7);
    await production.cluster.stop();
    const before = await contentOf(bucket);
    await rehearsal.expectConnectorsStopped();
    await rehearsal.expectJobs(range(5, 10));
    await expectCounting(rehearsal, 30);
    await rehearsal.shell("moldau topic delete jobs && moldau cluster upload");
    await rehearsal.cluster.stop();
    await using restarted = await Platform.start(site, [], { data: rehearsal.cluster.data });
    assert.equal(Number(await restarted.shell("moldau consume clicks -e | wc -l")), 40);
    await restarted.shell("moldau cluster health --wait 60");
    await restarted.cluster.stop();
    assert.deepEqual(await contentOf(bucket), before);
    await assert.rejects(
      Platform.start(site, ["--restore", "--read-only"], { data: production.cluster.data }),
      /owns its bucket/,
    );
  });

  test("after a loss, the report's commands repair exactly what disagrees", async () => {
    const site = siteOf(new Bucket(minio(), "loss"));
    await using production = await Platform.start(site);
    await fillAndUpload(production, site);
    const lagging = ["clicks", "lines", "_schemas"];
    for (const topic of lagging)
      await production.shell(`moldau config set topic ${topic} remote.log.copy.disable=true`);
    const lostId = await production.register("lost");
    await production.send("clicks", 15);
    production.appendLines(10, 20);
    await production.expectTotal("clicks", 45);
    await production.runCounter(45);
    await production.awaitSourceOffset();
    await production.shell("moldau cluster upload");
    await production.cluster.stop("SIGKILL");

    await using restored = await Platform.start(site, ["--restore"]);
    console.log(restored.cluster.program.output);
    const report = await reportOf(restored, "bucket report", site);
    expectProblems(report, [CLICKS, "counter", "feed", "export"]);
    for (const topic of lagging) await restored.shell(`moldau config unset topic ${topic} remote.log.copy.disable`);
    assert((await restored.register("refunds")) > lostId);
    assert.equal(await restored.register("payments"), 1);
    assert.match(await restored.shell("moldau sql -e 'SHOW QUERIES'"), new RegExp(`${CLICKS}.*PAUSED`));
    await assert.rejects(restored.shell("moldau sql -e 'SELECT * FROM all_clicks'"), /restore/);
    await assert.rejects(restored.runCounter(30), /A restore has stopped counter/);
    await repair(restored, report, "second");
    await expectCounting(restored, 30);
    await restored.expectExported("second", range(0, 20));
    await restored.expectJobs(range(5, 10));
  });

  test("after a clean stop of separate processes, everything agrees", async () => {
    const site = siteOf(new Bucket(minio(), "stop"));
    const production = await Platform.start(site, ["--split", "--brokers", "2"]);
    await production.fill().finally(() => production.cluster.stop());
    await using restored = await Platform.start(site, ["--restore"]);
    const report = await reportOf(restored, "bucket report", site);
    expectProblems(report, []);
    await repair(restored, report, "first");
    restored.appendLines(10, 20);
    await expectCounting(restored, 30);
    await restored.expectExported("first", range(0, 20));
  });

  test("a backup of a quiet moment continues", async () => {
    const site = siteOf(new Bucket(minio(), "source"));
    await using production = await Platform.start(site);
    await production.fill();
    await production.shell("moldau backup backup");
    const lostId = await production.register("lost");
    await production.cluster.stop("SIGKILL");
    await using restored = await Platform.start(siteOf(new Bucket(minio(), "target"), site.directory));
    const report = await reportOf(restored, "restore backup");
    expectProblems(report, ["export"]);
    assert((await restored.register("refunds")) > lostId);
    await repair(restored, report, "second");
    await expectCounting(restored, 30);
    await restored.expectExported("second", range(0, 10));
    await restored.expectJobs(range(5, 10));
  });
});
