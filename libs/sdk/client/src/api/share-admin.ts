// Public types for the administration of share groups (KIP-932).
import type { KafkaClientErrorShape, PartitionOutcome, TopicPartitionName } from "./outcomes";

export interface ShareGroupDescription {
  groupId: string;
  /** "Stable", "Empty", or "Dead" if there is no share group with this id. */
  state: string;
  coordinator: number;
  groupEpoch: number;
  targetAssignmentEpoch: number;
  assignor: string;
  members: {
    memberId: string;
    memberEpoch: number;
    clientId: string;
    host: string;
    rack: string | null;
    subscribedTopics: string[];
    /** Several members may have the same partition. */
    assignment: { topic: string; partitions: number[] }[];
  }[];
}

/** The progress of a share group in one partition. Figures that the cluster does not report are null. */
export interface SharePartitionOffsets extends PartitionOutcome {
  /** All records below this offset are finished. -1 if the group has not started to read the partition. */
  startOffset: number;
  /** -1 if unknown. */
  leaderEpoch: number;
  /** The number of unfinished records (KIP-1226). */
  lag: number | null;
  /** Records that a member can acquire. Only Moldau reports this figure and the following ones. */
  waiting: number | null;
  /** Records that members have acquired. */
  running: number | null;
  /** Records that wait for their retry backoff or the delivery delay. */
  delayed: number | null;
  /** Records that have failed, and whose dead letters are not written yet. */
  deadLettersPending: number | null;
  /** Why these dead letters cannot be written, if the last attempt has failed. */
  deadLetterProblem: string | null;
  /** The timestamp of the oldest unfinished record. */
  oldestTimestampMs: number | null;
}

/** `listGroups` and `deleteGroup` also cover share groups. */
export interface ShareGroupAdmin {
  describeShareGroups(ids: readonly string[]): Promise<ShareGroupDescription[]>;
  /** Returns the progress of a share group in these partitions, by default in all partitions for which it has state. */
  describeShareGroupOffsets(
    groupId: string,
    options?: { partitions?: readonly TopicPartitionName[] },
  ): Promise<SharePartitionOffsets[]>;
  /**
   * Sets the start offsets of a share group, and discards the state and delivery counts of its records. Rejects with
   * NON_EMPTY_GROUP if the group has members.
   */
  alterShareGroupOffsets(
    groupId: string,
    offsets: readonly (TopicPartitionName & { offset: number })[],
  ): Promise<PartitionOutcome[]>;
  /** Deletes the state of a share group for these topics. Rejects with NON_EMPTY_GROUP if the group has members. */
  deleteShareGroupOffsets(
    groupId: string,
    topics: readonly string[],
  ): Promise<{ topic: string; error: KafkaClientErrorShape | null }[]>;
}
