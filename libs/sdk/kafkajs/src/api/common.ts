// Types that producers, consumers and admin clients share. Offsets and timestamps are decimal strings.
import type { logLevel } from "./enums";

// eslint-disable-next-line @typescript-eslint/no-explicit-any -- Programs use these values without a cast, as kafkajs allows.
export type Untyped = any;

export type TopicPartition = { topic: string; partition: number };
export type TopicPartitions = { topic: string; partitions: number[] };
export type TopicPartitionOffset = { topic: string; partition: number; offset: string };
export type TopicPartitionOffsetAndMetadata = TopicPartitionOffset & { metadata?: string | null };
export type PartitionOffset = { partition: number; offset: string };
export type TopicOffsets = { topic: string; partitions: PartitionOffset[] };
export type Offsets = { topics: TopicOffsets[] };
export type OffsetsByTopicPartition = Offsets;

/** A list stands for a repeated header. */
export type IHeaders = Record<string, Buffer | string | (Buffer | string)[] | undefined>;

export type PartitionMetadata = {
  partitionId: number;
  partitionErrorCode: number;
  /** -1 if there is no leader. */
  leader: number;
  replicas: number[];
  isr: number[];
  offlineReplicas?: number[];
};

export type Logger = Record<"error" | "warn" | "info" | "debug", (message: string, extra?: object) => void> & {
  namespace: (namespace: string, level?: logLevel) => Logger;
  setLogLevel: (level: logLevel) => void;
};

export type LoggerEntryContent = { readonly timestamp: string; readonly message: string; [field: string]: Untyped };
export type LogEntry = { namespace: string; level: logLevel; label: string; log: LoggerEntryContent };
export type logCreator = (level: logLevel) => (entry: LogEntry) => void;
