import { compress } from "@moldau/compression";
import type { AppendPartition } from "@moldau/contracts";
import { ApiKey, writeProduceRequest } from "@moldau/protocol";
import { buildBatch, Codec } from "@moldau/record-batch";
import { createTestTelemetry, startTracing } from "@moldau/telemetry";
import { appended, image, noMemory, startGateway, topicId } from "../testing/one-gateway";

const traceIdOf = (trace: number) => String(trace).padStart(32, "a");
const context = (trace: number, flags = "01") => `00-${traceIdOf(trace)}-00f067aa0ba902b7-${flags}`;
const unsampled = (count: number) => Array<string>(count).fill(context(0, "00"));

/** A batch with one record for each context; "" stands for a record without one. */
function batchOf(contexts: readonly string[], codec: number = Codec.none): Uint8Array {
  const records = contexts.map((value) => {
    const own = value === "" ? [] : [{ key: "traceparent", value: Buffer.from(value) }];
    return { value: Buffer.from("v"), headers: [{ key: "traceparenx", value: Buffer.from(context(99)) }, ...own] };
  });
  return buildBatch({ records, codec, compress });
}

/** A gateway that calls its brokers as a standalone one does, with a collector unless the test says otherwise. */
function start({ parentsPerSecond = 50, sampleRatio = 0, hasCollector = true } = {}) {
  const { log, metrics } = createTestTelemetry();
  const exporter = hasCollector ? { export: () => undefined, shutdown: () => Promise.resolve() } : undefined;
  const common = { service: "s", nodeId: 301, url: "", log, metrics };
  const tracing = startTracing({ ...common, sampleRatio, parentsPerSecond, exporter });
  const clock = { nowMs: 1 };
  const memory = { ...noMemory, lend: (giveBack: () => void) => giveBack() };
  const appends: AppendPartition[] = [];
  const send = startGateway(
    {
      append(_id, request) {
        appends.push(...request.partitions);
        return Promise.resolve(appended(request, 7));
      },
    },
    undefined,
    memory,
    image(),
    {
      monotonicMs: () => clock.nowMs,
      tracing,
    },
  );
  const produce = (records: Uint8Array) => {
    const topicData = [{ name: "t", topicId, partitionData: [{ index: 0, records }] }];
    return send(ApiKey.Produce, 9, (writer) => writeProduceRequest(writer, { acks: -1, timeoutMs: 1, topicData }, 9));
  };
  const tracesOf = (spanName: string) =>
    tracing.recent().flatMap(({ name, traceId }) => (name === spanName ? traceId : []));
  const limited = () => [...metrics.read("moldau_trace_parent_limited_total")][0]?.[1];
  return { appends, produce, tracesOf, limited, clock, tracing };
}

it.each([
  ["the only record", [context(1)]],
  ["a record among unsampled ones", [...unsampled(70), context(1), ...unsampled(9)]],
  ["a record among those without a context", ["", "", context(1)]],
  ["a record with further flags", [context(2, "0a"), context(3, "02"), context(1, "0b")]],
  ["a record after a malformed context", [context(2).replace("-", "x"), "short", context(1)]],
])("records a request for the sampled context of %s, whatever the ratio", async (_which, contexts) => {
  const { produce, tracesOf, limited } = start();
  await produce(batchOf(contexts));
  expect([tracesOf("kafka.Produce"), tracesOf("broker call"), limited()]).toEqual([[traceIdOf(1)], [traceIdOf(1)], 0]);
});

it("gives every other sampled trace of a batch one span that links to the request", async () => {
  const { produce, tracesOf, tracing } = start();
  await produce(batchOf([context(1), context(2), context(2), context(1), context(3)]));
  expect(tracesOf("produce")).toEqual([traceIdOf(2), traceIdOf(3)]);
  const request = tracing.recent().find(({ name }) => name === "kafka.Produce")!;
  expect(tracing.recent().find(({ name }) => name === "produce")!.links).toEqual([
    expect.stringContaining(request.spanId),
  ]);
});

it.each(Object.entries(Codec))(
  "tells the broker every sampled offset of a batch with codec %s",
  async (_name, codec) => {
    const { produce, appends, tracing } = start();
    await produce(batchOf(["", ...unsampled(2_000), context(1), "", context(2)], codec));
    const { spanId } = tracing.recent().find(({ name }) => name === "produce")!;
    expect(appends[0]!.sampled!.records).toMatchObject([
      { offset: 2_001, traceparent: context(1), appendParent: "" },
      { offset: 2_003, traceparent: context(2), appendParent: `00-${traceIdOf(2)}-${spanId}-01` },
    ]);
  },
);

it.each([Codec.none, Codec.gzip])(
  "finds a rare context in the batches of a busy producer, with codec %i",
  async (codec) => {
    const { produce, tracesOf } = start();
    const untraced = batchOf(Array<string>(1_000).fill(""), codec);
    for (let i = 0; i < 300; i++) await produce(untraced);
    await produce(batchOf(["", context(1)], codec));
    expect(tracesOf("kafka.Produce")).toEqual([traceIdOf(1)]);
  },
);

it("limits the rate of traces, and counts the requests beyond the limit", async () => {
  const { produce, tracesOf, limited, clock } = start({ parentsPerSecond: 1 });
  for (let trace = 1; trace <= 11; trace++) await produce(batchOf([context(trace)]));
  expect([tracesOf("kafka.Produce").length, limited()]).toEqual([5, 6]);
  clock.nowMs += 2_000;
  for (let trace = 1; trace <= 10; trace++) await produce(batchOf([context(trace)]));
  expect(tracesOf("kafka.Produce")).toHaveLength(7);
});

it("limits the records of one trace in a request", async () => {
  const { produce, appends, limited } = start();
  await produce(batchOf([...Array<string>(50).fill(context(1)), context(2)]));
  expect([appends[0]!.sampled!.records.length, limited()]).toEqual([21, 1]);
});

it.each([
  ["a truncated batch", {}, batchOf([context(1)]).subarray(0, 90)],
  ["a gateway without a collector", { hasCollector: false }, batchOf([context(1)])],
  ["a limit of 0", { parentsPerSecond: 0 }, batchOf([context(1)])],
])("leaves the decision to the ratio for %s", async (_what, settings, records) => {
  const { produce, tracing } = start(settings);
  await produce(records);
  expect(tracing.recent()).toEqual([]);
});

it.each([
  [50, 0],
  [0, 1],
])(
  "with a limit of %i, records %i requests that the ratio has chosen and the producer has not",
  async (parentsPerSecond, count) => {
    const { produce, tracesOf } = start({ parentsPerSecond, sampleRatio: 1 });
    await produce(batchOf(unsampled(3)));
    expect(tracesOf("kafka.Produce")).toHaveLength(count);
  },
);
