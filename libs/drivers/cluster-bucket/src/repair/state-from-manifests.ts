import { NO_NODE, ZERO_UUID } from "@moldau/base";
import {
  type BucketClaim,
  clusterFeatures,
  ConfigResourceType,
  imageOf,
  isInternalTopic,
  type MetadataImage,
  type MetadataRecord,
  record,
  SHARE_GROUP_STATE_TOPIC,
} from "@moldau/metadata";
import type { CallOptions, ObjectStore } from "@moldau/object-store";
import type { Manifest } from "@moldau/tiering";
import type { Owner } from "../owner";
import { manifestsIn } from "./find-owner";

/**
 * Builds minimal metadata if every copy of the cluster's uploaded metadata (its state) is lost. It has the topics that the
 * partitions' manifests name, each with one replica on broker 1. Their retention is unlimited, because a manifest may have an
 * outdated one.
 */
export async function stateFromManifests(
  store: ObjectStore,
  { owner, signal }: CallOptions & { owner: Owner | undefined },
): Promise<{ image: MetadataImage; claim: BucketClaim }> {
  const partitionCounts = new Map<string, number>();
  const byName = new Map<string, { topicKey: string; manifest: Manifest }>();
  let generation = owner?.generation ?? 0;
  for await (const {
    partition: { topicKey, partition },
    manifest,
  } of manifestsIn(store, { signal })) {
    partitionCounts.set(
      topicKey,
      Math.max(partitionCounts.get(topicKey) ?? 0, partition + 1, manifest?.partitionCount ?? 0),
    );
    generation = Math.max(generation, manifest?.claim.generation ?? 0);
    if (manifest?.mode !== "tiered" && manifest?.mode !== "copy") continue;
    // A deleted topic may have had the same name.
    const other = byName.get(manifest.topic)?.manifest.claim;
    const { claim } = manifest;
    const isLater = !other || (claim.generation - other.generation || claim.metadataOffset - other.metadataOffset) > 0;
    if (isLater) byName.set(manifest.topic, { topicKey, manifest });
  }
  const records = [
    record("ClusterIdRecord", { clusterId: owner?.clusterId ?? ZERO_UUID }),
    ...[...clusterFeatures].map(([name, { initial }]) => record("FeatureLevelRecord", { name, featureLevel: initial })),
    ...[...byName.values()].flatMap(({ topicKey, manifest }) =>
      topicRecords(topicKey, manifest, partitionCounts.get(topicKey)!),
    ),
  ];
  return { image: imageOf(records, { offset: 0, epoch: 0 }), claim: { generation, id: owner?.id ?? "" } };
}

function topicRecords(
  topicKey: string,
  { topic, mode, isCompacted: wasCompacted = true }: Manifest,
  partitionCount: number,
): MetadataRecord[] {
  const topicId = Buffer.from(topicKey, "hex").toString("base64url");
  const isCompacted = mode === "copy" && wasCompacted && topic !== SHARE_GROUP_STATE_TOPIC;
  const configs = {
    "retention.ms": "-1",
    "cleanup.policy": isCompacted ? "compact" : "delete",
    ...(mode === "tiered" && { "remote.storage.enable": "true" }),
  };
  const replicas = { replicas: [1], isr: [1], removingReplicas: [], addingReplicas: [], directories: [] };
  const leadership = { leader: 1, leaderRecoveryState: 0, leaderEpoch: 0, partitionEpoch: 0 };
  const partitions = Array.from({ length: partitionCount }, (_, partition) => partition);
  return [
    record("TopicRecord", { name: topic, topicId }),
    ...partitions.map((partitionId) => record("PartitionRecord", { topicId, partitionId, ...replicas, ...leadership })),
    // A restore raises the epoch of each owner that the state has.
    ...(isInternalTopic(topic) ? partitions : []).map((partition) =>
      record("ShardOwnerRecord", { topicId, partition, ownerId: NO_NODE, ownerEpoch: 0 }),
    ),
    ...Object.entries(configs).map(([name, value]) =>
      record("ConfigRecord", { resourceType: ConfigResourceType.TOPIC, resourceName: topic, name, value }),
    ),
  ];
}
