import type {
  BrokerState,
  ClusterState,
  Departure,
  PartitionState,
  Plan,
  PlanSettings,
  TrafficGoal,
} from "@moldau/balancer";
import type { NodeId } from "@moldau/base";
import {
  cordonedBrokers,
  hasOnlineDirectory,
  hasRole,
  isActive,
  type MetadataImage,
  type OwnMove,
  ownMovesOf,
  partitionKey,
  storedDocuments,
} from "@moldau/metadata";
import { type ReplicationSettings, wantedReplicas } from "../topics/default-replication";
import { ClusterLoad } from "./cluster-load";
import { isOwnReassignment } from "./execute-plan";

export interface BalancerSettings extends PlanSettings {
  /** How long brokers must have been up, and an imbalance must have lasted, before balancing starts. */
  readonly settleMs: number;
  /** How long a partition rests after a move. Balancing does not move a resting partition again. */
  readonly restMs: number;
}

/** Twice the default of `log.segment.delete.delay.ms`, after which a removed replica's space is free. */
const DEPARTURE_MS = 120_000;
const NONE: readonly NodeId[] = [];

/** Keys with the time of their last event, the oldest first. */
class Recent<V> {
  readonly entries = new Map<string, { atMs: number; value: V }>();

  set(key: string, value: V, atMs: number): void {
    this.entries.delete(key);
    this.entries.set(key, { atMs, value });
  }

  /** Returns the number of removed keys. */
  expire(beforeMs: number): number {
    const { size } = this.entries;
    for (const [key, { atMs }] of this.entries) {
      if (atMs > beforeMs) break;
      this.entries.delete(key);
    }
    return size - this.entries.size;
  }
}

/**
 * What the active controller has observed for the balancer: the load, and how long each broker and each imbalance has been in its
 * current state. It is not replicated. A new controller starts all timers again, so it never considers a broker lost that it has
 * not watched for the whole time.
 */
export class BalancerMemory {
  readonly load = new ClusterLoad();
  private readonly brokers = new Map<NodeId, { isUp: boolean; sinceMs: number; dirs: string; dirsSinceMs: number }>();
  /**
   * The partitions that have recently moved, by kind of move. `cancelledLocally` has those whose move between local directories was
   * cancelled.
   */
  private readonly moved = {
    replicas: new Recent<void>(),
    leader: new Recent<void>(),
    byOperator: new Recent<void>(),
    cancelledLocally: new Recent<void>(),
  };
  private readonly departures = new Recent<Departure>();
  private readonly unevenSinceMs = new Map<TrafficGoal, number>();
  /** When the last outage ended: Infinity while one lasts, and -Infinity if there was none. */
  private outageEndMs = -Infinity;
  /** The ids of the brokers that are neither lost nor draining, joined for comparison. */
  private members = "";
  /** Counts the entries that have expired, so that an expiry changes `version` in `clusterAt`. */
  private expired = 0;

  constructor(
    image: MetadataImage,
    private readonly startMs: number,
    private readonly replication: ReplicationSettings = {},
  ) {
    this.noteBrokers(image, startMs);
  }

  /** Call this for every change of a node, so that even a short return restarts the broker's timer. */
  noteBrokers(image: MetadataImage, nowMs: number): void {
    for (const id of this.brokers.keys()) if (!image.brokers.has(id)) this.brokers.delete(id);
    for (const node of image.brokers.values()) {
      const known = this.brokers.get(node.nodeId);
      const isUp = isActive(node);
      const dirs = node.logDirs.toSorted().join();
      const sinceMs = known?.isUp === isUp ? known.sinceMs : nowMs;
      this.brokers.set(node.nodeId, {
        isUp,
        sinceMs,
        dirs,
        dirsSinceMs: known?.dirs === dirs ? known.dirsSinceMs : nowMs,
      });
    }
  }

  noteOperatorMove(key: string, nowMs: number): void {
    this.moved.byOperator.set(key, undefined, nowMs);
  }

  noteCancelled(move: OwnMove, nowMs: number): void {
    if (move.local !== undefined) this.moved.cancelledLocally.set(partitionKey(move), undefined, nowMs);
  }

  /** Only balancing makes a partition rest. After a repair, the replacement of the broker needs the same partitions. */
  noteFinished(move: OwnMove, nowMs: number): void {
    const key = partitionKey(move);
    if (move.goal === "leaders") return this.moved.leader.set(key, undefined, nowMs);
    this.moved.leader.entries.delete(key);
    if (move.goal === "replicas" || move.goal === "traffic") this.moved.replicas.set(key, undefined, nowMs);
  }

  /** Call this in every round, also if the plan is still that of an earlier round. */
  notePlan({ uneven, isOutage, departures }: Plan, nowMs: number): void {
    for (const goal of this.unevenSinceMs.keys()) if (!uneven.has(goal)) this.unevenSinceMs.delete(goal);
    for (const goal of uneven) if (!this.unevenSinceMs.has(goal)) this.unevenSinceMs.set(goal, nowMs);
    this.outageEndMs = isOutage ? Infinity : Math.min(this.outageEndMs, nowMs);
    for (const [key, departure] of departures) this.departures.set(key, departure, nowMs);
  }

  /**
   * The planner's input. This call does not read the partitions. While all elements of `version` stay identical, a new plan
   * would not differ from the last one.
   */
  clusterAt(image: MetadataImage, settings: BalancerSettings, nowMs: number): ClusterState & { version: unknown[] } {
    const { settleMs, repairAfterMs, restMs } = settings;
    const brokers = this.brokerStates(image, settings, nowMs);
    const draining = cordonedBrokers(image);
    const members = brokers.flatMap(({ nodeId, state }) =>
      state === "lost" || draining.includes(nodeId) ? [] : nodeId,
    );
    if (members.join() !== this.members) {
      // Resting prevents moves back and forth between the same brokers. It must not keep a new broker empty.
      this.members = members.join();
      this.moved.replicas.entries.clear();
      this.moved.leader.entries.clear();
    }
    for (const recent of Object.values(this.moved)) this.expired += recent.expire(nowMs - restMs);
    this.expired += this.departures.expire(nowMs - DEPARTURE_MS);
    // These goals have been uneven for long enough, so the planner may now even them out.
    const evening = [...this.unevenSinceMs].flatMap(([goal, sinceMs]) => (nowMs - sinceMs >= settleMs ? goal : []));
    const timers = {
      expectsBrokers: nowMs - this.startMs < repairAfterMs,
      isRecovering: nowMs - this.outageEndMs < settleMs,
    };
    const states = brokers.map(({ state, areFailuresFinal }) => [state, areFailuresFinal]);
    // These documents change which topics grow, although the topics stay the same.
    const growth = [storedDocuments.replication.values(image), storedDocuments.topicPolicies.values(image)];
    const values = JSON.stringify([settings, states, draining, evening, timers, this.expired, this.load.version]);
    return {
      brokers,
      partitions: this.partitionStates(image),
      draining: new Set(draining),
      evening: new Set(evening),
      departures: new Map([...this.departures.entries].map(([key, { value }]) => [key, value])),
      version: [image.brokers, image.topicsById, ownMovesOf(image), ...growth, values],
      ...timers,
    };
  }

  private brokerStates(
    image: MetadataImage,
    { settleMs, repairAfterMs }: BalancerSettings,
    nowMs: number,
  ): BrokerState[] {
    return [...image.brokers.values()]
      .filter((node) => hasRole(node, "broker"))
      .map((node) => {
        const { nodeId, rack, endpoints } = node;
        const known = this.brokers.get(nodeId);
        const forMs = known?.isUp === isActive(node) ? nowMs - known.sinceMs : 0;
        const whenUp = forMs >= settleMs ? "up" : "starting";
        const whenDown = forMs >= repairAfterMs ? "lost" : "down";
        return {
          nodeId,
          rack,
          machine: endpoints.get("RPC")?.host,
          state: isActive(node) ? whenUp : whenDown,
          directories: this.load.directoriesOf(nodeId),
          areFailuresFinal: nowMs - (known?.dirsSinceMs ?? nowMs) >= repairAfterMs,
        };
      });
  }

  private *partitionStates(image: MetadataImage): Generator<PartitionState> {
    const ownMoves = ownMovesOf(image);
    const { copies } = this.load;
    const needsKeys =
      ownMoves.size + copies.size > 0 || Object.values(this.moved).some(({ entries }) => entries.size > 0);
    const wantedOf = wantedReplicas(image, this.replication);
    for (const described of image.topicsById.values()) {
      const { id: topicId, name: topic, partitions } = described;
      const replicasWanted = wantedOf(described);
      for (const each of partitions) {
        const { partition, replicas, adding, removing, isr, leader, directories } = each;
        const key = needsKeys ? partitionKey({ topicId, partition }) : "";
        const load = this.load.of(topicId, partition);
        const own = ownMoves.get(key);
        const copy = copies.get(key);
        const isWhole = leader >= 0 && isr.length === replicas.length;
        yield {
          topic,
          partition,
          replicas,
          adding,
          removing,
          isr,
          leader,
          directories,
          replicasWanted,
          failed: isWhole ? NONE : replicas.filter((id) => !hasOnlineDirectory(image, each, id)),
          // Leaders do not report empty partitions, so the size is 0 if the leader has responded, and otherwise unknown.
          bytes: load?.bytes ?? (this.load.directoriesOf(leader) && 0),
          writeRate: load?.writeRate ?? 0,
          readRate: load?.readRate ?? 0,
          ownGoal: own && isOwnReassignment(own, each) ? own.goal : undefined,
          copiedBytes: copy?.bytes,
          localMove: copy?.local ?? own?.local,
          hasFailedLocally: this.moved.cancelledLocally.entries.has(key),
          resting: this.restOf(key),
        };
      }
    }
  }

  private restOf(key: string): PartitionState["resting"] {
    const isPinned = this.moved.byOperator.entries.has(key);
    const replicas = isPinned || this.moved.replicas.entries.has(key);
    const leader = isPinned || this.moved.leader.entries.has(key);
    return replicas || leader ? { replicas, leader } : undefined;
  }
}
