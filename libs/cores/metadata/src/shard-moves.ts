import { NO_NODE, type NodeId, type Uuid } from "@moldau/base";
import { hasRole, isActive, isInternalTopic, type MetadataImage, type PartitionImage, type TopicImage } from "./image";

/** A shard, which is one partition of a coordinator's internal topic, gets another coordinator as its owner. */
export interface ShardMove {
  readonly topicId: Uuid;
  readonly partition: number;
  readonly ownerId: NodeId;
  readonly ownerEpoch: number;
}

/**
 * Gives every partition of the coordinators' topics an active owner, and moves as few shards as possible: those whose owner is not
 * active, and then shards from the node with the most to the node with the fewest, until these differ by at most one. A shard without
 * an owner goes to the leader of its partition if that is a coordinator with capacity, since appends then stay in the process;
 * otherwise to the node with the fewest shards. Each topic is balanced separately. Every change of the owner, also to none (-1), starts
 * a new owner epoch, which fences the former owner at the partition's leader.
 * With `leavingId`, it returns the moves that are to be expected when that node shuts down.
 */
export function shardMoves(image: MetadataImage, leavingId: NodeId = NO_NODE): ShardMove[] {
  const nodes: NodeId[] = [];
  for (const node of image.brokers.values())
    if (isActive(node) && hasRole(node, "coordinator") && node.nodeId !== leavingId) nodes.push(node.nodeId);
  nodes.sort((a, b) => a - b);
  const moves: ShardMove[] = [];
  const total = new Map<NodeId, number>(nodes.map((each) => [each, 0]));
  for (const topic of image.topicsById.values()) {
    if (!isInternalTopic(topic.name)) continue;
    const owners = ownersOf(image, topic, nodes, total, leavingId);
    for (const { partition } of topic.partitions) {
      const is = image.shardOwner(topic.id, partition);
      const ownerId = owners[partition] ?? NO_NODE;
      // A shard that has never had an owner, and cannot get one now, does not move.
      if (ownerId === (is?.ownerId ?? NO_NODE)) continue;
      moves.push({ topicId: topic.id, partition, ownerId, ownerEpoch: (is?.ownerEpoch ?? 0) + 1 });
    }
  }
  return moves;
}

/** The successor of a leader that leaves is the first other replica that is in sync. */
function leaderWithout({ leader, replicas, isr }: PartitionImage, leavingId: NodeId): NodeId {
  if (leader === NO_NODE || leader !== leavingId) return leader;
  return replicas.find((each) => each !== leavingId && isr.includes(each)) ?? NO_NODE;
}

/**
 * Returns the new owner of each partition of one topic. `total` counts the shards of each node across all topics, and is
 * updated here.
 */
function ownersOf(
  image: MetadataImage,
  topic: TopicImage,
  nodes: readonly NodeId[],
  total: Map<NodeId, number>,
  leavingId: NodeId,
): NodeId[] {
  const partitions = topic.partitions.map((state) => ({
    partition: state.partition,
    leader: leaderWithout(state, leavingId),
  }));
  if (nodes.length === 0) return partitions.map(() => NO_NODE);
  const capacity = Math.ceil(partitions.length / nodes.length);
  const load = new Map<NodeId, number>(nodes.map((each) => [each, 0]));
  const owners: NodeId[] = [];
  const assign = (partition: number, node: NodeId) => {
    owners[partition] = node;
    load.set(node, (load.get(node) ?? 0) + 1);
    total.set(node, (total.get(node) ?? 0) + 1);
  };
  // Fewest shards of this topic, then fewest of all, then the lowest id.
  const lighter = (a: NodeId, b: NodeId) =>
    (load.get(a) ?? 0) - (load.get(b) ?? 0) || (total.get(a) ?? 0) - (total.get(b) ?? 0) || a - b;

  const unowned: number[] = [];
  for (const { partition } of partitions) {
    const ownerId = image.shardOwner(topic.id, partition)?.ownerId ?? NO_NODE;
    if (load.has(ownerId)) assign(partition, ownerId);
    else unowned.push(partition);
  }
  for (const partition of unowned) {
    const leader = partitions[partition]?.leader ?? NO_NODE;
    const leaderHasCapacity = load.has(leader) && (load.get(leader) ?? 0) < capacity;
    assign(partition, leaderHasCapacity ? leader : [...nodes].sort(lighter)[0]!);
  }
  for (;;) {
    const order = [...nodes].sort(lighter);
    const emptiest = order[0]!;
    const fullest = order[order.length - 1]!;
    if ((load.get(fullest) ?? 0) - (load.get(emptiest) ?? 0) <= 1) return owners;
    const theirs = partitions.filter(({ partition }) => owners[partition] === fullest);
    // Preferably a shard whose partition the new owner leads; otherwise one whose partition the former owner does not lead.
    const moving =
      theirs.find(({ leader }) => leader === emptiest) ?? theirs.find(({ leader }) => leader !== fullest) ?? theirs[0]!;
    load.set(fullest, (load.get(fullest) ?? 0) - 1);
    total.set(fullest, (total.get(fullest) ?? 0) - 1);
    assign(moving.partition, emptiest);
  }
}
