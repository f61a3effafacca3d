// Decides the operator's next steps for the PersistentVolumeClaims of its StatefulSets. It grows them, annotates them with the
// cluster's id (adoption), replaces a disk on request, and deletes the claims of removed brokers. A member is one ordinal of a
// StatefulSet, with its pod and claim. `withCluster` postpones a decision until the state of the Kafka cluster has been read.
import { bytesOf, type Claim, conditionOf, GROUP, isReady, isTerminating } from "./objects";
import { obstacleToWipe } from "./safety";
import {
  isToBeReplaced,
  type Member,
  memberOf,
  membersOf,
  type Observation,
  type ObservedSet,
  type Step,
  wait,
  withCluster,
} from "./steps";

/** The cluster that the claim has served. Only that cluster can confirm that the disk holds nothing that is needed. */
const CLUSTER_ID = `${GROUP}/cluster-id`;

type Claimed = Member & { readonly claim: Claim };

export function decideVolumes(observation: Observation): Step[] {
  return observation.sets
    .filter(({ size }) => size !== undefined)
    .flatMap((set) => {
      const members = membersOf(observation, set);
      return [
        ...members.filter(hasClaim).map((member) => growth(set, member) ?? adoption(observation, member)),
        replacement(observation, members),
        ...surplusOf(observation, set).map((member) => removal(observation, member)),
      ];
    })
    .filter((step) => step !== undefined);
}

const hasClaim = (member: Member): member is Claimed => member.claim !== undefined && !isTerminating(member.claim);

/**
 * Returns the next step in enlarging a volume, if it needs one. This does not depend on health, because a full disk may be
 * what makes the cluster unhealthy.
 */
function growth({ size }: ObservedSet, { claim }: Claimed): Step | undefined {
  if (claim.status.phase !== "Bound") return undefined;
  if (bytesOf(claim.spec.resources.requests.storage) >= bytesOf(size!)) {
    const error = isTooSmall(claim, size!) && growthError(claim);
    return error ? wait(claim, `the volume cannot grow to ${size}: ${error}`) : undefined;
  }
  const patch = { spec: { resources: { requests: { storage: size } } } };
  return { action: "patch", object: claim, patch, message: `growing the volume to ${size}` };
}

export const isTooSmall = ({ status }: Claim, size: string): boolean =>
  status.capacity !== undefined && bytesOf(status.capacity.storage) < bytesOf(size);

/** What the storage driver has reported about a growth that fails. */
export function growthError(claim: Claim): string | undefined {
  return (conditionOf(claim, "ControllerResizeError") ?? conditionOf(claim, "NodeResizeError"))?.message;
}

function adoption(observation: Observation, { claim, pod }: Claimed): Step | undefined {
  if (claim.metadata.annotations?.[CLUSTER_ID] || !pod || !isReady(pod)) return undefined;
  return withCluster(observation, claim, ({ clusterId }) => {
    // Argo CD would report a claim that the chart no longer renders as out of sync.
    const annotations = { [CLUSTER_ID]: clusterId, "argocd.argoproj.io/compare-options": "IgnoreExtraneous" };
    return { action: "patch", object: claim, patch: { metadata: { annotations } }, message: "adopting the volume" };
  });
}

/**
 * Deletes a claim that the user has marked for replacement, one at a time. Kubernetes keeps a deleted claim while a pod uses
 * it, and `decideRoll` checks again before it restarts that pod.
 */
function replacement(observation: Observation, members: readonly Member[]): Step | undefined {
  const requested = members.filter(hasClaim).filter(({ claim }) => isToBeReplaced(claim));
  const member = requested.find(({ pod }) => !pod || !isReady(pod)) ?? requested[0];
  if (member === undefined) return undefined;
  const { claim } = member;
  const other = members.find((each) => !hasClaim(each));
  if (other) return wait(claim, `the disk of ${other.name} is being replaced first`);
  return withCluster(observation, claim, (cluster) => {
    const obstacle = obstacleToWipe(cluster, member);
    return obstacle ? wait(claim, obstacle) : { action: "delete", object: claim, message: "replacing the disk" };
  });
}

/** Returns the members that a scale-down has left with a claim. Claims are named `data-<StatefulSet>-<ordinal>`. */
function surplusOf(observation: Observation, set: ObservedSet): Claimed[] {
  if (set.role !== "broker") return [];
  return observation.claims
    .map(({ metadata }) => /^data-(.*)-(0|[1-9]\d*)$/.exec(metadata.name) ?? [])
    .filter(([, name, ordinal]) => name === set.name && Number(ordinal) >= set.object.spec.replicas)
    .map(([, , ordinal]) => memberOf(observation, set, Number(ordinal)))
    .filter(hasClaim);
}

function removal(observation: Observation, { claim, nodeId }: Claimed): Step | undefined {
  const { name, annotations = {} } = claim.metadata;
  const isMounted = observation.pods.some(({ spec }) =>
    spec.volumes?.some(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName === name),
  );
  if (isMounted || annotations[CLUSTER_ID] === undefined) return undefined;
  return withCluster(observation, claim, ({ clusterId, nodes, partitions }) => {
    if (annotations[CLUSTER_ID] !== clusterId) return wait(claim, "the disk is of another cluster; delete it by hand");
    if (nodes.some((node) => node.nodeId === nodeId) || partitions.some(({ replicas }) => replicas.includes(nodeId)))
      return wait(claim, `the disk is kept until broker ${nodeId} is empty and unregistered`);
    return { action: "delete", object: claim, message: `deleting the disk of the removed broker ${nodeId}` };
  });
}
