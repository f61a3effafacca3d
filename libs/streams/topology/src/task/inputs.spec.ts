import { StreamsBuilder } from "../dsl/streams-builder";
import { JoinWindows, TimeWindows } from "../operators/windows";
import { Harness, strings } from "../testing/harness";

it("a join does not trust a fetch that is older than its next record", () => {
  const builder = new StreamsBuilder();
  const prices = builder.table("prices", { name: "prices", ...strings });
  builder
    .stream("in", strings)
    .leftJoin(prices, (_order, price) => price)
    .to("out", strings);
  const lookups: ((ends: Map<string, number>) => void)[] = [];
  const harness = new Harness(builder, { idleMsMax: 0, lookUpEnds: (onEnds) => void lookups.push(onEnds) });
  harness.task.advance("prices", { position: 0, lag: 0 });
  harness.pipe("in", "k", "order", 2);
  lookups.shift()!(new Map(Object.entries({ in: 1, prices: 1 })));
  harness.commit();
  harness.pipe("prices", "k", "9", 1);
  expect(harness.output()).toEqual(["k=9@2"]);
  expect(lookups).toEqual([]);
});

it("a join sees each update of a derived table in a backlog", () => {
  const builder = new StreamsBuilder();
  const prices = builder
    .table("prices", { name: "prices", ...strings })
    .mapValues((price) => `${price} EUR`, { store: { name: "labels", ...strings } });
  builder
    .stream("in", strings)
    .leftJoin(prices, (_order, price) => price)
    .to("out", strings);
  const harness = new Harness(builder, { usesWatermarks: true });
  for (const timeMs of [1, 3]) {
    harness.add("prices", "k", String(timeMs), timeMs);
    harness.add("in", "k", "order", timeMs + 1);
  }
  harness.commit();
  expect(harness.output()).toEqual(["k=1 EUR@2", "k=3 EUR@4"]);
});

it("a window sees each update of a table in a backlog", () => {
  const builder = new StreamsBuilder();
  builder
    .table("in", { name: "latest", ...strings })
    .toStream()
    .groupByKey()
    .windowedBy(TimeWindows.of({ sizeMs: 10, graceMs: 0 }))
    .count({ name: "updates" })
    .toStream()
    .map(({ window }, count) => [String(window.startMs), String(count)])
    .to("out", strings);
  const harness = new Harness(builder, { usesWatermarks: true });
  for (const timeMs of [1, 2, 11]) harness.add("in", "k", "v", timeMs);
  harness.commit();
  expect(harness.table()).toEqual({ 0: "2", 10: "1" });
});

it("a delayed record is joined before its version expires, and one that comes after that is reported", () => {
  const builder = new StreamsBuilder();
  const prices = builder.table("prices", { name: "prices", historyRetentionMs: 100, ...strings });
  builder
    .stream("orders", strings)
    .join(prices, (_order, price) => price, { name: "priced", graceMs: 10 })
    .to("out", strings);
  const harness = new Harness(builder, { usesWatermarks: true });
  harness.pipe("orders", "k", "", 5);
  harness.pipe("prices", "k", "later", 15);
  harness.pipe("prices", "k", "valid", 5);
  harness.restart();
  harness.pipe("prices", "k", "latest", 500);
  harness.pipe("orders", "k", "", 20);
  harness.pipe("orders", "k", "", 501);
  expect([harness.output(), harness.task.counters.droppedLate]).toEqual([["k=valid@5"], 1]);
});

it("the watermark of one side of a join waits for the hidden records of the other", () => {
  const builder = new StreamsBuilder();
  const moved = builder.stream("b", strings).repartition({ name: "moved" });
  const window = JoinWindows.of({ timeDifferenceMs: 10, graceMs: 0 });
  builder
    .stream("a", strings)
    .leftJoin(moved, (value) => value, { name: "pairs", window })
    .to("out", strings);
  const topic = "app-moved-repartition";
  const harness = new Harness(builder, {
    confirmsInputs: true,
    usesWatermarks: true,
    idleMsMax: 0,
    writers: new Map([[topic, [0]]]),
    committed: [{ topic, offset: 0, metadata: "" }],
  });
  const { task } = harness;
  for (const each of ["a", "b", topic]) task.advance(each, { position: 0, lag: 0 });
  task.reportWriters(topic, [
    { writer: 0, fromOffset: 0, timeMs: 1000, passed: undefined, emptied: undefined, activity: "active" },
  ]);
  task.confirm((each) => (each === "a" ? 1 : 0));
  harness.commit();
  harness.pipe("a", "k", "hidden", 5);
  expect([harness.output(), task.counters.droppedLate]).toEqual([["k=hidden@5"], 0]);
});
