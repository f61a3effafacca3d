// Decides which settings of a topic in a mirror's source cluster are set on its local copy.

export interface SourceConfig {
  readonly name: string;
  readonly value: string | null;
  /** Where the value is set (KIP-226). */
  readonly configSource: number;
}

const SET_FOR_TOPIC = 1;
const KAFKA_DEFAULT = 5;

/** These keys are always copied, since other defaults here would delete records after a takeover. */
const PINNED = new Set(["cleanup.policy", "retention.ms", "retention.bytes"]);
/** These keys are also copied if the source's brokers set them, since applications depend on them. */
const INHERITED = new Set([
  "compression.type",
  "delete.retention.ms",
  "max.compaction.lag.ms",
  "max.message.bytes",
  "message.timestamp.type",
  "min.compaction.lag.ms",
]);
/** These and the inherited ones decide which writes are accepted and kept, so they are copied if the defaults differ. */
const COMPARED = /^(flush\.|max\.decompressed\.|message\.timestamp\.(before|after)\.|min\.insync\.|unclean\.leader\.)/;
const TIERING = /^(remote\.storage\.enable$|remote\.copy\.lag\.|local\.retention\.|moldau\.remote\.)/;
/**
 * These keys are never copied, since they describe the source's brokers and storage. Confluent's keys for schema validation do
 * apply here.
 */
const OF_CLUSTER =
  /^((leader|follower)\.replication\.throttled\.|remote\.log\.|moldau\.accept\.|redpanda\.|confluent\.(?!.*schema|.*subject))/;
const TIMESTAMP_DIFFERENCE = "message.timestamp.difference.max.ms";
const TIMESTAMP_LIMITS = ["message.timestamp.after.max.ms", "message.timestamp.before.max.ms"];

export interface ConfigTarget {
  /** The values of a topic without settings in this cluster. */
  readonly defaults: ReadonlyMap<string, string | null>;
  readonly hasTiering: boolean;
  accepts(name: string, value: string): boolean;
}

/** Returns the settings to set on the copy. `skipped` has those that it should have, but that this cluster cannot apply. */
export function selectConfigs(
  configs: readonly SourceConfig[],
  target: ConfigTarget,
): { copied: Record<string, string>; skipped: string[] } {
  const copied: Record<string, string> = {};
  const skipped: string[] = [];
  const isTiered = configs.some(({ name, value }) => name === "remote.storage.enable" && value === "true");
  for (const config of withTimestampLimits(configs).sort((a, b) => (a.name < b.name ? -1 : 1))) {
    const { name, value } = config;
    const isOfTiering = TIERING.test(name);
    // A tiering key is copied only if the topic is tiered, and the source has set the key.
    const isWanted = isOfTiering ? isTiered && config.configSource !== KAFKA_DEFAULT : isNeeded(config, target);
    if (!isWanted) continue;
    const applies = isOfTiering ? target.hasTiering : !OF_CLUSTER.test(name);
    if (value !== null && applies && target.accepts(name, value)) copied[name] = value;
    else skipped.push(name);
  }
  return { copied, skipped };
}

function isNeeded({ name, value, configSource }: SourceConfig, { defaults }: ConfigTarget): boolean {
  if (configSource === SET_FOR_TOPIC || PINNED.has(name)) return true;
  if (INHERITED.has(name) && configSource !== KAFKA_DEFAULT) return true;
  const localDefault = defaults.get(name);
  if (!(INHERITED.has(name) || COMPARED.test(name)) || localDefault === undefined || localDefault === value)
    return false;
  // A default of this cluster stays if it is the safer or the more permissive one.
  if (name.startsWith("flush.")) return Number(value) < Number(localDefault);
  if (name.startsWith("unclean.")) return value === "false";
  // A higher `min.insync.replicas` is safer, and a higher limit accepts more records.
  return COMPARED.test(name) || name === "max.message.bytes" ? Number(value) > Number(localDefault) : true;
}

/** Before Kafka 4.0, one setting applies in both directions, unless the newer ones are set (KIP-937). */
function withTimestampLimits(configs: readonly SourceConfig[]): SourceConfig[] {
  const both = configs.find(({ name }) => name === TIMESTAMP_DIFFERENCE);
  if (both === undefined) return [...configs];
  const limits = TIMESTAMP_LIMITS.map(
    (name) => configs.find((each) => each.name === name && each.configSource !== KAFKA_DEFAULT) ?? { ...both, name },
  );
  return [...configs.filter((each) => each !== both && !TIMESTAMP_LIMITS.includes(each.name)), ...limits];
}
