import type { NodeId } from "@moldau/base";
import { MemoryDisk } from "@moldau/memory-disk";
import type { SimulatedNode } from "../node/simulated-node";
import { damageVoter, rollBackMetadata } from "./controllers";
import { type Damage, type Incident, type Outage, type Topic, TOPICS } from "./damage-plan";
import { damageDirectory, damageSideFile, directoryOf, overwriteSegments, snapshotOf } from "./files";
import { startWithoutVolumes } from "./missing-volumes";
import { expectLeaders, noteProvenLosses, witnessesOf } from "./outage-checks";
import { difference, type Scene } from "./scene";

/** When it returns, all processes run again. */
export async function runIncident(scene: Scene, incident: Incident): Promise<void> {
  if (incident.kind === "outage") return runOutage(scene, incident);
  if (incident.kind === "missing-volumes") return startWithoutVolumes(scene, incident);
  if (incident.kind === "metadata-rollback") return rollBackMetadata(scene, incident.brokers);
  const brokers = incident.brokers.map((nodeId) => scene.world.nodes.get(nodeId)!);
  if (incident.kind === "full-disk") return fillDisk(scene, brokers[0]!);
  for (const node of brokers) {
    await damageBroker(scene, node, "corrupt-byte", { older: node.disk, mayDestroy: false });
  }
}

async function runOutage(scene: Scene, outage: Outage): Promise<void> {
  const { world, workload, random } = scene;
  const { victims, mayDestroy, leaving } = outage;
  const nodeOf = (nodeId: NodeId) => world.nodes.get(nodeId)!;
  const older = new Map<NodeId, MemoryDisk>();
  for (const { nodeId, damage } of victims) {
    if (damage?.startsWith("outdated")) older.set(nodeId, await backUp(scene, nodeOf(nodeId)));
  }
  // Tombstones expire only while all replicas run, so only a copy can miss them.
  if (outage.isLong && older.size > 0) await outlastTombstones(scene);
  await workload.write(random, 1 + random.below(10));
  // The longer pause lets the brokers write their checkpoints.
  await scene.sleep(random.pick([0, 0, 300, 5_500]));
  if (leaving !== undefined && random.chance(0.5))
    await world.admin.decommission({ brokerId: leaving, action: "start" });

  let witnesses = witnessesOf(scene, outage);
  for (const group of outage.isSimultaneous ? [victims] : victims.map((victim) => [victim])) {
    const writing = workload.write(random, random.below(4));
    await scene.sleep(random.below(20));
    await scene.stop(group);
    await writing;
    await carryOn(scene);
  }
  if (outage.isLong) await outlastTombstones(scene);
  for (const { nodeId, damage, isFileCopy } of victims) {
    const node = nodeOf(nodeId);
    const apply = node.role === "controller" ? damageVoter : damageBroker;
    if (damage) await apply(scene, node, damage, { older: older.get(nodeId) ?? node.disk, mayDestroy, isFileCopy });
  }
  await noteProvenLosses(scene, outage);
  for (const nodeId of outage.returns) {
    world.note(`start of ${nodeId}`);
    nodeOf(nodeId).start();
    // Only the other voters can reveal that a voter is outdated.
    if (nodeOf(nodeId).role === "controller" && older.has(nodeId))
      for (const id of scene.plan.controllers) nodeOf(id).start();
    if (random.chance(0.15)) {
      // What a process has found out about its logs must survive its next stop.
      await scene.sleep(random.below(random.pick([30, 300, 1_500])));
      await scene.stop([{ nodeId, stop: random.pick(["kill", "clean-stop"] as const) }]);
      nodeOf(nodeId).start();
      // It may have been elected, and have committed records alone.
      if (nodeOf(nodeId).role === "broker") witnesses = new Map();
    }
    await expectLeaders(scene, witnesses);
    if (random.chance(0.7)) await carryOn(scene);
  }
}

/** A copy of a stopped node has the marker of a clean stop. */
async function backUp(scene: Scene, node: SimulatedNode): Promise<MemoryDisk> {
  if (scene.random.chance(0.6)) return snapshotOf(node.disk);
  await scene.stop([{ nodeId: node.nodeId, stop: "clean-stop" }]);
  const copy = snapshotOf(node.disk);
  node.start();
  await scene.until("stays-offline", () => !node.isReady && `node ${node.nodeId}: ${node.notReady.join()}`);
  for (const topic of TOPICS) await scene.expectRepair(topic);
  return copy;
}

/** The clients use whatever is available. */
async function carryOn(scene: Scene): Promise<void> {
  const { random, workload } = scene;
  await scene.sleep(random.pick([50, 500, 500, 2_500, 2_500, 10_000]));
  await scene.checkSafety();
  await workload.write(random, random.below(5));
}

async function outlastTombstones(scene: Scene): Promise<void> {
  for (let round = 0; round < 4; round++) {
    await scene.workload.write(scene.random, 6);
    await scene.workload.endTransactions();
    await scene.sleep(1_500);
  }
}

/** Damage that would destroy the last copy of a record is left out, unless `mayDestroy` allows it. */
async function damageBroker(
  scene: Scene,
  node: SimulatedNode,
  damage: Damage,
  { older, mayDestroy, isFileCopy }: { older: MemoryDisk; mayDestroy: boolean; isFileCopy?: boolean | undefined },
): Promise<void> {
  const { world, random } = scene;
  const { nodeId } = node;
  const install = (disk: MemoryDisk, topics: readonly Topic[]) =>
    scene.inflict(async (before) => {
      const destroyed = difference(before, await scene.copies({ nodeId, disk }));
      if ([...destroyed.keys()].some((topic) => topic !== "events" || !mayDestroy)) return;
      world.note(`damage: ${damage} of ${topics.join()} on ${nodeId}`);
      scene.alarms.harm(nodeId, topics);
      if (node.alive) await overwriteSegments(node.disk, disk, directoryOf(topics[0]!));
      else node.disk = snapshotOf(disk);
    });
  if (damage === "new-disk") await install(new MemoryDisk({ system: node.spec.system }), TOPICS);
  else if (damage === "outdated-disk")
    await install(older.copy(isFileCopy || random.chance(0.5) ? "backup" : "snapshot"), TOPICS);
  else {
    for (const topic of TOPICS.filter(() => random.chance(0.8))) {
      const disk = snapshotOf(node.disk);
      await damageDirectory(disk, directoryOf(topic), damage, { older, random, wrongHeaders: scene.wrongHeaders });
      if (!node.alive && damage !== "side-file" && random.chance(0.3))
        await damageSideFile(disk, directoryOf(topic), random);
      await install(disk, [topic]);
    }
  }
  for (const line of await scene.describe()) world.note(line);
}

/** The other replicas must accept writes, if they are enough. */
async function fillDisk(scene: Scene, node: SimulatedNode): Promise<void> {
  const { plan, workload, random } = scene;
  node.fail("ENOSPC", 1);
  await workload.write(random, 2);
  if (plan.minIsr < plan.replicationFactor) for (const topic of TOPICS) await scene.expectWrites(topic);
  await carryOn(scene);
  node.endTrouble();
}
