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

it("gives results the job id that a processor sets, but not that of their input", () => {
  const header = (name: string, value: string) => ({ name, value: Buffer.from(value) });
  const builder = new StreamsBuilder();
  const words = builder.stream("in", strings).flatMapValues((line) => line.split(" "));
  words.to("plain", strings);
  words
    .processValues<string>((context) => ({
      process({ value, headers }) {
        const id = context.recordMetadata!.headers.find(({ name }) => name === "moldau.job.id")!;
        context.forward({ value, headers: [...headers, header(id.name, `${String(id.value)}-${value}`)] });
      },
    }))
    .repartition({ name: "moved", ...strings })
    .to("named", strings);
  const harness = new Harness(builder);
  const given = [header("moldau.job.id", "7"), header("moldau.deduplication.ms", "5"), header("tenant", "t")];
  harness.pipe("in", "k", "a b", 1, given);
  const headersIn = (topic: string) =>
    harness.topics
      .get(topic)!
      .map(({ headers }) => headers.map(({ name, value }) => `${name}=${String(value)}`).join());
  expect(headersIn("plain")).toEqual(["tenant=t", "tenant=t"]);
  expect(headersIn("named")).toEqual(["tenant=t,moldau.job.id=7-a", "tenant=t,moldau.job.id=7-b"]);
});
