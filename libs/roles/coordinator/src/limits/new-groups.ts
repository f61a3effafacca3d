// Applies the limits on groups and offsets to the calls of a shard that would create one.
import { findGroup, type GroupCalls, type GroupState } from "@moldau/groups";
import type { GroupShards } from "../groups/group-kind";
import type { Refusal } from "../shards/owned-shard";
import type { Admission } from "./admission";

const joins = ({ body }: { body: { memberEpoch: number } }) => body.memberEpoch === 0;

/** The calls that can create a group. Each function returns whether this request would create it if it does not exist. */
const CREATES: { [K in keyof GroupCalls]?: (ask: GroupCalls[K]["ask"]) => boolean } = {
  join: ({ body }) => body.memberId === "",
  consumerHeartbeat: joins,
  shareHeartbeat: joins,
  streamsHeartbeat: joins,
  commitOffsets: ({ body }) => body.generationIdOrMemberEpoch < 0,
  commitTransactionalOffsets: ({ body }) => body.generationId < 0,
  shareBeginReset: () => true,
};

const COMMITS: readonly (keyof GroupCalls)[] = ["commitOffsets", "commitTransactionalOffsets"];
type Commit = GroupCalls["commitOffsets" | "commitTransactionalOffsets"]["ask"];

export type GroupRejection = <K extends keyof GroupCalls>(
  groupId: string,
  call: K,
  ask: GroupCalls[K]["ask"],
) => Refusal | undefined;

/** Rejects a call that would create a group or an offset beyond a limit. The shard must get an admitted call in the same event-loop iteration. */
export function newGroupRejection(
  shards: GroupShards,
  admission: Admission,
  options: { ignoresTenantLimit: boolean },
): GroupRejection {
  return (groupId, call, ask) => {
    const state = call in CREATES ? shards.stateOf(groupId) : undefined;
    if (state === undefined) return undefined;
    const isNew = CREATES[call]!(ask) && findGroup(state, groupId) === undefined;
    const rejection = isNew ? admission.admit("groups", groupId, options) : undefined;
    if (rejection !== undefined || !COMMITS.includes(call)) return rejection;
    const offsets = newOffsets(state, (ask as Commit).body);
    return offsets > 0 ? admission.admitOffsets(groupId, offsets) : undefined;
  };
}

function newOffsets(state: GroupState, { groupId, topics }: Commit["body"]): number {
  let count = 0;
  for (const { name, partitions } of topics)
    for (const { partitionIndex } of partitions) if (state.offset(groupId, name, partitionIndex) === undefined) count++;
  return count;
}
