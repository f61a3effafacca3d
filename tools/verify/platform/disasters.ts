// The events after which the shop runs on another cluster.
import type { MirrorReview, MirrorStatus } from "@moldau/extensions";
import { eventually, quietPeriod } from "@moldau/e2e-support";
import { SERVICES } from "../pipeline/platform";
import { commandsIn } from "./checks";
import { ADMIN, Cluster } from "./cluster";
import { JOBS, type LifeEvent } from "./life";
import { readTopic } from "./outputs";
import { APPLICATIONS, CLIENTS, FORMER_WORKER, type Shop } from "./shop";

type Workloads = MirrorReview["workloads"];

const SLOWLY = { timeoutMs: 180_000, intervalMs: 1_000 };

function sourceFlags(source: Cluster): string[] {
  return ["--source", source.bootstrap.join(), "--source-config", source.clientFile(ADMIN)];
}

export async function topicConfig(cluster: Cluster, name: string): Promise<Record<string, string | null>> {
  const entries = await cluster.withAdmin((admin) => admin.describeConfigs({ type: "topic", name }));
  return Object.fromEntries(entries.map((entry) => [entry.name, entry.value]));
}

function committedOffsets(cluster: Cluster): Promise<string[]> {
  return cluster.withAdmin(async (admin) => {
    const lines = [];
    for (const { groupId } of await admin.listGroups({ types: ["classic", "consumer", "streams"] })) {
      for (const { topic, partition, offset } of await admin.committedOffsets(groupId))
        if (offset >= 0) lines.push(`${groupId} ${topic}-${partition} ${offset}`);
    }
    return lines.sort();
  });
}

function catchUp(cluster: Cluster, mirror: string): Promise<string> {
  return cluster.moldau("mirror", "status", mirror, "--wait");
}

/** Does what the report of a restore or failover says. The lake gets a folder with the name of the new cluster. */
async function repairConnectors(shop: Shop, workloads: Workloads): Promise<void> {
  expect(workloads.filter(({ kind, isStopped }) => isStopped && kind !== "connector")).toEqual([]);
  for (const { repair = "", resume } of workloads) {
    if (repair.includes("a new topics.dir")) {
      shop.edit("connectors.yaml", { from: `topics.dir: ${shop.lakeFolder}`, to: `topics.dir: ${shop.cluster.name}` });
      shop.lakeFolder = shop.cluster.name;
      await shop.apply();
    }
    for (const command of commandsIn(repair)) await shop.follow(command);
    if (resume) await shop.follow(resume);
  }
}

async function expectTiered(cluster: Cluster): Promise<void> {
  expect(await topicConfig(cluster, "clicks")).toMatchObject({ "remote.storage.enable": "true" });
}

/** The backup is taken while the shop's programs are stopped. The database goes on. */
export const restore: LifeEvent = {
  // A backup does not have the finished jobs after an unfinished one.
  replays: [...JOBS, "declined"],
  async happen({ shop, traffic }) {
    await traffic.during(() => shop.stop(["sql", "connect", ...APPLICATIONS]));
    await shop.cluster.moldau("backup", "backup");
    await shop.stop(["registry", "rest"], "SIGKILL");
    await shop.cluster.stop("SIGKILL");
    await traffic.advance(5);

    shop.cluster = await Cluster.create(shop.machine, "restored", [shop.user]);
    const report = JSON.parse(await shop.cluster.moldau("restore", "backup", "--output", "json")) as {
      workloads: Workloads;
    };
    await shop.start(SERVICES);
    await repairConnectors(shop, report.workloads);
    await shop.start(APPLICATIONS);
  },
};

/** The model has no such letter, so the outputs differ if any sink ever delivers it. */
const LOST_LETTER = { order: -1, waitedMs: 0 };

/** The site loses its programs, then its link to the standby, and after some more clicks and a letter its cluster. */
export const failover: LifeEvent = {
  replays: [...JOBS, "declined", "sessions", "lake"],
  async happen(life) {
    const { shop, traffic } = life;
    const primary = shop.cluster;
    const standby = await Cluster.create(shop.machine, "standby", [shop.user]);
    // The pattern also matches the topic in which the failback sets the lost letter aside.
    shop.edit("connectors.yaml", { from: "topics: receipts,letters", to: "topics.regex: receipts|letters.*" });
    await shop.apply();

    await traffic.during(async () => {
      await standby.moldau("mirror", "create", "site", ...sourceFlags(primary), "--standby", "--primary-waits");
      await catchUp(standby, "site");
    });
    await shop.stop(CLIENTS, "SIGKILL");
    await eventually(async () => expect(await committedOffsets(standby)).toEqual(await committedOffsets(primary)), {
      intervalMs: 1_000,
    });
    await catchUp(standby, "site");
    // The check after a failover needs two readings of the offsets to know that nothing was in flight.
    await quietPeriod(10_000);
    await standby.untilHealthy();
    await standby.moldau("mirror", "pause", "site");
    const copied = (await readTopic(shop, "clicks")).map(({ value }) => value.id);
    await traffic.advance(2);
    await traffic.sendClicks();
    await shop.machine.run([...primary.kcat(ADMIN), "-P", "-t", "letters"], { input: JSON.stringify(LOST_LETTER) });
    const clicks = await readTopic(shop, "clicks");
    await primary.stop("SIGKILL");

    const report = JSON.parse(
      await standby.moldau("mirror", "failover", "site", "--yes", "--output", "json"),
    ) as MirrorStatus;
    const { partitions } = report.topics.find(({ name }) => name === "clicks")!;
    const ends = new Map(partitions.map(({ partition, handover }) => [partition, handover!.endOffset]));
    const lost = clicks.filter(({ partition, offset }) => offset >= ends.get(partition)!).map(({ value }) => value.id);
    expect(lost.filter((id) => copied.includes(id))).toEqual([]);
    console.log(`  the report excuses ${lost.length} clicks`);
    await shop.source.query("DELETE FROM input.clicks WHERE id = ANY($1)", [lost]);
    life.lost = { cluster: primary, clicks: lost };
    shop.cluster = standby;
    await expectTiered(standby);
    await shop.start(CLIENTS);
    await repairConnectors(shop, report.review!.workloads);
  },
};

/** The former primary returns with its Connect worker, which must not start its connectors. */
export const failback: LifeEvent = {
  async happen(life) {
    const { shop, traffic } = life;
    const [{ cluster: primary, clicks }, standby] = [life.lost!, shop.cluster];
    await primary.start();
    await primary.untilHealthy();
    await traffic.during(async () => {
      const url = await shop.startFormerWorker(primary);
      const tasks = [{ state: "UNASSIGNED", trace: expect.stringContaining("has taken them over") }];
      await eventually(async () => {
        const { text } = await shop.request(ADMIN, "connect", `${url}/connectors/mail/status`);
        expect(JSON.parse(text)).toMatchObject({ tasks });
      }, SLOWLY);
    });
    // A mirror does not copy passwords.
    await primary.moldau("user", "passwd", "shop", "--password-file", "secrets/shop/password");
    // Reminders and retries are still waiting, and no finished job after them may run again.
    await traffic.during(() => shop.stop(APPLICATIONS));
    for (const result of ["has taken its topics back", "nothing to take back"])
      expect(await primary.moldau("mirror", "failback", ...sourceFlags(standby), "--yes")).toContain(result);
    await Promise.all([shop.stop(SERVICES), shop.machine.stop(FORMER_WORKER)]);
    // The shop gives the standby up, so its connectors must not wait for it.
    await standby.moldau("mirror", "delete", "site", "--delete-topics", "--yes");
    await standby.stop("SIGKILL");
    await expectTiered(primary);
    shop.cluster = primary;
    const setAside = async (topic: string) =>
      (await readTopic(shop, `${topic}.unmirrored-1`)).map(({ value }) => value);
    expect((await setAside("clicks")).map(({ id }) => id).sort()).toEqual(clicks.toSorted());
    expect(await setAside("letters")).toEqual([LOST_LETTER]);
    await shop.start(CLIENTS);
    // The password was set by hand, which `diff` reports until it has been applied.
    await shop.apply();
  },
};
