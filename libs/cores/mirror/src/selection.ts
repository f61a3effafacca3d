import type { MirrorOptions } from "@moldau/base";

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

/** `*` matches any text. Unlike a regular expression, this never backtracks. */
export function matchesPattern(pattern: string, name: string): boolean {
  const [first = "", ...rest] = pattern.split("*");
  const last = rest.pop();
  if (last === undefined) return pattern === name;
  if (!name.startsWith(first)) return false;
  let at = first.length;
  for (const part of rest) {
    const found = name.indexOf(part, at);
    if (found < 0) return false;
    at = found + part.length;
  }
  return name.length - last.length >= at && name.endsWith(last);
}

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
