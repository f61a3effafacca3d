// The life of a release with the operator, on three machines with Kubernetes' own kubelet, kube-proxy and DNS.
import assert from "node:assert/strict";
import { join } from "node:path";
import { eventually } from "../../../support/cluster";
import { findLibrdkafka, sh } from "../../chaos/cluster/machine";
import { expectPrompt } from "../../gateways/steady-producers";
import { RELEASE } from "../chart/render";
import { chartOf, check } from "../check";
import { clientOptions } from "../kubernetes/clients";
import { ControlPlane } from "../kubernetes/control-plane";
import { HelmRelease } from "../kubernetes/helm-release";
import { earlierRecordsRemain, underLoad } from "../kubernetes/load";
import { clientOf, expectStatus, namespaceOf, resource, user } from "../operator/declarations";
import { operatorMetrics } from "../operator/observe";
import type { Task } from "../sandbox/sandbox";
import { Machines } from "./machines";

const inPod = (pod: string, ...command: string[]) => sh("kubectl", "exec", `${RELEASE}-${pod}`, "--", ...command);
const fileIn = (pod: string, path: string) =>
  inPod(pod, "node", "--print", "fs.readFileSync(process.argv[1], 'utf8')", path);
const podOf = ({ plane }: HelmRelease, name: string) => plane.objects.named("Pod", `${RELEASE}-${name}`)!;

export async function checkKubelets(task: Task): Promise<void> {
  const plane = await ControlPlane.start(task.directory, { hasRealNodes: true });
  const machines = new Machines(task, plane);
  const release = new HelmRelease(task, plane);
  const step = (name: string, run: (release: HelmRelease) => Promise<string | void>) =>
    check(`kubelets: ${name}`, () => run(release));
  await step("three machines start", async () => {
    await machines.start();
    return (await sh("kubelet", "--version")).trim();
  });
  await step("the last release is installed under the standard restricted", install);
  await step("a team declares a topic and a user", declare);
  await step("the load during these steps", () =>
    underLoad(release.access, async () => {
      await step("it is upgraded, and gains CPU limits, a sidecar, a patch and a Service for each gateway", upgrade);
      await step("4 and 3 brokers", scale);
      await step("a machine is drained", drain);
    }),
  );
  await step("a gateway without a Service does not start", gatewayWithoutService);
  const lost = podOf(release, "gateway-1").spec.nodeName!;
  await step("a machine with a gateway loses power, and the slowest record shows how long each client stalled", () =>
    underLoad(
      release.access,
      async () => {
        await step("librdkafka leaves the gateway long before its timeout", () =>
          prompted(release, () => machines.cutPower(lost)),
        );
        await eventually(async () => assert(!(await machines.isReady(lost))), { intervalMs: 1_000 });
      },
      { mayStall: true },
    ),
  );
  await step("the machine returns", async () => {
    await machines.boot(lost);
    await healthy(release);
    await (
      await clientOf(release, "shop/shop-app")
    )("shop-orders");
    return earlierRecordsRemain(release.access.inside);
  });
}

async function healthy(release: HelmRelease): Promise<void> {
  await release.settled();
  await eventually(
    async () => assert.match(await inPod("gateway-0", "moldau", "cluster", "health"), /Status: +healthy/),
    { intervalMs: 2_000 },
  );
}

async function install(release: HelmRelease): Promise<void> {
  await release.plane.apply(namespaceOf("shop"));
  const values = ["--values", join(__dirname, "values.yaml"), "--set", "image.tag=previous"];
  await sh("helm", "install", RELEASE, await chartOf(release.task.directory), ...values);
  await healthy(release);
  const status = await fileIn("broker-0", "/proc/1/status");
  for (const line of [/^Uid:\s+65532/m, /^NoNewPrivs:\s+1/m, /^Seccomp:\s+2/m, /^CapEff:\s+0+$/m])
    assert.match(status, line);
}

async function declare(release: HelmRelease): Promise<void> {
  await expectStatus(
    release,
    resource("KafkaTopic", "shop/shop-orders", { partitions: 3 }),
    user("shop/shop-app", "shop-"),
  );
  await (
    await clientOf(release, "shop/shop-app")
  )("shop-orders");
}

async function upgrade(release: HelmRelease): Promise<void> {
  const sidecar = {
    ...{ name: "sidecar", image: "localhost/pause:latest", imagePullPolicy: "Never" },
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } },
  };
  // With a shared process namespace, the sidecar is not process 1, and ends at SIGTERM.
  const coordinator = { containers: [sidecar], podPatch: { spec: { shareProcessNamespace: true } } };
  const send = await clientOf(release, "shop/shop-app");
  await release.upgrade(
    "--set",
    "image.tag=current,pods.cpuLimit=2,gateway.servicePerPod=true",
    "--set-json",
    `coordinator=${JSON.stringify(coordinator)}`,
  );
  await send("shop-orders");
  await expectStatus(
    release,
    resource("KafkaTopic", "shop/shop-orders", { partitions: 3, config: { "retention.ms": -1 } }),
  );
  assert.equal(Number(await fileIn("broker-0", "/sys/fs/cgroup/cpu/cpu.cfs_quota_us")), 200_000);
  assert.equal(podOf(release, "coordinator-0").status.containerStatuses!.length, 2);
  assert.match(await operatorMetrics(release), /^moldau_operator_leader 1/m);
}

async function scale(release: HelmRelease): Promise<void> {
  await release.upgrade("--set", "broker.replicas=4");
  await release.withAdmin(async (admin) => {
    const topics = (await admin.listTopics()).filter(({ internal }) => !internal);
    const moves = await admin.reassignPartitions(
      topics.map(({ name }) => ({ topic: name, partition: 0, replicas: [4, 1, 2] })),
    );
    assert(moves.length > 0 && moves.every(({ error }) => !error));
    await eventually(async () => assert.deepEqual(await admin.listReassignments(), []));
  });
  await release.upgrade("--set", "broker.replicas=3");
  await eventually(() => assert(!release.plane.objects.named("PersistentVolumeClaim", `data-${RELEASE}-broker-3`)));
}

async function gatewayWithoutService(release: HelmRelease): Promise<void> {
  const scaleTo = (count: number) => sh("kubectl", "scale", "statefulset", `${RELEASE}-gateway`, `--replicas=${count}`);
  await scaleTo(3);
  await eventually(() =>
    assert.match(JSON.stringify(podOf(release, "gateway-2").status), /needs a Service with its name/),
  );
  await scaleTo(2);
  await release.settled();
}

/** Before version 2.10, librdkafka keeps its connection to a broker that is no longer listed, and the machine may have one. */
async function prompted({ access: { inside } }: HelmRelease, cutPower: () => Promise<void>): Promise<string | void> {
  const found = findLibrdkafka();
  if (found && found.version.localeCompare("2.10", "en", { numeric: true }) >= 0)
    return expectPrompt({ ...inside, python: found.python, client: clientOptions(inside) }, cutPower);
  console.log("SKIPPED the prompt: it needs confluent-kafka 2.10 or newer for Python");
  await cutPower();
}

async function drain(release: HelmRelease): Promise<void> {
  const machine = podOf(release, "gateway-0").spec.nodeName!;
  await sh("kubectl", "drain", machine, "--timeout=10m");
  await eventually(() => assert(release.plane.objects.all("Pod").every(({ spec }) => spec.nodeName !== machine)));
  await sh("kubectl", "uncordon", machine);
  await healthy(release);
}
