import { SeededRandom } from "@moldau/base";
import { mirrorsOf } from "@moldau/metadata";
import type { TopicPartition } from "../clients/client";
import type { SimulatedNode } from "../node/simulated-node";
import { SIMULATION } from "../time/virtual-time";
import { type Crash, describeMirrorEvent, type Fault, type MirrorEvent } from "./mirror-plan";
import type { Site } from "./site";
import type { Stage } from "./stage";
import { transitionsOf } from "./transitions";

/** More than the margin by which a mirror's leader epoch exceeds the source's. */
const ELECTIONS = 13;

type Sides = Readonly<Record<Crash["side"], Site>>;

/** Applies the faults of a plan. Each one ends by itself. */
export class Faults {
  /** The sides of the mirror that the operator is working on. */
  sides: Sides;
  /** While it is set, faults are omitted. */
  isSuspended = false;
  readonly #random: SeededRandom;
  readonly #lossySites = new Set<Site>();

  constructor(private readonly stage: Stage) {
    this.sides = { source: stage.sites[0]!, target: stage.sites[1]! };
    this.#random = new SeededRandom(stage.plan.seed ^ 0x59f111f1);
  }

  startClock(): void {
    const { plan, time } = this.stage;
    for (const event of plan.events) {
      if ("atMs" in event) time.after(event.atMs, () => this.#begin(event, this.sides), SIMULATION);
    }
  }

  /** Places faults at the transitions of a mirror. `index` is its number in the plan. */
  watch(index: number, name: string, sides: Sides): void {
    const { plan, time } = this.stage;
    const waiting = new Set(plan.events.flatMap((event) => ("at" in event && event.mirror === index ? [event] : [])));
    sides.target.onImage = (before) => {
      if (mirrorsOf(before) !== mirrorsOf(sides.target.image)) this.stage.stir();
      const reached = waiting.size > 0 ? transitionsOf(name, { before, image: sides.target.image }) : [];
      for (const event of waiting) {
        if (!reached.includes(event.at)) continue;
        waiting.delete(event);
        time.after(event.afterMs, () => this.#begin(event, sides), SIMULATION);
      }
    };
  }

  #begin(event: MirrorEvent & Fault, sides: Sides): void {
    const { stage } = this;
    if (this.isSuspended || ("side" in event && sides[event.side].isDead)) return;
    stage.note(`fault ${describeMirrorEvent(event)}`);
    stage.counted.push(event.kind);
    if ("at" in event && "role" in event) stage.counted.push(`crash at ${event.at}`);
    const end = stage.disturb();
    const site = sides["side" in event ? event.side : "source"];
    stage.background(() => this.#recover(site, undo).finally(end));
    const undo = this.#apply(event, site);
  }

  async #recover(site: Site, undo: () => Promise<unknown>): Promise<void> {
    await undo();
    await this.stage.until(`the recovery of ${site.name}`, () => site.isDead || site.isWhole);
  }

  /** Begins a fault at once, and returns the rest of it. */
  #apply(fault: Fault, site: Site): () => Promise<unknown> {
    const { stage } = this;
    if ("role" in fault) {
      const undo = this.#crash(fault, site);
      return () => stage.sleep(fault.forMs).then(undo);
    }
    if (fault.kind === "cut") {
      const mend = stage.link.cut(fault.held);
      return () => stage.sleep(fault.forMs).then(mend);
    }
    const partitions = site.partitionsOf(["plain", "compacted"]);
    const at = partitions[fault.pick % partitions.length];
    return async () => at && this.elect(site, at, fault.kind === "elections" ? ELECTIONS : 1);
  }

  #crash({ kind, role, pick, forMs }: Crash, site: Site): () => unknown {
    const { network, nowMs } = this.stage;
    const nodes = site.nodesOf(role);
    const node = role === "controller" ? site.activeController! : nodes[pick % nodes.length]!;
    const start = () => void (site.isDead || node.start());
    this.stage.note(`${kind} ${node.role} ${node.nodeId}`);
    switch (kind) {
      case "pause":
        node.pause(nowMs + forMs);
        return () => undefined;
      case "isolate": {
        const others = role === "controller" ? site.nodes : site.nodesOf("controller");
        const ways = others.flatMap(({ nodeId }) => [[nodeId, node.nodeId] as const, [node.nodeId, nodeId] as const]);
        for (const [from, to] of ways) if (from !== to) network.cut(from, to);
        return () => ways.forEach(([from, to]) => network.mend(from, to));
      }
      case "restart": {
        const { process } = node;
        node.stop(() => undefined);
        const hasEnded = () => process?.alive !== true;
        return () => this.stage.until(`the stop of node ${node.nodeId}`, hasEnded).then(start);
      }
      case "power-cut":
      case "kill":
        if (kind === "power-cut" && this.#mayLosePower(site, node)) this.cutPower(node);
        else node.crash("process");
        return start;
    }
  }

  cutPower(node: SimulatedNode): void {
    node.crash({ random: () => this.#random.next(), keep: this.#random.pick([0, 0.5]) });
  }

  /** Without fsync, records survive only the loss of one replica of three. */
  #mayLosePower(site: Site, node: SimulatedNode): boolean {
    if (node.role !== "broker" || site.plan.fsync) return true;
    if (site.plan.brokers < 3 || !site.isWhole || this.#lossySites.has(site)) return false;
    this.#lossySites.add(site);
    return true;
  }

  /** Raises a partition's leader epoch by at least `count`. A single broker is restarted for that. */
  async elect(site: Site, at: TopicPartition, count = ELECTIONS): Promise<void> {
    const epoch = site.stateOf(at)!.leaderEpoch + count;
    for (let attempt = 0; attempt < 2 * count && !site.isDead; attempt++) {
      const state = site.stateOf(at);
      if (state === undefined || state.leaderEpoch >= epoch) return;
      const { leader, replicas } = state;
      if (replicas.length === 1) {
        await this.restart(site, site.node(replicas[0]!));
        continue;
      }
      const order = [...replicas.filter((id) => id !== leader), ...replicas.filter((id) => id === leader)];
      await site.admin
        .reassignPartitions([{ ...at, replicas: order }])
        .then(() => site.admin.electLeaders("preferred", [at]))
        .catch(() => undefined);
      await this.stage.sleep(10);
    }
  }

  async restart(site: Site, node: SimulatedNode): Promise<void> {
    const end = this.stage.disturb();
    node.crash("process");
    await this.stage.sleep(20);
    if (!site.isDead) node.start();
    await this.stage.until(`the start of node ${node.nodeId}`, () => site.isDead || site.isWhole);
    end();
  }
}
