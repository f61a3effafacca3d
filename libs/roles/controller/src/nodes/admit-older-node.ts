/**
 * Decides what happens when a node registers whose release lacks a feature that the cluster has finalized, as after a
 * rollback. If the feature is unused, the node is admitted, and the feature is turned off or lowered. If it is in use, the
 * node is rejected. Each `admit` function returns the records of that change, and its `reply` is the reason for a rejection,
 * or undefined.
 */
import type { RegisterNodeRequest } from "@moldau/contracts";
import { type Decision, deduplicatingTopicOf, finalizedTenantUse } from "@moldau/control";
import {
  firstOwnProducerId,
  type MetadataImage,
  MIRROR_FEATURE,
  QUEUE_FEATURE,
  record,
  SHARE_FEATURE,
  SHARE_GROUP_STATE_TOPIC,
  STREAMS_FEATURE,
  TENANT_FEATURE,
} from "@moldau/metadata";
import { policiesOf } from "@moldau/policies";
import { tenantsOf } from "@moldau/tenants";

type Registering = Pick<RegisterNodeRequest, "nodeId" | "shareVersion">;

/** Whether the node's release lacks the cluster's level of `share.version`, or cannot read its share groups. */
export function isOlderNode(image: MetadataImage, { shareVersion = 0 }: Registering): boolean {
  // Disabling the feature deletes neither the groups nor their state.
  if (shareVersion === 0 && image.topicsByName.has(SHARE_GROUP_STATE_TOPIC)) return true;
  return shareVersion < (image.features.get(SHARE_FEATURE) ?? 0);
}

/**
 * Decides whether a node of an older release may register. A node of an older release must never own a share group or its
 * state. While share groups are unused, the node is admitted and the feature is lowered to its level, as during an upgrade.
 * Once they are in use, the node is rejected, and the reply is the reason.
 */
export function admitOlderNode(image: MetadataImage, node: Registering): Decision<string | undefined> {
  const streamsOff = record("FeatureLevelRecord", { name: STREAMS_FEATURE, featureLevel: 0 });
  const records = lacksStreamsGroups(image, node) ? [streamsOff] : [];
  if (!isOlderNode(image, node)) return { records, reply: undefined };
  if (image.topicsByName.has(SHARE_GROUP_STATE_TOPIC)) {
    const level = `${SHARE_FEATURE} ${image.features.get(SHARE_FEATURE) ?? 0}`;
    return { records: [], reply: `The cluster uses share groups (${level}), so node ${node.nodeId} must be upgraded.` };
  }
  const lowered = record("FeatureLevelRecord", { name: SHARE_FEATURE, featureLevel: node.shareVersion ?? 0 });
  return { records: [lowered, ...records], reply: undefined };
}

/**
 * Releases without share groups also lack streams groups, and the request versions that gateways advertise with
 * `streams.version`. Admitting such a node therefore lowers that feature too.
 */
export function lacksStreamsGroups({ features }: MetadataImage, { shareVersion = 0 }: Registering): boolean {
  return shareVersion === 0 && (features.get(STREAMS_FEATURE) ?? 0) > 0;
}

/** Whether the node's release would accept local writes to mirrored topics, and ignore the records that end a mirror. */
function lacksMirrors({ features }: MetadataImage, { mirrorVersion = 0 }: RegisterNodeRequest): boolean {
  return mirrorVersion < (features.get(MIRROR_FEATURE) ?? 0);
}

/**
 * Admits a node without mirrors, and disables that feature. If the cluster has ever had a mirror, the reply is the reason for a
 * rejection.
 */
function admitNodeWithoutMirrors(image: MetadataImage, nodeId: number): Decision<string | undefined> {
  if (firstOwnProducerId(image) > 0)
    return {
      records: [],
      reply: `The cluster uses mirrors (${MIRROR_FEATURE} 1), so node ${nodeId} must be upgraded.`,
    };
  return { records: [record("FeatureLevelRecord", { name: MIRROR_FEATURE, featureLevel: 0 })], reply: undefined };
}

/** Whether the node's release would treat a tenant's users as users of the cluster. */
export function lacksTenants({ features }: MetadataImage, { tenantVersion = 0 }: RegisterNodeRequest): boolean {
  return tenantVersion < (features.get(TENANT_FEATURE) ?? 0);
}

/**
 * Admits a node without tenants, and disables that feature. If the cluster has a tenant or a topic policy, the reply is the
 * reason for a rejection.
 */
export function admitNodeWithoutTenants(image: MetadataImage, nodeId: number): Decision<string | undefined> {
  const used = tenantsOf(image).size > 0 ? "tenants" : policiesOf(image).size > 0 && "topic policies";
  if (used)
    return { records: [], reply: `The cluster has ${used} (${TENANT_FEATURE} 1), so node ${nodeId} must be upgraded.` };
  return { records: [record("FeatureLevelRecord", { name: TENANT_FEATURE, featureLevel: 0 })], reply: undefined };
}

/** Whether the node's release would write the duplicates of jobs, and ignore the aliases and most limits of tenants. */
function lacksDeduplication({ features }: MetadataImage, { queueVersion = 0 }: RegisterNodeRequest): boolean {
  return queueVersion < (features.get(QUEUE_FEATURE) ?? 0);
}

/**
 * Admits a node without deduplication, and disables that feature. If a topic or tenant uses it, the reply is the reason for a
 * rejection.
 */
function admitNodeWithoutDeduplication(image: MetadataImage, nodeId: number): Decision<string | undefined> {
  const topic = deduplicatingTopicOf(image);
  if (topic !== undefined)
    return {
      records: [],
      reply: `Topic ${topic} deduplicates jobs (${QUEUE_FEATURE} 1), so node ${nodeId} must be upgraded.`,
    };
  const tenantUse = finalizedTenantUse(image);
  if (tenantUse !== undefined)
    return { records: [], reply: `Node ${nodeId} must be upgraded, because ${tenantUse} (${QUEUE_FEATURE} 1).` };
  return { records: [record("FeatureLevelRecord", { name: QUEUE_FEATURE, featureLevel: 0 })], reply: undefined };
}

/**
 * A node that lacks a feature lacks the newer ones too. The newest feature is checked first, so a feature is disabled only after
 * all newer ones.
 */
export const OWN_FEATURE_CHECKS = [
  { lacks: lacksDeduplication, admit: admitNodeWithoutDeduplication },
  { lacks: lacksTenants, admit: admitNodeWithoutTenants },
  { lacks: lacksMirrors, admit: admitNodeWithoutMirrors },
];
