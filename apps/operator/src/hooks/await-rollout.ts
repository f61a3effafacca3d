import { setTimeout as delay } from "node:timers/promises";
import type { StatefulSet } from "../core/objects";
import type { Release } from "../core/release";
import { KubernetesApi, STATEFUL_SET } from "../kubernetes/api";

const POLL_MS = 2_000;

/** Helm does not wait for a StatefulSet with the strategy OnDelete. */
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
}
