// In a takeover, a mirrored topic stops copying its source and becomes writable in this cluster.
// The leader of each partition then writes a seal: a control record that marks the end of the source's records, after which
// only the producer ids of this cluster are remembered.
import {
  firstOwnProducerId,
  isReadOnly,
  type MetadataImage,
  mirroredTopicOf,
  OWN_PRODUCER_IDS,
} from "@moldau/metadata";
import { buildControlBatch, type ControlMarker } from "@moldau/record-batch";
import type { HostedPartition } from "../partitions/hosted-partition";
import type { ReplicatedBatch } from "../partitions/append-unchanged";
import { readIntact } from "../replication/append-replicated";
import { MirroredPartition, ownSeal } from "./mirrored-partition";
import { writeUnchanged } from "./write-unchanged";
import type { WriteSettings } from "../partitions/report-written";

/** Applies the topic's state in its mirror. Returns whether the topic has stopped being read-only. */
export function followMirroredTopic(hosted: HostedPartition, image: MetadataImage): boolean {
  const before = hosted.mirror?.topic;
  const topic = mirroredTopicOf(image, hosted.topicId);
  if (topic !== undefined && topic.mirror === before?.mirror) hosted.mirror!.topic = topic;
  else hosted.mirror = topic && new MirroredPartition(topic);
  if (topic?.state === "saving" && before?.state !== "saving") hosted.mirror!.forgetLeadership();
  return isReadOnly(before) && !isReadOnly(topic);
}

/**
 * Begins the leader's epoch in the log, unless the log has only the epochs of a mirror's source. After a takeover, it
 * also writes the seal that ends the source's records. Call it only within `step`.
 */
export function beginOwnEpoch(settings: WriteSettings, hosted: HostedPartition, image: MetadataImage): void {
  const { replica, mirror } = hosted;
  if (!replica.isLeader || isReadOnly(mirror?.topic)) return;
  const { leaderEpoch, assignedEndOffset } = replica;
  hosted.log.assignEpoch(leaderEpoch, assignedEndOffset);
  if (mirror?.topic.state !== "sealing" || ownSeal(hosted)) return;
  const firstKeptId = firstOwnProducerId(image);
  const endKeptId = firstKeptId + OWN_PRODUCER_IDS;
  const seal: ControlMarker = { kind: "seal", sealId: mirror.topic.sealId!, firstKeptId, endKeptId };
  const open = replica.producers.export().filter(({ currentTxnFirstOffset }) => currentTxnFirstOffset >= 0);
  const aborts = open.map(({ producerId, producerEpoch, coordinatorEpoch }): ControlMarker => {
    return { kind: "abort", producerId, producerEpoch, coordinatorEpoch: Math.max(0, coordinatorEpoch) };
  });
  mirror.abortedProducerIds = open.map(({ producerId }) => producerId);
  // The aborts of the source's open transactions lie between two seal records.
  const markers = aborts.length > 0 ? [seal, ...aborts, seal] : [seal];
  const shared = { timestamp: settings.clock.nowMs(), partitionLeaderEpoch: leaderEpoch };
  const bytes = Buffer.concat(
    markers.map((marker, i) => buildControlBatch({ marker, baseOffset: assignedEndOffset + i, ...shared })),
  );
  const batches: ReplicatedBatch[] = [];
  readIntact([bytes], batches);
  void writeUnchanged(settings, hosted, { bytes, batches });
}
