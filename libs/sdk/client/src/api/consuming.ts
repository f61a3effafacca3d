// Public types for reading records.
import type { PartitionAssignor } from "./assignor";
import type { IncomingRecord } from "./records";
import type { ClientMetric, ClientOptions, ConsumerGroupMetadata, OffsetToCommit } from "./common";
import type { TopicPartitionName } from "./outcomes";
import type { EachOptions, Handler, SeekTarget } from "./handling";

export interface ConsumerOptions extends ClientOptions {
  /** The rack or zone of this program: records come from a replica there, if there is one (KIP-392). */
  rack?: string | undefined;
  /** Without a group, partitions are assigned with `assign`. */
  groupId?: string | undefined;
  /**
   * "classic" (the default), or "consumer" for KIP-848 groups (Kafka 4.0): the coordinator assigns partitions, and a rebalance
   * takes only those that have to move. Session timeout and heartbeat interval are then set in the cluster.
   */
  groupProtocol?: "classic" | "consumer" | undefined;
  /** A static member (KIP-345): it keeps its partitions through a restart, as long as its session has not expired. */
  groupInstanceId?: string | undefined;
  /**
   * For classic groups: "range" (the default) takes all partitions away for each rebalance; "cooperative-sticky" only those that move
   * (KIP-429). An object is an assignor of the application. All members of a group need the same one.
   */
  assignor?: "range" | "cooperative-sticky" | PartitionAssignor | undefined;
  /** For groupProtocol "consumer": an assignor of the coordinator, "uniform" or "range"; the coordinator's first one if absent. */
  serverAssignor?: string | undefined;
  /** Where to start without a committed offset; "latest" by default, as in Kafka's clients. */
  offsetReset?: "earliest" | "latest" | "none" | undefined;
  /** The default, "read_uncommitted", delivers records of aborted transactions too, as in Java and unlike kafkajs. */
  isolation?: "read_uncommitted" | "read_committed" | undefined;
  sessionTimeoutMs?: number | undefined;
  heartbeatIntervalMs?: number | undefined;
  maxWaitMs?: number | undefined;
  fetchBytesMax?: number | undefined;
  /**
   * Maximum size of a batch after decompression; a larger batch is an error that names its partition and offset. Default 256 MB.
   */
  decompressedBytesMax?: number | undefined;
  /**
   * Called with newly assigned partitions after each rebalance of this member, even if there are none. `generation`: the group
   * generation in which they belong to this member.
   */
  onAssigned?(partitions: readonly { topic: string; partition: number }[], generation: number): void;
  /**
   * Called before partitions are given up. The returned promise is awaited, and `commit` still works meanwhile; records that were
   * returned by `poll` and not committed are delivered again to the next owner.
   */
  onRevoked?(partitions: readonly { topic: string; partition: number }[]): void | Promise<void>;
  /**
   * Called with partitions that were taken away because the member's session expired: they may have a new owner, and `commit` leaves
   * them out. Default: `onRevoked` is called.
   */
  onLost?(partitions: readonly { topic: string; partition: number }[]): void | Promise<void>;
}

export interface Consumer {
  /**
   * Joins the group, which assigns the partitions. `pattern` is a regular expression that must match the whole topic name; topics created
   * later are included. With groupProtocol "consumer" the cluster evaluates it (RE2), in classic groups this client.
   */
  subscribe(topics: readonly string[] | { pattern: string }): Promise<void>;
  /** Without group management: reads these partitions from these offsets (a number, "earliest", "latest", "committed"). */
  assign(
    partitions: readonly { topic: string; partition: number; offset: number | "earliest" | "latest" | "committed" }[],
  ): Promise<void>;
  /** Returns up to `maxRecords` records as soon as there are any; empty after `timeoutMs` without one. */
  poll(timeoutMs: number, maxRecords?: number): Promise<IncomingRecord[]>;
  /**
   * Handles record by record until `close`, the signal, or a failure, and commits the offsets of what was handled. Resolves when the last
   * handler has ended and its offsets are committed.
   */
  each(handle: Handler, options?: EachOptions): Promise<void>;
  /**
   * `for await (const record of consumer)`: a record counts as handled, and is committed within 5 s, when the loop asks for the next one.
   * The loop ends on `close`. A loop that is left by an error gets its last record again.
   */
  [Symbol.asyncIterator](): AsyncGenerator<IncomingRecord, void, undefined>;
  /** Commits the position behind the records that `poll` has returned, or these offsets (each that of the next record to read). */
  commit(offsets?: readonly OffsetToCommit[]): Promise<void>;
  /** The next records of this assigned partition come from there. What was fetched from elsewhere is dropped. */
  seek(to: SeekTarget): void;
  /** Returns no more records of these partitions (all if absent) until `resume`; the consumer keeps them. */
  pause(partitions?: readonly TopicPartitionName[]): void;
  resume(partitions?: readonly TopicPartitionName[]): void;
  /** `committed`: what this consumer has committed last or started from; -1 if unknown. */
  assignment(): { topic: string; partition: number; position: number; highWatermark: number; committed: number }[];
  /** For `sendOffsetsToTransaction`: this member's identity in its group (KIP-447). Throws without a group. */
  groupMetadata(): ConsumerGroupMetadata;
  /** Goes back to the committed offsets: after aborting a transaction that contained newer ones. */
  seekToCommitted(): void;
  /** Totals since the consumer was created, and current values. */
  metrics(): ClientMetric[];
  /** Ends `each` and `for await` cleanly, and leaves the group. Commits what `poll` has returned only if requested. */
  close(options?: { commit?: boolean }): Promise<void>;
  /** For `await using`: closes. */
  [Symbol.asyncDispose](): Promise<void>;
}
