// Public types for programs that decide for each partition when to read it, such as stream processors.
import type { ConsumerOptions } from "./consuming";
import type { ClientOptions } from "./common";
import type { TopicPartitionName } from "./outcomes";
import type { IncomingRecord } from "./records";

export interface PartitionReadersOptions
  extends
    ClientOptions,
    Pick<
      ConsumerOptions,
      | "groupId"
      | "isInspection"
      | "rack"
      | "isolation"
      | "maxWaitMs"
      | "fetchBytesMax"
      | "decompressedBytesMax"
      | "onTruncated"
    > {
  /** Called when a reader may have new records, a new end offset or an error. */
  onReadable(): void;
}

/** Readers that share their connections, fetch requests and buffer. They join no group; `groupId` only names one in traces. */
export interface PartitionReaders {
  /**
   * Starts to fetch a partition, which has one reader at a time. With `topicId`, another topic of that name is not read.
   * With `leaderEpoch`, as in a committed offset, a truncation below `offset` is detected.
   */
  open(
    from: TopicPartitionName & { offset: number; topicId?: string | undefined; leaderEpoch?: number | undefined },
  ): PartitionReader;
  close(): Promise<void>;
  /** Closes the readers, for `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}

export interface PartitionReader {
  /** The offset after the records and transaction markers that `read` has passed. */
  readonly position: number;
  /** The high watermark, or with read_committed the last stable offset; -1 before the first response. */
  readonly endOffset: number;
  /** A paused reader fetches nothing, and its buffer may be given to the others. */
  isPaused: boolean;
  /**
   * Returns records that have been fetched, without waiting.
   * @throws KafkaClientError with OFFSET_OUT_OF_RANGE, with INCONSISTENT_TOPIC_ID if the topic was recreated, or with another error
   * that retries cannot fix. The reader then fetches nothing until `seek`.
   */
  read(recordsMax: number): IncomingRecord[];
  /** The leader epoch to commit with `offset`: that of the record before it, or -1 if this reader has not read it. */
  leaderEpochBefore(offset: number): number;
  seek(offset: number): void;
  close(): void;
}
