import { InvariantError, timerMs, type Uuid } from "@moldau/base";
import type { RoleContext } from "@moldau/host";
import { bucketClaimOf, type PartitionImage, SHARE_GROUP_STATE_TOPIC, TRANSACTION_STATE_TOPIC } from "@moldau/metadata";
import { StorageError } from "@moldau/segment-store";
import { bucketPartitionOf, remoteSizeOf, segmentCountOf, uploadDelayOf, uploadLagOf } from "@moldau/tiering";
import type { HostedPartition } from "../partitions/hosted-partition";
import type { Partitions } from "../partitions/partitions";
import { BucketSweep } from "./bucket-sweep";
import { catchUpOf, restartAtRemoteEnd } from "./catch-up";
import { DiskGrowth } from "./disk-growth";
import { LeaderTask, type TaskMode, type TaskOptions } from "./leader-task";
import { within } from "./limits";
import { PartitionObjects } from "./partition-objects";
import { ProgressReports } from "./progress-reports";
import { RemoteSegments } from "./remote-segments";
import { createSharedTiering, type SharedTiering, type TieringOptions } from "./shared";
import { isUnavailable, StoreTimeout } from "./store";
import { type RemoteFacts, tieringGauges } from "./tiering-metrics";

const TICK_MS = 1_000;
/** A store that is down delays the broker's start by this much at most. */
const STARTUP_CHECK_MS = 10_000;
/** A follower cannot change its role while it reads from the store. */
const FOLLOWER_TIMEOUT_MS = 10_000;

/** A broker's tiered storage: a task for each partition that it leads and that uses the bucket, and the sweep. */
export class Tiering {
  readonly growth = new DiskGrowth();
  readonly #context: RoleContext;
  readonly #partitions: Partitions;
  readonly #isEnabled: boolean;
  readonly #abort = new AbortController();
  readonly #shared: SharedTiering;
  readonly #sweep: BucketSweep;
  readonly #progress: ProgressReports;
  readonly #tasks = new Map<HostedPartition, LeaderTask>();
  readonly #stopGauges: () => void;
  #timer: NodeJS.Timeout | undefined;

  constructor(context: RoleContext, partitions: Partitions, options: TieringOptions) {
    this.#context = context;
    this.#partitions = partitions;
    this.#isEnabled = context.config.boolean("remote.log.storage.system.enable");
    this.#shared = createSharedTiering(context, options, this.#abort.signal);
    this.#sweep = new BucketSweep(this.#shared, (partition) => this.#emptyIfDisabled(partition));
    const uploadedEndOf = (hosted: HostedPartition) => this.#tasks.get(hosted)?.remote.manifest?.endOffset ?? 0;
    this.#progress = new ProgressReports(this.#shared, partitions, uploadedEndOf);
    this.#stopGauges = tieringGauges(context.telemetry.metrics, {
      facts: () => [...this.#tasks.keys()].flatMap((hosted) => this.factsOf(hosted) ?? []),
      cacheBytes: () => this.#shared.cache.sizeBytes,
    });
  }

  /**
   * Rejects settings, credentials or a store that cannot work. A store that is only down does not prevent the start,
   * because producers and readers of new data do not need it. It is checked before the first write.
   */
  async check(): Promise<void> {
    const { config, telemetry } = this.#context;
    if (!this.#isEnabled && config.string("moldau.remote.storage.url") !== "") {
      telemetry.log.warn("moldau.remote.storage.url has no effect without remote.log.storage.system.enable=true");
    }
    if (!this.#isEnabled) return;
    const { store, signal } = this.#shared;
    const checked = store.checked(signal).catch((error: unknown) => error as Error);
    const slow = new StoreTimeout(`no response within ${STARTUP_CHECK_MS} ms`);
    const failure = await within(STARTUP_CHECK_MS, checked, slow);
    if (!failure) return;
    if (isUnavailable(failure)) {
      return telemetry.log.warn(`remote storage is unavailable, and uploads wait for it: ${failure.message}`);
    }
    await this.stop();
    throw new Error(`cannot use moldau.remote.storage.url: ${failure.message}`, { cause: failure });
  }

  start(): void {
    if (this.#isEnabled) this.#startTimer();
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    if (this.#isEnabled && this.#timer) await this.#progress.finish();
    this.#abort.abort(new Error("the broker is stopping"));
    this.#stopGauges();
    await Promise.all([...this.#tasks.keys()].map((hosted) => this.#end(hosted)));
    await this.#sweep.whenIdle();
    await this.#shared.store.close();
  }

  /**
   * Call this before the replica takes the role that `image` gives it. False: it must not lead yet, and `assignAgain`
   * is called when it may.
   */
  admits(hosted: HostedPartition, image: PartitionImage, assignAgain: () => void): boolean {
    const { leader, leaderEpoch } = image;
    const before = this.#tasks.get(hosted);
    const mode = leader === this.#context.nodeId ? (this.#modeOf(hosted) ?? (before && "disabled")) : undefined;
    if (before && before.mode === mode && before.leaderEpoch === leaderEpoch) return !before.isCatchingUp;
    void this.#end(hosted);
    if (mode === undefined || this.#abort.signal.aborted) return true;
    // No other broker can have led the partition in between.
    const continuesToLead = hosted.replica.isLeader && hosted.replica.leaderEpoch >= leaderEpoch - 1;
    const usesBucket = mode !== "disabled" && bucketClaimOf(this.#context.observer.image) !== undefined;
    const need = usesBucket && !continuesToLead ? catchUpOf(hosted, image) : "none";
    const catchUp = need === "none" ? undefined : { isOptional: need === "optional", onDone: assignAgain };
    this.#begin(hosted, { mode, leaderEpoch, catchUp });
    return !catchUp;
  }

  /** Whether this broker leads the partition, and the partition uses the bucket. */
  leads(hosted: HostedPartition): boolean {
    return this.#tasks.has(hosted);
  }

  /** The topic's settings have changed. Returns whether the partition has to be assigned again. */
  noteSettings(hosted: HostedPartition): boolean {
    const task = this.#tasks.get(hosted);
    const mode = this.#modeOf(hosted);
    task?.wake();
    return task ? task.mode !== (mode ?? "disabled") : mode !== undefined && hosted.replica.isLeader;
  }

  /** The replica was removed from this broker. */
  forget(hosted: HostedPartition): void {
    void this.#end(hosted);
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

  /** Undefined unless this broker leads the partition, and the partition uses the bucket. */
  factsOf(hosted: HostedPartition): RemoteFacts | undefined {
    const task = this.#tasks.get(hosted);
    if (!task) return undefined;
    const { manifest } = task.remote;
    const { topic, log, settings } = hosted;
    const isUploading = task.mode !== "disabled" && !settings.tier.isCopyDisabled;
    const uploadedEndOffset = isUploading ? (manifest?.endOffset ?? log.logStartOffset) : Infinity;
    const delay = uploadDelayOf(manifest, log.cleanOffset ?? 0, settings.tier);
    return {
      topic,
      sizeBytes: manifest ? remoteSizeOf(manifest) : log.logEndOffset === 0 ? 0 : -1,
      segmentCount: manifest ? segmentCountOf(manifest) : 0,
      lag: uploadLagOf(uploadedEndOffset, log.files(), { delay, nowMs: this.#context.clock.nowMs() }),
      problem: task.problem,
    };
  }

  /** A restore starts `__transaction_state` empty, so it needs no copy. */
  #modeOf({ settings, topic }: HostedPartition): TaskMode | undefined {
    if (settings.tier.isTiered) return "tiered";
    if (settings.tier.isCopyDisabled && settings.tier.deletesOnDisable) return undefined;
    const isState = settings.compacted || topic === SHARE_GROUP_STATE_TOPIC;
    return this.#isEnabled && isState && topic !== TRANSACTION_STATE_TOPIC ? "copy" : undefined;
  }

  #begin(hosted: HostedPartition, options: Omit<TaskOptions, "hosted">): void {
    const task = new LeaderTask(this.#shared, { hosted, ...options });
    this.#tasks.set(hosted, task);
    hosted.remote = task.mode === "tiered" ? task.remote : undefined;
    this.#startTimer();
    task.runIfDue();
  }

  async #end(hosted: HostedPartition): Promise<void> {
    const task = this.#tasks.get(hosted);
    this.#tasks.delete(hosted);
    hosted.remote = undefined;
    await task?.stop();
  }

  /** The topic may have left the bucket while another broker led the partition. */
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

function onlyStorageErrors(error: unknown): void {
  if (error instanceof StorageError || error instanceof InvariantError) throw error;
}
