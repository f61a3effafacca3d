import { MemoryDisk } from "@moldau/memory-disk";
import { type MissingVolumes, TOPICS } from "./damage-plan";
import { Broken } from "./model";
import type { Scene } from "./scene";

/** No partition may get a leader while its records are on unmounted volumes, and one volume must bring it back. */
export async function startWithoutVolumes(scene: Scene, { stop, returns }: MissingVolumes): Promise<void> {
  const { world, random, unmounted } = scene;
  await scene.stop(world.brokers.map(({ nodeId }) => ({ nodeId, stop })));
  for (const node of world.brokers) {
    world.note(`start of ${node.nodeId} without its volume`);
    scene.alarms.harm(node.nodeId, TOPICS);
    unmounted.set(node.nodeId, node.disk);
    node.disk = new MemoryDisk({ system: node.spec.system });
    node.start();
    await scene.sleep(random.pick([1, 1, 3_000]));
  }
  await expectOffline(scene);
  if (random.chance(0.4)) {
    // An empty directory that has been used once is no better evidence.
    const again = random.pick(["kill", "clean-stop"] as const);
    await scene.stop(world.brokers.map(({ nodeId }) => ({ nodeId, stop: again })));
    for (const node of world.brokers) node.start();
    await expectOffline(scene);
  }
  for (const nodeId of returns) {
    const node = world.nodes.get(nodeId)!;
    const restored = TOPICS.filter((topic) => scene.partitionOf(topic).replicas.includes(nodeId));
    await scene.stop([{ nodeId, stop: random.pick(["kill", "clean-stop"] as const) }]);
    world.note(`start of ${nodeId} with its volume`);
    await scene.inflict(() => {
      node.disk = unmounted.get(nodeId)!;
      unmounted.delete(nodeId);
    });
    node.start();
    await scene.expectReady([node]);
    for (const topic of restored) await scene.expectReads(topic);
    for (const topic of restored) await scene.expectRepair(topic);
  }
  // The remaining volumes are lost.
  await scene.inflict(() => unmounted.clear());
}

async function expectOffline(scene: Scene): Promise<void> {
  await scene.expectReady(scene.world.brokers);
  await scene.sleep(scene.random.pick([500, 12_000]));
  const online = TOPICS.find((topic) => scene.partitionOf(topic).leader >= 0);
  if (online) throw new Broken("record-missing", `${online} has a leader, although all of its replicas are empty`);
}
