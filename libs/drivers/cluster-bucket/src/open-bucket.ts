import type { Config } from "@moldau/config";
import { type ObjectStore, ObjectStoreError, openRemoteStorage } from "@moldau/object-store";
import { BucketError } from "./bucket-error";
import { OWNER_KEY } from "./owner";

const CHECK_MS = 3000;

/** Sends no request. @throws BucketError if a setting is invalid */
export async function openBucket({ config }: { config: Pick<Config, "string"> }): Promise<ObjectStore> {
  try {
    return await openRemoteStorage(config);
  } catch (error) {
    throw error instanceof ObjectStoreError ? new BucketError(error.message) : error;
  }
}

/**
 * Finds wrong settings and credentials when a controller starts, and not only when it becomes active. A store that is down does
 * not prevent the start. @throws BucketError
 */
export async function checkAccess(store: ObjectStore): Promise<void> {
  const deadline = new AbortController();
  const timer = setTimeout(() => deadline.abort(), CHECK_MS);
  try {
    await store.get(OWNER_KEY, { signal: deadline.signal });
  } catch (error) {
    if (!(error instanceof ObjectStoreError) || error.kind === "unavailable") return;
    store.close();
    throw new BucketError(`cannot use moldau.remote.storage.url: ${error.message}`);
  } finally {
    clearTimeout(timer);
  }
}
