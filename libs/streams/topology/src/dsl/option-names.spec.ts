import { JoinWindows, TimeWindows } from "../operators/windows";
import { Stores } from "../stores/stores";
import { strings } from "../testing/harness";
import { StreamsBuilder } from "./streams-builder";

/** Hides the option from the compiler, as plain JavaScript does. */
const typo = (name: string): object => ({ [name]: 1 });

test("the plan lists the unknown options of steps, windows and stores", () => {
  const builder = new StreamsBuilder();
  const stream = builder.stream("in", { ...strings, offsetReset: "latest", ...typo("timestampExtractor") });
  stream
    .groupBy((key) => key, strings)
    .windowedBy(TimeWindows.of({ sizeMs: 1, ...typo("grace") }), typo("emits"))
    .count({ name: "counts", ...typo("retention") })
    .filter(() => true, typo("materialized"));
  stream.toTable().filter(() => true, { store: { name: "kept", ...typo("cache") } });
  stream.join(stream, (a) => a, { name: "j", window: JoinWindows.of({ timeDifferenceMs: 1, ...typo("before") }) });
  stream.foreachAsync(() => Promise.resolve(), typo("timeout"));
  builder.addStateStore(Stores.keyValue({ name: "own", ...strings, ...typo("retentionMs") }));
  const { unknownOptions } = builder.build().plan("app");
  expect(unknownOptions.map((message) => message.split(" ")[0]).join()).toBe(
    "timestampExtractor,emits,grace,retention,materialized,cache,before,timeout,retentionMs",
  );
  expect(unknownOptions[2]).toBe(
    "grace is not an option of TimeWindows.of, and has no effect. Its options are sizeMs, advanceMs, graceMs.",
  );
});
