import type {
  ClusterSource,
  ConsoleOptions,
  KnownNode,
  ProcessReport,
  ReportPart,
  TopicLoad,
} from "@moldau/console-api";
import type { Span } from "@moldau/inspect";
import { Recent } from "./recent";

export type Options = ConsoleOptions<Span>;

/** What the processes tell apart from Kafka's protocol, for all visitors alike. The cluster checks no rights here: see `Visitor.inside`. */
export class Inside {
  private readonly recent = new Recent();

  constructor(private readonly source: ClusterSource<Span>) {}

  nodes(): Promise<KnownNode[]> {
    return this.recent.get("nodes", () => this.source.nodes());
  }

  reports(part: ReportPart): Promise<ProcessReport[]> {
    return this.recent.get(part, () => this.source.reports(part));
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

  /** As the coordinators estimate it without reading records. */
  async lagSeconds(): Promise<Map<string, number>> {
    return new Map((await this.reports("groups")).flatMap(({ groups }) => groups));
  }
}
