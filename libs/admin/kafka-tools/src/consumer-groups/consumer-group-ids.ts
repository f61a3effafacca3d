import type { Admin } from "@moldau/client";

/** Consumer groups, and groups that have offsets but never had members. */
export async function consumerGroupIds(admin: Admin): Promise<string[]> {
  const groups = await admin.listGroups();
  return groups.filter(({ protocolType, type }) => isConsumerGroup(protocolType, type)).map(({ groupId }) => groupId);
}

export function isConsumerGroup(protocolType: string, type: string): boolean {
  return type.toLowerCase() === "consumer" || protocolType === "consumer" || protocolType === "";
}
