// The routes below /console/api/.
import type { Balancer, BalancerMoveRow } from "./balancer";
import type { ClientFilter, ClientRow, ClientTotals } from "./clients";
import type * as Connect from "./connect";
import type * as Mirrors from "./mirrors";
import type { Dependents, Pipeline, PipelineQuery } from "./pipeline";
import type { LoadSample } from "./process";
import type * as Records from "./records";
import type { SlowGroup } from "./request-causes";
import type * as Registry from "./schemas";
import type { HotKeys, SkewQuery, SkewRow } from "./skew";
import type { QueryRow, SqlCatalog } from "./sql";
import type * as View from "./views";

export interface PageQuery {
  /** Only rows that show this text, whatever its case. */
  q?: string;
  /** Pages count from 1. */
  page?: number;
  size?: number;
}

export interface Page<Row> {
  rows: Row[];
  /** Rows on all pages. */
  total: number;
  page: number;
  size: number;
}

type Route<Request, Response> = { request: Request; response: Response };

/** GET, with parameters in the query. */
export interface Reads {
  health: Route<object, View.Health>;
  pipeline: Route<PipelineQuery, Pipeline>;
  load: Route<{ node?: number }, LoadSample[]>;
  /** Null for a cluster without tiered storage. */
  "object-store": Route<object, View.ObjectStore | null>;
  nodes: Route<PageQuery & { role?: "broker" | "gateway"; node?: string }, Page<View.NodeRow>>;
  clients: Route<PageQuery & ClientFilter & { sort?: string }, Page<ClientRow> & ClientTotals>;
  services: Route<PageQuery, Page<View.ServiceRow>>;
  balancer: Route<object, Balancer>;
  "balancer-moves": Route<PageQuery, Page<BalancerMoveRow>>;
  mirrors: Route<PageQuery, Page<Mirrors.MirrorRow>>;
  mirror: Route<{ mirror: string }, Mirrors.Mirror>;
  /** A mirror's topics. Topics with stopped partitions come first, then topics that are behind. */
  "mirror-topics": Route<PageQuery & { mirror: string }, Page<Mirrors.MirroredTopicRow>>;
  "mirror-failures": Route<PageQuery & { mirror: string }, Page<Mirrors.MirrorFailureRow>>;
  "mirror-groups": Route<PageQuery & { mirror: string }, Page<Mirrors.MirroredGroupRow>>;
  "mirror-notes": Route<PageQuery & { mirror: string }, Page<Mirrors.MirrorNoteRow>>;
  topics: Route<PageQuery & { sort?: string; internal?: boolean }, Page<View.TopicRow>>;
  topic: Route<{ topic: string }, View.Topic>;
  partitions: Route<PageQuery & { topic: string }, Page<View.PartitionRow>>;
  skew: Route<PageQuery & SkewQuery, Page<SkewRow> & { summary: string }>;
  "hot-keys": Route<SkewQuery & { partition: number }, HotKeys>;
  /** The groups that read the topic, with their lag in that topic. */
  consumers: Route<PageQuery & { topic: string }, Page<View.GroupRow>>;
  dependents: Route<{ topic: string }, Dependents>;
  record: Route<Records.RecordPlace & { topic: string; format: Records.WantedFormat }, Records.RecordDetail>;
  /** The whole record, in formats that preserve its content when it is produced again. */
  "record-draft": Route<Records.RecordPlace & { topic: string }, Records.RecordDraft>;
  "replay-preview": Route<Pick<Records.ReplayRequest, "topic" | "group">, Records.Replayed>;
  groups: Route<PageQuery & { sort?: string; internal?: boolean }, Page<View.GroupRow>>;
  group: Route<{ group: string }, View.Group>;
  offsets: Route<PageQuery & { group: string }, Page<View.OffsetRow>>;
  members: Route<PageQuery & { group: string }, Page<View.MemberRow>>;
  /** The first jobs of a share group. `isCut` is set if there may be more. */
  jobs: Route<PageQuery & View.JobFilter, Page<View.JobRow> & { isCut: boolean }>;
  "all-jobs-preview": Route<View.JobFilter & Pick<View.AllJobs, "state">, View.JobsPreview>;
  "reset-preview": Route<View.ResetQuery, View.ResetPreview>;
  configs: Route<PageQuery & View.ConfigResource, Page<View.ConfigRow>>;
  /** The keys that can be set on topics, or for all brokers. */
  "config-keys": Route<{ type: "topic" | "broker" }, View.ConfigKey[]>;
  schedules: Route<PageQuery & { topic?: string }, Page<View.ScheduleRow>>;
  quotas: Route<PageQuery, Page<View.QuotaRow>>;
  /** One row for each limit of each tenant that the user may see. */
  tenants: Route<PageQuery & { tenant?: string }, Page<View.TenantLimitRow>>;
  offers: Route<PageQuery, Page<View.TopicOfferRow>>;
  users: Route<PageQuery, Page<View.UserRow>>;
  /** `principal` is compared exactly. */
  acls: Route<PageQuery & { principal?: string }, Page<View.AclRow>>;
  subjects: Route<PageQuery, Page<Registry.SubjectRow>>;
  schema: Route<{ subject: string; version?: number }, Registry.Schema>;
  "schema-example": Route<{ subject: string; version?: number; message?: string }, Registry.SchemaExample>;
  "schema-comparison": Route<{ subject: string; before: number; after: number }, Registry.SchemaComparison>;
  /** Without a subject, the registry's default. */
  compatibility: Route<{ subject?: string }, Registry.Compatibility>;
  traces: Route<
    PageQuery & { sample?: boolean; topic?: string; query?: string; connector?: string },
    Page<View.TraceRow> & Pick<View.Trace, "problems"> & { causes: SlowGroup[] }
  >;
  trace: Route<{ id: string }, View.Trace>;
  "sql-catalog": Route<object, SqlCatalog>;
  queries: Route<PageQuery, Page<QueryRow>>;
  connectors: Route<PageQuery, Page<Connect.ConnectorRow>>;
  connector: Route<{ name: string }, Connect.Connector>;
  "connector-plugins": Route<object, Connect.ConnectorPlugin[]>;
  "connector-keys": Route<{ className: string }, Connect.ConnectorKey[]>;
}

/** POST, with this body. They run a connector's code or control it, so they need `Session.whyCannotRun` to be null. */
export interface Runs {
  "validate-connector": Route<{ config: Connect.ConnectorConfig }, Connect.ConnectorKey[]>;
  "dry-run-connector": Route<{ config: Connect.ConnectorConfig }, Connect.DryRun>;
  /**
   * `before` is the configuration on which an edit is based, and the edit is rejected if the connector no longer has it. It is
   * null for a new connector, which does not replace one with the same name.
   */
  "save-connector": Route<{ config: Connect.ConnectorConfig; before: Connect.ConnectorConfig | null }, void>;
  "control-connector": Route<{ name: string; action: Connect.ConnectorAction }, void>;
}

/** POST, with this body. They change nothing, so a read-only console serves them. */
export interface Lookups {
  tail: Route<Records.TailRequest, Records.TailResponse>;
  /** `GET download?ticket=…` then returns the records as JSON lines, once. */
  download: Route<Records.Selection, { ticket: string }>;
  "check-schema": Route<Registry.NewSchema, Registry.SchemaCheck>;
}

/** POST, with this body. They need `moldau.console.writes`. A null value removes the setting. */
export interface Writes {
  produce: Route<Records.RecordDraft & { topic: string; partition?: number }, Records.RecordPlace>;
  replay: Route<Records.ReplayRequest, Records.Replayed>;
  "create-topic": Route<View.NewTopic, void>;
  /** `count` is the new total. */
  "add-partitions": Route<{ topic: string; count: number }, void>;
  "empty-topic": Route<{ topic: string }, void>;
  "delete-topic": Route<{ topic: string; removesSchedules?: boolean }, void>;
  "register-schema": Route<Registry.NewSchema, { version: number }>;
  "set-compatibility": Route<{ subject?: string; level: string | null }, void>;
  /** Applies a preview. Rejected if the group has committed offsets or finished jobs since. */
  reset: Route<{ group: string } & View.ResetPreview, void>;
  "all-jobs": Route<View.AllJobs, View.ChangedJobs>;
  /** Rejected if the job is running or finished. */
  job: Route<{ group: string; action: "cancel" | "run" } & Pick<View.JobRow, "topic" | "partition" | "offset">, void>;
  queue: Route<{ group: string; action: "pause" | "resume" }, void>;
  /** A duration or a size may have a unit. */
  config: Route<View.ConfigResource & { key: string; value: string | null }, void>;
  schedule: Route<{ topic: string; name: string; action: "pause" | "resume" | "trigger" | "remove" }, void>;
  /** A limit may have a unit. A quota or user that `isNew` does not replace an existing one. */
  quota: Route<Omit<View.QuotaRow, "value"> & { value: string | null; isNew?: boolean }, void>;
  user: Route<{ user: string; mechanism: string; password: string | null; isNew?: boolean }, void>;
  /** Takes names as people write them, such as `alice` for `User:alice`, and `orders-*` for a prefix. */
  "add-acl": Route<View.AclRow, void>;
  "remove-acl": Route<View.AclRow, void>;
}

/** GET session. */
export interface Session {
  hasLogins: boolean;
  /** Null before a login. */
  user: string | null;
  allowsWrites: boolean;
  /** Why this console runs neither SQL statements nor connectors; null if it runs them. */
  whyCannotRun: string | null;
  /** Whether SQL statements that change nothing may run in spite of `whyCannotRun`. */
  mayQuery: boolean;
}

/** POST login; the response is `{ session }`, to be sent in the header `Moldau-Session`. */
export type Login = { user: string; password: string } | { token: string };

/** The body of each rejection, and the last line of a search that failed. */
export interface Failure {
  message: string;
}
