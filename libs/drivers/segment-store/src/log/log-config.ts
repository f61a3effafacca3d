import { TopicConfig } from "@moldau/config-keys";

/** A log's settings, named as in Kafka's topic configuration. */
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

/** The default of max.decompressed.message.bytes is also its maximum: no record that fits into a batch is larger. */
const RECORD_BYTES_UNBOUNDED = new TopicConfig().number("max.decompressed.message.bytes");

export function readLogConfig(config: TopicConfig): LogConfig {
  const { compacts, deletes } = config.cleanupPolicy;
  const maxRecordBytes = config.number("max.decompressed.message.bytes");
  return {
    segmentBytes: config.number("internal.segment.bytes") || config.number("segment.bytes"),
    segmentMs: config.number("segment.ms"),
    segmentJitterMs: config.number("segment.jitter.ms"),
    segmentIndexBytes: config.number("segment.index.bytes"),
    indexIntervalBytes: config.number("index.interval.bytes"),
    compact: compacts,
    minCleanableRatio: config.number("min.cleanable.dirty.ratio"),
    minCompactionLagMs: config.number("min.compaction.lag.ms"),
    maxCompactionLagMs: config.number("max.compaction.lag.ms"),
    deleteRetentionMs: config.number("delete.retention.ms"),
    deleteByPolicy: deletes,
    tiered: config.boolean("remote.storage.enable"),
    retentionMs: config.number("retention.ms"),
    retentionBytes: config.number("retention.bytes"),
    fileDeleteDelayMs: config.number("file.delete.delay.ms"),
    flushMessages: config.number("flush.messages"),
    flushMs: config.number("flush.ms"),
    maxRecordBytes: maxRecordBytes < RECORD_BYTES_UNBOUNDED ? maxRecordBytes : undefined,
  };
}

export const defaultLogConfig = readLogConfig(new TopicConfig());

/**
 * The maximum age of the active segment (ms). It must be closed within max.compaction.lag.ms, since only closed segments are compacted.
 * Source: LogConfig.maxSegmentMs, KIP-354.
 */
export function maxSegmentMs({ compact, maxCompactionLagMs, segmentMs }: LogConfig): number {
  return compact && maxCompactionLagMs > 0 ? Math.min(maxCompactionLagMs, segmentMs) : segmentMs;
}
