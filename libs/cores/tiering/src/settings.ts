import type { TopicConfig, TopicKey } from "@moldau/config-keys";

/** Limits on a log's age and size; -1 for none. */
export interface RetentionLimits {
  readonly retentionMs: number;
  readonly retentionBytes: number;
}

/**
 * A topic's settings for tiered storage, with the special values that stand for another setting resolved. Source: KIP-405,
 * KIP-950.
 */
export interface TierSettings {
  /** remote.storage.enable */
  readonly isTiered: boolean;
  /** The topic itself sets remote.storage.enable=false. Unless it is compacted, the bucket then has no copy of it either. */
  readonly declinesBucket: boolean;
  /** remote.log.copy.disable */
  readonly isCopyDisabled: boolean;
  /** remote.log.delete.on.disable */
  readonly deletesOnDisable: boolean;
  /** The limits for both tiers together. */
  readonly total: RetentionLimits;
  readonly local: RetentionLimits;
  /** A closed segment is uploaded when it has this age, or this many bytes follow it. Infinity: never. */
  readonly copyLagMs: number;
  readonly copyLagBytes: number;
  /** After this long without an upload, the active segment's new records are uploaded. Infinity: never. */
  readonly uploadIntervalMs: number;
}

const FOLLOWS_TOTAL = -2;
const UNLIMITED: RetentionLimits = { retentionMs: -1, retentionBytes: -1 };

export function readTierSettings(config: TopicConfig): TierSettings {
  const total = config.cleanupPolicy.deletes
    ? { retentionMs: config.number("retention.ms"), retentionBytes: config.number("retention.bytes") }
    : UNLIMITED;
  const localLimit = (key: TopicKey<"long">, ofTotal: number) => {
    const value = config.number(key);
    return value === FOLLOWS_TOTAL ? ofTotal : value;
  };
  const local = {
    retentionMs: localLimit("local.retention.ms", total.retentionMs),
    retentionBytes: localLimit("local.retention.bytes", total.retentionBytes),
  };
  const orNever = (value: number) => (value < 0 ? Infinity : value);
  const lag = (value: number, ofLocal: number) => (value < 0 ? orNever(ofLocal) : value);
  return {
    isTiered: config.boolean("remote.storage.enable"),
    declinesBucket: config.given("remote.storage.enable")?.toLowerCase() === "false",
    isCopyDisabled: config.boolean("remote.log.copy.disable"),
    deletesOnDisable: config.boolean("remote.log.delete.on.disable"),
    total,
    local,
    copyLagMs: lag(config.number("remote.copy.lag.ms"), local.retentionMs),
    copyLagBytes: lag(config.number("remote.copy.lag.bytes"), local.retentionBytes),
    uploadIntervalMs: orNever(config.number("moldau.remote.upload.interval.ms")),
  };
}
