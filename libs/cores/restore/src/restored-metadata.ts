// Derives the first metadata of a restored cluster from the state of the former cluster.
import { NO_NODE, type NodeId, readCleanupPolicy, type Uuid, ZERO_UUID } from "@moldau/base";
import {
  clusterFeatures,
  ConfigResourceType,
  copiedWorkload,
  emptyImage,
  firstOwnProducerId,
  isOwnProducerId,
  LeaderRecoveryState,
  type MetadataImage,
  type MetadataRecord,
  type PartitionImage,
  record,
  recordPolicyOf,
  recordsOf,
  storeWorkload,
  workloadsOf,
} from "@moldau/metadata";
import { BucketError } from "./bucket-error";
import { restoredMirrors } from "./restored-mirrors";
import { isUncompacted, protectRetention, type RetainedPartition, type RetentionTarget } from "./restored-retention";

/**
 * The former cluster may have used later epochs and ids than the bucket shows. Clients ignore metadata with an earlier leader
 * epoch than they have seen, and a reused producer id would make new batches look like duplicates.
 */
const EPOCH_MARGIN = 1000;
const PRODUCER_ID_MARGIN = 1_000_000_000;

const TIERING = "remote.storage.enable";
const POLICY = "cleanup.policy";
/** The quorum determines its own version. */
const KRAFT_VERSION = "kraft.version";
/** These belong to reassignments, which a restore does not resume. */
const THROTTLED_REPLICAS = /^(leader|follower)\.replication\.throttled\.replicas$/;

/** What the bucket has of a partition. */
export interface FoundPartition extends RetainedPartition {
  /** The bucket has a copy of the partition's log, instead of tiered segments. */
  readonly isCopied: boolean;
  readonly hasRecords: boolean;
  /** The highest values that its objects contain; -1 for none. */
  readonly leaderEpoch: number;
  readonly ownerEpoch: number;
  readonly producerId: number;
}

export interface RestoredMetadataOptions extends RetentionTarget {
  /** The brokers of the new cluster. If the list is empty, the replicas stay on brokers with the same ids. */
  readonly brokers: readonly NodeId[];
  readonly isReadOnly?: boolean;
  foundOf(this: void, topicId: Uuid, partition: number): FoundPartition;
}

/** @throws BucketError if the former cluster used a feature level that this release does not have */
export function checkFeatures(former: MetadataImage): void {
  for (const [name, level] of former.features) {
    if (level <= (clusterFeatures.get(name)?.max ?? 0)) continue;
    throw new BucketError(
      `the former cluster used the feature ${name} at level ${level}; restore it with the same release, or a later one`,
    );
  }
}

/**
 * Returns the metadata records of a restored cluster. The records have no cluster id and no nodes. A partition gets its
 * leader when the broker of its first replica registers.
 */
export function restoredMetadata(
  former: MetadataImage,
  { brokers, foundOf, isReadOnly = false, ...target }: RestoredMetadataOptions,
): { records: MetadataRecord[]; brokers: NodeId[]; notes: string[] } {
  const formerBrokers = brokersOf(former);
  const keepsPlacement = brokers.length === 0 || formerBrokers.every((id) => brokers.includes(id));
  const records: MetadataRecord[] = [];
  const notes = new Set<string>();
  let placed = 0;
  let nextProducerId = former.producerIds.nextProducerId;
  if (!keepsPlacement) notes.add("Replicas were placed without regard to racks; see moldau rebalance.");

  for (const each of recordsOf(former)) {
    switch (each.name) {
      case "ClusterIdRecord":
      case "ProducerIdsRecord":
        break;
      case "FeatureLevelRecord":
        if (each.value.name !== KRAFT_VERSION) records.push(each);
        break;
      case "PartitionRecord": {
        const { topicId, partitionId, leaderEpoch } = each.value;
        const found = foundOf(topicId, partitionId);
        const wanted = settledReplicas(former.partition(topicId, partitionId)!);
        const replicas = keepsPlacement ? wanted : rotate(brokers, placed++).slice(0, wanted.length);
        if (replicas.length < wanted.length) {
          notes.add(`The replication factor was reduced to ${brokers.length}, the number of brokers.`);
        }
        // Mirrored batches have the ids of other clusters, which must not move this cluster out of its own range.
        if (firstOwnProducerId(former) === 0 || isOwnProducerId(former, found.producerId))
          nextProducerId = Math.max(nextProducerId, found.producerId + 1);
        const epoch = Math.max(leaderEpoch, found.leaderEpoch) + EPOCH_MARGIN;
        records.push(partitionRecord({ topicId, partitionId, replicas, leaderEpoch: epoch }, found));
        break;
      }
      case "ShardOwnerRecord": {
        const { topicId, partition, ownerEpoch } = each.value;
        const epoch = Math.max(ownerEpoch, foundOf(topicId, partition).ownerEpoch) + EPOCH_MARGIN;
        records.push(record("ShardOwnerRecord", { topicId, partition, ownerId: NO_NODE, ownerEpoch: epoch }));
        break;
      }
      case "ConfigRecord": {
        const { resourceType, resourceName, name } = each.value;
        // Such records, like those of workloads and mirrors, are not copied as they are. Their restored form is derived below.
        if (recordPolicyOf(each.value)?.inBucket === "source") break;
        const isOfOneBroker = resourceType === ConfigResourceType.BROKER && resourceName !== "";
        if (isOfOneBroker && !keepsPlacement) notes.add(`The dynamic settings of broker ${resourceName} were skipped.`);
        else if (!THROTTLED_REPLICAS.test(name)) records.push(each);
        break;
      }
      default:
        records.push(each);
    }
  }
  // Each topic gets the retention, tiering and compaction settings that its data in the bucket needs, or its leader would discard
  // that data. The saved metadata can lack them, if they were a broker's defaults or were changed after the upload.
  for (const { id, name: resourceName, partitions, internal } of former.topicsById.values()) {
    const configs = former.configs(ConfigResourceType.TOPIC, resourceName);
    const found = partitions.map(({ partition }) => foundOf(id, partition));
    const resource = { resourceType: ConfigResourceType.TOPIC, resourceName };
    const retention = protectRetention(former, { name: resourceName, partitions: internal ? [] : found }, target);
    for (const [name, value] of retention.configs) records.push(record("ConfigRecord", { ...resource, name, value }));
    for (const note of retention.notes) notes.add(note);
    if (/true/i.test(configs.get(TIERING) ?? "")) continue;
    if (found.some(({ isTiered }) => isTiered)) {
      records.push(record("ConfigRecord", { ...resource, name: TIERING, value: "true" }));
    } else if (!internal && found.some(({ isCompacted }) => isCompacted) && !found.some(isUncompacted)) {
      const policy = configs.get(POLICY) ?? former.configs(ConfigResourceType.BROKER, "").get(`log.${POLICY}`);
      if (readCleanupPolicy(policy).compacts) continue;
      records.push(record("ConfigRecord", { ...resource, name: POLICY, value: "compact" }));
      notes.add(`The topic ${resourceName} gets ${POLICY}=compact, because the bucket has it as a compacted topic.`);
    }
  }
  for (const each of workloadsOf(former)) records.push(...storeWorkload(emptyImage(), each, copiedWorkload(each)));
  const mirrors = restoredMirrors(former, { isReadOnly });
  records.push(...mirrors.records);
  for (const note of mirrors.notes) notes.add(note);
  nextProducerId += PRODUCER_ID_MARGIN;
  records.push(record("ProducerIdsRecord", { brokerId: -1, brokerEpoch: -1, nextProducerId }));
  return { records, brokers: keepsPlacement ? formerBrokers : [...brokers], notes: [...notes] };
}

/**
 * Returns the record of a restored partition. Only the first replica is in sync, so that no follower can be elected before
 * it has copied the leader's log.
 */
export function partitionRecord(
  partition: {
    topicId: Uuid;
    partitionId: number;
    replicas: readonly NodeId[];
    leaderEpoch: number;
  },
  { hasRecords }: Pick<FoundPartition, "hasRecords">,
): MetadataRecord {
  const { replicas } = partition;
  return record("PartitionRecord", {
    ...partition,
    isr: replicas.slice(0, 1),
    removingReplicas: [],
    addingReplicas: [],
    leader: NO_NODE,
    // The leader serves the partition only after it has continued from the bucket, also if it restarts before.
    leaderRecoveryState: hasRecords ? LeaderRecoveryState.RECOVERING : LeaderRecoveryState.RECOVERED,
    partitionEpoch: 0,
    directories: replicas.map(() => ZERO_UUID),
  });
}

/** The replicas after a running reassignment. It counts as finished, because no replica has data to move. */
function settledReplicas({ replicas, removing }: PartitionImage): NodeId[] {
  return replicas.filter((id) => !removing.includes(id));
}

function brokersOf(image: MetadataImage): NodeId[] {
  const partitions = [...image.topicsById.values()].flatMap((topic) => topic.partitions);
  return [...new Set(partitions.flatMap(settledReplicas))].sort((a, b) => a - b);
}

function rotate<T>(items: readonly T[], steps: number): T[] {
  return items.map((_, index) => items[(index + steps) % items.length]!);
}
