// Messages between the run and its client processes.
/** A topic of the run. */
export interface TopicPlan {
  name: string;
  partitions: number;
}

/**
 * Kinds that begin with `rdkafka` use librdkafka, the others this repository's client. `next-group-consumer` is a member of a second
 * group, with the protocol of KIP-848.
 */
export type ClientKind =
  | "producer"
  | "assign-consumer"
  | "group-consumer"
  | "next-group-consumer"
  | "share-consumer"
  | "share-worker"
  | "final-reader"
  | "auditor"
  | "administrator"
  | "prober"
  | "rdkafka-producer"
  | "rdkafka-consumer"
  | "rdkafka-committed-consumer"
  | "rdkafka-transactor"
  | "rdkafka-transformer";

/** Task of a client process, passed as JSON in its first argument. */
export interface ClientTask {
  kind: ClientKind;
  /** Name of the process; a restarted client gets a new one. */
  process: string;
  bootstrap: readonly string[];
  topics: readonly TopicPlan[];
  historyFile: string;
  /** Metadata changes and the final metadata; not part of the history. */
  metadataFile: string;
  /** Start of the run's clock, on the monotonic clock of machine.ts. */
  originMs: number;
  /** Sends a second, of a producer. */
  rate: number;
  group: string;
  /** How often a member of a group commits. */
  commitEveryMs: number;
  /** Settings for clients of librdkafka, beside those of their kind. */
  librdkafkaSettings: Readonly<Record<string, number>>;
  /**
   * librdkafka fails a transaction, and discards its queued records, if the group's coordinator leaves the metadata while
   * it sends the offsets. A run that expects every record to be acknowledged has them flushed before.
   */
  flushesBeforeOffsets: boolean;
  /** Some records belong to transactions: the final reader also reads with read_committed. */
  transactions: boolean;
  /** Transactional producers register here once initialised, so that the next one with the same id knows which it fenced. */
  fencesDirectory: string;
}

/** Once a second, from a client to the run. */
export interface ClientProgress {
  type: "progress";
  acked: number;
  unknown: number;
  polled: number;
  committed: number;
  /** Transactions that ended as intended. */
  transactions: number;
  /** Records between the consumer's positions and the high watermarks it knows. */
  lag: number;
  /** Next offset of each assigned partition, by partition name. */
  positions?: Record<string, number>;
  /** From the final reader: the offset after the last record of each partition, and after the last one under read_committed. */
  ends?: Record<string, number>;
  committedEnds?: Record<string, number>;
  error?: string;
}

/** `probe` makes a prober send one record to each of these partitions of the first topic at once. */
export type ToClient = { type: "stop" } | { type: "probe"; id: number; partitions: readonly number[] };

/** Times of the probes' acknowledgements, on the run's clock. */
export interface Probed {
  type: "probed";
  id: number;
  endMs: readonly number[];
}

export type FromClient = ClientProgress | Probed;

export const partitionName = (topic: string, partition: number): string => `${topic}-${partition}`;
