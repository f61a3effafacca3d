import { backoffMs, type NodeId } from "@moldau/base";
import {
  codecs,
  type JoinedPartition,
  type LeaderPush,
  type PartitionProgress,
  type PushedPartition,
} from "@moldau/contracts";
import { CoalescedWrite, type StreamSender } from "@moldau/rpc";
import { hasSpaceFor } from "../../directories/disk-space";
import type { HostedPartition } from "../../partitions/hosted-partition";
import { appendReplicated } from "../append-replicated";
import { type FetchOptions, type Following, RETRY_MS } from "../following";
import { JoinedReplica } from "./joined-replica";

/** The delay before a stream is opened again doubles with each failure, up to this value. */
const REOPEN_DELAY_MAX_MS = 60_000;
const NO_RECORDS: readonly Uint8Array[] = [];

/**
 * Transitions:
 * - closed -> opening: a partition has caught up, and the delay after the last failure has passed.
 * - opening -> open: the leader's first push. Partitions are fetched until then, so an unreachable port delays nothing.
 * - opening | open -> closed: the connection has failed. All partitions are fetched again.
 */
type Connection = { at: "closed"; notBeforeMs: number } | { at: "opening" | "open"; sender: StreamSender };

/**
 * The follower's end of the replication stream from one leader. On a stream, the leader pushes new batches instead of
 * waiting for fetches. A partition joins it when it has caught up, gets a handle by which both ends name it, and falls back
 * to fetching after any irregularity. The follower appends what is pushed, and reports its new offsets: after the push if
 * the stream is quiet, and otherwise once in each event-loop iteration.
 */
export class StreamFromLeader {
  readonly #options: FetchOptions;
  readonly #leaderId: NodeId;
  readonly #resumeFetching: (followings: readonly Following[]) => void;
  readonly #byHandle = new Map<number, JoinedReplica>();
  readonly #byPartition = new Map<HostedPartition, JoinedReplica>();
  #connection: Connection = { at: "closed", notBeforeMs: 0 };
  #failures = 0;
  #isStopped = false;
  #lastHandle = 0;
  /** The bytes of the flow-control window that this follower has released on the current connection. */
  #released = { bytes: 0 };
  /** The contents of the next report. */
  #joined: JoinedPartition[] = [];
  #queued: JoinedReplica[] = [];
  readonly #reports: CoalescedWrite;
  /** Whether the push that is being applied has caused something to report; "none" between pushes. */
  #push: "none" | "unchanged" | "changed" = "none";
  /** Partitions that are about to be fetched again. */
  #returning: JoinedReplica[] = [];

  constructor(options: FetchOptions, leaderId: NodeId, resumeFetching: (followings: readonly Following[]) => void) {
    this.#options = options;
    this.#leaderId = leaderId;
    this.#resumeFetching = resumeFetching;
    this.#reports = new CoalescedWrite(options.context.clock, () => this.#report());
  }

  /** The partitions on the stream. */
  get streamedCount(): number {
    return this.#byHandle.size;
  }

  /** Includes the partitions that have left the stream, and are fetched when their last batches are written. */
  get size(): number {
    return this.#byPartition.size;
  }

  /** Whether a partition that has caught up can join now. Opens the stream for a later call if necessary. */
  admits({ hosted, leaderEpoch, notBeforeMs, streamNotBeforeMs }: Following): boolean {
    const { clock, observer, nodeId } = this.#options.context;
    const nowMs = clock.monotonicMs();
    if (this.#isStopped || nowMs < Math.max(notBeforeMs, streamNotBeforeMs) || hosted.isBusy) return false;
    if (!hosted.replica.isFollowingAt({ leaderEpoch, offset: hosted.replica.logEndOffset })) return false;
    if (!observer.image.partition(hosted.topicId, hosted.partition)?.isr.includes(nodeId)) return false;
    if (this.#connection.at === "closed" && nowMs >= this.#connection.notBeforeMs) this.#open();
    return this.#connection.at === "open";
  }

  /** Streams a partition that `admits` has accepted. No fetch of it may be in progress. */
  add(following: Following): void {
    const replica = new JoinedReplica(++this.#lastHandle, following, this.#enqueue);
    this.#byHandle.set(replica.handle, replica);
    this.#byPartition.set(following.hosted, replica);
    following.hosted.addStream(replica);
    this.#joined.push(replica.join());
    this.#reportSoon();
  }

  /** This broker no longer follows this leader for the partition. */
  remove(hosted: HostedPartition): void {
    const replica = this.#byPartition.get(hosted);
    if (replica === undefined) return;
    this.#byPartition.delete(hosted);
    this.#leave(replica);
  }

  /** Resolves when the pushed batches are written. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    const replicas = [...this.#byPartition.values()];
    for (const { following } of replicas) this.remove(following.hosted);
    if (this.#connection.at !== "closed") this.#connection.sender.close("the follower no longer needs the stream");
    for (const { written } of replicas) await written;
  }

  #open(): void {
    const sender = this.#options.context.peers.openStream?.(this.#leaderId, {
      onMessage: (message, release) => this.#onPush(message, release),
      onClose: (reason) => this.#onClose(reason),
    });
    this.#connection = sender === undefined ? { at: "closed", notBeforeMs: Infinity } : { at: "opening", sender };
    this.#released = { bytes: 0 };
  }

  #onClose(reason: string): void {
    const { clock, telemetry } = this.#options.context;
    const firstMs = Math.max(RETRY_MS, this.#options.settings.rejoinMs);
    const delayMs = backoffMs({ firstMs, maxMs: REOPEN_DELAY_MAX_MS }, this.#failures++, Math.random());
    this.#connection = { at: "closed", notBeforeMs: clock.monotonicMs() + delayMs };
    if (this.#isStopped) return;
    telemetry.log.info({ leader: this.#leaderId, reason }, "no replication stream: fetching from the leader instead");
    for (const replica of this.#byHandle.values()) this.#fallBack(replica, "disconnected");
    this.#joined = [];
    this.#queued = [];
  }

  #onPush(message: Uint8Array, release: () => void): void {
    const connection = this.#connection;
    if (connection.at === "closed") return;
    let push: LeaderPush;
    try {
      push = codecs.LeaderPush.decode(message);
    } catch (error) {
      return connection.sender.close(`the leader sent a malformed message: ${String(error)}`);
    }
    connection.at = "open";
    this.#failures = 0;
    this.#push = "unchanged";
    let writes: Promise<void>[] | undefined;
    let position = 0;
    for (const pushed of push.partitions) {
      const records = pushed.sizeBytes === 0 ? NO_RECORDS : [sliceOf(push.records, position, pushed.sizeBytes)];
      position += pushed.sizeBytes;
      const replica = this.#byHandle.get(pushed.handle);
      const written = replica && this.#take(replica, pushed, records);
      if (written !== undefined) (writes ??= []).push(written);
    }
    if (writes === undefined) this.#release(this.#released, push, release);
    else this.#releaseAfter(writes, push, release);
    this.#endPush();
  }

  #endPush(): void {
    const hasChanged = this.#push === "changed";
    this.#push = "none";
    if (hasChanged) this.#reports.requestLast();
  }

  /** Releases the push only after its writes, because the logs write directly from its memory. */
  #releaseAfter(writes: readonly Promise<void>[], push: LeaderPush, release: () => void): void {
    const released = this.#released;
    void Promise.all(writes).then(() => this.#release(released, push, release));
  }

  #release(released: { bytes: number }, { windowBytes }: LeaderPush, release: () => void): void {
    release();
    if (windowBytes === 0) return;
    released.bytes += windowBytes;
    this.#reportSoon();
  }

  /** Resolves when the batches are written; undefined if there is nothing to wait for. */
  #take(replica: JoinedReplica, pushed: PushedPartition, records: readonly Uint8Array[]): Promise<void> | undefined {
    const { hosted } = replica.following;
    // A reason makes the partition leave the stream. The empty string means that it stays.
    let reason = pushed.endReason;
    let written: Promise<void> | undefined;
    if (!replica.accepts(pushed)) reason ||= hosted.isBusy ? "follower-busy" : "gap";
    else if (records.length > 0 && !hasSpaceFor(hosted.log, "replica", this.#options.schemaTopic)) reason = "disk-full";
    else {
      written = appendReplicated(this.#options, replica.following, pushed, records);
      replica.written = written ?? replica.written;
      if (hosted.replica.assignedEndOffset !== pushed.endOffset) reason = "gap";
    }
    if (reason !== "") this.#fallBack(replica, reason);
    return written;
  }

  #fallBack(replica: JoinedReplica, reason: string): void {
    const { context, metrics } = this.#options;
    const { following } = replica;
    this.#leave(replica);
    metrics.streamFallbacks(reason).value++;
    context.telemetry.log.debug({ partition: following.hosted.name, reason }, "fetching instead of streaming");
    following.streamNotBeforeMs = context.clock.monotonicMs() + this.#options.settings.rejoinMs;
    // A fetch before the last write has finished would return the same batches again.
    void Promise.resolve(replica.written).then(() => {
      this.#returning.push(replica);
      if (this.#returning.length === 1) queueMicrotask(() => this.#resumeReturning());
    });
  }

  /** Returns the partitions to the fetch loop together, so that a failed connection restarts that loop only once. */
  #resumeReturning(): void {
    const followings: Following[] = [];
    for (const replica of this.#returning.splice(0)) {
      const { following } = replica;
      if (this.#byPartition.get(following.hosted) !== replica) continue;
      this.#byPartition.delete(following.hosted);
      followings.push(following);
    }
    if (followings.length > 0) this.#resumeFetching(followings);
  }

  #leave(replica: JoinedReplica): void {
    if (replica.hasLeft) return;
    replica.hasLeft = true;
    this.#byHandle.delete(replica.handle);
    replica.following.hosted.removeStream(replica);
    this.#enqueue(replica);
  }

  readonly #enqueue = (replica: JoinedReplica): void => {
    if (!replica.isQueued) this.#queued.push(replica);
    replica.isQueued = true;
    this.#reportSoon();
  };

  #reportSoon(): void {
    if (this.#push === "none") this.#reports.request();
    else this.#push = "changed";
  }

  #report(): void {
    const progress: PartitionProgress[] = [];
    for (const replica of this.#queued) {
      replica.isQueued = false;
      progress.push(replica.progress());
    }
    const replicaEpoch = this.#options.registration.nodeEpoch;
    const kernel = this.#joined.length > 0 ? this.#options.kernel : undefined;
    const report = { replicaEpoch, releasedBytes: this.#released.bytes, joined: this.#joined, progress, kernel };
    this.#joined = [];
    this.#queued = [];
    if (this.#connection.at === "open") this.#connection.sender.send([codecs.FollowerReport.encode(report)]);
  }
}

function sliceOf(bytes: Uint8Array, position: number, length: number): Uint8Array {
  return length === bytes.length ? bytes : bytes.subarray(position, position + length);
}
