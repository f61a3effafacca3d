const reasons: readonly (readonly [RegExp, string])[] = [
  [
    /^(CreateTopics|DescribeTopicPartitions|\w+Group\w+) response .*\(topicId\)$/,
    "the response has only ids of the topics that the tenant has named",
  ],
  [
    /^ConsumerGroupHeartbeat request .*\(topicId\)$/,
    "the coordinator only compares these ids with the member's assignment",
  ],
  [
    /^AddPartitionsToTxn \w+ (transactions|resultsByTransaction)\.|ShareGroupState\w* rule isRejected$/,
    "the request also needs ClusterAction, which no tenant has",
  ],
  [/topologyDescription\.|sourceTopicRegex/, "the cluster does not support this field"],
  [/hidesUnknownIds$/, "it matters only while a gateway's metadata lag behind the controller's"],
  [/^AlterPartitionReassignments call policyWarnings$/, "the carrier is denied"],
  [
    /call clients$/,
    "the rule only renames, and the handler omits other tenants' clients; tenant-applications.spec.ts checks the names",
  ],
  [/call ignorePolicies$/, "the controller exempts no user of a tenant either"],
  [/^StreamsGroupHeartbeat call missingTopics$/, "the handler replaces the tags of the request with its own"],
];

/** Why the probes do not notice an omission; undefined if they must. */
export function whyUnnoticed(title: string): string | undefined {
  return reasons.find(([pattern]) => pattern.test(title))?.[1];
}
