// What the pages show. A null value is unknown, or hidden from this user.
import type { Owner, Trouble } from "./pipeline";
import type { KnownNode, ProcessReport, RemoteLog, TieringReport, TopicLoad } from "./process";
import type { Measure } from "./quantities";

export interface Health {
  status: "healthy" | "degraded" | "unhealthy" | "unknown";
  sentence: string;
  /** Further problems and warnings, the worst first. */
  others: string[];
  checks: HealthCheck[];
}

export interface HealthCheck {
  name: string;
  status: "unhealthy" | "degraded" | "unknown" | "warning" | "ok" | "unused";
  summary: string;
}

export interface NodeRow extends Omit<KnownNode, "state"> {
  state: KnownNode["state"] | "silent";
  process: (Pick<ProcessReport, "version" | "uptimeSeconds" | "memoryBytes" | "disk"> & { busy: number | null }) | null;
  /** The clients of a gateway, during the last step. */
  clients?: ProcessReport["load"][number]["clients"];
}

/** One process of an HTTP service. */
export interface ServiceRow {
  service: string;
  instance: string;
  state: "up" | "failed" | "stopped" | "silent";
}

export interface TopicRow {
  name: string;
  /** Only in lists. */
  owner?: Owner;
  partitions: number;
  replicas: number;
  offline: number;
  underReplicated: number;
  /** Offsets between start and end; compaction and transactions make the records fewer. */
  records: number | null;
  load: TopicLoad | null;
  /** Null for a topic that is not in the object store. */
  remote: RemoteLog | null;
}

/** Summed over the brokers; the lag in seconds is the largest. */
export type ObjectStore = RemoteLog & Omit<TieringReport, "topics">;

export interface Topic extends TopicRow {
  /** The user's permissions on the topic, such as `describe-configs`. */
  operations: string[];
  /** The values are those of the topic's configuration. */
  policy: {
    cleanup: string[];
    compacts: boolean;
    deletes: boolean;
    retentionMs: string;
    retentionBytes: string;
  } | null;
}

export interface NewTopic {
  topic: string;
  /** Absent: the cluster's default. */
  partitions?: number;
  replicas?: number;
  /** Durations and sizes may have units. */
  configs: { key: string; value: string }[];
}

export interface PartitionRow {
  partition: number;
  leader: number;
  replicas: number[];
  isr: number[];
  start: number | null;
  end: number | null;
}

export interface Lag {
  lag: number | null;
  /** Age of the oldest record that is not committed. It is 0 for a queue whose jobs are all delayed. */
  lagSeconds: number | null;
}

export type GroupKind = "consumer" | "share" | "streams";

/** The jobs of a share group. */
export interface Queue {
  waiting: number | null;
  running: number | null;
  /** The jobs that wait for their retry backoff or the delivery delay. */
  delayed: number | null;
  /** The age of the oldest unfinished job, even if it is not due yet. */
  oldestSeconds: number | null;
  /** The jobs that have failed, and whose dead letters are not written yet. */
  deadLettersPending: number | null;
  /** `records` counts the letters that were not replayed. */
  deadLetters: { topic: string; records: number | null } | null;
  /** Why the failed jobs cannot be counted, or why dead letters cannot be written. */
  deadLetterProblem: string | null;
}

export interface Subtopology {
  id: string;
  /** Source topics, and the repartition topics that it reads. */
  inputs: string[];
  repartitionSinks: string[];
  changelogs: string[];
}

export interface GroupRow extends Lag {
  id: string;
  /** Only in lists. */
  owner?: Owner;
  kind: GroupKind;
  /** The state that Kafka's protocol reports, or `Paused` for a paused queue. */
  state: string;
  trouble?: Trouble;
  members: number | null;
  /** The first hundred. */
  topics: string[];
}

export interface Group extends GroupRow {
  type: string;
  assignor: string;
  coordinator: number;
  queue: Queue | null;
  /** The topology of a streams group. */
  topology: Subtopology[] | null;
  /** Newest first. */
  rebalances: Rebalance[];
}

export interface Rebalance {
  startedAtMs: number;
  reason: string;
  generation: number | null;
  /** Null while it lasts. */
  tookMs: number | null;
  slowest: { memberId: string; tookMs: number } | null;
  removed: readonly string[];
}

/** For a share group, `committed` is the start offset. */
export interface OffsetRow extends Lag, Partial<Pick<Queue, "waiting" | "running" | "delayed" | "oldestSeconds">> {
  topic: string;
  partition: number;
  committed: number | null;
  end: number | null;
  clientId: string | null;
}

export interface JobRow {
  jobId: string | null;
  topic: string;
  partition: number;
  offset: number;
  state: "waiting" | "delayed" | "running";
  deliveryCount: number;
  timestampMs: number;
  dueMs: number | null;
  /** The beginning of the key and the value, as text. */
  key: string | null;
  value: string | null;
}

export interface JobFilter {
  group: string;
  state?: JobRow["state"];
  jobId?: string;
  q?: string;
}

export type JobPlace = Pick<JobRow, "topic" | "partition" | "offset">;

export interface JobsPreview {
  count: number;
  /** The jobs that match a text or an id; absent if the filter has only a state. */
  jobs?: JobPlace[];
  /** Whether further jobs may match, which were not examined. */
  isCut: boolean;
}

/** Changes the `jobs` of a preview, or else all jobs in the state. */
export interface AllJobs extends Pick<JobsPreview, "jobs"> {
  group: string;
  action: "cancel" | "run";
  state: "waiting" | "delayed";
}

/** Running and finished jobs were not changed. */
export type ChangedJobs = Record<"done" | "running" | "finished", number>;

export interface ScheduleRow {
  topic: string;
  name: string;
  cron: string;
  timeZone: string;
  state: "active" | "paused" | "overdue" | "ended" | "orphaned";
  lastRunMs: number | null;
  nextRunMs: number | null;
}

export interface MemberRow {
  memberId: string;
  instanceId: string | null;
  clientId: string;
  host: string;
  partitions: number;
  assignment: string;
  /** The tasks of a streams group's member, such as "active 0_0, 0_1; standby 0_2". */
  tasks: string | null;
}

export interface ResetQuery {
  group: string;
  /** Absent: all topics with committed offsets. */
  topic?: string;
  partition?: number;
  to: "earliest" | "latest" | "time" | "offset" | "shift";
  /** The timestamp in ms, the offset, or the number of records. */
  value?: number;
}

export interface ResetRow {
  topic: string;
  partition: number;
  before: number | null;
  after: number;
  /** The target was outside of the log. */
  clamped: boolean;
}

export interface ResetPreview {
  offsets: ResetRow[];
  /** A share group's finished jobs stay finished. */
  keepFinished: boolean;
  /** The records that the group would receive again, and the unfinished ones that it would never receive. */
  effect: { repeated: number; skipped: number; isEstimate: boolean };
  summary: string;
}

export interface ConfigResource {
  type: "topic" | "broker" | "group";
  /** The name is empty for all brokers. */
  name: string;
}

/** What the field for a configuration key offers. */
export interface ConfigKey extends Measure {
  key: string;
  /** Empty if the key has no fixed set of values. */
  allowed: string[];
  /** Several of the allowed values may be combined, with commas. */
  isList: boolean;
  min: number | null;
  max: number | null;
  isSecret: boolean;
  documentation: string;
}

export interface ConfigRow extends ConfigKey {
  value: string | null;
  source: string;
  /** Set on this resource itself, so that it can be removed here. */
  isOwn: boolean;
  isReadOnly: boolean;
  /** A broker key that no node reads. Its value is hidden, because it could be the password of a plug-in. */
  isUnknown: boolean;
}

export interface QuotaRow {
  /** Null is the default entity. */
  entity: { user?: string | null; clientId?: string | null; ip?: string | null };
  /** Set for a tenant's limit on a rate, which has an empty entity and cannot be changed as a quota. */
  tenant?: string;
  key: string;
  value: number;
}

export interface UserRow {
  user: string;
  mechanism: string;
  iterations: number;
}

export type AclRow = Record<
  "principal" | "permission" | "operation" | "resourceType" | "patternType" | "resourceName" | "host",
  string
>;

export interface TraceRow {
  id: string;
  request: string;
  /** The request's topic or group. */
  subject: string;
  topics: string[];
  queries: string[];
  connectors: string[];
  clientId: string;
  startMs: number;
  /** The duration, without waiting for records that did not exist yet. */
  workMs: number;
  slowest: string;
  error: string | null;
}

export interface Trace extends TraceRow {
  /** Why spans may be missing. */
  problems: string[];
  durationMs: number;
  parts: {
    label: string;
    place: string;
    depth: number;
    /** The time since the start of the trace. */
    atMs: number;
    durationMs: number;
    isSlowest: boolean;
    /** The time between two spans, such as a record's wait in a topic. */
    isWait: boolean;
    error: string | null;
    attributes: Readonly<Record<string, string | number | boolean>>;
  }[];
}

export interface TopicOfferRow {
  /** With its owner, as in `shop/orders`. */
  topic: string;
  reader: string;
  /** Null if the reader has not accepted the offer, or the user may not know. */
  alias: string | null;
  state: "offered" | "accepted" | "revoked";
}

export interface TenantLimitRow {
  tenant: string;
  /** A key of the tenant's limits, such as `storedBytes`. */
  limit: string;
  /** The option of `moldau tenant alter` that sets it. */
  option: string;
  /** Null for a rate, and for an amount that is not known. */
  used: number | null;
  /** Null if there is no limit. */
  max: number | null;
}
