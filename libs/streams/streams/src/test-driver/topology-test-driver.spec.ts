import { json, text } from "@moldau/client";
import { type Serde, Serdes, SessionWindows, Stores, StreamsBuilder, StreamsError } from "@moldau/topology";
import { TopologyTestDriver } from "./topology-test-driver";

const strings = { key: Serdes.string, value: Serdes.string };

function wordCount() {
  const builder = new StreamsBuilder();
  builder
    .stream("lines", { value: Serdes.string })
    .flatMapValues((line) => line.split(" "))
    .groupBy((_key, word) => word, { name: "words", key: Serdes.string, value: Serdes.string })
    .count({ name: "counts" })
    .toStream()
    .mapValues(String)
    .to("counts", { value: Serdes.string });
  return builder.build();
}

describe("TopologyTestDriver", () => {
  it("loops repartition topics back, and shows every update, the store and the changelog", () => {
    const driver = new TopologyTestDriver(wordCount());
    driver.createInputTopic("lines", { value: text, startMs: 5, autoAdvanceMs: 2 }).pipeValueList(["a b a", "ü"]);
    const records = driver.createOutputTopic("counts", strings).readRecordsToList();
    expect(records.map(({ key, value, timestampMs }) => `${key}=${value}@${timestampMs}`)).toEqual([
      "a=1@5",
      "b=1@5",
      "a=2@5",
      "ü=1@7",
    ]);
    expect(driver.getKeyValueStore<string, number>("counts").get("a")).toBe(2);
    expect([...driver.producedTopicNames()]).toEqual(["test-words-repartition", "test-counts-changelog", "counts"]);
    const changelog = driver.createOutputTopic("test-counts-changelog", { key: text, value: Serdes.long });
    expect(Object.fromEntries(changelog.readKeyValuesToMap())).toEqual({ a: 2, b: 1, ü: 1 });
    expect(() => changelog.readValue()).toThrow("no more records");
  });

  it("names what exists when a test asks for something else", () => {
    const driver = new TopologyTestDriver(wordCount());
    expect(() => driver.createInputTopic("line")).toThrow("It reads lines, test-words-repartition");
    expect(() => driver.getWindowStore("counts")).toThrow("Its stores are: counts (keyValue)");
  });

  it("fails with the position and the step, or writes a dead letter", () => {
    const builder = new StreamsBuilder();
    builder.stream("in", { name: "orders", value: json<{ n: number }>() }).to("out");
    const failing = new TopologyTestDriver(builder.build()).createInputTopic("in", strings);
    failing.pipeInput("a", "{}");
    expect(() => failing.pipeInput("b", "{")).toThrow(StreamsError);
    expect(() => failing.pipeInput("c", "{}")).toThrow(
      "Step orders failed to decode the record at topic in, partition 0, offset 1",
    );

    const driver = new TopologyTestDriver(builder.build(), { deadLetterTopic: "dead" });
    driver.createInputTopic("in", strings).pipeValueList(["{", "{}"]);
    expect(driver.createOutputTopic("out", strings).readValuesToList()).toEqual(["{}"]);
    const letter = driver.createOutputTopic("dead", strings).readRecord();
    expect(letter.value).toBe("{");
    expect(
      Object.fromEntries(letter.headers.map(({ name, value }) => [name, Buffer.from(value!).toString()])),
    ).toMatchObject({
      "__streams.errors.exception": "SyntaxError",
      "__streams.errors.topic": "in",
      "__streams.errors.offset": "0",
      "__streams.errors.step": "orders",
    });
  });

  it("runs punctuators on both clocks, and closes processors", () => {
    const sums = Stores.keyValue({ name: "sums", key: Serdes.string, value: Serdes.int });
    const builder = new StreamsBuilder();
    const close = jest.fn();
    builder
      .stream("in", { key: Serdes.string, value: Serdes.int })
      .process(
        (context) => {
          const store = context.getStore(sums);
          context.schedule({ intervalMs: 10, type: "streamTime" }, (ms) =>
            context.forward({ key: "time", value: `${ms}` }),
          );
          const once = context.schedule({ intervalMs: 1000, type: "wallClockTime" }, () => {
            for (const { key, value } of store.all()) context.forward({ key, value: `${value}` });
            once.cancel();
          });
          return { process: ({ key, value }) => store.put(key, (store.get(key) ?? 0) + value), close };
        },
        { stores: [sums], ...strings },
      )
      .to("out");
    const driver = new TopologyTestDriver(builder.build());
    const input = driver.createInputTopic("in", { key: Serdes.string, value: Serdes.int });
    const output = driver.createOutputTopic("out", strings);
    for (const ms of [3, 9, 35, 39, 40]) input.pipeInput("a", ms, ms);
    driver.advanceWallClockTime(999);
    expect(output.readValuesToList()).toEqual(["3", "35", "40"]);
    driver.advanceWallClockTime(1);
    driver.advanceWallClockTime(5000);
    expect(output.readKeyValuesToList()).toEqual([["a", "126"]]);
    driver.close();
    expect(close).toHaveBeenCalledTimes(1);
  });

  it("waits for asynchronous steps and serdes, and prepares serdes for stores", async () => {
    const slow: Serde<string> = {
      serialize: async (value) => value,
      deserialize: async (bytes) => Buffer.from(bytes!).toString(),
    };
    const preparable = { prepare: async () => Serdes.string, ...slow };
    const builder = new StreamsBuilder();
    builder
      .stream("in", { key: Serdes.string, value: slow })
      .mapValuesAsync(async (value) => value.toUpperCase())
      .groupByKey()
      .reduce((all, value) => all + value, { name: "all", value: preparable })
      .toStream()
      .to("out", { value: slow });
    expect(() => new TopologyTestDriver(builder.build())).toThrow("TopologyTestDriver.create");
    const driver = await TopologyTestDriver.create(builder.build());
    const serdes = { key: Serdes.string, value: slow };
    const output = driver.createOutputTopic("out", serdes);
    driver.createInputTopic("in", serdes).pipeKeyValueList(["a", "b", "c"].map((value) => ["k", value]));
    expect(() => output.isEmpty()).toThrow("await driver.settled()");
    await driver.settled();
    expect(() => output.readValue()).toThrow("readRecordsToListAsync");
    expect((await output.readRecordsToListAsync()).map(({ value }) => value)).toEqual(["A", "AB", "ABC"]);
  });

  it("waits for the windowed keys and changes of a regrouped table whose schemas are not loaded yet", async () => {
    const slow: Serde<string> = { ...Serdes.string, deserialize: async (bytes) => Buffer.from(bytes!).toString() };
    const schema: Serde<string> = { prepare: async ({ use }) => (use === "source" ? slow : Serdes.string), ...slow };
    const text = { key: Serdes.string, value: Serdes.string };
    const builder = new StreamsBuilder();
    builder
      .table("in", { name: "in", ...text })
      .groupBy((_key, value) => [{ key: "all", window: { startMs: 0, endMs: 10 } }, value], {
        key: Serdes.timeWindowed(schema, 10),
        value: schema,
      })
      .reduce(
        (all, added) => all + added,
        (all, removed) => all.replace(removed, ""),
        { name: "letters" },
      )
      .toStream()
      .selectKey(({ key, window }) => `${key} until ${window.endMs}`)
      .to("out", text);
    const driver = await TopologyTestDriver.create(builder.build());
    const input = driver.createInputTopic("in", text);
    input.pipeInput("1", "a");
    input.pipeInput("2", "b");
    input.pipeInput("1", "c");
    await driver.settled();
    expect(driver.createOutputTopic("out", text).readKeyValuesToList()).toEqual([
      ["all until 10", "a"],
      ["all until 10", "ab"],
      ["all until 10", "bc"],
    ]);
  });
});

describe.each([false, true])("with retractsAsJava=%s", (retractsAsJava) => {
  function tableOf(builder: StreamsBuilder, input: [key: string, value: string, timestampMs: number][]) {
    const driver = new TopologyTestDriver(builder.build(), { retractsAsJava });
    const topic = driver.createInputTopic("in", strings);
    for (const record of input) topic.pipeInput(...record);
    return Object.fromEntries(driver.createOutputTopic("out", strings).readKeyValuesToMap());
  }

  it("aggregates a suppressed table", () => {
    const builder = new StreamsBuilder();
    builder
      .table("in", { name: "rows", ...strings })
      .suppress({ name: "held", timeLimitMs: 10 })
      .groupBy((_, color) => [color, color], { name: "colors", ...strings })
      .count({ name: "counts" })
      .toStream()
      .mapValues(String)
      .to("out", strings);
    const table = tableOf(builder, [
      ["a", "red", 0],
      ["a", "blue", 20],
      ["b", "red", 40],
      ["b", "blue", 41],
      ["a", "green", 42],
      ["a", "black", 43],
      ["c", "white", 99],
    ]);
    expect(table).toEqual({ blue: retractsAsJava ? "2" : "1", black: "1" });
  });

  it("extends an expired session", () => {
    const builder = new StreamsBuilder();
    builder
      .stream("in", strings)
      .groupByKey()
      .windowedBy(SessionWindows.of({ inactivityGapMs: 10, graceMs: 0 }))
      .count({ name: "visits" })
      .toStream()
      .map(({ key, window }, count) => [`${key}${window.startMs}-${window.endMs}`, String(count)])
      .to("out", strings);
    const table = tableOf(builder, [
      ["a", "", 0],
      ["b", "", 15],
      ["a", "", 8],
    ]);
    expect(table).toEqual({ "a0-0": retractsAsJava ? "1" : "null", "a0-8": "2", "b15-15": "1" });
  });
});
