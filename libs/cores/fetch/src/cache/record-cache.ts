import { bytesOfAll, type PartitionRead } from "../partition-read";
import type { ResponseMemory } from "../response-memory";
import { BrokerSubscription } from "./broker-subscription";
import type { CacheClient } from "./cache-client";
import type { CacheContext, CacheEffect, CacheFetch, CacheOutcome, Route } from "./cache-context";
import { CacheMemory } from "./cache-memory";
import { CachedConsumer } from "./cached-consumer";
import type { CachedPartition } from "./cached-partition";
import { FetchMarks } from "./fetch-marks";
import { PARTITIONS_MAX, SMALL_READ_BYTES, SMALL_READS } from "./limits";
import { type Address, RecentReads } from "./recent-reads";

export interface RecordCacheOptions {
  readonly limitBytes: number;
  /** The memory of all the gateway's responses, cached or not. */
  readonly responses: ResponseMemory;
  /** The wall-clock time of the process's start. */
  readonly startedAtMs: number;
  /** Random, so that the subscriptions of different gateways have different ids. */
  readonly firstSubscriptionId: number;
  /** Counts the bytes that are evicted for lack of memory. */
  readonly evicted: { value: number };
}

/** A fetch whose partitions are authorized, and have one route. */
interface Routed {
  readonly client: CacheClient;
  readonly fetch: CacheFetch;
  readonly route: Route;
  readonly reads: readonly PartitionRead[];
}

/**
 * A gateway's cache of committed batches, and the subscriptions that keep it valid. It *admits* a fetch if another consumer reads the
 * same ranges, or if the consumer keeps up with few records. Other fetches go to the broker, whose records then need no copy. Every
 * error comes from a consumer's own read at the broker.
 *
 * The driver makes every call within `step`. It offers a fetch to `proceed`, and after routing it to `admit`. If one of them takes the
 * fetch, an `end` effect follows. Otherwise the driver calls `bypass`, reads from the broker, and calls `noteReads`.
 */
export class RecordCache {
  readonly #time = { nowMs: 0 };
  readonly #context: CacheContext;
  readonly #subscriptions = new Map<string, BrokerSubscription>();
  /** Those with a consumer. */
  readonly #clients = new Set<CacheClient>();
  readonly #recent = new RecentReads(this.#time);
  #nextSubscriptionId: number;

  constructor({ limitBytes, responses, startedAtMs, firstSubscriptionId, evicted }: RecordCacheOptions) {
    const time = this.#time;
    const memory = new CacheMemory(limitBytes, time, evicted);
    this.#context = { time, effects: [], memory, responses, marks: new FetchMarks(startedAtMs) };
    this.#nextSubscriptionId = firstSubscriptionId;
  }

  get usedBytes(): number {
    return this.#context.memory.usedBytes;
  }

  /** The mark of the latest cached fetch, which an append passes to the broker; see `FetchMarks`. Undefined without subscriptions. */
  get fetchMark(): number | undefined {
    return this.#subscriptions.size === 0 ? undefined : this.#context.marks.latest;
  }

  /** Whether `sweep` is due every `SWEEP_MS`. */
  get needsSweeps(): boolean {
    return this.#subscriptions.size > 0 || !this.#recent.isEmpty;
  }

  /** Runs one event at this time (monotonic), and passes its effects to `perform`. */
  step<T>(nowMs: number, event: (cache: this) => T, perform: (effect: CacheEffect) => void): T {
    this.#time.nowMs = nowMs;
    const result = event(this);
    const { effects } = this.#context;
    if (effects.length > 0) for (const effect of effects.splice(0)) perform(effect);
    return result;
  }

  /** Takes the next fetch of a client that it serves already, if the route of the previous fetch holds for this one. */
  proceed(client: CacheClient, fetch: CacheFetch, mayRead: (topic: string) => boolean): boolean {
    const { consumer } = client;
    if (consumer === undefined || consumer.isOutdated || !consumer.route.isCurrent() || !isCacheable(fetch))
      return false;
    if (!consumer.positions.seek(fetch.session)) return false;
    for (const topic of client.topics) if (!mayRead(topic)) return false;
    consumer.begin(fetch);
    return true;
  }

  /** Takes a routed fetch, if the cache should serve it. */
  admit(routed: Routed): boolean {
    const { client, fetch, route, reads } = routed;
    if (!isCacheable(fetch)) return false;
    const previous = client.consumer;
    // Whatever has ended the partition's subscription may end the next one too.
    if (previous?.isOutdated) client.smallReads = 0;
    const known = this.#subscriptionFor(route);
    const isShared = !route.isLocal && this.#notePositions(routed, known);
    const keepsUp = client.smallReads >= SMALL_READS;
    if (!isShared && !keepsUp) return false;
    if (reads.some(({ topicId, wanted }) => known?.partitionOf(topicId, wanted.partition)?.lacksMemory)) return false;
    const subscription = known ?? this.#subscribe(route);
    for (const read of reads) {
      const partition = subscribeTo(subscription, route, read);
      if (keepsUp) subscription.follow(partition, route.isolation);
      if (isShared && this.#isShared(client, route, partition.subscribed, read.wanted.fetchOffset))
        partition.expectSharing("seen");
      else if (keepsUnshared(route)) partition.expectSharing("possible");
    }
    const consumer: CachedConsumer = new CachedConsumer(this.#context, subscription, route, {
      isShared: ({ subscribed }, offset) => this.#isShared(client, route, subscribed, offset),
      onEnd: (outcome) => this.#noteEnd(client, consumer, outcome),
    });
    const isServable = consumer.positions.seek(fetch.session);
    // The previous consumer leaves only now, so that its partitions are still followed.
    previous?.close();
    client.consumer = consumer;
    this.#clients.add(client);
    if (isServable) consumer.begin(fetch);
    else subscription.flush();
    return isServable;
  }

  /**
   * Call before a fetch goes to its broker. Another consumer may start soon, so the results are kept if that is cheap: the returned
   * event then has to run while their memory is still valid.
   */
  bypass({ client, route, reads }: Routed): (() => void) | undefined {
    this.#release(client);
    const subscription = keepsUnshared(route) ? this.#subscriptionFor(route) : undefined;
    if (subscription === undefined) return undefined;
    const kept = new Map<PartitionRead, CachedPartition>();
    for (const read of reads) {
      const partition = subscription.partitionOf(read.topicId, read.wanted.partition);
      const isCurrent = partition?.subscribed.leaderEpoch === route.leaderEpochOf(read.topicId, read.wanted.partition);
      if (isCurrent && partition.state === "known") kept.set(read, partition);
    }
    if (kept.size === 0) return undefined;
    return () => {
      for (const [{ wanted, result }, partition] of kept)
        if (result?.errorCode === 0)
          partition.keepDelivered(result, wanted.fetchOffset, route.isolation === "committed");
    };
  }

  /** Decides from the broker's results whether the next fetch can use a subscription. */
  noteReads({ client, fetch, route, reads }: Routed): void {
    if (!isCacheable(fetch)) return void (client.smallReads = 0);
    const sizeBytes = bytesOfAll(reads);
    const known = this.#subscriptionFor(route);
    // Records would expire while a fetch with a higher minimum waits.
    const isSmall =
      sizeBytes <= SMALL_READ_BYTES && fetch.minBytes === 1 && reads.every(({ result }) => result!.isAtEnd);
    // A pause does not end a subscription that records keep alive, but does not begin one either.
    if (!isSmall || (sizeBytes === 0 && known === undefined)) client.smallReads = 0;
    else if (sizeBytes > 0) client.smallReads++;
    if (sizeBytes === 0 || route.isLocal) return;
    this.#recent.noteResponse(client, reads);
    if (sizeBytes <= SMALL_READ_BYTES || !keepsUnshared(route)) return;
    const subscription = known ?? this.#subscribe(route);
    for (const read of reads)
      if (read.result!.records.length > 0) subscribeTo(subscription, route, read).expectSharing("possible");
    subscription.noteActivity();
    subscription.flush();
  }

  /** Call instead of `bypass` and `noteReads` for a fetch that has no route. */
  exclude(client: CacheClient): undefined {
    client.smallReads = 0;
    this.#release(client);
  }

  disconnected(client: CacheClient): void {
    client.hasLeft = true;
    this.#release(client);
  }

  sweep(): void {
    this.#context.memory.sweep();
    this.#recent.sweep();
    for (const client of this.#clients) {
      const consumer = client.consumer!;
      if (consumer.isActive && !consumer.subscription.hasEnded) consumer.sweep();
      else this.#release(client);
    }
    for (const [key, subscription] of this.#subscriptions) {
      if (subscription.hasEnded) this.#subscriptions.delete(key);
      else subscription.sweep();
    }
  }

  stop(): void {
    for (const client of this.#clients) this.#release(client);
    for (const subscription of this.#subscriptions.values()) subscription.end();
  }

  #release(client: CacheClient): void {
    client.consumer?.close();
    client.consumer = undefined;
    this.#clients.delete(client);
  }

  #noteEnd(client: CacheClient, consumer: CachedConsumer, outcome: CacheOutcome): void {
    if (outcome === "uncached") client.smallReads = 0;
    if (typeof outcome === "string" || outcome.sizeBytes === 0) return;
    const { subscription, route } = consumer;
    const { reads, sizeBytes, savedBytes } = outcome;
    subscription.noteActivity();
    if (!route.isLocal) this.#recent.noteResponse(client, reads);
    if (sizeBytes <= SMALL_READ_BYTES || savedBytes > 0) return;
    const isShared = ({ topicId, wanted, result }: PartitionRead) =>
      result!.records.length > 0 &&
      (subscription.partitionOf(topicId, wanted.partition)!.readers.size > 1 ||
        this.#isShared(client, route, result!, wanted.fetchOffset));
    // A consumer that reads much and alone returns to the broker.
    if (!reads.some(isShared)) consumer.retire();
  }

  /**
   * Returns whether the consumer reads a cached range, or has moved to a shared one. Otherwise it is alone or idle, or has got an error,
   * and stays with the broker.
   */
  #notePositions({ client, route, reads }: Routed, known: BrokerSubscription | undefined): boolean {
    let isShared = false;
    for (const { topicId, wanted } of reads) {
      const { partition, fetchOffset } = wanted;
      const address = { topicId, partition };
      const hasMoved = this.#recent.note(client, address, fetchOffset);
      isShared ||= known?.partitionOf(topicId, partition)?.ranges.has(fetchOffset) === true;
      isShared ||= hasMoved && this.#isShared(client, route, address, fetchOffset);
    }
    return isShared;
  }

  /** Two consumers of a topic share a range if the cache can hold what lies between them, in all partitions. */
  #isShared(client: CacheClient, route: Route, { topicId, partition }: Address, offset: number): boolean {
    const nearBytes = this.#context.memory.limitBytes / route.partitionCountOf(topicId);
    return this.#recent.of(topicId, partition)?.isShared(client, offset, nearBytes) === true;
  }

  #subscriptionFor(route: Route): BrokerSubscription | undefined {
    const subscription = this.#subscriptions.get(keyOf(route));
    return subscription?.hasEnded ? undefined : subscription;
  }

  #subscribe(route: Route): BrokerSubscription {
    const subscription = new BrokerSubscription(this.#context, this.#nextSubscriptionId++, route);
    this.#subscriptions.set(keyOf(route), subscription);
    return subscription;
  }
}

/** Both isolation levels share a subscription. */
function keyOf({ nodeId, rackId }: Route): string {
  return `${nodeId} ${rackId}`;
}

function keepsUnshared({ isEncrypted, isLocal }: Route): boolean {
  return isEncrypted && !isLocal;
}

function subscribeTo(subscription: BrokerSubscription, route: Route, read: PartitionRead): CachedPartition {
  const { topicId } = read;
  const { partition, fetchOffset } = read.wanted;
  return subscription.subscribe({
    topicId,
    partition,
    leaderEpoch: route.leaderEpochOf(topicId, partition),
    fetchOffset,
  });
}

/** Whether the fetch waits for records. One that does not would only pay for its confirmation. */
function isCacheable({ minBytes, maxWaitMs, session }: CacheFetch): boolean {
  return maxWaitMs > 0 && minBytes > 0 && session.size > 0 && session.size <= PARTITIONS_MAX;
}
