import { type LostOffsets, readLostOffsets } from "@moldau/extensions";
import { compressionId, compressionNames } from "@moldau/compression";
import type { TopicKey } from "@moldau/config";
import { readThrottledReplicas, type PartitionSettings, type ThrottledReplicas } from "@moldau/partition";
import { readSchemaRules, type SchemaRules } from "@moldau/schema-validation";
import { defaultLogConfig, type LogConfig } from "@moldau/segment-store";
import { readTierSettings, type TierSettings } from "@moldau/tiering";

/** A topic's configuration, parsed. Times in milliseconds. */
export interface TopicSettings {
  log: LogConfig;
  partition: PartitionSettings;
  tier: TierSettings;
  maxMessageBytes: number;
  /** cleanup.policy has compact. */
  compacted: boolean;
  /** cleanup.policy has delete. */
  deletes: boolean;
  /** message.timestamp.type is LogAppendTime. */
  logAppendTime: boolean;
  timestampBeforeMaxMs: number;
  timestampAfterMaxMs: number;
  /** compression.type as a codec; undefined for `producer`. */
  codec: number | undefined;
  /** leader.replication.throttled.replicas and follower.replication.throttled.replicas. */
  leaderThrottled: ThrottledReplicas;
  followerThrottled: ThrottledReplicas;
  /** compression.<codec>.level; undefined if batches are not recompressed or the codec has no levels. */
  compressionLevel: number | undefined;
  /** Undefined if records need no schema. */
  schemaRules: SchemaRules | undefined;
  /** moldau.deduplication.ms; 0 if job ids are not compared. */
  deduplicationMs: number;
  /** moldau.accept.lost.offsets. */
  acceptedLosses: readonly LostOffsets[];
}

/** Broker settings that apply to every partition. Times in milliseconds. */
export interface BrokerSettings {
  replicaLagTimeMaxMs: number;
  producerIdExpirationMs: number;
  /** moldau.max.decompressed.batch.bytes: the size of all records of a batch that the broker decompresses. */
  maxDecompressedBatchBytes: number;
  /** moldau.durability=auto. It cannot change at run time. */
  syncsWhenAlone?: boolean;
}

/** The default of max.decompressed.message.bytes: no record that fits into a batch is larger. */
const RECORD_BYTES_UNBOUNDED = 2_147_483_639;

const levelKeys: ReadonlyMap<string, TopicKey> = new Map([
  ["gzip", "compression.gzip.level"],
  ["lz4", "compression.lz4.level"],
  ["zstd", "compression.zstd.level"],
]);

/** Values beyond any timestamp or offset mean no limit. */
function limit(value: number): number {
  return value > Number.MAX_SAFE_INTEGER ? Infinity : value;
}

/**
 * Reads a topic's settings. `given` returns the configured value of a key, from the topic or else from the broker's defaults. If there
 * is none, or no number where one is needed, Kafka's default applies.
 */
export function readTopicSettings(given: (key: string) => string | undefined, broker: BrokerSettings): TopicSettings {
  // Kafka accepts values with spaces around them.
  const value = (key: TopicKey): string | undefined => given(key)?.trim();
  const number = (key: TopicKey<"int" | "long" | "double">, otherwise: number): number => {
    const text = value(key);
    const parsed = text === undefined || text === "" ? NaN : Number(text);
    return Number.isFinite(parsed) ? limit(parsed) : otherwise;
  };
  const policies = (value("cleanup.policy") ?? "delete").split(",").map((policy) => policy.trim());
  const compressionType = value("compression.type") ?? "producer";
  const codec =
    compressionType === "producer"
      ? undefined
      : compressionId(compressionType === "uncompressed" ? "none" : compressionType);
  const level = (name: string): number | undefined => {
    const key = levelKeys.get(name);
    const text = key === undefined ? undefined : value(key);
    return text === undefined ? undefined : Number(text);
  };
  const maxRecordBytes = number("max.decompressed.message.bytes", RECORD_BYTES_UNBOUNDED);
  const retentionMs = number("retention.ms", defaultLogConfig.retentionMs);
  const retentionBytes = number("retention.bytes", defaultLogConfig.retentionBytes);
  const unlimited = { retentionMs: -1, retentionBytes: -1 };
  const tier = readTierSettings(value, policies.includes("delete") ? { retentionMs, retentionBytes } : unlimited);
  return {
    tier,
    log: {
      segmentBytes: number("internal.segment.bytes", number("segment.bytes", defaultLogConfig.segmentBytes)),
      segmentMs: number("segment.ms", defaultLogConfig.segmentMs),
      segmentJitterMs: number("segment.jitter.ms", defaultLogConfig.segmentJitterMs),
      segmentIndexBytes: number("segment.index.bytes", defaultLogConfig.segmentIndexBytes),
      indexIntervalBytes: number("index.interval.bytes", defaultLogConfig.indexIntervalBytes),
      compact: policies.includes("compact"),
      minCleanableRatio: number("min.cleanable.dirty.ratio", defaultLogConfig.minCleanableRatio),
      minCompactionLagMs: number("min.compaction.lag.ms", defaultLogConfig.minCompactionLagMs),
      maxCompactionLagMs: number("max.compaction.lag.ms", defaultLogConfig.maxCompactionLagMs),
      deleteRetentionMs: number("delete.retention.ms", defaultLogConfig.deleteRetentionMs),
      deleteByPolicy: policies.includes("delete"),
      tiered: tier.isTiered,
      retentionMs,
      retentionBytes,
      fileDeleteDelayMs: number("file.delete.delay.ms", defaultLogConfig.fileDeleteDelayMs),
      flushMessages: number("flush.messages", defaultLogConfig.flushMessages),
      flushMs: number("flush.ms", defaultLogConfig.flushMs),
      maxRecordBytes: maxRecordBytes < RECORD_BYTES_UNBOUNDED ? maxRecordBytes : undefined,
      maxBatchInsideBytes: broker.maxDecompressedBatchBytes,
    },
    partition: {
      minInsyncReplicas: number("min.insync.replicas", 0) || undefined,
      syncsWhenAlone: broker.syncsWhenAlone,
      replicaLagTimeMaxMs: broker.replicaLagTimeMaxMs,
      producerIdExpirationMs: broker.producerIdExpirationMs,
    },
    maxMessageBytes: number("max.message.bytes", 1_048_588),
    compacted: policies.includes("compact"),
    deletes: policies.includes("delete"),
    logAppendTime: value("message.timestamp.type") === "LogAppendTime",
    timestampBeforeMaxMs: number("message.timestamp.before.max.ms", Infinity),
    timestampAfterMaxMs: number("message.timestamp.after.max.ms", 3_600_000),
    codec,
    leaderThrottled: readThrottledReplicas(value("leader.replication.throttled.replicas")),
    followerThrottled: readThrottledReplicas(value("follower.replication.throttled.replicas")),
    compressionLevel: codec === undefined ? undefined : level(compressionNames[codec]!),
    schemaRules: readSchemaRules(value),
    deduplicationMs: number("moldau.deduplication.ms", 0),
    acceptedLosses: readLostOffsets(value("moldau.accept.lost.offsets") ?? "") ?? [],
  };
}

/**
 * Reads settings once for all partitions whose configuration is the same object: those of one topic, and of all topics without a
 * configuration of their own. Thousands of idle partitions therefore share one object. Configurations in the metadata image are
 * immutable.
 */
export class SharedSettings {
  #defaults: ReadonlyMap<string, string> | undefined;
  #broker: BrokerSettings | undefined;
  #known = new WeakMap<ReadonlyMap<string, string>, TopicSettings>();

  of(
    configured: ReadonlyMap<string, string>,
    defaults: ReadonlyMap<string, string>,
    broker: BrokerSettings,
  ): TopicSettings {
    const { replicaLagTimeMaxMs, producerIdExpirationMs, maxDecompressedBatchBytes } = broker;
    const isSameBroker =
      this.#defaults === defaults &&
      this.#broker?.replicaLagTimeMaxMs === replicaLagTimeMaxMs &&
      this.#broker.producerIdExpirationMs === producerIdExpirationMs &&
      this.#broker.maxDecompressedBatchBytes === maxDecompressedBatchBytes;
    if (!isSameBroker) {
      this.#defaults = defaults;
      this.#broker = broker;
      this.#known = new WeakMap();
    }
    let settings = this.#known.get(configured);
    if (!settings) {
      // No broker key sets a default for this one, and its built-in `false` must not count as the topic's choice.
      const inherited = (key: string) => (key === "remote.storage.enable" ? undefined : defaults.get(key));
      settings = readTopicSettings((key) => configured.get(key) ?? inherited(key), broker);
      this.#known.set(configured, settings);
    }
    return settings;
  }
}

const UPLOAD_INTERVAL = "moldau.remote.upload.interval.ms";
const DEFINITION_TOPICS = /^_(schemas|dek_registry_keys|moldau-connect-configs|moldau-sql-.*-commands)$/;
const DEFINITIONS_INTERVAL_MS = 1000;

/**
 * Schemas, keys, statements and connectors change rarely, and other records are useless without them. Their topics are
 * therefore uploaded as promptly as the metadata, unless they have an interval of their own.
 */
export function withUploadInterval(
  topic: string,
  { configured, defaults }: Record<"configured" | "defaults", ReadonlyMap<string, string>>,
): ReadonlyMap<string, string> {
  if (!DEFINITION_TOPICS.test(topic) || configured.has(UPLOAD_INTERVAL)) return configured;
  const defaultMs = Number(defaults.get(UPLOAD_INTERVAL));
  if (defaultMs >= 0 && defaultMs <= DEFINITIONS_INTERVAL_MS) return configured;
  return new Map(configured).set(UPLOAD_INTERVAL, String(DEFINITIONS_INTERVAL_MS));
}
