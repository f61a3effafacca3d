import { StreamsBuilder } from "../dsl/streams-builder";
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
