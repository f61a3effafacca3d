// The object `cluster/owner` names the cluster that writes to the bucket, and points at its state, which is its uploaded
// metadata. Each state has a spare copy, and its key contains the generation (raised by each restore) and the metadata offset.
// If the owner object is missing, corrupt or outdated, this file derives the owner from the newest state.

import type { CallOptions, ObjectEntry, ObjectStore } from "@moldau/object-store";
import {
  type BucketPartition,
  decodeManifest,
  type Manifest,
  MANIFESTS_PREFIX,
  MISSING,
  partitionOfKey,
} from "@moldau/tiering";
import { DamagedDocument } from "../documents";
import { decodeOwner, type Owner, OWNER_KEY } from "../owner";
import { ownerOfState, parseStateKey, SPARE_PREFIX, spareKeyOf, STATE_PREFIX } from "../state/state-document";

export interface FoundOwner {
  /** Undefined if neither the object nor a state remains. Its id is empty if the state names no uploader. */
  readonly owner: Owner | undefined;
  /** The version that a write must expect. */
  readonly version: string | null;
  /** Set if `owner` is not what the object contains. */
  readonly defect: string | undefined;
  /** Whether the owner's state and its spare copy are listed with the same size. */
  readonly hasState: boolean;
}

/** Reads the owner, or derives it from the states. It writes nothing. */
export async function findOwner(store: ObjectStore, { signal }: CallOptions): Promise<FoundOwner> {
  const stored = await store.getVersioned(OWNER_KEY, { signal });
  const version = stored?.version ?? null;
  let owner: Owner | undefined;
  try {
    owner = stored && decodeOwner(store, stored.bytes);
  } catch (error) {
    if (!(error instanceof DamagedDocument)) throw error;
  }
  const listed = new Map<string, ObjectEntry>();
  for await (const entry of store.list("cluster/", { signal })) listed.set(entry.key, entry);
  const pointer = owner?.state;
  const copies = pointer ? [pointer.key, spareKeyOf(pointer.key)].flatMap((key) => listed.get(key) ?? []) : [];
  // These are the states that would supersede the stored owner, the newest first. Normally there are none.
  const candidates = [...listed.keys()]
    .flatMap((key) => parseStateKey(key.replace(SPARE_PREFIX, STATE_PREFIX)) ?? [])
    .sort((a, b) => b.generation - a.generation || b.offset - a.offset)
    .filter(({ generation, offset }) => {
      if (!owner || generation > owner.generation) return true;
      // While the owner's own state exists, a later one belongs to an upload that has not finished.
      if (!pointer || copies.length > 0) return false;
      return generation > pointer.generation || (generation === pointer.generation && offset >= pointer.offset);
    });
  let defect: string = MISSING;
  if (owner) defect = "is outdated";
  else if (stored) defect = "is corrupt";
  // The last state of an earlier generation stays in the bucket, but describes a cluster that has been replaced.
  for (const { key } of candidates.filter(({ generation }) => generation === candidates[0]!.generation)) {
    const uploader = await ownerOfState(store, key, { signal });
    if (!uploader) continue;
    if (!owner && (await wasRestoredSince(store, uploader, { signal }))) break;
    const rebuilt = owner && owner.generation >= uploader.generation ? { ...owner, state: uploader.state } : uploader;
    return { owner: rebuilt, version, defect, hasState: false };
  }
  const hasState = copies.filter((each) => each.sizeBytes === copies[0]!.sizeBytes && !each.isArchived).length === 2;
  return { owner, version, defect: owner ? undefined : defect, hasState };
}

/** A restored cluster owns the bucket even if no state of it remains. Its claims of the manifests show that. */
async function wasRestoredSince(store: ObjectStore, { generation }: Owner, options: CallOptions): Promise<boolean> {
  for await (const { manifest } of manifestsIn(store, options)) {
    if (manifest && manifest.claim.generation > generation) return true;
  }
  return false;
}

/** `manifest` is undefined if it cannot be decoded. */
export async function* manifestsIn(
  store: ObjectStore,
  { signal }: CallOptions,
): AsyncGenerator<{ partition: BucketPartition; manifest: Manifest | undefined }> {
  for await (const { key } of store.list(MANIFESTS_PREFIX, { signal })) {
    const partition = partitionOfKey(key);
    const bytes = partition && (await store.get(key, { signal }));
    if (!bytes) continue;
    const decoded = decodeManifest(bytes);
    yield { partition, manifest: decoded.ok ? decoded.value : undefined };
  }
}
