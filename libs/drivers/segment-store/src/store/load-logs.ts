// The start of a store: finds the logs in all directories, loads them, and reports those that the checkpoints list but that are missing.
import { KafkaError } from "@moldau/base";
import { join } from "node:path";
import { forEachLimited } from "@moldau/timers";
import type { StoreEnvironment } from "../environment";
import {
  CLUSTER_METADATA_DIRECTORY,
  parsePartitionDirectory,
  partitionDirectory,
  type PartitionDirectoryName,
} from "../files/file-names";
import { defaultLogConfig } from "../log/log-config";
import { PartitionLog } from "../log/partition-log";
import { loadLog, loadTopicId } from "../recovery/log-loader";
import { type FoundDirectory, lostLogs } from "../recovery/lost-logs";
import { StorageError } from "../storage-error";
import type { FutureLogs } from "./future-logs";
import type { Checkpoints, LogDirectory } from "./log-directory";
import { readTopicName } from "./log-names";
import type { LogStoreOptions } from "./log-store-options";

const PARALLEL_LOADS = 64;

/** The store that is being filled. */
interface OpeningStore {
  readonly environment: StoreEnvironment;
  readonly directories: readonly LogDirectory[];
  /** The logs that were admitted, by `topic-partition`. */
  readonly byName: ReadonlyMap<string, PartitionLog>;
  readonly futures: FutureLogs;
  admit(directory: LogDirectory, log: PartitionLog): void;
  directoryOf(log: PartitionLog): LogDirectory;
}

/** The directory of a log or of its copy, with what its log directory has stored about the last run. */
interface FoundLog extends PartitionDirectoryName {
  readonly directory: LogDirectory;
  readonly path: string;
  readonly cleanStop: boolean;
  readonly checkpoints: Checkpoints;
}

/** A disk error takes only its directory offline. Throws a StorageError if two directories have a log of the same partition. */
export async function loadLogs(options: LogStoreOptions, store: OpeningStore): Promise<void> {
  const { environment, directories } = store;
  const startedMs = environment.clock.monotonicMs();
  const logs: FoundLog[] = [];
  const found = new Map<LogDirectory, FoundDirectory>();
  for (const directory of directories) {
    await directory.guard("Reading the directory", directory.path, async () => {
      const cleanStop = await directory.hadCleanStop();
      const checkpoints = await directory.readCheckpoints();
      // These are the partitions whose directories are being moved, deleted or set aside, so their logs do not count as lost.
      const inTransit = new Set<string>();
      found.set(directory, { path: directory.path, cleanStop, checkpoints, inTransit });
      for (const { name, isDirectory } of await environment.disk.list(directory.path)) {
        if (!isDirectory || name === CLUSTER_METADATA_DIRECTORY) continue;
        const path = join(directory.path, name);
        const parsed = parsePartitionDirectory(name);
        if (parsed && parsed.state !== "live") inTransit.add(partitionDirectory(parsed.topic, parsed.partition));
        if (parsed?.state === "live" || parsed?.state === "future") {
          logs.push({ ...parsed, directory, path, cleanStop, checkpoints });
        } else if (parsed?.state === "delete") {
          directory.deleteLater([path], 0);
        } else {
          environment.emit({ type: "directoryIgnored", path, reason: parsed ? "stray" : "notAPartition" });
        }
      }
    });
  }
  environment.emit({ type: "logsFound", total: logs.length });
  let loaded = 0;
  await forEachLimited(logs, Math.max(options.parallelLoads ?? 0, PARALLEL_LOADS), async (log) => {
    await log.directory.guard("Loading a log", log.path, () => loadOne(options, store, log));
    loaded += 1;
    const elapsedMs = environment.clock.monotonicMs() - startedMs;
    environment.emit({ type: "logLoaded", path: log.path, loaded, total: logs.length, elapsedMs });
  });
  for (const directory of directories) {
    if (!directory.offline) reportLostLogs(store, found.get(directory)!);
    await directory.guard("Opening the directory", directory.path, () => directory.forgetCleanStop());
  }
}

async function loadOne(options: LogStoreOptions, store: OpeningStore, found: FoundLog): Promise<void> {
  const { environment } = store;
  const { directory, partition, path, cleanStop, checkpoints } = found;
  const topic = await readTopicName(environment.disk, path);
  if (topic === undefined) return environment.emit({ type: "directoryIgnored", path, reason: "notAPartition" });
  // Checkpoints have no separate names for copies: a directory never has both the log and its copy.
  const name = partitionDirectory(topic, partition);
  const topicId = await loadTopicId(environment, path);
  const loaded = await loadLog(environment, directory, {
    topic,
    partition,
    topicId,
    path,
    cleanStop,
    hasInventories: checkpoints.hasInventories,
    summary: checkpoints.summaries.get(name),
    config: options.configOf?.({ topic, partition, topicId }) ?? defaultLogConfig,
    recoveryPoint: checkpoints.recoveryPoints.get(name) ?? 0,
    logStartOffset: checkpoints.logStarts.get(name) ?? 0,
    highWatermark: checkpoints.highWatermarks.get(name) ?? 0,
    cleanOffset: checkpoints.cleanOffsets.get(name),
  });
  if (found.state === "future") {
    await admitFuture(store, directory, new PartitionLog(environment, directory, loaded));
    return;
  }
  const other = store.byName.get(name);
  if (other) {
    throw new StorageError(
      KafkaError.KAFKA_STORAGE_ERROR,
      path,
      `${name} is in both ${other.directory} and ${directory.path}; move the older one away`,
    );
  }
  store.admit(directory, new PartitionLog(environment, directory, loaded));
}

/**
 * Keeps or drops a future log that was found at startup. If a partition has two copies, because a directory was offline for
 * a time, the longer one is kept.
 */
async function admitFuture(store: OpeningStore, directory: LogDirectory, log: PartitionLog): Promise<void> {
  const { futures } = store;
  const other = futures.of(log.topic, log.partition);
  // Without a topic id its creation was interrupted.
  if (log.topicId === undefined) return futures.drop(directory, log);
  if (other && other.logEndOffset >= log.logEndOffset) return futures.drop(directory, log);
  if (other) await futures.drop(store.directoryOf(other), other);
  futures.add(directory, log);
}

/**
 * Reports the logs that are missing or shorter than their checkpoints. `committedEnds` names those that have lost committed
 * records.
 */
function reportLostLogs({ environment, byName }: OpeningStore, found: FoundDirectory): void {
  const logs = lostLogs(found, byName);
  if (logs.length === 0) return;
  const emptied = logs.filter((name) => !byName.get(name)?.sizeBytes);
  const committedEnds = logs
    .map((log) => ({ log, offset: found.checkpoints.highWatermarks.get(log) ?? 0 }))
    .filter(({ log, offset }) => offset > (byName.get(log)?.logEndOffset ?? 0));
  environment.emit({ type: "logsLost", directory: found.path, logs, emptied, committedEnds });
}
