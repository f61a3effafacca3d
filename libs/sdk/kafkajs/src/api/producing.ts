import type { IHeaders, Offsets, PartitionMetadata } from "./common";
import type { RetryOptions } from "./config";
import type { CompressionTypes } from "./enums";
import type { Connectable, ProducerEvents } from "./events";

export interface ProducerConfig {
  /** Sends with `acks: -1` are idempotent unless this is false. True also rejects other values of `acks`. */
  idempotent?: boolean;
  transactionalId?: string;
  transactionTimeout?: number;
  createPartitioner?: ICustomPartitioner;
  allowAutoTopicCreation?: boolean;
  /** The limit for each broker. Records keep their order with any value. */
  maxInFlightRequests?: number;
  /** The metadata of topics in use is refreshed every 2 s, so it is always newer than a larger value requires. */
  metadataMaxAge?: number;
  retry?: RetryOptions;
}

export interface Message {
  value: Buffer | string | null;
  key?: Buffer | string | null;
  headers?: IHeaders;
  partition?: number;
  timestamp?: string;
}

interface SendOptions {
  /** -1 (the default), 0 or 1. */
  acks?: number;
  compression?: CompressionTypes;
  /** How long the leader may wait for its followers in one attempt. */
  timeout?: number;
}

export type TopicMessages = { topic: string; messages: Message[] };
export type ProducerRecord = SendOptions & TopicMessages;
export type ProducerBatch = SendOptions & { topicMessages?: TopicMessages[] };

/** The result for one partition. `baseOffset` is the offset of the first message that the call sent to it. */
export type RecordMetadata = { topicName: string; partition: number; errorCode: number } & Partial<
  Record<"baseOffset" | "logAppendTime" | "logStartOffset" | "offset" | "timestamp", string>
>;

/** With `acks: 0`, the result is empty. */
export interface Sender {
  send(record: ProducerRecord): Promise<RecordMetadata[]>;
  sendBatch(batch: ProducerBatch): Promise<RecordMetadata[]>;
}

export interface Producer extends Sender, Connectable<ProducerEvents> {
  transaction(): Promise<Transaction>;
  isIdempotent(): boolean;
}

export interface Transaction extends Sender {
  sendOffsets(offsets: Offsets & { consumerGroupId: string }): Promise<void>;
  /** Waits for the transaction's sends, and rejects if one of them has failed. */
  commit(): Promise<void>;
  abort(): Promise<void>;
  isActive(): boolean;
}

export type PartitionerArgs = { topic: string; message: Message; partitionMetadata: PartitionMetadata[] };
export type ICustomPartitioner = () => (args: PartitionerArgs) => number;
export type DefaultPartitioner = ICustomPartitioner;
export type LegacyPartitioner = ICustomPartitioner;
