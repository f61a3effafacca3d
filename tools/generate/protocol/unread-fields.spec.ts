import { join } from "node:path";
import { ApiKey, apis } from "@moldau/protocol";
import { servedApis } from "../../../libs/roles/gateway/src/requests/served-apis";
import { unreadFields } from "./unread-fields";

const replication = "brokers replicate by a protocol of their own";
const generic = "read by voterApi, through a type parameter";
const iterated = "read by assignmentOf, which takes any iterable";
const shareState = "read through the shape that all requests for share state have";
const acknowledgements = "read through the shape that ShareFetch and ShareAcknowledge share";
const subtopology = "read through the type of the stored topology";
const noPlugin = "the request is rejected, as in Kafka without a plugin";

/** Requests that are refused whatever they say: there are no ACLs, and no listener uses SASL. */
const refused: ReadonlySet<number> = new Set([
  ApiKey.DescribeAcls,
  ApiKey.CreateAcls,
  ApiKey.DeleteAcls,
  ApiKey.SaslHandshake,
  ApiKey.SaslAuthenticate,
]);

/** Fields that are ignored on purpose, with the reason. */
const ignored: Readonly<Record<string, string>> = {
  "AddRaftVoterRequest.clusterId": generic,
  "ConsumerGroupHeartbeatRequestTopicPartitions.partitions": iterated,
  "ConsumerGroupHeartbeatRequestTopicPartitions.topicId": iterated,
  "DeleteShareGroupStateRequest.groupId": shareState,
  "DeleteShareGroupStateRequest.topics": shareState,
  "FetchRequest.clusterId": replication,
  "FetchRequestFetchPartition.highWatermark": replication,
  "FetchRequestFetchPartition.replicaDirectoryId": replication,
  "FetchRequestReplicaState.replicaEpoch": replication,
  "InitializeShareGroupStateRequest.groupId": shareState,
  "InitializeShareGroupStateRequest.topics": shareState,
  "ListOffsetsRequestListOffsetsPartition.maxNumOffsets": "version 0 gets one offset at most",
  "OffsetForLeaderEpochRequest.replicaId": "consumers and followers get the same answer",
  "ReadShareGroupStateRequest.groupId": shareState,
  "ReadShareGroupStateRequest.topics": shareState,
  "ReadShareGroupStateSummaryRequest.groupId": shareState,
  "ReadShareGroupStateSummaryRequest.topics": shareState,
  "RemoveRaftVoterRequest.clusterId": generic,
  "ShareAcknowledgeRequestAcknowledgementBatch.acknowledgeTypes": acknowledgements,
  "ShareAcknowledgeRequestAcknowledgementBatch.delayMs": acknowledgements,
  "ShareAcknowledgeRequestAcknowledgementBatch.failure": acknowledgements,
  "ShareAcknowledgeRequestAcknowledgementBatch.firstOffset": acknowledgements,
  "ShareAcknowledgeRequestAcknowledgementBatch.keepsAttempt": acknowledgements,
  "ShareAcknowledgeRequestAcknowledgementBatch.lastOffset": acknowledgements,
  "ShareAcknowledgeRequestAcknowledgementBatch.runsAlone": acknowledgements,
  "ShareFetchRequestAcknowledgementBatch.acknowledgeTypes": acknowledgements,
  "ShareFetchRequestAcknowledgementBatch.delayMs": acknowledgements,
  "ShareFetchRequestAcknowledgementBatch.failure": acknowledgements,
  "ShareFetchRequestAcknowledgementBatch.firstOffset": acknowledgements,
  "ShareFetchRequestAcknowledgementBatch.keepsAttempt": acknowledgements,
  "ShareFetchRequestAcknowledgementBatch.lastOffset": acknowledgements,
  "ShareFetchRequestAcknowledgementBatch.runsAlone": acknowledgements,
  "StreamsGroupHeartbeatRequestSubtopology.copartitionGroups": subtopology,
  "StreamsGroupHeartbeatRequestSubtopology.repartitionSinkTopics": subtopology,
  "StreamsGroupHeartbeatRequestSubtopology.repartitionSourceTopics": subtopology,
  "StreamsGroupHeartbeatRequestSubtopology.sourceTopics": subtopology,
  "StreamsGroupHeartbeatRequestSubtopology.stateChangelogTopics": subtopology,
  "StreamsGroupHeartbeatRequestSubtopology.subtopologyId": subtopology,
  "StreamsGroupTopologyDescriptionUpdateRequest.memberId": noPlugin,
  "StreamsGroupTopologyDescriptionUpdateRequest.topologyDescription": noPlugin,
  "StreamsGroupTopologyDescriptionUpdateRequest.topologyEpoch": noPlugin,
  "WriteShareGroupStateRequest.groupId": shareState,
  "WriteShareGroupStateRequest.topics": shareState,
};

it("every field of a served request is read, or listed here with its reason", () => {
  const answered = [...servedApis.keys()].filter((key) => !refused.has(key));
  const requests = answered.map((key) => `${apis.get(key)!.name}Request`);
  expect(unreadFields(join(__dirname, "../../.."), requests).sort()).toEqual(Object.keys(ignored));
}, 180_000);
