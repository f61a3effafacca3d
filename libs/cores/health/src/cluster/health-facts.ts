// What a client can find out about a cluster. The types are the parts of the client's results that the checks read.
import type {
  BalancerStatus,
  HealthFinding,
  MirrorStatus,
  PipelineDescription,
  ReplicaComparison,
} from "@moldau/extensions";

export interface TopicFacts {
  name: string;
  partitions: readonly { partition: number; leader: number; replicas: readonly number[]; isr: readonly number[] }[];
}

export interface ReplicaFacts {
  topic: string;
  partition: number;
  bytes: number;
  isFuture?: boolean;
  remote?: { bytes: number; uploadLagBytes: number; uploadLagMs: number; error: string | null } | undefined;
  damage?: { state: string; from: number; to: number } | undefined;
}

export interface BrokerLogDirs {
  brokerId: number;
  dirs: readonly {
    path: string;
    error: { message: string } | null;
    totalBytes: number;
    usableBytes: number;
    tieredGrowthBytesPerSecond?: number;
    replicas: readonly ReplicaFacts[];
  }[];
}

export interface StuckDeadLetters {
  groupId: string;
  records: number;
  /** The cause and its remedy. */
  reason: string;
}

export interface HealthFacts {
  nodes: readonly { nodeId: number; name?: string | undefined; roles: readonly string[]; state: string }[];
  controllerId: number;
  quorum:
    | {
        leaderId: number;
        highWatermark: number;
        voters: readonly { id: number; logEndOffset: number; lastFetchTimestamp?: number }[];
      }
    | undefined;
  topics: readonly TopicFacts[];
  /** Undefined where the cluster is too old to report it. */
  reassigning?: readonly { topic: string; partition: number; adding: readonly number[] }[];
  /** The minimum number of in-sync replicas of each topic that has replicas out of sync. */
  minInSync: ReadonlyMap<string, number>;
  logDirs?: readonly BrokerLogDirs[];
  /** Whether the sizes of the log directories are withheld, because the user belongs to a tenant. */
  isTenant?: boolean;
  stuckDeadLetters?: readonly StuckDeadLetters[];
  replicas?: ReplicaComparison | undefined;
  balancer?: BalancerStatus | undefined;
  /** An error if the cluster has mirrors, but has not described them. */
  mirrors?: readonly MirrorStatus[] | Error;
  /** What the cluster has found itself. */
  pipeline?: Pick<PipelineDescription, "findings" | "counts" | "hiddenPartitions"> | undefined;
  /** The checks whose requests have failed, or are not supported. */
  gaps?: readonly HealthFinding[];
}
