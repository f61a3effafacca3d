import type { ClientOptions } from "@moldau/client";
import type { RegistryOptions } from "@moldau/serdes";
import type { Log, RecordSpans, ServiceTelemetry, TlsSettings } from "@moldau/services-kit";
import type { SharedOptions } from "@moldau/streams";
import type { ConnectOptions } from "./connectors/connect-client";

export const defaultSettings = {
  /** Servers with the same id share their statements and their work. */
  serviceId: "default_",
  /** The replication factor of the command topic and the processing log; at most the number of brokers. */
  replicationFactor: 3,
  /** The leader's role and the tasks of a server that stops responding move after this time. */
  sessionTimeoutMs: 6_000,
  heartbeatIntervalMs: 500,
  /** The first delay before a failed query restarts. It doubles with each failure. */
  retryInitialMs: 1_000,
  retryMaxMs: 60_000,
  persistentQueriesMax: 10_000,
  /** How often the ACLs of the owners of persistent queries are checked. */
  aclCheckIntervalMs: 5_000,
  /** Whether requests to the schema registry for a statement carry the credentials of its caller. */
  forwardsCredentials: true,
  createsProcessingLogStream: true,
  /** Whether the processing log has the values of records that cannot be read. */
  logsRecords: false,
  processingLogStream: "KSQL_PROCESSING_LOG",
  /** The defaults for the properties of requests. */
  properties: {} as Readonly<Record<string, string>>,
  /** The limits of push and pull queries, by key. */
  limits: {} as Readonly<Record<string, string>>,
};

export type RuntimeOptions = Pick<
  SharedOptions,
  "processingGuarantee" | "commitIntervalMs" | "cacheBytesMax" | "standbyReplicas" | "compression"
>;

type Optional<T> = { [Key in keyof T]?: T[Key] | undefined };

export interface NodeOptions extends ServiceTelemetry, Optional<typeof defaultSettings> {
  /** How to reach the cluster, with the server's own credentials. */
  client: ClientOptions;
  /** Where the other servers reach this one. */
  url: string;
  /** Identifies the server across restarts. Default: its URL. */
  nodeName?: string | undefined;
  stateDir: string;
  registry?: RegistryOptions | undefined;
  /** The Connect cluster of CREATE CONNECTOR. */
  connect?: ConnectOptions | undefined;
  runtime?: RuntimeOptions | undefined;
  /** The replication factor of the internal topics of queries. Default: the broker's. */
  queryReplicationFactor?: number | undefined;
  /** The folder with the operator's functions. */
  functionsDir?: string | undefined;
  processingLogTopic?: string | undefined;
  /** Further DNS names that `Host` may have. */
  names?: readonly string[] | undefined;
  /** The addresses and ranges from which passwords are accepted without TLS, besides loopback. */
  tlsProxies?: readonly string[] | undefined;
  /** The server's certificate and trusted CAs, for HTTPS. */
  tls?: TlsSettings | undefined;
  /** Whether callers must authenticate as users of the cluster. Default: true if `client` authenticates. */
  requiresAuthentication?: boolean | undefined;
  /** The claim of a token that names its user. Default: `sub`. */
  subjectClaim?: string | undefined;
  /** Called with whether persistent queries are stored, after the start and whenever that changes. */
  onWork?: ((hasWork: boolean) => void) | undefined;
  /** Receives the spans of persistent queries. Default: `tracing`. */
  querySpans?: RecordSpans | undefined;
  probation?: Probation | undefined;
  /** Whether views run in the shared graph if they can. Default: true. */
  sharesViews?: boolean | undefined;
  /** The state of the shared graph beyond this size moves to disk. Default: half of the heap's limit. */
  viewMemoryBytes?: number | undefined;
  /** Scales the budget of each view in the shared graph. Default: 100. */
  viewBudgetPercent?: number | undefined;
}

/** Makes a server start its persistent queries one at a time, to find the one that crashes it. */
export interface Probation {
  /** A query that is paused first. */
  readonly culprit?: Culprit | undefined;
  /** Awaited before a query starts, and called with undefined after the last trial. */
  readonly onTrial: (queryId: string | undefined) => Promise<unknown>;
}

export interface Culprit {
  readonly queryId: string;
  readonly reason: string;
}

export type NodeSettings = ReturnType<typeof withDefaults>;

export function withDefaults(options: NodeOptions) {
  const given = Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined));
  const serviceId = options.serviceId ?? defaultSettings.serviceId;
  return {
    ...(Object.assign({}, defaultSettings, given) as Omit<NodeOptions, keyof typeof defaultSettings> &
      typeof defaultSettings),
    /** All internal topics, groups and transactional ids begin with it, so that one ACL for each type covers them. */
    prefix: `_moldau-sql-${serviceId}-`,
    // The election uses the name as a group instance id, and would replace other characters.
    nodeName: (options.nodeName ?? options.url).replace(/[^\w.]+/g, "-"),
    names: [new URL(options.url).hostname, ...(options.names ?? [])],
    processingLogTopic: options.processingLogTopic ?? `${serviceId}ksql_processing_log`,
    requiresAuthentication: options.requiresAuthentication ?? options.client.sasl !== undefined,
    log: options.log ?? ((() => undefined) as Log),
  };
}
