import { KafkaError, randomUuid, type Uuid } from "@moldau/base";
import { join } from "node:path";
import {
  readMetaProperties,
  readOffsets,
  writeCleanShutdown,
  writeMetaProperties,
  writeOffsets,
  type MetaProperties,
  type PartitionOffset,
} from "../files/checkpoint-files";
import { Coalesced } from "../coalesced";
import type { DeletionQueue } from "./deletion-queue";
import type { LogHome } from "../environment";
import type { StoreEnvironment } from "../environment";
import {
  CLEAN_SHUTDOWN_FILE,
  CLEANER_OFFSET_FILE,
  CLUSTER_METADATA_DIRECTORY,
  HIGH_WATERMARK_FILE,
  META_PROPERTIES_FILE,
  parsePartitionDirectory,
  RECOVERY_POINT_FILE,
} from "../files/file-names";
import {
  DirectoryInUseError,
  type DiskReserve,
  FILES_AT_ONCE,
  type HeldLock,
  makeDurableDirectory,
  readText,
  replaceFile,
  writeFile,
} from "@moldau/disk";
import { Semaphore } from "@moldau/timers";
import type { PartitionLog } from "../log/partition-log";
import { LogStartCheckpoint, type LogStarts } from "./log-start-checkpoint";
import { OffsetCheckpoint } from "./offset-checkpoint";
import { errnoOf, isMissing, StorageError, storageFailure } from "../storage-error";
import { TopicIdFiles } from "./topic-id-files";

/** The cluster and node that the store belongs to. */
export interface DirectoryIdentity {
  clusterId: string;
  nodeId: number;
}

/**
 * After these errors at the start, the broker runs without the directory. Others, such as wrong paths or permissions, are mistakes in the
 * configuration, and the start fails. In use, any I/O error that `ResilientDisk` does not overcome takes the directory offline.
 */
const DISK_FAULTS = new Set(["EIO", "ENOSPC", "EROFS", "EDQUOT", "ENXIO", "ENODEV", "ESTALE", "EUCLEAN"]);

/** The contents of the checkpoint files, by `topic-partition`. */
export interface Checkpoints extends LogStarts {
  recoveryPoints: ReadonlyMap<string, number>;
  highWatermarks: ReadonlyMap<string, number>;
  cleanOffsets: ReadonlyMap<string, number>;
}

/** One of the log.dirs: its identity, lock and checkpoints, and whether it is online. */
export class LogDirectory implements LogHome {
  readonly path: string;
  readonly reserve: DiskReserve;
  readonly logs = new Set<PartitionLog>();
  /** Limits the logs that are created at a time, so that the first ones are usable early. */
  readonly creations = new Semaphore(FILES_AT_ONCE);
  readonly topicIds: TopicIdFiles;
  /**
   * Whether the logs' inventories, the files that list their segments, were valid at the start. They are not if Kafka or a
   * release without them has used the directory since.
   */
  #hasInventories = false;
  readonly #logStarts: LogStartCheckpoint;
  readonly #checkpoints: readonly OffsetCheckpoint[];
  #directoryId: Uuid | undefined;
  readonly #environment: StoreEnvironment;
  readonly #deletions: DeletionQueue;
  readonly #saveCheckpoints: Coalesced;
  readonly #saveCleanOffsets: Coalesced;
  readonly #saveNames: Coalesced;
  #offline: StorageError | undefined;
  #lock: HeldLock | undefined;
  /** Checkpoints are written only when all logs are loaded: the files would lose the entries of the others. */
  #loaded = false;

  constructor(environment: StoreEnvironment, deletions: DeletionQueue, path: string) {
    this.path = path;
    this.topicIds = new TopicIdFiles(environment.disk);
    this.reserve = environment.disk.reserveOf(path)!;
    this.#environment = environment;
    this.#deletions = deletions;
    this.#logStarts = new LogStartCheckpoint(path);
    this.#checkpoints = [
      new OffsetCheckpoint(join(path, RECOVERY_POINT_FILE), (log) => log.recoveryPoint),
      new OffsetCheckpoint(join(path, HIGH_WATERMARK_FILE), (log) => log.highWatermark),
    ];
    this.#saveCheckpoints = new Coalesced(() => this.#writeCheckpoints());
    this.#saveCleanOffsets = new Coalesced(() => this.#writeCleanOffsets());
    this.#saveNames = new Coalesced(() => this.#environment.disk.syncDirectory(this.path));
  }

  /** Syncs the directory itself, so that the names of new logs are durable. Concurrent callers share a sync. */
  syncNames(): Promise<void> {
    return this.#saveNames.run();
  }

  /** Undefined if the directory could not be read yet. */
  get directoryId(): Uuid | undefined {
    return this.#directoryId;
  }

  get offline(): StorageError | undefined {
    return this.#offline;
  }

  /** Takes the directory offline after an I/O error, and returns the error for all further operations. */
  fail(doing: string, path: string, error: unknown): StorageError {
    if (this.#offline) return this.#offline;
    const why = storageFailure(path, doing, error);
    this.#offline = new StorageError(
      KafkaError.KAFKA_STORAGE_ERROR,
      this.path,
      `the log directory ${this.path} is offline: ${why.message}`,
      error,
    );
    this.#environment.emit({ type: "directoryOffline", directory: this.path, error: this.#offline });
    return this.#offline;
  }

  /**
   * Checks whether the directory can be used, and writes nothing: all directories are checked first, so that a wrong `log.dirs` does no
   * harm. Throws a StorageError that says what to do. A disk error takes only this directory offline.
   */
  async inspect(identity: DirectoryIdentity): Promise<MetaProperties | undefined> {
    const { disk } = this.#environment;
    try {
      await makeDurableDirectory(disk, this.path);
      const path = join(this.path, META_PROPERTIES_FILE);
      const text = await readText(disk, path).catch((error: unknown) => {
        if (isMissing(error)) return undefined;
        throw error;
      });
      if (text === undefined) {
        await this.#refuseWithoutIdentity();
        return undefined;
      }
      const meta = readMetaProperties(text);
      if (!meta)
        throw this.#refusal(`${path} is unreadable; restore it, or move the directory away if its data is not needed`);
      if (meta.clusterId !== identity.clusterId) {
        throw this.#refusal(
          `${this.path} belongs to cluster ${meta.clusterId}, but this is cluster ${identity.clusterId}; ` +
            "choose another directory (log.dirs), or start the cluster that it belongs to",
        );
      }
      if (meta.nodeId !== identity.nodeId) {
        throw this.#refusal(
          `${this.path} belongs to node ${meta.nodeId}, but this is node ${identity.nodeId}; correct node.id or log.dirs`,
        );
      }
      this.#directoryId = meta.directoryId;
      return { ...identity, directoryId: meta.directoryId ?? randomUuid(this.#environment.random) };
    } catch (error) {
      if (error instanceof StorageError) throw error;
      if (DISK_FAULTS.has(errnoOf(error) ?? "")) {
        this.fail("Opening the directory", this.path, error);
        return undefined;
      }
      const why = error instanceof Error ? error.message : String(error);
      throw this.#refusal(`the data directory ${this.path} cannot be used (${why}); check path and permissions`, error);
    }
  }

  /** Locks the directory, and writes `meta.properties` if it is new. */
  async acquire(identity: DirectoryIdentity, found: MetaProperties | undefined): Promise<void> {
    const { disk, clock } = this.#environment;
    await this.guard("Opening the directory", this.path, async () => {
      this.#lock = await disk.lock(this.path).catch((error: unknown) => {
        throw error instanceof DirectoryInUseError ? this.#refusal(error.message, error) : error;
      });
      if (found && this.#directoryId) return;
      const meta = found ?? { ...identity, directoryId: randomUuid(this.#environment.random) };
      const writtenOn = new Date(clock.nowMs()).toUTCString();
      await replaceFile(disk, join(this.path, META_PROPERTIES_FILE), writeMetaProperties(meta, writtenOn));
      this.#directoryId = meta.directoryId;
    });
  }

  async hadCleanStop(): Promise<boolean> {
    return this.#environment.disk.facts(join(this.path, CLEAN_SHUTDOWN_FILE)).then(
      () => true,
      (error: unknown) => {
        if (isMissing(error)) return false;
        throw error;
      },
    );
  }

  /** From now on, a stop without `close` counts as unclean. */
  async forgetCleanStop(): Promise<void> {
    await this.#environment.disk.unlink(join(this.path, CLEAN_SHUTDOWN_FILE)).catch((error: unknown) => {
      if (!isMissing(error)) throw error;
    });
    if (!this.#hasInventories && this.reserve.hasSpaceFor("system"))
      await this.#logStarts.capture([...this.logs])(this.#environment.disk);
    await this.#environment.disk.syncDirectory(this.path);
    this.#loaded = true;
  }

  async readCheckpoints(): Promise<Checkpoints> {
    const read = async (name: string): Promise<Map<string, number>> => {
      const text = await readText(this.#environment.disk, join(this.path, name)).catch((error: unknown) => {
        if (isMissing(error)) return undefined;
        throw error;
      });
      // An unreadable file counts as empty: recovery then reads more than necessary, and loses nothing.
      const entries = text === undefined ? [] : (readOffsets(text) ?? []);
      return new Map(entries.map((entry) => [`${entry.topic}-${entry.partition}`, entry.offset]));
    };
    const [recoveryPoints, highWatermarks, logStarts, cleanOffsets] = await Promise.all([
      read(RECOVERY_POINT_FILE),
      read(HIGH_WATERMARK_FILE),
      this.#logStarts.read(this.#environment),
      read(CLEANER_OFFSET_FILE),
    ]);
    this.#hasInventories = logStarts.hasInventories;
    return { recoveryPoints, highWatermarks, cleanOffsets, ...logStarts };
  }

  checkpoint(): Promise<void> {
    if (this.#offline) return Promise.reject(this.#offline);
    return this.#loaded ? this.#saveCheckpoints.run() : Promise.resolve();
  }

  checkpointCleaner(): Promise<void> {
    if (this.#offline) return Promise.reject(this.#offline);
    return this.#loaded ? this.#saveCleanOffsets.run() : Promise.resolve();
  }

  deleteLater(paths: readonly string[], delayMs: number): void {
    this.#deletions.add(paths, this.#environment.clock.nowMs() + delayMs);
  }

  /** The last step of a clean stop. */
  async markCleanStop(brokerEpoch: number): Promise<void> {
    const bytes = Buffer.from(writeCleanShutdown(brokerEpoch));
    await writeFile(this.#environment.disk, join(this.path, CLEAN_SHUTDOWN_FILE), bytes, true);
    await this.#environment.disk.syncDirectory(this.path);
  }

  async unlock(): Promise<void> {
    await this.#saveCheckpoints.idle();
    await this.#saveCleanOffsets.idle();
    // If the disk has failed, the lock cannot be removed, but no other process can take it either.
    await this.#lock?.release().catch(() => undefined);
    this.#lock = undefined;
  }

  /** Runs work on this directory. An I/O error takes the directory offline, and the result is undefined. */
  async guard<T>(doing: string, path: string, work: () => Promise<T>): Promise<T | undefined> {
    if (this.#offline) return undefined;
    try {
      return await work();
    } catch (error) {
      if (this.#offline) return undefined;
      if (error instanceof StorageError || errnoOf(error) === undefined) throw error;
      this.fail(doing, path, error);
      return undefined;
    }
  }

  async #writeCheckpoints(): Promise<void> {
    const logs = [...this.logs];
    const writes = this.#checkpoints.map((checkpoint) => checkpoint.capture(logs));
    const writeStarts = this.#logStarts.capture(logs);
    const { disk } = this.#environment;
    try {
      // The writes are sequential: a busy file system may take half a second to create a file, and in parallel three threads of
      // the pool would wait for it.
      for (const write of writes) await write(disk);
      // This file is always written, so that an idle broker notices a failed disk.
      await writeStarts(disk);
      await disk.syncDirectory(this.path);
    } catch (error) {
      throw this.fail("Writing checkpoints", this.path, error);
    }
  }

  async #writeCleanOffsets(): Promise<void> {
    const offsets: PartitionOffset[] = [];
    for (const { topic, partition, cleanOffset } of this.logs) {
      if (cleanOffset !== undefined) offsets.push({ topic, partition, offset: cleanOffset });
    }
    try {
      await replaceFile(this.#environment.disk, join(this.path, CLEANER_OFFSET_FILE), writeOffsets(offsets));
    } catch (error) {
      throw this.fail("Writing the cleaner's checkpoint", this.path, error);
    }
  }

  /** Rejects a directory with partitions but no meta.properties, because their cluster is unknown. */
  async #refuseWithoutIdentity(): Promise<void> {
    const entries = await this.#environment.disk.list(this.path);
    const orphan = entries.find(
      ({ name, isDirectory }) =>
        isDirectory && name !== CLUSTER_METADATA_DIRECTORY && parsePartitionDirectory(name)?.state === "live",
    );
    if (!orphan) return;
    throw this.#refusal(
      `${this.path} has partitions (${orphan.name}) but no ${META_PROPERTIES_FILE}; restore that file or choose an empty directory`,
    );
  }

  #refusal(message: string, cause?: unknown): StorageError {
    return new StorageError(KafkaError.KAFKA_STORAGE_ERROR, this.path, message, cause);
  }
}
