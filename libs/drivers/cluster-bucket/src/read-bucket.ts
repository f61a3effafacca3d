// Lets commands read the bucket of tiered storage directly, without a running cluster. `config` only has to name the bucket and
// its credentials.

import type { Config } from "@moldau/config";
import { type ObjectStore, ObjectStoreError } from "@moldau/object-store";
import { BucketError } from "@moldau/restore";
import { openBucket } from "./open-bucket";
import { readOwner } from "./owner";
import { readReport, type RestoreReport } from "./restore/report";
import { previewRestore } from "./restore/restore";
import { bucketSettingsOf } from "./settings";

/**
 * Reports what a restore from the bucket would bring back, without changing anything.
 * @throws BucketError
 */
export function previewOf(config: Config): Promise<RestoreReport> {
  // A restore has a note if the new cluster has ACLs but no authorizer. This configuration need not be that of the new cluster,
  // so the preview assumes an authorizer, which omits the note.
  const settings = { ...bucketSettingsOf(config), hasAuthorizer: true };
  return withBucket(config, (store) => previewRestore({ store, settings, nowMs: () => Date.now() }));
}

/**
 * Returns the report that the latest restore has saved in the bucket. It returns undefined if the bucket is unused, or if the
 * cluster that now writes to it was not created by a restore.
 * @throws BucketError
 */
export function lastRestoreIn(config: Config): Promise<RestoreReport | undefined> {
  return withBucket(config, lastRestoreOf);
}

/**
 * Works like `lastRestoreIn`, on an open store. The object `cluster/owner` names the cluster that writes to the bucket, and its
 * generation. Each restore raises the generation, and saves its report under the new number.
 */
export async function lastRestoreOf(store: ObjectStore): Promise<RestoreReport | undefined> {
  const found = await readOwner(store, {});
  return found && readReport(store, { generation: found.owner.generation });
}

/**
 * Opens the bucket, runs `read`, and closes the bucket again. Failures of the store become a `BucketError`.
 * @throws BucketError
 */
export async function withBucket<T>(config: Config, read: (store: ObjectStore) => Promise<T>): Promise<T> {
  const store = await openBucket({ config });
  try {
    return await read(store);
  } catch (error) {
    throw error instanceof ObjectStoreError ? new BucketError(error.message) : error;
  } finally {
    store.close();
  }
}
