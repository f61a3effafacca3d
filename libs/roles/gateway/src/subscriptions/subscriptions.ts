import type { NodeId } from "@moldau/base";
import type { RoleContext } from "@moldau/host";
import type { MetadataImage } from "@moldau/metadata";
import type { FetchRequest } from "@moldau/protocol";
import type { Cell } from "@moldau/telemetry";
import type { FetchContext } from "../fetch-sessions";
import { omitsSeals } from "../mirrors/omits-seals";
import type { Call, ClientInformation } from "../requests/call";
import { bytesOf, type Consumer, type PartitionRead, rackWithoutNodes } from "../routing/read-routes";
import type { RackTraffic } from "../routing/rack-traffic";
import { BrokerSubscription } from "./broker-subscription";
import { FetchMarks } from "./fetch-marks";
import { TAIL_AGE_MS } from "./partition-tail";
import { TailingConsumer } from "./tailing-consumer";

/** A consumer is subscribed after this many responses in a row that had few records, and reached the ends of their partitions. */
const SMALL_READS = 4;
const SMALL_READ_BYTES = 48 * 1024;
/** A fetch with more partitions has to yield to other requests. */
const PARTITIONS_MAX = 5_000;
const MEMORY_BYTES_MAX = 16 * 1024 * 1024;
const SWEEP_MS = 1_000;

/** A decoded Fetch request. */
export interface Fetch {
  readonly call: Call;
  readonly request: FetchRequest;
  readonly session: FetchContext;
  readonly consumer: Consumer;
}

/**
 * Serves consumers that keep up with their partitions from one copy of the new records, which brokers send unrequested.
 * Every error comes from a read at the broker, and so does a response for which the copy is not known to be recent enough.
 */
export class Subscriptions {
  readonly #subscriptions = new Map<string, BrokerSubscription>();
  readonly #consumers = new Map<ClientInformation, TailingConsumer>();
  readonly #memory = { bytes: 0 };
  readonly #served: Cell;
  readonly #marks: FetchMarks;
  #isEnabled: boolean;
  #sweeping: NodeJS.Timeout | undefined;

  constructor(
    private readonly context: RoleContext<"gateway">,
    private readonly rackTraffic: RackTraffic,
    private readonly random: () => number,
  ) {
    this.#isEnabled = context.config.boolean("moldau.gateway.subscriptions.enable");
    this.#marks = new FetchMarks(context.clock.nowMs());
    this.#served = context.telemetry.metrics
      .counter(
        "moldau_gateway_subscribed_fetches_total",
        "Fetch requests served from a subscription, without a call to a broker",
      )
      .cell();
  }

  /** The fetch mark for an append; undefined if no subscription needs one. */
  get fetchMark(): number | undefined {
    return this.#subscriptions.size === 0 ? undefined : this.#marks.latest;
  }

  /** The consumer that can serve a fetch, at its new positions. Undefined if the broker has to. */
  seek(fetch: Fetch, mayRead: (topic: string) => boolean): TailingConsumer | undefined {
    const { call, request, session, consumer } = fetch;
    const tailing = this.#consumers.get(call.client);
    // A sampled request shows the broker's read in its trace.
    if (tailing === undefined || call.span !== undefined || !waitsForAnyRecord(fetch)) return undefined;
    const { terms } = tailing;
    const isSame =
      terms.image === this.context.observer.image &&
      terms.isolationLevel === request.isolationLevel &&
      terms.consumer.rackId === consumer.rackId &&
      terms.consumer.usesTopicIds === consumer.usesTopicIds;
    if (!isSame || session.size === 0 || !tailing.seek(session, this.#marks.next())) return undefined;
    for (const topic of tailing.topics.keys()) if (!mayRead(topic)) return undefined;
    return tailing;
  }

  /** Call after `tailing.wait`. Leaders and ACLs may have changed during the wait. */
  read(tailing: TailingConsumer, maxBytes: number): PartitionRead[] | undefined {
    const reads = tailing.terms.image === this.context.observer.image ? tailing.read(maxBytes) : undefined;
    if (reads !== undefined) this.#served.value++;
    return reads;
  }

  /** Decides from the results of brokers, which were chosen by `image`, whether the next fetch can use a subscription. */
  noteReads(fetch: Fetch, reads: readonly PartitionRead[], image: MetadataImage): void {
    const { client, signal } = fetch.call;
    const nodeId = reads[0]?.nodeId ?? -1;
    const isAtEnd =
      this.#isEnabled &&
      waitsForAnyRecord(fetch) &&
      reads.every((read) => read.result!.isAtEnd && read.nodeId === nodeId);
    const sizeBytes = isAtEnd ? reads.reduce((sum, { result }) => sum + bytesOf(result!), 0) : 0;
    const { consumer } = fetch;
    const { isolationLevel } = fetch.request;
    const rackId = subscribedRack(consumer, image);
    const key = `${nodeId} ${isolationLevel} ${rackId}`;
    const known = this.#subscriptions.get(key);
    // A pause does not end a subscription that records keep alive, but does not begin one either.
    if (!isAtEnd || sizeBytes > SMALL_READ_BYTES || (sizeBytes === 0 && known?.hasEnded !== false))
      client.smallReads = 0;
    else client.smallReads = (client.smallReads ?? 0) + (sizeBytes > 0 ? 1 : 0);
    if (client.smallReads < SMALL_READS || signal.aborted || known?.isUnsupported) return;
    const subscription = known?.hasEnded === false ? known : this.#subscribe(key, { nodeId, isolationLevel, rackId });
    subscription.follow(
      reads.map(({ topicId, wanted, result }) => ({
        result: result!,
        leaderEpoch: image.partition(topicId, wanted.partition)!.leaderEpoch,
      })),
    );
    this.release(client);
    this.#consumers.set(
      client,
      new TailingConsumer({ subscription, nodeId, image, consumer, isolationLevel }, this.context.clock),
    );
  }

  /** The connection has closed, or its next fetch has to go to the broker. */
  release(client: ClientInformation): void {
    const tailing = this.#consumers.get(client);
    if (tailing === undefined) return;
    // Whatever has ended the tail may end the next one too.
    if (tailing.hasLostTail) client.smallReads = 0;
    tailing.close();
    this.#consumers.delete(client);
  }

  stop(): void {
    this.#isEnabled = false;
    clearInterval(this.#sweeping);
    for (const client of this.#consumers.keys()) this.release(client);
    for (const subscription of this.#subscriptions.values()) subscription.end();
  }

  #subscribe(key: string, terms: { nodeId: NodeId; isolationLevel: number; rackId: string }): BrokerSubscription {
    const { nodeId, isolationLevel, rackId } = terms;
    const { peers, clock, nodeId: callerNodeId } = this.context;
    const traffic = this.rackTraffic.with(nodeId).fetch;
    const subscription = new BrokerSubscription({
      subscriptionId: Math.floor(this.random() * Number.MAX_SAFE_INTEGER),
      isolationLevel,
      rackId,
      callerNodeId,
      broker: () => peers.broker(nodeId),
      clock,
      memory: this.#memory,
      marks: this.#marks,
      onReceived: (sizeBytes) => {
        traffic.value += sizeBytes;
        if (this.#memory.bytes > MEMORY_BYTES_MAX) this.#freeMemory();
      },
    });
    this.#subscriptions.set(key, subscription);
    this.#sweeping ??= setInterval(() => this.#sweep(), SWEEP_MS).unref();
    return subscription;
  }

  /** Drops the oldest records until half of the memory is free. */
  #freeMemory(): void {
    const nowMs = this.context.clock.monotonicMs();
    for (let ageMs = TAIL_AGE_MS / 2; this.#memory.bytes > MEMORY_BYTES_MAX / 2; ageMs = ageMs / 2 - 1)
      for (const subscription of this.#subscriptions.values()) subscription.dropOlderThan(nowMs - ageMs);
  }

  #sweep(): void {
    for (const [client, tailing] of this.#consumers) {
      if (!tailing.isActive || tailing.terms.subscription.hasEnded) this.release(client);
      tailing.isActive = tailing.isWaiting;
    }
    for (const [key, subscription] of this.#subscriptions) {
      if (subscription.hasEnded) this.#subscriptions.delete(key);
      else subscription.sweep();
    }
    if (this.#subscriptions.size > 0) return;
    clearInterval(this.#sweeping);
    this.#sweeping = undefined;
  }
}

/**
 * Each rack has its own subscription, because a leader may serve a partition to one rack and send another to a follower
 * (KIP-392). Racks without nodes share one, since clients choose the names.
 */
function subscribedRack({ rackId }: Consumer, image: MetadataImage): string {
  if (rackId === "") return "";
  for (const { rack } of image.brokers.values()) if (rack === rackId) return rackId;
  return rackWithoutNodes;
}

/** Whether this is a consumer's fetch that ends with the first new record, as with the default settings of all clients. */
function waitsForAnyRecord({ call, request, session, consumer }: Fetch): boolean {
  const { maxWaitMs, minBytes, isolationLevel } = request;
  const isOrdinary =
    consumer.replicaId === -1 && (isolationLevel === 0 || isolationLevel === 1) && !omitsSeals(call.version, request);
  return isOrdinary && maxWaitMs > 0 && minBytes === 1 && session.size <= PARTITIONS_MAX;
}
