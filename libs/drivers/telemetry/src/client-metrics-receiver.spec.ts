import { BinaryWriter, WireType } from "@bufbuild/protobuf/wire";
import { startClientMetricsReceiver } from "./client-metrics-receiver";
import { createLogger, createMetrics } from "./index";
import { exportMetricsRequest } from "./otlp-metrics";

const text = (out: BinaryWriter, number: number, value: string) =>
  out.tag(number, WireType.LengthDelimited).string(value);

/** One ResourceMetrics with a resource with one attribute, an unknown field, and a string in place of the metrics. */
function report(): Uint8Array {
  const out = new BinaryWriter();
  out.tag(1, WireType.LengthDelimited).fork();
  out.tag(1, WireType.LengthDelimited).fork();
  out.tag(1, WireType.LengthDelimited).fork();
  text(out, 1, "transactional_id");
  out.tag(2, WireType.LengthDelimited).fork();
  text(out, 1, "t").join().join().join();
  out.tag(99, WireType.Varint).uint32(5);
  text(out, 2, "scope");
  return out.join().finish();
}

it("adds attributes to a report's resource and leaves the rest unchanged", () => {
  const request = Buffer.from(exportMetricsRequest(report(), { client_id: "billing" })).toString("latin1");
  expect(request).toBe(
    "\n=" + // resource_metrics
      "\n1" + // its resource: the client's own attribute, then ours
      "\n\x17\n\x10transactional_id\x12\x03\n\x01t" +
      "\n\x16\n\tclient_id\x12\t\n\x07billing" +
      "\x98\x06\x05" +
      "\x12\x05scope",
  );
});

it("adds a resource if the report has none", () => {
  const request = exportMetricsRequest(Uint8Array.of(10, 0), { a: "b" });
  expect([...request]).toEqual([10, 12, 10, 10, 10, 8, 10, 1, 97, 18, 3, 10, 1, 98]);
});

it.each([
  ["a length beyond the end", [10, 5, 1]],
  ["an invalid resource", [10, 3, 10, 1, 255]],
  ["an invalid tag", [7, 1]],
])("throws for %s", (_what, bytes) => {
  expect(() => exportMetricsRequest(Uint8Array.from(bytes), {})).toThrow();
});

describe("a receiver", () => {
  const start = (post: (request: Uint8Array) => Promise<void>) => {
    const metrics = createMetrics();
    const told: unknown[] = [];
    const destination = { write: (line: string) => void told.push((JSON.parse(line) as { msg: string }).msg) };
    const log = createLogger({ service: "s", nodeId: 1, level: "info", destination });
    const send = (request: Uint8Array) => post(request).then(() => ({ rejected: 0, message: "" }));
    const transport = { send, whenAllowed: () => undefined, close: () => undefined };
    const receiver = startClientMetricsReceiver({ url: "http://127.0.0.1:1/v1/metrics", metrics, log, transport });
    return { receiver, metrics, told };
  };

  it("counts reports that do not arrive, and logs when that begins and ends", async () => {
    let takes = false;
    const post = () => (takes ? Promise.resolve() : Promise.reject(new Error("refused")));
    const { receiver, metrics, told } = start(post);
    for (let i = 0; i < 3; i++) receiver.receive(report(), {});
    await new Promise(setImmediate);
    takes = true;
    receiver.receive(report(), {});
    await receiver.shutdown();
    expect(await metrics.render()).toContain('moldau_client_metrics_reports_total{outcome="failed"} 3');
    expect(told).toEqual([
      "clients' metrics do not arrive at the collector",
      "clients' metrics arrive at the collector again",
    ]);
  });

  it("drops reports that exceed the memory for waiting ones", async () => {
    const { receiver, metrics } = start(() => Promise.resolve());
    const out = new BinaryWriter();
    out.tag(1, WireType.LengthDelimited).fork();
    out.tag(2, WireType.LengthDelimited).bytes(Buffer.alloc(5_000_000));
    const large = out.join().finish();
    // Four requests are in progress, and three more reports fit into the queue.
    for (let i = 0; i < 9; i++) receiver.receive(large, {});
    expect(await metrics.render()).toContain('moldau_client_metrics_reports_total{outcome="dropped"} 2');
    await receiver.shutdown();
  });
});
