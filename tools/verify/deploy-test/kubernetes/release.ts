// A release whose pods the test's own kubelet runs.
import assert from "node:assert/strict";
import { eventually } from "../../../support/cluster";
import { sh } from "../../chaos/cluster/machine";
import { RELEASE } from "../chart/render";
import type { Network } from "../sandbox/network";
import type { Task } from "../sandbox/sandbox";
import type { ControlPlane } from "./control-plane";
import { HelmRelease } from "./helm-release";
import { Kubelet, type RunningPod } from "./kubelet";
import { Routing } from "./routing";

export class Release extends HelmRelease {
  readonly routing: Routing;
  readonly kubelet: Kubelet;

  constructor(
    task: Task,
    readonly network: Network,
    plane: ControlPlane,
  ) {
    super(task, plane);
    this.routing = new Routing(network, plane);
    this.kubelet = new Kubelet(task, network, plane, this.routing);
  }

  /** The hook rejects these values, and no pod or configuration changes. */
  async rejects(values: string, reason: RegExp): Promise<void> {
    const { objects } = this.plane;
    const state = () => [...objects.all("StatefulSet").map(({ spec }) => spec), ...objects.all("ConfigMap")];
    const before = state();
    await assert.rejects(this.helm("--set", values));
    assert.match(this.kubelet.lastJobLog, reason);
    assert.deepEqual(state(), before);
  }

  async uninstall(): Promise<void> {
    await sh("helm", "uninstall", RELEASE);
    await eventually(() => assert(this.plane.objects.all("Pod").every(({ spec }) => spec.restartPolicy === "Never")));
  }

  /** Keeps a broker from copying from the others, while it still reaches the controllers. Without a name, it ends that. */
  isolate(broker?: string): void {
    this.routing.cut(
      (from, to) =>
        from["statefulset.kubernetes.io/pod-name"] === `${RELEASE}-${broker}` &&
        to["app.kubernetes.io/component"] === "broker",
    );
  }

  /** By its name without the release's: `broker-0`. */
  pod(name: string): RunningPod {
    return this.kubelet.pods.get(`${RELEASE}-${name}`) ?? assert.fail(`there is no ${name}`);
  }

  /** `kubectl exec moldau-gateway-0 -- moldau …` */
  moldau(...args: string[]): Promise<string> {
    return this.pod("gateway-0").container.exec("moldau", ...args);
  }

  protected override unreadyPods(): string[] {
    return [...this.kubelet.pods].flatMap(([name, { notReady }]) => (notReady === "" ? [] : `${name}: ${notReady}`));
  }
}
