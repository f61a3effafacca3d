import type { Clock, NodeId } from "@moldau/base";
import type { Kernel } from "@moldau/contracts";
import type { Disk } from "@moldau/disk";
import type { ResponseMemory } from "@moldau/fetch";
import type { NodeRegistration, RoleContext } from "@moldau/host";
import type { MetadataObserver } from "@moldau/metadata-observer";
import type { LogStore } from "@moldau/segment-store";
import type { Tracing } from "@moldau/telemetry";
import type { BrokerMetrics } from "./broker-metrics";
import type { LoadReporter } from "./load-report";
import type { Partitions } from "./partitions/partitions";
import type { AbsentReplicas } from "./replication/absent-replicas";
import type { SetAsideFiles } from "./replication/set-aside-files";
import type { ReplicationThrottles } from "./replication/replication-throttles";
import type { LogChecker } from "./repair/log-checker";
import type { LogRepairs } from "./repair/log-repairs";
import type { SchemaValidation } from "./schemas/schema-validation";
import type { Tiering } from "./tiering/tiering";
import type { TimerWheel } from "./timer-wheel";
import type { TransactionVerification } from "./requests/transaction-verification";
import type { TenantStorage } from "./tenant-storage";

/** What the methods of the Broker service share. */
export interface BrokerCore {
  readonly nodeId: NodeId;
  readonly clock: Clock;
  readonly disk: Disk;
  /** Undefined if the operating system has no boot id. */
  readonly kernel: Kernel | undefined;
  readonly observer: MetadataObserver;
  readonly partitions: Partitions;
  readonly store: LogStore;
  readonly timers: TimerWheel;
  readonly metrics: BrokerMetrics;
  readonly tracing: Tracing;
  readonly registration: NodeRegistration;
  /** `moldau.durability=fsync`: a record is acknowledged when it is on the disk. */
  readonly fsync: boolean;
  /** Announced to followers; undefined if this broker accepts no replication streams. */
  readonly streamVersion: number | undefined;
  readonly throttles: ReplicationThrottles;
  readonly absent: AbsentReplicas;
  readonly setAside: SetAsideFiles;
  readonly load: LoadReporter;
  readonly config: RoleContext["config"];
  readonly tiering: Tiering;
  readonly repairs: LogRepairs;
  readonly checker: LogChecker;
  readonly responseMemory: ResponseMemory;
  readonly verification: TransactionVerification;
  readonly schemas: SchemaValidation;
  readonly tenantStorage: TenantStorage;
  /** `moldau.schema.topic`. */
  readonly schemaTopic: string;
  /** `replica.selector.class` names the rack-aware selector: consumers are sent to a replica in their rack (KIP-392). */
  readonly readsFromClosest: boolean;
}

/** Whether a follower runs on this broker's kernel, as containers of one host do, whatever their host names. */
export function sharesKernel({ kernel }: BrokerCore, follower: { kernel?: Kernel | undefined }): boolean {
  return kernel !== undefined && follower.kernel?.bootId === kernel.bootId;
}
