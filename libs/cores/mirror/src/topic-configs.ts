// Which settings of a source's topic its copy gets.

export interface SourceConfig {
  readonly name: string;
  readonly value: string | null;
  /** Where the value is set (KIP-226). */
  readonly configSource: number;
}

const [SET_FOR_TOPIC, KAFKA_DEFAULT] = [1, 5];

/** Always copied, since other defaults here would delete records after a takeover. */
const PINNED = new Set(["cleanup.policy", "retention.ms", "retention.bytes"]);
/** Also copied if the source's brokers set them, since applications depend on them. */
const INHERITED = new Set([
  "compression.type",
  "delete.retention.ms",
  "max.compaction.lag.ms",
  "max.message.bytes",
  "message.timestamp.type",
  "min.compaction.lag.ms",
]);
/** They describe the source's brokers and storage. */
const OF_CLUSTER =
  /^((leader|follower)\.replication\.throttled\.|remote\.|local\.retention\.|moldau\.remote\.|redpanda\.|confluent\.(?!.*schema|.*subject))/;

/** `accepts` tells whether this cluster can apply a setting. `skipped` has the topic's own settings that are not copied. */
export function selectConfigs(
  configs: readonly SourceConfig[],
  accepts: (name: string, value: string) => boolean,
): { copied: Record<string, string>; skipped: string[] } {
  const copied: Record<string, string> = {};
  const skipped: string[] = [];
  for (const { name, value, configSource } of configs.toSorted((a, b) => (a.name < b.name ? -1 : 1))) {
    const isOwn = configSource === SET_FOR_TOPIC;
    if (!isOwn && !PINNED.has(name) && !(INHERITED.has(name) && configSource !== KAFKA_DEFAULT)) continue;
    if (value !== null && !OF_CLUSTER.test(name) && accepts(name, value)) copied[name] = value;
    else skipped.push(name);
  }
  return { copied, skipped };
}
