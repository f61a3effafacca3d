// Generated from the table in libs/wire/protocol/schema by tools/generate/protocol/generate.ts. Do not edit.
import type { EntityField, EntityFields } from "../entity-field";

const field = (name: string, from: number, to: number, isArray: boolean, type: EntityField["type"]): EntityField => ({ name, from, to, isArray, type });

/** By API key: the fields that refer to topics, groups or transactions. */
export const entityFields = (): Map<number, EntityFields> => new Map<number, EntityFields>([
  // Produce
  [0, {
    request: [
      field("transactionalId", 3, 13, false, "transactionalId"),
      field("topicData", 0, 13, true, [
        field("name", 0, 12, false, "topicName"),
        field("topicId", 13, 13, false, "topicId"),
      ]),
    ],
    response: [
      field("responses", 0, 13, true, [
        field("name", 0, 12, false, "topicName"),
        field("topicId", 13, 13, false, "topicId"),
        field("partitionResponses", 0, 13, true, [
          field("recordErrors", 8, 13, true, [
            field("batchIndexErrorMessage", 8, 13, false, "message"),
          ]),
          field("errorMessage", 8, 13, false, "message"),
        ]),
      ]),
    ],
  }],
  // Fetch
  [1, {
    request: [
      field("topics", 0, 18, true, [
        field("topic", 0, 12, false, "topicName"),
        field("topicId", 13, 18, false, "topicId"),
      ]),
      field("forgottenTopicsData", 7, 18, true, [
        field("topic", 7, 12, false, "topicName"),
        field("topicId", 13, 18, false, "topicId"),
      ]),
    ],
    response: [
      field("responses", 0, 18, true, [
        field("topic", 0, 12, false, "topicName"),
        field("topicId", 13, 18, false, "topicId"),
      ]),
    ],
  }],
  // ListOffsets
  [2, {
    request: [
      field("topics", 0, 11, true, [
        field("name", 0, 11, false, "topicName"),
      ]),
    ],
    response: [
      field("topics", 0, 11, true, [
        field("name", 0, 11, false, "topicName"),
      ]),
    ],
  }],
  // Metadata
  [3, {
    request: [
      field("topics", 0, 13, true, [
        field("topicId", 10, 13, false, "topicId"),
        field("name", 0, 13, false, "topicName"),
      ]),
    ],
    response: [
      field("topics", 0, 13, true, [
        field("name", 0, 13, false, "topicName"),
        field("topicId", 10, 13, false, "topicId"),
      ]),
    ],
  }],
  // OffsetCommit
  [8, {
    request: [
      field("groupId", 0, 10, false, "groupId"),
      field("topics", 0, 10, true, [
        field("name", 0, 9, false, "topicName"),
        field("topicId", 10, 10, false, "topicId"),
      ]),
    ],
    response: [
      field("topics", 0, 10, true, [
        field("name", 0, 9, false, "topicName"),
        field("topicId", 10, 10, false, "topicId"),
      ]),
    ],
  }],
  // OffsetFetch
  [9, {
    request: [
      field("groupId", 0, 7, false, "groupId"),
      field("topics", 0, 7, true, [
        field("name", 0, 7, false, "topicName"),
      ]),
      field("groups", 8, 10, true, [
        field("groupId", 8, 10, false, "groupId"),
        field("topics", 8, 10, true, [
          field("name", 8, 9, false, "topicName"),
          field("topicId", 10, 10, false, "topicId"),
        ]),
      ]),
    ],
    response: [
      field("topics", 0, 7, true, [
        field("name", 0, 7, false, "topicName"),
      ]),
      field("groups", 8, 10, true, [
        field("groupId", 8, 10, false, "groupId"),
        field("topics", 8, 10, true, [
          field("name", 8, 9, false, "topicName"),
          field("topicId", 10, 10, false, "topicId"),
        ]),
      ]),
    ],
  }],
  // FindCoordinator
  [10, {
    request: [
      field("key", 0, 3, false, "coordinatorKey"),
      field("coordinatorKeys", 4, 6, true, "coordinatorKey"),
    ],
    response: [
      field("errorMessage", 1, 3, false, "message"),
      field("coordinators", 4, 6, true, [
        field("key", 4, 6, false, "coordinatorKey"),
        field("errorMessage", 4, 6, false, "message"),
      ]),
    ],
  }],
  // JoinGroup
  [11, {
    request: [
      field("groupId", 0, 9, false, "groupId"),
      field("protocols", 0, 9, true, [
        field("metadata", 0, 9, false, "subscription"),
      ]),
    ],
    response: [
      field("members", 0, 9, true, [
        field("metadata", 0, 9, false, "subscription"),
      ]),
    ],
  }],
  // Heartbeat
  [12, {
    request: [
      field("groupId", 0, 4, false, "groupId"),
    ],
    response: [],
  }],
  // LeaveGroup
  [13, {
    request: [
      field("groupId", 0, 5, false, "groupId"),
    ],
    response: [],
  }],
  // SyncGroup
  [14, {
    request: [
      field("groupId", 0, 5, false, "groupId"),
      field("assignments", 0, 5, true, [
        field("assignment", 0, 5, false, "assignment"),
      ]),
    ],
    response: [
      field("assignment", 0, 5, false, "assignment"),
    ],
  }],
  // DescribeGroups
  [15, {
    request: [
      field("groups", 0, 6, true, "groupId"),
    ],
    response: [
      field("groups", 0, 6, true, [
        field("errorMessage", 6, 6, false, "message"),
        field("groupId", 0, 6, false, "groupId"),
        field("members", 0, 6, true, [
          field("memberMetadata", 0, 6, false, "subscription"),
          field("memberAssignment", 0, 6, false, "assignment"),
        ]),
      ]),
    ],
  }],
  // ListGroups
  [16, {
    request: [],
    response: [
      field("groups", 0, 5, true, [
        field("groupId", 0, 5, false, "groupId"),
      ]),
    ],
  }],
  // SaslHandshake
  [17, {
    request: [],
    response: [],
  }],
  // ApiVersions
  [18, {
    request: [],
    response: [],
  }],
  // CreateTopics
  [19, {
    request: [
      field("topics", 0, 7, true, [
        field("name", 0, 7, false, "topicName"),
      ]),
    ],
    response: [
      field("topics", 0, 7, true, [
        field("name", 0, 7, false, "topicName"),
        field("topicId", 7, 7, false, "topicId"),
        field("errorMessage", 1, 7, false, "message"),
      ]),
    ],
  }],
  // DeleteTopics
  [20, {
    request: [
      field("topics", 6, 6, true, [
        field("name", 6, 6, false, "topicName"),
        field("topicId", 6, 6, false, "topicId"),
      ]),
      field("topicNames", 0, 5, true, "topicName"),
    ],
    response: [
      field("responses", 0, 6, true, [
        field("name", 0, 6, false, "topicName"),
        field("topicId", 6, 6, false, "topicId"),
        field("errorMessage", 5, 6, false, "message"),
      ]),
    ],
  }],
  // DeleteRecords
  [21, {
    request: [
      field("topics", 0, 2, true, [
        field("name", 0, 2, false, "topicName"),
      ]),
    ],
    response: [
      field("topics", 0, 2, true, [
        field("name", 0, 2, false, "topicName"),
      ]),
    ],
  }],
  // InitProducerId
  [22, {
    request: [
      field("transactionalId", 0, 5, false, "transactionalId"),
    ],
    response: [],
  }],
  // OffsetForLeaderEpoch
  [23, {
    request: [
      field("topics", 0, 4, true, [
        field("topic", 0, 4, false, "topicName"),
      ]),
    ],
    response: [
      field("topics", 0, 4, true, [
        field("topic", 0, 4, false, "topicName"),
      ]),
    ],
  }],
  // AddPartitionsToTxn
  [24, {
    request: [
      field("transactions", 4, 5, true, [
        field("transactionalId", 4, 5, false, "transactionalId"),
        field("topics", 4, 5, true, [
          field("name", 0, 5, false, "topicName"),
        ]),
      ]),
      field("v3AndBelowTransactionalId", 0, 3, false, "transactionalId"),
      field("v3AndBelowTopics", 0, 3, true, [
        field("name", 0, 5, false, "topicName"),
      ]),
    ],
    response: [
      field("resultsByTransaction", 4, 5, true, [
        field("transactionalId", 4, 5, false, "transactionalId"),
        field("topicResults", 4, 5, true, [
          field("name", 0, 5, false, "topicName"),
        ]),
      ]),
      field("resultsByTopicV3AndBelow", 0, 3, true, [
        field("name", 0, 5, false, "topicName"),
      ]),
    ],
  }],
  // AddOffsetsToTxn
  [25, {
    request: [
      field("transactionalId", 0, 4, false, "transactionalId"),
      field("groupId", 0, 4, false, "groupId"),
    ],
    response: [],
  }],
  // EndTxn
  [26, {
    request: [
      field("transactionalId", 0, 5, false, "transactionalId"),
    ],
    response: [],
  }],
  // WriteTxnMarkers
  [27, {
    request: [
      field("markers", 0, 2, true, [
        field("topics", 0, 2, true, [
          field("name", 0, 2, false, "topicName"),
        ]),
      ]),
    ],
    response: [
      field("markers", 0, 2, true, [
        field("topics", 0, 2, true, [
          field("name", 0, 2, false, "topicName"),
        ]),
      ]),
    ],
  }],
  // TxnOffsetCommit
  [28, {
    request: [
      field("transactionalId", 0, 6, false, "transactionalId"),
      field("groupId", 0, 6, false, "groupId"),
      field("topics", 0, 6, true, [
        field("name", 0, 5, false, "topicName"),
        field("topicId", 6, 6, false, "topicId"),
      ]),
    ],
    response: [
      field("topics", 0, 6, true, [
        field("name", 0, 5, false, "topicName"),
        field("topicId", 6, 6, false, "topicId"),
      ]),
    ],
  }],
  // DescribeAcls
  [29, {
    request: [],
    response: [],
  }],
  // CreateAcls
  [30, {
    request: [],
    response: [],
  }],
  // DeleteAcls
  [31, {
    request: [],
    response: [],
  }],
  // DescribeConfigs
  [32, {
    request: [
      field("resources", 0, 4, true, [
        field("resourceName", 0, 4, false, "configResource"),
      ]),
    ],
    response: [
      field("results", 0, 4, true, [
        field("errorMessage", 0, 4, false, "message"),
        field("resourceName", 0, 4, false, "configResource"),
      ]),
    ],
  }],
  // AlterConfigs
  [33, {
    request: [
      field("resources", 0, 2, true, [
        field("resourceName", 0, 2, false, "configResource"),
      ]),
    ],
    response: [
      field("responses", 0, 2, true, [
        field("errorMessage", 0, 2, false, "message"),
        field("resourceName", 0, 2, false, "configResource"),
      ]),
    ],
  }],
  // AlterReplicaLogDirs
  [34, {
    request: [
      field("dirs", 0, 2, true, [
        field("topics", 0, 2, true, [
          field("name", 0, 2, false, "topicName"),
        ]),
      ]),
    ],
    response: [
      field("results", 0, 2, true, [
        field("topicName", 0, 2, false, "topicName"),
      ]),
    ],
  }],
  // DescribeLogDirs
  [35, {
    request: [
      field("topics", 0, 5, true, [
        field("topic", 0, 5, false, "topicName"),
      ]),
    ],
    response: [
      field("results", 0, 5, true, [
        field("topics", 0, 5, true, [
          field("name", 0, 5, false, "topicName"),
          field("partitions", 0, 5, true, [
            field("remoteError", 2, 5, false, "message"),
          ]),
        ]),
      ]),
    ],
  }],
  // SaslAuthenticate
  [36, {
    request: [],
    response: [],
  }],
  // CreatePartitions
  [37, {
    request: [
      field("topics", 0, 3, true, [
        field("name", 0, 3, false, "topicName"),
      ]),
    ],
    response: [
      field("results", 0, 3, true, [
        field("name", 0, 3, false, "topicName"),
        field("errorMessage", 0, 3, false, "message"),
      ]),
    ],
  }],
  // CreateDelegationToken
  [38, {
    request: [],
    response: [],
  }],
  // RenewDelegationToken
  [39, {
    request: [],
    response: [],
  }],
  // ExpireDelegationToken
  [40, {
    request: [],
    response: [],
  }],
  // DescribeDelegationToken
  [41, {
    request: [],
    response: [],
  }],
  // DeleteGroups
  [42, {
    request: [
      field("groupsNames", 0, 3, true, "groupId"),
    ],
    response: [
      field("results", 0, 3, true, [
        field("groupId", 0, 3, false, "groupId"),
        field("errorMessage", 3, 3, false, "message"),
      ]),
    ],
  }],
  // ElectLeaders
  [43, {
    request: [
      field("topicPartitions", 0, 2, true, [
        field("topic", 0, 2, false, "topicName"),
      ]),
    ],
    response: [
      field("replicaElectionResults", 0, 2, true, [
        field("topic", 0, 2, false, "topicName"),
        field("partitionResult", 0, 2, true, [
          field("errorMessage", 0, 2, false, "message"),
        ]),
      ]),
    ],
  }],
  // IncrementalAlterConfigs
  [44, {
    request: [
      field("resources", 0, 1, true, [
        field("resourceName", 0, 1, false, "configResource"),
      ]),
    ],
    response: [
      field("responses", 0, 1, true, [
        field("errorMessage", 0, 1, false, "message"),
        field("resourceName", 0, 1, false, "configResource"),
      ]),
    ],
  }],
  // AlterPartitionReassignments
  [45, {
    request: [
      field("topics", 0, 1, true, [
        field("name", 0, 1, false, "topicName"),
      ]),
    ],
    response: [
      field("errorMessage", 0, 1, false, "message"),
      field("responses", 0, 1, true, [
        field("name", 0, 1, false, "topicName"),
        field("partitions", 0, 1, true, [
          field("errorMessage", 0, 1, false, "message"),
        ]),
      ]),
    ],
  }],
  // ListPartitionReassignments
  [46, {
    request: [
      field("topics", 0, 0, true, [
        field("name", 0, 0, false, "topicName"),
      ]),
    ],
    response: [
      field("errorMessage", 0, 0, false, "message"),
      field("topics", 0, 0, true, [
        field("name", 0, 0, false, "topicName"),
      ]),
    ],
  }],
  // OffsetDelete
  [47, {
    request: [
      field("groupId", 0, 0, false, "groupId"),
      field("topics", 0, 0, true, [
        field("name", 0, 0, false, "topicName"),
      ]),
    ],
    response: [
      field("topics", 0, 0, true, [
        field("name", 0, 0, false, "topicName"),
      ]),
    ],
  }],
  // DescribeClientQuotas
  [48, {
    request: [],
    response: [],
  }],
  // AlterClientQuotas
  [49, {
    request: [],
    response: [],
  }],
  // DescribeUserScramCredentials
  [50, {
    request: [],
    response: [],
  }],
  // AlterUserScramCredentials
  [51, {
    request: [],
    response: [],
  }],
  // DescribeQuorum
  [55, {
    request: [
      field("topics", 0, 2, true, [
        field("topicName", 0, 2, false, "topicName"),
      ]),
    ],
    response: [
      field("topics", 0, 2, true, [
        field("topicName", 0, 2, false, "topicName"),
      ]),
    ],
  }],
  // UpdateFeatures
  [57, {
    request: [],
    response: [],
  }],
  // DescribeCluster
  [60, {
    request: [],
    response: [
      field("errorMessage", 0, 2, false, "message"),
    ],
  }],
  // DescribeProducers
  [61, {
    request: [
      field("topics", 0, 0, true, [
        field("name", 0, 0, false, "topicName"),
      ]),
    ],
    response: [
      field("topics", 0, 0, true, [
        field("name", 0, 0, false, "topicName"),
        field("partitions", 0, 0, true, [
          field("errorMessage", 0, 0, false, "message"),
        ]),
      ]),
    ],
  }],
  // UnregisterBroker
  [64, {
    request: [],
    response: [],
  }],
  // DescribeTransactions
  [65, {
    request: [
      field("transactionalIds", 0, 0, true, "transactionalId"),
    ],
    response: [
      field("transactionStates", 0, 0, true, [
        field("transactionalId", 0, 0, false, "transactionalId"),
        field("topics", 0, 0, true, [
          field("topic", 0, 0, false, "topicName"),
        ]),
      ]),
    ],
  }],
  // ListTransactions
  [66, {
    request: [
      field("transactionalIdPattern", 2, 2, false, "pattern"),
    ],
    response: [
      field("transactionStates", 0, 2, true, [
        field("transactionalId", 0, 2, false, "transactionalId"),
      ]),
    ],
  }],
  // ConsumerGroupHeartbeat
  [68, {
    request: [
      field("groupId", 0, 1, false, "groupId"),
      field("subscribedTopicNames", 0, 1, true, "topicName"),
      field("subscribedTopicRegex", 1, 1, false, "pattern"),
      field("topicPartitions", 0, 1, true, [
        field("topicId", 0, 1, false, "topicId"),
      ]),
    ],
    response: [
      field("errorMessage", 0, 1, false, "message"),
      field("assignment", 0, 1, false, [
        field("topicPartitions", 0, 1, true, [
          field("topicId", 0, 1, false, "topicId"),
        ]),
      ]),
    ],
  }],
  // ConsumerGroupDescribe
  [69, {
    request: [
      field("groupIds", 0, 1, true, "groupId"),
    ],
    response: [
      field("groups", 0, 1, true, [
        field("errorMessage", 0, 1, false, "message"),
        field("groupId", 0, 1, false, "groupId"),
        field("members", 0, 1, true, [
          field("subscribedTopicNames", 0, 1, true, "topicName"),
          field("subscribedTopicRegex", 0, 1, false, "pattern"),
          field("assignment", 0, 1, false, [
            field("topicPartitions", 0, 1, true, [
              field("topicId", 0, 1, false, "topicId"),
              field("topicName", 0, 1, false, "topicName"),
            ]),
          ]),
          field("targetAssignment", 0, 1, false, [
            field("topicPartitions", 0, 1, true, [
              field("topicId", 0, 1, false, "topicId"),
              field("topicName", 0, 1, false, "topicName"),
            ]),
          ]),
        ]),
      ]),
    ],
  }],
  // GetTelemetrySubscriptions
  [71, {
    request: [],
    response: [],
  }],
  // PushTelemetry
  [72, {
    request: [],
    response: [],
  }],
  // ListConfigResources
  [74, {
    request: [],
    response: [
      field("configResources", 0, 1, true, [
        field("resourceName", 0, 1, false, "configResource"),
      ]),
    ],
  }],
  // DescribeTopicPartitions
  [75, {
    request: [
      field("topics", 0, 0, true, [
        field("name", 0, 0, false, "topicName"),
      ]),
      field("cursor", 0, 0, false, [
        field("topicName", 0, 0, false, "topicName"),
      ]),
    ],
    response: [
      field("topics", 0, 0, true, [
        field("name", 0, 0, false, "topicName"),
        field("topicId", 0, 0, false, "topicId"),
      ]),
      field("nextCursor", 0, 0, false, [
        field("topicName", 0, 0, false, "topicName"),
      ]),
    ],
  }],
  // ShareGroupHeartbeat
  [76, {
    request: [
      field("groupId", 0, 1, false, "groupId"),
      field("subscribedTopicNames", 0, 1, true, "topicName"),
    ],
    response: [
      field("errorMessage", 0, 1, false, "message"),
      field("assignment", 0, 1, false, [
        field("topicPartitions", 0, 1, true, [
          field("topicId", 0, 1, false, "topicId"),
        ]),
      ]),
    ],
  }],
  // ShareGroupDescribe
  [77, {
    request: [
      field("groupIds", 0, 1, true, "groupId"),
    ],
    response: [
      field("groups", 0, 1, true, [
        field("errorMessage", 0, 1, false, "message"),
        field("groupId", 0, 1, false, "groupId"),
        field("members", 0, 1, true, [
          field("subscribedTopicNames", 0, 1, true, "topicName"),
          field("assignment", 0, 1, false, [
            field("topicPartitions", 0, 1, true, [
              field("topicId", 0, 1, false, "topicId"),
              field("topicName", 0, 1, false, "topicName"),
            ]),
          ]),
        ]),
      ]),
    ],
  }],
  // ShareFetch
  [78, {
    request: [
      field("groupId", 0, 2, false, "groupId"),
      field("topics", 0, 2, true, [
        field("topicId", 0, 2, false, "topicId"),
      ]),
      field("forgottenTopicsData", 0, 2, true, [
        field("topicId", 0, 2, false, "topicId"),
      ]),
    ],
    response: [
      field("errorMessage", 0, 2, false, "message"),
      field("responses", 0, 2, true, [
        field("topicId", 0, 2, false, "topicId"),
        field("partitions", 0, 2, true, [
          field("errorMessage", 0, 2, false, "message"),
          field("acknowledgeErrorMessage", 0, 2, false, "message"),
        ]),
      ]),
    ],
  }],
  // ShareAcknowledge
  [79, {
    request: [
      field("groupId", 0, 2, false, "groupId"),
      field("topics", 0, 2, true, [
        field("topicId", 0, 2, false, "topicId"),
      ]),
    ],
    response: [
      field("errorMessage", 0, 2, false, "message"),
      field("responses", 0, 2, true, [
        field("topicId", 0, 2, false, "topicId"),
        field("partitions", 0, 2, true, [
          field("errorMessage", 0, 2, false, "message"),
        ]),
      ]),
    ],
  }],
  // AddRaftVoter
  [80, {
    request: [],
    response: [],
  }],
  // RemoveRaftVoter
  [81, {
    request: [],
    response: [],
  }],
  // InitializeShareGroupState
  [83, {
    request: [
      field("groupId", 0, 0, false, "groupId"),
      field("topics", 0, 0, true, [
        field("topicId", 0, 0, false, "topicId"),
      ]),
    ],
    response: [
      field("results", 0, 0, true, [
        field("topicId", 0, 0, false, "topicId"),
        field("partitions", 0, 0, true, [
          field("errorMessage", 0, 0, false, "message"),
        ]),
      ]),
    ],
  }],
  // ReadShareGroupState
  [84, {
    request: [
      field("groupId", 0, 0, false, "groupId"),
      field("topics", 0, 0, true, [
        field("topicId", 0, 0, false, "topicId"),
      ]),
    ],
    response: [
      field("results", 0, 0, true, [
        field("topicId", 0, 0, false, "topicId"),
        field("partitions", 0, 0, true, [
          field("errorMessage", 0, 0, false, "message"),
        ]),
      ]),
    ],
  }],
  // WriteShareGroupState
  [85, {
    request: [
      field("groupId", 0, 1, false, "groupId"),
      field("topics", 0, 1, true, [
        field("topicId", 0, 1, false, "topicId"),
      ]),
    ],
    response: [
      field("results", 0, 1, true, [
        field("topicId", 0, 1, false, "topicId"),
        field("partitions", 0, 1, true, [
          field("errorMessage", 0, 1, false, "message"),
        ]),
      ]),
    ],
  }],
  // DeleteShareGroupState
  [86, {
    request: [
      field("groupId", 0, 0, false, "groupId"),
      field("topics", 0, 0, true, [
        field("topicId", 0, 0, false, "topicId"),
      ]),
    ],
    response: [
      field("results", 0, 0, true, [
        field("topicId", 0, 0, false, "topicId"),
        field("partitions", 0, 0, true, [
          field("errorMessage", 0, 0, false, "message"),
        ]),
      ]),
    ],
  }],
  // ReadShareGroupStateSummary
  [87, {
    request: [
      field("groupId", 0, 1, false, "groupId"),
      field("topics", 0, 1, true, [
        field("topicId", 0, 1, false, "topicId"),
      ]),
    ],
    response: [
      field("results", 0, 1, true, [
        field("topicId", 0, 1, false, "topicId"),
        field("partitions", 0, 1, true, [
          field("errorMessage", 0, 1, false, "message"),
        ]),
      ]),
    ],
  }],
  // StreamsGroupHeartbeat
  [88, {
    request: [
      field("groupId", 0, 1, false, "groupId"),
      field("topology", 0, 1, false, [
        field("subtopologies", 0, 1, true, [
          field("sourceTopics", 0, 1, true, "topicName"),
          field("sourceTopicRegex", 0, 1, true, "pattern"),
          field("stateChangelogTopics", 0, 1, true, [
            field("name", 0, 1, false, "topicName"),
          ]),
          field("repartitionSinkTopics", 0, 1, true, "topicName"),
          field("repartitionSourceTopics", 0, 1, true, [
            field("name", 0, 1, false, "topicName"),
          ]),
        ]),
      ]),
    ],
    response: [
      field("errorMessage", 0, 1, false, "message"),
      field("status", 0, 1, true, [
        field("statusDetail", 0, 1, false, "message"),
      ]),
      field("partitionsByUserEndpoint", 0, 1, true, [
        field("activePartitions", 0, 1, true, [
          field("topic", 0, 1, false, "topicName"),
        ]),
        field("standbyPartitions", 0, 1, true, [
          field("topic", 0, 1, false, "topicName"),
        ]),
      ]),
    ],
  }],
  // StreamsGroupDescribe
  [89, {
    request: [
      field("groupIds", 0, 1, true, "groupId"),
    ],
    response: [
      field("groups", 0, 1, true, [
        field("errorMessage", 0, 1, false, "message"),
        field("groupId", 0, 1, false, "groupId"),
        field("topology", 0, 1, false, [
          field("subtopologies", 0, 1, true, [
            field("sourceTopics", 0, 1, true, "topicName"),
            field("repartitionSinkTopics", 0, 1, true, "topicName"),
            field("stateChangelogTopics", 0, 1, true, [
              field("name", 0, 1, false, "topicName"),
            ]),
            field("repartitionSourceTopics", 0, 1, true, [
              field("name", 0, 1, false, "topicName"),
            ]),
          ]),
        ]),
        field("topologyDescription", 1, 1, false, [
          field("subtopologies", 1, 1, true, [
            field("nodes", 1, 1, true, [
              field("sourceTopics", 1, 1, true, "topicName"),
              field("sinkTopic", 1, 1, false, "topicName"),
            ]),
          ]),
          field("globalStores", 1, 1, true, [
            field("source", 1, 1, false, [
              field("sourceTopics", 1, 1, true, "topicName"),
              field("sinkTopic", 1, 1, false, "topicName"),
            ]),
            field("processor", 1, 1, false, [
              field("sourceTopics", 1, 1, true, "topicName"),
              field("sinkTopic", 1, 1, false, "topicName"),
            ]),
          ]),
        ]),
      ]),
    ],
  }],
  // DescribeShareGroupOffsets
  [90, {
    request: [
      field("groups", 0, 1, true, [
        field("groupId", 0, 1, false, "groupId"),
        field("topics", 0, 1, true, [
          field("topicName", 0, 1, false, "topicName"),
        ]),
      ]),
    ],
    response: [
      field("groups", 0, 1, true, [
        field("groupId", 0, 1, false, "groupId"),
        field("topics", 0, 1, true, [
          field("topicName", 0, 1, false, "topicName"),
          field("topicId", 0, 1, false, "topicId"),
          field("partitions", 0, 1, true, [
            field("errorMessage", 0, 1, false, "message"),
            field("deadLetterProblem", 0, 1, false, "message"),
          ]),
        ]),
        field("errorMessage", 0, 1, false, "message"),
      ]),
    ],
  }],
  // AlterShareGroupOffsets
  [91, {
    request: [
      field("groupId", 0, 0, false, "groupId"),
      field("topics", 0, 0, true, [
        field("topicName", 0, 0, false, "topicName"),
      ]),
    ],
    response: [
      field("errorMessage", 0, 0, false, "message"),
      field("responses", 0, 0, true, [
        field("topicName", 0, 0, false, "topicName"),
        field("topicId", 0, 0, false, "topicId"),
        field("partitions", 0, 0, true, [
          field("errorMessage", 0, 0, false, "message"),
        ]),
      ]),
    ],
  }],
  // DeleteShareGroupOffsets
  [92, {
    request: [
      field("groupId", 0, 0, false, "groupId"),
      field("topics", 0, 0, true, [
        field("topicName", 0, 0, false, "topicName"),
      ]),
    ],
    response: [
      field("errorMessage", 0, 0, false, "message"),
      field("responses", 0, 0, true, [
        field("topicName", 0, 0, false, "topicName"),
        field("topicId", 0, 0, false, "topicId"),
        field("errorMessage", 0, 0, false, "message"),
      ]),
    ],
  }],
  // StreamsGroupTopologyDescriptionUpdate
  [93, {
    request: [
      field("groupId", 0, 0, false, "groupId"),
      field("topologyDescription", 0, 0, false, [
        field("subtopologies", 0, 0, true, [
          field("nodes", 0, 0, true, [
            field("sourceTopics", 0, 0, true, "topicName"),
            field("sinkTopic", 0, 0, false, "topicName"),
          ]),
        ]),
        field("globalStores", 0, 0, true, [
          field("source", 0, 0, false, [
            field("sourceTopics", 0, 0, true, "topicName"),
            field("sinkTopic", 0, 0, false, "topicName"),
          ]),
          field("processor", 0, 0, false, [
            field("sourceTopics", 0, 0, true, "topicName"),
            field("sinkTopic", 0, 0, false, "topicName"),
          ]),
        ]),
      ]),
    ],
    response: [
      field("errorMessage", 0, 0, false, "message"),
    ],
  }],
  // UnregisterController
  [94, {
    request: [],
    response: [],
  }],
]);
