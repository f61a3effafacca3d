import { setTimeout as delay } from "node:timers/promises";
import { bytesOf, type Claim, type StatefulSet } from "../core/objects";
import type { Release } from "../core/release";
import { growthError, isTooSmall } from "../core/volumes";
import { ApiError, coreKind, KubernetesApi, STATEFUL_SET } from "../kubernetes/api";

const POLL_MS = 2_000;

/**
 * A Helm hook that waits until all controllers and brokers are updated and ready, and then until their volumes have grown. Helm
 * itself does not wait for a StatefulSet with the strategy OnDelete, or for the volumes that the operator grows.
 */
export async function awaitRollout(
  { sets, namespace }: Release,
  env: NodeJS.ProcessEnv,
  say: (line: string) => void,
): Promise<void> {
  const api = new KubernetesApi(env);
  for (const { name } of sets.filter(({ role }) => role === "controller" || role === "broker")) {
    for (;;) {
      const { metadata, spec, status } =
        (await api.get<StatefulSet>({ ...STATEFUL_SET, metadata: { name, namespace } })) ?? {};
      if (!metadata || !spec || !status) throw new Error(`the StatefulSet ${name} does not exist`);
      const { observedGeneration, updatedReplicas = 0, readyReplicas = 0 } = status;
      const isComplete = updatedReplicas === spec.replicas && readyReplicas === spec.replicas;
      if (observedGeneration === metadata.generation && isComplete) break;
      say(
        `${name}: ${updatedReplicas} of ${spec.replicas} pods are updated; see kubectl -n ${namespace} events --for statefulset/${name}`,
      );
      await delay(POLL_MS);
    }
  }
  for (const { name, role, size } of sets) {
    if (size === undefined) continue;
    const set = await api.get<StatefulSet>({ ...STATEFUL_SET, metadata: { name, namespace } });
    for (let ordinal = 0; ordinal < (set?.spec.replicas ?? 0); ordinal++) {
      const reference = {
        ...coreKind("PersistentVolumeClaim"),
        metadata: { name: `data-${name}-${ordinal}`, namespace },
      };
      for (;;) {
        const claim = await api.get<Claim>(reference);
        if (!claim || !isTooSmall(claim, size)) break;
        const subject = `The volume ${claim.metadata.name} has ${claim.status.capacity!.storage}`;
        const error = await obstacleToGrowth(api, claim, size);
        if (error)
          throw new Error(
            `${subject}, and cannot grow to ${size}: ${error}\nRestore ${role}.storage.size. The rest of the upgrade is in effect.`,
          );
        say(`${subject}, and is growing to ${size}.`);
        await delay(POLL_MS);
      }
    }
  }
}

/**
 * Returns why a volume cannot grow. If the operator has not requested the size yet, a dry run shows whether Kubernetes allows
 * it.
 */
async function obstacleToGrowth(api: KubernetesApi, claim: Claim, storage: string): Promise<string | undefined> {
  if (bytesOf(claim.spec.resources.requests.storage) >= bytesOf(storage)) return growthError(claim);
  try {
    await api.patch(claim, { spec: { resources: { requests: { storage } } } }, { dryRun: true });
    return undefined;
  } catch (error) {
    if (error instanceof ApiError && error.status === 409) return undefined;
    return (error as Error).message;
  }
}
