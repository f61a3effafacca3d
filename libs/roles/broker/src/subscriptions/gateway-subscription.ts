import { KafkaError } from "@moldau/base";
import type {
  FollowedPartition,
  NewRecords,
  PartitionUpdate,
  SubscribeReply,
  SubscribeRequest,
} from "@moldau/contracts";
import { CALLS_MAX, UPDATE_BYTES_MAX, UPDATE_PARTITION_BYTES_MAX } from "@moldau/fetch";
import type { Effects } from "@moldau/partition";
import type { CallContext } from "@moldau/rpc";
import type { BrokerCore } from "../broker-core";
import type { HostedPartition, StreamListener } from "../partitions/hosted-partition";
import { closestReplica } from "../requests/read";

const NONE: never[] = [];
const resolved = Promise.resolve();

interface Subscribed extends StreamListener {
  readonly handle: number;
  readonly hosted: HostedPartition;
  readonly leaderEpoch: number;
  /** Earlier updates have sent or omitted all records below this offset. */
  fetchOffset: number;
  followed: Followed;
  isChanged: boolean;
}

/** The isolation levels at which the gateway's consumers wait for new records. */
type Followed = Omit<FollowedPartition, "handle">;

interface WaitingCall {
  readonly context: CallContext;
  readonly respond: (reply: SubscribeReply) => void;
}

/**
 * The partitions that one gateway caches. The gateway receives their offsets and new records without requesting each. A partition
 * leaves the subscription when anything but an append changes what a consumer would read, and the gateway then discards its batches.
 *
 * An update is read in one synchronous pass, from the caches of the logs' ends. Records that are not there are omitted, and the gateway
 * reads them itself. Records are sent only of the partitions that the gateway's consumers follow.
 *
 * Each update has all changes of all partitions up to the moment at which it is read, and the highest fetch mark that had arrived
 * by then. A fetch mark is a counter of the Fetch requests that the gateway has received. So the gateway knows for which Fetch
 * requests its copy is recent enough.
 */
export class GatewaySubscription {
  nextSequence = 0;
  readonly #core: BrokerCore;
  readonly #rackId: string;
  readonly #byHandle = new Map<number, Subscribed>();
  /** The gateway's calls that wait for an update. It keeps several open, so that an update needs no round trip. */
  readonly #calls: WaitingCall[] = [];
  #changed: Subscribed[] = [];
  #updates: PartitionUpdate[] = [];
  #fetchMark: number | undefined;
  /** `waiting`: an update is due, and the gateway's next call gets it. */
  #update: "none" | "scheduled" | "waiting" = "none";

  constructor(core: BrokerCore, { rackId }: SubscribeRequest) {
    this.#core = core;
    this.#rackId = rackId;
  }

  /** Applies the request's changes. Each call returns one update, in the order of the calls. */
  serve(request: SubscribeRequest, context: CallContext): Promise<SubscribeReply> {
    this.nextSequence++;
    if (request.fetchMark !== undefined) this.noteFetchMark(request.fetchMark);
    for (const { handle } of request.removed) this.#remove(handle);
    for (const added of request.added) this.#add(added);
    for (const followed of request.followed) this.#follow(followed);
    return new Promise((respond) => {
      this.#calls.push({ context, respond });
      // The surplus usually returns after an update, so that the replies share a message.
      this.#returnCallsAbove(2 * CALLS_MAX);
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
      fetchOffset: Math.min(fetchOffset, hosted.replica.highWatermark),
      followed: { uncommitted: false, committed: false },
      isChanged: true,
      onEffects: (effects) => this.#onEffects(subscribed, effects),
      onReplacement: () => this.#leave(handle),
      onTierChange: () => this.#noteChange(subscribed),
    };
    this.#byHandle.set(handle, subscribed);
    hosted.addStream(subscribed);
    this.#changed.push(subscribed);
    this.#sendSoon();
  }

  #follow(followed: FollowedPartition): void {
    const subscribed = this.#byHandle.get(followed.handle);
    if (subscribed === undefined) return;
    subscribed.followed = followed;
    if (!followed.committed && !followed.uncommitted) return;
    this.#noteChange(subscribed);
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
    this.#noteChange(subscribed);
    // Offsets for which no consumer waits travel with the next update.
    const { committed, uncommitted } = subscribed.followed;
    if (uncommitted || (committed && stableMoved)) this.#sendSoon();
  }

  #noteChange(subscribed: Subscribed): void {
    if (!subscribed.isChanged) this.#changed.push(subscribed);
    subscribed.isChanged = true;
  }

  /** Schedules the update for a microtask, so that the other partitions of a follower's report share it. */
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
      roomBytes -= this.#advance(subscribed, Math.min(UPDATE_PARTITION_BYTES_MAX, roomBytes), call.context);
    }
    const updates = this.#updates;
    this.#updates = [];
    this.#update = "none";
    call.respond({ updates, hasEnded: false, fetchMark: this.#fetchMark, sharesReads: true });
    this.#returnCallsAbove(CALLS_MAX);
  };

  /** These replies have no fetch mark, because changes may be waiting for the next update. */
  #returnCallsAbove(count: number): void {
    while (this.#calls.length > count) this.#calls.shift()!.respond({ updates: [], hasEnded: false });
  }

  /** Adds the partition's new records to the update, or lets it leave. Returns their size. */
  #advance(subscribed: Subscribed, maxBytes: number, context: CallContext): number {
    const { handle, hosted, followed, fetchOffset: from } = subscribed;
    const { replica, log } = hosted;
    const { highWatermark, lastStableOffset } = replica;
    const to = followed.committed ? lastStableOffset : highWatermark;
    const isFollowed = followed.committed || followed.uncommitted;
    const isReadable = this.#mayRead(subscribed);
    const read =
      isReadable && isFollowed && from < to ? log.readCached({ from, to }, maxBytes, followed.committed) : undefined;
    this.#core.metrics.partitionReads.value++;
    if (!isReadable) {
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
      isStable: followed.committed || undefined,
    };
    this.#updates.push({ handle, result });
    subscribed.fetchOffset = Math.max(from, to);
    if (read !== undefined) this.#core.responseMemory.lend(context, read.batches);
    else if (isFollowed) log.noteReaderAt(log.writtenOffset);
    return read?.batches.sizeBytes ?? 0;
  }

  /** Whether a consumer's own read would return records, and neither an error nor another replica (KIP-392). */
  #mayRead({ hosted, leaderEpoch, fetchOffset }: Subscribed): boolean {
    const { replica } = hosted;
    if (hosted.isBusy && !hosted.isMoving) return false;
    if (replica.isConfirmingHighWatermark) return false;
    if (this.#rackId === "") return replica.checkLeader(leaderEpoch) === KafkaError.NONE;
    if (replica.checkEpoch(leaderEpoch) !== KafkaError.NONE) return false;
    return !this.#core.readsFromClosest || closestReplica(this.#core, hosted, this.#rackId, fetchOffset) < 0;
  }
}
