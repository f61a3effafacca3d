import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import { type Committer, type GroupType, selectMembers } from "../group-type";
import { inputPartitionsIn } from "./endpoints";
import { onStreamsLoaded, onStreamsTimer, removeMember } from "./membership";
import { type StreamsGroup, streamsGroupStates } from "./streams-group";
import type { StreamsMember } from "./streams-member";
import { taskId } from "./tasks";
import { inputTopicsOf } from "./topology";

/** Since this version of OffsetCommit, clients know member epochs. */
const MEMBER_EPOCH_VERSION = 9;

/** Streams groups (KIP-1071). Source: StreamsGroup.java. */
export const streamsGroupType: GroupType<StreamsGroup> = {
  name: "streams",
  states: streamsGroupStates,
  groupsIn: (state) => state.streamsGroups,
  protocolTypeOf: () => "streams",

  assignmentsOf({ cluster }, group, memberId) {
    const partitionsOf = inputPartitionsIn(group, cluster);
    return selectMembers(group, memberId).map(({ current }) => {
      const inputs = partitionsOf([...current.assigned.active, ...current.pendingRevocation.active]);
      return new Map(inputs.map(({ topic, partitions }) => [cluster.topic(topic)!.id, partitions]));
    });
  },

  isEmpty: (group) => group.members.size === 0,
  mayExpire: (group) => group.members.size === 0,
  tombstonesOf: (group) => group.tombstones(),

  checkOffsetCommit,
  onOffsetCommit: () => undefined,

  checkOffsetFetch(group, asking) {
    if (asking === undefined || (asking.memberId === null && asking.memberEpoch < 0)) return KafkaError.NONE;
    const member = group.members.get(asking.memberId ?? "");
    if (member === undefined) return KafkaError.UNKNOWN_MEMBER_ID;
    return asking.memberEpoch === member.current.memberEpoch ? KafkaError.NONE : KafkaError.STALE_MEMBER_EPOCH;
  },

  checkOffsetDelete: () => KafkaError.NONE,

  subscriptionOf({ members, topology }) {
    const topics = new Set(members.size === 0 ? [] : topology.subtopologies.flatMap(inputTopicsOf));
    return (topic) => topics.has(topic);
  },

  retentionStartOf: () => (committed) => committed.commitTimestampMs,

  removeAllMembers(state, group, reason, step) {
    for (const memberId of [...group.members.keys()]) removeMember(state, group, { memberId, reason }, step);
  },

  onTimer: onStreamsTimer,
  onLoaded: onStreamsLoaded,
};

function checkOffsetCommit(group: StreamsGroup, committer: Committer): KafkaErrorCode {
  const { memberId, generation: epoch, transactional } = committer;
  if (epoch < 0 && group.members.size === 0) return KafkaError.NONE;
  // Before version 3, TxnOffsetCommit does not name a member.
  if (transactional && epoch === -1 && memberId === "" && committer.groupInstanceId === null) return KafkaError.NONE;
  const member = group.members.get(memberId);
  if (member === undefined) return KafkaError.UNKNOWN_MEMBER_ID;
  if (!transactional && committer.apiVersion < MEMBER_EPOCH_VERSION) return KafkaError.UNSUPPORTED_VERSION;
  const { memberEpoch } = member.current;
  const isValid = epoch === memberEpoch || (epoch < memberEpoch && hasOwnedSince(group, member, committer));
  return isValid ? KafkaError.NONE : KafkaError.STALE_MEMBER_EPOCH;
}

/**
 * Whether a commit with an older epoch is acceptable. A commit can overtake the heartbeat response with a new epoch. It is
 * accepted if the member has had the tasks of all its partitions since the commit's epoch; otherwise every rebalance could
 * abort transactions (KAFKA-19779).
 */
function hasOwnedSince({ topology }: StreamsGroup, { current }: StreamsMember, committer: Committer): boolean {
  const readers = new Map(
    topology.subtopologies.flatMap((each) => inputTopicsOf(each).map((topic) => [topic, each.subtopologyId] as const)),
  );
  return committer.topics.every(({ name, partitions }) => {
    const subtopologyId = readers.get(name);
    if (subtopologyId === undefined) return false;
    return partitions.every(
      ({ partitionIndex }) =>
        (current.assignmentEpochs.get(taskId(subtopologyId, partitionIndex)) ?? Infinity) <= committer.generation,
    );
  });
}
