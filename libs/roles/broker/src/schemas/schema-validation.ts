import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import { type AppendWork, type PreparedBatch, prepareForAppend } from "@moldau/compression";
import type { RoleContext } from "@moldau/host";
import { type BatchHeader, emptiedBatch, readBatchHeader } from "@moldau/record-batch";
import { type Findings, type SchemaRules, withRemark } from "@moldau/schema-validation";
import type { HostedPartition } from "../partitions/hosted-partition";
import { writeDeadLetters } from "./dead-letters";
import { FirstBatches } from "./first-batches";
import { SchemaSources } from "./schema-sources";
import type { TenantStorage } from "../tenant-storage";

const WARNING_INTERVAL_MS = 10_000;

/** Validates batches for the topics that ask for it. Nothing runs before the first such batch. */
export class SchemaValidation {
  readonly #firstBatches = new FirstBatches();
  readonly #records;
  readonly #sources: SchemaSources;
  #warnedMs = -Infinity;

  constructor(
    private readonly context: RoleContext<"broker">,
    private readonly storage: TenantStorage,
  ) {
    this.#sources = new SchemaSources(context);
    this.#records = context.telemetry.metrics.counter(
      "moldau_broker_schema_validation_records_total",
      "Records of topics with schema validation: accepted, refused (with their batch), dead_letter, or unavailable.",
      ["topic", "outcome"],
    );
  }

  /** Runs `prepareForAppend`, and then applies the topic's schema rules. The caller holds back the partition's later appends. */
  async prepare(hosted: HostedPartition, work: AppendWork, rules: SchemaRules): Promise<PreparedBatch> {
    const prepared = await prepareForAppend(work);
    if (!prepared.ok) return prepared;
    const { header, bytes } = prepared;
    const { topic, partition, replica } = hosted;
    // A partition accepts any sequence number from a producer that it does not know. If that producer's first batch could not
    // be validated, a later one must not overtake it.
    const isNew = header.producerId >= 0 && !replica.producers.has(header.producerId);
    if (isNew && !this.#firstBatches.admits(hosted, header, this.context.clock.monotonicMs())) {
      return refused(
        KafkaError.OUT_OF_ORDER_SEQUENCE_NUMBER,
        "an earlier batch from this producer must be resent first",
      );
    }
    try {
      const decompressedBytesMax = work.rules.maxDecompressedBytes;
      const findings = await this.#sources.check({ bytes, topic, partition, rules, decompressedBytesMax });
      if (findings) return await this.#actOn(findings, hosted, header);
      this.#count(hosted, "accepted", header.recordCount);
      return prepared;
    } catch (error) {
      return this.#unavailable(hosted, header, error as Error);
    }
  }

  stop(): Promise<void> {
    return this.#sources.stop();
  }

  /**
   * Handles a batch with invalid records. If the topic diverts them, they become dead letters, and the rest is accepted.
   * Otherwise, or if the dead letters cannot be written, the whole batch is rejected.
   */
  async #actOn({ refusal, diversion }: Findings, hosted: HostedPartition, header: BatchHeader): Promise<PreparedBatch> {
    const sequence = hosted.replica.producers.check(header);
    // A duplicate is in the log already, even if the current schemas would reject it. Its header is enough to get the first
    // response again.
    if (sequence.kind === "duplicate") return accepted(emptiedBatch(header));
    let obstacle: string | undefined;
    if (diversion) {
      // A diversion splits the batch into dead letters and a valid rest. If the rest cannot be appended, each retry would write
      // the dead letters again, so that is checked first.
      if (sequence.kind === "refused") return refused(sequence.error, sequence.message);
      if (hosted.replica.isUnderMinIsr) throw new Error("too few replicas are in sync for the rest of the batch");
      const overLimit = this.storage.admit(hosted, header);
      if (overLimit) return refused(overLimit.error, overLimit.message);
      // The letters go first: a failure between the two appends repeats them, and loses none.
      obstacle = await writeDeadLetters(this.context, hosted, diversion.letters);
      if (obstacle === undefined) {
        const rest = accepted(diversion.rest);
        this.#count(hosted, "accepted", rest.header.recordCount);
        this.#count(hosted, "dead_letter", header.recordCount - rest.header.recordCount);
        return rest;
      }
    }
    this.#firstBatches.forget(hosted, header);
    this.#count(hosted, "refused", header.recordCount);
    return { ok: false, ...(obstacle === undefined ? refusal : withRemark(refusal, obstacle)) };
  }

  /** All clients retry NOT_ENOUGH_REPLICAS, which is why Kafka also returns it when it cannot verify a transaction (KIP-890). */
  #unavailable(hosted: HostedPartition, header: BatchHeader, error: Error): PreparedBatch {
    const { clock, telemetry } = this.context;
    const message = `records cannot be validated at the moment: ${error.message}`;
    if (clock.monotonicMs() - this.#warnedMs > WARNING_INTERVAL_MS) {
      this.#warnedMs = clock.monotonicMs();
      telemetry.log.warn({ topic: hosted.topic, partition: hosted.partition }, message);
    }
    this.#count(hosted, "unavailable", header.recordCount);
    return refused(KafkaError.NOT_ENOUGH_REPLICAS, message);
  }

  #count({ topic, isRemoved }: HostedPartition, outcome: string, records: number): void {
    if (!isRemoved) this.#records.cell(topic, outcome).value += records;
  }
}

function accepted(bytes: Uint8Array): Extract<PreparedBatch, { ok: true }> {
  return { ok: true, header: readBatchHeader(bytes, 0), bytes };
}

function refused(error: KafkaErrorCode, message: string): PreparedBatch {
  return { ok: false, error, message, recordErrors: [] };
}
