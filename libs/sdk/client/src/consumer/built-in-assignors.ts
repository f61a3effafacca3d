// The client's own assignors, in the form that applications use for theirs.
import type { MemberAssignment, PartitionAssignor } from "../api";
import { partitionsOf, type TopicPartitions } from "./consumer-protocol";
import { assignRanges, RANGE } from "./range-assignor";
import { assignCooperatively, COOPERATIVE_STICKY } from "./sticky-assignor";

export const builtInAssignors = {
  [RANGE]: {
    name: RANGE,
    assign: (members, counts) => assignmentsOf(assignRanges(members, counts)),
  },
  [COOPERATIVE_STICKY]: {
    name: COOPERATIVE_STICKY,
    isCooperative: true,
    assign: (members, counts) => {
      const owners = members.map((member) => ({ ...member, owned: member.ownedPartitions }));
      return assignmentsOf(assignCooperatively(owners, counts));
    },
  },
} satisfies Record<string, PartitionAssignor>;

function assignmentsOf(byMember: ReadonlyMap<string, TopicPartitions[]>): Map<string, MemberAssignment> {
  return new Map([...byMember].map(([memberId, topics]) => [memberId, { partitions: partitionsOf(topics) }]));
}
