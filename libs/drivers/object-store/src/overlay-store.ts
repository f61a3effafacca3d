import type { CallOptions, ObjectStore } from "./object-store";
import { isFailure } from "./object-store-error";

/** An empty object below this prefix hides the base's object with the rest of its key. */
const HIDDEN = "hidden/";
/** The object `pinned/FOLDER/keys` lists the base's objects in that folder. Later ones are not listed. */
const PINNED = "pinned/";
/** Starts the version of an object that only the base has. */
const OF_BASE = "base:";

type ReadableStore = Pick<ObjectStore, "location" | "get" | "getVersioned" | "read" | "list" | "close">;

/**
 * A copy-on-write view of `base`, which is only read. All changes go to `overlay`. The base may change meanwhile, so
 * conditional writes order only the writers of the overlay.
 */
export function overlayStore({ base, overlay }: { base: ReadableStore; overlay: ObjectStore }): ObjectStore {
  async function isHidden(key: string, { signal }: CallOptions = {}): Promise<boolean> {
    return (await overlay.get(HIDDEN + key, { signal })) !== undefined;
  }

  async function isInBase(key: string, { signal }: CallOptions = {}): Promise<boolean> {
    if (await isHidden(key, { signal })) return false;
    for await (const entry of base.list(key, { signal })) if (entry.key === key) return true;
    return false;
  }

  async function remove(key: string, options?: CallOptions): Promise<void> {
    if (await isInBase(key, options)) await overlay.put(HIDDEN + key, new Uint8Array(), options);
    await overlay.delete(key, options);
  }

  return {
    location: base.location,
    put: (key, body, options) => overlay.put(key, body, options),
    delete: remove,
    async deleteMany(keys, options) {
      for (const key of keys) await remove(key, options);
    },
    async get(key, options = {}) {
      // Only one store can be given the memory of `into`.
      const own = await overlay.get(key, { range: options.range, signal: options.signal });
      return own ?? ((await isHidden(key, options)) ? undefined : base.get(key, options));
    },
    async getVersioned(key, options) {
      const own = await overlay.getVersioned(key, options);
      if (own || (await isHidden(key, options))) return own;
      const found = await base.getVersioned(key, options);
      return found && { bytes: found.bytes, version: OF_BASE + found.version };
    },
    async *read(key, options) {
      try {
        yield* overlay.read(key, options);
      } catch (error) {
        if (!isFailure(error, "missing") || (await isHidden(key, options))) throw error;
        yield* base.read(key, options);
      }
    },
    async swap(key, bytes, options) {
      // The caller has read the base's version. The swap succeeds only if the overlay has neither hidden nor replaced that
      // object.
      if (options.expected?.startsWith(OF_BASE)) {
        return (await isHidden(key, options)) ? undefined : overlay.swap(key, bytes, { ...options, expected: null });
      }
      return options.expected === null && (await isInBase(key, options))
        ? undefined
        : overlay.swap(key, bytes, options);
    },
    async *list(prefix, options = {}) {
      const { signal } = options;
      const replaced = new Set<string>();
      for await (const entry of overlay.list(prefix, options)) {
        if (entry.key.startsWith(HIDDEN) || entry.key.startsWith(PINNED)) continue;
        replaced.add(entry.key);
        yield entry;
      }
      for await (const { key } of overlay.list(HIDDEN + prefix, { signal })) replaced.add(key.slice(HIDDEN.length));
      let pinned: { folder: string; keys: Set<string> | undefined } | undefined;
      for await (const entry of base.list(prefix, { signal })) {
        const folder = entry.key.slice(0, entry.key.lastIndexOf("/") + 1);
        if (pinned?.folder !== folder) {
          const bytes = await overlay.get(`${PINNED}${folder}keys`, { signal });
          pinned = { folder, keys: bytes && new Set(JSON.parse(bytes.toString()) as string[]) };
        }
        if (!replaced.has(entry.key) && (pinned.keys?.has(entry.key) ?? true)) yield entry;
      }
    },
    close() {
      base.close();
      overlay.close();
    },
  };
}

/** From now on, an `overlayStore` does not list the objects that its base adds to this folder, which ends with `/`. */
export async function pinListing(store: ObjectStore, folder: string, { signal }: CallOptions = {}): Promise<void> {
  const keys: string[] = [];
  for await (const { key } of store.list(folder, { signal })) keys.push(key);
  await store.put(`${PINNED}${folder}keys`, Buffer.from(JSON.stringify(keys)), { signal });
}
