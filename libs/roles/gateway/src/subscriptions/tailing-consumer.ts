import { type Clock, type NodeId, timerMs } from "@moldau/base";
import type { MetadataImage } from "@moldau/metadata";
import type { FetchContext, WantedPartition } from "../fetch-sessions";
import { bytesOf, type Consumer, type PartitionRead, routeRead } from "../routing/read-routes";
import type { BrokerSubscription } from "./broker-subscription";
import type { PartitionTail, TailReader } from "./partition-tail";

/** What a consumer's last read from a broker was based on. If any of it changes, the broker decides again. */
export interface TailingTerms {
  readonly subscription: BrokerSubscription;
  readonly nodeId: NodeId;
  readonly image: MetadataImage;
  readonly consumer: Consumer;
  readonly isolationLevel: number;
}

const always = (): boolean => true;

/**
 * A connection whose fetches are served from the tails of a subscription. With a fetch session, a fetch examines only the
 * partitions that its request names, and those that have changed.
 */
export class TailingConsumer implements TailReader {
  /** By name: how many of a topic's partitions are fetched, and a tail that counts those fetches for the broker. */
  readonly topics = new Map<string, { partitions: number; tail: PartitionTail }>();
  /** Whether it has fetched since the last sweep. */
  isActive = true;
  readonly #positions = new Map<PartitionTail, WantedPartition>();
  /** The tails that the next response may have to mention. */
  readonly #changed = new Set<PartitionTail>();
  #session: FetchContext | undefined;
  #isClosed = false;
  #wake: (() => void) | undefined;
  #deadlineMs = 0;
  /** It outlives a wait, because nearly all waits end early, and a timer for each would cost more than the wait. */
  #timer: NodeJS.Timeout | undefined;

  constructor(
    readonly terms: TailingTerms,
    private readonly clock: Pick<Clock, "monotonicMs">,
  ) {}

  get isWaiting(): boolean {
    return this.#wake !== undefined;
  }

  /** Takes the positions of a request. Returns false if a partition has no tail. */
  seek(session: FetchContext): boolean {
    const previous = this.#session;
    this.#session = session;
    this.isActive = true;
    const { increment } = session;
    if (
      increment !== undefined &&
      previous?.sessionId === session.sessionId &&
      previous.increment?.epoch === increment.epoch - 1
    )
      return (
        increment.forgotten.every((each) => this.#forget(each)) && increment.wanted.every((each) => this.#want(each))
      );
    this.#changed.clear();
    const partitions = session.partitions();
    if (!partitions.every((each) => this.#want(each)) || this.#changed.size < partitions.length) return false;
    if (this.#positions.size > partitions.length)
      for (const tail of this.#positions.keys()) if (!this.#changed.has(tail)) this.#leave(tail);
    return true;
  }

  /** Resolves when `read` has records or fails, or at the deadline. Undefined if there is nothing to wait for. */
  wait(deadlineMs: number): Promise<void> | undefined {
    for (const tail of this.#changed) if (this.#isReady(tail)) return undefined;
    const isEarlier = deadlineMs < this.#deadlineMs;
    this.#deadlineMs = deadlineMs;
    return new Promise((resolve) => {
      this.#wake = resolve;
      if (this.#timer === undefined || isEarlier) this.#checkDeadline();
    });
  }

  /** The changed partitions. Undefined if they have no records, or more than the request allows, or a tail lacks them. */
  read(maxBytes: number): PartitionRead[] | undefined {
    if (this.#isClosed) return undefined;
    const nowMs = this.clock.monotonicMs();
    const reads: PartitionRead[] = [];
    let totalBytes = 0;
    for (const tail of this.#changed) {
      const wanted = this.#positions.get(tail)!;
      const result = tail.read(wanted.fetchOffset, nowMs);
      if (result === undefined) return undefined;
      const sizeBytes = bytesOf(result);
      if (sizeBytes > wanted.partitionMaxBytes) return undefined;
      totalBytes += sizeBytes;
      reads.push({ wanted, topicId: result.topicId, nodeId: this.terms.nodeId, result });
    }
    if (totalBytes === 0 || totalBytes > maxBytes) return undefined;
    let i = 0;
    for (const tail of this.#changed) {
      const sizeBytes = bytesOf(reads[i++]!.result!);
      tail.served.sizeBytes += sizeBytes;
      // A consumer that does not advance gets the same records again.
      if (sizeBytes === 0) this.#changed.delete(tail);
    }
    this.#countFetch();
    return reads;
  }

  onChange(tail: PartitionTail): void {
    this.#changed.add(tail);
    if (this.#isReady(tail)) this.#endWait();
  }

  close(): void {
    this.#isClosed = true;
    for (const tail of this.#positions.keys()) this.#leave(tail);
    clearTimeout(this.#timer);
    this.#endWait();
  }

  #countFetch(): void {
    for (const topic of this.topics.values()) {
      // The consumer has stopped fetching that partition, and a tail that has ended no longer reports to the broker.
      if (topic.tail.hasEnded)
        for (const [tail, { topicName }] of this.#positions) this.topics.get(topicName)!.tail = tail;
      topic.tail.served.fetches += topic.partitions;
    }
  }

  #isReady(tail: PartitionTail): boolean {
    return tail.hasEnded || tail.endOffset !== this.#positions.get(tail)!.fetchOffset;
  }

  #want(wanted: WantedPartition): boolean {
    const { image, consumer, nodeId } = this.terms;
    const { partition, currentLeaderEpoch, topicName } = wanted;
    const tail = this.#tailOf(wanted);
    if (tail === undefined || wanted.lastFetchedEpoch >= 0) return false;
    const { topicId, leaderEpoch } = tail.subscribed;
    if (currentLeaderEpoch !== -1 && currentLeaderEpoch !== leaderEpoch) return false;
    if (!this.#positions.has(tail)) {
      const isCurrent = image.partition(topicId, partition)?.leaderEpoch === leaderEpoch;
      // A session may have resolved the topic's id before the topic was known.
      const isNamed = image.topicsById.get(topicId)?.name === topicName;
      if (!isCurrent || !isNamed || routeRead(image, wanted, consumer, always).nodeId !== nodeId) return false;
      tail.readers.add(this);
      this.topics.set(topicName, { partitions: (this.topics.get(topicName)?.partitions ?? 0) + 1, tail });
    }
    this.#positions.set(tail, wanted);
    this.#changed.add(tail);
    return true;
  }

  #forget(forgotten: Pick<WantedPartition, "topicId" | "topicName" | "partition">): boolean {
    const tail = this.#tailOf(forgotten);
    if (tail === undefined || !this.#positions.has(tail)) return false;
    this.#leave(tail);
    return true;
  }

  #tailOf({
    topicId,
    topicName,
    partition,
  }: Pick<WantedPartition, "topicId" | "topicName" | "partition">): PartitionTail | undefined {
    const { image, consumer, subscription } = this.terms;
    return subscription.tailOf(
      consumer.usesTopicIds ? topicId : (image.topicsByName.get(topicName)?.id ?? ""),
      partition,
    );
  }

  #leave(tail: PartitionTail): void {
    const { topicName } = this.#positions.get(tail)!;
    if (--this.topics.get(topicName)!.partitions === 0) this.topics.delete(topicName);
    this.#positions.delete(tail);
    this.#changed.delete(tail);
    tail.readers.delete(this);
    tail.isWanted = true;
  }

  readonly #checkDeadline = (): void => {
    clearTimeout(this.#timer);
    const leftMs = Math.ceil(this.#deadlineMs - this.clock.monotonicMs());
    this.#timer = leftMs > 0 ? setTimeout(this.#checkDeadline, timerMs(leftMs)) : undefined;
    if (leftMs <= 0) this.#endWait();
  };

  #endWait(): void {
    this.#wake?.();
    this.#wake = undefined;
  }
}
