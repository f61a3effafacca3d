// A streams application, and its tests.
import { setImmediate as nextIteration } from "node:timers/promises";
import { createAdmin, createProducer } from "@moldau/client";
import { KafkaStreams, Serdes, Stores, StreamsBuilder, TimeWindows, TopologyTestDriver } from "@moldau/streams";
import { installation, type Observations, until } from "./user";

const text = { key: Serdes.string, value: Serdes.string };

export async function observeStreams(): Promise<Observations> {
  return {
    "output of a topology": outputOfTopology(),
    "a store that is read from a timer": await readFromTimer(),
    "[futureTimestamps] final results after a record 15 minutes ahead": await finalResults(),
  };
}

function outputOfTopology(): string[] {
  const [builder, output] = [new StreamsBuilder(), [] as string[]];
  const note = (key: unknown, value: unknown) => void output.push(JSON.stringify([key, value]));
  const [orders, prices] = [builder.stream("orders", text), builder.table("prices", { name: "prices", ...text })];
  orders.leftJoin(prices, (order, price) => `${order} at ${price}`).foreach(note);
  orders
    .groupBy((_, buyer) => buyer, text)
    .count({ name: "by-buyer" })
    .toStream()
    .foreach(note);
  orders
    .groupByKey()
    .windowedBy(TimeWindows.of({ sizeMs: 10, graceMs: 5 }))
    .count({ name: "windows" })
    .toStream()
    .foreach(note);
  const driver = new TopologyTestDriver(builder.build());
  driver.createInputTopic("prices", text).pipeInput("tea", "3", 0);
  const input = driver.createInputTopic("orders", text);
  for (const [at, timestampMs] of [1, 1, 12, 9, 30, 2].entries())
    input.pipeInput(at % 3 === 2 ? "rice" : "tea", at % 2 === 0 ? "ada" : "bob", timestampMs);
  return output;
}

async function readFromTimer(): Promise<unknown> {
  const [builder, last] = [new StreamsBuilder(), Stores.keyValue({ name: "last", ...text })];
  let read!: () => unknown;
  builder.stream("doors", text).process(
    (context) => {
      const store = context.getStore(last);
      read = () => store.get("front");
      return { process: ({ key, value }) => store.put(key, value) };
    },
    { stores: [last] },
  );
  new TopologyTestDriver(builder.build()).createInputTopic("doors", text).pipeInput("front", "open");
  return nextIteration()
    .then(read)
    .catch(() => "throws");
}

/** The application then stops cleanly, and its input grows. */
async function finalResults(): Promise<string[]> {
  const { bootstrap } = installation;
  const [admin, producer] = [createAdmin({ bootstrap }), createProducer({ bootstrap })];
  await admin.createTopic({ name: "clicks", partitions: 1 });
  const [builder, results] = [new StreamsBuilder(), [] as string[]];
  let processed = 0;
  builder
    .stream("clicks", text)
    .peek(() => void processed++)
    .groupByKey()
    .windowedBy(TimeWindows.of({ sizeMs: 600_000 }))
    .count({ name: "counts" })
    .suppress({ name: "final", untilWindowCloses: true })
    .toStream()
    .foreach(({ key }, count) => void results.push(`${key}=${count}`));
  const streams = new KafkaStreams(builder.build(), {
    applicationId: "clicks",
    bootstrap,
    stateDir: "state",
    cacheBytesMax: 0,
  });
  await streams.start();
  const nowMs = Date.now();
  const click = (key: string, aheadMs = 0) =>
    producer.send({ topic: "clicks", key, value: "", timestampMs: nowMs + aheadMs });
  await Promise.all([click("ada"), click("ada"), click("end", 900_000)]);
  await until("the clicks are processed", () => processed === 3);
  await streams.close();
  await click("bob");
  await Promise.all([admin.close(), producer.close()]);
  return results;
}
