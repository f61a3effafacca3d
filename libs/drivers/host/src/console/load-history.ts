import type { LoadSample, TopicLoad } from "@moldau/console-api";
import type { Metrics } from "@moldau/telemetry";
import { RecentIncreases } from "./recent-increases";

export const STEP_MS = 10_000;
/** The steps of the 5 minutes for which a condition must hold before health reports it. */
export const RECENT_STEPS = 300_000 / STEP_MS;
const SAMPLES_MAX = 3_600_000 / STEP_MS;

const REQUEST_TIMES = "kafka_network_requestmetrics_totaltimems";
export const STORE_REQUESTS = "moldau_broker_remote_storage_requests_total";
const topicCounter = (name: string) => `kafka_server_brokertopicmetrics_${name}_total`;

/** How fast counters grow, by key. Counters that are 0 take no memory. */
class Rates {
  private totals = new Map<string, number>();
  /** The growth per second during the last step, for each counter that grew. */
  byKey = new Map<string, number>();
  sum = 0;

  update(readings: ReturnType<Metrics["read"]>, seconds: number): void {
    const before = this.totals;
    [this.totals, this.byKey, this.sum] = [new Map(), new Map(), 0];
    for (const [labels, total] of readings) {
      if (total === 0) continue;
      const key = labels.join(" ");
      const earlier = before.get(key) ?? 0;
      this.totals.set(key, total);
      if (total === earlier) continue;
      // The counter of a topic that was deleted and created again has started anew.
      const rate = (total < earlier ? total : total - earlier) / seconds;
      this.byKey.set(key, rate);
      this.sum += rate;
    }
  }
}

/** The last hour of a process's load. It reads counters that the roles keep anyway, so requests pay nothing for it. */
export class LoadHistory {
  /** Oldest first. */
  readonly samples: LoadSample[] = [];
  readonly uncleanElections = new RecentIncreases();
  /** The lost jobs, by share group. */
  readonly lostJobs = new RecentIncreases();
  /** The share of errors among the results of Produce and Fetch requests, in each step of the last 5 minutes. */
  readonly failedShares: number[] = [];
  private readonly results = new Rates();
  private readonly recordsIn = new Rates();
  private readonly bytesIn = new Rates();
  private readonly bytesOut = new Rates();
  private readonly clientBytes = new Rates();
  private readonly cacheFetches = new Rates();
  private readonly savedBytes = new Rates();
  private readonly requests = new Rates();
  private readonly storeRequests = new Rates();

  constructor(private readonly metrics: Pick<Metrics, "read">) {}

  /** Ends a step that has lasted `seconds`. */
  sample({ nowMs, seconds, busy }: { nowMs: number; seconds: number; busy: number }): void {
    const { metrics, samples } = this;
    this.recordsIn.update(metrics.read(topicCounter("messagesin")), seconds);
    this.bytesIn.update(metrics.read(topicCounter("bytesin")), seconds);
    this.bytesOut.update(metrics.read(topicCounter("bytesout")), seconds);
    this.clientBytes.update(metrics.read("moldau_gateway_rack_bytes_total"), seconds);
    this.cacheFetches.update(metrics.read("moldau_gateway_cache_fetches_total"), seconds);
    this.savedBytes.update(metrics.read("moldau_gateway_cache_saved_bytes_total"), seconds);
    this.requests.update(metrics.read(REQUEST_TIMES), seconds);
    this.results.update(metrics.read("kafka_network_requestmetrics_errors_total"), seconds);
    this.failedShares.push(this.failedShare());
    if (this.failedShares.length > RECENT_STEPS) this.failedShares.shift();
    this.storeRequests.update(metrics.read(STORE_REQUESTS), seconds);
    this.uncleanElections.update(metrics.read("kafka_controller_controllerstats_uncleanleaderelections_total"), nowMs);
    this.lostJobs.update(metrics.read("moldau_share_group_expired_records_total"), nowMs);
    // A timer may be a little early, or seconds late.
    const atMs = Math.floor(nowMs / STEP_MS + 0.1) * STEP_MS;
    // The clock may have been set back.
    while ((samples.at(-1)?.atMs ?? -1) >= atMs) samples.pop();
    samples.push({
      atMs,
      bytesIn: Math.round(this.bytesIn.sum),
      bytesOut: Math.round(this.bytesOut.sum),
      requests: Math.round(this.requests.sum * 10) / 10,
      produceP99Ms: this.produceP99Ms(),
      busy: Math.round(busy * 1000) / 1000,
      ...this.clients(),
    });
    while (samples[0]!.atMs <= atMs - SAMPLES_MAX * STEP_MS) samples.shift();
  }

  /** Records per second, of the topics that have received any. */
  recordRates(): [topic: string, rate: number][] {
    return [...this.recordsIn.byKey];
  }

  ratesOf(topic: string): Omit<TopicLoad, "sizeBytes"> {
    const of = ({ byKey }: Rates) => byKey.get(topic) ?? 0;
    return { recordsIn: of(this.recordsIn), bytesIn: of(this.bytesIn), bytesOut: of(this.bytesOut) };
  }

  /** The rate of object store requests with these labels, per second. */
  storeRateOf(labels: readonly string[]): number {
    return this.storeRequests.byKey.get(labels.join(" ")) ?? 0;
  }

  /** The connections, traffic and cache figures of a gateway. The result is empty in a process without listeners for clients. */
  private clients(): Pick<LoadSample, "clients"> {
    const listeners = [...this.metrics.read("kafka_server_socket_server_metrics_connection_count")];
    if (listeners.length === 0) return {};
    const rateOf = (direction: string) =>
      Math.round(
        [...this.clientBytes.byKey].reduce((sum, [key, rate]) => (key.startsWith(direction) ? sum + rate : sum), 0),
      );
    const connections = listeners.reduce((sum, [, count]) => sum + count, 0);
    const savedBytes = Math.round(this.savedBytes.sum);
    const clients = { bytesIn: rateOf("produce"), bytesOut: rateOf("fetch") + savedBytes, connections };
    const { sum: fetches, byKey } = this.cacheFetches;
    if (fetches === 0) return { clients };
    const hits = Math.round((1000 * (byKey.get("hit") ?? 0)) / fetches) / 1000;
    return { clients: { ...clients, cache: { hits, savedBytes } } };
  }

  /** Duplicates of jobs are expected, and a tenant at its limit has a finding of its own. */
  private failedShare(): number {
    const sumOf = (keys: RegExp) =>
      [...this.results.byKey].reduce((sum, [key, rate]) => sum + (keys.test(key) ? rate : 0), 0);
    const failed = sumOf(/^(Produce|Fetch) (?!NONE|DUPLICATE_RESOURCE|POLICY_VIOLATION)/);
    return failed === 0 ? 0 : failed / sumOf(/^(Produce|Fetch) /);
  }

  /** The 99th percentile of the Produce latency. Other requests are left out, because fetches and joins wait on purpose. */
  private produceP99Ms(): number | null {
    // The keys of this histogram are `REQUEST UPPER_BOUND_MS`, in ascending order of the bounds.
    const buckets = [...this.requests.byKey].filter(([key]) => key.startsWith("Produce "));
    let left = 0.99 * buckets.reduce((sum, [, rate]) => sum + rate, 0);
    const found = buckets.find(([, rate]) => (left -= rate) <= 0);
    // The last bucket has no bound.
    return found === undefined ? null : Math.min(STEP_MS, Number(found[0].split(" ")[1]));
  }
}
