import { KafkaError } from "@moldau/base";
import { type GroupType, selectMembers } from "../group-type";
import type { ConsumerGroup } from "./consumer-group";
import { checkConsumerCommit, checkConsumerFetch } from "./consumer-offsets";
import { onConsumerTimer } from "./consumer-timers";
import { removeMembers } from "./remove-members";
import { keepConsumerSession, scheduleLoaded } from "./timers";

/** Groups of the consumer protocol (KIP-848). Source: ConsumerGroup.java. */
export const consumerGroupType: GroupType<ConsumerGroup> = {
  name: "consumer",
  states: ["Empty", "Assigning", "Reconciling", "Stable"],
  groupsIn: (state) => state.consumerGroups,
  protocolTypeOf: () => "consumer",
  assignmentsOf: (_state, group, memberId) =>
    selectMembers(group, memberId).flatMap((member) => [member.assigned, member.pendingRevocation]),

  isEmpty: (group) => group.members.size === 0,
  mayExpire: (group) => group.members.size === 0,
  tombstonesOf: (group) => group.tombstones(),

  checkOffsetCommit: (group, { memberId, generation, transactional, apiVersion }) =>
    checkConsumerCommit(group, { memberId, memberEpoch: generation }, transactional ? "transaction" : { apiVersion }),

  onOffsetCommit(state, group, memberId, step) {
    const member = group.members.get(memberId);
    if (member?.classic) keepConsumerSession(state, group.groupId, member, step);
  },

  checkOffsetFetch: checkConsumerFetch,
  checkOffsetDelete: () => KafkaError.NONE,

  subscriptionOf(group) {
    const names = group.subscribedNames();
    return (topic) => names.has(topic);
  },

  retentionStartOf: () => (committed) => committed.commitTimestampMs,

  removeAllMembers(state, group, reason, step) {
    const leaving = Array.from(group.members.values(), (member) => ({ member, reason }));
    if (leaving.length > 0) removeMembers(state, group, leaving, step);
  },

  onTimer: onConsumerTimer,
  onLoaded: scheduleLoaded,
};
