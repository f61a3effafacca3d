// What commands read from a bucket without a cluster.
import type { Config } from "@moldau/config";
import { type ObjectStore, ObjectStoreError } from "@moldau/object-store";
import { BucketError } from "@moldau/restore";
import type { LoadSql } from "@moldau/workloads";
import { openBucket } from "./open-bucket";
import { readOwner } from "./owner";
import { readReport, type RestoreReport } from "./restore/report";
import { previewRestore } from "./restore/restore";
import { bucketSettingsOf } from "./settings";

/** @throws BucketError */
export function previewOf(config: Config, loadSql?: LoadSql): Promise<RestoreReport> {
  // The preview is not about a new cluster, whose settings for authorization may differ from this file's.
  const settings = { ...bucketSettingsOf(config), hasAuthorizer: true };
  return withBucket(config, (store) => previewRestore({ store, settings, loadSql, nowMs: () => Date.now() }));
}

/** The report of the restore that created the bucket's owner; undefined if there is none. @throws BucketError */
export function lastRestoreIn(config: Config): Promise<RestoreReport | undefined> {
  return withBucket(config, lastRestoreOf);
}

export async function lastRestoreOf(store: ObjectStore): Promise<RestoreReport | undefined> {
  const found = await readOwner(store, {});
  return found && readReport(store, { generation: found.owner.generation });
}

/** @throws BucketError */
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
