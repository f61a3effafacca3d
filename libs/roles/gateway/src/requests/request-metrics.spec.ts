import { KafkaError } from "@moldau/base";
import { ApiKey, writeHeartbeatRequest, writeHeartbeatResponse, writeMetadataRequest, Writer } from "@moldau/protocol";
import { createTestTelemetry } from "@moldau/telemetry";
import { appended, type Brokers, produceTo, startGateway } from "../testing/one-gateway";

function start(brokers: Brokers) {
  const { metrics } = createTestTelemetry();
  const send = startGateway(brokers, undefined, undefined, undefined, { metrics });
  const errors = () =>
    Object.fromEntries(
      Array.from(metrics.read("kafka_network_requestmetrics_errors_total"), ([labels, n]) => [labels.join(" "), n]),
    );
  return { send, errors };
}

const secondRejects: Brokers = {
  append: (brokerId, request) =>
    Promise.resolve(appended(request, 0, brokerId === 2 ? KafkaError.MESSAGE_TOO_LARGE : 0)),
};

it("counts the error code of each partition of a response", async () => {
  const { send, errors } = start(secondRejects);
  for (let i = 0; i < 2; i++) await send(ApiKey.Produce, 9, produceTo([0, 1])(9));
  expect(errors()).toEqual({ "Produce NONE": 2, "Produce MESSAGE_TOO_LARGE": 2 });
});

it("counts the errors of a write with acks=0, which only close its connection", async () => {
  const { send, errors } = start(secondRejects);
  await expect(send(ApiKey.Produce, 9, produceTo([1], 0)(9))).rejects.toThrow("acks=0");
  expect(errors()).toEqual({ "Produce MESSAGE_TOO_LARGE": 1 });
});

it("counts the errors in a coordinator's response", async () => {
  const body = new Writer();
  writeHeartbeatResponse(body, { errorCode: KafkaError.UNKNOWN_MEMBER_ID }, 4);
  const { send, errors } = start({ coordinate: () => Promise.resolve({ body: body.toBytes() }) });
  await send(ApiKey.Heartbeat, 4, (writer) => writeHeartbeatRequest(writer, { groupId: "g", memberId: "m" }, 4));
  expect(errors()).toEqual({ "Heartbeat UNKNOWN_MEMBER_ID": 1 });
});

it("counts the errors in cached topics of a Metadata response each time", async () => {
  const { send, errors } = start({});
  const topics = [{ name: "t" }, { name: "absent" }];
  for (let i = 0; i < 2; i++) await send(ApiKey.Metadata, 12, (writer) => writeMetadataRequest(writer, { topics }, 12));
  expect(errors()).toEqual({
    "Metadata NONE": 6,
    "Metadata LEADER_NOT_AVAILABLE": 2,
    "Metadata UNKNOWN_TOPIC_OR_PARTITION": 2,
  });
});
