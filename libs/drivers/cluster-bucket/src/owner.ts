// The owner is the object `cluster/owner`. A state is an upload of the cluster's metadata, and each restore raises the
// generation.
import { crc32c } from "@moldau/record-batch";
import type { BucketClaim } from "@moldau/metadata";
import type { CallOptions, ObjectStore } from "@moldau/object-store";
import { damaged, decodeDocument, encodeDocument } from "./documents";

export const OWNER_KEY = "cluster/owner";

/** Names the cluster that may write to the bucket, and its latest state. It changes only by conditional writes. */
export interface Owner extends BucketClaim {
  readonly clusterId: string;
  readonly state?: StatePointer;
}

export interface StatePointer {
  readonly key: string;
  readonly sha256: string;
  /** The generation of the cluster that uploaded the state, and the offset in that cluster's metadata log. */
  readonly generation: number;
  readonly offset: number;
  /** The controller's term; see `isBucketAhead` and `hasSpareCopy`. */
  readonly term?: string | undefined;
  readonly uploadedMs: number;
}

export interface StoredOwner {
  readonly owner: Owner;
  readonly version: string | null;
}

export async function readOwner(store: ObjectStore, options: CallOptions): Promise<StoredOwner | undefined> {
  const found = await store.getVersioned(OWNER_KEY, options);
  return found && { owner: decodeOwner(store, found.bytes), version: found.version };
}

/** @throws BucketError */
export function decodeOwner(store: ObjectStore, bytes: Buffer): Owner {
  const name = nameOf(store, OWNER_KEY);
  const fields = { generation: "number", id: "string", clusterId: "string" } as const;
  const { checksum, ...owner } = decodeDocument<Owner & { checksum?: number }>(name, bytes, fields);
  if (checksum !== undefined && checksum !== checksumOf(owner)) throw damaged(name, "its checksum does not match");
  return owner;
}

/** Without a checksum, a corrupt id would look like another cluster, and a corrupt offset like newer metadata. */
function checksumOf(owner: Owner): number {
  return crc32c(Buffer.from(JSON.stringify(owner)));
}

/** Replaces the owner with a conditional write. Returns false if the stored object no longer has the version of `former`. */
export async function swapOwner(
  store: ObjectStore,
  { former, next, signal }: CallOptions & { former: Pick<StoredOwner, "version"> | undefined; next: Owner },
): Promise<boolean> {
  const expected = former?.version ?? null;
  return (
    (await store.swap(OWNER_KEY, encodeDocument({ ...next, checksum: checksumOf(next) }), { expected, signal })) !==
    undefined
  );
}

export function isSameClaim(a: BucketClaim, b: BucketClaim): boolean {
  return a.generation === b.generation && a.id === b.id;
}

/** The full name of an object, for messages. */
export function nameOf(store: ObjectStore, key: string): string {
  return `${store.location.replace(/\/$/, "")}/${key}`;
}
