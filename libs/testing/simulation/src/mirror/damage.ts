// Events at the source after which a partition must stop, keep its records, and name the reason.
import type { MirrorStop } from "@moldau/extensions";
import { nameOf } from "../clients/client";
import type { Damage } from "./mirror-plan";
import { check, type Log } from "./model";
import type { Operator } from "./operator";
import { newestLog, offsetOf, replicaLogs } from "./read-logs";
import type { Site } from "./site";
import type { Stage } from "./stage";
import { writeRecords } from "./writers";

/** No application uses it, so the checks of the other topics have no exceptions. */
export const FRAGILE = { topic: "fragile", partition: 0 } as const;

const STOPS: Record<Damage, readonly MirrorStop["kind"][]> = {
  "unclean-election": ["diverged"],
  truncation: ["diverged"],
  // The mirror may look between the deletion and the creation.
  recreation: ["recreated", "deleted"],
  deletion: ["deleted"],
  expiry: ["expired"],
};

export function isDamage(kind: string): kind is Damage {
  return kind in STOPS;
}

export async function createTopic(
  stage: Stage,
  site: Site,
  topic: Parameters<Site["admin"]["createTopic"]>[0],
): Promise<void> {
  const exists = () => site.image.topicsByName.has(topic.name);
  await stage.until(`the creation of ${topic.name}`, () => exists() || site.admin.createTopic(topic).then(exists));
  await stage.spread(site);
}

export async function createFragileTopic(stage: Stage, site: Site): Promise<void> {
  const configs = { "min.insync.replicas": "1", "unclean.leader.election.enable": "true" };
  await createTopic(stage, site, { name: FRAGILE.topic, partitions: 1, configs });
}

/** Damages the source's topic, checks the stop, and applies a remedy. Returns whether the topic is still mirrored. */
export async function damageSource(stage: Stage, operator: Operator, damage: Damage): Promise<boolean> {
  const { source, target } = operator;
  await writeRecords(stage, source, FRAGILE, 3);
  await operator.catchUp([FRAGILE]);
  operator.damaged.add(FRAGILE.topic);
  stage.count(damage);
  const end = stage.disturb();
  const copied = await DAMAGES[damage](stage, operator);
  await stage.until(`the recovery of ${source.name}`, () => source.isWhole);
  end();

  const stopOf = ({ topics }: { topics: { name: string; partitions: { stop?: MirrorStop }[] }[] }) =>
    topics.find(({ name }) => name === FRAGILE.topic)?.partitions[0]?.stop;
  const stop = await operator.status(`a stop after the ${damage}`, stopOf, "mirror-unreported");
  const isNamed = STOPS[damage].includes(stop.kind) && stop.message !== "";
  check(isNamed, "mirror-unreported", `the ${damage} is reported as ${stop.kind}: ${stop.message}`);
  stage.count(`stop ${stop.kind}`);
  if (stage.random.chance(0.3)) {
    await operator.command({ action: "resume" });
    await stage.spread(target);
    await operator.status("the stop after resume", stopOf, "mirror-unreported");
  }

  const isKept = damage === "deletion" || stage.random.chance(0.4);
  if (isKept) await operator.command({ action: "failover", topics: [FRAGILE.topic] });
  const difference = (await newestLog(target, FRAGILE))
    .slice(0, isKept ? copied.endOffset : Infinity)
    .differenceFrom(copied);
  const startOffset = await stage.until("the log start offset", () => offsetOf(target, FRAGILE, "start"));
  const change = difference ?? `log start offset ${startOffset}`;
  check(
    !difference && startOffset === 0,
    "mirror-stopped-partition-changed",
    `after the ${damage}, ${target.name} has ${change}`,
  );
  if (!isKept) await resync(stage, operator);
  return !isKept;
}

async function resync(stage: Stage, operator: Operator): Promise<void> {
  const { source, target } = operator;
  await operator.command({ action: "resync", topic: FRAGILE.topic });
  await stage.spread(target);
  operator.damaged.clear();
  await writeRecords(stage, source, FRAGILE, 1);
  await operator.catchUp([FRAGILE]);
  const startOffset = await stage.until("the log start offset", () => offsetOf(source, FRAGILE, "start"));
  let difference: string | undefined;
  const isEqual = async () => {
    const original = (await newestLog(source, FRAGILE)).slice(startOffset, Infinity);
    difference = (await replicaLogs(target, FRAGILE)).map((log) => log.differenceFrom(original)).find(Boolean);
    return difference === undefined;
  };
  await stage.until(() => `the resync: ${difference}`, isEqual, "mirror-batches-differ");
}

/** Each returns the target's log at the time of the damage. */
const DAMAGES: Record<Damage, (stage: Stage, operator: Operator) => Promise<Log>> = {
  async "unclean-election"(stage, operator) {
    const { source } = operator;
    const leader = source.node(source.stateOf(FRAGILE)!.leader);
    const followers = source.nodesOf("broker").filter((node) => node !== leader);
    for (const node of followers) node.crash("process");
    await stage.until("the ISR to shrink", () => source.stateOf(FRAGILE)!.isr.length === 1);
    const copied = await copyMore(stage, operator);
    leader.crash("process");
    for (const node of followers) node.start();
    const isElected = () => ![-1, leader.nodeId].includes(source.stateOf(FRAGILE)!.leader);
    await stage.until(
      "an unclean election",
      () => isElected() || source.admin.electLeaders("unclean", [FRAGILE]).then(isElected),
    );
    await writeRecords(stage, source, FRAGILE, stage.random.pick([0, 1, 2, 5]));
    leader.start();
    return copied;
  },

  /** The only replica loses the end of its log, as in a power cut. */
  async truncation(stage, operator) {
    const { source } = operator;
    const broker = source.nodesOf("broker")[0]!;
    const path = `/data/${nameOf(FRAGILE)}/${"0".repeat(20)}.log`;
    const before = Buffer.from(broker.disk.contentOf(path));
    const copied = await copyMore(stage, operator);
    const mend = stage.random.chance(0.5) ? stage.link.cut("everything") : undefined;
    broker.crash("process");
    broker.disk.setContent(path, before);
    broker.start();
    await writeRecords(stage, source, FRAGILE, stage.random.pick([0, 1, 2, 5]));
    mend?.();
    return copied;
  },

  async recreation(stage, operator) {
    const mend = stage.random.chance(0.5) ? stage.link.cut("everything") : undefined;
    const copied = await DAMAGES.deletion(stage, operator);
    await createFragileTopic(stage, operator.source);
    await writeRecords(stage, operator.source, FRAGILE, stage.random.pick([1, 6]));
    mend?.();
    return copied;
  },

  async deletion(stage, { source, target }) {
    const copied = await newestLog(target, FRAGILE);
    const isGone = () => !source.image.topicsByName.has(FRAGILE.topic);
    await stage.until("the deletion", () => isGone() || source.admin.deleteTopic(FRAGILE.topic).then(isGone));
    await stage.spread(source);
    return copied;
  },

  async expiry(stage, operator) {
    const { source, target } = operator;
    await operator.command({ action: "pause" });
    await stage.spread(target);
    // A fetch that began before the pause may still return records.
    await stage.sleep(1_500);
    const copied = await newestLog(target, FRAGILE);
    await writeRecords(stage, source, FRAGILE, 3);
    await deleteRecords(stage, source, { ...FRAGILE, beforeOffset: copied.endOffset + 2 });
    await operator.command({ action: "resume" });
    return copied;
  },
};

async function copyMore(stage: Stage, operator: Operator): Promise<Log> {
  await writeRecords(stage, operator.source, FRAGILE, 2);
  await operator.catchUp([FRAGILE]);
  return newestLog(operator.target, FRAGILE);
}

export async function deleteRecords(
  stage: Stage,
  site: Site,
  start: { topic: string; partition: number; beforeOffset: number },
): Promise<void> {
  await stage.until("DeleteRecords", async () => !(await site.admin.deleteRecords([start]))[0]!.error);
}
