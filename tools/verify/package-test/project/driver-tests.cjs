// The same tests of the test driver for each runner, which passes the module as it loads it.
exports.defineTests = ({ test, expect }, { Serdes, StreamsBuilder, TopologyTestDriver }) => {
  const text = { key: Serdes.string, value: Serdes.string };

  test("counts words in a store", () => {
    const builder = new StreamsBuilder();
    builder
      .stream("lines", text)
      .flatMapValues((line) => line.split(" "))
      .groupBy((_key, word) => word, text)
      .count({ name: "counts" })
      .toStream()
      .to("counts");
    const driver = new TopologyTestDriver(builder.build());
    driver.createInputTopic("lines", text).pipeInput(null, "a b a");
    const counts = driver.createOutputTopic("counts", { key: Serdes.string, value: Serdes.long });
    expect(Object.fromEntries(counts.readKeyValuesToList())).toStrictEqual({ a: 2, b: 1 });
    expect(driver.getKeyValueStore("counts").get("a")).toBe(2);
  });

  test("waits for an asynchronous step, and reports its failure", async () => {
    const builder = new StreamsBuilder();
    builder
      .stream("in", text)
      .mapValuesAsync(async (value) => JSON.parse(value), { name: "parse" })
      .to("out", text);
    const driver = new TopologyTestDriver(builder.build());
    const input = driver.createInputTopic("in", text);
    input.pipeInput("k", '"tea"');
    await driver.settled();
    expect(driver.createOutputTopic("out", text).readValuesToList()).toStrictEqual(["tea"]);
    input.pipeInput("k", "{");
    await expect(driver.settled()).rejects.toMatchObject({ step: "parse", topic: "in", offset: 1 });
  });
};
