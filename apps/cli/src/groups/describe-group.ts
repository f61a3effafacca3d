import type { Admin } from "@moldau/client";
import {
  type GroupLag,
  type QueueSummary,
  readGroupLag,
  readQueue,
  readStreamsGroup,
  type StreamsGroupLag,
} from "@moldau/inspect";
import { unknownGroup } from "../nearest";

export type DescribedGroup = GroupLag | QueueSummary | StreamsGroupLag;

/** Everything known about a group of any type. If it does not exist, the error suggests a similar name. */
export async function describeGroup(admin: Admin, id: string, nowMs: number): Promise<DescribedGroup> {
  const ofConsumers = await readGroupLag(admin, id, nowMs);
  if (ofConsumers !== undefined && ofConsumers.state !== "Dead") return ofConsumers;
  const group = (await readQueue(admin, id, nowMs)) ?? (await readStreamsGroup(admin, id, nowMs)) ?? ofConsumers;
  if (group === undefined) throw await unknownGroup(admin, id);
  return group;
}
