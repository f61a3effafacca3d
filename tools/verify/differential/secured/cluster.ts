// Permissions on the cluster: what administrators and nodes ask.
import { ApiKey } from "@moldau/protocol";
import { strangeId } from "../scenarios/scenario";
import { type Check, checks } from "./check";

/** A request that one operation on the cluster allows. */
const needs = (operation: string, key: number, label: string, body: object, extra: Partial<Check> = {}): Check => ({
  key,
  label,
  needs: [`${operation} Cluster`],
  body: () => body,
  ...extra,
});

const voter = { clusterId: "c3RyYW5nZXIgY2x1c3RlciA", voterId: 77, voterDirectoryId: strangeId };
const filter = {
  resourceTypeFilter: 2,
  resourceNameFilter: "l-acl",
  principalFilter: null,
  hostFilter: null,
  operation: 1,
  permissionType: 1,
};
const creation = { resourceType: 2, resourceName: "l-acl", principal: "User:somebody", host: "*" };
const quota = {
  entity: [{ entityType: "user", entityName: "l-user" }],
  ops: [{ key: "producer_byte_rate", value: 1000, remove: false }],
};

export const clusterRights = checks("rights: cluster", async (stage): Promise<readonly Check[]> => {
  await stage.topic("l-a");
  return [
    needs(
      "Describe",
      ApiKey.DescribeCluster,
      "with operations",
      { includeClusterAuthorizedOperations: true },
      {
        also: { "mixed rights": ["All Cluster", "Deny Alter Cluster", "Deny ClusterAction Cluster"] },
      },
    ),
    needs("Alter", ApiKey.DescribeCluster, "controllers", { endpointType: 2 }, { from: 1 }),
    needs("Describe", ApiKey.DescribeAcls, "describe", filter),
    needs("Alter", ApiKey.CreateAcls, "create", { creations: [{ ...creation, operation: 3, permissionType: 3 }] }),
    needs("Alter", ApiKey.DeleteAcls, "delete", { filters: [{ ...filter, resourceNameFilter: "l-none" }] }),
    needs("Alter", ApiKey.AlterReplicaLogDirs, "log directories", {
      dirs: [{ path: "/no/such/directory", topics: [{ name: "l-a", partitions: [0] }] }],
    }),
    needs("Describe", ApiKey.DescribeLogDirs, "log directories", { topics: [{ topic: "l-a", partitions: [0] }] }),
    needs("Alter", ApiKey.ElectLeaders, "elect", {
      electionType: 0,
      topicPartitions: [{ topic: "l-a", partitions: [0] }],
      timeoutMs: 30_000,
    }),
    needs("Alter", ApiKey.AlterPartitionReassignments, "reassign", {
      topics: [{ name: "l-a", partitions: [{ partitionIndex: 0, replicas: null }] }],
      timeoutMs: 30_000,
    }),
    needs("Describe", ApiKey.ListPartitionReassignments, "list", { topics: null, timeoutMs: 30_000 }),
    needs("DescribeConfigs", ApiKey.DescribeClientQuotas, "quotas", {
      components: [{ entityType: "user", matchType: 0, match: "l-user" }],
    }),
    needs("AlterConfigs", ApiKey.AlterClientQuotas, "quotas", { entries: [quota], validateOnly: true }),
    needs("Describe", ApiKey.DescribeUserScramCredentials, "users", { users: [{ name: "l-user" }] }),
    needs("Alter", ApiKey.AlterUserScramCredentials, "users", { deletions: [{ name: "l-user", mechanism: 1 }] }),
    needs("Describe", ApiKey.DescribeQuorum, "quorum", {
      topics: [{ topicName: "__cluster_metadata", partitions: [{ partitionIndex: 0 }] }],
    }),
    needs("Alter", ApiKey.UpdateFeatures, "features", {
      featureUpdates: [{ feature: "no.such", maxVersionLevel: 1 }],
      timeoutMs: 30_000,
    }),
    needs("Alter", ApiKey.UnregisterBroker, "unregister", { brokerId: 77 }),
    needs("Alter", ApiKey.AddRaftVoter, "add a voter", {
      ...voter,
      timeoutMs: 1000,
      listeners: [{ name: "CONTROLLER", host: "127.0.0.1", port: 1 }],
    }),
    needs("Alter", ApiKey.RemoveRaftVoter, "remove a voter", voter),
    { key: ApiKey.GetTelemetrySubscriptions, label: "telemetry", needs: [], body: () => ({}) },
    {
      key: ApiKey.ApiVersions,
      label: "after the login",
      needs: [],
      from: 3,
      body: () => ({ clientSoftwareName: "differential", clientSoftwareVersion: "1.0" }),
    },
  ];
});
