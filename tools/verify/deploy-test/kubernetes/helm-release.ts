// A release of the chart, whichever kubelets run its pods.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Admin, createAdmin } from "@moldau/client";
import { defaultTimeoutMs } from "@moldau/e2e-support";
import { eventually } from "../../../support/cluster";
import { sh } from "../../chaos/cluster/machine";
import { chart, NAMESPACE, RELEASE } from "../chart/render";
import { waitFor } from "../check";
import { moldauOf } from "../containers/build-image";
import type { Task } from "../sandbox/sandbox";
import { type Access, clientOptions } from "./clients";
import type { ControlPlane } from "./control-plane";
import type { Manifest, Of } from "./objects";
import { ZONE } from "./routing";

/** `external.host` of values.yaml. */
export const OUTSIDE = "kafka.example";

const HELM_LIMIT_MS = 15 * 60_000;

export class HelmRelease {
  readonly certs: string;
  adminSecret = "admin";

  constructor(
    readonly task: Task,
    readonly plane: ControlPlane,
  ) {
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
    const helm = sh("helm", "upgrade", "--install", "--reuse-values", "--timeout=15m", RELEASE, chart, ...options);
    // Helm's own timeout applies to each hook separately.
    await waitFor(() => `helm upgrade ends; ${this.progress()}`, helm, HELM_LIMIT_MS);
  }

  /** Resolves when all pods are of the new revision and ready. */
  async upgrade(...options: string[]): Promise<void> {
    await this.helm(...options);
    await this.settled();
  }

  withAdmin<T>(work: (admin: Admin) => Promise<T>): Promise<T> {
    const admin = createAdmin(clientOptions(this.access.inside));
    return work(admin).finally(() => admin.close());
  }

  async settled(): Promise<void> {
    // Asked directly, because the watch may not have the latest change yet.
    const { items } = JSON.parse(await this.plane.call("/apis/apps/v1/statefulsets")) as { items: Of<"StatefulSet">[] };
    const settling = eventually(() => {
      assert.deepEqual(this.unreadyPods(), []);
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
    await waitFor(() => `all pods are new and ready; ${this.progress()}`, settling, 2 * defaultTimeoutMs());
  }

  private progress(): string {
    const jobs = this.plane.objects
      .all("Pod")
      .filter(({ spec, status }) => spec.restartPolicy === "Never" && !/Succeeded|Failed/.test(status.phase ?? ""));
    return `unfinished: ${[...jobs.map(({ metadata }) => metadata.name), ...this.unreadyPods()].join(", ") || "no pod"}`;
  }

  secret(name: string, key: string): string {
    return atob(this.plane.objects.named("Secret", `${RELEASE}-${name}`)!.data[key]!);
  }

  get access(): { inside: Access; outside: Access } {
    const login = { caFile: join(this.task.directory, "ca.crt"), password: this.secret(this.adminSecret, "password") };
    writeFileSync(login.caFile, this.secret("internal-tls", "ca.crt"));
    const inside = { bootstrap: `${RELEASE}.${ZONE}:9092`, ...login };
    const external = this.plane.objects.named("Service", `${RELEASE}-external`)?.spec.ports![0];
    return { inside, outside: external ? { bootstrap: `${OUTSIDE}:${external.port}`, ...login } : inside };
  }

  /** Each with the reason. */
  protected unreadyPods(): string[] {
    return this.plane.objects
      .all("Pod")
      .filter(({ spec }) => spec.restartPolicy === "Always")
      .flatMap(({ metadata, status }) =>
        status.conditions?.some((each) => each.type === "Ready" && each.status === "True") &&
        !metadata.deletionTimestamp
          ? []
          : `${metadata.name}: ${JSON.stringify(status.containerStatuses?.map(({ state }) => state) ?? status.conditions)}`,
      );
  }
}
