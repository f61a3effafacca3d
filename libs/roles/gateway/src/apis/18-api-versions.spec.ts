import { KafkaError } from "@moldau/base";
import {
  Reader,
  readApiVersionsResponse,
  readResponseHeader,
  ApiKey,
  UNLIMITED,
  writeApiVersionsRequest,
  Writer,
} from "@moldau/protocol";
import type { Gateway } from "../gateway";
import type { Call } from "../requests/call";
import { advertisedVersions } from "../requests/served-apis";
import { apiVersions } from "./18-api-versions";

it("follows the features of the newest metadata, and is encoded once for each", () => {
  const call = { apiKey: ApiKey.ApiVersions, version: 0, correlationId: 7, body: new Uint8Array(0), budget: UNLIMITED };
  const gateway = { image: { offset: 1, features: new Map() } };
  let encoded = 0;
  const ask = (): number[] => {
    const advertised = () => [{ apiKey: ++encoded, minVersion: 0, maxVersion: 1 }];
    const answer = apiVersions(call as unknown as Call, gateway as unknown as Gateway, advertised) as Uint8Array[];
    const reader = new Reader(Buffer.concat(answer));
    readResponseHeader(reader, call.apiKey, call.version);
    return readApiVersionsResponse(reader, call.version).apiKeys.map(({ apiKey }) => apiKey);
  };
  expect([ask(), ask()]).toEqual([[1], [1]]);
  gateway.image = { offset: 2, features: new Map() };
  expect(ask()).toEqual([2]);
});

it.each([
  ["the node of its port", { clusterId: "ours", nodeId: 2 }, 2, KafkaError.NONE],
  ["any node at a bootstrap port", { clusterId: "ours", nodeId: 2 }, undefined, KafkaError.NONE],
  ["another node than its port's", { clusterId: "ours", nodeId: 2 }, 3, KafkaError.REBOOTSTRAP_REQUIRED],
  ["another cluster", { clusterId: "theirs", nodeId: 2 }, undefined, KafkaError.REBOOTSTRAP_REQUIRED],
  ["a node without a cluster", { nodeId: 2 }, 2, KafkaError.INVALID_REQUEST],
])("checks a client that expects %s", (_, expected, targetNode, errorCode) => {
  const writer = new Writer();
  writeApiVersionsRequest(writer, { clientSoftwareName: "a", clientSoftwareVersion: "1", ...expected }, 5);
  const call = { apiKey: ApiKey.ApiVersions, version: 5, correlationId: 7, body: writer.toBytes(), budget: UNLIMITED };
  const gateway = { image: { offset: 1, clusterId: "ours", features: new Map() }, addressedNode: () => targetNode };
  const response = apiVersions({ ...call, client: { port: 1 }, targetNode }, gateway as unknown as Gateway, () => []);
  expect(Buffer.concat(response as Uint8Array[]).readInt16BE(4)).toBe(errorCode);
});

it("hides only the APIs of streams groups until their feature is finalized", () => {
  const newest = (level: number) => {
    const advertised = advertisedVersions(new Map([["streams.version", level]]));
    return [ApiKey.TxnOffsetCommit, ApiKey.DeleteGroups, ApiKey.StreamsGroupHeartbeat].map(
      (key) => advertised.find(({ apiKey }) => apiKey === key)?.maxVersion,
    );
  };
  expect([newest(0), newest(1)]).toEqual([
    [6, 3, undefined],
    [6, 3, 1],
  ]);
});
