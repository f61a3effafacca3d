import { join } from "node:path";
import { ApiKey, apis } from "@moldau/protocol";
import { servedApis } from "../../../libs/roles/gateway/src/requests/served-apis";
import { unreadFields } from "./unread-fields";

const replication = "brokers replicate by a protocol of their own";
const generic = "read by voterApi, through a type parameter";
const iterated = "read by assignmentOf, which takes any iterable";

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
  "FetchRequest.clusterId": replication,
  "FetchRequestFetchPartition.highWatermark": replication,
  "FetchRequestFetchPartition.replicaDirectoryId": replication,
  "FetchRequestReplicaState.replicaEpoch": replication,
  "ListOffsetsRequestListOffsetsPartition.maxNumOffsets": "version 0 gets one offset at most",
  "OffsetForLeaderEpochRequest.replicaId": "consumers and followers get the same answer",
  "RemoveRaftVoterRequest.clusterId": generic,
};

it("every field of a served request is read, or listed here with its reason", () => {
  const answered = [...servedApis.keys()].filter((key) => !refused.has(key));
  const requests = answered.map((key) => `${apis.get(key)!.name}Request`);
  expect(unreadFields(join(__dirname, "../../.."), requests).sort()).toEqual(Object.keys(ignored));
}, 180_000);
