// The events after which the shop runs on another cluster.
import type { MirrorStatus } from "@moldau/base";
import { eventually, until } from "@moldau/e2e-support";
import { SERVICES } from "../pipeline/platform";
import { commandsIn } from "./checks";
import { ADMIN, Cluster } from "./cluster";
import { JOBS, type LifeEvent } from "./life";
import { readTopic } from "./outputs";
import { APPLICATIONS, CLIENTS } from "./shop";

interface RestoreReport {
  workloads: { kind: string; name: string; isStopped: boolean; problem?: string; repair?: string; resume?: string }[];
}

/** By default, a mirror omits the topics of Connect and SQL; see pending.ts. */
const ALL_TOPICS = ["--topic", "*", "--topic", "_*"];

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

/** A repartition topic stops if its application deletes records before they are copied. The status then advises a resync. */
async function catchUp(cluster: Cluster, mirror: string): Promise<void> {
  await until(`mirror ${mirror} has caught up`, async () => {
    const { status, output } = await cluster.attempt("mirror", "status", mirror, "--wait");
    const purged = output.match(/\S+-repartition(?=-\d+\b.* \(expired\):)/g) ?? [];
    if (status !== 0 && purged.length === 0) throw new Error(output);
    for (const topic of new Set(purged)) await cluster.moldau("mirror", "resync", mirror, topic, "--yes");
    return status === 0;
  });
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
    const report = JSON.parse(await shop.cluster.moldau("restore", "backup", "--output", "json")) as RestoreReport;
    expect(report.workloads.filter(({ kind, isStopped }) => isStopped && kind !== "connector")).toEqual([]);
    await shop.start(SERVICES);
    for (const { repair = "", resume } of report.workloads) {
      if (repair.includes("a new topics.dir")) {
        shop.lakeFolder = "restored";
        shop.edit("connectors.yaml", { from: "topics.dir: topics", to: "topics.dir: restored" });
        await shop.apply();
      }
      for (const command of commandsIn(repair)) await shop.follow(command);
      if (resume) await shop.follow(resume);
    }
    await shop.start(APPLICATIONS);
  },
};

/** The site loses its programs, then its link to the standby, and after some more clicks its cluster. */
export const failover: LifeEvent = {
  replays: [...JOBS, "declined", "sessions", "lake"],
  async happen(life) {
    const { shop, traffic } = life;
    const primary = shop.cluster;
    const standby = await Cluster.create(shop.machine, "standby", [shop.user]);
    const create = ["mirror", "create", "site", ...sourceFlags(primary)];
    life.defaultMirrorPlan = await standby.moldau(...create, "--dry-run");
    await traffic.during(async () => {
      await standby.moldau(...create, ...ALL_TOPICS);
      await catchUp(standby, "site");
    });
    await shop.stop(CLIENTS, "SIGKILL");
    await eventually(async () => expect(await committedOffsets(standby)).toEqual(await committedOffsets(primary)), {
      intervalMs: 1_000,
    });
    await catchUp(standby, "site");
    await standby.moldau("mirror", "pause", "site");
    const copied = (await readTopic(shop, "clicks")).map(({ value }) => value.id);
    await traffic.advance(2);
    await traffic.sendClicks();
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
    life.lostCluster = primary;
    shop.cluster = standby;
    await shop.start(CLIENTS);
    // A mirror does not copy the settings of tiering.
    await shop.apply();
  },
};

export const failback: LifeEvent = {
  async happen(life) {
    const { shop, traffic, checks } = life;
    const [primary, standby] = [life.lostCluster!, shop.cluster];
    await primary.start();
    await primary.untilHealthy();
    await traffic.during(async () => {
      await primary.moldau("mirror", "create", "back", ...sourceFlags(standby), ...ALL_TOPICS, "--failback");
      await catchUp(primary, "back");
    });
    // A mirror copies neither passwords, nor the finished jobs after an unfinished one.
    await primary.moldau("user", "passwd", "shop", "--password-file", "secrets/shop/password");
    await traffic.send();
    await checks.outputs();
    await shop.stop(CLIENTS);
    await catchUp(primary, "back");
    // A promotion is declined if a busy machine takes too long for it.
    await eventually(() => primary.moldau("mirror", "promote", "back", "--yes"));
    await primary.moldau("mirror", "delete", "back", "--yes");
    await standby.stop("SIGKILL");
    life.tieringSurvivedFailback = (await topicConfig(primary, "clicks"))["remote.storage.enable"] === "true";
    shop.cluster = primary;
    await shop.start(CLIENTS);
    await shop.apply();
  },
};
