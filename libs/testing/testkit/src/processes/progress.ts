import type { NodeId } from "@moldau/base";
import type { RunningHost } from "@moldau/host";
import { isActive, type MetadataImage, type PartitionImage } from "@moldau/metadata";

/** How far the nodes of one process have come. It can be sent as JSON. */
export interface Progress {
  /** The offsets of the process's copies of the metadata. */
  readonly metadataOffsets: readonly number[];
  /** What these metadata call for, and is not done yet. */
  readonly pending: readonly string[];
}

export async function progressOf(host: RunningHost, stoppedNodeIds: readonly NodeId[]): Promise<Progress> {
  // The offsets are read first, so that the work is not that of older metadata.
  const metadataOffsets = host.metadataOffsets();
  const { image } = host.view;
  const changes = image === undefined ? [] : expectedChanges(image, stoppedNodeIds);
  return { metadataOffsets, pending: [...host.notReady(), ...changes, ...(await host.pendingWork())] };
}

/** The first reason for which a cluster with these processes has not settled. */
export function unsettledReason(processes: readonly Progress[]): string | undefined {
  const offsets = [...new Set(processes.flatMap(({ metadataOffsets }) => metadataOffsets))];
  const [pending] = processes.flatMap((process) => process.pending);
  if (pending !== undefined || offsets.length <= 1) return pending;
  return `the metadata of the nodes end at different offsets: ${offsets.join(", ")}`;
}

/** The changes that the controller is still to make. What needs a stopped node is not among them. */
function* expectedChanges(image: MetadataImage, stoppedNodeIds: readonly NodeId[]): Generator<string> {
  const isLive = (nodeId: NodeId) => isActive(image.brokers.get(nodeId));
  for (const nodeId of stoppedNodeIds) {
    if (image.brokers.get(nodeId)?.fenced === false) yield `the stopped node ${nodeId} is not fenced yet`;
  }
  const hasCoordinator = [...image.brokers.values()].some(
    (node) => isActive(node) && node.roles.includes("coordinator"),
  );
  for (const topic of image.topicsByName.values()) {
    for (const partition of topic.partitions) {
      const name = `${topic.name}-${partition.partition}`;
      const change = expectedChangeOf(partition, isLive);
      if (change !== undefined) yield `${name} ${change}`;
      const ownerId = image.shardOwner(topic.id, partition.partition)?.ownerId ?? -1;
      if (topic.internal && hasCoordinator && !isLive(ownerId)) yield `${name} has no coordinator`;
    }
  }
}

function expectedChangeOf(partition: PartitionImage, isLive: (nodeId: NodeId) => boolean): string | undefined {
  const { leader, replicas, isr, elr, adding, removing } = partition;
  if (!isLive(leader)) return [...isr, ...elr].some(isLive) ? "has no leader" : undefined;
  const behind = replicas.find((nodeId) => isLive(nodeId) && !isr.includes(nodeId));
  if (behind !== undefined) return `lacks broker ${behind} among its in-sync replicas`;
  return adding.length + removing.length > 0 && adding.every(isLive) ? "is being reassigned" : undefined;
}
