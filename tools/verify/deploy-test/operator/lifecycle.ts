import assert from "node:assert/strict";
import { join } from "node:path";
import { eventually } from "../../../support/cluster";
import { delay, sh } from "../../chaos/cluster/machine";
import { RELEASE } from "../chart/render";
import { pathOf } from "../kubernetes/control-plane";
import { earlierRecordsRemain } from "../kubernetes/load";
import type { Release } from "../kubernetes/release";
import { claimIds, claimOf, eventSays, isOperator, PATIENCE_SECONDS, VALUES, WITH_OPERATOR } from "./observe";

/** The release's own programs run in this checkout's image. */
export async function installPrevious(release: Release): Promise<void> {
  const [directory, target] = [release.task.previous!, "/opt/previous"];
  release.kubelet.images.set("moldau:previous", {
    command: ["node", join(target, "apps/cli/bin/moldau.cjs")],
    mounts: [{ source: directory, target, readOnly: true }],
  });
  await release.applySecrets();
  await sh(
    "helm",
    "install",
    RELEASE,
    join(directory, "deploy/helm/moldau"),
    "-f",
    VALUES,
    "--set",
    "image.tag=previous",
  );
  await release.settled();
}

export async function adopt(release: Release): Promise<void> {
  const { plane, kubelet } = release;
  const [claims, start] = [claimIds(release), kubelet.events.length];
  const upgrade = release.helm("--set", `image.tag=current,${WITH_OPERATOR}`);
  await Promise.race([upgrade, eventSays(release, /restarting the pod/)]);
  for (const claim of plane.objects.all("PersistentVolumeClaim"))
    await plane.patch(pathOf(claim), { metadata: { labels: { "app.kubernetes.io/instance": null } } });
  await upgrade;
  for (const role of ["controller", "broker"]) {
    const seen = kubelet.events.slice(start).filter((event) => event.includes(role));
    assert.equal(seen.map(([sign]) => sign).join(""), "-+-+-+", seen.join());
  }
  await release.settled();
  assert.deepEqual(claimIds(release), claims);
}

export async function scale(release: Release): Promise<void> {
  const claims = claimIds(release);
  await release.upgrade("--set", "broker.replicas=5");
  await release.withAdmin(async (admin) => {
    const topics = (await admin.listTopics()).filter(({ internal }) => !internal);
    const moves = await admin.reassignPartitions(
      topics.map(({ name }) => ({ topic: name, partition: 0, replicas: [5, 4, 1] })),
    );
    assert(moves.length > 0 && moves.every(({ error }) => !error));
    await eventually(async () => assert.deepEqual(await admin.listReassignments(), []));
  });
  for (const count of [4, 3]) {
    await release.upgrade("--set", `broker.replicas=${count}`);
    const topics = await release.withAdmin((admin) => admin.describeTopics());
    const holders = topics.flatMap(({ partitions }) => partitions.flatMap(({ replicas }) => replicas));
    assert.equal(Math.max(...holders), count);
  }
  await eventually(() => assert(!claimOf(release, "broker-3") && !claimOf(release, "broker-4"), "a claim remains"));
  await release.rejects("broker.replicas=2", /cannot be lowered to 2: .*cannot be drained/);
  assert.deepEqual(claimIds(release), claims);
}

export async function finalize(release: Release): Promise<void> {
  await release.upgrade("--set", "gateway.replicas=3");
  await release.upgrade("--set", "gateway.replicas=2");
  await release.withAdmin((admin) =>
    eventually(async () => assert((await admin.describeNodes()).nodes.every(({ nodeId }) => nodeId !== 2003))),
  );
  await release.moldau("cluster", "finalize");
}

export async function badValue(release: Release): Promise<void> {
  const { kubelet, plane } = release;
  const last = `${RELEASE}-broker-2`;
  const option = (value: string) => ["--set", `broker.env[0].name=NODE_OPTIONS,broker.env[0].value=${value}`];
  await release.rejects("broker.config.log\\.segment\\.bytes=large", /moldau-broker: .*log.segment.bytes/);
  const start = kubelet.events.length;
  // No validation knows this mistake.
  kubelet.mayCrash = (pod) => isOperator(pod) || pod === last;
  await release.helm(...option("--no-such-option"), "--no-hooks");
  await eventually(() => assert.match(JSON.stringify(plane.objects.named("Pod", last)), /CrashLoopBackOff/));
  await plane.evict(last, "?dryRun=All");

  release.isolate("broker-2");
  const upgrade = release.upgrade(...option("--no-deprecation"));
  await eventually(() => assert.match(release.pod("broker-2").notReady, /not in sync/));
  kubelet.mayCrash = isOperator;
  await delay(1500 * PATIENCE_SECONDS);
  assert.deepEqual(kubelet.events.slice(start), [`-${last}`]);
  await eventSays(release, /broker-2 is not ready/);
  release.isolate();
  await upgrade;
}

export async function lag(release: Release): Promise<void> {
  const evictOther = () => release.plane.evict(`${RELEASE}-broker-1`, "?dryRun=All");
  await eventually(evictOther);
  release.isolate("broker-0");
  await eventually(() => assert.match(release.pod("broker-0").notReady, /not in sync/));
  await eventually(() => assert.rejects(evictOther(), /disruption budget/));
  release.isolate();
  await release.settled();
}

export async function allPending(release: Release): Promise<string> {
  const { plane } = release;
  const controllers = () => plane.objects.all("Pod").filter(({ metadata }) => metadata.name.includes("-controller-"));
  await release.helm("--set", "controller.cpu=100", "--no-hooks");
  for (const pod of controllers()) await plane.delete(pod);
  await eventually(() => assert.equal(controllers().filter(({ spec }) => !spec.nodeName).length, 3));
  await release.upgrade("--set", "controller.cpu=1");
  return earlierRecordsRemain(release.access.inside);
}

/** Without any certificates, so that the operator also has to create them. */
export async function reinstall(release: Release): Promise<string> {
  const { plane } = release;
  const clusterId = async () => (await release.withAdmin((admin) => admin.describeCluster())).clusterId;
  const before = await clusterId();
  await release.uninstall();
  for (const secret of plane.objects.all("Secret"))
    if (/-(tls|ca)$/.test(secret.metadata.name)) await plane.delete(secret);
  const security = `security.certificates=operator,security.adminSecret=${RELEASE}-${release.adminSecret}`;
  await release.upgrade("--values", VALUES, "--set", `${WITH_OPERATOR},${security}`);
  assert.equal(await clusterId(), before);
  return earlierRecordsRemain(release.access.inside);
}

export async function withoutOperator(release: Release): Promise<void> {
  const { events } = release.kubelet;
  const [claims, start] = [claimIds(release), events.length];
  await release.upgrade("--set", "operator.enabled=false,security.certificates=secrets,broker.storage.size=4Gi");
  await eventually(async () => assert.match(await release.moldau("cluster", "health"), /Status: +healthy/));
  assert.deepEqual([claimIds(release), events.slice(start)], [claims, []]);
}
