import type { TimeSource, Random, Uuid } from "@moldau/base";
import type { Disk } from "@moldau/disk";
import type { BatchCodecs, StoreEvent } from "../environment";
import type { LogConfig } from "../log/log-config";
import type { DirectoryIdentity } from "./log-directory";

export interface LogStoreOptions extends DirectoryIdentity {
  /** log.dirs */
  directories: readonly string[];
  clock: TimeSource;
  /** The source of randomness for ids and segment.jitter.ms. Default: Math.random. */
  random?: Random;
  /** Settings for the logs that are loaded at the start. The owner may change `log.config` at any time. */
  configOf?: (log: { topic: string; partition: number; topicId: Uuid | undefined }) => LogConfig;
  /** Needed to search or compact compressed batches. Default: no codecs. */
  batches?: BatchCodecs;
  onEvent?: (event: StoreEvent) => void;
  /**
   * How many large segments are checked in parallel after an unclean stop: num.recovery.threads.per.data.dir times the number of directories. Default:
   * 16.
   */
  parallelLoads?: number;
  /** How many idle files stay open. Default: `Disk.idleFilesMax`, else 512. With fewer files than busy partitions, each write opens one. */
  openFilesMax?: number;
  /** Size of the cache of recent appends, for all logs together. Default 16 MB. */
  tailCacheBytes?: number;
  /** Size of the cache for indexes of closed segments. Default 16 MB. */
  indexCacheBytes?: number;
  /** Size of the cache for transaction indexes of closed segments. Default 8 MB. */
  transactionCacheBytes?: number;
  /** How much memory idle read buffers may keep. Default 32 MB. */
  readBufferBytes?: number;
  /** `isQueueFull` is true when this much waits for the disk in a log. Default 16 MB. */
  writeQueueBytes?: number;
  /** moldau.disk.reserve.bytes. Default: -1, which depends on the size of the disk. */
  reserveBytes?: number;
  /** Default: the real disk. */
  disk?: Disk;
}
