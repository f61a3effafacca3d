import { assert, type NodeId, type Uuid } from "@moldau/base";
import type { AclEntry, DelegationTokenImage, ScramCredentialImage } from "./accounts";
import type { MetadataDelta, TopicDelta } from "./delta";
import type { ConfigResource, MetadataImage, NodeRegistration, PartitionImage, TopicImage } from "./image";
import { ImageData } from "./image-data";

/**
 * What changed between two images that need not share any parts, for example the images before and after a snapshot is
 * loaded. Compares values, so that listeners only hear about real differences. The cost grows with the size of both images.
 */
export function diffImages(before: MetadataImage, after: MetadataImage): MetadataDelta {
  assert(before instanceof ImageData && after instanceof ImageData, "image was not made by this package");
  const topics = new Map<Uuid, TopicDelta>();
  for (const topic of before.topicsById.values()) {
    if (!after.topicsById.has(topic.id)) topics.set(topic.id, wholeTopicDelta(topic, "deleted"));
  }
  for (const topic of after.topicsById.values()) {
    const former = before.topicsById.get(topic.id);
    if (former === undefined) topics.set(topic.id, wholeTopicDelta(topic, "created"));
    else if (former !== topic) {
      const partitions = new Set<number>();
      for (const each of topic.partitions) {
        if (!samePartition(former.partitions[each.partition], each)) partitions.add(each.partition);
      }
      if (partitions.size > 0) topics.set(topic.id, { id: topic.id, name: topic.name, kind: "changed", partitions });
    }
  }

  const nodes = new Set<NodeId>();
  for (const nodeId of new Set([...before.brokers.keys(), ...after.brokers.keys()])) {
    if (!sameNode(before.brokers.get(nodeId), after.brokers.get(nodeId))) nodes.add(nodeId);
  }

  const configs: ConfigResource[] = [];
  for (const key of new Set([...before.parts.configEntries.keys(), ...after.parts.configEntries.keys()])) {
    const was = before.parts.configEntries.get(key);
    const is = after.parts.configEntries.get(key);
    const either = is ?? was;
    if (either !== undefined && !sameEntries(was?.values, is?.values)) configs.push(either.resource);
  }

  const shards = new Map<Uuid, Set<number>>();
  for (const [topicId, owners] of after.parts.shardOwners) {
    for (const [partition, owner] of owners) {
      const was = before.shardOwner(topicId, partition);
      if (was?.ownerId === owner.ownerId && was.ownerEpoch === owner.ownerEpoch) continue;
      const changed = shards.get(topicId);
      if (changed === undefined) shards.set(topicId, new Set([partition]));
      else changed.add(partition);
    }
  }

  return {
    before,
    after,
    topics,
    nodes,
    configs,
    shards,
    featuresChanged: !sameEntries(before.features, after.features),
    producerIdsChanged: before.producerIds.nextProducerId !== after.producerIds.nextProducerId,
    clientQuotasChanged: !sameValues(before.clientQuotas, after.clientQuotas, (a, b) =>
      sameEntries(a.values, b.values),
    ),
    aclsChanged: !sameValues(before.acls, after.acls, sameAcl),
    scramCredentialsChanged: !sameValues(before.scramCredentials, after.scramCredentials, (a, b) =>
      sameValues(a, b, sameCredential),
    ),
    delegationTokensChanged: !sameValues(before.delegationTokens, after.delegationTokens, sameToken),
  };
}

function wholeTopicDelta(topic: TopicImage, kind: TopicDelta["kind"]): TopicDelta {
  return { id: topic.id, name: topic.name, kind, partitions: new Set(topic.partitions.map((each) => each.partition)) };
}

function samePartition(a: PartitionImage | undefined, b: PartitionImage): boolean {
  if (a === b) return true;
  return (
    a !== undefined &&
    a.leader === b.leader &&
    a.leaderEpoch === b.leaderEpoch &&
    a.partitionEpoch === b.partitionEpoch &&
    a.leaderRecoveryState === b.leaderRecoveryState &&
    sameList(a.replicas, b.replicas) &&
    sameList(a.isr, b.isr) &&
    sameList(a.removing, b.removing) &&
    sameList(a.adding, b.adding) &&
    sameList(a.elr, b.elr) &&
    sameList(a.lastKnownElr, b.lastKnownElr) &&
    sameList(a.directories, b.directories)
  );
}

function sameNode(a: NodeRegistration | undefined, b: NodeRegistration | undefined): boolean {
  if (a === b) return true;
  if (a === undefined || b === undefined) return false;
  if (a.endpoints.size !== b.endpoints.size) return false;
  for (const [name, endpoint] of a.endpoints) {
    const other = b.endpoints.get(name);
    if (
      other?.host !== endpoint.host ||
      other.port !== endpoint.port ||
      other.securityProtocol !== endpoint.securityProtocol
    )
      return false;
  }
  return (
    a.epoch === b.epoch &&
    a.incarnationId === b.incarnationId &&
    a.rack === b.rack &&
    a.fenced === b.fenced &&
    a.inControlledShutdown === b.inControlledShutdown &&
    sameList(a.roles, b.roles) &&
    sameList(a.logDirs, b.logDirs)
  );
}

function sameAcl(a: AclEntry, b: AclEntry): boolean {
  return (
    a.resourceType === b.resourceType &&
    a.resourceName === b.resourceName &&
    a.patternType === b.patternType &&
    a.principal === b.principal &&
    a.host === b.host &&
    a.operation === b.operation &&
    a.permissionType === b.permissionType
  );
}

function sameCredential(a: ScramCredentialImage, b: ScramCredentialImage): boolean {
  return (
    a.iterations === b.iterations &&
    sameBytes(a.salt, b.salt) &&
    sameBytes(a.storedKey, b.storedKey) &&
    sameBytes(a.serverKey, b.serverKey)
  );
}

function sameToken(a: DelegationTokenImage, b: DelegationTokenImage): boolean {
  return (
    a.owner === b.owner &&
    a.requester === b.requester &&
    a.issueTimestamp === b.issueTimestamp &&
    a.maxTimestamp === b.maxTimestamp &&
    a.expirationTimestamp === b.expirationTimestamp &&
    sameList(a.renewers, b.renewers)
  );
}

function sameBytes(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && a.every((each, index) => each === b[index]);
}

function sameValues<K, V>(a: ReadonlyMap<K, V>, b: ReadonlyMap<K, V>, same: (a: V, b: V) => boolean): boolean {
  if (a === b) return true;
  if (a.size !== b.size) return false;
  for (const [key, value] of a) {
    const other = b.get(key);
    if (other === undefined || (other !== value && !same(value, other))) return false;
  }
  return true;
}

function sameList<T>(a: readonly T[], b: readonly T[]): boolean {
  return a === b || (a.length === b.length && a.every((each, index) => each === b[index]));
}

function sameEntries<T>(a: ReadonlyMap<string, T> | undefined, b: ReadonlyMap<string, T> | undefined): boolean {
  if (a === b) return true;
  if (a === undefined || b === undefined || a.size !== b.size) return false;
  for (const [key, value] of a) if (b.get(key) !== value) return false;
  return true;
}
