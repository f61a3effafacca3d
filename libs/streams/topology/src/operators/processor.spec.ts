import { StreamsBuilder } from "../dsl/streams-builder";
import { Stores } from "../stores/stores";
import { Harness, strings } from "../testing/harness";

it("rejects a context or store that is used after its call", () => {
  const seen = Stores.keyValue({ name: "seen", ...strings });
  const uses: (() => unknown)[] = [];
  let scan!: Iterable<unknown>;
  const builder = new StreamsBuilder();
  builder
    .stream("in", strings)
    .processValues(
      (context) => {
        const store = context.getStore(seen);
        scan = store.all();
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
  expect(() => [...scan]).toThrow("used store seen outside of");
  harness.task.close();
  expect(harness.output()).toEqual(["a=v@1", "a=w@1"]);
});
