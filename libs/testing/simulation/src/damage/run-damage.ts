import { type NodeId, SeededRandom } from "@moldau/base";
import { cordonedBrokers } from "@moldau/metadata";
import type { World } from "../world";
import { expectVote } from "./controllers";
import { type DamagePlan, describeIncident, TOPICS } from "./damage-plan";
import { runIncident } from "./incidents";
import { Broken } from "./model";
import { checkStoredLosses } from "./outage-checks";
import { Scene } from "./scene";

const RUN_MS = 1_800_000;

/** The model test of damaged replicas. It ends at the first violation, and adds the state of all replicas to it. */
export async function runIncidents(world: World, plan: DamagePlan): Promise<{ acked: number; polled: number }> {
  const scene = new Scene(world, plan);
  let isDone = false;
  world.startNodes();
  world.admin.client.run(async () => {
    await play(scene).catch((error: Error) => {
      if (error instanceof Broken) world.violation(error.invariant, error.message);
      else world.violation("escaped-error", error.stack!);
    });
    isDone = true;
  });
  const hasEnded = () => isDone || world.violations.length > 0;
  await world.time.run(RUN_MS, hasEnded);
  if (!hasEnded()) world.violation("stays-offline", "the run does not end");
  const [first] = world.violations;
  if (first) {
    const settings = `min.insync.replicas=${plan.minIsr}, moldau.durability=${plan.fsync ? "fsync" : "buffer"}`;
    world.violations[0] = { ...first, message: [first.message, settings, ...(await scene.describe())].join("\n    ") };
  }
  return scene.workload;
}

async function play(scene: Scene): Promise<void> {
  const { world, plan, workload } = scene;
  await scene.expectReady();
  await createTopics(scene);
  for (const topic of TOPICS) await scene.expectWrites(topic);
  await workload.write(scene.random, 12);
  for (const incident of plan.incidents) {
    world.note(`incident: ${describeIncident(incident)}`);
    const random = (scene.random = new SeededRandom(incident.seed));
    await workload.write(random, random.below(10));
    if (random.chance(0.2)) await workload.deleteRecords(random);
    await runIncident(scene, incident);
    await scene.expectBrokersReadyBesideLoss();
    await acceptEmptyLogs(scene);
    if (scene.withLosses.has("events")) await scene.expectReadsBesideLoss("events");
    await acceptLosses(scene, true);
    await scene.expectReady();
    if (incident.leaving !== undefined) await decommission(scene, incident.leaving);
    for (const topic of TOPICS) await scene.expectReads(topic);
    for (const topic of TOPICS) await scene.expectWrites(topic);
    for (const topic of TOPICS) await scene.expectRepair(topic);
    await scene.readFromEachReplica();
    for (const nodeId of scene.alarms.damagedVoters) await expectVote(scene, nodeId);
    await scene.expectNoRepairs();
    await acceptLosses(scene, false);
    await checkStoredLosses(scene);
    scene.withLosses.clear();
    scene.provenLosses.clear();
    scene.gaps.clear();
    scene.alarms.reset();
  }
}

async function createTopics({ world, plan, random }: Scene): Promise<void> {
  const common = { "min.insync.replicas": `${plan.minIsr}`, "internal.segment.bytes": random.pick(["400", "900"]) };
  const compacted = { "cleanup.policy": "compact", "min.cleanable.dirty.ratio": "0.01", "delete.retention.ms": "1000" };
  await world.admin.createTopics(
    TOPICS.map((name) => ({
      name,
      partitions: 1,
      replicationFactor: plan.replicationFactor,
      configs: Object.entries({ ...common, ...(name !== "events" && compacted) }),
    })),
  );
}

/** A partition of which no broker has a record left is offline until the operator accepts that. */
async function acceptEmptyLogs(scene: Scene): Promise<void> {
  for (const [topic, ids] of await scene.copies()) {
    if (ids.size > 0 || !scene.withLosses.has(topic)) continue;
    await scene.until("stays-offline", async () => {
      await scene.world.admin.electUncleanly(topic);
      return scene.partitionOf(topic).leader < 0 && `an unclean election leaves ${topic} offline`;
    });
  }
}

/** Readers and new replicas do not pass records without any copy until their loss is accepted. */
async function acceptLosses({ world, withLosses, gaps }: Scene, isAccepted: boolean): Promise<void> {
  for (const topic of new Set([...withLosses, ...gaps.offsets.keys()])) {
    const ranges = withLosses.has(topic) ? ["0:0-1000000"] : gaps.offsets.get(topic)!.map((at) => `0:${at}-${at}`);
    const value = isAccepted ? ranges.join() : "";
    await world.admin.configureTopic(topic, { name: "moldau.accept.lost.offsets", value });
  }
}

/** Drains a broker, and then puts it back into service for the next incident. */
async function decommission(scene: Scene, brokerId: NodeId): Promise<void> {
  const { admin } = scene.world;
  const isCordoned = () => cordonedBrokers(scene.image).includes(brokerId);
  await scene.until("replica-not-repaired", async () => {
    const topic = TOPICS.find((each) => scene.partitionOf(each).replicas.includes(brokerId));
    if (topic && !isCordoned()) await admin.decommission({ brokerId, action: "start" });
    return topic !== undefined && `the decommissioned broker ${brokerId} keeps its replica of ${topic}`;
  });
  await admin.decommission({ brokerId, action: "cancel" });
}
