import { apis } from "@moldau/protocol";
import { describers } from "./call-audit";
import { servedApis } from "./served-apis";

// A new API must be put into one of these lists.

const names = (text: string) => text.trim().split(/\s+/);
const byGateway = names(`
  AlterReplicaLogDirs DeleteGroups DeleteRecords DescribeDelegationToken IncrementalAlterConfigs LeaveGroup OffsetCommit
  OffsetDelete WriteTxnMarkers`);
/** The controller's own spec shows that it audits all that it serves. */
const byController = names(`
  AddRaftVoter AlterClientQuotas AlterConfigs AlterPartitionReassignments AlterUserScramCredentials CreateAcls
  CreateDelegationToken CreatePartitions CreateTopics DeleteAcls DeleteTopics ElectLeaders ExpireDelegationToken
  RemoveRaftVoter RenewDelegationToken UnregisterBroker UpdateFeatures`);
const asAuthentication = names("SaslHandshake SaslAuthenticate");
const routine = names(`
  AddOffsetsToTxn AddPartitionsToTxn ConsumerGroupHeartbeat EndTxn GetTelemetrySubscriptions Heartbeat InitProducerId
  JoinGroup Produce PushTelemetry SyncGroup TxnOffsetCommit`);
const readOnly = names(`
  ApiVersions ConsumerGroupDescribe DescribeAcls DescribeClientQuotas DescribeCluster DescribeConfigs DescribeGroups
  DescribeLogDirs DescribeProducers DescribeQuorum DescribeTopicPartitions DescribeTransactions
  DescribeUserScramCredentials Fetch FindCoordinator ListConfigResources ListGroups ListOffsets
  ListPartitionReassignments ListTransactions Metadata OffsetFetch OffsetForLeaderEpoch`);

const namesOf = (keys: Iterable<number>) => [...keys].map((key) => apis.get(key)!.name).sort();

it("every API is audited, routine work of producers and consumers, or read-only", () => {
  expect(namesOf(describers.keys())).toEqual(byGateway);
  expect(namesOf(servedApis.keys())).toEqual(
    [...byGateway, ...byController, ...asAuthentication, ...routine, ...readOnly].sort(),
  );
});
