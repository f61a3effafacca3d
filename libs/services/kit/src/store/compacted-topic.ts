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
  readonly client: ClientOptions;
  /** For a topic that others write in transactions. Default: read_uncommitted. */
  readonly isolation?: "read_committed" | undefined;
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
  private readonly consumer: Consumer;
  private readonly createError: CreateError;
  private readonly progress = new Condition();
  private producer: Producer | undefined;
  /** The offset of the next record, by partition. */
  private readonly positions: number[];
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
    this.consumer = createConsumer({ ...options.client, offsetReset: "none", isolation: options.isolation });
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
      const ends = await this.options.admin.listOffsets(this.partitions, "latest");
      for (const { topic, partition } of this.partitions)
        await this.reach(partition, ends.get(`${topic}-${partition}`)!);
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
    this.producer ??= createProducer({ ...client, timeoutMs, acks: -1, idempotent: true, lingerMs: 0 });
    try {
      return await this.producer.sendAll(records.map((record) => ({ topic: name, ...record })));
    } catch (error) {
      if (!(error instanceof KafkaClientError && error.code === KafkaError.MESSAGE_TOO_LARGE)) throw error;
      throw this.createError("recordTooLarge", `the record is too large for ${name} (max.message.bytes)`);
    }
  }

  private async reach(partition: number, offset: number): Promise<void> {
    const position = (): number => this.positions[partition] ?? Infinity;
    while (position() < offset) {
      const before = position();
      await this.progress.until(() => position() > before || this.isEnded, STALL_MS);
      if (this.isEnded) await this.ended;
      if (position() === before)
        throw this.createError("readStalled", `${this.options.name} cannot be read beyond offset ${before}`);
    }
  }

  private async follow(): Promise<void> {
    await this.consumer.assign(this.partitions.map((partition) => ({ ...partition, offset: "earliest" })));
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
}
