// What operators do on a bad day, as the manual describes it, and what each procedure must achieve.
import { lastRestoreOf } from "@moldau/cluster-bucket";
import { GROUP_METADATA_TOPIC } from "@moldau/metadata";
import { Cluster, copyOf } from "./cluster";
import type { DamagedSegment } from "./damage";
import type { Procedure, RecoveryEvent } from "./events";
import { check, type Topic, TOPICS } from "./model";
import { SCHEMAS_TOPIC } from "./registry";
import {
  acceptsRecord,
  committedOffset,
  configure,
  deleteRecords,
  deleteTopic,
  EARLIEST_LOCAL,
  offsetOf,
  readAll,
  remoteLogs,
} from "./requests";
import type { Scene } from "./scene";

const RESTORE = { "moldau.remote.storage.restore": "true" };
const GRACE_KEY = "moldau.remote.storage.deleted.topic.retention.ms";
const TIERED = ["plain", "transactional"] as const;

type Loss = DamagedSegment & { readonly topic: string; readonly isLocal: boolean };
/** `damage` applies the event's damages, and returns the segment among them. */
type Run = (scene: Scene, damage: () => Loss | undefined, event: RecoveryEvent) => Promise<void>;

export async function runEvent(scene: Scene, event: RecoveryEvent): Promise<void> {
  const { kind, damages } = event;
  const { random } = scene;
  await scene.write();
  await scene.cluster.sleep(random.pick([0, 0, 300, 1_500]));
  const topic = random.pick([...TIERED, ...TIERED, "compacted", SCHEMAS_TOPIC, GROUP_METADATA_TOPIC]);
  const [topicId, localOffset] = [scene.idOf(topic), await offsetOf(scene.cluster, topic, EARLIEST_LOCAL)];
  const damage = () => {
    const segment = scene.damage.apply(damages, { topicId, random });
    scene.site.note(`-- damage in ${topic} ${segment?.key ?? ""}`);
    return segment && { ...segment, topic, isLocal: segment.baseOffset >= localOffset };
  };
  await procedures[kind](scene, damage, event);
  await scene.compare();
  if (damages.length === 0 && kind !== "failing-store") await scene.expectNoAlarm();
  await scene.write();
  await scene.compare();
  await scene.heal();
}

const procedures: Record<Procedure, Run> = {
  async upload(scene, damage) {
    const loss = damage();
    await scene.upload({ verifies: true });
    if (loss && !loss.isLocal) await settleWhileRunning(scene, loss);
  },

  async offload(scene, damage) {
    const { cluster } = scene;
    await scene.upload();
    const loss = damage();
    if (loss && !loss.isLocal) await settleWhileRunning(scene, loss);
    for (const topic of TIERED) {
      await configure(cluster, { topic, name: "local.retention.ms", value: "0" });
      await cluster.until(
        "local retention",
        async () => (await offsetOf(cluster, topic, EARLIEST_LOCAL)) >= scene.logs[topic].endOffset,
      );
      await configure(cluster, { topic, name: "local.retention.ms", value: null });
    }
    await cluster.sleep(1_100);
  },

  async restart(scene, damage, event) {
    const end = await mayLeaveTransactionOpen(scene, event);
    const disks = await scene.stop();
    damage();
    await scene.start({ disks });
    if (!end || scene.random.chance(0.6)) return end?.();
    // What the clean stop has uploaded must also outlast the next leader.
    await scene.cluster.sleep(2_000);
    await scene.cluster.kill();
    await restore(scene);
  },

  async crash(scene, damage) {
    const disks = await scene.cluster.kill();
    damage();
    await scene.start({ disks });
  },

  async repair(scene, damage) {
    const disks = await scene.stop();
    const loss = damage();
    if (loss) await settle(scene, loss, { mayAbandon: false });
    await scene.checkBucket("repair");
    check((await scene.checkBucket("verify")).length === 0, "unrepaired", "damage remains after a repair");
    await scene.start({ disks });
  },

  async restore(scene, damage, event) {
    await mayLeaveTransactionOpen(scene, event);
    await scene.stop();
    const loss = damage();
    if (loss) await settle(scene, loss, { mayAbandon: true });
    await restore(scene);
  },

  async "last-commit"(scene) {
    await scene.commitWithLateMarker();
    await scene.stop();
    await restore(scene);
  },

  async disaster(scene, damage) {
    await scene.cluster.kill();
    damage();
    const lost = (await scene.checkBucket("verify")).filter(({ outcome }) => outcome === "lost");
    // Only the last index has the outcomes of the transactions that are open at the bucket's end.
    check(
      lost.every(({ defect }) => defect.includes("outcome of a transaction")),
      "unrepaired",
      JSON.stringify(lost),
    );
    for (const { key } of lost) scene.damage.putBack(key);
    await restore(scene);
  },

  async "older-disks"(scene, damage, event) {
    const { site, random } = scene;
    const kind = random.pick(["backup", "snapshot", "snapshot"] as const);
    let older = copyOf((await saveAndContinue(scene, event)).older, kind);
    damage();
    const before = fingerprint(scene);
    site.store.failure = random.chance(0.75) ? random.pick(["down", "key-disabled"] as const) : undefined;
    // A supervisor restarts the nodes again and again.
    for (let starts = site.store.failure ? 1 + random.below(4) : 0; starts > 0; starts--) {
      const cluster = new Cluster(site, { disks: older });
      if (kind === "backup") await expectRejection(cluster, "is a copy");
      // Without the store, nothing distinguishes a volume's snapshot from a restart, which must serve.
      else await cluster.until("a record during the outage", () => acceptsRecord(cluster, "plain"));
      if (kind === "snapshot" && starts === 1) {
        site.store.failure = undefined;
        const { message } = await cluster.until("the stop after the outage", () => cluster.failure);
        check(message.includes("those records are only there"), "unreported", message);
      }
      older = await cluster.kill();
    }
    site.store.failure = undefined;
    for (let starts = 1 + random.below(2); starts > 0; starts--) {
      const cluster = new Cluster(site, { disks: older });
      await expectRejection(cluster, "is newer than this cluster's disks");
      older = await cluster.kill();
    }
    check(fingerprint(scene) === before, "bucket-changed", "a cluster on older disks has changed the bucket");
    await restore(scene);
  },

  async "older-brokers"(scene, damage, event) {
    const { older, current } = await saveAndContinue(scene, event);
    damage();
    const copies = [...copyOf(older, scene.random.pick(["backup", "snapshot"] as const))];
    await scene.start({
      disks: new Map([...current, ...copies.filter(([nodeId]) => scene.site.brokers.includes(nodeId))]),
    });
  },

  async snapshot(scene) {
    const { cluster, random } = scene;
    // The metadata comes to rest, so that only the logs of the snapshot are older.
    await cluster.sleep(1_100);
    const disks = copyOf(cluster.disks, random.pick(["backup", "snapshot"] as const));
    await scene.write();
    await scene.upload();
    await cluster.kill();
    await scene.start({ disks });
  },

  async "second-cluster"(scene, damage) {
    damage();
    const restores = scene.random.chance(0.3);
    const second = new Cluster(scene.site, { config: restores ? RESTORE : {} });
    await expectRejection(second, restores ? "force" : "contains");
    await second.kill();
  },

  async "failing-store"(scene) {
    const { site, random, logs } = scene;
    const { store } = site;
    const offset = logs.plain.safeOffset;
    store.failure = random.pick(["full", "full", "read-only", "key-disabled", "down"] as const);
    await scene.start({ disks: await (random.chance(0.5) ? scene.stop() : scene.cluster.kill()) });
    await scene.write();
    await scene.compare(store.failure === "full" || store.failure === "read-only" ? TOPICS : ["compacted", "local"]);
    await expectUnhealthy(scene, "plain");
    if (store.failure === "full" && offset > logs.plain.startOffset) {
      store.freesSpace = true;
      await deleteRecords(scene.cluster, "plain", offset);
      store.freesSpace = false;
      logs.plain.drop(0, (logs.plain.startOffset = offset));
      scene.damage.forgetVersions();
    }
    store.failure = undefined;
  },

  async undelete(scene, damage) {
    const { cluster, random } = scene;
    const name = random.pick(["transactional", "compacted"] as const);
    const isOpen = random.chance(0.3);
    if (isOpen) await scene.writeAfterOpenTransaction(name);
    await configure(cluster, { name: GRACE_KEY, value: "3600000" });
    scene.site.store.failure = random.chance(0.3) ? "down" : undefined;
    await deleteTopic(cluster, name);
    await cluster.sleep(random.pick([0, 2_000]));
    scene.site.store.failure = undefined;
    if (random.chance(0.5)) {
      const disks = await scene.stop();
      // Only the last index would have the outcome of that transaction.
      if (!isOpen) damage();
      await (random.chance(0.5) ? scene.start({ disks }) : restore(scene, { deleted: name }));
    }
    await scene.cluster.admin.createTopics([
      { name, partitions: -1, replicationFactor: -1, configs: [["moldau.undelete", "true"]] },
    ]);
    await scene.cluster.sleep(1_100);
  },
};

/** A restore may lose only what was neither uploaded on request nor by a clean stop, and must report where it ends. */
async function restore(scene: Scene, { deleted = "" } = {}): Promise<void> {
  const isForced = scene.random.chance(0.8);
  await scene.start({ config: { ...RESTORE, "moldau.remote.storage.restore.force": String(isForced) } });
  const { partitions } = (await lastRestoreOf(scene.site.store.connect()))!;
  scene.schemas.noteRestore();
  for (const log of Object.values(scene.logs).filter(({ topic }) => topic !== deleted)) {
    const { endOffset, problem } = partitions.find(({ topic }) => topic === log.topic)!;
    check(problem === undefined, "unrepaired", `the restore reports that ${problem}`);
    check(
      endOffset >= log.safeOffset,
      "wrong-records",
      `${log.topic} ends at ${endOffset} instead of ${log.safeOffset}`,
    );
    log.drop(endOffset);
  }
  const offset = await committedOffset(scene.cluster);
  const plainEnd = partitions.find(({ topic }) => topic === "plain")!.endOffset;
  check(
    scene.commits.some((each) => Math.min(each, plainEnd) === offset),
    "wrong-records",
    `the group was restored at ${offset}`,
  );
  scene.commits = [offset];
  await scene.cluster.sleep(1_100);
}

async function saveAndContinue(scene: Scene, event: RecoveryEvent) {
  const older = await scene.stop();
  await scene.start({ disks: older });
  await scene.write();
  await mayLeaveTransactionOpen(scene, event);
  return { older, current: await scene.stop() };
}

/** A transaction that overlaps the manifest's end has its outcome only in the last index, so it excludes damage. */
async function mayLeaveTransactionOpen(scene: Scene, { damages }: RecoveryEvent) {
  const { random } = scene;
  if (random.chance(0.5)) return undefined;
  const topic = random.pick(["transactional", "compacted"] as const);
  return scene.writeAfterOpenTransaction(topic, { overlaps: damages.length === 0 });
}

/** The last copy of a segment is damaged. That must be reported, and both remedies must work. */
async function settle(scene: Scene, loss: Loss, { mayAbandon }: { mayAbandon: boolean }): Promise<void> {
  const isTiered = TIERED.some((each) => each === loss.topic);
  const findings = await scene.checkBucket("verify");
  const lost = findings.filter(({ outcome }) => outcome === "lost");
  // An earlier copy of a compacted log may have the same records.
  check((isTiered ? lost : findings).length > 0, "unreported", `${loss.key} is ${loss.harm}`);
  scene.reportedLosses++;
  const isNamed = lost.every(({ key }) => key === loss.key);
  if (!mayAbandon || !isTiered || !isNamed || loss.harm === "archived" || scene.random.chance(0.5))
    return scene.damage.putBack(loss.key);
  await scene.checkBucket("accept-loss");
  scene.logs[loss.topic as Topic].drop(loss.baseOffset, loss.endOffset);
  scene.damage.forgetVersions();
}

async function settleWhileRunning(scene: Scene, loss: Loss): Promise<void> {
  const log = scene.logs[loss.topic as Topic];
  // The leader's cache may still have the records.
  const read = await readAll(scene.cluster, loss.topic, log.startOffset);
  if (read) log.compare(read);
  await scene.upload();
  if (!read || loss.harm !== "corrupt") await expectUnhealthy(scene, loss.topic);
  const isWhollyRemote = loss.endOffset <= (await offsetOf(scene.cluster, loss.topic, EARLIEST_LOCAL));
  await settle(scene, loss, { mayAbandon: isWhollyRemote });
  await scene.upload();
  // For some seconds, the leader rejects the failed read without trying again.
  if (!read) await scene.cluster.sleep(5_000);
}

async function expectUnhealthy({ cluster }: Scene, topic: string): Promise<void> {
  await cluster.until(`a problem of ${topic} in health`, async () =>
    (await remoteLogs(cluster)).some(({ topicName, remoteError }) => topicName === topic && remoteError !== undefined),
  );
}

/** The cluster must stop with this text, and accept no record before. */
async function expectRejection(cluster: Cluster, text: string): Promise<void> {
  const { message } = await cluster.until(`a cluster's stop with "${text}"`, async () => {
    check(!(await acceptsRecord(cluster, "plain")), "wrong-records", "a cluster that must stop has accepted a record");
    return cluster.failure;
  });
  check(message.includes(text), "unreported", message);
}

function fingerprint({ site }: Scene): string {
  return [...site.store.objects]
    .flatMap(([key, { version }]) => (key.startsWith("probe-") ? [] : `${key}@${version}`))
    .join();
}
