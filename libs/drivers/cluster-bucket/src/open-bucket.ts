import type { Config } from "@moldau/config";
import { type ObjectStore, ObjectStoreError, openRemoteStorage } from "@moldau/object-store";
import type { Owner } from "./owner";
import { BucketError } from "@moldau/restore";
import { findOwner } from "./repair/find-owner";

const CHECK_MS = 3000;
const REQUIRED_CHECK_MS = 30_000;

/** Creates the client of the bucket, without sending a request. @throws BucketError if a setting is invalid */
export async function openBucket({ config }: { config: Pick<Config, "string"> }): Promise<ObjectStore> {
  try {
    return await openRemoteStorage(config);
  } catch (error) {
    throw error instanceof ObjectStoreError ? new BucketError(error.message) : error;
  }
}

/**
 * Works like `checkAccess`, for a controller that must not start before it has read the bucket's owner. It rejects if the store
 * fails.
 */
export async function requireOwner(store: ObjectStore): Promise<Owner | undefined> {
  const deadline = new AbortController();
  const expire = () => deadline.abort(new Error(`${store.location} did not respond within ${REQUIRED_CHECK_MS} ms`));
  const timer = setTimeout(expire, REQUIRED_CHECK_MS);
  try {
    return (await findOwner(store, { signal: deadline.signal })).owner;
  } catch (error) {
    store.close();
    throw error;
  } finally {
    clearTimeout(timer);
  }
}

/**
 * Finds wrong settings and credentials when a controller starts, and not only when it becomes active. A store that is down does
 * not prevent the start, nor does one that lists its objects but cannot decrypt them. Returns the owner if it is readable.
 * @throws BucketError
 */
export async function checkAccess(store: ObjectStore): Promise<Owner | undefined> {
  const deadline = new AbortController();
  const timer = setTimeout(() => deadline.abort(), CHECK_MS);
  try {
    const { signal } = deadline;
    for await (const _ of store.list("cluster/", { signal })) break;
    return (await findOwner(store, { signal }).catch(() => undefined))?.owner;
  } catch (error) {
    if (!(error instanceof ObjectStoreError) || error.kind === "unavailable") return undefined;
    store.close();
    throw new BucketError(`cannot use moldau.remote.storage.url: ${error.message}`);
  } finally {
    clearTimeout(timer);
  }
}
