import { ApiKey } from "@moldau/protocol";
import { createAcls, deleteAcls, describeAcls } from "./acls";
import type { ApiRule } from "./api-rule";
import { alterConfigs, describeConfigs, describeLogDirs, listConfigResources } from "./configs";
import {
  alterCredentials,
  alterQuotas,
  createToken,
  describeCredentials,
  describeQuotas,
  describeTokens,
} from "./users";

/** The marks in the schema suffice, or the API has no names. */
const mapped: ApiRule = {};
const withAliases: ApiRule = { resolvesAliases: true };
/** The messages carry records, so they are mapped between the handler and the codecs instead of being encoded twice. */
const inPlace: ApiRule = { isInPlace: true, resolvesAliases: true };
const fetching: ApiRule = { waitsForRecords: true, ...inPlace };
const creating: ApiRule = { createsCounted: true };
const ofGroup: ApiRule = { rejectsEmptyGroupId: true, resolvesAliases: true };
const rejected: ApiRule = { isRejected: true };

/** How each API works for a tenant's user. A request for an API without a rule closes the connection. */
export const apiRules = new Map<number, ApiRule>([
  [ApiKey.Produce, inPlace],
  [ApiKey.Fetch, fetching],
  [ApiKey.ListOffsets, withAliases],
  [ApiKey.Metadata, withAliases],
  [ApiKey.OffsetCommit, { resolvesAliases: true, ...creating }],
  [ApiKey.OffsetFetch, withAliases],
  [ApiKey.FindCoordinator, mapped],
  [ApiKey.JoinGroup, ofGroup],
  [ApiKey.Heartbeat, ofGroup],
  [ApiKey.LeaveGroup, ofGroup],
  [ApiKey.SyncGroup, ofGroup],
  [ApiKey.DescribeGroups, withAliases],
  [ApiKey.ListGroups, mapped],
  [ApiKey.SaslHandshake, mapped],
  [ApiKey.ApiVersions, mapped],
  [ApiKey.CreateTopics, creating],
  // With a permission on the cluster, the controller deletes a topic without authorizing its name.
  [ApiKey.DeleteTopics, { hidesUnknownIds: true }],
  [ApiKey.DeleteRecords, mapped],
  [ApiKey.InitProducerId, creating],
  [ApiKey.OffsetForLeaderEpoch, withAliases],
  [ApiKey.AddPartitionsToTxn, mapped],
  [ApiKey.AddOffsetsToTxn, mapped],
  [ApiKey.EndTxn, mapped],
  [ApiKey.WriteTxnMarkers, mapped],
  [ApiKey.TxnOffsetCommit, ofGroup],
  // Version 0 has no prefixed patterns.
  [ApiKey.DescribeAcls, { versionMin: 1, adapt: describeAcls }],
  [ApiKey.CreateAcls, { versionMin: 1, adapt: createAcls, ...creating }],
  [ApiKey.DeleteAcls, { versionMin: 1, adapt: deleteAcls }],
  [ApiKey.DescribeConfigs, { adapt: describeConfigs, resolvesAliases: true }],
  [ApiKey.AlterConfigs, { adapt: alterConfigs }],
  [ApiKey.AlterReplicaLogDirs, rejected],
  [ApiKey.DescribeLogDirs, { adapt: describeLogDirs }],
  [ApiKey.SaslAuthenticate, mapped],
  [ApiKey.CreatePartitions, creating],
  [ApiKey.CreateDelegationToken, { adapt: createToken }],
  [ApiKey.RenewDelegationToken, mapped],
  [ApiKey.ExpireDelegationToken, mapped],
  [ApiKey.DescribeDelegationToken, { adapt: describeTokens }],
  [ApiKey.DeleteGroups, mapped],
  [ApiKey.ElectLeaders, rejected],
  [ApiKey.IncrementalAlterConfigs, { adapt: alterConfigs }],
  [ApiKey.AlterPartitionReassignments, rejected],
  [ApiKey.ListPartitionReassignments, mapped],
  [ApiKey.OffsetDelete, ofGroup],
  [ApiKey.DescribeClientQuotas, { adapt: describeQuotas }],
  [ApiKey.AlterClientQuotas, { adapt: alterQuotas }],
  [ApiKey.DescribeUserScramCredentials, { adapt: describeCredentials }],
  [ApiKey.AlterUserScramCredentials, { adapt: alterCredentials, ...creating }],
  [ApiKey.DescribeQuorum, rejected],
  [ApiKey.UpdateFeatures, rejected],
  [ApiKey.DescribeCluster, withAliases],
  [ApiKey.DescribeProducers, withAliases],
  [ApiKey.UnregisterBroker, rejected],
  [ApiKey.DescribeTransactions, mapped],
  [ApiKey.ListTransactions, mapped],
  [ApiKey.ConsumerGroupHeartbeat, ofGroup],
  [ApiKey.ConsumerGroupDescribe, withAliases],
  [ApiKey.GetTelemetrySubscriptions, mapped],
  [ApiKey.PushTelemetry, mapped],
  [ApiKey.ListConfigResources, { adapt: listConfigResources }],
  [ApiKey.DescribeTopicPartitions, withAliases],
  [ApiKey.ShareGroupHeartbeat, ofGroup],
  [ApiKey.ShareGroupDescribe, ofGroup],
  [ApiKey.ShareFetch, fetching],
  [ApiKey.ShareAcknowledge, inPlace],
  [ApiKey.AddRaftVoter, rejected],
  [ApiKey.RemoveRaftVoter, rejected],
  [ApiKey.InitializeShareGroupState, rejected],
  // A consumer may read the state without a permission on the cluster.
  [ApiKey.ReadShareGroupState, withAliases],
  [ApiKey.WriteShareGroupState, rejected],
  [ApiKey.DeleteShareGroupState, rejected],
  [ApiKey.ReadShareGroupStateSummary, rejected],
  [ApiKey.StreamsGroupHeartbeat, ofGroup],
  [ApiKey.StreamsGroupDescribe, ofGroup],
  [ApiKey.DescribeShareGroupOffsets, withAliases],
  [ApiKey.AlterShareGroupOffsets, ofGroup],
  [ApiKey.DeleteShareGroupOffsets, ofGroup],
  [ApiKey.StreamsGroupTopologyDescriptionUpdate, mapped],
  [ApiKey.UnregisterController, rejected],
]);
