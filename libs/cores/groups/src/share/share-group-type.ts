import { KafkaError } from "@moldau/base";
import type { GroupType } from "../group-type";
import type { ShareGroup } from "./share-group";
import { keepShareSession, removeShareMember } from "./share-sessions";

/** Share groups (KIP-932). They have no committed offsets, and never expire. Source: ShareGroup.java. */
export const shareGroupType: GroupType<ShareGroup> = {
  name: "share",
  states: ["Empty", "Stable"],
  groupsIn: (state) => state.shareGroups,
  protocolTypeOf: () => "share",
  assignmentsOf: () => [],

  isEmpty: (group) => group.members.size === 0,
  mayExpire: () => false,
  tombstonesOf: (group) => group.tombstones(),

  checkOffsetCommit: () => KafkaError.GROUP_ID_NOT_FOUND,
  onOffsetCommit: () => undefined,
  checkOffsetFetch: () => KafkaError.NONE,
  checkOffsetDelete: () => KafkaError.GROUP_ID_NOT_FOUND,
  subscriptionOf: () => () => false,
  retentionStartOf: () => undefined,

  removeAllMembers(state, group, reason, step) {
    for (const memberId of [...group.members.keys()]) removeShareMember(state, group, { memberId, reason }, step);
  },

  onTimer(state, group, timer, step) {
    if (timer.timer !== "session" || !group.members.has(timer.memberId)) return;
    removeShareMember(state, group, { memberId: timer.memberId, reason: "missed its heartbeats" }, step);
  },

  onLoaded(state, group, step) {
    for (const memberId of group.members.keys()) keepShareSession(state, group, memberId, step);
  },
};
