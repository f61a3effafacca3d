import { atOnce, KafkaError, type KafkaErrorCode, type NodeId, type Steps, type Uuid, ZERO_UUID } from "@moldau/base";
import {
  type MetadataImage,
  type MetadataRecord,
  type NodeRegistration,
  type PartitionImage,
  record,
  type TopicImage,
} from "@moldau/metadata";
import type { Decision } from "../decision";
import { electionByConfig, mayLead, partitionsOf, unchangedPartition } from "./leadership";
import { changePartition } from "./partition-change";
import { checkNodeEpoch } from "../nodes/registration";
import type { ControlSettings } from "../configuration/settings";

type DirectorySettings = Pick<ControlSettings, "topicDefaults">;

/** The log directory of a replica. */
export interface ReplicaDirectory {
  readonly topicId: Uuid;
  readonly partition: number;
  readonly directoryId: Uuid;
}

export interface AssignedDirectories {
  readonly errorCode: KafkaErrorCode;
  readonly results: readonly { topicId: Uuid; partition: number; errorCode: KafkaErrorCode }[];
}

/**
 * Records the log directories of a broker's replicas. A replica in a failed directory leaves the ISR, and does not lead. A
 * replica that changes its directory leaves the ELR, because its log starts empty there. Source: AssignReplicasToDirs 0, KIP-858.
 */
export function* assignReplicasToDirsInSteps(
  image: MetadataImage,
  settings: DirectorySettings,
  request: { brokerId: NodeId; brokerEpoch: number; replicas: readonly ReplicaDirectory[] },
): Steps<Decision<AssignedDirectories>> {
  const { brokerId, brokerEpoch } = request;
  const stale = checkNodeEpoch(image, brokerId, brokerEpoch);
  const node = image.brokers.get(brokerId);
  if (stale !== KafkaError.NONE || node === undefined) return { records: [], reply: { errorCode: stale, results: [] } };
  const records: MetadataRecord[] = [];
  const seen = new Set<string>();
  const assigned = ({ topicId, partition: id, directoryId }: ReplicaDirectory) => {
    const answer = (errorCode: KafkaErrorCode) => ({ topicId, partition: id, errorCode });
    const key = `${id}:${topicId}`;
    if (seen.has(key)) return answer(KafkaError.INVALID_REQUEST);
    seen.add(key);
    const topic = image.topicsById.get(topicId);
    if (topic === undefined) return answer(KafkaError.UNKNOWN_TOPIC_ID);
    const partition = topic.partitions[id];
    if (partition === undefined) return answer(KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
    const index = partition.replicas.indexOf(brokerId);
    if (index < 0) return answer(KafkaError.NOT_LEADER_OR_FOLLOWER);
    const formerDirectory = partition.directories[index] ?? ZERO_UUID;
    // The registration lists the directories that have not failed. An empty list counts as no failure.
    const isOnline = node.logDirs.length === 0 || node.logDirs.includes(directoryId);
    const change = changePartition({
      ...changeOptionsOf(image, settings, topic, partition),
      // The image still has the former directory.
      isAcceptableLeader: (nodeId) =>
        nodeId === brokerId
          ? isOnline && mayLeadFrom(image, partition, nodeId, directoryId)
          : mayLead(image, partition, nodeId),
      targetDirectories: new Map([[brokerId, directoryId]]),
      ...(!isOnline && { targetIsr: partition.isr.filter((each) => each !== brokerId) }),
      ...(formerDirectory !== ZERO_UUID && formerDirectory !== directoryId && { uncleanShutdown: [brokerId] }),
    });
    if (change !== undefined) records.push(change);
    return answer(KafkaError.NONE);
  };
  const results: ReturnType<typeof assigned>[] = [];
  for (const each of request.replicas) {
    yield;
    results.push(assigned(each));
  }
  return { records, reply: { errorCode: KafkaError.NONE, results } };
}

export function assignReplicasToDirs(
  ...request: Parameters<typeof assignReplicasToDirsInSteps>
): Decision<AssignedDirectories> {
  return atOnce(assignReplicasToDirsInSteps(...request));
}

/**
 * The changes after directories of a node have failed: its replicas there leave the ISR, and do not lead. Undefined if all these
 * directories were already known to be offline. This searches all partitions, since failures are rare; Kafka has an index by
 * directory. Source: KIP-858, Kafka's handleDirectoriesOffline.
 */
export function directoriesOffline(
  image: MetadataImage,
  settings: DirectorySettings,
  node: NodeRegistration,
  offline: readonly Uuid[],
): { online: readonly Uuid[]; records: MetadataRecord[] } | undefined {
  const { nodeId, epoch, logDirs } = node;
  const online = logDirs.filter((each) => !offline.includes(each));
  if (online.length === logDirs.length) return undefined;
  const failed = new Set(logDirs.filter((each) => offline.includes(each)));
  const records: MetadataRecord[] = [];
  for (const [topic, partition] of partitionsOf(image)) {
    const index = partition.replicas.indexOf(nodeId);
    if (index < 0 || !failed.has(partition.directories[index] ?? ZERO_UUID)) continue;
    if (!partition.isr.includes(nodeId) && partition.leader !== nodeId) continue;
    const change = changePartition({
      ...changeOptionsOf(image, settings, topic, partition),
      isAcceptableLeader: (id) => id !== nodeId && mayLead(image, partition, id),
      targetIsr: partition.isr.filter((each) => each !== nodeId),
    });
    if (change !== undefined) records.push(change);
  }
  records.push(record("BrokerRegistrationChangeRecord", { brokerId: nodeId, brokerEpoch: epoch, logDirs: online }));
  return { online, records };
}

function changeOptionsOf(
  image: MetadataImage,
  settings: DirectorySettings,
  topic: TopicImage,
  partition: PartitionImage,
) {
  return {
    ...unchangedPartition(image, settings, topic, partition),
    election: electionByConfig(image, settings, topic.name),
  };
}

function mayLeadFrom(image: MetadataImage, partition: PartitionImage, nodeId: NodeId, directoryId: Uuid): boolean {
  const directories = partition.replicas.map((each, index) =>
    each === nodeId ? directoryId : (partition.directories[index] ?? ZERO_UUID),
  );
  return mayLead(image, { ...partition, directories }, nodeId);
}
