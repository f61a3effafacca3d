/**
 * The record of a run: requests and answers of clients and, where it can be observed, the state of nodes. The simulation keeps
 * events in memory; the chaos tool writes them as JSON lines, one file per process, and merges the files.
 *
 * Times are milliseconds of one clock for the whole run (virtual in the simulation, the machine's in the chaos tool); an
 * operation lasts from `invokeMs` to `endMs`. Two operations of different processes are ordered only if one ended before the
 * other was invoked.
 */
export type HistoryEvent = ClientEvent | ShareEvent | ObservedEvent | RunEvent;

export type ShareEvent = ShareDeliveryEvent | ShareAcknowledgeEvent | DeadLetterEvent | ShareDrainedEvent;

export type ClientEvent =
  | SendEvent
  | PollEvent
  | SeekEvent
  | RebalanceEvent
  | CommitEvent
  | CommittedReadEvent
  | TransactionEvent
  | FenceEvent
  | RequestEvent;

export type ObservedEvent =
  | WatermarkEvent
  | WatermarkReadEvent
  | UnderMinIsrEvent
  | LeaderEvent
  | ShardOwnerEvent
  | ControllerEvent
  | LogEvent
  | MetadataEvent
  | UncleanElectionEvent;

export type RunEvent = FinalReadsEvent;

/** Kafka's usual name of a partition: `orders-0`. */
export type PartitionName = string;

/** The value of a record. It must be unique within its partition, since the checkers identify writes by it. */
export type Value = string | number;

export type Isolation = "read_uncommitted" | "read_committed";

export type SendOutcome =
  | { kind: "acked"; offset: number; endMs: number }
  /** Certainly not written, by any attempt. If one of several attempts may have succeeded, the outcome is `unknown`. */
  | { kind: "failed"; endMs: number }
  | { kind: "unknown" };

/**
 * One record sent. A client that may be killed records it as `unknown` when it is invoked, and again with the outcome: of two
 * events with the same producer and sequence, the one with a known outcome counts.
 */
export interface SendEvent {
  type: "send";
  process: string;
  /** One producer instance: after a restart it has another name. */
  producer: string;
  /** Number of the send within its producer, in order of invocation. */
  sequence: number;
  partition: PartitionName;
  value: Value;
  /** Absent: -1. Only records acknowledged by all in-sync replicas must survive. */
  acks?: -1 | 0 | 1;
  idempotent: boolean;
  /** Id of its transaction. */
  transaction?: string;
  invokeMs: number;
  outcome: SendOutcome;
}

/** The result of one poll for one partition. */
export interface PollEvent {
  type: "poll";
  process: string;
  /** One consumer instance. */
  consumer: string;
  mode: "assign" | "subscribe";
  isolation: Isolation;
  partition: PartitionName;
  /** The position before the poll. */
  position: number;
  /** Offset and value, as delivered. */
  records: readonly (readonly [offset: number, value: Value])[];
  /** Id of the transaction within which the consumer polled. */
  transaction?: string;
  invokeMs: number;
  endMs: number;
}

/** The application moved the position: the next poll need not continue from the last one. */
export interface SeekEvent {
  type: "seek";
  process: string;
  consumer: string;
  partition: PartitionName;
  position: number;
}

/** A group assigned partitions to a consumer. */
export interface RebalanceEvent {
  type: "rebalance";
  process: string;
  /** The member; for a static one its instance id, whichever process it is. */
  consumer: string;
  group: string;
  /** The group's generation, or the member's epoch with KIP-848. */
  generation: number;
  /** All partitions of the member after the rebalance. */
  assigned: readonly PartitionName[];
  /** When it joined. */
  endMs: number;
}

/** A commit of a group's offset, successful or not. */
export interface CommitEvent {
  type: "commit";
  process: string;
  group: string;
  partition: PartitionName;
  offset: number;
  /** Generation of the committing member; absent without a member. */
  generation?: number;
  /** The member's epoch, in place of the generation, with KIP-848. */
  memberEpoch?: number;
  /** Id of the transaction that the commit is part of. */
  transaction?: string;
  invokeMs: number;
  outcome: { kind: "acked"; endMs: number } | { kind: "failed"; endMs: number } | { kind: "unknown" };
}

/** A group's committed offset as read: -1 if there is none. */
export interface CommittedReadEvent {
  type: "committed-read";
  process: string;
  group: string;
  partition: PartitionName;
  offset: number;
  invokeMs: number;
  endMs: number;
}

/** One transaction, recorded like a send: as `unknown` at its start if the client may be killed. */
export interface TransactionEvent {
  type: "transaction";
  process: string;
  producer: string;
  transaction: string;
  beginMs: number;
  /** When the commit or abort was requested; absent if it was not. */
  endInvokeMs?: number;
  outcome: { kind: "committed"; endMs: number } | { kind: "aborted"; endMs: number } | { kind: "unknown" };
}

/** From `atMs` on `producer` is fenced, because `by`, a newer instance of its transactional id, was initialised. */
export interface FenceEvent {
  type: "fence";
  process: string;
  producer: string;
  by: string;
  atMs: number;
}

/**
 * A request and its outcome. Recorded by clients that wait longer than any answer may take, including faults; a client that is
 * killed meanwhile records nothing.
 */
export interface RequestEvent {
  type: "request";
  process: string;
  node: number;
  /** A description for people: `JoinGroup of group g`. */
  request: string;
  invokeMs: number;
  /** `peer-gone`: the connection was closed. */
  outcome: { kind: "answered" | "peer-gone" | "unanswered"; endMs: number };
}

/** The records of one partition that a share consumer has acquired with one fetch. */
export interface ShareDeliveryEvent {
  type: "share-delivery";
  process: string;
  /** One consumer instance. */
  consumer: string;
  group: string;
  partition: PartitionName;
  records: readonly (readonly [offset: number, value: Value, deliveryCount: number])[];
  /** The epoch of the leader that served the fetch, if it is certain. A new leader does not know the holders of the previous one. */
  leaderEpoch?: number;
  /** The group's lock duration. */
  lockMs: number;
  /** No later than the fetch was sent. */
  invokeMs: number;
  endMs: number;
}

/** An acknowledgement of some records. A client that may be killed also records it as `unknown` before it is sent. */
export interface ShareAcknowledgeEvent {
  type: "share-acknowledge";
  process: string;
  consumer: string;
  group: string;
  partition: PartitionName;
  offsets: readonly number[];
  kind: "accept" | "release" | "reject" | "renew";
  invokeMs: number;
  /** `not-held`: INVALID_RECORD_STATE, in the session that acquired the records. Every other error is `unknown`. */
  outcome: { kind: "acked"; endMs: number } | { kind: "not-held"; endMs: number } | { kind: "unknown" };
}

/** A record that was read from a group's dead-letter topic. `partition` and `offset` are those of the failed record. */
export interface DeadLetterEvent {
  type: "dead-letter";
  group: string;
  partition: PartitionName;
  offset: number;
  atMs: number;
}

/**
 * After all faults have ended and the producers have stopped, the group has worked until its lag was 0, and its dead letters were
 * read. The group must have started at the earliest offset, and must have a dead-letter topic.
 */
export interface ShareDrainedEvent {
  type: "share-drained";
  group: string;
  partitions: readonly PartitionName[];
  isolation: Isolation;
  /** False if the lag was not 0 when time was up. */
  completed: boolean;
  detail?: string;
  atMs: number;
}

/** A replica's high watermark or last stable offset. */
export interface WatermarkEvent {
  type: "high-watermark" | "last-stable-offset";
  node: number;
  /** Number of the node's start: after a restart a replica begins from its checkpoint. Absent: 0. */
  incarnation?: number;
  partition: PartitionName;
  leaderEpoch: number;
  offset: number;
  atMs: number;
}

/** The high watermark in a leader's successful response to a consumer's Fetch, or to ListOffsets for the latest offset. */
export interface WatermarkReadEvent {
  type: "watermark-read";
  request: "Fetch" | "ListOffsets";
  node: number;
  partition: PartitionName;
  /** The epoch in which the node has responded. The history must have a `leader` event for each later one that acknowledged a record. */
  leaderEpoch: number;
  highWatermark: number;
  /** No later than the request was sent. */
  invokeMs: number;
}

/** At some time in this leader epoch, the partition had fewer in-sync replicas than `min.insync.replicas`. */
export interface UnderMinIsrEvent {
  type: "under-min-isr";
  partition: PartitionName;
  leaderEpoch: number;
  atMs: number;
}

/** A node acts as the leader of a partition. */
export interface LeaderEvent {
  type: "leader";
  node: number;
  partition: PartitionName;
  leaderEpoch: number;
  atMs: number;
}

/** A node owns a coordinator shard, after its claim was accepted. */
export interface ShardOwnerEvent {
  type: "shard-owner";
  node: number;
  shard: string;
  ownerEpoch: number;
  atMs: number;
}

/** A node acts as the leader of the controller quorum. */
export interface ControllerEvent {
  type: "controller";
  node: number;
  term: number;
  atMs: number;
}

/** Identifies a batch: `id` is equal if and only if the bytes are. */
export interface LogBatch {
  baseOffset: number;
  lastOffset: number;
  leaderEpoch: number;
  id: string | number;
  /** The owner epoch under which it was appended, on coordinator shards. */
  ownerEpoch?: number;
}

/** A replica's log at some time: its batches in order, and the (exclusive) end of what the replica considers committed. */
export interface LogEvent {
  type: "log";
  node: number;
  partition: PartitionName;
  highWatermark: number;
  batches: readonly LogBatch[];
  atMs: number;
}

/** A node has applied the metadata log up to `offset`; equal states have equal hashes. */
export interface MetadataEvent {
  type: "metadata";
  node: number;
  offset: number;
  hash: string | number;
  atMs: number;
}

/** An unclean election, which may lose acknowledged records and was permitted. */
export interface UncleanElectionEvent {
  type: "unclean-election";
  partition: PartitionName;
  atMs: number;
}

/** The result of reading all partitions to their ends after all faults have ended. */
export interface FinalReadsEvent {
  type: "final-reads";
  completed: boolean;
  /** What was still missing when time was up. */
  detail?: string;
  atMs: number;
}
