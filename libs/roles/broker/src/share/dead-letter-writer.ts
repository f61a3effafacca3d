import { backoffMs, KafkaError } from "@moldau/base";
import { rewrite } from "@moldau/compression";
import type { ShareGroupConfig } from "@moldau/config";
import type { SharePartitionId } from "@moldau/metadata";
import {
  buildBatch,
  Codec,
  compressionCodec,
  estimateRecordBytes,
  HEADER_BYTES,
  readBatchHeader,
  RecordCursor,
  type RecordDraft,
} from "@moldau/record-batch";
import type { DeadLetter } from "@moldau/share-partition";
import { aliasTableOf, localName, tenantOwning } from "@moldau/tenants";
import type { HostedPartition } from "../partitions/hosted-partition";
import { acceptsShareDeadLetters, appendDeadLetters } from "../schemas/dead-letters";
import { type DurableRecords, sleep } from "./durable-records";
import { readPage, visitRecords } from "./read-page";
import type { ShareHost } from "./share-host";
import { traceDeadLetters } from "./trace-dead-letters";
import { HEADER_PREFIX } from "./unique-dead-letters";

const RECORDS_MAX = 500;
const BATCH_BYTES = 256 * 1024;
/** A larger letter is compressed at once. */
const PLAIN_BYTES_MAX = 8 * 1024 * 1024;
const BACKOFF = { firstMs: 100, maxMs: 2_000 };

const SIZE_ERRORS: ReadonlySet<number> = new Set([KafkaError.MESSAGE_TOO_LARGE, KafkaError.RECORD_LIST_TOO_LARGE]);

/** The error concerns the records of a batch. The topic may accept other letters. */
class RejectedLettersError extends Error {}

/** The leader of the dead-letter topic has moved, or has not responded. */
class UnreachedLeaderError extends Error {}

/** Kafka counts an unreached leader as a failure only after this many attempts. Source: ShareGroupDLQStateManager. */
const KAFKA_ATTEMPTS = 5;

const utf8 = new TextEncoder();

/** The share-partition whose records have failed. */
interface Source {
  readonly key: SharePartitionId;
  readonly hosted: HostedPartition;
  readonly config: ShareGroupConfig;
  serve(): void;
}

/**
 * Appends the dead letters of a share-partition to the group's dead-letter topic (KIP-1191). Kafka drops a record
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

  /** Empty unless a dead letter waits after a failed attempt. */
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
    // A letter that the topic rejects must not hold up the others, so the search continues after it and then wraps around.
    let fromOffset = 0;
    let lettersMax = RECORDS_MAX;
    let retries = 0;
    while (!state.isClosed) {
      const letters = state.records.deadLetters(lettersMax, fromOffset);
      if (letters.length === 0) {
        if (fromOffset === 0) break;
        fromOffset = 0;
        continue;
      }
      host.metrics.deadLetterRequests.cell(groupId).value++;
      try {
        for (const { offset } of await this.#write(letters)) state.records.onDeadLetterWritten(offset);
        if (fromOffset === 0) this.#problem = "";
        lettersMax = Math.min(RECORDS_MAX, 2 * lettersMax);
        retries = 0;
        source.serve();
      } catch (error) {
        if (!(error instanceof UnreachedLeaderError) || retries + 1 >= KAFKA_ATTEMPTS)
          host.metrics.failedDeadLetterRequests.cell(groupId).value++;
        const { offset } = letters[0]!;
        if (error instanceof RejectedLettersError) {
          // The letters are sent one at a time, to find the one that the topic rejects.
          lettersMax = 1;
          if (letters.length > 1) continue;
          fromOffset = offset + 1;
        }
        this.#problem = (error as Error).message;
        host.log.warn({ groupId, partition: source.hosted.name, offset }, `dead letters are waiting: ${this.#problem}`);
        await sleep(host, backoffMs(BACKOFF, retries++, Math.random()));
      }
    }
    this.#problem = "";
    this.#isRunning = false;
  }

  /**
   * Writes the first letters, as many as fit into one batch, and returns them. Throws an error whose message is shown to the
   * operator.
   */
  async #write(letters: readonly DeadLetter[]): Promise<readonly DeadLetter[]> {
    const { metrics } = this.host;
    const { key, config } = this.source;
    const topic = this.#topic(config.deadLetters!.topic);
    const { drafts, count, codec } = await this.#draftsOf(letters);
    if (drafts.length === 0) return letters.slice(0, count);
    const cannotWrite = `the dead-letter topic ${topic.name} cannot be written`;
    // Only the attempt that succeeds is recorded.
    const spans = traceDeadLetters(this.host.context, drafts, { topic: topic.name, groupId: key.groupId });
    let errorCode = 0;
    let reason = "";
    for await (const batch of this.#formsOf(drafts, codec)) {
      ({ errorCode, reason } = await appendDeadLetters(this.host.context, topic, key.partition, batch).catch(
        (cause: Error) => Promise.reject(new UnreachedLeaderError(`${cannotWrite}: ${cause.message}`, { cause })),
      ));
      if (!SIZE_ERRORS.has(errorCode)) break;
    }
    if (SIZE_ERRORS.has(errorCode) || errorCode === KafkaError.INVALID_RECORD) {
      throw new RejectedLettersError(`the dead-letter topic ${topic.name} rejects a record: ${reason}`);
    }
    if (errorCode === KafkaError.NOT_LEADER_OR_FOLLOWER) throw new UnreachedLeaderError(`${cannotWrite}: ${reason}`);
    if (errorCode !== KafkaError.NONE) throw new Error(`${cannotWrite}: ${reason}`);
    for (const span of spans) span.end("the job has failed");
    metrics.deadLetters.cell(key.groupId).value += drafts.length;
    return letters.slice(0, count);
  }

  /**
   * Yields the batches to try in order: the plain batch and, for a single letter, a compressed one and then one without the
   * record's copy. `codec` is that of the original batch, with which the record fitted into its own topic.
   */
  async *#formsOf(drafts: readonly RecordDraft[], codec: number): AsyncGenerator<Uint8Array> {
    const plain = buildBatch({ records: drafts });
    if (plain.length <= PLAIN_BYTES_MAX) yield plain;
    if (drafts.length > 1) return;
    const header = { ...readBatchHeader(plain, 0), attributes: codec === Codec.none ? Codec.gzip : codec };
    const records = plain.subarray(HEADER_BYTES);
    // This keeps the single record, and compresses it with the codec in `header`.
    yield await rewrite(new RecordCursor(header, records, 0, records.length), Uint8Array.of(1), undefined);
    this.host.log.warn(
      { groupId: this.source.key.groupId, partition: this.source.hosted.name },
      "a dead letter has no copy of its record, which is too large; raise max.message.bytes of the dead-letter topic",
    );
    const { headers, timestamp } = drafts[0]!;
    const omitted = { key: `${HEADER_PREFIX}copy.omitted`, value: utf8.encode("true") };
    yield buildBatch({
      records: [{ timestamp, headers: [...headers!.filter(({ key }) => key.startsWith(HEADER_PREFIX)), omitted] }],
    });
  }

  #topic(name: string) {
    const { observer, config } = this.host.context;
    const prefix = config.string("errors.deadletterqueue.topic.name.prefix");
    if (!localName(observer.image, name).startsWith(prefix)) {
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

  /**
   * Builds the records for the first letters. `count` is the number of letters that they cover, and `codec` is the codec of the
   * first record's original batch.
   */
  async #draftsOf(letters: readonly DeadLetter[]): Promise<{ drafts: RecordDraft[]; count: number; codec: number }> {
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
      let codec: number = Codec.none;
      let sizeBytes = 0;
      let opened: unknown;
      for (const letter of covered) {
        const batch = page?.batches.find(({ lastOffset }) => lastOffset >= letter.offset);
        if (batch !== undefined && batch !== opened) {
          opened = batch;
          await visitRecords(batch, (record) => {
            if (originals.has(record.offset)) {
              originals.set(record.offset, copyRecord(record));
            }
          });
        }
        const isInGaplessBatch =
          batch !== undefined &&
          batch.baseOffset <= letter.offset &&
          batch.header.recordCount > batch.header.lastOffsetDelta;
        const original = originals.get(letter.offset);
        // An offset that compaction has emptied fails together with its batch, unless a consumer reports it as a gap. It has
        // no record, so it gets no dead letter.
        const isGap = original === undefined && page !== undefined && !isInGaplessBatch && !letter.isRejected;
        const draft = isGap ? undefined : this.#draftOf(letter, original);
        sizeBytes += draft === undefined ? 0 : estimateRecordBytes(draft);
        if (sizeBytes > BATCH_BYTES && drafts.length > 0) break;
        if (drafts.length === 0) codec = compressionCodec(batch?.header.attributes ?? 0);
        if (draft !== undefined) drafts.push(draft);
        count++;
      }
      return { drafts, count, codec };
    } finally {
      page?.release();
    }
  }

  /** `original` is undefined if the log no longer has the record. Source of the headers: ShareGroupDLQStateManager. */
  #draftOf({ offset, deliveryCount, isRejected, failure }: DeadLetter, original: RecordDraft | undefined): RecordDraft {
    const { key, hosted, config } = this.source;
    // Gateways do not map the contents of records, so a tenant's dead letters get its own names here.
    const { image } = this.host.context.observer;
    const { name: tenant, prefix = "" } = tenantOwning(image, key.groupId) ?? {};
    const alias = tenant === undefined ? undefined : aliasTableOf(image, tenant).aliases.get(hosted.topic)?.name;
    const context = {
      topic: alias ?? (hosted.topic.startsWith(prefix) ? hosted.topic.slice(prefix.length) : hosted.topic),
      partition: key.partition,
      offset,
      group: key.groupId.slice(prefix.length),
      "delivery.count": deliveryCount,
      message: failure || (isRejected ? "Offset rejected by client." : "Offset delivery count exceeded the threshold."),
      // Not in Kafka. In a topic that was recreated or restored from a backup, the offset belongs to another record.
      "topic.id": key.topicId,
      // Not in Kafka. An offset can fail again after a reset of the group, or belong to a new record after a truncation.
      "failure.id": `${this.state.stateEpoch}-${original?.timestamp ?? 0}`,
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

function copyRecord(record: RecordCursor): RecordDraft {
  const copy = (view: Uint8Array | null) => view && new Uint8Array(view);
  const headers = record.headers().map(({ key, value }) => ({ key, value: copy(value) }));
  return { key: copy(record.key()), value: copy(record.value()), headers, timestamp: record.timestamp };
}
