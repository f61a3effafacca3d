import { KafkaError, type Uuid, ZERO_UUID } from "@moldau/base";
import type { RoleContext } from "@moldau/host";
import {
  type DirectoryStatus,
  type LogStore,
  type NewLog,
  type PartitionLog,
  StorageError,
} from "@moldau/segment-store";
import type { DirectoryMoves } from "./directory-moves";

interface LogPlacementOptions {
  readonly context: RoleContext<"broker">;
  readonly store: LogStore;
  readonly moves: DirectoryMoves;
  /** Resolves when the metadata include this incarnation's registration. */
  readonly registered: Promise<void>;
  /** Aborted when the broker stops. */
  readonly signal: AbortSignal;
}

/** Decides whether a replica gets a new log, and in which of the broker's log directories (KIP-858). */
export class LogPlacement {
  readonly #options: LogPlacementOptions;
  /** How many logs are being created, by directory. */
  readonly #creating = new Map<string, number>();

  constructor(options: LogPlacementOptions) {
    this.#options = options;
  }

  /**
   * Whether a replica without a log on this broker may get a new one. It may not while its log directory is offline: with an empty
   * log this broker would count as a replica that has the records. A complete copy from an interrupted move between directories becomes
   * the log. Source: Partition.createLogInAssignedDirectoryId, LogManager.recoverAbandonedFutureLogs.
   */
  async mayOpen(topicId: Uuid, partition: number): Promise<boolean> {
    const { context, store, registered, signal } = this.#options;
    if (store.log(topicId, partition)) return true;
    const copy = store.futureLog(topicId, partition);
    const isAnyOffline = () => store.directories().some(({ offline }) => offline !== undefined);
    if (!copy && !isAnyOffline()) return true;
    // Metadata from before this start may name an older directory.
    await registered;
    const assignedId = this.#directoryOf(topicId, partition);
    if (signal.aborted || assignedId === undefined) return false;
    const isOnline = store.directories().some(({ directoryId, offline }) => directoryId === assignedId && !offline);
    if (!isOnline && isAnyOffline() && assignedId !== ZERO_UUID) {
      const paths = store.directories().flatMap(({ path, offline }) => (offline ? path : []));
      const message = `its log is in an offline directory (${paths.join(", ")})`;
      throw new StorageError(KafkaError.KAFKA_STORAGE_ERROR, paths[0]!, message);
    }
    if (copy && store.futureLog(topicId, partition)) {
      context.telemetry.log.info(
        { path: copy.path },
        "a move between log directories was interrupted; its copy becomes the log",
      );
      await store.promoteFutureLog(topicId, partition);
    }
    return true;
  }

  /**
   * Creates the log in the directory that AlterReplicaLogDirs asked for, else in the one that the controller knows, else in the
   * working directory with the fewest logs, preferring those with space. Logs that are being created count too, since a topic's partitions arrive together.
   */
  async createLog(log: NewLog): Promise<PartitionLog> {
    const { store, moves } = this.#options;
    const existing = store.logByName(log.topic, log.partition);
    // A log of another topic with this name is being deleted.
    if (existing && (existing.topicId ?? log.topicId) === log.topicId) return store.createLog(log);
    const working = store.directories().filter(({ offline }) => !offline);
    const wanted = moves.takePreferred(log.topic, log.partition);
    const assignedId = this.#directoryOf(log.topicId, log.partition);
    const given =
      working.find(({ path }) => path === wanted) ?? working.find(({ directoryId }) => directoryId === assignedId);
    if (given) return store.createLog({ ...log, directory: given.path });
    const load = ({ path, logCount }: DirectoryStatus) => logCount + (this.#creating.get(path) ?? 0);
    const [least] = working.sort((a, b) => Number(a.isFull) - Number(b.isFull) || load(a) - load(b));
    if (!least) return store.createLog(log);
    const { path } = least;
    this.#creating.set(path, (this.#creating.get(path) ?? 0) + 1);
    try {
      return await store.createLog({ ...log, directory: path });
    } finally {
      this.#creating.set(path, this.#creating.get(path)! - 1);
    }
  }

  /** The log directory of this broker's replica in the metadata; undefined if this broker has none. */
  #directoryOf(topicId: Uuid, partition: number): Uuid | undefined {
    const { observer, nodeId } = this.#options.context;
    const image = observer.image.partition(topicId, partition);
    const index = image?.replicas.indexOf(nodeId) ?? -1;
    return index < 0 ? undefined : (image?.directories[index] ?? ZERO_UUID);
  }
}
