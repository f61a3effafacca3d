// Access to one partition's objects in the bucket of tiered storage. The manifest lists the segments, and its older entries
// are in pages. Each segment has an index, which divides it into chunks that are downloaded and verified separately.
// `store.call` runs a request with a deadline.
import type { PartitionReader } from "@moldau/cluster-bucket";
import type { GetOptions, ObjectEntry, ObjectStore, ObjectStoreError } from "@moldau/object-store";
import { crc32c } from "@moldau/record-batch";
import {
  ARCHIVED,
  type BucketPartition,
  type Chunk,
  type Decoded,
  decodeIndex,
  decodeManifest,
  decodePage,
  encodeManifest,
  type Manifest,
  manifestKey,
  MISSING,
  objectKey,
  type ObjectKind,
  objectsPrefix,
  type RemoteSegment,
  type SegmentIndex,
} from "@moldau/tiering";
import type { ByteQuota } from "./limits";
import type { Store } from "./store";

/** The code that brokers share with restores and `moldau bucket repair`. A broker without tiered storage never loads it. */
export const repairCode = () => import("@moldau/cluster-bucket");

/** An object is missing or corrupt. The message names it. */
export class DamagedObject extends Error {
  override name = "DamagedObject";

  constructor(
    location: string,
    readonly key: string,
    defect: string,
  ) {
    super(`the object ${key} in ${location} ${defect}`);
  }
}

/** Another broker or cluster writes the manifest, or the topic was deleted. */
export class Fenced extends Error {
  override name = "Fenced";
}

/** The bucket proves that this broker's metadata are outdated, so its logs may be outdated too. */
export class BucketAhead extends Fenced {}

export interface VersionedManifest {
  readonly manifest: Manifest;
  readonly version: string;
}

export type StoredManifest =
  | (VersionedManifest & { readonly defect?: undefined })
  | { readonly manifest?: undefined; readonly version: string | null; readonly defect: string };

/** The objects of one partition. Each read checks what it has received. All calls end when `signal` is aborted. */
export class PartitionObjects {
  readonly store: Store;
  readonly signal: AbortSignal;
  readonly #partition: BucketPartition;

  constructor(store: Store, partition: BucketPartition, signal: AbortSignal) {
    this.store = store;
    this.#partition = partition;
    this.signal = signal;
  }

  get manifestKey(): string {
    return manifestKey(this.#partition);
  }

  keyOf(name: string, kind: ObjectKind): string {
    return objectKey(this.#partition, name, kind);
  }

  /** Returns undefined if the partition has never used the bucket. */
  async manifest(): Promise<VersionedManifest | undefined> {
    const found = await this.manifestIfAny();
    if (found || (await this.list({ limit: 1 })).length === 0) return found;
    // A manifest is written before all other objects, so it was either created just now, or lost.
    const created = await this.manifestIfAny();
    if (created) return created;
    throw await this.damaged({ key: this.manifestKey, defect: "is missing, although the partition has segments" });
  }

  damaged({ key, defect }: { key: string; defect: string }): Promise<DamagedObject> {
    return this.store.call(this.signal, ({ location }) => Promise.resolve(new DamagedObject(location, key, defect)));
  }

  async manifestIfAny(): Promise<VersionedManifest | undefined> {
    const stored = await this.storedManifest();
    if (stored.manifest) return stored;
    if (stored.version === null) return undefined;
    throw await this.damaged({ key: this.manifestKey, defect: stored.defect });
  }

  /** Returns the manifest, and also the version of a corrupt one, so that it can be replaced. */
  storedManifest(): Promise<StoredManifest> {
    return this.store.call<StoredManifest>(this.signal, async (objects, { signal }) => {
      const found = await objects.getVersioned(this.manifestKey, { signal });
      if (!found) return { version: null, defect: MISSING };
      const decoded = decodeManifest(found.bytes);
      if (decoded.ok) return { manifest: decoded.value, version: found.version };
      if (decoded.isNewer) throw new DamagedObject(objects.location, this.manifestKey, decoded.defect);
      return { version: found.version, defect: decoded.defect };
    });
  }

  /** A reader for the repair code, with the deadlines of all other requests. */
  async reader(quota: ByteQuota): Promise<PartitionReader> {
    const { store, signal } = this;
    const { PartitionReader } = await repairCode();
    return new PartitionReader({
      partition: this.#partition,
      writes: true,
      store: {
        location: await store.call(signal, ({ location }) => Promise.resolve(location)),
        async get(key, { range } = {}) {
          if (range?.length) await quota.spend(range.length, signal);
          return store.call(signal, (objects, deadline) => objects.get(key, { range, signal: deadline.signal }));
        },
        put: (key, body) =>
          store.call(signal, (objects, deadline) => objects.put(key, body, { signal: deadline.signal })),
        async *list(prefix) {
          yield* await listObjects(store, { prefix, signal });
        },
      },
    });
  }

  /** Returns undefined if the manifest no longer has the version `expected`. A call that throws may still take effect. */
  async swapManifest(manifest: Manifest, expected: string | null): Promise<VersionedManifest | undefined> {
    const version = await this.store.call(this.signal, (objects, { signal }) =>
      objects.swap(manifestKey(this.#partition), encodeManifest(manifest), { expected, signal }),
    );
    return version === undefined ? undefined : { manifest, version };
  }

  async page(name: string): Promise<readonly RemoteSegment[]> {
    return (await this.#document(name, "page", decodePage)).segments;
  }

  index(name: string): Promise<SegmentIndex> {
    return this.#document(name, "index", decodeIndex);
  }

  chunk(name: string, { position, sizeBytes, crc32c: checksum }: Chunk, into?: ArrayBuffer): Promise<Uint8Array> {
    const key = this.keyOf(name, "log");
    return this.store.call(this.signal, async (objects, { signal }) => {
      const bytes = await getListed(objects, key, { range: { offset: position, length: sizeBytes }, into, signal });
      if (bytes.length === sizeBytes && crc32c(bytes) === checksum) return bytes;
      const defect = `is corrupt: the checksum of the ${sizeBytes} bytes at position ${position} does not match`;
      throw new DamagedObject(objects.location, key, defect);
    });
  }

  /** The segments of the manifest that end at or below `endOffset`, or all of them. */
  async *segmentsOf(manifest: Manifest, endOffset = Infinity): AsyncGenerator<RemoteSegment> {
    const isWanted = (segment: RemoteSegment) =>
      segment.endOffset > manifest.logStartOffset && segment.endOffset <= endOffset;
    for (const { name, baseOffset } of manifest.pages) {
      if (baseOffset < endOffset) yield* (await this.page(name)).filter(isWanted);
    }
    yield* manifest.segments.filter(isWanted);
  }

  /** Writes a page or an index, and reads it back. */
  async putDocument(name: string, kind: "page" | "index", bytes: Uint8Array): Promise<void> {
    const key = this.keyOf(name, kind);
    await this.store.call(this.signal, (objects, { signal }) => objects.put(key, bytes, { signal }));
    await this.verifyEnd(key, { position: 0, bytes });
  }

  /** Checks that the object ends with these bytes at this position. The store has checked the rest by its checksums. */
  verifyEnd(key: string, { position, bytes }: { position: number; bytes: Uint8Array }): Promise<void> {
    return this.store.call(this.signal, async (objects, { signal }) => {
      const stored = await objects.get(key, { range: { offset: position, length: bytes.length + 1 }, signal });
      if (!stored?.equals(bytes)) throw new DamagedObject(objects.location, key, "differs from what was uploaded");
    });
  }

  /** All objects except the manifest, including the temporary files of a directory. */
  list({ limit = Infinity } = {}): Promise<ObjectEntry[]> {
    return listObjects(this.store, { prefix: objectsPrefix(this.#partition), signal: this.signal, limit });
  }

  delete(keys: readonly string[]): Promise<void> {
    return deleteObjects(this.store, keys, this.signal);
  }

  deleteManifest(): Promise<void> {
    return this.delete([manifestKey(this.#partition)]);
  }

  #document<T extends { name: string }>(
    name: string,
    kind: ObjectKind,
    decode: (bytes: Uint8Array) => Decoded<T>,
  ): Promise<T> {
    const key = this.keyOf(name, kind);
    return this.store.call(this.signal, async (objects, { signal }) => {
      const bytes = await getListed(objects, key, { signal });
      const decoded = decode(bytes);
      if (!decoded.ok) throw new DamagedObject(objects.location, key, decoded.defect);
      if (decoded.value.name === name) return decoded.value;
      throw new DamagedObject(objects.location, key, `has the content of ${decoded.value.name}`);
    });
  }
}

/** Reads an object that a manifest lists. @throws DamagedObject */
async function getListed(objects: ObjectStore, key: string, options: GetOptions): Promise<Buffer> {
  const bytes = await objects.get(key, options).catch((error: unknown) => {
    const isArchived = (error as Partial<ObjectStoreError>).reason === "archived";
    throw isArchived ? new DamagedObject(objects.location, key, ARCHIVED) : error;
  });
  if (!bytes) throw new DamagedObject(objects.location, key, MISSING);
  return bytes;
}

/** The deadline applies to each response of a list, not to the whole list. */
export function listObjects(
  store: Store,
  options: { prefix: string; signal: AbortSignal; limit?: number; keeps?: (entry: ObjectEntry) => boolean },
): Promise<ObjectEntry[]> {
  const { prefix, limit = Infinity, keeps = () => true } = options;
  return store.call(options.signal, async (objects, { signal, restart }) => {
    const entries: ObjectEntry[] = [];
    for await (const entry of objects.list(prefix, { signal, unfinished: true })) {
      if (keeps(entry)) {
        entries.push(entry);
        if (entries.length >= limit) break;
      }
      restart();
    }
    return entries;
  });
}

const DELETED_AT_ONCE = 1_000;

export async function deleteObjects(store: Store, keys: readonly string[], signal: AbortSignal): Promise<void> {
  for (let at = 0; at < keys.length; at += DELETED_AT_ONCE) {
    const some = keys.slice(at, at + DELETED_AT_ONCE);
    await store.call(signal, (objects, deadline) => objects.deleteMany(some, { signal: deadline.signal }));
  }
}
