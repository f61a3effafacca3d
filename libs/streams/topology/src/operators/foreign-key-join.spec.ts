import { StreamsBuilder } from "../dsl/streams-builder";
import type { Serde } from "../serdes/serde";
import { Harness, strings } from "../testing/harness";

it("keeps no foreign row that was created and deleted between two flushes", () => {
  const builder = new StreamsBuilder();
  const customers = builder.table("customers", { name: "customers", ...strings });
  builder
    .table("orders", { name: "orders", caching: false, ...strings })
    .leftJoin(
      customers,
      (customerId) => customerId,
      (_order, name) => name ?? "unknown",
      { name: "named" },
    )
    .toStream()
    .to("out", strings);
  const harness = new Harness(builder);
  harness.add("customers", "c", "Ada", 1);
  harness.add("orders", "o", "c", 2);
  harness.add("customers", "c", null, 3);
  harness.commit();
  expect(harness.table()).toEqual({ o: "unknown" });
});

it.each([
  ["-1", "-2"],
  ["-1", null],
  ["-1", "x2"],
  ["x1", "x2"],
  [null, "x2"],
  [null, "-2"],
])("deletes the result of an inner join whose row becomes %s, and %s before the response", (first, second) => {
  const builder = new StreamsBuilder();
  const customers = builder.table("customers", { name: "customers", ...strings });
  builder
    .table("orders", { name: "orders", caching: false, ...strings })
    .join(
      customers,
      (order) => (order.startsWith("-") ? null : order[0]),
      (_order, name) => name,
      { name: "named" },
    )
    .toStream()
    .to("out", strings);
  const harness = new Harness(builder);
  harness.pipe("customers", "c", "Ada", 1);
  harness.pipe("orders", "o", "c0", 2);
  expect(harness.table()).toEqual({ o: "Ada" });
  // A task takes the record with the lower timestamp first.
  harness.add("orders", "o", first, 4);
  harness.add("orders", "o", second, 3);
  harness.commit();
  expect(harness.table()).toEqual({});
});

it("deletes that result also if the task restarts between the two changes", () => {
  const builder = new StreamsBuilder();
  const customers = builder.table("customers", { name: "customers", ...strings });
  builder
    .table("orders", { name: "orders", caching: false, ...strings })
    .join(
      customers,
      (order) => order[0],
      (_order, name) => name,
      { name: "named" },
    )
    .toStream()
    .to("out", strings);
  const harness = new Harness(builder);
  harness.pipe("customers", "c", "Ada", 1);
  harness.pipe("orders", "o", "c0", 2);
  const subscriptions = "app-named-subscription-registration-topic";
  const { length } = harness.topics.get(subscriptions)!;
  harness.add("orders", "o", "x1", 4);
  harness.task.process(1, 0);
  harness.task.flush(0);
  harness.restart();
  harness.task.add(subscriptions, harness.topics.get(subscriptions)!.slice(length));
  harness.pipe("orders", "o", "x2", 3);
  expect(harness.table()).toEqual({});
});

describe("with responses that are on their way", () => {
  const subscriptions = "app-named-subscription-registration-topic";

  /** The first character of an order is its customer. `version` is written before it, like a schema id. */
  function joined(version: () => number): Harness {
    const value: Serde<string> = {
      serialize: (order) => `${version()}:${order}`,
      deserialize: (bytes) => Buffer.from(bytes!).toString().split(":").at(-1)!,
    };
    const builder = new StreamsBuilder();
    const customers = builder.table("customers", { name: "customers", caching: false, ...strings });
    builder
      .table("orders", { name: "orders", caching: false, ...strings, value })
      .join(
        customers,
        (order) => order[0],
        (order, name) => `${order} ${name}`,
        { name: "named" },
      )
      .toStream()
      .to("out", strings);
    const harness = new Harness(builder);
    harness.pipe("customers", "c", "Ada", 1);
    harness.pipe("customers", "d", "Bob", 1);
    harness.pipe("orders", "o", "c0", 2);
    return harness;
  }

  function changeAndRestart(harness: Harness, orders: readonly (string | null)[]): void {
    const { length } = harness.topics.get(subscriptions)!;
    orders.forEach((order, index) => harness.add("orders", "o", order, 9 - index));
    harness.task.process(orders.length, 0);
    harness.task.flush(0);
    harness.restart();
    harness.task.add(subscriptions, harness.topics.get(subscriptions)!.slice(length));
    harness.commit();
  }

  it("follows the partner of a row whose bytes are never the same", () => {
    let version = 0;
    const harness = joined(() => version++);
    harness.pipe("customers", "c", "Eve", 3);
    changeAndRestart(harness, ["c1", "d2"]);
    harness.pipe("customers", "d", null, 10);
    expect(harness.output()).toEqual(["o=c0 Ada@2", "o=c0 Eve@3", "o=d2 Bob@8", "o=null@10"]);
    expect(harness.topics.get("out")!.flatMap(({ headers }) => headers)).toEqual([]);
  });

  it("deletes the result of a row that changes while its partner is deleted", () => {
    const harness = joined(() => 0);
    harness.add("customers", "c", null, 5);
    harness.task.process(1, 0);
    harness.pipe("orders", "o", "c1", 4);
    expect(harness.table()).toEqual({});
  });

  it.each([null, "x1"])("deletes the result of a row that becomes %s and changes again before a restart", (first) => {
    const harness = joined(() => 0);
    changeAndRestart(harness, [first, "x2"]);
    expect(harness.table()).toEqual({});
  });
});
