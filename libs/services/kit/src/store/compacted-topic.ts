import { setTimeout as delay } from "node:timers/promises";
import { KafkaError } from "@moldau/base";
import {
  type ClientOptions,
  type Consumer,
  createConsumer,
  createProducer,
  KafkaClientError,
  type Producer,
  type RecordPlace,
} from "@moldau/client";
import type { Log } from "../log";
import { Condition } from "./condition";
import { ensureCompactedTopic, type TopicLayout } from "./ensure-topic";
import { type CreateError, createHttpError } from "./failures";

/** A record with UTF-8 text as its key and value. A null value is a tombstone. */
export interface StoredRecord {
  readonly key: string;
  readonly value: string | null;
  readonly timestampMs?: number | undefined;
}

/** Appends records, and resolves when `apply` has seen them. Await each write before the next. */
export type Write = (records: readonly StoredRecord[]) => Promise<void>;

export interface CompactedTopicOptions extends TopicLayout {
  /**
   * Applies a record to the service's state, in offset order. It returns false for a record that has no meaning for
   * the state. If it throws, the record is logged and skipped.
   */
  readonly apply: (record: StoredRecord, offset: number) => boolean | void;
  /** Called after `apply` has seen a batch of records. */
  readonly onApplied?: (() => void) | undefined;
  /**
   * This callback is for a topic that a mirror may replace. It must discard the state, which `apply` then builds from the new topic.
   */
  readonly onReplaced?: (() => void) | undefined;
  readonly client: ClientOptions;
  /** How long a write is retried. */
  readonly writeTimeoutMs: number;
  readonly log: Log;
  readonly createError?: CreateError | undefined;
}

const POLL_MS = 1_000;
/** How long the reader may make no progress towards an offset that exists. */
const STALL_MS = 30_000;
const decoder = new TextDecoder();

/**
 * A compacted topic, which is read to its end and then followed. Writes are not transactional:
 * Confluent's registry reads uncommitted records, so it would apply aborted ones and wait forever at a marker.
 */
export class CompactedTopic {
  /** Rejects when the topic can no longer be read. */
  readonly ended: Promise<void>;
  private readonly partitions: readonly { topic: string; partition: number }[];
  private consumer: Consumer;
  private readonly createError: CreateError;
  private readonly progress = new Condition();
  private producer: Producer | undefined;
  /** The offset of the next record, by partition. */
  private readonly positions: number[];
  /** Known only with `onReplaced`, after the first records. */
  private topicId: string | undefined;
  /** How often a mirror has replaced the topic. A wait for an offset ends when this changes. */
  private replacements = 0;
  /** The counts of applied and of failed records, by which `beginChange` notices records of other writers. */
  private applied = 0;
  private skipped = 0;
  private isEnded = false;
  private lastCatchUp: Promise<unknown> = Promise.resolve();
  private nextCatchUp: Promise<void> | undefined;

  private constructor(
    private readonly options: CompactedTopicOptions,
    partitionCount: number,
  ) {
    this.partitions = Array.from({ length: partitionCount }, (_, partition) => ({ topic: options.name, partition }));
    this.positions = this.partitions.map(() => 0);
    this.createError = options.createError ?? createHttpError;
    this.consumer = this.newConsumer();
    this.ended = this.follow().finally(() => {
      this.isEnded = true;
      this.progress.notify();
    });
    this.ended.catch(() => undefined);
  }

  /** Creates the topic if necessary, and reads it to its end. */
  static async open(options: CompactedTopicOptions): Promise<CompactedTopic> {
    const topic = new CompactedTopic(options, await ensureCompactedTopic(options));
    try {
      await topic.catchUp();
      return topic;
    } catch (error) {
      await topic.close();
      throw error;
    }
  }

  /**
   * Resolves when all records that were acknowledged before this call are applied. Concurrent calls share a request.
   */
  catchUp(): Promise<void> {
    if (this.nextCatchUp !== undefined) return this.nextCatchUp;
    this.nextCatchUp = this.lastCatchUp.then(async () => {
      this.nextCatchUp = undefined;
      for (let seen = -1; seen !== this.replacements;) {
        seen = this.replacements;
        const ends = await this.options.admin.listOffsets(this.partitions, "latest");
        for (const { topic, partition } of this.partitions)
          await this.reach(partition, ends.get(`${topic}-${partition}`)!, seen);
      }
    });
    this.lastCatchUp = this.nextCatchUp.catch(() => undefined);
    return this.nextCatchUp;
  }

  /** Appends records that do not depend on the current state, and resolves when they have been read back and applied. */
  async append(records: readonly StoredRecord[]): Promise<void> {
    for (const { partition, offset } of await this.send(records)) await this.reach(partition, offset + 1);
  }

  /**
   * Returns a function that writes records which were decided on the current state. A write resolves when its records
   * have been read back and applied. It rejects if any other record has arrived since this call, because the decision
   * did not know that record. Only one write may be in progress.
   */
  beginChange(): Write {
    const { skipped } = this;
    let expected = this.applied;
    return async (records) => {
      await this.append(records);
      expected += records.length;
      if (this.applied === expected && this.skipped === skipped) return;
      const message = `another program wrote to ${this.options.name} at the same time; try again`;
      throw this.createError("concurrentWrite", message);
    };
  }

  async close(): Promise<void> {
    this.isEnded = true;
    await Promise.allSettled([this.consumer.close(), this.producer?.close()]);
  }

  private async send(records: readonly StoredRecord[]): Promise<RecordPlace[]> {
    const { name, client, writeTimeoutMs: timeoutMs } = this.options;
    // A deleted topic must not return with the cluster's default, which is not compaction.
    const settings = { timeoutMs, acks: -1, idempotent: true, lingerMs: 0, allowAutoTopicCreation: false } as const;
    this.producer ??= createProducer({ ...client, ...settings });
    try {
      return await this.producer.sendAll(records.map((record) => ({ topic: name, ...record })));
    } catch (error) {
      if (!(error instanceof KafkaClientError && error.code === KafkaError.MESSAGE_TOO_LARGE)) throw error;
      throw this.createError("recordTooLarge", `the record is too large for ${name} (max.message.bytes)`);
    }
  }

  /**
   * Waits until the partition has been read up to `offset`. It also resolves if the topic is replaced, because the new one may
   * never have that offset.
   */
  private async reach(partition: number, offset: number, replacements = this.replacements): Promise<void> {
    const position = (): number =>
      replacements === this.replacements ? (this.positions[partition] ?? Infinity) : Infinity;
    while (position() < offset) {
      const before = position();
      await this.progress.until(() => position() > before || this.isEnded, STALL_MS);
      if (this.isEnded) await this.ended;
      if (position() === before)
        throw this.createError("readStalled", `${this.options.name} cannot be read beyond offset ${before}`);
    }
  }

  private newConsumer(): Consumer {
    return createConsumer({ ...this.options.client, offsetReset: "none", isInspection: true });
  }

  private assign(): Promise<void> {
    return this.consumer.assign(this.partitions.map((partition) => ({ ...partition, offset: "earliest" })));
  }

  private async follow(): Promise<void> {
    await this.assign();
    while (!this.isEnded) {
      try {
        await this.poll();
      } catch (error) {
        if (this.isEnded) return;
        if (!(error instanceof KafkaClientError && error.retriable)) throw error;
        this.options.log("warn", `cannot read ${this.options.name}; serving the last known state: ${error.message}`);
        await delay(POLL_MS, undefined, { ref: false });
      }
    }
  }

  private async poll(): Promise<void> {
    const { name, apply, onApplied, log } = this.options;
    const records = await this.consumer.poll(POLL_MS);
    if (this.options.onReplaced !== undefined && (await this.isReplaced(records))) return this.startOver();
    for (const { key, value, timestampMs, offset } of records) {
      try {
        const record = { key: decoder.decode(key ?? undefined), value: value && decoder.decode(value), timestampMs };
        if (apply(record, offset) !== false) this.applied++;
      } catch (error) {
        this.skipped++;
        log("warn", `skipped the record at offset ${offset} of ${name}: ${(error as Error).message}`);
      }
    }
    for (const { partition, position } of this.consumer.assignment()) {
      this.positions[partition] = Math.max(this.positions[partition]!, position);
    }
    if (records.length > 0) onApplied?.();
    this.progress.notify();
  }

  /** The consumer continues at the start of a new topic without reporting it, and that start may be at any offset. */
  private async isReplaced(records: readonly { partition: number; offset: number }[]): Promise<boolean> {
    const { admin, name } = this.options;
    const places = [...records, ...this.consumer.assignment().map((each) => ({ ...each, offset: each.position }))];
    if (places.some(({ partition, offset }) => offset >= 0 && offset < this.positions[partition]!)) return true;
    if (records.length === 0) return false;
    // If this fails, the next records cause another attempt.
    const [topic] = await admin.describeTopics([name]).catch(() => []);
    this.topicId ??= topic?.topicId;
    return topic !== undefined && topic.topicId !== this.topicId;
  }

  private async startOver(): Promise<void> {
    if (this.isEnded) return;
    const { consumer, options } = this;
    options.log("info", `the topic ${options.name} has been replaced, and is read from its start`);
    this.consumer = this.newConsumer();
    this.topicId = undefined;
    this.positions.fill(0);
    this.replacements++;
    options.onReplaced!();
    this.progress.notify();
    await Promise.all([this.assign(), consumer.close().catch(() => undefined)]);
  }
}
