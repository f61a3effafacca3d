import { KafkaError, SeededRandom } from "@moldau/base";
import { DynamicConfig, loadConfig } from "@moldau/config";
import type { KafkaCall } from "@moldau/contracts";
import { openAccess, type RoleContext } from "@moldau/host";
import {
  ApiKey,
  apis,
  Reader,
  readDescribeGroupsRequest,
  readDescribeGroupsResponse,
  readApiVersionsResponse,
  readFindCoordinatorResponse,
  readHeartbeatResponse,
  readDescribeTopicPartitionsResponse,
  readMetadataResponse,
  readOffsetFetchResponse,
  writeApiVersionsRequest,
  writeDescribeGroupsRequest,
  writeDescribeGroupsResponse,
  writeDescribeTopicPartitionsRequest,
  writeFindCoordinatorRequest,
  writeHeartbeatRequest,
  writeMetadataRequest,
  writeOffsetFetchRequest,
  Writer,
} from "@moldau/protocol";
import { createTestTelemetry } from "@moldau/telemetry";
import { anonymousAt } from "./connections/identity";
import { CloseConnection } from "./requests/channel";
import { dispatch } from "./requests/dispatch";
import { Gateway } from "./gateway";
import { RequestMetrics } from "./requests/request-metrics";
import { advertisedVersions } from "./requests/served-apis";
import { noMemory, image, read, startGateway, topicId } from "./testing/one-gateway";

const random = new SeededRandom(1);

describe("metadata", () => {
  const names = async (version: number, topics: { name: string }[] | null) => {
    const answer = await startGateway()(ApiKey.Metadata, version, (writer) =>
      writeMetadataRequest(writer, { topics }, version),
    );
    return read(answer, version >= 9, readMetadataResponse, version);
  };

  it("returns all topics for a null list and none for an empty one, but all for an empty one in version 0", async () => {
    const of = async (version: number, topics: { name: string }[] | null) =>
      (await names(version, topics)).topics.map(({ name }) => name).sort();
    expect(await of(9, null)).toEqual(["__consumer_offsets", "t"]);
    expect(await of(9, [])).toEqual([]);
    expect(await of(0, [])).toEqual(["__consumer_offsets", "t"]);
  });

  it.each([
    { fenced: [1], listed: [2], controllerId: 2 },
    { fenced: [1, 2], listed: [1, 2], controllerId: -1 },
  ])("lists the brokers $listed if $fenced are fenced", async ({ fenced, listed, controllerId }) => {
    const send = startGateway({}, undefined, noMemory, image({ fenced }));
    const answer = await send(ApiKey.Metadata, 9, (writer) => writeMetadataRequest(writer, { topics: [] }, 9));
    expect(read(answer, true, readMetadataResponse, 9)).toMatchObject({
      brokers: listed.map((nodeId) => ({ nodeId })),
      controllerId,
    });
  });

  it("finds topics by id, whatever the name field contains", async () => {
    const unknown = "AAAAAAAAAAAAAAAAAAAAZw";
    for (const name of [null, ""]) {
      const topics = [
        { name, topicId },
        { name, topicId: unknown },
      ];
      const answer = await startGateway()(ApiKey.Metadata, 12, (writer) =>
        writeMetadataRequest(writer, { topics }, 12),
      );
      const response = read(answer, true, readMetadataResponse, 12);
      expect(response.topics.map((topic) => [topic.name, topic.topicId, topic.errorCode])).toEqual([
        ["t", topicId, 0],
        [null, unknown, KafkaError.UNKNOWN_TOPIC_ID],
      ]);
    }
  });

  it("refuses topic ids in versions 10 and 11, which have the field but must not serve it", async () => {
    for (const version of [10, 11]) {
      const answer = await startGateway()(ApiKey.Metadata, version, (writer) =>
        writeMetadataRequest(writer, { topics: [{ name: null, topicId }] }, version),
      );
      const { topics, brokers } = read(answer, true, readMetadataResponse, version);
      expect([topics.map(({ errorCode, name }) => [errorCode, name]), brokers]).toEqual([
        [[KafkaError.INVALID_REQUEST, ""]],
        [],
      ]);
    }
  });

  it("returns a topic once that is requested twice, and ignores names if there are ids", async () => {
    expect((await names(9, [{ name: "t" }, { name: "t" }])).topics).toHaveLength(1);
    const topics = [{ name: "absent" }, { name: null, topicId }, { name: null, topicId }];
    const answer = await startGateway()(ApiKey.Metadata, 12, (writer) => writeMetadataRequest(writer, { topics }, 12));
    expect(read(answer, true, readMetadataResponse, 12).topics.map(({ name }) => name)).toEqual(["t"]);
  });

  it("returns true node ids with this gateway's ports, and errors for missing topics", async () => {
    const response = await names(9, [{ name: "t" }, { name: "absent" }, { name: "bad name" }]);
    expect(response.clusterId).toBe("the-cluster");
    expect(response.brokers.map(({ nodeId, host, port }) => `${nodeId}@${host}:${port}`)).toEqual([
      "1@gw:9093",
      "2@gw:9094",
    ]);
    expect(response.topics.map(({ errorCode }) => errorCode)).toEqual([
      0,
      KafkaError.UNKNOWN_TOPIC_OR_PARTITION,
      KafkaError.INVALID_TOPIC_EXCEPTION,
    ]);
    expect(response.topics[0]!.partitions.map(({ leaderId, errorCode }) => [leaderId, errorCode])).toEqual([
      [1, 0],
      [2, 0],
      [-1, KafkaError.LEADER_NOT_AVAILABLE],
    ]);
  });

  it("gives clients of each listener the addresses of that listener", async () => {
    const known = image({ listeners: ["RPC", "INTERNAL", "EXTERNAL"] });
    const ask = startGateway({}, { kind: "self", listener: "INTERNAL" }, undefined, known);
    const addresses = async (listener: string) => {
      const answer = await ask(
        ApiKey.Metadata,
        9,
        (writer) => writeMetadataRequest(writer, { topics: [] }, 9),
        listener,
      );
      return read(answer, true, readMetadataResponse, 9).brokers.map(({ host, port }) => `${host}:${port}`);
    };
    const coordinator = async (listener: string) => {
      const ofGroup = (writer: Writer) => writeFindCoordinatorRequest(writer, { keyType: 0, key: "g" }, 2);
      return read(await ask(ApiKey.FindCoordinator, 2, ofGroup, listener), false, readFindCoordinatorResponse, 2).host;
    };
    expect(await addresses("INTERNAL")).toEqual(["INTERNAL-1:2", "INTERNAL-2:2"]);
    expect(await addresses("EXTERNAL")).toEqual(["EXTERNAL-1:3", "EXTERNAL-2:3"]);
    expect([await coordinator("INTERNAL"), await coordinator("EXTERNAL")]).toEqual(["INTERNAL-2", "EXTERNAL-2"]);
    expect(await addresses("NOBODYS")).toEqual([]);
  });
});

describe("topics in pages", () => {
  const page = async (names: string[], cursor: { topicName: string; partitionIndex: number } | null) => {
    const answer = await startGateway()(ApiKey.DescribeTopicPartitions, 0, (writer) =>
      writeDescribeTopicPartitionsRequest(writer, { topics: names.map((name) => ({ name })), cursor }, 0),
    );
    return read(answer, true, readDescribeTopicPartitionsResponse, 0).topics;
  };

  it("continue at a cursor in one of the requested topics, and nowhere else", async () => {
    const found = await page(["t"], { topicName: "t", partitionIndex: 1 });
    expect(found.map(({ errorCode, partitions }) => [errorCode, partitions[0]!.partitionIndex])).toEqual([[0, 1]]);
    for (const cursor of [
      { topicName: "t", partitionIndex: -1 },
      { topicName: "other", partitionIndex: 0 },
    ]) {
      const refused = await page(["t", "x"], cursor);
      expect(refused.map(({ name, errorCode, partitions }) => [name, errorCode, partitions])).toEqual([
        ["t", KafkaError.INVALID_REQUEST, []],
        ["x", KafkaError.INVALID_REQUEST, []],
      ]);
    }
  });
});

describe("versions", () => {
  it("answers an ApiVersions version it does not know in version 0 with error 35 and its own range", async () => {
    const future = Buffer.from([0, ApiKey.ApiVersions, 0, 99, 0, 0, 0, 7, 0xff, 0xff, 0]);
    const response = read(await sendRaw(future), false, readApiVersionsResponse, 0);
    expect(response.errorCode).toBe(KafkaError.UNSUPPORTED_VERSION);
    expect(response.apiKeys.map(({ apiKey }) => apiKey)).toEqual([ApiKey.ApiVersions]);
  });

  it("uses response header 0 for ApiVersions even in flexible versions", async () => {
    const answer = await startGateway()(ApiKey.ApiVersions, 3, (writer) =>
      writeApiVersionsRequest(writer, { clientSoftwareName: "spec", clientSoftwareVersion: "1.0" }, 3),
    );
    const response = read(answer, false, readApiVersionsResponse, 3);
    expect(response.errorCode).toBe(0);
    for (const { apiKey, minVersion, maxVersion } of response.apiKeys) {
      const codec = apis.get(apiKey)!.versions;
      expect([apiKey, minVersion <= maxVersion, maxVersion <= codec.max]).toEqual([apiKey, true, true]);
    }
    expect(response.apiKeys.find(({ apiKey }) => apiKey === ApiKey.Produce)!.minVersion).toBe(0);
  });

  it("offers the consumer protocol only while group.version is on", () => {
    const offered = (level: number): number[] =>
      advertisedVersions(new Map([["group.version", level]]))
        .map(({ apiKey }) => apiKey)
        .filter((apiKey) => apiKey === ApiKey.ConsumerGroupHeartbeat || apiKey === ApiKey.ConsumerGroupDescribe);
    expect(offered(0)).toEqual([]);
    expect(offered(1)).toEqual([ApiKey.ConsumerGroupHeartbeat, ApiKey.ConsumerGroupDescribe]);
  });

  it("refuses a malformed name of the client software", async () => {
    const answer = await startGateway()(ApiKey.ApiVersions, 3, (writer) =>
      writeApiVersionsRequest(writer, { clientSoftwareName: "", clientSoftwareVersion: "-" }, 3),
    );
    expect(read(answer, false, readApiVersionsResponse, 3).errorCode).toBe(KafkaError.INVALID_REQUEST);
  });

  it("closes the connection for any other version, an unknown API and a malformed body", async () => {
    const send = startGateway();
    await expect(send(ApiKey.Fetch, 3, () => undefined)).rejects.toThrow(
      new CloseConnection("Fetch version 3 is not supported; the supported versions are 4 to 18"),
    );
    await expect(sendRaw(Buffer.from([0x7f, 0xff, 0, 0, 0, 0, 0, 7, 0xff, 0xff]))).rejects.toThrow(CloseConnection);
    await expect(send(ApiKey.Produce, 9, () => undefined)).rejects.toThrow(/malformed request, API key 0 version 9/);
    await expect(sendRaw(Buffer.from([1, 2]))).rejects.toThrow(/malformed request header/);
  });

  function sendRaw(frame: Uint8Array) {
    const telemetry = createTestTelemetry();
    const context = {
      config: new DynamicConfig(loadConfig()),
      telemetry,
      clock: { nowMs: () => 0, monotonicMs: () => 0 },
      access: openAccess,
      observer: { image: image() },
    };
    const gateway = new Gateway(
      context as unknown as RoleContext<"gateway">,
      { kind: "self", listener: "PLAINTEXT" },
      () => random.next(),
    );
    const signal = new AbortController().signal;
    const channel = { mute: () => undefined };
    const origin = {
      identity: anonymousAt(""),
      client: { port: 1 },
      listener: "",
      targetNode: undefined,
      signal,
      memory: noMemory,
      channel,
    };
    return dispatch(frame, origin, gateway, new RequestMetrics(telemetry.metrics));
  }
});

it("names a broker for a coordinator that runs in a separate process", async () => {
  const answer = await startGateway()(ApiKey.FindCoordinator, 4, (writer) =>
    writeFindCoordinatorRequest(writer, { keyType: 0, coordinatorKeys: ["g"] }, 4),
  );
  expect(read(answer, true, readFindCoordinatorResponse, 4).coordinators).toMatchObject([
    { key: "g", nodeId: 2, host: "gw", port: 9094, errorCode: 0 },
  ]);
});

it("adds a message to the error of a coordinator that is still loading", async () => {
  const coordinate = () => Promise.resolve({ body: new Uint8Array(0), errorCode: KafkaError.NOT_COORDINATOR });
  const answer = await startGateway({ coordinate })(ApiKey.Heartbeat, 4, (writer) =>
    writeHeartbeatRequest(writer, { groupId: "g", memberId: "m", generationId: 1 }, 4),
  );
  expect(read(answer, true, readHeartbeatResponse, 4).errorCode).toBe(KafkaError.NOT_COORDINATOR);
});

it("makes consumers look for the coordinator again if it cannot be reached for their offsets", async () => {
  for (const version of [1, 7, 9]) {
    const topics = [{ name: "t", partitionIndexes: [0] }];
    const answer = await startGateway()(ApiKey.OffsetFetch, version, (writer) =>
      writeOffsetFetchRequest(
        writer,
        version < 8 ? { groupId: "g", topics } : { groups: [{ groupId: "g", topics }] },
        version,
      ),
    );
    const { errorCode, topics: told, groups } = read(answer, version >= 6, readOffsetFetchResponse, version);
    const [code] =
      version < 2 ? [told[0]!.partitions[0]!.errorCode] : version < 8 ? [errorCode] : [groups[0]!.errorCode];
    expect(code).toBe(KafkaError.NOT_COORDINATOR);
  }
});

it("asks once for a group that a request repeats, and answers once", async () => {
  const asked: string[][] = [];
  const coordinate = (request: KafkaCall) => {
    const { groups } = readDescribeGroupsRequest(new Reader(request.body), request.apiVersion);
    asked.push(groups);
    const writer = new Writer();
    writeDescribeGroupsResponse(writer, { groups: groups.map((groupId) => ({ groupId })) }, request.apiVersion);
    return Promise.resolve({ body: writer.toBytes(), errorCode: KafkaError.NONE });
  };
  const answer = await startGateway({ coordinate })(ApiKey.DescribeGroups, 5, (writer) =>
    writeDescribeGroupsRequest(writer, { groups: ["a", "b", "a", "a"] }, 5),
  );
  expect(read(answer, true, readDescribeGroupsResponse, 5).groups.map(({ groupId }) => groupId)).toEqual(["a", "b"]);
  expect(asked.flat().sort()).toEqual(["a", "b"]);
});
