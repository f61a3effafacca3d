import { type NodeId, timerMs } from "@moldau/base";
import { codecs, type FollowerReport, type JoinedPartition, pushAround, type PushedPartition } from "@moldau/contracts";
import { isActive } from "@moldau/metadata";
import { StreamWindow } from "@moldau/partition";
import { CoalescedWrite, type StreamReceiver, type StreamSender } from "@moldau/rpc";
import { Semaphore } from "@moldau/timers";
import { type BrokerCore, sharesKernel } from "../../broker-core";
import { endOfEpochIn } from "../../mirroring/local-access";
import type { PushedBatch } from "./pushed-batch";
import { emptyEntry, type PushQueue, StreamedReplica } from "./streamed-replica";

/** A new high watermark is held back for one to two times this long, so that it can share a push with batches. */
const HIGH_WATERMARK_DELAY_MS = 50;
/** The shorter delay if consumers read from followers (KIP-392), where they wait for it. */
const AWAITED_HIGH_WATERMARK_DELAY_MS = 5;
/** A push of this size is sent at once, so that the follower writes it while the leader appends the next batches. */
const PUSH_BYTES = 1024 * 1024;

/**
 * The leader's end of the replication stream of one follower, on which it pushes new batches instead of waiting for fetches.
 * The follower joins each partition under a handle, and reports its progress and the bytes that it has released from the
 * flow-control window. What the partitions append in one event-loop iteration is sent as one push, or at once if the stream
 * is quiet (`CoalescedWrite`). A partition to which nothing happens causes no work.
 */
export class StreamToFollower implements StreamReceiver, PushQueue {
  readonly followerId: NodeId;
  readonly backlogReads = new Semaphore(1);
  readonly #core: BrokerCore;
  readonly #sender: StreamSender;
  readonly #window: StreamWindow;
  readonly #pushes: CoalescedWrite;
  readonly #replicas = new Map<number, StreamedReplica>();
  /** The contents of the next push. */
  #queued: StreamedReplica[] = [];
  #rejected: PushedPartition[] = [];
  #borrowed: PushedBatch[] = [];
  #delay: NodeJS.Timeout | undefined;
  #hasSentDuringDelay = false;

  constructor(
    core: BrokerCore,
    { followerId, sender, windowBytes }: { followerId: NodeId; sender: StreamSender; windowBytes: number },
  ) {
    this.#core = core;
    this.followerId = followerId;
    this.#sender = sender;
    this.#window = new StreamWindow(windowBytes);
    this.#pushes = new CoalescedWrite(core.clock, () => this.flush());
    // An empty push tells the follower that the stream is open.
    sender.send(pushAround({ partitions: [], windowBytes: 0 }, []));
  }

  onMessage(message: Uint8Array, release: () => void): void {
    let report: FollowerReport;
    try {
      report = codecs.FollowerReport.decode(message);
    } catch (error) {
      return this.#sender.close(`the follower sent a malformed message: ${String(error)}`);
    }
    release();
    this.#window.release(report.releasedBytes);
    for (const joined of report.joined) this.#join(joined, report);
    const nowMs = this.#core.clock.nowMs();
    for (const progress of report.progress) this.#replicas.get(progress.handle)?.onProgress(progress, nowMs);
  }

  onClose(): void {
    for (const replica of this.#replicas.values()) replica.end("disconnected");
    clearTimeout(this.#delay);
  }

  enqueue(replica: StreamedReplica, isUrgent: boolean): void {
    if (!replica.isQueued) this.#queued.push(replica);
    replica.isQueued = true;
    if (this.#window.unsentBytes >= PUSH_BYTES) this.flush();
    else if (isUrgent) this.#pushes.request();
    else if (!this.#pushes.isDue && this.#delay === undefined) this.#startDelay();
  }

  /** Keeps a batch's memory, which belongs to its append, valid until the next push is sent. */
  borrow(batch: PushedBatch): void {
    batch.borrow();
    this.#borrowed.push(batch);
  }

  flush(): void {
    if (this.#queued.length + this.#rejected.length === 0) return;
    const partitions = this.#rejected;
    const borrowed = this.#borrowed;
    const batches: Uint8Array[] = [];
    for (const replica of this.#queued) {
      replica.isQueued = false;
      const entry = replica.take(batches);
      if (entry.endReason !== "") this.#replicas.delete(replica.handle);
      partitions.push(entry);
    }
    this.#queued = [];
    this.#rejected = [];
    this.#borrowed = [];
    this.#hasSentDuringDelay = true;
    this.#sender.send(pushAround({ partitions, windowBytes: this.#window.send() }, batches));
    this.#core.metrics.streamPushes.value++;
    for (const batch of borrowed) batch.giveBack();
  }

  #join(joined: JoinedPartition, report: FollowerReport): void {
    const nodeEpoch = report.replicaEpoch;
    const { partitions, observer, clock } = this.#core;
    const { handle } = joined;
    if (this.#replicas.has(handle)) return this.#sender.close(`the follower used handle ${handle} twice`);
    const hosted = partitions.get(joined.topicId, joined.partition);
    if (hosted === undefined || hosted.isBusy) return this.#reject(handle);
    const node = observer.image.brokers.get(this.followerId);
    const fetch = {
      replicaId: this.followerId,
      fetchOffset: joined.logEndOffset,
      logStartOffset: joined.logStartOffset,
      nodeEpoch,
      eligible: isActive(node) && node?.epoch === nodeEpoch,
      sharesKernel: sharesKernel(this.#core, report),
    };
    const { leaderEpoch, lastFetchedEpoch } = joined;
    const epochEnd = endOfEpochIn(hosted, lastFetchedEpoch);
    const join = { fetch, leaderEpoch, lastFetchedEpoch, epochEnd };
    const stream = hosted.replica.openStream(join, this.#window, clock.nowMs());
    if (stream === undefined) return this.#reject(handle);
    const replica = new StreamedReplica(this.#core, this, { handle, hosted, stream });
    this.#replicas.set(handle, replica);
    replica.start();
  }

  /** Rejects a join without a specific error. The follower then fetches, and the fetch response has the error. */
  #reject(handle: number): void {
    this.#rejected.push(Object.assign(emptyEntry(handle, -1), { endReason: "rejected" }));
    this.#pushes.request();
  }

  /**
   * Starts the delay before a new high watermark is sent. The timer is not cancelled by a push: on a busy stream, that would
   * cost a timer for each.
   */
  #startDelay(): void {
    this.#hasSentDuringDelay = false;
    const delayMs = this.#core.readsFromClosest ? AWAITED_HIGH_WATERMARK_DELAY_MS : HIGH_WATERMARK_DELAY_MS;
    this.#delay = setTimeout(this.#onDelay, timerMs(delayMs));
  }

  readonly #onDelay = (): void => {
    this.#delay = undefined;
    if (!this.#hasSentDuringDelay) this.flush();
    else if (this.#queued.length > 0) this.#startDelay();
  };
}
