import { StreamsBuilder } from "../dsl/streams-builder";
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
