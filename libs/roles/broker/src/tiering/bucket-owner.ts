import { type BucketClaim, bucketClaimOf, type MetadataImage } from "@moldau/metadata";
import { Fenced } from "./partition-objects";
import type { Store } from "./store";

/** Names the cluster that may write to the bucket. The controller writes it. */
const OWNER_KEY = "cluster/owner";

/**
 * Why the bucket does not belong to this cluster; undefined if it does. A missing manifest or an unknown topic means
 * nothing in the bucket of another cluster, or behind a wrong URL.
 */
export async function ownershipProblem(
  store: Store,
  { image, signal }: { image: MetadataImage; signal: AbortSignal },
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
    const owner = bytes && (JSON.parse(bytes.toString()) as BucketClaim);
    if (owner?.generation === claim.generation && owner.id === claim.id) return undefined;
    if (owner && owner.generation > claim.generation) {
      return new Fenced(`${location} belongs to a cluster that was restored from it (generation ${owner.generation})`);
    }
    const found = owner ? "belongs to another cluster" : `has no ${OWNER_KEY}`;
    return new Error(`${location} ${found}; check moldau.remote.storage.url, and the log of the active controller`);
  });
}
