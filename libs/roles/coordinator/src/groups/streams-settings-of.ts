import { type Config, type ConfigValues, type GroupKey, splitList } from "@moldau/config";
import type { StreamsSettings } from "@moldau/groups";
import { type MetadataImage, STREAMS_FEATURE } from "@moldau/metadata";

/** As in Kafka, streams groups need both their feature and their rebalance protocol (KIP-1071). */
export function whyNoStreamsGroups({ features }: MetadataImage, config: Config): string | undefined {
  if ((features.get(STREAMS_FEATURE) ?? 0) === 0) {
    return `Streams groups need the feature ${STREAMS_FEATURE} at level 1. Run moldau cluster finalize.`;
  }
  if (config.list("group.coordinator.rebalance.protocols").includes("streams")) return undefined;
  return "Streams groups are disabled. Add streams to group.coordinator.rebalance.protocols.";
}

/** The defaults for the streams groups of a node. */
export function streamsDefaultsOf(config: Config): StreamsSettings {
  return {
    sessionTimeoutMs: config.number("group.streams.session.timeout.ms"),
    heartbeatIntervalMs: config.number("group.streams.heartbeat.interval.ms"),
    initialRebalanceDelayMs: config.number("group.streams.initial.rebalance.delay.ms"),
    numStandbyReplicas: config.number("group.streams.num.standby.replicas"),
    rackAwareAssignmentTags: config.list("group.streams.rack.aware.assignment.tags"),
  };
}

const numberKeys = [
  ["sessionTimeoutMs", "streams.session.timeout.ms"],
  ["heartbeatIntervalMs", "streams.heartbeat.interval.ms"],
  ["initialRebalanceDelayMs", "streams.initial.rebalance.delay.ms"],
  ["numStandbyReplicas", "streams.num.standby.replicas"],
] as const;

/** The settings that a group's own configuration overrides. */
export function streamsOverridesOf(configs: ConfigValues<GroupKey>): Partial<StreamsSettings> {
  const overrides: { -readonly [K in keyof StreamsSettings]?: StreamsSettings[K] } = {};
  for (const [setting, key] of numberKeys) if (configs.has(key)) overrides[setting] = Number(configs.get(key));
  const tags = configs.get("streams.rack.aware.assignment.tags");
  if (tags !== undefined) overrides.rackAwareAssignmentTags = splitList(tags);
  return overrides;
}
