import { secretsKeyOf } from "@moldau/metadata";
import type { ProducerSnapshotEntry } from "@moldau/partition";
import {
  asAborted,
  emptied,
  encodePage,
  type IndexedSegment,
  type LocalLog,
  type Manifest,
  nextRange,
  nextUpload,
  objectName,
  type Upload,
  withPage,
  withSegment,
} from "@moldau/tiering";
import { hasConnectorConfigs } from "./connector-configs";
import { isPruned, type LedPartition, localLogOf } from "./led-partition";
import { DamagedObject, Fenced } from "./partition-objects";
import type { Repairs } from "./repairs";
import { uploadSegment, uploadTail } from "./upload-segment";

/**
 * Carries out a leader's uploads to tiered storage, one at a time. It writes a segment's objects first, and then adds the
 * segment to the manifest, the object that lists the partition's segments. An upload is a `range` of offsets, a `roll` that
 * closes the active segment so that it can be uploaded, or a `recopy` that replaces the bucket's whole copy of a compacted
 * log.
 */
export class Uploader {
  readonly #led: LedPartition;
  readonly #repairs: Repairs;
  readonly #abortsOpen: boolean;
  /** The state of the producers at the end of the last upload. */
  #last: { name: string; producers: readonly ProducerSnapshotEntry[] } | undefined;
  #hasConnectorConfigs: boolean | undefined;
  /** The secrets key with which this leader has last written the whole copy. */
  #sealedWith: string | undefined;

  /** With `abortsOpen`, open transactions count as aborted. The partition of a deleted topic never gets their markers. */
  constructor(led: LedPartition, repairs: Repairs, { abortsOpen }: { abortsOpen: boolean }) {
    this.#abortsOpen = abortsOpen;
    this.#repairs = repairs;
    this.#led = led;
  }

  /** Uploads the committed records that an open transaction keeps out of the manifest, and returns their end. */
  async uploadTail(): Promise<number | undefined> {
    const { shared, hosted, objects, writer } = this.#led;
    const before = await writer.claim();
    const from = before.endOffset;
    const to = hosted.replica.highWatermark;
    if (from >= to) return undefined;
    const upload = { hosted, objects, before, from, to, producers: [], sealsSecrets: await this.#sealsSecrets(before) };
    const { segment } = await shared.uploads.run(() => uploadTail(shared, upload));
    shared.counters.of(hosted.topic).copiedBytes.value += segment.sizeBytes;
    return to;
  }

  /** Performs the upload that is due, and returns its kind. */
  async uploadNext({
    mayRoll,
    urgentOffset,
  }: {
    mayRoll: boolean;
    urgentOffset: number;
  }): Promise<Upload["kind"] | undefined> {
    const { shared, hosted, writer } = this.#led;
    const manifest = await writer.claim();
    const circumstances = { urgentOffset, settings: hosted.settings.tier, nowMs: shared.context.clock.nowMs() };
    const isUnsealed = await this.#mayBeUnsealed(manifest);
    const log = await this.#localLog();
    // The start of this log was deleted, because its later records replace the earlier ones. The copy is replaced to match.
    const wasPruned = isPruned(hosted) && log.logStartOffset > manifest.logStartOffset;
    const needsNewCopy = wasPruned || isUnsealed;
    const isOutdated =
      manifest.mode === "copy" &&
      needsNewCopy &&
      !hosted.settings.tier.isCopyDisabled &&
      log.lastStableOffset >= Math.max(manifest.endOffset, isUnsealed ? log.cleanOffset : 0);
    const upload: Upload | undefined = isOutdated ? { kind: "recopy" } : nextUpload(manifest, log, circumstances);
    if (!upload || !this.#led.isLeading() || hosted.isBusy) return undefined;
    switch (upload.kind) {
      case "roll":
        if (!mayRoll) return undefined;
        hosted.log.roll();
        break;
      case "recopy":
        await this.recopy();
        break;
      case "range": {
        const uploaded = await this.#upload(manifest, upload);
        await writer.commit((current) => {
          assertUnchanged(current, manifest);
          return this.#extended(current, uploaded);
        });
        break;
      }
    }
    return upload.kind;
  }

  /** Uploads the whole of a compacted log, and replaces the previous copy with one write of the manifest. */
  async recopy(): Promise<void> {
    const { hosted, writer, shared } = this.#led;
    const before = await writer.claim();
    const secretsKey = secretsKeyOf(shared.context.observer.image);
    const { logStartOffset, lastStableOffset, cleanOffset } = await this.#localLog();
    let copy: Manifest = { ...emptied(before, logStartOffset), cleanOffset, uploadedMs: shared.context.clock.nowMs() };
    for (;;) {
      const log = await this.#localLog();
      // If compaction has continued meanwhile, a key's only remaining record may be beyond the earlier end.
      const isComplete = copy.endOffset >= Math.max(lastStableOffset, log.cleanOffset);
      const range = isComplete ? undefined : nextRange(copy, log);
      if (!range) break;
      copy = await this.#extended(copy, await this.#upload(copy, range));
    }
    if (copy.endOffset < Math.max(cleanOffset, Math.min(before.endOffset, hosted.log.logEndOffset))) {
      throw new Fenced("the high watermark is below the compacted or the copied records");
    }
    await writer.commit((current) => {
      assertUnchanged(current, before);
      return copy;
    });
    this.#sealedWith = secretsKey;
    this.#led.needsSweep();
  }

  async #sealsSecrets({ mode }: Manifest): Promise<boolean> {
    const { hosted, shared } = this.#led;
    if (mode !== "copy") return false;
    return (this.#hasConnectorConfigs ??= await hasConnectorConfigs(hosted, shared.context.observer.image)) ?? false;
  }

  /**
   * Whether the copy may have secrets that are in clear or missing, because an earlier release or a leader without the key has
   * uploaded it. Such a topic is small, so each leader replaces its copy once.
   */
  async #mayBeUnsealed(manifest: Manifest): Promise<boolean> {
    return this.#sealedWith !== secretsKeyOf(this.#led.shared.context.observer.image) && this.#sealsSecrets(manifest);
  }

  async #localLog(): Promise<LocalLog> {
    const log = await localLogOf(this.#led.hosted);
    return this.#abortsOpen ? { ...log, lastStableOffset: log.highWatermark } : log;
  }

  async #upload(manifest: Manifest, { from, to }: { from: number; to: number }): Promise<IndexedSegment> {
    const { shared, hosted, objects } = this.#led;
    const producers = await this.#producersAtEnd(manifest);
    const sealsSecrets = await this.#sealsSecrets(manifest);
    const abandoned = this.#abortsOpen ? asAborted(hosted.replica.exportProducers(), hosted.log.logEndOffset) : [];
    const upload = {
      hosted,
      objects,
      before: this.#withPolicy(manifest),
      from,
      to,
      producers,
      abandoned,
      sealsSecrets,
    };
    const uploaded = await shared.uploads.run(() => uploadSegment(shared, upload));
    shared.counters.of(hosted.topic).copiedBytes.value += uploaded.segment.sizeBytes;
    this.#last = { name: uploaded.segment.name, producers: uploaded.index.producers };
    return uploaded;
  }

  /** Returns the manifest with the segment appended. If it lists enough segments for a page, those first move to a page object. */
  async #extended(manifest: Manifest, uploaded: IndexedSegment): Promise<Manifest> {
    const { shared, objects } = this.#led;
    const { segments, claim } = manifest;
    if (segments.length < shared.sizes.segmentsPerPage) return withSegment(this.#withPolicy(manifest), uploaded);
    const random = shared.context.random.next();
    const name = objectName({ baseOffset: segments[0]!.baseOffset, claimNumber: claim.number, random });
    await objects.putDocument(name, "page", encodePage({ name, segments }));
    return withSegment(withPage(this.#withPolicy(manifest), name), uploaded);
  }

  /** The cleanup policy can change after the claim, and a restore must not compact records that were written without it. */
  #withPolicy(manifest: Manifest): Manifest {
    return manifest.mode === "copy" ? { ...manifest, isCompacted: this.#led.hosted.settings.compacted } : manifest;
  }

  async #producersAtEnd(manifest: Manifest): Promise<readonly ProducerSnapshotEntry[]> {
    const { shared, hosted, objects, segments } = this.#led;
    const { logStartOffset, endOffset } = manifest;
    try {
      if (endOffset > logStartOffset) {
        const { name } = await segments.segmentAt(manifest, endOffset - 1);
        return this.#last?.name === name
          ? this.#last.producers
          : (await this.#repairs.around(() => objects.index(name))).producers;
      }
    } catch (error) {
      // One damaged object must not stop all later uploads, which would fill the disks.
      if (!(error instanceof DamagedObject)) throw error;
      shared.report(error, { doing: "read the state of producers", partition: hosted.name });
    }
    const snapshot = await hosted.log.latestProducerSnapshot(endOffset);
    return snapshot?.offset === endOffset ? snapshot.entries : [];
  }
}

/** DeleteRecords, or a new claim after a failed one, may come between an upload and its commit. */
function assertUnchanged(current: Manifest, before: Manifest): void {
  if (current.claim.number === before.claim.number && current.endOffset === before.endOffset) return;
  throw new Fenced("the manifest has changed during the upload");
}
