// Plans an import from the log directories of a stopped Apache Kafka cluster. Each broker whose directories were given becomes
// a node of the new cluster, with the replicas that it has. Nothing is copied here.

import { isTrue, type NodeId, type Uuid } from "@moldau/base";
import {
  type AclPolicy,
  ConfigResourceType,
  type MetadataImage,
  type PartitionImage,
  type TopicImage,
} from "@moldau/metadata";
import type { FoundPartition, KafkaDirectory } from "./kafka-node";

/** The sources cannot be imported as requested. Commands report an error of this name as one line, and exit with status 2. */
class PlanError extends Error {
  override name = "UsageError";
}

/** A node of the new cluster, and the source directories of its data. */
export interface NodePlan {
  readonly nodeId: NodeId;
  readonly kafkaNodeId: NodeId;
  readonly sources: readonly KafkaDirectory[];
}

/** One replica with its source and destination. */
export interface ReplicaPlan {
  readonly topic: string;
  readonly partition: number;
  readonly nodeId: NodeId;
  readonly source: FoundPartition;
  readonly directory: KafkaDirectory;
}

/** The initial state of a partition; ids are those of the new nodes. */
export interface PartitionPlan {
  readonly partition: number;
  readonly replicas: readonly NodeId[];
  readonly isr: readonly NodeId[];
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
}

export interface ImportPlan {
  readonly clusterId: string;
  readonly image: MetadataImage;
  readonly nodes: readonly NodePlan[];
  /** The plans of the partitions, by topic id. */
  readonly partitions: ReadonlyMap<Uuid, readonly PartitionPlan[]>;
  readonly replicas: readonly ReplicaPlan[];
  /** Skip ACLs, credentials and tokens. */
  readonly withoutSecurity: boolean;
  /** Cluster-wide settings that replace those of Kafka's configuration file. */
  readonly defaults?: ReadonlyMap<string, string>;
  /** The settings of the authorizer in Kafka's configuration file, if that is known and has one. */
  readonly aclPolicy?: AclPolicy | undefined;
  /** Notes for the user: differences and skipped data. */
  readonly notes: readonly string[];
}

export interface PlanOptions {
  /** Nodes keep their ids from Kafka; otherwise they are numbered from 1, as `moldau up` does. */
  readonly keepNodeIds: boolean;
  /** Skip ACLs, credentials and tokens. */
  readonly withoutSecurity: boolean;
  /** Accept directories of a broker that was not shut down cleanly. */
  readonly unclean: boolean;
  /** If there is no in-sync replica, accept one that may lack the newest records. */
  readonly staleReplicas: boolean;
}

/**
 * Decides which replicas the new cluster has, and where their data comes from: the replicas on brokers whose directories were
 * given.
 * @throws PlanError if the directories do not belong together, or if data is missing or would be lost silently
 */
export function planImport(
  directories: readonly KafkaDirectory[],
  image: MetadataImage,
  options: PlanOptions,
): ImportPlan {
  const notes: string[] = [];
  const clusterId = oneCluster(directories);
  noteSecurity(image, options, notes);
  refuseUnclean(directories, options, notes);
  refuseTiered(image);
  const nodes = nodesOf(directories, options);
  const newIds = new Map(nodes.map((node) => [node.kafkaNodeId, node.nodeId]));
  for (const { nodeId, kafkaNodeId } of nodes) {
    if (nodeId !== kafkaNodeId) notes.push(`Kafka's node ${kafkaNodeId} becomes node ${nodeId}`);
  }
  const found = replicasFound(nodes, image, notes);
  const partitions = new Map<Uuid, PartitionPlan[]>();
  const replicas: ReplicaPlan[] = [];
  const missing = new UnusablePartitions();
  let shrunkPartitionCount = 0;
  for (const topic of image.topicsById.values()) {
    const plans: PartitionPlan[] = [];
    for (const partition of topic.partitions) {
      const foundReplicas = found.get(`${topic.id}:${partition.partition}`) ?? new Map<NodeId, ReplicaPlan>();
      const plan = partitionPlan(topic, partition, { foundReplicas, newIds, options, missing });
      if (plan.replicas.length < partition.replicas.length) shrunkPartitionCount++;
      plans.push(plan);
      for (const nodeId of plan.replicas) {
        const replica = foundReplicas.get(nodeId);
        if (replica !== undefined) replicas.push(replica);
      }
    }
    partitions.set(topic.id, plans);
  }
  missing.refuse();
  if (shrunkPartitionCount > 0) {
    notes.push(
      `${shrunkPartitionCount} partitions have fewer replicas than in Kafka, because only directories of ${nodes.length === 1 ? "one broker" : `${nodes.length} brokers`} were given`,
    );
  }
  return { clusterId, image, nodes, partitions, replicas, withoutSecurity: options.withoutSecurity, notes };
}

function oneCluster(directories: readonly KafkaDirectory[]): string {
  const [first] = directories;
  if (first === undefined) throw new PlanError("name at least one directory: --kafka-data DIR[,DIR...]");
  for (const directory of directories) {
    if (directory.clusterId !== first.clusterId) {
      throw new PlanError(
        `${directory.path} belongs to cluster ${directory.clusterId}, ${first.path} to ${first.clusterId}; import one cluster at a time`,
      );
    }
  }
  return first.clusterId;
}

function noteSecurity(image: MetadataImage, { withoutSecurity }: PlanOptions, notes: string[]): void {
  const { acls, scramCredentials, delegationTokens } = image;
  let credentials = 0;
  for (const each of scramCredentials.values()) credentials += each.size;
  const counts = { ACLs: acls.size, "SCRAM credentials": credentials, "delegation tokens": delegationTokens.size };
  const found = Object.entries(counts).filter(([, count]) => count > 0);
  if (found.length === 0) return;
  const what = found.map(([name, count]) => `${count} ${name}`).join(", ");
  if (withoutSecurity) notes.push(`${what} are skipped: every client may read and write everything`);
  else notes.push(`${what} are imported; configure listeners and authentication as in Kafka`);
}

function refuseUnclean(directories: readonly KafkaDirectory[], { unclean }: PlanOptions, notes: string[]): void {
  for (const { path, stoppedCleanly, partitions } of directories) {
    if (stoppedCleanly || partitions.length === 0) continue;
    if (!unclean) {
      throw new PlanError(
        `${path}: its broker was not shut down cleanly, or is still running (no .kafka_cleanshutdown); ` +
          "start it and stop it with kafka-server-stop.sh, or use --unclean to accept the data, which is then checked as after a crash",
      );
    }
    notes.push(`${path} was not shut down cleanly: its newest segments are checked at the first start`);
  }
}

function refuseTiered(image: MetadataImage): void {
  const tiered = [...image.topicsById.values()].filter(({ name }) =>
    isTrue(image.configs(ConfigResourceType.TOPIC, name).get("remote.storage.enable")),
  );
  if (tiered.length === 0) return;
  throw new PlanError(
    `topic ${tiered[0]!.name}${tiered.length > 1 ? ` and ${tiered.length - 1} more` : ""} has segments in tiered storage, which are not in these directories; ` +
      "copy the data back, then disable remote.storage.enable with remote.log.delete.on.disable=false, or delete the topic",
  );
}

function nodesOf(directories: readonly KafkaDirectory[], { keepNodeIds }: PlanOptions): NodePlan[] {
  const byNode = new Map<NodeId, KafkaDirectory[]>();
  for (const directory of directories) {
    const others = byNode.get(directory.nodeId);
    if (others === undefined) byNode.set(directory.nodeId, [directory]);
    else if (others.some(({ path }) => path === directory.path)) {
      throw new PlanError(`${directory.path} is listed twice`);
    } else others.push(directory);
  }
  // A separate controller contributes the metadata, but no partitions.
  const ids = [...byNode.keys()]
    .filter((id) => byNode.get(id)!.some(({ partitions, stoppedCleanly }) => partitions.length > 0 || stoppedCleanly))
    .sort((a, b) => a - b);
  if (ids.length === 0) {
    throw new PlanError("no partitions in these directories; add the log.dirs of at least one broker");
  }
  return ids.map((kafkaNodeId, index) => ({
    nodeId: keepNodeIds ? kafkaNodeId : index + 1,
    kafkaNodeId,
    sources: byNode.get(kafkaNodeId)!,
  }));
}

/** Returns the replicas by topic id and partition, then by the new node id. */
function replicasFound(
  nodes: readonly NodePlan[],
  image: MetadataImage,
  notes: string[],
): Map<string, Map<NodeId, ReplicaPlan>> {
  const found = new Map<string, Map<NodeId, ReplicaPlan>>();
  for (const { nodeId, kafkaNodeId, sources } of nodes) {
    for (const directory of sources) {
      const unassigned = [...directory.leftovers];
      for (const source of directory.partitions) {
        const { topic, partition, topicId } = source;
        const assigned = image.partition(topicId, partition)?.replicas.includes(kafkaNodeId) ?? false;
        if (!assigned) {
          unassigned.push(`${topic}-${partition}`);
          continue;
        }
        const key = `${topicId}:${partition}`;
        const replicas = found.get(key) ?? new Map<NodeId, ReplicaPlan>();
        const other = replicas.get(nodeId);
        if (other !== undefined) {
          throw new PlanError(
            `${topic}-${partition} is in ${other.directory.path} and in ${directory.path}; remove the one that the broker does not use`,
          );
        }
        replicas.set(nodeId, { topic, partition, nodeId, source, directory });
        found.set(key, replicas);
      }
      if (unassigned.length > 0) {
        notes.push(`${directory.path}: skipped directories that belong to no topic: ${unassigned.join(", ")}`);
      }
    }
  }
  return found;
}

interface PartitionFacts {
  foundReplicas: ReadonlyMap<NodeId, ReplicaPlan>;
  newIds: ReadonlyMap<NodeId, NodeId>;
  options: PlanOptions;
  missing: UnusablePartitions;
}

/**
 * Drops replicas on other brokers; of the others, those in sync are kept in the ISR. A running reassignment ends with the
 * replicas that were in sync. There is no leader until a node registers, as after stopping all brokers of Kafka.
 */
function partitionPlan(topic: TopicImage, was: PartitionImage, facts: PartitionFacts): PartitionPlan {
  const { foundReplicas, newIds, options, missing } = facts;
  const present = (kafkaId: NodeId): boolean => {
    const id = newIds.get(kafkaId);
    return id !== undefined && foundReplicas.has(id);
  };
  const isr = completeReplicas(was).filter(present);
  const stale = isr.length === 0 ? was.replicas.filter(present) : [];
  if (isr.length === 0 && (stale.length === 0 || !options.staleReplicas)) missing.add(topic, was, stale.length > 0);
  const trusted = isr.length > 0 ? isr : stale.slice(0, 1);
  const replicas = was.replicas.filter((id) => present(id) && (trusted.includes(id) || !was.adding.includes(id)));
  const renamed = (ids: readonly NodeId[]) => ids.map((id) => newIds.get(id)!);
  return {
    partition: was.partition,
    replicas: renamed(replicas),
    isr: renamed(trusted),
    leaderEpoch: was.leaderEpoch,
    partitionEpoch: was.partitionEpoch + 1,
  };
}

/**
 * With eligible leader replicas (KIP-966), the stop of the last broker leaves the ISR empty. The last leader then has all records, and
 * the other eligible ones have the committed ones.
 */
function completeReplicas({ isr, elr, lastKnownElr }: PartitionImage): readonly NodeId[] {
  if (isr.length > 0) return isr;
  const lastLeader = elr.find((id) => id === lastKnownElr[0]);
  return lastLeader === undefined ? elr : [lastLeader];
}

/** Partitions without a replica that can be used. */
class UnusablePartitions {
  readonly #absent: string[] = [];
  readonly #stale: string[] = [];
  readonly #brokers = new Set<NodeId>();

  add(topic: TopicImage, partition: PartitionImage, hasStale: boolean): void {
    (hasStale ? this.#stale : this.#absent).push(`${topic.name}-${partition.partition}`);
    const complete = completeReplicas(partition);
    for (const id of complete.length > 0 ? complete : partition.replicas) this.#brokers.add(id);
  }

  refuse(): void {
    const brokers = [...this.#brokers].sort((a, b) => a - b).join(", ");
    if (this.#absent.length > 0) {
      throw new PlanError(
        `no replica of ${listed(this.#absent)} is in these directories; ` +
          `add the directories of broker ${brokers}, or delete the topic in Kafka first`,
      );
    }
    if (this.#stale.length > 0) {
      throw new PlanError(
        `${listed(this.#stale)}: the replicas in these directories were not in sync and may lack the newest records; ` +
          `add the directories of broker ${brokers}, or use --stale-replicas to accept them`,
      );
    }
  }
}

function listed(names: readonly string[]): string {
  const shown = names.slice(0, 5).join(", ");
  return names.length > 5 ? `${shown} and ${names.length - 5} more` : shown;
}
