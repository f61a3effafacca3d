import type { Config } from "@moldau/config";
import { type ObjectStore, ObjectStoreError, openRemoteStorage } from "@moldau/object-store";
import { BucketError } from "./bucket-error";

/** Sends no request. @throws BucketError if a setting is invalid */
export async function openBucket({ config }: { config: Pick<Config, "string"> }): Promise<ObjectStore> {
  try {
    return await openRemoteStorage(config);
  } catch (error) {
    throw error instanceof ObjectStoreError ? new BucketError(error.message) : error;
  }
}
