import assert from "node:assert/strict";
import { rmSync, statfsSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "../../../support/cluster";
import { sh } from "../../chaos/cluster/machine";
import { RELEASE } from "../chart/render";
import { pathOf } from "../kubernetes/control-plane";
import type { Release } from "../kubernetes/release";
import { claimOf, eventSays } from "./observe";

export async function replace(release: Release): Promise<void> {
  const pods = ["broker-1", "controller-1"];
  const former = pods.map((pod) => claimOf(release, pod)!);
  await release.withAdmin((admin) => admin.createTopic({ name: "single", assignments: [[2]] }));
  for (const claim of former)
    await release.plane.patch(pathOf(claim), { metadata: { annotations: { "moldau.dev/replace": "true" } } });
  await eventSays(release, /last copy of single-0/);
  assert.equal(claimOf(release, "broker-1")!.metadata.deletionTimestamp, undefined);
  await release.withAdmin((admin) =>
    admin.reassignPartitions([{ topic: "single", partition: 0, replicas: [1, 2, 3] }]),
  );
  for (const [index, pod] of pods.entries())
    await eventually(() => assert.notEqual(claimOf(release, pod)!.metadata.uid, former[index]!.metadata.uid));
  await release.settled();
}

export async function grow(release: Release): Promise<void> {
  const { disks, events } = release.kubelet;
  const start = events.length;
  const claims = [0, 1, 2].map((ordinal) => `data-${RELEASE}-broker-${ordinal}`);
  const statsOf = (claim: string) => statfsSync(disks.pathOf(claim));
  // A full leader rejects writes, which the applications would see.
  await release.withAdmin(async (admin) => {
    const partitions = (await admin.describeTopics()).flatMap(({ name: topic, partitions }) =>
      partitions.map(({ partition }) => ({ topic, partition })),
    );
    await admin.reassignPartitions(partitions.map((each) => ({ ...each, replicas: [1, 2, 3] })));
    await eventually(async () => {
      await admin.electLeaders("preferred", partitions);
      assert((await admin.describeTopics()).every((topic) => topic.partitions.every(({ leader }) => leader === 1)));
    });
  });
  const full = claims[2]!;
  const ballast = join(disks.pathOf(full), "ballast");
  disks.growsOffline.add(full);
  await assert.rejects(sh("dd", "if=/dev/zero", `of=${ballast}`, "bs=1M"), /No space left/);
  await eventually(() => assert.notEqual(release.pod("broker-2").notReady, ""));
  await release.helm("--set", "broker.storage.size=3Gi");
  for (const claim of claims)
    await eventually(() => assert.equal(statsOf(claim).blocks * statsOf(claim).bsize, 3 * 2 ** 30));
  await release.settled();
  assert.deepEqual(events.slice(start), [`-${RELEASE}-broker-2`, `+${RELEASE}-broker-2`]);
  disks.growsOffline.clear();
  rmSync(ballast);
}
