import type { ObjectEntry } from "@moldau/object-store";
import {
  bucketPartitionOf,
  isOrphan,
  localStartAfterRetention,
  logStartAfterRetention,
  type Loss,
  lossOf,
  type Manifest,
  type RemoteSegment,
  withLogStart,
} from "@moldau/tiering";
import { isPruned, type LedPartition, localLogOf, raiseLocalStart } from "./led-partition";

/** A leader's deletions. An object is deleted only after a manifest without it has been written. */
export class Expiry {
  readonly #led: LedPartition;
  /** Manifests whose segments below `startOffset` are no longer referenced. */
  readonly #dropped: { manifest: Manifest; startOffset: number }[] = [];

  constructor(led: LedPartition) {
    this.#led = led;
  }

  /** Applies `local.retention.*`. It sends no request, so it also frees space while the store is down. */
  async retainLocally(manifest: Manifest): Promise<void> {
    const { hosted, shared } = this.#led;
    const rules = { limits: hosted.settings.tier.local, nowMs: shared.context.clock.nowMs() };
    const offset = localStartAfterRetention(manifest, await localLogOf(hosted), rules);
    await raiseLocalStart(this.#led, Math.max(offset, Math.min(manifest.logStartOffset, hosted.replica.highWatermark)));
  }

  /** Applies `retention.*`. A copy follows the retention of the local log. */
  async retain(): Promise<void> {
    const { hosted, shared, writer, segments } = this.#led;
    for (;;) {
      const manifest = await writer.claim();
      const log = await localLogOf(hosted);
      if (manifest.mode === "copy" && !isPruned(hosted)) return this.raiseLogStart(log.logStartOffset);
      const limits = hosted.settings.tier.total;
      if (manifest.mode !== "tiered" || (limits.retentionMs < 0 && limits.retentionBytes < 0)) return;
      const oldest = await segments.around(manifest, manifest.logStartOffset);
      const offset = logStartAfterRetention(manifest, log, { oldest, limits, nowMs: shared.context.clock.nowMs() });
      if (offset <= manifest.logStartOffset) return;
      await this.raiseLogStart(offset);
    }
  }

  /** Raises the log start offset in the manifest, and then on the disk. */
  async raiseLogStart(startOffset: number): Promise<void> {
    const { writer, segments } = this.#led;
    const { before, after } = await writer.commit(async (current) => {
      if (startOffset <= current.logStartOffset) return current;
      const isWithinPage = current.pages.some((page) => page.baseOffset < startOffset && startOffset < page.endOffset);
      return withLogStart(current, startOffset, isWithinPage ? await segments.around(current, startOffset) : []);
    });
    if (after !== before) this.#dropped.push({ manifest: before, startOffset });
    await raiseLocalStart(this.#led, startOffset);
  }

  /** Deletes the objects that `raiseLogStart` has dropped. After a failure, a sweep finds the rest. */
  async deleteDropped(): Promise<void> {
    const { objects } = this.#led;
    for (const { manifest, startOffset } of this.#dropped.splice(0)) {
      await objects.delete((await this.#contentsOf(manifest, startOffset)).keys);
    }
  }

  /**
   * Deletes what failed uploads, earlier leaders and interrupted deletions have left, and returns what the bucket has
   * lost. No upload may be running.
   */
  async sweep(): Promise<Loss | undefined> {
    const { objects, writer, shared } = this.#led;
    const manifest = await writer.confirmClaim();
    return shared.chores.run(async () => {
      const { segments, keys } = await this.#contentsOf(manifest, Infinity);
      const holder = { claimNumber: manifest.claim.number, referenced: new Set(keys) };
      const listed = await objects.list();
      await objects.delete(listed.map(({ key }) => key).filter((key) => isOrphan(key, holder)));
      const loss = this.#lossOf(segments, listed);
      // A later leader may have deleted the segments.
      const isLeader = async () => (await objects.manifestIfAny())?.manifest.claim.number === holder.claimNumber;
      return loss && (await isLeader()) ? loss : undefined;
    });
  }

  /** False if the segment's objects are back, or the manifest no longer needs them. */
  async isStillLost({ segment }: Loss): Promise<boolean> {
    const { objects, writer } = this.#led;
    if (segment.endOffset <= (await writer.claim()).logStartOffset) return false;
    return this.#lossOf([segment], await objects.list({ name: segment.name })) !== undefined;
  }

  #lossOf(segments: readonly RemoteSegment[], listed: readonly ObjectEntry[]): Loss | undefined {
    const sizes = new Map(listed.map(({ key, sizeBytes }) => [key, sizeBytes]));
    return lossOf(segments, { partition: bucketPartitionOf(this.#led.hosted), sizes });
  }

  /** The segments that end at or below `endOffset`, and the keys of those segments and of their pages. */
  async #contentsOf(manifest: Manifest, endOffset: number): Promise<{ segments: RemoteSegment[]; keys: string[] }> {
    const { objects } = this.#led;
    const keysOf = ({ name }: RemoteSegment) => [objects.keyOf(name, "log"), objects.keyOf(name, "index")];
    const segments: RemoteSegment[] = [];
    for await (const segment of objects.segmentsOf(manifest, endOffset)) segments.push(segment);
    const pages = manifest.pages.filter((page) => page.endOffset <= endOffset);
    return { segments, keys: [...segments.flatMap(keysOf), ...pages.map(({ name }) => objects.keyOf(name, "page"))] };
  }
}
