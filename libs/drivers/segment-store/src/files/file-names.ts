/**
 * Names in a Kafka log directory. Source: org.apache.kafka.storage.internals.log.LogFileUtils and LocalLog.
 */
export const FileSuffix = {
  log: ".log",
  index: ".index",
  timeIndex: ".timeindex",
  txnIndex: ".txnindex",
  snapshot: ".snapshot",
  deleted: ".deleted",
  cleaned: ".cleaned",
  swap: ".swap",
} as const;

export const LEADER_EPOCH_FILE = "leader-epoch-checkpoint";
export const PARTITION_METADATA_FILE = "partition.metadata";
/** Moldau's own file in the directory of a log. Kafka ignores it. */
export const INVENTORY_FILE = "segment-inventory";
export const RECOVERY_POINT_FILE = "recovery-point-offset-checkpoint";
export const HIGH_WATERMARK_FILE = "replication-offset-checkpoint";
export const LOG_START_FILE = "log-start-offset-checkpoint";
export const CLEANER_OFFSET_FILE = "cleaner-offset-checkpoint";
export const META_PROPERTIES_FILE = "meta.properties";
export const CLEAN_SHUTDOWN_FILE = ".kafka_cleanshutdown";
/** The log of Kafka's controllers, beside the partitions if a node is both. The store ignores it. */
export const CLUSTER_METADATA_DIRECTORY = "__cluster_metadata-0";

/** File systems allow 255 bytes in a name. */
const MAX_NAME_LENGTH = 255;

/** An offset as the 20 digits that name a segment's files. */
export function offsetDigits(offset: number): string {
  return String(offset).padStart(20, "0");
}

export type SegmentFileKind = "log" | "index" | "timeIndex" | "txnIndex" | "snapshot";
export type TemporarySuffix = "deleted" | "cleaned" | "swap";

export interface SegmentFileName {
  baseOffset: number;
  kind: SegmentFileKind;
  /** Set while the file is being deleted, or is being swapped in after compaction. */
  temporary: TemporarySuffix | undefined;
}

const SEGMENT_FILE = /^(\d{20})\.(log|index|timeindex|txnindex|snapshot)(?:\.(deleted|cleaned|swap))?$/;
const KINDS: Record<string, SegmentFileKind> = {
  log: "log",
  index: "index",
  timeindex: "timeIndex",
  txnindex: "txnIndex",
  snapshot: "snapshot",
};

/** Returns undefined for names of other files. */
export function parseSegmentFileName(name: string): SegmentFileName | undefined {
  const match = SEGMENT_FILE.exec(name);
  if (!match) return undefined;
  const baseOffset = Number(match[1]);
  if (!Number.isSafeInteger(baseOffset)) return undefined;
  return { baseOffset, kind: KINDS[match[2]!]!, temporary: match[3] as TemporarySuffix | undefined };
}

export function segmentFileName(baseOffset: number, kind: SegmentFileKind): string {
  return offsetDigits(baseOffset) + FileSuffix[kind];
}

/** `live`: an ordinary log. `future`: a copy that will replace the log (KIP-113). `stray`: the cluster does not know it. */
export type DirectoryState = "live" | "delete" | "future" | "stray";

export interface PartitionDirectoryName {
  topic: string;
  partition: number;
  state: DirectoryState;
}

const MARKED_DIRECTORY = /^(.+)-(\d+)\.[0-9a-f]{32}-(delete|future|stray)$/;
const LIVE_DIRECTORY = /^(.+)-(\d+)$/;

/** Returns undefined for names of other directories. */
export function parsePartitionDirectory(name: string): PartitionDirectoryName | undefined {
  const marked = MARKED_DIRECTORY.exec(name);
  if (marked) return { topic: marked[1]!, partition: Number(marked[2]), state: marked[3] as DirectoryState };
  const live = LIVE_DIRECTORY.exec(name);
  if (live && Number.isSafeInteger(Number(live[2]))) {
    return { topic: live[1]!, partition: Number(live[2]), state: "live" };
  }
  return undefined;
}

export function partitionDirectory(topic: string, partition: number): string {
  return `${topic}-${partition}`;
}

/**
 * `topic-partition.<unique>-delete|stray`, with the topic shortened if the name would be too long. `unique` is 32 hexadecimal digits, so
 * that a topic may be created and deleted again before the files of the first one are gone.
 */
export function markedDirectory(topic: string, partition: number, unique: string, state: "delete" | "stray"): string {
  const tail = `-${partition}.${unique}-${state}`;
  return topic.slice(0, MAX_NAME_LENGTH - tail.length) + tail;
}

/** `topic-partition.<unique>-future`; undefined if the topic's name is too long for that (KAFKA-4893). */
export function futureDirectory(topic: string, partition: number, unique: string): string | undefined {
  const name = `${topic}-${partition}.${unique}-future`;
  return name.length > MAX_NAME_LENGTH ? undefined : name;
}
