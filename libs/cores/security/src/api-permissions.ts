import { AclOperation, AclResourceType } from "./acl-codes";

/** The roles that check ACLs, each for the resource names that it knows. */
export type AuthorizingRole = "gateway" | "coordinator" | "controller";

/**
 * An API, and the permissions that its requests may need. docs/security/acls.md says when each is needed, and what happens
 * without it.
 */
export interface ApiPermissions {
  readonly name: string;
  readonly needs: readonly {
    readonly role: AuthorizingRole;
    readonly operation: AclOperation;
    readonly type: AclResourceType;
  }[];
}

const rows: readonly [key: number, name: string, needs: Partial<Record<AuthorizingRole, string>>][] = [
  [0, "Produce", { gateway: "WRITE TOPIC, WRITE TRANSACTIONAL_ID" }],
  [1, "Fetch", { gateway: "READ TOPIC, CLUSTER_ACTION CLUSTER" }],
  [2, "ListOffsets", { gateway: "DESCRIBE TOPIC" }],
  [3, "Metadata", { gateway: "DESCRIBE TOPIC, CREATE CLUSTER, CREATE TOPIC, DESCRIBE CLUSTER" }],
  [8, "OffsetCommit", { coordinator: "READ GROUP, READ TOPIC" }],
  [9, "OffsetFetch", { coordinator: "DESCRIBE GROUP, DESCRIBE TOPIC" }],
  [10, "FindCoordinator", { gateway: "DESCRIBE GROUP, DESCRIBE TRANSACTIONAL_ID, CLUSTER_ACTION CLUSTER" }],
  [11, "JoinGroup", { coordinator: "READ GROUP" }],
  [12, "Heartbeat", { coordinator: "READ GROUP" }],
  [13, "LeaveGroup", { coordinator: "READ GROUP" }],
  [14, "SyncGroup", { coordinator: "READ GROUP" }],
  [15, "DescribeGroups", { coordinator: "DESCRIBE GROUP" }],
  [16, "ListGroups", { coordinator: "DESCRIBE CLUSTER, DESCRIBE GROUP" }],
  [17, "SaslHandshake", {}],
  [18, "ApiVersions", {}],
  [19, "CreateTopics", { controller: "CREATE CLUSTER, CREATE TOPIC, DESCRIBE_CONFIGS TOPIC" }],
  [20, "DeleteTopics", { controller: "DELETE CLUSTER, DELETE TOPIC, DESCRIBE TOPIC" }],
  [21, "DeleteRecords", { gateway: "DELETE TOPIC" }],
  [22, "InitProducerId", { gateway: "WRITE TOPIC, IDEMPOTENT_WRITE CLUSTER", coordinator: "WRITE TRANSACTIONAL_ID" }],
  [23, "OffsetForLeaderEpoch", { gateway: "DESCRIBE TOPIC, CLUSTER_ACTION CLUSTER" }],
  [24, "AddPartitionsToTxn", { coordinator: "WRITE TRANSACTIONAL_ID, WRITE TOPIC", gateway: "CLUSTER_ACTION CLUSTER" }],
  [25, "AddOffsetsToTxn", { coordinator: "WRITE TRANSACTIONAL_ID, READ GROUP" }],
  [26, "EndTxn", { coordinator: "WRITE TRANSACTIONAL_ID" }],
  [27, "WriteTxnMarkers", { gateway: "ALTER CLUSTER, CLUSTER_ACTION CLUSTER" }],
  [28, "TxnOffsetCommit", { coordinator: "WRITE TRANSACTIONAL_ID, READ GROUP, READ TOPIC" }],
  [29, "DescribeAcls", { gateway: "DESCRIBE CLUSTER" }],
  [30, "CreateAcls", { controller: "ALTER CLUSTER" }],
  [31, "DeleteAcls", { controller: "ALTER CLUSTER" }],
  [32, "DescribeConfigs", { gateway: "DESCRIBE_CONFIGS TOPIC, DESCRIBE_CONFIGS GROUP, DESCRIBE_CONFIGS CLUSTER" }],
  [33, "AlterConfigs", { controller: "ALTER_CONFIGS TOPIC, ALTER_CONFIGS GROUP, ALTER_CONFIGS CLUSTER" }],
  [34, "AlterReplicaLogDirs", { gateway: "ALTER CLUSTER" }],
  [35, "DescribeLogDirs", { gateway: "DESCRIBE CLUSTER" }],
  [36, "SaslAuthenticate", {}],
  [37, "CreatePartitions", { controller: "ALTER TOPIC" }],
  [38, "CreateDelegationToken", { controller: "CREATE_TOKENS USER" }],
  [39, "RenewDelegationToken", {}],
  [40, "ExpireDelegationToken", {}],
  [41, "DescribeDelegationToken", { gateway: "DESCRIBE DELEGATION_TOKEN, DESCRIBE_TOKENS USER" }],
  [42, "DeleteGroups", { coordinator: "DELETE GROUP" }],
  [43, "ElectLeaders", { controller: "ALTER CLUSTER" }],
  [
    44,
    "IncrementalAlterConfigs",
    {
      controller: "ALTER_CONFIGS TOPIC, ALTER_CONFIGS GROUP, ALTER_CONFIGS CLUSTER",
      gateway: "ALTER_CONFIGS CLUSTER, CLUSTER_ACTION CLUSTER",
    },
  ],
  [45, "AlterPartitionReassignments", { controller: "ALTER CLUSTER" }],
  [46, "ListPartitionReassignments", { controller: "DESCRIBE CLUSTER" }],
  [47, "OffsetDelete", { coordinator: "DELETE GROUP, READ TOPIC" }],
  [48, "DescribeClientQuotas", { gateway: "DESCRIBE_CONFIGS CLUSTER" }],
  [49, "AlterClientQuotas", { controller: "ALTER_CONFIGS CLUSTER" }],
  [50, "DescribeUserScramCredentials", { gateway: "DESCRIBE CLUSTER" }],
  [51, "AlterUserScramCredentials", { controller: "ALTER CLUSTER" }],
  [55, "DescribeQuorum", { controller: "DESCRIBE CLUSTER" }],
  [57, "UpdateFeatures", { controller: "ALTER CLUSTER" }],
  [60, "DescribeCluster", { gateway: "DESCRIBE CLUSTER, ALTER CLUSTER" }],
  [61, "DescribeProducers", { gateway: "READ TOPIC" }],
  [64, "UnregisterBroker", { controller: "ALTER CLUSTER" }],
  [65, "DescribeTransactions", { coordinator: "DESCRIBE TRANSACTIONAL_ID, DESCRIBE TOPIC" }],
  [66, "ListTransactions", { coordinator: "DESCRIBE TRANSACTIONAL_ID" }],
  [68, "ConsumerGroupHeartbeat", { coordinator: "READ GROUP, DESCRIBE TOPIC" }],
  [69, "ConsumerGroupDescribe", { coordinator: "DESCRIBE GROUP, DESCRIBE TOPIC" }],
  [71, "GetTelemetrySubscriptions", {}],
  [72, "PushTelemetry", {}],
  [74, "ListConfigResources", { gateway: "DESCRIBE_CONFIGS CLUSTER" }],
  [75, "DescribeTopicPartitions", { gateway: "DESCRIBE TOPIC" }],
  [76, "ShareGroupHeartbeat", { coordinator: "READ GROUP, DESCRIBE TOPIC" }],
  [77, "ShareGroupDescribe", { coordinator: "DESCRIBE GROUP, DESCRIBE TOPIC" }],
  [78, "ShareFetch", { gateway: "READ GROUP, READ TOPIC" }],
  [79, "ShareAcknowledge", { gateway: "READ GROUP, READ TOPIC" }],
  [80, "AddRaftVoter", { controller: "ALTER CLUSTER" }],
  [81, "RemoveRaftVoter", { controller: "ALTER CLUSTER" }],
  [83, "InitializeShareGroupState", { gateway: "CLUSTER_ACTION CLUSTER" }],
  [84, "ReadShareGroupState", { gateway: "CLUSTER_ACTION CLUSTER" }],
  [85, "WriteShareGroupState", { gateway: "CLUSTER_ACTION CLUSTER" }],
  [86, "DeleteShareGroupState", { gateway: "CLUSTER_ACTION CLUSTER" }],
  [87, "ReadShareGroupStateSummary", { gateway: "CLUSTER_ACTION CLUSTER" }],
  [88, "StreamsGroupHeartbeat", { coordinator: "READ GROUP, DESCRIBE TOPIC" }],
  [89, "StreamsGroupDescribe", { coordinator: "DESCRIBE GROUP, DESCRIBE TOPIC" }],
  [90, "DescribeShareGroupOffsets", { coordinator: "DESCRIBE GROUP, DESCRIBE TOPIC" }],
  [91, "AlterShareGroupOffsets", { coordinator: "READ GROUP, READ TOPIC" }],
  [92, "DeleteShareGroupOffsets", { coordinator: "DELETE GROUP, READ TOPIC" }],
  [93, "StreamsGroupTopologyDescriptionUpdate", { gateway: "READ GROUP" }],
  [94, "UnregisterController", { controller: "ALTER CLUSTER" }],
];

/**
 * The permissions that each API requires, by API key. Tests compare it with what the roles actually check, and with the manual.
 * Source: KafkaApis, ControllerApis, AclApis, ConfigHelper.
 */
export const apiPermissions: ReadonlyMap<number, ApiPermissions> = new Map(
  rows.map(([key, name, needs]) => [
    key,
    {
      name,
      needs: Object.entries(needs).flatMap(([role, text]) =>
        text.split(", ").map((right) => {
          const [operation, type] = right.split(" ") as [keyof typeof AclOperation, keyof typeof AclResourceType];
          return { role: role as AuthorizingRole, operation: AclOperation[operation], type: AclResourceType[type] };
        }),
      ),
    },
  ]),
);
