import { ApiKey, apis, Reader, Writer } from "@moldau/protocol";
import { apiNames, errorResponse } from "./error-responses";

const ERROR_CODE = 12_345;
const partitions = [{}];

/** Requests with one element, for the APIs whose errors belong to elements. */
const requests: Partial<Record<(typeof apiNames)[number], (version: number) => object>> = {
  ReadShareGroupState: () => ({ topics: [{ partitions: [{}] }] }),
  Produce: () => ({ topicData: [{ partitionData: partitions }] }),
  Fetch: () => ({ topics: [{ partitions }] }),
  ListOffsets: () => ({ topics: [{ partitions }] }),
  Metadata: () => ({ topics: [{ name: "a" }] }),
  FindCoordinator: (version) => (version < 4 ? {} : { coordinatorKeys: ["g"] }),
  OffsetCommit: () => ({ topics: [{ partitions }] }),
  OffsetFetch: (version) => (version < 8 ? { topics: [{ partitionIndexes: [0] }] } : { groups: [{}] }),
  OffsetForLeaderEpoch: () => ({ topics: [{ partitions }] }),
  AddPartitionsToTxn: (version) => (version < 4 ? { v3AndBelowTopics: [{ partitions: [0] }] } : {}),
  TxnOffsetCommit: () => ({ topics: [{ partitions }] }),
  CreateTopics: () => ({ topics: [{}] }),
  DeleteTopics: (version) => (version < 6 ? { topicNames: ["a"] } : { topics: [{ name: "a" }] }),
  CreatePartitions: () => ({ topics: [{}] }),
  DeleteRecords: () => ({ topics: [{ partitions }] }),
  DescribeConfigs: () => ({ resources: [{}] }),
  AlterConfigs: () => ({ resources: [{}] }),
  IncrementalAlterConfigs: () => ({ resources: [{}] }),
  DescribeGroups: () => ({ groups: ["g"] }),
  ConsumerGroupDescribe: () => ({ groupIds: ["g"] }),
  DeleteGroups: () => ({ groupsNames: ["g"] }),
};

function readerOf(write: (writer: Writer) => void): Reader {
  const writer = new Writer();
  write(writer);
  return new Reader(Buffer.concat(writer.chunks()));
}

it.each(apiNames)("has a response with the error in every version of %s", (name) => {
  const api = apis.get(ApiKey[name])!;
  for (let version = api.versions.min; version <= api.versions.max; version++) {
    const sent = readerOf((writer) => api.writeRequest(writer, requests[name]?.(version) ?? {}, version));
    const response = errorResponse(name, api.readRequest(sent, version), ERROR_CODE, version);
    const received = readerOf((writer) => api.writeResponse(writer, response, version));
    expect(JSON.stringify({ version, response: api.readResponse(received, version) })).toContain(`Code":${ERROR_CODE}`);
  }
});
