import { InvariantError, NO_NODE, timerMs, type Uuid } from "@moldau/base";
import { checkCopiedDisks, type NodeDirectories, type RoleContext, within } from "@moldau/host";
import {
  bucketClaimOf,
  isActive,
  isRetainedTopic,
  LeaderRecoveryState,
  mirroredTopicOf,
  type PartitionImage,
  SHARE_GROUP_STATE_TOPIC,
  TRANSACTION_STATE_TOPIC,
} from "@moldau/metadata";
import { StorageError } from "@moldau/segment-store";
import {
  bucketPartitionOf,
  type Manifest,
  remoteSizeOf,
  segmentCountOf,
  uploadDelayOf,
  uploadLagOf,
} from "@moldau/tiering";
import { sleep } from "@moldau/timers";
import type { HostedPartition } from "../partitions/hosted-partition";
import type { Partitions } from "../partitions/partitions";
import { readOwner } from "./bucket-owner";
import { BucketSweep } from "./bucket-sweep";
import { catchUpOf, restartAtRemoteEnd } from "./catch-up";
import { DiskGrowth } from "./disk-growth";
import { isLastLeader, isStalled, uploadLast } from "./last-uploads";
import { LeaderTask, type TaskMode, type TaskOptions, type UploadProgress } from "./leader-task";
import { listObjects, PartitionObjects } from "./partition-objects";
import { ProgressReports } from "./progress-reports";
import { RemoteSegments } from "./remote-segments";
import { createSharedTiering, type SharedTiering, type TieringOptions } from "./shared";
import { StopDeadline } from "./stop-deadline";
import { isUnavailable, StoreTimeout, UnsafeStore } from "./store";
import { type RemoteFacts, tieringGauges } from "./tiering-metrics";

const TICK_MS = 1_000;
/** A store that is down delays the broker's start by this much at most. */
const STARTUP_CHECK_MS = 10_000;
/** A follower cannot change its role while it reads from the store. */
const FOLLOWER_TIMEOUT_MS = 10_000;
/** A new topic with the name of a deleted one waits at most this long for the last upload. */
const DELETED_TOPIC_UPLOAD_MS = 20_000;
const HANDOVER_POLL_MS = 10;
const HANDOVER_WAIT_MS = 500;
/** Within this time, a new leader advances its high watermark, or turns out to be stopping too. */
const SUCCESSOR_MS = 200;

/**
 * A broker's tiered storage. It runs a `LeaderTask` for each partition that it leads and that uses the bucket, and the sweep
 * that deletes the objects of deleted topics. A partition uses the bucket in the mode `tiered`, in which old records exist
 * only there, or `copy`, a backup of a log that stays on the disks.
 *
 * The bucket may have records that the local log lacks: after an unclean election, or if the disks are a copy or a snapshot.
 * A new leader then catches up from the bucket before it leads, so that it does not reuse their offsets.
 */
export class Tiering {
  readonly growth = new DiskGrowth();
  readonly #context: RoleContext<"broker">;
  readonly #partitions: Partitions;
  readonly #isEnabled: boolean;
  readonly #wasKilled: boolean;
  #hasCopiedDisks = false;
  /** The replicas that have been compared with the bucket since the start, or have caught up with a leader. */
  readonly #current = new WeakSet<HostedPartition>();
  /** The replicas that have been outside the ISR since the start, while another one led. */
  readonly #rejoining = new WeakSet<HostedPartition>();
  readonly #abort = new AbortController();
  readonly #shared: SharedTiering;
  readonly #sweep: BucketSweep;
  readonly #progress: ProgressReports;
  readonly #tasks = new Map<HostedPartition, LeaderTask>();
  /** Where the manifest ended when this broker last led the partition. */
  readonly #uploadedEnds = new WeakMap<HostedPartition, number>();
  readonly #deletedTopicUploads = new Set<Promise<void>>();
  readonly #stopsLikeCrash: boolean;
  readonly #stopGauges: () => void;
  /** Set from the start of a shutdown: the partitions that this broker has led since. */
  #handedOver: Set<HostedPartition> | undefined;
  #deadline: StopDeadline | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(
    context: RoleContext<"broker">,
    partitions: Partitions,
    options: TieringOptions & { wasKilled: boolean },
  ) {
    this.#wasKilled = options.wasKilled;
    this.#stopsLikeCrash = options.stopsLikeCrash ?? false;
    this.#context = context;
    this.#partitions = partitions;
    this.#isEnabled = context.config.boolean("remote.log.storage.system.enable");
    this.#shared = createSharedTiering(context, partitions, options, this.#abort.signal);
    this.#sweep = new BucketSweep(this.#shared, (partition) => this.#emptyIfDisabled(partition));
    const uploadedEndOf = (hosted: HostedPartition) =>
      this.#modeOf(hosted) ? (this.#tasks.get(hosted)?.uploadedEndOffset ?? this.#uploadedEnds.get(hosted) ?? 0) : 0;
    this.#progress = new ProgressReports(this.#shared, partitions, uploadedEndOf);
    this.#stopGauges = tieringGauges(context.telemetry.metrics, {
      facts: () => [...this.#tasks.keys()].flatMap((hosted) => this.factsOf(hosted) ?? []),
      cacheBytes: () => this.#shared.cache.sizeBytes,
    });
  }

  /**
   * Rejects settings, credentials or a store that cannot work. A store that is down, full or read-only does not prevent the
   * start, because producers and readers of new data do not need it. It is checked before the first write. Only a
   * broker on a copy of its disks needs a readable store.
   */
  async check(directories: readonly string[]): Promise<void> {
    const { config, telemetry } = this.#context;
    if (!this.#isEnabled && config.string("moldau.remote.storage.url") !== "") {
      telemetry.log.warn("moldau.remote.storage.url has no effect without remote.log.storage.system.enable=true");
    }
    if (!this.#isEnabled) return;
    const { store, signal } = this.#shared;
    this.#hasCopiedDisks = await checkCopiedDisks(this.#nodeOf(directories), () =>
      readOwner(store, signal).catch((error: unknown) => this.stop().then(() => Promise.reject(error as Error))),
    );
    const checked = store.checked(signal).catch((error: unknown) => error as Error);
    const slow = new StoreTimeout(`no response within ${STARTUP_CHECK_MS} ms`);
    const failure = await within(STARTUP_CHECK_MS, checked, slow);
    if (!failure) return;
    // A list needs the right bucket and credentials, but neither space nor the store's encryption key.
    const listed = () => listObjects(store, { prefix: "cluster/", signal, limit: 1 }).then(() => true, isUnavailable);
    const isTemporary =
      isUnavailable(failure) || (!(failure instanceof UnsafeStore) && (await within(STARTUP_CHECK_MS, listed(), true)));
    if (isTemporary) {
      return telemetry.log.warn(`remote storage is unavailable, and uploads wait for it: ${failure.message}`);
    }
    await this.stop();
    throw new Error(`cannot use moldau.remote.storage.url: ${failure.message}`, { cause: failure });
  }

  start(): void {
    if (this.#isEnabled) this.#startTimer();
  }

  noteShutdown(): void {
    this.#handedOver ??= new Set();
    this.#beginStop();
  }

  /** Uploads what the bucket lacks of the partitions that no other broker takes over. Roles must no longer change. */
  async uploadBeforeStop(): Promise<void> {
    const { config, observer, nodeId } = this.#context;
    if (!this.#isEnabled || this.#stopsLikeCrash) return;
    const deadline = this.#beginStop();
    // The controller's response to the shutdown can arrive before the metadata with the new leaders.
    const awaitsHandover = () =>
      config.boolean("controlled.shutdown.enable") && isActive(observer.image.brokers.get(nodeId));
    for (let ms = 0; ms < HANDOVER_WAIT_MS && awaitsHandover(); ms += HANDOVER_POLL_MS)
      await sleep(HANDOVER_POLL_MS, { ref: false });
    const imageOf = ({ topicId, partition }: HostedPartition) => observer.image.partition(topicId, partition);
    // A replica may not have given up its role yet, although the metadata name its successor.
    for (const hosted of [...this.#tasks.keys()]) if (imageOf(hosted)?.leader !== nodeId) void this.#end(hosted);
    const isAhead = (hosted: HostedPartition) =>
      this.#handedOver?.has(hosted) === true && hosted.replica.highWatermark > this.#uploadedEnds.get(hosted)!;
    const all = [...this.#partitions.all()];
    if (all.some((hosted) => isAhead(hosted) && imageOf(hosted)?.leader !== NO_NODE))
      await sleep(SUCCESSOR_MS, { ref: false });
    const tasks = all.flatMap((hosted) => {
      const image = imageOf(hosted);
      if (!image) return [];
      const isNeeded =
        isLastLeader(nodeId, image) || (isAhead(hosted) && isStalled(image, hosted.replica.effectiveMinIsr));
      return isNeeded ? (this.#lastTask(hosted, image.leaderEpoch) ?? []) : [];
    });
    const { uploadMs: timeoutMs, lastUploadMs } = deadline.times;
    const extensionMs = (lacking: LeaderTask[]) =>
      lacking.some(({ problem }) => problem === undefined) ? deadline.extensionMs(lastUploadMs) : 0;
    const consequence = "keep the disks, or start the cluster and run moldau cluster upload";
    const ofDeletedTopics = within(timeoutMs, Promise.all(this.#deletedTopicUploads), undefined);
    await Promise.all([uploadLast(this.#shared, tasks, { timeoutMs, extensionMs, consequence }), ofDeletedTopics]);
    for (const { hosted, uploadedEndOffset, tailOffset } of tasks) {
      this.#uploadedEnds.set(hosted, uploadedEndOffset);
      this.#progress.noteTail(hosted, tailOffset);
    }
  }

  /** Returns undefined unless this broker leads the partition. Nothing is due if its uploads are turned off. */
  requestUpload(hosted: HostedPartition, request: { id: string; verifies: boolean }): UploadProgress | undefined {
    const task = this.#tasks.get(hosted);
    return task && (this.#isUploaded(hosted) ? task.requestUpload(request) : { isRunning: false, missingOffsets: 0 });
  }

  noteRestartingFollower(hosted: HostedPartition): void {
    void this.#tasks.get(hosted)?.checkIndexForFollower();
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    if (this.#isEnabled && this.#timer) await this.#progress.finish(this.#beginStop());
    this.#abort.abort(new Error("the broker is stopping"));
    this.#stopGauges();
    await Promise.all([...this.#tasks.keys()].map((hosted) => this.#end(hosted)));
    await this.#sweep.whenIdle();
    await this.#shared.store.close();
  }

  /**
   * Call this before the replica takes the role that `image` gives it. Returns false if the replica must not lead yet; `assignAgain`
   * is called when it may.
   */
  admits(hosted: HostedPartition, image: PartitionImage, assignAgain: () => void): boolean {
    const { leader, leaderEpoch } = image;
    const before = this.#tasks.get(hosted);
    // A partition that had a task and no longer uses the bucket gets the mode `disabled`, which deletes its objects.
    const mode = leader === this.#context.nodeId ? (this.#modeOf(hosted) ?? (before && "disabled")) : undefined;
    if (before && before.mode === mode && before.leaderEpoch === leaderEpoch) return before.mayLead;
    void this.#end(hosted);
    if (leader !== NO_NODE && ![...image.isr, ...image.elr].includes(this.#context.nodeId)) this.#rejoining.add(hosted);
    // A comparison of replicas can elect one that has never caught up. It is then alone in the ISR.
    const sharesIsr = image.isr.length > 1 && image.isr.includes(this.#context.nodeId);
    if (sharesIsr && this.#rejoining.has(hosted)) this.#current.add(hosted);
    const isOnCopiedDisk = this.#hasCopiedDisks && !hosted.isNew && !this.#current.has(hosted);
    const mayBeSnapshot = isOnCopiedDisk || (this.#wasKilled && !this.#current.has(hosted));
    if (mode === undefined || this.#abort.signal.aborted) return true;
    if (this.#awaitsTruncation(hosted)) return false;
    // No other broker can have led the partition in between.
    const continuesToLead = hosted.replica.isLeader && hosted.replica.leaderEpoch >= leaderEpoch - 1;
    const usesBucket = mode !== "disabled" && bucketClaimOf(this.#context.observer.image) !== undefined;
    const need = usesBucket && !continuesToLead ? catchUpOf(hosted, image, { mayBeSnapshot }) : "none";
    const catchUp =
      need === "none"
        ? undefined
        : {
            isOptional: need === "optional" && !isOnCopiedDisk,
            needsFence: need === "required" && image.replicas.length > 1,
            isUnclean: image.leaderRecoveryState === LeaderRecoveryState.RECOVERING,
            onDone: () => {
              this.#current.add(hosted);
              assignAgain();
            },
          };
    this.#begin(hosted, { mode, leaderEpoch, catchUp, onOutdated: assignAgain });
    return !catchUp;
  }

  /** Whether this broker leads the partition, and the partition uses the bucket. */
  leads(hosted: HostedPartition): boolean {
    return this.#tasks.has(hosted);
  }

  /** Handles a change of the topic's settings. Returns whether the partition has to be assigned again. */
  noteSettings(hosted: HostedPartition): boolean {
    const task = this.#tasks.get(hosted);
    const mode = this.#modeOf(hosted);
    task?.wake();
    return task ? task.mode !== (mode ?? "disabled") : mode !== undefined && hosted.replica.isLeader;
  }

  /** The replica was removed from this broker. If this returns a promise, the log is needed until it resolves. */
  forget(hosted: HostedPartition): Promise<void> | undefined {
    const led = this.#tasks.get(hosted);
    const isRetained = isRetainedTopic(this.#context.observer.image, hosted.topicId);
    const task = led?.mayLead && isRetained ? this.#lastTask(hosted, led.leaderEpoch) : undefined;
    void this.#end(hosted);
    if (!task) return undefined;
    const options = {
      timeoutMs: DELETED_TOPIC_UPLOAD_MS,
      extensionMs: () => {
        const { image } = this.#context.observer;
        const mayContinue = isRetainedTopic(image, hosted.topicId) && !image.topicsByName.has(hosted.topic);
        return mayContinue ? DELETED_TOPIC_UPLOAD_MS : 0;
      },
      consequence: "moldau topic undelete will not bring them back",
    };
    const upload = uploadLast(this.#shared, [task], options).finally(() => this.#deletedTopicUploads.delete(upload));
    this.#deletedTopicUploads.add(upload);
    return upload;
  }

  noteDeletedTopic(): void {
    this.#sweep.noteDeletedTopic();
  }

  /** DeleteRecords on the leader of a tiered partition. Rejects if the store fails. */
  async raiseLogStart(hosted: HostedPartition, offset: number): Promise<void> {
    const task = this.#tasks.get(hosted);
    if (!task) throw new Error(`this broker no longer leads ${hosted.name}`);
    await task.raiseLogStart(offset);
  }

  /**
   * Restarts the log of a follower that lacks records below the leader's local log start offset. Call this only within
   * `step`. Rejects if the store fails.
   */
  async restartFollower(hosted: HostedPartition, leaderStartOffset: number): Promise<void> {
    const isRestarted = hosted.settings.tier.isTiered && (await this.#restartAtRemoteEnd(hosted, leaderStartOffset));
    if (!isRestarted) await hosted.restartAt(leaderStartOffset, []);
  }

  /**
   * Prepares the truncation of committed records by a mirror: the leader removes them from the bucket. If that leaves a gap
   * before the local log, the log restarts at the bucket's end. Returns false if the log cannot end at or before `offset`.
   * Call this only within `step`, on the leader first. Rejects if the store fails.
   */
  async prepareTruncation(hosted: HostedPartition, offset: number): Promise<boolean> {
    const mode = this.#modeOf(hosted);
    const image = this.#context.observer.image.partition(hosted.topicId, hosted.partition);
    if (mode === undefined || image === undefined) return true;
    const { store, signal } = this.#shared;
    const isLeader = image.leader === this.#context.nodeId;
    void this.#end(hosted);
    let manifest: Manifest | undefined;
    try {
      manifest = isLeader
        ? await new LeaderTask(this.#shared, { hosted, mode, leaderEpoch: image.leaderEpoch }).truncate(offset)
        : (await new PartitionObjects(store, bucketPartitionOf(hosted), signal).manifest())?.manifest;
    } catch (error) {
      this.#shared.report(error, { doing: "truncate a log in remote storage", partition: hosted.name });
      throw error;
    }
    if (manifest === undefined || manifest.endOffset > offset) return false;
    const { endOffset } = manifest;
    this.#uploadedEnds.set(hosted, endOffset);
    if (mode === "copy" || hosted.log.logStartOffset <= endOffset) return true;
    // A follower must end where its leader does.
    if (!isLeader && endOffset < offset) return false;
    if (endOffset > 0) return this.#restartAtRemoteEnd(hosted, endOffset);
    await hosted.restartAt(0, []);
    return true;
  }

  /** Lets an empty follower skip all uploaded records, if the broker is configured so. Source: KIP-1023. */
  noteFollowing(hosted: HostedPartition): void {
    const isEmpty = () => hosted.log.logEndOffset === 0 && !hosted.replica.isLeader;
    if (!hosted.settings.tier.isTiered || !isEmpty()) return;
    if (!this.#context.config.boolean("follower.fetch.last.tiered.offset.enable")) return;
    // A follower in the ISR has all records, so the partition is empty.
    const image = this.#context.observer.image.partition(hosted.topicId, hosted.partition);
    if (image?.isr.includes(this.#context.nodeId)) return;
    // The caller's step is still running.
    queueMicrotask(() =>
      hosted.step(async () => {
        // If the store fails, the follower copies the leader's local log.
        if (isEmpty()) await this.#restartAtRemoteEnd(hosted, Infinity).catch(onlyStorageErrors);
      }),
    );
  }

  /** Returns undefined unless this broker leads the partition, and the partition uses the bucket. */
  factsOf(hosted: HostedPartition): RemoteFacts | undefined {
    const task = this.#tasks.get(hosted);
    if (!task) return undefined;
    const { manifest } = task.remote;
    const { topic, log, settings } = hosted;
    const isUploading = task.mode !== "disabled" && !settings.tier.isCopyDisabled;
    const uploadedEndOffset = isUploading ? (manifest?.endOffset ?? log.logStartOffset) : Infinity;
    const delay = uploadDelayOf(manifest, log.cleanOffset ?? 0, settings.tier);
    // Until the manifest is read, only the size of an empty log is known.
    const sizeWithoutManifest = log.logEndOffset === 0 ? 0 : -1;
    return {
      topic,
      sizeBytes: manifest ? remoteSizeOf(manifest) : sizeWithoutManifest,
      segmentCount: manifest ? segmentCountOf(manifest) : 0,
      lag: uploadLagOf(uploadedEndOffset, log.files(), { delay, nowMs: this.#context.clock.nowMs() }),
      problem: task.problem,
    };
  }

  /** Describes the partitions that wait for remote storage. A closed segment whose upload the settings still delay does not count. */
  pendingWork(): string[] {
    return [...this.#tasks].flatMap(([hosted, task]) => {
      const { lag, problem } = this.factsOf(hosted)!;
      if (!task.isCatchingUp && lag.ms === 0) return [];
      return `${hosted.name} waits for remote storage${problem === undefined ? "" : `: ${problem}`}`;
    });
  }

  #beginStop(): StopDeadline {
    return (this.#deadline ??= new StopDeadline(this.#context, this.#shared.store));
  }

  #nodeOf(directories: readonly string[]): NodeDirectories {
    return { disk: this.#context.disk, role: "broker", directories };
  }

  /**
   * Returns undefined if the partition does not use the bucket. A restore starts `__transaction_state` empty, so it needs no
   * copy.
   */
  #modeOf({ settings, topic }: HostedPartition): TaskMode | undefined {
    if (settings.tier.isTiered) return "tiered";
    if (settings.tier.isCopyDisabled && settings.tier.deletesOnDisable) return undefined;
    const isState = settings.compacted || topic === SHARE_GROUP_STATE_TOPIC;
    const isWanted = isState || !settings.tier.declinesBucket;
    return this.#isEnabled && isWanted && topic !== TRANSACTION_STATE_TOPIC ? "copy" : undefined;
  }

  /**
   * Whether a mirror is about to truncate the partition. The log and the bucket may disagree until the next leader epoch,
   * which the end of the truncation begins.
   */
  #awaitsTruncation({ topicId, partition }: HostedPartition): boolean {
    return (mirroredTopicOf(this.#context.observer.image, topicId)?.truncationOffsets?.[partition] ?? -1) >= 0;
  }

  #isUploaded(hosted: HostedPartition): boolean {
    return (
      this.#modeOf(hosted) !== undefined && !hosted.settings.tier.isCopyDisabled && !this.#awaitsTruncation(hosted)
    );
  }

  /** Ends the partition's task, and returns one for its last upload if it needs that. */
  #lastTask(hosted: HostedPartition, leaderEpoch: number): LeaderTask | undefined {
    void this.#end(hosted);
    if (!this.#isUploaded(hosted) || hosted.log.logEndOffset === 0 || hosted.replica.state.role === "offline")
      return undefined;
    const isDeleted = isRetainedTopic(this.#context.observer.image, hosted.topicId);
    const last = { isDeleted, uploadedEndOffset: this.#uploadedEnds.get(hosted) ?? 0 };
    return new LeaderTask(this.#shared, { hosted, mode: this.#modeOf(hosted)!, leaderEpoch, last });
  }

  #begin(hosted: HostedPartition, options: Omit<TaskOptions, "hosted">): void {
    const task = new LeaderTask(this.#shared, { hosted, ...options });
    this.#tasks.set(hosted, task);
    hosted.remote = task.mode === "tiered" ? task.remote : undefined;
    hosted.noteTierChange();
    this.#startTimer();
    task.runIfDue();
  }

  async #end(hosted: HostedPartition): Promise<void> {
    const task = this.#tasks.get(hosted);
    if (task) this.#uploadedEnds.set(hosted, task.uploadedEndOffset);
    if (task) this.#handedOver?.add(hosted);
    this.#tasks.delete(hosted);
    hosted.remote = undefined;
    hosted.noteTierChange();
    await task?.stop();
  }

  /**
   * Starts the removal of a led partition's objects if it is not tiered. The topic may have left the bucket while another
   * broker led the partition.
   */
  #emptyIfDisabled({ topicId, partition }: { topicId: Uuid; partition: number }): void {
    const hosted = this.#partitions.get(topicId, partition);
    if (!hosted?.replica.isLeader || this.#tasks.has(hosted) || this.#modeOf(hosted) || this.#abort.signal.aborted)
      return;
    this.#begin(hosted, { mode: "disabled", leaderEpoch: hosted.replica.leaderEpoch });
  }

  async #restartAtRemoteEnd(hosted: HostedPartition, offset: number): Promise<boolean> {
    const shared = this.#shared;
    const deadline = new AbortController();
    const expire = () => deadline.abort(new Error(`no response within ${FOLLOWER_TIMEOUT_MS} ms`));
    const timer = setTimeout(expire, FOLLOWER_TIMEOUT_MS);
    try {
      const objects = new PartitionObjects(shared.store, bucketPartitionOf(hosted), deadline.signal);
      const segments = new RemoteSegments(shared, objects, () => shared.counters.of(hosted.topic).fetchedBytes);
      return await restartAtRemoteEnd(hosted, { objects, segments, offset });
    } catch (error) {
      shared.report(error, { doing: "start a replica from remote storage", partition: hosted.name });
      throw error;
    } finally {
      clearTimeout(timer);
    }
  }

  #startTimer(): void {
    const tickMs = Math.min(TICK_MS, this.#context.config.number("remote.log.manager.task.interval.ms"));
    this.#timer ??= setInterval(() => this.#tick(), timerMs(tickMs)).unref();
  }

  #tick(): void {
    for (const [hosted, task] of this.#tasks) {
      const hasFailed = hosted.replica.state.role === "offline";
      if (task.isStopped || hasFailed) void this.#end(hosted);
      else task.runIfDue();
    }
    this.growth.sampleIfDue(this.#partitions.all(), this.#context.clock.monotonicMs());
    if (this.#isEnabled) this.#sweep.runIfDue();
    if (this.#isEnabled) this.#progress.runIfDue();
  }
}

/** Rethrows the errors that are not failures of the store. */
export function onlyStorageErrors(error: unknown): void {
  if (error instanceof StorageError || error instanceof InvariantError) throw error;
}
