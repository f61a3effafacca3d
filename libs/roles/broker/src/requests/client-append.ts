import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import { prepareForAppend, type PreparedBatch, refusalOf } from "@moldau/compression";
import { type AppendPartition, type AppendRequest, type AppendResult, newAppendResult } from "@moldau/contracts";
import { isInternalTopic } from "@moldau/metadata";
import { type AppendRules, isControl, isTransactional } from "@moldau/record-batch";
import { EXPECTED_OF_APPENDS } from "../broker-metrics";
import type { BrokerCore } from "../broker-core";
import type { ComparedIds, Deduplication } from "../deduplication/deduplication";
import { hasSpaceFor } from "../directories/disk-space";
import type { HostedPartition } from "../partitions/hosted-partition";
import { BatchAppend, type Rejection, type ValidBatch } from "./batch-append";
import { leaderHint } from "./leader-hint";
import { appendVerified } from "./verified-append";

/** The request that an append is part of. */
export interface AppendOwner {
  readonly request: AppendRequest;
  readonly deduplication: Deduplication;
  /** The trace context below which the replication of this batch is recorded; empty for none. */
  traceparentOf(asked: AppendPartition): string;
  /** Called once for each append, when it has its result. */
  onResult(append: ClientAppend): void;
}

/**
 * One partition of an Append request. It passes these steps, usually all in the call of `begin`:
 * 1. The partition is open, and this broker knows the caller's metadata.
 * 2. The partition's earlier appends have been written or rejected.
 * 3. The batch is validated, and recompressed if the topic sets a codec. A gateway's summary usually spares the decompression.
 * 4. If the topic deduplicates jobs, the ids of the batch and of the recent records are read.
 * 5. A transactional batch is verified with its coordinator.
 * 6. The ids are compared, and `BatchAppend.write` follows.
 *
 * A step that has to wait continues in a method of its own, whose name ends in `Later`. Each partition waits for itself: if a whole
 * request waited, the next one could overtake it in another partition.
 */
export class ClientAppend extends BatchAppend {
  readonly result: AppendResult;
  readonly #owner: AppendOwner;
  readonly #asked: AppendPartition;
  #ids: ComparedIds | undefined;
  /** When the validation began (monotonic); Infinity until then. */
  validateMs = Infinity;

  constructor(core: BrokerCore, owner: AppendOwner, asked: AppendPartition) {
    super(core);
    this.result = newAppendResult(asked);
    this.#owner = owner;
    this.#asked = asked;
  }

  begin(nowMs: number): void {
    if (this.isOver) return;
    const { partitions, nodeId } = this.core;
    const opening = partitions.whenReadyToLead(this.#asked, nodeId, this.#owner.request.metadataOffset ?? -1);
    if (opening === undefined) this.#enter(nowMs);
    else this.#enterLater(opening);
  }

  #enterLater(opening: Promise<void>): void {
    void opening.then(() => {
      if (!this.isOver) this.#enter(this.core.clock.nowMs());
    });
  }

  #enter(nowMs: number): void {
    const { partitions } = this.core;
    const asked = this.#asked;
    const hosted = partitions.get(asked.topicId, asked.partition);
    if (!hosted)
      return this.reject({ error: partitions.absence(asked), message: "the partition is not on this broker" });
    hosted.cells.produceRequests.value++;
    if (!this.#owner.request.internal && isInternalTopic(hosted.topic)) {
      const message = `clients may not write to ${hosted.topic}`;
      return this.reject({ error: KafkaError.INVALID_TOPIC_EXCEPTION, message });
    }
    if (hosted.appendQueue.isFree) this.#validate(hosted, nowMs);
    else this.#validateLater(hosted);
  }

  #validateLater(hosted: HostedPartition): void {
    hosted.appendQueue.enter(() => {
      if (!this.isOver) this.#validate(hosted, this.core.clock.nowMs());
    });
  }

  #validate(hosted: HostedPartition, nowMs: number): void {
    const { core } = this;
    const { request } = this.#owner;
    const rejection = leaderRejection(hosted, this.#asked) ?? fullDiskRejection(core, hosted, request);
    if (rejection) return this.reject(rejection);
    const { codec, compressionLevel: level, schemaRules } = hosted.settings;
    this.validateMs = core.clock.monotonicMs();
    const { records: bytes, summary } = this.#asked;
    const work = { bytes, rules: rulesOf(hosted, request, nowMs), codec, level, summary };
    const prepared =
      schemaRules && !request.internal ? core.schemas.prepare(hosted, work, schemaRules) : prepareForAppend(work);
    if (hosted.settings.deduplicationMs > 0 && !request.internal)
      return this.#verifyLater(hosted, this.#readIds(hosted, prepared));
    if (prepared instanceof Promise) return this.#verifyLater(hosted, prepared);
    this.#verify(hosted, prepared, nowMs);
  }

  async #readIds(hosted: HostedPartition, preparing: PreparedBatch | Promise<PreparedBatch>): Promise<PreparedBatch> {
    const prepared = await preparing;
    const outcome = prepared.ok ? await this.#owner.deduplication.prepare(this.core, hosted, prepared) : undefined;
    // An outcome with a table has the ids to compare. Any other outcome is a rejection.
    if (outcome === undefined || "table" in outcome) {
      this.#ids = outcome;
      return prepared;
    }
    return {
      ok: false,
      error: outcome.error,
      message: outcome.message ?? "",
      recordErrors: outcome.recordErrors ?? [],
    };
  }

  /** Large batches, and batches that need a schema, are validated in a worker thread. The partition's later appends wait meanwhile. */
  #verifyLater(hosted: HostedPartition, preparing: Promise<PreparedBatch>): void {
    const proceed = (prepared: PreparedBatch): void => {
      hosted.appendQueue.release(() => {
        const rejection = leaderRejection(hosted, this.#asked);
        if (rejection) this.reject(rejection);
        else if (!this.isOver) this.#verify(hosted, prepared, this.core.clock.nowMs());
      });
    };
    hosted.appendQueue.hold();
    preparing.then(proceed, (error: unknown) => proceed({ ok: false, recordErrors: [], ...refusalOf(error) }));
  }

  #verify(hosted: HostedPartition, prepared: PreparedBatch, nowMs: number): void {
    if (!prepared.ok) return this.reject(prepared);
    const { request } = this.#owner;
    const { leaderEpoch, ownerEpoch, claimOffset, sampled } = this.#asked;
    const { header } = prepared;
    const overLimit =
      produceVersionOf(request) === undefined ? undefined : this.core.tenantStorage.admit(hosted, header);
    if (overLimit) return this.reject(overLimit);
    const batch: ValidBatch = {
      records: prepared.bytes,
      header,
      maxTimestamp: prepared.maxTimestamp,
      leaderEpoch,
      ownerEpoch,
      claimOffset,
      verification: undefined,
      acks: request.acks,
      nowMs,
      internal: request.internal,
      metadataOffset: request.metadataOffset,
      traceparent: this.#owner.traceparentOf(this.#asked),
      sampled: sampled?.records,
    };
    // Only a coordinator's appends have an owner epoch.
    const isClientsTransaction = isTransactional(header.attributes) && !isControl(header.attributes) && ownerEpoch < 0;
    const produceVersion = produceVersionOf(request);
    if (!isClientsTransaction || !this.core.verification.concerns(produceVersion)) return this.write(hosted, batch);
    appendVerified(this.core, hosted, this, { batch, transactionalId: request.transactionalId, produceVersion });
  }

  override write(hosted: HostedPartition, batch: ValidBatch): void {
    if (this.#ids === undefined) super.write(hosted, batch);
    else this.#writeUnlessDuplicate(hosted, batch, this.#ids);
  }

  #writeUnlessDuplicate(hosted: HostedPartition, batch: ValidBatch, { table, records }: ComparedIds): void {
    const { header, nowMs } = batch;
    const verdict = table.judge(header, records, nowMs);
    if (verdict !== undefined) {
      void table.whenCommitted(verdict.endOffset).then((obstacle) => this.reject(obstacle ?? verdict.rejection));
      return;
    }
    const baseOffset = hosted.replica.assignedEndOffset;
    super.write(hosted, batch);
    if (hosted.replica.assignedEndOffset === baseOffset) return;
    const appendTimeMs = hosted.settings.logAppendTime ? nowMs : undefined;
    table.onWritten(header, records, { baseOffset, nowMs, appendTimeMs });
  }

  protected onOutcome(error: KafkaErrorCode, baseOffset: number, rejection?: Rejection): void {
    const { result } = this;
    const hosted = this.core.partitions.get(result.topicId, result.partition);
    result.errorCode = error;
    result.baseOffset = baseOffset;
    if (hosted) result.logStartOffset = hosted.logStartOffset;
    if (error === KafkaError.NONE) result.logAppendTimeMs = this.logAppendTimeMs;
    else this.#describeFailure(hosted, rejection);
    this.#owner.onResult(this);
  }

  #describeFailure(hosted: HostedPartition | undefined, rejection: Rejection | undefined): void {
    const { result } = this;
    if (hosted && !EXPECTED_OF_APPENDS.has(result.errorCode)) hosted.cells.failedProduceRequests.value++;
    result.errorMessage = rejection?.message ?? "";
    if (rejection?.recordErrors) result.recordErrors = rejection.recordErrors;
    if (result.errorCode === KafkaError.NOT_LEADER_OR_FOLLOWER || result.errorCode === KafkaError.FENCED_LEADER_EPOCH)
      Object.assign(result, leaderHint(this.core, result));
  }
}

function leaderRejection(hosted: HostedPartition, { leaderEpoch }: AppendPartition): Rejection | undefined {
  if (hosted.isBusy || hosted.isRemoved) {
    return { error: KafkaError.NOT_LEADER_OR_FOLLOWER, message: "the partition's leader is changing" };
  }
  const error = hosted.replica.checkLeader(leaderEpoch);
  if (error === KafkaError.NONE) return undefined;
  return { error, message: "this broker is not the partition's leader in that epoch" };
}

/**
 * Rejects an append if the disk is full. Both errors are retriable. A coordinator can tell only from NOT_ENOUGH_REPLICAS
 * that nothing was written.
 */
function fullDiskRejection(
  { nodeId, schemaTopic }: BrokerCore,
  { log }: HostedPartition,
  { internal }: AppendRequest,
): Rejection | undefined {
  if (hasSpaceFor(log, "client", schemaTopic)) return undefined;
  return {
    error: internal ? KafkaError.NOT_ENOUGH_REPLICAS : KafkaError.KAFKA_STORAGE_ERROR,
    message: `the disk of broker ${nodeId} is full; writes resume when space is freed, for example by deleting records or topics`,
  };
}

/** Returns the client's Produce version, or undefined if the append comes from one of the cluster's own roles. */
function produceVersionOf({ produceVersion }: AppendRequest): number | undefined {
  return produceVersion === 0 ? undefined : produceVersion;
}

function rulesOf({ settings }: HostedPartition, request: AppendRequest, nowMs: number): AppendRules {
  return {
    produceVersion: produceVersionOf(request),
    maxMessageBytes: settings.maxMessageBytes,
    compacted: settings.compacted,
    logAppendTime: settings.logAppendTime,
    timestampBeforeMaxMs: settings.timestampBeforeMaxMs,
    timestampAfterMaxMs: settings.timestampAfterMaxMs,
    nowMs,
    allowControl: request.internal,
    maxDecompressedBytes: settings.log.maxBatchInsideBytes,
    // Batches of coordinators may have any size.
    maxRecordBytes: request.internal ? undefined : settings.log.maxRecordBytes,
  };
}
