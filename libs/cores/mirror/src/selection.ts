import type { MirrorOptions } from "@moldau/extensions";
import { matchesPattern } from "@moldau/metadata";

export const DEFAULT_OPTIONS: MirrorOptions = {
  topics: ["*"],
  excludedTopics: [],
  groups: ["*"],
  excludedGroups: [],
  copiesAcls: true,
  schemaTopic: "_schemas",
  bytesPerSecondMax: null,
};

/** The state of coordinators and controllers, which has no meaning in another cluster. */
const NEVER_COPIED = /^__(consumer_offsets|transaction_state|share_group_state|cluster_metadata|remote_log_metadata)$/;

/** Names that begin with `_` belong to a cluster's own services, so a pattern has to ask for them. */
export function matchesTopic(pattern: string, topic: string): boolean {
  return (pattern.startsWith("_") || !topic.startsWith("_")) && matchesPattern(pattern, topic);
}

export function selectsTopic({ topics, excludedTopics, schemaTopic }: MirrorOptions, topic: string): boolean {
  if (NEVER_COPIED.test(topic) || excludedTopics.some((pattern) => matchesPattern(pattern, topic))) return false;
  return topic === schemaTopic || topics.some((pattern) => matchesTopic(pattern, topic));
}

export function selectsGroup({ groups, excludedGroups }: MirrorOptions, groupId: string): boolean {
  const matches = (pattern: string) => matchesPattern(pattern, groupId);
  return groups.some(matches) && !excludedGroups.some(matches);
}

/** Selects the state of SQL, Connect and `moldau apply`. */
export const SERVICE_TOPICS = "_moldau-*";

/** Whether the mirror is the standby of a whole Moldau cluster. */
export function copiesServices({ topics }: MirrorOptions): boolean {
  return topics.includes(SERVICE_TOPICS);
}
