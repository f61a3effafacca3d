// What the cluster can know after an outage, derived from the faults and the disks: whether it may still wait, and what it has lost.
import type { NodeId } from "@moldau/base";
import { readText } from "@moldau/disk";
import { type Outage, type Topic, TOPICS } from "./damage-plan";
import { intactRecords, snapshotOf } from "./files";
import { Broken } from "./model";
import type { Scene } from "./scene";

type Witnesses = ReadonlyMap<Topic, readonly NodeId[]>;

/** The replicas that are in sync when all brokers fail at once, and keep all of their writes. Call this before the outage. */
export function witnessesOf(scene: Scene, { victims, isSimultaneous, leaving }: Outage): Witnesses {
  const failing = victims.filter(({ stop }) => stop !== "clean-stop");
  const isAtOnce = isSimultaneous && scene.world.brokers.every((node) => failing.some((v) => v.nodeId === node.nodeId));
  // A reassignment changes the ISR, and an outdated disk is prepared with a restart.
  if (!isAtOnce || leaving !== undefined || victims.some(({ damage }) => damage !== undefined)) return new Map();
  const keeping = failing.filter(({ stop }) => stop === "kill" || scene.plan.fsync).map(({ nodeId }) => nodeId);
  return new Map(TOPICS.map((topic) => [topic, scene.partitionOf(topic).isr.filter((id) => keeping.includes(id))]));
}

/** A partition must get a leader as soon as the controllers and enough of its witnesses run. */
export async function expectLeaders(scene: Scene, witnesses: Witnesses): Promise<void> {
  const { world, plan } = scene;
  const isRunning = (nodeId: NodeId) => world.nodes.get(nodeId)!.alive;
  if (!plan.controllers.every(isRunning)) return;
  for (const [topic, ids] of witnesses) {
    const running = ids.filter(isRunning);
    if (running.length < plan.witnesses) continue;
    await scene.until(
      "offline-without-reason",
      () =>
        !world.nodes.get(scene.partitionOf(topic).leader)?.isReady &&
        `${topic} is offline, although brokers ${running.join()} were in sync and have kept their writes`,
    );
  }
}

/** After a power failure of all brokers, finds the high watermark checkpoints that lie beyond the end of every log. */
export async function noteProvenLosses(scene: Scene, { victims }: Outage): Promise<void> {
  if (scene.world.brokers.some(({ alive }) => alive) || victims.some(({ damage }) => damage !== undefined)) return;
  for (const topic of scene.withLosses) {
    let [committedEnd, logEnd] = [0, 0];
    for (const nodeId of scene.partitionOf(topic).replicas) {
      const disk = snapshotOf(scene.world.nodes.get(nodeId)!.disk);
      const checkpoint = await readText(disk, "/data/replication-offset-checkpoint").catch(() => "");
      committedEnd = Math.max(committedEnd, Number(new RegExp(`^${topic} 0 (\\d+)`, "m").exec(checkpoint)?.[1] ?? 0));
      for (const offset of (await intactRecords(disk, topic, scene.wrongHeaders)).values())
        logEnd = Math.max(logEnd, offset + 1);
    }
    if (committedEnd > logEnd) scene.provenLosses.set(topic, committedEnd);
  }
}

/** Each proven loss must be stored with its end, and no loss without a cause. The operator then acknowledges them. */
export async function checkStoredLosses(scene: Scene): Promise<void> {
  const { admin } = scene.world;
  const stored = await admin.storedLosses();
  for (const [topic, end] of scene.provenLosses) {
    if (!stored.some((loss) => loss.topic === topic && loss.to >= end))
      throw new Broken("loss-unreported", `no incident names the records of ${topic} that are lost below ${end}`);
  }
  const invented = stored.find(({ topic }) => !scene.withLosses.has(topic as Topic));
  if (invented) throw new Broken("false-alarm", `an incident reports ${JSON.stringify(invented)}`);
  if (stored.length === 0) return;
  await scene.until("false-alarm", async () => {
    await admin.acknowledgeLosses();
    return (await admin.storedLosses()).length > 0 && "an acknowledged loss is still reported";
  });
}
