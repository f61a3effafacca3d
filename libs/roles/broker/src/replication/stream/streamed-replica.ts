import type { NodeId } from "@moldau/base";
import type { PartitionProgress, PushedPartition } from "@moldau/contracts";
import type { BatchRange, Effects, FollowerStream, StreamEndReason } from "@moldau/partition";
import { StorageError } from "@moldau/segment-store";
import type { Semaphore } from "@moldau/timers";
import type { BrokerCore } from "../../broker-core";
import type { HostedPartition, StreamListener } from "../../partitions/hosted-partition";
import type { PushedBatch } from "./pushed-batch";

/** The most that is read from the log at a time for a follower that has just joined. Unit: bytes. */
const READ_BYTES_MAX = 1024 * 1024;

/** What a streamed replica needs of its stream. */
export interface PushQueue {
  readonly followerId: NodeId;
  /** The window does not count a read in progress, so joining partitions read one at a time. */
  readonly backlogReads: Semaphore;
  /** The replica has something for the next push. A high watermark alone is not `isUrgent`. */
  enqueue(replica: StreamedReplica, isUrgent: boolean): void;
  /** Keeps the batch until the next push is sent. */
  borrow(batch: PushedBatch): void;
  /** Sends the next push at once. */
  flush(): void;
}

/**
 * The leader's side of one partition on a replication stream, the connection on which it pushes batches to a follower. It
 * collects the batches and offsets for the next push in `#next`. The partition's state machine (`FollowerStream`) decides
 * whether a batch may be pushed, and ends the stream otherwise, after which the follower fetches again.
 */
export class StreamedReplica implements StreamListener {
  readonly handle: number;
  /** Whether the partition is queued for the next push. */
  isQueued = false;
  readonly #core: BrokerCore;
  readonly #queue: PushQueue;
  readonly #hosted: HostedPartition;
  readonly #stream: FollowerStream;
  readonly #next: PushedPartition;
  #batches: Uint8Array[] = [];

  constructor(
    core: BrokerCore,
    queue: PushQueue,
    joined: { handle: number; hosted: HostedPartition; stream: FollowerStream },
  ) {
    this.#core = core;
    this.#queue = queue;
    this.handle = joined.handle;
    this.#hosted = joined.hosted;
    this.#stream = joined.stream;
    this.#next = emptyEntry(joined.handle, joined.stream.pushedEnd);
  }

  /** Sends the current offsets, and the batches that were appended since the follower's last fetch. */
  start(): void {
    const hosted = this.#hosted;
    hosted.addStream(this);
    hosted.traced?.onFollowerFetch(this.#queue.followerId, this.#stream.pushedEnd);
    this.#noteFacts();
    this.#queue.enqueue(this, true);
    hosted.settle(this.#queue.followerId);
    hosted.noteLogStarts();
    if (this.#stream.state.at === "joining") void this.#pushBacklog();
  }

  onWritten(batch: PushedBatch, nowMs: number): void {
    if (!this.#offer(batch, nowMs)) return;
    this.#batches.push(batch.bytes);
    this.#queue.borrow(batch);
    this.#queue.enqueue(this, true);
  }

  onEffects(effects: Effects): void {
    const { state } = this.#stream;
    if (state.at === "ended") {
      this.#hosted.removeStream(this);
      this.#next.endReason = state.reason;
      this.#queue.enqueue(this, true);
    } else if (effects.wakeReaders || effects.highWatermarkMoved) {
      this.#noteFacts();
      this.#queue.enqueue(this, effects.wakeReaders);
    }
  }

  onProgress(progress: PartitionProgress, nowMs: number): void {
    if (progress.hasLeft) return this.end("follower-left");
    const hosted = this.#hosted;
    if (hosted.replica.onStreamProgress(this.#stream, progress, nowMs)) {
      hosted.traced?.onFollowerFetch(this.#queue.followerId, progress.logEndOffset);
    }
    hosted.settle(this.#queue.followerId);
    hosted.noteLogStarts();
  }

  end(reason: StreamEndReason): void {
    this.#hosted.replica.endStream(this.#stream, reason, this.#core.clock.nowMs());
    this.#hosted.settle();
  }

  /** Returns this partition's entry of the push, and adds its batches to `batches`. */
  take(batches: Uint8Array[]): PushedPartition {
    const next = this.#next;
    const entry = emptyEntry(this.handle, next.fromOffset);
    entry.endOffset = next.endOffset;
    entry.sizeBytes = next.sizeBytes;
    entry.highWatermark = next.highWatermark;
    entry.logStartOffset = next.logStartOffset;
    entry.endReason = next.endReason;
    if (next.sizeBytes === 0) return entry;
    for (const batch of this.#batches) batches.push(batch);
    this.#batches = [];
    const hosted = this.#hosted;
    hosted.cells.replicationBytesOut.value += next.sizeBytes;
    this.#core.throttles.noteSent(hosted, next.sizeBytes);
    entry.traceparent = hosted.traced?.contextFor(this.#queue.followerId, next.fromOffset, next.endOffset) ?? "";
    if (hosted.sampled) entry.sampled = hosted.sampled.between(next.fromOffset, next.endOffset);
    next.fromOffset = next.endOffset;
    next.sizeBytes = 0;
    return entry;
  }

  /** Copies the leader's offsets when they change, and not when the push is sent: by then this replica may follow another leader. */
  #noteFacts(): void {
    const { replica } = this.#hosted;
    this.#next.highWatermark = replica.highWatermark;
    this.#next.logStartOffset = replica.logStartOffset;
  }

  #offer(range: BatchRange, nowMs: number): boolean {
    if (!this.#hosted.replica.offerToStream(this.#stream, range, nowMs)) return false;
    this.#next.endOffset = range.endOffset;
    this.#next.sizeBytes += range.sizeBytes;
    return true;
  }

  /**
   * Pushes the batches that the follower lacks from the log. On a busy partition, a follower is never exactly at the end of the
   * log when its join arrives.
   */
  async #pushBacklog(): Promise<void> {
    try {
      while (this.#stream.state.at === "joining") await this.#queue.backlogReads.run(() => this.#pushFromLog());
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
      // The follower's next fetch gets the error, and takes the replica offline if the disk has failed.
      this.end("read-failed");
    }
  }

  async #pushFromLog(): Promise<void> {
    const hosted = this.#hosted;
    const { state, pushedEnd: fromOffset, roomBytes } = this.#stream;
    if (state.at !== "joining") return;
    const upToOffset = hosted.replica.readable("log-end");
    const maxBytes = Math.min(READ_BYTES_MAX, roomBytes);
    const read = await hosted.log.read({ fetchOffset: fromOffset, upToOffset, maxBytes, atLeastOne: true });
    if (read.sizeBytes === 0) this.end("gap");
    else if (
      this.#offer({ fromOffset, endOffset: read.nextOffset, sizeBytes: read.sizeBytes }, this.#core.clock.nowMs())
    ) {
      for (const chunk of read.chunks) this.#batches.push(chunk);
      this.#queue.enqueue(this, true);
      this.#queue.flush();
    }
    read.release();
    hosted.settle();
  }
}

/** An entry without batches, and without offsets that a follower would apply. */
export function emptyEntry(handle: number, offset: number): PushedPartition {
  return {
    handle,
    fromOffset: offset,
    endOffset: offset,
    sizeBytes: 0,
    highWatermark: 0,
    logStartOffset: 0,
    traceparent: "",
    endReason: "",
    sampled: undefined,
  };
}
