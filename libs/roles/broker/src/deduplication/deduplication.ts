// A leader rejects a record if another record with the same job id was written within the topic's `moldau.deduplication.ms`. It
// rejects the whole batch and names the duplicates (KIP-467), so the log never contains a duplicate, and the producer sends the
// other records again.
// A job id is a header with which a producer identifies a record of a queue.
import { KafkaError } from "@moldau/base";
import type { PreparedBatch } from "@moldau/compression";
import { DEDUPLICATION_KEY } from "@moldau/extensions";
import type { RoleContext } from "@moldau/host";
import { StorageError } from "@moldau/segment-store";
import { rateLimited } from "@moldau/telemetry";
import type { BrokerCore } from "../broker-core";
import type { HostedPartition } from "../partitions/hosted-partition";
import type { Rejection } from "../requests/batch-append";
import { BATCH_IDS_MAX, idsOf, type RecordId } from "./batch-ids";
import { type IdMemory, NOT_READY, PartitionIds } from "./partition-ids";

const BYTES_KEY = "moldau.deduplication.bytes.max";
const SWEEP_MS = 10_000;

/** The ids of a batch, and the table that they are compared with. */
export interface ComparedIds {
  readonly records: readonly RecordId[];
  readonly table: PartitionIds;
}

/** The recent job ids of the partitions that this broker leads. Nothing runs before the first job with an id. */
export class Deduplication implements IdMemory {
  readonly #tables = new Map<HostedPartition, PartitionIds>();
  readonly #log;
  #usedBytes = 0;
  #isSweeping = false;

  constructor(private readonly context: RoleContext<"broker">) {
    this.#log = rateLimited(context.telemetry.log);
    context.telemetry.metrics.gauge(
      "moldau_broker_deduplication_bytes",
      `Memory for the recent job ids of the partitions that the broker leads; ${BYTES_KEY} limits it.`,
      [],
      () => (this.#tables.size === 0 ? [] : [[[], this.#usedBytes]]),
    );
  }

  /**
   * Reads the job ids of a batch, and brings the partition's table up to date for the comparison. Returns undefined if there
   * is nothing to compare. The caller holds back the partition's later appends.
   */
  async prepare(
    core: BrokerCore,
    hosted: HostedPartition,
    batch: Extract<PreparedBatch, { ok: true }>,
  ): Promise<ComparedIds | Rejection | undefined> {
    const { ids: records, recordErrors } = await idsOf(batch, hosted.settings.deduplicationMs);
    if (recordErrors.length > 0)
      return { error: KafkaError.INVALID_RECORD, message: recordErrors[0]!.message, recordErrors };
    if (records.length > BATCH_IDS_MAX)
      return { error: KafkaError.MESSAGE_TOO_LARGE, message: `a batch may have at most ${BATCH_IDS_MAX} job ids` };
    if (records.length === 0) {
      const table = this.#tables.get(hosted);
      return table?.isCurrent ? { records, table } : undefined;
    }
    const table = this.#tableOf(core, hosted);
    try {
      return (await table.prepare(records)) ?? { records, table };
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
      this.#log.warn({ err: error, partition: hosted.name }, "jobs with ids wait, because the log cannot be read");
      return NOT_READY;
    }
  }

  /** Limits one partition to half of the broker's budget, so that it cannot take the memory of all others. */
  bytesMaxFor({ sizeBytes }: PartitionIds): number {
    const limit = this.context.config.number(BYTES_KEY);
    return Math.min(limit / 2, limit - this.#usedBytes + sizeBytes);
  }

  onResized(byBytes: number): void {
    this.#usedBytes += byBytes;
  }

  fullRejection(records: readonly RecordId[]): Rejection {
    const message = `the broker has no memory for further job ids; shorten the topic's ${DEDUPLICATION_KEY}, or raise the broker's ${BYTES_KEY}`;
    this.#log.warn({ usedBytes: this.#usedBytes }, message);
    // Only the first error has the long text, which clients use for the others too.
    const recordErrors = records.map(({ index }, i) => ({ batchIndex: index, message: i === 0 ? message : "" }));
    return { error: KafkaError.INVALID_RECORD, message, recordErrors };
  }

  #tableOf(core: BrokerCore, hosted: HostedPartition): PartitionIds {
    const known = this.#tables.get(hosted);
    if (known?.isCurrent) return known;
    known?.close();
    const table = new PartitionIds(core, hosted, this);
    this.#tables.set(hosted, table);
    this.#sweepLater(core);
    return table;
  }

  #sweepLater(core: BrokerCore): void {
    if (this.#isSweeping) return;
    this.#isSweeping = true;
    core.timers.after(SWEEP_MS, () => {
      this.#isSweeping = false;
      for (const [hosted, table] of this.#tables) {
        if (table.isCurrent) table.sweep();
        else if (this.#tables.delete(hosted)) table.close();
      }
      if (this.#tables.size > 0) this.#sweepLater(core);
    });
  }
}
