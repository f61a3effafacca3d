import {
  type ByteRange,
  type CallOptions,
  type ObjectEntry,
  type ObjectStore,
  ObjectStoreError,
} from "@moldau/object-store";
import { batchesOf, CorruptBatchError, crc32c } from "@moldau/record-batch";
import { BucketError } from "@moldau/restore";
import {
  ARCHIVED,
  type BucketPartition,
  type Decoded,
  decodeIndex,
  decodePage,
  type Loss,
  lossOf,
  MISSING,
  objectKey,
  type ObjectKind,
  objectsPrefix,
  type Page,
  parseObjectName,
  type RemoteSegment,
  type SegmentIndex,
} from "@moldau/tiering";

export interface ReaderOptions extends CallOptions {
  readonly store: Pick<ObjectStore, "location" | "get" | "put" | "list">;
  readonly partition: BucketPartition;
  /** If this is false, rebuilt objects stay in memory, where the later steps of a verification find them. */
  readonly writes: boolean;
}

const READ_BYTES = 4 * 1024 * 1024;

/**
 * Reads the objects of one partition in the bucket, any of which may be damaged: its segments, their indexes, and the pages
 * that list older segments. Damage is returned as a result. The store's failures and objects of a later format throw.
 */
export class PartitionReader {
  /** The objects that `list` has found. */
  readonly listing = new Map<string, ObjectEntry>();
  private readonly unwritten = new Map<string, Buffer>();

  constructor(private readonly options: ReaderOptions) {}

  keyOf(name: string, kind: ObjectKind): string {
    return objectKey(this.options.partition, name, kind);
  }

  /** Lists all objects, or those with one name. */
  async list(name = ""): Promise<void> {
    const { store, partition, signal } = this.options;
    for await (const entry of store.list(objectsPrefix(partition) + name, { signal }))
      this.listing.set(entry.key, entry);
  }

  /** The listed segments, of which the records or the index may be missing. */
  segmentNames(): NonNullable<ReturnType<typeof parseObjectName>>[] {
    const parsed = [...this.listing.keys()].flatMap((key) =>
      key.endsWith(".page") ? [] : (parseObjectName(key) ?? []),
    );
    return [...new Map(parsed.map((each) => [each.name, each])).values()];
  }

  index(name: string): Promise<Decoded<SegmentIndex>> {
    return this.document(name, "index", decodeIndex);
  }

  page(name: string): Promise<Decoded<Page>> {
    return this.document(name, "page", decodePage);
  }

  async put(name: string, kind: ObjectKind, bytes: Uint8Array): Promise<void> {
    const { store, writes, signal } = this.options;
    const key = this.keyOf(name, kind);
    if (writes) await store.put(key, bytes, { signal });
    else this.unwritten.set(key, Buffer.from(bytes));
    this.listing.set(key, { key, sizeBytes: bytes.length, modifiedMs: 0 });
  }

  /** Checks a listed segment. Each depth includes the previous one. */
  async lossOf(segment: RemoteSegment, depth: "list" | "index" | "records"): Promise<Loss | undefined> {
    const listed = lossOf(segment, { partition: this.options.partition, listing: this.listing });
    if (listed || depth === "list") return listed;
    const index = await this.index(segment.name);
    if (!index.ok) return { segment, key: this.keyOf(segment.name, "index"), defect: index.defect };
    const key = this.keyOf(segment.name, "log");
    if (depth === "index") return undefined;
    for (const chunk of index.value.chunks) {
      const { position: offset, sizeBytes: length } = chunk;
      const read = await this.get(key, { offset, length });
      if (!read.ok) return { segment, key, defect: read.defect };
      if (read.value.length === length && crc32c(read.value) === chunk.crc32c) continue;
      return {
        segment,
        key,
        defect: `is corrupt: the checksum of the ${length} bytes at position ${offset} does not match`,
      };
    }
    return undefined;
  }

  /** Passes a listed segment to `accept` in pieces of whole batches. Returns false if it is malformed or not accepted. */
  scan(name: string, accept: (batches: Uint8Array) => boolean): Promise<boolean> {
    return this.scanObject(this.keyOf(name, "log"), accept);
  }

  async scanObject(key: string, accept: (batches: Uint8Array) => boolean): Promise<boolean> {
    const listed = this.listing.get(key);
    if (!listed) return false;
    let rest: Buffer = Buffer.alloc(0);
    for (let offset = 0; offset < listed.sizeBytes; offset += READ_BYTES) {
      const read = await this.get(key, { offset, length: Math.min(READ_BYTES, listed.sizeBytes - offset) });
      if (!read.ok) return false;
      const bytes = Buffer.concat([rest, read.value]);
      try {
        let end = 0;
        for (const { header } of batchesOf(bytes)) end += header.sizeBytes;
        if (!accept(bytes.subarray(0, end))) return false;
        rest = bytes.subarray(end);
      } catch (error) {
        if (error instanceof CorruptBatchError) return false;
        throw error;
      }
    }
    return rest.length === 0;
  }

  async get(key: string, range?: Required<ByteRange>): Promise<Decoded<Buffer>> {
    const { store, signal } = this.options;
    try {
      const value = this.unwritten.get(key) ?? (await store.get(key, { range, signal }));
      const listedBytes = this.listing.get(key)?.sizeBytes ?? 0;
      // A truncated response must not cause the replacement of an intact object.
      if (value && range && value.length < Math.min(range.length, listedBytes - range.offset)) {
        throw new ObjectStoreError("unavailable", `${store.location} returned only a part of ${key}`);
      }
      return value ? { ok: true, value } : { ok: false, defect: MISSING };
    } catch (error) {
      // A broker's store comes from another JavaScript bundle, so `instanceof` would not recognize its errors.
      if ((error as Partial<ObjectStoreError>).reason === "archived") return { ok: false, defect: ARCHIVED };
      throw error;
    }
  }

  private async document<T extends { name: string }>(
    name: string,
    kind: ObjectKind,
    decode: (bytes: Uint8Array) => Decoded<T>,
  ): Promise<Decoded<T>> {
    const key = this.keyOf(name, kind);
    const read = await this.get(key);
    const decoded = read.ok ? decode(read.value) : read;
    if (!decoded.ok && decoded.isNewer)
      throw new BucketError(`${key} in ${this.options.store.location} ${decoded.defect}`);
    if (!decoded.ok || decoded.value.name === name) return decoded;
    return { ok: false, defect: `has the content of ${decoded.value.name}` };
  }
}
