import { isReady, type KubeObject, type Pod } from "../core/objects";
import { coreKind } from "../kubernetes/api";
import type { Context, Loop } from "./loop";

/** Until this key is false, an init container of the chart formats each controller's empty volume. */
const KEY = "auto-create-cluster";

type ConfigMap = KubeObject & { readonly data?: Readonly<Record<string, string>> };

/** Once the cluster exists, keeps the controllers from creating another one on empty volumes. It applies from each one's next start. */
export function creationGuardLoops({ api, settings, report }: Pick<Context, "api" | "settings" | "report">): Loop[] {
  const { name, namespace, sets } = settings;
  const controllers = sets.find(({ role }) => role === "controller")?.name;
  const podNames = Array.from({ length: settings.controllers }, (_, ordinal) => `${controllers}-${ordinal}`);
  async function pass(): Promise<void> {
    const topology = await api.get<ConfigMap>({
      ...coreKind("ConfigMap"),
      metadata: { name: `${name}-topology`, namespace },
    });
    if (topology === undefined || topology.data?.[KEY] !== undefined) return;
    // A controller is ready only when it has committed metadata.
    const pods = await api.list<Pod>(coreKind("Pod"), namespace);
    if (!pods.some((pod) => podNames.includes(pod.metadata.name) && isReady(pod))) return;
    await api.patch(topology, { data: { [KEY]: "false" } });
    await report(topology, "Changed", "the cluster exists, so controllers with empty volumes no longer create one");
  }
  return [{ name: "the creation of the cluster", pauseMs: 30_000, pass }];
}
