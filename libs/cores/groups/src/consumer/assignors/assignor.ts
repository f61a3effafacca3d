import { compareText } from "@moldau/base";
import type { Uuid } from "@moldau/base";
import type { Assignment } from "../assignment";

/** Racks of the replicas of each partition of a topic. */
export type PartitionRacks = readonly (readonly string[])[];

/** The data of a member that assignors need. */
export interface AssignorMember {
  readonly memberId: string;
  readonly instanceId: string | null;
  /** Null if the member has none. */
  readonly rackId: string | null;
  /** Existing topics that it subscribes to. Usually the same object for members with the same subscription. */
  readonly topicIds: ReadonlySet<Uuid>;
  /** The member's previous target assignment. It may have partitions that do not exist any more. */
  readonly previous: Assignment;
}

/** The members, and the partition counts of all topics that they subscribe to. */
export interface AssignorInput {
  readonly members: readonly AssignorMember[];
  readonly partitionCounts: ReadonlyMap<Uuid, number>;
  /** Undefined if racks do not matter, for example because no member has one. */
  readonly partitionRacks?: ReadonlyMap<Uuid, PartitionRacks> | undefined;
}

/** Assigns every partition of the subscribed topics. Members without partitions may be missing. Pure and deterministic. */
export type Assignor = (input: AssignorInput) => ReadonlyMap<string, Assignment>;

/** Whether all members subscribe to the same topics. */
export function haveSameSubscription(members: readonly AssignorMember[]): boolean {
  const first = members[0];
  if (first === undefined) return true;
  return members.every(({ topicIds }) => {
    if (topicIds === first.topicIds) return true;
    return topicIds.size === first.topicIds.size && topicIds.isSubsetOf(first.topicIds);
  });
}

/** Sorts members, so that the result does not depend on the order in which they joined. */
export function byMemberId(members: readonly AssignorMember[]): AssignorMember[] {
  return [...members].sort((a, b) => compareText(a.memberId, b.memberId));
}
