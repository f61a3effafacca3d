// In place of the kubelets: runs the pods that the scheduler has placed, asks their probes, and stops those that are deleted.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "../../../support/cluster";
import { delay } from "../../chaos/cluster/machine";
import { type Container, type ContainerOptions, startContainer, volume } from "../sandbox/container";
import { ask } from "../sandbox/http";
import { type Network, type Place, ROUTER } from "../sandbox/network";
import type { Task } from "../sandbox/sandbox";
import { API_PORT, type ControlPlane, CORE } from "./control-plane";
import { Disks } from "./disks";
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

type ContainerState = { running?: object; waiting?: { reason: string }; terminated?: { exitCode: number } };

export class Kubelet {
  readonly pods = new Map<string, RunningPod>();
  /** `-NAME` when a pod begins to stop, `+NAME` when one becomes ready. */
  readonly events: string[] = [];
  /** The images that run other code than this checkout's. */
  readonly images = new Map<string, Pick<ContainerOptions, "command" | "mounts">>();
  /** The images that cannot be pulled yet. */
  readonly missingImages = new Set<string>();
  readonly disks: Disks;
  /** The end of any other pod's container fails the test. */
  mayCrash: (pod: string) => boolean = () => false;
  private lastJob = "";
  private readonly seen = new Set<string>();

  constructor(
    private readonly task: Task,
    private readonly network: Network,
    private readonly plane: ControlPlane,
    private readonly routing: Routing,
  ) {
    this.disks = new Disks(task, plane);
    plane.on("change", () => {
      for (const pod of plane.objects.all("Pod")) {
        if (pod.spec.nodeName === undefined || this.seen.has(pod.metadata.uid)) continue;
        this.seen.add(pod.metadata.uid);
        void this.run(pod);
      }
    });
  }

  /** The log of the Job that ran last. */
  get lastJobLog(): string {
    return readFileSync(join(this.task.directory, "logs", `${this.lastJob}.log`), "utf8");
  }

  private async run(pod: Of<"Pod">): Promise<void> {
    const { name, labels } = pod.metadata;
    const place = await this.network.add();
    this.routing.add(place.address, labels);
    await this.report(pod, place, { waiting: { reason: "ContainerCreating" } });
    await eventually(async () => this.isDeleted(pod) || this.prepareVolumes(pod));
    while (this.missingImages.has(pod.spec.containers[0].image) && !this.isDeleted(pod)) await delay(100);
    for (const init of pod.spec.initContainers ?? []) {
      while (!this.isDeleted(pod) && (await (await this.start(pod, place, () => true, init)).ended) !== 0)
        await delay(BACKOFF_MS);
    }
    if (pod.spec.restartPolicy === "Never") await this.runJob(pod, place);
    else while (!this.isDeleted(pod)) await this.runServer(pod, place);
    await this.network.remove(place);
    this.routing.remove(place.address);
    if (!this.isDeleted(pod)) return;
    await this.plane.call(`${CORE}/pods/${name}?gracePeriodSeconds=0`, { method: "DELETE" }).catch((error: unknown) => {
      assert.match(String(error), /: 404/);
    });
  }

  private async runJob(pod: Of<"Pod">, place: Place): Promise<void> {
    let exitCode: unknown;
    if (!this.isDeleted(pod)) {
      this.lastJob = pod.metadata.name;
      const container = await this.start(pod, place, () => true);
      while ((exitCode = await Promise.race([container.ended, delay(500)])) === undefined)
        if (this.isDeleted(pod)) await container.stop(1);
    }
    await this.report(pod, place, { terminated: { exitCode: Number(exitCode ?? 137) } });
  }

  /** Until the container ends or the pod is deleted. The HTTP services end while there is no cluster yet. */
  private async runServer(pod: Of<"Pod">, place: Place): Promise<void> {
    const { name } = pod.metadata;
    const { address } = place;
    const { startupProbe, livenessProbe, readinessProbe, lifecycle }: Partial<ContainerSpec> = pod.spec.containers[0];
    let [started, hasEnded, failures] = [false, false, 0];
    const mayEnd = (lastLine: string) =>
      (hasEnded = this.mayCrash(name) || (!started && lastLine.startsWith("moldau: cannot reach")));
    const running = { pod, address, container: await this.start(pod, place, mayEnd), notReady: "starting" };
    const note = (sign: string) => pod.spec.subdomain && this.events.push(sign + name);
    const failureOf = async (each?: Probe) => (each ? probe(pod, address, each).then(() => "", String) : "");
    this.pods.set(name, running);
    for (let reported = ""; !hasEnded && !this.isDeleted(pod);) {
      started ||= (await failureOf(startupProbe)) === "" && (await failureOf(livenessProbe)) === "";
      const said = started ? await failureOf(readinessProbe) : "starting";
      const wasReady = running.notReady === "";
      failures = said === "" ? 0 : failures + 1;
      if (!wasReady || failures >= (readinessProbe?.failureThreshold ?? 1)) running.notReady = said;
      if (!wasReady && said === "") note("+");
      const flags = { started, ready: running.notReady === "" };
      if (reported !== (reported = JSON.stringify(flags))) await this.report(pod, place, { running: {} }, flags);
      this.mounts(pod);
      await Promise.race([
        running.container.ended,
        delay(flags.ready ? 1000 * (readinessProbe?.periodSeconds ?? 1) : 500),
      ]);
    }
    running.notReady = "stopping";
    if (hasEnded) {
      await this.report(pod, place, { waiting: { reason: "CrashLoopBackOff" } });
      // The operator is killed too often for the whole delay.
      await delay(pod.spec.subdomain ? BACKOFF_MS : 200);
    } else {
      note("-");
      const preStopSeconds = lifecycle?.preStop.sleep.seconds ?? 0;
      await delay(1000 * preStopSeconds);
      await running.container.stop(pod.spec.terminationGracePeriodSeconds - preStopSeconds);
    }
    this.pods.delete(name);
  }

  private start(
    pod: Of<"Pod">,
    place: Place,
    mayEnd: ContainerOptions["mayEnd"],
    spec = pod.spec.containers[0],
  ): Promise<Container> {
    const env = environmentOf(pod, place.address, this.plane.objects);
    const other = this.images.get(spec.image);
    return startContainer(this.task, {
      hostname: pod.metadata.name,
      place,
      env: { KUBERNETES_SERVICE_HOST: ROUTER, KUBERNETES_SERVICE_PORT: String(API_PORT), ...env },
      command: spec.command ?? other?.command,
      args: spec.args.map((arg) => arg.replace(/\$\((\w+)\)/g, (whole, variable: string) => env[variable] ?? whole)),
      mounts: [...this.mounts(pod, spec), ...(other?.mounts ?? [])],
      user: pod.spec.securityContext.runAsUser,
      mayEnd,
    });
  }

  private isDeleted({ metadata }: Of<"Pod">): boolean {
    const now = this.plane.objects.named("Pod", metadata.name)?.metadata;
    return now?.uid !== metadata.uid || now.deletionTimestamp !== undefined;
  }

  private async report(
    { metadata, spec }: Of<"Pod">,
    { address }: Place,
    state: ContainerState,
    flags = { started: false, ready: false },
  ): Promise<void> {
    const [{ name, image }] = spec.containers;
    const status = {
      phase: state.terminated ? (state.terminated.exitCode === 0 ? "Succeeded" : "Failed") : "Running",
      podIP: address,
      podIPs: [{ ip: address }],
      conditions: [
        { type: "Ready", status: flags.ready ? "True" : "False", lastTransitionTime: new Date().toISOString() },
      ],
      containerStatuses: [{ name, image, state, ...flags }],
    };
    await this.plane.patch(`${CORE}/pods/${metadata.name}/status`, { status });
  }

  private async prepareVolumes(pod: Of<"Pod">): Promise<void> {
    this.mounts(pod);
    for (const { name, projected, persistentVolumeClaim } of pod.spec.volumes ?? []) {
      if (persistentVolumeClaim) await this.disks.attach(persistentVolumeClaim.claimName);
      if (!projected?.sources.some((each) => each.serviceAccountToken)) continue;
      writeFileSync(join(this.folderOf(pod, name), "token"), await this.plane.tokenOf(pod.spec.serviceAccountName));
    }
  }

  private folderOf({ metadata }: Of<"Pod">, volumeName: string): string {
    return join(this.task.directory, "pods", metadata.uid, volumeName);
  }

  /** Brings the pod's volumes up to date, and returns where they belong. */
  private mounts(pod: Of<"Pod">, container = pod.spec.containers[0]) {
    const { metadata, spec } = pod;
    return (container.volumeMounts ?? []).map(({ name, mountPath: target, readOnly }) => {
      const given = spec.volumes!.find((each) => each.name === name)!;
      if (given.emptyDir)
        return { source: volume(this.task, `${metadata.uid}-${name}`, spec.securityContext.runAsUser), target };
      if (given.persistentVolumeClaim)
        return { source: this.disks.pathOf(given.persistentVolumeClaim.claimName), target };
      projectVolume(this.folderOf(pod, name), given, this.plane.objects);
      return { source: this.folderOf(pod, name), target, readOnly };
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
