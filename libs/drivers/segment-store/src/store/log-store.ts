import { assert, KafkaError, type Uuid } from "@moldau/base";
import { basename, join, resolve } from "node:path";
import { forEachLimited } from "@moldau/timers";
import { DeletionQueue } from "./deletion-queue";
import { CleaningAborted } from "../cleaner/cleaning-aborted";
import type { StoreEnvironment } from "../environment";
import { FileSuffix, INVENTORY_FILE, partitionDirectory } from "../files/file-names";
import { FutureLogs, setAsideAs } from "./future-logs";
import { FILES_AT_ONCE, foldCase, isWithin } from "@moldau/disk";
import { NoSpaceForInventory } from "../damage/inventory-file";
import type { LogConfig } from "../log/log-config";
import { loadLogs } from "./load-logs";
import { LogDirectory } from "./log-directory";
import { emptyLog, loadLog } from "../recovery/log-loader";
import { PartitionLog } from "../log/partition-log";
import { createLogDirectory, pathOfNewLog, writeTopicName } from "./log-names";
import { LogPacer } from "./log-pacer";
import type { LogStoreOptions } from "./log-store-options";
import { StorageError } from "../storage-error";
import { environmentOf } from "./store-environment";

export type { LogStoreOptions };

export interface DirectoryStatus {
  path: string;
  directoryId: Uuid | undefined;
  logCount: number;
  /** The error that took the directory offline; undefined if it works. */
  offline: StorageError | undefined;
  /** Whether the directory's free space is below the reserve. */
  isFull: boolean;
}

export interface NewLog {
  topic: string;
  topicId: Uuid;
  partition: number;
  config: LogConfig;
  /** One of the log.dirs. Default: the working one with the fewest logs. */
  directory?: string;
}

/** All logs of one broker, over one or several directories. */
export class LogStore {
  readonly #environment: StoreEnvironment;
  readonly #directories: LogDirectory[];
  readonly #deletions: DeletionQueue;
  readonly #futures: FutureLogs;
  /** The logs, by `topicId:partition`. */
  readonly #logs = new Map<string, PartitionLog>();
  /** The logs, by `topic-partition`, whatever the topic id. */
  readonly #byName = new Map<string, PartitionLog>();
  /** The last operation for each directory name, ignoring case, so that a deletion and a new creation run one after the other. */
  readonly #pending = new Map<string, Promise<unknown>>();
  /** The directories of logs that wait for their last writes before they are deleted. */
  readonly #retiring = new Set<string>();
  readonly #pacer = new LogPacer();
  #closed = false;

  private constructor(options: LogStoreOptions) {
    const paths = [...new Set(options.directories.map((path) => resolve(path)))];
    const environment = environmentOf({ ...options, directories: paths }, (path) => this.#onNoSpace(path));
    this.#environment = environment;
    this.#deletions = new DeletionQueue(environment.disk, environment.emit);
    this.#directories = paths.map((path) => new LogDirectory(environment, this.#deletions, path));
    this.#futures = new FutureLogs(environment);
  }

  /**
   * Locks the directories and loads all logs in them. Throws a StorageError that says what to do if a directory belongs to another cluster
   * or node, is in use or unreadable; nothing is changed then. A disk error takes only its directory offline, unless all have failed.
   */
  static async open(options: LogStoreOptions): Promise<LogStore> {
    assert(options.directories.length > 0, "a store needs at least one directory");
    const store = new LogStore(options);
    const directories = store.#directories;
    const identity = { clusterId: options.clusterId, nodeId: options.nodeId };
    try {
      const found = await Promise.all(directories.map((directory) => directory.inspect(identity)));
      refuseCopies(directories);
      for (const [i, directory] of directories.entries()) {
        await directory.acquire(identity, found[i]);
      }
      await loadLogs(options, {
        environment: store.#environment,
        directories,
        byName: store.#byName,
        futures: store.#futures,
        admit: (directory, log) => store.#admit(directory, log),
        directoryOf: (log) => store.#directoryOf(log),
      });
      await Promise.all(directories.map(({ reserve }) => reserve.measure()));
      const failed = directories.filter((directory) => directory.offline);
      if (failed.length === directories.length) throw failed[0]!.offline!;
    } catch (error) {
      await store.#closeFiles();
      await Promise.all(directories.map((directory) => directory.unlock()));
      throw error;
    }
    return store;
  }

  directories(): DirectoryStatus[] {
    return this.#directories.map((directory) => ({
      path: directory.path,
      directoryId: directory.directoryId,
      logCount: directory.logs.size,
      offline: directory.offline,
      isFull: directory.reserve.isFull,
    }));
  }

  logs(): IterableIterator<PartitionLog> {
    return this.#byName.values();
  }

  log(topicId: Uuid, partition: number): PartitionLog | undefined {
    return this.#logs.get(keyOf(topicId, partition));
  }

  /** The copy in another directory that will replace this log. */
  futureLog(topicId: Uuid, partition: number): PartitionLog | undefined {
    for (const log of this.#futures.all()) if (log.topicId === topicId && log.partition === partition) return log;
    return undefined;
  }

  futureLogs(): IterableIterator<PartitionLog> {
    return this.#futures.all();
  }

  /** The log with this name, whatever its topic id: it may belong to a deleted topic. */
  logByName(topic: string, partition: number): PartitionLog | undefined {
    return this.#byName.get(partitionDirectory(topic, partition));
  }

  /**
   * Creates the log, or returns the existing one. Throws INCONSISTENT_TOPIC_ID if there is a log of an earlier topic with this name: call
   * `deleteLog` or `setAside` for that one first.
   */
  createLog(log: NewLog): Promise<PartitionLog> {
    return this.#inTurn(partitionDirectory(log.topic, log.partition), () => this.#create(log));
  }

  /** Deletes the log and its copy, if there are any. The files are deleted after file.delete.delay.ms. */
  async deleteLog(topicId: Uuid, partition: number): Promise<void> {
    await this.#remove(topicId, partition, "delete");
  }

  /**
   * Creates an empty copy in another log directory, or returns the existing one; the caller fills it with `copyStep`. Throws
   * LOG_DIR_NOT_FOUND, INVALID_TOPIC_EXCEPTION (the name is too long), or KAFKA_STORAGE_ERROR if any directory is offline, since that may
   * have a copy already.
   */
  createFutureLog(topicId: Uuid, partition: number, directory: string): Promise<PartitionLog> {
    return this.#ofLog(topicId, partition, async (current) => {
      const existing = this.#futures.of(current.topic, partition);
      if (existing?.directory === resolve(directory)) return existing;
      const target = this.#choose(directory);
      assert(
        !existing && current.directory !== target.path,
        `${current.path}: it is in that directory, or moves to another one`,
      );
      const failed = this.#directories.find(({ offline }) => offline);
      if (failed) throw failed.offline!;
      return this.#futures.create(target, current, topicId);
    });
  }

  /** Deletes the copy, if there is one. */
  async dropFutureLog(topicId: Uuid, partition: number): Promise<void> {
    const future = this.futureLog(topicId, partition);
    if (!future) return;
    await this.#inTurn(partitionDirectory(future.topic, partition), async () => {
      if (this.futureLog(topicId, partition) === future) await this.#futures.drop(this.#directoryOf(future), future);
    });
  }

  /**
   * Replaces the current log, if there is one, by its copy. The caller makes sure that the copy is complete. The copy is closed, renamed
   * and loaded as a new `PartitionLog`.
   *
   * The old log is renamed to `-delete` first, so that two directories never have a current log; Kafka uses the other order, and refuses to
   * start if it was stopped in between. If this is interrupted and only the copy is left, call it again after the restart.
   * Throws KAFKA_STORAGE_ERROR if one of the two directories has failed.
   */
  promoteFutureLog(topicId: Uuid, partition: number): Promise<PartitionLog> {
    const future = this.futureLog(topicId, partition);
    assert(future, `no future log of ${topicId}:${partition}`);
    return this.#inTurn(partitionDirectory(future.topic, partition), () => this.#promote(future));
  }

  /** Removes a log that the cluster does not know, and renames its directory to `-stray`. Returns the new path. */
  setAside(topicId: Uuid, partition: number): Promise<string | undefined> {
    return this.#remove(topicId, partition, "stray");
  }

  /** Deletes a directory that `setAside` has returned. */
  deleteStray(path: string): void {
    this.#directories.find((directory) => isWithin(path, directory.path))?.deleteLater([path], 0);
  }

  /** Deletes expired segments of all logs. Returns their number. */
  async runRetention(nowMs: number, limit?: (log: PartitionLog, offset: number) => number): Promise<number> {
    let deleted = 0;
    for (const log of [...this.#byName.values(), ...this.#futures.all()]) {
      await this.#pacer.next();
      deleted += (await this.#ignoringFailures(() => log.retentionStep(nowMs, limit?.bind(null, log)))) ?? 0;
    }
    return deleted;
  }

  /** Flushes the logs whose flush.ms has passed. */
  async runFlushes(nowMs: number): Promise<void> {
    const due: PartitionLog[] = [];
    for (const log of this.#byName.values()) if (log.isFlushDue(nowMs)) due.push(log);
    await forEachLimited(due, FILES_AT_ONCE, (log) => this.#ignoringFailures(() => log.flush()));
  }

  /** Writes the recovery points, high watermarks and log start offsets of all directories. */
  async writeCheckpoints(): Promise<void> {
    await Promise.all(this.#directories.map((directory) => this.#ignoringFailures(() => directory.checkpoint())));
  }

  /** Deletes the files whose delay has passed, and without delay those on a full disk. */
  async runDeletions(nowMs: number): Promise<void> {
    const full = this.#directories.filter(({ reserve }) => reserve.isFull);
    await this.#deletions.step(nowMs, (path) => full.some((directory) => isWithin(path, directory.path)));
  }

  /** Measures the free space of the directories, and maintains their reserves. Call this about once a second. */
  async checkSpace(): Promise<void> {
    await Promise.all(this.#directories.flatMap(({ offline, reserve }) => (offline ? [] : [reserve.check()])));
  }

  /** Prepares a stop: writes that wait for space fail from now on, and take their directory offline. */
  stopWaitingForSpace(): void {
    this.#environment.disk.stopWaitingForSpace();
  }

  /** Frees half of the idle read buffers. Called periodically, so that an idle store keeps none. */
  shrinkBuffers(): void {
    this.#environment.buffers.shrink();
  }

  /** Returns the open files, and the bytes that wait to be deleted or written, for metrics. */
  stats(): { openFiles: number; pendingDeletions: number; tailCacheBytes: number; queuedBytes: number } {
    let queuedBytes = 0;
    for (const log of this.#byName.values()) queuedBytes += log.queuedBytes;
    for (const log of this.#futures.all()) queuedBytes += log.queuedBytes;
    return {
      openFiles: this.#environment.files.openCount,
      pendingDeletions: this.#deletions.size,
      tailCacheBytes: this.#environment.tails.sizeBytes,
      queuedBytes,
    };
  }

  /**
   * Stops cleanly: flushes every log, writes checkpoints and the marker file, and releases the locks. The next start then needs no
   * recovery. `brokerEpoch`: that of the last registration, -1 for none.
   */
  async close(brokerEpoch = -1, onLogClosed?: () => void): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    this.stopWaitingForSpace();
    await Promise.all([...this.#pending.values()].map((pending) => pending.catch(() => undefined)));
    const logs = [...this.#byName.values(), ...this.#futures.all()];
    const failures = new Map<LogDirectory, unknown>();
    await forEachLimited(logs, FILES_AT_ONCE, async (log) => {
      const directory = this.#directoryOf(log);
      if (directory.offline) return;
      await log.close().catch((error: unknown) => failures.set(directory, error));
      onLogClosed?.();
    });
    for (const directory of this.#directories) {
      if (!directory.offline && !failures.has(directory)) {
        await directory.guard("Closing", directory.path, async () => {
          await directory.checkpoint();
          await directory.markCleanStop(brokerEpoch);
        });
      }
      await directory.unlock();
    }
    await this.#closeFiles();
    for (const error of failures.values()) if (!(error instanceof StorageError)) throw error;
  }

  async #closeFiles(): Promise<void> {
    this.#environment.disk.setCache(undefined);
    await this.#environment.files.closeAll();
  }

  /**
   * Called before a write waits for space. It throws for writes whose failure lets space be freed: those of a compaction, of an
   * inventory, and to a log that is being deleted.
   */
  #onNoSpace(path: string): void {
    if (path.endsWith(FileSuffix.cleaned)) throw new CleaningAborted(path);
    if (basename(path).startsWith(INVENTORY_FILE)) throw new NoSpaceForInventory();
    if ([...this.#retiring].some((directory) => isWithin(path, directory))) {
      throw new StorageError(KafkaError.UNKNOWN_TOPIC_OR_PARTITION, path, `the log of ${path} was deleted`);
    }
    void this.runDeletions(this.#environment.clock.nowMs());
  }

  async #create(log: NewLog): Promise<PartitionLog> {
    const name = partitionDirectory(log.topic, log.partition);
    const existing = this.#byName.get(name);
    if (existing?.topicId !== undefined && existing.topicId !== log.topicId) {
      throw new StorageError(
        KafkaError.INCONSISTENT_TOPIC_ID,
        existing.path,
        `${existing.path} has topic id ${existing.topicId}, not ${log.topicId}`,
      );
    }
    if (existing?.topicId !== undefined) return existing;
    const directory = existing ? this.#directoryOf(existing) : this.#choose(log.directory);
    const { disk } = this.#environment;
    let path = join(directory.path, name);
    try {
      await directory.creations.run(async () => {
        path = existing?.path ?? (await createLogDirectory(disk, directory.path, log));
        await directory.topicIds.write(path, log.topicId);
      });
    } catch (error) {
      throw directory.fail("Creating a log", path, error);
    }
    if (existing) {
      existing.adoptTopicId(log.topicId);
      existing.config = log.config;
      this.#logs.set(keyOf(log.topicId, log.partition), existing);
      return existing;
    }
    const { topic, partition, topicId, config } = log;
    const loaded = emptyLog(this.#environment, { topic, partition, topicId, path, config });
    const created = new PartitionLog(this.#environment, directory, loaded);
    this.#admit(directory, created);
    return created;
  }

  async #remove(topicId: Uuid, partition: number, state: "delete" | "stray"): Promise<string | undefined> {
    const log = this.log(topicId, partition);
    if (!log) return undefined;
    return this.#inTurn(partitionDirectory(log.topic, partition), async () => {
      if (this.log(topicId, partition) !== log) return undefined;
      const directory = this.#directoryOf(log);
      this.#logs.delete(keyOf(topicId, partition));
      const future = this.futureLog(topicId, partition);
      // The copy is deleted first: if a crash left only the copy, the next start would use it as the log.
      if (future) await this.#futures.drop(this.#directoryOf(future), future);
      const path = await this.#retire(directory, log, state);
      await this.#ignoringFailures(() => directory.checkpoint());
      return path;
    });
  }

  async #retire(directory: LogDirectory, log: PartitionLog, state: "delete" | "stray"): Promise<string> {
    this.#retiring.add(log.path);
    directory.topicIds.forget(log.topicId);
    await this.#pacer.next();
    await log.retire().finally(() => this.#retiring.delete(log.path));
    const path = await setAsideAs(this.#environment, directory, log, { state, delayMs: log.config.fileDeleteDelayMs });
    this.#byName.delete(partitionDirectory(log.topic, log.partition));
    directory.logs.delete(log);
    return path;
  }

  async #promote(future: PartitionLog): Promise<PartitionLog> {
    const { topic, partition, topicId, logStartOffset } = future;
    const name = partitionDirectory(topic, partition);
    const home = this.#directoryOf(future);
    const current = this.#byName.get(name);
    const { config, highWatermark } = current ?? future;
    const cleanOffset = this.#futures.cleanOffsetOf(future);
    // The copy and its name are synced before the current log is removed.
    await future.close();
    await future.retire();
    this.#futures.remove(home, future);
    if (home.offline) throw home.offline;
    const left = current && this.#directoryOf(current);
    if (current && left) {
      this.#logs.delete(keyOf(topicId!, partition));
      await this.#retire(left, current, "delete");
      if (left.offline) throw left.offline;
    }
    const promoted = await home.guard("Moving a log", future.path, async () => {
      const { disk } = this.#environment;
      const path = await pathOfNewLog(disk, home.path, future);
      await writeTopicName(disk, future.path, topic, basename(path));
      await disk.rename(future.path, path);
      await disk.syncDirectory(home.path);
      const found = { topic, partition, topicId, path, config, highWatermark, logStartOffset, cleanOffset };
      const loaded = await loadLog(this.#environment, home, {
        ...found,
        recoveryPoint: 0,
        cleanStop: true,
        hasInventories: true,
      });
      return new PartitionLog(this.#environment, home, loaded);
    });
    if (!promoted) throw home.offline!;
    this.#admit(home, promoted);
    for (const directory of left ? [home, left] : [home]) {
      await this.#ignoringFailures(() => directory.checkpoint());
      await this.#ignoringFailures(() => directory.checkpointCleaner());
    }
    return promoted;
  }

  /** Runs work on a log after earlier operations. Rejects with UNKNOWN_TOPIC_OR_PARTITION if there is no such log then. */
  #ofLog<T>(topicId: Uuid, partition: number, work: (log: PartitionLog) => Promise<T>): Promise<T> {
    const log = this.log(topicId, partition);
    const gone = new StorageError(KafkaError.UNKNOWN_TOPIC_OR_PARTITION, "", `no log of ${topicId}:${partition}`);
    if (!log) return Promise.reject(gone);
    return this.#inTurn(partitionDirectory(log.topic, partition), () => {
      const current = this.log(topicId, partition);
      return current ? work(current) : Promise.reject(gone);
    });
  }

  #admit(directory: LogDirectory, log: PartitionLog): void {
    this.#byName.set(partitionDirectory(log.topic, log.partition), log);
    if (log.topicId !== undefined) this.#logs.set(keyOf(log.topicId, log.partition), log);
    directory.logs.add(log);
  }

  #choose(wanted: string | undefined): LogDirectory {
    const working = this.#directories.filter((directory) => !directory.offline);
    if (wanted !== undefined) {
      const directory = this.#directories.find(({ path }) => path === resolve(wanted));
      if (!directory) throw new StorageError(KafkaError.LOG_DIR_NOT_FOUND, wanted, `${wanted} is not in log.dirs`);
      if (directory.offline) throw directory.offline;
      return directory;
    }
    const first = working[0];
    if (!first) throw this.#directories[0]!.offline!;
    return working.reduce((best, one) => (one.logs.size < best.logs.size ? one : best), first);
  }

  #directoryOf(log: PartitionLog): LogDirectory {
    const directory = this.#directories.find(({ path }) => path === log.directory);
    assert(directory, `${log.path} is in no known directory`);
    return directory;
  }

  /** Runs the operations for one name one after another. */
  #inTurn<T>(name: string, work: () => Promise<T>): Promise<T> {
    if (this.#closed) {
      return Promise.reject(new StorageError(KafkaError.KAFKA_STORAGE_ERROR, name, `the store is closed: ${name}`));
    }
    const key = foldCase(name);
    const before = this.#pending.get(key) ?? Promise.resolve();
    const turn = before.catch(() => undefined).then(work);
    this.#pending.set(key, turn);
    const clear = (): void => {
      if (this.#pending.get(key) === turn) this.#pending.delete(key);
    };
    turn.then(clear, clear);
    return turn;
  }

  /** Ignores storage errors: an event has reported them, and the loop over the other logs continues. */
  async #ignoringFailures<T>(work: () => Promise<T>): Promise<T | undefined> {
    try {
      return await work();
    } catch (error) {
      if (error instanceof StorageError) return undefined;
      throw error;
    }
  }
}

/** Throws if two log directories have the same directory.id. */
function refuseCopies(directories: readonly LogDirectory[]): void {
  const seen = new Map<Uuid, string>();
  for (const { path, directoryId } of directories) {
    if (directoryId === undefined) continue;
    const other = seen.get(directoryId);
    if (other !== undefined) {
      const message = `${path} and ${other} have the same directory.id; one is a copy of the other: remove it from log.dirs`;
      throw new StorageError(KafkaError.KAFKA_STORAGE_ERROR, path, message);
    }
    seen.set(directoryId, path);
  }
}

function keyOf(topicId: Uuid, partition: number): string {
  return `${topicId}:${partition}`;
}
