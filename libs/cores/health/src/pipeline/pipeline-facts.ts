// What each process contributes to the health checks and to the pipeline's graph. Releases exchange these types as
// JSON, so they may only gain optional fields.
import type { NodeId } from "@moldau/base";
import type { HealthFinding, ServiceReport } from "@moldau/extensions";

export type SettingDigest = [nodeId: NodeId, key: string, digest: string];

/** The traffic of one client id of one principal in one topic. */
export interface ClientFlow {
  direction: "produce" | "fetch";
  principal: string;
  clientId: string;
  topic: string;
  /** Produced records, or fetched bytes, per second. */
  rate: number;
  /** Recent failed requests. */
  errors: number;
  /** The error code of the last request. */
  errorCode: number;
}

export interface GroupFacts {
  groupId: string;
  /** The kinds `connect`, `registry` and `other` distribute something other than partitions. */
  kind: "group" | "streams" | "queue" | "connect" | "registry" | "other";
  members: number;
  clientIds: string[];
  topics: string[];
  /** Unread records, or the jobs that wait for a worker. Null until it has been measured. */
  lag: number | null;
  lagSeconds: number | null;
  /** How long the oldest waiting job of a queue has been due. */
  waitedSeconds?: number;
  /** Committed records per second; null until the group has been observed twice. */
  rate: number | null;
  /** How long the committed offsets are known not to have changed. */
  stillSeconds: number;
  deadLettersPending: number;
  /** The share of the retention that the oldest unfinished job has used. */
  retentionUsed: number;
}

/** Ages are used instead of times, because the clocks of machines differ. */
export interface ServiceSighting {
  report: ServiceReport;
  ageMs: number;
  /** The time since the first report after the process's start. */
  knownMs: number;
  /** Whether the report was derived from a restored or mirrored record, whose service has never run in this cluster. */
  isCopy?: boolean | undefined;
}

export interface PipelineFacts {
  findings: HealthFinding[];
  flows: ClientFlow[];
  /** Gateways that have seen more clients than they track. */
  overflowing: NodeId[];
  groups: GroupFacts[];
  services: ServiceSighting[];
  /** Records per second, in the partitions that a process leads. */
  topicRates: [topic: string, rate: number][];
  /** Jobs that were rejected or used up their attempts since a broker's start. */
  failedJobs: [groupId: string, count: number][];
  /** Jobs that were recently deleted before they were finished. */
  lostJobs: [groupId: string, count: number][];
  /** One entry for each certificate that was checked. */
  certificateDays: number[];
  settings: SettingDigest[];
}

export interface GatheredFacts extends PipelineFacts {
  /** Running nodes whose facts are missing. */
  missing: { nodeId: NodeId; roles: string[]; reason: "no response" | "no listener" }[];
}

export function mergeFacts(parts: readonly Partial<PipelineFacts>[]): PipelineFacts {
  const all = <K extends keyof PipelineFacts>(key: K) =>
    parts.flatMap((part): unknown[] => part[key] ?? []) as PipelineFacts[K];
  return {
    findings: all("findings"),
    flows: all("flows"),
    overflowing: all("overflowing"),
    groups: all("groups"),
    services: all("services"),
    topicRates: all("topicRates"),
    failedJobs: all("failedJobs"),
    lostJobs: all("lostJobs"),
    certificateDays: all("certificateDays"),
    settings: all("settings"),
  };
}
