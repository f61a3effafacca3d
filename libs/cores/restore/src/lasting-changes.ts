import { type MetadataDelta, storedPolicyOf, type TopicDelta } from "@moldau/metadata";

/**
 * Whether a change must be uploaded to the bucket, because a restore would otherwise miss it. Leaders, in-sync replicas, nodes
 * and blocks of producer ids are not restored.
 */
export function isLasting(delta: MetadataDelta): boolean {
  return (
    delta.configs.some((resource) => storedPolicyOf(resource)?.inBucket !== "nothing") ||
    delta.featuresChanged ||
    delta.clientQuotasChanged ||
    delta.aclsChanged ||
    delta.scramCredentialsChanged ||
    delta.delegationTokensChanged ||
    [...delta.topics.values()].some((topic) => topic.kind !== "changed" || changesReplicas(delta, topic))
  );
}

function changesReplicas({ before, after }: MetadataDelta, { id, partitions }: TopicDelta): boolean {
  return [...partitions].some(
    (partition) => before.partition(id, partition)?.replicas.join() !== after.partition(id, partition)?.replicas.join(),
  );
}
