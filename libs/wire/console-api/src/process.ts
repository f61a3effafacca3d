// What a process gives its console.
//
// A step is the period that one sample of the load covers.

/** A process's load during one step. Rates are per second. */
export interface LoadSample {
  /** The end of the step, a multiple of its length, so that the samples of different processes can be added. */
  atMs: number;
  bytesIn: number;
  bytesOut: number;
  requests: number;
  /** The bound of the histogram's bucket that contains the 99th percentile; null without produce requests. */
  produceP99Ms: number | null;
  /** Share of the time in which the event loop worked, from 0 to 1. */
  busy: number;
  /** Only of a process with a gateway: the bytes of records from and to its clients, and their open connections. */
  clients?: { bytesIn: number; bytesOut: number; connections: number; cache?: CacheLoad };
}

/** The load of a gateway that has returned records during the step. */
interface CacheLoad {
  /** The share of those responses that needed no read at a broker, from 0 to 1. */
  hits: number;
  /** What the brokers did not have to send again. */
  savedBytes: number;
}

/** Rates are per second, during the last step. */
export interface TopicLoad {
  recordsIn: number;
  bytesIn: number;
  bytesOut: number;
  /** The size of all replicas. */
  sizeBytes: number;
}

/** The part of a topic that is in the object store, and the closed segments that wait for their upload. */
export interface RemoteLog {
  sizeBytes: number;
  lagBytes: number;
  lagSeconds: number;
}

/** Counted since the start of the process. The rate is that of the last step. */
export interface StoreRequests {
  operation: string;
  total: number;
  failed: number;
  perSecond: number;
}

export interface TieringReport {
  /** The remote logs of the partitions that the process leads. */
  topics: [name: string, log: RemoteLog][];
  requests: StoreRequests[];
  failingPartitions: number;
  cacheBytes: number;
}

export type ReportPart = "load" | "topics" | "groups";

/** What only a process itself knows. Of the lists, only the part that was asked for is filled. */
export interface ProcessReport {
  nodeIds: number[];
  version: string;
  uptimeSeconds: number;
  memoryBytes: number;
  /** The fullest file system with a log directory. */
  disk: { sizeBytes: number; freeBytes: number } | null;
  /** Oldest first. */
  load: LoadSample[];
  /** The topics, without topics that are empty and idle. */
  topics: [name: string, load: TopicLoad][];
  /** Comes with the part "topics", from a process that uses an object store. */
  tiering?: TieringReport;
  /** The groups, without groups that have no lag. */
  groups: [id: string, lagSeconds: number][];
}

export interface KnownNode {
  nodeId: number;
  /** The host name of a standalone gateway or an ephemeral coordinator. */
  name?: string | undefined;
  roles: string[];
  rack: string | null;
  state: "up" | "stopping" | "fenced";
  isActiveController: boolean;
  /** The pool of a gateway with `moldau.gateway.pool`. */
  pool?: string | undefined;
  /** The listeners for clients. */
  listeners: { name: string; address: string; hasTls: boolean; hasLogins: boolean }[];
}

/** What Kafka's protocol does not tell about a cluster. */
export interface ClusterSource<Span> {
  nodes(): Promise<KnownNode[]>;
  /** Whether the controllers may have an authorizer, even if this process has none. Absent if all nodes share its configuration. */
  mayEnforceAcls?(): Promise<boolean>;
  /** One for each process that answers. */
  reports(part: ReportPart): Promise<ProcessReport[]>;
  traces(query: { sampleMs: number; traceId: string; listsGateways?: boolean }): Promise<Span[]>;
}

export interface ConsoleSettings {
  /** Visitors must log in, and those from other machines must use HTTPS. */
  requiresLogin: boolean;
  /** The addresses and ranges of the proxies that terminate TLS. */
  tlsProxies?: string[];
  /** `moldau.console.access=network`. */
  isForNetwork: boolean;
  allowsWrites: boolean;
  /** DNS names that `Host` may have. */
  hosts: string[];
  hasAuthorizer: boolean;
  /** A listener's `sasl.oauthbearer.sub.claim.name`. */
  subjectClaimOf(listener: string): string | undefined;
  /** Path of a client's properties; empty for none. */
  clientConfig: string;
  /** Path of the CA of the cluster's own certificates; empty for none. */
  authority: string;
  /** Empty for none. */
  registryUrl: string;
  /** The URL of a SQL server; empty for none. */
  sqlUrl: string;
  /** The URL of a Connect worker; empty for none. */
  connectUrl: string;
  /** The entries of `moldau.console.tenant.urls`, each `TENANT:SERVICE=URL`. */
  tenantUrls: readonly string[];
  /** The HTTP services in other processes, which keep their own spans. */
  traceUrls: string[];
}

/** The admin port closes a response after 30 s. The console emits this event on a response to start that time again. */
export const PROLONG_EVENT = "prolong";

export interface ConsoleOptions<Span> {
  settings: ConsoleSettings;
  cluster: ClusterSource<Span>;
  log: Record<"info" | "error", (fields: object, message: string) => void>;
}
