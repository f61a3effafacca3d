import { type LostOffsets, readLostOffsets } from "@moldau/extensions";
import { compressionId } from "@moldau/compression";
import { TopicConfig, type TopicKey } from "@moldau/config";
import { readThrottledReplicas, type PartitionSettings, type ThrottledReplicas } from "@moldau/partition";
import { readSchemaRules, type SchemaRules } from "@moldau/schema-validation";
import { type LogConfig, readLogConfig } from "@moldau/segment-store";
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

const levelKeys: ReadonlyMap<string, TopicKey<"int">> = new Map([
  ["gzip", "compression.gzip.level"],
  ["lz4", "compression.lz4.level"],
  ["zstd", "compression.zstd.level"],
]);

export function readTopicSettings(config: TopicConfig, broker: BrokerSettings): TopicSettings {
  const { compacts, deletes } = config.cleanupPolicy;
  const compressionType = config.string("compression.type");
  const codec =
    compressionType === "producer"
      ? undefined
      : compressionId(compressionType === "uncompressed" ? "none" : compressionType);
  const levelKey = levelKeys.get(compressionType);
  return {
    tier: readTierSettings(config),
    log: { ...readLogConfig(config), maxBatchInsideBytes: broker.maxDecompressedBatchBytes },
    partition: {
      // Without a value, the minimum depends on the number of replicas.
      minInsyncReplicas: Number(config.given("min.insync.replicas")) || undefined,
      syncsWhenAlone: broker.syncsWhenAlone,
      replicaLagTimeMaxMs: broker.replicaLagTimeMaxMs,
      producerIdExpirationMs: broker.producerIdExpirationMs,
    },
    maxMessageBytes: config.number("max.message.bytes"),
    compacted: compacts,
    deletes,
    logAppendTime: config.string("message.timestamp.type") === "LogAppendTime",
    timestampBeforeMaxMs: config.number("message.timestamp.before.max.ms"),
    timestampAfterMaxMs: config.number("message.timestamp.after.max.ms"),
    codec,
    leaderThrottled: readThrottledReplicas(config.string("leader.replication.throttled.replicas")),
    followerThrottled: readThrottledReplicas(config.string("follower.replication.throttled.replicas")),
    compressionLevel: levelKey && config.number(levelKey),
    schemaRules: readSchemaRules((key) => config.given(key)),
    deduplicationMs: config.number("moldau.deduplication.ms"),
    acceptedLosses: readLostOffsets(config.string("moldau.accept.lost.offsets")) ?? [],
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
      settings = readTopicSettings(new TopicConfig((key) => configured.get(key) ?? inherited(key)), broker);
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
