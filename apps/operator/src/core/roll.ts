/**
 * Chooses the next pod of each StatefulSet to restart. A pod is due if one of the `CAUSES` applies to it. The order is:
 * 1. A pod whose container does not run. It serves nothing, so it needs no quorum.
 * 2. A pod that runs but is not ready, once it has had time to recover.
 * 3. A ready pod, when all others are ready and the cluster can do without it. The active controller is last.
 * A new pod is never due for the same reason, so no pod is restarted repeatedly.
 */
import { conditionOf, isReady, isTerminating, type Pod } from "./objects";
import { obstacleToRestart, obstacleToWipe } from "./safety";
import {
  type ClusterView,
  isToBeReplaced,
  type Member,
  membersOf,
  type Observation,
  type ObservedSet,
  type Step,
  wait,
  withCluster,
} from "./steps";

const CAUSES = {
  template: "its template has changed",
  resize: "its file system grows only at a restart",
  disk: "its disk is being replaced",
  claim: "its claim must be created",
};

/** A member is one ordinal of a StatefulSet, with its pod and its PersistentVolumeClaim if they exist. */
type Present = Member & { readonly pod: Pod };
type Due = Present & { readonly cause: keyof typeof CAUSES };

export function decideRoll(observation: Observation): Step[] {
  return observation.sets.flatMap((set) => nextRestart(observation, set) ?? []);
}

function nextRestart(observation: Observation, set: ObservedSet): Step | undefined {
  const { metadata, spec, status } = set.object;
  // Until Kubernetes has observed the StatefulSet's generation, a new pod could get the former template.
  if (status.observedGeneration !== metadata.generation || isTerminating(set.object)) return undefined;
  const members = membersOf(observation, set).reverse();
  const present = members.filter((each): each is Present => each.pod !== undefined && !isTerminating(each.pod));
  let due = present.flatMap((member): Due[] => {
    const cause = causeOf(observation, set, member);
    return cause ? [{ ...member, cause }] : [];
  });
  if (spec.updateStrategy.type !== "OnDelete") {
    // Kubernetes rolls these pods from the last to the first, and would recreate any but the next one from its old template.
    const next = members.find(({ pod }) => !pod || isOutdated(set, pod));
    due = due.filter((each) => each.cause !== "template" || (each.name === next?.name && !isRunning(each)));
  }
  if (due.length === 0) return undefined;

  const isOverdue = ({ pod }: Present) =>
    exceedsPatience(observation, conditionOf(pod, "Ready")?.lastTransitionTime ?? pod.metadata.creationTimestamp);
  // If an updated pod does not run, the new template may be broken. A crashed pod then gets time to recover on its old template.
  const isTemplateDoubtful = present.some((each) => !isOutdated(set, each.pod) && !isRunning(each));
  const getsTimeToRecover = (each: Due) => each.cause === "template" && isTemplateDoubtful && !isOverdue(each);
  const stuck = due.find((each) => !isRunning(each) && !getsTimeToRecover(each));
  if (stuck && stuck.cause !== "disk") return restart(stuck, "delete");
  const absent = members.find(({ pod }) => !pod || isTerminating(pod));
  if (absent) return wait(set.object, `${absent.name} ${absent.pod ? "is stopping" : "does not exist yet"}`);

  const hasFailedToRecover = (each: Due) => containerOf(each)?.started && isOverdue(each);
  const unready = due.find((each) => !isReady(each.pod) && (each.cause === "disk" || hasFailedToRecover(each)));
  // The old configuration may be the reason why the cluster does not respond.
  if (unready && unready.cause !== "disk" && observation.cluster instanceof Error) return restart(unready, "evict");
  const awaited = present.find(({ pod }) => !isReady(pod));
  if (awaited && !unready) return wait(set.object, `${awaited.name} is not ready`);
  return withCluster(observation, set.object, (cluster) => firstSafe(cluster, set, unready ? [unready] : due));
}

/** Restarts the first pod that the cluster can do without. The active controller is a candidate only when no other pod is due. */
function firstSafe(cluster: ClusterView, set: ObservedSet, due: readonly Due[]): Step {
  const candidates = due.filter(({ nodeId }) => due.length === 1 || nodeId !== cluster.controllerId);
  const obstacleOf = (each: Due) => (each.cause === "disk" ? obstacleToWipe : obstacleToRestart)(cluster, each);
  const safe = candidates.find((each) => obstacleOf(each) === undefined);
  if (safe) return restart(safe, "evict");
  return wait(set.object, `${candidates[0]!.name} cannot restart: ${obstacleOf(candidates[0]!)}`);
}

function causeOf(observation: Observation, set: ObservedSet, { pod, claim }: Present): Due["cause"] | undefined {
  const { creationTimestamp } = pod.metadata;
  const isScheduled = pod.spec.nodeName !== undefined;
  if (claim && isTerminating(claim) && isScheduled) {
    // A restart releases the disk, whoever has deleted the claim.
    if (isToBeReplaced(claim) || isOutdated(set, pod)) return "disk";
    return undefined;
  }
  if (isOutdated(set, pod)) return "template";
  if (set.size && !claim && !isScheduled && exceedsPatience(observation, creationTimestamp)) return "claim";
  // Most drivers grow a mounted file system without a restart.
  const since = claim && conditionOf(claim, "FileSystemResizePending")?.lastTransitionTime;
  return since && since >= creationTimestamp && exceedsPatience(observation, since) ? "resize" : undefined;
}

/** Unlike a deletion, an eviction respects the disruption budget, which drains of Kubernetes nodes also use. */
function restart({ pod, cause }: Due, action: "evict" | "delete"): Step {
  return { action, object: pod, message: `restarting the pod, because ${CAUSES[cause]}` };
}

const exceedsPatience = ({ nowMs, patienceMs }: Observation, time: string) => nowMs - Date.parse(time) >= patienceMs;
const containerOf = ({ pod, role }: Present) => pod.status.containerStatuses?.find(({ name }) => name === role);
const isRunning = (member: Present) => isReady(member.pod) || containerOf(member)?.state?.running !== undefined;
const isOutdated = ({ object }: ObservedSet, { metadata }: Pod) =>
  metadata.labels?.["controller-revision-hash"] !== object.status.updateRevision;
