import { setTimeout as delay } from "node:timers/promises";
import { KafkaError } from "@moldau/base";
import {
  type Admin,
  type ClientOptions,
  type Consumer,
  createConsumer,
  createProducer,
  KafkaClientError,
  type Producer,
} from "@moldau/client";
import type { Log } from "../log";
import { Condition } from "./condition";
import { type CreateError, createHttpError } from "./failures";

/** A record with UTF-8 text as its key and value. A null value is a tombstone. */
export interface StoredRecord {
  readonly key: string;
  readonly value: string | null;
  readonly timestampMs?: number | undefined;
}

/** Appends records, and resolves when `apply` has seen them. Await each write before the next. */
export type Write = (records: readonly StoredRecord[]) => Promise<void>;

export interface CompactedTopicOptions {
  readonly name: string;
  /**
   * Applies a record to the service's state, in offset order. It returns false for a record that has no meaning for
   * the state. If it throws, the record is logged and skipped.
   */
  readonly apply: (record: StoredRecord) => boolean | void;
  readonly client: ClientOptions;
  /** Stays open when the topic is closed. */
  readonly admin: Admin;
  /** The replication factor of a new topic. A cluster with fewer brokers gets a lower one. */
  readonly replicationFactor: number;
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
 * A compacted topic with one partition, which is read to its end and then followed. Writes are not transactional:
 * Confluent's registry reads uncommitted records, so it would apply aborted ones and wait forever at a marker.
 */
export class CompactedTopic {
  /** Rejects when the topic can no longer be read. */
  readonly ended: Promise<void>;
  private readonly partition: { topic: string; partition: number };
  private readonly consumer: Consumer;
  private readonly createError: CreateError;
  private readonly progress = new Condition();
  private producer: Producer | undefined;
  /** The offset of the next record. */
  private position = 0;
  private applied = 0;
  private skipped = 0;
  private isEnded = false;
  private lastCatchUp: Promise<unknown> = Promise.resolve();
  private nextCatchUp: Promise<void> | undefined;

  private constructor(private readonly options: CompactedTopicOptions) {
    this.partition = { topic: options.name, partition: 0 };
    this.createError = options.createError ?? createHttpError;
    this.consumer = createConsumer({ ...options.client, offsetReset: "none" });
    this.ended = this.follow().finally(() => {
      this.isEnded = true;
      this.progress.notify();
    });
    this.ended.catch(() => undefined);
  }

  /** Creates the topic if necessary, and reads it to its end. */
  static async open(options: CompactedTopicOptions): Promise<CompactedTopic> {
    await ensureTopic(options);
    const topic = new CompactedTopic(options);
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
      const [end] = (await this.options.admin.listOffsets([this.partition], "latest")).values();
      await this.reach(end!);
    });
    this.lastCatchUp = this.nextCatchUp.catch(() => undefined);
    return this.nextCatchUp;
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
      await this.reach((await this.send(records)) + 1);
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

  /** Resolves with the offset of the last record. */
  private async send(records: readonly StoredRecord[]): Promise<number> {
    const { name, client, writeTimeoutMs: timeoutMs } = this.options;
    this.producer ??= createProducer({ ...client, timeoutMs, acks: -1, idempotent: true, lingerMs: 0 });
    try {
      const results = await this.producer.sendAll(records.map((record) => ({ ...this.partition, ...record })));
      return results.at(-1)!.offset;
    } catch (error) {
      if (!hasCode(error, KafkaError.MESSAGE_TOO_LARGE)) throw error;
      throw this.createError("recordTooLarge", `the record is too large for ${name} (max.message.bytes)`);
    }
  }

  private async reach(offset: number): Promise<void> {
    while (this.position < offset) {
      const before = this.position;
      await this.progress.until(() => this.position > before || this.isEnded, STALL_MS);
      if (this.isEnded) await this.ended;
      if (this.position === before)
        throw this.createError("readStalled", `${this.options.name} cannot be read beyond offset ${before}`);
    }
  }

  private async follow(): Promise<void> {
    await this.consumer.assign([{ ...this.partition, offset: "earliest" }]);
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
    const { name, apply, log } = this.options;
    for (const { key, value, timestampMs, offset } of await this.consumer.poll(POLL_MS)) {
      try {
        const record = { key: decoder.decode(key ?? undefined), value: value && decoder.decode(value), timestampMs };
        if (apply(record) !== false) this.applied++;
      } catch (error) {
        this.skipped++;
        log("warn", `skipped the record at offset ${offset} of ${name}: ${(error as Error).message}`);
      }
    }
    this.position = Math.max(this.position, this.consumer.assignment()[0]?.position ?? 0);
    this.progress.notify();
  }
}

async function ensureTopic({ admin, name, replicationFactor }: CompactedTopicOptions): Promise<void> {
  const existing = (await admin.listTopics()).find((topic) => topic.name === name);
  if (existing === undefined) {
    return createTopic(admin, name, Math.min(replicationFactor, (await admin.describeCluster()).nodes.length));
  }
  const configs = await admin.describeConfigs({ type: "topic", name });
  const policy = configs.find((config) => config.name === "cleanup.policy")?.value;
  if (policy === "compact" && existing.partitions === 1) return;
  // Retention would delete state that is still in use, and several partitions have no common order.
  throw new Error(
    `the topic ${name} has ${existing.partitions} partitions and cleanup.policy=${policy}; it needs one partition and cleanup.policy=compact`,
  );
}

async function createTopic(admin: Admin, name: string, replicationFactor: number): Promise<void> {
  try {
    await admin.createTopic({ name, partitions: 1, replicationFactor, configs: { "cleanup.policy": "compact" } });
  } catch (error) {
    // Another node has started at the same time.
    if (hasCode(error, KafkaError.TOPIC_ALREADY_EXISTS)) return;
    // Moldau's coordinators count as nodes, but hold no replicas.
    if (replicationFactor === 1 || !hasCode(error, KafkaError.INVALID_REPLICATION_FACTOR)) throw error;
    await createTopic(admin, name, replicationFactor - 1);
  }
}

const hasCode = (error: unknown, code: number): boolean => error instanceof KafkaClientError && error.code === code;
