import { type BucketClaim, bucketLocationOf, type MetadataImage } from "@moldau/metadata";
import type { CallOptions, ObjectStore } from "@moldau/object-store";
import { BucketError } from "../bucket-error";
import { isSameClaim, type Owner, readOwner, type StatePointer, swapOwner } from "../owner";
import { ACCEPT_EMPTY_KEY } from "../settings";
import { encodeState, sha256Of } from "./state-document";

const STATE_PREFIX = "cluster/state/";

export interface StateUpload extends CallOptions {
  readonly image: MetadataImage;
  readonly claim: BucketClaim;
  readonly encryptionKey: string | undefined;
  readonly nowMs: number;
  /** Also replaces a state of the same offset, which may have another encryption key. */
  readonly isForced?: boolean;
  readonly acceptsEmpty?: boolean;
}

export type UploadOutcome =
  | { readonly kind: "uploaded"; readonly omittedCredentials: number }
  /** The bucket already has this state or a later one. */
  | { readonly kind: "current" }
  | { readonly kind: "fenced"; readonly owner: Owner };

/**
 * Uploads the state as a new object, and then points the owner at it with a conditional write. So neither a fenced cluster nor
 * a deposed controller can replace a later state. The first upload also claims an empty bucket.
 * @throws BucketError if the bucket is empty although the cluster has uploaded its state before
 */
export async function uploadState(store: ObjectStore, upload: StateUpload): Promise<UploadOutcome> {
  const { image, claim, signal } = upload;
  const { generation } = claim;
  const { offset, clusterId } = image;
  let uploaded: { state: StatePointer; omittedCredentials: number } | undefined;
  for (;;) {
    const former = await readOwner(store, { signal });
    if (former && !isSameClaim(former.owner, claim)) return { kind: "fenced", owner: former.owner };
    if (!former && !upload.acceptsEmpty) requireFirstBucket(store, image);
    const stored = former?.owner.state;
    const storedOffset = stored?.generation === generation ? stored.offset : -1;
    if (storedOffset > offset || (storedOffset === offset && !upload.isForced)) return { kind: "current" };
    if (!uploaded) {
      const { bytes, omittedCredentials } = await encodeState(image, upload.encryptionKey);
      const sha256 = sha256Of(bytes);
      const key = `${STATE_PREFIX}${generation}-${offset}-${sha256.slice(0, 16)}.json`;
      await store.put(key, bytes, { signal });
      uploaded = { state: { key, sha256, generation, offset, uploadedMs: upload.nowMs }, omittedCredentials };
    }
    const next = { ...claim, clusterId, state: uploaded.state };
    if (!(await swapOwner(store, { former, next, signal }))) continue;
    await deleteEarlierStates(store, { generation, offset, signal });
    return { kind: "uploaded", omittedCredentials: uploaded.omittedCredentials };
  }
}

/** With a wrong URL or an unmounted folder, brokers would hide the history, and move new records to the wrong place. */
function requireFirstBucket({ location }: ObjectStore, image: MetadataImage): void {
  const used = bucketLocationOf(image);
  if (used === undefined) return;
  throw new BucketError(
    `${location} contains no cluster, but this cluster has uploaded to ${used}; check moldau.remote.storage.url and ` +
      `.endpoint. If the bucket is lost, set ${ACCEPT_EMPTY_KEY}=true to continue without its records`,
  );
}

/** The last state of each earlier generation stays, since it may have credentials that a restore has skipped. */
async function deleteEarlierStates(
  store: ObjectStore,
  { generation, offset, signal }: CallOptions & { generation: number; offset: number },
): Promise<void> {
  const prefix = `${STATE_PREFIX}${generation}-`;
  const earlier: string[] = [];
  for await (const { key } of store.list(prefix, { signal, unfinished: true })) {
    if (parseInt(key.slice(prefix.length), 10) < offset) earlier.push(key);
  }
  await store.deleteMany(earlier, { signal });
}
