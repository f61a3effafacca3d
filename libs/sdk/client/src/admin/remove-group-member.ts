import { KafkaError } from "@moldau/base";
import { calls } from "../calls";
import { check } from "../client-error";
import type { Cluster } from "../cluster";
import { shareCalls } from "../share/share-calls";
import { listGroups } from "./groups";

/** The member epoch with which a member leaves (KIP-848). */
const LEAVE_EPOCH = -1;

/** Leaves the group in the member's name, with the request of the group's protocol. */
export async function removeGroupMember(cluster: Cluster, groupId: string, memberId: string): Promise<void> {
  const type = (await listGroups(cluster)).find((group) => group.groupId === groupId)?.type.toLowerCase();
  const what = `remove member ${memberId} from group ${groupId}`;
  if (type === undefined) return check(what, KafkaError.GROUP_ID_NOT_FOUND);
  await cluster.withCoordinator(groupId, async (ask) => {
    const leave = { groupId, memberId, memberEpoch: LEAVE_EPOCH };
    if (type === "consumer") return check(what, (await ask(calls.consumerGroupHeartbeat, leave)).errorCode);
    if (type === "share") return check(what, (await ask(shareCalls.heartbeat, leave)).errorCode);
    if (type === "streams") return check(what, (await ask(calls.streamsGroupHeartbeat, leave)).errorCode);
    const { errorCode, members } = await ask(calls.leaveGroup, (version) => ({
      groupId,
      ...(version >= 3 ? { members: [{ memberId, groupInstanceId: null }] } : { memberId }),
    }));
    check(what, errorCode || (members[0]?.errorCode ?? KafkaError.NONE));
  });
}
