import type { StreamsSettings } from "./streams/streams-settings";

/** `group.consumer.migration.policy`: the directions in which a group with members may change its protocol. */
export type MigrationPolicy = "disabled" | "upgrade" | "downgrade" | "bidirectional";

/** Settings of groups. Names are Kafka's keys in camel case; durations are in milliseconds. */
export interface GroupConfig {
  groupMinSessionTimeoutMs: number;
  groupMaxSessionTimeoutMs: number;
  groupInitialRebalanceDelayMs: number;
  groupMaxSize: number;
  groupConsumerSessionTimeoutMs: number;
  groupConsumerHeartbeatIntervalMs: number;
  groupConsumerMaxSize: number;
  /** `group.consumer.assignors`: names. The first one is the default. */
  groupConsumerAssignors: readonly string[];
  groupConsumerMigrationPolicy: MigrationPolicy;
  groupShareSessionTimeoutMs: number;
  groupShareHeartbeatIntervalMs: number;
  groupShareMaxSize: number;
  groupStreams: StreamsSettings;
  groupStreamsMaxSize: number;
  /** `offset.metadata.max.bytes`: longest metadata string of a committed offset, in UTF-16 units as in Kafka. */
  offsetMetadataMaxBytes: number;
  /** `offsets.retention.minutes`, in milliseconds. */
  offsetsRetentionMs: number;
  /** Whether offsets outlast that time while their records are retained. True unless the key is set. */
  keepsRetainedOffsets: boolean;
  offsetsRetentionCheckIntervalMs: number;
}

/**
 * A new member is removed after it has waited this long in its first JoinGroup. It cannot send heartbeats yet, so a client that gave up
 * would otherwise stay in the group. Source: KAFKA-7610, GroupCoordinatorConfig.
 */
export const NEW_MEMBER_JOIN_TIMEOUT_MS = 300_000;

/** Limit of tombstones per cleanup step, so that they fit in one batch. The rest follows at once. */
export const TOMBSTONES_PER_STEP = 1_000;
