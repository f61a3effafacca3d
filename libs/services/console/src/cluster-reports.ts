import type {
  ClusterSource,
  ConsoleOptions,
  KnownNode,
  ProcessReport,
  ReportPart,
  TopicLoad,
} from "@moldau/console-api";
import type { Span } from "@moldau/inspect";
import { TtlCache } from "./ttl-cache";

export type Options = ConsoleOptions<Span>;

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

  reports(part: ReportPart): Promise<ProcessReport[]> {
    return this.cache.get(part, () => this.source.reports(part));
  }

  spans({ sampleMs = 0, traceId = "" }): Promise<Span[]> {
    return this.source.traces({ sampleMs, traceId });
  }

  /** Summed over the brokers. */
  async topicLoads(): Promise<Map<string, TopicLoad>> {
    const loads = new Map<string, TopicLoad>();
    for (const [name, load] of (await this.reports("topics")).flatMap(({ topics }) => topics)) {
      const sum = loads.get(name);
      if (sum === undefined) loads.set(name, { ...load });
      else for (const key of ["recordsIn", "bytesIn", "bytesOut", "sizeBytes"] as const) sum[key] += load[key];
    }
    return loads;
  }

  /** The coordinators estimate the lag without reading records. */
  async lagSeconds(): Promise<Map<string, number>> {
    return new Map((await this.reports("groups")).flatMap(({ groups }) => groups));
  }
}
