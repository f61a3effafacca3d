import { NO_NODE, type NodeId } from "@moldau/base";
import type { DecommissionRequest } from "@moldau/extensions";
import { cordonedBrokers, isActive, ownMovesOf } from "@moldau/metadata";
import type { SimulatedNode } from "../node/simulated-node";
import { rackOf } from "../plan";
import { SIMULATION } from "../time/virtual-time";
import type { World } from "../world";
import type { BalancerEvent, BalancerPlan } from "./balancer-plan";
import { MoveChecks, partitionsOf, rackCount, REPLICAS, targetsOf } from "./move-checks";

/** Brokers that may be lost or decommissioned in one run. The spare ones can make up for them. */
const LEAVING_MAX = 2;
const REPAIR_MS = 120_000;
const LOOK_MS = 250;

/** Loses, adds and removes brokers, and then expects the cluster to repair itself. `world.nodes` has only the present machines. */
export class BalancerScenario {
  private readonly checks: MoveChecks;
  private readonly spares: SimulatedNode[];
  private readonly lost = new Set<NodeId>();
  private readonly leaving = new Set<NodeId>();
  /** Faults and requests of the operator that have not ended. */
  private pending = 0;

  constructor(
    private readonly world: World,
    private readonly plan: BalancerPlan,
  ) {
    this.checks = new MoveChecks(world, plan.repairAfterMs);
    world.onControllerImage = (image) => this.checks.observe(image);
    this.spares = plan.spares.map((id) => world.nodes.get(id)!);
    for (const id of plan.spares) world.nodes.delete(id);
  }

  begin(startMs: number): void {
    for (const event of this.plan.events) this.world.time.at(startMs + event.atMs, () => this.apply(event), SIMULATION);
  }

  /** The faults end by themselves. The operator only adds the machines without which the balancer has to wait. */
  heal(): void {
    const staying = () => this.world.brokers.filter(({ nodeId }) => !this.leaving.has(nodeId)).length;
    while (staying() < Math.max(REPLICAS, 2 * this.lost.size + 1)) this.addBroker();
  }

  async settle(): Promise<void> {
    const { time } = this.world;
    const deadlineMs = time.nowMs + REPAIR_MS;
    while (this.unfinished().length > 0) {
      if (time.nowMs > deadlineMs) return this.checks.fail("not-repaired", this.unfinished().join("; "));
      if (this.pending === 0) this.tidyUp();
      await time.run(time.nowMs + LOOK_MS);
    }
    if (this.plan.events.some(({ kind }) => kind === "rolling-restart") && this.checks.startedMoves > 0) {
      this.checks.fail("move-during-restart", `a rolling restart has caused ${this.checks.startedMoves} moves`);
    }
  }

  private unfinished(): string[] {
    const { image } = this.checks;
    const present = this.world.brokers.map(({ nodeId }) => nodeId);
    const racks = Math.min(REPLICAS, rackCount(image, present));
    const partitions = partitionsOf(image).filter(({ state: { replicas, isr }, key }) => {
      const isWhole = replicas.length === REPLICAS && isr.filter((id) => present.includes(id)).length === REPLICAS;
      return !isWhole || (rackCount(image, replicas) < racks && !this.checks.operated.has(key));
    });
    return [
      ...(this.pending > 0 ? ["an event has not ended"] : []),
      ...present.filter((id) => !isActive(image.brokers.get(id))).map((id) => `broker ${id} is not up`),
      ...partitions.map(({ topic, state }) => `${topic} ${JSON.stringify(state)}`),
      ...cordonedBrokers(image).map((id) => `broker ${id} is still being decommissioned`),
      ...[...ownMovesOf(image).values()].map((move) => `still listed: ${JSON.stringify(move)}`),
    ];
  }

  /** The operator stops drained brokers, and ends the waits of offline partitions and of their own reassignments for a lost broker. */
  private tidyUp(): void {
    const { image } = this.checks;
    const partitions = partitionsOf(image);
    for (const id of cordonedBrokers(image)) {
      if (partitions.some(({ state }) => state.replicas.includes(id))) continue;
      this.world.nodes.get(id)?.stop(() => undefined);
      this.world.nodes.delete(id);
    }
    const hasReturned = (id: NodeId) => this.lost.has(id) || isActive(image.brokers.get(id));
    const waiting = partitions.filter(
      ({ state: { leader, replicas } }) =>
        leader === NO_NODE && replicas.some((id) => this.lost.has(id)) && replicas.every(hasReturned),
    );
    for (const { topic, state } of waiting) this.operate(() => this.world.admin.electUncleanly(topic, state.partition));
    for (const { topic, state, key } of partitions) {
      if (!this.checks.operated.has(key) || state.adding.length === 0 || ownMovesOf(image).has(key)) continue;
      if (!targetsOf(state).some((id) => this.lost.has(id))) continue;
      this.operate(() => this.world.admin.reassign({ topic, partition: state.partition }, null));
    }
  }

  private apply({ kind, pick, forMs }: Omit<BalancerEvent, "atMs">): void {
    const { world } = this;
    const { brokers } = world;
    const broker = brokers[pick % brokers.length]!;
    world.note(`fault ${kind}`);
    switch (kind) {
      case "lose":
        return this.lose(broker, pick);
      case "lose-target": {
        const target = partitionsOf(this.checks.image).flatMap(({ state }) => state.adding)[0];
        return this.lose(world.nodes.get(target ?? -1) ?? broker, pick);
      }
      case "flap": {
        const downMs = 0.6 * forMs;
        for (let turn = 0; turn < 3; turn++) this.later(turn * (downMs + 400), () => this.interrupt(broker, downMs));
        return;
      }
      case "isolate":
        for (const id of this.plan.controllers) {
          world.network.cut(broker.nodeId, id);
          this.later(1_000 + forMs, () => world.network.mend(broker.nodeId, id));
        }
        return;
      case "rack-outage":
        for (const each of brokers) if (rackOf(each.nodeId) === rackOf(broker.nodeId)) this.interrupt(each, forMs);
        return;
      case "add":
        return this.addBroker();
      case "failover": {
        const active = world.history.findLast((event) => event.type === "controller")!;
        return this.interrupt(world.nodes.get(active.node)!, forMs / 2);
      }
      case "decommission":
        this.later(200, () => this.apply({ kind: "create-topic", pick, forMs }));
        return this.decommission([...this.lost][pick % 4] ?? broker.nodeId, pick % 3 === 0 ? forMs : undefined);
      case "reassign": {
        const partitions = partitionsOf(this.checks.image);
        const { topic, state, key } = partitions[pick % partitions.length]!;
        const replicas = Array.from({ length: REPLICAS }, (_, i) => brokers[(pick + i) % brokers.length]!.nodeId);
        this.checks.operated.add(key);
        return this.operate(() => world.admin.reassign({ topic, partition: state.partition }, replicas));
      }
      case "create-topic": {
        const topic = { name: `later-${pick}`, partitions: 2, replicationFactor: REPLICAS };
        return this.operate(() => world.admin.createTopics([{ configs: [["min.insync.replicas", "2"]], ...topic }]));
      }
      case "rolling-restart":
        return this.restartInTurn(brokers);
    }
  }

  /** A broker is spared if no other one is sure to have all records of its partitions. */
  private lose(broker: SimulatedNode, pick: number): void {
    const { nodeId } = broker;
    const survives = (id: NodeId) => id !== nodeId && !this.lost.has(id);
    const isSafe = partitionsOf(this.checks.image).every(({ state: { isr, elr } }) => {
      const complete = [...isr, ...elr];
      return complete.some(survives) && !complete.some((id) => this.lost.has(id));
    });
    if (!isSafe || !this.mayLeave(nodeId)) return;
    this.world.note("broker lost for good");
    this.lost.add(nodeId);
    this.world.nodes.delete(nodeId);
    // After a power cut, no connection is reset, so only the session timeout reveals the loss.
    broker.crash(pick % 3 === 0 ? { random: () => 0, keep: 0 } : "process");
  }

  private mayLeave(nodeId: NodeId): boolean {
    if (this.leaving.size < LEAVING_MAX) this.leaving.add(nodeId);
    return this.leaving.has(nodeId);
  }

  private addBroker(): void {
    const node = this.spares.shift();
    if (node === undefined) return;
    this.world.nodes.set(node.nodeId, node);
    node.start();
  }

  private interrupt(node: SimulatedNode, downMs: number): void {
    node.crash("process");
    this.later(downMs, () => this.world.nodes.get(node.nodeId)?.start());
  }

  private restartInTurn(brokers: readonly SimulatedNode[]): void {
    const [next, ...rest] = brokers;
    if (next === undefined) return;
    const isInSync = partitionsOf(this.checks.image).every(({ state }) => state.isr.length >= REPLICAS);
    if (!isInSync || !this.world.isReady) return this.later(LOOK_MS, () => this.restartInTurn(brokers));
    this.pending++;
    next.stop(() => {
      this.pending--;
      this.later(700, () => {
        next.start();
        this.restartInTurn(rest);
      });
    });
  }

  private decommission(brokerId: NodeId, cancelAfterMs: number | undefined): void {
    if (!this.mayLeave(brokerId)) return;
    const send = (action: DecommissionRequest["action"]) =>
      this.operate(() => this.world.admin.decommission({ brokerId, action }));
    send("start");
    if (cancelAfterMs !== undefined) this.later(cancelAfterMs, () => send("cancel"));
  }

  private operate(request: () => Promise<unknown>): void {
    this.pending++;
    this.world.admin.client.run(async () => {
      await request();
      this.pending--;
    });
  }

  private later(ms: number, work: () => void): void {
    this.pending++;
    const run = () => {
      this.pending--;
      work();
    };
    this.world.time.after(ms, run, SIMULATION);
  }
}
