import { isWait, type Span, tracesOf, workMs } from "@moldau/inspect";
import { waterfall } from "./waterfall";

const span = (spanId: string, parentSpanId: string, name: string, startMs: number, durationMs: number): Span => ({
  traceId: "t1",
  spanId,
  parentSpanId,
  name,
  kind: "internal",
  startMs: 1_000 + startMs,
  durationMs,
  attributes: {},
  service: "moldau-gateway",
  nodeId: 301,
});
const onBroker = { service: "moldau-broker", nodeId: 1 };

/** A write that took 40 ms, most of it at a follower. */
const produce: Span[] = [
  { ...span("d", "c", "write", 4, 6), ...onBroker },
  { ...span("a", "the producer's", "kafka.Produce", 0, 40), kind: "server" },
  { ...span("b", "a", "broker call", 2, 36), kind: "client", attributes: { "moldau.peer.node.id": 1 } },
  { ...span("e", "c", "wait for follower", 10, 26), ...onBroker, attributes: { "moldau.peer.node.id": 2 } },
  { ...span("c", "b", "broker append", 3, 34), ...onBroker },
  { ...span("z", "", "kafka.Fetch", 0, 500), traceId: "t2" },
  { ...span("y", "z", "wait for data", 1, 490), traceId: "t2" },
];

it("draws the parts of a trace as a tree over time, and marks the slowest", () => {
  const [trace] = tracesOf(produce);
  expect(waterfall(trace!, { width: 90, color: false })).toBe(
    [
      "trace t1, 40.0 ms",
      "gateway 301  kafka.Produce              ██████████████████████████████  40.0 ms",
      "               broker call 1             ███████████████████████████    36.0 ms",
      "broker 1         broker append            █████████████████████████▌    34.0 ms",
      "                   write                   ████▌                        6.00 ms",
      "                   wait for follower 2         ███████████████████▌     26.0 ms  ◀ slowest",
    ].join("\n"),
  );
  expect(waterfall(trace!, { width: 90, color: true })).toContain("\u001b[31m  ◀ slowest");
});

it("does not count the wait for records that do not exist yet", () => {
  const [, fetch] = tracesOf(produce);
  expect([workMs(fetch!), fetch!.slowest.name]).toEqual([10, "kafka.Fetch"]);
});

it("puts what another machine did into the time of the call, if the clocks differ", () => {
  const clockAhead = produce.map((each) => (each.nodeId === 1 ? { ...each, startMs: each.startMs + 5_000 } : each));
  const [trace] = tracesOf(clockAhead);
  expect(trace!.durationMs).toBe(40);
  expect(trace!.parts.map(({ name, startMs }) => [name, startMs - 1_000])).toEqual([
    ["kafka.Produce", 0],
    ["broker call", 2],
    ["broker append", 3],
    ["write", 4],
    ["wait for follower", 10],
  ]);
});

describe("the time between spans", () => {
  const of = (topic: string) => ({ attributes: { "messaging.destination.name": topic } });
  const write = (id: string, parent: string, topic: string, startMs: number): Span[] => [
    span(id, parent, "kafka.Produce", startMs, 10),
    { ...span(`${id}w`, id, "write", startMs, 1), ...of(topic) },
  ];
  const read = (id: string, parent: string, topic: string, startMs: number, name = `process ${topic}`): Span => ({
    ...span(id, parent, name, startMs, 15),
    kind: "consumer",
    ...of(topic),
  });
  const waitsOf = (...spans: Span[]) =>
    tracesOf(spans)[0]!
      .parts.filter(isWait)
      .map(({ name, durationMs }) => `${name} ${durationMs}`);
  const order = write("a", "shop", "orders", 0);

  it("is blamed instead of a short span", () => {
    const { slowest } = tracesOf([...order, read("b", "shop", "orders", 1_410)])[0]!;
    expect(slowest).toMatchObject({ name: "wait in orders", durationMs: 1_400 });
  });

  it("starts for each consumer at the write to its own topic", () => {
    const reads = [
      read("d", "shop", "orders", 90, "deliver"),
      read("b", "shop", "orders", 100),
      read("c", "shop", "orders", 300),
    ];
    expect(waitsOf(...order, ...write("e", "shop", "copies", 200), ...reads)).toEqual([
      "wait in orders 90",
      "wait in orders 290",
      "on the way to copies 85",
    ]);
  });

  it("covers an application whose spans are elsewhere", () => {
    expect(waitsOf(...order, read("d", "shop", "orders", 50, "deliver"), ...write("b", "app", "bills", 500))).toEqual([
      "wait in orders 40",
      "on the way to bills 435",
    ]);
  });

  it("is left out if nothing earlier is known, or the consumer's clock is behind", () => {
    expect(waitsOf(read("b", "shop", "orders", 100))).toEqual([]);
    expect(waitsOf(...order, read("b", "shop", "orders", -100))).toEqual([]);
  });
});
