import { type Clock, type NodeId, timerMs } from "@moldau/base";
import type { MetadataImage } from "@moldau/metadata";
import type { FetchContext, WantedPartition } from "../fetch-sessions";
import { bytesOf, type Consumer, type PartitionRead, routeRead } from "../routing/read-routes";
import type { BrokerSubscription, UnconfirmedFetch } from "./broker-subscription";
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
 * partitions that its request names, and those that have changed. It is served only if the tails are newer than the request (`FetchMarks`).
 */
export class TailingConsumer implements TailReader, UnconfirmedFetch {
  /** By name: how many of a topic's partitions are fetched, and a tail that counts those fetches for the broker. */
  readonly topics = new Map<string, { partitions: number; tail: PartitionTail }>();
  /** Whether it has fetched since the last sweep. */
  isActive = true;
  readonly #positions = new Map<PartitionTail, WantedPartition>();
  /** The tails that the next response may have to mention. */
  readonly #changed = new Set<PartitionTail>();
  #session: FetchContext | undefined;
  #isClosed = false;
  /** Of the current fetch. */
  #mark = Infinity;
  #awaitsConfirmation = false;
  #hasLostTail = false;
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

  /** Whether one of its partitions has left the subscription. */
  get hasLostTail(): boolean {
    return this.#hasLostTail;
  }

  /** Takes the positions of a request. Returns false if a partition has no tail. */
  seek(session: FetchContext, mark: number): boolean {
    this.#mark = mark;
    const previous = this.#session;
    this.#session = session;
    this.isActive = true;
    const { increment } = session;
    if (
      increment !== undefined &&
      previous?.sessionId === session.sessionId &&
      previous.increment?.sessionEpoch === increment.sessionEpoch - 1
    )
      return this.#seekChanges(increment);
    return this.#seekAll(session);
  }

  #seekChanges({ forgotten, wanted }: NonNullable<FetchContext["increment"]>): boolean {
    for (const each of forgotten) if (!this.#forget(each)) return false;
    for (const each of wanted) if (!this.#want(each)) return false;
    return true;
  }

  #seekAll(session: FetchContext): boolean {
    this.#changed.clear();
    const partitions = session.partitions();
    if (!partitions.every((each) => this.#want(each)) || this.#changed.size < partitions.length) return false;
    if (this.#positions.size > partitions.length)
      for (const tail of this.#positions.keys()) if (!this.#changed.has(tail)) this.#leave(tail);
    return true;
  }

  /** Resolves when `read` has records or fails, or at the deadline. Undefined if there is nothing to wait for. */
  wait(deadlineMs: number): Promise<void> | undefined {
    if (this.#hasLostTail) return undefined;
    if (this.#hasRecords()) this.#confirm();
    else this.terms.subscription.noteWait();
    const isEarlier = deadlineMs < this.#deadlineMs;
    this.#deadlineMs = deadlineMs;
    return new Promise((resolve) => {
      this.#wake = resolve;
      if (this.#timer === undefined || isEarlier) this.#checkDeadline();
    });
  }

  /** The changed partitions. Undefined if they may be outdated, have more records than the request allows, or a tail lacks them. */
  read(maxBytes: number): PartitionRead[] | undefined {
    if (this.#isClosed || this.#hasLostTail || !this.#isConfirmed) return undefined;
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
    if (totalBytes > maxBytes) return undefined;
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
    this.#hasLostTail ||= tail.hasEnded;
    if (this.#wake === undefined) return;
    if (tail.hasEnded) return this.#endWait();
    if (!this.#hasRecordsIn(tail) || this.#awaitsConfirmation) return;
    this.terms.subscription.announcements.noteWakeUp(this.#isConfirmed);
    if (this.#isConfirmed) this.#endWait();
    else this.#confirm();
  }

  onConfirmed(): void {
    this.#awaitsConfirmation = false;
    if (this.#wake === undefined || !this.#hasRecords()) return;
    if (this.#isConfirmed) this.#endWait();
    else this.#confirm();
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

  get #isConfirmed(): boolean {
    return this.terms.subscription.confirmedMark >= this.#mark;
  }

  #confirm(): void {
    if (this.#awaitsConfirmation) return;
    this.#awaitsConfirmation = true;
    this.terms.subscription.confirm(this, this.#mark);
  }

  #hasRecords(): boolean {
    for (const tail of this.#changed) if (this.#hasRecordsIn(tail)) return true;
    return false;
  }

  /** Also if the consumer is ahead of the tail, which only the broker can explain. */
  #hasRecordsIn(tail: PartitionTail): boolean {
    return tail.endOffset !== this.#positions.get(tail)!.fetchOffset;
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
