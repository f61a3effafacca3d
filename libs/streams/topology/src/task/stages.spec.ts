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
