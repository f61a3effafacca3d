import { type NodeId, SeededRandom } from "@moldau/base";
import { MemoryDisk } from "@moldau/memory-disk";
import type { MetadataImage, PartitionImage } from "@moldau/metadata";
import type { World } from "../world";
import { Alarms } from "./alarms";
import { type DamagePlan, type Topic, TOPICS, type Victim } from "./damage-plan";
import { corruptSegments, directoryOf, idsIn, intactBatches, intactRecords, snapshotOf } from "./files";
import { Broken, type DamageInvariant, describeEntries, describeOffsets } from "./model";
import { type LogOffsets, UnconfirmedGaps } from "./unconfirmed-gaps";
import { Workload } from "./workload";

/** Longer than a session and replica.lag.time.max.ms together, with their defaults. */
const DEADLINE_MS = 75_000;
/** A service manager kills a process whose clean stop takes longer, as it does without a controller. */
const STOP_MS = 5_000;

/** The ids of records, by topic. */
export type Copies = ReadonlyMap<Topic, ReadonlySet<string>>;

/** The cluster of a run, with its client, and the comparisons of its disks and responses with the model. */
export class Scene {
  readonly workload: Workload;
  readonly alarms = new Alarms();
  /** The topics in which the present incident has destroyed the last copy of a record. */
  readonly withLosses = new Set<Topic>();
  /** The topics whose loss in the present incident is proven by a checkpoint, with the offset that it shows. */
  readonly provenLosses = new Map<Topic, number>();
  /** Unless records were destroyed too, the operator accepts only these offsets. That excuses no record. */
  readonly gaps = new UnconfirmedGaps();
  /** The headers of the batches whose leader epoch has been altered. */
  readonly wrongHeaders = new Set<string>();
  /** The volumes that are not mounted, by broker. Their records are not lost. */
  readonly unmounted = new Map<NodeId, MemoryDisk>();
  /** Each incident has its own, so that it stays the same when others are left out. */
  random: SeededRandom;
  /** What the active controller has committed last. */
  image!: MetadataImage;
  /** No controller may become active with less metadata. */
  committedOffset = -1;

  constructor(
    readonly world: World,
    readonly plan: DamagePlan,
  ) {
    this.random = new SeededRandom(plan.seed);
    this.workload = new Workload(world.admin.client);
    world.onControllerImage = (image) => {
      const before = this.image && TOPICS.map((topic) => this.partitionOf(topic));
      if (image.offset < this.committedOffset) {
        const offsets = `${image.offset}, but ${this.committedOffset} was committed`;
        world.violation(
          "metadata-lost" satisfies DamageInvariant,
          `the active controller has the metadata up to ${offsets}`,
        );
      }
      this.image = image;
      this.committedOffset = image.offset;
      this.alarms.observe(image);
      for (const [at, topic] of TOPICS.entries()) {
        if (this.partitionOf(topic) !== before?.[at]) world.note(this.#describePartition(topic));
      }
    };
    world.onLog = ({ role, nodeId }, line) => {
      if (line.message.includes("follow a lost write"))
        void this.#onKeptBehindGap(nodeId, line.fields as Record<string, string>);
      if (!this.alarms.isFalse(nodeId, line)) return;
      const report = `${role} ${nodeId} reports "${line.message}" ${JSON.stringify(line.fields)}`;
      world.violation("false-alarm" satisfies DamageInvariant, report);
    };
  }

  partitionOf(topic: Topic): PartitionImage {
    return this.image.topicsByName.get(topic)?.partitions[0] as PartitionImage;
  }

  sleep(ms: number): Promise<void> {
    return this.world.admin.client.sleep(ms);
  }

  /** Waits until `problem` returns none. */
  async until(invariant: DamageInvariant, problem: () => Promise<string | false> | string | false): Promise<void> {
    const { time } = this.world;
    for (const beganMs = time.nowMs; ; await this.sleep(50 + (time.nowMs - beganMs) / 4)) {
      const found = await problem();
      if (found === false) return;
      if (time.nowMs < beganMs + DEADLINE_MS) continue;
      await this.checkCopies();
      throw new Broken(invariant, found);
    }
  }

  /** The intact records on the assigned brokers, or what they would be if a broker had another disk. */
  async copies(replaced?: { nodeId: NodeId; disk: MemoryDisk }): Promise<Copies> {
    const copies = new Map(TOPICS.map((topic) => [topic, new Set<string>()]));
    const mounted = this.world.brokers.map(({ nodeId, disk }) => [nodeId, disk] as const);
    for (const [nodeId, disk] of [...mounted, ...this.unmounted]) {
      const snapshot = snapshotOf(nodeId === replaced?.nodeId ? replaced.disk : disk);
      for (const [topic, ids] of copies) {
        if (!this.partitionOf(topic).replicas.includes(nodeId)) continue;
        for (const id of (await intactRecords(snapshot, topic, this.wrongHeaders)).keys()) ids.add(id);
      }
    }
    return copies;
  }

  /** Each required record must have an intact copy. */
  async checkCopies(): Promise<Copies> {
    const copies = await this.copies();
    for (const [topic, ids] of copies) {
      const erased = this.workload.models[topic].absentFrom(ids);
      if (erased.length === 0) continue;
      throw new Broken("copy-erased", `no assigned replica of ${topic} has ${describeEntries(erased)} any more`);
    }
    return copies;
  }

  /** Runs a fault that takes no time, and excuses exactly the records whose last copy it destroys. */
  async inflict(fault: (before: Copies) => Promise<void> | void): Promise<void> {
    const before = await this.checkCopies();
    const logs = await this.#compactedLogs();
    await fault(before);
    this.#excuse(difference(before, await this.copies()));
    for (const [topic, after] of await this.#compactedLogs()) this.gaps.noteFault(topic, logs.get(topic)!, after);
  }

  async #compactedLogs(): Promise<Map<Topic, LogOffsets>> {
    const logs = new Map(
      TOPICS.filter((topic) => topic !== "events").map((topic) => [topic, new Map<NodeId, number[]>()]),
    );
    for (const [topic, offsets] of logs)
      for (const nodeId of this.partitionOf(topic).replicas) offsets.set(nodeId, await this.#offsetsOn(nodeId, topic));
    return logs;
  }

  /** Without fsync, a power failure may lose recent records. Those that it has left behind a gap must be in the reported file. */
  async #onKeptBehindGap(nodeId: NodeId, { segment, path }: Record<string, string>): Promise<void> {
    const topic = TOPICS.find((each) => segment!.startsWith(directoryOf(each)));
    if (topic === undefined || this.plan.fsync) return;
    const kept = [...intactBatches(this.world.nodes.get(nodeId)!.disk.contentOf(path!))].flatMap(idsIn);
    const elsewhere = await this.copies({ nodeId, disk: new MemoryDisk() });
    this.#excuse(difference(new Map([[topic, new Set(kept.map(([id]) => id))]]), elsewhere));
  }

  #excuse(destroyed: Copies): void {
    for (const [topic, ids] of destroyed) {
      this.world.note(`destroyed: the last copies of ${ids.size} records of ${topic}`);
      this.workload.models[topic].onDestroyed(ids);
      this.withLosses.add(topic);
      if (topic === "users") this.workload.reopenTransactions();
    }
  }

  async stop(victims: readonly Pick<Victim, "nodeId" | "stop">[]): Promise<void> {
    const { world, random } = this;
    await this.inflict(() => {
      for (const { nodeId, stop: kind } of victims) {
        const node = world.nodes.get(nodeId)!;
        world.note(`${kind} of ${nodeId}`);
        if (kind === "clean-stop") node.stop(() => undefined);
        else if (kind === "kill") node.crash("process");
        else {
          node.crash(random.chance(0.5) ? "onlySynced" : () => random.next());
          if (node.role === "broker") this.alarms.harm(nodeId, TOPICS);
        }
      }
    });
    const nodes = victims.map(({ nodeId }) => world.nodes.get(nodeId)!);
    for (let ms = 0; ms < STOP_MS && nodes.some(({ alive }) => alive); ms += 50) await this.sleep(50);
    for (const node of nodes) node.crash("process");
  }

  /** Partitions may be offline, but whatever is served must be right. */
  async checkSafety(): Promise<void> {
    await Promise.all(TOPICS.map((topic) => this.workload.read(topic)));
    await this.checkCopies();
  }

  async expectReads(topic: Topic): Promise<void> {
    const { workload } = this;
    await this.until("stays-offline", async () => {
      if (topic === "users") await workload.endTransactions();
      return !(await workload.read(topic)) && `${topic} cannot be read: ${workload.lastError}`;
    });
  }

  /**
   * No follower passes a loss until it is accepted, and below `min.insync.replicas` the high watermark does not advance (KIP-966).
   * The later records may then be unavailable, if the leader reports the loss.
   */
  async expectReadsBesideLoss(topic: Topic): Promise<void> {
    const { workload, plan } = this;
    await this.until("stays-offline", async () => {
      if (await workload.read(topic)) return false;
      const { lastError } = workload;
      const { isr, leader } = this.partitionOf(topic);
      const isWaiting = lastError === "OFFSET_NOT_AVAILABLE" && leader >= 0 && isr.length < plan.minIsr;
      return (
        !(isWaiting && (await workload.damageStates(leader))?.includes("lost")) &&
        `${topic} cannot be read: ${lastError}`
      );
    });
  }

  async expectWrites(topic: Topic): Promise<void> {
    const { workload } = this;
    await this.until(
      "stays-offline",
      async () => !(await workload.writeTo(topic, this.random)) && `${topic} rejects writes: ${workload.lastError}`,
    );
  }

  /** All replicas must get in sync, and have all records and no corrupt bytes. */
  async expectRepair(topic: Topic): Promise<void> {
    await this.until("replica-not-repaired", async () => {
      const { replicas, isr } = this.partitionOf(topic);
      for (const nodeId of replicas) {
        if (!isr.includes(nodeId)) return `broker ${nodeId} is not in the ISR of ${topic}`;
        const absent = this.workload.models[topic].absentFrom(new Set((await this.#recordsOn(nodeId, topic)).keys()));
        if (absent.length > 0) return `broker ${nodeId} lacks ${describeEntries(absent)} of ${topic}`;
        const [corrupt] = await corruptSegments(
          snapshotOf(this.world.nodes.get(nodeId)!.disk),
          topic,
          this.wrongHeaders,
          topic === "events" ? this.workload.deletedBelow : 0,
        );
        if (corrupt) return `${corrupt} of broker ${nodeId} is corrupt`;
      }
      return replicas.length !== this.plan.replicationFactor && `${topic} has ${replicas.length} replicas`;
    });
  }

  /** The model does not require a record that compaction could remove, but a broker repairs its damage too. */
  async expectNoRepairs(): Promise<void> {
    for (const nodeId of new Set(TOPICS.flatMap((topic) => this.partitionOf(topic).replicas)))
      await this.until(
        "replica-not-repaired",
        async () => (await this.workload.isRepairing(nodeId)) && `broker ${nodeId} reports damage`,
      );
  }

  expectReady(nodes = [...this.world.nodes.values()]): Promise<void> {
    return this.until("stays-offline", () => {
      const node = nodes.find(({ isReady }) => !isReady);
      return node !== undefined && `${node.role} ${node.nodeId} is not ready: ${node.notReady.join()}`;
    });
  }

  /** A broker waits until its replicas are in sync, and no follower passes a loss until it is accepted. */
  expectBrokersReadyBesideLoss(): Promise<void> {
    const waiting = [...this.withLosses].map(
      (topic) => `1 of its replicas are not in sync yet, the first is ${topic}-0`,
    );
    return this.until("stays-offline", () => {
      const node = this.world.brokers.find(({ isReady, notReady }) => !isReady && !waiting.includes(notReady.join()));
      return node !== undefined && `broker ${node.nodeId} is not ready: ${node.notReady.join()}`;
    });
  }

  /** Only a leader shows whether its replica has deleted keys or aborted records. The last round restores the order of the replicas. */
  async readFromEachReplica(): Promise<void> {
    const { admin } = this.world;
    for (let round = 0; round < this.plan.replicationFactor; round++) {
      for (const topic of TOPICS) {
        const { replicas } = this.partitionOf(topic);
        if (replicas.length > this.plan.replicationFactor) continue;
        await admin.reassign({ topic, partition: 0 }, [...replicas.slice(1), replicas[0]!]);
      }
      await admin.electLeaders();
      await this.sleep(50);
      for (const topic of TOPICS) await this.expectReads(topic);
    }
  }

  /** One line for each partition, with the intact offsets on each broker. */
  async describe(): Promise<string[]> {
    const lines: string[] = [];
    for (const topic of TOPICS) {
      let line = this.#describePartition(topic);
      for (const { nodeId, alive } of this.world.brokers) {
        const offsets = describeOffsets(await this.#offsetsOn(nodeId, topic));
        line += `; ${nodeId}${alive ? "" : " (down)"} has ${offsets}`;
      }
      lines.push(line);
    }
    return lines;
  }

  #describePartition(topic: Topic): string {
    const fields = ["leader", "leaderEpoch", "replicas", "isr", "elr", "lastKnownElr"];
    return `${topic}: ${JSON.stringify(this.partitionOf(topic) ?? {}, fields).replaceAll('"', "")}`;
  }

  async #offsetsOn(nodeId: NodeId, topic: Topic): Promise<number[]> {
    return [...new Set((await this.#recordsOn(nodeId, topic)).values())];
  }

  #recordsOn(nodeId: NodeId, topic: Topic): Promise<Map<string, number>> {
    return intactRecords(snapshotOf(this.world.nodes.get(nodeId)!.disk), topic, this.wrongHeaders);
  }
}

/** The records that are only in `before`. Topics without any are left out. */
export function difference(before: Copies, after: Copies): Copies {
  const lost = [...before].map(
    ([topic, ids]) => [topic, new Set([...ids].filter((id) => !after.get(topic)!.has(id)))] as const,
  );
  return new Map(lost.filter(([, ids]) => ids.size > 0));
}
