// What Argo CD does with a chart: it renders without `lookup`, runs the hooks, applies the rest, and prunes.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "../../../support/cluster";
import { sh } from "../../chaos/cluster/machine";
import { RELEASE, render } from "../chart/render";
import { pathOf } from "../kubernetes/control-plane";
import type { Manifest } from "../kubernetes/objects";
import type { Release } from "../kubernetes/release";
import { claimIds, claimOf } from "./observe";

const annotation = ({ metadata }: Manifest, name: string) => metadata.annotations?.[`argocd.argoproj.io/${name}`];

export async function syncLikeArgo(release: Release): Promise<void> {
  const { plane, kubelet } = release;
  const values = join(release.task.directory, "values.yaml");
  writeFileSync(values, await sh("helm", "get", "values", RELEASE, "--output=yaml"));
  const manifests = (await render("default", "--values", values, "--set", "broker.storage.size=4Gi")).list();
  const [claims, start] = [claimIds(release), kubelet.events.length];

  async function sync(): Promise<string[]> {
    const hooks = manifests.filter((each) => annotation(each, "hook") === "PreSync");
    const waveOf = ({ metadata }: Manifest) => Number(metadata.annotations!["helm.sh/hook-weight"]);
    for (const hook of hooks.sort((a, b) => waveOf(a) - waveOf(b))) {
      await plane.apply(hook, "argocd");
      if (hook.kind !== "Job") continue;
      await eventually(async () =>
        assert.match(await plane.call(pathOf(hook)), /"succeeded":\s*1/, kubelet.lastJobLog),
      );
    }
    for (const hook of hooks) await plane.delete(hook);
    const versions: string[] = [];
    for (const manifest of manifests.filter((each) => !annotation(each, "hook"))) {
      const { uid, generation, resourceVersion } = (await plane.apply(manifest, "argocd")).metadata;
      versions.push(`${pathOf(manifest)} ${uid} ${generation ?? resourceVersion}`);
    }
    // The chart rendered the claims before the adoption, so they are candidates for pruning.
    for (const claim of plane.objects.all("PersistentVolumeClaim")) {
      if (!annotation(claim, "sync-options")?.includes("Prune=false")) await plane.delete(claim);
      assert.equal(annotation(claim, "compare-options"), "IgnoreExtraneous");
    }
    await release.settled();
    return versions;
  }

  const first = await sync();
  for (const pod of ["broker-0", "broker-1", "broker-2"])
    await eventually(() => assert.equal(claimOf(release, pod)!.spec.resources.requests.storage, "4Gi"));
  assert.deepEqual(await sync(), first);
  assert.deepEqual([claimIds(release), kubelet.events.slice(start)], [claims, []]);
}
