// The replication factors of topics, and which topics gain replicas as brokers join.
import { DEFAULT_REPLICAS, type NodeId, type Uuid } from "@moldau/base";
import { cordonedBrokers } from "./balancer-intent";
import { hasRole, type MetadataImage, type TopicImage } from "./image";
import type { MetadataRecord } from "./records";
import { storedDocuments } from "./stored/stored-documents";

const { growingTopic, replication } = storedDocuments;
const NONE: readonly NodeId[] = [];

/** The fewest replicas among the partitions of a topic. Replicas that are being added do not count. */
export function replicationFactorOf({ partitions }: TopicImage): number {
  return partitions.reduce((least, { replicas, adding }) => Math.min(least, replicas.length - adding.length), Infinity);
}

/** The number of brokers that can get new replicas. Those that are down count too, so that an outage lowers no default. */
export function brokerCountOf(image: MetadataImage): number {
  const cordoned = cordonedBrokers(image);
  return [...image.brokers.values()].filter((node) => hasRole(node, "broker") && !cordoned.includes(node.nodeId))
    .length;
}

/** The replication factor of a new topic if no setting gives one. */
export function automaticFactorOf(image: MetadataImage): number {
  return Math.max(1, Math.min(DEFAULT_REPLICAS, brokerCountOf(image)));
}

export function isGrowing(image: MetadataImage, topicId: Uuid): boolean {
  return growingTopic.isGrowing.read(image, topicId) === true;
}

export function growingRecord(topicId: Uuid): MetadataRecord {
  return growingTopic.isGrowing.record(true, topicId);
}

/** Ends the growth of a topic that is deleted, or whose replication factor an administrator has chosen. */
export function stopGrowing(image: MetadataImage, topicId: Uuid): MetadataRecord[] {
  return growingTopic.removal(image, topicId);
}

/** The topics of an earlier release that have fewer replicas than a new topic would get. They do not grow by themselves. */
export function earlierTopicsLackingReplicas(image: MetadataImage): TopicImage[] {
  const ids = replication.earlierTopics.readShared(image) ?? [];
  const wanted = ids.length === 0 ? 0 : automaticFactorOf(image);
  return ids.flatMap((id) => image.topicsById.get(id) ?? []).filter((topic) => replicationFactorOf(topic) < wanted);
}

/** The other `replicas` that advertise a broker's host. Brokers without an RPC listener run in one process. */
export function colocatedWith(image: MetadataImage, nodeId: NodeId, replicas: readonly NodeId[]): readonly NodeId[] {
  const machineOf = (id: NodeId) => image.brokers.get(id)?.endpoints.get("RPC")?.host;
  const colocated = replicas.filter((id) => id !== nodeId && machineOf(id) === machineOf(nodeId));
  return colocated.length === 0 ? NONE : colocated;
}
