import { KafkaError } from "@moldau/base";
import {
  ApiKey,
  readApiVersionsResponse,
  readDescribeClusterResponse,
  Reader,
  readResponseHeader,
  writeApiVersionsRequest,
  writeDescribeClusterRequest,
  writeDescribeQuorumResponse,
  type Writer as Output,
  Writer,
} from "@moldau/protocol";
import { startGateway } from "./testing/one-gateway";

/** A quorum of two controllers, of which 202 is active. */
function quorum() {
  const writer = new Writer();
  const partitions = [{ partitionIndex: 0, leaderId: 202, currentVoters: [], observers: [] }];
  const node = (nodeId: number) => ({ nodeId, listeners: [{ name: "RPC", host: `c${nodeId}`, port: 9093 }] });
  const message = { topics: [{ topicName: "__cluster_metadata", partitions }], nodes: [node(201), node(202)] };
  writeDescribeQuorumResponse(writer, message, 2);
  return Promise.resolve({ errorCode: 0, body: writer.toBytes() });
}

const send = startGateway({ control: quorum });

async function ask(apiKey: number, version: number, write: (writer: Output) => void, forControllers: boolean) {
  const answer = await send(apiKey, version, write, "CONTROLLER", undefined, forControllers);
  const reader = new Reader(Buffer.concat(answer as Uint8Array[]));
  readResponseHeader(reader, apiKey, version);
  return reader;
}

const describeCluster = async (endpointType: number, forControllers: boolean) => {
  const request = { includeClusterAuthorizedOperations: false, endpointType, includeFencedBrokers: false };
  const write = (writer: Output) => writeDescribeClusterRequest(writer, request, 1);
  return readDescribeClusterResponse(await ask(ApiKey.DescribeCluster, 1, write, forControllers), 1);
};

it("names the controllers to administrators, and tells who asked the wrong listener", async () => {
  const described = await describeCluster(2, true);
  expect([described.endpointType, described.controllerId]).toEqual([2, 202]);
  expect(described.brokers.map(({ brokerId, host, port }) => `${brokerId}@${host}:${port}`)).toEqual([
    "201@c201:9093",
    "202@c202:9093",
  ]);
  expect((await describeCluster(1, true)).errorCode).toBe(KafkaError.MISMATCHED_ENDPOINT_TYPE);
  expect((await describeCluster(2, false)).errorCode).toBe(KafkaError.MISMATCHED_ENDPOINT_TYPE);
});

it("offers administration only", async () => {
  const apis = async (forControllers: boolean) => {
    const request = { clientSoftwareName: "a", clientSoftwareVersion: "1" };
    const write = (writer: Output) => writeApiVersionsRequest(writer, request, 3);
    const reader = await ask(ApiKey.ApiVersions, 3, write, forControllers);
    return new Set(readApiVersionsResponse(reader, 3).apiKeys.map(({ apiKey }) => apiKey));
  };
  const [controllers, brokers] = [await apis(true), await apis(false)];
  expect([controllers.has(ApiKey.CreateTopics), controllers.has(ApiKey.Metadata)]).toEqual([true, false]);
  expect([...controllers].every((key) => brokers.has(key))).toBe(true);
  expect(brokers.has(ApiKey.Metadata)).toBe(true);
  await expect(send(ApiKey.Metadata, 1, () => undefined, "CONTROLLER", undefined, true)).rejects.toThrow(
    "not supported",
  );
});
