import type { ProtocolCall } from "@moldau/client";
import {
  ApiKey,
  apis,
  readCreateTopicsResponse,
  readDeleteTopicsResponse,
  readDescribeConfigsResponse,
  type Reader,
  readFetchResponse,
  readListOffsetsResponse,
  readMetadataResponse,
  readProduceResponse,
  writeCreateTopicsRequest,
  writeDeleteTopicsRequest,
  writeDescribeConfigsRequest,
  writeFetchRequest,
  writeListOffsetsRequest,
  writeMetadataRequest,
  writeProduceRequest,
  type Writer,
} from "@moldau/protocol";

/** Describes an API of Kafka's protocol. `versions` narrows the range of versions that its codecs support. */
export function callOf<Q, S>(
  key: number,
  write: (writer: Writer, message: Q, version: number) => void,
  read: (reader: Reader, version: number) => S,
  versions: { min?: number; max?: number } = {},
): ProtocolCall<Q, S> {
  const api = apis.get(key)!;
  return { key, name: api.name, ...api.versions, ...versions, write, read };
}

export const calls = {
  produce: callOf(ApiKey.Produce, writeProduceRequest, readProduceResponse, { min: 3 }),
  // Earlier versions convert batches to an older format.
  fetch: callOf(ApiKey.Fetch, writeFetchRequest, readFetchResponse, { min: 4 }),
  listOffsets: callOf(ApiKey.ListOffsets, writeListOffsetsRequest, readListOffsetsResponse, { min: 2 }),
  // Earlier versions create the topics that they name.
  metadata: callOf(ApiKey.Metadata, writeMetadataRequest, readMetadataResponse, { min: 4 }),
  createTopics: callOf(ApiKey.CreateTopics, writeCreateTopicsRequest, readCreateTopicsResponse),
  deleteTopics: callOf(ApiKey.DeleteTopics, writeDeleteTopicsRequest, readDeleteTopicsResponse),
  describeConfigs: callOf(ApiKey.DescribeConfigs, writeDescribeConfigsRequest, readDescribeConfigsResponse, { min: 1 }),
};
