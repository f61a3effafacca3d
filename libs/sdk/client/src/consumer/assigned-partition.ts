import type { FetchedRecords } from "./fetched-records";
import { ReadEpochs } from "./read-epochs";

/** Where to start reading until the offset is known. "reset": according to the reset policy. */
export type Start = "earliest" | "latest" | "committed" | "reset";

/** The value of `topicId` until the fetcher has learned the topic's id. */
export const UNREAD = "";

/** A partition that this consumer reads: its position, and what was fetched ahead. */
export interface AssignedPartition {
  readonly topic: string;
  readonly partition: number;
  /** The id of the topic that the position belongs to. A recreated topic has the same name, but another id. */
  topicId: string;
  /** Whether the partition did not exist when the consumer subscribed. */
  isNew: boolean;
  /** While a partition is paused, `poll` returns none of its records, and no more are fetched. */
  isPaused: boolean;
  /** Set until the starting offset has been looked up. */
  start: Start | undefined;
  /** Next offset that `poll` returns; -1 until it is known. */
  position: number;
  /**
   * The offset at which reading began, or of the last seek; -1 until it is known. `seekToCommitted` returns to it if the group
   * has no committed offset.
   */
  from: number;
  /** Next offset to fetch; ahead of `position` by the records buffered here. */
  fetchOffset: number;
  /** The leader epochs of the records below `fetchOffset`. */
  readonly epochs: ReadEpochs;
  /**
   * The high watermark of the last response; -1 before the first. With read_committed, the last stable offset, where
   * such a consumer stops.
   */
  highWatermark: number;
  /** A replica in this consumer's rack, while it may be read from; -1 for the leader (KIP-392). */
  nearReplica: number;
  nearUntilMs: number;
  /** Last committed offset, -1 if unknown. */
  committed: number;
  buffered: FetchedRecords[];
  bufferedBytes: number;
  /** Orders the partitions by when they last received records; 0 before the first. */
  servedAt: number;
  /** How large its next batch is expected to be; a smaller limit in a request would return nothing. */
  batchBytes: number;
  /** Whether a request for this partition is in flight. */
  fetching: boolean;
  /** Earliest time (ms) of the next fetch, after a failure or while its records are not due. */
  notBeforeMs: number;
  /** Consecutive failures, for the backoff. */
  failures: number;
}

export function assignedPartition(topic: string, partition: number, offset: number | Start): AssignedPartition {
  const known = typeof offset === "number";
  return {
    topic,
    partition,
    topicId: UNREAD,
    isNew: false,
    isPaused: false,
    start: known ? undefined : offset,
    position: known ? offset : -1,
    from: known ? offset : -1,
    fetchOffset: known ? offset : -1,
    epochs: new ReadEpochs(),
    highWatermark: -1,
    nearReplica: -1,
    nearUntilMs: 0,
    committed: -1,
    buffered: [],
    bufferedBytes: 0,
    servedAt: 0,
    batchBytes: 0,
    fetching: false,
    notBeforeMs: -Infinity,
    failures: 0,
  };
}

/** Sets a position that does not depend on what was read. `leaderEpoch` is that of the record before it. */
export function seek(partition: AssignedPartition, offset: number, leaderEpoch = -1): void {
  partition.epochs.startAt(offset, leaderEpoch);
  rewind(partition, offset);
}

/** Sets the position and drops records fetched from elsewhere. A position within the fetched records keeps its leader epoch. */
export function rewind(partition: AssignedPartition, offset: number): void {
  partition.start = undefined;
  partition.position = offset;
  partition.from = offset;
  partition.notBeforeMs = -Infinity;
  dropFetched(partition);
}

/** Frees the records that were fetched ahead; they are fetched again. */
export function dropFetched(partition: AssignedPartition): void {
  partition.fetchOffset = partition.position;
  partition.epochs.moveTo(partition.position);
  partition.buffered = [];
  partition.bufferedBytes = 0;
}
