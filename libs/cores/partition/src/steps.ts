import type { KafkaErrorCode, NodeId } from "@moldau/base";
import type { BatchHeader, ControlMarker } from "@moldau/record-batch";
import type { AbortedTransaction } from "./transactions";

/** Settings of a partition; topic configs may change them at run time. Times in milliseconds. */
export interface PartitionSettings {
  /** Undefined if min.insync.replicas is not set. */
  minInsyncReplicas: number | undefined;
  /** Whether a leader commits only synced records while its whole ISR is on one machine (moldau.durability=auto). */
  syncsWhenAlone?: boolean;
  replicaLagTimeMaxMs: number;
  producerIdExpirationMs: number;
}

/** The initial state of a partition, from its log and checkpoints. */
export interface PartitionStart {
  nodeId: NodeId;
  settings: PartitionSettings;
  logStartOffset: number;
  logEndOffset: number;
  /** The records below this offset are on the disk. Default: the log end. */
  syncedEnd?: number;
  /** The high watermark from the checkpoint, which is limited to the log end. */
  highWatermark: number;
}

/** One batch that the leader should append. */
export interface AppendCandidate {
  header: BatchHeader;
  /** The content of a control batch. */
  marker?: ControlMarker;
  /** The transaction.version of a marker's transaction, which is not on disk. Default: 0. */
  transactionVersion?: number;
  /** The expected leader epoch, or -1 to skip the check. */
  leaderEpoch: number;
  /** The owner epoch of the coordinator that appends to its shard, or -1 for a client's append. */
  ownerEpoch: number;
  /** Offset of the claim's marker under which the owner appends; -1 or absent for a client's append. */
  claimOffset?: number;
  /**
   * The guard of `beginVerification` for a client's transactional batch, or 0 for none. Absent if there is no verification. It
   * matters only if the producer has no open transaction here.
   */
  verification?: number;
  acks: number;
  nowMs: number;
}

export type AppendDecision =
  | { kind: "refused"; error: KafkaErrorCode; message: string }
  /** The batch is already in the log, at `baseOffset` (-1 if unknown). A `waitId` of 0 means that the append need not wait. */
  | { kind: "duplicate"; baseOffset: number; timestamp: number; waitId: number }
  /** Patch and write the batch, in the same order as all other writes. The state already includes it. */
  | { kind: "write"; baseOffset: number; leaderEpoch: number; waitId: number; aborted?: AbortedTransaction };

/** The ends (exclusive) of what readers may read. */
export interface ReadBounds {
  logStartOffset: number;
  highWatermark: number;
  lastStableOffset: number;
  logEndOffset: number;
}

/** Consumers by isolation level; followers and roles read up to the log end. */
export type ReaderKind = "uncommitted" | "committed" | "log-end";
