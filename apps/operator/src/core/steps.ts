// The input and the output of the decisions about pods and volumes.
import { type Claim, GROUP, type KubeObject, named, type Pod, type StatefulSet } from "./objects";
import type { PodSet } from "./release";

export interface PartitionView {
  readonly name: string;
  readonly leader: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  readonly minIsr: number;
}

export interface NodeView {
  readonly nodeId: number;
  readonly roles: readonly string[];
  readonly state: "up" | "down";
}

export interface ClusterView {
  readonly clusterId: string;
  readonly controllerId: number;
  readonly nodes: readonly NodeView[];
  readonly voters: readonly { id: number; lastCaughtUpTimestamp: number }[];
  readonly partitions: readonly PartitionView[];
}

export interface Observation {
  readonly nowMs: number;
  readonly patienceMs: number;
  readonly sets: readonly (PodSet & { readonly object: StatefulSet })[];
  /** All pods and claims of the namespace. They are matched by name, because labels can change. */
  readonly pods: readonly Pod[];
  readonly claims: readonly Claim[];
  /** Undefined until a step `inspect` has requested it. */
  readonly cluster?: ClusterView | Error | undefined;
}

export type ObservedSet = Observation["sets"][number];

export type Action = { readonly object: KubeObject; readonly message: string } & (
  | { readonly action: "wait" | "evict" | "delete" }
  | { readonly action: "patch"; readonly patch: object }
  | { readonly action: "unregister"; readonly nodeId: number }
);

/** Describing all partitions is expensive, so a decision requests it only when it depends on them. */
export type Step = Action | { readonly action: "inspect" };

export const wait = (object: KubeObject, message: string): Step => ({ action: "wait", object, message });

export function withCluster(
  { cluster }: Observation,
  object: KubeObject,
  decide: (cluster: ClusterView) => Step | undefined,
): Step | undefined {
  if (cluster === undefined) return { action: "inspect" };
  return cluster instanceof Error ? wait(object, `the cluster does not respond: ${cluster.message}`) : decide(cluster);
}

/** One ordinal of a StatefulSet. */
export interface Member {
  readonly name: string;
  readonly role: string;
  /** -1 if the StatefulSet has no `firstId`. */
  readonly nodeId: number;
  readonly pod: Pod | undefined;
  readonly claim: Claim | undefined;
}

export function memberOf({ pods, claims }: Observation, set: PodSet, ordinal: number): Member {
  const name = `${set.name}-${ordinal}`;
  const nodeId = set.firstId === undefined ? -1 : set.firstId + ordinal;
  return { name, role: set.role, nodeId, pod: named(pods, name), claim: named(claims, `data-${name}`) };
}

export function membersOf(observation: Observation, set: ObservedSet): Member[] {
  return Array.from({ length: set.object.spec.replicas }, (_, ordinal) => memberOf(observation, set, ordinal));
}

/**
 * Whether a user has requested a new disk. The annotation is on the claim, so the request ends with the disk that it was meant
 * for.
 */
export const isToBeReplaced = ({ metadata }: Claim): boolean => metadata.annotations?.[`${GROUP}/replace`] === "true";
