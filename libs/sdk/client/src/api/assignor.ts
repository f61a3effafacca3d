// Public types for assignors of classic consumer groups.
import type { TopicPartitionName } from "./outcomes";

/** What a member of a consumer group sends to the group's leader. */
export interface MemberSubscription {
  topics: readonly string[];
  /** The partitions that the member keeps during the rebalance; empty unless the assignor is cooperative. */
  ownedPartitions: readonly TopicPartitionName[];
  /** The generation in which `ownedPartitions` were assigned; -1 if unknown. */
  generationId: number;
  userData: Uint8Array | null;
}

/** What the leader sends to a member. */
export interface MemberAssignment {
  partitions: readonly TopicPartitionName[];
  userData?: Uint8Array | null | undefined;
}

/** An assignor of the application, like Java's ConsumerPartitionAssignor. All members of a group need one with the same name. */
export interface PartitionAssignor {
  /** The protocol's name in the group. */
  readonly name: string;
  /**
   * Members keep their partitions during a rebalance (KIP-429). The assignor must then leave a partition that moves unassigned; its
   * owner revokes it and starts another rebalance. Default: false.
   */
  readonly isCooperative?: boolean | undefined;
  /** This member's data for the leader; called for each join. */
  userData?(): Uint8Array | null;
  /** Called in the leader. Returns the assignments by member id; a member without one gets no partitions. */
  assign(
    members: readonly (MemberSubscription & { memberId: string })[],
    partitionCounts: ReadonlyMap<string, number>,
  ): ReadonlyMap<string, MemberAssignment> | Promise<ReadonlyMap<string, MemberAssignment>>;
  /** Called in every member with its whole assignment, before `onRevoked` and `onAssigned`. */
  onAssignment?(assignment: MemberAssignment, generationId: number): void;
}
