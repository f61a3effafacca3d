import { KafkaError } from "@moldau/base";
import { newPhases, newReadResult } from "@moldau/contracts";
import {
  ApiKey,
  writeDeleteRecordsRequest,
  writeFetchRequest,
  writeFindCoordinatorRequest,
  writeHeartbeatRequest,
  writeHeartbeatResponse,
  writeListOffsetsRequest,
  writeMetadataRequest,
  Writer,
} from "@moldau/protocol";
import { createTestTelemetry, noTracing, startTracing } from "@moldau/telemetry";
import { appended, type Brokers, image, noMemory, produceTo, startGateway, topicId } from "../testing/one-gateway";

/** A gateway with a simulated clock, whose responses stay unsent until `sent` is called. */
function start(brokersAt: (clock: { nowMs: number }) => Brokers, overrides?: Map<string, string>) {
  const { log, metrics } = createTestTelemetry();
  const tracing = startTracing({ service: "s", nodeId: 301, url: "", log, metrics, sampleRatio: 0, slowMs: 1_000 });
  tracing.lastPause = noTracing.lastPause;
  const clock = { nowMs: 1 };
  const lent: (() => void)[] = [];
  const memory = { ...noMemory, lend: (giveBack: () => void) => void lent.push(giveBack) };
  const channel = { mute: () => undefined, watchReading: jest.fn<void, [() => boolean]>() };
  const parts = { monotonicMs: () => clock.nowMs, tracing, metrics, channel, overrides };
  const send = startGateway(brokersAt(clock), undefined, memory, image(), parts);
  const causes = () =>
    tracing
      .recent()
      .filter(({ attributes }) => "moldau.cause" in attributes)
      .map(({ attributes: of }) => [
        of["error.type"] ?? of["moldau.cause"],
        of["moldau.cause.node.id"],
        of["moldau.similar_requests"],
      ]);
  return { send, clock, tracing, channel, metrics, causes, sent: () => lent.forEach((giveBack) => giveBack()) };
}

const ofPartition = { topicId, partition: 0, errorCode: 0 };

it("names what the leader has waited for in ListOffsets and DeleteRecords", async () => {
  const { send, causes } = start((clock) => {
    const reply = (result: object, phases: object) => {
      clock.nowMs += 2_000;
      return Promise.resolve({
        partitions: [{ ...ofPartition, ...result }],
        phases: { ...newPhases(2_000), ...phases },
      });
    };
    return {
      listOffsets: () => reply({ timestamp: 1, offset: 1, leaderEpoch: 0 }, { downloadUs: 1_900_000 }),
      deleteRecords: () => reply({ lowWatermark: 1 }, { replicationUs: 1_900_000, peerId: 3 }),
    };
  });
  const topics = [{ name: "t", partitions: [{ partitionIndex: 0, timestamp: 1, offset: 1 }] }];
  await send(ApiKey.ListOffsets, 7, (writer) => writeListOffsetsRequest(writer, { replicaId: -1, topics }, 7));
  await send(ApiKey.DeleteRecords, 2, (writer) => writeDeleteRecordsRequest(writer, { topics }, 2));
  expect(causes()).toEqual([
    ["bucket", 1, 1],
    ["follower", 3, 1],
  ]);
});

it("blames the controller for the slow creation of a topic that a client has asked about", async () => {
  const control = (clock: { nowMs: number }) => async () => {
    await Promise.resolve();
    clock.nowMs += 2_000;
    return { errorCode: KafkaError.NOT_CONTROLLER };
  };
  const { send, causes } = start(
    (clock) => ({ control: control(clock) }),
    new Map([["auto.create.topics.enable", "true"]]),
  );
  const request = { topics: [{ name: "new" }], allowAutoTopicCreation: true };
  await send(ApiKey.Metadata, 12, (writer) => writeMetadataRequest(writer, request, 12));
  expect(causes()).toEqual([["controller", 201, 1]]);
});

it.each([
  ["UNKNOWN_MEMBER_ID", true],
  ["ILLEGAL_GENERATION", true],
  ["NOT_COORDINATOR", true],
  ["GROUP_ID_NOT_FOUND", true],
  ["REBALANCE_IN_PROGRESS", false],
] as const)("a heartbeat with %s has failed: %s", async (name, hasFailed) => {
  const body = new Writer();
  writeHeartbeatResponse(body, { errorCode: KafkaError[name] }, 4);
  const { send, causes } = start(() => ({ coordinate: () => Promise.resolve({ body: body.toBytes() }) }));
  await send(ApiKey.Heartbeat, 4, (writer) => writeHeartbeatRequest(writer, { groupId: "g", memberId: "m" }, 4));
  expect(causes()).toEqual(hasFailed ? [[name, 101, 1]] : []);
});

it("takes an absent topic for an answer in Metadata, and for a failure in DeleteRecords", async () => {
  const { send, causes } = start(() => ({}));
  const topics = [{ name: "absent", partitions: [{ partitionIndex: 0, offset: 1 }] }];
  await send(ApiKey.Metadata, 12, (writer) => writeMetadataRequest(writer, { topics }, 12));
  expect(causes()).toEqual([]);
  await send(ApiKey.DeleteRecords, 2, (writer) => writeDeleteRecordsRequest(writer, { topics }, 2));
  expect(causes()).toEqual([["UNKNOWN_TOPIC_OR_PARTITION", 301, 1]]);
});

it.each([true, false])(
  "lists an unread response once, if the kernel has accepted it at once: %s",
  async (isAccepted) => {
    const result = { ...newReadResult(ofPartition), records: [new Uint8Array(100_000)] };
    const { send, clock, channel, metrics, causes, sent } = start(() => ({
      read: async () => ({ partitions: [result] }),
    }));
    const topics = [{ topic: "t", partitions: [{ partition: 0, partitionMaxBytes: 1e6 }] }];
    await send(ApiKey.Fetch, 4, (writer) => writeFetchRequest(writer, { replicaId: -1, maxBytes: 1e6, topics }, 4));
    if (isAccepted) sent();
    const [onStopped] = channel.watchReading.mock.calls[0]!;
    clock.nowMs += 900;
    expect([onStopped(), causes()]).toEqual([false, []]);
    clock.nowMs += 900;
    expect([onStopped(), causes()]).toEqual([true, [["client", 301, 1]]]);
    if (!isAccepted) sent();
    expect(causes()).toEqual([["client", 301, 1]]);
    // As in Kafka, the total time ends when the operating system has the response.
    expect((await metrics.render()).split("\n")).toContain(
      `kafka_network_requestmetrics_totaltimems_sum{request="Fetch"} ${isAccepted ? 0 : 1_800}`,
    );
  },
);

it("names the id for which no coordinator is available", async () => {
  const { send, causes, tracing } = start(() => ({}));
  const request = { keyType: 1, coordinatorKeys: ["till"] };
  await send(ApiKey.FindCoordinator, 4, (writer) => writeFindCoordinatorRequest(writer, request, 4));
  expect(causes().map(([error]) => error)).toEqual(["COORDINATOR_NOT_AVAILABLE"]);
  expect(tracing.recent().at(-1)!.attributes["messaging.kafka.transactional.id"]).toBe("till");
});

it("blames an unreachable coordinator, not the gateway", async () => {
  const { send, tracing } = start(() => ({}));
  await send(ApiKey.Heartbeat, 4, (writer) => writeHeartbeatRequest(writer, { groupId: "g", memberId: "m" }, 4));
  expect(tracing.recent().at(-1)!.attributes).toMatchObject({
    "moldau.cause": "unavailable",
    "moldau.cause.node.id": 101,
  });
});

it("takes a write that meets the end of the previous transaction for routine", async () => {
  const { send, causes } = start(() => ({
    append: (_brokerId, request) => Promise.resolve(appended(request, -1, KafkaError.CONCURRENT_TRANSACTIONS)),
  }));
  await send(ApiKey.Produce, 12, produceTo([0])(12));
  expect(causes()).toEqual([]);
});

it("lists a request whose version is not supported", async () => {
  const { send, causes } = start(() => ({}));
  await expect(send(ApiKey.Heartbeat, 60, () => undefined)).rejects.toThrow("not supported");
  expect(causes()).toEqual([["UNSUPPORTED_VERSION", 301, 1]]);
});
