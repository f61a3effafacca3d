import type { Steps } from "@moldau/base";
import type { MetadataPosition } from "@moldau/contracts";
import {
  commitPreparedChange,
  diffImages,
  emptyImage,
  ImageBuilder,
  type ImagePosition,
  type MetadataDelta,
  type MetadataImage,
  readMetadataRecord,
  unpackEntry,
} from "@moldau/metadata";
import { entryChecksum } from "@moldau/host";
import type { CommittedEntry, LoadedSnapshot, Quorum } from "../quorum";

/** A committed entry, as it is sent to watchers. */
export interface MetadataEntry {
  readonly offset: number;
  readonly epoch: number;
  readonly records: readonly Uint8Array[];
  readonly bytes: number;
}

export interface MetadataLogOptions {
  /** How much of the log stays in memory for watchers. A watcher at an older offset gets a snapshot. */
  tailBytesMax?: number;
  tailEntriesMax?: number;
}

export type ImageListener = (delta: MetadataDelta, image: MetadataImage) => void;

/**
 * The committed metadata: the current image, and the newest entries for watchers. All watchers share these entries, and each
 * has only a position in them. So the memory does not grow with the number of watchers or their slowness: a watcher that falls
 * too far behind gets a snapshot.
 */
export class MetadataLog {
  image: MetadataImage = emptyImage();

  /** All entries with offsets above `tailStart`, in order. */
  private tail: MetadataEntry[] = [];
  private tailBytes = 0;
  private tailStart = -1;
  private readonly listeners: ImageListener[] = [];
  /** Changes that were already applied when they were proposed, by payload. Each holds two images, so it is deleted at its commit. */
  private readonly prepared = new WeakMap<Uint8Array, MetadataDelta>();
  private readonly waiting = new Set<() => void>();
  private readonly tailBytesMax: number;
  private readonly tailEntriesMax: number;

  constructor(options: MetadataLogOptions = {}) {
    this.tailBytesMax = options.tailBytesMax ?? 4 * 1024 * 1024;
    this.tailEntriesMax = options.tailEntriesMax ?? 10_000;
  }

  /** Applies everything that the quorum commits. Call this in the same event-loop iteration in which `startQuorum` resolves. */
  follow(quorum: Pick<Quorum, "onCommitted" | "onSnapshotLoaded">): void {
    quorum.onSnapshotLoaded((snapshot) => this.load(snapshot));
    quorum.onCommitted((entry) => this.apply(entry));
  }

  /** Remembers what a proposal changes. If no other entry is committed before it, its records need not be applied again. */
  prepare(payload: Uint8Array, change: MetadataDelta): void {
    this.prepared.set(payload, change);
  }

  /** Calls `listener` after each change, synchronously and in order, whether or not this controller is active. */
  onChange(listener: ImageListener): void {
    this.listeners.push(listener);
  }

  /** Whether all entries after `offset` are still in memory. */
  hasEntriesAfter(offset: number): boolean {
    return offset >= this.tailStart;
  }

  /** Whether this controller has applied that entry. One that is no longer in memory is assumed to be the same. */
  includes(position: MetadataPosition): boolean {
    const { offset, checksum } = position;
    if (offset > this.image.offset) return false;
    return offset <= this.tailStart || checksum === undefined || this.provablyIncludes(position);
  }

  /** Whether that entry is in memory, and has the same checksum. */
  provablyIncludes({ offset, checksum }: MetadataPosition): boolean {
    const entry = this.next(offset - 1);
    return entry?.offset === offset && entryChecksum(entry) === checksum;
  }

  /** The first entry after `offset`; undefined if there is none yet. */
  next(offset: number): MetadataEntry | undefined {
    let low = 0;
    let high = this.tail.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.tail[middle]!.offset > offset) high = middle;
      else low = middle + 1;
    }
    return this.tail[low];
  }

  /** Calls `callback` once, at the next change or call of `notify`. Returns a function that cancels this. */
  onNextChange(callback: () => void): () => void {
    this.waiting.add(callback);
    return () => this.waiting.delete(callback);
  }

  /** Ends all waits for a change. Call this after a change outside the log: a new leader, or the stop of this role. */
  notify(): void {
    const callbacks = [...this.waiting];
    this.waiting.clear();
    for (const callback of callbacks) callback();
  }

  private *load(snapshot: LoadedSnapshot): Steps<void> {
    const { index: offset, epoch } = snapshot;
    const { image } = yield* applied(emptyImage(), snapshot.bytes, { offset, epoch });
    const delta = diffImages(this.image, image);
    this.tail = [];
    this.tailBytes = 0;
    this.tailStart = offset;
    this.changeTo(image, delta);
  }

  private *apply(entry: CommittedEntry): Steps<void> {
    const { index: offset, epoch, payload } = entry;
    const position = { offset, epoch };
    const prepared = this.prepared.get(payload);
    this.prepared.delete(payload);
    const { image, delta } =
      (prepared && commitPreparedChange(prepared, this.image, position)) ??
      (yield* applied(this.image, payload, position));
    // Copied, since the payload may be a view of a far larger buffer, which would stay in memory: a file or a received frame.
    const records = unpackEntry(payload.slice());
    const bytes = payload.length;
    this.tail.push({ offset, epoch, records, bytes });
    this.tailBytes += bytes;
    this.trim();
    this.changeTo(image, delta);
  }

  private trim(): void {
    let drop = 0;
    let bytes = this.tailBytes;
    while (bytes > this.tailBytesMax || this.tail.length - drop > this.tailEntriesMax) {
      const oldest = this.tail[drop++]!;
      bytes -= oldest.bytes;
      this.tailStart = oldest.offset;
    }
    // All entries are dropped with one `splice`, because each call moves the rest of the list.
    if (drop === 0) return;
    this.tail.splice(0, drop);
    this.tailBytes = bytes;
  }

  private changeTo(image: MetadataImage, delta: MetadataDelta): void {
    this.image = image;
    for (const listener of this.listeners) listener(delta, image);
    this.notify();
  }
}

function* applied(
  before: MetadataImage,
  payload: Uint8Array,
  position: ImagePosition,
): Steps<{ image: MetadataImage; delta: MetadataDelta }> {
  const builder = new ImageBuilder(before, position);
  for (const each of unpackEntry(payload)) {
    builder.apply(readMetadataRecord(each));
    yield;
  }
  return builder.finish();
}
