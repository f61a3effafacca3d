import { timerMs } from "@moldau/base";
import type { RoleContext } from "@moldau/host";
import type { ReplicationThrottle } from "@moldau/partition";
import { copyProducerSnapshots, copyStep, StorageError, type LogStore, type PartitionLog } from "@moldau/segment-store";
import type { Semaphore } from "@moldau/timers";
import type { DirectoryAssignments } from "./directory-assignments";
import type { HostedPartition } from "../partitions/hosted-partition";

/** How much is copied before other moves and requests get their turn. */
const STEP_BYTES = 1024 * 1024;
/** Delay while the throttle is exceeded or the new directory is full, and while a complete copy waits for records or for the controller. */
const PAUSE_MS = 100;
/** Delay after a failed read: the log is being truncated, or has a damaged batch. */
const RETRY_MS = 1_000;

export interface ReplicaMoveOptions {
  context: RoleContext<"broker">;
  store: LogStore;
  assignments: DirectoryAssignments;
  throttleOf(this: void, hosted: HostedPartition): Pick<ReplicationThrottle, "isExceeded" | "record">;
  /** Limits the copies in progress to the number of directories. */
  turns: Semaphore;
}

/**
 * Moves one replica to another log directory while it is in use, in these steps:
 * 1. Copy the log. Appends continue.
 * 2. When the copy is within STEP_BYTES of the log's end, announce the new directory to the controller. Kafka waits until both
 * ends are equal, which never
 *    happens under steady load.
 * 3. When the metadata have the new directory, hold appends back, copy the rest, and replace the log by the copy.
 *
 * `end` ends the move before the last step: a directory failed, the move was cancelled, or the replica is removed.
 * Source: ReplicaAlterLogDirsThread, KIP-113, KIP-858.
 */
export class ReplicaMove {
  readonly hosted: HostedPartition;
  readonly copy: PartitionLog;
  readonly #options: ReplicaMoveOptions;
  #running: Promise<void> | undefined;
  #isOver = false;
  #wake: (() => void) | undefined;

  constructor(options: ReplicaMoveOptions, hosted: HostedPartition, copy: PartitionLog) {
    this.#options = options;
    this.hosted = hosted;
    this.copy = copy;
  }

  /** The new log directory. */
  get target(): string {
    return this.copy.directory;
  }

  /** Resolves when the move is over, successful or not. */
  run(): Promise<void> {
    return (this.#running ??= this.#run());
  }

  /** Call this when the replica's metadata changed. */
  wake(): void {
    this.#wake?.();
  }

  /** Ends the move and keeps the copy; resolves when nothing is in progress. */
  async end(): Promise<void> {
    this.#isOver = true;
    this.wake();
    await this.#running;
    this.#announce(undefined);
  }

  async #run(): Promise<void> {
    const { telemetry } = this.#options.context;
    const facts = { partition: this.hosted.name, from: this.hosted.log.directory, to: this.target };
    telemetry.log.info({ ...facts, copied: this.copy.logEndOffset }, "moving a replica to another log directory");
    // The log is not compacted while it is copied, since the two would differ; a round in progress is aborted.
    await this.hosted.log.abortCleaning();
    while (!this.#isOver) {
      try {
        await this.#step();
      } catch (error) {
        if (!(error instanceof StorageError)) throw error;
        if (this.#isOver || this.#isDirectoryGone()) break;
        telemetry.log.warn({ ...facts, err: error }, "cannot copy a replica to another log directory; trying again");
        await this.#sleep(RETRY_MS);
      }
    }
    const isMoved = this.hosted.log.directory === facts.to;
    telemetry.log.info(
      facts,
      isMoved
        ? "a replica was moved to another log directory"
        : "a replica's move to another log directory was cancelled",
    );
  }

  async #step(): Promise<void> {
    const { clock } = this.#options.context;
    const { throttleOf, turns } = this.#options;
    const throttle = throttleOf(this.hosted);
    if (this.hosted.isBusy) await this.hosted.whenIdle();
    if (throttle.isExceeded(clock.monotonicMs()) || !this.copy.hasSpaceFor("client")) return this.#sleep(PAUSE_MS);
    const { copiedBytes, caughtUp } = await turns.run(() => copyStep(this.hosted.log, this.copy, STEP_BYTES));
    throttle.record(copiedBytes, clock.monotonicMs());
    if (this.#isOver) return;
    if (caughtUp && this.hosted.announcedDirectory === undefined) this.#announce(this.target);
    if (caughtUp && this.#isAccepted()) return this.#replaceLog();
    if (caughtUp) await this.#sleep(PAUSE_MS);
  }

  #announce(directory: string | undefined): void {
    const { hosted } = this;
    if (hosted.announcedDirectory === directory) return;
    hosted.announcedDirectory = directory;
    this.#options.assignments.note(hosted);
  }

  /** Whether the controller knows the replica in the new directory. */
  #isAccepted(): boolean {
    const { context, store } = this.#options;
    const { topicId, partition } = this.hosted;
    const image = context.observer.image.partition(topicId, partition);
    const known = image?.directories[image.replicas.indexOf(context.nodeId)];
    return store.directories().some(({ path, directoryId }) => path === this.target && directoryId === known);
  }

  /** Copies the rest while appends wait, and replaces the log by the copy. */
  #replaceLog(): Promise<void> {
    const { hosted, copy } = this;
    return hosted.whileMoving(async () => {
      if (this.#isOver || hosted.isRemoved) return;
      const log = hosted.log;
      while (!(await copyStep(log, copy, STEP_BYTES)).caughtUp) if (this.#isDirectoryGone()) return;
      await copyProducerSnapshots(log, copy);
      this.#isOver = true;
      try {
        hosted.replaceLog(await this.#options.store.promoteFutureLog(hosted.topicId, hosted.partition));
        hosted.announcedDirectory = undefined;
      } catch (error) {
        // If only the new directory failed, the replica keeps its log.
        if (!(error instanceof StorageError) || !this.#isLogThere(log)) throw error;
      }
    });
  }

  #isLogThere(log: PartitionLog): boolean {
    const { store } = this.#options;
    return store.log(this.hosted.topicId, this.hosted.partition) === log && !this.#hasFailed(log.directory);
  }

  #isDirectoryGone(): boolean {
    return this.#hasFailed(this.target) || this.#hasFailed(this.hosted.log.directory) || this.hosted.isRemoved;
  }

  #hasFailed(directory: string): boolean {
    return this.#options.store.directories().some(({ path, offline }) => path === directory && offline !== undefined);
  }

  #sleep(ms: number): Promise<void> {
    if (this.#isOver) return Promise.resolve();
    return new Promise((resolve) => {
      const end = (): void => {
        clearTimeout(timer);
        this.#wake = undefined;
        resolve();
      };
      const timer = setTimeout(end, timerMs(ms));
      timer.unref();
      this.#wake = end;
    });
  }
}
