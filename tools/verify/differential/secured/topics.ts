// Permissions for topics and configurations.
import { ApiKey } from "@moldau/protocol";
import { strangeId, zeroId } from "../scenarios/scenario";
import { type Check, checks } from "./check";

const one = { numPartitions: 1, replicationFactor: 1 };
const types = { topic: 2, broker: 4, metrics: 16, group: 32 };

export const topicRights = checks("rights: topics", async (stage): Promise<readonly Check[]> => {
  for (const name of ["t-a", "t-b", "t-grow"]) await stage.topic(name);
  for (let version = 1; version <= 6; version++) await stage.topic(`t-del-${version}`);
  const byId = await stage.topic("t-by-id");
  const quiet = { allowAutoTopicCreation: false };
  const metadata = (label: string, names: string[], extra: Partial<Check> = {}, rest: object = {}): Check => ({
    key: ApiKey.Metadata,
    label,
    needs: names.map((name) => `Describe Topic ${name}`),
    from: 4,
    body: () => ({ topics: names.map((name) => ({ name })), ...quiet, ...rest }),
    ...extra,
  });
  return [
    {
      key: ApiKey.CreateTopics,
      label: "create",
      needs: ["Create Topic t-new-*"],
      also: {
        "on the cluster": ["Create Cluster"],
        "with DescribeConfigs": ["Create Cluster", "DescribeConfigs Topic t-*"],
      },
      body: (version, turn) => ({
        topics: [
          { name: `t-new-${version}-${turn}`, ...one },
          { name: `t-other-${version}-${turn}`, ...one },
          { name: "t-a", ...one },
        ],
        timeoutMs: 30_000,
      }),
    },
    {
      key: ApiKey.DeleteTopics,
      label: "delete by name",
      needs: ["Delete Topic t-del-*"],
      body: (version) => {
        const names = [`t-del-${version}`, "t-del-nowhere", "t-a", "t-nowhere"];
        return {
          ...(version < 6 ? { topicNames: names } : { topics: names.map((name) => ({ name, topicId: zeroId })) }),
          timeoutMs: 30_000,
        };
      },
    },
    {
      key: ApiKey.DeleteTopics,
      label: "delete by id",
      needs: ["Delete Topic t-by-id"],
      from: 6,
      body: () => ({
        topics: [byId, strangeId].map((topicId) => ({ name: null, topicId })),
        timeoutMs: 30_000,
      }),
    },
    {
      key: ApiKey.CreatePartitions,
      label: "validate only",
      needs: ["Alter Topic t-grow"],
      body: () => ({
        topics: ["t-grow", "t-a", "t-nowhere"].map((name) => ({ name, count: 2, assignments: null })),
        timeoutMs: 30_000,
        validateOnly: true,
      }),
    },
    metadata("named", ["t-a", "t-b", "t-nowhere"]),
    metadata("old versions", ["t-a", "t-b"], { from: 0, to: 3 }),
    metadata(
      "with operations",
      ["t-a", "t-b"],
      {
        from: 8,
        also: {
          "mixed rights": ["Write Topic t-a", "Deny Alter Topic t-*", "All Topic t-b", "Deny Describe Topic t-b"],
          "rights on the cluster": ["Describe Topic t-a", "Describe Cluster", "Create Cluster"],
          "rights on the cluster without Describe": ["Create Cluster"],
        },
      },
      { includeTopicAuthorizedOperations: true, includeClusterAuthorizedOperations: true },
    ),
    metadata("all", ["t-a", "t-b"], { to: 12 }, { topics: null, includeTopicAuthorizedOperations: true }),
    metadata("by id", ["t-a"], {
      from: 12,
      body: () => ({
        topics: [stage.topicIds.get("t-a"), strangeId].map((topicId) => ({ name: null, topicId })),
        ...quiet,
      }),
    }),
    {
      key: ApiKey.Metadata,
      label: "may create",
      needs: ["Describe Topic t-auto-*", "Create Topic t-auto-*"],
      also: {
        "Create on the cluster": ["Describe Topic t-auto-*", "Create Cluster"],
        "Create alone": ["Create Cluster"],
      },
      from: 12,
      to: 12,
      body: (_, turn) => ({ topics: [{ name: `t-auto-${turn}` }], allowAutoTopicCreation: true }),
    },
    {
      key: ApiKey.DescribeTopicPartitions,
      label: "named",
      needs: ["Describe Topic t-a", "Describe Topic t-nowhere"],
      body: () => ({ topics: ["t-a", "t-b", "t-nowhere"].map((name) => ({ name })) }),
    },
    {
      key: ApiKey.DescribeTopicPartitions,
      label: "all",
      needs: ["Describe Topic t-a", "Describe Topic t-b"],
      body: () => ({ topics: [] }),
    },
  ];
});

const keys: Record<number, string> = {
  [types.topic]: "retention.ms",
  [types.broker]: "log.cleaner.threads",
  [types.metrics]: "interval.ms",
  [types.group]: "consumer.session.timeout.ms",
};
const resources = [
  [types.topic, "t-a"],
  [types.topic, "t-nowhere"],
  [types.broker, "1"],
  [types.metrics, "t-metrics"],
  [types.group, "t-group"],
] as const;
const alters = ["AlterConfigs Topic t-a", "AlterConfigs Group t-group", "AlterConfigs Cluster"];
const changed = (extra: object) =>
  resources.map(([resourceType, resourceName]) => ({
    resourceType,
    resourceName,
    configs: [{ name: keys[resourceType], value: resourceType === types.broker ? "2" : "50000", ...extra }],
  }));

export const configRights = checks("rights: configs", async (stage): Promise<readonly Check[]> => {
  await stage.topic("t-a");
  return [
    {
      key: ApiKey.DescribeConfigs,
      label: "describe",
      needs: ["DescribeConfigs Topic t-a", "DescribeConfigs Group t-group", "DescribeConfigs Cluster"],
      also: { "through AlterConfigs": alters },
      body: () => ({
        resources: resources.map(([resourceType, resourceName]) => ({
          resourceType,
          resourceName,
          configurationKeys: [keys[resourceType]],
        })),
      }),
    },
    {
      key: ApiKey.AlterConfigs,
      label: "alter",
      needs: alters,
      body: () => ({ resources: changed({}), validateOnly: true }),
    },
    {
      key: ApiKey.IncrementalAlterConfigs,
      label: "alter",
      needs: alters,
      body: () => ({ resources: changed({ configOperation: 0 }), validateOnly: true }),
    },
    {
      key: ApiKey.ListConfigResources,
      label: "list",
      needs: ["DescribeConfigs Cluster"],
      body: () => ({ resourceTypes: [types.metrics] }),
    },
  ];
});
