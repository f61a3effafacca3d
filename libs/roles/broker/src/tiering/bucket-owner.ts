import {
  type BucketClaim,
  bucketClaimOf,
  type BucketPosition,
  isBucketAhead,
  type MetadataImage,
} from "@moldau/metadata";
import { BucketAhead, Fenced, listObjects } from "./partition-objects";
import type { Store } from "./store";

/** Names the cluster that may write to the bucket. The controller writes it. */
const OWNER_KEY = "cluster/owner";

/**
 * Checks that the bucket of tiered storage belongs to this cluster, and returns the error if it does not. The metadata and
 * the bucket's owner object must have the same claim: an id, and a generation that each restore raises. Callers check this
 * before they act on a missing manifest or an unknown topic, which mean nothing in another cluster's bucket, or in one with
 * newer metadata.
 */
export async function ownershipProblem(
  store: Store,
  { image, signal, checksState }: { image: MetadataImage; checksState?: boolean; signal: AbortSignal },
): Promise<Error | undefined> {
  const claim = bucketClaimOf(image);
  if (!claim) {
    return new Fenced(
      "the active controller has not claimed the bucket yet; it needs the same settings as the brokers",
    );
  }
  return store.call(signal, async (objects, deadline) => {
    const { location } = objects;
    const bytes = await objects.get(OWNER_KEY, { signal: deadline.signal });
    const owner = bytes && decodeOwner(bytes);
    if (bytes && !owner) return new Error(`${OWNER_KEY} in ${location} is corrupt; the active controller replaces it`);
    if (owner?.generation === claim.generation && owner.id === claim.id) {
      // The owner object names the latest copy of the metadata. If that copy has been deleted, the object is an earlier
      // version, which would make outdated disks look current.
      const stateKey = checksState ? owner.state?.key : undefined;
      if (stateKey !== undefined && (await listObjects(store, { prefix: stateKey, signal, limit: 1 })).length === 0) {
        return new Fenced(`${stateKey} in ${location} is missing; the active controller replaces it`);
      }
      if (!isBucketAhead(owner.state, image)) return undefined;
      return new BucketAhead(
        `${location} has newer metadata than this broker; if that lasts, see the log of the active controller`,
      );
    }
    if (owner && owner.generation > claim.generation) {
      return new Fenced(`${location} belongs to a cluster that was restored from it (generation ${owner.generation})`);
    }
    const found = owner ? "belongs to another cluster" : `has no ${OWNER_KEY}`;
    return new Error(`${location} ${found}; check moldau.remote.storage.url, and the log of the active controller`);
  });
}

/** Rejects unless the store serves objects, which one with a disabled encryption key does not. */
export function readOwner(store: Store, signal: AbortSignal): Promise<unknown> {
  return store.call(signal, (objects, deadline) => objects.get(OWNER_KEY, { signal: deadline.signal }));
}

function decodeOwner(bytes: Buffer): (BucketClaim & { state?: BucketPosition & { key: string } }) | undefined {
  try {
    return JSON.parse(bytes.toString()) as BucketClaim;
  } catch {
    return undefined;
  }
}
