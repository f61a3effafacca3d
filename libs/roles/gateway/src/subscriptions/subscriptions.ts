import type { NodeId } from "@moldau/base";
import { processMemoryBytes, type RoleContext } from "@moldau/host";
import type { MetadataImage } from "@moldau/metadata";
import type { FetchRequest } from "@moldau/protocol";
import type { FetchContext } from "../fetch-sessions";
import { omitsSeals } from "../mirrors/omits-seals";
import type { Call, ClientInformation } from "../requests/call";
import { bytesOf, type Consumer, type PartitionRead, rackWithoutNodes } from "../routing/read-routes";
import type { RackTraffic } from "../routing/rack-traffic";
import { BrokerSubscription } from "./broker-subscription";
import { CacheMemory } from "./cache-memory";
import { type CacheMetrics, cacheMetrics } from "./cache-metrics";
import { CachedConsumer } from "./cached-consumer";
import type { CachedPartition } from "./cached-partition";
import { FetchMarks } from "./fetch-marks";
import { type Address, RecentReads } from "./recent-reads";

/** A consumer that shares nothing is subscribed after this many responses in a row that had few records, and reached the ends of their partitions. */
const SMALL_READS = 4;
const SMALL_READ_BYTES = 48 * 1024;
/** A fetch with more partitions has to yield to other requests. */
const PARTITIONS_MAX = 5_000;
/** The default of `moldau.gateway.cache.bytes`: the process's memory divided by this number, up to a maximum. */
const MEMORY_PART = 8;
const MEMORY_BYTES_MAX = 512 * 1024 * 1024;
const SWEEP_MS = 1_000;
/** The positions of consumers are swept this many times less often. */
const SWEEPS_OF_POSITIONS = 10;

/** A decoded Fetch request. */
export interface Fetch {
  readonly call: Call;
  readonly request: FetchRequest;
  readonly session: FetchContext;
  readonly consumer: Consumer;
}

/** A fetch whose partitions have been routed by `image`. */
export interface RoutedFetch extends Fetch {
  readonly image: MetadataImage;
  readonly reads: readonly PartitionRead[];
}

/** The subscription that can serve a fetch. */
interface Target {
  readonly nodeId: NodeId;
  readonly isolationLevel: number;
  readonly rackId: string;
}

/**
 * A gateway's cache of committed batches, and the subscriptions that keep it valid. A fetch uses it if another consumer reads the same
 * ranges, or if it keeps up with few records. Other fetches go to the broker, whose records then need no copy. Every error comes from
 * a consumer's own read at the broker.
 *
 * The Fetch handler first calls `seek`, for a connection that the cache already serves. Otherwise it routes the fetch and calls `admit`.
 * With a consumer from either, it waits and calls `read`. Without one, it calls `bypass`, reads from the brokers, and calls `noteReads`.
 */
export class Subscriptions {
  readonly #subscriptions = new Map<string, BrokerSubscription>();
  readonly #consumers = new Map<ClientInformation, CachedConsumer>();
  readonly #memory: CacheMemory;
  readonly #recent: RecentReads;
  readonly #metrics: CacheMetrics;
  readonly #marks: FetchMarks;
  #isEnabled: boolean;
  #sweeping: NodeJS.Timeout | undefined;
  #sweeps = 0;

  constructor(
    private readonly context: RoleContext<"gateway">,
    private readonly rackTraffic: RackTraffic,
    private readonly random: () => number,
  ) {
    const { config, clock, telemetry } = context;
    this.#isEnabled = config.boolean("moldau.gateway.subscriptions.enable");
    this.#marks = new FetchMarks(clock.nowMs());
    this.#metrics = cacheMetrics(telemetry.metrics, () => this.#memory);
    const limitBytes = limitOf(config.number("moldau.gateway.cache.bytes"));
    this.#memory = new CacheMemory(limitBytes, clock, this.#metrics.evictedBytes);
    this.#recent = new RecentReads(clock);
  }

  /**
   * The number of the latest cached fetch, which an append passes to the broker. The broker's updates return it, to show
   * that they are newer than that fetch. It is undefined without subscriptions.
   */
  get fetchMark(): number | undefined {
    return this.#subscriptions.size === 0 ? undefined : this.#marks.latest;
  }

  /** The consumer that has served the connection's previous fetch, at its new positions. Undefined if the fetch has to be routed. */
  seek(fetch: Fetch, mayRead: (topic: string) => boolean): CachedConsumer | undefined {
    const { call, request, session, consumer } = fetch;
    const cached = this.#consumers.get(call.client);
    if (cached === undefined || !isCacheable(fetch)) return undefined;
    const { terms } = cached;
    const isSame =
      terms.image === this.context.observer.image &&
      terms.isolationLevel === request.isolationLevel &&
      terms.consumer.rackId === consumer.rackId &&
      terms.consumer.usesTopicIds === consumer.usesTopicIds;
    if (!isSame || !cached.seek(session, this.#marks.next())) return undefined;
    for (const topic of cached.positions.topics.keys()) if (!mayRead(topic)) return undefined;
    return cached;
  }

  /** A new consumer for a fetch that is authorized and routed, if the cache should serve it. */
  admit(fetch: RoutedFetch): CachedConsumer | undefined {
    const { call, session, consumer, image, reads } = fetch;
    const { client } = call;
    const previous = this.#consumers.get(client);
    // Whatever has ended the partition's subscription may end the next one too.
    if (previous?.hasLostPartition) client.smallReads = 0;
    const target = this.#targetOf(fetch);
    if (target === undefined) return undefined;
    const known = this.#subscriptionFor(target);
    const isShared = this.#sharesReads(target) && this.#notePositions(fetch, known);
    const keepsUp = (client.smallReads ?? 0) >= SMALL_READS;
    if (!isShared && !keepsUp) return undefined;
    const subscription = known?.hasEnded === false ? known : this.#subscribe(target);
    for (const read of reads) {
      const partition = subscribeTo(subscription, read, image);
      if (isShared && this.#isShared(client, partition.subscribed, read.wanted.fetchOffset))
        partition.expectSharing("seen", call.startedMs);
      else if (this.#keepsUnshared(call, target)) partition.expectSharing("possible", call.startedMs);
    }
    const { nodeId, isolationLevel } = target;
    const cached = new CachedConsumer({ subscription, nodeId, image, consumer, isolationLevel }, (partition, offset) =>
      this.#isShared(client, partition.subscribed, offset),
    );
    const isServable = cached.seek(session, this.#marks.next());
    // The previous consumer leaves only now, so that its partitions are still followed.
    previous?.close();
    this.#consumers.set(client, cached);
    subscription.flush();
    return isServable ? cached : undefined;
  }

  /** Call after a wait that is `ready`. Leaders and ACLs may have changed during the wait. */
  read({ call }: Fetch, cached: CachedConsumer, maxBytes: number): PartitionRead[] | undefined {
    const { client, memory } = call;
    if (cached.terms.image !== this.context.observer.image) return undefined;
    const response = cached.read(maxBytes, (giveBack) => memory.lend(giveBack));
    if (response === undefined) return undefined;
    const { reads, sizeBytes, savedBytes, isShared } = response;
    const metrics = this.#metrics;
    if (!cached.hasMissed) metrics.subscribedFetches.value++;
    if (sizeBytes === 0) return reads;
    metrics.fetches[cached.hasMissed ? "miss" : "hit"].value++;
    metrics.servedBytes.value += sizeBytes;
    metrics.savedBytes.value += savedBytes;
    cached.terms.subscription.noteActivity();
    if (cached.terms.subscription.options.sharesReads) this.#noteResponses(client, reads);
    // A consumer that reads much and alone returns to the broker.
    if (sizeBytes > SMALL_READ_BYTES && !isShared && savedBytes === 0) {
      client.smallReads = 0;
      cached.retire();
    }
    return reads;
  }

  /** Call before a fetch goes to the brokers. Keeps its batches if that is cheap, since another consumer may start soon. */
  bypass(fetch: RoutedFetch): void {
    const { call, reads, image } = fetch;
    this.release(call.client);
    const target = this.#targetOf(fetch);
    if (target === undefined || !this.#keepsUnshared(call, target)) return;
    const subscription = this.#subscriptionFor(target);
    if (!subscription?.options.sharesReads) return;
    const kept = new Map<PartitionRead, CachedPartition>();
    for (const read of reads) {
      const partition = subscription.partitionOf(read.topicId, read.wanted.partition);
      const isCurrent = partition?.subscribed.leaderEpoch === leaderEpochOf(read, image);
      if (isCurrent && partition.state === "known") kept.set(read, partition);
    }
    if (kept.size === 0) return;
    // This runs when the response has been sent, and before the memory of the broker's reply is reused.
    call.memory.lend(() => {
      const arrival = { isStable: target.isolationLevel === 1, nowMs: this.context.clock.monotonicMs() };
      for (const [{ wanted, result }, partition] of kept)
        if (result?.errorCode === 0) partition.keepDelivered(result, { fetchOffset: wanted.fetchOffset, ...arrival });
    });
  }

  /** Decides from the results of brokers whether the next fetch can use a subscription. */
  noteReads(fetch: RoutedFetch): void {
    const { call, reads, image } = fetch;
    const { client } = call;
    const sizeBytes = reads.reduce((sum, { result }) => sum + bytesOf(result!), 0);
    if (sizeBytes > 0) this.#metrics.fetches.bypass.value++;
    const target = this.#targetOf(fetch);
    if (target === undefined) {
      client.smallReads = 0;
      return;
    }
    const known = this.#subscriptionFor(target);
    // Records would expire while a fetch with a higher minimum waits.
    const isSmall =
      sizeBytes <= SMALL_READ_BYTES && fetch.request.minBytes === 1 && reads.every(({ result }) => result!.isAtEnd);
    // A pause does not end a subscription that records keep alive, but does not begin one either.
    if (!isSmall || (sizeBytes === 0 && known?.hasEnded !== false)) client.smallReads = 0;
    else client.smallReads = (client.smallReads ?? 0) + (sizeBytes > 0 ? 1 : 0);
    if (sizeBytes === 0 || !this.#sharesReads(target)) return;
    this.#noteResponses(client, reads);
    if (sizeBytes <= SMALL_READ_BYTES || !this.#keepsUnshared(call, target)) return;
    const subscription = known?.hasEnded === false ? known : this.#subscribe(target);
    for (const read of reads) {
      if (read.result!.records.length === 0) continue;
      subscribeTo(subscription, read, image).expectSharing("possible", call.startedMs);
    }
    subscription.noteActivity();
    subscription.flush();
  }

  /** Releases a connection's consumer, so that its next fetch is routed again. */
  release(client: ClientInformation): void {
    this.#consumers.get(client)?.close();
    this.#consumers.delete(client);
  }

  disconnected(client: ClientInformation): void {
    client.hasLeft = true;
    this.release(client);
  }

  stop(): void {
    this.#isEnabled = false;
    clearInterval(this.#sweeping);
    for (const client of this.#consumers.keys()) this.release(client);
    for (const subscription of this.#subscriptions.values()) subscription.end();
  }

  /** Returns undefined if the cache cannot serve the fetch. */
  #targetOf(fetch: RoutedFetch): Target | undefined {
    const { call, request, consumer, image, reads } = fetch;
    if (!this.#isEnabled || call.signal.aborted || !isCacheable(fetch)) return undefined;
    const { nodeId } = reads[0]!;
    const isPlain = (read: PartitionRead) =>
      read.nodeId === nodeId && !read.result?.errorCode && read.wanted.lastFetchedEpoch < 0;
    if (!reads.every(isPlain)) return undefined;
    return { nodeId, isolationLevel: request.isolationLevel, rackId: subscribedRack(consumer, image) };
  }

  #subscriptionFor(target: Target): BrokerSubscription | undefined {
    return this.#subscriptions.get(this.#keyOf(target));
  }

  /** A broker that shares reads serves both isolation levels with one subscription. */
  #keyOf(target: Target): string {
    return `${target.nodeId} ${this.#sharesReads(target) ? "both" : target.isolationLevel} ${target.rackId}`;
  }

  #sharesReads({ nodeId }: Target): boolean {
    return nodeId !== this.context.nodeId;
  }

  /** Only with TLS do unshared batches pass through this process's memory. */
  #keepsUnshared({ channel }: Call, { nodeId }: Target): boolean {
    return channel.protocol !== undefined && nodeId !== this.context.nodeId;
  }

  /**
   * Returns whether the consumer reads a cached range, or has moved to a shared one. Otherwise it is alone or idle, or has got an error,
   * and stays with the broker.
   */
  #notePositions({ call: { client }, reads }: RoutedFetch, known: BrokerSubscription | undefined): boolean {
    let isShared = false;
    for (const { topicId, wanted } of reads) {
      const { partition, fetchOffset } = wanted;
      const address = { topicId, partition };
      const hasMoved = this.#recent.note(client, address, fetchOffset);
      isShared ||= known?.partitionOf(topicId, partition)?.ranges.has(fetchOffset) === true;
      isShared ||= hasMoved && this.#isShared(client, address, fetchOffset);
    }
    this.#startSweeping();
    return isShared;
  }

  #noteResponses(client: ClientInformation, reads: readonly PartitionRead[]): void {
    for (const { wanted, result } of reads) {
      const sizeBytes = bytesOf(result!);
      if (sizeBytes > 0) this.#recent.noteResponse(client, result!, { fetchOffset: wanted.fetchOffset, sizeBytes });
    }
  }

  /** Two consumers of a topic share a range if the cache can hold what lies between them, in all partitions. */
  #isShared(client: ClientInformation, { topicId, partition }: Address, offset: number): boolean {
    const partitions = this.context.observer.image.topicsById.get(topicId)?.partitions.length ?? 1;
    return this.#recent.of(topicId, partition)?.isShared(client, offset, this.#memory.limitBytes / partitions) === true;
  }

  #subscribe(target: Target): BrokerSubscription {
    const { nodeId, isolationLevel, rackId } = target;
    const { peers, clock, nodeId: callerNodeId } = this.context;
    const traffic = this.rackTraffic.with(nodeId).fetch;
    const subscription = new BrokerSubscription({
      subscriptionId: Math.floor(this.random() * Number.MAX_SAFE_INTEGER),
      isolationLevel,
      rackId,
      sharesReads: this.#sharesReads(target),
      callerNodeId,
      broker: () => peers.broker(nodeId),
      clock,
      memory: this.#memory,
      marks: this.#marks,
      onReceived: (sizeBytes) => void (traffic.value += sizeBytes),
    });
    this.#subscriptions.set(this.#keyOf(target), subscription);
    this.#startSweeping();
    return subscription;
  }

  #startSweeping(): void {
    this.#sweeping ??= setInterval(() => this.#sweep(), SWEEP_MS).unref();
  }

  #sweep(): void {
    this.#memory.sweep();
    if (++this.#sweeps % SWEEPS_OF_POSITIONS === 0) this.#recent.sweep();
    for (const [client, cached] of this.#consumers) {
      if (!cached.isActive || cached.terms.subscription.hasEnded) this.release(client);
      cached.isActive = cached.isWaiting;
    }
    for (const [key, subscription] of this.#subscriptions) {
      if (subscription.hasEnded) this.#subscriptions.delete(key);
      else subscription.sweep();
    }
    if (this.#subscriptions.size > 0 || !this.#recent.isEmpty) return;
    clearInterval(this.#sweeping);
    this.#sweeping = undefined;
  }
}

function limitOf(configuredBytes: number): number {
  if (configuredBytes >= 0) return configuredBytes;
  return Math.min(MEMORY_BYTES_MAX, Math.floor(processMemoryBytes() / MEMORY_PART));
}

function leaderEpochOf({ topicId, wanted }: PartitionRead, image: MetadataImage): number {
  return image.partition(topicId, wanted.partition)!.leaderEpoch;
}

function subscribeTo(subscription: BrokerSubscription, read: PartitionRead, image: MetadataImage): CachedPartition {
  const { partition, fetchOffset } = read.wanted;
  const leaderEpoch = leaderEpochOf(read, image);
  return subscription.subscribe({ topicId: read.topicId, partition, leaderEpoch, fetchOffset });
}

/**
 * Returns the rack whose subscription a consumer uses. Each rack has its own subscription, because a leader may serve a
 * partition to one rack and send another to a follower (KIP-392). Racks without nodes share one, since clients choose the
 * names.
 */
function subscribedRack({ rackId }: Consumer, image: MetadataImage): string {
  if (rackId === "") return "";
  for (const { rack } of image.brokers.values()) if (rack === rackId) return rackId;
  return rackWithoutNodes;
}

/** Whether this is a consumer's fetch that waits for records. A sampled request shows the broker's read in its trace. */
function isCacheable({ call, request, session, consumer }: Fetch): boolean {
  const { minBytes, isolationLevel } = request;
  const isKnownIsolation = isolationLevel === 0 || isolationLevel === 1;
  const isOrdinary = consumer.replicaId === -1 && isKnownIsolation && !omitsSeals(call.version, request);
  const hasPartitions = session.size > 0 && session.size <= PARTITIONS_MAX;
  return isOrdinary && call.span === undefined && call.requestedWaitMs > 0 && minBytes > 0 && hasPartitions;
}
