/** A log's settings, named as in Kafka's topic configuration. `defaultLogConfig` has the defaults of Kafka 4.0. */
export interface LogConfig {
  /** segment.bytes */
  segmentBytes: number;
  /** segment.ms */
  segmentMs: number;
  /** segment.jitter.ms */
  segmentJitterMs: number;
  /** segment.index.bytes: the largest size of each index. */
  segmentIndexBytes: number;
  /** index.interval.bytes */
  indexIntervalBytes: number;
  /** Whether cleanup.policy has `compact`. */
  compact: boolean;
  /** min.cleanable.dirty.ratio */
  minCleanableRatio: number;
  /** min.compaction.lag.ms */
  minCompactionLagMs: number;
  /** max.compaction.lag.ms; Infinity for no limit. */
  maxCompactionLagMs: number;
  /** delete.retention.ms: how long compaction keeps tombstones, and markers of transactions without records. */
  deleteRetentionMs: number;
  /** Whether cleanup.policy has `delete`. */
  deleteByPolicy: boolean;
  /** remote.storage.enable: the owner applies retention, by raising the log start offset. */
  tiered?: boolean;
  /** retention.ms, -1 for no limit. */
  retentionMs: number;
  /** retention.bytes, -1 for no limit. */
  retentionBytes: number;
  /** file.delete.delay.ms */
  fileDeleteDelayMs: number;
  /** flush.messages: an append waits for the disk if this many offsets are not flushed. Infinity: never. */
  flushMessages: number;
  /** flush.ms; Infinity: never. */
  flushMs: number;
  /** max.decompressed.message.bytes; undefined for no limit. */
  maxRecordBytes?: number;
  /** The largest decompressed size of a batch that the store reads. Default: that of `record-batch`. */
  maxBatchInsideBytes?: number;
}

const DAY_MS = 24 * 60 * 60 * 1000;

export const defaultLogConfig: LogConfig = {
  segmentBytes: 1024 * 1024 * 1024,
  segmentMs: 7 * DAY_MS,
  segmentJitterMs: 0,
  segmentIndexBytes: 10 * 1024 * 1024,
  indexIntervalBytes: 4096,
  compact: false,
  minCleanableRatio: 0.5,
  minCompactionLagMs: 0,
  maxCompactionLagMs: Infinity,
  deleteRetentionMs: DAY_MS,
  deleteByPolicy: true,
  retentionMs: 7 * DAY_MS,
  retentionBytes: -1,
  fileDeleteDelayMs: 60_000,
  flushMessages: Infinity,
  flushMs: Infinity,
};

/**
 * The maximum age of the active segment (ms). It must be closed within max.compaction.lag.ms, since only closed segments are compacted.
 * Source: LogConfig.maxSegmentMs, KIP-354.
 */
export function maxSegmentMs({ compact, maxCompactionLagMs, segmentMs }: LogConfig): number {
  return compact && maxCompactionLagMs > 0 ? Math.min(maxCompactionLagMs, segmentMs) : segmentMs;
}
