import type { FetchContext, WantedPartition } from "../fetch-sessions";
import type { BrokerSubscription } from "./broker-subscription";
import type { PartitionName, Route } from "./cache-context";
import type { CachedPartition, PartitionReader } from "./cached-partition";

/**
 * The partitions that one connection fetches from the cache. With a fetch session, a fetch examines only those that its request names,
 * and those that have changed.
 */
export class ConsumerPositions {
  /**
   * The fetched topics, by name. The broker's metrics count fetches by topic, so all of a topic's fetches are added to one
   * of its partitions, `counting`.
   */
  readonly topics = new Map<string, { partitions: number; counting: CachedPartition }>();
  /** The partitions that the next response may have to mention, in the order in which they get its bytes. */
  readonly changed = new Set<CachedPartition>();
  readonly #positions = new Map<CachedPartition, WantedPartition>();
  #session: FetchContext | undefined;

  constructor(
    private readonly subscription: BrokerSubscription,
    private readonly route: Route,
    private readonly reader: PartitionReader,
  ) {}

  of(partition: CachedPartition): WantedPartition {
    return this.#positions.get(partition)!;
  }

  /** Takes the positions of a request. Returns false if a partition is not in the subscription. */
  seek(session: FetchContext): boolean {
    const previous = this.#session;
    this.#session = session;
    const { increment } = session;
    const followsPreviousFetch =
      increment !== undefined &&
      previous?.sessionId === session.sessionId &&
      !previous.hasEmptyAnswer &&
      previous.increment?.sessionEpoch === increment.sessionEpoch - 1;
    return followsPreviousFetch ? this.#seekChanges(increment) : this.#seekAll(session);
  }

  /** Counts a fetch of every partition, for the broker's metrics. */
  countFetch(): void {
    for (const topic of this.topics.values()) {
      // The consumer has stopped fetching that partition, which no longer reports to the broker.
      if (topic.counting.state === "ended")
        for (const [partition, { topicName }] of this.#positions) this.topics.get(topicName)!.counting = partition;
      topic.counting.served.fetches += topic.partitions;
    }
  }

  /** Leaves all partitions. Those without other consumers get no further records. */
  close(): void {
    const { subscription } = this;
    for (const partition of this.#positions.keys()) {
      this.#leave(partition);
      if (partition.readers.size === 0 && partition.state !== "ended") subscription.unfollow(partition);
    }
    subscription.flush();
  }

  #seekChanges({ forgotten, wanted }: NonNullable<FetchContext["increment"]>): boolean {
    for (const each of forgotten) if (!this.#forget(each)) return false;
    for (const each of wanted) if (!this.#want(each)) return false;
    return true;
  }

  #seekAll(session: FetchContext): boolean {
    this.changed.clear();
    const partitions = session.partitions();
    if (!partitions.every((each) => this.#want(each)) || this.changed.size < partitions.length) return false;
    if (this.#positions.size > partitions.length)
      for (const partition of this.#positions.keys()) if (!this.changed.has(partition)) this.#leave(partition);
    return true;
  }

  /**
   * Stores the position of one partition. Returns false if the cache cannot serve it: it is not subscribed in this leader
   * epoch, the consumer asks for a check of divergence, or it is routed to another broker.
   */
  #want(wanted: WantedPartition): boolean {
    const { currentLeaderEpoch, topicName } = wanted;
    const partition = this.#partitionOf(wanted);
    if (partition === undefined || wanted.lastFetchedEpoch >= 0) return false;
    const { topicId, leaderEpoch } = partition.subscribed;
    if (currentLeaderEpoch !== -1 && currentLeaderEpoch !== leaderEpoch) return false;
    if (!this.#positions.has(partition)) {
      const isCurrent = this.route.leaderEpochOf(topicId, wanted.partition) === leaderEpoch;
      if (!isCurrent || !this.route.includes(wanted, topicId)) return false;
      partition.readers.add(this.reader);
      const partitions = (this.topics.get(topicName)?.partitions ?? 0) + 1;
      this.topics.set(topicName, { partitions, counting: partition });
    }
    this.#positions.set(partition, wanted);
    this.changed.add(partition);
    return true;
  }

  #forget(forgotten: PartitionName): boolean {
    const partition = this.#partitionOf(forgotten);
    if (partition === undefined || !this.#positions.has(partition)) return false;
    this.#leave(partition);
    return true;
  }

  #partitionOf(name: PartitionName): CachedPartition | undefined {
    return this.subscription.partitionOf(this.route.topicIdOf(name), name.partition);
  }

  #leave(partition: CachedPartition): void {
    const { topicName } = this.#positions.get(partition)!;
    if (--this.topics.get(topicName)!.partitions === 0) this.topics.delete(topicName);
    this.#positions.delete(partition);
    this.changed.delete(partition);
    partition.readers.delete(this.reader);
    partition.isWanted = true;
  }
}
