import { NO_NODE, type NodeId, type Uuid } from "@moldau/base";
import {
  clusterFeatures,
  ConfigResourceType,
  inheritedAclPolicyRecord,
  isInternalTopic,
  type MetadataRecord,
  record,
  recordsOf,
} from "@moldau/metadata";
import type { ImportPlan } from "./plan";

/** This feature is not imported, because it describes Kafka's own quorum. */
const KRAFT_VERSION = "kraft.version";
/** These topic keys list replicas by node id, so they are dropped if the nodes get new ids. */
const THROTTLED_REPLICAS = new Set([
  "leader.replication.throttled.replicas",
  "follower.replication.throttled.replicas",
]);

/**
 * The initial metadata records of the new cluster. Nodes are not included: they register when they start, and become leaders
 * then. `directoryIds` has the id of each new node's log directory.
 */
export function translate(
  plan: ImportPlan,
  directoryIds: ReadonlyMap<NodeId, Uuid>,
): { records: MetadataRecord[]; notes: string[] } {
  const notes: string[] = [];
  const { image, nodes } = plan;
  const newIds = new Map(nodes.map(({ kafkaNodeId, nodeId }) => [String(kafkaNodeId), String(nodeId)]));
  const hasNewNodeIds = nodes.some(({ kafkaNodeId, nodeId }) => kafkaNodeId !== nodeId);
  const records: MetadataRecord[] = [record("ClusterIdRecord", { clusterId: plan.clusterId })];
  for (const [name, level] of image.features) {
    if (name === KRAFT_VERSION) continue;
    const range = clusterFeatures.get(name);
    if (range === undefined) {
      notes.push(`feature ${name} (level ${level}) is not supported and is skipped`);
      continue;
    }
    if (level > range.max) notes.push(`feature ${name} is lowered from level ${level} to ${range.max}`);
    records.push(record("FeatureLevelRecord", { name, featureLevel: Math.min(level, range.max) }));
  }
  for (const each of recordsOf(image)) {
    switch (each.name) {
      case "TopicRecord": {
        const { topicId, name } = each.value;
        records.push(each);
        for (const partition of plan.partitions.get(topicId) ?? []) {
          const { replicas, isr, leaderEpoch, partitionEpoch } = partition;
          records.push(
            record("PartitionRecord", {
              partitionId: partition.partition,
              topicId,
              replicas,
              isr,
              removingReplicas: [],
              addingReplicas: [],
              leader: NO_NODE,
              leaderRecoveryState: 0,
              leaderEpoch,
              partitionEpoch,
              directories: replicas.map((id) => directoryIds.get(id)!),
            }),
          );
        }
        if (isInternalTopic(name)) records.push(...shardOwnerRecords(plan, topicId));
        break;
      }
      case "ConfigRecord": {
        const { resourceType, resourceName } = each.value;
        if (resourceType === ConfigResourceType.BROKER || resourceType === ConfigResourceType.BROKER_LOGGER) {
          const node = resourceName === "" ? "" : newIds.get(resourceName);
          if (node === undefined)
            notes.push(
              `skipped dynamic configuration of broker ${resourceName}, whose directories were not given: ${each.value.name}`,
            );
          else records.push(record("ConfigRecord", { ...each.value, resourceName: node }));
        } else if (hasNewNodeIds && THROTTLED_REPLICAS.has(each.value.name)) {
          notes.push(`topic ${resourceName}: ${each.value.name} refers to old broker ids and is skipped`);
        } else records.push(each);
        break;
      }
      case "AccessControlEntryRecord":
      case "UserScramCredentialRecord":
      case "DelegationTokenRecord":
        if (!plan.withoutSecurity) records.push(each);
        break;
      case "ProducerIdsRecord":
      case "ClientQuotaRecord":
        records.push(each);
        break;
      default:
        // Cluster id and features are handled above; nodes, partitions and owners are new.
        break;
    }
  }
  for (const [name, value] of plan.defaults ?? []) {
    records.push(record("ConfigRecord", { resourceType: ConfigResourceType.BROKER, resourceName: "", name, value }));
  }
  if (enforcesAcls(plan)) records.push(inheritedAclPolicyRecord(plan.aclPolicy));
  return { records, notes };
}

/** An authorizer without any ACL protects the topics too, because it admits only the super users. */
export function enforcesAcls({ withoutSecurity, image, aclPolicy }: ImportPlan): boolean {
  return !withoutSecurity && (image.acls.size > 0 || aclPolicy !== undefined);
}

/**
 * Sets the first owner epoch of each partition of a coordinator's internal topic. Transaction markers carry their coordinator's
 * epoch, and a partition rejects an epoch lower than the last one. In Kafka that is the leader epoch of the coordinator's
 * partition, so the owner epochs continue from it.
 */
function shardOwnerRecords(plan: ImportPlan, topicId: Uuid): MetadataRecord[] {
  return (plan.partitions.get(topicId) ?? []).map(({ partition, leaderEpoch }) =>
    record("ShardOwnerRecord", { topicId, partition, ownerId: NO_NODE, ownerEpoch: leaderEpoch }),
  );
}
