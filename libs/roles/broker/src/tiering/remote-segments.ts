import { assert } from "@moldau/base";
import type { Cell } from "@moldau/telemetry";
import { type Chunk, extentAt, type Manifest, type RemoteSegment, type SegmentIndex } from "@moldau/tiering";
import { CachedChunk } from "./chunk-memory";
import type { PartitionObjects } from "./partition-objects";
import type { Cacheable } from "./read-cache";
import type { SharedTiering } from "./shared";

/** What a reader needs of an index. */
export type ReadIndex = Pick<SegmentIndex, "chunks" | "aborted">;

/** Estimates the memory of one decoded entry of a page or an index. */
const ENTRY_BYTES = 200;
/** A sequential reader has up to this many chunks ahead of it, which hides the latency of the store. */
const PREFETCHED_CHUNKS = 8;

/**
 * Reads one partition's objects in tiered storage through the broker's cache. An offset is found in three steps: the
 * manifest, or one of the pages that hold its older entries, names the segment; the segment's index names the chunk; and the
 * chunk has the batches. `page`, `index` and `chunk` only describe an item for the cache, and download nothing.
 */
export class RemoteSegments {
  readonly #shared: SharedTiering;
  readonly #objects: PartitionObjects;
  readonly #fetchedBytes: () => Cell;

  constructor(shared: SharedTiering, objects: PartitionObjects, fetchedBytes: () => Cell) {
    this.#shared = shared;
    this.#objects = objects;
    this.#fetchedBytes = fetchedBytes;
  }

  page({ name }: { name: string }): Cacheable<readonly RemoteSegment[]> {
    return {
      key: this.#objects.keyOf(name, "page"),
      download: () => this.#shared.downloads.run(() => this.#objects.page(name)),
      sizeOf: (segments) => segments.length * ENTRY_BYTES,
    };
  }

  /** The keys include a size or a checksum, because a repair can change what a name stands for. */
  index({ name, sizeBytes }: RemoteSegment): Cacheable<ReadIndex> {
    return {
      key: `${this.#objects.keyOf(name, "index")}:${sizeBytes}`,
      download: async () => {
        const { chunks, aborted } = await this.#shared.downloads.run(() => this.#objects.index(name));
        return { chunks, aborted };
      },
      sizeOf: ({ chunks, aborted }) => (1 + chunks.length + aborted.length) * ENTRY_BYTES,
    };
  }

  chunk({ name }: RemoteSegment, chunk: Chunk): Cacheable<CachedChunk> {
    const { chunkMemory, downloads, fetchQuota, signal } = this.#shared;
    return {
      key: `${this.#objects.keyOf(name, "log")}@${chunk.position}:${chunk.crc32c}`,
      download: () =>
        downloads.run(async () => {
          await fetchQuota.spend(chunk.sizeBytes, signal);
          const loaded = await chunkMemory.fill(chunk.sizeBytes, (into) => this.#objects.chunk(name, chunk, into));
          this.#fetchedBytes().value += chunk.sizeBytes;
          return loaded;
        }),
      sizeOf: () => chunkMemory.occupiedBy(chunk.sizeBytes) + ENTRY_BYTES,
      onEvicted: (loaded) => loaded.release(),
    };
  }

  /** The bytes of a chunk, in memory that the caller may keep. */
  async copyChunk(segment: RemoteSegment, chunk: Chunk): Promise<Uint8Array> {
    const item = this.chunk(segment, chunk);
    const loaded = await this.#shared.cache.load(item);
    return loaded.isReleased ? (await item.download()).bytes : new Uint8Array(loaded.bytes);
  }

  /** The segments of the page that contains `offset`, or the manifest's own. */
  async around(manifest: Manifest, offset: number): Promise<readonly RemoteSegment[]> {
    const page = extentAt(manifest.pages, offset);
    return page ? this.#shared.cache.load(this.page(page)) : manifest.segments;
  }

  /** `offset` must lie within the manifest. */
  async segmentAt(manifest: Manifest, offset: number): Promise<RemoteSegment> {
    const segment = extentAt(await this.around(manifest, offset), offset);
    assert(segment, `the manifest of ${manifest.topic}-${manifest.partition} has no segment for offset ${offset}`);
    return segment;
  }

  /** Downloads the chunk with `offset`, and what is needed to find it. */
  async load(manifest: Manifest, offset: number): Promise<void> {
    const { cache } = this.#shared;
    const segment = await this.segmentAt(manifest, offset);
    const chunk = extentAt((await cache.load(this.index(segment))).chunks, offset);
    if (chunk) await cache.load(this.chunk(segment, chunk));
  }

  /** The chunk with `offset`, if all that is needed is in memory. A segment without batches has an empty one. */
  cached(manifest: Manifest, offset: number): { index: ReadIndex; endOffset: number; chunk: CachedChunk } | undefined {
    const { cache } = this.#shared;
    const page = extentAt(manifest.pages, offset);
    const segment = extentAt((page ? cache.get(this.page(page)) : manifest.segments) ?? [], offset);
    const index = segment && cache.get(this.index(segment));
    if (!index) return undefined;
    const chunk = extentAt(index.chunks, offset);
    const loaded = chunk ? cache.get(this.chunk(segment, chunk)) : new CachedChunk(new Uint8Array(0));
    return loaded && { index, endOffset: (chunk ?? segment).endOffset, chunk: loaded };
  }

  /** Begins the downloads for the chunks in [from, to), as far as they delay no other reader. */
  prefetch(manifest: Manifest, { from, to }: { from: number; to: number }): void {
    const { cache, downloads, sizes, context } = this.#shared;
    const ahead = Math.min(
      PREFETCHED_CHUNKS,
      cache.prefetchBytesOf(this, context.clock.monotonicMs()) / sizes.chunkBytes,
    );
    let offset = from;
    for (let count = 0; count <= ahead && offset < to; count++) {
      if (!downloads.hasFreeSlot || !cache.hasRoomToPrefetch) return;
      const page = extentAt(manifest.pages, offset);
      const segments = page ? cache.get(this.page(page)) : manifest.segments;
      if (!segments) return cache.prefetch(this.page(page!));
      const segment = extentAt(segments, offset);
      if (!segment) return;
      const chunk = extentAt(cache.get(this.index(segment))?.chunks ?? [], offset);
      if (chunk) cache.prefetch(this.chunk(segment, chunk));
      else {
        this.#prefetchBeginning(segment).catch(() => undefined);
        // The chunks of later segments would be evicted before the reader arrives.
        count += Math.floor(segment.sizeBytes / sizes.chunkBytes);
      }
      offset = (chunk ?? segment).endOffset;
    }
  }

  async #prefetchBeginning(segment: RemoteSegment): Promise<void> {
    const { cache } = this.#shared;
    const [first] = (await cache.load(this.index(segment))).chunks;
    if (first) cache.prefetch(this.chunk(segment, first));
  }
}
