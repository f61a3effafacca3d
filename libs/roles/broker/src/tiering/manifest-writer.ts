import { assert } from "@moldau/base";
import { type Claimant, claimed, fencingOf, type Manifest } from "@moldau/tiering";
import { Semaphore } from "@moldau/timers";
import { BucketAhead, Fenced, type PartitionObjects, repairCode } from "./partition-objects";
import type { SharedTiering } from "./shared";

export interface ManifestOwner {
  claimant(): Claimant;
  /** Whether the local log may lack the records after this manifest, so that unlisted segments would be their last copy. */
  mayLackSuccessors(manifest: Manifest): boolean;
  /** The writer's `manifest` or `logStartOffset` has changed. */
  onChange?(): void;
}

interface Found {
  readonly manifest?: Manifest | undefined;
  readonly version: string | null;
  /** Set if `manifest` was rebuilt. */
  readonly defect?: string | undefined;
}

/**
 * A leader's access to its manifest, the object that lists a partition's segments in the bucket. The leader first claims it, with
 * a conditional write that makes all pending writes of earlier leaders fail. Each later write is conditional on the previous one.
 *
 * A write that has failed may still take effect, at any later time. So any failure ends the claim: the next claim reads
 * the manifest again, and its own write invalidates any write that is still pending. A claim also replaces a manifest that is
 * lost, corrupt or outdated.
 *
 * - unclaimed → claimed: the claim's write has succeeded. A manifest of a later generation or leader epoch is never
 *   claimed.
 * - claimed → unclaimed: a write begins, or `confirmClaim` finds another version. A write that succeeds restores the
 *   claim.
 *
 * Writes run one at a time, and each names the version that it replaces. Of two leaders, only the one that has claimed
 * last can therefore change the manifest, and it has seen all that the other has committed.
 */
export class ManifestWriter {
  readonly #shared: SharedTiering;
  readonly #objects: PartitionObjects;
  readonly #owner: ManifestOwner;
  readonly #writes = new Semaphore(1);
  #manifest: Manifest | undefined;
  #reading: Promise<Manifest> | undefined;
  /** The version of `#manifest` while this leader has the claim. */
  #version: string | undefined;
  #hasWritten = false;
  #deletedOffset = 0;

  constructor(shared: SharedTiering, objects: PartitionObjects, owner: ManifestOwner) {
    this.#shared = shared;
    this.#objects = objects;
    this.#owner = owner;
  }

  /** The newest manifest that this leader knows to be in the bucket. */
  get manifest(): Manifest | undefined {
    return this.#manifest;
  }

  /** The manifest's log start offset, or a later one that a full store has not accepted yet. */
  get logStartOffset(): number {
    return Math.max(this.#deletedOffset, this.#manifest?.logStartOffset ?? 0);
  }

  noteDeleted(offset: number): void {
    this.#deletedOffset = Math.max(this.#deletedOffset, offset);
    this.#owner.onChange?.();
  }

  /** Checks that a claim would be permitted, without a write. @throws Fenced */
  async requireUnfenced(): Promise<void> {
    await this.#shared.requireOwnBucket();
    this.#claimedFrom((await this.#objects.manifest())?.manifest);
  }

  /** The manifest for readers, who need no claim. They are served even if the store accepts no writes. */
  async read(): Promise<Manifest> {
    return this.#manifest ?? (this.#reading ??= this.#readUnclaimed().finally(() => (this.#reading = undefined)));
  }

  /** @throws Fenced, or a failure of the store */
  claim(): Promise<Manifest> {
    return this.#writes.run(() => this.#claim());
  }

  /** Works like `claim`, but reads the manifest even if this leader has the claim, so that an idle leader notices its loss. */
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
      assert(this.#version !== undefined, "a manifest is written without a claim");
      assert(changed.claim.number >= before.claim.number, "a change of a manifest returns to an earlier claim");
      return { before, after: await this.#write({ ...changed, revision: before.revision + 1 }, this.#version) };
    });
  }

  async #readUnclaimed(): Promise<Manifest> {
    const found = await this.#find();
    return this.#manifest ?? this.#adopt(this.#claimedFrom(found.manifest));
  }

  #adopt(manifest: Manifest): Manifest {
    this.#manifest = manifest;
    this.#owner.onChange?.();
    return manifest;
  }

  async #claim(): Promise<Manifest> {
    if (this.#version !== undefined) return this.#manifest!;
    const { store, chores, signal } = this.#shared;
    await store.checked(signal);
    await this.#shared.requireCurrentDisks();
    return chores.run(async () => {
      const { manifest, version, defect } = await this.#find();
      const written = await this.#write(this.#claimedFrom(manifest), version);
      const key = this.#objects.manifestKey;
      if (defect !== undefined) this.#shared.noteRepair(`${written.topic}-${written.partition}`, { key, defect });
      return written;
    });
  }

  /**
   * Reads the manifest from the bucket. If it is lost, corrupt or outdated, or may lack the latest segments, it is rebuilt
   * or extended from the list of the partition's objects.
   */
  async #find(): Promise<Found> {
    const stored = await this.#objects.storedManifest();
    const written = this.#hasWritten ? this.#manifest : undefined;
    const isOutdated = stored.manifest && written && isEarlier(stored.manifest, { written });
    const trusted = isOutdated ? undefined : stored.manifest;
    if (trusted && !this.#owner.mayLackSuccessors(trusted)) return stored;
    // A missing manifest means that the partition has no remote records, but only in the cluster's own bucket.
    if (!trusted) await this.#shared.requireOwnBucket();
    const reader = await this.#objects.reader(this.#shared.fetchQuota);
    await reader.list();
    const { version, defect = "lacks later segments" } = stored;
    const known = trusted ?? written;
    if (!known && version === null && reader.segmentNames().length === 0) return { version };
    const { extendManifest, rebuildManifest } = await repairCode();
    if (!known)
      return { manifest: await rebuildManifest(reader, claimed(undefined, this.#owner.claimant())), version, defect };
    // The manifest in memory is not the latest one if another leader has taken over.
    const extended = await extendManifest(reader, known);
    return trusted && !extended ? stored : { manifest: extended ?? known, version, defect };
  }

  /** Returns the manifest with this leader's claim. Throws `Fenced` if this leader may not claim it. */
  #claimedFrom(found: Manifest | undefined): Manifest {
    const claimant = this.#owner.claimant();
    const fencing = found && fencingOf(found, claimant);
    if (fencing === undefined) return claimed(found, claimant);
    const { generation, leaderEpoch } = found!.claim;
    if (generation !== claimant.generation || leaderEpoch <= claimant.leaderEpoch) throw new Fenced(fencing);
    throw new BucketAhead(`${fencing}; if the cluster runs on older disks, restore it from the bucket`);
  }

  async #write(manifest: Manifest, expected: string | null): Promise<Manifest> {
    this.#version = undefined;
    const written = await this.#objects.swapManifest(manifest, expected);
    if (!written) throw new Fenced("another writer has changed the manifest");
    this.#version = written.version;
    this.#hasWritten = true;
    return this.#adopt(manifest);
  }
}

/** A leader that continued from an earlier manifest would hide the later segments, and then delete them as orphans. */
function isEarlier({ claim, revision, mode, endOffset }: Manifest, { written }: { written: Manifest }): boolean {
  const order = claim.generation - written.claim.generation || claim.leaderEpoch - written.claim.leaderEpoch;
  if (order !== 0) return order < 0;
  // The counters alone are not enough, because they go back when a manifest is rebuilt.
  if (mode === "tiered" && written.mode === "tiered" && endOffset < written.endOffset) return true;
  return (claim.number - written.claim.number || revision - written.revision) < 0;
}
