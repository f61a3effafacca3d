/**
 * ListGroups, versions 0–5: the groups of the shards that this node owns. While one of them loads, the list would be incomplete,
 * so the response is an error. A client that may not describe the cluster sees only the groups that it may describe. v4 filters
 * by state (KIP-518), v5 by type (KIP-848).
 */
import { KafkaError } from "@moldau/base";
import { groupStates, groupTypes, type ListedGroup } from "@moldau/groups";
import { readListGroupsRequest, writeListGroupsResponse } from "@moldau/protocol";
import type { KafkaCall } from "@moldau/contracts";
import { LoopTurn } from "@moldau/host";
import { AclResourceType, CLUSTER_NAME } from "@moldau/security";
import { type ApiContext, type ApiHandler, decode, DESCRIBE, encode, NONE, requesterOf } from "./api";
import { encodeInTurns } from "./encode-in-turns";
import { splitFilters } from "./split-filters";

export const listGroups: ApiHandler = async (call, context, signal) => {
  const { shards, clock } = context;
  const { statesFilter, typesFilter } = decode(call, readListGroupsRequest);
  const fold = (name: string): string => name.toLowerCase();
  const { known: states } = await splitFilters(clock, statesFilter, groupStates, fold);
  const { known: types } = await splitFilters(clock, typesFilter, groupTypes, fold);
  const answers = await shards.askAll("list", { states, types }, signal);
  const lists: ListedGroup[][] = [];
  for (const answer of answers) {
    if ("reply" in answer) lists.push(answer.reply);
    // This shard moved meanwhile; its new owner lists its groups.
    else if (answer.refused !== KafkaError.NOT_COORDINATOR) {
      return encode(call, writeListGroupsResponse, { errorCode: answer.refused, groups: [] });
    }
  }
  const groups = await visibleOf(call, context, lists.flat());
  return encodeInTurns(call, clock, writeListGroupsResponse, { errorCode: NONE, groups }, ["groups"]);
};

async function visibleOf(
  call: KafkaCall,
  { access, clock }: ApiContext,
  groups: ListedGroup[],
): Promise<ListedGroup[]> {
  const requester = requesterOf(call);
  const quiet = { quiet: true };
  if (access.allows(requester, DESCRIBE, AclResourceType.CLUSTER, CLUSTER_NAME, quiet)) return groups;
  const turn = new LoopTurn(clock);
  const visible: ListedGroup[] = [];
  for (const group of groups) {
    if (access.allows(requester, DESCRIBE, AclResourceType.GROUP, group.groupId!, quiet)) visible.push(group);
    if (turn.isOver()) await turn.next();
  }
  return visible;
}
