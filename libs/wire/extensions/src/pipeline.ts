// The stages through which records flow, as services report them and as gateways describe them. Releases exchange
// these types as JSON, so they may only gain optional fields.
import type { HealthCheckName, HealthFinding, ServiceKind } from "./health-checks";
import type { WorkloadDeclaration } from "./workloads";

export const SERVICE_REPORT_INTERVAL_MS = 3_000;

/** What one process of an HTTP service reports about itself. */
export interface ServiceReport extends Partial<
  Pick<WorkloadDeclaration, "groups" | "contents" | "replicationFactor" | "isStandalone">
> {
  kind: ServiceKind;
  /** The group that the service's processes share. Reporting requires the Read permission on it. */
  groupId: string;
  /** Identifies the process across restarts, for example by its URL. */
  instance: string;
  clientId: string;
  internalTopics: string[];
  /** Set in the last report before a clean stop. */
  isStopped?: boolean | undefined;
  /** Why the process cannot do its work, as the predicate of a sentence: "has no leader". */
  problem?: string | undefined;
  /** The report of a leader replaces the stored records of the service and of its workloads. */
  isLeader?: boolean | undefined;
  /** The time until each certificate of its listeners expires. */
  certificateDays?: number[] | undefined;
  workloads: WorkloadReport[];
}

/** A persistent query or a connector. The figures cover the tasks of the reporting process. */
export interface WorkloadReport extends Partial<
  Pick<WorkloadDeclaration, "groups" | "stateTopics" | "replicationFactor" | "isPartial" | "offsetsTarget">
> {
  name: string;
  /** A description, for example the connector's class. */
  detail: string;
  state: "running" | "paused" | "unassigned" | "retrying" | "failed";
  error?: string | undefined;
  /** The group that holds its offsets. */
  groupId?: string | undefined;
  /** The client id of its own producer. */
  clientId?: string | undefined;
  reads: string[];
  writes: string[];
  /** Records per second. */
  rate: number;
  /** Unread records. */
  lag?: number | undefined;
  lagSeconds?: number | undefined;
  /** Records and attempts that have failed since the process started. */
  errors: number;
  /** The defaults of an earlier release that it keeps, as a phrase such as "ksqlDB's dialect". `moldau doctor` lists them. */
  formerDefaults?: string | undefined;
}

/** A node of the pipeline's graph. A figure is null if it is unknown or does not apply. */
export interface PipelineStage {
  id: string;
  /** A `consumer` fetches without being a member of a group. */
  kind: "producer" | "topic" | "query" | "streams" | "connector" | "queue" | "group" | "consumer" | "service";
  name: string;
  detail: string;
  /** A stage in the state `incident` has lost or skipped data, and may still be running. */
  state: "ok" | "paused" | "behind" | "unknown" | "incident" | "stuck" | "failed";
  problem: string | null;
  /** Records per second; bytes per second for a `consumer`. */
  rate: number | null;
  lagSeconds: number | null;
  /** Failed records; for a client, the failed requests of the last 10 to 20 seconds. */
  errors: number | null;
  /** Names of topics. */
  reads: string[];
  writes: string[];
  /** These topics and groups belong to the stage, and are not stages themselves. */
  internalTopics: string[];
  internalGroups: string[];
  /** The defaults of an earlier release that a query or a connector keeps. */
  formerDefaults?: string;
  /** The processes of a `service`. */
  processes?: { instance: string; state: "up" | "failed" | "stopped" | "silent" }[];
}

export interface PipelineDescription {
  findings: HealthFinding[];
  /** How many things each check has examined. Empty without the Describe permission on the cluster. */
  counts: Partial<Record<HealthCheckName, number>>;
  /** Whether a partition that the caller may not describe is offline or under-replicated. */
  hiddenPartitions: "in-sync" | "under-replicated" | "offline";
  /** Only on request, and only those that the caller may describe. */
  stages: PipelineStage[];
  /** Whether clients are missing, because a gateway has seen too many or does not report them. */
  omitsClients: boolean;
}
