import { StreamsBuilder } from "../dsl/streams-builder";
import { Harness, strings } from "../testing/harness";
import type { Serde } from "./serde";
import { Serdes } from "./serdes";

const scratch = Buffer.alloc(64);
const reusing: Serde<string> = {
  serialize: (text) => scratch.subarray(0, scratch.write(text)),
  deserialize: (bytes) => Buffer.from(bytes!).toString(),
};

test.each([true, false])("keys and values may be serialized into one buffer (caching: %s)", (caching) => {
  const run = (serde: Serde<string>) => {
    const serdes = { key: serde, value: serde };
    const builder = new StreamsBuilder();
    const shops = builder.table("shops", { name: "shops", caching, ...serdes });
    builder
      .table("in", { name: "orders", caching, ...serdes })
      .join(
        shops,
        (shop) => shop,
        (shop, city) => shop + city,
        { name: "fk", store: { name: "joined", ...serdes } },
      )
      .suppress({ name: "held", timeLimitMs: 0 })
      .groupBy((_key, value) => ["all", value], serdes)
      .reduce(
        (all, value) => `${all}+${value}`,
        (all, value) => `${all}-${value}`,
        { name: "history", caching },
      )
      .toStream()
      .to("out", serdes);
    const harness = new Harness(builder);
    harness.pipe("shops", "a", "X", 1);
    harness.pipe("shops", "b", "Y", 2);
    harness.pipe("in", "1", "a", 3);
    harness.pipe("in", "1", "b", 4);
    return harness;
  };
  expect(run(reusing).table()).toEqual({ all: "aX-aX+bY" });
  expect(run(reusing).topics).toEqual(run(Serdes.string).topics);
});

test.each([true, false])(
  "an aggregator that changes its bytes and throws changes no store (caching: %s)",
  (caching) => {
    const builder = new StreamsBuilder();
    const add = (_key: string, value: string, bins: Uint8Array): Uint8Array => {
      bins[0]!++;
      if (value === "poison") throw new Error("not edible");
      return bins;
    };
    builder
      .stream("in", strings)
      .groupByKey()
      .aggregate<Uint8Array>(() => new Uint8Array(128), add, { name: "bins", value: Serdes.bytes, caching })
      .toStream()
      .mapValues((bins) => String(bins[0]))
      .to("out", strings);
    const harness = new Harness(builder, { onFailure: () => "continue" });
    for (const value of ["x", "poison", "x"]) harness.pipe("in", "k", value, 0);
    expect(harness.table()).toEqual({ k: "2" });
  },
);

test("a step that changes its input in place does not change it for other topologies", () => {
  const builder = new StreamsBuilder();
  builder
    .stream("in")
    .peek((_key, value) => void value!.fill(0x21))
    .to("out");
  const harness = new Harness(builder);
  const record = {
    topic: "in",
    partition: 0,
    offset: 0,
    timestampMs: 0,
    key: null,
    value: Buffer.from("a"),
    headers: [],
  };
  harness.task.add("in", [record], true);
  harness.commit();
  expect([harness.output(), String(record.value)]).toEqual([["null=!@0"], "a"]);
});
