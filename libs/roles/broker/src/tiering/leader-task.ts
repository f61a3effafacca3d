import { backoffMs, KafkaError } from "@moldau/base";
import { bucketClaimOf } from "@moldau/metadata";
import { bucketPartitionOf, type Claimant, emptied, type Loss, type Manifest, relationTo } from "@moldau/tiering";
import type { HostedPartition } from "../partitions/hosted-partition";
import { continueFromBucket } from "./catch-up";
import { Expiry } from "./expiry";
import type { LedPartition } from "./led-partition";
import { within } from "./limits";
import { ManifestWriter } from "./manifest-writer";
import { DamagedObject, PartitionObjects } from "./partition-objects";
import { RemoteLog } from "./remote-log";
import { RemoteSegments } from "./remote-segments";
import type { SharedTiering } from "./shared";
import { Uploader } from "./uploader";

const BACKOFF = { firstMs: 100, maxMs: 10_000 };
/** A record reaches the bucket at most this fraction of the upload interval late. */
const CHECKS_PER_INTERVAL = 10;
/** A leader whose catch-up is optional waits this long for the manifest. */
const OPTIONAL_CATCH_UP_MS = 5_000;

export type TaskMode = "tiered" | "copy" | "disabled";

export interface TaskOptions {
  readonly hosted: HostedPartition;
  readonly mode: TaskMode;
  readonly leaderEpoch: number;
  /** Set if the replica must not lead before its log continues the bucket. See `CatchUp`. */
  readonly catchUp?: { readonly isOptional: boolean; onDone(): void } | undefined;
}

/**
 * A leader's work for the bucket, in rounds. Its states:
 * - catching-up: the replica does not lead yet. → unchecked, when its log continues the bucket's records.
 * - unchecked: it leads. → active, when it has claimed the manifest and compared it with the log.
 * - active: each round applies retention, uploads, and deletes objects.
 * - stopped, from any state: the leadership or the topic's mode has changed, or a disabled partition has been emptied.
 */
export class LeaderTask {
  readonly hosted: HostedPartition;
  readonly mode: TaskMode;
  readonly leaderEpoch: number;
  readonly remote: RemoteLog;
  readonly #led: LedPartition;
  readonly #uploader: Uploader;
  readonly #expiry: Expiry;
  readonly #abort = new AbortController();
  readonly #catchUp: TaskOptions["catchUp"];
  #state: "catching-up" | "unchecked" | "active" | "stopped";
  #running: Promise<void> | undefined;
  #dueMs = 0;
  #sweepDueMs = 0;
  #failures = 0;
  #problem: string | undefined;
  /** What the last sweep has found missing. Without `loss`, it is the manifest or a page. */
  #lost: { loss?: Loss; message: string | undefined } | undefined;

  constructor(shared: SharedTiering, { hosted, mode, leaderEpoch, catchUp }: TaskOptions) {
    this.hosted = hosted;
    this.mode = mode;
    this.leaderEpoch = leaderEpoch;
    this.#catchUp = catchUp;
    this.#state = catchUp ? "catching-up" : "unchecked";
    const partition = bucketPartitionOf(hosted);
    const objects = new PartitionObjects(shared.store, partition, this.#abort.signal);
    // Downloads are shared through the cache, so they must outlast this task.
    const forCache = new PartitionObjects(shared.store, partition, shared.signal);
    const segments = new RemoteSegments(shared, forCache, () => shared.counters.of(hosted.topic).fetchedBytes);
    const writer = new ManifestWriter(shared, objects, () => this.#claimant());
    const isLeading = () => this.#state !== "stopped" && hosted.replica.checkLeader(leaderEpoch) === KafkaError.NONE;
    const needsSweep = () => this.#sweepAfter("remote.log.manager.task.interval.ms");
    this.#led = { shared, hosted, leaderEpoch, objects, segments, writer, isLeading, needsSweep };
    this.#uploader = new Uploader(this.#led);
    this.#expiry = new Expiry(this.#led);
    this.remote = new RemoteLog(shared, hosted, { writer, segments });
  }

  get isCatchingUp(): boolean {
    return this.#state === "catching-up";
  }
  get isStopped(): boolean {
    return this.#state === "stopped";
  }
  /** Why the last round or a recent read failed, or which segments are lost. */
  get problem(): string | undefined {
    return this.#problem ?? this.#lost?.message ?? this.remote.problem;
  }

  /** Begins a round, unless one is running or it is too early. */
  runIfDue(): void {
    if (this.#running || this.isStopped || this.#nowMs() < this.#dueMs) return;
    this.#dueMs = Infinity;
    // The caller may be about to make the replica the leader.
    this.#running = Promise.resolve()
      .then(() => this.#round())
      .finally(() => (this.#running = undefined));
  }

  /** The next round is due at once. */
  wake(): void {
    this.#dueMs = 0;
  }

  stop(): Promise<void> {
    this.#state = "stopped";
    this.#abort.abort(new Error(`this broker no longer leads ${this.hosted.name}`));
    return this.#running ?? Promise.resolve();
  }

  /** DeleteRecords: the manifest has the new log start offset when this resolves. */
  async raiseLogStart(offset: number): Promise<void> {
    try {
      await this.#expiry.raiseLogStart(offset);
    } catch (error) {
      this.#led.needsSweep();
      this.#report(error, "delete records in remote storage");
      throw error;
    } finally {
      this.wake();
    }
  }

  async #round(): Promise<void> {
    let problem: string | undefined;
    const attempt = async <T>(doing: string, work: () => Promise<T>): Promise<T | undefined> => {
      try {
        return this.isStopped ? undefined : await work();
      } catch (error) {
        this.#led.needsSweep();
        const message = this.#report(error, doing);
        this.#problem = problem ??= message;
        return undefined;
      }
    };
    await attempt("claim the partition in remote storage", () => this.#prepare());
    // Records with old timestamps expire as they arrive. One roll in a round keeps their segments from being tiny.
    let mayRoll = true;
    for (let hasUploaded = true; hasUploaded && this.#state === "active";) {
      const { manifest } = this.#led.writer;
      if (this.mode === "tiered") await attempt("delete local segments", () => this.#expiry.retainLocally(manifest!));
      await attempt("apply retention in remote storage", () => this.#expiry.retain());
      const uploaded = await attempt("upload to remote storage", () => this.#uploader.uploadNext({ mayRoll }));
      hasUploaded = uploaded !== undefined;
      if (uploaded === "roll") mayRoll = false;
      await attempt("check and delete objects in remote storage", () => this.#deleteObjects());
      this.#problem = problem;
      if (hasUploaded) problem = undefined;
    }
    this.#problem = problem;
    if (problem !== undefined) this.#led.shared.counters.of(this.hosted.topic).copyErrors.value++;
    this.#failures = problem === undefined ? 0 : this.#failures + 1;
    this.#dueMs = Math.min(this.#dueMs, this.#nowMs() + this.#pauseMs());
  }

  async #prepare(): Promise<void> {
    const { writer, hosted } = this.#led;
    if (this.#state === "catching-up") {
      const claim = writer.claim();
      // The next claim reports the failure.
      const ifAvailable = () =>
        within(
          OPTIONAL_CATCH_UP_MS,
          claim.catch(() => undefined),
          undefined,
        );
      const manifest = await (this.#catchUp!.isOptional ? ifAvailable() : claim);
      if (manifest) await continueFromBucket(this.#led, manifest);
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

  async #check(manifest: Manifest): Promise<void> {
    const { hosted, writer, shared } = this.#led;
    const { logStartOffset, logEndOffset } = hosted.log;
    if (relationTo(manifest, hosted.log) !== "continues" && this.mode !== "disabled") {
      if (this.mode === "copy") return this.#replaceCopy();
      throw new Error(
        `the log, which ends at ${logEndOffset}, does not continue the remote segments, which end at ` +
          `${manifest.endOffset}; to keep the remote records, stop the partition's brokers and remove its directories`,
      );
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

  async #replaceCopy(): Promise<void> {
    const { hosted, writer } = this.#led;
    if (!hosted.settings.tier.isCopyDisabled) return this.#uploader.recopy();
    await writer.commit((current) => ({ ...emptied(current, hosted.log.logStartOffset), cleanOffset: 0 }));
  }

  async #deleteObjects(): Promise<void> {
    await this.#expiry.deleteDropped();
    if (this.#lost?.loss && !(await this.#expiry.isStillLost(this.#lost.loss))) this.#sweepDueMs = 0;
    if (this.#nowMs() < this.#sweepDueMs) return;
    this.#sweepDueMs = Infinity;
    this.#sweepAfter("moldau.remote.storage.sweep.interval.ms");
    const loss = await this.#expiry.sweep().catch((error: unknown) => {
      // The rounds until the next sweep may succeed.
      if (error instanceof DamagedObject)
        this.#lost = { message: this.#report(error, "find all segments in remote storage") };
      throw error;
    });
    if (loss) await this.#handleLoss(loss);
    else this.#lost = undefined;
    if (this.mode === "disabled") void this.stop();
  }

  /** Only a copy can be repaired, because the leader still has all of its records. */
  async #handleLoss(loss: Loss): Promise<void> {
    const { hosted, objects } = this.#led;
    this.#lost = { loss, message: this.#report(await objects.damaged(loss), "find all segments in remote storage") };
    if (this.mode !== "copy" || hosted.settings.tier.isCopyDisabled) return;
    await this.#uploader.recopy();
    this.#lost = undefined;
  }

  #sweepAfter(intervalKey: string): void {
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
    return { topic, partition, mode, generation, leaderEpoch, retentionMs: settings.tier.total.retentionMs, ...facts };
  }

  #nowMs(): number {
    return this.#led.shared.context.clock.monotonicMs();
  }
}
