import { backoffMs, KafkaError, type KafkaErrorCode, kafkaErrorName, type NodeId, type Uuid } from "@moldau/base";
import type { MetadataImage } from "@moldau/metadata";
import { type CallContext, type PeersOf, PeerUnavailable } from "@moldau/rpc";
import type { Logger } from "@moldau/telemetry";
import type { TimedAppend } from "./request-timing";
import type { ImageWatch } from "../image-watch";

/** A shard and its owner. */
export interface ShardIdentity {
  readonly topicId: Uuid;
  readonly partition: number;
  readonly ownerId: NodeId;
  readonly ownerEpoch: number;
}

export interface ShardLogContext {
  readonly peers: PeersOf<"coordinator">;
  image(): MetadataImage;
  readonly watch: ImageWatch;
  readonly log: Logger;
  monotonicMs(): number;
  /** `offsets.commit.timeout.ms`: how long an append may take, replication included. */
  readonly appendTimeoutMs: number;
}

/** `lost`: another node owns the shard. */
export type ClaimOutcome =
  | {
      readonly is: "claimed";
      readonly logStartOffset: number;
      readonly markerOffset: number;
      readonly leaderEpoch: number;
    }
  | { readonly is: "lost" }
  | { readonly is: "stopped" };

/**
 * - committed: all in-sync replicas have the batch.
 * - refused: certainly nothing was written.
 * - unknown: the batch may be written, now or later.
 * - lost: a newer owner has claimed the shard; nothing was written.
 */
export type AppendOutcome =
  | { readonly is: "committed" }
  | {
      readonly is: "refused" | "unknown";
      readonly why: string;
      /** Set if a retry cannot succeed: the error for the waiting clients. */
      readonly permanentError?: KafkaErrorCode;
      /**
       * The broker is not the leader any more. After a retry the batch is in the log once or, at worst, twice in a row, which
       * gives the same state.
       */
      readonly leaderChanged?: boolean;
    }
  | { readonly is: "lost" }
  | { readonly is: "stopped" };

export type ReadOutcome =
  | { readonly is: "records"; readonly bytes: Uint8Array; readonly highWatermark: number }
  | { readonly is: "failed"; readonly why: string; readonly logStartOffset?: number };

const BACKOFF = { firstMs: 20, maxMs: 250 };
const CALL_TIMEOUT_MS = 10_000;

/** Errors after which certainly nothing was written, so that the append can be retried. */
const notWritten: ReadonlySet<number> = new Set([
  KafkaError.UNKNOWN_TOPIC_OR_PARTITION,
  KafkaError.UNKNOWN_TOPIC_ID,
  KafkaError.LEADER_NOT_AVAILABLE,
  KafkaError.NOT_ENOUGH_REPLICAS,
  KafkaError.FENCED_LEADER_EPOCH,
  KafkaError.UNKNOWN_LEADER_EPOCH,
]);

/** Errors that a retry cannot cure, and the error for the waiting clients. */
const permanentErrors: ReadonlyMap<number, KafkaErrorCode> = new Map<number, KafkaErrorCode>([
  [KafkaError.MESSAGE_TOO_LARGE, KafkaError.UNKNOWN_SERVER_ERROR],
  [KafkaError.RECORD_LIST_TOO_LARGE, KafkaError.UNKNOWN_SERVER_ERROR],
  [KafkaError.INVALID_RECORD, KafkaError.UNKNOWN_SERVER_ERROR],
  [KafkaError.CORRUPT_MESSAGE, KafkaError.UNKNOWN_SERVER_ERROR],
  [KafkaError.INVALID_TIMESTAMP, KafkaError.UNKNOWN_SERVER_ERROR],
  // In a transaction: there is a newer epoch of the producer or of the transaction coordinator.
  [KafkaError.INVALID_PRODUCER_EPOCH, KafkaError.INVALID_PRODUCER_EPOCH],
  [KafkaError.TRANSACTION_COORDINATOR_FENCED, KafkaError.TRANSACTION_COORDINATOR_FENCED],
  [KafkaError.INVALID_TXN_STATE, KafkaError.INVALID_TXN_STATE],
]);

/**
 * The log of one shard, which is a partition of a coordinator's internal topic. The coordinator stores nothing itself, so
 * all calls go to the partition's current leader. To *claim* the shard is to have the leader append a marker, after which it
 * rejects the appends of earlier owners.
 */
export class ShardLog {
  /**
   * Marker offset of the last successful claim. Appends contain it. So the partition's leader rejects an append from before the newest
   * claim, even if the owner epoch is the same: a delayed one, or one of a restarted owner with old metadata.
   */
  private claimOffset = -1;
  private lastBatchOffset = -1;

  constructor(
    private readonly shard: ShardIdentity,
    private readonly context: ShardLogContext,
    private readonly signal: AbortSignal,
  ) {}

  /** Where the last committed batch of this owner begins. All that it commits from now on has higher offsets. */
  get committedOffset(): number {
    return Math.max(this.claimOffset, this.lastBatchOffset);
  }

  /** Moves the log start offset up. Throws if the leader has not done so. */
  async deleteBelow(offset: number): Promise<void> {
    const leader = this.leader();
    if (leader === undefined) throw new Error("the partition has no leader");
    const { topicId, partition } = this.shard;
    const request = { timeoutMs: CALL_TIMEOUT_MS, partitions: [{ topicId, partition, offset }], internal: true };
    const reply = await this.context.peers.broker(leader.nodeId).deleteRecords(request, this.call(2 * CALL_TIMEOUT_MS));
    const errorCode = reply.partitions[0]?.errorCode ?? KafkaError.UNKNOWN_SERVER_ERROR;
    if (errorCode !== KafkaError.NONE) throw new Error(`the leader responded with ${kafkaErrorName(errorCode)}`);
  }

  /** Claims the shard. Retries while the partition has no leader or the leader cannot commit the marker. */
  async claim(): Promise<ClaimOutcome> {
    const { topicId, partition, ownerId, ownerEpoch } = this.shard;
    const { peers, log } = this.context;
    for (let attempt = 0; !this.signal.aborted; attempt++) {
      const leader = this.leader();
      let why = "the partition has no leader";
      if (leader !== undefined) {
        try {
          const reply = await peers
            .broker(leader.nodeId)
            .claim({ topicId, partition, ownerId, ownerEpoch }, this.call(CALL_TIMEOUT_MS));
          if (reply.errorCode === KafkaError.NONE) {
            const { logStartOffset, markerOffset, leaderEpoch } = reply;
            this.claimOffset = markerOffset;
            return { is: "claimed", logStartOffset, markerOffset, leaderEpoch };
          }
          if (reply.errorCode === KafkaError.NOT_COORDINATOR) return { is: "lost" };
          why = kafkaErrorName(reply.errorCode);
        } catch (error) {
          why = messageOf(error);
        }
      }
      log[attempt === 5 ? "warn" : "debug"]({ leader: leader?.nodeId, attempt }, `shard not claimed yet: ${why}`);
      await this.pause(attempt);
    }
    return { is: "stopped" };
  }

  /** Reads complete batches from `offset` on. */
  async read(offset: number, maxBytes: number): Promise<ReadOutcome> {
    const leader = this.leader();
    if (leader === undefined) return { is: "failed", why: "the partition has no leader" };
    const { topicId, partition } = this.shard;
    try {
      const reply = await this.context.peers.broker(leader.nodeId).read(
        {
          // This replica id identifies a coordinator, which reads up to the log end, beyond the high watermark.
          replicaId: -2,
          replicaEpoch: -1,
          maxWaitMs: 0,
          minBytes: 0,
          maxBytes,
          isolationLevel: 0,
          rackId: "",
          partitions: [
            {
              topicId,
              partition,
              currentLeaderEpoch: -1,
              fetchOffset: offset,
              lastFetchedEpoch: -1,
              logStartOffset: -1,
              maxBytes,
              highWatermark: -1,
            },
          ],
        },
        this.call(CALL_TIMEOUT_MS),
      );
      const result = reply.partitions[0];
      if (result === undefined) return { is: "failed", why: "the response does not include the partition" };
      const { errorCode, logStartOffset, highWatermark } = result;
      if (errorCode !== KafkaError.NONE) return { is: "failed", why: kafkaErrorName(errorCode), logStartOffset };
      return { is: "records", bytes: joined(result.records), highWatermark };
    } catch (error) {
      return { is: "failed", why: messageOf(error) };
    }
  }

  /**
   * Appends one batch with acks=all. Retries within `appendTimeoutMs`, but only if the last attempt certainly wrote nothing or the
   * leader has changed. `timed` gets the leader and its phases.
   */
  async append(records: Uint8Array, timed?: TimedAppend): Promise<AppendOutcome> {
    const { monotonicMs, appendTimeoutMs } = this.context;
    const endMs = monotonicMs() + appendTimeoutMs;
    let leaderChanged = false;
    for (let attempt = 0; !this.signal.aborted; attempt++) {
      const askedEpoch = this.leader()?.epoch;
      const tried = await this.tryAppend(attempt === 0 ? records : withoutOffset(records), timed);
      if (tried.is !== "refused") return tried;
      leaderChanged ||= tried.leaderChanged === true;
      if (tried.permanentError !== undefined || monotonicMs() >= endMs)
        return leaderChanged ? { ...tried, is: "unknown" } : tried;
      this.context.log.debug({ attempt }, `append to the shard's log not accepted yet: ${tried.why}`);
      if (this.leader()?.epoch === askedEpoch) await this.pause(attempt);
    }
    return { is: "stopped" };
  }

  /** Pause between attempts; ends early when the metadata change. */
  pause(attempt: number): Promise<void> {
    return this.context.watch.sleep(backoffMs(BACKOFF, attempt, Math.random()), this.signal);
  }

  private async tryAppend(records: Uint8Array, timed: TimedAppend | undefined): Promise<AppendOutcome> {
    const leader = this.leader();
    if (leader === undefined) return { is: "refused", why: "the partition has no leader" };
    const { topicId, partition, ownerEpoch } = this.shard;
    const { peers, appendTimeoutMs } = this.context;
    if (timed !== undefined) timed.leaderId = leader.nodeId;
    try {
      const reply = await peers.broker(leader.nodeId).append(
        {
          acks: -1,
          timeoutMs: appendTimeoutMs,
          transactionalId: "",
          partitions: [
            { topicId, partition, leaderEpoch: leader.epoch, ownerEpoch, claimOffset: this.claimOffset, records },
          ],
          produceVersion: 0,
          internal: true,
          metadataOffset: this.context.image().offset,
        },
        this.call(appendTimeoutMs + 1_000),
      );
      if (timed !== undefined) timed.phases = reply.phases;
      const result = reply.partitions[0];
      if (result === undefined) return { is: "unknown", why: "the response does not include the partition" };
      if (result.errorCode === KafkaError.NONE) this.lastBatchOffset = result.baseOffset;
      return judgeAppend(result);
    } catch (error) {
      const written = !(error instanceof PeerUnavailable) || error.mayHaveBeenSent;
      return { is: written ? "unknown" : "refused", why: messageOf(error) };
    }
  }

  private leader(): { nodeId: NodeId; epoch: number } | undefined {
    const image = this.context.image().partition(this.shard.topicId, this.shard.partition);
    if (image === undefined || image.leader < 0) return undefined;
    return { nodeId: image.leader, epoch: image.leaderEpoch };
  }

  private call(deadlineMs: number): CallContext {
    return { traceparent: "", deadlineMs, callerNodeId: this.shard.ownerId };
  }
}

/** A broker in the same process writes the base offset into the caller's bytes, and the next leader would reject it. */
function withoutOffset(batch: Uint8Array): Uint8Array {
  return Buffer.from(batch).fill(0, 0, BigInt64Array.BYTES_PER_ELEMENT);
}

function judgeAppend(result: { errorCode: number; errorMessage: string }): AppendOutcome {
  const { errorCode } = result;
  if (errorCode === KafkaError.NONE) return { is: "committed" };
  if (errorCode === KafkaError.NOT_COORDINATOR) return { is: "lost" };
  const why = `${kafkaErrorName(errorCode)} ${result.errorMessage}`.trim();
  const clientError = permanentErrors.get(errorCode);
  if (errorCode === KafkaError.MESSAGE_TOO_LARGE || errorCode === KafkaError.RECORD_LIST_TOO_LARGE) {
    return { is: "refused", why: `${why}; raise max.message.bytes of the shard's topic`, permanentError: clientError! };
  }
  if (clientError !== undefined) return { is: "refused", why, permanentError: clientError };
  // The next leader may have the batch. The append is retried anyway, because finding out would need a reload of the shard after
  // each leader change.
  if (errorCode === KafkaError.NOT_LEADER_OR_FOLLOWER) return { is: "refused", why, leaderChanged: true };
  return { is: notWritten.has(errorCode) ? "refused" : "unknown", why };
}

function joined(pieces: readonly Uint8Array[]): Uint8Array {
  return pieces.length === 1 ? (pieces[0] as Uint8Array) : Buffer.concat(pieces);
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
