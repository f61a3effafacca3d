import { Serdes, StreamsBuilder } from "@moldau/topology";
import { Chain, type Link } from "./time-order";

const text = { key: Serdes.string, value: Serdes.string };

function linkOf(applicationId: string, build: (builder: StreamsBuilder) => unknown): Link {
  const builder = new StreamsBuilder();
  build(builder);
  const plan = builder.build().plan(applicationId);
  const topics = plan.subtopologies.flatMap(({ sourceTopics }) => sourceTopics);
  return { plan, options: {}, partitionCounts: new Map(topics.map((topic) => [topic, 2])) };
}

const prices = linkOf("prices", (builder) =>
  builder.stream("in", text).repartition({ name: "keyed" }).toTable({ name: "latest" }).toStream().to("prices", text),
);
const join = linkOf("join", (builder) =>
  builder.stream("orders", text).join(builder.table("prices", { name: "prices", ...text }), (order) => order),
);

it("a table is ordered and uncached only while another topology joins a stream with it", () => {
  const alone = new Chain([prices]).orderOf(prices, true);
  expect([alone.writers.size, alone.eager.size]).toEqual([0, 0]);

  const chain = new Chain([prices, join]);
  const { writers, eager } = chain.orderOf(prices, true);
  expect([writers.get("prices-keyed-repartition"), [...eager]]).toEqual([[0, 1], [1]]);
  expect([...chain.orderOf(join, true).upstreams.keys()]).toEqual(["prices", "prices-keyed-repartition"]);
});

it("a topology does not wait for output that depends on its own", () => {
  const loop = linkOf("loop", (builder) =>
    builder
      .stream("again", text)
      .join(builder.table("rows", { name: "rows", ...text }), (value) => value)
      .to("again", text),
  );
  expect(new Chain([loop]).orderOf(loop, true).writers.get("again")).toEqual([]);
});

it("the reader of a foreign-key join waits for its subscriptions and responses, which the join does not merge", () => {
  const joined = linkOf("joined", (builder) =>
    builder
      .table("items", { name: "items", ...text })
      .join(
        builder.table("makers", { name: "makers", ...text }),
        (item) => item,
        (item) => item,
        { name: "fk" },
      )
      .toStream()
      .to("prices", text),
  );
  const chain = new Chain([joined, join]);
  const { upstreams } = chain.orderOf(join, true);
  const inputsOf = (topic: string): string[] =>
    upstreams.get(topic)?.flatMap(({ inputs }) => inputs.flatMap((input) => inputsOf(input.topic))) ?? [topic];
  expect(inputsOf("prices").sort()).toEqual(["items", "items", "makers"]);
  expect([...chain.orderOf(joined, true).writers.values()].flat()).toEqual([]);
});
