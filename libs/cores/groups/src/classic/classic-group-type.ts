import { KafkaError } from "@moldau/base";
import { readAssignment } from "../consumer/classic-protocol";
import { onDowngraded } from "../consumer/migrate";
import type { CommittedOffset } from "../group-record";
import { type GroupType, selectMembers } from "../group-type";
import { sessionKey } from "../timer-key";
import type { ClassicGroup } from "./classic-group";
import { keepSession, onSessionTimer } from "./heartbeat";
import { onJoinTimer, rebalanceOrCompleteJoin, removeMember, startRebalance } from "./rebalance";
import { onSyncTimer } from "./sync";

/**
 * The rules that the code for offsets, timers and administration needs for a classic group: one whose members use JoinGroup and
 * SyncGroup, with any protocol type. `GroupType` describes each method. Source: ClassicGroup.java.
 */
export const classicGroupType: GroupType<ClassicGroup> = {
  name: "classic",
  states: ["Empty", "PreparingRebalance", "CompletingRebalance", "Stable"],
  groupsIn: (state) => state.groups,
  protocolTypeOf: (group) => group.protocolType,
  assignmentsOf: ({ cluster }, group, memberId) =>
    group.isConsumerType
      ? selectMembers(group, memberId).map(({ assignment }) => readAssignment(assignment, cluster))
      : [],

  isEmpty: (group) => group.state === "Empty",
  mayExpire: (group) => group.state === "Empty" && group.pendingJoin.size === 0,
  tombstonesOf: ({ groupId }) => [{ kind: "group", groupId, value: null }],

  checkOffsetCommit(group, { generation, memberId, groupInstanceId, transactional }) {
    if (generation < 0 && group.state === "Empty") return KafkaError.NONE;
    const namesMember = generation >= 0 || memberId !== "" || groupInstanceId !== null;
    if (namesMember) {
      const errorCode = group.checkMember(memberId, groupInstanceId);
      if (errorCode !== KafkaError.NONE) return errorCode;
      if (generation !== group.generation) return KafkaError.ILLEGAL_GENERATION;
    } else if (!transactional) {
      // Only producers may omit the member, as they do before TxnOffsetCommit v3. They are fenced by their transaction.
      return KafkaError.UNKNOWN_MEMBER_ID;
    }
    // The member knows the new generation but not its assignment yet, so it cannot have consumed anything in it.
    const unassigned = !transactional && group.state === "CompletingRebalance";
    return unassigned ? KafkaError.REBALANCE_IN_PROGRESS : KafkaError.NONE;
  },

  onOffsetCommit(_state, group, memberId, step) {
    if (group.state !== "Empty") keepSession(group, memberId, step);
  },

  checkOffsetFetch: () => KafkaError.NONE,
  checkOffsetDelete: (group) =>
    group.state === "Empty" || group.isConsumerType ? KafkaError.NONE : KafkaError.NON_EMPTY_GROUP,
  subscriptionOf: (group) => (topic) => group.isSubscribedTo(topic),

  /**
   * Retention counts from the commit for a group that never had members, and for a stable `consumer` group (KIP-496). For an empty
   * group it counts from when the last member left (KIP-211). Nothing expires during a rebalance.
   */
  retentionStartOf(group) {
    const sinceCommit = (committed: CommittedOffset): number => committed.commitTimestampMs;
    if (group.protocolType === "") return sinceCommit;
    if (group.state === "Empty") {
      const { stateSinceMs } = group;
      return stateSinceMs === null ? sinceCommit : () => stateSinceMs;
    }
    return group.state === "Stable" && group.isConsumerType && group.knowsSubscribedTopics ? sinceCommit : undefined;
  },

  removeAllMembers({ config }, group, reason, step) {
    if (group.members.size === 0) return;
    for (const member of [...group.members.values()]) removeMember(group, member, step, reason);
    rebalanceOrCompleteJoin(group, config, step, reason);
  },

  onTimer(state, group, timer, step) {
    if (timer.timer === "session") onSessionTimer(state, group, timer.memberId, step);
    else if (timer.timer === "join") onJoinTimer(group, state.config, step);
    else if (timer.timer === "sync") onSyncTimer(state, group, step);
    else if (timer.timer === "downgraded") onDowngraded(state, group, step);
  },

  onLoaded({ config }, group, step) {
    for (const member of group.members.values()) {
      step.scheduleIn(sessionKey(group.groupId, member.memberId), member.sessionTimeoutMs);
    }
    if (group.members.size <= config.groupMaxSize) return;
    startRebalance(group, config, step, `loaded with ${group.members.size} members, ${config.groupMaxSize} allowed`);
  },
};
