import { KafkaError } from "@moldau/base";
import type { NewRecords, PartitionUpdate, SubscribeReply, SubscribeRequest } from "@moldau/contracts";
import type { Effects } from "@moldau/partition";
import type { CallContext } from "@moldau/rpc";
import type { BrokerCore } from "../broker-core";
import type { HostedPartition, StreamListener } from "../partitions/hosted-partition";
import { closestReplica } from "../requests/read";

/** A partition with more new records leaves the subscription, because Read can send those without a copy. Unit: bytes. */
const PARTITION_BYTES_MAX = 48 * 1024;
const UPDATE_BYTES_MAX = 512 * 1024;
/** An update also returns the calls above the first number. Above the second, each further call makes the oldest return at once. */
const WAITING_CALLS = 32;
const WAITING_CALLS_MAX = 64;
const NONE: never[] = [];
const resolved = Promise.resolve();

interface Subscribed extends StreamListener {
  readonly handle: number;
  readonly hosted: HostedPartition;
  readonly leaderEpoch: number;
  /** The gateway has everything below. */
  fetchOffset: number;
  isChanged: boolean;
}

interface WaitingCall {
  readonly context: CallContext;
  readonly respond: (reply: SubscribeReply) => void;
}

/**
 * The partitions whose new records one gateway receives without requesting each. An update is read in one synchronous pass, from the
 * caches of the logs' ends. A partition for which that is not possible leaves the subscription, and each consumer's own read finds
 * out why.
 *
 * Each update has all changes of all partitions up to the moment at which it is read, and the highest fetch mark that had arrived by
 * then. So the gateway knows for which Fetch requests its copy is recent enough.
 */
export class GatewaySubscription {
  nextSequence = 0;
  readonly #core: BrokerCore;
  readonly #isCommitted: boolean;
  readonly #rackId: string;
  readonly #byHandle = new Map<number, Subscribed>();
  readonly #calls: WaitingCall[] = [];
  #changed: Subscribed[] = [];
  #updates: PartitionUpdate[] = [];
  #fetchMark: number | undefined;
  /** `waiting`: an update is due, and the gateway's next call gets it. */
  #update: "none" | "scheduled" | "waiting" = "none";

  constructor(core: BrokerCore, { isolationLevel, rackId }: SubscribeRequest) {
    this.#core = core;
    this.#isCommitted = isolationLevel === 1;
    this.#rackId = rackId;
  }

  /** Applies the request's changes. Each call returns one update, in the order of the calls. */
  serve(request: SubscribeRequest, context: CallContext): Promise<SubscribeReply> {
    this.nextSequence++;
    if (request.fetchMark !== undefined) this.noteFetchMark(request.fetchMark);
    for (const { handle } of request.removed) this.#remove(handle);
    for (const added of request.added) this.#add(added);
    return new Promise((respond) => {
      this.#calls.push({ context, respond });
      this.#returnCallsAbove(WAITING_CALLS_MAX);
      if (request.confirms === true || this.#update === "waiting") this.#sendSoon();
    });
  }

  noteFetchMark(fetchMark: number): void {
    if (this.#fetchMark === undefined || fetchMark > this.#fetchMark) this.#fetchMark = fetchMark;
  }

  end(): void {
    for (const handle of this.#byHandle.keys()) this.#remove(handle);
    for (const { respond } of this.#calls.splice(0)) respond({ updates: [], hasEnded: true });
  }

  #add({ handle, topicId, partition, leaderEpoch, fetchOffset }: SubscribeRequest["added"][number]): void {
    const hosted = this.#core.partitions.get(topicId, partition);
    if (hosted === undefined || this.#byHandle.has(handle)) return this.#leave(handle);
    const subscribed: Subscribed = {
      handle,
      hosted,
      leaderEpoch,
      fetchOffset,
      isChanged: true,
      onEffects: (effects) => this.#onEffects(subscribed, effects),
    };
    this.#byHandle.set(handle, subscribed);
    hosted.addStream(subscribed);
    this.#changed.push(subscribed);
    this.#sendSoon();
  }

  #remove(handle: number): void {
    const subscribed = this.#byHandle.get(handle);
    if (subscribed === undefined) return;
    subscribed.isChanged = false;
    subscribed.hosted.removeStream(subscribed);
    this.#byHandle.delete(handle);
  }

  #leave(handle: number): void {
    this.#remove(handle);
    this.#updates.push({ handle, result: undefined });
    this.#sendSoon();
  }

  #onEffects(subscribed: Subscribed, { wakeReaders, highWatermarkMoved, stableMoved }: Effects): void {
    if (wakeReaders) return this.#leave(subscribed.handle);
    if (!highWatermarkMoved && !stableMoved) return;
    if (!subscribed.isChanged) this.#changed.push(subscribed);
    subscribed.isChanged = true;
    // The high watermark of an open transaction travels with the next update.
    if (stableMoved || !this.#isCommitted) this.#sendSoon();
  }

  /** The other partitions of a follower's report share the update. */
  #sendSoon(): void {
    if (this.#update === "scheduled") return;
    this.#update = "scheduled";
    void resolved.then(this.#send);
  }

  readonly #send = (): void => {
    const call = this.#calls.shift();
    if (call === undefined) return void (this.#update = "waiting");
    const changed = this.#changed;
    this.#changed = [];
    let roomBytes = Math.min(UPDATE_BYTES_MAX, this.#core.responseMemory.share());
    for (const subscribed of changed) {
      if (!subscribed.isChanged) continue;
      subscribed.isChanged = false;
      roomBytes -= this.#advance(subscribed, Math.min(PARTITION_BYTES_MAX, roomBytes), call.context);
    }
    const updates = this.#updates;
    this.#updates = [];
    this.#update = "none";
    call.respond({ updates, hasEnded: false, fetchMark: this.#fetchMark });
    this.#returnCallsAbove(WAITING_CALLS);
  };

  /** These replies have no fetch mark, because changes may be waiting for the next update. */
  #returnCallsAbove(count: number): void {
    while (this.#calls.length > count) this.#calls.shift()!.respond({ updates: [], hasEnded: false });
  }

  /** Adds the partition's new records to the update, or lets it leave. Returns their size. */
  #advance(subscribed: Subscribed, maxBytes: number, context: CallContext): number {
    const { handle, hosted, fetchOffset: from } = subscribed;
    const { replica, log } = hosted;
    const { highWatermark, lastStableOffset } = replica;
    const to = this.#isCommitted ? lastStableOffset : highWatermark;
    const isReadable = from <= to && this.#mayRead(subscribed);
    const read = isReadable && from < to ? log.readCached({ from, to }, maxBytes, this.#isCommitted) : undefined;
    this.#core.metrics.partitionReads.value++;
    if (!isReadable || (from < to && read === undefined)) {
      this.#leave(handle);
      return 0;
    }
    const result: NewRecords = {
      highWatermark,
      lastStableOffset,
      logStartOffset: hosted.logStartOffset,
      aborted: read === undefined || read.aborted.length === 0 ? NONE : [...read.aborted],
      records: read?.batches.chunks ?? NONE,
      sampled: read && hosted.sampled?.between(from, to),
    };
    this.#updates.push({ handle, result });
    subscribed.fetchOffset = to;
    if (read === undefined) log.noteReaderAt(log.writtenOffset);
    else this.#core.responseMemory.lend(context, read.batches);
    return read?.batches.sizeBytes ?? 0;
  }

  /** Whether a consumer's own read would return records, and neither an error nor another replica (KIP-392). */
  #mayRead({ hosted, leaderEpoch, fetchOffset }: Subscribed): boolean {
    const { replica } = hosted;
    if ((hosted.isBusy && !hosted.isMoving) || replica.checkOffset(fetchOffset) !== KafkaError.NONE) return false;
    if (replica.isConfirmingHighWatermark) return false;
    if (this.#rackId === "") return replica.checkLeader(leaderEpoch) === KafkaError.NONE;
    if (replica.checkEpoch(leaderEpoch) !== KafkaError.NONE) return false;
    return !this.#core.readsFromClosest || closestReplica(this.#core, hosted, this.#rackId, fetchOffset) < 0;
  }
}
