import { ApiKey, apis, type Reader } from "@moldau/protocol";
import { describers } from "./call-audit";
import { servedApis } from "./served-apis";

// A new API must be put into one of these lists.

const names = (text: string) => text.trim().split(/\s+/);
const byGateway = names(`
  AlterReplicaLogDirs AlterShareGroupOffsets DeleteGroups DeleteRecords DeleteShareGroupOffsets DeleteShareGroupState
  DescribeDelegationToken IncrementalAlterConfigs InitializeShareGroupState LeaveGroup OffsetCommit OffsetDelete
  WriteShareGroupState WriteTxnMarkers`);
/** The controller's own spec shows that it audits all that it serves. */
const byController = names(`
  AddRaftVoter AlterClientQuotas AlterConfigs AlterPartitionReassignments AlterUserScramCredentials CreateAcls
  CreateDelegationToken CreatePartitions CreateTopics DeleteAcls DeleteTopics ElectLeaders ExpireDelegationToken
  RemoveRaftVoter RenewDelegationToken UnregisterBroker UnregisterController UpdateFeatures`);
const asAuthentication = names("SaslHandshake SaslAuthenticate");
const routine = names(`
  AddOffsetsToTxn AddPartitionsToTxn ConsumerGroupHeartbeat EndTxn GetTelemetrySubscriptions Heartbeat InitProducerId
  JoinGroup Produce PushTelemetry ShareAcknowledge ShareFetch ShareGroupHeartbeat StreamsGroupHeartbeat
  StreamsGroupTopologyDescriptionUpdate SyncGroup TxnOffsetCommit`);
const readOnly = names(`
  ApiVersions ConsumerGroupDescribe DescribeAcls DescribeClientQuotas DescribeCluster DescribeConfigs DescribeGroups
  DescribeLogDirs DescribeProducers DescribeQuorum DescribeTopicPartitions DescribeTransactions
  DescribeUserScramCredentials Fetch FindCoordinator ListConfigResources ListGroups ListOffsets
  ListPartitionReassignments ListTransactions Metadata OffsetFetch OffsetForLeaderEpoch DescribeShareGroupOffsets
  ReadShareGroupState ReadShareGroupStateSummary ShareGroupDescribe StreamsGroupDescribe`);

const namesOf = (keys: Iterable<number>) => [...keys].map((key) => apis.get(key)!.name).sort();

it("every API is audited, routine work of producers and consumers, or read-only", () => {
  expect(namesOf(describers.keys())).toEqual(byGateway);
  expect(namesOf(servedApis.keys())).toEqual(
    [...byGateway, ...byController, ...asAuthentication, ...routine, ...readOnly].sort(),
  );
});

const returning =
  (message: object) =>
  <T>(_read: (reader: Reader, version: number) => T) =>
    message as T;
/** The first of two items succeeds, and the second fails. */
const outcomes = (key: string, values: unknown[]) => values.map((value, i) => ({ [key]: value, errorCode: 3 * i }));
const stateResults = { results: [{ topicId: "id", partitions: outcomes("partition", [0, 1]) }] };

it.each([
  [
    "AlterShareGroupOffsets",
    { responses: [{ topicName: "jobs", partitions: outcomes("partitionIndex", [0, 1]) }] },
    "jobs-0",
  ],
  ["DeleteShareGroupOffsets", { responses: outcomes("topicName", ["jobs", "other"]) }, "jobs"],
  ["InitializeShareGroupState", stateResults, "id-0"],
  ["WriteShareGroupState", stateResults, "id-0"],
  ["DeleteShareGroupState", stateResults, "id-0"],
] as const)("names what %s has changed", (api, response, changed) => {
  const exchange = { request: returning({ groupId: "g" }), response: returning(response) };
  expect(describers.get(ApiKey[api])!(exchange)).toEqual([`group g ${changed}`]);
});
