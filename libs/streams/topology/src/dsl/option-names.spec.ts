import { JoinWindows, TimeWindows } from "../operators/windows";
import { Stores } from "../stores/stores";
import { strings } from "../testing/harness";
import { StreamsBuilder } from "./streams-builder";

/** Hides the option from the compiler, as plain JavaScript does. */
const typo = (name: string): object => ({ [name]: 1 });
const stream = (more = {}) => new StreamsBuilder().stream("in", { ...strings, ...more });
const grouped = () => stream().groupByKey();
const table = () => stream().toTable();

test.each<[string, () => unknown]>([
  ["In TimeWindows.of, grace is not an option; use graceMs", () => TimeWindows.of({ sizeMs: 1, ...typo("grace") })],
  ["before is not an option; use beforeMs", () => JoinWindows.of({ timeDifferenceMs: 1, ...typo("before") })],
  ["timestampExtractor is not an option; the options are name, ", () => stream(typo("timestampExtractor"))],
  ["did you mean emit?", () => grouped().windowedBy(TimeWindows.of({ sizeMs: 1 }), typo("emits"))],
  ["retention is not an option; use retentionMs", () => grouped().count({ name: "counts", ...typo("retention") })],
  ["In the store of filter, cache is", () => table().filter(() => true, { store: { name: "kept", ...typo("cache") } })],
  ["timeout is not an option; use timeoutMs", () => stream().foreachAsync(() => Promise.resolve(), typo("timeout"))],
  ["In Stores.keyValue, retentionMs is", () => Stores.keyValue({ name: "own", ...strings, ...typo("retentionMs") })],
])("an unknown option is rejected: %s", (message, call) => {
  expect(call).toThrow(message);
});
