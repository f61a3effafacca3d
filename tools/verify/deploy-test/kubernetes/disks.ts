// In place of a storage driver: each claim is a file system of its size, in memory, so that it can fill up and grow.
import assert from "node:assert/strict";
import { sh } from "../../chaos/cluster/machine";
import { volume } from "../sandbox/container";
import type { Task } from "../sandbox/sandbox";
import { type ControlPlane, pathOf } from "./control-plane";
import type { Manifest, Of } from "./objects";

type Claim = Of<"PersistentVolumeClaim">;

export class Disks {
  /** The claims whose file system grows only when a pod mounts it again, as with some drivers. */
  readonly growsOffline = new Set<string>();
  /** The last requested size of each claim that was attached, by uid. */
  private readonly sizes = new Map<string, string>();

  constructor(
    private readonly task: Task,
    private readonly plane: ControlPlane,
  ) {
    plane.on("change", (object: Manifest) => this.sizes.has(object.metadata.uid) && void this.follow(object as Claim));
  }

  pathOf(name: string): string {
    return volume(this.task, this.claim(name).metadata.uid);
  }

  async attach(name: string): Promise<void> {
    const claim = this.claim(name);
    const { storage } = claim.spec.resources.requests;
    const options = `${this.sizes.has(claim.metadata.uid) ? "remount," : ""}size=${storage.replace("i", "")}`;
    this.sizes.set(claim.metadata.uid, storage);
    await sh("mount", "-t", "tmpfs", "-o", options, "tmpfs", this.pathOf(name));
    await this.plane.patch(`${pathOf(claim)}/status`, { status: { conditions: null } });
  }

  private async follow(claim: Claim): Promise<void> {
    const { name, uid } = claim.metadata;
    const { storage } = claim.spec.resources.requests;
    if (storage === this.sizes.get(uid)) return;
    if (!this.growsOffline.has(name)) return this.attach(name);
    this.sizes.set(uid, storage);
    const pending = { type: "FileSystemResizePending", status: "True", lastTransitionTime: new Date().toISOString() };
    await this.plane.patch(`${pathOf(claim)}/status`, { status: { conditions: [pending] } });
  }

  private claim(name: string): Claim {
    return this.plane.objects.named("PersistentVolumeClaim", name) ?? assert.fail(`there is no claim ${name}`);
  }
}
