// Public types for reading records.
import type { PartitionAssignor } from "./assignor";
import type { IncomingRecord } from "./records";
import type { ClientMetric, ClientOptions, ConsumerGroupMetadata, OffsetToCommit } from "./common";
import type { LogTruncation } from "./events";
import type { TopicPartitionName } from "./outcomes";
import type { EachOptions, Handler, SeekTarget } from "./handling";

export interface ConsumerOptions extends ClientOptions {
  /**
   * The rack or zone of this consumer (`client.rack`). It fetches from a replica in the same rack if there is one
   * (KIP-392).
   */
  rack?: string | undefined;
  /** Without a group, partitions are assigned with `assign`. */
  groupId?: string | undefined;
  /**
   * "classic" (the default), or "consumer" for KIP-848 groups (Kafka 4.0). With "consumer", the coordinator assigns
   * partitions, a rebalance revokes only the partitions that have to move, and the session timeout and heartbeat
   * interval are configured on the cluster.
   */
  groupProtocol?: "classic" | "consumer" | undefined;
  /**
   * Enables static membership (KIP-345): the member keeps its partitions across a restart, as long as its session has
   * not expired.
   */
  groupInstanceId?: string | undefined;
  /**
   * The assignor of a classic group. "range" (the default) revokes all partitions at each rebalance;
   * "cooperative-sticky" revokes only the partitions that move (KIP-429); an object is a custom assignor. All members
   * of a group must use the same assignor.
   */
  assignor?: "range" | "cooperative-sticky" | PartitionAssignor | undefined;
  /** The server-side assignor for groupProtocol "consumer": "uniform" or "range". Default: the coordinator's first. */
  serverAssignor?: string | undefined;
  /**
   * Where to read if there is no committed offset, or if the position is outside the log, as after retention
   * (`auto.offset.reset`). Default: "earliest", which skips no record.
   */
  offsetReset?: "earliest" | "latest" | "none" | undefined;
  /**
   * The isolation level. The default, "read_committed", skips the records of aborted transactions, and waits for open
   * transactions to end.
   */
  isolation?: "read_uncommitted" | "read_committed" | undefined;
  sessionTimeoutMs?: number | undefined;
  heartbeatIntervalMs?: number | undefined;
  maxWaitMs?: number | undefined;
  fetchBytesMax?: number | undefined;
  /** Marks a tool that only examines or copies records: the traces of those records show no delivery to this consumer. */
  isInspection?: boolean | undefined;
  /**
   * Maximum size of a batch after decompression; a larger batch is an error that names its partition and offset. Default 256 MB.
   */
  decompressedBytesMax?: number | undefined;
  /**
   * Called with newly assigned partitions after each rebalance of this member, even if there are none. `generation` is
   * the group generation in which they belong to this member.
   */
  onAssigned?(partitions: readonly { topic: string; partition: number }[], generation: number): void;
  /**
   * Called before partitions are revoked. The returned promise is awaited, and `commit` still works until it settles.
   * Records that `poll` returned and that were not committed are redelivered to the next owner.
   */
  onRevoked?(partitions: readonly { topic: string; partition: number }[]): void | Promise<void>;
  /**
   * Called with partitions that were lost because the member's session expired. They may already have a new owner, so
   * `commit` omits them. Default: `onRevoked` is called.
   */
  onLost?(partitions: readonly { topic: string; partition: number }[]): void | Promise<void>;
  /**
   * Called when the position `offset` is no longer in the log, as after retention, before `offsetReset` moves it. It must not
   * throw. Default: a process warning that names the offsets that were not read.
   */
  onOutOfRange?(position: { topic: string; partition: number; offset: number }): void;
  /**
   * Called when the log has lost records before the position, as after a power failure or an unclean leader election
   * (KIP-320). The consumer then continues at `divergingOffset`, unless the callback seeks. If the callback throws, the
   * position stays, and `poll` rejects with that error. Default: a process warning.
   */
  onTruncated?(truncation: LogTruncation): void;
}

export interface Consumer {
  /**
   * Joins the group, which assigns the partitions. `pattern` is a regular expression that must match the whole topic
   * name; topics created later are included. With groupProtocol "consumer" the cluster evaluates the pattern (RE2); in
   * classic groups the client does.
   */
  subscribe(topics: readonly string[] | { pattern: string }): Promise<void>;
  /**
   * Assigns partitions manually, without group management. Each offset is a number, "earliest", "latest" or
   * "committed".
   */
  assign(
    partitions: readonly { topic: string; partition: number; offset: number | "earliest" | "latest" | "committed" }[],
  ): Promise<void>;
  /** Returns up to `maxRecords` records as soon as any are available, or an empty list after `timeoutMs`. */
  poll(timeoutMs: number, maxRecords?: number): Promise<IncomingRecord[]>;
  /**
   * Calls `handle` for each record and commits the offsets of handled records, until `close` is called, the signal is
   * aborted or a handler fails. Resolves when the last handler has finished and its offsets are committed.
   */
  each(handle: Handler, options?: EachOptions): Promise<void>;
  /**
   * Supports `for await (const record of consumer)`. A record counts as handled when the loop requests the next one,
   * and is committed within 5 s. The loop ends on `close`. If an error ends the loop, its last record is redelivered.
   */
  [Symbol.asyncIterator](): AsyncGenerator<IncomingRecord, void, undefined>;
  /**
   * Commits the position after the records that `poll` has returned, or the given offsets. Each offset is the offset of
   * the next record to read.
   */
  commit(offsets?: readonly OffsetToCommit[]): Promise<void>;
  /** Sets the position of an assigned partition. Records already fetched from the previous position are discarded. */
  seek(to: SeekTarget): void;
  /**
   * Stops returning records of these partitions (by default all) until `resume` is called. The partitions stay
   * assigned.
   */
  pause(partitions?: readonly TopicPartitionName[]): void;
  resume(partitions?: readonly TopicPartitionName[]): void;
  /**
   * Returns the assigned partitions. `committed` is the offset that this consumer last committed or started from; -1 if
   * unknown.
   */
  assignment(): { topic: string; partition: number; position: number; highWatermark: number; committed: number }[];
  /**
   * Returns this member's identity in its group, for `sendOffsetsToTransaction` (KIP-447). Throws if the consumer has
   * no group.
   */
  groupMetadata(): ConsumerGroupMetadata;
  /** Seeks back to the committed offsets. Call it after aborting a transaction that contained newer offsets. */
  seekToCommitted(): void;
  /** Totals since the consumer was created, and current values. */
  metrics(): ClientMetric[];
  /**
   * Ends `each` and `for await` cleanly, and leaves the group. Records that `poll` has returned are committed only if
   * `commit` is true.
   */
  close(options?: { commit?: boolean }): Promise<void>;
  /** Calls `close`; supports `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}
