// The routes below /console/api/.
import type * as Connect from "./connect";
import type { LoadSample } from "./process";
import type { RecordDetail, WantedFormat } from "./records";
import type { QueryRow, SqlCatalog } from "./sql";
import type * as View from "./views";

export interface PageQuery {
  /** Only rows that contain this text, whatever its case. */
  q?: string;
  /** From 1. */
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
  load: Route<{ node?: number }, LoadSample[]>;
  nodes: Route<PageQuery, Page<View.NodeRow>>;
  topics: Route<PageQuery & { sort?: string; internal?: boolean }, Page<View.TopicRow>>;
  topic: Route<{ topic: string }, View.TopicRow>;
  partitions: Route<PageQuery & { topic: string }, Page<View.PartitionRow>>;
  record: Route<{ topic: string; partition: number; offset: number; format: WantedFormat }, RecordDetail>;
  groups: Route<PageQuery & { sort?: string }, Page<View.GroupRow>>;
  group: Route<{ group: string }, View.Group>;
  offsets: Route<PageQuery & { group: string }, Page<View.OffsetRow>>;
  members: Route<PageQuery & { group: string }, Page<View.MemberRow>>;
  "reset-preview": Route<View.ResetQuery, View.ResetRow[]>;
  configs: Route<PageQuery & View.ConfigResource, Page<View.ConfigRow>>;
  quotas: Route<PageQuery, Page<View.QuotaRow>>;
  users: Route<PageQuery, Page<View.UserRow>>;
  acls: Route<PageQuery, Page<View.AclRow>>;
  subjects: Route<PageQuery, Page<View.SubjectRow>>;
  schema: Route<{ subject: string; version?: number }, View.Schema>;
  traces: Route<PageQuery & { sample?: boolean }, Page<View.TraceRow>>;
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
  /** A new connector does not replace one with the same name. */
  "save-connector": Route<{ config: Connect.ConnectorConfig; isNew: boolean }, void>;
  "control-connector": Route<{ name: string; action: Connect.ConnectorAction }, void>;
}

/** POST, with this body. They need `moldau.console.writes`. Null removes. */
export interface Writes {
  /** The rows of a preview. Refused if the group has committed since. */
  reset: { group: string; offsets: View.ResetRow[] };
  config: View.ConfigResource & { key: string; value: string | null };
  quota: Omit<View.QuotaRow, "value"> & { value: number | null };
  user: { user: string; mechanism: string; password: string | null };
  "add-acl": View.AclRow;
  "remove-acl": View.AclRow;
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

/** POST login; the answer is `{ session }`, to be sent in the header `Moldau-Session`. */
export type Login = { user: string; password: string } | { token: string };

/** The body of each refusal, and the last line of a search that failed. */
export interface Failure {
  message: string;
}
