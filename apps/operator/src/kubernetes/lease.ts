// Lets one operator act at a time. As in client-go's leader election, expiry is measured on the observer's own clock.
import { setTimeout as delay } from "node:timers/promises";
import { type KubeObject, named, type Reference } from "../core/objects";
import { coreKind, type KubernetesApi, unlessStatus } from "./api";

const DURATION_MS = 60_000;
/** The holder gives up early enough for its last requests to end within the duration. */
const GIVE_UP_MS = 40_000;
const RENEW_MS = 10_000;
const RETRY_MS = 1_000;

interface LeaseObject extends KubeObject {
  readonly spec: { readonly holderIdentity?: string };
}

export class Lease {
  private readonly reference: Reference;
  /**
   * The lease's last resourceVersion, and when this process first saw it. A lease expires if that version lasts for
   * DURATION_MS.
   */
  private seen = { version: "", atMs: 0 };
  private isReleased = false;
  /** The result of the last write. A renewal needs no read, because it fails if another operator has written since. */
  private held: LeaseObject | undefined;

  /** `holder` is the name of the pod, so a restarted container continues at once. */
  constructor(
    private readonly api: Pick<KubernetesApi, "get" | "list" | "save">,
    metadata: Reference["metadata"],
    private readonly holder: string,
  ) {
    this.reference = { apiVersion: "coordination.k8s.io/v1", kind: "Lease", metadata };
  }

  /** Resolves when the lease is held, and renews it from then on. `onLost` must end the process. */
  async acquire(onLost: () => void): Promise<void> {
    while (!(await this.write(this.holder))) await delay(RETRY_MS);
    const deadline = setTimeout(onLost, GIVE_UP_MS);
    setInterval(() => {
      if (this.isReleased) return;
      this.write(this.holder).then(
        (isHeld) => isHeld && deadline.refresh(),
        () => undefined,
      );
    }, RENEW_MS);
  }

  async release(): Promise<void> {
    this.isReleased = true;
    await this.write("");
  }

  /**
   * Takes or renews the lease, or releases it if `holderIdentity` is empty. Returns false if another operator holds it or wrote
   * first.
   */
  private async write(holderIdentity: string): Promise<boolean> {
    const lease = this.held ?? (await this.api.get<LeaseObject>(this.reference));
    this.held = undefined;
    const version = lease?.metadata.resourceVersion ?? "";
    if (version !== this.seen.version) this.seen = { version, atMs: performance.now() };
    const holder = lease?.spec.holderIdentity || this.holder;
    const isCurrent = performance.now() - this.seen.atMs < DURATION_MS;
    if (holder !== this.holder && isCurrent && (await this.podExists(holder))) return false;
    const renewTime = new Date().toISOString().replace("Z", "000Z");
    const spec = { holderIdentity, leaseDurationSeconds: DURATION_MS / 1000, renewTime };
    this.held = await this.api.save({ ...(lease ?? this.reference), spec }).catch(unlessStatus(409));
    return this.held !== undefined;
  }

  /**
   * Whether a pod still exists. A killed pod cannot release its lease, and a successor that restarts often would never see
   * it expire.
   */
  private async podExists(name: string): Promise<boolean> {
    return named(await this.api.list(coreKind("Pod"), this.reference.metadata.namespace!), name) !== undefined;
  }
}
