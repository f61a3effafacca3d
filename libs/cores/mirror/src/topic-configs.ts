// Decides which settings of a topic in a mirror's source cluster are set on its local copy, by the rule that each key declares.
import { ConfigSource, type MirrorRule, topicConfigDefinitions } from "@moldau/config-keys";

export interface SourceConfig {
  readonly name: string;
  readonly value: string | null;
  /** Where the value is set (KIP-226). */
  readonly configSource: number;
}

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
    // A key that is not declared belongs to another product, or to another release of Kafka.
    const rule = topicConfigDefinitions.get(name)?.mirror ?? "never";
    if (rule === "tiering" && !isTiered) continue;
    if (!isNeeded(rule, config, target)) continue;
    const applies = rule === "tiering" ? target.hasTiering : rule !== "never";
    if (value !== null && applies && target.accepts(name, value)) copied[name] = value;
    else skipped.push(name);
  }
  return { copied, skipped };
}

function isNeeded(rule: MirrorRule, { name, value, configSource }: SourceConfig, { defaults }: ConfigTarget): boolean {
  if (configSource === ConfigSource.topic) return true;
  const isSetByBrokers = configSource !== ConfigSource.default;
  const localDefault = defaults.get(name);
  const differs = localDefault !== undefined && localDefault !== value;
  const isHigher = differs && Number(value) > Number(localDefault);
  switch (rule) {
    case "always":
      return true;
    case "inherited":
      return isSetByBrokers || differs;
    case "inherited-or-higher":
      return isSetByBrokers || isHigher;
    case "own-or-higher":
      return isHigher;
    case "own-or-lower":
      return differs && Number(value) < Number(localDefault);
    case "own-or-false":
      return differs && value === "false";
    case "tiering":
      return isSetByBrokers;
    case "own":
    case "never":
      return false;
  }
}

/** Before Kafka 4.0, one setting applies in both directions, unless the newer ones are set (KIP-937). */
function withTimestampLimits(configs: readonly SourceConfig[]): SourceConfig[] {
  const both = configs.find(({ name }) => name === TIMESTAMP_DIFFERENCE);
  if (both === undefined) return [...configs];
  const limits = TIMESTAMP_LIMITS.map(
    (name) =>
      configs.find((each) => each.name === name && each.configSource !== ConfigSource.default) ?? { ...both, name },
  );
  return [...configs.filter((each) => each !== both && !TIMESTAMP_LIMITS.includes(each.name)), ...limits];
}
