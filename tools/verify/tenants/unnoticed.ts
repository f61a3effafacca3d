const reasons: readonly (readonly [RegExp, string])[] = [
  [/ \(message\)$/, "no probe causes a text with a name in this field"],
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
    /^(Produce request transactionalId|Fetch request forgotten|ListPartitionReassignments re|DeleteShareGroupOffsets re\w+ \w+\.topicName)|partitionsByUserEndpoint|call (policyWarnings|ignorePolicies|missingTopics)$|^(DeleteAcls|TxnOffsetCommit|StreamsGroupHeartbeat) rule (versionMin|rejectsEmptyGroupId)$/,
    "a gap: the probes do not set up the state in which it has an effect",
  ],
];

/** Why the probes do not notice an omission; undefined if they must. */
export function whyUnnoticed(title: string): string | undefined {
  return reasons.find(([pattern]) => pattern.test(title))?.[1];
}
