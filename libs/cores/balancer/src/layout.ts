import { FailureDomains, type NodeId, type Steps } from "@moldau/base";
import type { BalancerGoal, BalancerObstacle } from "@moldau/extensions";
import type {
  BrokerState,
  ClusterState,
  DirectoryState,
  Move,
  MoveLimits,
  PartitionState,
  ReplicaPlace,
} from "./cluster";
import { Disks, USAGE_MAX, USAGE_TARGET } from "./disks";

/** A partition in a plan. The planner's code calls it a slot. */
export interface Slot {
  readonly state: PartitionState;
  /** All partitions of its topic. */
  readonly siblings: readonly Slot[];
  readonly bytes: number;
  /** The replicas after the running and planned moves. */
  replicas: readonly NodeId[];
  /** This plan already moves the partition, or cancels its move. */
  isTaken: boolean;
}

/** A broker in a plan, after the running and planned moves. */
export interface Broker {
  readonly id: NodeId;
  readonly state: BrokerState;
  readonly isDraining: boolean;
  readonly slots: Set<Slot>;
  leaders: number;
  bytes: number;
  /** The sums of `leaderRateOf` and `replicaRateOf`. */
  leaderRate: number;
  replicaRate: number;
  /** The number of copies to this broker, and of those among them that are for a repair or a drain. */
  copies: number;
  urgentCopies: number;
}

export interface Purpose {
  readonly goal: BalancerGoal;
  readonly reason: string;
}

/** The direction of a move. */
export interface Route {
  readonly from: Broker;
  readonly to: Broker;
}

/** The move of a small partition takes only a few round trips, so many of them count as one copy. */
const SMALL_BYTES = 1024 * 1024;
const SMALL_COST = 1 / 16;
const EXAMPLES_MAX = 3;

export const nameOf = ({ state }: Slot): string => `${state.topic}-${state.partition}`;
export const isRunning = ({ state }: BrokerState): boolean => state === "up" || state === "starting";
export const isReassigning = ({ adding, removing }: PartitionState): boolean => adding.length + removing.length > 0;
export const leaderRateOf = ({ state }: Slot): number => state.writeRate + state.readRate;
/**
 * The traffic of each replica. It does not depend on the leader, so that moves of leaders and moves of replicas cannot undo each
 * other.
 */
export const replicaRateOf = ({ state, replicas }: Slot): number => state.writeRate + state.readRate / replicas.length;
export const isUrgent = (goal: BalancerGoal | undefined): boolean => goal === "repair" || goal === "drain";

/** The planner's model of where the replicas will be. Goals change it move by move, so each move accounts for all earlier ones. */
export class Layout {
  readonly brokers = new Map<NodeId, Broker>();
  /** The brokers that may get replicas, in ascending order. */
  readonly targets: readonly Broker[];
  readonly slots: Slot[] = [];
  readonly topics = new Map<string, Slot[]>();
  /** The partitions with a running reassignment. */
  readonly reassigning: Slot[] = [];
  readonly domains: FailureDomains;
  readonly disks: Disks;
  readonly moves: Move[] = [];
  readonly obstacles = new Map<string, BalancerObstacle>();
  /** Whether traffic, and not the number of partitions, decides about leaders. */
  hasTraffic = false;
  private readonly topicShares = new Map<readonly Slot[], Map<NodeId, Set<Slot>>>();
  private readonly active = { all: 0, urgent: 0 };

  /** Without `limits`, the plan describes a final state, and may change a partition several times on the way. */
  private constructor(
    private readonly cluster: ClusterState,
    private readonly limits: MoveLimits | undefined,
  ) {
    this.domains = new FailureDomains(cluster.brokers);
    this.disks = new Disks(cluster.departures);
    const known = cluster.brokers.toSorted((a, b) => a.nodeId - b.nodeId).map((state) => this.addBroker(state));
    this.targets = known.filter(({ state, isDraining }) => isRunning(state) && !isDraining);
    for (const id of cluster.draining ?? []) this.broker(id);
  }

  static *of(cluster: ClusterState, limits?: MoveLimits): Steps<Layout> {
    const layout = new Layout(cluster, limits);
    for (const state of cluster.partitions) {
      layout.addPartition(state);
      yield;
    }
    return layout;
  }

  get isFinal(): boolean {
    return this.limits === undefined;
  }

  broker(nodeId: NodeId): Broker {
    return (
      this.brokers.get(nodeId) ??
      this.addBroker({ nodeId, rack: null, state: this.cluster.expectsBrokers ? "down" : "lost" })
    );
  }

  /** The partitions of a topic, by broker. Later moves keep the result up to date. */
  *sharesOf(topic: readonly Slot[]): Steps<ReadonlyMap<NodeId, Set<Slot>>> {
    let shares = this.topicShares.get(topic);
    if (shares !== undefined) return shares;
    shares = new Map();
    this.topicShares.set(topic, shares);
    for (const slot of topic) {
      for (const id of slot.replicas) shares.set(id, (shares.get(id) ?? new Set()).add(slot));
      yield;
    }
    return shares;
  }

  /** Whether a partition may move without an urgent reason: all replicas but `leaving` are in sync, and nothing else moves it. */
  isMovable({ state, isTaken, replicas }: Slot, leaving?: NodeId): boolean {
    if (this.isFinal) return true;
    if (isTaken || isReassigning(state) || state.localMove !== undefined) return false;
    return (
      state.leader >= 0 &&
      replicas.every((id) => id === leaving || state.isr.includes(id)) &&
      !replicas.some((id) => this.broker(id).isDraining)
    );
  }

  /** Whether the move keeps the partition as safe as it is, and the target's disk below its limit. */
  allows(slot: Slot, route: Route): boolean {
    return (
      this.domains.allowsMove(slot.replicas, { from: route.from.id, to: route.to.id }) && this.hasRoom(slot, route)
    );
  }

  hasRoom(slot: Slot, { from, to }: Route): boolean {
    const target = this.disks.emptiest(to.state.directories, slot.bytes);
    if (target === undefined) return true;
    // A move within one file system needs its space only until the old replica is deleted.
    const limit = target.volume === this.directoryOf(slot, from.id)?.volume ? USAGE_MAX : USAGE_TARGET;
    return this.disks.peakUsage(target, slot.bytes) <= limit;
  }

  /** The usage of the broker's best disk with this partition; 0 if unknown. */
  usageWith({ bytes }: Slot, { state }: Broker): number {
    const target = this.disks.emptiest(state.directories, bytes);
    return target === undefined ? 0 : this.disks.peakUsage(target, bytes);
  }

  directoryOf({ state }: Slot, nodeId: NodeId): DirectoryState | undefined {
    const id = state.directories[state.replicas.indexOf(nodeId)];
    return this.broker(nodeId).state.directories?.find((each) => each.id === id);
  }

  /** Whether a broker has reached its limit of concurrent copies. Repairs and drains do not wait for less urgent moves. */
  isBusy(broker: Broker, goal: BalancerGoal): boolean {
    return (isUrgent(goal) ? broker.urgentCopies : broker.copies) >= (this.limits?.movesPerBroker ?? Infinity);
  }

  /** Whether the cluster has reached its limit of concurrent moves. */
  isFull(goal: BalancerGoal): boolean {
    return (isUrgent(goal) ? this.active.urgent : this.active.all) >= (this.limits?.movesMax ?? Infinity);
  }

  replace(slot: Slot, { from, to }: Route, purpose: Purpose): void {
    const replicas = slot.replicas.map((id) => (id === from.id ? to.id : id));
    // Without traffic, no later goal would give leaders to a new broker.
    const takesLead =
      purpose.goal === "replicas" &&
      !this.isFinal &&
      !this.hasTraffic &&
      this.broker(slot.replicas[0]!).leaders - to.leaders > 1;
    this.move(slot, takesLead ? ledBy(replicas, to.id) : this.withLeader(slot, replicas), purpose);
  }

  /** Keeps the preferred leader if it stays. Otherwise the replica on the broker that leads least comes first. */
  withLeader(slot: Slot, replicas: readonly NodeId[]): readonly NodeId[] {
    if (replicas[0] === slot.replicas[0]) return replicas;
    const byRate = this.hasTraffic && leaderRateOf(slot) > 0;
    const loadOf = (id: NodeId) => (byRate ? this.broker(id).leaderRate : this.broker(id).leaders);
    return ledBy(
      replicas,
      replicas.reduce((best, id) => (loadOf(id) < loadOf(best) ? id : best)),
    );
  }

  /** Plans a reassignment to these replicas, and updates the brokers and disks of the model. */
  move(slot: Slot, to: readonly NodeId[], purpose: Purpose): void {
    const from = slot.replicas;
    const added = to.filter((id) => !from.includes(id) && !slot.state.removing.includes(id));
    const places: ReplicaPlace[] = [];
    for (const nodeId of added) {
      const { directories = [] } = this.broker(nodeId).state;
      const directory = this.disks.emptiest(directories, slot.bytes);
      if (directories.length > 1) places.push({ nodeId, path: directory!.path });
      this.disks.arrive(directory, slot.bytes);
      this.countCopy(slot, nodeId, purpose.goal);
    }
    for (const id of from) if (!to.includes(id)) this.depart(slot, id);
    this.count(slot, -1);
    slot.replicas = to;
    this.count(slot, 1);
    this.record(slot, { from, to, bytes: slot.bytes * added.length, places, ...purpose });
  }

  moveLocally(slot: Slot, place: ReplicaPlace, purpose: Purpose): void {
    const { replicas, bytes } = slot;
    this.countLocalMove(slot, place);
    this.record(slot, { from: replicas, to: replicas, bytes, places: [place], ...purpose });
  }

  /**
   * Records an obstacle, which tells the operator why a goal is not reached. It counts the partitions that the same obstacle
   * affects.
   */
  note(first: BalancerObstacle, slot?: Slot): void {
    const key = `${first.goal} ${first.message}`;
    const obstacle = this.obstacles.get(key) ?? first;
    this.obstacles.set(key, obstacle);
    if (slot !== undefined && obstacle.partitions++ < EXAMPLES_MAX) obstacle.examples.push(nameOf(slot));
  }

  private record(slot: Slot, move: Omit<Move, "topic" | "partition">): void {
    if (this.isFinal) return;
    slot.isTaken = true;
    this.countMove(move.goal);
    this.moves.push({ topic: slot.state.topic, partition: slot.state.partition, ...move });
  }

  private addBroker(state: BrokerState): Broker {
    const id = state.nodeId;
    const isDraining = this.cluster.draining?.has(id) ?? false;
    const sums = { leaders: 0, bytes: 0, leaderRate: 0, replicaRate: 0, copies: 0, urgentCopies: 0 };
    const broker = { id, state, isDraining, slots: new Set<Slot>(), ...sums };
    this.brokers.set(id, broker);
    return broker;
  }

  private addPartition(state: PartitionState): void {
    const { topic, adding, removing, isr, ownGoal, bytes = 0, copiedBytes = 0 } = state;
    let siblings = this.topics.get(topic);
    if (siblings === undefined) {
      siblings = [];
      this.topics.set(topic, siblings);
    }
    const replicas = removing.length === 0 ? state.replicas : state.replicas.filter((id) => !removing.includes(id));
    const slot = { state, siblings, bytes, replicas, isTaken: false };
    siblings.push(slot);
    this.slots.push(slot);
    this.count(slot, 1);
    if (state.localMove !== undefined) this.countLocalMove(slot, state.localMove);
    if (!isReassigning(state)) return;
    this.reassigning.push(slot);
    for (const id of removing) this.depart(slot, id);
    // A move that cannot copy now must not keep others from starting.
    const copying = adding.filter((id) => !isr.includes(id) && isRunning(this.broker(id).state) && state.leader >= 0);
    if (ownGoal !== undefined && copying.length > 0) this.countMove(ownGoal);
    for (const id of copying) {
      const directory = this.directoryOf(slot, id) ?? this.disks.emptiest(this.broker(id).state.directories, bytes);
      this.disks.arrive(directory, Math.max(0, bytes - (adding.length === 1 ? copiedBytes : 0)));
      this.countCopy(slot, id, ownGoal);
    }
  }

  private countLocalMove(slot: Slot, { nodeId, path }: ReplicaPlace): void {
    const target = this.broker(nodeId).state.directories?.find((each) => each.path === path);
    this.disks.arrive(target, slot.bytes);
    this.depart(slot, nodeId);
    this.countCopy(slot, nodeId, "disk");
  }

  private depart(slot: Slot, nodeId: NodeId): void {
    this.disks.depart(this.directoryOf(slot, nodeId), nameOf(slot), slot.bytes);
  }

  private countMove(goal: BalancerGoal): void {
    this.active.all++;
    if (isUrgent(goal)) this.active.urgent++;
  }

  private countCopy({ state }: Slot, nodeId: NodeId, goal: BalancerGoal | undefined): void {
    const cost = (state.bytes ?? Infinity) < SMALL_BYTES ? SMALL_COST : 1;
    this.broker(nodeId).copies += cost;
    if (isUrgent(goal)) this.broker(nodeId).urgentCopies += cost;
  }

  /** Adds a partition's replicas to the sums of their brokers, or with a sign of -1 removes them. */
  private count(slot: Slot, sign: 1 | -1): void {
    const shares = this.topicShares.get(slot.siblings);
    for (const id of slot.replicas) {
      const broker = this.broker(id);
      if (sign > 0) {
        broker.slots.add(slot);
        shares?.set(id, (shares.get(id) ?? new Set()).add(slot));
      } else {
        broker.slots.delete(slot);
        shares?.get(id)?.delete(slot);
      }
      broker.bytes += sign * slot.bytes;
      broker.replicaRate += sign * replicaRateOf(slot);
      if (id !== slot.replicas[0]) continue;
      broker.leaders += sign;
      broker.leaderRate += sign * leaderRateOf(slot);
    }
  }
}

export function ledBy(replicas: readonly NodeId[], leader: NodeId): NodeId[] {
  return [leader, ...replicas.filter((id) => id !== leader)];
}
