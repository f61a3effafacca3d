import type { Metrics } from "@moldau/telemetry";
import type { RequestTimes } from "./request-times";

type Histogram = { observe(value: number): void };
type Histograms = Record<"total" | "queue" | "local" | "remote" | "throttle" | "send", Histogram>;

/** The time of requests by API and phase, under Kafka's names. Source: kafka.network.RequestMetrics. */
export class PhaseMetrics {
  readonly #byApi = new Map<number, Histograms>();

  constructor(
    private readonly metrics: Metrics,
    private readonly nameOf: (apiKey: number) => string,
  ) {}

  observe(apiKey: number, times: RequestTimes, throttleMs: number): void {
    const { total, queue, local, remote, throttle, send } = this.#byApi.get(apiKey) ?? this.#register(apiKey);
    total.observe(times.queueMs + times.localMs + times.remoteMs + times.sendMs);
    queue.observe(times.queueMs);
    local.observe(times.localMs);
    remote.observe(times.remoteMs);
    throttle.observe(throttleMs);
    send.observe(times.sendMs);
  }

  #register(apiKey: number): Histograms {
    const { metrics } = this;
    const api = this.nameOf(apiKey);
    const histograms = {
      total: metrics
        .histogram(
          "kafka_network_requestmetrics_totaltimems",
          "Milliseconds from a request's arrival until its response was sent: the sum of its queue, local, remote and send time",
          ["request"],
        )
        .of(api),
      queue: metrics
        .histogram(
          "kafka_network_requestmetrics_requestqueuetimems",
          "Milliseconds that a request waited for earlier requests, a loading shard or a blocked gateway",
          ["request"],
        )
        .of(api),
      local: metrics
        .histogram(
          "kafka_network_requestmetrics_localtimems",
          "Milliseconds of a request's work in all roles, with their disks and the network between them",
          ["request"],
        )
        .of(api),
      remote: metrics
        .histogram(
          "kafka_network_requestmetrics_remotetimems",
          "Milliseconds that a request waited for followers, new records, a rebalance, tiered storage, a mirror or the controllers",
          ["request"],
        )
        .of(api),
      throttle: metrics
        .histogram(
          "kafka_network_requestmetrics_throttletimems",
          "Milliseconds for which quotas paused the connection after a request",
          ["request"],
        )
        .of(api),
      send: metrics
        .histogram(
          "kafka_network_requestmetrics_responsesendtimems",
          "Milliseconds until the operating system had accepted a response; 0 for responses below 32 KB",
          ["request"],
        )
        .of(api),
    };
    this.#byApi.set(apiKey, histograms);
    return histograms;
  }
}
