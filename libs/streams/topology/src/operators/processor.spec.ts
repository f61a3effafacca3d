import { StreamsBuilder } from "../dsl/streams-builder";
import { Stores } from "../stores/stores";
import { Harness, strings } from "../testing/harness";

it("permits only reads between its calls, and nothing after its task is closed", () => {
  const seen = Stores.keyValue({ name: "seen", ...strings });
  const uses: (() => unknown)[] = [];
  let read!: () => unknown;
  const builder = new StreamsBuilder();
  builder
    .stream("in", strings)
    .processValues(
      (context) => {
        const store = context.getStore(seen);
        read = () => [context.getStore(seen).get("k"), [...store.all()].length];
        uses.push(
          () => store.put("k", "v"),
          () => context.forward({ value: store.get("k")! }),
          () => context.forward({ value: "w" }),
          () => context.recordMetadata,
        );
        return { process: () => uses.forEach((use) => use()), close: () => void store.get("k") };
      },
      { name: "step", stores: [seen] },
    )
    .to("out", strings);
  const harness = new Harness(builder);
  harness.pipe("in", "a", "x", 1);
  for (const use of uses) expect(use).toThrow(/^Step step used .* outside of/);
  expect(read()).toEqual(["v", 1]);
  harness.task.close();
  expect(read).toThrow("after its task was closed");
  expect(harness.output()).toEqual(["a=v@1", "a=w@1"]);
});
