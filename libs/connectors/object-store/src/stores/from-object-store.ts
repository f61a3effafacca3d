import { ConfigError, type Context, RetriableError } from "@moldau/connect";
import { forEachLimited } from "@moldau/connectors-kit";
import { type ObjectStore, ObjectStoreError } from "@moldau/object-store";
import type { FileStore } from "./file-store";

const DELETIONS_IN_FLIGHT_MAX = 8;
/** The version of a document in a store without conditional writes. */
const UNCHECKED = "unchecked";

/** Converts a store's error to a retriable error or a configuration error. It is never the fault of a record. */
export function connectErrorOf(error: unknown): unknown {
  if (!(error instanceof ObjectStoreError)) return error;
  const isTransient = error.kind === "unavailable" || error.kind === "credentials";
  return new (isTransient ? RetriableError : ConfigError)(`${error.message}.`, { cause: error });
}

/**
 * Adapts an object store such as S3 to the sink's `FileStore`. `swap` is a conditional write, which becomes a plain one if the
 * store has none.
 */
export function fromObjectStore(store: ObjectStore, { signal, log }: Context<unknown>): FileStore {
  let hasConditions = true;
  const call = <T>(work: Promise<T>): Promise<T> =>
    work.catch((error: unknown) => Promise.reject(connectErrorOf(error)));

  async function swap(key: string, bytes: Uint8Array, expected: string | null): Promise<string | undefined> {
    try {
      if (hasConditions) return await store.swap(key, bytes, { expected, signal });
    } catch (error) {
      if (!(error instanceof ObjectStoreError) || error.kind !== "unsupported") throw error;
      if (hasConditions) {
        log.warn(`${store.location} has no conditional writes. A task that lost its partitions can write duplicates.`);
      }
      hasConditions = false;
    }
    await store.put(key, bytes, { signal });
    return UNCHECKED;
  }

  async function deleteDocuments(key: string): Promise<void> {
    if (!key.endsWith("/")) return store.delete(key, { signal });
    const keys: string[] = [];
    for await (const entry of store.list(key, { signal })) keys.push(entry.key);
    await forEachLimited(keys, DELETIONS_IN_FLIGHT_MAX, (each) => store.delete(each, { signal }));
  }

  async function hasFiles(folder: string): Promise<boolean> {
    // A console creates a folder as an empty object.
    for await (const { key } of store.list(folder, { signal })) if (!key.endsWith("/")) return true;
    return false;
  }

  return {
    location: store.location,
    put: (key, bytes) => call(store.put(key, bytes, { signal })),
    exists: async (key) => (await call(store.get(key, { range: { offset: 0, length: 1 }, signal }))) !== undefined,
    hasFiles: (folder) => call(hasFiles(folder)),
    getVersioned: (key) => call(store.getVersioned(key, { signal })),
    swap: (key, bytes, expected) => call(swap(key, bytes, expected)),
    deleteDocuments: (key) => call(deleteDocuments(key)),
    close: () => store.close(),
  };
}
