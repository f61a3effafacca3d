// The tiered storage of one partition at its leader. The manifest is the object that lists the partition's segments in the
// bucket, and the leader claims it with a conditional write, which fences earlier leaders. A sweep compares the manifest with
// the bucket's objects, repairs damaged ones, and deletes those that it does not list.
import { backoffMs, BoundedMap, KafkaError } from "@moldau/base";
import type { NumberKey } from "@moldau/config";
import { within } from "@moldau/host";
import { bucketClaimOf } from "@moldau/metadata";
import {
  bucketPartitionOf,
  type Claimant,
  emptied,
  hasReusedOffsets,
  isCopyAhead,
  type Manifest,
  parseObjectName,
  relationTo,
} from "@moldau/tiering";
import { sleep } from "@moldau/timers";
import type { HostedPartition } from "../partitions/hosted-partition";
import { continueFromBucket } from "./catch-up";
import { Expiry } from "./expiry";
import { isPruned, type LedPartition } from "./led-partition";
import { ManifestWriter } from "./manifest-writer";
import { BucketAhead, Fenced, PartitionObjects } from "./partition-objects";
import { RemoteLog } from "./remote-log";
import { RemoteSegments } from "./remote-segments";
import { type Inventory, Repairs } from "./repairs";
import type { SharedTiering } from "./shared";
import { isFull, isUnavailable } from "./store";
import { Uploader } from "./uploader";

const BACKOFF = { firstMs: 100, maxMs: 10_000 };
/** A record reaches the bucket at most this fraction of the upload interval late. */
const CHECKS_PER_INTERVAL = 10;
/** A leader whose catch-up is optional waits this long for the manifest. */
const OPTIONAL_CATCH_UP_MS = 5_000;
const CLAIM_BACKOFF = { firstMs: 50, maxMs: 1_000 };
const LAST_UPLOAD_BACKOFF = { firstMs: 100, maxMs: 1_000 };
const UPLOAD_REQUESTS_MAX = 8;

/**
 * How a partition uses the bucket:
 * - tiered: its segments move to the bucket, and consumers read old records from there.
 * - copy: the bucket keeps a backup of the log, which stays complete on the disk.
 * - disabled: it no longer uses the bucket, and its objects are being deleted.
 */
export type TaskMode = "tiered" | "copy" | "disabled";

export interface TaskOptions {
  readonly hosted: HostedPartition;
  readonly mode: TaskMode;
  readonly leaderEpoch: number;
  /** Set if the replica must not lead before its log continues the bucket. See `CatchUp`. */
  readonly catchUp?:
    | {
        readonly isOptional: boolean;
        /** Whether a former leader may still upload records that this replica lacks. */
        readonly needsFence: boolean;
        readonly isUnclean: boolean;
        onDone(): void;
      }
    | undefined;
  /** Called when the replica must stop leading. */
  readonly onOutdated?: () => void;
  /** Set for a task that only runs `finish`, with the end of the manifest as far as it is known. */
  readonly last?: { readonly uploadedEndOffset: number; readonly isDeleted: boolean };
}

export interface UploadProgress {
  readonly isRunning: boolean;
  /** How many of the offsets that were committed at the time of the request are not in the bucket. */
  readonly missingOffsets: number;
}

/**
 * A leader's work for the bucket, in rounds. Its states:
 * - catching-up: the replica does not lead yet. → unchecked, when its log continues the bucket's records.
 * - unchecked: it leads. → active, when it has claimed the manifest and compared it with the log.
 * - outdated: from either, if the bucket has records that the log lacks. The replica no longer leads, because it would
 *   give their offsets to other records.
 * - active: each round applies retention, uploads, and deletes objects.
 * - stopped, from any state: the leadership or the topic's mode has changed, or a disabled partition has been emptied.
 */
export class LeaderTask {
  readonly hosted: HostedPartition;
  readonly mode: TaskMode;
  readonly leaderEpoch: number;
  readonly remote: RemoteLog;
  /**
   * The end of the tail, if `finish` has uploaded one. A tail has the committed records after the last stable offset, which the
   * manifest cannot list yet.
   */
  tailOffset: number | undefined;
  readonly #led: LedPartition;
  readonly #uploader: Uploader;
  readonly #expiry: Expiry;
  readonly #repairs: Repairs;
  readonly #onOutdated: TaskOptions["onOutdated"];
  readonly #last: TaskOptions["last"];
  readonly #uploadRequests = new BoundedMap<string, { endOffset: number; isRunning: boolean }>(UPLOAD_REQUESTS_MAX);
  readonly #abort = new AbortController();
  readonly #catchUp: TaskOptions["catchUp"];
  #state: "catching-up" | "unchecked" | "outdated" | "active" | "stopped";
  #running: Promise<void> | undefined;
  #dueMs = 0;
  #sweepDueMs = 0;
  #failures = 0;
  #problem: string | undefined;
  /** When a sweep next reads the remote segments that the local log could replace. */
  #verifyDueMs: number;
  /** The records below this offset are uploaded without waiting for the upload interval. */
  #urgentOffset = 0;
  #hasCaughtUp = false;

  constructor(shared: SharedTiering, { hosted, mode, leaderEpoch, catchUp, last, onOutdated }: TaskOptions) {
    this.hosted = hosted;
    this.mode = mode;
    this.leaderEpoch = leaderEpoch;
    this.#catchUp = catchUp;
    this.#last = last;
    this.#onOutdated = onOutdated;
    this.#state = catchUp ? "catching-up" : "unchecked";
    const partition = bucketPartitionOf(hosted);
    const objects = new PartitionObjects(shared.store, partition, this.#abort.signal);
    // Downloads are shared through the cache, so they must outlast this task.
    const forCache = new PartitionObjects(shared.store, partition, shared.signal);
    const segments = new RemoteSegments(shared, forCache, () => shared.counters.of(hosted.topic).fetchedBytes);
    const writer = new ManifestWriter(shared, objects, {
      claimant: () => this.#claimant(),
      mayLackSuccessors: ({ endOffset }) => this.isCatchingUp || hosted.log.logStartOffset > endOffset,
      onChange: () => hosted.noteTierChange(),
    });
    const isLeading = () =>
      this.#state !== "stopped" && (last !== undefined || hosted.replica.checkLeader(leaderEpoch) === KafkaError.NONE);
    const needsSweep = () => this.#sweepAfter("remote.log.manager.task.interval.ms");
    this.#led = { shared, hosted, leaderEpoch, objects, segments, writer, isLeading, needsSweep };
    this.#repairs = new Repairs(this.#led);
    this.#uploader = new Uploader(this.#led, this.#repairs, { abortsOpen: last?.isDeleted ?? false });
    this.#expiry = new Expiry(this.#led, this.#repairs);
    this.remote = new RemoteLog(shared, hosted, { writer, segments, repairs: this.#repairs });
    this.#verifyDueMs = this.#nextVerificationMs();
  }

  get isCatchingUp(): boolean {
    return this.#state === "catching-up";
  }
  get mayLead(): boolean {
    return !this.isCatchingUp && this.#state !== "outdated";
  }
  get isStopped(): boolean {
    return this.#state === "stopped";
  }
  /** Why the last round or a recent read failed, or which segments are lost. */
  get problem(): string | undefined {
    return this.#problem ?? this.#repairs.problem ?? this.remote.problem;
  }
  get hasLosses(): boolean {
    return this.#repairs.problem !== undefined;
  }
  get uploadedEndOffset(): number {
    return this.remote.manifest?.endOffset ?? this.#last?.uploadedEndOffset ?? 0;
  }

  /** The bucket has the records below it, including those of the tail. */
  get savedEndOffset(): number {
    return this.tailOffset ?? this.uploadedEndOffset;
  }

  /** Begins a round, unless one is running or it is too early. */
  runIfDue(): void {
    if (this.#running || this.isStopped || this.#state === "outdated" || this.#nowMs() < this.#dueMs) return;
    this.#dueMs = Infinity;
    // The caller may be about to make the replica the leader.
    this.#running = Promise.resolve()
      .then(() => this.#round())
      .finally(() => (this.#running = undefined));
  }

  /** Makes the next round due at once. */
  wake(): void {
    this.#dueMs = 0;
  }

  stop(): Promise<void> {
    this.#state = "stopped";
    this.#abort.abort(new Error(`this broker no longer leads ${this.hosted.name}`));
    return this.#running ?? Promise.resolve();
  }

  /** Uploads all stable records and repairs the bucket, once for each `id`. The caller polls for the result. */
  requestUpload({ id, verifies }: { id: string; verifies: boolean }): UploadProgress {
    const requests = this.#uploadRequests;
    if (!requests.has(id)) {
      // A new leader does not know yet how much of its log is committed.
      const { error, offset } = this.hosted.replica.latestOffset("uncommitted");
      this.#urgentOffset = error === KafkaError.NONE ? offset : this.hosted.log.logEndOffset;
      requests.set(id, { endOffset: this.#urgentOffset, isRunning: true });
      if (verifies) this.#verifyDueMs = 0;
    }
    const { endOffset, isRunning } = requests.get(id)!;
    const missingOffsets = Math.max(0, endOffset - this.uploadedEndOffset);
    // A transaction may have ended since the last round.
    if (isRunning || (missingOffsets > 0 && this.#failures === 0)) this.wake();
    this.runIfDue();
    return { isRunning: isRunning && this.#state !== "outdated", missingOffsets };
  }

  /** Uploads all committed records of a replica that no longer changes. It retries until `stop`. */
  async finish({ repairs }: { repairs: boolean }): Promise<void> {
    const { replica } = this.hosted;
    for (let attempt = 0; !this.isStopped; attempt++) {
      try {
        await this.hosted.whenIdle();
        await this.#prepare();
        // The loop ends when no upload is due.
        while (await this.#uploader.uploadNext({ mayRoll: false, urgentOffset: replica.highWatermark }));
        if (this.#state === "active") this.tailOffset ??= await this.#uploader.uploadTail();
        if (repairs) await this.#repair({ readsLocal: false });
        this.#problem = undefined;
        return;
      } catch (error) {
        this.#problem = this.#report(error, "upload to remote storage");
        if (!this.mayLead || this.savedEndOffset >= replica.highWatermark) return;
        await sleep(backoffMs(LAST_UPLOAD_BACKOFF, attempt, Math.random()), { ref: false });
      }
    }
  }

  /** Checks the last index before the local log, which a follower is about to read. Only the leader repairs it. */
  async checkIndexForFollower(): Promise<void> {
    const to = this.hosted.log.logStartOffset;
    await this.#repairs
      .intactUpTo({ from: to - 1, to }, () => "index")
      .catch((error: unknown) => this.#report(error, "check an index in remote storage"));
  }

  /** DeleteRecords: the manifest has the new log start offset when this resolves. */
  async raiseLogStart(offset: number): Promise<void> {
    try {
      await this.#expiry.raiseLogStart(offset).catch(async (error: unknown) => {
        if (!isFull(error)) throw error;
        await this.#expiry.freeSpace(offset);
        await this.#expiry.raiseLogStart(offset);
      });
    } catch (error) {
      this.#led.needsSweep();
      this.#report(error, "delete records in remote storage");
      throw error;
    } finally {
      this.wake();
    }
  }

  /** Truncates the remote log of a task that runs no rounds. Its claim fences the uploads of earlier tasks. */
  truncate(offset: number): Promise<Manifest> {
    return this.#expiry.truncate(offset);
  }

  async #round(): Promise<void> {
    const requests = [...this.#uploadRequests.values()].filter(({ isRunning }) => isRunning);
    if (requests.length > 0) this.#sweepDueMs = 0;
    let isStoreFull = false;
    let problem: string | undefined;
    // A step that fails is reported as the partition's problem, and the round continues with the next step.
    const attempt = async <T>(
      doing: string,
      work: () => Promise<T>,
      errors: "copyErrors" | "deleteErrors" = "deleteErrors",
    ): Promise<T | undefined> => {
      try {
        return this.isStopped ? undefined : await work();
      } catch (error) {
        this.#led.needsSweep();
        isStoreFull ||= isFull(error);
        const message = this.#report(error, doing);
        this.#problem = problem ??= message;
        if (message !== undefined) this.#led.shared.counters.of(this.hosted.topic)[errors].value++;
        return undefined;
      }
    };
    await attempt("claim the partition in remote storage", () => this.#prepare(), "copyErrors");
    // Records with old timestamps expire as they arrive. One roll in a round keeps their segments from being tiny.
    let mayRoll = true;
    const freshOffset = this.uploadedEndOffset;
    for (let hasUploaded = true; hasUploaded && this.#state === "active";) {
      const retainLocally = () => this.#expiry.retainLocally(freshOffset);
      if (this.mode === "tiered" && (await attempt("delete local segments", retainLocally))) this.wake();
      await attempt("apply retention in remote storage", () => this.#expiry.retain());
      const uploaded = await attempt(
        "upload to remote storage",
        () => this.#uploader.uploadNext({ mayRoll, urgentOffset: this.#urgentOffset }),
        "copyErrors",
      );
      hasUploaded = uploaded !== undefined;
      if (uploaded === "roll") mayRoll = false;
      await attempt("check and delete objects in remote storage", () => this.#deleteObjects());
      this.#problem = problem;
      if (hasUploaded) problem = undefined;
    }
    if (isStoreFull && this.#led.isLeading())
      await attempt("free space in remote storage", () => this.#expiry.freeSpace());
    for (const request of requests) request.isRunning = false;
    this.#problem = problem;
    this.#failures = problem === undefined ? 0 : this.#failures + 1;
    this.#dueMs = Math.min(this.#dueMs, this.#nowMs() + this.#pauseMs());
  }

  /** Takes the task from its initial state to `active`, as far as that is possible now. */
  async #prepare(): Promise<void> {
    const { writer, hosted } = this.#led;
    if (this.#state === "catching-up") {
      await this.#continueFromBucket();
      if (this.isStopped) return;
      this.#state = "unchecked";
      this.#catchUp!.onDone();
      await hosted.whenIdle();
    }
    // A partition that has never had a record costs no request.
    const isUnused = hosted.log.logEndOffset === 0 && this.mode !== "disabled";
    if (this.#state !== "unchecked" || isUnused || !this.#led.isLeading()) return;
    await this.#check(await writer.claim());
    if (!this.isStopped) this.#state = "active";
  }

  async #continueFromBucket(): Promise<void> {
    const { writer, hosted } = this.#led;
    const { isOptional, isUnclean } = this.#catchUp!;
    const manifest = await (isOptional
      ? within(OPTIONAL_CATCH_UP_MS, this.#claimIfAvailable(), undefined)
      : this.#claimOrRead());
    if (!manifest) return;
    // Only an unclean election may discard acknowledged records.
    if (!isUnclean && hasReusedOffsets(manifest, hosted.log)) this.#stopPartition(manifest);
    const mayLead = isOptional && relationTo(manifest, hosted.log) === "continues";
    try {
      await this.#repairs.around(() => continueFromBucket(this.#led, writer.manifest!, { isUnclean }));
      this.#hasCaughtUp = true;
    } catch (error) {
      if (!mayLead || !isUnavailable(error)) throw error;
    }
  }

  #claimOrRead(): Promise<Manifest> {
    const { writer, shared } = this.#led;
    return writer.claim().catch((error: unknown) => {
      // Reading is enough to continue from a store that rejects writes.
      const isRejected = isFull(error) || !(isUnavailable(error) || error instanceof Fenced);
      if (!isRejected || this.#catchUp!.needsFence) throw error;
      return shared.requireCurrentDisks().then(() => writer.read());
    });
  }

  /**
   * Returns undefined if the store fails, which the next claim reports. A store that responds may have a damaged cluster object, which the
   * controller is about to replace. Leading meanwhile could reuse the offsets of records in the bucket.
   */
  async #claimIfAvailable(): Promise<Manifest | undefined> {
    for (let attempt = 0; this.#state === "catching-up"; attempt++) {
      try {
        return await this.#claimOrRead();
      } catch (error) {
        if (error instanceof BucketAhead) throw error;
        if ((error as Error).name === "ObjectStoreError") break;
      }
      await sleep(backoffMs(CLAIM_BACKOFF, attempt, Math.random()), { ref: false });
    }
    return undefined;
  }

  /**
   * Compares a newly claimed manifest with the local log. If they disagree, a copy is uploaded again, or the partition is
   * stopped.
   */
  async #check(manifest: Manifest): Promise<void> {
    const { hosted, writer, shared } = this.#led;
    const { logStartOffset } = hosted.log;
    if (relationTo(manifest, hosted.log) !== "continues" && this.mode !== "disabled") {
      // A downloaded log is shorter than its copy if the copy ends with offsets without batches.
      if (this.mode === "copy" && (this.#hasCaughtUp || !isCopyAhead(manifest, hosted.log))) return this.#replaceCopy();
      this.#stopPartition(manifest);
    }
    if (this.mode === "tiered" && manifest.revision === 1 && logStartOffset > 0) {
      const message =
        "the bucket has nothing before the local log; if the topic was tiered before, its history is lost";
      shared.context.telemetry.log.warn({ partition: hosted.name, logStartOffset }, message);
    }
    if (this.mode !== "tiered" || logStartOffset <= manifest.endOffset) return;
    // The missing records may have expired, and then the remote segments before them have expired too.
    if (this.remote.gap !== undefined) await this.#expiry.retain();
    if (this.remote.gap !== undefined) throw new Error(this.remote.gap);
    if (hosted.settings.tier.deletesOnDisable && manifest.endOffset > manifest.logStartOffset) {
      const facts = { partition: hosted.name, remoteEndOffset: manifest.endOffset, logStartOffset };
      const message =
        "records were deleted while tiered storage was disabled, so the older remote segments are deleted too";
      shared.context.telemetry.log.warn(facts, message);
    }
    await writer.commit((current) => emptied(current, Math.max(logStartOffset, current.logStartOffset)));
  }

  #stopPartition(manifest: Manifest): never {
    const { logEndOffset } = this.hosted.log;
    if (!this.isStopped) this.#state = "outdated";
    this.#onOutdated?.();
    throw new Error(
      `the partition is stopped, because its log, which ends at ${logEndOffset}, does not continue the remote segments, ` +
        `which end at ${manifest.endOffset}; to continue from the bucket, stop its brokers and move its directories away, ` +
        "but keep them: records that were written since the restart are only there (see moldau log dump)",
    );
  }

  async #replaceCopy(): Promise<void> {
    const { hosted, writer } = this.#led;
    if (!hosted.settings.tier.isCopyDisabled) return this.#uploader.recopy();
    await writer.commit((current) => ({ ...emptied(current, hosted.log.logStartOffset), cleanOffset: 0 }));
  }

  async #deleteObjects(): Promise<void> {
    await this.#expiry.deleteDropped();
    if (this.#nowMs() < this.#sweepDueMs && !this.#repairs.isDue) return;
    this.#sweepDueMs = Infinity;
    this.#sweepAfter("moldau.remote.storage.sweep.interval.ms");
    const readsLocal = this.#nowMs() >= this.#verifyDueMs;
    const inventory = await this.#repair({ readsLocal }).catch((error: unknown) => {
      // Otherwise the next round would succeed, and health would not show that the partition is unchecked.
      this.#sweepDueMs = 0;
      throw error;
    });
    if (readsLocal) this.#verifyDueMs = this.#nextVerificationMs();
    // An unlisted object may be the last copy of lost records, or the only one that a restore would find.
    if (this.#mayBeOutdated(inventory)) {
      this.#urgentOffset = this.hosted.log.logEndOffset;
      this.#led.needsSweep();
      this.wake();
    } else if (!this.hasLosses && this.remote.gap === undefined) await this.#expiry.deleteOrphans(inventory);
    if (this.mode === "disabled") void this.stop();
  }

  /**
   * Whether the bucket has segments beyond the manifest's end that this leader can upload again. That happens if an earlier
   * version of the manifest was put back, or an upload has failed.
   */
  #mayBeOutdated({ manifest: { endOffset }, keys }: Inventory): boolean {
    const { replica, settings } = this.hosted;
    if (this.mode === "disabled" || settings.tier.isCopyDisabled || replica.logEndOffset <= endOffset) return false;
    return keys.some((key) => (parseObjectName(key)?.baseOffset ?? -1) >= endOffset);
  }

  async #repair(options: { readsLocal: boolean }): Promise<Inventory> {
    const inventory = await this.#repairs.check(options);
    if (!this.hasLosses || this.mode !== "copy" || this.hosted.settings.tier.isCopyDisabled) return inventory;
    await this.#uploader.recopy();
    return this.#repairs.check();
  }

  /**
   * When to verify the remote segments next. No consumer reads a copy, so only this verification finds its corruption. Tiered
   * segments are read before their local deletion. The copy of a log that is not compacted is too large to be read so often.
   */
  #nextVerificationMs(): number {
    const intervalMs = this.#led.shared.context.config.number("moldau.remote.storage.sweep.interval.ms");
    const isSmall = this.hosted.settings.compacted || isPruned(this.hosted);
    return this.mode === "copy" && isSmall ? this.#nowMs() + intervalMs : Infinity;
  }

  #sweepAfter(intervalKey: NumberKey): void {
    this.#sweepDueMs = Math.min(this.#sweepDueMs, this.#nowMs() + this.#led.shared.context.config.number(intervalKey));
  }

  #pauseMs(): number {
    const roundMs = this.#led.shared.context.config.number("remote.log.manager.task.interval.ms");
    const retryMs = this.#failures === 0 ? Infinity : backoffMs(BACKOFF, this.#failures, Math.random());
    return Math.min(roundMs, retryMs, this.hosted.settings.tier.uploadIntervalMs / CHECKS_PER_INTERVAL);
  }

  #report(error: unknown, doing: string): string | undefined {
    if (this.isStopped) return undefined;
    return this.#led.shared.report(error, { doing, partition: this.hosted.name });
  }

  #claimant(): Claimant {
    const { observer, clock } = this.#led.shared.context;
    const { topic, partition, log, settings } = this.hosted;
    const { mode, leaderEpoch } = this;
    const generation = bucketClaimOf(observer.image)?.generation ?? 0;
    const facts = { metadataOffset: observer.image.offset, logStartOffset: log.logStartOffset, nowMs: clock.nowMs() };
    const partitionCount = observer.image.topicsById.get(this.hosted.topicId)?.partitions.length;
    return {
      topic,
      partition,
      partitionCount,
      mode,
      generation,
      leaderEpoch,
      retentionMs: settings.tier.total.retentionMs,
      ...(mode === "copy" && { isCompacted: settings.compacted }),
      ...facts,
    };
  }

  #nowMs(): number {
    return this.#led.shared.context.clock.monotonicMs();
  }
}
