// Observes pods and volumes, and carries out what the core decides about them.
import { ClusterAccess, viewOf } from "../cluster-access";
import { type Claim, named, type Pod, type StatefulSet } from "../core/objects";
import { decideRegistrations } from "../core/registrations";
import { decideRoll } from "../core/roll";
import type { Action, Observation } from "../core/steps";
import { decideVolumes } from "../core/volumes";
import { ApiError, coreKind, STATEFUL_SET } from "../kubernetes/api";
import type { Context, Loop } from "./loop";

export function podLoop(context: Context): Loop {
  const access = new ClusterAccess(context.settings);
  const decide = (observation: Observation) => [...decideRoll(observation), ...decideVolumes(observation)];
  return {
    name: "pods and volumes",
    pauseMs: 2_000,
    async pass() {
      const observation = await observe(context);
      let steps = decide(observation);
      if (steps.some(({ action }) => action === "inspect"))
        steps = decide({ ...observation, cluster: await access.use(viewOf).catch((error: Error) => error) });
      for (const step of steps) if (step.action !== "inspect") await carryOut(context, access, step);
    },
  };
}

export function registrationLoop(context: Context): Loop {
  const access = new ClusterAccess(context.settings);
  return {
    name: "registrations",
    pauseMs: 10_000,
    async pass() {
      const { nodes } = await access.use((admin) => admin.describeNodes());
      if (nodes.every(({ state }) => state === "up")) return;
      for (const step of decideRegistrations(await observe(context), nodes)) await carryOut(context, access, step);
    },
  };
}

async function observe({ api, settings: { namespace, sets, patienceSeconds } }: Context): Promise<Observation> {
  // In the other order, a pod of a newer template would look outdated.
  const pods = await api.list<Pod>(coreKind("Pod"), namespace);
  const objects = await api.list<StatefulSet>(STATEFUL_SET, namespace);
  return {
    nowMs: Date.now(),
    patienceMs: 1000 * patienceSeconds,
    pods,
    claims: await api.list<Claim>(coreKind("PersistentVolumeClaim"), namespace),
    sets: sets.flatMap((set) => {
      const object = named(objects, set.name);
      return object ? [{ ...set, object }] : [];
    }),
  };
}

async function carryOut({ api, report }: Context, access: ClusterAccess, step: Action): Promise<void> {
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
    await report(object, status === 429 ? "Waiting" : "Failed", `${message}: ${(error as Error).message}`);
  }
}
