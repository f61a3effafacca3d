// The operator's loops for pods, volumes and broker registrations. Each pass observes Kubernetes, lets the pure functions in
// core/ decide on steps, and carries them out. The step `inspect` means that a decision needs the state of the Kafka cluster,
// which is then read before the pass decides again.
import { ClusterAccess, viewOf } from "../cluster-access";
import { type Claim, type KubeObject, named, type Pod, type StatefulSet } from "../core/objects";
import { decideRegistrations } from "../core/registrations";
import { decideRoll } from "../core/roll";
import { type Action, membersOf, type Observation } from "../core/steps";
import { decideVolumes, isTooSmall } from "../core/volumes";
import { ApiError, coreKind, type Kind, STATEFUL_SET } from "../kubernetes/api";
import { Watched } from "../kubernetes/watched";
import type { Context, Loop } from "./loop";

type Lister = <T extends KubeObject>(kind: Kind) => Promise<T[]>;

export function lifecycleLoops(context: Context): Loop[] {
  const { api, settings, monitor } = context;
  const { namespace } = settings;
  const copies = new Map<string, Watched<KubeObject>>();
  const listFromWatches = (async (kind: Kind) => {
    if (!copies.has(kind.kind)) copies.set(kind.kind, new Watched({ api, collection: () => ({ ...kind, namespace }) }));
    return [...(await copies.get(kind.kind)!.in(namespace)).values()];
  }) as Lister;
  /** The time at which each change that Kubernetes has rejected may be retried. */
  const retryMs = new Map<string, number>();
  const keyOf = ({ object, message }: Action) => `${object.metadata.uid} ${message}`;

  /** Watches show whether there is anything to do. They can lag behind, so a change is decided again from new lists. */
  async function act(access: ClusterAccess, decide: (observation: Observation) => Promise<Action[]>): Promise<void> {
    for (const [key, atMs] of retryMs) if (atMs < performance.now()) retryMs.delete(key);
    const stepsFrom = async (list: Lister) =>
      (await decide(await observe(context, list))).filter((step) => !retryMs.has(keyOf(step)));
    let steps = await stepsFrom(listFromWatches);
    if (steps.some(({ action }) => action !== "wait")) steps = await stepsFrom((kind) => api.list(kind, namespace));
    for (const step of steps) {
      const isRejected = (await carryOut(context, access, step)) === "rejected";
      if (isRejected) retryMs.set(keyOf(step), performance.now() + 1000 * settings.resyncSeconds);
    }
  }

  const podAccess = new ClusterAccess(settings);
  const nodeAccess = new ClusterAccess(settings);
  const podPass = () =>
    act(podAccess, async (observation) => {
      monitor.undersizedVolumes = observation.sets.flatMap((set) =>
        membersOf(observation, set).filter(({ claim }) => set.size && claim && isTooSmall(claim, set.size)),
      ).length;
      const decide = (seen: Observation) => [...decideRoll(seen), ...decideVolumes(seen)];
      let steps = decide(observation);
      if (steps.some(({ action }) => action === "inspect"))
        steps = decide({ ...observation, cluster: await podAccess.use(viewOf).catch((error: Error) => error) });
      return steps.filter((step) => step.action !== "inspect");
    });
  const registrationPass = async () => {
    const { nodes } = await nodeAccess.use((admin) => admin.describeNodes());
    if (nodes.some(({ state }) => state !== "up"))
      await act(nodeAccess, (observation) => Promise.resolve(decideRegistrations(observation, nodes)));
  };
  return [
    { name: "pods and volumes", pauseMs: 2_000, pass: podPass },
    { name: "registrations", pauseMs: 10_000, pass: registrationPass },
  ];
}

async function observe({ settings: { sets, patienceSeconds } }: Context, list: Lister): Promise<Observation> {
  // Pods are listed before StatefulSets. In the other order, a pod of a newer template would look outdated.
  const pods = await list<Pod>(coreKind("Pod"));
  const objects = await list<StatefulSet>(STATEFUL_SET);
  return {
    nowMs: Date.now(),
    patienceMs: 1000 * patienceSeconds,
    pods,
    claims: await list<Claim>(coreKind("PersistentVolumeClaim")),
    sets: sets.flatMap((set) => {
      const object = named(objects, set.name);
      return object ? [{ ...set, object }] : [];
    }),
  };
}

/** Carries out a step and reports it. Returns "rejected" if Kubernetes forbids the change, so that it is not retried at once. */
async function carryOut({ api, report }: Context, access: ClusterAccess, step: Action): Promise<"rejected" | void> {
  const { object, message } = step;
  if (step.action === "wait") return report(object, "Waiting", message);
  try {
    if (step.action === "patch") await api.patch(object, step.patch);
    else if (step.action === "unregister") await access.use((admin) => admin.unregisterBroker(step.nodeId));
    else await api[step.action](object);
    await report(object, "Changed", message);
  } catch (error) {
    const status = error instanceof ApiError ? error.status : 0;
    // The object has changed, and the next pass decides again.
    if (status === 404 || status === 409) return;
    // Status 429 means that the disruption budget does not allow the eviction yet.
    await report(object, status === 429 ? "Waiting" : "Failed", `${message}: ${(error as Error).message}`);
    if (status === 403 || status === 422) return "rejected";
  }
}
