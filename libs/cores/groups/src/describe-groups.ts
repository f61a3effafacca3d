import { KafkaError } from "@moldau/base";
import type { CallId } from "@moldau/shards";
import { metadataFor } from "./classic/classic-member";
import type { GroupCalls } from "./group-calls";
import type { GroupState } from "./group-state";
import { allGroupTypes } from "./group-types";
import type { Step } from "./step";

/**
 * DescribeGroups for one group; undefined if it does not exist (the coordinator role answers as the version requires). The members'
 * metadata are only included for a stable group, because before that no protocol is chosen.
 * Source: GroupMetadataManager.describeGroups.
 */
export function describe(state: GroupState, call: CallId, { groupId }: { groupId: string }, step: Step): void {
  const group = state.groups.get(groupId);
  if (group === undefined) return step.answer("describe", call, undefined);
  const stable = group.state === "Stable";
  const protocolName = group.protocolName ?? "";
  step.answer("describe", call, {
    errorCode: KafkaError.NONE,
    groupId,
    groupState: group.state,
    protocolType: group.protocolType,
    protocolData: stable ? protocolName : "",
    members: [...group.members.values()].map((member) => ({
      memberId: member.memberId,
      groupInstanceId: member.groupInstanceId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      memberMetadata: stable ? metadataFor(member, protocolName) : new Uint8Array(0),
      memberAssignment: member.assignment,
    })),
  });
}

/** States that `list` can filter by, in lower case. */
export const groupStates: ReadonlySet<string> = new Set(
  allGroupTypes.flatMap(({ states }) => states.map((name) => name.toLowerCase())),
);
export const groupTypes: ReadonlySet<string> = new Set(allGroupTypes.map(({ name }) => name));

/**
 * ListGroups for this shard. The filters for states and types ignore case (KIP-518, KIP-848).
 * Source: GroupMetadataManager.listGroups.
 */
export function list(state: GroupState, call: CallId, ask: GroupCalls["list"]["ask"], step: Step): void {
  const states = new Set(ask.states.map((name) => name.toLowerCase()));
  const types = new Set(ask.types.map((name) => name.toLowerCase()));
  const listed = [];
  for (const type of allGroupTypes) {
    if (types.size > 0 && !types.has(type.name)) continue;
    for (const group of type.groupsIn(state).values()) {
      const { groupId, state: groupState } = group;
      if (states.size > 0 && !states.has(groupState.toLowerCase())) continue;
      listed.push({ groupId, protocolType: type.protocolTypeOf(group), groupState, groupType: type.name });
    }
  }
  step.answer("list", call, listed);
}
