import type { Config } from "@moldau/config";
import { assignors, type GroupConfig, type MigrationPolicy } from "@moldau/groups";
import { streamsDefaultsOf } from "./streams-settings-of";

/** The settings of groups from the node's configuration. */
export function groupConfigOf(config: Config): GroupConfig {
  return {
    groupMinSessionTimeoutMs: config.number("group.min.session.timeout.ms"),
    groupMaxSessionTimeoutMs: config.number("group.max.session.timeout.ms"),
    groupInitialRebalanceDelayMs: config.number("group.initial.rebalance.delay.ms"),
    groupMaxSize: config.number("group.max.size"),
    groupConsumerSessionTimeoutMs: config.number("group.consumer.session.timeout.ms"),
    groupConsumerHeartbeatIntervalMs: config.number("group.consumer.heartbeat.interval.ms"),
    groupConsumerMaxSize: config.number("group.consumer.max.size"),
    groupConsumerAssignors: assignorNames(config.list("group.consumer.assignors")),
    groupConsumerMigrationPolicy: config.string("group.consumer.migration.policy").toLowerCase() as MigrationPolicy,
    groupShareSessionTimeoutMs: config.number("group.share.session.timeout.ms"),
    groupShareHeartbeatIntervalMs: config.number("group.share.heartbeat.interval.ms"),
    groupShareMaxSize: config.number("group.share.max.size"),
    groupStreams: streamsDefaultsOf(config),
    groupStreamsMaxSize: config.number("group.streams.max.size"),
    offsetMetadataMaxBytes: config.number("offset.metadata.max.bytes"),
    offsetsRetentionMs: config.number("offsets.retention.minutes") * 60_000,
    keepsRetainedOffsets: !config.isSet("offsets.retention.minutes"),
    offsetsRetentionCheckIntervalMs: config.number("offsets.retention.check.interval.ms"),
  };
}

/** Accepts the class names of Kafka's assignors, too. */
function assignorNames(configured: readonly string[]): string[] {
  return configured.map((name) => {
    const known =
      /^org\.apache\.kafka\.coordinator\.group\.assignor\.(\w+)Assignor$/.exec(name)?.[1]?.toLowerCase() ?? name;
    if (!assignors.has(known)) {
      throw new Error(
        `group.consumer.assignors: unknown assignor ${name}; available: ${[...assignors.keys()].join(", ")}`,
      );
    }
    return known;
  });
}
