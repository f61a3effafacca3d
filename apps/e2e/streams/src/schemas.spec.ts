import { createRegistryClient, schemaSerde, type SerdeOptions } from "@moldau/serdes";
import { TopologyTestDriver } from "@moldau/streams";
import { eventually, Fixture, text, topologyOf } from "./testing/fixture";

const fixture = new Fixture();

type Customer = Record<string, string>;

const serde = (options?: SerdeOptions) =>
  schemaSerde<Customer>(createRegistryClient({ url: "mock://streams" }), options);

function schemaOf(customer: Customer) {
  const fields = Object.keys(customer).map((name) => ({ name, type: "string", default: "" }));
  return { schema: JSON.stringify({ type: "record", name: "Customer", fields }) };
}

async function write(topic: string, key: string, customer: Customer, options?: SerdeOptions): Promise<void> {
  const value = await serde({ schema: schemaOf(customer), ...options }).serialize(customer, { topic, isKey: false });
  await fixture.producer.send({ topic, key, value });
}

const joining = (app: string) =>
  topologyOf((builder) => {
    const customers = builder.globalTable(`${app}.customers`, { name: "state", key: text.key, value: serde() });
    builder
      .stream(`${app}.in`, text)
      .join(
        customers,
        (key) => key,
        (_value, { name }) => name!,
      )
      .to(`${app}.out`, text);
  });

test("a global table loads schemas that are new, also when it finds them in its files", async () => {
  await fixture.createTopics(1, "global.customers", "global.in", "global.out");
  const first = await fixture.start("global", joining("global"));
  await fixture.producer.send({ topic: "global.customers", key: "broken", value: Buffer.of(0, 0, 0, 9, 9) });
  // The start loads only the subject of the topic.
  await write("global.customers", "0", { name: "Ada" }, { strategy: "record" });
  await eventually(() => first.status().restored, 2);
  expect(first.getKeyValueStore("state").get("0")).toEqual({ name: "Ada" });
  expect(() => first.getKeyValueStore("state").get("broken")).toThrow("not found");
  await first.close();
  await fixture.start("global", joining("global"));
  await fixture.send("global.in", "x");
  await eventually(await fixture.table("global.out"), { 0: "Ada" });
});

test("a serde without a schema keeps a new field through a repartition topic, a store and its standby", async () => {
  await fixture.createTopics(1, "generic.in");
  await write("generic.in", "a", { name: "Ada" });
  const start = (instance: string) => {
    const topology = topologyOf((builder) =>
      builder
        .stream("generic.in", { key: text.key, value: serde() })
        .repartition({ name: "spread" })
        .groupByKey()
        .reduce((old, next) => ({ ...old, ...next }), { name: "state" }),
    );
    return fixture.start("generic", topology, { instance, standbyReplicas: 1 });
  };
  const instances = [await start("a"), await start("b")];
  await write("generic.in", "a", { name: "Ada", tier: "gold" });
  for (const streams of instances) {
    await eventually(() => streams.getKeyValueStore("state", { includeStandbys: true }).get("a"), {
      name: "Ada",
      tier: "gold",
    });
  }
  expect(fixture.warnings).toEqual([]);
});

test("the test driver works with a registry in memory", async () => {
  const driver = await TopologyTestDriver.create(joining("driver"));
  const value = serde({ schema: schemaOf({ name: "" }) });
  driver.createInputTopic("driver.customers", { key: text.key, value }).pipeInput("a", { name: "Ada" });
  driver.createInputTopic("driver.in", text).pipeInput("a", "x");
  await driver.settled();
  expect(driver.createOutputTopic("driver.out", text).readValue()).toBe("Ada");
});
