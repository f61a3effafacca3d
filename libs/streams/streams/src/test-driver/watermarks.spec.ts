import { JoinWindows, Serdes, StreamsBuilder, TimeWindows } from "@moldau/topology";
import { type TestDriverOptions, TopologyTestDriver } from "./topology-test-driver";

const strings = { key: Serdes.string, value: Serdes.string };

/** Final counts of paid and unpaid orders in windows of 10 ms, two repartitions after a join of 50 ms. */
function shop(options: TestDriverOptions, { isAsync = false } = {}) {
  const [builder, results] = [new StreamsBuilder(), [] as string[]];
  const window = JoinWindows.of({ timeDifferenceMs: 50, graceMs: 0 });
  const joined = builder
    .stream("orders", strings)
    .filter((_key, value) => value !== "draft")
    .leftJoin(builder.stream("payments", strings), (_order, payment) => payment ?? "unpaid", { name: "pairs", window });
  (isAsync ? joined.mapValuesAsync((status) => Promise.resolve(status)) : joined)
    .repartition({ name: "moved", ...strings })
    .groupBy((_key, status) => status, strings)
    .windowedBy(TimeWindows.of({ sizeMs: 10, graceMs: 0 }), { emit: "onWindowClose" })
    .count({ name: "counts" })
    .toStream()
    .foreach(({ key, window }, count) => void results.push(`${key}@${window.startMs}=${count}`));
  const driver = new TopologyTestDriver(builder.build(), { wallClockMs: 100, ...options });
  const orders = driver.createInputTopic("orders", strings);
  orders.pipeInput("a", "order", 1);
  orders.pipeInput("b", "order", 30);
  driver.createInputTopic("payments", strings).pipeInput("b", "paid", 31);
  return { driver, orders, results };
}

it.each([false, true])(
  "passes watermarks through a filter, a join and repartitions (asynchronous: %s)",
  async (isAsync) => {
    const { driver, orders, results } = shop({ streamTime: "watermarks" }, { isAsync });
    orders.pipeInput("c", "draft", 59);
    await driver.settled();
    expect(results).toEqual([]);
    orders.pipeInput("c", "draft", 60);
    await driver.settled();
    expect([results, driver.counters.droppedLate]).toEqual([["unpaid@0=1"], 0]);
  },
);

it("closes the windows of idle input by its wall clock", () => {
  const { driver, results } = shop({ streamTime: "watermarks", closeWindowsAfterIdleMs: 1000 });
  driver.advanceWallClockTime(999);
  expect(results).toEqual([]);
  driver.advanceWallClockTime(1);
  expect(results).toEqual(["unpaid@0=1", "paid@30=1"]);
});

it("behaves as Java's driver by default", () => {
  const { driver, orders } = shop({});
  orders.pipeInput("c", "order", 500);
  expect(driver.counters.droppedLate).toBe(1);
  expect(() => shop({ closeWindowsAfterIdleMs: 1 })).toThrow("needs streamTime");
});
