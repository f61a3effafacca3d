import { atOnce, NO_NODE, type NodeId, type Steps, type Uuid, ZERO_UUID } from "@moldau/base";
import {
  hasOnlineDirectory,
  hasRole,
  isActive,
  isDemoted,
  type MetadataImage,
  type MetadataRecord,
  type PartitionImage,
  type TopicImage,
} from "@moldau/metadata";
import { changePartition, type Election } from "./partition-change";
import { type ControlSettings, configuredMinIsr, elrEnabled, uncleanElectionEnabled } from "../configuration/settings";

/** What a new incarnation of a broker knows about one of its logs. */
export type LogState =
  /** The broker stopped cleanly, and the log ends where it ended then. */
  | "intact"
  /** The broker was killed without losing writes. Nothing on its disk can prove that the disk is not an older state. */
  | "unverified"
  | "may-lack-records";

/** A change of a node's state that can change leaders and ISRs. */
export type NodeEvent =
  /** The node is fenced, or shuts down. */
  | { kind: "inactive"; nodeId: NodeId }
  /** The node has a new incarnation, and the writes of the former one have survived. */
  | { kind: "restarted"; nodeId: NodeId; stateOf(topic: TopicImage, partition: PartitionImage): LogState }
  /** The node is unregistered, or has a new incarnation after an unclean shutdown: it may have lost records. */
  | { kind: "unclean-shutdown"; nodeId: NodeId }
  /** The node may lead partitions again. */
  | { kind: "active"; nodeId: NodeId };

type LeadershipSettings = Pick<ControlSettings, "topicDefaults">;

/** Whether a node is an active broker, and so may lead partitions. */
export function isActiveBroker(image: MetadataImage, nodeId: NodeId): boolean {
  const node = image.brokers.get(nodeId);
  return node !== undefined && isActive(node) && hasRole(node, "broker");
}

/** Whether a node may lead this partition now: it is active, and the directory of its replica works (KIP-858). */
export function mayLead(image: MetadataImage, partition: PartitionImage, nodeId: NodeId): boolean {
  return isActiveBroker(image, nodeId) && hasOnlineDirectory(image, partition, nodeId);
}

/** The log directory of new replicas on this node if it has only one; otherwise the zero UUID. */
export function onlyDirectory(image: MetadataImage, nodeId: NodeId): Uuid {
  const directories = image.brokers.get(nodeId)?.logDirs ?? [];
  return directories.length === 1 ? directories[0]! : ZERO_UUID;
}

/** The kind of automatic elections of a topic: unclean ones, which can lose records, only if its configuration allows them. */
export function electionByConfig(image: MetadataImage, settings: LeadershipSettings, topic: string): Election {
  return uncleanElectionEnabled(image, settings, topic) ? "unclean" : "online";
}

/**
 * The changes of leaders and ISRs that follow from a change of a node's state. `image` is the one before that change. If a partition
 * loses its only in-sync replica, that replica stays in the ISR or moves to the ELR, and leads again if it returns intact.
 */
export function* partitionChangesAfterInSteps(
  image: MetadataImage,
  settings: LeadershipSettings,
  event: NodeEvent,
): Steps<MetadataRecord[]> {
  const { nodeId } = event;
  const becomesActive = event.kind === "active";
  const elr = elrEnabled(image);
  const records: MetadataRecord[] = [];
  for (const topic of image.topicsById.values()) {
    yield;
    for (const partition of topic.partitions) {
      const { leader, isr, elr: eligible, lastKnownElr } = partition;
      const touched = becomesActive
        ? leader === NO_NODE
        : leader === nodeId || isr.includes(nodeId) || eligible.includes(nodeId) || lastKnownElr.includes(nodeId);
      if (!touched) continue;
      const state = event.kind === "restarted" ? event.stateOf(topic, partition) : undefined;
      const unclean = event.kind === "unclean-shutdown" || state === "may-lack-records";
      yield;
      const change = changePartition({
        topicId: topic.id,
        partition,
        isAcceptableLeader: (id) =>
          id === nodeId ? becomesActive && hasOnlineDirectory(image, partition, id) : mayLead(image, partition, id),
        isDemoted: (id) => isDemoted(image, topic.id, partition, id),
        minIsr: configuredMinIsr(image, settings, topic.name),
        elrEnabled: elr,
        election: electionByConfig(image, settings, topic.name),
        targetIsr: becomesActive ? partition.isr : partition.isr.filter((each) => each !== nodeId),
        ...(unclean && { uncleanShutdown: [nodeId] }),
        ...(state === "unverified" && partition.replicas.length > 1 && { unverified: nodeId }),
      });
      if (change !== undefined) records.push(change);
    }
  }
  return records;
}

export function partitionChangesAfter(...event: Parameters<typeof partitionChangesAfterInSteps>): MetadataRecord[] {
  return atOnce(partitionChangesAfterInSteps(...event));
}

export function* partitionsOf(image: MetadataImage): Generator<readonly [TopicImage, PartitionImage], void> {
  for (const topic of image.topicsById.values()) for (const partition of topic.partitions) yield [topic, partition];
}
