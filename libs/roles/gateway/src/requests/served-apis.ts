import { SHARE_FEATURE, STREAMS_FEATURE } from "@moldau/metadata";
import { ApiKey } from "@moldau/protocol";
import { produce } from "../apis/00-produce";
import { fetch } from "../apis/01-fetch";
import { listOffsets } from "../apis/02-list-offsets";
import { metadata } from "../apis/03-metadata";
import { findCoordinator } from "../apis/10-find-coordinator";
import { listGroups } from "../apis/16-list-groups";
import { saslAuthenticate, saslHandshake } from "../apis/17-sasl";
import { type AdvertisedApi, apiVersions, type VersionsCall } from "../apis/18-api-versions";
import { deleteRecords } from "../apis/21-delete-records";
import { initProducerId } from "../apis/22-init-producer-id";
import { offsetForLeaderEpoch } from "../apis/23-offset-for-leader-epoch";
import { writeTxnMarkers } from "../apis/27-write-txn-markers";
import { createAcls, deleteAcls, describeAcls } from "../apis/29-acls";
import { describeConfigs } from "../apis/32-describe-configs";
import { alterConfigs } from "../apis/33-alter-configs";
import { alterReplicaLogDirs } from "../apis/34-alter-replica-log-dirs";
import { describeLogDirs } from "../apis/35-describe-log-dirs";
import {
  createDelegationToken,
  describeDelegationTokens,
  expireDelegationToken,
  renewDelegationToken,
} from "../apis/38-delegation-tokens";
import { describeClientQuotas } from "../apis/48-describe-client-quotas";
import { incrementalAlterConfigs } from "../apis/44-incremental-alter-configs";
import { describeUserScramCredentials } from "../apis/50-describe-user-scram-credentials";
import { alterUserScramCredentials } from "../apis/51-alter-user-scram-credentials";
import { describeCluster } from "../apis/60-describe-cluster";
import { describeProducers } from "../apis/61-describe-producers";
import { describeTransactions } from "../apis/65-describe-transactions";
import { listTransactions } from "../apis/66-list-transactions";
import { getTelemetrySubscriptions } from "../apis/71-get-telemetry-subscriptions";
import { pushTelemetry } from "../apis/72-push-telemetry";
import { listConfigResources } from "../apis/74-list-config-resources";
import { describeTopicPartitions } from "../apis/75-describe-topic-partitions";
import { shareFetch } from "../apis/78-share-fetch";
import { shareAcknowledge } from "../apis/79-share-acknowledge";
import {
  streamsGroupDescribe,
  streamsGroupHeartbeat,
  streamsGroupTopologyDescriptionUpdate,
} from "../apis/88-streams-groups";
import {
  addRaftVoter,
  alterClientQuotas,
  alterPartitionReassignments,
  createPartitions,
  createTopics,
  deleteTopics,
  describeQuorum,
  electLeaders,
  listPartitionReassignments,
  removeRaftVoter,
  unregisterBroker,
  unregisterController,
  updateFeatures,
} from "../apis/controller-requests";
import { consumerGroupDescribe, deleteGroups, describeGroups, offsetFetch } from "../apis/group-batches";
import {
  consumerGroupHeartbeat,
  heartbeat,
  joinGroup,
  leaveGroup,
  offsetCommit,
  offsetDelete,
  syncGroup,
  txnOffsetCommit,
} from "../apis/group-requests";
import { shareGroupState } from "../apis/83-share-group-state";
import {
  alterShareGroupOffsets,
  deleteShareGroupOffsets,
  describeShareGroupOffsets,
  shareGroupDescribe,
  shareGroupHeartbeat,
} from "../apis/share-group-requests";
import { addOffsetsToTxn, addPartitionsToTxn, endTxn } from "../apis/transaction-requests";
import type { ResponseFrame } from "./call";
import type { Gateway, Handler } from "../gateway";

/** The versions of an API that this gateway accepts. */
export interface ServedApi {
  readonly handler: Handler;
  readonly min: number;
  readonly max: number;
  /**
   * The minimum in ApiVersions, if it differs from what is accepted. librdkafka disables compression if Produce starts above 0,
   * so 0 is advertised although versions below 3 are not served, as in Kafka 4.
   */
  readonly advertisedMin?: number;
  /** The API is advertised only while this feature of the cluster is on; otherwise it returns UNSUPPORTED_VERSION. */
  readonly feature?: string;
  /** Advertised only with a receiver for clients' own metrics (KIP-714), as in Kafka. */
  readonly reports?: true;
  /**
   * How quotas treat the API, if not by its processing time alone. `own`: the handler counts more. `exempt`: requests between
   * brokers.
   */
  readonly throttling?: "own" | "exempt";
  /**
   * Requests of this API may run concurrently on one connection. All others run one after the other, as in Kafka: a client may
   * rely on a request having taken effect before the next one is handled. Only for handlers that settle the order of their
   * effects before their first `await`.
   */
  readonly pipelined?: true;
}

/** Every API that is served. ApiVersions advertises exactly this table. */
export const servedApis: ReadonlyMap<number, ServedApi> = new Map<number, ServedApi>([
  [ApiKey.Produce, { handler: produce, min: 3, max: 13, advertisedMin: 0, throttling: "own", pipelined: true }],
  [ApiKey.Fetch, { handler: fetch, min: 4, max: 18, throttling: "own" }],
  [ApiKey.ListOffsets, { handler: listOffsets, min: 0, max: 11 }],
  [ApiKey.Metadata, { handler: metadata, min: 0, max: 13 }],
  [ApiKey.OffsetCommit, { handler: offsetCommit, min: 0, max: 10 }],
  [ApiKey.OffsetFetch, { handler: offsetFetch, min: 0, max: 10 }],
  [ApiKey.FindCoordinator, { handler: findCoordinator, min: 0, max: 6 }],
  [ApiKey.JoinGroup, { handler: joinGroup, min: 0, max: 9 }],
  [ApiKey.Heartbeat, { handler: heartbeat, min: 0, max: 4 }],
  [ApiKey.LeaveGroup, { handler: leaveGroup, min: 0, max: 5 }],
  [ApiKey.SyncGroup, { handler: syncGroup, min: 0, max: 5 }],
  [ApiKey.DescribeGroups, { handler: describeGroups, min: 0, max: 6 }],
  [ApiKey.ListGroups, { handler: listGroups, min: 0, max: 5 }],
  [ApiKey.SaslHandshake, { handler: saslHandshake, min: 0, max: 1 }],
  [ApiKey.ApiVersions, { handler: handleApiVersions, min: 0, max: 5 }],
  [ApiKey.CreateTopics, { handler: createTopics, min: 0, max: 7 }],
  [ApiKey.DeleteTopics, { handler: deleteTopics, min: 0, max: 6 }],
  [ApiKey.DeleteRecords, { handler: deleteRecords, min: 0, max: 2 }],
  [ApiKey.InitProducerId, { handler: initProducerId, min: 0, max: 5 }],
  [ApiKey.OffsetForLeaderEpoch, { handler: offsetForLeaderEpoch, min: 0, max: 4 }],
  [ApiKey.AddPartitionsToTxn, { handler: addPartitionsToTxn, min: 0, max: 5 }],
  [ApiKey.AddOffsetsToTxn, { handler: addOffsetsToTxn, min: 0, max: 4 }],
  [ApiKey.EndTxn, { handler: endTxn, min: 0, max: 5 }],
  [ApiKey.WriteTxnMarkers, { handler: writeTxnMarkers, min: 1, max: 2, throttling: "exempt" }],
  [ApiKey.TxnOffsetCommit, { handler: txnOffsetCommit, min: 0, max: 6 }],
  [ApiKey.DescribeAcls, { handler: describeAcls, min: 0, max: 3 }],
  [ApiKey.CreateAcls, { handler: createAcls, min: 0, max: 3 }],
  [ApiKey.DeleteAcls, { handler: deleteAcls, min: 0, max: 3 }],
  [ApiKey.DescribeConfigs, { handler: describeConfigs, min: 0, max: 4 }],
  [ApiKey.AlterConfigs, { handler: alterConfigs, min: 0, max: 2 }],
  [ApiKey.AlterReplicaLogDirs, { handler: alterReplicaLogDirs, min: 1, max: 2 }],
  [ApiKey.DescribeLogDirs, { handler: describeLogDirs, min: 0, max: 5 }],
  [ApiKey.SaslAuthenticate, { handler: saslAuthenticate, min: 0, max: 2 }],
  [ApiKey.CreatePartitions, { handler: createPartitions, min: 0, max: 3 }],
  [ApiKey.CreateDelegationToken, { handler: createDelegationToken, min: 1, max: 3 }],
  [ApiKey.RenewDelegationToken, { handler: renewDelegationToken, min: 1, max: 2 }],
  [ApiKey.ExpireDelegationToken, { handler: expireDelegationToken, min: 1, max: 2 }],
  [ApiKey.DescribeDelegationToken, { handler: describeDelegationTokens, min: 1, max: 3 }],
  [ApiKey.DeleteGroups, { handler: deleteGroups, min: 0, max: 3 }],
  [ApiKey.ElectLeaders, { handler: electLeaders, min: 0, max: 2 }],
  [ApiKey.IncrementalAlterConfigs, { handler: incrementalAlterConfigs, min: 0, max: 1 }],
  [ApiKey.AlterPartitionReassignments, { handler: alterPartitionReassignments, min: 0, max: 1 }],
  [ApiKey.ListPartitionReassignments, { handler: listPartitionReassignments, min: 0, max: 0 }],
  [ApiKey.OffsetDelete, { handler: offsetDelete, min: 0, max: 0 }],
  [ApiKey.DescribeClientQuotas, { handler: describeClientQuotas, min: 0, max: 1 }],
  [ApiKey.AlterClientQuotas, { handler: alterClientQuotas, min: 0, max: 1 }],
  [ApiKey.DescribeUserScramCredentials, { handler: describeUserScramCredentials, min: 0, max: 0 }],
  [ApiKey.AlterUserScramCredentials, { handler: alterUserScramCredentials, min: 0, max: 0 }],
  [ApiKey.DescribeQuorum, { handler: describeQuorum, min: 0, max: 2 }],
  [ApiKey.UpdateFeatures, { handler: updateFeatures, min: 0, max: 2 }],
  [ApiKey.DescribeCluster, { handler: describeCluster, min: 0, max: 2 }],
  [ApiKey.DescribeProducers, { handler: describeProducers, min: 0, max: 0 }],
  [ApiKey.UnregisterBroker, { handler: unregisterBroker, min: 0, max: 0 }],
  [ApiKey.DescribeTransactions, { handler: describeTransactions, min: 0, max: 0 }],
  [ApiKey.ListTransactions, { handler: listTransactions, min: 0, max: 2 }],
  [ApiKey.ConsumerGroupHeartbeat, { handler: consumerGroupHeartbeat, min: 0, max: 1, feature: "group.version" }],
  [ApiKey.ConsumerGroupDescribe, { handler: consumerGroupDescribe, min: 0, max: 1, feature: "group.version" }],
  [ApiKey.GetTelemetrySubscriptions, { handler: getTelemetrySubscriptions, min: 0, max: 0, reports: true }],
  [ApiKey.PushTelemetry, { handler: pushTelemetry, min: 0, max: 0, reports: true }],
  [ApiKey.ListConfigResources, { handler: listConfigResources, min: 0, max: 1 }],
  [ApiKey.DescribeTopicPartitions, { handler: describeTopicPartitions, min: 0, max: 0 }],
  [ApiKey.ShareGroupHeartbeat, { handler: shareGroupHeartbeat, min: 1, max: 1, feature: SHARE_FEATURE }],
  [ApiKey.ShareGroupDescribe, { handler: shareGroupDescribe, min: 1, max: 1, feature: SHARE_FEATURE }],
  [ApiKey.ShareFetch, { handler: shareFetch, min: 1, max: 2, feature: SHARE_FEATURE, throttling: "own" }],
  [ApiKey.ShareAcknowledge, { handler: shareAcknowledge, min: 1, max: 2, feature: SHARE_FEATURE }],
  [ApiKey.AddRaftVoter, { handler: addRaftVoter, min: 0, max: 1 }],
  [ApiKey.RemoveRaftVoter, { handler: removeRaftVoter, min: 0, max: 0 }],
  [ApiKey.InitializeShareGroupState, { handler: shareGroupState, min: 0, max: 0, feature: SHARE_FEATURE }],
  [ApiKey.ReadShareGroupState, { handler: shareGroupState, min: 0, max: 0, feature: SHARE_FEATURE }],
  [ApiKey.WriteShareGroupState, { handler: shareGroupState, min: 0, max: 1, feature: SHARE_FEATURE }],
  [ApiKey.DeleteShareGroupState, { handler: shareGroupState, min: 0, max: 0, feature: SHARE_FEATURE }],
  [ApiKey.ReadShareGroupStateSummary, { handler: shareGroupState, min: 0, max: 1, feature: SHARE_FEATURE }],
  [ApiKey.DescribeShareGroupOffsets, { handler: describeShareGroupOffsets, min: 0, max: 1, feature: SHARE_FEATURE }],
  [ApiKey.AlterShareGroupOffsets, { handler: alterShareGroupOffsets, min: 0, max: 0, feature: SHARE_FEATURE }],
  [ApiKey.DeleteShareGroupOffsets, { handler: deleteShareGroupOffsets, min: 0, max: 0, feature: SHARE_FEATURE }],
  [ApiKey.StreamsGroupHeartbeat, { handler: streamsGroupHeartbeat, min: 0, max: 1, feature: STREAMS_FEATURE }],
  [ApiKey.StreamsGroupDescribe, { handler: streamsGroupDescribe, min: 0, max: 1, feature: STREAMS_FEATURE }],
  [
    ApiKey.StreamsGroupTopologyDescriptionUpdate,
    { handler: streamsGroupTopologyDescriptionUpdate, min: 0, max: 0, feature: STREAMS_FEATURE },
  ],
  [ApiKey.UnregisterController, { handler: unregisterController, min: 0, max: 0 }],
]);

/** The API key of a request that may run beside others of the same API; undefined for all others. */
export function pipelineOf(frame: Uint8Array): number | undefined {
  const apiKey = (frame[0]! << 8) | frame[1]!;
  return servedApis.get(apiKey)?.pipelined ? apiKey : undefined;
}

/** The content of ApiVersions for these feature levels. `reports`: there is a receiver for clients' own metrics. */
export function advertisedVersions(
  features: ReadonlyMap<string, number>,
  { reports } = { reports: false },
): AdvertisedApi[] {
  const isOn = (feature: string | undefined) => feature === undefined || (features.get(feature) ?? 0) > 0;
  return advertised([...servedApis].filter(([, api]) => isOn(api.feature) && (reports || api.reports === undefined)));
}

export function advertised(apis: Iterable<readonly [apiKey: number, api: ServedApi]>): AdvertisedApi[] {
  return [...apis].map(([apiKey, { min, max, advertisedMin }]) => ({
    apiKey,
    minVersion: advertisedMin ?? min,
    maxVersion: max,
  }));
}

/** ApiVersions at the listeners for clients. */
export function handleApiVersions(call: VersionsCall, gateway: Gateway): ResponseFrame {
  const reports = gateway.clientMetrics !== undefined;
  return apiVersions(call, gateway, () => advertisedVersions(gateway.image.features, { reports }));
}
