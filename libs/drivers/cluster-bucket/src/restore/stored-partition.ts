// One partition's manifest and segments, as a restore reads and changes them.
//
// A restore has these steps for each partition:
// 1. `fence` claims the manifest for the new generation, with a conditional write. The former cluster's leaders cannot
//    change it afterwards, so its end is final.
// 2. `takeTail` and `append` add segments. Each stores its objects first, and then lists them with another conditional
//    write.
//
// A restore that is interrupted leaves a valid manifest and at most some orphans, so it can be repeated. It gives up if
// it finds a later generation. A preview uses `read` instead of `fence`, and takes the tail only in memory. Its
// manifest then lists a segment that does not exist, and must never be written.
import { assert } from "@moldau/base";
import type { TopicImage } from "@moldau/metadata";
import { type Body, type CallOptions, type ObjectStore, ObjectStoreError } from "@moldau/object-store";
import { crc32c } from "@moldau/record-batch";
import { BucketError, type ClosingSegment, type LostEndFinder } from "@moldau/restore";
import {
  type BucketPartition,
  bucketPartitionOf,
  claimed,
  type Decoded,
  decodeIndex,
  decodePage,
  encodeIndex,
  encodeManifest,
  type IndexedSegment,
  latestTail,
  type Manifest,
  manifestKey,
  MANIFESTS_PREFIX,
  objectKey,
  objectName,
  partitionOfKey,
  type RemoteSegment,
  type SegmentIndex,
  SegmentIndexer,
  summaryOf,
  topicKeyOf,
  withOrigin,
  withSegment,
} from "@moldau/tiering";
import { nameOf } from "../owner";
import { type CheckedPartition, checkPartition } from "../repair/check-partition";
import { readTail, type Tail } from "../repair/tail";

/** An object of one partition is missing or corrupt. The other partitions can still be restored. */
export class DamagedPartition extends Error {
  override readonly name = "DamagedPartition";
}

export interface PartitionPlace extends CallOptions {
  readonly store: ObjectStore;
  readonly topic: Pick<TopicImage, "id" | "name">;
  readonly partition: number;
  /** Needed only to rebuild a manifest from segments that do not show their mode; see `isCopied`. */
  readonly isCompacted?: boolean;
  readonly lostEndOf?: LostEndFinder;
}

const CHUNK_BYTES = 2 * 1024 * 1024;

/** The methods throw DamagedPartition. */
export class StoredPartition {
  /**
   * The last segment of `manifest`, if it exists only as a tail: the object with the records that a clean stop has uploaded
   * beyond the last stable offset. This is set only in a preview.
   */
  private unwritten: Tail | undefined;
  private lostTail: { key: string; defect: string } | undefined;

  private constructor(
    private readonly place: PartitionPlace,
    public manifest: Manifest,
    private version: string | null,
    private readonly checked: CheckedPartition | undefined,
  ) {}

  /** Returns undefined if the partition has never used the bucket. It rebuilds damaged objects, for `verify` only in memory. */
  static async read(
    place: PartitionPlace,
    action: "verify" | "repair" = "verify",
  ): Promise<StoredPartition | undefined> {
    const { store, topic, isCompacted = false, lostEndOf, signal } = place;
    const partition = { partition: keysOf(place), topic: topic.name, isCompacted, generation: 0 };
    const checked = await checkPartition({ store, action, readsRecords: false, lostEndOf, signal, ...partition });
    if (checked.manifest) return new StoredPartition(place, checked.manifest, checked.version, checked);
    const [unreadable] = checked.findings;
    if (unreadable) throw new DamagedPartition(`${nameOf(store, unreadable.key)} ${unreadable.defect}`);
    return undefined;
  }

  /**
   * Claims the manifest for a new generation. A partition without a manifest gets an empty one, so that a former leader cannot
   * create it later. With `discards`, the manifest loses its segments.
   */
  static async fence(
    place: PartitionPlace,
    claim: { generation: number; discards: boolean; nowMs: number },
  ): Promise<StoredPartition> {
    const { store, topic, partition, signal } = place;
    const { generation, discards, nowMs } = claim;
    for (;;) {
      const stored = await StoredPartition.read(place, "repair");
      const found = stored?.manifest;
      if (found && found.claim.generation > generation) throw superseded(store);
      const mode = !found || discards || found.mode === "deleted" ? "disabled" : found.mode;
      const leaderEpoch = found?.claim.leaderEpoch ?? -1;
      // The new cluster's metadata log begins again at offset 0.
      const claimant = { generation, leaderEpoch, metadataOffset: 0, logStartOffset: 0, nowMs };
      const manifest = claimed(found, { topic: topic.name, partition, mode, ...claimant });
      assert(mode === "disabled" || manifest.endOffset === found?.endOffset, "fencing a partition drops its segments");
      const expected = stored?.version ?? null;
      const version = await store.swap(manifestKey(keysOf(place)), encodeManifest(manifest), { expected, signal });
      if (version !== undefined) return new StoredPartition(place, manifest, version, stored?.checked);
    }
  }

  /**
   * Writes the objects of a copy to the store's overlay, because the bucket's owner deletes them when they are compacted
   * or expire. If that happens meanwhile, the new copy is taken.
   */
  static async pinCopy(place: PartitionPlace): Promise<void> {
    const { store, signal } = place;
    const keys = keysOf(place);
    for (let failedVersion: string | null | undefined; ;) {
      const stored = await StoredPartition.read(place, "repair");
      if (stored?.manifest.mode !== "copy" || stored.version === failedVersion) return;
      const { manifest, version } = stored;
      try {
        const objects = [
          ...manifest.pages.map(({ name }) => objectKey(keys, name, "page")),
          ...(await stored.segments()).flatMap(({ name }) => [
            objectKey(keys, name, "log"),
            objectKey(keys, name, "index"),
          ]),
        ];
        for (const key of objects) await store.put(key, store.read(key, { signal }), { signal });
        await store.swap(manifestKey(keys), encodeManifest(manifest), { expected: version, signal });
        return;
      } catch (error) {
        const isLost =
          error instanceof DamagedPartition || (error instanceof ObjectStoreError && error.kind === "missing");
        if (!isLost) throw error;
        failedVersion = version;
      }
    }
  }

  /** Continues the manifest with the records that a clean stop has uploaded after an open transaction. */
  async takeTail({ writes, nowMs }: { writes: boolean; nowMs: number }): Promise<void> {
    const { manifest, checked } = this;
    if (!checked || !latestTail(checked.reader.listing.keys(), manifest)) return;
    const { store, signal } = this.place;
    const tail = await readTail(checked.reader, {
      manifest,
      before: await this.lastIndex(),
      name: this.nextName(),
      nowMs,
    });
    if (!tail?.ok) {
      this.lostTail = tail;
      return;
    }
    const { key, position: offset } = tail.value;
    if (writes) return this.extend(manifest, tail.value, store.read(key, { range: { offset }, signal }));
    [this.manifest, this.unwritten] = [withSegment(manifest, tail.value), tail.value];
  }

  /** The highest timestamp of the oldest segment, if a readable page lists it. The manifest has only that of the whole page. */
  async oldestPagedMs(): Promise<number | undefined> {
    const { pages, logStartOffset } = this.manifest;
    if (pages[0] === undefined) return undefined;
    const segments = await this.segmentsOfPage(pages[0].name).catch((error: unknown) => {
      if (!(error instanceof DamagedPartition)) throw error;
    });
    return segments?.find(({ endOffset }) => endOffset > logStartOffset)?.maxTimestamp;
  }

  /** Names a tail that cannot be read. The records before it are not affected. */
  tailLoss(): string | undefined {
    return this.lostTail && `${nameOf(this.place.store, this.lostTail.key)} ${this.lostTail.defect}`;
  }

  /** The index of the last segment, which has the state of the producers at the end. */
  async lastIndex(): Promise<SegmentIndex | undefined> {
    if (this.unwritten) return this.unwritten.index;
    const { segments, pages } = this.manifest;
    const last =
      segments.at(-1) ?? (pages.length > 0 ? (await this.segmentsOfPage(pages.at(-1)!.name)).at(-1) : undefined);
    return last && this.document(last.name, "index", decodeIndex);
  }

  /** Names the first object that is missing, archived or has a wrong size, and the lost offsets. */
  loss(): string | undefined {
    const { store } = this.place;
    const loss = summaryOf(this.checked?.losses ?? []);
    return loss && `${nameOf(store, loss.key)} ${loss.defect}`;
  }

  /** The whole log, in verified pieces of whole batches. */
  async *chunks(): AsyncGenerator<Uint8Array> {
    const { store, signal } = this.place;
    for (const { name } of await this.segments()) {
      const tail = name === this.unwritten?.segment.name ? this.unwritten : undefined;
      const key = tail?.key ?? objectKey(keysOf(this.place), name, "log");
      for (const chunk of (tail?.index ?? (await this.document(name, "index", decodeIndex))).chunks) {
        const range = { offset: (tail?.position ?? 0) + chunk.position, length: chunk.sizeBytes };
        const bytes = await store.get(key, { range, signal });
        if (bytes && crc32c(bytes) === chunk.crc32c) yield bytes;
        else throw new DamagedPartition(`${nameOf(store, key)} ${bytes ? "is corrupt" : "is missing"}`);
      }
    }
  }

  /** Appends to a compacted partition, which may have had no upload yet. `before` is the index of the last segment so far. */
  async append(
    { batches, endOffset, aborted }: ClosingSegment,
    { before, nowMs }: { before: SegmentIndex | undefined; nowMs: number },
  ): Promise<void> {
    const bytes = Buffer.concat(batches);
    const indexer = new SegmentIndexer({
      name: this.nextName(),
      baseOffset: this.manifest.endOffset,
      producers: before?.producers ?? [],
      chunkBytes: CHUNK_BYTES,
      nowMs,
    });
    indexer.add(bytes);
    await this.extend({ ...this.manifest, mode: "copy" }, indexer.finish({ endOffset, aborted }), bytes);
  }

  private nextName(): string {
    const { endOffset: baseOffset, claim } = this.manifest;
    return objectName({ baseOffset, claimNumber: claim.number, random: Math.random() });
  }

  private async extend(before: Manifest, indexed: IndexedSegment, batches: Body): Promise<void> {
    assert(this.unwritten === undefined, "the manifest of a preview would be written to the bucket");
    const { store, signal } = this.place;
    const keys = keysOf(this.place);
    const { name } = indexed.segment;
    await store.put(objectKey(keys, name, "log"), batches, { signal });
    await store.put(objectKey(keys, name, "index"), encodeIndex(withOrigin(indexed, before)), { signal });
    const manifest = withSegment(before, indexed);
    const version = await store.swap(manifestKey(keys), encodeManifest(manifest), { expected: this.version, signal });
    if (version === undefined)
      throw new ObjectStoreError("unavailable", `${nameOf(store, manifestKey(keys))} was changed during the restore`);
    [this.manifest, this.version] = [manifest, version];
  }

  private async segments(): Promise<RemoteSegment[]> {
    const { pages, segments, logStartOffset } = this.manifest;
    const paged: RemoteSegment[] = [];
    for (const { name } of pages) paged.push(...(await this.segmentsOfPage(name)));
    // A page still lists segments that retention has deleted.
    return [...paged, ...segments].filter(({ endOffset }) => endOffset > logStartOffset);
  }

  private async segmentsOfPage(name: string): Promise<readonly RemoteSegment[]> {
    return (await this.document(name, "page", decodePage)).segments;
  }

  private async document<T>(
    name: string,
    kind: "index" | "page",
    decode: (bytes: Uint8Array) => Decoded<T>,
  ): Promise<T> {
    const key = objectKey(keysOf(this.place), name, kind);
    const read = await this.checked!.reader.get(key);
    const decoded = read.ok ? decode(read.value) : read;
    if (decoded.ok) return decoded.value;
    throw new DamagedPartition(`${nameOf(this.place.store, key)} ${decoded.defect}`);
  }
}

/** The folders of the topics, and of single partitions, that have manifests but are not among `topics`. */
export async function unknownFolders(
  store: ObjectStore,
  topics: readonly { id: TopicImage["id"]; partitions: readonly unknown[] }[],
  options: CallOptions,
): Promise<string[]> {
  const known = new Map(topics.map(({ id, partitions }) => [topicKeyOf(id), partitions.length]));
  const folders = new Set<string>();
  for await (const { key } of store.list(MANIFESTS_PREFIX, options)) {
    const found = partitionOfKey(key);
    if (!found) continue;
    const count = known.get(found.topicKey);
    if (count === undefined) folders.add(found.topicKey);
    else if (found.partition >= count) folders.add(`${found.topicKey}/${found.partition}`);
  }
  return [...folders].sort();
}

export function superseded(store: ObjectStore): BucketError {
  return new BucketError(
    `another restore from ${store.location} has replaced this one; ` +
      "use that cluster, or empty the data directories of all nodes and restore again",
  );
}

function keysOf({ topic, partition }: PartitionPlace): BucketPartition {
  return bucketPartitionOf({ topicId: topic.id, partition });
}
