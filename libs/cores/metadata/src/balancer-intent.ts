// What the balancer has to remember across controllers: the brokers that are being decommissioned, and which moves are its own.
import type { NodeId, Uuid } from "@moldau/base";
import type { MetadataImage, NodeRegistration } from "./image";
import type { MetadataRecord } from "./records";
import type { OwnMove } from "./stored/schemas";
import { storedDocuments } from "./stored/stored-documents";

const { moves, cordons } = storedDocuments;
/**
 * A cordon keeps new replicas off a broker. It has this value until the broker is unregistered, and then lists the broker's log
 * directories.
 */
const DRAINING = "draining";

export function partitionKey({ topicId, partition }: { topicId: Uuid; partition: number }): string {
  return `${topicId}:${partition}`;
}

/**
 * Returns the balancer's own moves, by `partitionKey`. A move stays listed for a moment after its end. The result is
 * the same object until the list changes.
 */
export function ownMovesOf(image: Pick<MetadataImage, "configs">): ReadonlyMap<string, OwnMove> {
  return moves.move.all(image);
}

export function ownMoveRecord(key: string, move: OwnMove | null): MetadataRecord {
  return moves.move.record(move ?? undefined, key);
}

/**
 * Whether a broker gets no new replicas, because it is being decommissioned. A removed broker that starts again with its old
 * disks is still cordoned, but a new broker with its id is not.
 */
export function isCordoned(image: Pick<MetadataImage, "configs" | "brokers">, nodeId: NodeId): boolean {
  const value = cordons.cordon.read(image, nodeId);
  if (value === undefined) return false;
  return value === DRAINING || (image.brokers.get(nodeId)?.logDirs.some((id) => value.includes(id)) ?? false);
}

export function cordonedBrokers(image: Pick<MetadataImage, "configs" | "brokers">): NodeId[] {
  return [...cordons.values(image).keys()].map(Number).filter((id) => isCordoned(image, id));
}

export function cordonRecord(nodeId: NodeId, isSet: boolean): MetadataRecord {
  return cordons.cordon.record(isSet ? DRAINING : undefined, nodeId);
}

export function decommissionedRecord({ nodeId, logDirs }: NodeRegistration): MetadataRecord {
  return cordons.cordon.record(logDirs.join(), nodeId);
}
