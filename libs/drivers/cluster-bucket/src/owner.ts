import type { BucketClaim } from "@moldau/metadata";
import type { CallOptions, ObjectStore } from "@moldau/object-store";
import { decodeDocument, encodeDocument } from "./documents";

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
  readonly uploadedMs: number;
}

export interface StoredOwner {
  readonly owner: Owner;
  readonly version: string;
}

export async function readOwner(store: ObjectStore, options: CallOptions): Promise<StoredOwner | undefined> {
  const found = await store.getVersioned(OWNER_KEY, options);
  if (!found) return undefined;
  const fields = { generation: "number", id: "string", clusterId: "string" } as const;
  return { owner: decodeDocument<Owner>(nameOf(store, OWNER_KEY), found.bytes, fields), version: found.version };
}

/** Returns false if the object is no longer `former`. */
export async function swapOwner(
  store: ObjectStore,
  { former, next, signal }: CallOptions & { former: StoredOwner | undefined; next: Owner },
): Promise<boolean> {
  const expected = former?.version ?? null;
  return (await store.swap(OWNER_KEY, encodeDocument(next), { expected, signal })) !== undefined;
}

export function isSameClaim(a: BucketClaim, b: BucketClaim): boolean {
  return a.generation === b.generation && a.id === b.id;
}

/** The full name of an object, for messages. */
export function nameOf(store: ObjectStore, key: string): string {
  return `${store.location.replace(/\/$/, "")}/${key}`;
}
