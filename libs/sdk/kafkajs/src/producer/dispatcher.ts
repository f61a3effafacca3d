import type {
  ClientParts,
  Producer,
  ProducerHooks,
  ProducerQueue,
  RecordToSend,
  TopicDescription,
  TransactionalProducer,
} from "@moldau/client";
import {
  type ICustomPartitioner,
  KafkaJSNonRetriableError,
  KafkaJSTopicMetadataNotLoaded,
  type PartitionMetadata,
  type ProducerConfig,
  type RecordMetadata,
  type TopicMessages,
} from "../api";
import { integerOf } from "../arguments";
import { partitionMetadataOf } from "../partitions";
import { Partitioners } from "./partitioners";
import type { Send } from "./read-send";
import { recordOf } from "./record-of";
import { type LatestResponse, SendResult } from "./send-result";

/** Partitions the messages of a connected producer, and passes them to the client's producers in the order of the calls. */
export class Dispatcher {
  /** The coordinator has not confirmed the last abort, so the next transaction repeats it first. */
  isAbortPending = false;
  /** kafkajs sets `acks` for each send, but a producer of the client has one value, so there is a producer for each. */
  private readonly byAcks = new Map<number, Producer & ProducerQueue>();
  private ofTransactions: (TransactionalProducer & ProducerQueue) | undefined;
  /** Each response overwrites this object, which all `SendResult`s share. */
  private readonly response: LatestResponse = { logAppendTimeMs: -1, logStartOffset: -1 };
  private readonly hooks: ProducerHooks;
  private readonly metadata = new WeakMap<TopicDescription, PartitionMetadata[]>();
  /** For each topic, the last send that waits for metadata. Later sends to the topic wait behind it. */
  private readonly waiting = new Map<string, Promise<unknown>>();
  /** The client hashes keys as the default partitioner does, but without a Buffer for each. */
  private readonly leavesKeysToClient: boolean;

  constructor(
    private readonly parts: ClientParts,
    private readonly config: ProducerConfig,
    private readonly partitioner: ReturnType<ICustomPartitioner>,
  ) {
    this.leavesKeysToClient = [undefined, Partitioners.DefaultPartitioner].includes(config.createPartitioner);
    this.hooks = {
      requestsMax: config.maxInFlightRequests || undefined,
      callOf: (listener) => (listener as SendResult).settings,
      onResponse: ({ logAppendTimeMs, logStartOffset }) => {
        this.response.logAppendTimeMs = logAppendTimeMs;
        this.response.logStartOffset = logStartOffset;
      },
    };
  }

  transactional(transactionalId: string): TransactionalProducer & ProducerQueue {
    const { transactionTimeout: transactionTimeoutMs, allowAutoTopicCreation } = this.config;
    const options = { transactionalId, transactionTimeoutMs, allowAutoTopicCreation, lingerMs: 0 };
    return (this.ofTransactions ??= this.parts.transactionalProducer(options, this.hooks));
  }

  send(send: Send, queue: ProducerQueue = this.producerFor(send.acks)): Promise<RecordMetadata[]> {
    const isReady = send.topicMessages.every(({ topic }) => this.parts.topic(topic) && !this.waiting.has(topic));
    return isReady ? this.enqueue(send, queue).promise : this.sendAfterLookup(send, queue);
  }

  /** Completes the sends, whose failures go to their callers, and aborts an open transaction. */
  async close(): Promise<void> {
    await Promise.allSettled(this.waiting.values());
    const producers = [...this.byAcks.values()];
    await Promise.allSettled(producers.map((producer) => producer.flush()));
    await this.ofTransactions?.close().catch(() => undefined);
    await Promise.allSettled(producers.map((producer) => producer.close()));
  }

  private async sendAfterLookup(send: Send, queue: ProducerQueue): Promise<RecordMetadata[]> {
    const topics = [...new Set(send.topicMessages.map(({ topic }) => topic))];
    const unknown = topics.filter((topic) => !this.parts.topic(topic));
    const autoCreate = this.config.allowAutoTopicCreation ?? true;
    const found = unknown.length > 0 ? this.parts.findTopics(unknown, { autoCreate }) : Promise.resolve();
    const enqueued = Promise.allSettled([found, ...topics.flatMap((topic) => this.waiting.get(topic) ?? [])])
      .then(() => found)
      .then(() => this.enqueue(send, queue))
      .finally(() => {
        for (const topic of topics) if (this.waiting.get(topic) === enqueued) this.waiting.delete(topic);
      });
    for (const topic of topics) this.waiting.set(topic, enqueued);
    return (await enqueued).promise;
  }

  private enqueue({ topicMessages, settings }: Send, queue: ProducerQueue): SendResult {
    const records: RecordToSend[] = [];
    for (const each of topicMessages) this.partition(each, records);
    const result = new SendResult(records.length, settings, this.response);
    for (const record of records) queue.enqueue(record, result);
    return result;
  }

  private partition({ topic, messages }: TopicMessages, records: RecordToSend[]): void {
    const partitionMetadata = this.metadataOf(topic);
    const nowMs = Date.now();
    for (const message of messages) {
      const record = recordOf(topic, message, nowMs);
      if (!this.leavesKeysToClient || record.key === null || message.partition !== undefined) {
        const chosen = this.partitioner({ topic, partitionMetadata, message });
        record.partition = integerOf(chosen);
        if (!(record.partition >= 0))
          throw new KafkaJSNonRetriableError(`Invalid partition ${chosen} for topic "${topic}"`);
      }
      records.push(record);
    }
  }

  private metadataOf(name: string): PartitionMetadata[] {
    const topic = this.parts.topic(name);
    if (topic === undefined)
      throw new KafkaJSTopicMetadataNotLoaded(`The topic ${name} no longer exists`, { topic: name });
    let metadata = this.metadata.get(topic);
    if (metadata === undefined) {
      metadata = partitionMetadataOf(topic);
      this.metadata.set(topic, metadata);
    }
    return metadata;
  }

  private producerFor(acks: Send["acks"]): ProducerQueue {
    let producer = this.byAcks.get(acks);
    if (producer === undefined) {
      const { idempotent, allowAutoTopicCreation } = this.config;
      producer = this.parts.producer({ acks, idempotent, allowAutoTopicCreation, lingerMs: 0 }, this.hooks);
      this.byAcks.set(acks, producer);
    }
    return producer;
  }
}
