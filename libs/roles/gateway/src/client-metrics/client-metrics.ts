import { KafkaError, type KafkaErrorCode, type Random, randomUuid, type Uuid, ZERO_UUID } from "@moldau/base";
import type { ClientAttributes } from "@moldau/config";
import type { MetadataImage } from "@moldau/metadata";
import { Subscriptions, type MetricsSubscription } from "./subscriptions";

/** The most client instances that are tracked; as in Kafka, the one that has been silent longest is evicted. */
const INSTANCES_MAX = 16_384;
/** A client instance is forgotten after it has been silent for this long or for three push intervals, whichever is longer. */
const EXPIRY_MS = 60_000;
/** How often expired instances are removed. */
const SWEEP_MS = 10_000;
const CODECS = { none: 0, gzip: 1, snappy: 2, lz4: 3, zstd: 4 } as const;
/** The codecs, in order of preference. Source: ClientMetricsManager. */
const ACCEPTED_CODECS: readonly number[] = [CODECS.zstd, CODECS.lz4, CODECS.gzip, CODECS.snappy];
/** Kafka reserves the ids 0 and 1. */
const RESERVED: ReadonlySet<Uuid> = new Set([ZERO_UUID, "AAAAAAAAAAAAAAAAAAAAAQ"]);

interface Instance {
  subscription: MetricsSubscription;
  /** The version of the subscriptions from which `subscription` was computed. */
  version: number;
  lastGetMs: number;
  lastPushMs: number;
  /** Whether the client has got its subscription and has not pushed since. */
  awaitsFirstPush: boolean;
  lastHeardMs: number;
  lastError: KafkaErrorCode;
  /** Whether the latest push announced that the client is closing. */
  terminating: boolean;
  /** The connection on which the instance was created. */
  owner: object;
}

/** A client and its connection. */
export interface ReportingClient {
  attributes: ClientAttributes;
  connection: object;
}

export interface Push {
  clientInstanceId: Uuid;
  subscriptionId: number;
  terminating: boolean;
  compressionType: number;
  metrics: Uint8Array;
}

/** A client's instance id and subscription, or the error that it gets instead. */
export type SubscriptionAnswer = ({ clientInstanceId: Uuid; error?: undefined } & Offer) | { error: KafkaErrorCode };
interface Offer extends MetricsSubscription {
  acceptedCompressionTypes: readonly number[];
}

/** Counts for the gateway's own metrics. */
export interface ClientMetricsCounts {
  throttled: number;
  unknownSubscription: number;
  exported: number;
  failed: number;
}

export interface ClientMetricsOptions {
  image(): MetadataImage;
  nowMs(): number;
  random: Random;
  /** telemetry.max.bytes: the largest compressed report. */
  maxBytes(): number;
  /** Takes a report, synchronously unless it is large. Throws or rejects if it is not valid. */
  receive(push: Push, client: ReportingClient): void | Promise<void>;
}

/**
 * Tracks the clients that push their own metrics: when each may push, and whether it follows its subscription. The state need not
 * survive: a gateway creates an instance for a client that only another gateway knew. Source: KIP-714,
 * org.apache.kafka.server.ClientMetricsManager.
 */
export class ClientMetrics {
  readonly counts: ClientMetricsCounts = { throttled: 0, unknownSubscription: 0, exported: 0, failed: 0 };
  readonly #options: ClientMetricsOptions;
  readonly #subscriptions = new Subscriptions();
  /** Ordered by the time of the last request. */
  readonly #instances = new Map<Uuid, Instance>();
  #sweptMs = 0;

  constructor(options: ClientMetricsOptions) {
    this.#options = options;
  }

  get instances(): number {
    return this.#instances.size;
  }

  /** Returns the client's subscription. A client without an instance id gets one. */
  get(clientInstanceId: Uuid, client: ReportingClient): SubscriptionAnswer {
    const id = clientInstanceId === ZERO_UUID ? this.#newId() : clientInstanceId;
    const nowMs = this.#options.nowMs();
    const instance = this.#instance(id, client, nowMs);
    const early = nowMs - Math.max(instance.lastGetMs, instance.lastPushMs) < instance.subscription.intervalMs;
    // KIP-714 tells a client to request its subscription again after these two errors, so that request is not throttled.
    // Kafka 4.0 makes the client wait for a push interval.
    const needsNewSubscription =
      instance.lastError === KafkaError.UNKNOWN_SUBSCRIPTION_ID ||
      instance.lastError === KafkaError.UNSUPPORTED_COMPRESSION_TYPE;
    if (early && !needsNewSubscription) {
      this.counts.throttled++;
      return { error: KafkaError.THROTTLING_QUOTA_EXCEEDED };
    }
    instance.lastGetMs = nowMs;
    instance.awaitsFirstPush = true;
    instance.lastError = KafkaError.NONE;
    return { clientInstanceId: id, ...instance.subscription, acceptedCompressionTypes: ACCEPTED_CODECS };
  }

  push(push: Push, client: ReportingClient): KafkaErrorCode | Promise<KafkaErrorCode> {
    if (RESERVED.has(push.clientInstanceId)) return KafkaError.INVALID_REQUEST;
    const nowMs = this.#options.nowMs();
    const instance = this.#instance(push.clientInstanceId, client, nowMs);
    instance.lastError = this.#validatePush(push, instance, nowMs);
    // As in Kafka's ClientMetricsManager, a rejected push sets this too. After a terminating push, only the next push is
    // therefore certain to be rejected. Clients send none, and a new instance id would avoid the rejection anyway.
    instance.terminating = push.terminating;
    if (instance.lastError !== KafkaError.NONE || push.metrics.length === 0) return instance.lastError;
    const taken = (): KafkaErrorCode => {
      this.counts.exported++;
      return KafkaError.NONE;
    };
    const refused = (): KafkaErrorCode => {
      this.counts.failed++;
      return (instance.lastError = KafkaError.INVALID_RECORD);
    };
    try {
      const receiving = this.#options.receive(push, client);
      return receiving ? receiving.then(taken, refused) : taken();
    } catch {
      return refused();
    }
  }

  /** Forgets the client instances of a connection that has ended. */
  disconnected(connection: object): void {
    for (const [id, { owner }] of this.#instances) if (owner === connection) this.#instances.delete(id);
  }

  #validatePush(push: Push, instance: Instance, nowMs: number): KafkaErrorCode {
    if (instance.terminating) return KafkaError.INVALID_REQUEST;
    // The first push may come at any time: clients choose it randomly within the interval.
    const due = instance.awaitsFirstPush || nowMs - instance.lastPushMs >= instance.subscription.intervalMs;
    if (due) {
      instance.lastPushMs = nowMs;
      instance.awaitsFirstPush = false;
    } else if (!push.terminating) {
      this.counts.throttled++;
      return KafkaError.THROTTLING_QUOTA_EXCEEDED;
    }
    if (push.subscriptionId !== instance.subscription.subscriptionId) {
      this.counts.unknownSubscription++;
      return KafkaError.UNKNOWN_SUBSCRIPTION_ID;
    }
    if (push.compressionType < CODECS.none || push.compressionType > CODECS.zstd) {
      return KafkaError.UNSUPPORTED_COMPRESSION_TYPE;
    }
    return push.metrics.length > this.#options.maxBytes() ? KafkaError.TELEMETRY_TOO_LARGE : KafkaError.NONE;
  }

  #instance(id: Uuid, client: ReportingClient, nowMs: number): Instance {
    this.#subscriptions.follow(this.#options.image());
    this.#sweep(nowMs);
    const { version } = this.#subscriptions;
    let instance = this.#instances.get(id);
    if (instance?.version !== version) {
      instance = {
        subscription: this.#subscriptions.subscriptionOf(id, { ...client.attributes, client_instance_id: id }),
        version,
        lastGetMs: -Infinity,
        lastPushMs: -Infinity,
        awaitsFirstPush: false,
        lastHeardMs: nowMs,
        lastError: KafkaError.NONE,
        terminating: false,
        owner: client.connection,
      };
    }
    instance.lastHeardMs = nowMs;
    this.#instances.delete(id);
    this.#instances.set(id, instance);
    if (this.#instances.size > INSTANCES_MAX) {
      const [oldest] = this.#instances.keys();
      this.#instances.delete(oldest!);
    }
    return instance;
  }

  #sweep(nowMs: number): void {
    if (nowMs - this.#sweptMs < SWEEP_MS) return;
    this.#sweptMs = nowMs;
    for (const [id, { lastHeardMs, subscription }] of this.#instances) {
      if (nowMs - lastHeardMs >= Math.max(EXPIRY_MS, 3 * subscription.intervalMs)) this.#instances.delete(id);
    }
  }

  #newId(): Uuid {
    let id = randomUuid(this.#options.random);
    while (this.#instances.has(id) || RESERVED.has(id)) id = randomUuid(this.#options.random);
    return id;
  }
}
