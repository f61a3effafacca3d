import type { GroupConfig } from "../group-config";

/** Kafka's defaults, for tests. Those of a running node are in libs/cores/config-keys. */
export const testGroupConfig: GroupConfig = {
  groupMinSessionTimeoutMs: 6_000,
  groupMaxSessionTimeoutMs: 1_800_000,
  groupInitialRebalanceDelayMs: 3_000,
  groupMaxSize: 2_147_483_647,
  groupConsumerSessionTimeoutMs: 45_000,
  groupConsumerHeartbeatIntervalMs: 5_000,
  groupConsumerMaxSize: 2_147_483_647,
  groupConsumerAssignors: ["uniform", "range"],
  groupConsumerMigrationPolicy: "bidirectional",
  groupShareSessionTimeoutMs: 45_000,
  groupShareHeartbeatIntervalMs: 5_000,
  groupShareMaxSize: 200,
  groupStreams: {
    sessionTimeoutMs: 45_000,
    heartbeatIntervalMs: 5_000,
    initialRebalanceDelayMs: 3_000,
    numStandbyReplicas: 0,
    rackAwareAssignmentTags: [],
  },
  groupStreamsMaxSize: 2_147_483_647,
  offsetMetadataMaxBytes: 4_096,
  offsetsRetentionMs: 7 * 24 * 3_600_000,
  keepsRetainedOffsets: false,
  offsetsRetentionCheckIntervalMs: 600_000,
};
