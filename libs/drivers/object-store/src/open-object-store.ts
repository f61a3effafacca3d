import { fileURLToPath } from "node:url";
import { countedStore } from "./directory/counted-store";
import { directoryStore } from "./directory/directory-store";
import type { ObjectStore } from "./object-store";
import { ObjectStoreError } from "./object-store-error";
import type { S3Options } from "./s3/s3-options";
import { openS3Store } from "./s3/s3-store";

/**
 * Opens a directory, a `file:` URL or `s3://BUCKET/FOLDER`. It reads configuration files, but sends no request and creates nothing.
 * @throws ObjectStoreError if the location or a setting is invalid
 */
export async function openObjectStore(location: string, options: S3Options = {}): Promise<ObjectStore> {
  if (/^s3:\/\//i.test(location)) return openS3Store(location, options);
  const path = directoryOf(location);
  if (path === undefined || options.endpoint !== undefined) {
    throw new ObjectStoreError(
      "settings",
      "a location is a directory, or s3://BUCKET/FOLDER; the URL of an S3 store is given separately, as its endpoint",
    );
  }
  const store = directoryStore(path);
  return options.onRequest ? countedStore(store, options.onRequest) : store;
}

/** The path of a directory or of a `file:` URL; undefined for any other location. */
export function directoryOf(location: string): string | undefined {
  const path = /^file:\/\//i.test(location) ? pathOf(location) : location;
  // One letter before the colon is a drive of Windows.
  return !path || /^\w{2,}:\//.test(path) ? undefined : path;
}

function pathOf(url: string): string | undefined {
  try {
    return /[?#]/.test(url) ? undefined : fileURLToPath(url);
  } catch {
    return undefined;
  }
}
