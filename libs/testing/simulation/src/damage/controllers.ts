// Damage to the metadata log.
import type { NodeId } from "@moldau/base";
import { MemoryDisk } from "@moldau/memory-disk";
import type { SimulatedNode } from "../node/simulated-node";
import { type Damage, TOPICS } from "./damage-plan";
import { damageDirectory, directoryOf, snapshotOf } from "./files";
import { Broken } from "./model";
import type { Scene } from "./scene";

/** Enough for a voter with a new disk to be removed from a dynamic quorum, and added again. */
const REJOIN_MS = 5_000;

export async function damageVoter(
  scene: Scene,
  node: SimulatedNode,
  damage: Damage,
  { older }: { older: MemoryDisk },
): Promise<void> {
  scene.world.note(`damage: ${damage} of the metadata log on ${node.nodeId}`);
  scene.alarms.damagedVoters.add(node.nodeId);
  if (damage === "new-disk") node.disk = new MemoryDisk({ system: node.spec.system });
  else if (damage === "outdated-disk") node.disk = older;
  else {
    const disk = snapshotOf(node.disk);
    await damageDirectory(disk, directoryOf("__cluster_metadata"), damage, { older, random: scene.random });
    node.disk = snapshotOf(disk);
  }
}

/** A voter is repaired if the quorum works without one of the others. */
export async function expectVote(scene: Scene, repaired: NodeId): Promise<void> {
  const { world, plan, random } = scene;
  await scene.sleep(REJOIN_MS);
  const nodeId = random.pick(plan.controllers.filter((id) => id !== repaired));
  await scene.stop([{ nodeId, stop: "kill" }]);
  const { offset } = scene.image;
  await scene.until("replica-not-repaired", async () => {
    await scene.readFromEachReplica();
    return scene.image.offset === offset && `controller ${repaired} does not count for the quorum`;
  });
  world.nodes.get(nodeId)!.start();
  await scene.expectReady();
}

/** All controllers return with older disks. Each broker must stop with its logs intact, and both remedies in its message must work. */
export async function rollBackMetadata(scene: Scene, stopped: readonly NodeId[]): Promise<void> {
  const { world, plan, random, workload } = scene;
  const controllers = plan.controllers.map((nodeId) => world.nodes.get(nodeId)!);
  const backUp = () => controllers.map(({ disk }) => snapshotOf(disk));
  const restore = (disks: MemoryDisk[]) => {
    scene.committedOffset = -1;
    for (const [at, node] of controllers.entries()) {
      node.crash("process");
      node.disk = disks[at]!;
      node.start();
    }
  };
  const placement = () => TOPICS.map((topic) => scene.partitionOf(topic).replicas.toSorted()).join(";");
  const [older, olderPlacement] = [backUp(), placement()];
  const name = `later-${scene.image.offset}`;
  await world.admin.createTopics([{ name, partitions: 1, replicationFactor: world.brokers.length, configs: [] }]);
  const lacksLog = ({ disk }: SimulatedNode) =>
    snapshotOf(disk)
      .list(directoryOf(name))
      .then(
        () => false,
        () => true,
      );
  for (const node of world.brokers)
    await scene.until(
      "stays-offline",
      async () => (await lacksLog(node)) && `broker ${node.nodeId} does not create ${name}`,
    );
  await scene.readFromEachReplica();
  for (const nodeId of stopped) {
    await workload.write(random, 4);
    await scene.sleep(300);
    await scene.stop([{ nodeId, stop: random.pick(["clean-stop", "kill"] as const) }]);
  }
  await scene.sleep(300);
  // The logs of replicas that have moved since are kept, but an operator has to put them back.
  const accepts = placement() === olderPlacement && random.chance(0.7);
  const newest = backUp();

  world.note("damage: older disks on all controllers");
  world.handlesFatal = (node, error) => {
    if (!error.message.includes("have lost metadata")) return false;
    void scene.sleep(1).then(() => node.stop(() => undefined));
    return true;
  };
  restore(older);
  for (const node of world.brokers) node.start();
  await scene.until(
    "metadata-lost",
    () => world.brokers.some(({ alive }) => alive) && "a broker runs with older metadata",
  );
  world.handlesFatal = undefined;
  for (const node of world.brokers) {
    if (await lacksLog(node))
      throw new Broken(
        "copy-erased",
        `broker ${node.nodeId} has removed the log of a topic that the older metadata lacks`,
      );
  }

  world.note(`remedy: ${accepts ? "the brokers accept the older metadata" : "the newest disks"}`);
  if (accepts) for (const { nodeId } of world.brokers) scene.alarms.harm(nodeId, TOPICS);
  else restore(newest);
  for (const node of world.brokers) {
    node.configure({ "moldau.broker.accept.older.metadata": String(accepts) });
    node.start();
    await scene.sleep(random.pick([1, 2_000]));
    node.configure({});
  }
  await scene.expectReady();
  await world.admin.deleteTopic(name);
}
