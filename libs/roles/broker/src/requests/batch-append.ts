import { assert, KafkaError, type KafkaErrorCode, NO_NODE, type NodeId } from "@moldau/base";
import { refusalOf } from "@moldau/compression";
import type { RecordError, SampledRecord } from "@moldau/contracts";
import type { AppendCandidate } from "@moldau/partition";
import { type BatchHeader, type ControlMarker, isControl, patchBatch, readControlMarker } from "@moldau/record-batch";
import type { BrokerCore } from "../broker-core";
import { localAppendOutcome } from "../mirroring/local-access";
import type { AppendWaiter, HostedPartition, TimedVerification } from "../partitions/hosted-partition";
import { reportWritten } from "../partitions/report-written";
import type { TopicSettings } from "../partitions/topic-settings";
import { PushedBatch } from "../replication/stream/pushed-batch";
import { traceAppend } from "./trace-append";

/** A valid batch in the codec that it is stored with. */
export interface ValidBatch extends Omit<AppendCandidate, "marker"> {
  readonly records: Uint8Array;
  /** The correct maximum timestamp, set only if the header has a wrong one. */
  readonly maxTimestamp?: number | undefined;
  /** Whether the batch is from a coordinator or from this broker, so that it may have any size. */
  readonly internal: boolean;
  /** The offset of the caller's metadata. */
  readonly metadataOffset?: number | undefined;
  /** The request's trace context; empty unless it is sampled. */
  readonly traceparent?: string;
  readonly sampled?: readonly SampledRecord[] | undefined;
}

/** Why a batch is not written, or not known to be. */
export interface Rejection {
  readonly error: KafkaErrorCode;
  readonly message?: string | undefined;
  readonly recordErrors?: RecordError[] | undefined;
  readonly baseOffset?: number | undefined;
}

const TIMED_OUT: Rejection = {
  error: KafkaError.REQUEST_TIMED_OUT,
  message: "the in-sync replicas did not acknowledge the batch in time",
};

/**
 * The append of one batch at a leader, from its arrival until its outcome. Transitions:
 * - preparing -> waiting: `replica` has assigned offsets or recognized a duplicate, and the caller waits for the write or the replicas.
 * - preparing -> releasing: the same, but the caller waits for nothing (acks=0).
 * - waiting -> releasing: `replica` has ended the wait.
 * - releasing -> over: neither the log nor a replication stream reads the batch's memory any more.
 * - preparing | waiting -> over: a rejection, or the timeout. The batch may still be in the log's queue, so the caller must not reuse
 *   its memory after an error.
 *
 * `onOutcome` is called exactly once, possibly from within `write`.
 */
export abstract class BatchAppend implements AppendWaiter {
  #state: "preparing" | "waiting" | "releasing" | "over" = "preparing";
  #hosted: HostedPartition | undefined;
  /** The id of the wait that `replica` has begun; 0 if the caller waits for nothing. */
  #waitId = 0;
  #baseOffset = -1;
  #pushed: PushedBatch | undefined;
  /** The in-sync replicas at the time of the write, and the offset that they have to reach. */
  #isr: ReadonlySet<NodeId> | undefined;
  #endOffset = -1;
  /** When the write began, and when the log had the batch (monotonic); Infinity until then. */
  writeMs = Infinity;
  writtenMs = Infinity;
  /** The replica for which the append has waited longest; NO_NODE if that is unknown. */
  awaitedId: NodeId = NO_NODE;
  /** The verification of its transaction, if the append has waited for one. */
  verified: TimedVerification | undefined;
  /** -1 unless the topic has LogAppendTime. */
  protected logAppendTimeMs = -1;

  constructor(protected readonly core: BrokerCore) {}

  /** `baseOffset` is set after an error too if the batch is in the log; otherwise it is -1. */
  protected abstract onOutcome(error: KafkaErrorCode, baseOffset: number, rejection?: Rejection): void;

  /** A step that was postponed must check this, since the append may have timed out meanwhile. */
  get isOver(): boolean {
    return this.#state === "over";
  }

  /** Ends an append that was not written. Does nothing after its timeout. */
  reject(rejection: Rejection): void {
    if (this.isOver) return;
    this.#state = "over";
    this.onOutcome(rejection.error, rejection.baseOffset ?? -1, rejection);
  }

  timeOut(): void {
    // With acks=0, the wait for the write is the only backpressure.
    if (this.#state === "releasing") return;
    if (this.#state === "waiting") {
      this.awaitedId = this.#laggard();
      this.#hosted!.cancelAppendWait(this.#waitId);
    }
    this.reject(TIMED_OUT);
  }

  /**
   * Lets the partition's state machine (`replica`) decide about the batch, patches its offset and leader epoch in place, and
   * writes it.
   */
  write(hosted: HostedPartition, batch: ValidBatch): void {
    assert(this.#state === "preparing", "a batch must be written once, and not after its timeout");
    const { header, records: bytes, nowMs } = batch;
    const { settings, replica } = hosted;
    let marker: ControlMarker | undefined;
    try {
      if (isControl(header.attributes)) marker = readControlMarker(bytes, 0, header);
    } catch (error) {
      return this.reject(refusalOf(error));
    }
    const reasonNotToWrite =
      (hosted.mirror && localAppendOutcome(this.core, hosted, batch)) ??
      (batch.internal ? undefined : sizeRejection(bytes.length, settings));
    if (reasonNotToWrite) return this.reject(reasonNotToWrite);
    const maxTimestamp = settings.logAppendTime ? nowMs : (batch.maxTimestamp ?? header.maxTimestamp);
    const lastOffset = replica.assignedEndOffset + header.lastOffsetDelta;
    hosted.snapshots.beforeAppend({ sizeBytes: bytes.length, maxTimestamp, lastOffset }, nowMs);
    const decision = replica.append(marker === undefined ? batch : { marker, ...batch });
    if (decision.kind === "refused") return this.reject(decision);

    this.#hosted = hosted;
    this.#waitId = decision.waitId;
    this.#baseOffset = decision.baseOffset;
    this.#endOffset = decision.baseOffset + header.lastOffsetDelta + 1;
    this.#isr = replica.isr;
    this.writeMs = this.core.clock.monotonicMs();
    if (decision.kind === "duplicate") this.writtenMs = this.writeMs;
    this.#state = decision.waitId === 0 ? "releasing" : "waiting";
    if (decision.waitId !== 0) hosted.addAppendWait(decision.waitId, this);
    if (settings.logAppendTime) this.logAppendTimeMs = decision.kind === "duplicate" ? decision.timestamp : nowMs;
    const reported = decision.kind === "write" ? this.#appendToLog(hosted, batch, decision, maxTimestamp) : undefined;
    if (decision.waitId !== 0) return;
    if (reported === undefined) this.#release(KafkaError.NONE);
    else this.#releaseAfter(reported);
  }

  onWaitOver(error: KafkaErrorCode, lastWriter: NodeId): void {
    assert(this.#state === "waiting", "only a waiting append has a wait");
    this.#state = "releasing";
    this.awaitedId = lastWriter === NO_NODE ? this.#laggard() : lastWriter;
    this.#release(error);
  }

  /** The replica that still lacks the batch, after a timeout or a change of the ISR. */
  #laggard(): NodeId {
    const { state, logEndOffset } = this.#hosted!.replica;
    if (state.role !== "leader") return NO_NODE;
    const lacksBatch = (id: NodeId) => (state.followers.get(id)?.logEndOffset ?? logEndOffset) < this.#endOffset;
    return [this.core.nodeId, ...this.#isr!].find(lacksBatch) ?? this.core.nodeId;
  }

  #appendToLog(
    hosted: HostedPartition,
    batch: ValidBatch,
    { baseOffset, leaderEpoch, aborted }: Written,
    maxTimestamp: number,
  ): Promise<void> | undefined {
    const { core } = this;
    const { header, records: bytes, nowMs } = batch;
    const logAppendTimeMs = hosted.settings.logAppendTime ? nowMs : undefined;
    const patch = { baseOffset, partitionLeaderEpoch: leaderEpoch, logAppendTimeMs, maxTimestamp: batch.maxTimestamp };
    patchBatch(bytes, 0, patch, header);
    const lastOffset = baseOffset + header.lastOffsetDelta;
    const endOffset = lastOffset + 1;
    const sizeBytes = bytes.length;
    const written = hosted.log.append([{ bytes, baseOffset, lastOffset, maxTimestamp, leaderEpoch, aborted }], nowMs);
    if (written === undefined) this.writtenMs = core.clock.monotonicMs();
    else this.#noteWhenWritten(written);
    if (batch.traceparent || batch.sampled) traceAppend(core, hosted, batch, { baseOffset, endOffset, written });
    hosted.snapshots.afterAppend(sizeBytes);
    hosted.cells.messagesIn.value += header.recordCount;
    hosted.cells.bytesIn.value += sizeBytes;
    core.load.noteProduced(hosted, sizeBytes);
    if (hosted.replica.replicas.length > 1) this.#pushed = new PushedBatch(bytes, baseOffset, endOffset);
    return reportWritten(core, hosted, { written, endOffset, sizeBytes, pushed: this.#pushed, nowMs });
  }

  #noteWhenWritten(written: Promise<void>): void {
    const note = () => void (this.writtenMs = this.core.clock.monotonicMs());
    written.then(note, note);
  }

  #releaseAfter(reported: Promise<void>): void {
    void reported.then(() => this.#release(KafkaError.NONE));
  }

  #release(error: KafkaErrorCode): void {
    if (this.#pushed?.isBorrowed) this.#endAfterPush(this.#pushed, error);
    else this.#end(error);
  }

  #endAfterPush(pushed: PushedBatch, error: KafkaErrorCode): void {
    pushed.whenFree(() => this.#end(error));
  }

  #end(error: KafkaErrorCode): void {
    this.#state = "over";
    this.onOutcome(error, this.#baseOffset);
  }
}

type Written = Extract<ReturnType<HostedPartition["replica"]["append"]>, { kind: "write" }>;

/** A batch that the broker makes itself: a claim or a transaction marker. */
interface OwnBatch extends Pick<ValidBatch, "records" | "ownerEpoch" | "transactionVersion"> {
  readonly header: BatchHeader;
}

/** Appends a batch of this broker, and resolves when all in-sync replicas have it, or with the error. */
export function appendOwnBatch(
  core: BrokerCore,
  hosted: HostedPartition,
  batch: OwnBatch,
  timeoutMs: number,
): Promise<{ error: KafkaErrorCode; baseOffset: number; awaitedId: NodeId }> {
  return new Promise((resolve) => {
    const timer = core.timers.after(timeoutMs, () => append.timeOut());
    const append: OwnAppend = new OwnAppend(core, (error, baseOffset) => {
      timer.cancel();
      resolve({ error, baseOffset, awaitedId: append.awaitedId });
    });
    append.write(hosted, { leaderEpoch: -1, acks: -1, internal: true, nowMs: core.clock.nowMs(), ...batch });
  });
}

class OwnAppend extends BatchAppend {
  constructor(
    core: BrokerCore,
    protected readonly onOutcome: (error: KafkaErrorCode, baseOffset: number) => void,
  ) {
    super(core);
  }
}

/** Rejects a batch that is too large in the topic's codec, or larger than a segment. Source: UnifiedLog.append. */
function sizeRejection(sizeBytes: number, { maxMessageBytes, log }: TopicSettings): Rejection | undefined {
  if (sizeBytes > maxMessageBytes) {
    const message = `the batch is ${sizeBytes} bytes in the topic's codec; max.message.bytes is ${maxMessageBytes}`;
    return { error: KafkaError.MESSAGE_TOO_LARGE, message };
  }
  if (sizeBytes > log.segmentBytes) {
    const message = `the batch is ${sizeBytes} bytes; segment.bytes is ${log.segmentBytes}`;
    return { error: KafkaError.RECORD_LIST_TOO_LARGE, message };
  }
  return undefined;
}
