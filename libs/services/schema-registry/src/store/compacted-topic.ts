import { setTimeout as delay } from "node:timers/promises";
import { KafkaError } from "@moldau/base";
import {
  type Admin,
  type Consumer,
  createConsumer,
  createProducer,
  KafkaClientError,
  type Producer,
} from "@moldau/client";
import { Code, RegistryError, type TopicRecord } from "@moldau/schemas";
import type { NodeSettings } from "../options";
import { Condition } from "./condition";

const POLL_MS = 1_000;
/** How long the reader may make no progress towards an offset that exists. */
const STALL_MS = 30_000;
const decoder = new TextDecoder();

/**
 * A topic with one partition that is read completely and then followed. Records are plain ones: Confluent's registry reads uncommitted, and
 * would apply aborted records and wait for ever for the offset of a marker.
 */
export class CompactedTopic {
  /** The offset of the next record. */
  position = 0;
  /** Rejects when the topic can no longer be read. */
  readonly ended: Promise<void>;
  private readonly partition: { topic: string; partition: number };
  private readonly consumer: Consumer;
  private producer: Producer | undefined;
  private readonly progress = new Condition();
  private isEnded = false;
  private asking: Promise<unknown> = Promise.resolve();
  private nextCatchUp: Promise<void> | undefined;

  /** `apply` may throw for a record that it skips. */
  private constructor(
    readonly name: string,
    private readonly settings: NodeSettings,
    private readonly admin: Admin,
    private readonly apply: (record: TopicRecord) => void,
  ) {
    this.partition = { topic: name, partition: 0 };
    this.consumer = createConsumer({ ...settings.client, offsetReset: "none" });
    this.ended = this.follow().finally(() => {
      this.isEnded = true;
      this.progress.notify();
    });
    this.ended.catch(() => undefined);
  }

  /** Creates the topic if necessary, and reads it to its end. */
  static async open(
    name: string,
    settings: NodeSettings,
    admin: Admin,
    apply: (record: TopicRecord) => void,
  ): Promise<CompactedTopic> {
    await ensureTopic(admin, name, settings.replicationFactor);
    const topic = new CompactedTopic(name, settings, admin, apply);
    try {
      await topic.catchUp();
      return topic;
    } catch (error) {
      await topic.close();
      throw error;
    }
  }

  /** Resolves when all that was acknowledged before this call is applied. Concurrent callers share a request. */
  catchUp(): Promise<void> {
    if (this.nextCatchUp !== undefined) return this.nextCatchUp;
    this.nextCatchUp = this.asking.then(async () => {
      this.nextCatchUp = undefined;
      const [end] = (await this.admin.listOffsets([this.partition], "latest")).values();
      await this.reach(end!);
    });
    this.asking = this.nextCatchUp.catch(() => undefined);
    return this.nextCatchUp;
  }

  /** Resolves when the records were read back. */
  async write(records: readonly TopicRecord[]): Promise<void> {
    // Retries end with the session, after which another node may lead.
    const { client, sessionTimeoutMs: timeoutMs } = this.settings;
    const producer = (this.producer ??= createProducer({
      ...client,
      timeoutMs,
      acks: -1,
      idempotent: true,
      lingerMs: 0,
    }));
    try {
      const places = await producer.sendAll(records.map((record) => ({ ...this.partition, ...record })));
      await this.reach(places.at(-1)!.offset + 1);
    } catch (error) {
      if (!hasCode(error, KafkaError.MESSAGE_TOO_LARGE)) throw error;
      throw new RegistryError(Code.tooLarge, `the record is too large for ${this.name} (max.message.bytes)`);
    }
  }

  async close(): Promise<void> {
    this.isEnded = true;
    await Promise.allSettled([this.consumer.close(), this.producer?.close()]);
  }

  private async reach(offset: number): Promise<void> {
    while (this.position < offset) {
      const before = this.position;
      await this.progress.until(() => this.position > before || this.isEnded, STALL_MS);
      if (this.isEnded) await this.ended;
      if (this.position === before)
        throw new RegistryError(Code.timedOut, `${this.name} cannot be read beyond offset ${before}`);
    }
  }

  private async follow(): Promise<void> {
    await this.consumer.assign([{ ...this.partition, offset: "earliest" }]);
    while (!this.isEnded) {
      try {
        await this.readSome();
      } catch (error) {
        if (this.isEnded) return;
        if (!(error instanceof KafkaClientError && error.retriable)) throw error;
        this.settings.log("warn", `cannot read ${this.name}; serving what is known: ${error.message}`);
        await delay(POLL_MS, undefined, { ref: false });
      }
    }
  }

  private async readSome(): Promise<void> {
    for (const { key, value, timestampMs, offset } of await this.consumer.poll(POLL_MS)) {
      try {
        this.apply({ key: decoder.decode(key ?? undefined), value: value && decoder.decode(value), timestampMs });
      } catch (error) {
        this.settings.log(
          "warn",
          `skipped the record at offset ${offset} of ${this.name}: ${(error as Error).message}`,
        );
      }
    }
    this.position = Math.max(this.position, this.consumer.assignment()[0]?.position ?? 0);
    this.progress.notify();
  }
}

async function ensureTopic(admin: Admin, name: string, replicasMax: number): Promise<void> {
  const existing = (await admin.listTopics()).find((topic) => topic.name === name);
  if (existing === undefined) {
    return createTopic(admin, name, Math.min(replicasMax, (await admin.describeCluster()).nodes.length));
  }
  const policy = (await admin.describeConfigs({ type: "topic", name })).find(
    (each) => each.name === "cleanup.policy",
  )?.value;
  if (policy === "compact" && existing.partitions === 1) return;
  // Brokers would delete old schemas, and the records that use them could not be read any more.
  throw new Error(
    `the topic ${name} has ${existing.partitions} partitions and cleanup.policy=${policy}; it needs one partition, and compact`,
  );
}

async function createTopic(admin: Admin, name: string, replicationFactor: number): Promise<void> {
  try {
    await admin.createTopic({ name, partitions: 1, replicationFactor, configs: { "cleanup.policy": "compact" } });
  } catch (error) {
    // Another node has started at the same time.
    if (hasCode(error, KafkaError.TOPIC_ALREADY_EXISTS)) return;
    // Moldau's coordinators are nodes, too, but hold no replicas.
    if (replicationFactor === 1 || !hasCode(error, KafkaError.INVALID_REPLICATION_FACTOR)) throw error;
    await createTopic(admin, name, replicationFactor - 1);
  }
}

const hasCode = (error: unknown, code: number): boolean => error instanceof KafkaClientError && error.code === code;
