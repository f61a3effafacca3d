// In place of the kubelets: runs the pods that the scheduler has placed, asks their probes, and stops those that are deleted.
import assert from "node:assert/strict";
import { join } from "node:path";
import { eventually } from "../../../support/cluster";
import { delay } from "../../chaos/cluster/machine";
import { type Container, startContainer, volume } from "../sandbox/container";
import { ask } from "../sandbox/http";
import type { Network, Place } from "../sandbox/network";
import type { Task } from "../sandbox/sandbox";
import { type ControlPlane, CORE } from "./control-plane";
import { type ContainerSpec, type Of, portOf, type Probe } from "./objects";
import { environmentOf, projectVolume } from "./pod-inputs";
import type { Routing } from "./routing";

/** The first delay of CrashLoopBackOff. */
const BACKOFF_MS = 10_000;

export interface RunningPod {
  readonly pod: Of<"Pod">;
  readonly address: string;
  readonly container: Container;
  /** What the last probe has said; empty if the pod is ready. */
  notReady: string;
}

export class Kubelet {
  readonly pods = new Map<string, RunningPod>();
  /** `-NAME` when a pod begins to stop, `+NAME` when one becomes ready. */
  readonly events: string[] = [];
  private readonly seen = new Set<string>();

  constructor(
    private readonly task: Task,
    private readonly network: Network,
    private readonly plane: ControlPlane,
    private readonly routing: Routing,
  ) {
    plane.on("change", () => {
      for (const pod of plane.objects.all("Pod")) {
        if (pod.spec.nodeName === undefined || this.seen.has(pod.metadata.uid)) continue;
        this.seen.add(pod.metadata.uid);
        void this.run(pod);
      }
    });
  }

  private async run(pod: Of<"Pod">): Promise<void> {
    const { name, labels } = pod.metadata;
    const [spec] = pod.spec.containers;
    const place = await this.network.add();
    const { address } = place;
    this.routing.add(address, labels);
    await this.report({ pod, address, notReady: "starting" });
    for (const init of pod.spec.initContainers ?? []) {
      const options = { hostname: name, place, args: init.args, mounts: this.mounts(pod, init), mayEnd: () => true };
      while ((await (await startContainer(this.task, options)).ended) !== 0) await delay(BACKOFF_MS);
    }
    const container = await this.start(pod, place);
    const running = { pod, address, container, notReady: "starting" };
    this.pods.set(name, running);
    await this.watchOver(running);

    this.events.push(`-${name}`);
    running.notReady = "stopping";
    const preStopSeconds = spec.lifecycle?.preStop.sleep.seconds ?? 0;
    await delay(1000 * preStopSeconds);
    await container.stop(pod.spec.terminationGracePeriodSeconds - preStopSeconds);
    await this.network.remove(place);
    this.routing.remove(address);
    this.pods.delete(name);
    await this.plane.call(`${CORE}/pods/${name}?gracePeriodSeconds=0`, { method: "DELETE" });
  }

  /** Until the startup probe answers. The HTTP services end while there is no cluster yet, and are started again. */
  private async start(pod: Of<"Pod">, place: Place): Promise<Container> {
    const [spec] = pod.spec.containers;
    const env = environmentOf(pod, place.address);
    let isUp = false;
    let hasEnded = false;
    const container = await startContainer(this.task, {
      hostname: pod.metadata.name,
      place,
      env,
      args: spec.args.map((arg) => arg.replace(/\$\((\w+)\)/g, (whole, variable: string) => env[variable] ?? whole)),
      mounts: await eventually(() => this.mounts(pod)),
      user: pod.spec.securityContext.runAsUser,
      mayEnd: (lastLine) => (hasEnded = !isUp && lastLine.startsWith("moldau: cannot reach")),
    });
    await eventually(async () => hasEnded || probe(pod, place.address, spec.startupProbe));
    isUp = !hasEnded;
    return isUp ? container : delay(BACKOFF_MS).then(() => this.start(pod, place));
  }

  /** Until the pod is deleted. */
  private async watchOver(running: RunningPod): Promise<void> {
    const { pod, address } = running;
    const { name } = pod.metadata;
    const { livenessProbe, readinessProbe } = pod.spec.containers[0];
    await probe(pod, address, livenessProbe);
    let failures = 0;
    while (this.plane.objects.named("Pod", name)?.metadata.deletionTimestamp === undefined) {
      const said = await probe(pod, address, readinessProbe).then(() => "", String);
      const wasReady = running.notReady === "";
      failures = said === "" ? 0 : failures + 1;
      if (!wasReady || failures >= readinessProbe.failureThreshold) running.notReady = said;
      if (!wasReady && said === "") this.events.push(`+${name}`);
      if (wasReady !== (running.notReady === "")) await this.report(running);
      this.mounts(pod);
      await delay(1000 * readinessProbe.periodSeconds);
    }
  }

  private async report({ pod, address, notReady }: Omit<RunningPod, "container">): Promise<void> {
    const ready = {
      type: "Ready",
      status: notReady === "" ? "True" : "False",
      lastTransitionTime: new Date().toISOString(),
    };
    await this.plane.call(`${CORE}/pods/${pod.metadata.name}/status`, {
      method: "PATCH",
      type: "application/merge-patch+json",
      body: { status: { phase: "Running", podIP: address, podIPs: [{ ip: address }], conditions: [ready] } },
    });
  }

  /** Brings the pod's volumes up to date, and returns where they belong. */
  private mounts({ metadata, spec }: Of<"Pod">, container: Pick<ContainerSpec, "volumeMounts"> = spec.containers[0]) {
    const { objects } = this.plane;
    return (container.volumeMounts ?? []).map(({ name, mountPath: target, readOnly }) => {
      const given = spec.volumes!.find((each) => each.name === name)!;
      if (given.emptyDir)
        return { source: volume(this.task, `${metadata.uid}-${name}`, spec.securityContext.runAsUser), target };
      if (given.persistentVolumeClaim === undefined) {
        const source = join(this.task.directory, "pods", metadata.uid, name);
        projectVolume(source, given, objects);
        return { source, target, readOnly };
      }
      const claim = objects.named("PersistentVolumeClaim", given.persistentVolumeClaim.claimName);
      assert(claim, `${metadata.name} lacks its claim`);
      return { source: volume(this.task, claim.metadata.uid, spec.securityContext.runAsUser), target };
    });
  }
}

function probe(
  { spec }: Of<"Pod">,
  address: string,
  { httpGet: { scheme = "HTTP", port, path } }: Probe,
): Promise<string> {
  // A kubelet does not check certificates either.
  return ask(`${scheme.toLowerCase()}://${address}:${portOf(spec, port)}${path}`, { rejectUnauthorized: false });
}
