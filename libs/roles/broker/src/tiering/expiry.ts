// The manifest is the object that lists a partition's segments in the bucket; older entries move to pages. A leader claims it
// before it writes, and each object's name has the number of the claim under which it was uploaded. An orphan is an object
// that the manifest does not list. In the mode `copy`, the bucket has a backup of a log that stays complete on the disk.
import { assert } from "@moldau/base";
import {
  isOrphan,
  latestTail,
  localStartAfterRetention,
  logStartAfterRetention,
  type Manifest,
  parseObjectName,
  relationTo,
  type RemoteSegment,
  truncated,
  withLogStart,
} from "@moldau/tiering";
import { isPruned, type LedPartition, localLogOf, raiseLocalStart } from "./led-partition";
import type { Inventory, Repairs } from "./repairs";

/** Verifying a long log must not hold up its uploads. */
const VERIFYING_MS_MAX = 5_000;

/**
 * Applies a leader's retention to the local log and to the bucket. An object is deleted only after a manifest without it has been
 * written, unless the store is full.
 *
 * Each deletion waits for the step that makes it safe:
 * - A local segment: the manifest lists its records, and their objects are found intact; or the log start offset has
 *   passed it.
 * - An expired segment: a manifest with the higher log start offset is committed. A crash before the deletion leaves
 *   only an orphan.
 * - An orphan: the manifest does not reference it, no upload is running, and it is not from a later claim, which would
 *   be another leader's.
 * - In a full store, which accepts no manifest: the manifest is read again, and shows that this leader is not fenced.
 */
export class Expiry {
  readonly #led: LedPartition;
  readonly #repairs: Repairs;
  /** Manifests whose segments below `startOffset` are no longer referenced. */
  readonly #dropped: { manifest: Manifest; startOffset: number }[] = [];

  constructor(led: LedPartition, repairs: Repairs) {
    this.#led = led;
    this.#repairs = repairs;
  }

  /**
   * Applies `local.retention.*` as far as the bucket has the records intact. Returns true if it has paused before the end.
   * @param freshOffset the segments from this offset on were uploaded and verified just now
   */
  async retainLocally(freshOffset: number): Promise<boolean> {
    const { hosted, shared, writer } = this.#led;
    const { clock } = shared.context;
    await raiseLocalStart(this.#led, Math.min(writer.logStartOffset, hosted.replica.highWatermark));
    const log = await localLogOf(hosted);
    const manifest = writer.manifest!;
    const to = localStartAfterRetention(manifest, log, {
      limits: hosted.settings.tier.local,
      nowMs: clock.nowMs(),
    });
    if (to <= log.logStartOffset) return false;
    assert(to <= manifest.endOffset, "local retention would delete records that are not in the bucket");
    const pauseMs = clock.monotonicMs() + VERIFYING_MS_MAX;
    const depthOf = ({ baseOffset }: RemoteSegment) => (baseOffset < freshOffset ? "records" : "list");
    for (const { endOffset } of log.segments.filter((each) => each.endOffset <= to)) {
      const intactOffset = await this.#repairs.intactUpTo({ from: hosted.log.logStartOffset, to: endOffset }, depthOf);
      await raiseLocalStart(this.#led, intactOffset);
      if (intactOffset < endOffset) return false;
      if (clock.monotonicMs() >= pauseMs) return true;
    }
    return false;
  }

  /** Applies `retention.*`. The bucket's copy of a compacted log follows the retention of the local log. */
  async retain(): Promise<void> {
    const { writer } = this.#led;
    const manifest = await writer.claim();
    const offset = Math.max(writer.logStartOffset, await this.#startAfterRetention(manifest));
    if (offset > manifest.logStartOffset) await this.raiseLogStart(offset);
  }

  /** Raises the log start offset in the manifest, and then on the disk. */
  async raiseLogStart(startOffset: number): Promise<void> {
    const commit = () => this.#led.writer.commit((current) => this.#withLogStart(current, startOffset));
    const { before, after } = await this.#repairs.around(commit);
    assert(after.logStartOffset >= startOffset, "segments would be deleted that the manifest still lists");
    if (after !== before) this.#dropped.push({ manifest: before, startOffset });
    await raiseLocalStart(this.#led, startOffset);
  }

  /**
   * Removes the segments with records from `offset` on, and all tails. They are deleted at once, because a rebuild of the
   * manifest would adopt any that remained.
   */
  async truncate(offset: number): Promise<Manifest> {
    const { writer, segments, objects } = this.#led;
    const { after } = await writer.commit(async (current) =>
      truncated(current, offset, await segments.around(current, offset)),
    );
    const referenced = new Set(this.#pageKeysBelow(after, Infinity));
    const isRemoved = (key: string) =>
      isOrphan(key, { claimNumber: after.claim.number, referenced }) &&
      (after.endOffset === after.logStartOffset || (parseObjectName(key)?.baseOffset ?? Infinity) >= after.endOffset);
    await objects.delete((await objects.list()).map(({ key }) => key).filter(isRemoved));
    return after;
  }

  /**
   * A full store accepts no manifest, so this deletes the segments first: those that have expired or end below
   * `requestedOffset`, or all of a partition that no longer uses the bucket. `retain` writes the manifest later.
   */
  async freeSpace(requestedOffset = 0): Promise<void> {
    const { hosted, objects, writer } = this.#led;
    const manifest = await writer.read();
    if (manifest.mode === "disabled") {
      const keys = (await objects.list()).map(({ key }) => key);
      await writer.requireUnfenced();
      return objects.delete(keys);
    }
    if (relationTo(manifest, hosted.log) !== "continues") return;
    const offset = Math.max(requestedOffset, await this.#startAfterRetention(manifest));
    if (offset <= writer.logStartOffset) return;
    await writer.requireUnfenced();
    await objects.delete(await this.#segmentKeysBelow(manifest, offset));
    writer.noteDeleted(offset);
  }

  /** Deletes the objects that `raiseLogStart` has dropped. After a failure, a sweep finds the rest. */
  async deleteDropped(): Promise<void> {
    for (const { manifest, startOffset } of this.#dropped.splice(0)) {
      const keys = await this.#segmentKeysBelow(manifest, startOffset);
      await this.#led.objects.delete([...keys, ...this.#pageKeysBelow(manifest, startOffset)]);
    }
  }

  /** Deletes what failed uploads, earlier leaders and interrupted deletions have left. No upload may be running. */
  async deleteOrphans({ manifest, segments, keys }: Inventory): Promise<void> {
    const { objects, writer, shared } = this.#led;
    const referenced = new Set([
      ...segments.flatMap((each) => this.#keysOf(each)),
      ...this.#pageKeysBelow(manifest, Infinity),
      latestTail(keys, manifest)?.key ?? "",
    ]);
    const holder = { claimNumber: manifest.claim.number, referenced };
    await shared.chores.run(() => objects.delete(keys.filter((key) => isOrphan(key, holder))));
    // Objects of a later claim show that this leader has continued an outdated manifest. A rebuild would take them for the
    // latest ones, so the claim's number is raised above theirs.
    const number = keys.reduce((max, key) => Math.max(max, parseObjectName(key)?.claimNumber ?? 0), 0);
    if (number <= holder.claimNumber) return;
    await writer.commit((current) => ({
      ...current,
      claim: { ...current.claim, number: Math.max(number + 1, current.claim.number) },
    }));
    this.#led.needsSweep();
  }

  async #startAfterRetention(manifest: Manifest): Promise<number> {
    const { hosted, shared, segments } = this.#led;
    if (manifest.mode === "copy" && !isPruned(hosted)) return hosted.log.logStartOffset;
    const limits = hosted.settings.tier.total;
    if (manifest.mode !== "tiered" || (limits.retentionMs < 0 && limits.retentionBytes < 0)) return 0;
    const log = await localLogOf(hosted);
    for (let rest = manifest; ;) {
      const oldest = await segments.around(rest, rest.logStartOffset);
      const offset = logStartAfterRetention(rest, log, { oldest, limits, nowMs: shared.context.clock.nowMs() });
      if (offset <= manifest.logStartOffset) return offset;
      if (offset <= rest.logStartOffset) return shared.partitions.retentionLimit(hosted.log, offset);
      rest = await this.#withLogStart(rest, offset);
    }
  }

  async #withLogStart(manifest: Manifest, offset: number): Promise<Manifest> {
    if (offset <= manifest.logStartOffset) return manifest;
    const isWithinPage = manifest.pages.some((page) => page.baseOffset < offset && offset < page.endOffset);
    return withLogStart(manifest, offset, isWithinPage ? await this.#led.segments.around(manifest, offset) : []);
  }

  async #segmentKeysBelow(manifest: Manifest, endOffset: number): Promise<string[]> {
    const keys: string[] = [];
    for await (const segment of this.#led.objects.segmentsOf(manifest, endOffset)) keys.push(...this.#keysOf(segment));
    return keys;
  }

  #pageKeysBelow({ pages }: Manifest, endOffset: number): string[] {
    return pages.filter((page) => page.endOffset <= endOffset).map(({ name }) => this.#led.objects.keyOf(name, "page"));
  }

  #keysOf({ name }: RemoteSegment): string[] {
    return [this.#led.objects.keyOf(name, "log"), this.#led.objects.keyOf(name, "index")];
  }
}
