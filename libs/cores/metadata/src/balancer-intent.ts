// What the balancer has to remember across controllers: the brokers that are being decommissioned, and which moves are its own.
import type { NodeId, Uuid } from "@moldau/base";
import type { BalancerMove } from "@moldau/extensions";
import type { MetadataImage, NodeRegistration } from "./image";
import { type MetadataRecord, record } from "./records";

/**
 * It is stored as the configuration of a resource type that Kafka does not have. Nodes of every release apply such records, so
 * it needs no feature level, and no request for configurations can read or change it.
 */
export const BALANCER_RESOURCE_TYPE = 101;

const MOVES = "moves";
const CORDONS = "cordons";
/** The value of a cordon until its broker is unregistered. From then on, the value lists the broker's log directories. */
const DRAINING = "draining";

export interface OwnMove extends BalancerMove {
  readonly topicId: Uuid;
  /** Set for a move between the log directories of one broker. */
  readonly local?: { readonly nodeId: NodeId; readonly path: string } | undefined;
}

export function partitionKey({ topicId, partition }: { topicId: Uuid; partition: number }): string {
  return `${topicId}:${partition}`;
}

const parsed = new WeakMap<object, ReadonlyMap<string, OwnMove>>();

/** By `partitionKey`. A move stays listed for a moment after its end. The result is the same object until the list changes. */
export function ownMovesOf(image: Pick<MetadataImage, "configs">): ReadonlyMap<string, OwnMove> {
  const values = image.configs(BALANCER_RESOURCE_TYPE, MOVES);
  let moves = parsed.get(values);
  if (moves === undefined) {
    moves = new Map([...values].map(([key, value]) => [key, JSON.parse(value) as OwnMove]));
    parsed.set(values, moves);
  }
  return moves;
}

export function ownMoveRecord(key: string, move: OwnMove | null): MetadataRecord {
  return intentRecord(MOVES, key, move && JSON.stringify(move));
}

/**
 * Whether a broker gets no new replicas, because it is being decommissioned. A removed broker that starts again with its old
 * disks is still cordoned, but a new broker with its id is not.
 */
export function isCordoned(image: Pick<MetadataImage, "configs" | "brokers">, nodeId: NodeId): boolean {
  const value = image.configs(BALANCER_RESOURCE_TYPE, CORDONS).get(String(nodeId));
  if (value === undefined) return false;
  return value === DRAINING || (image.brokers.get(nodeId)?.logDirs.some((id) => value.includes(id)) ?? false);
}

export function cordonedBrokers(image: Pick<MetadataImage, "configs" | "brokers">): NodeId[] {
  return [...image.configs(BALANCER_RESOURCE_TYPE, CORDONS).keys()].map(Number).filter((id) => isCordoned(image, id));
}

export function cordonRecord(nodeId: NodeId, isSet: boolean): MetadataRecord {
  return intentRecord(CORDONS, String(nodeId), isSet ? DRAINING : null);
}

export function decommissionedRecord({ nodeId, logDirs }: NodeRegistration): MetadataRecord {
  return intentRecord(CORDONS, String(nodeId), logDirs.join());
}

function intentRecord(resourceName: string, name: string, value: string | null): MetadataRecord {
  return record("ConfigRecord", { resourceType: BALANCER_RESOURCE_TYPE, resourceName, name, value });
}
