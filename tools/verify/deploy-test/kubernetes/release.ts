// A release of the chart, and what its operator does with it.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Admin, createAdmin } from "@moldau/client";
import { eventually } from "../../../support/cluster";
import { sh } from "../../chaos/cluster/machine";
import { chart, NAMESPACE, RELEASE } from "../chart/render";
import { moldauOf } from "../containers/build-image";
import type { Network } from "../sandbox/network";
import type { Task } from "../sandbox/sandbox";
import { type Access, clientOptions } from "./clients";
import type { ControlPlane } from "./control-plane";
import { Kubelet, type RunningPod } from "./kubelet";
import type { Manifest, Of } from "./objects";
import { Routing, ZONE } from "./routing";

/** `external.host` of values.yaml. */
export const OUTSIDE = "kafka.example";

export class Release {
  readonly routing: Routing;
  readonly kubelet: Kubelet;
  readonly certs: string;
  adminSecret = "admin";

  constructor(
    readonly task: Task,
    readonly network: Network,
    readonly plane: ControlPlane,
  ) {
    this.routing = new Routing(network, plane);
    this.kubelet = new Kubelet(task, network, plane, this.routing);
    this.certs = join(task.directory, "certs");
  }

  /** `moldau cert kubernetes … | kubectl apply -f -` */
  async applySecrets(): Promise<void> {
    const options = ["-n", NAMESPACE, "--dir", this.certs, "--host", OUTSIDE, `*.${OUTSIDE}`];
    const { items } = JSON.parse(await moldauOf(this.task.image)("cert", "kubernetes", RELEASE, ...options)) as {
      items: Manifest[];
    };
    for (const item of items) await this.plane.apply(item);
  }

  /** `helm upgrade --install` */
  async helm(...options: string[]): Promise<void> {
    await sh("helm", "upgrade", "--install", "--reuse-values", "--timeout=15m", RELEASE, chart, ...options);
  }

  /** Resolves when all pods are of the new revision and ready. */
  async upgrade(...options: string[]): Promise<void> {
    await this.helm(...options);
    await this.settled();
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

  withAdmin<T>(work: (admin: Admin) => Promise<T>): Promise<T> {
    const admin = createAdmin(clientOptions(this.access.inside));
    return work(admin).finally(() => admin.close());
  }

  async settled(): Promise<void> {
    // Asked directly, because the watch may not have the latest change yet.
    const { items } = JSON.parse(await this.plane.call("/apis/apps/v1/statefulsets")) as { items: Of<"StatefulSet">[] };
    await eventually(() => {
      for (const [name, { notReady }] of this.kubelet.pods) assert(notReady === "", `${name}: ${notReady}`);
      for (const { metadata, spec } of items) {
        const { status } = this.plane.objects.named("StatefulSet", metadata.name)!;
        const isWhole = [status.replicas, status.updatedReplicas, status.readyReplicas].every(
          (count) => count === spec.replicas,
        );
        assert(
          isWhole && status.observedGeneration === metadata.generation,
          `${metadata.name}: ${JSON.stringify(status)}`,
        );
      }
    });
  }

  /** By its name without the release's: `broker-0`. */
  pod(name: string): RunningPod {
    return this.kubelet.pods.get(`${RELEASE}-${name}`) ?? assert.fail(`there is no ${name}`);
  }

  /** `kubectl exec moldau-gateway-0 -- moldau …` */
  moldau(...args: string[]): Promise<string> {
    return this.pod("gateway-0").container.exec("moldau", ...args);
  }

  secret(name: string, key: string): string {
    return atob(this.plane.objects.named("Secret", `${RELEASE}-${name}`)!.data[key]!);
  }

  get access(): { inside: Access; outside: Access } {
    const login = { caFile: join(this.task.directory, "ca.crt"), password: this.secret(this.adminSecret, "password") };
    writeFileSync(login.caFile, this.secret("internal-tls", "ca.crt"));
    const { port } = this.plane.objects.named("Service", `${RELEASE}-external`)!.spec.ports![0]!;
    return {
      inside: { bootstrap: `${RELEASE}.${ZONE}:9092`, ...login },
      outside: { bootstrap: `${OUTSIDE}:${port}`, ...login },
    };
  }
}
