import { type Clock, Lent, type NodeId } from "@moldau/base";
import type { BrokerDefinition, NewRecords, ReadResult, SubscribeReply, SubscribeRequest } from "@moldau/contracts";
import type { CallContext, ServiceFor } from "@moldau/rpc";
import { type FetchMarks, MarkAnnouncements } from "./fetch-marks";
import { PartitionTail, TAIL_AGE_MS } from "./partition-tail";

/** Each waiting call allows the broker one update. They are replaced together, so that they share a message. */
const CALLS_MAX = 32;
const CALLS_MIN = 8;
/** Each sweep adds a call, for which the broker returns the oldest. */
const DEADLINE_MS = 60_000;
/** Without records for this many sweeps, the consumers' own reads cost less. */
const IDLE_SWEEPS = 5;

export interface SubscriptionOptions {
  readonly subscriptionId: number;
  readonly isolationLevel: number;
  readonly rackId: string;
  readonly callerNodeId: NodeId;
  readonly broker: () => ServiceFor<typeof BrokerDefinition, "gateway">;
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly memory: { bytes: number };
  readonly marks: FetchMarks;
  readonly onReceived: (sizeBytes: number) => void;
}

/** A fetch whose records are in the tails, which may however be older than the request. */
export interface UnconfirmedFetch {
  /** `confirmedMark` has risen. */
  onConfirmed(): void;
}

class WaitingCall extends Lent implements CallContext {
  readonly traceparent = "";
  readonly deadlineMs = DEADLINE_MS;
  reply: SubscribeReply | undefined;

  constructor(readonly callerNodeId: NodeId) {
    super();
  }
}

/** The gateway's end of `Broker.Subscribe`. After any failure it ends with all its tails, and consumers read from the broker. */
export class BrokerSubscription {
  hasEnded = false;
  /** The broker is older than 0.6, and cannot tell how recent its updates are. */
  isUnsupported = false;
  /** The tails are recent enough for the fetches up to this mark; see `FetchMarks`. */
  confirmedMark = -1;
  readonly announcements = new MarkAnnouncements();
  #requestedMark = -1;
  #unconfirmed: UnconfirmedFetch[] = [];
  /** By topic id and partition. */
  readonly #tails = new Map<string, Map<number, PartitionTail>>();
  readonly #byHandle = new Map<number, PartitionTail>();
  readonly #calls: WaitingCall[] = [];
  #changes = noChanges();
  #sequence = 0;
  #lastHandle = 0;
  #idleSweeps = 0;

  constructor(private readonly options: SubscriptionOptions) {}

  tailOf(topicId: string, partition: number): PartitionTail | undefined {
    return this.#tails.get(topicId)?.get(partition);
  }

  /** Continues these reads, each of which has reached the end of its partition. */
  follow(reads: readonly { result: ReadResult; leaderEpoch: number }[]): void {
    for (const { result, leaderEpoch } of reads) {
      const known = this.tailOf(result.topicId, result.partition);
      if (known?.subscribed.leaderEpoch === leaderEpoch) {
        known.isWanted = true;
        known.noteOffsets(result);
      } else {
        if (known !== undefined) this.#unsubscribe(known);
        this.#subscribe(result, leaderEpoch);
      }
    }
    if (this.#changes.added.length > 0) this.#refill();
  }

  /** Requests an update for the fetch with this mark, unless one is on its way. */
  confirm(fetch: UnconfirmedFetch, mark: number): void {
    this.#unconfirmed.push(fetch);
    if (mark <= this.#requestedMark || this.hasEnded) return;
    this.#requestedMark = this.options.marks.latest;
    this.#call(true);
  }

  /** A fetch begins to wait. */
  noteWait(): void {
    if (this.announcements.takeNext() && !this.hasEnded) this.#call(undefined);
  }

  /** Call every second. Drops what is not used, and reports to the broker. */
  sweep(): void {
    this.dropOlderThan(this.options.clock.monotonicMs() - TAIL_AGE_MS);
    for (const tail of this.#byHandle.values()) {
      if (tail.isWanted || tail.readers.size > 0) this.#report(tail);
      else this.#unsubscribe(tail);
      tail.isWanted = false;
    }
    if (this.#byHandle.size === 0 || ++this.#idleSweeps > IDLE_SWEEPS) this.end();
    else this.#refill();
  }

  dropOlderThan(limitMs: number): void {
    for (const tail of this.#byHandle.values()) tail.dropOlderThan(limitMs);
  }

  end(): void {
    if (this.hasEnded) return;
    this.hasEnded = true;
    for (const tail of this.#byHandle.values()) this.#remove(tail);
    this.#unconfirmed = [];
    this.#call(undefined);
  }

  #endOf(result: NewRecords): number {
    return this.options.isolationLevel === 0 ? result.highWatermark : result.lastStableOffset;
  }

  #subscribe(result: ReadResult, leaderEpoch: number): void {
    const { topicId, partition } = result;
    const subscribed = {
      handle: ++this.#lastHandle,
      topicId,
      partition,
      leaderEpoch,
      fetchOffset: this.#endOf(result),
    };
    const tail = new PartitionTail(subscribed, result, this.options.memory);
    this.#tails.set(topicId, (this.#tails.get(topicId) ?? new Map<number, PartitionTail>()).set(partition, tail));
    this.#byHandle.set(subscribed.handle, tail);
    this.#changes.added.push(subscribed);
  }

  #unsubscribe(tail: PartitionTail): void {
    this.#changes.removed.push({ handle: tail.subscribed.handle });
    this.#remove(tail);
  }

  #remove(tail: PartitionTail): void {
    const { handle, topicId, partition } = tail.subscribed;
    const ofTopic = this.#tails.get(topicId)!;
    if (ofTopic.delete(partition) && ofTopic.size === 0) this.#tails.delete(topicId);
    this.#byHandle.delete(handle);
    this.#report(tail);
    tail.end();
  }

  #report({ subscribed: { topicId, partition }, served }: PartitionTail): void {
    if (served.fetches + served.sizeBytes === 0) return;
    this.#changes.served.push({ topicId, partition, ...served });
    served.fetches = served.sizeBytes = 0;
  }

  /** Sends the changes, and further calls until `CALLS_MAX` are waiting. */
  #refill(): void {
    do this.#call(undefined);
    while (this.#calls.length < CALLS_MAX && !this.hasEnded);
  }

  #call(confirms: true | undefined): void {
    const { subscriptionId, isolationLevel, rackId, callerNodeId, marks } = this.options;
    const { added, removed, served } = this.#changes;
    const call = new WaitingCall(callerNodeId);
    const request: SubscribeRequest = {
      subscriptionId,
      sequence: this.#sequence++,
      isolationLevel,
      rackId,
      added,
      removed,
      served,
      ends: this.hasEnded,
      fetchMark: marks.latest,
      confirms,
    };
    this.#changes = noChanges();
    this.#calls.push(call);
    this.options
      .broker()
      .subscribe(request, call)
      .then(
        (reply) => this.#onReply(call, reply),
        () => this.#onReply(call, { updates: [], hasEnded: true }),
      );
  }

  /** Replies may overtake each other, and are applied in the order of the calls. */
  #onReply(call: WaitingCall, reply: SubscribeReply): void {
    call.reply = reply;
    if (reply.hasEnded) this.end();
    while (this.#calls[0]?.reply !== undefined) {
      const first = this.#calls.shift()!;
      this.#apply(first.reply!);
      first.giveBack();
    }
    if (this.#calls.length <= CALLS_MIN && !this.hasEnded) this.#refill();
  }

  #apply({ updates, fetchMark }: SubscribeReply): void {
    if (fetchMark === undefined) {
      this.isUnsupported ||= updates.length > 0;
      if (this.isUnsupported) this.end();
      return;
    }
    // Readers continue only after this call, when all tails have the update. A higher mark is from an earlier process of this node.
    if (fetchMark <= this.options.marks.latest) this.confirmedMark = fetchMark;
    else return this.end();
    const nowMs = this.options.clock.monotonicMs();
    let sizeBytes = 0;
    for (const { handle, result } of updates) {
      const tail = this.#byHandle.get(handle);
      if (result !== undefined) {
        for (const { length } of result.records) sizeBytes += length;
        tail?.append(result, this.#endOf(result), nowMs);
      } else if (tail !== undefined) this.#remove(tail);
    }
    if (this.#unconfirmed.length > 0) for (const fetch of this.#unconfirmed.splice(0)) fetch.onConfirmed();
    if (sizeBytes === 0) return;
    this.#idleSweeps = 0;
    this.options.onReceived(sizeBytes);
  }
}

function noChanges(): Pick<SubscribeRequest, "added" | "removed" | "served"> {
  return { added: [], removed: [], served: [] };
}
