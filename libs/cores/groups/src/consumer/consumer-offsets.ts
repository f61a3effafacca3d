import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import type { FetchingMember } from "../group-type";
import type { ConsumerGroup } from "./consumer-group";
import type { ConsumerMember } from "./consumer-member";

/** Since this version of OffsetCommit, clients know member epochs. */
const MEMBER_EPOCH_VERSION = 9;

/**
 * Checks whether a member may commit offsets. Commits without an epoch (tools) are only allowed while the group is empty. The version is
 * not checked for transactions.
 * Source: ConsumerGroup.validateOffsetCommit.
 */
export function checkConsumerCommit(
  group: ConsumerGroup,
  { memberId, memberEpoch }: { readonly memberId: string; readonly memberEpoch: number },
  by: { readonly apiVersion: number } | "transaction",
): KafkaErrorCode {
  if (memberEpoch < 0 && group.members.size === 0) return KafkaError.NONE;
  const member = group.members.get(memberId);
  if (member === undefined) return KafkaError.UNKNOWN_MEMBER_ID;
  if (by !== "transaction" && member.classic === null && by.apiVersion < MEMBER_EPOCH_VERSION) {
    return KafkaError.UNSUPPORTED_VERSION;
  }
  return checkMemberEpoch(member, memberEpoch);
}

/**
 * Checks whether a member may fetch offsets. Requests without a member (tools, clients before v9) are always allowed.
 * Source: ConsumerGroup.validateOffsetFetch.
 */
export function checkConsumerFetch(group: ConsumerGroup, asked: FetchingMember | undefined): KafkaErrorCode {
  if (asked === undefined || (asked.memberId === null && asked.memberEpoch < 0)) return KafkaError.NONE;
  const member = asked.memberId === null ? undefined : group.members.get(asked.memberId);
  return member === undefined ? KafkaError.UNKNOWN_MEMBER_ID : checkMemberEpoch(member, asked.memberEpoch);
}

function checkMemberEpoch(member: ConsumerMember, epoch: number): KafkaErrorCode {
  if (epoch === member.memberEpoch) return KafkaError.NONE;
  return member.classic === null ? KafkaError.STALE_MEMBER_EPOCH : KafkaError.ILLEGAL_GENERATION;
}
