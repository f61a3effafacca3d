import { KafkaError } from "@moldau/base";
import { compress } from "@moldau/compression";
import { type AppendRequest, newPhases, type Phases } from "@moldau/contracts";
import { ApiKey, traceTag, writeMetadataRequest, writeProduceRequest, type Writer } from "@moldau/protocol";
import { buildBatch } from "@moldau/record-batch";
import { createTestTelemetry, noTracing, startTracing } from "@moldau/telemetry";
import { appended, image, noMemory, startGateway, topicId } from "../testing/one-gateway";

const traceId = "4bf92f3577b34da6a3ce929d0e0e4736";
const context = (spanId: string, flags = "01") => `00-${traceId}-${spanId.padStart(16, "0")}-${flags}`;

/** A gateway whose brokers take `tookMs` and answer with `errorCode`. Without `phases`, they are of release 0.7. */
function start({ sampled = true, tookMs = 0, errorCode = 0, phases = undefined as Partial<Phases> | undefined } = {}) {
  const { log, metrics } = createTestTelemetry();
  const tracing = startTracing({ service: "s", nodeId: 301, url: "", log, metrics, sampleRatio: 0, slowMs: 1_000 });
  // The gateway's clock is simulated, so the real pauses of this process do not lie in its time.
  tracing.lastPause = noTracing.lastPause;
  if (sampled) tracing.watch(60_000);
  let nowMs = performance.now();
  const append = (_brokerId: number, request: AppendRequest) => {
    nowMs += tookMs;
    return Promise.resolve({
      ...appended(request, 7, errorCode),
      phases: phases && { ...newPhases(tookMs), ...phases },
    });
  };
  const memory = { ...noMemory, lend: (giveBack: () => void) => giveBack() };
  const send = startGateway({ append }, undefined, memory, image(), { monotonicMs: () => nowMs, tracing });
  const produce = (...traceparents: string[]) =>
    send(ApiKey.Produce, 9, (writer: Writer) => {
      const partitionData = traceparents.map((traceparent, index) => {
        const headers = traceparent === "" ? [] : [{ key: "traceparent", value: Buffer.from(traceparent) }];
        return { index, records: buildBatch({ records: [{ key: null, value: null, headers }] }) };
      });
      writeProduceRequest(writer, { acks: -1, timeoutMs: 1, topicData: [{ name: "t", topicId, partitionData }] }, 9);
    });
  const requests = () => tracing.recent().filter(({ kind }) => kind === "server");
  return { send, produce, requests, tracing };
}

it("a produce request joins the trace in its records' headers, and links to the others", async () => {
  const { produce, requests, tracing } = start();
  await produce(context("a1"), context("b2"));
  expect(requests()).toMatchObject([
    { name: "kafka.Produce", traceId, parentSpanId: "00000000000000a1", links: [context("b2")] },
  ]);
  const parts = tracing.recent().filter(({ kind }) => kind !== "server");
  expect(parts.map(({ name }) => name)).toEqual(expect.arrayContaining(["broker call", "broker call"]));
  expect(parts.every((part) => part.traceId === traceId)).toBe(true);
});

it("finds the context in compressed batches, too", async () => {
  const parentOf = async (codec: number, valueBytes: number) => {
    // One each: requests that follow each other closely are not all sampled.
    const { send, requests } = start();
    await send(ApiKey.Produce, 9, (writer: Writer) => {
      const headers = [{ key: "traceparent", value: Buffer.from(context("a1")) }];
      const record = { key: null, value: Buffer.alloc(valueBytes), headers };
      const partitionData = [{ index: 0, records: buildBatch({ records: [record], codec, compress }) }];
      const topicData = [{ name: "t", topicId, partitionData }];
      writeProduceRequest(writer, { acks: -1, timeoutMs: 1, topicData }, 9);
    });
    return requests().map(({ parentSpanId }) => parentSpanId);
  };
  for (const codec of [1, 2, 3, 4]) expect(await parentOf(codec, 1_000)).toEqual(["00000000000000a1"]);
  // Zeros: small when packed.
  expect(await parentOf(1, 5_000_000)).toEqual([""]);
});

it("is not recorded if its producer has decided so; without a context it begins a trace", async () => {
  const refused = start();
  await refused.produce(context("a1", "00"));
  expect(refused.requests()).toEqual([]);
  const own = start();
  await own.produce("");
  expect(own.requests()).toMatchObject([{ name: "kafka.Produce", parentSpanId: "" }]);
});

it("takes the context from the request's header, whatever the ratio", async () => {
  const { send, requests } = start({ sampled: false });
  const ask = (traceparent: string) =>
    send(ApiKey.Metadata, 9, (writer) => writeMetadataRequest(writer, {}, 9), undefined, undefined, undefined, [
      traceTag(traceparent),
    ]);
  await ask(context("a1"));
  await ask(context("b2", "00"));
  await ask("nonsense");
  expect(requests()).toMatchObject([{ name: "kafka.Metadata", traceId, parentSpanId: "00000000000000a1" }]);
});

it("records what was slow or failed although it was not sampled, and nothing else", async () => {
  const usual = start({ sampled: false, tookMs: 900 });
  await usual.produce("");
  expect(usual.tracing.recent()).toEqual([]);
  const slow = start({ sampled: false, tookMs: 1_100 });
  await slow.produce("");
  // The minor spans are kept only if they take measurable time, which depends on the machine.
  const [request] = slow.requests();
  const call = slow.tracing.recent().find(({ kind }) => kind === "client");
  expect(request).toMatchObject({ name: "kafka.Produce", links: [] });
  expect(call).toMatchObject({ name: "broker call", parentSpanId: request!.spanId });
  expect([Math.round(call!.durationMs), call!.attributes["moldau.peer.node.id"]]).toEqual([1_100, 1]);
  expect(request!.attributes).toMatchObject({ "moldau.cause": "broker", "moldau.cause.node.id": 1 });
  const failed = start({ sampled: false, errorCode: KafkaError.NOT_ENOUGH_REPLICAS });
  // The limit is for one second, however long this loop takes.
  const now = jest.spyOn(performance, "now").mockReturnValue(performance.now());
  for (let i = 0; i < 100; i++) await failed.produce("");
  now.mockRestore();
  expect(failed.requests()).toHaveLength(20);
  expect(failed.requests()[0]).toMatchObject({ error: "NOT_ENOUGH_REPLICAS" });
  expect(failed.requests().at(-1)!.attributes).toMatchObject({
    "moldau.cause": "error",
    "moldau.cause.node.id": 1,
    "moldau.similar_requests": 100,
    "kafka.error_code": KafkaError.NOT_ENOUGH_REPLICAS,
    "messaging.destination.name": "t",
    "user.name": "User:ANONYMOUS",
  });
});

it("builds the same trace from a reply's phases, whether the request was sampled or only slow", async () => {
  const traceOf = async (sampled: boolean) => {
    const phases = { validateUs: 10_000, diskUs: 90_000, replicationUs: 1_900_000, peerId: 3 };
    const { produce, tracing } = start({ sampled, tookMs: 2_000, phases });
    await produce("");
    const spans = tracing.recent();
    return spans.map(({ name, nodeId, durationMs, parentSpanId, attributes }) => {
      const parent = spans.find(({ spanId }) => spanId === parentSpanId)?.name;
      const blamed = attributes["moldau.peer.node.id"] ?? attributes["moldau.cause.node.id"];
      return [parent, name, nodeId, Math.round(durationMs), blamed];
    });
  };
  const expected = [
    ["broker append", "validate", 1, 10, undefined],
    ["broker append", "write", 1, 90, undefined],
    ["broker append", "wait for follower", 1, 1_900, 3],
    ["broker call", "broker append", 1, 2_000, undefined],
    ["kafka.Produce", "broker call", 301, 2_000, 1],
    [undefined, "kafka.Produce", 301, 2_000, 3],
  ];
  expect(await traceOf(false)).toEqual(expected);
  expect(await traceOf(true)).toEqual(expected);
});
