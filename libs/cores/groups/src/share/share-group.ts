import type { Uuid } from "@moldau/base";
import { type Timeline, TimelineMap, TimelineValue } from "@moldau/timeline";
import { type Assignment, assignmentOf, NO_PARTITIONS } from "../consumer/assignment";
import type { ShareRecord, ShareValue } from "./share-record";

export type ShareGroupState = "Empty" | "Stable";

export interface ShareMember extends Readonly<ShareValue<"ShareGroupMemberMetadata">> {
  readonly memberId: string;
  /** 0 until the member gets its first assignment. */
  readonly memberEpoch: number;
  readonly previousMemberEpoch: number;
  readonly assigned: Assignment;
}

/**
 * The partitions that have state in `__share_group_state`. A partition is `initializing` before its state is written,
 * and a topic is `deleting` before its state is deleted, so that a failure in between leaves no unknown state behind.
 */
export interface StatePartitions {
  readonly initializing: Assignment;
  readonly initialized: Assignment;
  readonly deleting: ReadonlySet<Uuid>;
}

interface Epochs {
  readonly epoch: number;
  /** The hash of the partitions that could be assigned at `epoch`. */
  readonly metadataHash: bigint;
  readonly assignmentEpoch: number;
}

const noState: StatePartitions = { initializing: NO_PARTITIONS, initialized: NO_PARTITIONS, deleting: new Set() };
/** A member epoch of 0 means "join", so no assignment has that epoch. */
const FIRST_EPOCH = 1;

/** A share group (KIP-932). Only `replay` changes what is stored. Source: ShareGroup.java. */
export class ShareGroup {
  readonly members: TimelineMap<string, ShareMember>;
  /** The target assignments, by member id. */
  readonly targets: TimelineMap<string, Assignment>;
  /** The `topicsVersion` at which `metadataHash` was last compared; -1 after a change of the group. Not stored. */
  readonly topicsSeen: TimelineValue<number>;
  /** Why the epoch was last raised, for the log. Not stored. */
  reason = "";
  private readonly epochsNow: TimelineValue<Epochs>;
  private readonly partitionsNow: TimelineValue<StatePartitions>;

  constructor(
    readonly groupId: string,
    timeline: Timeline,
  ) {
    this.members = new TimelineMap(timeline);
    this.targets = new TimelineMap(timeline);
    this.topicsSeen = new TimelineValue(timeline, -1);
    this.epochsNow = new TimelineValue(timeline, {
      epoch: FIRST_EPOCH,
      metadataHash: 0n,
      assignmentEpoch: FIRST_EPOCH,
    });
    this.partitionsNow = new TimelineValue(timeline, noState);
  }

  get state(): ShareGroupState {
    return this.members.size === 0 ? "Empty" : "Stable";
  }

  get epochs(): Epochs {
    return this.epochsNow.value;
  }

  get statePartitions(): StatePartitions {
    return this.partitionsNow.value;
  }

  /** Sorted. */
  subscribedNames(): string[] {
    const names = new Set<string>();
    for (const member of this.members.values()) for (const name of member.subscribedTopicNames) names.add(name);
    return [...names].sort();
  }

  /** The records that remove a member. The member's own record is last, as Kafka's replay requires. */
  memberTombstones(memberId: string): ShareRecord[] {
    const tombstone = { kind: "share", groupId: this.groupId, memberId, value: null } as const;
    return [
      { ...tombstone, name: "ShareGroupCurrentMemberAssignment" },
      { ...tombstone, name: "ShareGroupTargetAssignmentMember" },
      { ...tombstone, name: "ShareGroupMemberMetadata" },
    ];
  }

  /** The records that delete the group once it is empty. */
  tombstones(): ShareRecord[] {
    const tombstone = { kind: "share", groupId: this.groupId, value: null } as const;
    return [
      { ...tombstone, name: "ShareGroupTargetAssignmentMetadata" },
      { ...tombstone, name: "ShareGroupStatePartitionMetadata" },
      { ...tombstone, name: "ShareGroupMetadata" },
    ];
  }

  /** Compaction can leave a member's records in any order. Replaying a record twice changes nothing. */
  replay(record: ShareRecord): void {
    switch (record.name) {
      case "ShareGroupMetadata":
        if (record.value !== null) this.epochsNow.value = { ...this.epochs, ...record.value };
        return;
      case "ShareGroupTargetAssignmentMetadata":
        this.epochsNow.value = { ...this.epochs, assignmentEpoch: record.value?.assignmentEpoch ?? -1 };
        return;
      case "ShareGroupStatePartitionMetadata":
        this.topicsSeen.value = -1;
        this.partitionsNow.value = record.value === null ? noState : statePartitionsOf(record.value);
        return;
      case "ShareGroupMemberMetadata":
        if (record.value === null) this.members.delete(record.memberId);
        else this.updateMember(record.memberId, record.value);
        return;
      case "ShareGroupTargetAssignmentMember":
        if (record.value === null) this.targets.delete(record.memberId);
        else this.targets.set(record.memberId, assignmentOf(record.value.topicPartitions));
        return;
      case "ShareGroupCurrentMemberAssignment": {
        if (record.value === null) return;
        const { memberEpoch, previousMemberEpoch, assignedPartitions } = record.value;
        const assigned = assignmentOf(assignedPartitions);
        return this.updateMember(record.memberId, { memberEpoch, previousMemberEpoch, assigned });
      }
    }
  }

  private updateMember(memberId: string, change: Partial<ShareMember>): void {
    this.members.set(memberId, { ...(this.members.get(memberId) ?? newMember(memberId)), ...change });
  }
}

export function newMember(memberId: string): ShareMember {
  const facts = { rackId: null, clientId: "", clientHost: "", subscribedTopicNames: [], takesAllPartitions: false };
  return { memberId, memberEpoch: 0, previousMemberEpoch: -1, assigned: NO_PARTITIONS, ...facts };
}

function statePartitionsOf(value: ShareValue<"ShareGroupStatePartitionMetadata">): StatePartitions {
  return {
    initializing: assignmentOf(value.initializingTopics),
    initialized: assignmentOf(value.initializedTopics),
    deleting: new Set(value.deletingTopics.map(({ topicId }) => topicId)),
  };
}

/** Applies a record to the share groups of a shard. Any record but a tombstone creates its group. */
export function replayShareRecord(
  groups: TimelineMap<string, ShareGroup>,
  timeline: Timeline,
  record: ShareRecord,
): void {
  const { groupId } = record;
  if (record.name === "ShareGroupMetadata" && record.value === null) return void groups.delete(groupId);
  if (record.value !== null && !groups.has(groupId)) groups.set(groupId, new ShareGroup(groupId, timeline));
  groups.get(groupId)?.replay(record);
}
