import { Lent } from "@moldau/base";
import type { FollowedPartition, SubscribedPartition, SubscribeReply, SubscribeRequest } from "@moldau/contracts";
import type { CacheContext, Isolation, Route, Timed } from "./cache-context";
import { CachedPartition, type PartitionReader } from "./cached-partition";
import { MarkAnnouncements } from "./fetch-marks";
import { CALLS_MAX, IDLE_MS } from "./limits";

/** The consumers of one update return at about the same time, and share the calls that announce their fetches. */
const ANNOUNCEMENT_PAUSE_MS = 1;

interface WaitingCall {
  readonly lent: Lent;
  reply: SubscribeReply | undefined;
}

/**
 * The gateway's end of `Broker.Subscribe`, which keeps the gateway's cache of a broker's partitions valid. The gateway keeps
 * several calls waiting, and the broker returns one of them for each *update*: new offsets, and the new records of the
 * partitions that the gateway *follows*. Each fetch gets a *mark*, an increasing number. The broker returns the latest mark
 * that it has seen with each update, which *confirms* that the update is newer than the fetches up to that mark. A fetch is
 * served from the cache only then, so it never sees older data than a read at the broker would. After any failure the
 * subscription ends with all its partitions, and consumers read from the broker.
 */
export class BrokerSubscription implements Timed {
  hasEnded = false;
  /** The known partitions are recent enough for the fetches up to this mark; see `FetchMarks`. */
  confirmedMark = -1;
  readonly announcements = new MarkAnnouncements();
  #requestedMark = -1;
  /** The mark of the latest call. */
  #sentMark = -1;
  #announcedMs = -Infinity;
  #isAnnouncing = false;
  /** The readers that wait for a higher `confirmedMark`, and the highest of their marks. */
  #unconfirmed = new Set<PartitionReader>();
  #awaitedMark = -1;
  /** The partitions, by topic id and partition. */
  readonly #partitions = new Map<string, Map<number, CachedPartition>>();
  readonly #byHandle = new Map<number, CachedPartition>();
  readonly #calls: WaitingCall[] = [];
  #changes = noChanges();
  /** The partitions whose `followed` state the next call reports. */
  readonly #refollowed = new Set<CachedPartition>();
  #sequence = 0;
  #lastHandle = 0;
  /** When records last arrived or were served. */
  #activeMs: number;
  readonly #broker: Pick<Route, "nodeId" | "rackId" | "isLocal">;

  constructor(
    private readonly context: CacheContext,
    private readonly subscriptionId: number,
    { nodeId, rackId, isLocal }: Route,
  ) {
    this.#broker = { nodeId, rackId, isLocal };
    this.#activeMs = context.time.nowMs;
  }

  partitionOf(topicId: string, partition: number): CachedPartition | undefined {
    return this.#partitions.get(topicId)?.get(partition);
  }

  /** The partition in this leader epoch, which is added if necessary. Call `flush` afterwards. */
  subscribe(wanted: Omit<SubscribedPartition, "handle">): CachedPartition {
    const { topicId, partition } = wanted;
    const known = this.partitionOf(topicId, partition);
    if (known?.subscribed.leaderEpoch === wanted.leaderEpoch) {
      known.isWanted = true;
      return known;
    }
    if (known !== undefined) {
      this.#unsubscribe(known);
      for (const reader of known.readers) reader.resume();
    }
    const subscribed = { handle: ++this.#lastHandle, ...wanted };
    const added = new CachedPartition(subscribed, this.context);
    const ofTopic = this.#partitions.get(topicId) ?? new Map<number, CachedPartition>();
    this.#partitions.set(topicId, ofTopic.set(partition, added));
    this.#byHandle.set(subscribed.handle, added);
    this.#changes.added.push(subscribed);
    return added;
  }

  /** Follows a partition for a consumer that has reached its end. Call `flush` afterwards. */
  follow(partition: CachedPartition, isolation: Isolation): void {
    if (partition.follow(isolation)) this.#refollowed.add(partition);
  }

  /** Stops the new records that no consumer waits for. Call `flush` afterwards. */
  unfollow(partition: CachedPartition): void {
    if (partition.unfollow()) this.#refollowed.add(partition);
  }

  /** Tells the broker which partitions have been added, or are followed differently. */
  flush(): void {
    if (this.#changes.added.length + this.#refollowed.size > 0 && !this.hasEnded) this.#refill();
  }

  /** Resumes the reader when `confirmedMark` has risen. All fetches that arrive during one request for an update share the next. */
  confirm(reader: PartitionReader, mark: number): void {
    this.#unconfirmed.add(reader);
    this.#awaitedMark = Math.max(this.#awaitedMark, mark);
    this.#requestUpdate();
  }

  /** Call this when a fetch begins to wait. It may announce the fetch's mark to the broker; see `MarkAnnouncements`. */
  noteWait(): void {
    if (!this.announcements.takeNext() || this.#isAnnouncing) return;
    const atMs = this.#announcedMs + ANNOUNCEMENT_PAUSE_MS;
    this.#isAnnouncing = this.context.time.nowMs < atMs;
    if (this.#isAnnouncing) this.context.effects.push({ kind: "timer", owner: this, atMs });
    else this.#announce();
  }

  onTimer(): void {
    this.#announce();
  }

  /** Call every second. Drops what is not used, and reports to the broker. */
  sweep(): void {
    let hasBatches = false;
    for (const partition of this.#byHandle.values()) {
      const isKept = !this.#broker.isLocal && !partition.ranges.isEmpty;
      hasBatches ||= isKept;
      if (partition.isWanted || partition.readers.size > 0 || isKept) {
        this.#report(partition);
        this.unfollow(partition);
      } else this.#unsubscribe(partition);
      partition.isWanted = partition.lacksMemory = false;
    }
    const isIdle = this.context.time.nowMs - this.#activeMs > IDLE_MS && !hasBatches;
    if (this.#byHandle.size === 0 || isIdle) this.end();
    else this.#refill();
  }

  /** Consumers have received records of its partitions. */
  noteActivity(): void {
    this.#activeMs = this.context.time.nowMs;
  }

  end(): void {
    if (this.hasEnded) return;
    this.hasEnded = true;
    const readers = new Set<PartitionReader>();
    for (const partition of this.#byHandle.values()) {
      this.#remove(partition);
      for (const reader of partition.readers) readers.add(reader);
    }
    this.#unconfirmed.clear();
    this.#call(undefined);
    for (const reader of readers) reader.resume();
  }

  #unsubscribe(partition: CachedPartition): void {
    this.#changes.removed.push({ handle: partition.subscribed.handle });
    this.#remove(partition);
  }

  #remove(cached: CachedPartition): void {
    const { handle, topicId, partition } = cached.subscribed;
    const ofTopic = this.#partitions.get(topicId)!;
    if (ofTopic.delete(partition) && ofTopic.size === 0) this.#partitions.delete(topicId);
    this.#byHandle.delete(handle);
    this.#report(cached);
    cached.end();
  }

  #report({ subscribed: { topicId, partition }, served }: CachedPartition): void {
    if (served.fetches + served.sizeBytes === 0) return;
    this.#changes.served.push({ topicId, partition, ...served });
    served.fetches = served.sizeBytes = 0;
  }

  #announce(): void {
    this.#isAnnouncing = false;
    if (this.hasEnded || this.#sentMark === this.context.marks.latest) return;
    this.#announcedMs = this.context.time.nowMs;
    this.#call(undefined);
  }

  #requestUpdate(): void {
    const isInFlight = this.#requestedMark > this.confirmedMark;
    if (isInFlight || this.#awaitedMark <= this.confirmedMark || this.hasEnded) return;
    this.#call(true);
  }

  /** Sends the changes, and further calls until `CALLS_MAX` are waiting. */
  #refill(): void {
    do this.#call(undefined);
    while (this.#calls.length < CALLS_MAX && !this.hasEnded);
  }

  /** Sends one call with the pending changes. With `confirms`, the broker responds with an update at once. */
  #call(confirms: true | undefined): void {
    const { marks, effects } = this.context;
    const { nodeId, rackId } = this.#broker;
    const { added, removed, served } = this.#changes;
    const followed: FollowedPartition[] = [];
    for (const partition of this.#refollowed) followed.push({ ...partition.followed });
    // An added partition gets an update at once.
    if (confirms || added.length > 0) this.#requestedMark = marks.latest;
    this.#sentMark = marks.latest;
    const call: WaitingCall = { lent: new Lent(), reply: undefined };
    const request: SubscribeRequest = {
      subscriptionId: this.subscriptionId,
      sequence: this.#sequence++,
      rackId,
      added,
      removed,
      served,
      followed,
      ends: this.hasEnded,
      fetchMark: marks.latest,
      confirms,
      sharesReads: this.#sequence === 1 || undefined,
    };
    this.#changes = noChanges();
    this.#refollowed.clear();
    this.#calls.push(call);
    const onReply = (reply: SubscribeReply = { updates: [], hasEnded: true }) => this.#onReply(call, reply);
    effects.push({ kind: "subscribe", nodeId, request, lent: call.lent, onReply });
  }

  /** Replies may overtake each other, and are applied in the order of the calls. */
  #onReply(call: WaitingCall, reply: SubscribeReply): void {
    call.reply = reply;
    if (reply.hasEnded) this.end();
    while (this.#calls[0]?.reply !== undefined) {
      const first = this.#calls.shift()!;
      this.#apply(first.reply!);
      first.lent.giveBack();
    }
    // Calls are refilled together, so that they share a message.
    if (this.#calls.length <= CALLS_MAX / 4 && !this.hasEnded) this.#refill();
  }

  #apply({ updates, fetchMark }: SubscribeReply): void {
    // The broker has returned a surplus call, or the subscription has ended.
    if (fetchMark === undefined) return;
    // A higher mark is from an earlier process of this node.
    if (fetchMark > this.context.marks.latest) return this.end();
    this.confirmedMark = fetchMark;
    const readers = this.#unconfirmed;
    this.#unconfirmed = new Set();
    for (const { handle, result } of updates) {
      if (result !== undefined && result.records.length > 0) this.noteActivity();
      const partition = this.#byHandle.get(handle);
      if (partition === undefined) continue;
      if (result === undefined) this.#remove(partition);
      else partition.update(result, this.#broker.isLocal);
      for (const reader of partition.readers) readers.add(reader);
    }
    // Readers continue only now, when all partitions have the update.
    for (const reader of readers) reader.resume();
  }
}

function noChanges(): Pick<SubscribeRequest, "added" | "removed" | "served"> {
  return { added: [], removed: [], served: [] };
}
