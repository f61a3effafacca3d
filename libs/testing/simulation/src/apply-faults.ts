import type { NodeId } from "@moldau/base";
import { describeFault, type Fault } from "./schedule";
import type { SimulatedNode } from "./node/simulated-node";
import { normalConditions } from "./network/network";
import { calmStore } from "./tiering/simulated-store";
import { SIMULATION } from "./time/virtual-time";
import type { World } from "./world";

/** Applies the faults of a schedule to a cluster, and heals it. */
export class Faults {
  /** Registration of the last broker that lost records; after its next registration it may count as recovered. */
  #lastLoss: { nodeId: NodeId; epoch: number } | undefined;
  #healed = false;

  constructor(private readonly world: World) {}

  plan(faults: readonly Fault[], startMs: number): void {
    for (const fault of faults) this.world.time.at(startMs + fault.atMs, () => this.#begin(fault), SIMULATION);
  }

  /** Ends all faults, except for pauses, which end by themselves; restarts nodes that are down. */
  heal(): void {
    this.#healed = true;
    const { world } = this;
    world.network.mendAll();
    if (world.bucket) world.bucket.store.conditions = calmStore;
    world.network.conditions = { ...normalConditions };
    for (const node of world.nodes.values()) {
      node.endTrouble();
      node.start();
    }
  }

  #begin(fault: Fault): void {
    const { world } = this;
    const { time, network } = world;
    if (this.#healed) return;
    world.note(`fault ${describeFault(fault)}`);
    const later = (ms: number, work: () => void) =>
      time.after(
        ms,
        () => {
          if (!this.#healed) work();
        },
        SIMULATION,
      );
    const random = world.faultRandom;
    switch (fault.kind) {
      case "kill": {
        const node = this.#node(fault.node);
        node.crash("process");
        return void later(fault.downMs, () => node.start());
      }
      case "power-cut": {
        const node = this.#node(fault.node);
        if (node.role === "broker" && !world.plan.fsync && !this.#mayLoseRecords(node)) {
          return world.note("skipped: partitions have not yet recovered from another broker's loss of records");
        }
        node.crash({ random: () => random.next(), keep: fault.keep });
        return void later(fault.downMs, () => node.start());
      }
      case "power-cut-all": {
        for (const node of world.nodes.values()) {
          node.crash({ random: () => random.next(), keep: fault.keep });
          later(fault.downMs + random.below(500), () => node.start());
        }
        return;
      }
      case "join":
        return this.#node(fault.node).start();
      case "pause":
        return this.#node(fault.node).pause(time.nowMs + fault.forMs);
      case "clean-restart": {
        const node = this.#node(fault.node);
        // A clean stop that was still running when everything healed ends with a start as well.
        return node.stop(() => void time.after(this.#healed ? 0 : fault.downMs, () => node.start(), SIMULATION));
      }
      case "cut": {
        const ways: [NodeId, NodeId][] = fault.from.flatMap((from) =>
          fault.to.map((to): [NodeId, NodeId] => [from, to]),
        );
        if (fault.bothWays) ways.push(...ways.map(([from, to]): [NodeId, NodeId] => [to, from]));
        for (const [from, to] of ways) network.cut(from, to);
        return void later(fault.forMs, () => ways.forEach(([from, to]) => network.mend(from, to)));
      }
      case "weather": {
        const { lossChance, replayChance, latencyMaxMs } = fault;
        network.conditions = { latencyMinMs: 0.2, latencyMaxMs, lossChance, replayChance };
        return void later(fault.forMs, () => (network.conditions = { ...normalConditions, ...world.plan.network }));
      }
      case "slow-disk": {
        const node = this.#node(fault.node);
        node.trouble = { ...node.trouble, latencyMaxMs: fault.latencyMaxMs };
        return void later(fault.forMs, () => node.endTrouble());
      }
      case "disk-error":
        return this.#failDisk(fault, later);
      case "store-trouble": {
        const { store } = world.bucket!;
        store.conditions = fault;
        return void later(fault.forMs, () => (store.conditions = calmStore));
      }
      case "clock-step":
        this.#node(fault.node).wallSkewMs += fault.byMs;
        return;
      case "client-kill": {
        const producer = world.producers[fault.client];
        if (producer === undefined) return;
        producer.client.kill();
        return world.startProducer();
      }
      case "transactor-replaced": {
        const old = world.transactors[fault.pick % world.transactors.length];
        if (old === undefined) return;
        if (fault.dies) old.client.kill();
        return world.startTransactor(old.transactionalId);
      }
      case "member-replaced": {
        const old = world.members[fault.pick % world.members.length];
        if (old === undefined) return;
        return world.replaceMember(old, fault.dies);
      }
      case "member-pause": {
        const { owner } = world.members[fault.pick % world.members.length]!.client.process;
        owner.pausedUntilMs = Math.max(owner.pausedUntilMs, time.nowMs + fault.forMs);
        return;
      }
      case "coordinator-gone": {
        const { coordinators } = world;
        const node = coordinators[fault.pick % coordinators.length]!;
        if (!fault.dies) return node.pause(time.nowMs + fault.forMs);
        node.crash("process");
        return void later(fault.forMs, () => node.start());
      }
      case "elect-preferred":
        return world.admin.client.run(() => world.admin.electLeaders());
      case "move-leader":
        return this.#moveLeader(fault.pick);
      case "depose-leader": {
        const partition = world.partitions[fault.pick % world.partitions.length]!;
        const leader = world.admin.client.imageOf(partition)?.image.leader ?? -1;
        if (leader < 0) return;
        const { atMs, forMs } = fault;
        this.#begin({ atMs, kind: "cut", from: world.plan.controllers, to: [leader], bothWays: true, forMs });
        return this.#moveLeader(fault.pick);
      }
      case "reassign":
        return this.#reassign(fault.pick, fault.cancelAfterMs);
    }
  }

  #moveLeader(pick: number): void {
    const { admin, partitions } = this.world;
    const partition = partitions[pick % partitions.length]!;
    const image = admin.client.imageOf(partition)?.image;
    if (image === undefined) return;
    const followers = image.replicas.filter((nodeId) => nodeId !== image.leader);
    const next = followers[Math.floor(pick / partitions.length) % followers.length]!;
    admin.client.run(async () => {
      await admin.reassign(partition, [next, ...image.replicas.filter((nodeId) => nodeId !== next)]);
      await admin.electLeaders();
    });
  }

  #reassign(pick: number, cancelAfterMs: number): void {
    const { world } = this;
    const partition = world.partitions[pick % world.partitions.length]!;
    const brokers = world.brokers.map(({ nodeId }) => nodeId);
    const first = pick % brokers.length;
    const replicas = [0, 1, 2].map((i) => brokers[(first + i) % brokers.length]!);
    world.admin.client.run(async () => {
      await world.admin.reassign(partition, replicas);
      if (cancelAfterMs < 0) return;
      await world.admin.client.sleep(cancelAfterMs);
      await world.admin.reassign(partition, null);
    });
  }

  #failDisk(
    { node: nodeId, errno, chance, forMs }: Fault & { kind: "disk-error" },
    later: (ms: number, work: () => void) => void,
  ): void {
    const { world } = this;
    const node = this.#node(nodeId);
    const before = this.#lastLoss;
    if (node.role === "broker" && !world.plan.fsync && !this.#mayLoseRecords(node)) {
      return world.note("skipped: partitions have not yet recovered from another broker's loss of records");
    }
    const { process } = node;
    node.fail(errno, chance);
    later(forMs, () => {
      node.endTrouble();
      // The disk did not fail by chance, so nothing was lost.
      if (node.role === "broker" && node.process === process) this.#lastLoss = before;
    });
  }

  #node(nodeId: NodeId): SimulatedNode {
    return this.world.nodes.get(nodeId)!;
  }

  /**
   * Without a sync before acknowledgements, only one machine at a time may lose records, by a power cut or a disk failure: first
   * every partition must be complete on all of its replicas again. As with Kafka, more is not guaranteed. With the default settings,
   * one machine may lose power in any state of the partitions.
   */
  #mayLoseRecords(node: SimulatedNode): boolean {
    const { world } = this;
    const { image } = world.admin.client.observer;
    const last = this.#lastLoss;
    const partitions = [...image.topicsByName.values()].flatMap((topic) => topic.partitions);
    const hasReturned = last === undefined || (image.brokers.get(last.nodeId)?.epoch ?? -1) > last.epoch;
    const isWhole = () =>
      hasReturned &&
      world.brokers.every((broker) => broker.isReady) &&
      partitions.every(
        ({ isr, replicas }) => isr.length === replicas.length && (isr.length >= 3 || world.plan.defaults),
      );
    const isOnlyLoss = world.plan.defaults !== undefined && (last === undefined || last.nodeId === node.nodeId);
    if (!isOnlyLoss && !isWhole()) return false;
    this.#lastLoss = { nodeId: node.nodeId, epoch: image.brokers.get(node.nodeId)?.epoch ?? -1 };
    return true;
  }
}
