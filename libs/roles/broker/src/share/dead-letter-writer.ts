import { KafkaError, kafkaErrorName } from "@moldau/base";
import type { ShareGroupConfig } from "@moldau/config";
import { buildBatch, estimateRecordBytes, type RecordDraft } from "@moldau/record-batch";
import type { DeadLetter } from "@moldau/share-partition";
import type { HostedPartition } from "../partitions/hosted-partition";
import { acceptsShareDeadLetters } from "../schemas/dead-letters";
import { CALL_TIMEOUT_MS, leaderOf } from "../schemas/leader-of";
import { type DurableRecords, sleep } from "./durable-records";
import type { SharePartitionKey } from "./persister";
import { readPage, visitRecords } from "./read-page";
import type { ShareHost } from "./share-host";

const RECORDS_MAX = 500;
const BATCH_BYTES = 256 * 1024;
const RETRY_MS_MIN = 100;
const RETRY_MS_MAX = 2_000;
const HEADER_PREFIX = "__dlq.errors.";

const utf8 = new TextEncoder();

/** The share-partition whose records have failed. */
interface Source {
  readonly key: SharePartitionKey;
  readonly hosted: HostedPartition;
  readonly config: ShareGroupConfig;
  serve(): void;
}

/**
 * Appends the dead letters of a share-partition to the group's dead-letter topic (KIP-1191), at least once. Kafka drops a record
 * after five failed attempts. Here it stays unfinished until its dead letter is written, and `problem` says why it waits.
 */
export class DeadLetterWriter {
  #problem = "";
  #isRunning = false;

  constructor(
    private readonly host: ShareHost,
    private readonly source: Source,
    private readonly state: DurableRecords,
  ) {}

  /** Empty unless the last attempt has failed. */
  get problem(): string {
    return this.#problem;
  }

  start(): void {
    if (!this.#isRunning) void this.#run();
  }

  async #run(): Promise<void> {
    const { host, source, state } = this;
    const { groupId } = source.key;
    this.#isRunning = true;
    for (let retryMs = 0; !state.isClosed;) {
      // After a failure one record is tried alone, in case the batch was too large for the topic.
      const letters = state.records.deadLetters(retryMs === 0 ? RECORDS_MAX : 1);
      if (letters.length === 0) break;
      host.metrics.deadLetterRequests.cell(groupId).value++;
      try {
        for (const { offset } of await this.#write(letters)) state.records.onDeadLetterWritten(offset);
        this.#problem = "";
        retryMs = 0;
        source.serve();
      } catch (error) {
        this.#problem = (error as Error).message;
        host.metrics.failedDeadLetterRequests.cell(groupId).value++;
        host.log.warn({ groupId, partition: source.hosted.name }, `dead letters are waiting: ${this.#problem}`);
        retryMs = Math.min(RETRY_MS_MAX, Math.max(RETRY_MS_MIN, 2 * retryMs));
        await sleep(host, retryMs);
      }
    }
    this.#problem = "";
    this.#isRunning = false;
  }

  /** Writes the first letters, as many as fit into one batch, and returns them. Throws with the reason for a person. */
  async #write(letters: readonly DeadLetter[]): Promise<readonly DeadLetter[]> {
    const { context, metrics } = this.host;
    const { key, config } = this.source;
    const topic = this.#topic(config.deadLetters!.topic);
    const { batch, count, written } = await this.#batchOf(letters);
    if (batch === undefined) return letters.slice(0, count);
    const target = { topicId: topic.id, partition: key.partition % topic.partitions.length };
    try {
      const { broker, leaderEpoch, call } = leaderOf(context, topic.id, target.partition);
      const partitions = [{ leaderEpoch, ownerEpoch: -1, claimOffset: -1, records: batch, ...target }];
      const terms = { acks: -1, timeoutMs: CALL_TIMEOUT_MS, transactionalId: "", produceVersion: 0, internal: false };
      const { errorCode, errorMessage } = (await broker.appendDeadLetters({ partitions, ...terms }, call))
        .partitions[0]!;
      if (errorCode !== KafkaError.NONE) throw new Error(errorMessage || kafkaErrorName(errorCode));
    } catch (cause) {
      throw new Error(`the dead-letter topic ${topic.name} cannot be written: ${(cause as Error).message}`, { cause });
    }
    metrics.deadLetters.cell(key.groupId).value += written;
    return letters.slice(0, count);
  }

  #topic(name: string) {
    const { observer, config } = this.host.context;
    const prefix = config.string("errors.deadletterqueue.topic.name.prefix");
    if (!name.startsWith(prefix)) {
      throw new Error(
        `the name of the dead-letter topic ${name} must begin with ${prefix} (errors.deadletterqueue.topic.name.prefix)`,
      );
    }
    const topic = observer.image.topicsByName.get(name);
    if (topic === undefined) {
      throw new Error(
        `the dead-letter topic ${name} does not exist; create it with errors.deadletterqueue.group.enable=true`,
      );
    }
    if (!acceptsShareDeadLetters(observer.image, name)) {
      throw new Error(`the topic ${name} accepts no dead letters; set its errors.deadletterqueue.group.enable to true`);
    }
    return topic;
  }

  /** `count`: the number of letters that the batch settles; `written` of them are in it. */
  async #batchOf(letters: readonly DeadLetter[]): Promise<{ batch?: Uint8Array; count: number; written: number }> {
    const { hosted } = this.source;
    const { logStartOffset } = hosted;
    const { offset } = letters[0]!;
    const request = { offset, maxBytes: BATCH_BYTES, readCommitted: false, withKeys: false };
    const page = offset < logStartOffset ? undefined : await readPage(hosted, request);
    if (page === undefined && offset >= logStartOffset)
      throw new Error(`offset ${offset} of ${hosted.name} cannot be read yet`);
    try {
      const covered = letters.filter((letter) => letter.offset < (page?.endOffset ?? logStartOffset));
      const originals = new Map<number, RecordDraft | undefined>(covered.map((letter) => [letter.offset, undefined]));
      const drafts: RecordDraft[] = [];
      let count = 0;
      let sizeBytes = 0;
      let opened: unknown;
      for (const letter of covered) {
        const batch = page?.batches.find(({ lastOffset }) => lastOffset >= letter.offset);
        if (batch !== undefined && batch !== opened) {
          opened = batch;
          await visitRecords(batch, (record) => {
            if (originals.has(record.offset)) {
              originals.set(record.offset, { key: record.key(), value: record.value(), headers: record.headers() });
            }
          });
        }
        const isWhole =
          batch !== undefined &&
          batch.baseOffset <= letter.offset &&
          batch.header.recordCount > batch.header.lastOffsetDelta;
        const original = originals.get(letter.offset);
        // An offset that compaction has emptied fails with its batch if no consumer reports it as a gap. It is no record.
        const isGap = original === undefined && page !== undefined && !isWhole && !letter.isRejected;
        const draft = isGap ? undefined : this.#draftOf(letter, original);
        sizeBytes += draft === undefined ? 0 : estimateRecordBytes(draft);
        if (sizeBytes > BATCH_BYTES && drafts.length > 0) break;
        if (draft !== undefined) drafts.push(draft);
        count++;
      }
      return {
        batch: drafts.length === 0 ? undefined : buildBatch({ records: drafts }),
        count,
        written: drafts.length,
      };
    } finally {
      page?.release();
    }
  }

  /** `original` is undefined if the log no longer has the record. Source of the headers: ShareGroupDLQStateManager. */
  #draftOf({ offset, deliveryCount, isRejected }: DeadLetter, original: RecordDraft | undefined): RecordDraft {
    const { key, hosted, config } = this.source;
    const context = {
      topic: hosted.topic,
      partition: key.partition,
      offset,
      group: key.groupId,
      "delivery.count": deliveryCount,
      message: isRejected ? "Offset rejected by client." : "Offset delivery count exceeded the threshold.",
      // Not in Kafka. In a topic that was recreated or restored from a backup, the offset belongs to another record.
      "topic.id": key.topicId,
    };
    const copied = config.deadLetters?.copyRecord === true ? original : undefined;
    return {
      key: copied?.key ?? null,
      value: copied?.value ?? null,
      timestamp: this.host.core.clock.nowMs(),
      headers: [
        ...(original?.headers ?? []).filter((header) => !header.key.startsWith(HEADER_PREFIX)),
        ...Object.entries(context).map(([name, value]) => ({
          key: HEADER_PREFIX + name,
          value: utf8.encode(String(value)),
        })),
      ],
    };
  }
}
