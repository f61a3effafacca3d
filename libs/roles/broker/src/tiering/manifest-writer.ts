import { Semaphore } from "@moldau/disk";
import { type Claimant, claimed, fencingOf, type Manifest } from "@moldau/tiering";
import { Fenced, type PartitionObjects, type VersionedManifest } from "./partition-objects";
import type { SharedTiering } from "./shared";

/**
 * A leader's access to its manifest. The leader first claims it, with a conditional write that makes all pending
 * writes of earlier leaders fail. Each later write is conditional on the previous one.
 *
 * A write that has failed may still take effect, at any later time. So any failure ends the claim: the next claim reads
 * the manifest again, and its own write settles the matter.
 */
export class ManifestWriter {
  readonly #shared: SharedTiering;
  readonly #objects: PartitionObjects;
  readonly #claimant: () => Claimant;
  readonly #writes = new Semaphore(1);
  #manifest: Manifest | undefined;
  #reading: Promise<Manifest> | undefined;
  /** The version of `#manifest` while this leader has the claim. */
  #version: string | undefined;
  #hasWritten = false;

  constructor(shared: SharedTiering, objects: PartitionObjects, claimant: () => Claimant) {
    this.#shared = shared;
    this.#objects = objects;
    this.#claimant = claimant;
  }

  /** The newest manifest that this leader knows to be in the bucket. */
  get manifest(): Manifest | undefined {
    return this.#manifest;
  }

  /** The manifest for readers, who need no claim. They are served even if the store accepts no writes. */
  async read(): Promise<Manifest> {
    return this.#manifest ?? (this.#reading ??= this.#readUnclaimed().finally(() => (this.#reading = undefined)));
  }

  /** @throws Fenced, or a failure of the store */
  claim(): Promise<Manifest> {
    return this.#writes.run(() => this.#claim());
  }

  /** Like `claim`, but reads the manifest even if this leader has the claim, so that an idle leader notices its loss. */
  confirmClaim(): Promise<Manifest> {
    return this.#writes.run(async () => {
      // The new claim reports a failure.
      const found = await this.#shared.chores.run(() => this.#objects.manifestIfAny()).catch(() => undefined);
      if (found?.version !== this.#version) this.#version = undefined;
      return this.#claim();
    });
  }

  /** Writes the manifest that `change` makes of the current one, and returns both. */
  commit(change: (current: Manifest) => Manifest | Promise<Manifest>): Promise<{ before: Manifest; after: Manifest }> {
    return this.#writes.run(async () => {
      const before = await this.#claim();
      const changed = await change(before);
      if (changed === before) return { before, after: before };
      return { before, after: await this.#write({ ...changed, revision: before.revision + 1 }, this.#version!) };
    });
  }

  async #readUnclaimed(): Promise<Manifest> {
    const found = await this.#find();
    return (this.#manifest ??= this.#claimedFrom(found?.manifest));
  }

  async #claim(): Promise<Manifest> {
    if (this.#version !== undefined) return this.#manifest!;
    const { store, chores, signal } = this.#shared;
    await store.checked(signal);
    return chores.run(async () => {
      const found = await this.#find();
      const next = this.#claimedFrom(found?.manifest);
      const defect = this.#hasWritten ? regressionOf(found?.manifest, { written: this.#manifest! }) : undefined;
      if (defect !== undefined) throw await this.#objects.damagedManifest(defect);
      return this.#write(next, found?.version ?? null);
    });
  }

  /** A missing manifest means that the partition has no remote records, but only in the cluster's own bucket. */
  async #find(): Promise<VersionedManifest | undefined> {
    const found = await this.#objects.manifest();
    if (!found) await this.#shared.requireOwnBucket();
    return found;
  }

  #claimedFrom(found: Manifest | undefined): Manifest {
    const claimant = this.#claimant();
    const fencing = found && fencingOf(found, claimant);
    if (fencing !== undefined) throw new Fenced(fencing);
    return claimed(found, claimant);
  }

  async #write(manifest: Manifest, expected: string | null): Promise<Manifest> {
    this.#version = undefined;
    const written = await this.#objects.swapManifest(manifest, expected);
    if (!written) throw new Fenced("another writer has changed the manifest");
    this.#version = written.version;
    this.#hasWritten = true;
    return (this.#manifest = manifest);
  }
}

/** A leader that continued from an earlier manifest would hide the later segments, and then delete them as orphans. */
function regressionOf(found: Manifest | undefined, { written }: { written: Manifest }): string | undefined {
  const { logStartOffset, endOffset, revision } = written;
  if (!found)
    return endOffset > logStartOffset ? `is missing (offsets ${logStartOffset} to ${endOffset - 1})` : undefined;
  if (found.revision >= revision) return undefined;
  return `is outdated: it has revision ${found.revision}, but this broker has written revision ${revision}`;
}
