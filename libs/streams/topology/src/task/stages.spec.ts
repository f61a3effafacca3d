import { StreamsBuilder } from "../dsl/streams-builder";
import { Harness, strings } from "../testing/harness";

test("large results that wait for a slow call stop further calls", async () => {
  let calls = 0;
  let finishFirst!: () => void;
  const first = new Promise<void>((resolve) => (finishFirst = resolve));
  const page = { parts: ["x".repeat(2 ** 20)] };
  const builder = new StreamsBuilder();
  builder
    .stream("in", strings)
    .mapValuesAsync(() => (calls++ === 0 ? first.then(() => page) : Promise.resolve(page)), { concurrency: 2 })
    .mapValues(() => "done")
    .to("out", strings);
  const harness = new Harness(builder);
  const work = async (): Promise<void> => {
    for (let i = 0; i < 1000; i++) await Promise.resolve(harness.task.process(Infinity, 0));
  };
  for (let i = 0; i < 50; i++) harness.add("in", `k${i}`, "", 0);
  await work();
  expect(calls).toBe(5);
  finishFirst();
  await work();
  expect(harness.output()).toHaveLength(50);
});

describe("a fan-out into an asynchronous step", () => {
  const COUNT = 400;
  const page = (index: number) => ({ index, text: "x".repeat(100_000) });

  function start(create: (index: number) => { index: number }): Harness {
    const builder = new StreamsBuilder();
    const pages = builder
      .stream("in", strings)
      .flatMapValues(() => Array.from({ length: COUNT }, (_, index) => create(index)));
    pages
      .mapValuesAsync(({ index }) => Promise.resolve(`called ${index}`))
      .merge(pages.mapValues(({ index }) => `passed ${index}`))
      .to("out", strings);
    const harness = new Harness(builder);
    harness.add("in", "k", "", 0);
    harness.task.process(Infinity, 0);
    return harness;
  }

  async function expectAllInOrder(harness: Harness): Promise<void> {
    while (!harness.task.drain(0)) await Promise.resolve();
    const lines = Array.from({ length: COUNT }, (_, index) => [`k=called ${index}@0`, `k=passed ${index}@0`]);
    expect(harness.output()).toEqual(lines.flat());
    expect(harness.spilled).toBe(0);
  }

  it("leaves what exceeds the limit to the host", async () => {
    const harness = start(page);
    expect(harness.spilled).toBeGreaterThan(2 * (COUNT - 100));
    await expectAllInOrder(harness);
  });

  it("keeps instances of classes, which a copy would change", async () => {
    const harness = start((index) => Object.assign(new (class Page {})(), page(index)));
    expect(harness.spilled).toBe(0);
    await expectAllInOrder(harness);
  });

  it("releases the host's copies when the task closes", () => {
    const harness = start(page);
    harness.task.close();
    expect(harness.spilled).toBe(0);
  });
});
