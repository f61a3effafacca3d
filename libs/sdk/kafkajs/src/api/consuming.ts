import type { GroupDescription } from "./admin";
import type { PartitionAssigner } from "./assigning";
import type {
  IHeaders,
  Offsets,
  TopicPartition,
  TopicPartitionOffset,
  TopicPartitionOffsetAndMetadata,
  TopicPartitions,
} from "./common";
import type { RetryOptions } from "./config";
import type { Connectable, ConsumerEvents } from "./events";

export interface ConsumerConfig {
  groupId: string;
  partitionAssigners?: PartitionAssigner[];
  /** Default: 30 s. Heartbeats continue while a handler runs. */
  sessionTimeout?: number;
  /** How long a rebalance waits for a running handler. Default: 60 s. */
  rebalanceTimeout?: number;
  heartbeatInterval?: number;
  minBytes?: number;
  maxBytes?: number;
  maxBytesPerPartition?: number;
  maxWaitTimeInMs?: number;
  readUncommitted?: boolean;
  rackId?: string;
  allowAutoTopicCreation?: boolean;
  metadataMaxAge?: number;
  /** One fetch is in flight to each broker, which satisfies any limit. */
  maxInFlightRequests?: number;
  retry?: RetryOptions;
}

export interface Consumer extends Connectable<ConsumerEvents> {
  /** A regular expression selects among the topics that exist at the time of the call. */
  subscribe(subscription: ConsumerSubscribeTopics | ConsumerSubscribeTopic): Promise<void>;
  /** Resolves after the consumer has joined its group, or has crashed. */
  run(config?: ConsumerRunConfig): Promise<void>;
  /** Waits for running handlers, and leaves the group. */
  stop(): Promise<void>;
  /** Each offset is that of the next message to read. */
  commitOffsets(offsets: TopicPartitionOffsetAndMetadata[]): Promise<void>;
  /** The offset "-2" is the start of the partition, and "-1" its end. */
  seek(to: TopicPartitionOffset): void;
  pause(topics: TopicSelection[]): void;
  resume(topics: TopicSelection[]): void;
  paused(): TopicPartitions[];
  describeGroup(): Promise<GroupDescription>;
}

/** Without `partitions`, it selects the whole topic. */
export type TopicSelection = { topic: string; partitions?: number[] };
export type ConsumerSubscribeTopic = { topic: string | RegExp; fromBeginning?: boolean };
export type ConsumerSubscribeTopics = { topics: (string | RegExp)[]; fromBeginning?: boolean };

export type ConsumerRunConfig = {
  eachMessage?: EachMessageHandler;
  eachBatch?: EachBatchHandler;
  /** Whether a batch counts as processed when `eachBatch` returns. Default: true. */
  eachBatchAutoResolve?: boolean;
  partitionsConsumedConcurrently?: number;
  /** Commits after each batch, and within one after the interval or the threshold. Default: true. */
  autoCommit?: boolean;
  autoCommitInterval?: number | null;
  autoCommitThreshold?: number | null;
};

type MessageFields = {
  offset: string;
  timestamp: string;
  attributes: number;
  key: Buffer | null;
  value: Buffer | null;
};
export type RecordBatchEntry = MessageFields & { headers: IHeaders; size?: never };
/** The format before Kafka 0.11, which is never delivered. */
export type MessageSetEntry = MessageFields & { headers?: never; size: number };
export type KafkaMessage = RecordBatchEntry | MessageSetEntry;

export interface Batch extends TopicPartition {
  messages: KafkaMessage[];
  /** The last stable offset, unless the consumer has `readUncommitted`. */
  highWatermark: string;
  isEmpty(): boolean;
  firstOffset(): string | null;
  /** Includes the transaction markers and aborted records after the last message. */
  lastOffset(): string;
  offsetLag(): string;
  offsetLagLow(): string;
}

interface HandlerControls {
  /** Rejects during a rebalance, so that a long handler ends early. */
  heartbeat(): Promise<void>;
  /** Pauses this partition, and returns a function that resumes it. */
  pause(): () => void;
}

export interface EachMessagePayload extends HandlerControls, TopicPartition {
  message: KafkaMessage;
}

export interface EachBatchPayload extends HandlerControls {
  batch: Batch;
  /** Marks the messages up to and including this offset as processed. */
  resolveOffset(offset: string): void;
  uncommittedOffsets(): Offsets;
  commitOffsetsIfNecessary(offsets?: Offsets): Promise<void>;
  isRunning(): boolean;
  /** Whether `seek` was called for this partition. */
  isStale(): boolean;
}

export type EachMessageHandler = (payload: EachMessagePayload) => Promise<void>;
export type EachBatchHandler = (payload: EachBatchPayload) => Promise<void>;
export type ConsumerEachMessagePayload = EachMessagePayload;
export type ConsumerEachBatchPayload = EachBatchPayload;
