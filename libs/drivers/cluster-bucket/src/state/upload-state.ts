// Uploads the cluster's metadata, its state, to the bucket. The owner object names the cluster that may write there, by its
// claim (an id and a generation), and points at the current state.

import { ZERO_UUID } from "@moldau/base";
import { bucketLocationOf, isBucketAhead, type MetadataImage } from "@moldau/metadata";
import type { CallOptions, ObjectStore } from "@moldau/object-store";
import { BucketError } from "@moldau/restore";
import { topicKeyOf } from "@moldau/tiering";
import { type Owner, OWNER_KEY, type StatePointer, swapOwner } from "../owner";
import { findOwner, manifestsIn } from "../repair/find-owner";
import { ACCEPT_EMPTY_KEY } from "../settings";
import { hasSpareCopy, parseStateKey, putState, type StateContent } from "./state-document";

export interface StateUpload extends StateContent {
  /** Whether the upload also replaces a state of the same offset, which may be corrupt or have another encryption key. */
  readonly isForced?: boolean;
  readonly acceptsEmpty?: boolean;
}

export type UploadOutcome =
  /** `repaired` is the key of a damaged object that the upload has replaced. */
  | { readonly kind: "uploaded"; readonly omittedCredentials: number; readonly repaired?: string | undefined }
  | { readonly kind: "current" }
  /** The bucket has changes that the image lacks: the controller was deposed, or runs on older disks. */
  | { readonly kind: "behind" }
  | { readonly kind: "fenced"; readonly generation: number };

/**
 * Uploads the state as a new object, and then points the owner at it with a conditional write. So neither a fenced cluster nor
 * a deposed controller can replace a later state. The first upload also claims an empty bucket.
 * @throws BucketError if the bucket is empty although the cluster has uploaded its state before
 */
export async function uploadState(store: ObjectStore, upload: StateUpload): Promise<UploadOutcome> {
  const { image, claim, signal } = upload;
  let uploaded: { state: StatePointer; omittedCredentials: number } | undefined;
  for (;;) {
    const former = await findOwner(store, { signal });
    const objection = await findObjection(store, former.owner, upload);
    if (objection) return objection;
    const stored = former.owner?.state;
    const isStored = former.hasState && stored?.generation === claim.generation && stored.offset === image.offset;
    if (isStored && !upload.isForced) return { kind: "current" };
    uploaded ??= await putState(store, upload);
    const next = { ...claim, clusterId: image.clusterId, state: uploaded.state };
    if (!(await swapOwner(store, { former, next, signal }))) continue;
    await deleteEarlierStates(store, { current: uploaded.state, replaced: stored, signal });
    // The upload has repaired something if it replaced a damaged owner, or a state that lacked one of its two copies. A first
    // upload does not count.
    const lostState = !former.hasState && hasSpareCopy(stored) ? stored.key : undefined;
    const repaired = former.defect !== undefined && bucketLocationOf(image) !== undefined ? OWNER_KEY : lostState;
    return { kind: "uploaded", omittedCredentials: uploaded.omittedCredentials, repaired };
  }
}

type Claimant = Pick<StateUpload, "image" | "claim" | "acceptsEmpty" | "signal">;

/** Why the cluster must not write its state to the bucket; undefined if it may. @throws BucketError for a wrong bucket */
export async function findObjection(
  store: ObjectStore,
  owner: Owner | undefined,
  claimant: Claimant,
): Promise<UploadOutcome | undefined> {
  return owner ? objectionOf(owner, claimant) : objectionOfManifests(store, claimant);
}

export function objectionOf(owner: Owner, { image, claim }: Claimant): UploadOutcome | undefined {
  // A rebuilt owner may lack its id. One cluster has several generations if it has accepted older metadata.
  const isSameCluster =
    owner.id === "" ? [image.clusterId, ZERO_UUID].includes(owner.clusterId) : owner.id === claim.id;
  if (!isSameCluster) return { kind: "fenced", generation: owner.generation };
  return owner.generation > claim.generation || isBucketAhead(owner.state, image) ? { kind: "behind" } : undefined;
}

/** If the bucket has neither an owner nor a state, the topic ids in its manifests show whether it belongs to this cluster. */
async function objectionOfManifests(
  store: ObjectStore,
  { image, claim, acceptsEmpty, signal }: Claimant,
): Promise<UploadOutcome | undefined> {
  const topicKeys = new Set([...image.topicsById.keys()].map(topicKeyOf));
  let hasOwn = false;
  let hasAny = false;
  let isBehind = false;
  for await (const { partition, manifest } of manifestsIn(store, { signal })) {
    hasAny = true;
    hasOwn ||= topicKeys.has(partition.topicKey);
    if (!manifest) continue;
    const { generation, metadataOffset: offset } = manifest.claim;
    if (generation > claim.generation) return { kind: "fenced", generation };
    isBehind ||= isBucketAhead({ generation, offset }, image);
  }
  if (hasOwn) return isBehind ? { kind: "behind" } : undefined;
  if (hasAny)
    throw new BucketError(`${store.location} has only topics of another cluster; check moldau.remote.storage.url`);
  if (!acceptsEmpty) requireFirstBucket(store, image);
  return undefined;
}

/**
 * Throws if the cluster has used a bucket before. With a wrong URL or an unmounted folder, brokers would hide the history, and
 * move new records to the wrong place.
 */
function requireFirstBucket({ location }: ObjectStore, image: MetadataImage): void {
  const used = bucketLocationOf(image);
  if (used === undefined) return;
  throw new BucketError(
    `${location} contains no cluster, but this cluster has uploaded to ${used}; ` +
      "check moldau.remote.storage.url and .endpoint. " +
      `If the bucket is lost, set ${ACCEPT_EMPTY_KEY}=true to continue without its records`,
  );
}

/** The last state of each earlier generation stays, since it may have credentials that a restore has skipped. */
async function deleteEarlierStates(
  store: ObjectStore,
  { current, replaced, signal }: CallOptions & { current: StatePointer; replaced: StatePointer | undefined },
): Promise<void> {
  const earlier: string[] = [];
  for await (const { key } of store.list("cluster/", { signal, unfinished: true })) {
    const state = parseStateKey(key);
    if (state?.generation !== current.generation || current.key.endsWith(`-${state.offset}-${state.hash}.json`))
      continue;
    if (state.offset < current.offset || replaced?.sha256.startsWith(state.hash)) earlier.push(key);
  }
  await store.deleteMany(earlier, { signal });
}
