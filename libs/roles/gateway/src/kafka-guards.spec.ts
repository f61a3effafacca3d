import { KafkaError, ZERO_UUID } from "@moldau/base";
import { newReadResult, type ReadRequest } from "@moldau/contracts";
import { applyRecords, type MetadataImage, record } from "@moldau/metadata";
import {
  ApiKey,
  readCreateAclsResponse,
  readDeleteAclsResponse,
  readDescribeAclsResponse,
  writeCreateAclsRequest,
  writeDeleteAclsRequest,
  writeDescribeAclsRequest,
  readDeleteRecordsResponse,
  readDescribeClusterResponse,
  readFetchResponse,
  readMetadataResponse,
  writeDeleteRecordsRequest,
  writeDeleteTopicsRequest,
  writeDescribeClusterRequest,
  writeFetchRequest,
  writeFindCoordinatorRequest,
  writeMetadataRequest,
  type Writer,
  Reader,
  readCreateTopicsRequest,
} from "@moldau/protocol";
import type { CallContext } from "@moldau/rpc";
import { image, read, startGateway, topicId } from "./testing/one-gateway";

const gatewayOf = (known: MetadataImage) => startGateway({}, undefined, undefined, known);

it("an unknown topic in a fetch does not end the wait for the others", async () => {
  const asked: ReadRequest[] = [];
  const send = startGateway({
    read: async (_broker, request) => {
      asked.push(request);
      return { partitions: request.partitions.map((each) => newReadResult(each)) };
    },
  });
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 9 }];
  const topics = ["t", "deleted"].map((topic) => ({ topic, partitions }));
  const answer = await send(ApiKey.Fetch, 12, (writer) =>
    writeFetchRequest(writer, { maxWaitMs: 500, minBytes: 1, topics }, 12),
  );
  expect(asked.map(({ maxWaitMs }) => maxWaitMs)).toEqual([500]);
  const codes = read(answer, true, readFetchResponse, 12).responses.map((topic) => topic.partitions[0]!.errorCode);
  expect(codes).toEqual([0, KafkaError.UNKNOWN_TOPIC_OR_PARTITION]);
});

it("a replica in a failed log directory is offline", async () => {
  const [failed, working] = ["AAAAAAAAAAAAAAAAAAAAAQ", "AAAAAAAAAAAAAAAAAAAAAg"] as const;
  const { image: changed } = applyRecords(
    image(),
    [
      record("BrokerRegistrationChangeRecord", { brokerId: 1, brokerEpoch: 5, logDirs: [working] }),
      record("PartitionChangeRecord", { topicId, partitionId: 0, directories: [failed] }),
    ],
    { offset: 10, epoch: 2 },
  );
  const answer = await gatewayOf(changed)(ApiKey.Metadata, 9, (writer) =>
    writeMetadataRequest(writer, { topics: [{ name: "t", topicId: ZERO_UUID }] }, 9),
  );
  const { partitions } = read(answer, true, readMetadataResponse, 9).topics[0]!;
  expect(partitions.map(({ offlineReplicas }) => offlineReplicas)).toEqual([[1], [], []]);
});

it.each([
  [false, [[1, false]]],
  [
    true,
    [
      [1, false],
      [2, true],
    ],
  ],
])("DescribeCluster lists fenced brokers if asked (%s)", async (includeFencedBrokers, expected) => {
  const answer = await gatewayOf(image({ fenced: [2] }))(ApiKey.DescribeCluster, 2, (writer) =>
    writeDescribeClusterRequest(writer, { includeFencedBrokers }, 2),
  );
  const { brokers } = read(answer, true, readDescribeClusterResponse, 2);
  expect(brokers.map(({ brokerId, isFenced }) => [brokerId, isFenced])).toEqual(expected);
});

describe("DeleteRecords", () => {
  const deleteAt = async (targetNode: number | undefined) => {
    const asked: number[] = [];
    const send = startGateway({
      deleteRecords: async (brokerId, { partitions }) => {
        asked.push(brokerId);
        return { partitions: partitions.map((each) => ({ ...each, errorCode: 0, lowWatermark: 1 })) };
      },
    });
    const partitions = [0, 1].map((partitionIndex) => ({ partitionIndex, offset: 1 }));
    const answer = await send(
      ApiKey.DeleteRecords,
      2,
      (writer) => writeDeleteRecordsRequest(writer, { topics: [{ name: "t", partitions }], timeoutMs: 30_000 }, 2),
      undefined,
      targetNode,
    );
    const results = read(answer, true, readDeleteRecordsResponse, 2).topics[0]!.partitions;
    return [asked, results.map(({ errorCode }) => errorCode)];
  };

  it("deletes only where the addressed node leads", async () => {
    expect(await deleteAt(1)).toEqual([[1], [0, KafkaError.NOT_LEADER_OR_FOLLOWER]]);
  });

  it("deletes everywhere at a bootstrap port, which stands for no node", async () => {
    expect(await deleteAt(undefined)).toEqual([
      [1, 2],
      [0, 0],
    ]);
  });
});

it("waits beyond a request's timeout for the outcome of a change, but not of an automatic creation", async () => {
  const calls: CallContext[] = [];
  const control = async (_request: unknown, call: CallContext) => {
    calls.push(call);
    return { errorCode: KafkaError.NOT_CONTROLLER };
  };
  const overrides = new Map([["auto.create.topics.enable", "true"]]);
  const send = startGateway({ control }, undefined, undefined, undefined, { overrides });
  await send(ApiKey.DeleteTopics, 4, (writer) =>
    writeDeleteTopicsRequest(writer, { topicNames: ["t"], timeoutMs: 10_000 }, 4),
  );
  await send(ApiKey.Metadata, 4, (writer) =>
    writeMetadataRequest(writer, { topics: [{ name: "new" }], allowAutoTopicCreation: true }, 4),
  );
  expect(calls.map(({ recoveryMs = 0 }) => recoveryMs)).toEqual([25_000, 0]);
  expect(calls[0]!.deadlineMs).toBe(11_000);
});

describe("topics that a gateway has created", () => {
  const created = async (apiKey: number, write: (writer: Writer) => void, own: Record<string, string>) => {
    const topics: unknown[] = [];
    const send = startGateway(
      {
        control: async ({ body, apiVersion }) => {
          const [topic] = readCreateTopicsRequest(new Reader(body), apiVersion).topics;
          const { numPartitions, replicationFactor, configs } = topic!;
          topics.push([
            numPartitions,
            replicationFactor,
            ...configs.map(({ name, value }) => `${name}=${value}`).sort(),
          ]);
          return { errorCode: KafkaError.NOT_CONTROLLER };
        },
      },
      undefined,
      undefined,
      undefined,
      { overrides: new Map([["auto.create.topics.enable", "true"], ...Object.entries(own)]) },
    );
    await send(apiKey, 4, write);
    return topics[0];
  };

  it("__transaction_state has its own minimum of replicas, and no unclean elections", async () => {
    const find = (writer: Writer) => writeFindCoordinatorRequest(writer, { keyType: 1, coordinatorKeys: ["mine"] }, 4);
    expect(await created(ApiKey.FindCoordinator, find, { "transaction.state.log.min.isr": "3" })).toEqual([
      50,
      -1,
      "cleanup.policy=compact",
      "compression.type=uncompressed",
      "min.insync.replicas=3",
      "segment.bytes=104857600",
      "unclean.leader.election.enable=false",
    ]);
  });

  it("others have the size that the gateway's configuration says, or else the controller's", async () => {
    const ask = (writer: Writer) =>
      writeMetadataRequest(writer, { topics: [{ name: "new" }], allowAutoTopicCreation: true }, 4);
    expect(await created(ApiKey.Metadata, ask, { "num.partitions": "6" })).toEqual([6, -1]);
  });
});

it("requests for ACLs are told that there is no authorizer, one result for each", async () => {
  const send = startGateway();
  const expected = { errorCode: KafkaError.SECURITY_DISABLED };
  const any = { resourceTypeFilter: 1, patternTypeFilter: 1, operation: 1, permissionType: 1 };
  const described = await send(ApiKey.DescribeAcls, 2, (writer) => writeDescribeAclsRequest(writer, any, 2));
  expect(read(described, true, readDescribeAclsResponse, 2)).toMatchObject({ resources: [], ...expected });
  const filters = [any, any];
  const deleted = await send(ApiKey.DeleteAcls, 1, (writer) => writeDeleteAclsRequest(writer, { filters }, 1));
  expect(read(deleted, false, readDeleteAclsResponse, 1).filterResults).toMatchObject([expected, expected]);
  const allowed = { resourceType: 2, resourcePatternType: 3, operation: 3, permissionType: 3 };
  const creations = [{ ...allowed, resourceName: "t", principal: "User:a", host: "*" }];
  const created = await send(ApiKey.CreateAcls, 3, (writer) => writeCreateAclsRequest(writer, { creations }, 3));
  expect(read(created, true, readCreateAclsResponse, 3).results).toMatchObject([expected]);
});
