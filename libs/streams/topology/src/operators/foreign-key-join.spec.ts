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
