// A streams group (KIP-1071) with its lag. Its offsets are committed like those of a consumer group.
import { KafkaError } from "@moldau/base";
import type { Admin, StreamsGroupDescription } from "@moldau/client";
import { type LagFigures, readLag } from "./group-lag";

export interface StreamsGroupLag extends StreamsGroupDescription, LagFigures {
  type: "streams";
}

/** Undefined if there is no streams group with this id, also on a cluster without streams groups. */
export async function streamsGroupOf(admin: Admin, groupId: string): Promise<StreamsGroupDescription | undefined> {
  try {
    return (await admin.describeStreamsGroups([groupId]))[0];
  } catch (error) {
    const { code } = error as { code?: number };
    if (code === KafkaError.GROUP_ID_NOT_FOUND || code === KafkaError.UNSUPPORTED_VERSION) return undefined;
    throw error;
  }
}

/** Undefined if there is no streams group with this id. */
export async function readStreamsGroup(
  admin: Admin,
  groupId: string,
  nowMs: number,
): Promise<StreamsGroupLag | undefined> {
  const group = await streamsGroupOf(admin, groupId);
  if (group === undefined) return undefined;
  const committed = await admin.committedOffsets(groupId);
  return { ...group, type: "streams", ...(await readLag(admin, group.members, committed, nowMs)) };
}
