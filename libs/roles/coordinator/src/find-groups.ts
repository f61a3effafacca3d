// Tells a gateway which members could be the client that fetches from it. The gateway decides whether that identifies the group.
import { BoundedMap, type Clock } from "@moldau/base";
import type { FindGroupsReply, FindGroupsRequest } from "@moldau/contracts";
import { type GroupState, membersOfClient } from "@moldau/groups";

/** Longer than the interval at which a gateway repeats its request while it delivers sampled records. */
const FETCHING_MS = 6_000;
const PARTITIONS_MAX = 20_000;

export function createFindGroups(
  states: () => Iterable<GroupState>,
  clock: Pick<Clock, "monotonicMs">,
): (request: FindGroupsRequest, call: { callerNodeId: number }) => Promise<FindGroupsReply> {
  /**
   * By member and partition: the gateway that sent the last request, its time, and the time of the last request from any other
   * gateway.
   */
  const askers = new BoundedMap<string, { gatewayId: number; atMs: number; otherMs: number }>(PARTITIONS_MAX);

  function isFetchedElsewhere(key: string, gatewayId: number): boolean {
    const last = askers.get(key);
    const atMs = clock.monotonicMs();
    const otherMs = (last?.gatewayId === gatewayId ? last.otherMs : last?.atMs) ?? -Infinity;
    askers.set(key, { gatewayId, atMs, otherMs });
    return atMs - otherMs < FETCHING_MS;
  }

  return ({ clientId, clientHost, topic, partitions }, { callerNodeId }) => {
    const client = { clientId, clientHost: `/${clientHost}` };
    const fetched = new Set(partitions);
    const reply: FindGroupsReply = { groupIds: [], held: [] };
    for (const state of states()) {
      for (const { groupId, memberId, partitions: held } of membersOfClient(state, client, topic)) {
        if (reply.groupIds.at(-1) !== groupId) reply.groupIds.push(groupId);
        for (const partition of held.filter((each) => fetched.has(each))) {
          reply.held.push({
            partition,
            memberId,
            committedOffset: state.offset(groupId, topic, partition)?.offset ?? -1,
            // A member id ends with its random part, and may begin with a long client id.
            isFetchedElsewhere: isFetchedElsewhere(`${memberId.slice(-64)} ${topic} ${partition}`, callerNodeId),
          });
        }
      }
    }
    return Promise.resolve(reply);
  };
}
