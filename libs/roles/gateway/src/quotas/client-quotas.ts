import type { Clock, Piece } from "@moldau/base";
import type { Config } from "@moldau/config";
import type { MetadataImage } from "@moldau/metadata";
import { ApiKey } from "@moldau/protocol";
import { type QuotaEntry, QuotaKey, type QuotaShares, RateQuotas, SampledSum } from "@moldau/quotas";
import type { Metrics } from "@moldau/telemetry";
import type { ResponseFrame, Call } from "../requests/call";
import { throttleTimeIn, withThrottleTime } from "./throttle-time";

/** 1 ms of processing time in a second is this percentage of one thread. Unit: percent per ms. */
const PERCENT_PER_MS = 0.1;

/** APIs for which the controller may throttle a client (KIP-599). */
const mutations: ReadonlySet<number> = new Set([ApiKey.CreateTopics, ApiKey.DeleteTopics, ApiKey.CreatePartitions]);

/**
 * Enforces the quotas of clients at this gateway: bytes produced and fetched, and processing time. A client above its quota gets
 * an immediate response with a throttle time, and its connection is muted for as long, whatever its version (KIP-219). Without
 * quotas a request costs one comparison. Source: ClientQuotaManager, ClientRequestQuotaManager, RequestHandlerHelper.
 *
 * Processing time is what a request takes before it first waits: decoding, routing and, if the roles share the process, most of
 * the append or read. All of it is in one thread, so 100 percent is the whole process.
 */
export class ClientQuotas {
  private readonly produce: RateQuotas;
  private readonly fetch: RateQuotas;
  private readonly request: RateQuotas;
  /** Processing time that counts for no client. */
  private readonly exempt: SampledSum;
  private readonly answerBytesMax: number;
  private known: ReadonlyMap<string, QuotaEntry> | undefined;
  private hasQuotas = false;
  /** Whether any tenant has a limit on request time. */
  limitsTenants = false;

  constructor(
    config: Pick<Config, "number">,
    private readonly clock: Pick<Clock, "monotonicMs">,
    shares?: QuotaShares,
  ) {
    this.answerBytesMax = config.number("fetch.max.bytes");
    const window = {
      samples: config.number("quota.window.num"),
      sampleMs: config.number("quota.window.size.seconds") * 1000,
      shares,
    };
    this.produce = new RateQuotas({ ...window, key: QuotaKey.PRODUCER_BYTE_RATE });
    this.fetch = new RateQuotas({ ...window, key: QuotaKey.CONSUMER_BYTE_RATE });
    this.request = new RateQuotas({
      ...window,
      key: QuotaKey.REQUEST_PERCENTAGE,
      // One long request must not block a client for long, since time is measured less exactly than bytes.
      throttleMsMax: window.sampleMs,
    });
    this.exempt = new SampledSum(window);
  }

  /** Whether requests must be measured. */
  get enabled(): boolean {
    return this.hasQuotas || this.limitsTenants;
  }

  /** Takes over the quotas of an image if they have changed. */
  follow({ clientQuotas }: Pick<MetadataImage, "clientQuotas">): void {
    if (clientQuotas === this.known) return;
    this.known = clientQuotas;
    const entries = [...clientQuotas.values()];
    for (const quotas of [this.produce, this.fetch, this.request]) quotas.update(entries);
    this.hasQuotas = entries.some(({ entity }) => !entity.has("ip"));
  }

  /**
   * Counts a produce request on arrival and mutes a client that is too fast. Kafka counts when it responds, but handles one
   * request of a connection at a time; here further ones would arrive meanwhile. Returns the throttle time. Unit: ms.
   */
  countProduce(call: Call): number {
    const tenantMs = call.client.tenantTraffic?.countProduce(call.channel, call.body.length, call.startedMs) ?? 0;
    if (!this.produce.enabled) return tenantMs;
    const nowMs = this.clock.monotonicMs();
    const throttleMs = this.produce.record(call, call.body.length, nowMs);
    if (throttleMs > 0) mute(this.produce, call, throttleMs, nowMs);
    return Math.max(throttleMs, tenantMs);
  }

  /** Counts the processing time of a produce request; returns the throttle time for its response. Unit: ms. */
  produceThrottleMs(call: Call, throttleMs: number): number {
    return Math.max(throttleMs, this.countProcessing(call));
  }

  /** The most bytes that a fetch may return: fetch.max.bytes, and no more than would certainly be throttled. */
  fetchBytesMax(call: Call): number {
    const { fetch } = this;
    const ofTenant = call.client.tenantTraffic?.fetchBytesMax(call.channel, this.clock.monotonicMs()) ?? Infinity;
    const answerBytesMax = Math.min(this.answerBytesMax, ofTenant);
    if (!fetch.enabled) return answerBytesMax;
    return Math.min(answerBytesMax, fetch.windowMax(call), fetch.shareMax(call, this.clock.monotonicMs()));
  }

  /**
   * Counts the bytes that a fetch would return. Above the quota nothing is counted, and the response must be empty. Returns the
   * throttle time. Unit: ms.
   */
  countFetch(call: Call, bytes: number): number {
    const tenant = call.client.tenantTraffic;
    if (tenant === undefined) return this.countClientFetch(call, bytes);
    const nowMs = this.clock.monotonicMs();
    const tenantMs = tenant.withholdFetch(call.channel, bytes, nowMs);
    const throttleMs = Math.max(tenantMs, this.countClientFetch(call, tenantMs > 0 ? 0 : bytes));
    if (throttleMs === 0) tenant.countFetched(bytes, nowMs);
    return throttleMs;
  }

  private countClientFetch(call: Call, bytes: number): number {
    const requestMs = this.countProcessing(call);
    if (!this.fetch.enabled) return requestMs;
    const nowMs = this.clock.monotonicMs();
    const bandwidthMs = this.fetch.recordWithholdable(call, bytes, nowMs);
    if (bandwidthMs === 0 && requestMs === 0) return 0;
    // The response will be empty, so its bytes are subtracted again.
    this.fetch.recordUnchecked(call, -bytes, nowMs);
    if (bandwidthMs > requestMs) mute(this.fetch, call, bandwidthMs, nowMs);
    return Math.max(bandwidthMs, requestMs);
  }

  /**
   * Counts the bytes of a share fetch. Its records are acquired, so they are sent even above the quota: an empty response would cost
   * them an attempt. Returns the throttle time. Unit: ms.
   */
  countShareFetch(call: Call, bytes: number): number {
    const tenant = call.client.tenantTraffic;
    const nowMs = this.clock.monotonicMs();
    tenant?.countFetched(bytes, nowMs);
    const requestMs = Math.max(this.countProcessing(call), tenant?.withholdFetch(call.channel, 0, nowMs) ?? 0);
    if (!this.fetch.enabled) return requestMs;
    const bandwidthMs = this.fetch.record(call, bytes, nowMs);
    if (bandwidthMs > requestMs) mute(this.fetch, call, bandwidthMs, nowMs);
    return Math.max(bandwidthMs, requestMs);
  }

  /** Counts the bytes of a fetch's response that are not records. */
  countFetchOverhead(call: Call, answer: readonly Piece[], recordBytes: number): void {
    if (!this.fetch.enabled) return;
    const bytes = answer.reduce((sum, chunk) => sum + chunk.length, 0);
    this.fetch.recordUnchecked(call, bytes - recordBytes, this.clock.monotonicMs());
  }

  /** Counts the processing time of a request that is exempt from throttling. */
  countExemptWork(call: Call): void {
    if (this.request.enabled) this.exempt.record(call.workMs * PERCENT_PER_MS, this.clock.monotonicMs());
  }

  /** Counts the processing time of a request, and puts the throttle time into its response if its client is too fast. */
  countWork(call: Call, answer: ResponseFrame): ResponseFrame {
    const requestMs = this.countProcessing(call);
    if (answer === null || !mutations.has(call.apiKey)) return withThrottleTime(call, answer, requestMs);
    // The throttle time that the controller has set.
    const controllerMs = throttleTimeIn(call, answer);
    if (controllerMs > requestMs) mute(this.request, call, controllerMs, this.clock.monotonicMs());
    return controllerMs > requestMs ? answer : withThrottleTime(call, answer, requestMs);
  }

  /** Registers the rates and throttle times of clients as metrics, under Kafka's names. They exist only while there are quotas. */
  register(metrics: Metrics): void {
    const labels = ["user", "client_id"];
    const client = (kind: string, rate: string, help: string, quotas: RateQuotas) => {
      const readings = () => [...quotas.readings(this.clock.monotonicMs())];
      metrics.gauge(`kafka_server_${kind}_${rate}`, help, labels, () =>
        readings().map((reading) => [[reading.user, reading.clientId], reading.rate]),
      );
      metrics.gauge(`kafka_server_${kind}_throttle_time`, "Average throttle time. Unit: ms.", labels, () =>
        readings().map((reading) => [[reading.user, reading.clientId], reading.throttleTimeMs]),
      );
    };
    client("produce", "byte_rate", "Bytes per second that a client produces.", this.produce);
    client("fetch", "byte_rate", "Bytes per second that a client fetches.", this.fetch);
    client("request", "request_time", "Percentage of one thread's time used by a client's requests.", this.request);
    metrics.gauge(
      "kafka_server_request_exempt_request_time",
      "Percentage of one thread's time used by requests that are exempt from quotas.",
      [],
      () => (this.request.enabled ? [[[], this.exempt.rate(this.clock.monotonicMs())]] : []),
    );
  }

  private countProcessing(call: Call): number {
    if (!this.enabled) return 0;
    const nowMs = this.clock.monotonicMs();
    const percentage = (call.workMs + call.laterWorkMs) * PERCENT_PER_MS;
    const tenantMs = call.client.tenantTraffic?.countWork(call.channel, percentage, nowMs) ?? 0;
    if (!this.request.enabled) return tenantMs;
    const throttleMs = this.request.record(call, call.workMs * PERCENT_PER_MS, nowMs);
    if (throttleMs > 0) mute(this.request, call, throttleMs, nowMs);
    return Math.max(throttleMs, tenantMs);
  }
}

function mute(quotas: RateQuotas, call: Call, throttleMs: number, nowMs: number): void {
  quotas.throttled(call, throttleMs, nowMs);
  call.channel.mute(throttleMs);
}
