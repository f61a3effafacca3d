import { resolve, sep } from "node:path";
import type { Config } from "@moldau/config";
import type { ThreadProgram } from "@moldau/threads";
import type { ObjectStore } from "./object-store";
import { ObjectStoreError } from "./object-store-error";
import { directoryOf, openObjectStore } from "./open-object-store";
import { overlayStore } from "./overlay-store";
import type { RequestListener } from "./requests";
import type { Addressing, S3Options } from "./s3/s3-options";
import { type ThreadedStore, threadedStore } from "./thread/threaded-store";

/** With an overlay, the bucket is only read, and all changes go to this second store, as in the rehearsal of a restore. */
const OVERLAY_KEY = "moldau.remote.storage.overlay.url";

export interface RemoteStorageOptions {
  onRequest?: RequestListener;
  /** A program that calls `serveStore`. With it, the result is a `ThreadedStore`, unless it has an overlay. */
  threadProgram?: ThreadProgram;
}

/**
 * Opens the store of a cluster's tiered storage. Like `openObjectStore`, it sends no request.
 * @throws ObjectStoreError if a setting is invalid
 */
export async function openRemoteStorage(
  config: Pick<Config, "string">,
  { onRequest, threadProgram: program }: RemoteStorageOptions = {},
): Promise<ObjectStore | ThreadedStore> {
  const url = config.string("moldau.remote.storage.url");
  const id = config.string("moldau.remote.storage.access.key.id");
  const secret = config.string("moldau.remote.storage.secret.access.key");
  const addressing = config.string("moldau.remote.storage.addressing") as Addressing;
  const options: S3Options = {
    endpoint: config.string("moldau.remote.storage.endpoint") || undefined,
    region: config.string("moldau.remote.storage.region") || undefined,
    addressing: addressing === "auto" ? undefined : addressing,
    keys: id === "" ? undefined : { source: "moldau.remote.storage.access.key.id", id, secret },
    env: { ...process.env },
    checksum: "crc32c",
    objectHeaders: encryptionHeaders(config),
    storageClass: config.string("moldau.remote.storage.class") || undefined,
    optionNames: {
      keys: "moldau.remote.storage.access.key.id",
      endpoint: "moldau.remote.storage.endpoint",
      region: "moldau.remote.storage.region",
      addressing: "moldau.remote.storage.addressing",
    },
  };
  const isS3 = /^s3:\/\//i.test(url);
  if (!isS3 && (directoryOf(url) === undefined || options.endpoint !== undefined)) {
    throw new ObjectStoreError(
      "settings",
      "moldau.remote.storage.url must be s3://BUCKET/PREFIX, or file:///FOLDER with an absolute path; " +
        "moldau.remote.storage.endpoint is the address of an S3 store, and applies only to s3://",
    );
  }
  if (!isS3 && (options.objectHeaders || options.storageClass)) {
    throw new ObjectStoreError(
      "settings",
      "moldau.remote.storage.sse and moldau.remote.storage.class apply only to s3://; remove them",
    );
  }
  const overlayUrl = config.string(OVERLAY_KEY);
  if (overlayUrl !== "") return openWithOverlay({ url, overlayUrl }, { onRequest, ...options });
  if (program === undefined) return openObjectStore(url, { onRequest, ...options });
  const threaded = threadedStore({ program, location: url, options }, onRequest);
  if (isS3) return threaded.open().then(() => threaded);
  // Node's thread pool already does a directory's I/O. Only `putInspected`, which examines the uploaded bytes, uses the
  // store's thread, and its first call starts it.
  return { ...threaded, ...(await openObjectStore(url, { onRequest, ...options })), close: () => threaded.close() };
}

async function openWithOverlay(
  { url, overlayUrl }: { url: string; overlayUrl: string },
  options: S3Options,
): Promise<ObjectStore> {
  const [bucket, overlay] = [prefixOf(url), prefixOf(overlayUrl)];
  if (bucket.startsWith(overlay) || overlay.startsWith(bucket)) {
    throw new ObjectStoreError(
      "settings",
      `${OVERLAY_KEY} overlaps moldau.remote.storage.url; choose a separate folder or prefix`,
    );
  }
  return overlayStore({
    base: await openObjectStore(url, options),
    overlay: await openObjectStore(overlayUrl, directoryOf(overlayUrl) === undefined ? options : {}),
  });
}

/**
 * Normalizes a location for the overlap check. The result is in lower case, because the file systems of macOS and Windows ignore
 * the case.
 */
function prefixOf(location: string): string {
  const path = directoryOf(location);
  const parts = path === undefined ? location.split("/") : resolve(path).split(sep);
  return `${parts.filter((part) => part !== "").join("/")}/`.toLowerCase();
}

function encryptionHeaders(config: Pick<Config, "string">): Record<string, string> | undefined {
  const algorithm = config.string("moldau.remote.storage.sse");
  const keyId = config.string("moldau.remote.storage.sse.kms.key.id");
  if (keyId !== "" && !algorithm.startsWith("aws:kms")) {
    throw new ObjectStoreError(
      "settings",
      "moldau.remote.storage.sse.kms.key.id needs moldau.remote.storage.sse=aws:kms",
    );
  }
  if (algorithm === "") return undefined;
  return {
    "x-amz-server-side-encryption": algorithm,
    ...(keyId && { "x-amz-server-side-encryption-aws-kms-key-id": keyId }),
  };
}
