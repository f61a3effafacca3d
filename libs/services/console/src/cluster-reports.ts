import type {
  ClusterSource,
  ConsoleOptions,
  KnownNode,
  ObjectStore,
  ProcessReport,
  RemoteLog,
  StoreRequests,
  ReportPart,
  TopicLoad,
} from "@moldau/console-api";
import type { Span } from "@moldau/inspect";
import { TtlCache } from "./ttl-cache";

export type Options = ConsoleOptions<Span>;

const NO_LOG: RemoteLog = { sizeBytes: 0, lagBytes: 0, lagSeconds: 0 };

/**
 * The reports that processes provide outside Kafka's protocol, shared by all users. The cluster does not authorize
 * access to them; `UserContext.clusterReports` does.
 */
export class ClusterReports {
  private readonly cache = new TtlCache();

  constructor(private readonly source: ClusterSource<Span>) {}

  nodes(): Promise<KnownNode[]> {
    return this.cache.get("nodes", () => this.source.nodes());
  }

  mayEnforceAcls(): Promise<boolean> {
    return this.source.mayEnforceAcls?.() ?? Promise.resolve(false);
  }

  reports(part: ReportPart): Promise<ProcessReport[]> {
    return this.cache.get(part, () => this.source.reports(part));
  }

  spans({ sampleMs = 0, traceId = "", listsGateways = false }): Promise<Span[]> {
    return this.source.traces({ sampleMs, traceId, listsGateways });
  }

  /** Returns the load of each topic, summed over the brokers. */
  async topicLoads(): Promise<Map<string, TopicLoad>> {
    const loads = new Map<string, TopicLoad>();
    for (const [name, load] of (await this.reports("topics")).flatMap(({ topics }) => topics)) {
      const sum = loads.get(name);
      if (sum === undefined) loads.set(name, { ...load });
      else for (const key of ["recordsIn", "bytesIn", "bytesOut", "sizeBytes"] as const) sum[key] += load[key];
    }
    return loads;
  }

  /** Returns each topic's figures of tiered storage, combined over its leaders. */
  async remoteLogs(): Promise<Map<string, RemoteLog>> {
    const logs = new Map<string, RemoteLog>();
    for (const [name, log] of (await this.reports("topics")).flatMap(({ tiering }) => tiering?.topics ?? []))
      logs.set(name, combined(logs.get(name) ?? NO_LOG, log));
    return logs;
  }

  async objectStore(): Promise<ObjectStore | null> {
    const reports = (await this.reports("topics")).flatMap(({ tiering }) => tiering ?? []);
    if (reports.length === 0) return null;
    const requests = new Map<string, StoreRequests>();
    for (const each of reports.flatMap((report) => report.requests)) {
      const sum = requests.get(each.operation);
      if (sum === undefined) requests.set(each.operation, { ...each });
      else for (const key of ["total", "failed", "perSecond"] as const) sum[key] += each[key];
    }
    return {
      ...[...(await this.remoteLogs()).values()].reduce(combined, NO_LOG),
      requests: [...requests.values()].sort((a, b) => a.operation.localeCompare(b.operation)),
      failingPartitions: reports.reduce((sum, report) => sum + report.failingPartitions, 0),
      cacheBytes: reports.reduce((sum, report) => sum + report.cacheBytes, 0),
    };
  }

  /** Returns the lag of each group, which the coordinators estimate without reading records. */
  async lagSeconds(): Promise<Map<string, number>> {
    return new Map((await this.reports("groups")).flatMap(({ groups }) => groups));
  }
}

function combined(a: RemoteLog, b: RemoteLog): RemoteLog {
  return {
    sizeBytes: a.sizeBytes + b.sizeBytes,
    lagBytes: a.lagBytes + b.lagBytes,
    lagSeconds: Math.max(a.lagSeconds, b.lagSeconds),
  };
}
