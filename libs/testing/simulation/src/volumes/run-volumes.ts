import { MemoryDisk } from "@moldau/memory-disk";
import { buildBatch } from "@moldau/record-batch";
import { Violation } from "../recovery/model";
import { append, readAll } from "../recovery/requests";
import { SIMULATION, type VirtualTime } from "../time/virtual-time";
import type { SimulationViolation } from "../world";
import { Machines } from "./machines";
import { Breach, type ModelTopic, VolumesModel } from "./model";
import { describeOutage, drawVolumesPlan, type Outage } from "./volumes-plan";

const RUN_MS = 600_000;
/** Long enough for empty controllers to create a cluster, and for a client to write to it. */
const ATTEMPT_MS = 6_000;
/** A broker stores the position of its metadata this soon. */
const REST_MS = 300;

/** The model test of missing volumes: when all of them have returned, the original cluster must be complete, and nothing else. */
export async function runVolumes(
  seed: number,
  time: VirtualTime,
  options: { only?: readonly number[]; verbose?: boolean },
) {
  const plan = drawVolumesPlan(seed);
  const outages = plan.outages.filter((_, at) => options.only?.includes(at) ?? true);
  const lines: string[] = [];
  const violations: SimulationViolation[] = [];
  const note = (line: string) => void (options.verbose && lines.push(`${(time.nowMs / 1000).toFixed(3)} ${line}`));
  const scene = new Scene(new Machines(plan, { time, note }));
  let doing = "the start";
  let isDone = false;
  async function play(): Promise<void> {
    try {
      await scene.create();
      for (const outage of outages) {
        doing = describeOutage(outage);
        note(`-- ${doing}`);
        await scene.endure(outage);
      }
    } catch (error) {
      const isFinding = error instanceof Breach || error instanceof Violation;
      const text = isFinding ? error.message : (error as Error).stack;
      violations.push({ invariant: isFinding ? error.invariant : "escaped-error", message: `${doing}: ${text}` });
    }
    isDone = true;
  }
  time.after(0, () => void play(), SIMULATION);
  await time.run(RUN_MS, () => isDone);
  if (!isDone) violations.push({ invariant: "unavailable", message: `${doing} does not end` });
  const { acked, polled, machines } = scene;
  const faults = [...outages, ...Array.from({ length: scene.secondClusters }, () => ({ kind: "second-cluster" }))];
  return { violations, faults, acked, polled, lines, traceHash: machines.trace.hash, kinds: machines.trace.kinds };
}

class Scene {
  acked = 0;
  polled = 0;
  secondClusters = 0;
  readonly #model = new VolumesModel();
  #serial = 0;

  constructor(readonly machines: Machines) {}

  async create(): Promise<void> {
    const { machines } = this;
    for (const node of machines.nodes.values()) node.start();
    await machines.until("the start", () => machines.isReady);
    await this.#extend();
  }

  async endure({ returns, restartsAll, restartsTwice }: Outage): Promise<void> {
    const { machines } = this;
    const affected = returns.map(({ nodeId }) => machines.nodes.get(nodeId)!);
    const restarted = restartsAll ? [...machines.nodes.values()] : affected;
    await machines.stop(restarted);
    const volumes = new Map(affected.map(({ nodeId, disk }) => [nodeId, disk]));
    for (const node of affected) node.disk = new MemoryDisk({ system: node.spec.system });
    if (machines.plan.formatsMountPoints) for (const node of affected) node.format();
    for (const node of restarted) node.start();
    await this.#writeMeanwhile(new Set(volumes.keys()));
    if (restartsTwice) {
      await machines.stop(restarted);
      for (const node of restarted) node.start();
      await machines.sleep(3_000);
    }
    for (const { nodeId, pauseMs } of returns) {
      const node = machines.nodes.get(nodeId)!;
      await machines.stop([node]);
      machines.site.note(`-- the volume of ${nodeId} returns`);
      node.disk = volumes.get(nodeId)!;
      node.start();
      await machines.sleep(pauseMs);
    }
    await this.#compare();
  }

  /** A client tries to use whichever cluster runs. */
  async #writeMeanwhile(missing: ReadonlySet<number>): Promise<void> {
    const { machines } = this;
    const { controllers, brokers, formatsMountPoints } = machines.plan;
    const isOriginal = controllers.some((nodeId) => !missing.has(nodeId));
    const name = `during-${++this.#serial}`;
    if (!isOriginal) this.#model.foreignNames.add(name);
    machines.restartClient();
    const { admin } = machines;
    const topic = await Promise.race([this.#write(name).catch(() => undefined), machines.sleep(ATTEMPT_MS)]);
    admin.client.kill();
    if (!isOriginal && admin.client.observer.image.offset >= 0) {
      if (controllers.length > 1 && !formatsMountPoints)
        throw new Breach("cluster-created", "the controllers have created a second cluster");
      this.secondClusters++;
    }
    // A record is on at least two of three brokers, so one temporary directory cannot have had the only copy.
    const keepsRecords = 2 * brokers.filter((nodeId) => missing.has(nodeId)).length < brokers.length;
    if (isOriginal && topic)
      this.#model.topics.set(name, { id: topic.id, values: keepsRecords ? topic.values : undefined });
    await machines.sleep(REST_MS);
  }

  async #compare(): Promise<void> {
    const { machines } = this;
    // Nodes that have followed another history may look ready until their next heartbeat.
    await machines.until("all nodes follow one history", () => {
      const images = [...machines.nodes.values()].flatMap(({ image }) => image ?? []);
      const first = images[0];
      return (
        machines.isReady &&
        images.every(({ clusterId, offset }) => clusterId === first?.clusterId && offset === first.offset)
      );
    });
    machines.restartClient();
    await this.#extend();
    const { topicsByName } = machines.admin.client.observer.image;
    this.#model.compareTopics(new Map([...topicsByName].map(([name, { id }]) => [name, id])));
    for (const [name, { values }] of this.#model.topics) {
      if (values === undefined) continue;
      const entries = (await readAll(machines, name, 0)) ?? [];
      this.#model.compareValues(
        name,
        entries.map(({ value }) => value),
      );
      this.polled += entries.length;
    }
    if (machines.failure) throw machines.failure;
  }

  /** The original cluster must accept a topic and its records. */
  async #extend(): Promise<void> {
    const name = `topic-${++this.#serial}`;
    const topic = await this.#write(name);
    this.#model.topics.set(name, topic);
    this.acked += topic.values!.length;
    await this.machines.sleep(REST_MS);
  }

  async #write(name: string): Promise<ModelTopic> {
    const { admin, plan, site } = this.machines;
    const replicationFactor = plan.brokers.length;
    const configs = [["min.insync.replicas", String(Math.min(2, replicationFactor))] as const];
    await admin.createTopics([{ name, partitions: 1, replicationFactor, configs }]);
    // An attempt that was given up must not continue with the next client.
    const cluster = { admin, site, until: this.machines.until.bind(this.machines) };
    const value = `value-${++this.#serial}`;
    const record = { key: Buffer.from("key"), value: Buffer.from(value), timestamp: Date.now() };
    // The producer is idempotent, because a request may be repeated.
    await append(cluster, name, buildBatch({ records: [record], producerId: 1, producerEpoch: 0, baseSequence: 0 }));
    return { id: admin.client.imageOf({ topic: name, partition: 0 })!.topicId, values: [value] };
  }
}
