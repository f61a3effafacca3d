// A cluster whose moves take a random number of rounds. It judges each move without the planner's code.
import { assert, atOnce, SeededRandom, type Steps } from "@moldau/base";
import type { BrokerState, ClusterState, Move, PartitionState, Plan, PlanSettings, TrafficGoal } from "../cluster";
import { planNextMoves } from "../next-moves";

type ModelPartition = { -readonly [K in keyof PartitionState]: PartitionState[K] } & { bytes: number };

interface ModelBroker {
  readonly nodeId: number;
  readonly rack: string | null;
  readonly machine: string;
  state: BrokerState["state"];
  totalBytes: number;
  usedBytes: number;
}

export interface Shape {
  readonly brokers: number;
  readonly partitions: number;
  readonly topics: number;
  /** 0 for none. */
  readonly racks: number;
  readonly brokersPerMachine: number;
  /** The share of partitions that are placed at random; the others are striped. */
  readonly misplaced: number;
}

const MB = 1_000_000;
const NONE: never[] = [];

export class ModelCluster {
  readonly brokers: ModelBroker[] = [];
  readonly partitions = new Map<string, ModelPartition>();
  readonly draining = new Set<number>();
  readonly random: SeededRandom;
  settings: PlanSettings = { mode: "full", repairAfterMs: 900_000, idleRate: 1_000, movesPerBroker: 4, movesMax: 200 };
  /** Replace this to observe the steps. */
  run: (steps: Steps<Plan>) => Plan = atOnce;
  private evening: ReadonlySet<TrafficGoal> = new Set();
  private readonly running = new Set<ModelPartition>();

  constructor(
    private readonly shape: Shape,
    seed: number,
  ) {
    const random = (this.random = new SeededRandom(seed));
    while (this.brokers.length < shape.brokers) this.addBroker();
    for (let index = 0; index < shape.partitions; index++) {
      const ids = new Set<number>();
      const isMisplaced = random.chance(shape.misplaced) || shape.brokers < 3 * shape.brokersPerMachine;
      while (ids.size < 3)
        ids.add(
          isMisplaced ? random.below(shape.brokers) : (index + ids.size * shape.brokersPerMachine) % shape.brokers,
        );
      const replicas = [...ids];
      const topic = `t${Math.floor((index * shape.topics) / shape.partitions)}`;
      const bytes = MB * random.below(200);
      const writeRate = 100_000 * random.next() ** 2;
      this.partitions.set(`${topic}-${index}`, {
        topic,
        partition: index,
        replicas,
        adding: NONE,
        removing: NONE,
        isr: replicas,
        leader: replicas[0]!,
        directories: replicas.map(String),
        failed: NONE,
        bytes,
        writeRate,
        readRate: writeRate * random.below(3),
        ownGoal: undefined,
      });
      for (const id of replicas) this.brokers[id]!.usedBytes += bytes;
    }
  }

  addBroker(): void {
    const { racks, brokersPerMachine, partitions } = this.shape;
    const nodeId = this.brokers.length;
    const machine = Math.floor(nodeId / brokersPerMachine);
    const rack = racks === 0 ? null : `r${machine % racks}`;
    this.brokers.push({
      nodeId,
      rack,
      machine: `m${machine}`,
      state: "up",
      totalBytes: 400 * MB * partitions,
      usedBytes: 0,
    });
  }

  stop(nodeId: number, state: "down" | "lost"): void {
    this.brokers[nodeId]!.state = state;
    for (const each of this.partitions.values()) {
      if (!each.isr.includes(nodeId)) continue;
      each.isr = each.isr.filter((id) => id !== nodeId);
      if (each.leader === nodeId) each.leader = each.isr[0] ?? -1;
    }
  }

  /** `noise`: each rate is off by up to this share. */
  plan(noise = 0): Plan {
    const blurred = (each: ModelPartition) => {
      const factor = 1 + noise * (2 * this.random.next() - 1);
      return { ...each, writeRate: each.writeRate * factor, readRate: each.readRate * factor };
    };
    const cluster: ClusterState = {
      brokers: this.brokers.map(({ totalBytes, usedBytes, ...broker }) => {
        const id = String(broker.nodeId);
        return {
          directories: [{ id, path: "/data", volume: id, totalBytes, usableBytes: totalBytes - usedBytes }],
          ...broker,
        };
      }),
      partitions: noise === 0 ? this.partitions.values() : [...this.partitions.values()].map(blurred),
      draining: this.draining,
      evening: this.evening,
    };
    const plan = this.run(planNextMoves(cluster, this.settings));
    this.evening = plan.uneven;
    return plan;
  }

  /** Runs rounds until nothing moves, and returns all moves. No partition rests, so a cycle would show. */
  converge({ roundsMax, finishChance }: { roundsMax: number; finishChance: number }): Move[] {
    const all: Move[] = [];
    for (let round = 0, calm = 0; calm < 2; round++) {
      assert(round < roundsMax, `still moving after ${round} rounds: ${JSON.stringify(all.slice(-4))}`);
      const { moves, cancellations } = this.plan();
      assert(cancellations.length === 0, "a move was cancelled, although nothing has changed");
      calm = moves.length + this.running.size === 0 ? calm + 1 : 0;
      for (const move of moves) this.start(move);
      for (const each of this.running) if (this.random.chance(finishChance)) this.finish(each);
      for (const move of moves) all.push(move);
    }
    return all;
  }

  /** The brokers that may have replicas. */
  get usable(): number[] {
    return this.brokers.flatMap(({ nodeId, state }) => (state === "up" && !this.draining.has(nodeId) ? nodeId : []));
  }

  /** The number of racks, and of machines, that these brokers span. */
  spanOf(ids: readonly number[]): [racks: number, machines: number] {
    const brokers = ids.map((id) => this.brokers[id]!);
    return [
      new Set(brokers.map(({ rack, machine }) => rack ?? machine)).size,
      new Set(brokers.map(({ machine }) => machine)).size,
    ];
  }

  /** The largest distance of a broker's client traffic from the mean, as a share of it. */
  get trafficDeviation(): number {
    const rates = new Map(this.usable.map((id) => [id, 0]));
    for (const { leader, writeRate, readRate } of this.partitions.values())
      rates.set(leader, rates.get(leader)! + writeRate + readRate);
    const mean = [...rates.values()].reduce((sum, rate) => sum + rate) / rates.size;
    return Math.max(...[...rates.values()].map((rate) => Math.abs(rate / mean - 1)));
  }

  private start(move: Move): void {
    const check = (holds: boolean, what: string) => holds || assert(false, `${what}: ${JSON.stringify(move)}`);
    const partition = this.partitions.get(`${move.topic}-${move.partition}`)!;
    const { replicas: from } = partition;
    const { to, goal } = move;
    check(!this.running.has(partition), "the partition is moving already");
    check(new Set(to).size === 3 && to.length === 3, "the replication factor changes");
    const adding = to.filter((id) => !from.includes(id));
    const removing = from.filter((id) => !to.includes(id));
    check(
      adding.every((id) => this.usable.includes(id)),
      "the target is not usable",
    );
    if (goal !== "repair" && goal !== "drain") {
      const [before, after] = [this.spanOf(from), this.spanOf(to)];
      check(after[0] >= before[0] && after[1] >= before[1], "the partition loses a rack or a machine");
      check(partition.isr.length === 3, "the partition is not in sync");
    }
    const replicas = [...to, ...removing];
    Object.assign(partition, { replicas, adding, removing, directories: replicas.map(String), ownGoal: goal });
    this.running.add(partition);
    if (adding.length === 0) this.finish(partition);
    for (const id of adding) {
      const { usedBytes, totalBytes } = this.brokers[id]!;
      let peakBytes = usedBytes;
      for (const each of this.running) if (each.adding.includes(id)) peakBytes += each.bytes;
      check(peakBytes / totalBytes <= (goal === "repair" || goal === "drain" ? 0.95 : 0.75), "the disk gets too full");
    }
  }

  private finish(partition: ModelPartition): void {
    const { adding, removing, bytes } = partition;
    for (const id of adding) this.brokers[id]!.usedBytes += bytes;
    for (const id of removing) this.brokers[id]!.usedBytes -= bytes;
    const replicas = partition.replicas.filter((id) => !removing.includes(id));
    const ended = { adding: NONE, removing: NONE, ownGoal: undefined };
    Object.assign(partition, {
      replicas,
      isr: replicas,
      leader: replicas[0],
      directories: replicas.map(String),
      ...ended,
    });
    this.running.delete(partition);
  }
}
