// The planner's input and output.
import type { BrokerLocation, NodeId, Uuid } from "@moldau/base";
import type { BalancerBroker, BalancerGoal, BalancerMode, BalancerMove, BalancerObstacle } from "@moldau/extensions";

export interface DirectoryState {
  readonly id: Uuid;
  readonly path: string;
  /** Directories with the same value share their free space, also across brokers. */
  readonly volume: string;
  readonly totalBytes: number;
  readonly usableBytes: number;
}

export interface BrokerState extends BrokerLocation {
  readonly state: BalancerBroker["state"];
  /** The broker's working log directories; undefined without a load report. */
  readonly directories?: readonly DirectoryState[] | undefined;
  /** Whether its failed directories, if it has any, have been offline long enough for a repair. */
  readonly areFailuresFinal?: boolean;
}

export interface PartitionState {
  readonly topic: string;
  readonly partition: number;
  /** The replicas as in the metadata: they include those that are being added and removed, and the preferred leader is first. */
  readonly replicas: readonly NodeId[];
  readonly adding: readonly NodeId[];
  readonly removing: readonly NodeId[];
  readonly isr: readonly NodeId[];
  readonly leader: NodeId;
  /** The log directories, in the order of `replicas`. */
  readonly directories: readonly Uuid[];
  /** The number of replicas to which the partition grows, if its topic has no explicit replication factor. */
  readonly replicasWanted?: number;
  /** The replicas whose log directories are offline. */
  readonly failed: readonly NodeId[];
  /** The local size, which a new replica has to copy; undefined if unknown. */
  readonly bytes: number | undefined;
  /** Produced and consumed. Unit: bytes/s. */
  readonly writeRate: number;
  readonly readRate: number;
  /** Set if the running move is the balancer's. */
  readonly ownGoal?: BalancerGoal | undefined;
  /** What the new replicas have already. */
  readonly copiedBytes?: number | undefined;
  /** A running move between the directories of a broker. */
  readonly localMove?: ReplicaPlace | undefined;
  /** A recent move between directories has failed, so another one would probably fail too. */
  readonly hasFailedLocally?: boolean;
  /** What has changed too recently to change again for the sake of balance. */
  readonly resting?: { readonly replicas: boolean; readonly leader: boolean } | undefined;
}

export interface ReplicaPlace {
  readonly nodeId: NodeId;
  readonly path: string;
}

/** A replica whose space a volume is about to get back. */
export interface Departure {
  readonly volume: string;
  readonly bytes: number;
}

export type TrafficGoal = Extract<BalancerGoal, "leaders" | "traffic">;

export interface ClusterState {
  readonly brokers: readonly BrokerState[];
  /** The planner iterates over the partitions only once. */
  readonly partitions: Iterable<PartitionState>;
  /** The brokers that are being decommissioned. */
  readonly draining?: ReadonlySet<NodeId>;
  /** Whether brokers that have replicas, but are not in `brokers`, may still register. */
  readonly expectsBrokers?: boolean;
  /** An outage has just ended, so more brokers are likely to return. */
  readonly isRecovering?: boolean;
  /** The goals whose imbalance has lasted long enough for the planner to even it out. */
  readonly evening?: ReadonlySet<TrafficGoal>;
  /** The departures of recent plans. They still count, because brokers delete files with a delay. */
  readonly departures?: ReadonlyMap<string, Departure>;
}

export interface MoveLimits {
  /** Concurrent copies to one broker. */
  readonly movesPerBroker: number;
  /** Concurrent moves in the cluster. */
  readonly movesMax: number;
}

export interface PlanSettings extends MoveLimits {
  readonly mode: BalancerMode;
  readonly repairAfterMs: number;
  /** Below this average for a broker, traffic is not balanced. Unit: bytes/s. */
  readonly idleRate: number;
}

export interface Move extends BalancerMove {
  /** The chosen directories on brokers that have several. */
  readonly places: readonly ReplicaPlace[];
}

export interface Cancellation {
  readonly topic: string;
  readonly partition: number;
  readonly reason: string;
}

export interface Plan {
  readonly moves: readonly Move[];
  readonly advised: readonly Move[];
  readonly cancellations: readonly Cancellation[];
  readonly obstacles: readonly BalancerObstacle[];
  /** The brokers as they are before the moves. */
  readonly brokers: readonly BalancerBroker[];
  /** A third of the machines or more are down, and that is more than a single failure. */
  readonly isOutage: boolean;
  /** The goals with an imbalance. */
  readonly uneven: ReadonlySet<TrafficGoal>;
  /** The departures of the running moves and of `moves`. */
  readonly departures: ReadonlyMap<string, Departure>;
}
