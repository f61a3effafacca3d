import { atOnce, NO_NODE, type NodeId, type Steps, type Uuid, ZERO_UUID } from "@moldau/base";
import {
  hasOnlineDirectory,
  hasRole,
  isActive,
  isDemoted,
  type MetadataImage,
  type MetadataRecord,
  type PartitionImage,
  replicaDoubtsOf,
  type TopicImage,
} from "@moldau/metadata";
import { changePartition, type Election, type PartitionChange } from "./partition-change";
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
  /**
   * The node has a new incarnation. A doubt notes that a replica may have lost records; `hasDoubt` includes those that the
   * registration is about to store.
   */
  | {
      kind: "restarted";
      nodeId: NodeId;
      stateOf(topic: TopicImage, partition: PartitionImage): LogState;
      hasDoubt?(partition: PartitionImage): boolean;
    }
  /** The node is unregistered, and its records are given up. */
  | { kind: "unclean-shutdown"; nodeId: NodeId }
  /** The node may lead partitions again. */
  | { kind: "active"; nodeId: NodeId };

/** The brokers that are not fenced yet, but have not responded since another broker failed. */
export interface Silences {
  isSilent(nodeId: NodeId): boolean;
}

export const NO_SILENCES: Silences = { isSilent: () => false };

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
 * The base of every `PartitionChange`, taken from the metadata. If a partition is offline although a member of its ELR is active,
 * that member was passed over because it is silent. Electing it could end the eligibility of the others, so only callers that
 * know whether it responds may do so.
 */
export function unchangedPartition(
  image: MetadataImage,
  settings: LeadershipSettings,
  topic: TopicImage,
  partition: PartitionImage,
): PartitionChange {
  const doubts = replicaDoubtsOf(image, { topicId: topic.id, partition: partition.partition });
  const mayBeSilent = (nodeId: NodeId) => partition.leader === NO_NODE && partition.elr.includes(nodeId);
  return {
    topicId: topic.id,
    partition,
    isAcceptableLeader: (nodeId) => mayLead(image, partition, nodeId) && !mayBeSilent(nodeId),
    isDemoted: (nodeId) => isDemoted(image, topic.id, partition, nodeId),
    minIsr: configuredMinIsr(image, settings, topic.name),
    elrEnabled: elrEnabled(image),
    hasDoubts: partition.replicas.some((nodeId) => doubts.has(nodeId)),
  };
}

/**
 * The changes of leaders and ISRs that follow from a change of a node's state. `image` is the one before that change. If a partition
 * loses its only in-sync replica, that replica stays in the ISR or moves to the ELR, and leads again if it returns intact.
 *
 * If the rest of an ISR is silent, all of its members move to the ELR at once. Otherwise brokers that fail together would leave it one
 * by one, and only the last would be known to be complete. This is safe if a silent broker is running after all: an empty ISR commits
 * nothing, and the broker is elected from the ELR when it responds.
 */
export function* partitionChangesAfterInSteps(
  image: MetadataImage,
  settings: LeadershipSettings,
  event: NodeEvent,
  silences = NO_SILENCES,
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
      const rest = becomesActive ? isr : isr.filter((each) => each !== nodeId);
      const targetIsr = elr && isr.includes(nodeId) && rest.every((id) => silences.isSilent(id)) ? [] : rest;
      const change = changePartition({
        ...unchangedPartition(image, settings, topic, partition),
        isAcceptableLeader(id) {
          if (id === nodeId) return becomesActive && hasOnlineDirectory(image, partition, id);
          return mayLead(image, partition, id) && (targetIsr.includes(id) || !silences.isSilent(id));
        },
        election: electionByConfig(image, settings, topic.name),
        targetIsr,
        ...(event.kind === "restarted" && event.hasDoubt?.(partition) && { hasDoubts: true }),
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
