import type { Kernel } from "@moldau/contracts";
import type { NodeRegistration, RoleContext } from "@moldau/host";
import type { BrokerMetrics } from "../broker-metrics";
import type { HostedPartition } from "../partitions/hosted-partition";
import type { Tiering } from "../tiering/tiering";
import type { ReplicationThrottles } from "./replication-throttles";
import type { SetAsideFiles } from "./set-aside-files";

/** Delay after an error that the next metadata update will explain. */
export const RETRY_MS = 100;

/** The `replica.fetch.*` settings. Times in milliseconds. */
export interface FetchSettings {
  waitMaxMs: number;
  minBytes: number;
  partitionMaxBytes: number;
  responseMaxBytes: number;
  backoffMs: number;
  /** A partition that has left the replication stream is fetched for at least this long. */
  rejoinMs: number;
}

/** A partition that this broker follows. */
export interface Following {
  readonly hosted: HostedPartition;
  readonly leaderEpoch: number;
  /** When this broker began to follow it, or got its last records (monotonic ms). */
  lastRecordsMs: number;
  /** How many fetches have listed it since its last records. */
  emptyRounds: number;
  /** It is not fetched before this time (monotonic ms). */
  notBeforeMs: number;
  /** It does not join the replication stream before this time (monotonic ms). */
  streamNotBeforeMs: number;
  /** How often the leader has rejected a fetch of this partition. */
  refusals: number;
  /** The offset at which records were last removed because they diverged from the leader's. */
  divergedAt?: number;
  /** At the last response, this replica had all records that the leader had committed. */
  inSync: boolean;
}

/** What all fetch loops and streams of a follower share. */
export interface FetchOptions {
  /** Tells a leader whether this broker shares its machine. */
  kernel: Kernel | undefined;
  context: RoleContext<"broker">;
  registration: NodeRegistration;
  fsync: boolean;
  /** `moldau.schema.topic`. */
  schemaTopic: string;
  metrics: BrokerMetrics;
  throttles: ReplicationThrottles;
  setAside: SetAsideFiles;
  tiering: Tiering;
  settings: FetchSettings;
}
