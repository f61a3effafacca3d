// A broker demotes a replica whose disk is full or whose log is damaged, and names it in every heartbeat while the cause lasts. A
// demoted replica leads only while no other eligible replica can.
import { type NodeId, type Uuid, ZERO_UUID } from "@moldau/base";
import { partitionKey } from "./balancer-intent";
import type { MetadataImage, PartitionImage } from "./image";
import type { MetadataRecord } from "./records";
import { storedDocuments } from "./stored/stored-documents";

export interface Demotions {
  /** All replicas in these directories are demoted. */
  readonly fullLogDirs: readonly Uuid[];
  /** Single replicas, by `partitionKey`. */
  readonly partitions: readonly string[];
}

type Image = Pick<MetadataImage, "configs" | "brokers">;

function storedFor(image: Image, nodeId: NodeId): ReadonlyMap<string, string> {
  return storedDocuments.demotions.values(image, nodeId);
}

/** The records that replace a broker's demotions; none if they are unchanged. */
export function demotionRecords(image: Image, nodeId: NodeId, demotions: Demotions | undefined): MetadataRecord[] {
  const stored = storedFor(image, nodeId);
  const wanted = new Set(demotions?.fullLogDirs.concat(demotions.partitions));
  const { demoted } = storedDocuments.demotions;
  return [
    ...[...stored.keys()].filter((name) => !wanted.has(name)).map((name) => demoted.record(undefined, nodeId, name)),
    ...[...wanted.difference(stored)].map((name) => demoted.record(true, nodeId, name)),
  ];
}

export function hasDemotions(image: Image, nodeId: NodeId): boolean {
  return storedFor(image, nodeId).size > 0;
}

/** Whether all log directories of a broker are full. */
export function isBrokerFull(image: Image, nodeId: NodeId): boolean {
  const stored = storedFor(image, nodeId);
  const logDirs = image.brokers.get(nodeId)?.logDirs ?? [];
  return logDirs.length > 0 && logDirs.every((id) => stored.has(id));
}

export function hasFullDirectory(image: Image, partition: PartitionImage, nodeId: NodeId): boolean {
  const directory = partition.directories[partition.replicas.indexOf(nodeId)] ?? ZERO_UUID;
  return directory === ZERO_UUID ? isBrokerFull(image, nodeId) : storedFor(image, nodeId).has(directory);
}

export function isDemoted(image: Image, topicId: Uuid, partition: PartitionImage, nodeId: NodeId): boolean {
  const stored = storedFor(image, nodeId);
  if (stored.size === 0) return false;
  return (
    stored.has(partitionKey({ topicId, partition: partition.partition })) || hasFullDirectory(image, partition, nodeId)
  );
}
