import assert from "node:assert/strict";
import { eventually } from "../../../support/cluster";
import { RELEASE } from "../chart/render";
import type { Release } from "../kubernetes/release";
import { eventSays, operatorMetrics } from "./observe";

/** Its Job would decommission broker 2. The next upgrade removes one such Job, and the deadline ends another. */
export async function abandonedUpgrade(release: Release): Promise<void> {
  const { kubelet, plane } = release;
  const hookPods = () => plane.objects.all("Pod").filter(({ spec }) => spec.containers[0].image === "moldau:late");
  const abandon = async (values: string) => {
    await assert.rejects(release.helm("--timeout=3s", "--set", `image.tag=late,broker.replicas=1,${values}`));
    await eventually(() => assert.equal(hookPods().length, 1));
  };
  kubelet.missingImages.add("moldau:late");
  await abandon("upgradeCheck.deadlineSeconds=3600");
  await release.upgrade("--set", "broker.replicas=2");
  await eventually(() => assert.deepEqual(hookPods(), []));
  await abandon("upgradeCheck.deadlineSeconds=15");
  await eventSays(release, /longer than specified deadline/);
  await eventually(() => assert.deepEqual(hookPods(), []));
  kubelet.missingImages.clear();
  const status = await release.withAdmin((admin) => admin.describeBalancer());
  assert.deepEqual(
    status!.brokers.map(({ decommission }) => decommission),
    [null, null],
  );
}

export async function volumeThatCannotGrow(release: Release): Promise<void> {
  await release.plane.patch("/apis/storage.k8s.io/v1/storageclasses/disks", { allowVolumeExpansion: false });
  await assert.rejects(release.helm("--set", "broker.storage.size=200Gi"));
  assert.match(release.kubelet.lastJobLog, new RegExp(`data-${RELEASE}-broker-0 has 100Gi, and cannot grow to 200Gi`));
  await eventually(async () => assert.match(await operatorMetrics(release), /undersized_volumes 2/));
  await release.upgrade("--set", "broker.storage.size=100Gi,broker.replicas=1");
}
