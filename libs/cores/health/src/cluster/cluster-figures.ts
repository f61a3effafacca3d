import type { BrokerLogDirs, HealthFacts } from "./health-facts";
import { partitionName } from "./partition-name";
import { partitionStorageOf, type StorageFigures, totalStorageOf } from "./tiered-storage";

/** The counts and lists that a health report shows: the nodes, and the partitions that the caller may describe. */
export interface ClusterFigures {
  /** The running nodes of all roles. */
  nodes: number[];
  /** The running nodes by role. */
  roles: Record<string, number[]>;
  /** The host names of the running standalone gateways and ephemeral coordinators. Absent if there are none. */
  nodeNames?: { nodeId: number; name: string }[];
  /** The active controller; -1 if there is none. */
  controllerId: number;
  /**
   * The controllers. `behind` counts the entries that a voter lacks, or is -1 if unknown. `silentMs` is the time since its last
   * fetch.
   */
  quorum: { leaderId: number; voters: { id: number; behind: number; silentMs: number }[] } | null;
  topics: number;
  partitions: number;
  /** Partitions without a leader: neither readable nor writable. */
  offlinePartitions: string[];
  /** Fewer in-sync replicas than min.insync.replicas: acks=all fails. */
  underMinIsrPartitions: string[];
  /** Fewer in-sync replicas than replicas. */
  underReplicatedPartitions: string[];
  /** Partitions that are being reassigned, which is no problem. */
  reassigningPartitions: string[];
  /** Log directories that reject writes because their disk is full. */
  fullLogDirs: FullLogDir[];
  /** Absent if no partition uses tiered storage. */
  tieredStorage?: StorageFigures;
}

interface FullLogDir {
  brokerId: number;
  path: string;
}

/** Summarizes the responses that a health check has collected from the cluster. */
export function figuresOf(facts: HealthFacts): ClusterFigures {
  const running = facts.nodes.filter(({ state }) => state === "up").sort((a, b) => a.nodeId - b.nodeId);
  const roles: ClusterFigures["roles"] = {};
  for (const node of running) for (const role of node.roles) (roles[role] ??= []).push(node.nodeId);
  const offline: string[] = [];
  const underMinIsr: string[] = [];
  const underReplicated: string[] = [];
  const adding = new Map((facts.reassigning ?? []).map((each) => [partitionName(each), each.adding]));
  for (const topic of facts.topics) {
    for (const partition of topic.partitions) {
      const name = partitionName({ topic: topic.name, partition: partition.partition });
      const factor = partition.replicas.length - (adding.get(name)?.length ?? 0);
      if (partition.leader < 0) offline.push(name);
      else if (partition.isr.length < Math.min(factor, facts.minInSync.get(topic.name) ?? 0)) underMinIsr.push(name);
      // A replica that is being added need not be in sync yet.
      const lacking = (id: number) => !partition.isr.includes(id) && !adding.get(name)?.includes(id);
      if (partition.replicas.some(lacking)) underReplicated.push(name);
    }
  }
  // The leader's own entry has the current time of its clock.
  const leader = facts.quorum?.voters.find(({ id }) => id === facts.quorum?.leaderId);
  const nowMs = leader?.lastFetchTimestamp ?? -1;
  const quorum = facts.quorum && {
    leaderId: facts.quorum.leaderId,
    voters: facts.quorum.voters.map(({ id, logEndOffset, lastFetchTimestamp: heardMs = -1 }) => ({
      id,
      behind: logEndOffset < 0 ? -1 : Math.max(0, facts.quorum!.highWatermark - logEndOffset),
      silentMs: nowMs >= 0 && heardMs >= 0 ? Math.max(0, nowMs - heardMs) : 0,
    })),
  };
  const nodeNames = running.flatMap(({ nodeId, name }) => (name === undefined ? [] : { nodeId, name }));
  const tieredPartitions = partitionStorageOf(facts.logDirs ?? []);
  return {
    nodes: running.map(({ nodeId }) => nodeId),
    roles,
    ...(nodeNames.length > 0 && { nodeNames }),
    controllerId: facts.controllerId,
    quorum: quorum ?? null,
    topics: facts.topics.length,
    partitions: facts.topics.reduce((sum, topic) => sum + topic.partitions.length, 0),
    offlinePartitions: offline,
    underMinIsrPartitions: underMinIsr,
    underReplicatedPartitions: underReplicated,
    reassigningPartitions: [...adding.keys()],
    fullLogDirs: (facts.logDirs ?? []).flatMap(fullLogDirsOf),
    ...(tieredPartitions.length > 0 && { tieredStorage: totalStorageOf(tieredPartitions) }),
  };
}

function fullLogDirsOf({ brokerId, dirs }: BrokerLogDirs): FullLogDir[] {
  const full = dirs.filter(({ totalBytes, usableBytes }) => totalBytes > 0 && usableBytes === 0);
  return full.map(({ path }) => ({ brokerId, path }));
}
