import type { RoleContext } from "@moldau/host";
import { isActive, type MetadataImage } from "@moldau/metadata";
import type { GaugeReading } from "@moldau/telemetry";
import {
  examinePipeline,
  mirrorProblemReadings,
  type Pipeline,
  seenFromOutside,
  workloadFindings,
} from "@moldau/health";
import { finding } from "@moldau/problems";
import { ClientTraffic } from "./client-traffic";
import { ServiceReports } from "./service-reports";
/** Bounds how often callers can make all processes compute their facts. */
const REUSE_MS = 500;
/** Prometheus treats a series as stale after the same time. */
const READINGS_KEEP_MS = 300_000;
/** If every gateway examined the cluster at each scrape, the calls would grow with the square of its size. */
const EXPORTING_GATEWAYS = 2;
/** How long a workload's rejected change is reported. The workload retries sooner, which renews the finding. */
const UNSTORED_KEEP_MS = 60_000;

/**
 * Runs the health checks of the *pipeline*: the producers, topics, groups, queries and connectors that data flows through.
 * Each process provides *facts*, such as the traffic that this gateway sees. For a request or a metrics scrape, `examine`
 * gathers the facts of all processes, and turns them into *findings*.
 */
export class PipelineMonitor {
  readonly traffic = new ClientTraffic();
  readonly services = new ServiceReports();
  private current: Promise<Pipeline> | undefined;
  private readings: GaugeReading[] = [];
  private startedMs = Infinity;
  private examinedMs = -Infinity;
  private unstored = { message: "", atMs: -Infinity };

  constructor(private readonly context: RoleContext<"gateway">) {}

  start(): void {
    const { facts, clock, nodeId, telemetry } = this.context;
    this.startedMs = clock.monotonicMs();
    facts?.provide(() => {
      const nowMs = clock.monotonicMs();
      const overflowing = this.traffic.isOverflowing(nowMs) ? [nodeId] : [];
      const { message, atMs } = this.unstored;
      const findings = nowMs - atMs < UNSTORED_KEEP_MS ? [finding("workload-unstored", { message })] : [];
      return { flows: this.traffic.flows(nowMs), overflowing, findings };
    });
    facts?.preserve(() => this.services.sightings(clock.monotonicMs()));
    telemetry.metrics.gauge(
      "moldau_health_finding",
      "Above 0 for each finding about a service, query, connector, group or node, as of the previous scrape. The two gateways with the lowest ids report it.",
      ["check", "subject", "level"],
      () => this.scrape(),
    );
    telemetry.metrics.gauge(
      "moldau_mirror_problems",
      "Notes of a mirror that need an administrator. The kind is source if the mirror cannot use its source, and late-write for writes at the source after a promotion or failover.",
      ["mirror", "kind"],
      () => mirrorProblemReadings(this.context.observer.image),
    );
  }

  /** Notes that the controller has no space for a workload's record or incident, so the health checks may miss something. */
  noteUnstored(message: string): void {
    this.unstored = { message, atMs: this.context.clock.monotonicMs() };
  }

  /** Returns undefined if the role runs without a host. */
  examine(): Promise<Pipeline> | undefined {
    const { facts, clock, observer } = this.context;
    const askedMs = clock.monotonicMs();
    this.current ??= facts
      ?.gather()
      .then((gathered) => {
        // A service may have reported to another gateway, so the latest reports of all gateways are merged.
        this.services.adopt(gathered.services, askedMs);
        gathered.services = this.services.sightings(askedMs);
        const times = { uptimeMs: askedMs - this.startedMs, nowMs: clock.nowMs() };
        const pipeline = examinePipeline(gathered, observer.image, times);
        this.readings = readingsOf(pipeline, observer.image);
        this.examinedMs = askedMs;
        return pipeline;
      })
      .finally(() => setTimeout(() => (this.current = undefined), REUSE_MS).unref());
    return this.current;
  }

  /**
   * Returns the gauges of the health checks. A scrape must not wait for other processes, so it starts the examination that
   * the next scrape reports.
   */
  private scrape(): GaugeReading[] {
    const { observer, nodeId, clock, telemetry } = this.context;
    const lower = [...observer.image.brokers.values()].filter(
      (node) => node.nodeId < nodeId && isActive(node) && node.roles.includes("gateway"),
    );
    if (lower.length >= EXPORTING_GATEWAYS || !observer.caughtUp) return [];
    this.examine()?.catch((err: unknown) => telemetry.log.error({ err }, "failed to run the health checks"));
    return clock.monotonicMs() - this.examinedMs < READINGS_KEEP_MS ? this.readings : [];
  }
}

function readingsOf({ findings, stages, troubled }: Pipeline, image: MetadataImage): GaugeReading[] {
  const all = [
    ...findings,
    ...troubled.flatMap((record) => workloadFindings(record, image)),
    ...stages.flatMap((stage) => stage.finding ?? []),
  ];
  const series = all.map(seenFromOutside).map(({ check, subject, level }) => [check, subject, level]);
  return [...new Map(series.map((labels): [string, GaugeReading] => [labels.join(), [labels, 1]])).values()];
}
